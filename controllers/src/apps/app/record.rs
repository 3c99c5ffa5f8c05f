//! Reads and writes the recovery record: a JSON file in each app's directory (its instance folder). If the store,
//! Hearth's object database, is lost, the app's objects are rebuilt from this file without recreating any container or
//! volume.
//!
//! The record contains the App, the store's ID, and each child object ("part") with its UID, which Docker labels and
//! marker files on disk refer to. It also has the status fields that cannot be observed again, such as the completion
//! of a job. It names the app's secrets but does not contain them; the user has to enter them again.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_engine::{Key, Object, Store, WriteError};
use hearth_kinds::container::{EnvVar, MountedFile};
use hearth_kinds::core::Namespace;
use hearth_kinds::kind::AppPart;
use hearth_kinds::migrations::ObjectFormat;
use hearth_kinds::registry::Entry;
use hearth_kinds::{App, Container, ContainerSpec, HOUSEHOLD};
use hearth_meta::{OwnerReference, labels};
use serde_json::{Map, Value, json};

use super::observe::Files;
use super::tasks::Task;
use super::update::journal::is_journal_file;
use crate::support::former_users::{UnknownUsers, remove_former_users};

/// Path of the record in the instance folder.
pub const RECORD: &str = ".hearth/app.json";

const CHILDREN_FIELD: &str = "parts";
const FORMAT_FIELD: &str = "objectFormat";
const LINEAGE_FIELD: &str = "lineage";
const NAMESPACE_UID_FIELD: &str = "namespaceUid";
/// Set when the app is deleted. Recovery then restores it only if a user names it.
const DELETED_FIELD: &str = "retired";

/// An app as described by the recovery record.
#[derive(Clone, Debug)]
pub struct Record {
    /// The App, with its uid.
    pub app: Object,
    /// The lineage (permanent id) of its store; absent in records of earlier versions.
    pub lineage: Option<String>,
    /// The UID of its Namespace; absent for the shared `household` namespace and in records of earlier versions.
    pub namespace_uid: Option<String>,
    /// Whether the App was deleted and only its data remains.
    pub is_deleted: bool,
    /// Its children with uid and owner, in the order in which they are restored.
    pub children: Vec<Object>,
}

impl Record {
    /// Parses a record. Records of earlier versions have no children.
    ///
    /// # Errors
    /// Why the record is invalid.
    pub fn parse(bytes: &[u8]) -> Result<Self, String> {
        let mut value = read_migrated(bytes).map_err(|error| format!("is not JSON: {error}"))?;
        let fields = value.as_object_mut().ok_or("is not a JSON object")?;
        let lineage = fields.remove(LINEAGE_FIELD).and_then(|lineage| lineage.as_str().map(str::to_owned));
        let namespace_uid =
            fields.remove(NAMESPACE_UID_FIELD).and_then(|uid| uid.as_str().map(str::to_owned));
        let is_deleted = fields.remove(DELETED_FIELD).is_some_and(|deleted| deleted == true);
        let parts = fields.remove(CHILDREN_FIELD);
        let app = Object::from_value(value).map_err(|error| format!("contains no valid App: {error}"))?;
        if app.kind != "App" || app.uid().is_empty() || app.name().is_empty() {
            return Err("contains no App with a name and a uid".to_owned());
        }
        let parts = parts.as_ref().and_then(Value::as_array).into_iter().flatten();
        let mut children = parts.map(|child| parse_child(child, &app)).collect::<Result<Vec<_>, _>>()?;
        children.sort_by_key(|child| recorded_part(child).map(|part| part.restore_order));
        Ok(Self { app, lineage, namespace_uid, is_deleted, children })
    }

    /// Returns `app`, which is a version of this record's App, without access for the users who were deleted since.
    ///
    /// # Errors
    /// If the audit log cannot be read.
    pub async fn restrict_users(&self, store: &Store, app: &Object) -> Result<Object, WriteError> {
        let unknown = if self.is_deleted { UnknownUsers::Remove } else { UnknownUsers::Keep };
        remove_former_users(store, app, unknown).await
    }

    /// Name and key of the secrets that the App and its containers use.
    pub fn secrets(&self) -> Vec<(String, String)> {
        let containers = self.children.iter().filter(|part| part.kind == "Container");
        let specs = containers.filter_map(|part| Some(part.typed::<Container>().ok()?.spec));
        let in_container = |spec: ContainerSpec| -> Vec<(String, String)> {
            let in_env = spec.env.iter().flat_map(EnvVar::secrets);
            let in_files = spec.files.iter().flat_map(MountedFile::secrets);
            in_env.chain(in_files).map(|secret| (secret.name.clone(), secret.key.clone())).collect()
        };
        let in_containers = specs.flat_map(in_container);
        let app = self.app.typed::<App>().ok();
        let values = app.into_iter().flat_map(|app| app.spec.values);
        let in_app = values.filter_map(|value| Some(value.value_from?.secret_key_ref));
        let mut secrets: Vec<_> =
            in_containers.chain(in_app.map(|secret| (secret.name, secret.key))).collect();
        // The SMTP password belongs to the server, not to the app.
        secrets.retain(|(name, _)| name != hearth_kinds::mail_server::REFERENCE);
        secrets.sort();
        secrets.dedup();
        secrets
    }
}

/// Reads a record with its objects in the current format, and without the field that names the format.
fn read_migrated(bytes: &[u8]) -> serde_json::Result<Value> {
    let mut record: Value = serde_json::from_slice(bytes)?;
    let format = record.as_object_mut().and_then(|fields| fields.remove(FORMAT_FIELD));
    let format: ObjectFormat = format.map(serde_json::from_value).transpose()?.unwrap_or_default();
    format.migrate(&mut record);
    let children = record.get_mut(CHILDREN_FIELD).and_then(Value::as_array_mut);
    children.into_iter().flatten().for_each(|child| format.migrate(child));
    Ok(record)
}

/// Returns the saved record if only its format differs. A failed upgrade returns to a version that reads the same file,
/// so an upgrade alone must not rewrite it.
pub(super) fn prefer_saved(record: Vec<u8>, saved: Option<&Files>) -> Vec<u8> {
    let is_equivalent =
        |saved: &&Vec<u8>| **saved != record && read_migrated(saved).ok() == read_migrated(&record).ok();
    let saved = saved.and_then(|files| files.get(RECORD)).filter(is_equivalent).cloned();
    saved.unwrap_or(record)
}

fn parse_child(child: &Value, app: &Object) -> Result<Object, String> {
    let mut child =
        Object::from_value(child.clone()).map_err(|error| format!("contains an invalid child: {error}"))?;
    if child.uid().is_empty() || child.name().is_empty() {
        return Err(format!("contains a {} without a name or a uid", child.kind));
    }
    // A cluster-scoped object cannot have an owner in a namespace; the label replaces it.
    if child.kind != "Image" {
        child.metadata.namespace = app.metadata.namespace.clone();
        child.metadata.owner_references = Some(vec![owner(app.name(), app.uid())]);
    }
    Ok(child)
}

/// The owner reference of an app's children.
pub(crate) fn owner(name: &str, uid: &str) -> OwnerReference {
    OwnerReference {
        api_version: labels::API_VERSION.to_owned(),
        kind: "App".to_owned(),
        name: name.to_owned(),
        uid: uid.to_owned(),
        controller: Some(true),
        block_owner_deletion: Some(true),
    }
}

/// The store and the namespace that an app belongs to.
pub(crate) struct Origin {
    pub(super) lineage: String,
    pub(super) namespace_uid: Option<String>,
}

impl Origin {
    pub(crate) fn of(store: &Store, app: &App) -> Self {
        // The household never gets another owner.
        let name = app.metadata.namespace.as_deref().filter(|name| *name != HOUSEHOLD);
        let namespace = name.and_then(|name| store.get(&Key::of::<Namespace>("", name)));
        Self { lineage: store.lineage().to_owned(), namespace_uid: namespace.map(|it| it.uid().to_owned()) }
    }
}

/// The record of an app and its current children.
pub(super) fn record(app: &App, origin: &Origin, children: &[Arc<Object>]) -> Vec<u8> {
    let metadata = &app.metadata;
    let mut record = json!({
        "apiVersion": labels::API_VERSION, "kind": "App",
        "metadata": {
            "name": metadata.name, "namespace": metadata.namespace, "uid": metadata.uid,
            "labels": metadata.labels, "generation": metadata.generation,
            "creationTimestamp": metadata.creation_timestamp,
        },
        "spec": app.spec,
        FORMAT_FIELD: ObjectFormat::CURRENT,
        LINEAGE_FIELD: origin.lineage,
        CHILDREN_FIELD: render_children(children),
    });
    if let Some(uid) = &origin.namespace_uid {
        record[NAMESPACE_UID_FIELD] = json!(uid);
    }
    let annotations = app.metadata.annotations.iter().flatten();
    // The record keeps only these annotations. The first shows whether the copy of a package is current. The next three
    // restore the link to the manifest file and its overrides, and three more name the installed package. The next two
    // say which earlier data this app has replaced, and which of its files it does not list. The rest say who can reach
    // its ports, which devices it can run without, and whether it has backups under another name.
    let kept = annotations.filter(|(name, _)| {
        [
            labels::RECONCILE_REQUESTED_AT,
            labels::DECLARED_IN,
            labels::OVERRIDES,
            labels::GIT_SOURCE,
            labels::PACKAGE_VERSION,
            labels::PACKAGE_DIGEST,
            labels::PACKAGE_ORIGIN,
            labels::IGNORE_KEPT_DATA,
            labels::UNLISTED_FILES_SINCE,
            labels::OPEN_PORTS,
            labels::KEEP_PORTS_OPEN,
            labels::SETUP_DEVICES,
            labels::FIREWALL,
            labels::OPTIONAL_DEVICES,
            labels::FORMER_NAME,
        ]
        .contains(&name.as_str())
    });
    let kept: BTreeMap<_, _> = kept.collect();
    if !kept.is_empty() {
        record["metadata"]["annotations"] = json!(kept);
    }
    record.to_string().into_bytes()
}

/// The record of a deleted app whose data may remain. It also has the keyed hashes of its databases' passwords.
pub(super) fn deletion_record(app: &App, origin: &Origin, children: &[Arc<Object>]) -> Vec<u8> {
    let mut record: Value = serde_json::from_slice(&record(app, origin, children)).unwrap_or_default();
    record[DELETED_FIELD] = json!(true);
    for child in record[CHILDREN_FIELD].as_array_mut().into_iter().flatten() {
        let stored = children.iter().find(|it| it.is::<Container>() && child["metadata"]["uid"] == it.uid());
        let database =
            stored.and_then(|it| it.typed::<Container>().ok()).filter(Container::has_database_files);
        if let Some(status) = database.and_then(|it| it.status) {
            child["status"]["initialSecrets"] = json!(status.initial_secrets);
        }
    }
    record.to_string().into_bytes()
}

fn render_children(children: &[Arc<Object>]) -> Vec<Value> {
    let is_recorded = |child: &&Arc<Object>| {
        recorded_part(child).is_some() && !child.is_terminating() && Task::of(&child.metadata).is_none()
    };
    let mut recorded: Vec<&Arc<Object>> = children.iter().filter(is_recorded).collect();
    recorded.sort_by_key(|child| child.key());
    recorded.into_iter().map(|child| render_child(child)).collect()
}

/// The role of a child that belongs in the record.
fn recorded_part(child: &Object) -> Option<AppPart> {
    Entry::find(&child.kind)?.app_part.filter(|part| part.recorded_status.is_some())
}

fn render_child(child: &Object) -> Value {
    let metadata = &child.metadata;
    let mut rendered = json!({
        "apiVersion": child.api_version, "kind": child.kind,
        "metadata": { "name": metadata.name, "uid": metadata.uid, "labels": metadata.labels },
        "spec": child.spec_value(),
    });
    let fields = recorded_part(child).and_then(|part| part.recorded_status);
    let stored = child.status_value();
    let status: Map<String, Value> = fields
        .unwrap_or_default()
        .iter()
        .filter_map(|field| Some(((*field).to_owned(), stored.get(field)?.clone())))
        .collect();
    if !status.is_empty() {
        rendered["status"] = Value::Object(status);
    }
    rendered
}

/// When a user last requested a reconcile.
pub(super) fn reconcile_request(app: &App) -> Option<&String> {
    app.metadata.annotations.as_ref()?.get(labels::RECONCILE_REQUESTED_AT)
}

/// The App as it was when these files were saved.
pub(super) fn read_app(files: &Files) -> Option<App> {
    serde_json::from_value(read_migrated(files.get(RECORD)?).ok()?).ok()
}

/// Whether these files belong to an app that is not deleted.
pub(super) fn belongs_to_existing_app(files: &Files) -> bool {
    files.get(RECORD).and_then(|bytes| Record::parse(bytes).ok()).is_some_and(|record| !record.is_deleted)
}

/// Whether the saved files contain the same app files and spec. Their list of children and their journal may be
/// older.
pub(super) fn has_same_source(saved: &Files, desired: &Files) -> bool {
    let source = |files: &Files| {
        let mut files = files.clone();
        files.retain(|path, _| !is_journal_file(path));
        let record = files.remove(RECORD).and_then(|record| read_migrated(&record).ok());
        let app = record.map(|record| [record["metadata"].clone(), record["spec"].clone()]);
        (files, app)
    };
    saved == desired || source(saved) == source(desired)
}
