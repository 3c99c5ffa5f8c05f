//! Tests that compare final states have to allow for what updates leave behind on purpose.

use hearth_meta::labels::{ACCEPT_DATA_CHANGE, RETRY_REQUESTED_AT, USE_KEPT_DATA};
use hearth_simulation::settle::key;
use hearth_simulation::snapshot::Snapshot;
use serde_json::json;

use crate::simulation::Simulation;

/// Settles with the version in the shop's spec, even if that is a downgrade or a fault has made it fail. A shop that was
/// deleted and created again with another spec continues with its kept data.
pub(crate) fn settle_on_declared_version(simulation: &mut Simulation) {
    simulation.settle();
    let status = |simulation: &Simulation| {
        simulation.store().get(&key("App", "shop")).map(|app| app.status().clone()).unwrap_or_default()
    };
    if let Some(id) = status(simulation)["keptData"][0]["id"].as_str() {
        request(simulation, USE_KEPT_DATA, id);
    }
    if let Some(ids) = refused_data_changes(simulation, "shop") {
        request(simulation, ACCEPT_DATA_CHANGE, &ids);
    }
    if status(simulation)["update"]["held"] == true {
        let value = simulation.trace.operations.to_string();
        request(simulation, RETRY_REQUESTED_AT, &value);
    }
}

/// The value of the annotation that accepts what an app refuses.
pub(crate) fn refused_data_changes(simulation: &Simulation, name: &str) -> Option<String> {
    let app = simulation.store().get(&key("App", name))?;
    app.common().message.as_ref()?.find_param("DataChangeRefused", "ids").map(str::to_owned)
}

/// Sets an annotation on the shop, and settles.
fn request(simulation: &mut Simulation, annotation: &str, value: &str) {
    let app = simulation.store().get(&key("App", "shop")).unwrap();
    let metadata = json!({ "name": "shop", "namespace": "household", "annotations": { annotation: value } });
    simulation.apply(
        &json!({ "apiVersion": app.api_version, "kind": "App", "metadata": metadata, "spec": app.spec() }),
    );
    simulation.settle();
}

/// Leaves out the report of the shop's last update, and the snapshots and images that are kept for a rollback.
pub(crate) fn without_update_history(mut state: Snapshot) -> Snapshot {
    let Some(app) = state.get_mut("App household/shop") else { return state };
    for (part, field) in [("metadata", "annotations"), ("status", "update"), ("status", "observedRequests")] {
        if let Some(fields) = app[part].as_object_mut() {
            fields.remove(field);
        }
    }
    let mut kept_images = Vec::new();
    state.retain(|name, object| {
        let is_kept = name.starts_with("Image ") && object["status"]["usedBy"] == 0;
        kept_images.extend(is_kept.then(|| object["status"]["imageId"].clone()));
        !is_kept && !name.starts_with("Snapshot ")
    });
    state.retain(|name, image| !(name.starts_with("images ") && kept_images.contains(&image["id"])));
    state
}
