//! Restores an app and its dependents from a record into a store. They keep their uids, so existing containers, networks
//! and data belong to them again.

use hearth_controllers::apps::app::Record;
use hearth_controllers::support::secrets::encoded_secret;
use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::core::Secret;
use serde_json::json;

/// The result of restoring an app.
#[derive(Clone, Debug, Default)]
pub struct Restored {
    /// Number of restored objects.
    pub objects: usize,
    /// What was not restored, with the reasons.
    pub problems: Vec<String>,
}

/// Restores an app with its dependents. Objects that exist already with the same uid count as restored. The uid of
/// a dependent that is not restored stays reserved for when it is created again.
///
/// # Errors
/// The reason, if the app itself cannot be restored. Then no dependent is.
pub async fn restore(store: &Store, record: &Record, options: &WriteOptions) -> Result<Restored, String> {
    let namespace = record.app.metadata.namespace.clone().unwrap_or_default();
    create_namespace(store, &namespace, options).await?;
    // As soon as the app exists, its controller may create the dependents. With new uids they would lose their data.
    let absent = record.children.iter().filter(|part| store.by_uid(part.uid()).is_none());
    let uids = absent.map(|part| (part.key(), part.uid().to_owned())).collect();
    store.reserve_uids(uids).await.map_err(|error| error.to_string())?;
    restore_object(store, record.app.clone(), options).await?;
    let mut restored = Restored { objects: 1, ..Restored::default() };
    for part in &record.children {
        match restore_object(store, part.clone(), options).await {
            Ok(()) => restored.objects += 1,
            Err(reason) => restored.problems.push(format!("{}: {reason}", part.key())),
        }
    }
    restored.problems.extend(describe_missing_secrets(store, record));
    Ok(restored)
}

/// Describes the Secrets that the app uses and the store lacks.
pub(super) fn describe_missing_secrets(store: &Store, record: &Record) -> Vec<String> {
    let app = record.app.key();
    let missing =
        record.secrets().into_iter().filter(|(name, key)| !has_secret(store, &app.namespace, name, key));
    let describe = |(name, key): (String, String)| {
        format!(
            "Secret {}/{name} with the key {key} is missing, and {app} uses it; create it again",
            app.namespace
        )
    };
    missing.map(describe).collect()
}

async fn restore_object(store: &Store, object: Object, options: &WriteOptions) -> Result<(), String> {
    let (key, uid) = (object.key(), object.uid().to_owned());
    match store.restore(object, options).await {
        Ok(_) => Ok(()),
        Err(WriteError::AlreadyExists(_)) => match store.get(&key) {
            Some(existing) if existing.uid() == uid => Ok(()),
            _ => Err(format!("another {key} exists; rename or delete it first")),
        },
        Err(error) => Err(error.to_string()),
    }
}

pub(super) async fn create_namespace(
    store: &Store,
    name: &str,
    options: &WriteOptions,
) -> Result<(), String> {
    let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
    let namespace = Object::from_value(namespace)?;
    match store.create(namespace, options).await {
        Ok(_) | Err(WriteError::AlreadyExists(_)) => Ok(()),
        Err(error) => Err(format!("cannot create its namespace {name}: {error}")),
    }
}

/// Whether a Secret exists and has this key.
pub fn has_secret(store: &Store, namespace: &str, name: &str, key: &str) -> bool {
    let secret = store.get(&Key::of::<Secret>(namespace, name));
    secret.is_some_and(|secret| encoded_secret(&secret, key).is_some())
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::sync::Arc;

    use hearth_engine::{OpenOptions, SystemClock};

    use super::*;

    #[tokio::test]
    async fn dependent_created_during_restore_gets_recorded_uid() {
        let (folder, options) = (tempfile::tempdir().unwrap(), WriteOptions::controller("test"));
        let (kinds, clock) =
            (hearth_kinds::all(&hearth_kinds::Settings::default()), Arc::new(SystemClock::start()));
        let store = Store::open(OpenOptions { data_dir: folder.path().into(), kinds, clock }).await.unwrap();
        let [app_uid, volume_uid] =
            [1, 2].map(|number| format!("00000000-0000-4000-8000-00000000000{number}"));
        let record = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App",
            "metadata": { "name": "notes", "namespace": "household", "uid": app_uid },
            "spec": { "compose": "services: { web: { image: notes } }" },
            "parts": [{
                "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "notes-data", "uid": volume_uid },
                "spec": { "instance": app_uid, "path": "data" },
            }],
        });
        let record = Record::parse(record.to_string().as_bytes()).unwrap();
        let mut restoring = pin!(restore(&store, &record, &options));
        while store.get(&record.app.key()).is_none() {
            assert!(futures::poll!(&mut restoring).is_pending());
            tokio::task::yield_now().await;
        }

        let mut volume = record.children[0].clone();
        volume.metadata.uid = None;
        assert_eq!(store.create(volume, &options).await.unwrap().uid(), volume_uid);
        assert_eq!(restoring.await.unwrap().problems, Vec::<String>::new());
    }
}
