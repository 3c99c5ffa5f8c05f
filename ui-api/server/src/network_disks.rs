//! Writes the Disk for a share of another NAS, with the Secret that holds its account.

use std::collections::BTreeMap;

use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::Disk;
use hearth_kinds::core::Secret;
use hearth_kinds::disk::{PASSWORD_KEY, USERNAME_KEY};
use hearth_meta::{ObjectMeta, labels};
use serde_json::json;

/// The name for the Secret of a Disk: `disk-NAME`, with a number if another Disk uses that one. One that a removed Disk of
/// this name has left is replaced.
pub(crate) fn secret_name(store: &Store, disk: &str) -> String {
    let others = store.list(&Query::of::<Disk>()).items;
    let is_used = |name: &str| {
        let mut specs = others.iter().filter(|it| it.name() != disk).filter_map(|it| it.spec_of::<Disk>());
        specs.any(|spec| spec.smb.as_ref().and_then(|smb| smb.credentials.as_deref()) == Some(name))
    };
    let mut names =
        [format!("disk-{disk}")].into_iter().chain((2_u64..).map(|number| format!("disk-{disk}.{number}")));
    names.find(|name| !is_used(name)).expect("there are more numbers than Disks")
}

/// Creates the Secret, or changes it. An omitted username or password stays as it is.
pub(crate) async fn save_account(
    store: &Store,
    name: &str,
    (username, password): (Option<&str>, Option<&str>),
    options: &WriteOptions,
) -> Result<(), WriteError> {
    let mut keys =
        BTreeMap::from_iter(password.map(|password| (PASSWORD_KEY.to_owned(), password.to_owned())));
    keys.extend(username.map(|username| (USERNAME_KEY.to_owned(), username.to_owned())));
    let key = secret_key(name);
    if store.get(&key).is_none() {
        keys.entry(PASSWORD_KEY.to_owned()).or_default();
        let (name, namespace) = (Some(name.to_owned()), Some(labels::SYSTEM.to_owned()));
        let metadata = ObjectMeta { name, namespace, ..ObjectMeta::default() };
        let secret = Secret { metadata, string_data: Some(keys), ..Secret::default() };
        return store.create(Object::from_typed(&secret), options).await.map(drop);
    }
    let keys = json!(keys);
    let set_keys = move |old: &Object| {
        let mut new = old.clone();
        new.body.insert("stringData".to_owned(), keys.clone());
        Ok(new)
    };
    store.update(&key, options, set_keys).await.map(drop)
}

pub(crate) fn secret_key(name: &str) -> Key {
    Key::new("Secret", labels::SYSTEM, name)
}
