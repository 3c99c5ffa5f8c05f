//! Serves an object with its dependents. The store indexes objects by owner, so other objects add no cost.

use std::collections::BTreeSet;

use axum::extract::{Path, State};
use axum::{Extension, Json};
use hearth_api::tree::ObjectWithDependents;
use hearth_engine::{Key, Object, Store};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::Value;

use crate::http::state::ServerAuthorizer;

pub(super) async fn of_cluster_object(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((plural, name)): Path<(String, String)>,
) -> Result<Json<ObjectWithDependents>, ApiError> {
    collect(&authorizer, &caller, &plural, ("", &name)).map(Json)
}

pub(super) async fn of_namespaced_object(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((plural, namespace, name)): Path<(String, String, String)>,
) -> Result<Json<ObjectWithDependents>, ApiError> {
    collect(&authorizer, &caller, &plural, (&namespace, &name)).map(Json)
}

fn collect(
    authorizer: &ServerAuthorizer,
    caller: &Caller,
    plural: &str,
    (namespace, name): (&str, &str),
) -> Result<ObjectWithDependents, ApiError> {
    let kind = authorizer.kinds().find(|kind| kind.plural == plural).ok_or_else(ApiError::path_not_found)?;
    let access = authorizer.authorize(caller, &AccessRequest::for_kind("get", kind, namespace, name))?;
    let (store, not_found) = (access.store(), || ApiError::not_found(kind, name));
    let root = store.get(&Key::new(kind.kind, namespace, name)).ok_or_else(not_found)?;
    let object = read(&root, store, caller).ok_or_else(not_found)?;
    // Owner references can form a cycle.
    let (mut visited, mut owners, mut dependents) = (BTreeSet::from([root.key()]), vec![root], Vec::new());
    while let Some(owner) = owners.pop() {
        for dependent in store.dependents(owner.uid()) {
            if visited.insert(dependent.key())
                && let Some(value) = read(&dependent, store, caller)
            {
                dependents.push(value);
                owners.push(dependent);
            }
        }
    }
    Ok(ObjectWithDependents { object, dependents })
}

/// Returns what the caller would get from the Kubernetes API, or `None` if the caller may not read the object.
fn read(object: &Object, store: &Store, caller: &Caller) -> Option<Value> {
    let (key, kind) = (object.key(), store.kind(&object.kind)?);
    caller.check(&AccessRequest::for_kind("get", kind, &key.namespace, &key.name)).ok()?;
    let mut value = object.to_value();
    kind.remove_write_only_fields(&mut value);
    Some(caller.redact.map(|redact| redact(&value)).unwrap_or(value))
}
