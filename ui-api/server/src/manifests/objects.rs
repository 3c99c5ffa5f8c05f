//! Identifies the objects that the files declare, and finds duplicates.

use std::collections::{BTreeMap, BTreeSet};

use hearth_engine::{Key, Query, Store};
use hearth_kinds::{BackupTarget, HOUSEHOLD};
use hearth_meta::name::{check_dns_label, check_dns_subdomain};
use hearth_meta::problem::nearest;
use hearth_meta::{KindInfo, Problem, Scope, labels, text};
use k8s_openapi::ByteString;
use serde_json::{Value, json};

use crate::loader::{Loaded, Manifest, creation_order};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct ManifestProblem {
    /// With its file and line.
    pub(super) problem: Problem,
    pub(super) object: Option<Key>,
    /// The reason of its event.
    pub(super) reason: &'static str,
}

/// One object that a file declares.
pub(super) struct DeclaredObject {
    pub(super) key: Key,
    /// The file's path within the folder or the repository.
    pub(super) file: String,
    /// The object to apply.
    pub(super) value: Value,
    /// `None` for an object of a saved commit, whose lines are unknown.
    manifest: Option<Manifest>,
}

/// The objects that all files of a source declare.
#[derive(Default)]
pub struct Declarations {
    /// Objects that are declared once, in an order in which they can be created.
    pub(super) objects: Vec<DeclaredObject>,
    pub(super) problems: Vec<ManifestProblem>,
    /// Why some declarations are unknown.
    pub(super) unreadable: Option<String>,
    /// Every declared object, with duplicates and invalid ones.
    keys: BTreeSet<Key>,
}

impl Declarations {
    pub fn new(loaded: Loaded, store: &Store) -> Self {
        parse_files(loaded, store)
    }

    /// Restores objects that were accepted earlier, each with its file. Returns `None` if one of them is not valid for this
    /// version of Hearth, since it would then be pruned.
    pub(super) fn from_saved(saved: Vec<(String, Value)>, store: &Store) -> Option<Self> {
        let restore = |(file, value): (String, Value)| {
            let (key, value) = identify(&value, store).ok()?;
            Some(DeclaredObject { key, file, value, manifest: None })
        };
        let objects = saved.into_iter().map(restore).collect::<Option<Vec<_>>>()?;
        let keys = objects.iter().map(|declared| declared.key.clone()).collect();
        Some(Self { objects, keys, ..Self::default() })
    }

    pub(super) fn declares(&self, key: &Key) -> bool {
        self.keys.contains(key)
    }

    /// Whether a manifest renames this object, and the new name does not exist yet.
    pub(super) fn awaits_rename(&self, store: &Store, key: &Key) -> bool {
        let mut successors = self.objects.iter().filter(|declared| declared.old_key().as_ref() == Some(key));
        successors.any(|declared| store.get(&declared.key).is_none())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }
}

impl DeclaredObject {
    /// The key that the object had before, if it is an App whose manifest renames it.
    pub(super) fn old_key(&self) -> Option<Key> {
        let name = self.value["metadata"]["annotations"][labels::RENAMED_FROM].as_str()?;
        (self.key.kind == "App").then(|| Key { name: name.to_owned(), ..self.key.clone() })
    }

    /// Returns the object to apply first, if this one may swap an address with another.
    pub(super) fn begin_swap(&self, store: &Store) -> Option<Self> {
        let value = hearth_kinds::app::first_half_of_swap(&self.value, &store.get(&self.key)?.to_value())?;
        Some(Self { key: self.key.clone(), file: self.file.clone(), value, manifest: None })
    }

    /// Adds file and line to a problem.
    pub(super) fn rejection(&self, problem: Problem) -> ManifestProblem {
        let problem = match &self.manifest {
            Some(manifest) => manifest.locate(problem),
            None => Problem { file: Some(self.file.clone()), ..problem },
        };
        ManifestProblem { problem, object: Some(self.key.clone()), reason: "ManifestInvalid" }
    }
}

fn parse_files(loaded: Loaded, store: &Store) -> Declarations {
    let mut declarations = Declarations::default();
    let mut objects: BTreeMap<Key, Vec<DeclaredObject>> = BTreeMap::new();
    let mut problems = loaded.problems;
    for manifest in loaded.manifests {
        match identify(&manifest.value, store) {
            Ok((key, value)) => {
                let (file, value) = (manifest.file.clone(), prepare(&manifest.file, value));
                let declared = DeclaredObject { key: key.clone(), file, value, manifest: Some(manifest) };
                objects.entry(key).or_default().push(declared);
            }
            Err(found) => problems.extend(found.into_iter().map(|problem| manifest.locate(problem))),
        }
    }
    rename_restored_targets(&mut objects, store);
    let unreadable_files: BTreeSet<String> =
        problems.iter().map(|problem| problem.file.clone().unwrap_or_default()).collect();
    let invalid = |problem| ManifestProblem { problem, object: None, reason: "ManifestInvalid" };
    declarations.problems = problems.into_iter().map(invalid).collect();
    declarations.keys = objects.keys().cloned().collect();
    for (_, mut declared) in objects {
        match declared.len() {
            1 => declarations.objects.append(&mut declared),
            _ => declarations.problems.extend(duplicates(&declared)),
        }
    }
    let still_declared = |declared: &mut DeclaredObject| {
        declared.old_key().is_some_and(|old| declarations.keys.contains(&old))
    };
    let ambiguous = Vec::from_iter(declarations.objects.extract_if(.., still_declared));
    declarations.problems.extend(ambiguous.iter().map(|declared| {
        let message = text!(
            RenamedAppStillDeclared,
            "names an app that is still declared; remove its manifest, or this annotation"
        );
        declared.rejection(Problem::new(format!("metadata.annotations[{}]", labels::RENAMED_FROM), message))
    }));
    declarations.objects.sort_by_key(|declared| creation_order(&declared.key.kind));
    declarations.unreadable = (!unreadable_files.is_empty()).then(|| {
        let files = unreadable_files.into_iter().collect::<Vec<_>>().join(", ");
        format!("correct {files} first")
    });
    declarations
}

/// A disaster recovery adds its target before the target's name on the old server is known. Applying a file with that name
/// would create a second target for the same repository, which has no key.
fn rename_restored_targets(objects: &mut BTreeMap<Key, Vec<DeclaredObject>>, store: &Store) {
    for target in store.list(&Query::of::<BackupTarget>()).items {
        let Some(name) = target.annotation(labels::FORMER_NAME) else { continue };
        let former = Key::of::<BackupTarget>("", name);
        if store.get(&former).is_some() || objects.contains_key(&target.key()) {
            continue;
        }
        let Some(mut declared) = objects.remove(&former) else { continue };
        for object in &mut declared {
            object.key = target.key();
            object.value["metadata"]["name"] = target.name().into();
            if let Some(Value::Object(annotations)) = object.value.pointer_mut("/metadata/annotations") {
                annotations.insert(labels::FORMER_NAME.to_owned(), name.into());
            }
        }
        objects.insert(target.key(), declared);
    }
}

/// Objects that are declared more than once are not applied: only a user knows which version is right.
fn duplicates(declared: &[DeclaredObject]) -> Vec<ManifestProblem> {
    let places: BTreeSet<&str> = declared.iter().map(|declared| declared.file.as_str()).collect();
    let places = places.into_iter().collect::<Vec<_>>().join(" and ");
    let problem = |declared: &DeclaredObject| {
        let message = format!("{} is declared more than once, in {places}; keep one of them", declared.key);
        ManifestProblem {
            reason: "DuplicateDeclaration",
            ..declared.rejection(Problem::new("metadata.name", message))
        }
    };
    declared.iter().map(problem).collect()
}

/// Reads the key of a document, and sets its namespace. The server validates everything else.
fn identify(document: &Value, store: &Store) -> Result<(Key, Value), Vec<Problem>> {
    let mut problems = Vec::new();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let (written, metadata) = (text(&document["kind"]), &document["metadata"]);
    let kind = store.kind(&written);
    match kind {
        None => problems.push(Problem::new("kind", unknown_kind(&written, store))),
        Some(kind) if document["apiVersion"] != kind.api_version() => {
            let message = format!("must be {} for kind {written}", kind.api_version());
            problems.push(Problem::new("apiVersion", message));
        }
        Some(_) => {}
    }
    let name = text(&metadata["name"]);
    if let Err(problem) = check_dns_subdomain(&name) {
        problems.push(Problem::new(
            "metadata.name",
            if name.is_empty() { "is required".into() } else { problem },
        ));
    }
    let mut value = document.clone();
    let mut namespace = text(&metadata["namespace"]);
    match kind.map(|kind: &KindInfo| kind.scope) {
        Some(Scope::Namespaced) if metadata["namespace"].is_null() => {
            namespace = HOUSEHOLD.to_owned();
            if metadata.is_object() {
                value["metadata"]["namespace"] = json!(namespace);
            }
        }
        Some(Scope::Namespaced) => {
            problems.extend(check_dns_label(&namespace).err().map(|p| Problem::new("metadata.namespace", p)));
        }
        Some(Scope::Cluster) if !metadata["namespace"].is_null() => {
            let message = format!("must be omitted: {written} is cluster-scoped");
            problems.push(Problem::new("metadata.namespace", message));
        }
        _ => {}
    }
    if problems.is_empty() { Ok((Key::new(written, namespace, name), value)) } else { Err(problems) }
}

fn unknown_kind(written: &str, store: &Store) -> String {
    match nearest(written, store.kinds().map(|kind| kind.kind)) {
        _ if written.is_empty() => "is required".into(),
        Some(meant) => format!("there is no kind {written:?}; did you mean {meant:?}?"),
        None => format!("there is no kind {written:?}"),
    }
}

/// Removes fields that only the server sets, which exported files contain, and adds the annotation with the file.
fn prepare(file: &str, mut value: Value) -> Value {
    if let Some(fields) = value.as_object_mut() {
        fields.remove("status");
    }
    if let Some(metadata) = value["metadata"].as_object_mut() {
        for field in [
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "deletionTimestamp",
            "managedFields",
            "selfLink",
        ] {
            metadata.remove(field);
        }
        let annotations = metadata.entry("annotations").or_insert_with(|| json!({}));
        if annotations.is_null() {
            *annotations = json!({});
        }
        // The server rejects annotations of any other type.
        if let Some(annotations) = annotations.as_object_mut() {
            annotations.insert(labels::DECLARED_IN.to_owned(), json!(file));
            annotations.remove(labels::GIT_SOURCE);
        }
    }
    if value["kind"] == "Secret" {
        move_string_data(&mut value);
    }
    value
}

/// The server stores `stringData` as `data`. The source must own the keys there, or a key that is removed from the file
/// would stay in the Secret. Values of a wrong type are left for the server to report.
fn move_string_data(secret: &mut Value) {
    let encode = |(key, value): (&String, &Value)| {
        Some((key.clone(), json!(ByteString(value.as_str()?.as_bytes().to_vec()))))
    };
    let encoded =
        secret["stringData"].as_object().and_then(|all| all.iter().map(encode).collect::<Option<Vec<_>>>());
    let is_mergeable = secret["data"].is_null() || secret["data"].is_object();
    let Some(encoded) = encoded.filter(|_| is_mergeable) else { return };
    for (key, value) in encoded {
        secret["data"][key] = value;
    }
    if let Some(fields) = secret.as_object_mut() {
        fields.remove("stringData");
    }
}
