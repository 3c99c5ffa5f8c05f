//! What a caller may know about shares besides the objects that they can read.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::List;
use hearth_api::shares::{ShareConnection, ShareRight, SharedWithMe};
use hearth_backends::shares::Connection;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::{Folder, MdnsName, Share};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::Value;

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
    let names = store.list(&Query::of::<MdnsName>()).items;
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let machine_address = names.iter().find_map(|name| name.status()["addresses"].get(0));
    let items = store.list(&Query::of::<Share>()).items.into_iter().filter_map(|share| {
        let (spec, key) = (share.spec(), share.key());
        let names_caller = |(list, _): &(&str, _)| {
            spec[*list].as_array().into_iter().flatten().any(|name| *name == caller.name)
        };
        let (_, right) =
            [("write", ShareRight::Write), ("read", ShareRight::Read)].into_iter().find(names_caller)?;
        let folder =
            store.get(&Key::of::<Folder>(&*key.namespace, split_reference(spec["folder"].as_str()?).0));
        Some(SharedWithMe {
            namespace: key.namespace,
            name: key.name,
            description: folder.and_then(|folder| text(&folder.spec()["description"])),
            right,
            time_machine: spec["timeMachine"] == true,
            address: text(&share.status()["address"]),
            machine_address: machine_address.and_then(text),
            is_available: share.status()["summary"] == "Ready" || share.status()["reason"] == "Drifted",
        })
    });
    Json(items.collect())
}
