//! The arguments that the agent refuses, although it offers the call and its backend would accept them.

use hearth_backends::file_systems::FileSystemsRequest;
use hearth_backends::host::HostRequest;
use hearth_backends::instance_files::InstanceFilesRequest;
use hearth_backends::snapshots::{NewSnapshot, SnapshotId, SnapshotsRequest};
use hearth_backends::{BackendError, Request};

use super::{backups, paths};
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
            | SnapshotsRequest::PrepareSnapshot { instance, .. },
        ) if instance == proxy::INSTANCE => {
            Err(BackendError::Rejected("the proxy's directories have no snapshots".into()))
        }
        Request::Repositories(request) => backups::check_repositories(agent, request).await,
        Request::Transfers(request) => backups::check_transfers(agent, request).await,
        _ => Ok(()),
    }
}
