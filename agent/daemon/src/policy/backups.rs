//! Backups for a caller that must not learn password hashes or the private key of the VPN.
//!
//! They go only to an approved place, under a key that the caller sees only until a user has confirmed it. What else
//! the caller asks for concerns data that it can read and change anyway.

use std::collections::BTreeSet;

use hearth_backends::BackendError;
use hearth_backends::folders::{FolderRef, FolderState};
use hearth_backends::moves::Moved;
use hearth_backends::repositories::{RepositoriesRequest, Target};
use hearth_backends::restore_space::SpaceDestination;
use hearth_backends::transfers::{BackupTree, Destination, Source, TransfersRequest, Work};
use hearth_engine::Query;
use hearth_kinds::{BackupTarget, RemoteDevice, Restore};

use crate::Agent;
use crate::gate::proxy;

pub(super) async fn check_repositories(
    agent: &Agent,
    request: &RepositoriesRequest,
) -> Result<(), BackendError> {
    match request {
        RepositoriesRequest::ConnectRepository { target, .. }
        | RepositoriesRequest::SavedPage { target, .. }
        | RepositoriesRequest::SavedVersions { target, .. }
        | RepositoriesRequest::SavedDescription { target, .. }
        | RepositoriesRequest::SavedFiles { target, .. } => check_target(agent, target).map(drop),
        RepositoriesRequest::RestoreSpace { target, query } => {
            check_target(agent, target)?;
            match &query.destination {
                SpaceDestination::Existing(Moved::Folder(folder)) => check_folder(agent, folder).await,
                SpaceDestination::Existing(Moved::AppData(instance)) => check_instance(instance),
                SpaceDestination::New(_) => Ok(()),
            }
        }
        RepositoriesRequest::ShowKey { uid, password } => {
            match (agent.backends.repositories.inspect(uid).await?.key_confirmed_at, password) {
                (None, _) => Ok(()),
                (Some(_), Some(password)) => agent.approvals.authenticate(password).await.map(drop),
                (Some(_), None) => {
                    Err(BackendError::Rejected("Enter your password to see the key again".into()))
                }
            }
        }
        // Only the last quarter of a key can be guessed on its own, which leaves 120 bits.
        RepositoriesRequest::ConfirmKey { .. }
        | RepositoriesRequest::AcceptFindings { .. }
        | RepositoriesRequest::RemoveBackupCaches { .. }
        | RepositoriesRequest::Disks
        | RepositoriesRequest::Repository { .. } => Ok(()),
    }
}

pub(super) async fn check_transfers(agent: &Agent, request: &TransfersRequest) -> Result<(), BackendError> {
    let TransfersRequest::Transfer { work, .. } = request else { return Ok(()) };
    let target = work.target().map(|target| check_target(agent, target)).transpose()?;
    match work {
        Work::Upload { source: Source::Folder { folder, .. }, .. }
        | Work::AcceptFiles { into: Destination::Folder(folder), .. }
        | Work::RestoreFiles { into: Destination::Folder(folder), .. } => check_folder(agent, folder).await,
        Work::Download { id, .. } | Work::AcceptDownload { id, .. } | Work::Exchange { id, .. } => {
            check_instance(&id.instance)
        }
        Work::AcceptFiles { into: Destination::DataDir(data_dir), .. }
        | Work::RestoreFiles { into: Destination::DataDir(data_dir), .. } => {
            check_instance(&data_dir.instance)
        }
        Work::KeptFiles { set, .. } => match &set.within {
            Destination::Folder(folder) => check_folder(agent, folder).await,
            Destination::DataDir(data_dir) => check_instance(&data_dir.instance),
        },
        Work::Freeze { instance, .. } if instance == proxy::INSTANCE => {
            Err(BackendError::Rejected("the proxy is never frozen".into()))
        }
        Work::RestoreVpnKey { may_replace: true, .. } if has_enabled_device(agent) => {
            Err(BackendError::Rejected("the VPN key is not replaced, because devices use it".into()))
        }
        Work::RestorePasswords { restore, .. }
        | Work::RestoreVpnKey { restore, .. }
        | Work::RestoreGitKeys { restore, .. } => {
            let is_its_restore = |it: Restore| it.spec.is_whole_home() && Some(it.spec.target) == target;
            let object = agent
                .store
                .by_uid(restore)
                .filter(|it| it.is::<Restore>() && it.typed().is_ok_and(is_its_restore));
            agent.approvals.check(&*object.ok_or_else(|| undeclared("full server restore"))?)
        }
        Work::Survey { .. }
        | Work::Repair { .. }
        | Work::Salvage { .. }
        | Work::Copy { .. }
        | Work::Freeze { .. }
        | Work::Upload { .. }
        | Work::Prune { .. }
        | Work::RemoveCopies { .. }
        | Work::Check { .. }
        | Work::Fetch { .. }
        | Work::FetchFiles { .. }
        | Work::Describe { .. }
        | Work::DescribeAgain { .. }
        | Work::RemoveDownload => Ok(()),
    }
}

fn has_enabled_device(agent: &Agent) -> bool {
    let devices = agent.store.list(&Query::of::<RemoteDevice>()).items;
    devices.iter().any(|device| device.spec_of::<RemoteDevice>().is_none_or(|spec| !spec.disabled))
}

/// What is fetched comes only from `data/` of an item, which has no password hashes.
pub(super) async fn check_tree(
    agent: &Agent,
    tree: &BackupTree,
    is_destination: bool,
) -> Result<(), BackendError> {
    tree.check_end(is_destination)?;
    match tree {
        BackupTree::Live(Destination::Folder(folder)) => check_folder(agent, folder).await,
        BackupTree::Live(Destination::DataDir(data_dir)) | BackupTree::Sealed { data_dir, .. } => {
            check_instance(&data_dir.instance)
        }
        BackupTree::Received { instance } => instance.as_deref().map_or(Ok(()), check_instance),
        BackupTree::Kept { .. } | BackupTree::Fetched => Ok(()),
    }
}

/// Returns the name of the target.
fn check_target(agent: &Agent, target: &Target) -> Result<String, BackendError> {
    let is_declared = |declared: BackupTarget| declared.spec.location == target.location;
    let object = agent
        .store
        .by_uid(&target.uid)
        .filter(|it| it.is::<BackupTarget>() && it.typed().is_ok_and(is_declared));
    let object = object.ok_or_else(|| undeclared("backup target"))?;
    agent.approvals.check(&object).map(|()| object.name().to_owned())
}

pub(super) async fn check_folder(agent: &Agent, folder: &FolderRef) -> Result<(), BackendError> {
    match agent.backends.folders.inspect(folder, &BTreeSet::new()).await?.state {
        FolderState::Unapproved(refusal) | FolderState::Unsafe(refusal) => {
            Err(BackendError::Rejected(refusal))
        }
        // Whether it is safe is not known.
        FolderState::Unreachable => {
            Err(BackendError::Unavailable(format!("the NAS of the folder {} does not answer", folder.name)))
        }
        FolderState::Absent | FolderState::Present { .. } => Ok(()),
    }
}

/// The server itself has the directories of the proxy mounted.
fn check_instance(instance: &str) -> Result<(), BackendError> {
    match instance == proxy::INSTANCE {
        true => Err(BackendError::Rejected("nothing is restored into the proxy's directories".into())),
        false => Ok(()),
    }
}

fn undeclared(what: &str) -> BackendError {
    BackendError::Rejected(format!("no such {what} is declared"))
}

#[cfg(test)]
mod tests;
