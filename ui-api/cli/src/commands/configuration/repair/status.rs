//! The text of `hearth configuration status`: every finding with the command that resolves it.

use hearth_api::recover::{ForeignStore, LostVolume, MissingSecret, OrphanCount, RecoveryStatus};
use hearth_server::recover::store_condition::StoreCondition;

const MAX_NAMED: usize = 5;

/// The findings of a running server.
pub(super) fn server_lines(status: &RecoveryStatus) -> Vec<String> {
    let mut next: Vec<(String, &str)> = Vec::new();
    let mut lines = vec![match &status.observe_only {
        Some(why) => format!("Automatic changes are disabled: {why}."),
        None => "Automatic changes are enabled.".to_owned(),
    }];
    lines.push(format!("Configuration database {} at version {}", status.lineage, status.resource_version));
    lines.extend(status.unavailable.iter().map(|why| format!("The machine's state is unavailable: {why}")));
    lines.extend(status.unavailable_machines.iter().cloned());
    lines.extend(status.disk.iter().map(|error| format!("Disk: {error}")));
    lines.extend(match (&status.copies.failing, &status.copies.newest) {
        (Some(why), _) => Some(format!("Automatic database copies: the last one failed: {why}")),
        (None, Some(at)) => Some(format!("Automatic database copies: the latest is from {at}")),
        (None, None) => None,
    });
    lines.extend(status.paused.iter().map(|paused| format!("Paused: {paused}")));
    lines.extend(super::orphans::lines(&status.questions));
    lines.extend(status.orphans.iter().map(describe_orphans));
    lines.extend(status.foreign.iter().flatten().map(describe_foreign));
    lines.extend(instances(status, &mut next));
    lines.extend(kept(status, &mut next));
    lines.extend(volumes(status, &mut next));
    lines.extend(status.secrets.iter().map(|MissingSecret { name, key, app }| {
        format!("Secret {name} with key {key} is missing, but app {app} needs it; recreate it")
    }));
    if !status.revocations.is_empty() {
        lines.push("When you accept, Hearth revokes this access:".to_owned());
        lines.extend(status.revocations.iter().map(|line| format!("  {line}")));
    }
    if status.observe_only.is_some() {
        next.push(("hearth get all -A".to_owned(), "check the state, then run hearth diff KIND/NAME"));
        next.push((
            "hearth configuration accept".to_owned(),
            "accept this database and enable automatic changes",
        ));
        next.push((
            "stop the server, then hearth configuration restore BACKUP".to_owned(),
            "or replace the database with a newer backup",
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
        lines.push(format!("Configuration database {} at version {}", store.lineage, store.resource_version));
    }
    lines.push("Next steps, safest first".to_owned());
    lines.extend(condition.next.iter().map(|next| format!("  {next}")));
    lines
}

fn describe_orphans(OrphanCount { kind, orphans, breaker }: &OrphanCount) -> String {
    let kept = breaker.as_ref().map(|why| format!("; they are kept: {why}")).unwrap_or_default();
    format!("{orphans} orphaned resources of kind {kind}{kept}")
}

fn describe_foreign(ForeignStore { lineage, resources }: &ForeignStore) -> String {
    let (named, rest) = resources.split_at(resources.len().min(MAX_NAMED));
    let more = if rest.is_empty() { String::new() } else { format!(" and {} more", rest.len()) };
    let (count, named) = (resources.len(), named.join(", "));
    format!(
        "{count} resources belong to another configuration database ({lineage}) and are left unchanged: {named}{more}"
    )
}

fn instances(status: &RecoveryStatus, next: &mut Vec<(String, &'static str)>) -> Vec<String> {
    let mut lines = Vec::new();
    for instance in status.instances.iter().flatten() {
        let data = format!("{} data directories in instances/{}", instance.folders.len(), instance.name);
        let place = instance.node.as_ref().map_or("this machine".into(), |node| format!("machine {node}"));
        let data = if instance.node.is_some() && (instance.deleted || instance.app.is_none()) {
            format!("{data} on {place}")
        } else {
            data
        };
        lines.push(match (&instance.app, &instance.unreadable) {
            (_, Some(why)) => format!("Unreadable app instance: {why}; {data}"),
            (Some(app), _) if instance.deleted => {
                next.push((
                    format!("hearth configuration adopt app/{app}"),
                    "restore the deleted app with its data",
                ));
                format!("App {app} was deleted, but its data was kept: {data}")
            }
            (Some(app), _) => {
                next.push((format!("hearth configuration adopt app/{app}"), "recover the app"));
                format!("App {app} exists on {place} but not in the configuration database: {data}")
            }
            (None, None) => format!("Data that does not belong to any app: {data}"),
        });
    }
    if status.system_resources.is_some_and(|count| count > 0) {
        lines.push(
            "The reverse proxy and other system resources belong to another configuration database"
                .to_owned(),
        );
        next.push((
            "hearth configuration adopt --all".to_owned(),
            "recover the reverse proxy and all apps that were not deleted",
        ));
    }
    lines
}

fn kept(status: &RecoveryStatus, next: &mut Vec<(String, &'static str)>) -> Vec<String> {
    let kept = status.kept.as_deref().unwrap_or_default();
    if !kept.is_empty() {
        next.push(("hearth apply -f FILE".to_owned(), "declare these resources again to recover them"));
    }
    kept.iter().map(|kept| format!("{} {} exists, but its object is missing", kept.kind, kept.name)).collect()
}

fn volumes(status: &RecoveryStatus, next: &mut Vec<(String, &'static str)>) -> Vec<String> {
    let mut lines = Vec::new();
    for LostVolume { name, message, .. } in &status.volumes {
        lines.push(format!("Volume {name}: {}", message.as_deref().unwrap_or_default()));
        let purpose = "confirm that its current directory is the right one";
        next.push((format!("hearth configuration adopt volume/{name}"), purpose));
    }
    lines
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    fn server_lines(status: serde_json::Value) -> Vec<String> {
        super::server_lines(&serde_json::from_value(status).unwrap())
    }

    #[test]
    fn lists_findings_with_next_commands() {
        let status = json!({
            "observeOnly": "This store is an older copy", "lineage": "home", "resourceVersion": "12",
            "orphans": [{"kind": "Container", "orphans": 3, "breaker": "3 of 4 have no object in the store"}],
            "foreign": [{"lineage": "den", "things": (0..7).map(|n| format!("Container c{n}")).collect::<Vec<_>>()}],
            "instances": [
                {"name": "u1", "app": "household/old", "deleted": true, "folders": ["a"]},
                {"name": "u2", "app": "household/photos", "deleted": false, "folders": []},
                {"name": "u3", "deleted": false, "unreadable": "its record is not JSON", "folders": []},
            ],
            "kept": [{"kind": "Container", "name": "household/mine", "uid": "u4"}],
            "volumes": [{"name": "household/rows", "reason": "DataMissing", "message": "The data is gone"}],
            "secrets": [{"name": "household/photos", "key": "pw", "app": "household/photos"}],
        });
        let lines = server_lines(status);
        assert!(lines.len() < 30, "{lines:#?}");
        let screen = lines.join("\n");
        for part in [
            "older copy",
            "home at version 12",
            "3 of 4",
            "7 resources belong to another configuration database (den)",
            "and 2 more",
            "adopt app/household/old",
            "adopt app/household/photos",
            "its record is not JSON",
            "household/mine exists, but its object",
            "adopt volume/household/rows",
            "key pw is missing",
            "configuration accept",
        ] {
            assert!(screen.contains(part), "{part} in\n{screen}");
        }
        let without_findings =
            server_lines(json!({"observeOnly": null, "lineage": "home", "resourceVersion": "12"}));
        assert_eq!(
            without_findings,
            ["Automatic changes are enabled.", "Configuration database home at version 12"]
        );
    }
}
