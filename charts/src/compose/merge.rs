//! Merges override files, and a service with the one it extends.
//!
//! By default mappings are merged by key, lists are appended, and other values are replaced. [`rule_for`] has the
//! exceptions. Source: "Merge and override" in the Compose specification, and the behaviour of Docker Compose.

use std::collections::HashSet;

use crate::errors::ValidationErrors;
use crate::go_format;
use crate::node::{Location, Map, Node, Value};

/// How to merge a field that both files have.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MergeRule {
    /// Merge mappings by key, append lists, replace other values.
    Default,
    Replace,
    /// Convert both to lists of `key=value` and append.
    Pairs,
    /// Like `Pairs`, without duplicates.
    Hosts,
    Build,
    DependsOn,
    /// Lists of names count as mappings without values.
    Names,
    Logging,
    Pools,
}

fn rule_for(path: &[&str]) -> MergeRule {
    match path {
        ["networks", _, "ipam", "config"] => MergeRule::Pools,
        ["networks" | "volumes", _, "labels"] => MergeRule::Pairs,
        ["services", _, field] => match *field {
            "annotations" | "dns" | "dns_opt" | "dns_search" | "env_file" | "label_file" | "environment"
            | "labels" | "sysctls" | "tmpfs" => MergeRule::Pairs,
            "command" | "entrypoint" => MergeRule::Replace,
            "build" => MergeRule::Build,
            "depends_on" => MergeRule::DependsOn,
            "extra_hosts" => MergeRule::Hosts,
            "logging" => MergeRule::Logging,
            "models" | "networks" => MergeRule::Names,
            _ => MergeRule::Default,
        },
        ["services", _, "build", "args" | "additional_contexts" | "labels"]
        | ["services", _, "deploy", "labels"] => MergeRule::Pairs,
        ["services", _, "build", "extra_hosts"] => MergeRule::Hosts,
        ["services", _, "healthcheck", "test"] | ["services", _, "ulimits", _] => MergeRule::Replace,
        _ => MergeRule::Default,
    }
}

pub(crate) fn files(base: Node, over: Node) -> Result<Node, ValidationErrors> {
    merge(base, over, &mut Vec::new())
}

pub(crate) fn service(base: Node, over: Node) -> Result<Node, ValidationErrors> {
    merge(base, over, &mut vec!["services".to_owned(), "*".to_owned()])
}

fn merge(base: Node, over: Node, path: &mut Vec<String>) -> Result<Node, ValidationErrors> {
    let parts: Vec<&str> = path.iter().map(String::as_str).collect();
    match rule_for(&parts) {
        MergeRule::Default => merge_default(base, over, path),
        MergeRule::Replace => Ok(over),
        MergeRule::Pairs => {
            let location = over.location;
            let mut pairs = sequence(base);
            pairs.extend(sequence(over));
            Ok(Node::list(pairs, location))
        }
        MergeRule::Hosts => {
            let location = over.location;
            let mut pairs = sequence(base);
            let known: HashSet<String> = pairs.iter().map(as_printed).collect();
            pairs.extend(sequence(over).into_iter().filter(|new| !known.contains(&as_printed(new))));
            Ok(Node::list(pairs, location))
        }
        MergeRule::Build => merge_mappings(as_build(base), as_build(over), path),
        MergeRule::DependsOn => merge_mappings(as_dependencies(base), as_dependencies(over), path),
        MergeRule::Names => merge_mappings(as_names(base), as_names(over), path),
        MergeRule::Logging => merge_logging(base, over, path),
        MergeRule::Pools => merge_pools(base, over, path),
    }
}

fn merge_default(base: Node, over: Node, path: &mut Vec<String>) -> Result<Node, ValidationErrors> {
    if over.is_null() {
        return Ok(base);
    }
    match (base.value, over) {
        (Value::List(mut items), Node { value: Value::List(more), location }) => {
            items.extend(more);
            Ok(Node::list(items, location))
        }
        (base @ Value::Map(_), over @ Node { value: Value::Map(_), .. }) => {
            merge_mappings(Node::new(base, over.location), over, path)
        }
        (base @ (Value::List(_) | Value::Map(_)), over) => {
            Err(type_mismatch(&Node::new(base, over.location), &over, path))
        }
        (_, over) => Ok(over),
    }
}

fn type_mismatch(base: &Node, over: &Node, path: &[String]) -> ValidationErrors {
    let message = format!("this is {}, but the value that it overrides is {}", over.kind(), base.kind());
    ValidationErrors::single(over.location, path.join("."), message)
}

fn merge_mappings(base: Node, over: Node, path: &mut Vec<String>) -> Result<Node, ValidationErrors> {
    let location = over.location;
    let (mut merged, over) = match (base.value, over.value) {
        (Value::Map(base), Value::Map(over)) => (base, over),
        (base, over) => {
            return Err(type_mismatch(&Node::new(base, location), &Node::new(over, location), path));
        }
    };
    for (key, value) in over {
        let value = match merged.remove(&key) {
            None => value,
            Some(old) => {
                path.push(key.clone());
                let value = merge(old, value, path)?;
                path.pop();
                value
            }
        };
        merged.insert(key, value);
    }
    Ok(Node::map(merged, location))
}

/// Converts a mapping to a sorted list of `key=value`, and a text to a list.
pub(crate) fn sequence(node: Node) -> Vec<Node> {
    let location = node.location;
    match node.value {
        Value::List(items) => items,
        Value::Text(text) => vec![Node::text(text, location)],
        Value::Map(entries) => {
            let mut pairs: Vec<Node> =
                entries.into_iter().flat_map(|(key, value)| pairs_of(&key, value)).collect();
            pairs.sort_by(|a, b| a.as_text().cmp(&b.as_text()));
            pairs
        }
        _ => Vec::new(),
    }
}

fn pairs_of(key: &str, value: Node) -> Vec<Node> {
    let pair = |value: &Node| Node::text(format!("{key}={}", as_printed(value)), value.location);
    match &value.value {
        Value::Null => vec![Node::text(key, value.location)],
        Value::List(items) => items.iter().map(pair).collect(),
        _ => vec![pair(&value)],
    }
}

/// A scalar as Docker Compose inserts it into text. Lists and mappings give an empty text; fields that use this never
/// have them.
pub(crate) fn as_printed(node: &Node) -> String {
    match &node.value {
        Value::Bool(value) => value.to_string(),
        Value::Int(value) => value.to_string(),
        Value::UInt(value) => value.to_string(),
        Value::Float(value) => go_format::float(*value),
        Value::Float32(value) => go_format::single(*value),
        Value::Text(text) => text.clone(),
        Value::Timestamp(text) => go_format::time(text),
        Value::Null => "<nil>".to_owned(),
        _ => String::new(),
    }
}

fn as_build(node: Node) -> Node {
    let location = node.location;
    match node.value {
        Value::Text(context) => Node::map_from([("context", Value::Text(context))], location),
        Value::Null => Node::map(Map::new(), location),
        value => Node::new(value, location),
    }
}

/// The long form of a dependency in a list.
pub(crate) fn long_dependency(location: Location) -> Node {
    let condition = Value::Text("service_started".to_owned());
    Node::map_from([("condition", condition), ("required", Value::Bool(true))], location)
}

fn as_dependencies(node: Node) -> Node {
    list_to_map(node, long_dependency)
}

fn as_names(node: Node) -> Node {
    list_to_map(node, Node::null)
}

fn list_to_map(node: Node, value: impl Fn(Location) -> Node) -> Node {
    let location = node.location;
    let Value::List(items) = node.value else { return Node::new(node.value, location) };
    let named = items.iter().filter_map(|item| Some((item.as_text()?.to_owned(), value(item.location))));
    Node::map(named.collect(), location)
}

/// Options belong to a driver, so another driver replaces the whole section.
fn merge_logging(base: Node, over: Node, path: &mut Vec<String>) -> Result<Node, ValidationErrors> {
    let other_driver = match (base.get("driver"), over.get("driver")) {
        (Some(old), Some(new)) => !old.same(new),
        _ => false,
    };
    if other_driver { Ok(over) } else { merge_mappings(base, over, path) }
}

/// Address pools are matched by subnet.
fn merge_pools(base: Node, over: Node, path: &mut Vec<String>) -> Result<Node, ValidationErrors> {
    let location = over.location;
    let (Value::List(base), Value::List(over)) = (base.value, over.value) else {
        return Err(ValidationErrors::single(location, path.join("."), "address pools are a list"));
    };
    let same_subnet = |a: &Node, b: &Node| match (a.get("subnet"), b.get("subnet")) {
        (Some(a), Some(b)) => a.same(b),
        (None, None) => true,
        _ => false,
    };
    let mut pools: Vec<Node> = Vec::new();
    for mut original in base {
        for new in &over {
            let known = pools.iter().position(|pool| same_subnet(pool, new));
            if !same_subnet(&original, new) && known.is_none() {
                pools.push(new.clone());
                continue;
            }
            original = merge_mappings(original, new.clone(), path)?;
            match pools.iter().position(|pool| same_subnet(pool, &original)) {
                Some(index) => pools[index] = original.clone(),
                None => pools.push(original.clone()),
            }
        }
    }
    Ok(Node::list(pools, location))
}
