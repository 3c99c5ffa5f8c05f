//! The names of earlier releases, which programs still use. They work beside the current names, and are not documented.
//!
//! What Hearth reads is translated before it is checked (`accept_*`), and what it answers has both names (`add_*`).

use serde_json::{Value, json};

use crate::labels::RECONCILE_REQUESTED_AT;

/// A command, the name of one of its arguments, and the former flag of that argument.
pub const FLAGS: [(&[&str], &str, &str); 5] = [
    (&["serve"], "fake", "pretend"),
    (&["recover", "rebuild"], "fake", "pretend"),
    (&["drift", "put-back"], "id", "seen"),
    (&["drift", "keep"], "id", "seen"),
    (&["token", "create"], "endpoint", "reached-at"),
];

/// The commands that are now below `hearth configuration`.
pub const COMMANDS: [&[&str]; 5] =
    [&["recover"], &["restore"], &["backup", "create"], &["backup", "list"], &["backup", "verify"]];

/// Now `HEARTH_FAKE`.
pub const FAKE_VARIABLE: &str = "HEARTH_PRETEND";

/// Now [`RECONCILE_REQUESTED_AT`].
const POKED_AT: &str = "hearth.dev/poked-at";
/// The annotation that a member may still use to request a reconcile.
pub const RECONCILE_ANNOTATION: &str = POKED_AT;

/// Where a field is, its current name and its former name. In the place, `*` stands for every item or field.
type Renamed = (&'static str, &'static str, &'static str);

const DIFFERENCE: [(&str, &str); 2] = [("desired", "wanted"), ("observed", "seen")];

/// By the start of the route, after `/hearth/v1/`.
const REQUESTS: [(&str, &[Renamed]); 3] = [
    ("drift/", &[("", "decision", "answer"), ("", "driftId", "seen")]),
    ("recover/orphans", &[("", "decision", "answer")]),
    ("manifests", &[("", "id", "question")]),
];

/// By the start of the route, after `/hearth/v1/`. Those without an entry of their own contain differences.
const RESPONSES: [(&str, &[Renamed]); 8] = [
    ("doctor", DOCTOR),
    ("copies", &[("copies.*", "interval", "every")]),
    (
        "controllers",
        &[
            ("", "reconciles", "turns"),
            ("", "milliseconds", "millis"),
            ("controllers.*", "reconciles", "turns"),
            ("controllers.*", "unavailable", "blind"),
        ],
    ),
    (
        "recover",
        &[
            ("", "systemResources", "ownParts"),
            ("", "unavailable", "cannotSee"),
            ("questions.*", "reason", "why"),
            ("questions.*", "undecided", "asked"),
            ("refused.*", "reason", "why"),
        ],
    ),
    (
        "manifests",
        &[
            ("manifests", "unreadable", "blind"),
            ("manifests", "watchError", "unwatched"),
            ("manifests.pendingRemoval", "reason", "why"),
            ("manifests.pendingRemoval", "objects", "removes"),
            ("manifests", "pendingRemoval", "question"),
        ],
    ),
    ("history", &[]),
    ("diff", &[]),
    ("drift/", &[]),
];

/// The checks of `hearth doctor`.
pub const DOCTOR: &[Renamed] = &[("checks.*", "status", "standing")];
/// The result of `hearth test`.
pub const TEST_REPORT: &[Renamed] =
    &[("cases.*.failure", "timeline", "last"), ("cases.*.failure.fields.*", "expected", "wanted")];
/// The `manifest.json` of a support bundle.
pub const SUPPORT_MANIFEST: &[Renamed] =
    &[("", "server", "program"), ("missing.*", "name", "what"), ("missing.*", "reason", "why")];

const UNSUPPORTED_REASONS: [(&str, &str); 3] =
    [("invalidFile", "unreadable"), ("needsBuild", "build"), ("managesHost", "host")];

const METRICS: [(&str, &str); 4] = [
    ("hearth_controller_reconciles_total", "hearth_controller_turns_total"),
    ("hearth_controller_unavailable_total", "hearth_controller_blind_total"),
    ("hearth_manifests_unreadable", "hearth_manifests_blind"),
    ("hearth_manifests_pending_removals", "hearth_manifests_held"),
];

/// In a step of a case file, and in a fault of one.
const CASE_STEP: &[Renamed] = &[
    ("", "patch", "change"),
    ("", "rejected", "refused"),
    ("", "waitFor", "until"),
    ("", "timeout", "within"),
    ("", "repair", "mend"),
    ("", "createForeign", "others"),
    ("", "injectFaults", "disturb"),
    ("", "target", "of"),
    ("", "commit", "write"),
    ("", "result", "answer"),
    ("", "readsAgo", "looks"),
    ("break", "component", "part"),
    ("break", "exitCode", "exits"),
    ("injectFaults", "operations", "happenings"),
    ("assertMachine", "writes", "changes"),
    ("assertMachine.volumes.*", "type", "is"),
    ("assertMachine.containers.*", "dropsAllCapabilities", "dropsAll"),
    ("assertMachine.containers.*", "unmanagedSettings", "foreign"),
];

/// The current and the former word for what breaks, and for the result of a fault.
const CASE_WORDS: [(&str, &str); 14] = [
    ("unresponsive", "mute"),
    ("normal", "as usual"),
    ("replaced by link", "a link"),
    ("replaced by file", "a file"),
    ("reset", "forgetful"),
    ("containers pruned", "pruned"),
    ("images pruned", "pruned of images"),
    ("delayed", "late"),
    ("disconnected", "broken off"),
    ("unavailable", "blind"),
    ("timeout", "hangs"),
    ("rejected", "refused"),
    ("duplicated", "twice"),
    ("repair", "mend"),
];

/// The current and the former start of a key in `assertMachine.writes`.
const CASE_WRITES: [(&str, &str); 6] = [
    ("create data directory", "make leaf"),
    ("set data directory permissions", "set leaf"),
    ("remove data directory", "remove leaf"),
    ("adopt data directory", "adopt leaf"),
    ("write mounted files", "give files"),
    ("remove mounted files", "take files back"),
];

/// The settings file, with every line in its place.
pub fn accept_in_settings(text: &str) -> String {
    let translate = |line: &str| match line.trim_start().strip_prefix("pretend") {
        Some(rest) if rest.trim_start().starts_with('=') => format!("fake{rest}"),
        _ => line.to_owned(),
    };
    text.split_inclusive('\n').map(translate).collect()
}

/// An object that replaces `stored`, which is null for a new one.
pub fn accept_in_object(object: &mut Value, stored: &Value) {
    let poked = |object: &Value| object["metadata"]["annotations"][POKED_AT].as_str().map(str::to_owned);
    if let Some(value) = poked(object).filter(|value| Some(value) != poked(stored).as_ref()) {
        object["metadata"]["annotations"][RECONCILE_REQUESTED_AT] = value.into();
    }
    if object["kind"] == "Container"
        && let Some(spec) = object.get_mut("spec").and_then(Value::as_object_mut)
        && let Some(options) = spec.remove("surroundings")
    {
        spec.insert("runtimeOptions".to_owned(), options);
    }
}

/// A spec has no former names, since a client that edits it would send back two values.
pub fn add_to_object(object: &mut Value) {
    if let Some(differences) = object.pointer_mut("/status/differences") {
        add_to_differences(differences);
    }
}

/// Whether [`accept_in_request`] and [`add_to_response`] change anything for this path.
pub fn has_route(path: &str) -> bool {
    of_route(&RESPONSES, path).is_some()
}

pub fn accept_in_request(path: &str, body: &mut Value) {
    accept(body, of_route(&REQUESTS, path).unwrap_or_default());
}

pub fn add_to_response(path: &str, body: &mut Value) {
    add(body, of_route(&RESPONSES, path).unwrap_or_default());
    add_to_differences(body);
    visit(body, "controllers.*", &mut |controller| {
        if let Some(slots) = controller["installSlots"].as_array().map(Vec::len) {
            controller["slotsHeld"] = slots.into();
        }
    });
}

/// Repeats the metrics that had another name.
pub fn add_to_metrics(text: &mut String) {
    for (current, former) in METRICS {
        let lines = text.lines().filter(|line| line.contains(current));
        let repeated: String = lines.map(|line| line.replace(current, former) + "\n").collect();
        text.push_str(&repeated);
    }
}

/// Adds to the `report.json` of `hearth import` what is now in the spec of its package.
pub fn add_to_import_report(report: &mut Value, package: &Value) {
    let items = |list: &Value| list.as_array().cloned().unwrap_or_default().into_iter();
    let (main, port) = (&package["mainService"], &package["mainPort"]);
    let route = |service: &Value, port: &Value| json!({ "service": service, "port": port });
    let other_routes = items(&package["permissions"]["ports"])
        .map(|other| route(other.get("service").unwrap_or(main), &other["containerPort"]));
    let value = |item: &Value, kind: &str| json!({ "name": item["name"], "kind": kind, "default": item["default"].as_str().unwrap_or_default() });
    let (asked, plain): (Vec<_>, Vec<_>) =
        items(&package["questions"]).partition(|it| it["required"] == true);
    let values =
        plain.iter().map(|item| value(item, "plain")).chain(asked.iter().map(|item| value(item, "asked")));
    let unsupported = UNSUPPORTED_REASONS.iter().find(|(current, _)| report["unsupported"] == *current);
    report["setApart"] = json!(unsupported.map(|(_, former)| former));
    report["refused"] = report["rejected"].clone();
    (report["mainService"], report["mainPort"]) = (main.clone(), port.clone());
    report["routes"] = port.is_number().then(|| route(main, port)).into_iter().chain(other_routes).collect();
    report["values"] = values.chain(items(&package["secrets"]).map(|item| value(&item, "secret"))).collect();
    report["devices"] = items(&package["permissions"]["devices"]).map(|it| it["path"].clone()).collect();
    report["asked"] = asked.iter().map(|it| json!({ "field": it["name"], "reason": it["title"] })).collect();
}

pub fn accept_in_case(case: &mut Value) {
    accept(case, &[("", "neverSettles", "restless")]);
    visit(case, "steps.*", &mut |step| {
        accept_in_step(step);
        visit(step, "injectFaults.faults.*", &mut accept_in_step);
    });
}

fn accept_in_step(step: &mut Value) {
    accept(step, CASE_STEP);
    if step["commit"].is_u64() && step["result"].is_string() {
        let results = [("failed", "refused"), ("disk full", "full")];
        accept_word(&mut step["result"], &results);
    }
    for place in ["", "result", "break.is"] {
        visit(step, place, &mut |word| accept_word(word, &CASE_WORDS));
    }
    if let Some(writes) = step.pointer_mut("/assertMachine/writes").and_then(Value::as_object_mut) {
        let translate = |key: String| {
            let renamed =
                |(current, former): &(&str, &str)| Some(format!("{current}{}", key.strip_prefix(former)?));
            CASE_WRITES.iter().find_map(renamed).unwrap_or(key)
        };
        *writes = std::mem::take(writes).into_iter().map(|(key, count)| (translate(key), count)).collect();
    }
    if step["break"]["exitCode"].is_number() && step["break"]["is"].is_null() {
        step["break"]["is"] = "exited".into();
    }
}

fn accept_word(word: &mut Value, words: &[(&str, &str)]) {
    if let Some((current, _)) = words.iter().find(|(_, former)| word == former) {
        *word = (*current).into();
    }
}

/// The output of a command.
pub fn with_former_names(mut value: Value, fields: &[Renamed]) -> Value {
    add(&mut value, fields);
    add_to_differences(&mut value);
    value
}

fn add(value: &mut Value, fields: &[Renamed]) {
    for (place, current, former) in fields {
        visit(value, place, &mut |parent| copy(parent, current, former));
    }
}

fn add_to_differences(value: &mut Value) {
    if value["field"].is_string() {
        DIFFERENCE.iter().for_each(|(current, former)| copy(value, current, former));
    } else {
        visit(value, "*", &mut add_to_differences);
    }
}

fn copy(parent: &mut Value, from: &str, to: &str) {
    if let Some(value) = parent.get(from).cloned() {
        parent[to] = value;
    }
}

/// A field that is given by both names keeps both, and is then refused as unknown.
pub fn accept(value: &mut Value, fields: &[Renamed]) {
    for (place, current, former) in fields {
        visit(value, place, &mut |parent| {
            if let Some(parent) = parent.as_object_mut().filter(|parent| !parent.contains_key(*current))
                && let Some(value) = parent.remove(*former)
            {
                parent.insert((*current).to_owned(), value);
            }
        });
    }
}

fn of_route(table: &[(&str, &'static [Renamed])], path: &str) -> Option<&'static [Renamed]> {
    let route = path.strip_prefix("/hearth/v1/")?;
    table.iter().find(|(start, _)| route.starts_with(start)).map(|(_, fields)| *fields)
}

fn visit(value: &mut Value, place: &str, action: &mut dyn FnMut(&mut Value)) {
    let (first, rest) = place.split_once('.').unwrap_or((place, ""));
    match (first, value) {
        ("", value) => action(value),
        ("*", Value::Array(items)) => items.iter_mut().for_each(|item| visit(item, rest, action)),
        ("*", Value::Object(fields)) => fields.values_mut().for_each(|field| visit(field, rest, action)),
        (name, value) => value.get_mut(name).into_iter().for_each(|field| visit(field, rest, action)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_new_value_of_former_annotation_requests_reconcile() {
        let annotated = |former: &str, current: &str| json!({ "metadata": { "annotations": { POKED_AT: former, RECONCILE_REQUESTED_AT: current } } });
        let accepted = |mut object: Value| {
            accept_in_object(&mut object, &annotated("1", "2"));
            object
        };
        assert_eq!(accepted(annotated("3", "2")), annotated("3", "3"));
        assert_eq!(accepted(annotated("1", "4")), annotated("1", "4"));
    }

    #[test]
    fn pending_removal_has_its_former_names_at_both_levels() {
        let mut body =
            json!({ "manifests": { "pendingRemoval": { "reason": "many", "objects": ["app/a"] } } });
        add_to_response("/hearth/v1/manifests", &mut body);
        assert_eq!(body["manifests"]["question"]["why"], "many");
        assert_eq!(body["manifests"]["question"]["removes"], json!(["app/a"]));
    }

    #[test]
    fn import_report_repeats_what_the_package_says() {
        let mut report = json!({ "rejected": [], "unsupported": null });
        let package = json!({
            "mainService": "web", "mainPort": 80, "secrets": [{ "name": "KEY" }],
            "questions": [{ "name": "MAIL", "title": "Your address", "default": "", "required": true }],
            "permissions": { "ports": [{ "containerPort": 22 }], "devices": [{ "path": "/dev/dri" }] },
        });
        add_to_import_report(&mut report, &package);
        assert_eq!(
            report["routes"],
            json!([{ "service": "web", "port": 80 }, { "service": "web", "port": 22 }])
        );
        assert_eq!(report["values"][1], json!({ "name": "KEY", "kind": "secret", "default": "" }));
        assert_eq!(report["asked"], json!([{ "field": "MAIL", "reason": "Your address" }]));
        assert_eq!(report["devices"], json!(["/dev/dri"]));
    }

    #[test]
    fn settings_keep_their_lines_and_values() {
        let text = "log = \"pretend\"\n\n  pretend= true\npretended = 1";
        assert_eq!(accept_in_settings(text), "log = \"pretend\"\n\nfake= true\npretended = 1");
    }
}
