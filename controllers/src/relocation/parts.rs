//! The objects that belong to a moving app, and their assignment to a machine.

use std::sync::Arc;

use futures::future::join_all;
use hearth_backends::BackendError;
use hearth_engine::controller::spec_hash;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::r#move::MovePhase;
use hearth_kinds::{App, Image, Move, MoveSpec, Snapshot};
use hearth_meta::Resource;
use hearth_meta::labels::OWNER_UID;
use hearth_meta::node::{ANY, node_of};

/// Annotation on a Move: its App was assigned to a machine without it.
pub(super) const ABANDONED: &str = "hearth.dev/abandoned";

pub(super) fn options() -> WriteOptions {
    WriteOptions::controller("move")
}

pub(super) fn store_error(error: WriteError) -> BackendError {
    match error {
        WriteError::Invalid(_) => BackendError::Rejected(error.to_string()),
        _ => BackendError::Unavailable(error.to_string()),
    }
}

pub(super) fn label<'a>(object: &'a Object, name: &str) -> Option<&'a str> {
    object.metadata.labels.as_ref()?.get(name).map(String::as_str)
}

/// The machine on which an App should be.
pub(crate) fn destination(app: &App) -> &str {
    app.spec.node.as_deref().filter(|node| *node != ANY).unwrap_or(node_of(&app.metadata))
}

pub(super) fn is_abandoned(record: &Move) -> bool {
    record.metadata.annotations.as_ref().is_some_and(|all| all.contains_key(ABANDONED))
}

/// Whether it is still open on which machine the app ends up.
pub(crate) fn is_under_way(record: &Move) -> bool {
    use MovePhase::{Discarding, Done, Releasing, Returned};
    !record.spec.left_behind
        && !is_abandoned(record)
        && !matches!(record.phase(), Releasing | Done | Discarding | Returned)
}

/// The Move that keeps an app stopped or closed.
pub(crate) fn find_closing_move(store: &Store, instance: &str) -> Option<Move> {
    let mut moves = list_moves(store, instance).into_iter().filter(is_under_way);
    moves.find(|it| !matches!(it.phase(), MovePhase::Preparing | MovePhase::Copying))
}

pub(crate) fn list_moves(store: &Store, instance: &str) -> Vec<Move> {
    let all = store.list(&Query::of::<Move>()).items;
    all.iter().filter(|it| it.spec()["instance"] == instance).filter_map(|it| it.typed().ok()).collect()
}

/// The same occasion gives the same name, so that it is created once.
pub(crate) fn new_move(namespace: &str, spec: MoveSpec, occasion: Option<i64>) -> Object {
    let hash = spec_hash(&(&spec.instance, &spec.from, occasion));
    let mut record = Move::new(&format!("{:.50}-{}", spec.app, &hash[hash.len() - 6..]), spec);
    record.metadata.namespace = Some(namespace.to_owned());
    Object::from_typed(&record)
}

pub(super) async fn ensure(store: &Store, object: &Object) -> Result<(), WriteError> {
    match store.create(object.clone(), &options()).await {
        Err(error) if store.get(&object.key()).is_none() => Err(error),
        _ => Ok(()),
    }
}

/// Images have no owner, only its label.
fn list(store: &Store, instance: &str) -> Vec<Arc<Object>> {
    [store.list(&Query::of::<Image>().with_label(OWNER_UID, instance)).items, store.dependents(instance)]
        .concat()
}

pub(super) fn list_typed<K: Resource>(store: &Store, instance: &str) -> Result<Vec<K>, BackendError> {
    store
        .dependents(instance)
        .iter()
        .filter(|it| it.is::<K>())
        .map(|it| it.typed().map_err(BackendError::Unavailable))
        .collect()
}

/// The App goes first, since its claims may be refused and new parts follow it. Snapshots stay with the data that they copy.
pub(super) async fn assign(store: &Store, instance: &str, node: &str) -> Result<(), WriteError> {
    let assign = |object: Arc<Object>| async move {
        match store.assign_node((&object.key(), object.uid()), node, &options()).await {
            Err(WriteError::NotFound(_)) => Ok(()),
            other => other.map(drop),
        }
    };
    let Some(app) = store.by_uid(instance) else { return Ok(()) };
    assign(app).await?;
    let parts = list(store, instance).into_iter().filter(|part| !part.is::<Snapshot>());
    join_all(parts.map(assign)).await.into_iter().collect()
}

pub(super) async fn delete(store: &Store, uid: &str) -> Result<(), WriteError> {
    let Some(object) = store.by_uid(uid) else { return Ok(()) };
    let preconditions = Preconditions { uid: Some(uid.to_owned()), resource_version: None };
    match store.delete(Deletion { key: object.key(), preconditions }, &options()).await {
        Err(WriteError::NotFound(_) | WriteError::Conflict(_)) => Ok(()),
        other => other.map(drop),
    }
}

/// Deletes an object without waiting for its machine.
pub(super) async fn forget(store: &Store, object: &Object) -> Result<(), WriteError> {
    delete(store, object.uid()).await?;
    for finalizer in object.metadata.finalizers.iter().flatten() {
        store.remove_finalizer(&object.key(), object.uid(), finalizer).await?;
    }
    Ok(())
}

/// No rollback can use the Snapshots of another machine.
pub(super) async fn forget_snapshots(
    store: &Store,
    instance: &str,
    except_on: &str,
) -> Result<(), WriteError> {
    for part in store.dependents(instance) {
        if part.is::<Snapshot>() && part.node() != except_on {
            forget(store, &part).await?;
        }
    }
    Ok(())
}
