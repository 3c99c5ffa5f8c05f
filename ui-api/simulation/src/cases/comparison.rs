//! Compares objects, the machine and events with what a case expects.

use hearth_engine::store::{EventQuery, EventRecord};
use serde_json::{Value, json};

use super::case::ObjectRef;
use super::environment::Environment;
use super::machine::view;
use super::matching::{Mismatch, mismatches, resource_mismatches};
use crate::SimulationError;

/// Mismatches, each with the name of its object.
pub(super) type NamedMismatches = Vec<(String, Mismatch)>;

pub(super) fn compare_objects(environment: &Environment, expected: &[(ObjectRef, Value)]) -> NamedMismatches {
    let compare = |(object, expected): &(ObjectRef, Value)| {
        let found = resource_mismatches(expected, environment.find(object).as_ref());
        found.into_iter().map(|mismatch| (object.text.clone(), mismatch)).collect::<Vec<_>>()
    };
    expected.iter().flat_map(compare).collect()
}

pub(super) fn compare_machine(environment: &Environment, expected: &Value) -> NamedMismatches {
    let observed = view(&environment.simulation.machine, expected, &environment.timeline.names_by_uid());
    let mut found = Vec::new();
    for (part, resources) in expected.as_object().into_iter().flatten() {
        for (name, expected) in resources.as_object().into_iter().flatten() {
            let observed = observed[part].get(name);
            let zero = json!(0);
            let observed = if part == "writes" { observed.or(Some(&zero)) } else { observed };
            let label = format!("{} {name}", part.trim_end_matches('s'));
            let mismatches = resource_mismatches(expected, observed);
            found.extend(mismatches.into_iter().map(|mismatch| (label.clone(), mismatch)));
        }
    }
    found
}

/// Reports expected events that do not exist, and existing events that must be absent.
pub(super) fn compare_events(
    environment: &mut Environment,
    expected: &[(ObjectRef, Vec<Value>)],
) -> Result<NamedMismatches, SimulationError> {
    let mut found = Vec::new();
    for (object, expected) in expected {
        let query = EventQuery {
            // Events of objects without a namespace may be in any namespace.
            namespace: Some(object.key.namespace.clone()).filter(|namespace| !namespace.is_empty()),
            kind: Some(object.key.kind.to_string()),
            name: Some(object.key.name.to_string()),
            uid: None,
        };
        let store = environment.simulation.store();
        let rows =
            environment.simulation.run_task(async move { store.events(&query).await })?.unwrap_or_default();
        let observed: Vec<Value> = rows.iter().map(event).collect();
        for expected in expected {
            let must_be_absent = expected["absent"] == true;
            let mut fields = expected.clone();
            fields.as_object_mut().map(|fields| fields.remove("absent"));
            let exists = observed.iter().any(|event| mismatches(&fields, event).is_empty());
            if exists == must_be_absent {
                let lines: Vec<Value> = rows
                    .iter()
                    .map(|row| format!("{}: {}", row.event.reason, row.event.message).into())
                    .collect();
                let mismatch = Mismatch {
                    field: "events".into(),
                    expected: expected.clone(),
                    observed: Value::from(lines),
                    hint: None,
                };
                found.push((object.text.clone(), mismatch));
            }
        }
    }
    Ok(found)
}

fn event(row: &EventRecord) -> Value {
    json!({
        "reason": row.event.reason, "message": row.event.message.as_str(), "type": row.event.kind.as_str(),
        "reporter": row.event.reporter, "count": row.count,
    })
}
