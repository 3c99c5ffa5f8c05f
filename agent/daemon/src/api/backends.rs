//! Executes the server's backend calls. The policy and the backends decide whether their arguments are allowed.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use futures::{StreamExt, stream};
use hearth_agent_client::calls::{CHANGE_PATH, Change, Files, NewDataDir, READ_PATH, Read, UNPACK_PATH};
use hearth_backends::BackendError;
use serde::Serialize;

use super::{ApiError, Reply};
use crate::gate::proxy;
use crate::policy::{paths, probes};
use crate::{Agent, Backends};

pub(super) fn routes() -> Router<Arc<Agent>> {
    Router::new()
        .route(READ_PATH, post(read))
        .route(CHANGE_PATH, post(change))
        .route(&format!("{UNPACK_PATH}/{{data_dir}}"), post(unpack))
}

async fn read(State(agent): State<Arc<Agent>>, Json(call): Json<Read>) -> Result<Response, ApiError> {
    let Backends { volumes, snapshots, accounts, host, file_systems, folders, shares, names, .. } =
        &agent.backends;
    check_path(&agent, &call).await?;
    match call {
        Read::DataDir(data_dir) => reply(volumes.inspect(&data_dir).await),
        Read::DataDirs => reply(volumes.list().await),
        Read::Instances => reply(volumes.list_instances().await),
        Read::Files { instance } => reply(volumes.load_files(&instance).await.map(|files| files.map(Files))),
        Read::MountedFiles(files) => reply(volumes.find_mounted_files(&files).await),
        Read::Package { path } => reply(volumes.read_package(&path).await.map(Files)),
        Read::MeasureData { instance, paths } => reply(snapshots.measure(&instance, &paths).await),
        Read::Snapshot(id) => reply(snapshots.inspect(&id).await),
        Read::Snapshots => reply(snapshots.list().await),
        Read::Account(account) => reply(accounts.inspect(&account).await),
        Read::VerifyPassword { account, password } => {
            reply(accounts.verify_password(&account, &password).await)
        }
        Read::Listeners => reply(host.listeners().await),
        Read::Program { port, protocol } => reply(Ok(host.find_program(port, protocol).await)),
        Read::IsFirewalled { port, protocol } => reply(host.is_firewalled(port, protocol).await),
        Read::LanAddresses => reply(host.lan_addresses().await),
        Read::Addresses => reply(hearth_avahi::reachable_addresses().map_err(|error| {
            BackendError::Unavailable(format!("cannot read the network addresses: {error}"))
        })),
        Read::InterfaceRanges => {
            let ranges = hearth_docker::host_routes::read()?.into_iter();
            reply(Ok(Vec::from_iter(ranges.map(|used| (used.range.to_string(), used.user)))))
        }
        Read::Devices { pattern } => reply(host.find_devices(&pattern).await),
        Read::Approval { uid } => {
            reply(agent.store.by_uid(&uid).map_or(Ok(()), |object| agent.approvals.check(&object)))
        }
        Read::Space { path } => reply(file_systems.space(&path).await),
        Read::ReplacedMounts { name, id } => match agent.backends.containers.inspect(&name).await? {
            Some(container) if container.id == id => reply(file_systems.replaced_mounts(&container).await),
            _ => Err(BackendError::Unavailable(format!("container {name} was removed meanwhile")).into()),
        },
        Read::HealthCheck { id } => reply(probes::run_health_check(&agent, &id).await),
        Read::IsListening { id, port } => reply(probes::is_listening(&agent, &id, port).await),
        Read::Folder { folder, subfolders } => reply(folders.inspect(&folder, &subfolders).await),
        Read::DiskUsage => reply(hearth_linux::disk_usage::measure(&agent.config.data_dir).await),
        Read::Shares => reply(shares.read().await),
        Read::ShareConnections => reply(shares.list_connections().await),
        Read::Names => reply(names.read().await),
    }
}

async fn check_path(agent: &Agent, call: &Read) -> Result<(), BackendError> {
    match call {
        Read::Package { path } => paths::check_package(agent, path),
        Read::Devices { pattern } => paths::check_devices(pattern),
        Read::Space { path } => match paths::check_storage(agent, path) {
            Err(_) if agent.backends.containers.engine_info().await?.data_root == *path => Ok(()),
            checked => checked,
        },
        _ => Ok(()),
    }
}

async fn change(State(agent): State<Arc<Agent>>, Json(call): Json<Change>) -> Result<Response, ApiError> {
    let Backends { volumes, snapshots, accounts, .. } = backends_for_change(&agent)?;
    reply(match call {
        Change::CreateDataDir(new) => {
            volumes.create(&new.data_dir, &new.marker, new.owner, new.mode, None).await
        }
        Change::SetPermissions(new) => {
            volumes.set_permissions(&new.data_dir, &new.marker, new.owner, new.mode).await
        }
        Change::RemoveDataDir { data_dir, marker } => volumes.remove(&data_dir, &marker).await,
        Change::AdoptDataDir { data_dir, from, to } => volumes.adopt(&data_dir, from.as_deref(), &to).await,
        Change::SaveFiles { instance, files } => volumes.save_files(&instance, &files.0).await,
        Change::RemoveFiles { instance } => volumes.remove_files(&instance).await,
        Change::WriteMountedFiles(files) => return reply(volumes.write_mounted_files(&files).await),
        Change::RemoveMountedFiles { instance, container } => {
            volumes.remove_mounted_files(&instance, &container).await
        }
        // The server itself has these directories mounted.
        Change::CreateSnapshot(new) if new.id.instance == proxy::INSTANCE => {
            Err(BackendError::Rejected("the proxy's directories have no snapshots".into()))
        }
        Change::CreateSnapshot(new) => return reply(snapshots.create(&new).await),
        Change::CancelSnapshot(id) => snapshots.cancel(&id).await,
        Change::RemoveSnapshot(id) => snapshots.remove(&id).await,
        Change::EnsureAccount { account, settings } => accounts.ensure(&account, &settings).await,
        Change::AdoptAccount(account) => accounts.adopt(&account).await,
        Change::RemoveAccount(account) => accounts.remove(&account).await,
        Change::SetPassword { account, password } => accounts.set_password(&account, &password).await,
        Change::ReplacePassword { account, old, new } => accounts.change_password(&account, &old, &new).await,
    })
}

/// Creates a data directory from an archive, of which only a few chunks are in memory at a time.
async fn unpack(State(agent): State<Arc<Agent>>, Path(segment): Path<String>, body: Body) -> Reply<()> {
    let (sender, mut receiver) = tokio::sync::mpsc::channel(1);
    let content = stream::poll_fn(move |context| receiver.poll_recv(context)).boxed();
    let create = async {
        let invalid = || BackendError::Rejected("the path does not describe a data directory".into());
        let new = NewDataDir::from_segment(&segment).ok_or_else(invalid)?;
        let volumes = &backends_for_change(&agent)?.volumes;
        volumes.create(&new.data_dir, &new.marker, new.owner, new.mode, Some(content)).await
    };
    let forward = async move {
        let mut chunks = body.into_data_stream();
        while let Some(chunk) = chunks.next().await {
            let is_last = chunk.is_err();
            let cut_off = |_| BackendError::Unavailable("the archive is incomplete".into());
            // What the backend does not need is still read: a client that cannot write would miss the response.
            let _ = sender.send(chunk.map(Vec::from).map_err(cut_off)).await;
            if is_last {
                break;
            }
        }
    };
    Ok(Json(tokio::join!(create, forward).0?))
}

/// A server with another store or an older copy changes nothing.
fn backends_for_change(agent: &Agent) -> Result<&Backends, BackendError> {
    agent.mirror.check_server().map_err(BackendError::Unavailable)?;
    Ok(&agent.backends)
}

fn reply<T: Serialize>(result: Result<T, BackendError>) -> Result<Response, ApiError> {
    Ok(Json(result?).into_response())
}
