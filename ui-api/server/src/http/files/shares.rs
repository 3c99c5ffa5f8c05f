//! What a caller may know about shares besides the objects that they can read.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Query as Parameters, State};
use axum::{Extension, Json};
use hearth_api::List;
use hearth_api::shares::{ShareConnection, ShareRight, SharedWithMe, TimeMachineProposal, TimeMachineQuery};
use hearth_backends::shares::Connection;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::share::propose_time_machine_size;
use hearth_kinds::{Folder, HOUSEHOLD, MdnsName, Share};
use hearth_meta::node::MAIN;
use hearth_meta::{Reason, Text, text};
use hearth_wire::{AccessRequest, ApiError, Caller};

use crate::auth::sign_in::unavailable;
use crate::http::state::{Authorized, ServerAuthorizer};

/// A user waits for the answer, and can do without it.
const SPACE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) async fn list_connections(
    Authorized(access): Authorized,
) -> Result<Json<List<ShareConnection>>, ApiError> {
    let can_read = |share: &Arc<Object>| {
        let key = share.key();
        access.caller().is_allowed(&AccessRequest::resource(
            "get",
            ("hearth.dev", "shares", ""),
            &key.namespace,
            &key.name,
        ))
    };
    let mut shares = access.store().list(&Query::of::<Share>()).items;
    shares.retain(can_read);
    let connections = match &access.state().machine {
        Some(machine) if !shares.is_empty() => machine.backends.shares.list_connections().await,
        _ => Ok(Vec::new()),
    };
    let connections = connections.map_err(|error| unavailable(Text::detail(error)))?;
    let items = connections.into_iter().filter_map(|connection| {
        let share = shares.iter().find(|share| share.name() == connection.share)?;
        let Connection { share: name, user, machine, since } = connection;
        Some(ShareConnection { namespace: share.key().namespace, share: name, user, machine, since })
    });
    Ok(Json(items.collect()))
}

pub(super) async fn list_shared(
    Extension(store): Extension<Store>,
    Extension(caller): Extension<Caller>,
) -> Json<List<SharedWithMe>> {
    // For devices that do not resolve `.local`. A member may have no MdnsName to read it from.
    let names = store.all_of::<MdnsName>();
    let machine_address = names.iter().find_map(|name| name.status.as_ref()?.addresses.first());
    let items = store.list(&Query::of::<Share>()).items.into_iter().filter_map(|share| {
        let (spec, key) = (share.spec_of::<Share>()?, share.key());
        let rights = [(&spec.write, ShareRight::Write), (&spec.read, ShareRight::Read)];
        let (_, right) = rights.into_iter().find(|(users, _)| users.contains(&caller.name))?;
        let folder = store.find::<Folder>(&key.namespace, split_reference(&spec.folder).0);
        Some(SharedWithMe {
            namespace: key.namespace,
            name: key.name,
            description: folder.and_then(|folder| folder.spec.description.clone()),
            right,
            time_machine: spec.time_machine,
            address: share.status_of::<Share>().and_then(|status| status.address.clone()),
            machine_address: machine_address.cloned(),
            is_available: share.status_of::<Share>().is_some_and(|status| status.available),
        })
    });
    Json(items.collect())
}

pub(super) async fn propose_size(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Parameters(query): Parameters<TimeMachineQuery>,
) -> Result<Json<TimeMachineProposal>, ApiError> {
    if query.folder.is_empty() {
        return Err(ApiError::bad_request(text!(
            FolderParameterMissing,
            "specify a Folder with ?folder=NAME"
        )));
    }
    let (namespace, name) =
        (query.namespace.as_deref().unwrap_or(HOUSEHOLD), split_reference(&query.folder).0);
    let kind = authorizer.kinds().find(|kind| kind.kind == "Folder").ok_or_else(ApiError::path_not_found)?;
    let access = authorizer.authorize(&caller, &AccessRequest::for_kind("get", kind, namespace, name))?;
    let folder = access.store().get(&Key::of::<Folder>(namespace, name));
    let folder = folder.ok_or_else(|| ApiError::not_found(kind, name))?;
    let unknown = |cause: Text| {
        unavailable(text!(FolderSpaceUnknown, "the free space of folder {name} is unknown: {cause}"))
    };
    // While its disk is missing, the path leads to another one.
    let is_present = folder.node() == MAIN && folder.common().reason != Some(Reason::FolderMissing);
    let path = folder.status_of::<Folder>().and_then(|status| status.path.as_deref()).filter(|_| is_present);
    let (Some(path), Some(machine)) = (path, &access.state().machine) else {
        return Err(unknown(text!(FolderNotOnServer, "its directory was not found on the server")));
    };
    let space = tokio::time::timeout(SPACE_TIMEOUT, machine.backends.file_systems.space(path)).await;
    let space = space.map_err(|_| unknown(text!(FolderDiskNotResponding, "its disk is not responding")))?;
    let free_bytes = space.map_err(|error| unknown(Text::detail(error.message())))?.free_bytes;
    Ok(Json(TimeMachineProposal { size: propose_time_machine_size(free_bytes), free_bytes }))
}
