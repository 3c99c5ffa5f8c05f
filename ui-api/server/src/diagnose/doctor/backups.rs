//! Reports the answer of [`crate::safety`]. What a target's own status reports already becomes no second issue.

use std::collections::BTreeSet;

use hearth_api::doctor::Check;
use hearth_api::safety::{ItemSafety, Rating};
use hearth_engine::Store;
use hearth_kinds::backup::Item;
use hearth_kinds::{BackupTarget, Disk};
use hearth_meta::{ObjectRef, Reason, Text, text};

use super::backends::with_timeout;
use crate::machine::MachineAccess;
use crate::safety::{Situation, describe};

const CHECKS: [(&str, Rating, Advice); 6] = [
    ("backup-drive", Rating::SameHardware, || {
        text!(
            AddTargetOnOtherDrive,
            "add a backup target on another disk with `hearth backup add`, or move the data"
        )
    }),
    ("backup-disconnected", Rating::Disconnected, advise_on_absent_target),
    ("backup-missing", Rating::Missing, advise_on_absent_target),
    ("backup-overdue", Rating::Overdue, || text!(RunBackupNow, "run `hearth backup now`")),
    ("backup-undecided", Rating::Undecided, || {
        text!(
            DecideNasBackup,
            "back up the folder with `hearth backup include folder/NAME`, or add --undo to exclude it"
        )
    }),
    ("backup-hardware", Rating::UnknownHardware, || {
        text!(
            SeeBackupDrives,
            "check the disks with `hearth backup status`; if in doubt, add a backup target on other hardware"
        )
    }),
];

pub(super) async fn check_backups(store: &Store, machine: &MachineAccess) -> Vec<Check> {
    let situation = match with_timeout(Situation::read(store, machine)).await {
        Ok(situation) => situation,
        Err(error) => return vec![super::vitals::unreadable(text!(Backups, "backups"), &error)],
    };
    let safety = situation.assess();
    let has_issue = |target: &str| situation.reports_fault(target) || is_on_missing_disk(store, target);
    let check = |&(name, rating, next): &(&str, Rating, Advice)| {
        let is_reported = |item: &ItemSafety| match rating {
            Rating::Missing | Rating::Disconnected | Rating::Overdue => {
                item.backups.iter().any(|backup| backup.rating == rating && has_issue(&backup.target))
            }
            Rating::UnknownHardware => situation.is_unavailable(&item.item),
            _ => false,
        };
        let items =
            Vec::from_iter(safety.items.iter().filter(|item| item.rating == rating && !is_reported(item)));
        let affects = items.iter().filter_map(|item| find_reference(&item.item)).collect();
        let names = Vec::from_iter(items.iter().map(|item| item.item.as_str()));
        let backups = items.iter().flat_map(|item| &item.backups);
        let unplugged = backups.filter(|it| rating == Rating::Disconnected && it.rating == rating);
        let subject = Vec::from_iter(BTreeSet::from_iter(unplugged.map(|it| it.target.as_str()))).join(", ");
        // Without a target, the only finding is that nothing is backed up.
        (!items.is_empty() && !safety.targets.is_empty()).then(|| Check {
            affects,
            subject,
            ..Check::warning(name, describe(rating, &names), next())
        })
    };
    let mut checks = Vec::from_iter(CHECKS.iter().filter_map(check));
    if checks.iter().all(|check| check.message != safety.message) {
        // A first backup that is not overdue yet needs no action.
        let is_on_time = |item: &ItemSafety| matches!(item.rating, Rating::Safe | Rating::Pending);
        checks.push(match safety.rating {
            Rating::Safe => Check::ok("backups", safety.message),
            Rating::Pending if safety.items.iter().all(is_on_time) => Check::ok("backups", safety.message),
            _ if safety.targets.is_empty() => Check::warning(
                "backups",
                safety.message,
                text!(AddTarget, "add a backup target with `hearth backup add`"),
            ),
            _ => Check::warning(
                "backups",
                safety.message,
                text!(SeeBackupStatus, "see `hearth backup status`"),
            ),
        });
    }
    checks
}

fn advise_on_absent_target() -> Text {
    text!(PlugInTarget, "connect the disk, or add another backup target with `hearth backup add`")
}

/// Whether the target's drive is also a Disk, which has an issue of its own for being unplugged.
fn is_on_missing_disk(store: &Store, target: &str) -> bool {
    let target = store.find::<BackupTarget>("", target);
    let Some(location) = target.as_ref().and_then(|it| it.spec.location.disk.as_ref()) else { return false };
    store.all_of::<Disk>().iter().any(|disk| {
        disk.spec.uuid.as_ref() == Some(&location.uuid)
            && disk.status.as_ref().is_some_and(|it| it.common.reason == Some(Reason::DiskMissing))
    })
}

fn find_reference(item: &str) -> Option<ObjectRef> {
    match item.parse().ok()? {
        Item::Home => None,
        Item::Folder { namespace, name } => Some(ObjectRef::namespaced("Folder", &namespace, &name)),
        Item::App { namespace, name } => Some(ObjectRef::namespaced("App", &namespace, &name)),
    }
}

type Advice = fn() -> Text;
