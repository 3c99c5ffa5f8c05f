//! The text of `hearth recover status`: every finding with the command that resolves it.

use hearth_server::recover::store_condition::StoreCondition;
use serde_json::Value;

const MAX_NAMED: usize = 5;

/// The findings of a running server.
pub(super) fn server_lines(status: &Value) -> Vec<String> {
    let mut next: Vec<(String, &str)> = Vec::new();
    let mut lines = vec![match status["observeOnly"].as_str() {
        Some(why) => format!("Automatic changes are disabled: {why}."),
        None => "Automatic changes are enabled.".to_owned(),
    }];
    lines.push(format!("Store {} at version {}", text(status, "lineage"), text(status, "resourceVersion")));
    if let Some(why) = status["unavailable"].as_str() {
        lines.push(format!("The state of the machine is unavailable: {why}"));
    }
    lines.extend(status["disk"].as_str().map(|error| format!("Disk: {error}")));
    lines.extend(match (status["copies"]["failing"].as_str(), status["copies"]["newest"].as_str()) {
        (Some(why), _) => Some(format!("Automatic copies of the store: the last one failed: {why}")),
        (None, newest) => newest.map(|at| format!("Automatic copies of the store: the latest is from {at}")),
    });
    let paused = list(status, "paused").iter().filter_map(Value::as_str);
    lines.extend(paused.map(|paused| format!("Paused: {paused}")));
    lines.extend(super::orphans::lines(status));
    lines.extend(orphans(status));
    lines.extend(foreign(status));
    lines.extend(instances(status, &mut next));
    lines.extend(kept(status, &mut next));
    lines.extend(volumes(status, &mut next));
    lines.extend(secrets(status));
    let tokens: Vec<&str> = list(status, "tokens").iter().filter_map(Value::as_str).collect();
    if !tokens.is_empty() {
        lines.push(format!(
            "Tokens that become valid again when you accept, even if they were revoked: {}",
            tokens.join(", ")
        ));
        next.push(("hearth token revoke NAME".to_owned(), "for each token that must stay revoked"));
    }
    if !status["observeOnly"].is_null() {
        next.push(("hearth get all -A".to_owned(), "check the state, then use hearth diff KIND/NAME"));
        next.push(("hearth recover accept".to_owned(), "approve this store and enable automatic changes"));
        next.push((
            "stop the server, then hearth restore BACKUP".to_owned(),
            "or replace the store with a newer backup",
        ));
    }
    if !next.is_empty() {
        lines.push("Next steps".to_owned());
        let width = next.iter().map(|(command, _)| command.len()).max().unwrap_or(0);
        lines.extend(next.iter().map(|(command, purpose)| format!("  {command:width$}   {purpose}")));
    }
    lines
}

/// The condition of a store whose server is stopped.
pub(super) fn store_lines(condition: &StoreCondition) -> Vec<String> {
    let mut lines = vec![format!("{}: {}.", condition.state, condition.message)];
    if let Some(store) = &condition.store {
        lines.push(format!("Store {} at version {}", store.lineage, store.resource_version));
    }
    lines.push("Next steps, the safest first".to_owned());
    lines.extend(condition.next.iter().map(|next| format!("  {next}")));
    lines
}

fn list<'a>(status: &'a Value, field: &str) -> &'a [Value] {
    status[field].as_array().map_or(&[], Vec::as_slice)
}

fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap_or_default()
}

fn orphans(status: &Value) -> Vec<String> {
    let describe = |group: &Value| {
        let kept = group["breaker"].as_str().map(|why| format!("; they are kept: {why}")).unwrap_or_default();
        format!("{} orphaned resources of kind {}{kept}", group["orphans"], text(group, "kind"))
    };
    list(status, "orphans").iter().map(describe).collect()
}

fn foreign(status: &Value) -> Vec<String> {
    let describe = |store: &Value| {
        let resources = list(store, "things");
        let named: Vec<&str> = resources.iter().take(MAX_NAMED).filter_map(Value::as_str).collect();
        let rest = resources.len().saturating_sub(MAX_NAMED);
        let more = if rest > 0 { format!(" and {rest} more") } else { String::new() };
        let lineage = text(store, "lineage");
        format!(
            "{} resources of another store ({lineage}), which are not changed: {}{more}",
            resources.len(),
            named.join(", ")
        )
    };
    list(status, "foreign").iter().map(describe).collect()
}

fn instances(status: &Value, next: &mut Vec<(String, &'static str)>) -> Vec<String> {
    let mut lines = Vec::new();
    for instance in list(status, "instances") {
        let (name, folders) = (text(instance, "name"), list(instance, "folders").len());
        let data = format!("{folders} data directories in instances/{name}");
        lines.push(match (instance["app"].as_str(), instance["unreadable"].as_str()) {
            (_, Some(why)) => format!("Unreadable app instance: {why}; {data}"),
            (Some(app), _) if instance["deleted"] == true => {
                next.push((
                    format!("hearth recover adopt app/{app}"),
                    "restore the deleted app with its data",
                ));
                format!("App {app} was deleted, its data was kept: {data}")
            }
            (Some(app), _) => {
                next.push((format!("hearth recover adopt app/{app}"), "take over the app"));
                format!("App {app} exists on this machine but not in this store: {data}")
            }
            (None, None) => format!("Data that belongs to no app: {data}"),
        });
    }
    if status["systemResources"].as_u64().is_some_and(|count| count > 0) {
        lines.push("The proxy and other system resources were created by another store".to_owned());
        next.push((
            "hearth recover adopt --all".to_owned(),
            "take over the proxy and all apps that were not deleted",
        ));
    }
    lines
}

fn kept(status: &Value, next: &mut Vec<(String, &'static str)>) -> Vec<String> {
    let kept = list(status, "kept");
    if !kept.is_empty() {
        next.push(("hearth apply -f FILE".to_owned(), "declare the objects again to take these over"));
    }
    let describe = |kept: &Value| {
        format!("{} {} exists, but its object is missing", text(kept, "kind"), text(kept, "name"))
    };
    kept.iter().map(describe).collect()
}

fn volumes(status: &Value, next: &mut Vec<(String, &'static str)>) -> Vec<String> {
    let mut lines = Vec::new();
    for volume in list(status, "volumes") {
        let name = text(volume, "name");
        lines.push(format!("Volume {name}: {}", text(volume, "message")));
        let purpose = "confirm that its current folder is the right one";
        next.push((format!("hearth recover adopt volume/{name}"), purpose));
    }
    lines
}

fn secrets(status: &Value) -> Vec<String> {
    let describe = |secret: &Value| {
        let (name, key, app) = (text(secret, "name"), text(secret, "key"), text(secret, "app"));
        format!("Secret {name} with key {key} is missing, but app {app} needs it: create it again")
    };
    list(status, "secrets").iter().map(describe).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::server_lines;

    #[test]
    fn lists_findings_with_next_commands() {
        let status = json!({
            "observeOnly": "This store is an older copy", "lineage": "home", "resourceVersion": "12",
            "orphans": [{"kind": "Container", "orphans": 3, "breaker": "3 of 4 have no object in the store"}],
            "foreign": [{"lineage": "den", "things": (0..7).map(|n| format!("Container c{n}")).collect::<Vec<_>>()}],
            "instances": [
                {"name": "u1", "app": "household/old", "deleted": true, "folders": ["a"]},
                {"name": "u2", "app": "household/photos", "deleted": false, "folders": []},
                {"name": "u3", "unreadable": "its record is not JSON", "folders": []},
            ],
            "kept": [{"kind": "Container", "name": "household/mine"}],
            "volumes": [{"name": "household/rows", "reason": "DataMissing", "message": "The data is gone"}],
            "secrets": [{"name": "household/photos", "key": "pw", "app": "household/photos"}],
        });
        let lines = server_lines(&status);
        assert!(lines.len() < 30, "{lines:#?}");
        let screen = lines.join("\n");
        for part in [
            "older copy",
            "home at version 12",
            "3 of 4",
            "7 resources of another store (den)",
            "and 2 more",
            "adopt app/household/old",
            "adopt app/household/photos",
            "its record is not JSON",
            "household/mine exists, but its object",
            "adopt volume/household/rows",
            "key pw is missing",
            "recover accept",
        ] {
            assert!(screen.contains(part), "{part} in\n{screen}");
        }
        let without_findings =
            server_lines(&json!({"observeOnly": null, "lineage": "home", "resourceVersion": "12"}));
        assert_eq!(without_findings, ["Automatic changes are enabled.", "Store home at version 12"]);
    }
}
