//! Finds the changes that give users, apps or the internet more access.
//!
//! Each kind lists its restrictions: the settings that an override can tighten, with their values ranked by how much they
//! allow. A change widens access if it raises such a rank. The few settings without a rank are listed here.

use std::collections::BTreeSet;

use hearth_kinds::app::Permissions;
use hearth_kinds::home_network::describe_opening;
use hearth_meta::KindInfo;
use hearth_meta::overrides::{Restriction, read_field};
use serde_json::Value;

use super::{Effect, Finding, Transition, checksum};

/// Restrictions whose removal lets nobody do more: the same users reach an app under another hostname.
const NOT_ACCESS: [&str; 3] = ["spec.state", "spec.dataPolicy", "spec.hostNames"];
/// A new app may be open to the whole LAN anyway, and a new member cannot sign in until an admin invites them.
const USUAL_WHEN_NEW: [&str; 3] = ["spec.pages", "spec.access.publicPaths", "spec.allow"];

/// Fields in which any new value gives access, by kind.
const UNRANKED: [(&str, &[&str]); 7] = [
    ("BackupSpace", &["address", "passwordSha256"]),
    ("CatalogSource", &["archive", "catalog", "folder", "publicKey", "url"]),
    ("Container", &["capabilities", "devices", "folders", "hostNetwork", "ports"]),
    ("Domain", &["name"]),
    ("Exposure", &["host"]),
    ("Route", &["device", "upstream"]),
    ("User", &["adopt"]),
];

/// The lists of an App's grants, each with the field that identifies a grant.
const GRANTS: [(&str, &str); 4] =
    [("ports", "hostPort"), ("folders", "folder"), ("devices", "path"), ("capabilities", "name")];

pub(super) fn find(transition: &Transition<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for item in transition.head.items() {
        let (key, kind) = (&item.object.key, &item.object.kind);
        let old_key = transition.key_before(key);
        let [old, new] = [(&transition.before, old_key), (&transition.after, key)]
            .map(|(state, key)| state.objects.get(key).map_or(Value::Null, |object| object.to_value()));
        let mut messages = compare(kind, &old, &new);
        // The server keeps some settings that a manifest omits, such as an app's sign-in.
        if let Some(old_file) = transition.base.find(old_key) {
            let [old, new] = [old_file, &item.manifest.value].map(|file| with_defaults(kind, file));
            let later = compare(kind, &old, &new).into_iter().filter(|message| !messages.contains(message));
            let later = Vec::from_iter(
                later.map(|message| format!("{message} once it is created again from this file")),
            );
            messages.extend(later);
        }
        findings.extend(messages.into_iter().map(|message| Finding::new(Effect::Granted, key, message)));
    }
    findings
}

fn with_defaults(kind: &KindInfo, file: &Value) -> Value {
    let mut object = file.clone();
    kind.set_defaults(&mut object, None);
    object
}

/// Describes what `new` allows and `old` does not. `old` is null for a new object.
fn compare(kind: &KindInfo, old: &Value, new: &Value) -> BTreeSet<String> {
    let mut messages = BTreeSet::new();
    if new.is_null() {
        return messages;
    }
    let is_exempt =
        |field: &str| NOT_ACCESS.contains(&field) || old.is_null() && USUAL_WHEN_NEW.contains(&field);
    for (_, rule) in kind.override_rules.settings.iter().filter(|(_, rule)| !is_exempt(rule.field())) {
        // These are the items that undoing the change would restrict.
        for item in rule.items(new, old).iter().filter(|item| rule.level(new, item) > rule.level(old, item)) {
            let sentences = describe_permission(*rule, item, old, new);
            if sentences.is_empty() {
                messages.insert(describe(*rule, item, old, new));
            }
            messages.extend(sentences);
        }
    }
    for field in UNRANKED.iter().filter(|(name, _)| *name == kind.kind).flat_map(|(_, fields)| *fields) {
        let value = &new["spec"][field];
        let is_off = value.is_null() || *value == false || value.as_array().is_some_and(Vec::is_empty);
        if !is_off && *value != old["spec"][field] {
            messages.insert(format!("gives access through a new spec.{field} ({})", checksum(value)));
        }
    }
    messages.extend(find_redirected_grants(old, new));
    let is_in_setup = |app: &Value| {
        let setup = read_field(app, "spec.access.setup");
        setup.is_object() && setup["done"] != true
    };
    if is_in_setup(old) && !is_in_setup(new) {
        messages.insert("is no longer limited to the user who sets it up".to_owned());
    }
    messages
}

/// The sentences that an App's permissions have only because of this item.
fn describe_permission(rule: &dyn Restriction, item: &str, old: &Value, new: &Value) -> Vec<String> {
    if !rule.field().starts_with("spec.permissions.") {
        return Vec::new();
    }
    let sentences = |app: &Value| {
        let permissions = serde_json::from_value::<Permissions>(read_field(app, "spec.permissions").clone());
        permissions.unwrap_or_default().sentences()
    };
    let mut restricted = new.clone();
    rule.restrict(&mut restricted, item, rule.level(old, item), old);
    let remaining = sentences(&restricted);
    let added = sentences(new).into_iter().filter(|sentence| !remaining.contains(sentence));
    added.map(|sentence| format!("gets a permission: {sentence}")).collect()
}

fn describe(rule: &dyn Restriction, item: &str, old: &Value, new: &Value) -> String {
    let (field, value) = (rule.field(), read_field(new, rule.field()));
    let folder = read_field(new, "spec.folder").as_str().unwrap_or_default();
    if let Some(opening) = describe_opening(old, new).filter(|_| field == "spec.reach") {
        return format!("allows everybody: {opening}");
    }
    match field {
        "spec.exposure" => "becomes public on the internet".to_owned(),
        "spec.access.who" if *value == "Household" => "allows all signed-in users".to_owned(),
        "spec.access.who" => "no longer requires sign-in".to_owned(),
        "spec.access.people" => format!("allows the user {item}"),
        "spec.access.publicPaths" | "spec.openPaths" => format!("serves {item} without sign-in"),
        "spec.permissions.internet" => "gets internet access".to_owned(),
        "spec.role" => "becomes an admin".to_owned(),
        "spec.read" if rule.level(new, item) == rule.limits().len() => {
            format!("lets {item} change and delete {folder}")
        }
        "spec.read" => format!("lets {item} read {folder}"),
        "spec.link" => format!("lets {item} create share links to {folder}"),
        "spec.folder" => format!("shares another folder: {item}"),
        _ if !item.is_empty() => format!("allows more in {field}: {item}"),
        // A section may contain a credential.
        _ if value.is_object() => format!("turns on {field}"),
        _ => format!("sets {field} to {value}"),
    }
}

/// Finds grants that the app already had, but for another service or container port.
fn find_redirected_grants(old: &Value, new: &Value) -> Vec<String> {
    let mut messages = Vec::new();
    for (list, key) in GRANTS {
        let [before, after] =
            [old, new].map(|app| app["spec"]["permissions"][list].as_array().map_or(&[][..], Vec::as_slice));
        for grant in after {
            let mut same = before.iter().filter(|other| other[key] == grant[key]).peekable();
            let has_same_target =
                |other: &Value| ["service", "containerPort"].iter().all(|it| other[it] == grant[it]);
            if same.peek().is_some() && !same.any(has_same_target) {
                let service = grant["service"]
                    .as_str()
                    .map_or("the main service".to_owned(), |it| format!("service {it}"));
                let port =
                    grant["containerPort"].as_u64().map(|it| format!("port {it} of ")).unwrap_or_default();
                messages.push(format!("gives {} in spec.permissions.{list} to {port}{service}", grant[key]));
            }
        }
    }
    messages
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{compare, with_defaults};

    /// A null spec stands for an object that does not exist.
    fn widenings(kind: &str, old: &Value, new: &Value) -> String {
        let kind = hearth_api::resource::kinds().iter().find(|it| it.kind == kind).unwrap();
        let [old, new] = [old, new].map(|spec| match spec {
            Value::Null => Value::Null,
            _ => {
                with_defaults(kind, &json!({ "kind": kind.kind, "metadata": { "name": "a" }, "spec": spec }))
            }
        });
        Vec::from_iter(compare(kind, &old, &new)).join("; ")
    }

    fn granted(permissions: &Value) -> Value {
        json!({ "permissions": permissions })
    }

    fn port(more: &Value) -> Value {
        let mut port = json!({ "name": "ssh", "containerPort": 22, "hostPort": 2222 });
        port.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        granted(&json!({ "ports": [port] }))
    }

    #[test]
    fn reports_wider_access_but_not_its_reversal() {
        let folder =
            |access| granted(&json!({ "folders": [{ "folder": "media", "path": "/m", "access": access }] }));
        let people = |names: &[&str]| json!({ "access": { "who": "People", "people": names } });
        for (kind, old, new, expected) in [
            ("App", json!({}), json!({ "exposure": "Internet" }), "becomes public"),
            ("App", people(&["ben"]), json!({}), "no longer requires sign-in"),
            ("App", people(&["ben"]), json!({ "access": { "who": "Household" } }), "all signed-in users"),
            ("App", people(&["ben"]), people(&["ben", "eva"]), "allows the user eva"),
            ("App", json!({}), json!({ "access": { "publicPaths": ["/api"] } }), "serves /api without"),
            ("App", json!({ "access": { "setup": {} } }), json!({}), "no longer limited"),
            ("App", json!({}), port(&json!({})), "2222/tcp from the local network"),
            ("App", port(&json!({})), port(&json!({ "reach": "Everybody" })), "open to the internet"),
            ("App", port(&json!({ "address": "Lan" })), port(&json!({})), "address: 2222"),
            ("App", folder("Read"), folder("Write"), "delete files in the folder media"),
            ("App", granted(&json!({ "internet": false })), json!({}), "gets internet access"),
            ("App", Value::Null, granted(&json!({ "lan": true })), "local network"),
            ("App", json!({}), granted(&json!({ "hostNetwork": true })), "host network"),
            ("App", json!({}), granted(&json!({ "devices": [{ "path": "/dev/dri" }] })), "GPU"),
            ("User", json!({}), json!({ "role": "Admin" }), "becomes an admin"),
            ("User", Value::Null, json!({ "role": "Admin" }), "becomes an admin"),
            ("User", json!({ "enabled": false }), json!({}), "sets spec.enabled to true"),
            ("User", json!({}), json!({ "sshKeys": ["ssh-ed25519 A"] }), "spec.sshKeys: ssh-ed25519 A"),
            ("Share", json!({ "read": ["ben"] }), json!({ "write": ["ben"] }), "lets ben change"),
            ("Share", Value::Null, json!({ "folder": "a", "read": ["ben"] }), "lets ben read a"),
            ("HomeNetwork", json!({}), json!({ "reach": "Everybody" }), "open to the internet"),
            ("RemoteAccess", json!({}), json!({ "wireguard": {} }), "turns on spec.wireguard"),
            ("MediaServer", Value::Null, json!({ "folders": ["photos"] }), "spec.folders: photos"),
            ("Exposure", Value::Null, json!({ "host": "hearth.local" }), "new spec.host"),
        ] {
            let found = widenings(kind, &old, &new);
            assert!(found.contains(expected), "{kind} {new}: {found}");
            assert_eq!(widenings(kind, &new, &old), "", "{kind} {old}");
        }
    }

    #[test]
    fn reports_access_to_something_else() {
        let share = |folder| json!({ "folder": folder, "read": ["ben"] });
        assert_eq!(widenings("Share", &share("a/b"), &share("a")), "shares another folder: a");
        assert_eq!(
            widenings("App", &port(&json!({})), &port(&json!({ "service": "db", "containerPort": 5432 }))),
            "gives 2222 in spec.permissions.ports to port 5432 of service db"
        );
    }

    #[test]
    fn ordinary_objects_and_edits_widen_nothing() {
        for (kind, old, new) in [
            (
                "App",
                Value::Null,
                json!({ "access": { "who": "People", "people": ["ben"], "publicPaths": ["/a"] } }),
            ),
            ("App", json!({ "state": "Stopped" }), json!({ "hostNames": ["a.home.arpa"] })),
            ("User", Value::Null, json!({ "role": "Member" })),
        ] {
            assert_eq!(widenings(kind, &old, &new), "", "{kind} {new}");
        }
    }
}
