//! What is taken from the record of an app on a joined machine. That machine may have written anything into it.

use hearth_controllers::apps::app::Record;
use hearth_engine::{Key, Object, Store};
use hearth_kinds::core::Secret;
use hearth_kinds::{App, SYSTEM};
use hearth_meta::labels::{OWNER_UID, PACKAGE};
use hearth_meta::node::set_node;
use serde_json::json;

use super::inventory::Inventory;

/// The App's controller declares the other parts again.
const KEPT_KINDS: [&str; 5] = ["Container", "Network", "Revision", "Snapshot", "Volume"];

/// The record without what reaches beyond its machine, and a sentence if it had any of that.
///
/// # Errors
/// If the machine would learn a Secret that may be another's.
pub(super) fn confine(
    store: &Store,
    record: &Record,
    node: &str,
) -> Result<(Record, Option<String>), String> {
    let (key, mut spec) = (record.app.key(), record.app.typed::<App>()?.spec);
    if key.namespace == SYSTEM {
        return Err(format!("an app of a joined machine cannot be recovered into the namespace {SYSTEM}"));
    }
    let names = record.secrets().into_iter().map(|(name, _)| name);
    let mut names = names.chain(spec.image_pull_secrets.iter().map(|secret| secret.name.clone()));
    let is_foreign = |name: &String| {
        *name != format!("{}-secrets", key.name)
            && store.get(&Key::of::<Secret>(&key.namespace, name)).is_some()
    };
    if let Some(name) = names.find(is_foreign) {
        return Err(format!(
            "the machine {node} would get the Secret {name}; if that belongs to this app, export and delete it, recover \
             the app, and apply the Secret again"
        ));
    }
    spec.node = Some(node.to_owned());
    let recorded = spec.clone();
    (spec.exposure, spec.host_names, spec.permissions.apps, spec.permissions.mail) = Default::default();
    spec.pages.iter_mut().for_each(|page| page.host_names.clear());
    let left_out =
        (spec != recorded).then(|| format!("{key}: set its exposure, hostNames and permissions.apps again, and permissions.mail if it had that"));
    let mut record = record.clone();
    record.app.body.insert("spec".into(), json!(spec));
    record.app.body.remove("status");
    record.app.metadata.owner_references = None;
    record.app.metadata.labels.iter_mut().for_each(|all| all.retain(|name, _| name == PACKAGE));
    set_node(&mut record.app.metadata, node);
    record.children.retain(|child| is_own_part(child, record.app.uid()));
    Ok((record, left_out))
}

/// The record has made the App its only owner. It must not name another app or machine in any other way.
fn is_own_part(part: &Object, app_uid: &str) -> bool {
    let label = part.metadata.labels.as_ref().and_then(|all| all.get(OWNER_UID)).map(String::as_str);
    KEPT_KINDS.contains(&part.kind.as_str())
        && part.spec()["node"].is_null()
        && [label, part.spec()["instance"].as_str()].into_iter().flatten().all(|uid| uid == app_uid)
}

/// Key and uid of the parts of this machine's database servers that have no object. They hold the data of its apps.
pub(super) fn database_parts(store: &Store, inventory: &Inventory, node: &str) -> Vec<(Key, String)> {
    let mut parts = super::adopt::system_resources(store, inventory);
    parts.retain(|(key, _)| key.name.trim_end_matches("-accounts").ends_with(&format!("-on-{node}")));
    parts
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hearth_engine::{OpenOptions, SystemClock, WriteOptions};

    use super::*;

    #[tokio::test]
    async fn record_that_names_another_secret_is_refused() {
        let (folder, options) = (tempfile::tempdir().unwrap(), WriteOptions::controller("test"));
        let (kinds, clock) =
            (hearth_kinds::all(&hearth_kinds::Settings::default()), Arc::new(SystemClock::start()));
        let store = Store::open(OpenOptions { data_dir: folder.path().into(), kinds, clock }).await.unwrap();
        super::super::restore::create_namespace(&store, "household", &options).await.unwrap();
        let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db", "namespace": "household" } });
        store.create(Object::from_value(secret).unwrap(), &options).await.unwrap();
        let value = json!({ "name": "PW", "valueFrom": { "secretKeyRef": { "name": "db", "key": "a" } } });
        let record = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App",
            "metadata": { "name": "far", "namespace": "household", "uid": "00000000-0000-4000-8000-000000000001" },
            "spec": { "compose": "services: { web: { image: far } }", "values": [value] },
        });
        let record = Record::parse(record.to_string().as_bytes()).unwrap();
        assert!(confine(&store, &record, "attic").unwrap_err().contains("attic would get the Secret db"));
    }
}
