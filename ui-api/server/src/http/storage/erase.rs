//! Turns a person's choice of drives into a Disk and its Erasure. The machine checks the drives again before it erases them.

use axum::Json;
use axum::body::Bytes;
use axum::http::StatusCode;
use hearth_api::storage::EraseRequest;
use hearth_backends::disks::find_confirmed;
use hearth_controllers::erasure::needed_file_systems;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, WriteError};
use hearth_kinds::{Disk, DiskSpec, Erasure, ErasureSpec};
use hearth_meta::labels::API_VERSION;
use hearth_meta::node::MAIN;
use hearth_meta::{OwnerReference, Reason};
use hearth_wire::ApiError;

use super::{find_uuid, node_of_disk};
use crate::auth::sign_in::{internal, invalid};
use crate::backups::api_error;
use crate::http::placed;
use crate::http::state::{Authorized, ServerAccess};
use crate::resource::kind_by_name;

/// `POST /hearth/v1/storage/erase`
pub(in crate::http) async fn create(
    Authorized(access): Authorized,
    body: Bytes,
) -> Result<StatusCode, ApiError> {
    let Json(EraseRequest { disk: name, drives, encrypted, replacement, node }) =
        Json::from_bytes(&body).map_err(|error| ApiError::bad_request(error.body_text()))?;
    let machine = node.filter(|_| !replacement).unwrap_or_else(|| node_of_disk(&access, &name));
    let node = Some(machine.clone()).filter(|node| node != MAIN);
    let (store, uuid) = (
        &access.store().on_node(&machine),
        if replacement { find_uuid(&access, &name)? } else { new_uuid()? },
    );
    let attached = placed::backends(&access, &machine)?.disks.list_drives().await.map_err(api_error)?;
    let in_use = needed_file_systems(store, replacement.then_some(&uuid));
    for (index, confirmed) in drives.iter().enumerate() {
        find_confirmed(&attached, confirmed, &in_use)
            .map_err(|problem| invalid(&format!("drives[{index}]"), &problem))?;
    }
    let disk =
        Disk::new(&name, DiskSpec { uuid: Some(uuid.clone()), node: node.clone(), ..DiskSpec::default() });
    let mut erasure =
        Erasure::new(&name, ErasureSpec { disk: name.clone(), uuid, drives, encrypted, replacement, node });
    let disk = match store.get(&Key::of::<Disk>("", &name)).filter(|_| replacement) {
        Some(mirror) if mirror.status()["reason"] == Reason::MirrorDegraded.as_str() => {
            remove_earlier_attempt(&access, &name).await?;
            mirror
        }
        Some(_) => {
            return Err(invalid("disk", "must be a mirror that lacks a drive; unplug the old drive first"));
        }
        None => {
            write(&access, &disk, true).await?;
            write(&access, &erasure, true).await?;
            write(&access, &disk, false).await?
        }
    };
    // So one approval covers both, and removing the Disk withdraws the request.
    let (api_version, kind, uid) = (API_VERSION.to_owned(), disk.kind.clone(), disk.uid().to_owned());
    erasure.metadata.owner_references =
        Some(vec![OwnerReference { api_version, kind, name, uid, ..OwnerReference::default() }]);
    write(&access, &erasure, false).await.map(|_| StatusCode::NO_CONTENT)
}

fn new_uuid() -> Result<String, ApiError> {
    let mut random = [0; 16];
    getrandom::fill(&mut random).map_err(internal)?;
    Ok(uuid::Builder::from_random_bytes(random).into_uuid().to_string())
}

async fn write<K: hearth_meta::Resource>(
    access: &ServerAccess,
    new: &K,
    dry_run: bool,
) -> Result<std::sync::Arc<Object>, ApiError> {
    let object = Object::from_typed(new);
    let key = object.key();
    access.store().create(object, &access.write_options(dry_run)).await.map_err(|error| refusal(error, &key))
}

async fn remove_earlier_attempt(access: &ServerAccess, name: &str) -> Result<(), ApiError> {
    let key = Key::of::<Erasure>("", name);
    let deletion = Deletion { key: key.clone(), preconditions: Preconditions::default() };
    match access.store().delete(deletion, &access.write_options(false)).await {
        Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(refusal(error, &key)),
    }
}

fn refusal(error: WriteError, key: &Key) -> ApiError {
    match kind_by_name(&key.kind) {
        Some(kind) => ApiError::from_write_error(error, &kind, &key.name),
        None => internal(error),
    }
}
