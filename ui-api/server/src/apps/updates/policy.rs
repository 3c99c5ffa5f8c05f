//! Pure decisions of the policy `Auto`: whether, when and how an app is updated without a user.

use hearth_kinds::App;
use hearth_kinds::app::{AvailableUpdate, UpdatePhase, UpdatePolicy, UpdateTrigger, UpdateWindow};
use hearth_kinds::policy::Power;
use hearth_meta::labels::{AUTOMATIC_REQUEST_PREFIX, PULL_REQUESTED_AT};
use hearth_meta::{SignedDuration, Summary, Text, Time, Timestamp, text};
use k8s_openapi::jiff::Zoned;
use k8s_openapi::jiff::civil::Date;
use kube::ResourceExt;

use super::baseline::{Baseline, held_update, last_update};

#[cfg(test)]
mod tests;

const MAX_FAILURES: i32 = 3;
/// How long other apps wait for a download. A misspelled image must not stop the updates of all apps.
const PULL_PATIENCE: SignedDuration = SignedDuration::from_mins(30);
/// The same for the later phases, such as those of an app that was paused midway.
const UPDATE_PATIENCE: SignedDuration = SignedDuration::from_hours(12);
const MINUTES_PER_DAY: i64 = 24 * 60;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    InstallPackage,
    /// Pulls the tags of the current spec again.
    Pull,
    /// Tries the version that has failed again.
    Retry,
}

/// What to request in the next window.
///
/// # Errors
/// Why only a user can continue.
pub(super) fn decide(
    app: &App,
    baseline: &Baseline,
    found: &AvailableUpdate,
) -> Result<Option<Action>, Text> {
    if found.needs_confirmation {
        // A new build replaces the containers too, which may be exactly what the user has to prepare for.
        return Ok(None);
    }
    if found.version.is_some() && found.message.is_none() {
        return Ok(Some(Action::InstallPackage));
    }
    // While a new package waits for a user, the installed one still gets new builds of its images.
    let Some(held) = held_update(app) else { return Ok((!found.images.is_empty()).then_some(Action::Pull)) };
    if baseline.is_held_replaced_by(&found.images) {
        Ok(Some(Action::Pull))
    } else if held.trigger == UpdateTrigger::Rollback || held.failures == 0 {
        // A version that is held back without having failed was undone.
        Err(text!(IncludesUndoneVersion, "This update includes a version that was rolled back."))
    } else if !held.hazards.is_empty() {
        Err(text!(
            IncludesDatabaseChange,
            "This update includes a database change that needs your confirmation."
        ))
    } else if held.failures >= MAX_FAILURES {
        Err(text!(IncludesFailedVersion, "This update includes a version that has failed three times."))
    } else {
        Ok(Some(Action::Retry))
    }
}

/// Whether the app's window is open and no update was tried in it yet. Only an app that works is updated, because
/// otherwise nothing shows whether the new version does.
pub(super) fn is_due(app: &App, now: &Zoned) -> bool {
    let (Some(updates), Some(status)) = (&app.spec.updates, &app.status) else { return false };
    let is_working = app.spec.state == Power::Running
        && status.common.observed_generation == app.metadata.generation
        && status.common.summary == Some(Summary::Ready);
    let window = updates.window.clone().unwrap_or_default();
    updates.policy == UpdatePolicy::Auto && is_working && unused_opening_day(app, &window, now).is_some()
}

/// The day on which the window opened; `None` if it is closed at that time, or an update was already tried in it.
fn unused_opening_day(app: &App, window: &UpdateWindow, time: &Zoned) -> Option<Date> {
    let night = |attempt: Timestamp| opening_day(window, &attempt.to_zoned(time.time_zone().clone()));
    let attempts = [last_request(app), last_update(app).map(|update| update.started_at.0)];
    opening_day(window, time).filter(|day| attempts.into_iter().all(|it| it.and_then(night) != Some(*day)))
}

/// The start of the first window in which the app can be updated from `earliest` on. That window may be open already.
pub(super) fn next_window(app: &App, earliest: &Zoned) -> Option<Timestamp> {
    let window = app.spec.updates.as_ref()?.window.clone().unwrap_or_default();
    let day = unused_opening_day(app, &window, earliest).or_else(|| next_opening_day(&window, earliest))?;
    opening(&window, day, earliest)
}

/// The day on which the window opened; `None` if it is closed at that time.
pub(crate) fn opening_day(window: &UpdateWindow, time: &Zoned) -> Option<Date> {
    let (start, end) = window.minutes()?;
    let minute = i64::from(time.hour()) * 60 + i64::from(time.minute());
    let since_start = |minute: i64| (minute - i64::from(start)).rem_euclid(MINUTES_PER_DAY);
    let day = if minute < i64::from(start) { time.date().yesterday().ok()? } else { time.date() };
    (since_start(minute) < since_start(end.into())).then_some(day)
}

/// The day on which the window opens next.
pub(crate) fn next_opening_day(window: &UpdateWindow, after: &Zoned) -> Option<Date> {
    let today = after.date();
    if opening(window, today, after)? > after.timestamp() { Some(today) } else { today.tomorrow().ok() }
}

/// When the window opens on this day, in the time zone of `local`.
pub(crate) fn opening(window: &UpdateWindow, day: Date, local: &Zoned) -> Option<Timestamp> {
    let (start, _) = window.minutes()?;
    let time = day.at(i8::try_from(start / 60).ok()?, i8::try_from(start % 60).ok()?, 0, 0);
    local.time_zone().to_timestamp(time).ok()
}

/// Whether other apps have to wait for an update of this one.
pub(crate) fn is_busy(app: &App, now: Timestamp) -> bool {
    let is_within = |patience, since| now.duration_since(since).abs() < patience;
    if let Some(update) = last_update(app).filter(|update| !update.phase.is_finished()) {
        let patience = if update.phase == UpdatePhase::Pulling { PULL_PATIENCE } else { UPDATE_PATIENCE };
        // The update of a stopped app rests until a user starts it.
        let is_resting = app.spec.state != Power::Running && update.phase == UpdatePhase::Starting;
        let awaits_decision =
            update.trial.as_ref().is_some_and(|trial| trial.awaits_decision_since.is_some());
        return !is_resting && !awaits_decision && is_within(patience, update.started_at.0);
    }
    let answered = app.status.as_ref().and_then(|status| status.observed_requests.get(PULL_REQUESTED_AT));
    answered != app.annotations().get(PULL_REQUESTED_AT)
        && last_request(app).is_some_and(|at| is_within(PULL_PATIENCE, at))
}

/// When the policy last requested an update of the app.
pub(super) fn last_request(app: &App) -> Option<Timestamp> {
    app.annotations().get(PULL_REQUESTED_AT)?.strip_prefix(AUTOMATIC_REQUEST_PREFIX)?.parse().ok()
}

/// Since when the app has been outdated. Further releases do not restart that time, and neither does a new build that is
/// installed while a new version waits.
pub(super) fn waiting_since(
    app: &App,
    known: Option<&AvailableUpdate>,
    found: &AvailableUpdate,
    now: Timestamp,
) -> Time {
    let succeeded = last_update(app).filter(|update| update.phase == UpdatePhase::Succeeded);
    let updated_at = succeeded.and_then(|update| update.finished_at.as_ref()).map(|time| time.0);
    let since = known.and_then(|known| {
        let since = known.since.as_ref()?.0;
        let is_same_version = known.version.is_some() && known.version == found.version;
        (since <= now && (is_same_version || updated_at.is_none_or(|at| at <= since))).then_some(since)
    });
    // The stored form has no fractions of a second.
    Time(since.unwrap_or_else(|| Timestamp::from_second(now.as_second()).unwrap_or(now)))
}
