//! The state of all objects and of the machine, comparable between runs.
//!
//! UIDs are replaced by the names of their objects, and timestamps, engine ids and addresses by a
//! placeholder. Versions, generations and counts are left out. Of Revisions, whose names contain a hash, only
//! the number per app is kept.

use std::collections::BTreeMap;

use hearth_meta::Timestamp;
use serde_json::{Map, Value};

use super::Simulation;

/// Fields of objects that differ from run to run.
const VOLATILE_OBJECT_FIELDS: &[&str] = &[
    "resourceVersion",
    "uid",
    "creationTimestamp",
    "generation",
    "observedGeneration",
    "managedFields",
    "lastTransitionTime",
    "since",
    "restarts",
    "exitCode",
    "lastExit",
    "recentDeaths",
    "readyAt",
    "downtimeSeconds",
    // A failed search for updates is repeated after an hour, or after a restart.
    "updateCheck",
    "hearth.dev/lineage",
];
/// The lengths of the parts of a UID, which hyphens separate.
const UID_GROUPS: [usize; 5] = [8, 4, 4, 4, 12];
const UID_LENGTH: usize = 36;
/// Replaces the UID of an object that no longer exists.
const DELETED: &str = "UID of a deleted object";

/// Fields of the machine that differ from run to run.
const VOLATILE_MACHINE_FIELDS: &[&str] = &[
    "last_id",
    "now",
    "writes",
    "log",
    "started_at",
    "finished_at",
    "running_since",
    "restarts",
    "exit_code",
    "exit_cause",
    "last_exit",
    "backoff",
    "next_health_check",
    "writes_at",
    "version",
    "behaviours",
    "hearth.dev/applied",
    "hearth.dev/made-at",
    "hearth.dev/lineage",
];

/// State by object or by resource of the machine.
pub type Snapshot = BTreeMap<String, Value>;

impl Simulation {
    pub fn snapshot(&self) -> Snapshot {
        let objects = self.store().all();
        let names = self.names();
        let mut snapshot = Snapshot::new();
        for object in objects.iter().filter(|object| object.kind != "Revision") {
            let value = normalized(&object.to_value(), &names, VOLATILE_OBJECT_FIELDS);
            snapshot.insert(object.key().to_string(), value);
        }
        for revision in objects.iter().filter(|object| object.kind == "Revision") {
            let namespace = revision.metadata.namespace.as_deref().unwrap_or_default();
            let app = revision.spec()["app"].as_str().unwrap_or_default();
            let count = snapshot.entry(format!("revisions {namespace}/{app}")).or_insert(Value::from(0));
            *count = Value::from(count.as_u64().unwrap_or_default() + 1);
        }
        for node in self.machine_names() {
            for copy in self.agent_store_of(&node).iter().flat_map(|store| store.all()) {
                let value = normalized(&copy.to_value(), &names, VOLATILE_OBJECT_FIELDS);
                snapshot.insert(with_node(&node, format!("agent {}", copy.key())), value);
            }
            let resources = self.machine_snapshot(&node, &names).into_iter();
            snapshot.extend(resources.map(|(name, value)| (with_node(&node, name), value)));
        }
        snapshot
    }

    /// How often each machine write was made. Names replace UIDs, because an object that is created again
    /// after a crash has another UID.
    pub fn writes(&self) -> BTreeMap<String, u64> {
        let names = self.names();
        let mut writes = BTreeMap::new();
        for node in self.machine_names() {
            for (write, count) in self.machine_of(&node).writes() {
                *writes.entry(with_node(&node, normalized_text(&write, &names))).or_default() += count;
            }
        }
        writes
    }

    fn names(&self) -> BTreeMap<String, String> {
        let objects = self.store().all();
        let mut names: BTreeMap<String, String> =
            objects.iter().map(|object| (object.uid().to_owned(), object.key().to_string())).collect();
        names.insert(self.store().lineage().to_owned(), "own lineage".to_owned());
        names
    }

    fn machine_snapshot(&self, node: &str, names: &BTreeMap<String, String>) -> Snapshot {
        // Files on the machine contain copies of objects, so both lists apply.
        let volatile = [VOLATILE_OBJECT_FIELDS, VOLATILE_MACHINE_FIELDS].concat();
        let mut machine = normalized(&self.machine_of(node).as_value(), names, &volatile);
        if let Some(routes) = machine["proxy"]["routes"].as_array_mut() {
            // Sorted by UID on the machine. The order has no effect, because no two routes have a host in
            // common.
            routes.sort_by_key(|route| (route == "CatchAll", route.to_string()));
            // Sorted by subnet, and apps that are created together get their subnets in any order.
            let callers = routes.iter_mut().filter_map(|it| it.pointer_mut("/RefuseApps/2")?.as_array_mut());
            callers.for_each(|callers| callers.sort_by_key(Value::to_string));
        }
        let mut snapshot = Snapshot::new();
        for (part, value) in machine.as_object().into_iter().flatten() {
            match value {
                Value::Object(resources) => {
                    let named =
                        resources.iter().map(|(name, value)| (format!("{part} {name}"), value.clone()));
                    snapshot.extend(named);
                }
                value => drop(snapshot.insert(part.clone(), value.clone())),
            }
        }
        snapshot
    }
}

/// Names the machine, unless that is the first one.
pub(crate) fn with_node(node: &str, text: String) -> String {
    if node == hearth_meta::node::MAIN { text } else { format!("{text} on {node}") }
}

/// A line for each difference.
pub fn differences(one: &Snapshot, other: &Snapshot) -> Vec<String> {
    let keys = one.keys().chain(other.keys().filter(|key| !one.contains_key(*key)));
    let mut lines = Vec::new();
    for key in keys {
        compare(
            key,
            one.get(key).unwrap_or(&Value::Null),
            other.get(key).unwrap_or(&Value::Null),
            &mut lines,
        );
    }
    lines
}

fn compare(path: &str, one: &Value, other: &Value, lines: &mut Vec<String>) {
    match (one, other) {
        _ if one == other => {}
        (Value::Object(a), Value::Object(b)) => {
            for field in a.keys().chain(b.keys().filter(|field| !a.contains_key(*field))) {
                let (one, other) =
                    (a.get(field).unwrap_or(&Value::Null), b.get(field).unwrap_or(&Value::Null));
                compare(&format!("{path}.{field}"), one, other, lines);
            }
        }
        _ => lines.push(format!("{path}: {one} and {other}")),
    }
}

fn normalized(value: &Value, names: &BTreeMap<String, String>, volatile: &[&str]) -> Value {
    match value {
        Value::Object(fields) => {
            let mut kept = Map::new();
            for (field, value) in fields.iter().filter(|(field, _)| !volatile.contains(&field.as_str())) {
                let field = match is_uid(field) && !names.contains_key(field) {
                    true => DELETED.to_owned(),
                    false => normalized_text(field, names),
                };
                kept.insert(field, normalized(value, names, volatile));
            }
            Value::Object(kept)
        }
        Value::Array(list) => {
            if let Some(text) = as_text(list) {
                let record = serde_json::from_str(&text).unwrap_or(Value::String(text));
                return normalized(&record, names, volatile);
            }
            // The condition Drifted remains after the repair, so it depends on the history of the object.
            let is_repaired = |value: &Value| value["type"] == "Drifted" && value["status"] == "False";
            list.iter()
                .filter(|value| !is_repaired(value))
                .map(|value| normalized(value, names, volatile))
                .collect()
        }
        Value::String(text) if is_uid(text) && !names.contains_key(text) => DELETED.into(),
        Value::String(text) => Value::String(normalized_text(text, names)),
        value => value.clone(),
    }
}

fn is_uid(text: &str) -> bool {
    let lengths = text.split('-').map(str::len);
    lengths.eq(UID_GROUPS) && text.bytes().all(|byte| byte == b'-' || byte.is_ascii_hexdigit())
}

/// The text of a file, which the fake machine serializes as a list of bytes.
fn as_text(list: &[Value]) -> Option<String> {
    let byte = |value: &Value| value.as_u64().and_then(|byte| u8::try_from(byte).ok());
    let bytes: Vec<u8> = list.iter().map(byte).collect::<Option<_>>()?;
    String::from_utf8(bytes).ok().filter(|text| text.len() > 8)
}

fn normalized_text(text: &str, names: &BTreeMap<String, String>) -> String {
    if text.parse::<Timestamp>().is_ok() {
        return "a timestamp".to_owned();
    }
    let id = text.strip_prefix("disk:").unwrap_or(text);
    if id.len() == 64 && id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return "an id".to_owned();
    }
    let candidates = text.match_indices('-').filter_map(|(hyphen, _)| {
        let start = hyphen.checked_sub(UID_GROUPS[0])?;
        text.get(start..start + UID_LENGTH)
    });
    let found = candidates.filter_map(|candidate| names.get_key_value(candidate));
    let text = found.fold(text.to_owned(), |text, (uid, name)| text.replace(uid, name));
    if text.starts_with("10.89.") { "an address".to_owned() } else { without_inode(&text).unwrap_or(text) }
}

/// Mounted files are called `INDEX-INODE`, and the inode differs from run to run.
fn without_inode(path: &str) -> Option<String> {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let (index, inode) = name.split_once('-')?;
    let is_number = |word: &str| !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit());
    let is_mounted_file = folder.is_empty() || folder.contains("/given/");
    (is_mounted_file && is_number(index) && is_number(inode))
        .then(|| path[..path.len() - inode.len()].to_owned() + "INODE")
}
