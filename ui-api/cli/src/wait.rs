//! Watches objects until they reach a state or fail, and shows their progress meanwhile.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_api::update::Requests;
use hearth_meta::labels::RESTART_REQUESTED_AT;
use hearth_meta::{Reason, ReasonClass, Summary};
use hearth_patience::Stopwatch;
use progress::ProgressDisplay;
use status_text::status_of;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::client::{ApiObject, Client, ClientError, JSON, resource_version};
use super::exit::{Exit, Failure, Outcome};
use super::output::Output;
use super::resource::Target;

pub(crate) mod follow;
pub(crate) mod last_output;
pub(crate) mod progress;
pub(crate) mod status_text;
pub(crate) mod tree;

pub(super) const DEFAULT_TIMEOUT: Duration = Duration::from_secs(120);

const RECONNECT_DELAY: Duration = Duration::from_millis(500);

/// An object that had failed before the wait began may recover within this time.
const GRACE_PERIOD: Duration = Duration::from_secs(2);

/// The state to wait for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Goal {
    Summary(Summary),
    Deleted,
    /// The type and status of a condition.
    Condition(String, String),
    /// The result of this request to look for a new version of an app. Not a value of `--for`.
    Checked(String),
    /// The end of the update or rollback that these requests start. Not a value of `--for`.
    Updated(Requests),
    /// The end of this run of a schedule. Not a value of `--for`.
    Ran {
        schedule: String,
        number: i64,
    },
}

/// Why the wait for an object ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum WaitResult {
    Reached,
    /// It was deleted, which was not the goal.
    Deleted,
    /// It failed or needs a decision, so it will not reach the goal by itself.
    Unhealthy(Summary),
    TimedOut,
}

impl Goal {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        if let Some(condition) = text.strip_prefix("condition=") {
            let (name, status) = condition.split_once('=').unwrap_or((condition, "True"));
            return Ok(Self::Condition(name.to_owned(), status.to_owned()));
        }
        if text.eq_ignore_ascii_case("deleted") || text.eq_ignore_ascii_case("delete") {
            return Ok(Self::Deleted);
        }
        let summary = Summary::ALL.into_iter().find(|summary| summary.as_str().eq_ignore_ascii_case(text));
        let names = || Summary::ALL.map(Summary::as_str).join(", ");
        summary
            .map(Self::Summary)
            .ok_or_else(|| format!("expected deleted, condition=NAME, or one of {}", names()))
    }

    /// Whether the current state of the object ends the wait.
    pub(super) fn evaluate(&self, object: Option<&ApiObject>) -> Option<WaitResult> {
        let Some(object) = object else {
            return Some(if *self == Self::Deleted { WaitResult::Reached } else { WaitResult::Deleted });
        };
        let reached = match self {
            // Only the deletion itself ends this wait; the status may be from before it was requested.
            Self::Deleted => return None,
            // An app that fails may need exactly this update, so its summary does not end these two.
            Self::Checked(request) => {
                let checked = status_of(object).update_check.and_then(|check| check.requested_at);
                return (checked.as_ref() == Some(request)).then_some(WaitResult::Reached);
            }
            Self::Ran { schedule, number } => {
                let status = status_of(object).schedules.into_iter().find(|it| it.name == *schedule);
                let is_running = status.as_ref().is_some_and(|it| it.container.is_some());
                if status.and_then(|it| it.last_run).is_some_and(|run| run.number >= *number) {
                    return Some(WaitResult::Reached);
                }
                let stuck = [Summary::Failed, Summary::NeedsYou, Summary::Paused];
                return object
                    .current_summary()
                    .filter(|it| !is_running && stuck.contains(it))
                    .map(WaitResult::Unhealthy);
            }
            Self::Updated(requests) => return follow::evaluate(requests, object),
            // A request changes no generation, so the summary may be from before it.
            Self::Summary(Summary::Ready) if awaits_restart(object) => return None,
            Self::Summary(goal) => object.current_summary() == Some(*goal),
            Self::Condition(name, status) => object
                .common()
                .conditions
                .iter()
                .any(|condition| condition.type_ == *name && condition.status == *status),
        };
        let summary = object.current_summary()?;
        match summary {
            _ if reached => Some(WaitResult::Reached),
            Summary::Failed | Summary::NeedsYou => Some(WaitResult::Unhealthy(summary)),
            _ if *self == Self::Summary(Summary::Ready) && needs_user(object, summary) => {
                Some(WaitResult::Unhealthy(summary))
            }
            _ => None,
        }
    }
}

/// Whether an object that hasn't failed still can't become Ready by itself. For example, an app whose change was refused
/// keeps running its last version, and so is only Degraded.
fn needs_user(object: &ApiObject, summary: Summary) -> bool {
    let status = status_of(object);
    let awaits_decision = status.update.and_then(|update| update.trial?.awaits_decision_since).is_some();
    let is_blocked = object.common().reason.is_some_and(|reason| match reason.class() {
        // A mirror is degraded while it is being rebuilt.
        ReasonClass::NeedsInput => reason != Reason::MirrorDegraded,
        // The server would retry a misspelled tag forever.
        class => class == ReasonClass::Permanent || reason == Reason::ImagePullFailed,
    });
    summary == Summary::Paused || summary == Summary::Degraded && is_blocked || awaits_decision
}

/// Whether the services of an app have yet to stop for a restart.
fn awaits_restart(object: &ApiObject) -> bool {
    let request = object.annotation(RESTART_REQUESTED_AT);
    object.kind == "App" && request.is_some() && request != status_of(object).restarted_for.as_deref()
}

/// Measures a wait. It stands still while this machine is overloaded, unless `--timeout` has set the time.
pub(super) fn start_stopwatch(client: &Client) -> Stopwatch {
    if client.has_wait_timeout() { Stopwatch::start_exact() } else { Stopwatch::start() }
}

/// Runs a future for the time of `--timeout`, or else for `default` on such a stopwatch. Returns `None` if it takes longer.
pub(super) fn timeout<T, F: Future<Output = T>>(
    client: &Client,
    default: Duration,
    work: F,
) -> impl Future<Output = Option<T>> + use<T, F> {
    start_stopwatch(client).timeout(client.wait_timeout(default), work)
}

/// Watches an object until it reaches the goal, fails or the time is over. Without `--timeout`, the time begins again
/// whenever its status shows new progress. `on_change` gets every state on the way.
pub(super) async fn wait_until(
    client: &Client,
    target: &Target,
    goal: &Goal,
    timeout: Duration,
    mut on_change: impl FnMut(Option<&ApiObject>),
) -> Result<WaitResult, Failure> {
    // An app that fails returns to the same stages again and again, which is no progress.
    let (progressed, mut seen) = (Notify::new(), BTreeSet::new());
    let on_change = |object: Option<&ApiObject>| {
        let progress = object.map(|object| &object.status()["progress"]).filter(|it| it.is_object());
        if !client.has_wait_timeout() && progress.is_some_and(|it| seen.insert(it.to_string())) {
            progressed.notify_one();
        }
        on_change(object);
    };
    let mut watching = Box::pin(watch(client, target, goal, on_change));
    loop {
        let mut stopwatch = start_stopwatch(client);
        tokio::select! { biased;
            result = &mut watching => return result,
            () = progressed.notified() => {}
            () = stopwatch.reach(timeout) => return Ok(WaitResult::TimedOut),
        }
    }
}

async fn watch(
    client: &Client,
    target: &Target,
    goal: &Goal,
    mut on_change: impl FnMut(Option<&ApiObject>),
) -> Result<WaitResult, Failure> {
    let mut was_reachable = false;
    loop {
        match watch_once(client, target, goal, &mut was_reachable, &mut on_change).await {
            Ok(Some(result)) => return Ok(result),
            // Watches end regularly, and the server may restart: list and watch again.
            Ok(None) => {}
            Err(error) if error.is_unreachable() && was_reachable => {}
            Err(error) => return Err(error.into()),
        }
        tokio::time::sleep(RECONNECT_DELAY).await;
    }
}

async fn watch_once(
    client: &Client,
    target: &Target,
    goal: &Goal,
    was_reachable: &mut bool,
    on_change: &mut impl FnMut(Option<&ApiObject>),
) -> Result<Option<WaitResult>, ClientError> {
    let listing = client.get(&target.list_path()).await?;
    let is_first = !std::mem::replace(was_reachable, true);
    let now = ApiObject::items(&listing).next();
    on_change(now.as_ref());
    let mut result = goal.evaluate(now.as_ref());
    // The cause of an earlier failure may have been fixed just before this command.
    let mut grace_end = match result {
        Some(WaitResult::Unhealthy(_)) if is_first => Some(Instant::now() + GRACE_PERIOD),
        Some(result) => return Ok(Some(result)),
        None => None,
    };
    let from = resource_version(&listing).unwrap_or_default();
    let mut events =
        client.lines(&format!("{}&watch=true&resourceVersion={from}", target.list_path()), JSON).await?;
    loop {
        let event = match grace_end {
            None => events.next_event().await?,
            Some(end) => match tokio::time::timeout_at(end, events.next_event()).await {
                Ok(event) => event?,
                Err(_) => return Ok(result),
            },
        };
        let Some(mut event) = event else { return Ok(None) };
        let changed = ApiObject::from(event["object"].take());
        let object = match event["type"].as_str() {
            Some("ADDED" | "MODIFIED") => Some(&changed),
            // An app that takes over kept data is replaced without being deleted first, so it is read again.
            Some("DELETED") if !changed.is_terminating() => return Ok(None),
            Some("DELETED") => None,
            Some("BOOKMARK") => continue,
            _ => return Ok(None),
        };
        on_change(object);
        result = goal.evaluate(object);
        match result {
            Some(WaitResult::Unhealthy(_)) if grace_end.is_some() => {}
            Some(result) => return Ok(Some(result)),
            None => grace_end = None,
        }
    }
}

/// Waits for several objects and shows the progress of each. The exit code is that of the worst result.
pub(super) async fn wait_for_all(
    client: &Client,
    out: &Output,
    targets: &[Target],
    goal: &Goal,
    timeout: Duration,
) -> Outcome {
    let display = ProgressDisplay::new(out, targets);
    let waits = targets.iter().enumerate().map(|(line, target)| {
        let display = &display;
        async move { wait_until(client, target, goal, timeout, |object| display.show(line, object)).await }
    });
    let results = futures::future::join_all(waits).await;
    display.clear();
    let mut exit = Exit::Done;
    for (line, result) in results.into_iter().enumerate() {
        let result = result?;
        display.print_result(line, goal, &result);
        exit = worst_exit(exit, exit_for(&result));
    }
    Ok(exit)
}

fn exit_for(result: &WaitResult) -> Exit {
    match result {
        WaitResult::Reached => Exit::Done,
        WaitResult::Deleted => Exit::NotFound,
        WaitResult::Unhealthy(_) => Exit::Unhealthy,
        WaitResult::TimedOut => Exit::TimedOut,
    }
}

fn worst_exit(a: Exit, b: Exit) -> Exit {
    let weight = |exit: Exit| match exit {
        Exit::Done => 0,
        Exit::TimedOut => 1,
        Exit::NotFound => 2,
        _ => 3,
    };
    if weight(b) > weight(a) { b } else { a }
}

#[cfg(test)]
mod tests {
    use hearth_meta::Summary;
    use serde_json::json;

    use super::{ApiObject, Goal, WaitResult};

    fn object(generation: i64, observed: i64, summary: &str) -> ApiObject {
        let condition =
            json!({ "type": "Healthy", "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z" });
        ApiObject::from(json!({
            "metadata": { "generation": generation },
            "status": { "observedGeneration": observed, "summary": summary, "conditions": [condition] },
        }))
    }

    #[test]
    fn ignores_status_of_older_spec() {
        let ready = Goal::parse("ready").unwrap();
        assert_eq!(ready.evaluate(Some(&object(2, 1, "Ready"))), None);
        assert_eq!(ready.evaluate(Some(&object(2, 1, "Failed"))), None);
        assert_eq!(ready.evaluate(Some(&json!({ "metadata": { "generation": 1 } }).into())), None);
        assert_eq!(ready.evaluate(Some(&object(2, 2, "Ready"))), Some(WaitResult::Reached));
    }

    #[test]
    fn failure_ends_wait_unless_it_is_the_goal() {
        let goal = |text| Goal::parse(text).unwrap();
        assert_eq!(
            goal("ready").evaluate(Some(&object(1, 1, "Failed"))),
            Some(WaitResult::Unhealthy(Summary::Failed))
        );
        assert_eq!(goal("needsyou").evaluate(Some(&object(1, 1, "NeedsYou"))), Some(WaitResult::Reached));
        assert_eq!(
            goal("condition=Healthy").evaluate(Some(&object(1, 1, "Degraded"))),
            Some(WaitResult::Reached)
        );
        assert_eq!(goal("condition=Healthy=False").evaluate(Some(&object(1, 1, "Degraded"))), None);
        assert_eq!(goal("ready").evaluate(Some(&object(1, 1, "Waiting"))), None);
    }

    #[test]
    fn refused_or_undecided_change_ends_wait() {
        let trial = json!({ "id": "a", "phase": "Passed", "awaitsDecisionSince": "2026-01-01T00:00:00Z" });
        let update = json!({
            "phase": "Trying", "trigger": "Manual", "fromRevision": "a", "startedAt": "2026-01-01T00:00:00Z", "trial": trial,
        });
        for (summary, reason, update, has_ended) in [
            ("Degraded", "InvalidSpec", json!(null), true),
            ("Degraded", "DataMissing", json!(null), true),
            ("Degraded", "ImagePullFailed", json!(null), true),
            ("Paused", "Paused", json!(null), true),
            ("Progressing", "Applying", update, true),
            ("Progressing", "ImagePullFailed", json!(null), false),
            ("Degraded", "BackendUnavailable", json!(null), false),
        ] {
            let status =
                json!({ "observedGeneration": 1, "summary": summary, "reason": reason, "update": update });
            let app = json!({ "kind": "App", "metadata": { "generation": 1 }, "status": status });
            let result = Goal::Summary(Summary::Ready).evaluate(Some(&app.into()));
            assert_eq!(matches!(result, Some(WaitResult::Unhealthy(_))), has_ended, "{summary} {reason}");
        }
    }

    #[test]
    fn deletion_succeeds_only_as_goal() {
        assert_eq!(Goal::Deleted.evaluate(None), Some(WaitResult::Reached));
        assert_eq!(Goal::parse("ready").unwrap().evaluate(None), Some(WaitResult::Deleted));
    }

    #[test]
    fn error_for_unknown_goal_lists_valid_ones() {
        assert!(Goal::parse("happy").unwrap_err().contains("NeedsYou"));
    }
}
