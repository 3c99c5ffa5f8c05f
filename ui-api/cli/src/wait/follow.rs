//! Follows an update or a rollback to its end. Ready is not enough: an app is Ready again after a failed update.

use std::convert::Infallible;
use std::time::Duration;

use hearth_api::update::Requests;
use hearth_kinds::app::{TrialStatus, UpdatePhase, UpdateStatus, UpdateTrigger};
use hearth_meta::labels::{PULL_REQUESTED_AT, RECONCILE_REQUESTED_AT, TRIAL_REQUESTED_AT};
use hearth_meta::{Reason, Summary, Timestamp};
use serde_json::json;

use super::last_output::read_excerpts;
use super::progress::update_bar;
use super::status_text::{self, status_of};
use super::tree::load_tree;
use crate::client::{ApiObject, Client};
use crate::exit::{Exit, Failure};
use crate::output::Output;
use crate::output::bar::Bar;
use crate::resource::Target;
use crate::wait::{Goal, WaitResult, wait_until};

/// Large images over a home connection, and then a copy of large data.
const TIMEOUT: Duration = Duration::from_secs(3600);
/// A deadline that moves by less than this is not printed again.
const DEADLINE_TOLERANCE: Duration = Duration::from_secs(120);
const OUTPUT_INTERVAL: Duration = Duration::from_secs(1);

/// Whether the requests were carried out, or cannot continue without a user.
pub(crate) fn evaluate(requests: &Requests, app: &ApiObject) -> Option<WaitResult> {
    let (summary, status) = (app.current_summary()?, status_of(app));
    let mut echoed = requests.iter().filter(|(name, _)| *name != RECONCILE_REQUESTED_AT);
    let has_begun = echoed.all(|(name, value)| status.observed_requests.get(name) == Some(value));
    let waits_for_start = |update: &UpdateStatus| {
        update.phase == UpdatePhase::Starting
            && update.trigger != UpdateTrigger::Rollback
            && (summary, status.common.reason) == (Summary::Ready, Some(Reason::Stopped))
    };
    let is_tried =
        |it: &UpdateStatus| requests.contains_key(TRIAL_REQUESTED_AT) && undecided_trial(it).is_some();
    let has_ended =
        status.update.as_ref().is_none_or(|it| it.phase.is_finished() || waits_for_start(it) || is_tried(it));
    match status.common.reason {
        // An update that only the spec asks for may be about to begin.
        _ if requests.is_empty() && summary == Summary::Progressing => None,
        _ if has_begun && has_ended => Some(WaitResult::Reached),
        // The server would try a misspelled tag for ever.
        Some(Reason::ImagePullFailed | Reason::ImageUnsupported) if requests.is_empty() => {
            Some(WaitResult::Unhealthy(summary))
        }
        Some(Reason::Paused | Reason::ObserveOnly) => Some(WaitResult::Unhealthy(summary)),
        Some(
            Reason::InvalidSpec | Reason::DataMissing | Reason::ApprovalRequired | Reason::ImageUnsupported,
        ) if has_begun => Some(WaitResult::Unhealthy(summary)),
        _ => None,
    }
}

pub(crate) fn print_started(target: &Target, out: &Output) {
    out.record(target, "requested");
    out.line(&format!(
        "{target}: requested; follow the progress with `hearth describe {}`",
        status_text::argument(target)
    ));
}

/// `before` is the App before the requests were written.
pub(crate) async fn wait_for_result(
    target: &Target,
    before: &ApiObject,
    requests: Requests,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let pull = requests.get(PULL_REQUESTED_AT).cloned();
    let (goal, mut output) = (Goal::Updated(requests), Vec::new());
    let app = tokio::select! {
        app = show_progress(target, &goal, client, out) => app?,
        never = keep_failing_output(target, client, &mut output) => match never {},
    };
    out.record_fields(target, json!({ "update": new_update(before, &app) }));
    check_not_failed(target, before, &app, client).map_err(|failure| failure.with_details(output))?;
    let Some(update) = new_update(before, &app) else {
        let pulled = status_of(&app).image_update.filter(|it| Some(&it.requested_at) == pull.as_ref());
        if let Some(error) = pulled.and_then(|pulled| pulled.error) {
            return Err(Failure::new(
                Exit::Unhealthy,
                format!("{target} is still using its current images: {error}"),
            ));
        }
        out.record(target, "unchanged");
        out.line(&format!("{target} is already up to date"));
        return Ok(());
    };
    out.record(target, "changed");
    if update.phase.is_finished() {
        out.line(&format!("{target}: {}", status_text::outcome(&update)));
        update.warnings.iter().for_each(|warning| out.note(&format!("warning: {warning}")));
        status_text::next_step(target, &update, client.now())
            .iter()
            .for_each(|it| out.note(&format!("  {it}")));
    } else if let Some(trial) = undecided_trial(&update) {
        print_trial(target, trial, out);
    } else {
        out.line(&format!("{target} is stopped; the update finishes when you start it"));
    }
    Ok(())
}

fn undecided_trial(update: &UpdateStatus) -> Option<&TrialStatus> {
    update.trial.as_ref().filter(|trial| trial.awaits_decision_since.is_some())
}

fn print_trial(target: &Target, trial: &TrialStatus, out: &Output) {
    let result = trial.message.as_deref().unwrap_or("the new version works on a copy of the app's data");
    out.line(&format!("{target}: {result}"));
    if let Some(url) = &trial.url {
        out.line(&format!("Open the copy at {url}; changes that you make there are discarded"));
    }
    let name = status_text::argument(target);
    out.note(&format!(
        "  install the update with `hearth upgrade {name} --accept` within 24 hours, or cancel it with `hearth rollback {name}`"
    ));
}

/// The containers of a failed version are removed, and their logs with them.
async fn keep_failing_output(target: &Target, client: &Client, output: &mut Vec<String>) -> Infallible {
    loop {
        tokio::time::sleep(OUTPUT_INTERVAL).await;
        // The wait itself reports errors.
        if let Ok(Some(app)) = client.find(target).await
            && status_of(&app).update.is_some_and(|it| it.phase == UpdatePhase::Starting)
            && let Ok(tree) = load_tree(client, app).await
        {
            let mut lines = Vec::new();
            for object in tree.objects() {
                for excerpt in read_excerpts(object, client).await.into_iter().filter(|it| it.is_readable) {
                    lines.push(format!("{}:", excerpt.title));
                    lines.extend(excerpt.lines.iter().map(|line| format!("  {line}")));
                }
            }
            if !lines.is_empty() {
                *output = lines;
            }
        }
    }
}

/// Returns the App once it has reached the goal.
async fn show_progress(
    target: &Target,
    goal: &Goal,
    client: &Client,
    out: &Output,
) -> Result<ApiObject, Failure> {
    let (mut app, mut shown, bar) = (ApiObject::default(), String::new(), Bar::new(out));
    let mut shown_deadline = None;
    let show = |object: Option<&ApiObject>| {
        app = object.cloned().unwrap_or_default();
        let step = Some(step_of(&app)).filter(|step| !step.is_empty() && *step != shown);
        if let Some(step) = step {
            bar.note(&format!("{target}: {step}"));
            shown = step;
        }
        if let Some(deadline) = new_deadline(&app, &mut shown_deadline, client.now()) {
            bar.note(&format!("  {deadline}"));
        }
        update_bar(&bar, std::slice::from_ref(&app));
    };
    let result = wait_until(client, target, goal, client.wait_timeout(TIMEOUT), show).await;
    bar.clear();
    let (exit, state) = match result? {
        WaitResult::Reached => return Ok(app),
        WaitResult::Deleted => return Err(Failure::new(Exit::NotFound, format!("{target} was deleted"))),
        WaitResult::Unhealthy(_) => (Exit::Unhealthy, "cannot continue"),
        WaitResult::TimedOut => (Exit::TimedOut, "has not finished yet"),
    };
    let message = format!("{target} {state}: {}", app.message());
    let hint =
        format!("the server will continue when it can; see `hearth why {}`", status_text::argument(target));
    Err(Failure::new(exit, message).hint(hint))
}

/// Describes the update's deadline if it differs from the one that was `shown`, and records it there.
fn new_deadline(app: &ApiObject, shown: &mut Option<Timestamp>, now: Timestamp) -> Option<String> {
    let update = status_of(app).update?;
    let deadline = update.deadline.as_ref()?.0;
    if shown.is_some_and(|shown| shown.duration_since(deadline).unsigned_abs() < DEADLINE_TOLERANCE) {
        return None;
    }
    *shown = Some(deadline);
    status_text::deadline(&update, now)
}

/// Empty if no update is in progress.
fn step_of(app: &ApiObject) -> String {
    let status = status_of(app);
    match (status.update.filter(|update| !update.phase.is_finished()), status.common.reason) {
        _ if app.current_summary().is_none() => String::new(),
        (None, _) | (_, Some(Reason::Stopped)) => String::new(),
        (_, Some(Reason::ImagePullFailed | Reason::BackendUnavailable | Reason::DiskFull)) => {
            format!("waiting: {}", app.message())
        }
        (Some(update), _) => status_text::activity(update.phase).to_owned(),
    }
}

/// The update in the status, unless it had ended before. A request that finds nothing new leaves the last one there.
fn new_update(before: &ApiObject, after: &ApiObject) -> Option<UpdateStatus> {
    // These fields still change after the end.
    let identity = |update: UpdateStatus| UpdateStatus {
        undo_until: None,
        held: false,
        held_images: Vec::new(),
        failures: 0,
        ..update
    };
    let known = status_of(before).update.filter(|update| update.phase.is_finished());
    let is_new = |update: &UpdateStatus| {
        known.is_none_or(|known| {
            known.failures < update.failures || identity(known) != identity(update.clone())
        })
    };
    status_of(after).update.filter(is_new)
}

/// Fails if an update was refused or rolled back between two states of an App.
pub(crate) fn check_not_failed(
    target: &Target,
    before: &ApiObject,
    after: &ApiObject,
    client: &Client,
) -> Result<(), Failure> {
    let has_failed =
        |update: &UpdateStatus| matches!(update.phase, UpdatePhase::RolledBack | UpdatePhase::Aborted);
    let Some(update) = new_update(before, after).filter(has_failed) else { return Ok(()) };
    let (outcome, cause) = (status_text::outcome(&update), update.message.as_deref().unwrap_or_default());
    let hint = status_text::next_step(target, &update, client.now()).unwrap_or_default();
    Err(Failure::new(Exit::Unhealthy, format!("{target}: {outcome}. {cause}")).hint(hint))
}

/// Fails if a change between two states of an App has to wait for the version that is on hold.
pub(crate) fn check_not_waiting(
    target: &Target,
    before: &ApiObject,
    after: &ApiObject,
) -> Result<(), Failure> {
    let known = status_of(before).held_version;
    let waiting = status_of(after).held_version.and_then(|held| held.describe_waiting(known.as_ref()));
    let Some(waiting) = waiting else { return Ok(()) };
    let hint = format!("install that version with `hearth upgrade {}`", status_text::argument(target));
    Err(Failure::new(Exit::Unhealthy, format!("{target}: {waiting}")).hint(hint))
}
