//! Plans the changes to Samba's configuration for a Share (a folder that is shared over SMB). Each Share is one section
//! of that configuration. `Owned` means that Hearth created the section, and lists its differences from the spec;
//! `Foreign` means that somebody else created a section with that name.

use hearth_backends::folders::share_path;
use hearth_backends::shares::{SambaState, ShareConfig};
use hearth_engine::controller::{Comparison, Desired, Plan, Step};
use hearth_kinds::Share;
use hearth_meta::{Reason, Text, text};

use super::ShareObservation;
use super::diff::{compare, join_usernames};
use crate::support::triggers::wait_for_machine;

#[derive(Clone, Debug, PartialEq)]
pub enum ShareStep {
    Write { name: String, config: ShareConfig },
    Remove { name: String, uid: String },
}

/// The section is written even while Samba is stopped or the disk is missing, so that outdated permissions never apply
/// when the share becomes available again.
pub(super) fn plan(desired: &Desired<Share>, observed: &ShareObservation) -> Plan<ShareStep> {
    let name = desired.name().to_owned();
    let current = observed.machine.shares.get(&name);
    let is_unfinished =
        current.is_some_and(|share| !share.is_in_effect) || observed.machine.has_outdated_guest_rules;
    match compare(desired, observed) {
        Comparison::Owned(_) if desired.deleting => {
            Plan::steps(vec![ShareStep::Remove { name, uid: desired.uid().to_owned() }])
        }
        _ if desired.deleting => Plan::nothing(),
        Comparison::Foreign(message) => {
            Plan::wait(wait_for_machine(Reason::NotManaged, message, desired.now))
        }
        Comparison::Owned(differences) if differences.is_empty() && !is_unfinished => {
            wait_until_usable(desired, observed)
        }
        _ => Plan::steps(vec![ShareStep::Write { name, config: observed.config.clone() }]),
    }
}

/// Returns the step that only revokes access, if one is needed. It runs even while reconciliation is paused.
pub(super) fn restriction(desired: &Desired<Share>, observed: &ShareObservation) -> Option<ShareStep> {
    let name = desired.name().to_owned();
    match compare(desired, observed) {
        Comparison::Owned(_) if desired.deleting => {
            Some(ShareStep::Remove { name, uid: desired.uid().to_owned() })
        }
        Comparison::Owned(_) => {
            let config =
                without_new_permissions(&observed.machine.shares.get(&name)?.config, &observed.config)?;
            Some(ShareStep::Write { name, config })
        }
        Comparison::Absent | Comparison::Foreign(_) => None,
    }
}

/// Returns the new share with only the permissions that the old share has too; `None` unless a user loses a permission.
fn without_new_permissions(old: &ShareConfig, new: &ShareConfig) -> Option<ShareConfig> {
    let users_of = |config: &ShareConfig| &config.read | &config.write;
    let (mut remaining_users, mut write) = (&users_of(old) & &users_of(new), &old.write & &new.write);
    // Everybody loses access to a directory that is no longer shared.
    if old.path != new.path && share_path(&old.path) != new.path {
        remaining_users.clear();
        write.clear();
    }
    if remaining_users == users_of(old) && write == old.write {
        return None;
    }
    Some(ShareConfig { read: &remaining_users - &write, write, ..new.clone() })
}

fn wait_until_usable(desired: &Desired<Share>, observed: &ShareObservation) -> Plan<ShareStep> {
    let message = match observed.machine.samba {
        SambaState::NotInstalled => {
            text!(SambaNotInstalled, "Samba is not installed; install it with `apt-get install samba`")
        }
        SambaState::Stopped => {
            text!(SambaStopped, "Samba is not running; start it with `systemctl start smbd`")
        }
        SambaState::Running if desired.object.spec.time_machine && !observed.machine.has_time_machine => {
            text!(
                SambaLacksTimeMachine,
                "Samba is missing the modules for Time Machine; install them with `apt-get install samba-vfs-modules`"
            )
        }
        SambaState::Running
            if desired.object.spec.has_recycle_bin() && !observed.machine.has_time_machine =>
        {
            text!(
                SambaLacksRecycleBin,
                "Samba is missing the modules for the recycle bin and iPhone support; install them with `apt-get install \
                 samba-vfs-modules`"
            )
        }
        SambaState::Running => return observed.folder_wait.clone().map_or_else(Plan::nothing, Plan::wait),
    };
    Plan::wait(wait_for_machine(Reason::BackendUnavailable, message, desired.now))
}

/// Whether Samba serves the directory. It also does while the Share is paused, has drifted or lacks an optional module.
pub(super) fn is_available(desired: &Desired<Share>, observed: &ShareObservation) -> bool {
    let section = observed.machine.shares.get(desired.name());
    section.is_some_and(|it| it.is_in_effect && it.config.uid == desired.uid())
        && observed.machine.samba == SambaState::Running
        && observed.folder_wait.is_none()
}

pub(super) fn find_missing_package(
    desired: &Desired<Share>,
    observed: &ShareObservation,
) -> Option<&'static str> {
    let (spec, machine) = (&desired.object.spec, &observed.machine);
    if machine.samba == SambaState::NotInstalled {
        return Some("samba");
    }
    ((spec.time_machine || spec.has_recycle_bin()) && !machine.has_time_machine)
        .then_some("samba-vfs-modules")
}

impl Step for ShareStep {
    fn description(&self) -> Text {
        match self {
            Self::Write { name, config } => {
                text!(WriteShare, "Share {name} ({rights})", rights = describe_rights(config))
            }
            Self::Remove { name, .. } => text!(RemoveShare, "Stop sharing {name}"),
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Write { name, config } => {
                ("Shared", text!(ShareWritten, "Shared {name} ({rights})", rights = describe_rights(config)))
            }
            Self::Remove { name, .. } => {
                ("Unshared", text!(ShareRemoved, "Stopped sharing {name}; its files were kept"))
            }
        }
    }
}

fn describe_rights(config: &ShareConfig) -> Text {
    let [read, write] = [&config.read, &config.write]
        .map(|users| join_usernames(users).map_or_else(|| text!(Nobody, "nobody"), Text::verbatim));
    text!(ShareRights, "write: {write}; read: {read}")
}
