//! Which Containers have to be reconciled when an object that they refer to changes.
//!
//! These functions run for every change in the store, so they search the stored JSON instead of reading each
//! Container as its kind. A reference that they miss is only found later, by the next resync.

use hearth_engine::controller::{Watch, Watches};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::core::Secret;
use hearth_kinds::paths::split_reference;
use hearth_kinds::{Container, Folder, Image, Network, SYSTEM, Volume};
use serde_json::Value;

pub(super) fn watches() -> Watches {
    let related = vec![
        Watch::of::<Image>(|image, store| {
            // A pinned image that was lost is pulled by its digest, through an Image of its own.
            let digest =
                image.spec()["reference"].as_str().and_then(|reference| reference.rsplit('@').next());
            containers_where(store, None, |spec| {
                spec["image"]["ref"] == image.name() || spec["image"]["digest"].as_str() == digest
            })
        }),
        Watch::of::<Secret>(|secret, store| {
            containers_where(store, namespace(secret), |spec| uses_secret(spec, secret.name()))
        }),
        Watch::of::<Volume>(|volume, store| {
            containers_where(store, namespace(volume), |spec| {
                has_item(spec, "mounts", "volume", volume.name())
            })
        }),
        Watch::of::<Folder>(|folder, store| {
            containers_where(store, None, |spec| {
                let mut references = items(&spec["folders"]).filter_map(|mount| mount["folder"].as_str());
                references.any(|reference| split_reference(reference).0 == folder.name())
            })
        }),
        Watch::of::<Network>(|network, store| {
            let mut keys = containers_where(store, namespace(network), |spec| {
                has_item(spec, "networks", "name", network.name())
            });
            let qualified = format!("{}/{}", network.key().namespace, network.name());
            keys.extend(containers_where(store, Some(SYSTEM), |spec| {
                has_item(spec, "networks", "name", &qualified)
            }));
            keys.extend(connected_containers(network));
            keys
        }),
        Watch::of::<Container>(|dependency, store| {
            containers_where(store, namespace(dependency), |spec| {
                has_item(spec, "dependsOn", "container", dependency.name())
                    || spec["networkOf"] == dependency.name()
            })
        }),
    ];
    Watches { owned: Vec::new(), related }
}

fn namespace(object: &Object) -> Option<&str> {
    object.metadata.namespace.as_deref()
}

fn containers_where(store: &Store, namespace: Option<&str>, matches: impl Fn(&Value) -> bool) -> Vec<Key> {
    let query = Query { namespace: namespace.map(str::to_owned), ..Query::of::<Container>() };
    let containers = store.list(&query).items;
    containers.iter().filter(|container| matches(container.spec())).map(|container| container.key()).collect()
}

fn has_item(spec: &Value, list: &str, field: &str, name: &str) -> bool {
    items(&spec[list]).any(|item| item[field] == name)
}

fn uses_secret(spec: &Value, name: &str) -> bool {
    let in_parts = |parts| items(parts).any(|part| part["secretKeyRef"]["name"] == name);
    let in_env = items(&spec["env"]).any(|env| {
        let source = &env["valueFrom"];
        source["secretKeyRef"]["name"] == name || in_parts(&source["parts"])
    });
    in_env || items(&spec["files"]).any(|file| in_parts(&file["parts"]))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The containers that are connected to a network, even if they should not be. Docker names end in
/// `_namespace_name`.
fn connected_containers(network: &Object) -> Vec<Key> {
    let key = |backend_name: &str| {
        let (rest, name) = backend_name.rsplit_once('_')?;
        let (_, namespace) = rest.rsplit_once('_')?;
        Some(Key::of::<Container>(namespace, name))
    };
    items(&network.status()["attached"]).filter_map(|name| key(name.as_str()?)).collect()
}

/// The Container whose last observed container has this id in Docker.
pub(super) fn container_with_id(store: &Store, id: &str) -> Option<Key> {
    let containers = store.list(&Query::of::<Container>()).items;
    let found = containers.iter().find(|container| container.status()["containerId"] == id);
    found.map(|container| container.key())
}
