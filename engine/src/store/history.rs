//! Defines the audit log, which records every spec change and every other change by a user, along with its author.
//! Entries are never deleted, except for those in [`super::routine_history`].

use std::collections::{BTreeMap, BTreeSet};

use hearth_meta::difference::SECRET;
use hearth_meta::labels::{LAST_COMMAND, LAST_EDIT, RESTORE_TEST, is_user_request};
use hearth_meta::{FieldDiff, Timestamp};
use serde_json::Value;
use sqlx::Row;
use sqlx::sqlite::SqliteRow;

use super::cipher::Cipher;
use super::rows::history_checksum;
use crate::object::{Key, Object};

/// An entry of the audit log.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryRow {
    /// The resourceVersion that the write created.
    pub resource_version: i64,
    pub at: Timestamp,
    /// The object's UID. Objects that had the same name share one history.
    pub uid: String,
    /// The generation after the write.
    pub generation: i64,
    /// `create`, `restore`, `update` or `delete`.
    pub verb: String,
    /// See [`super::WriteOptions::actor`].
    pub actor: String,
    /// See [`super::WriteOptions::source`].
    pub source: String,
    pub differences: Vec<FieldDiff>,
    /// The whole spec after the write. It is null for kinds that hold secrets, and for controllers' routine writes.
    ///
    /// The spec is not stored again for an entry that only records a command or a file edit inside an app, or a
    /// controller's request. When one object's history is read, such an entry gets the spec of the previous entry.
    pub spec: Value,
}

/// Selects a page of the audit log of all objects.
#[derive(Clone, Copy, Debug)]
pub struct HistoryQuery {
    /// Only entries before this [`HistoryEntry::position`].
    pub before: Option<i64>,
    pub limit: u32,
    /// Whether to include the writes of controllers, which are most of the log.
    pub with_controllers: bool,
}

/// An entry of the audit log with its object.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryEntry {
    /// Later entries have higher positions.
    pub position: i64,
    pub object: Key,
    pub row: HistoryRow,
}

/// Reads an entry of the given object in the current format.
pub(super) type ReadEntry<'a> = &'a (dyn Fn(&Key, &SqliteRow) -> Result<HistoryRow, sqlx::Error> + Sync);

impl HistoryEntry {
    pub(super) fn read(row: &SqliteRow, read_entry: ReadEntry<'_>) -> Result<Self, sqlx::Error> {
        let text = |name: &str| row.try_get::<String, _>(name);
        let object = Key::new(text("kind")?, text("namespace")?, text("name")?);
        Ok(Self { position: row.try_get("rv")?, row: read_entry(&object, row)?, object })
    }
}

/// An object that no longer exists, from the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormerObject {
    pub object: Key,
    /// The actor and source of its deletion, if one was requested.
    pub deleted_by: Option<(String, String)>,
}

impl FormerObject {
    /// Whether a user or a program deleted it, rather than a controller.
    pub fn was_deleted_on_request(&self) -> bool {
        self.deleted_by.as_ref().is_some_and(|(actor, source)| !actor.is_empty() && source != "controller")
    }
}

impl HistoryRow {
    /// Reads an entry that was found by its object. A missing entry, or one of another object, is an error.
    pub(super) fn read_of(key: &Key, row: &SqliteRow) -> Result<Self, sqlx::Error> {
        if row.try_get::<Option<&str>, _>("kind")?.is_none() {
            return Err(sqlx::Error::Decode(
                format!("an entry of {key} is missing from the audit log").into(),
            ));
        }
        let is = |column: &str, value: &str| Ok::<_, sqlx::Error>(row.try_get::<&str, _>(column)? == value);
        if is("kind", &key.kind)? && is("namespace", &key.namespace)? && is("name", &key.name)? {
            return Self::read(row);
        }
        let problem = format!("the audit log of {key} has an entry of another object");
        Err(sqlx::Error::Decode(problem.into()))
    }

    pub(super) fn read(row: &SqliteRow) -> Result<Self, sqlx::Error> {
        let text = |name: &str| row.try_get::<&str, _>(name);
        let resource_version = row.try_get("rv")?;
        let stored: Option<i64> = row.try_get("sum")?;
        if stored.is_some_and(|stored| Self::checksum(row).ok() != Some(stored)) {
            let problem = format!("wrong checksum of audit log entry {resource_version}");
            return Err(sqlx::Error::Decode(problem.into()));
        }
        let unread = |error: serde_json::Error| sqlx::Error::Decode(Box::new(error));
        Ok(Self {
            resource_version,
            at: text("at")?.parse().map_err(|error| sqlx::Error::Decode(Box::new(error)))?,
            uid: row.try_get("uid")?,
            generation: row.try_get("generation")?,
            verb: row.try_get("verb")?,
            actor: row.try_get("actor")?,
            source: row.try_get("source")?,
            differences: serde_json::from_str(text("differences")?).map_err(unread)?,
            spec: serde_json::from_str(text("spec")?).map_err(unread)?,
        })
    }

    fn checksum(row: &SqliteRow) -> Result<i64, sqlx::Error> {
        let text = |name: &str| row.try_get::<&str, _>(name);
        let numbers = [row.try_get("rv")?, row.try_get("generation")?];
        Ok(history_checksum(
            numbers,
            [
                text("at")?,
                text("kind")?,
                text("namespace")?,
                text("name")?,
                text("uid")?,
                text("verb")?,
                text("actor")?,
                text("source")?,
                text("differences")?,
                text("spec")?,
            ],
        ))
    }
}

/// The fields in which two specs differ.
pub(super) fn spec_differences(old: Option<&Value>, new: Option<&Value>) -> Vec<FieldDiff> {
    let mut found = Vec::new();
    compare(old.unwrap_or(&Value::Null), new.unwrap_or(&Value::Null), "spec", &mut found);
    found
}

/// Changes of annotations that controllers act on, such as a pause.
pub(super) fn command_differences(old: &Object, new: &Object) -> Vec<FieldDiff> {
    let of = |object: &Object| {
        let all = object.metadata.annotations.clone().unwrap_or_default();
        all.into_iter().filter(|(name, _)| is_user_request(name)).collect::<BTreeMap<_, _>>()
    };
    let (old, new) = (of(old), of(new));
    let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let changed = names.into_iter().filter(|name| old.get(*name) != new.get(*name));
    changed
        .map(|name| {
            let (desired, observed) = (new.get(name).cloned(), old.get(name).cloned());
            FieldDiff::new(annotation_field(name), desired, observed)
        })
        .collect()
}

fn annotation_field(name: &str) -> String {
    format!("metadata.annotations[{name}]")
}

/// Whether an entry only records a command or an edit inside an app. There can be many, so they do not repeat the spec.
pub(super) fn is_use_of_app(differences: &[FieldDiff]) -> bool {
    matches!(differences, [only] if [LAST_COMMAND, LAST_EDIT].map(annotation_field).contains(&only.field))
}

/// Whether this is the temporary App of a scheduled restore test. Unlike other Apps, it has a routine history.
pub(super) fn is_test_copy(object: &Object) -> bool {
    object.metadata.labels.as_ref().is_some_and(|labels| labels.contains_key(RESTORE_TEST))
}

/// Fills in the spec of entries that were stored without one. `rows` are the entries of one object, oldest first.
pub(super) fn fill_in_specs(rows: &mut [HistoryRow]) {
    for index in 1..rows.len() {
        let row = &rows[index];
        let has_same_spec = row.verb == "update" && row.generation == rows[index - 1].generation;
        if row.spec.is_null() && (has_same_spec || is_use_of_app(&row.differences)) {
            rows[index].spec = rows[index - 1].spec.clone();
        }
    }
}

/// kubectl's copy of the whole manifest, which would only repeat the other differences.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Changes of labels, finalizers, owners and the other annotations.
pub(super) fn metadata_differences(old: &Object, new: &Object) -> Vec<FieldDiff> {
    let texts = |texts: &Option<BTreeMap<String, String>>| {
        let kept = texts.iter().flatten().filter(|(name, _)| !is_user_request(name) && *name != LAST_APPLIED);
        kept.map(|(name, value)| (name.clone(), value.clone())).collect::<BTreeMap<_, _>>()
    };
    let mut found = Vec::new();
    let (old, new) = (&old.metadata, &new.metadata);
    let maps = [("labels", &old.labels, &new.labels), ("annotations", &old.annotations, &new.annotations)];
    for (field, old, new) in maps {
        let (old, new) = (texts(old), texts(new));
        let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        let changed = names.into_iter().filter(|name| old.get(*name) != new.get(*name));
        found.extend(changed.map(|name| {
            let value = |texts: &BTreeMap<String, String>| text(&texts.get(name).cloned().into());
            FieldDiff::new(format!("metadata.{field}[{name}]"), value(&new), value(&old))
        }));
    }
    let finalizers = [&old.finalizers, &new.finalizers].map(|names| serde_json::json!(names));
    let owners = [&old.owner_references, &new.owner_references].map(|owners| serde_json::json!(owners));
    for (field, [old, new]) in [("finalizers", finalizers), ("ownerReferences", owners)] {
        if old != new {
            found.push(FieldDiff::new(format!("metadata.{field}"), text(&new), text(&old)));
        }
    }
    found
}

fn compare(old: &Value, new: &Value, path: &str, found: &mut Vec<FieldDiff>) {
    if old == new {
        return;
    }
    let empty = serde_json::Map::new();
    let maps = match (old, new) {
        (Value::Object(old), Value::Object(new)) => Some((old, new)),
        (Value::Null, Value::Object(new)) => Some((&empty, new)),
        (Value::Object(old), Value::Null) => Some((old, &empty)),
        _ => None,
    };
    let Some((old_fields, new_fields)) = maps else {
        found.push(FieldDiff::new(path, text(new), text(old)));
        return;
    };
    let names: BTreeSet<&String> = old_fields.keys().chain(new_fields.keys()).collect();
    for name in names {
        let (old, new) = (old_fields.get(name), new_fields.get(name));
        if old != new {
            let path = format!("{path}.{name}");
            compare(old.unwrap_or(&Value::Null), new.unwrap_or(&Value::Null), &path, found);
        }
    }
}

/// Longer values are shortened in a difference, since the entry holds the whole spec too.
const MAX_CHARACTERS: usize = 200;

fn text(value: &Value) -> Option<String> {
    let text = match value {
        Value::Null => return None,
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    match text.char_indices().nth(MAX_CHARACTERS) {
        Some((end, _)) => Some(format!("{} ...", &text[..end])),
        None => Some(text),
    }
}

/// Which keys of a Secret changed, with keyed hashes instead of their values.
pub(super) fn secret_differences(old: Option<&Object>, new: &Object, cipher: &Cipher) -> Vec<FieldDiff> {
    let empty = serde_json::Map::new();
    let data = |object: Option<&Object>| {
        object.and_then(|o| o.body.get("data")).and_then(Value::as_object).unwrap_or(&empty).clone()
    };
    let (old, new) = (data(old), data(Some(new)));
    let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let hashed = |value: Option<&Value>| {
        value.map(|value| format!("{SECRET} {}", cipher.keyed_hash(value.to_string().as_bytes())))
    };
    names
        .into_iter()
        .filter(|name| old.get(*name) != new.get(*name))
        .map(|name| FieldDiff::new(format!("data.{name}"), hashed(new.get(name)), hashed(old.get(name))))
        .collect()
}
