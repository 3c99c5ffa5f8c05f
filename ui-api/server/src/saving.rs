//! Saves an object together with the Secrets that it refers to.
//!
//! The store writes one object at a time, so [`plan`] orders the writes such that the object refers to matching credentials
//! after each of them. If both a spec and a Secret in use change, the new spec first refers to a temporary Secret. A crash
//! then neither leaves the object without its password, nor sends a password to a server that it isn't meant for.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_api::saving::{SaveMode, SaveRequest, SavedKind, TEMPORARY_SUFFIX, names_secret};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::core::Secret;
use hearth_kinds::mail_server::USUAL_SECRET;
use hearth_kinds::{BackupTarget, Domain, GitSource, HOUSEHOLD, MailServer, NotificationChannel};
use hearth_meta::ObjectMeta;
use hearth_meta::labels::{DECLARED_IN, SYSTEM};
use hearth_wire::record_own_write;
use serde_json::{Value, json};

const FIELD_MANAGER: &str = "hearth";
/// The transports of a NotificationChannel that have a URL, which alone is enough to use a webhook or to read a topic.
const WEB_TRANSPORTS: [&str; 3] = ["ntfy", "webhook", "heartbeat"];

/// A failed write, and the object that it concerns.
pub(crate) type SaveError = (Key, WriteError);

/// A field of the spec that names a Secret.
struct Reference {
    /// The JSON pointer of the mapping that holds the field.
    parent: String,
    field: &'static str,
    /// The name that the server gives this Secret.
    secret: String,
    /// The new content, if the request has one.
    values: Option<BTreeMap<String, String>>,
}

impl Reference {
    fn read<'a>(&self, spec: &'a Value) -> Option<&'a str> {
        spec.pointer(&self.parent)?[self.field].as_str()
    }

    /// The store rejects a spec that lacks the mapping.
    fn write(&self, spec: &mut Value, name: &str) {
        if let Some(Value::Object(fields)) = spec.pointer_mut(&self.parent) {
            fields.insert(self.field.to_owned(), name.into());
        }
    }

    fn remove(&self, spec: &mut Value, field: &str) {
        if let Some(Value::Object(fields)) = spec.pointer_mut(&self.parent) {
            fields.remove(field);
        }
    }

    fn temporary(&self) -> String {
        format!("{}{TEMPORARY_SUFFIX}", self.secret)
    }
}

#[derive(Debug, PartialEq)]
enum Write {
    Spec(Value),
    Secret(String, BTreeMap<String, String>),
    DeleteSecret(String),
}

/// Returns the object's key, and the namespace of its Secrets.
pub(crate) fn locate(request: &SaveRequest) -> (Key, &str) {
    let (name, namespace) = (&request.name, request.namespace.as_deref().unwrap_or(HOUSEHOLD));
    match request.kind {
        SavedKind::BackupTarget => (Key::of::<BackupTarget>("", name), SYSTEM),
        SavedKind::Domain => (Key::of::<Domain>("", name), SYSTEM),
        SavedKind::GitSource => (Key::of::<GitSource>("", name), SYSTEM),
        SavedKind::MailServer => (Key::of::<MailServer>("", name), SYSTEM),
        SavedKind::NotificationChannel => (Key::of::<NotificationChannel>(namespace, name), namespace),
    }
}

/// The caller must not run two of these at once.
pub(crate) async fn save(
    store: &Store,
    request: &SaveRequest,
    options: &WriteOptions,
) -> Result<Arc<Object>, SaveError> {
    let (key, namespace) = locate(request);
    let stored = store.get(&key);
    let stored_spec = stored.as_ref().map(|object| object.spec());
    if stored.is_some() && request.mode == SaveMode::Create {
        return Err((key.clone(), WriteError::AlreadyExists(key)));
    }
    let mut spec = stored_spec.filter(|_| request.mode == SaveMode::Merge).cloned().unwrap_or_default();
    json_patch::merge(&mut spec, &request.spec);
    let mut references = list_references(request, &spec);
    let credentials = &mut references[0];
    let merged_secret =
        stored_spec.filter(|_| request.mode == SaveMode::Merge).and_then(|spec| credentials.read(spec));
    if let Some(values) = &mut credentials.values {
        let secret = merged_secret.and_then(|name| store.get(&secret_key(namespace, name)));
        let secret = secret.and_then(|secret| serde_json::from_value::<Secret>(secret.to_value()).ok());
        for (name, value) in secret.and_then(|secret| secret.data).unwrap_or_default() {
            values.entry(name).or_insert_with(|| String::from_utf8_lossy(&value.0).into_owned());
        }
        credentials.write(&mut spec, &credentials.secret);
    }
    for url in references[1..].iter().filter(|url| url.values.is_some()) {
        url.remove(&mut spec, url.field);
    }
    // A URL is only validated while it is in the spec.
    let dry_run = WriteOptions { dry_run: true, ..options.clone() };
    let mut saved = write_spec(store, request, spec.clone(), &dry_run).await?;
    let mut writes = plan(stored_spec, spec, &references);
    if let Some(stored) = &stored {
        writes.retain(|write| !matches!(write, Write::DeleteSecret(name) if is_needed(store, stored, name)));
    }
    for options in [&dry_run, options] {
        for write in &writes {
            match write {
                Write::Spec(spec) => saved = write_spec(store, request, spec.clone(), options).await?,
                Write::Secret(name, values) => {
                    write_secret(store, secret_key(namespace, name), values, options).await?
                }
                Write::DeleteSecret(name) if !options.dry_run => {
                    delete_secret(store, secret_key(namespace, name), options).await
                }
                Write::DeleteSecret(_) => {}
            }
        }
    }
    Ok(saved)
}

/// Whether a Secret has to stay although `stored` stops using it. Another object may use it too, and a manifest brings
/// back the reference but not the Secret.
fn is_needed(store: &Store, stored: &Object, secret: &str) -> bool {
    if secret.ends_with(TEMPORARY_SUFFIX) {
        return false;
    }
    let is_user = |other: &Arc<Object>| {
        other.uid() != stored.uid()
            && other.metadata.namespace == stored.metadata.namespace
            && names_secret(other.spec(), &|name| name == secret)
    };
    stored.annotation(DECLARED_IN).is_some()
        || store.list(&Query::of_kind(&stored.kind)).items.iter().any(is_user)
}

/// The first reference is for the request's credentials.
fn list_references(request: &SaveRequest, spec: &Value) -> Vec<Reference> {
    let name = &request.name;
    let (parent, secret) = match request.kind {
        SavedKind::BackupTarget => ("", format!("backup-{name}")),
        SavedKind::Domain => ("/dns", "dns-token".to_owned()),
        SavedKind::GitSource => ("", format!("git-{name}")),
        SavedKind::MailServer => ("", USUAL_SECRET.to_owned()),
        SavedKind::NotificationChannel => ("", format!("notify-{name}")),
    };
    let urls = WEB_TRANSPORTS.into_iter().filter(|_| request.kind == SavedKind::NotificationChannel).map(
        |transport| {
            let values =
                spec[transport]["url"].as_str().map(|url| [("url".to_owned(), url.to_owned())].into());
            Reference {
                parent: format!("/{transport}"),
                field: "urlSecret",
                secret: format!("notify-{name}.url"),
                values,
            }
        },
    );
    let values = request.credentials.clone();
    [Reference { parent: parent.to_owned(), field: "credentials", secret, values }]
        .into_iter()
        .chain(urls)
        .collect()
}

fn plan(stored: Option<&Value>, mut spec: Value, references: &[Reference]) -> Vec<Write> {
    let names_in =
        |spec: &Value| Vec::from_iter(references.iter().filter_map(|it| it.read(spec).map(str::to_owned)));
    let changed = Vec::from_iter(
        references.iter().filter_map(|reference| Some((reference, reference.values.clone()?))),
    );
    for (reference, _) in &changed {
        if reference.field == "urlSecret" {
            reference.remove(&mut spec, "url");
        }
        reference.write(&mut spec, &reference.secret);
    }
    let in_use = stored.map(names_in).unwrap_or_default();
    let is_single_write = changed.len() == 1 && stored == Some(&spec);
    let (staged, direct): (Vec<_>, Vec<_>) = changed
        .into_iter()
        .partition(|(reference, _)| !is_single_write && in_use.contains(&reference.secret));
    let mut writes = Vec::from_iter(
        direct.into_iter().map(|(reference, values)| Write::Secret(reference.secret.clone(), values)),
    );
    if !staged.is_empty() {
        let mut interim = spec.clone();
        for (reference, values) in &staged {
            writes.push(Write::Secret(reference.temporary(), values.clone()));
            reference.write(&mut interim, &reference.temporary());
        }
        writes.push(Write::Spec(interim));
        writes.extend(
            staged.into_iter().map(|(reference, values)| Write::Secret(reference.secret.clone(), values)),
        );
    }
    // A temporary Secret may also be left from a save that was interrupted.
    let mut unused = Vec::from_iter(references.iter().map(Reference::temporary));
    unused.extend(
        references.iter().map(|reference| reference.secret.clone()).filter(|name| in_use.contains(name)),
    );
    let needed = names_in(&spec);
    unused.retain(|name| !needed.contains(name));
    writes.push(Write::Spec(spec));
    writes.extend(unused.into_iter().map(Write::DeleteSecret));
    writes
}

fn secret_key(namespace: &str, name: &str) -> Key {
    Key::new("Secret", namespace, name)
}

async fn write_spec(
    store: &Store,
    request: &SaveRequest,
    spec: Value,
    options: &WriteOptions,
) -> Result<Arc<Object>, SaveError> {
    let annotations = request.annotations.clone();
    upsert(store, locate(request).0, options, move |object| {
        if !annotations.is_empty() {
            object.metadata.annotations.get_or_insert_default().extend(annotations.clone());
        }
        object.body.insert("spec".to_owned(), spec.clone());
    })
    .await
}

async fn write_secret(
    store: &Store,
    key: Key,
    values: &BTreeMap<String, String>,
    options: &WriteOptions,
) -> Result<(), SaveError> {
    let values = json!(values);
    let replace_data = move |secret: &mut Object| {
        secret.body.insert("data".to_owned(), json!({}));
        secret.body.insert("stringData".to_owned(), values.clone());
    };
    upsert(store, key, options, replace_data).await.map(drop)
}

/// The object is already saved, so a Secret that stays is no reason to fail.
async fn delete_secret(store: &Store, key: Key, options: &WriteOptions) {
    if store.get(&key).is_some()
        && let Err(error) = store
            .delete(Deletion { key: key.clone(), preconditions: Preconditions::default() }, options)
            .await
    {
        tracing::warn!(%error, name = key.name, "cannot delete an unused Secret");
    }
}

async fn upsert(
    store: &Store,
    key: Key,
    options: &WriteOptions,
    change: impl Fn(&mut Object) + Send + Sync + 'static,
) -> Result<Arc<Object>, SaveError> {
    let kind = store.kind(&key.kind).ok_or_else(|| (key.clone(), WriteError::NotFound(key.clone())))?;
    let record = record_own_write(kind, FIELD_MANAGER, store.clock().now());
    let written = if store.get(&key).is_some() {
        let update = move |old: &Object| {
            let mut new = old.clone();
            change(&mut new);
            record(Some(old), new)
        };
        store.update(&key, options, update).await
    } else {
        let namespace = Some(key.namespace.clone()).filter(|namespace| !namespace.is_empty());
        let metadata = ObjectMeta { name: Some(key.name.clone()), namespace, ..ObjectMeta::default() };
        let mut new = Object {
            api_version: kind.api_version(),
            kind: key.kind.clone(),
            metadata,
            body: Default::default(),
        };
        change(&mut new);
        store.create(record(None, new).map_err(|error| (key.clone(), error))?, options).await
    };
    written.map_err(|error| (key, error))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use hearth_api::saving::{SaveRequest, SavedKind};
    use serde_json::{Value, json};

    use super::{Write, list_references, plan};

    /// A webhook whose format, URL and token all have the same version.
    #[derive(Clone, Default)]
    struct Stored {
        spec: Option<Value>,
        secrets: BTreeMap<String, BTreeMap<String, String>>,
    }

    impl Stored {
        /// Returns the state after each write.
        fn save(&self, version: &str, has_token: bool) -> Vec<Self> {
            let spec = json!({ "webhook": { "url": version, "format": version } });
            let credentials = has_token.then(|| [("token".to_owned(), version.to_owned())].into());
            let request = SaveRequest {
                credentials,
                ..SaveRequest::new(SavedKind::NotificationChannel, "a", spec.clone())
            };
            let mut state = self.clone();
            let apply = |write| {
                match write {
                    Write::Spec(spec) => state.spec = Some(spec),
                    Write::Secret(name, values) => drop(state.secrets.insert(name, values)),
                    Write::DeleteSecret(name) => drop(state.secrets.remove(&name)),
                }
                state.clone()
            };
            plan(self.spec.as_ref(), spec.clone(), &list_references(&request, &spec))
                .into_iter()
                .map(apply)
                .collect()
        }

        fn assert_consistent(&self) {
            let Some(spec) = &self.spec else { return };
            let version = spec["webhook"]["format"].as_str().unwrap();
            assert_eq!(self.secrets[spec["webhook"]["urlSecret"].as_str().unwrap()]["url"], version);
            assert!(spec["credentials"].as_str().is_none_or(|name| self.secrets[name]["token"] == version));
            assert_eq!(spec["webhook"].get("url"), None);
        }
    }

    #[test]
    fn spec_and_secrets_match_after_a_crash_at_any_write() {
        let mut crashed = vec![Stored::default()];
        for (version, has_token) in [("1", true), ("2", true), ("3", true), ("4", false)] {
            let runs = Vec::from_iter(crashed.iter().map(|state| state.save(version, has_token)));
            for finished in runs.iter().filter_map(|states| states.last()) {
                let spec = finished.spec.as_ref().unwrap();
                assert_eq!(spec["webhook"], json!({ "format": version, "urlSecret": "notify-a.url" }));
                assert!(finished.secrets.keys().all(|name| !name.ends_with(".next")));
            }
            crashed = runs.concat();
            crashed.iter().for_each(Stored::assert_consistent);
        }
    }
}
