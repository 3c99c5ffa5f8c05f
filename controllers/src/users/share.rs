//! A Share makes a Folder (a named directory of user files) available on the LAN over SMB, with lists of the users who
//! may read and write. This controller writes each Share into Samba's configuration database, its registry.
//!
//! - **Reads** Samba's shares, the Users that a Share names, and whether its Folder is mounted.
//! - **Owns** one section of Samba's registry. The shared path is mounted by the Folder controller. It does not exist
//!   while the disk is missing, so nobody writes to an empty mount point.
//! - **Triggered by** changes of the Share, its Folder and its Users. Samba is checked once a minute.
//! - **Reports** a manual change in Samba, and waits for an admin to accept or revert it. If the Share's permissions
//!   change meanwhile, they are written at once, which overwrites the manual change.
//! - **When Samba is missing or stopped** the Share is `Degraded`, and its status says what to do.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::folders::{FileSystem, FolderRef, share_path};
use hearth_backends::shares::{ObservedShares, SambaState, ShareConfig};
use hearth_backends::{Folders, Shares};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, StepContext, StepError,
    Unavailable, Wait, Watch, Watches, spec_hash,
};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::share::not_when_hosted;
use hearth_kinds::user::Allow;
use hearth_kinds::{Folder, Share, ShareStatus, User};
use hearth_meta::{FieldDiff, Reason, Summary, Text, text};
use serde_json::Value;

use crate::storage::folder::{find_problem, folder_ref, used_folders};
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_by_summary;
use crate::support::triggers::wait_for_machine;
use crate::support::typed::ResourceExt;

mod diff;
mod plan;

pub use plan::ShareStep;

pub struct ShareController {
    store: Store,
    shares: Arc<dyn Shares>,
    folders: Arc<dyn Folders>,
    /// The name of the machine on the local network.
    host: String,
}

pub struct ShareObservation {
    /// Samba's state and all of its shares.
    machine: ObservedShares,
    /// The desired share, with only those users who may use shares now.
    config: ShareConfig,
    /// Why the shared path doesn't exist.
    folder_wait: Option<Wait>,
    /// Whether the server is a VPS.
    is_hosted: bool,
}

/// What a Share needs to know about its directory.
#[derive(Default)]
struct SharedDirectory {
    /// Why the directory cannot be shared yet.
    wait: Option<Wait>,
    /// `None` while its disk is missing or unreadable.
    file_system: Option<FileSystem>,
    /// Whether it is mounted for containers, but not for shares.
    lacks_share_path: bool,
}

impl ShareController {
    pub fn new(store: Store, shares: Arc<dyn Shares>, folders: Arc<dyn Folders>, host: String) -> Self {
        Self { store, shares, folders, host }
    }

    /// The users who may use shares. An account that Hearth did not create is never among them.
    fn active_users(&self) -> Result<BTreeSet<String>, Unavailable> {
        let users = self.store.read_all::<User>(&Query::of::<User>()).map_err(Unavailable)?;
        Ok(users.iter().filter(|user| can_use_shares(user)).map(|user| user.name().to_owned()).collect())
    }

    async fn check_folder(&self, desired: &Desired<Share>) -> Result<SharedDirectory, Unavailable> {
        let (name, subfolder) = split_reference(&desired.object.spec.folder);
        let unknown = |wait| Ok(SharedDirectory { wait, ..SharedDirectory::default() });
        let Some(folder) = self.store.get(&Key::of::<Folder>(desired.namespace(), name)) else {
            let message = text!(
                SharedFolderUnknown,
                "There is no Folder {name} in {namespace}; create it, or change spec.folder",
                namespace = desired.namespace()
            );
            return unknown(Some(Wait::new(Reason::FolderMissing, message)));
        };
        let folder = folder.read::<Folder>().map_err(Unavailable)?.clone();
        let wait = |reason, message| wait_for_machine(reason, message, desired.now);
        let wait_for_folder = |reason, message| Some(wait(reason, message).on(vec![folder.reference()]));
        let observed = match self.folders.inspect(&folder_ref(&folder), &[subfolder.to_owned()].into()).await
        {
            Ok(observed) => observed,
            // An unreadable disk must not keep Hearth from taking access away.
            Err(error) => return unknown(wait_for_folder(Reason::DependencyNotReady, Text::detail(error))),
        };
        if let Some(problem) = find_problem(&folder, &observed) {
            return unknown(wait_for_folder(problem.reason, problem.message));
        }
        let lacks_share_path = observed.incomplete_mounts.contains(subfolder);
        let wait = if observed.mounts.get(subfolder) == Some(&true) && !lacks_share_path {
            None
        } else if observed.subfolders.is_empty() && folder.summary() == Some(Summary::Ready) {
            let message = text!(
                SharedSubfolderMissing,
                "Folder {name} has no directory {subfolder}; create it, or change spec.folder"
            );
            Some(wait(Reason::FolderMissing, message))
        } else {
            wait_for_folder(
                Reason::DependencyNotReady,
                text!(FolderMountAwaited, "Waiting for folder {name} to be mounted"),
            )
        };
        Ok(SharedDirectory { wait, file_system: Some(observed.file_system), lacks_share_path })
    }
}

fn can_use_shares(user: &User) -> bool {
    let has_account = user.status.as_ref().is_some_and(|status| status.uid.is_some());
    has_account && user.is_active() && user.spec.allow.contains(&Allow::Files)
}

fn share_keys(store: &Store, is_affected: impl Fn(&Object) -> bool) -> Vec<Key> {
    let shares = store.list(&Query::of::<Share>()).items;
    shares.iter().filter(|share| is_affected(share)).map(|share| share.key()).collect()
}

#[async_trait]
impl Controller for ShareController {
    type Kind = Share;
    type Subject = Desired<Share>;
    type Observed = ShareObservation;
    type Step = ShareStep;

    const NAME: &'static str = "share";

    fn watches(&self) -> Watches {
        let folders = Watch::of::<Folder>(|folder, store| {
            share_keys(store, |share| {
                share.metadata.namespace == folder.metadata.namespace
                    && used_folders(share).any(|(name, _)| name == folder.name())
            })
        });
        let users = Watch::of::<User>(|user, store| {
            share_keys(store, |share| {
                let mut names =
                    share.spec_of::<Share>().into_iter().flat_map(|spec| spec.read.iter().chain(&spec.write));
                names.any(|name| name == user.name())
            })
        });
        let users = users.if_changed(|old, new| {
            let is_active = |user: &Object| user.typed().is_ok_and(|user| can_use_shares(&user));
            is_active(old) != is_active(new)
        });
        Watches { owned: Vec::new(), related: vec![folders, users] }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        // A server without Shares leaves Samba alone.
        if self.store.list(&Query::of::<Share>()).items.is_empty() {
            return Ok(Vec::new());
        }
        let ObservedShares { samba, shares, has_time_machine, has_outdated_guest_rules, .. } =
            self.shares.read().await.map_err(unavailable)?;
        let resources = shares.into_iter().map(|(name, share)| ExternalResource {
            fingerprint: format!("{samba:?} {has_time_machine} {has_outdated_guest_rules} {share:?}"),
            uid: share.config.uid,
            lineage: share.config.lineage,
            name,
            store_version: 0,
            keep_until: None,
        });
        Ok(resources.collect())
    }

    async fn observe(&self, desired: &Desired<Share>) -> Result<ShareObservation, Unavailable> {
        let machine = self.shares.read().await.map_err(unavailable)?;
        let (spec, users) = (&desired.object.spec, self.active_users()?);
        let [read, write] = [&spec.read, &spec.write].map(|names| &users & &names.iter().cloned().collect());
        let (name, subfolder) = split_reference(&spec.folder);
        let folder =
            FolderRef { namespace: desired.namespace().to_owned(), name: name.to_owned(), path: None };
        // A section with this UID is ours even if another store wrote it, such as an earlier one of the agent.
        let own = machine.shares.get(desired.name()).filter(|share| share.config.uid == desired.uid());
        let directory = self.check_folder(desired).await?;
        let mount = self.folders.mount_path(&folder, subfolder);
        // A share that uses the container mount keeps working there, without a recycle bin, until it has its own mount.
        let stays = directory.lacks_share_path && own.is_some_and(|share| share.config.path == mount);
        let file_system = directory.file_system.or_else(|| own?.config.extensions).unwrap_or_default();
        let config = ShareConfig {
            uid: desired.uid().to_owned(),
            lineage: own.map_or(self.store.lineage(), |share| &share.config.lineage).to_owned(),
            path: if stays { mount } else { share_path(&mount) },
            read: &read - &write,
            write,
            time_machine: spec.time_machine && machine.has_time_machine,
            time_machine_bytes: spec.time_machine_bytes().filter(|_| machine.has_time_machine),
            recycle_bin: spec.has_recycle_bin() && machine.has_time_machine && !stays,
            extensions: machine.has_time_machine.then_some(file_system),
        };
        Ok(ShareObservation {
            machine,
            config,
            folder_wait: directory.wait,
            is_hosted: crate::network::home::is_hosted(&self.store),
        })
    }

    /// Disabling a user changes the desired state, so it does not wait for a decision about drift.
    fn desired_hash(&self, _desired: &Desired<Share>, observed: &ShareObservation) -> Option<String> {
        let ShareConfig { path, read, write, time_machine, recycle_bin, extensions, .. } = &observed.config;
        let settings = (path, read, write, time_machine, recycle_bin, extensions);
        // A share without a limit has the hash that earlier versions recorded, so its drift still waits for a decision.
        Some(match observed.config.time_machine_bytes {
            Some(bytes) => spec_hash(&(settings, bytes)),
            None => spec_hash(&settings),
        })
    }

    fn is_diff_complete(&self, _desired: &Desired<Share>, observed: &ShareObservation) -> bool {
        observed.machine.samba != SambaState::NotInstalled
    }

    fn diff(&self, desired: &Desired<Share>, observed: &ShareObservation) -> Comparison {
        diff::compare(desired, observed)
    }

    fn plan(&self, desired: &Desired<Share>, observed: &ShareObservation) -> Plan<ShareStep> {
        if observed.is_hosted && !desired.deleting {
            return Plan::blocked(
                Reason::InvalidSpec,
                text!(
                    DeleteHostedShare,
                    "{cause}; delete this Share (its files will be kept)",
                    cause = not_when_hosted()
                ),
            );
        }
        plan::plan(desired, observed)
    }

    fn restriction(&self, desired: &Desired<Share>, observed: &ShareObservation) -> Option<ShareStep> {
        plan::restriction(desired, observed)
    }

    async fn act(
        &self,
        step: &ShareStep,
        _desired: &Desired<Share>,
        _cx: &StepContext,
    ) -> Result<(), StepError> {
        match step {
            ShareStep::Write { name, config } => self.shares.write(name, config).await,
            ShareStep::Remove { name, uid } => self.shares.remove(name, uid).await,
        }
        .map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Share>,
        observed: Result<&ShareObservation, &Unavailable>,
        outcome: &Outcome<ShareStep>,
    ) -> StatusReport<Share> {
        let mut common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
        if (common.summary, common.reason) == (Some(Summary::Waiting), Some(Reason::BackendUnavailable)) {
            common.summary = Some(Summary::Degraded);
        }
        let conditions = vec![ready_by_summary(observed, &common)];
        let address = Some(format!("smb://{}/{}", self.host, desired.name()));
        let missing_package =
            observed.ok().and_then(|it| plan::find_missing_package(desired, it)).map(str::to_owned);
        let available = observed.is_ok_and(|it| plan::is_available(desired, it));
        StatusReport { status: ShareStatus { common, available, address, missing_package }, conditions }
    }

    fn accept_change(&self, spec: &mut Value, difference: &FieldDiff) -> Result<(), String> {
        diff::accept(spec, difference, &self.active_users().map_err(|error| error.0)?)
    }

    async fn remove_orphan(&self, orphan: &ExternalResource) -> Result<(), StepError> {
        self.shares.remove(&orphan.name, &orphan.uid).await.map_err(step_error)
    }
}
