//! The migrations from the formats up to release 0.3.0.

use serde_json::{Map, Value};

/// A Container's `spec.surroundings` is named `spec.runtimeOptions`.
pub(super) fn rename_surroundings(container: &mut Value) {
    if let Some(spec) = spec_of(container)
        && let Some(options) = spec.remove("surroundings")
    {
        spec.entry("runtimeOptions").or_insert(options);
    }
}

/// The reverse proxy is on the host network, so a Network has no `spec.guests`.
pub(super) fn remove_guests(network: &mut Value) {
    if let Some(spec) = spec_of(network) {
        spec.remove("guests");
    }
}

fn spec_of(object: &mut Value) -> Option<&mut Map<String, Value>> {
    object.get_mut("spec")?.as_object_mut()
}
