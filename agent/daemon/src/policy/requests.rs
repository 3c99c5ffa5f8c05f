//! The arguments that the agent refuses, although it offers the call and its backend would accept them.

use hearth_agent_client::approvals::Privilege;
use hearth_backends::disk_keys::DiskKeysRequest;
use hearth_backends::file_changes::FileChangesRequest;
use hearth_backends::file_systems::FileSystemsRequest;
use hearth_backends::files::{FileRef, FilesRequest};
use hearth_backends::host::HostRequest;
use hearth_backends::instance_files::InstanceFilesRequest;
use hearth_backends::lan_filter::{LanBlock, LanFilterRequest};
use hearth_backends::moves::{MoveWork, Moved, MovesRequest};
use hearth_backends::snapshots::{LiveSource, NewSnapshot, RestoreSource, SnapshotId, SnapshotsRequest};
use hearth_backends::text_files::{TextFilesRequest, TextReplacement};
use hearth_backends::uplink::UplinkRequest;
use hearth_backends::writable_layers::WritableLayersRequest;
use hearth_backends::{BackendError, Request};

use super::{backups, network_disks, originals, paths};
use crate::Agent;
use crate::gate::proxy;

pub(crate) async fn check(agent: &Agent, request: &Request) -> Result<(), BackendError> {
    match request {
        Request::InstanceFiles(InstanceFilesRequest::Package { path }) => paths::check_package(agent, path),
        Request::Host(HostRequest::Devices { pattern }) => paths::check_devices(pattern),
        Request::FileSystems(FileSystemsRequest::Space { path }) => match paths::check_storage(agent, path) {
            Err(_) if agent.backends.containers.engine_info().await?.data_root == *path => Ok(()),
            checked => checked,
        },
        // The server itself has these directories mounted.
        Request::Snapshots(
            SnapshotsRequest::CreateSnapshot(NewSnapshot { id: SnapshotId { instance, .. }, .. })
            | SnapshotsRequest::CreateSnapshot(NewSnapshot {
                restore_from: Some(RestoreSource::Live(LiveSource { instance, .. })),
                ..
            })
            | SnapshotsRequest::PrepareSnapshot { instance, .. },
        ) if instance == proxy::INSTANCE => {
            Err(BackendError::Rejected("the proxy's directories have no snapshots".into()))
        }
        Request::Files(
            FilesRequest::ListSharedFiles { at, .. }
            | FilesRequest::SearchSharedFiles { at, .. }
            | FilesRequest::InspectSharedFile(at)
            | FilesRequest::IdentifySharedFile(at)
            | FilesRequest::SharedSpace(at),
        )
        | Request::FileChanges(
            FileChangesRequest::CreateSharedDirectory(at)
            | FileChangesRequest::FlushUpload(at)
            | FileChangesRequest::FinishUpload { upload: at, .. }
            | FileChangesRequest::ReplaceAppFile { from: at, .. }
            | FileChangesRequest::RemoveSharedFile(at),
        )
        | Request::TextFiles(
            TextFilesRequest::LoadTextFile(at)
            | TextFilesRequest::ReplaceTextFile(TextReplacement { file: at, .. }),
        ) => check_file(at),
        Request::FileChanges(FileChangesRequest::MoveSharedFile { from, to }) => {
            check_file(from).and(check_file(to))
        }
        Request::OtherContainers(request) => originals::check_containers(agent, request).await,
        Request::WritableLayers(WritableLayersRequest::ImportLayer {
            source, container, instance, ..
        }) => originals::check_layer(agent, (source, container), instance).await,
        Request::LanFilter(LanFilterRequest::BlockLan(block)) => check_block(agent, block).await,
        Request::MachineTransfer(request) => super::machine_transfer::check(agent, request).await,
        Request::Uplink(UplinkRequest::AskLine { stun_servers }) => {
            super::line::check(agent, stun_servers).await
        }
        Request::Git(request) => super::git::check_remote(agent, request),
        Request::GitKeys(request) => super::git::check_keys(agent, request).await,
        Request::Repositories(request) => backups::check_repositories(agent, request).await,
        Request::Transfers(request) => backups::check_transfers(agent, request).await,
        Request::Moves(MovesRequest::MoveFiles { moved, work }) => check_move(moved, Some(work)),
        Request::Moves(MovesRequest::CancelMove(moved)) => check_move(moved, None),
        Request::Moves(MovesRequest::TakeOverDataDir { data_dir, .. })
            if data_dir.instance == proxy::INSTANCE =>
        {
            Err(BackendError::Rejected("the proxy's directories do not become folders".into()))
        }
        Request::Moves(MovesRequest::TakeOverDataDir { folder, .. }) => {
            backups::check_folder(agent, folder).await
        }
        Request::DiskKeys(DiskKeysRequest::SaveDiskCredentials(credentials)) => {
            network_disks::check_credentials(agent, credentials)
        }
        Request::DiskKeys(
            DiskKeysRequest::UnlockDisk { uuid, .. }
            | DiskKeysRequest::ShowRecoveryKey { uuid }
            | DiskKeysRequest::ConfirmRecoveryKey { uuid, .. },
        ) if !agent.approvals.is_approved(&Privilege::Disk(uuid.clone()), |_| true) => {
            Err(BackendError::ApprovalRequired(format!(
                "The disk is not approved. {}",
                agent.approvals.how_to_approve()
            )))
        }
        _ => Ok(()),
    }
}

/// The server must not cut off the containers of another program.
async fn check_block(agent: &Agent, block: &LanBlock) -> Result<(), BackendError> {
    let network = agent.backends.networks.inspect(&block.network).await?;
    let is_own = network.is_some_and(|network| {
        network.labels.contains_key(hearth_meta::labels::UID)
            && network.id == block.network_id
            && network.subnet == block.subnet.to_string()
    });
    is_own.then_some(()).ok_or_else(|| BackendError::Rejected("that is no network of Hearth's apps".into()))
}

/// The proxy is no app. Its files belong to root, and the server must not get its own text into one of them.
pub(crate) fn check_file(at: &FileRef) -> Result<(), BackendError> {
    if at.of_app().is_ok_and(|(data_dir, _)| data_dir.instance == proxy::INSTANCE) {
        return Err(BackendError::Rejected("the proxy's files are not opened".into()));
    }
    Ok(())
}

/// The agent's own controller moves folders. Only approved Disks are mounted, so any of them may get an app's data.
fn check_move(moved: &Moved, work: Option<&MoveWork>) -> Result<(), BackendError> {
    let has_shares = matches!(work, Some(MoveWork::Switch { shares, .. }) if !shares.is_empty());
    match moved {
        Moved::AppData(instance) if instance != proxy::INSTANCE && !has_shares => Ok(()),
        _ => Err(BackendError::Rejected("the server may only move the data of an app".into())),
    }
}
