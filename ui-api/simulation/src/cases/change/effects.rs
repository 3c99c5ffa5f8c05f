//! Compares the simulated server before and after a change: its objects, its apps' versions and its containers.

use std::collections::BTreeSet;

use hearth_engine::{Key, Object};
use hearth_kinds::App;
use hearth_kinds::app::{UpdatePhase, UpdateStatus};
use hearth_meta::Reason;
use serde_json::Value;

use super::{Effect, Finding, Transition};
use crate::cases::installed::describe_status;

pub(super) fn find(transition: &Transition<'_>) -> Vec<Finding> {
    let Transition { base, head, before, after, .. } = transition;
    let mut findings = Vec::new();
    for item in head.items() {
        let (key, new) = (&item.object.key, &item.manifest.value);
        let old_key = transition.key_before(key);
        let old = base.find(old_key);
        match old {
            _ if old_key != key => {
                let message = format!("is renamed from {}, and restarts with its data", old_key.name);
                findings.push(Finding::new(Effect::Recreated, key, message));
            }
            None if after.objects.contains_key(key) && !before.objects.contains_key(key) => {
                findings.push(Finding::new(Effect::Created, key, "is created"));
            }
            Some(old) if old != new => {
                findings.push(Finding::new(Effect::Changed, key, changed_fields(old, new)))
            }
            _ => {}
        }
        findings.extend(app_update(transition, key));
        findings.extend(data_move(transition, key));
        // A problem of the base is not the fault of this change.
        let is_new_problem = old != Some(new) || !before.unready.contains_key(key);
        if let Some(why) = after.unready.get(key).filter(|_| is_new_problem) {
            let status = after.objects.get(key).map_or(&Value::Null, |object| object.status());
            let is_refused = old.is_some() && status["reason"] == Reason::InvalidSpec.as_str();
            findings.push(match status["message"].as_str().filter(|_| is_refused) {
                Some(cause) => Finding::new(Effect::Refused, key, format!("is not changed: {cause}")),
                None => Finding::new(Effect::NotReady, key, why.clone()),
            });
        }
    }
    let removed = base
        .items()
        .map(|item| &item.object.key)
        .filter(|key| head.find(transition.key_after(key)).is_none());
    findings.extend(removed.filter_map(|key| deletion(transition, key)));
    let containers: BTreeSet<&Key> =
        before.objects.keys().chain(after.objects.keys()).filter(|key| key.kind == "Container").collect();
    findings.extend(containers.into_iter().filter_map(|key| container_effect(transition, key)));
    findings
}

/// Names the fields but never their values, which may be secret.
fn changed_fields(old: &Value, new: &Value) -> String {
    let differing = |old: &Value, new: &Value| -> BTreeSet<String> {
        let names = [old, new].into_iter().filter_map(Value::as_object).flat_map(|fields| fields.keys());
        names.filter(|name| old[name.as_str()] != new[name.as_str()]).cloned().collect()
    };
    let outside_spec = differing(old, new).into_iter().filter(|name| name != "spec");
    let in_spec = differing(&old["spec"], &new["spec"]).into_iter().map(|name| format!("spec.{name}"));
    format!("is changed: {}", outside_spec.chain(in_spec).collect::<Vec<_>>().join(", "))
}

fn deletion(transition: &Transition<'_>, key: &Key) -> Option<Finding> {
    if transition.held.contains(key) {
        let message =
            "is deleted only after an admin confirms it, because the commit deletes many objects at once";
        return Some(Finding::new(Effect::NeedsConfirmation, key, message));
    }
    let uid = transition.before.objects.get(key)?.uid();
    match transition.after.objects.get(key).filter(|object| object.uid() == uid) {
        None => Some(Finding::new(Effect::Deleted, key, "is deleted")),
        Some(object) if object.is_terminating() => {
            Some(Finding::new(Effect::NotReady, key, describe_status(object.status())))
        }
        Some(_) => Some(Finding::new(Effect::Changed, key, "is no longer declared, but the server keeps it")),
    }
}

fn data_move(transition: &Transition<'_>, key: &Key) -> Option<Finding> {
    let (old, new) = (transition.before.objects.get(key)?, transition.after.objects.get(key)?);
    let description = hearth_kinds::placement::describe_move(&old.to_value(), &new.to_value())?;
    Some(Finding::new(Effect::Changed, key, format!("is relocated: {description}")))
}

/// The result of an app's update.
fn app_update(transition: &Transition<'_>, key: &Key) -> Option<Finding> {
    let [old, new] =
        [(&transition.before, transition.key_before(key)), (&transition.after, key)].map(|(state, key)| {
            let app = state.objects.get(key).filter(|object| object.is::<App>());
            app.and_then(|app| app.status_of::<App>().cloned()).unwrap_or_default()
        });
    let is_new =
        |update: &&UpdateStatus| old.update.as_ref().is_none_or(|old| old.started_at != update.started_at);
    let update = new.update.as_ref().filter(is_new)?;
    Some(update_result(key, update, transition.reverted.contains(key)))
}

fn update_result(key: &Key, update: &UpdateStatus, is_reverted: bool) -> Finding {
    let versions = match (&update.from_version, &update.to_version) {
        (Some(from), Some(to)) if from != to => format!(" from {from} to {to}"),
        _ => String::new(),
    };
    let cause = update.message.as_ref().map(ToString::to_string).unwrap_or_default();
    let (effect, message) = match update.phase {
        UpdatePhase::Aborted if is_reverted && update.hazards.is_empty() => (
            Effect::Refused,
            format!("is not updated{versions} if the server has run that version before: {cause}"),
        ),
        UpdatePhase::Aborted => (Effect::Refused, format!("is not updated{versions}: {cause}")),
        UpdatePhase::RolledBack => {
            (Effect::Refused, format!("fails to update{versions} and is rolled back: {cause}"))
        }
        UpdatePhase::Succeeded if update.snapshot.is_some() => {
            (Effect::Updated, format!("is updated{versions}, after a snapshot of its data"))
        }
        UpdatePhase::Succeeded => (Effect::Updated, format!("is updated{versions}")),
        _ => (Effect::Updated, format!("is updated{versions} once it runs")),
    };
    Finding::new(effect, key, message)
}

fn container_effect(transition: &Transition<'_>, key: &Key) -> Option<Finding> {
    let Transition { before, after, .. } = transition;
    let (effect, message) = match (before.objects.get(key), after.objects.get(key)) {
        (Some(old), Some(new)) => run_effect(old, new)?,
        // The containers of a new or deleted app need no line of their own.
        (Some(old), None) if has_owner_in(old, after) => (Effect::Deleted, "is deleted"),
        (None, Some(new)) if has_owner_in(new, before) => (Effect::Created, "is created"),
        _ => return None,
    };
    Some(Finding::new(effect, key, message))
}

/// A renamed app has its own line, so it doesn't count.
fn has_owner_in(container: &Object, state: &super::State) -> bool {
    let is_named = |owner: &Object| {
        container.metadata.owner_references.iter().flatten().any(|it| it.name == owner.name())
    };
    container.owners().any(|uid| state.objects.values().any(|object| object.uid() == uid && is_named(object)))
}

fn run_effect(old: &Object, new: &Object) -> Option<(Effect, &'static str)> {
    let differs = |field: &str| old.status()[field] != new.status()[field];
    let [was_running, is_running] = [old, new].map(|container| container.status()["state"] == "running");
    // Replicas have no single container ID.
    let has_new_replicas = new.status()["replicas"].is_array() && old.spec() != new.spec();
    match (was_running, is_running) {
        (true, false) => Some((Effect::Stopped, "is stopped")),
        (false, true) => Some((Effect::Started, "is started")),
        _ if differs("containerId") || has_new_replicas => Some((Effect::Recreated, "is recreated")),
        (true, true) if differs("startedAt") => Some((Effect::Restarted, "is restarted")),
        _ => None,
    }
}
