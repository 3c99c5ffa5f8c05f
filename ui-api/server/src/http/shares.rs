//! What a caller may know about shares besides the objects that they can read.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::folder::split_reference;
use hearth_kinds::{Folder, MdnsName, Share};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::{Value, json};

use super::state::Authorized;

pub(super) const SHARED_PATH: &str = "/hearth/v1/shared-with-me";

/// `GET /hearth/v1/share-connections`: who is connected to the Shares that the caller may read.
pub(super) async fn list_connections(Authorized(access): Authorized) -> Result<Json<Value>, ApiError> {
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
        Some(json!({
            "namespace": share.metadata.namespace,
            "share": connection.share,
            "user": connection.user,
            "machine": connection.machine,
            "since": connection.since,
        }))
    });
    Ok(Json(json!({ "items": items.collect::<Vec<_>>() })))
}

/// `GET /hearth/v1/shared-with-me`: the Shares of any namespace that name the caller, without the other people.
pub(super) async fn list_shared(
    State(store): State<Store>,
    Extension(caller): Extension<Caller>,
) -> Json<Value> {
    // For devices that do not resolve `.local`. A member may have no MdnsName to read it from.
    let names = store.list(&Query::of::<MdnsName>()).items;
    let machine_address = names.iter().find_map(|name| name.status()["addresses"].get(0));
    let items = store.list(&Query::of::<Share>()).items.into_iter().filter_map(|share| {
        let (spec, key) = (share.spec(), share.key());
        let names_caller =
            |list: &&str| spec[*list].as_array().into_iter().flatten().any(|name| *name == caller.name);
        let right = ["write", "read"].into_iter().find(names_caller)?;
        let folder =
            store.get(&Key::of::<Folder>(&*key.namespace, split_reference(spec["folder"].as_str()?).0));
        Some(json!({
            "namespace": key.namespace,
            "name": key.name,
            "description": folder.map(|folder| folder.spec()["description"].clone()),
            "right": right,
            "timeMachine": spec["timeMachine"],
            "address": share.status()["address"],
            "machineAddress": machine_address,
            "isAvailable": share.status()["summary"] == "Ready" || share.status()["reason"] == "Drifted",
        }))
    });
    Json(json!({ "items": items.collect::<Vec<_>>() }))
}
