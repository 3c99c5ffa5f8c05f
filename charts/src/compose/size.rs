//! Limits the size of a project after aliases, `extends` and merges are expanded.
//!
//! The later stages turn each value into several, so that a file of a few kilobytes could take seconds and gigabytes.

use std::collections::BTreeMap;

use super::validate;
use crate::errors::ValidationErrors;
use crate::limits::{MAX_ENTRIES, MAX_PROJECT_WEIGHT};
use crate::node::{FieldPath, Node, Value};

/// How deep an error names a field, as in `services.web.volumes`.
const NAMED_LEVELS: usize = 3;

/// Checks a merged file, and returns its weight.
pub(crate) fn check(project: &Node) -> Result<usize, ValidationErrors> {
    check_entries(project)?;
    let weight = project.weight();
    if weight <= MAX_PROJECT_WEIGHT {
        return Ok(weight);
    }
    let (path, largest) = largest_field(project);
    let message = format!(
        "the project has {weight} values after expanding aliases, most of them here; at most {MAX_PROJECT_WEIGHT} are allowed"
    );
    Err(ValidationErrors::single(largest.location, path.to_string(), message))
}

fn check_entries(project: &Node) -> Result<(), ValidationErrors> {
    let mut totals: BTreeMap<&str, usize> = BTreeMap::new();
    for (name, service) in validate::services(project) {
        for (field, value) in service {
            let total = totals.entry(field).or_default();
            *total += match &value.value {
                Value::List(items) => items.len(),
                Value::Map(entries) => entries.len(),
                _ => 0,
            };
            if *total > MAX_ENTRIES {
                let message =
                    format!("all services together have more than {MAX_ENTRIES} entries of `{field}`");
                let path = format!("services.{name}.{field}");
                return Err(ValidationErrors::single(value.location, path, message));
            }
        }
    }
    Ok(())
}

/// Descends while one field has most of the values.
fn largest_field(project: &Node) -> (FieldPath, &Node) {
    let (mut path, mut node) = (FieldPath::default(), project);
    for _ in 0..NAMED_LEVELS {
        let half = node.weight() / 2;
        let mut fields = node.as_map().into_iter().flatten();
        let Some((name, field)) = fields.find(|(_, field)| field.weight() > half) else { break };
        path.enter(name);
        node = field;
    }
    (path, node)
}
