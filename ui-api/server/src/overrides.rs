//! Lists and clears overrides. The store sets and enforces them; see [`hearth_meta::overrides`].

use hearth_api::overrides::{ClearOverridesRequest, OverrideEntry};
use hearth_controllers::support::revocations::override_options;
use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::User;
use hearth_meta::labels::{DELETED_OBJECTS, OVERRIDES, SYSTEM};
use hearth_meta::overrides::{
    Authority, CLEARING_SOURCE, DeletedObject, Origin, Override, REMOVED, is_managed, list_active, read_list,
    write_field, write_list,
};
use hearth_meta::{ObjectRef, Problem, Text, Time, text};
use serde_json::Value;

/// The ID of the override that keeps an object deleted.
const DELETED: &str = "deleted";

pub(crate) fn key_of(object: &ObjectRef) -> Key {
    Key::new(&object.kind, object.namespace.clone().unwrap_or_default(), &object.name)
}

fn system_key() -> Key {
    Key::new("Namespace", "", SYSTEM)
}

fn list_deleted(store: &Store) -> Vec<DeletedObject> {
    store.get(&system_key()).map(|system| read_list(&system.metadata, DELETED_OBJECTS)).unwrap_or_default()
}

/// Whether an override keeps a file from creating this object.
pub(crate) fn is_deleted(store: &Store, key: &Key) -> bool {
    list_deleted(store).iter().any(|entry| entry.object == key.reference())
}

/// The objects that overrides keep the source with this field manager from creating.
pub(crate) fn deleted_keys(store: &Store, manager: &str) -> Vec<Key> {
    let deleted = list_deleted(store);
    deleted
        .iter()
        .filter(|entry| entry.manager.as_deref() == Some(manager))
        .map(|entry| key_of(&entry.object))
        .collect()
}

/// All overrides that are not dormant, sorted by their objects.
pub fn list(store: &Store) -> Vec<OverrideEntry> {
    let deleted = list_deleted(store).into_iter().filter(|entry| entry.manager.is_some());
    let mut entries = Vec::from_iter(deleted.map(|entry| OverrideEntry {
        object: entry.object,
        id: DELETED.to_owned(),
        description: text!(OverrideDeleted, "deleted"),
        file: entry.origin.file,
        git_source: entry.origin.git_source,
        by: entry.by,
        at: entry.at,
    }));
    for object in store.all().iter().filter(|object| !object.is_terminating()) {
        for entry in list_active(&object.metadata) {
            let Origin { file, git_source } = Origin::of(&object.metadata).unwrap_or_default();
            let (id, description) = (entry.id(), describe(&entry));
            let object = object.key().reference();
            entries.push(OverrideEntry {
                object,
                id,
                description,
                file,
                git_source,
                by: entry.by,
                at: entry.at,
            });
        }
    }
    entries.sort_by(|a, b| (&a.object, &a.id).cmp(&(&b.object, &b.id)));
    entries
}

/// Says what an override holds, such as `stopped`.
pub fn describe(entry: &Override) -> Text {
    let (field, item, limit) = (entry.field.as_str(), entry.item.as_str(), entry.limit.as_str());
    match (field, limit) {
        ("spec.state", _) => text!(OverrideStopped, "stopped"),
        ("spec.enabled", _) => text!(OverrideDisabled, "disabled"),
        ("spec.exposure", _) => text!(OverridePrivate, "private"),
        ("spec.read" | "spec.access.people", REMOVED) => text!(OverrideNoAccess, "no access for {item}"),
        ("spec.read" | "spec.permissions.folders[].access", _) => {
            text!(OverrideReadOnly, "read-only: {item}")
        }
        (_, REMOVED | "false") if item.is_empty() => text!(OverrideTurnedOff, "{field} turned off"),
        (_, REMOVED) => text!(OverrideItemRemoved, "{item} removed from {field}"),
        _ => text!(OverrideLimited, "{setting} limited to {limit}", setting = entry.id()),
    }
}

/// Clears overrides, so that the file applies again, and returns those that were cleared.
pub(crate) async fn clear(
    store: &Store,
    request: &ClearOverridesRequest,
    options: &WriteOptions,
) -> Result<Vec<OverrideEntry>, WriteError> {
    let mut cleared = list(store);
    cleared.retain(|entry| {
        entry.object == request.object && request.id.as_ref().is_none_or(|id| *id == entry.id)
    });
    let options = WriteOptions { source: CLEARING_SOURCE.into(), ..options.clone() };
    let ids = Vec::from_iter(cleared.iter().map(|entry| entry.id.clone()));
    if ids.iter().any(|id| id == DELETED) {
        forget_deleted(store, vec![request.object.clone()], &options).await?;
    }
    if ids.iter().any(|id| id != DELETED) {
        store.update(&key_of(&request.object), &options, move |old| without_overrides(old, &ids)).await?;
    }
    Ok(cleared)
}

/// The file restores the fields that it declares. The others return to their defaults here.
fn without_overrides(old: &Object, ids: &[String]) -> Result<Object, WriteError> {
    let overrides = read_list::<Override>(&old.metadata, OVERRIDES);
    let (cleared, kept): (Vec<_>, Vec<_>) =
        overrides.into_iter().partition(|entry| ids.contains(&entry.id()));
    let mut value = old.to_value();
    for entry in cleared.iter().filter(|entry| entry.is_omitted) {
        write_field(&mut value, &entry.field, Value::Null);
    }
    let mut new =
        Object::from_value(value).map_err(|cause| WriteError::Invalid(vec![Problem::new("", cause)]))?;
    write_list(&mut new.metadata, OVERRIDES, &kept);
    Ok(new)
}

/// Ends the overrides of deleted objects that the source with this field manager no longer declares.
pub(crate) async fn forget_undeclared(store: &Store, manager: &str, declares: impl Fn(&Key) -> bool) {
    let mut agreed = list_deleted(store);
    agreed.retain(|entry| entry.manager.as_deref() == Some(manager) && !declares(&key_of(&entry.object)));
    if agreed.is_empty() {
        return;
    }
    let options = WriteOptions { actor: "manifests".into(), source: CLEARING_SOURCE.into(), dry_run: false };
    let objects = agreed.into_iter().map(|entry| entry.object).collect();
    if let Err(error) = forget_deleted(store, objects, &options).await {
        tracing::warn!(%error, "cannot end the overrides of deleted objects; the next sync tries again");
    }
}

async fn forget_deleted(
    store: &Store,
    objects: Vec<ObjectRef>,
    options: &WriteOptions,
) -> Result<(), WriteError> {
    change_deleted(store, options, move |deleted| deleted.retain(|entry| !objects.contains(&entry.object)))
        .await
}

/// Makes the overrides of deleted objects dormant if their source, named by its field manager, no longer exists.
pub(crate) async fn release_deleted(store: &Store, is_gone: impl Fn(&str) -> bool) {
    let managers = list_deleted(store).into_iter().filter_map(|entry| entry.manager);
    let gone = Vec::from_iter(managers.filter(|manager| is_gone(manager)));
    if gone.is_empty() {
        return;
    }
    let release = move |deleted: &mut Vec<DeletedObject>| {
        for entry in deleted {
            entry.manager.take_if(|manager| gone.contains(manager));
        }
    };
    if let Err(error) = change_deleted(store, &override_options(), release).await {
        tracing::warn!(%error, "cannot release the overrides of deleted objects");
    }
}

/// Gives a source the dormant overrides of the deleted objects that it declares, so that admins see and can clear them.
pub(crate) async fn claim_deleted(
    store: &Store,
    manager: &str,
    find_origin: impl Fn(&Key) -> Option<Origin>,
) {
    let mut claimed = Vec::new();
    for entry in list_deleted(store).into_iter().filter(|entry| entry.manager.is_none()) {
        let key = key_of(&entry.object);
        let Some(origin) = find_origin(&key) else { continue };
        // A user has created the object again, which ends the override.
        let exists = store.get(&key).is_some_and(|object| !object.is_terminating());
        claimed.push((DeletedObject { manager: Some(manager.to_owned()), origin, ..entry }, exists));
    }
    if claimed.is_empty() {
        return;
    }
    let claim = move |deleted: &mut Vec<DeletedObject>| {
        for (entry, exists) in &claimed {
            deleted.retain(|other| other.object != entry.object);
            deleted.extend((!exists).then(|| entry.clone()));
        }
    };
    if let Err(error) = change_deleted(store, &override_options(), claim).await {
        tracing::warn!(%error, "cannot claim the overrides of deleted objects; the next sync tries again");
    }
}

/// Keeps a disabled User disabled when a source adopts it, even if nothing has recorded an override.
pub(crate) async fn keep_disabled(store: &Store, user: &Object) -> Result<(), WriteError> {
    if is_managed(&user.metadata) || user.spec_of::<User>().is_none_or(|spec| spec.enabled) {
        return Ok(());
    }
    let entry =
        Override::new("spec.enabled", String::new(), "false", Authority::Admin, Time(store.clock().now()));
    let change = move |old: &Object| {
        let mut overrides = read_list::<Override>(&old.metadata, OVERRIDES);
        if overrides.iter().all(|other| other.id() != entry.id()) {
            overrides.push(entry.clone());
        }
        let mut new = old.clone();
        write_list(&mut new.metadata, OVERRIDES, &overrides);
        Ok(new)
    };
    store.update(&user.key(), &override_options(), change).await.map(drop)
}

async fn change_deleted(
    store: &Store,
    options: &WriteOptions,
    edit: impl Fn(&mut Vec<DeletedObject>) + Send + Sync + 'static,
) -> Result<(), WriteError> {
    let change = move |old: &Object| {
        let mut deleted = read_list::<DeletedObject>(&old.metadata, DELETED_OBJECTS);
        edit(&mut deleted);
        let mut new = old.clone();
        write_list(&mut new.metadata, DELETED_OBJECTS, &deleted);
        Ok(new)
    };
    store.update(&system_key(), options, change).await.map(drop)
}
