//! Merges and compares the sources of an app's versions. A source is given as a JSON tree that includes the parsed compose
//! file, so that two changes to neighboring lines don't conflict.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

/// The lists whose items are independent of each other. Any other list, such as a command, is one value.
const SETS: [&str; 17] = [
    "cap_add",
    "cap_drop",
    "capabilities",
    "configs",
    "devices",
    "dns",
    "env_file",
    "environment",
    "expose",
    "extra_hosts",
    "folders",
    "labels",
    "pages",
    "ports",
    "secrets",
    "values",
    "volumes",
];
/// The fields with code or a whole file. If two versions differ in one, an edited copy still belongs to its own version.
const VERSIONED: [&str; 7] = ["command", "compose", "content", "entrypoint", "files", "image", "test"];

/// One field in three sources. `None` is an absent field, which a compose file distinguishes from `null`.
#[derive(Clone, Copy)]
pub(super) struct Field<'a> {
    /// The declared source before the edit.
    pub(super) before: Option<&'a Value>,
    /// The declared source after the edit.
    pub(super) after: Option<&'a Value>,
    pub(super) running: Option<&'a Value>,
}

impl<'a> Field<'a> {
    pub(super) fn child(self, name: &str) -> Self {
        let get = |parent: Option<&'a Value>| parent?.get(name);
        Self { before: get(self.before), after: get(self.after), running: get(self.running) }
    }

    fn present(self) -> impl Iterator<Item = &'a Value> {
        [self.before, self.after, self.running].into_iter().flatten()
    }

    /// Returns the running value with the edit applied. `parent` and `name` are the last two parts of the field's path.
    pub(super) fn merge(self, parent: &str, name: &str) -> Option<Value> {
        let Self { before, after, running } = self;
        if before == after || parent == "services" && running.is_none() && before.is_some() {
            return running.cloned();
        }
        if before == running || parent == "services" && after.is_none() {
            return after.cloned();
        }
        if self.present().all(Value::is_object) {
            let names = BTreeSet::from_iter(self.present().filter_map(Value::as_object).flat_map(Map::keys));
            let merge = |key: &String| Some((key.clone(), self.child(key).merge(name, key)?));
            let fields = Map::from_iter(names.into_iter().filter_map(merge));
            return (!fields.is_empty()).then_some(Value::Object(fields));
        }
        if SETS.contains(&name) && self.present().all(Value::is_array) {
            return Some(self.merge_items(name)).filter(|items| !items.is_empty()).map(Value::Array);
        }
        let is_versioned = VERSIONED.contains(&name) && parent != "environment" || parent == "files";
        let is_scalar = self.present().all(|value| !value.is_array() && !value.is_object());
        if is_scalar && !is_versioned { after.cloned() } else { running.cloned() }
    }

    fn merge_items(self, list: &str) -> Vec<Value> {
        let mut merged = Vec::new();
        for running in items(self.running) {
            let (before, after) = (find(self.before, running), find(self.after, running));
            let item = Self { before, after, running: Some(running) };
            merged.extend(if before.is_some() && after.is_none() { None } else { item.merge(list, "") });
        }
        let is_added = |it: &&Value| find(self.running, it).is_none() && find(self.before, it) != Some(*it);
        merged.extend(items(self.after).iter().filter(is_added).cloned());
        merged
    }
}

fn items(list: Option<&Value>) -> &[Value] {
    list.and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// Finds the counterpart of an item in another list. If a name is repeated, the last item counts.
fn find<'a>(list: Option<&'a Value>, item: &Value) -> Option<&'a Value> {
    let name = name_of(item);
    // The name of a port or a page is unique. Other grants can be repeated for each service.
    let is_unique = item.get("containerPort").or_else(|| item.get("port")).is_some();
    let is_same = |other: &&Value| match name {
        Some(_) => name_of(other) == name && (is_unique || other["service"] == item["service"]),
        None => *other == item,
    };
    items(list).iter().rfind(is_same)
}

/// The name of a variable or a grant.
fn name_of(item: &Value) -> Option<&str> {
    match item {
        Value::String(text) => text.split_once('=').map(|(name, _)| name),
        _ => ["name", "path", "target"].into_iter().find_map(|key| item[key].as_str()),
    }
}

/// Returns the paths of the fields that differ, without their values.
pub(super) fn differences(path: &str, one: Option<&Value>, other: Option<&Value>) -> BTreeSet<String> {
    let present = || [one, other].into_iter().flatten();
    let (parent, name) = path.rsplit_once('.').unwrap_or(("", path));
    if one == other {
        return BTreeSet::new();
    }
    let is_whole_service = parent == "services" && present().count() == 1;
    if present().all(Value::is_object) && !is_whole_service {
        let compare = |key: &String| {
            let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
            differences(&path, one.and_then(|it| it.get(key)), other.and_then(|it| it.get(key)))
        };
        let keys = BTreeSet::from_iter(present().filter_map(Value::as_object).flat_map(Map::keys));
        return keys.into_iter().flat_map(compare).collect();
    }
    if SETS.contains(&name) && present().all(Value::is_array) {
        let changed = items(one).iter().chain(items(other)).filter(|it| find(one, it) != find(other, it));
        let describe = |item| name_of(item).map_or_else(|| path.to_owned(), |name| format!("{path}.{name}"));
        return changed.map(describe).collect();
    }
    BTreeSet::from([path.to_owned()])
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{Field, differences};

    fn web(fields: &Value) -> Value {
        json!({ "services": { "web": fields } })
    }

    #[test]
    fn edit_reaches_running_source_without_the_update() {
        for [before, after, running, expected] in [
            [
                json!({ "image": "a:2", "environment": { "A": "new", "B": "new", "C": 1, "D": null } }),
                json!({ "image": "a:2", "environment": { "A": "edited", "B": "new", "D": null, "E": null } }),
                json!({ "image": "a:1", "environment": { "A": "old", "C": 1, "D": null } }),
                json!({ "image": "a:1", "environment": { "A": "edited", "D": null, "E": null } }),
            ],
            [
                json!({ "environment": ["A=new", "B=new", "C=1"] }),
                json!({ "environment": ["A=edited", "B=new", "E=added"] }),
                json!({ "environment": ["A=old", "C=1", "F=old"] }),
                json!({ "environment": ["A=edited", "F=old", "E=added"] }),
            ],
            [
                json!({ "ports": [{ "name": "ssh", "containerPort": 2022, "hostPort": 22 }] }),
                json!({ "ports": [{ "name": "ssh", "containerPort": 2022, "hostPort": 23 }] }),
                json!({ "ports": [{ "name": "ssh", "containerPort": 22, "hostPort": 22 }] }),
                json!({ "ports": [{ "name": "ssh", "containerPort": 22, "hostPort": 23 }] }),
            ],
            [
                json!({ "capabilities": [{ "name": "NET_RAW" }, { "name": "SYS_NICE" }] }),
                json!({ "capabilities": [{ "name": "NET_RAW" }, { "name": "NET_RAW", "service": "db" }] }),
                json!({ "capabilities": [{ "name": "NET_RAW" }] }),
                json!({ "capabilities": [{ "name": "NET_RAW" }, { "name": "NET_RAW", "service": "db" }] }),
            ],
            [
                json!({ "command": "run --new", "entrypoint": ["new"] }),
                json!({ "command": "run --new -v", "entrypoint": ["new", "-v"] }),
                json!({ "command": "run", "entrypoint": ["old"] }),
                json!({ "command": "run", "entrypoint": ["old"] }),
            ],
        ] {
            let [before, after, running] = [&before, &after, &running].map(web);
            let field = Field { before: Some(&before), after: Some(&after), running: Some(&running) };
            assert_eq!(field.merge("", "compose"), Some(web(&expected)));
        }
    }

    #[test]
    fn differences_name_fields_but_no_values() {
        let one = web(&json!({ "environment": ["A=secret", "B=1"], "command": ["a"], "dns": ["9.9.9.9"] }));
        let mut other = web(&json!({ "environment": ["B=1", "A=other"], "command": ["b"] }));
        other["services"]["db"] = json!({ "image": "db" });
        assert_eq!(
            Vec::from_iter(differences("", Some(&one), Some(&other))),
            ["services.db", "services.web.command", "services.web.dns", "services.web.environment.A"]
        );
    }
}
