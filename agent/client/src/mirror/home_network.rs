//! The part of the HomeNetwork that a joined machine needs for its packet filter.

use std::sync::Arc;

use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::home_network::{NAME, PROXY_LOCATION};
use hearth_kinds::{HomeNetwork, Machine, RemoteDevice};
use hearth_meta::node::set_node;

/// Its status stays with that machine, and its deletion waits only for the first one.
pub(super) fn find_reduced(store: &Store) -> Option<Arc<Object>> {
    let machine = store.get(&Key::of::<Machine>("", store.joined_node()?))?;
    let stored = store.get(&Key::of::<HomeNetwork>("", NAME))?;
    let HomeNetwork { mut metadata, spec, .. } = stored.typed().ok()?;
    (metadata.labels, metadata.finalizers, metadata.deletion_timestamp) = (None, None, None);
    metadata.annotations.get_or_insert_default().retain(|name, _| name == PROXY_LOCATION);
    // The copy follows from both.
    metadata.resource_version = Some(stored.resource_version().max(machine.resource_version()).to_string());
    set_node(&mut metadata, machine.name());
    let spec = spec.for_joined_machine(is_elsewhere(store, &machine));
    Some(Arc::new(Object::from_typed(&HomeNetwork { metadata, spec, status: None })))
}

/// Whether it connects through the tunnel of remote access.
fn is_elsewhere(store: &Store, machine: &Object) -> bool {
    let Some(address) = machine.status()["address"].as_str() else { return false };
    let devices = store.list(&Query::of::<RemoteDevice>()).items;
    devices.iter().any(|device| device.status()["connection"]["address"] == address)
}
