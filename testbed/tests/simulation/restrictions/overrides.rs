//! No file reverts a change that takes access away. The restrictions are those that no pause delays.

use hearth_engine::{Object, WriteError, WriteOptions};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::{DEADLINE, changes, open_server, restrict};
use crate::simulation::Simulation;

/// The `FieldsV1` of a value in which every list is atomic.
fn fields_of(value: &Value) -> Value {
    let fields = value.as_object().into_iter().flatten();
    Value::Object(fields.map(|(name, inner)| (format!("f:{name}"), fields_of(inner))).collect())
}

/// Writes an object's earlier spec as its file would.
fn apply_file(simulation: &mut Simulation, file: &Object) -> Result<(), WriteError> {
    apply_file_as(simulation, file, "manifests")
}

pub(super) fn apply_file_as(
    simulation: &mut Simulation,
    file: &Object,
    manager: &str,
) -> Result<(), WriteError> {
    let mut file = file.to_value();
    // A file has no UID, and the object of a new server may have another one.
    file["metadata"]["uid"] = Value::Null;
    let fields = fields_of(&json!({ "spec": file["spec"] }));
    file["metadata"]["managedFields"] =
        json!([{ "manager": manager, "operation": "Apply", "fieldsV1": fields }]);
    let (file, store) = (Object::from_value(file).unwrap(), simulation.store());
    let task = simulation.spawn(async move {
        let options =
            WriteOptions { actor: "manifests/a.yaml".into(), source: "manifests".into(), dry_run: false };
        let key = file.key();
        match store.get(&key) {
            None => store.create(file, &options).await.map(drop),
            Some(stored) if stored.is_terminating() => Ok(()),
            Some(_) => store.update(&key, &options, move |_| Ok(file.clone())).await.map(drop),
        }
    });
    simulation.join(task)
}

fn restrict_declared_objects(reach: &str, is_selected: fn(&str) -> bool) {
    let (mut simulation, mut restrictions) = open_server(1, reach);
    restrictions.retain(|restriction| is_selected(restriction.name));
    // Other restrictions change the objects that these delete.
    restrictions.sort_by_key(|restriction| restriction.patch.is_null());
    let files = Vec::from_iter(restrictions.iter().map(|restriction| {
        let (kind, name) = restriction.target;
        simulation.store().get(&key(kind, name)).unwrap()
    }));
    for file in &files {
        apply_file(&mut simulation, file).unwrap();
    }
    for (index, file) in files.iter().enumerate() {
        restrict(&mut simulation, &restrictions[..=index]);
        // Only the file of a deleted object is refused.
        let is_applied = apply_file(&mut simulation, file).is_ok();
        assert!(is_applied || restrictions[index].patch.is_null(), "{}", restrictions[index].name);
    }
    simulation.wait(DEADLINE).unwrap();
    let open = restrictions.iter().filter(|restriction| (restriction.is_open)(&simulation));
    assert_eq!(Vec::from_iter(open.map(|restriction| restriction.name)), [""; 0]);
    assert!(changes::running(&simulation, "player").is_some(), "{}", simulation.describe_objects());
}

#[test]
fn files_revert_no_restriction() {
    restrict_declared_objects("Home", |_| true);
}

#[test]
#[ignore = "long"]
fn long_files_do_not_revert_reach() {
    restrict_declared_objects("Everybody", |name| name == "reach");
}
