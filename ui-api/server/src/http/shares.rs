//! What a caller may know about shares besides the objects that they can read.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::List;
use hearth_api::shares::{ShareConnection, ShareRight, SharedWithMe};
use hearth_backends::shares::Connection;
use hearth_engine::{Object, Query, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::{Folder, MdnsName, Share};
use hearth_meta::Reason;
use hearth_wire::{AccessRequest, ApiError, Caller};

use super::state::Authorized;

pub(super) const SHARED_PATH: &str = "/hearth/v1/shared-with-me";

/// `GET /hearth/v1/share-connections`: who is connected to the Shares that the caller may read.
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
    let connections = connections.map_err(|error| {
        ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable", error.to_string())
    })?;
    let items = connections.into_iter().filter_map(|connection| {
        let share = shares.iter().find(|share| share.name() == connection.share)?;
        let Connection { share: name, user, machine, since } = connection;
        Some(ShareConnection { namespace: share.key().namespace, share: name, user, machine, since })
    });
    Ok(Json(items.collect()))
}

/// `GET /hearth/v1/shared-with-me`: the Shares of any namespace that name the caller, without the other people.
pub(super) async fn list_shared(
    State(store): State<Store>,
    Extension(caller): Extension<Caller>,
) -> Json<List<SharedWithMe>> {
    // For devices that do not resolve `.local`. A member may have no MdnsName to read it from.
    let names = store.all_of::<MdnsName>();
    let machine_address = names.iter().find_map(|name| name.status.as_ref()?.addresses.first());
    let items = store.list(&Query::of::<Share>()).items.into_iter().filter_map(|share| {
        let (spec, key) = (share.spec_of::<Share>()?, share.key());
        let rights = [(&spec.write, ShareRight::Write), (&spec.read, ShareRight::Read)];
        let (_, right) = rights.into_iter().find(|(people, _)| people.contains(&caller.name))?;
        let folder = store.find::<Folder>(&key.namespace, split_reference(&spec.folder).0);
        Some(SharedWithMe {
            namespace: key.namespace,
            name: key.name,
            description: folder.and_then(|folder| folder.spec.description.clone()),
            right,
            time_machine: spec.time_machine,
            address: share.status_of::<Share>().and_then(|status| status.address.clone()),
            machine_address: machine_address.cloned(),
            is_available: share.is_ready() || share.common().reason == Some(Reason::Drifted),
        })
    });
    Json(items.collect())
}
