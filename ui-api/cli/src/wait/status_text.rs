//! Words for what the status of an App says about its updates.

use hearth_kinds::app::{UpdatePhase, UpdatePolicy, UpdateStatus, UpdateTrigger};
use hearth_kinds::{App, AppStatus, HOUSEHOLD};
use hearth_meta::Timestamp;
use hearth_meta::duration;

use crate::client::{ApiObject, as_kind, parse_known};
use crate::resource::Target;

pub(crate) fn status_of(app: &ApiObject) -> AppStatus {
    parse_known(app.status())
}

/// Until then, a new image is an ordinary edit.
pub(crate) fn has_run(app: &ApiObject) -> bool {
    status_of(app).revision.is_some()
}

/// The app in a suggested command.
pub(crate) fn argument(target: &Target) -> String {
    format!("{target}{}", target.namespace_flag(HOUSEHOLD))
}

pub(crate) fn policy(app: &ApiObject) -> String {
    let updates = as_kind::<App>(app).and_then(|app| app.spec.updates).unwrap_or_default();
    let days = updates.minimum_age().as_hours() / 24;
    let age = if days == 0 { String::new() } else { format!(", minimum age {days}d") };
    let window = updates.window.unwrap_or_default();
    match updates.policy {
        UpdatePolicy::Manual => "Manual".into(),
        UpdatePolicy::Auto => format!("Auto, {}-{}{age}", window.start, window.end),
    }
}

pub(crate) fn available(status: &AppStatus) -> Option<String> {
    let available = status.available.as_ref()?;
    let services: Vec<&str> = available.images.iter().map(|image| image.service.as_str()).collect();
    Some(match &available.version {
        Some(version) if available.new_permissions.is_empty() => format!("version {version}"),
        Some(version) => format!("version {version} with new permissions"),
        None => format!("new build of {}", services.join(", ")),
    })
}

/// When the next automatic update starts, such as `in 2d3h`.
pub(crate) fn next_automatic(status: &AppStatus, now: Timestamp) -> Option<String> {
    let seconds = status.available.as_ref()?.install_at.as_ref()?.0.duration_since(now).as_secs();
    Some(if seconds > 0 { format!("in {}", duration::format(seconds)) } else { "due now".into() })
}

pub(crate) fn held(status: &AppStatus) -> Option<String> {
    status.update.as_ref().filter(|update| update.held).map(|_| "on hold".into())
}

pub(crate) fn activity(phase: UpdatePhase) -> &'static str {
    match phase {
        UpdatePhase::Pulling => "pulling images",
        UpdatePhase::Trying => "testing the new version on a copy",
        UpdatePhase::Checking => "checking databases and disk space",
        UpdatePhase::Stopping => "stopping",
        UpdatePhase::Snapshotting => "taking a snapshot",
        UpdatePhase::Migrating => "migrating the database",
        UpdatePhase::Starting => "starting and checking health",
        UpdatePhase::Restoring => "restoring the previous version and data",
        UpdatePhase::Succeeded | UpdatePhase::RolledBack | UpdatePhase::Aborted => "finished",
    }
}

/// When Hearth gives up on a version that is starting.
pub(crate) fn deadline(update: &UpdateStatus, now: Timestamp) -> Option<String> {
    let left = duration::format(update.deadline.as_ref()?.0.duration_since(now).as_secs());
    Some(format!("Hearth rolls back if the app isn't ready within {left}"))
}

/// Whether a rollback has only declined the version that was held back or being installed.
fn is_skip(update: &UpdateStatus) -> bool {
    update.to_revision.as_ref() == Some(&update.from_revision) && update.snapshot.is_none()
}

pub(crate) fn outcome(update: &UpdateStatus) -> String {
    let version = update.to_version.as_ref().filter(|_| update.to_version != update.from_version);
    let to = version.map(|version| format!(" to version {version}")).unwrap_or_default();
    let change = match update.trigger {
        UpdateTrigger::Manual => "update",
        UpdateTrigger::Auto => "automatic update",
        UpdateTrigger::Rollback => "rollback",
    };
    let away = update.downtime_seconds.map(|seconds| format!(" (downtime: {})", duration::format(seconds)));
    let away = away.unwrap_or_default();
    match update.phase {
        UpdatePhase::Succeeded if update.trigger == UpdateTrigger::Rollback && is_skip(update) => {
            "skipped the new version".into()
        }
        UpdatePhase::Succeeded => format!("{change}{to} succeeded{away}"),
        UpdatePhase::RolledBack => format!("{change}{to} failed and was rolled back{away}"),
        UpdatePhase::Aborted => format!("{change}{to} was not started"),
        phase => format!("{change}{to} in progress: {}", activity(phase)),
    }
}

pub(crate) fn dated_outcome(update: &UpdateStatus, now: Timestamp) -> String {
    match &update.finished_at {
        Some(time) => {
            format!("{} ago: {}", duration::format(now.duration_since(time.0).as_secs()), outcome(update))
        }
        None => outcome(update),
    }
}

/// What a user can do after an update or a rollback.
pub(crate) fn next_step(target: &Target, update: &UpdateStatus, now: Timestamp) -> Option<String> {
    let [upgrade, rollback] =
        ["upgrade", "rollback"].map(|verb| format!("hearth {verb} {}", argument(target)));
    let skip = format!("or skip this version with `{rollback}`");
    let left =
        update.undo_until.as_ref().map(|until| duration::format(until.0.duration_since(now).as_secs()));
    let is_rollback = update.trigger == UpdateTrigger::Rollback;
    Some(match (update.phase, left) {
        (UpdatePhase::Succeeded, Some(left)) if is_rollback => {
            format!("restore the replaced version and data with `{rollback}` within {left}")
        }
        (UpdatePhase::Succeeded, Some(left)) => format!("undo it with `{rollback}` within {left}"),
        _ if is_rollback && update.held => format!("install the version that is on hold with `{upgrade}`"),
        (UpdatePhase::Succeeded, None) if update.snapshot.is_none() && !is_skip(update) => {
            format!("undo it with `{rollback}`")
        }
        (phase, _) if !phase.is_finished() && !is_rollback => format!("cancel it with `{rollback}`"),
        _ if !update.held => return None,
        _ if update.hazards.is_empty() => format!("try again with `{upgrade}`, {skip}"),
        _ if update.hazards.iter().all(|hazard| hazard.can_migrate) => {
            format!("migrate the database with `{upgrade} --migrate`, {skip}")
        }
        _ => format!("change the Compose file, {skip}"),
    })
}

/// The advice for an app whose spec has returned to the version from before an update.
pub(crate) fn rollback_to_declared(target: &Target, status: &AppStatus) -> Option<String> {
    let held = status.held_version.as_ref()?;
    let (declared, snapshot) = (&held.declared, held.rollback_to.as_ref()?);
    let rollback = format!("hearth rollback {} --to {snapshot}", argument(target));
    Some(format!("run {declared} with its data from before the update: `{rollback}`"))
}

/// What `hearth status` says about the updates of an app.
pub(crate) fn news(target: &Target, app: &ApiObject) -> Option<String> {
    let (status, name) = (status_of(app), argument(target));
    let failed = status.update.as_ref().filter(|it| it.held && it.trigger != UpdateTrigger::Rollback);
    let failed = failed.map(|update| format!("{target}: {}; see `hearth why {name}`", outcome(update)));
    let waiting = status.held_version.as_ref().and_then(|held| held.describe_waiting(None));
    let waiting =
        waiting.map(|_| format!("{target}: changes wait for the version on hold; see `hearth why {name}`"));
    failed.or(waiting).or_else(|| {
        Some(format!("{target}: {} is available; see `hearth upgrade {name}`", available(&status)?))
    })
}

/// The section of `hearth describe` and `hearth why`; empty for other kinds.
pub(crate) fn details(target: &Target, app: &ApiObject, now: Timestamp) -> Vec<String> {
    if target.kind.kind != "App" {
        return Vec::new();
    }
    let status = status_of(app);
    let (update, found) = (status.update.as_ref(), status.available.as_ref());
    let data = Vec::from_iter(status.data.iter().map(|data| format!("{} ({:?})", data.path, data.class)));
    let install = |text| format!("{text}; see `hearth upgrade {}`", argument(target));
    let rows = [
        ("Policy", Some(policy(app))),
        ("Data", (!data.is_empty()).then(|| data.join(", "))),
        ("Available", available(&status).map(install)),
        ("Auto-update", next_automatic(&status, now)),
        ("Action needed", found.and_then(|found| found.message.clone()).map(String::from)),
        ("Check failed", status.update_check.clone().and_then(|check| check.error).map(String::from)),
        ("Last update", update.map(|update| dated_outcome(update, now))),
        ("Deadline", update.and_then(|update| deadline(update, now))),
        ("Cause", update.and_then(|update| update.message.clone()).map(String::from)),
        (
            "Warning",
            update
                .filter(|update| !update.warnings.is_empty())
                .map(|update| Vec::from_iter(update.warnings.iter().map(ToString::to_string)).join(". ")),
        ),
        (
            "Logs",
            update
                .filter(|update| !update.saved_logs.is_empty())
                .map(|_| format!("`hearth logs {} --failed-update`", argument(target))),
        ),
        ("Failures", update.filter(|update| update.failures > 1).map(|update| update.failures.to_string())),
        ("Next step", rollback_to_declared(target, &status).or_else(|| next_step(target, update?, now))),
    ];
    rows.into_iter().filter_map(|(name, value)| Some(format!("{name:<15}{}", value?))).collect()
}

#[cfg(test)]
mod tests {
    use hearth_kinds::AppStatus;
    use hearth_kinds::app::UpdateStatus;
    use serde_json::{from_value, json};

    use super::{deadline, next_automatic};

    #[test]
    fn next_automatic_update_is_shown_as_time_left() {
        let status = json!({ "available": { "installAt": "2026-03-05T03:00:00Z" } });
        let status: AppStatus = from_value(status).unwrap();
        let at = |now: &str| next_automatic(&status, now.parse().unwrap());
        assert_eq!(at("2026-03-03T00:00:00Z").as_deref(), Some("in 2d3h"));
        assert_eq!(at("2026-03-05T03:10:00Z").as_deref(), Some("due now"));
        assert_eq!(next_automatic(&AppStatus::default(), "2026-03-03T00:00:00Z".parse().unwrap()), None);
    }

    #[test]
    fn deadline_is_shown_as_time_left() {
        let update = json!({
            "phase": "Starting", "trigger": "Manual", "fromRevision": "notes-1",
            "startedAt": "2026-03-05T03:00:00Z", "deadline": "2026-03-05T03:10:00Z",
        });
        let update: UpdateStatus = from_value(update).unwrap();
        let now = "2026-03-05T03:05:30Z".parse().unwrap();
        let expected = "Hearth rolls back if the app isn't ready within 4m30s";
        assert_eq!(deadline(&update, now).as_deref(), Some(expected));
        assert_eq!(deadline(&UpdateStatus { deadline: None, ..update }, now), None);
    }
}
