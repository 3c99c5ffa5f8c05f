//! Plans the `Trying` stage of an update, which runs the new version on a copy of the app's data while the app keeps
//! serving.
//!
//! ```text
//! NewVersion -+-> Passed
//!             +-> OldVersion -+-> NewVersion -+-> Passed
//!                             |               +-> Failed   the new version is held
//!                             +-> Inconclusive             the update continues with its snapshot
//! ```
//!
//! A copy of a running app may be inconsistent, so one failure proves nothing. The second attempt gets the data with which
//! the old version has just worked, after that version has stopped, as in the real update.
//!
//! Each run is a temporary App, built in [`copies`], which gets its data in [`fill`]. Shared databases are copied as
//! [`dumps`]. The journal alone decides which copy may exist, so any other copy is deleted, also after a crash.

use std::sync::Arc;

use hearth_engine::Object;
use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::app::{TrialPhase, TrialStatus, UpdateTrigger, Updates};
use hearth_kinds::{App, Container, Power};
use hearth_meta::labels::{TRIAL_ACCEPTED, TRIAL_REQUESTED_AT};
use hearth_meta::{Reason, SignedDuration, Text, Time, Timestamp, text};

use super::health::{Health, check_health, is_suspended};
use super::journal::{Journal, Transaction};
use super::logs::SavedLogs;
use super::machine::Stage;
use super::refusal::find_refusal;
use super::stages::{Work, steps, while_serving};
use crate::apps::app::hold::has_stopped;
use crate::apps::app::observe::{AppObservation, Source};
use crate::apps::app::step::AppStep;
use crate::support::typed::ResourceExt;

mod copies;
mod dumps;
mod fill;

pub(in crate::apps::app) use copies::{TrialObservation, origin_of, plan, watch};
pub(in crate::apps::app) use dumps::needed_jobs;

/// How long a copy may exist before its version starts. Copying a large database to a slow disk takes hours.
const PREPARATION_LIMIT: SignedDuration = SignedDuration::from_hours(8);
/// How long a copy that has its data may wait for an install slot, an image or a database server.
const CREATION_LIMIT: SignedDuration = SignedDuration::from_mins(30);
/// How long the update waits for a deleted copy to free its disk space and memory.
const REMOVAL_LIMIT: SignedDuration = SignedDuration::from_mins(20);
/// How long a finished trial waits for the user who requested it.
const DECISION_LIMIT: SignedDuration = SignedDuration::from_hours(24);

/// How a version has done on its copy.
enum Run {
    Pending(Work),
    Works,
    Fails(Text),
    /// The version never ran, for this reason.
    Impossible(Text),
}

/// Returns the trial that a new transaction begins with, if it gets one. `number` counts the app's transactions.
pub(super) fn begin(transaction: &Transaction, desired: &Desired<App>, number: u64) -> Option<TrialStatus> {
    let is_wanted = match transaction.trigger {
        UpdateTrigger::Auto => desired.object.spec.updates.as_ref().is_none_or(Updates::tries_on_copy),
        UpdateTrigger::Manual => is_requested(transaction),
        UpdateTrigger::Rollback => false,
    };
    let id = copies::derive_uid(&format!("{} {number} {}", desired.uid(), desired.now))[..8].to_owned();
    let phase = TrialPhase::NewVersion;
    is_wanted.then_some(TrialStatus { id, phase, awaits_decision_since: None, url: None, message: None })
}

/// Whether a user has requested the trial, and so decides whether the update follows.
fn is_requested(transaction: &Transaction) -> bool {
    transaction.requests.contains_key(TRIAL_REQUESTED_AT)
}

/// Plans the stage. `target` is the new version.
pub(super) fn work(
    transaction: &mut Transaction,
    target: &Source,
    desired: &Desired<App>,
    observed: &AppObservation,
) -> Work {
    let Some(trial) = transaction.trial.clone() else { return Work::Done };
    if let Some(since) = &trial.awaits_decision_since {
        return await_decision(transaction, &trial.id, since.0, desired, observed);
    }
    if let Some(work) = await_removal(desired, observed) {
        return work;
    }
    if trial.phase == TrialPhase::OldVersion && may_need_network(transaction, target) {
        let cause = text!(TrialNeedsNetwork, "its log shows that it may need the network to start");
        return decide(give_up(transaction.clone(), cause, desired.now), observed);
    }
    let source = match (trial.phase, &observed.updates.fallback) {
        (TrialPhase::NewVersion, _) => target,
        (TrialPhase::OldVersion, Some(old)) => old,
        (TrialPhase::OldVersion, None) => {
            let cause = observed.updates.problem.clone().unwrap_or_default();
            return decide(give_up(transaction.clone(), cause, desired.now), observed);
        }
        (TrialPhase::Passed | TrialPhase::Failed | TrialPhase::Inconclusive, _) => return Work::Done,
    };
    let mut next = transaction.clone();
    if let Some(refusal) = find_refusal(&mut next, &observed.render(target), &observed.children) {
        *transaction = Transaction { trial: None, ..next };
        return Work::Failed(refusal);
    }
    if !next.hazards.is_empty() {
        let cause = text!(TrialNeedsMigration, "its database has to be migrated first");
        return decide(give_up(transaction.clone(), cause, desired.now), observed);
    }
    let is_new = trial.phase == TrialPhase::NewVersion;
    let next = match run(transaction, source, desired, observed) {
        Run::Pending(work) => return work,
        Run::Works if is_new => pass(next, desired.now, observed),
        Run::Works => {
            let trial = TrialStatus { phase: TrialPhase::NewVersion, ..trial };
            Transaction { trial: Some(trial), is_second_attempt: true, ..next }
        }
        Run::Fails(cause) if is_new && next.is_second_attempt => {
            transaction.trial = Some(TrialStatus { phase: TrialPhase::Failed, ..trial });
            return Work::Failed(text!(
                TrialFailed,
                "The new version failed on a copy of the app's data, where the current version works. {cause}"
            ));
        }
        Run::Fails(_) if is_new && has_other_permissions(target, observed) => {
            let cause =
                text!(TrialLacksPermission, "it may need a new permission, which a copy does not get");
            give_up(next, cause, desired.now)
        }
        Run::Fails(cause) if is_new => {
            let trial = TrialStatus { phase: TrialPhase::OldVersion, message: Some(cause), ..trial };
            Transaction { trial: Some(trial), ..next }
        }
        Run::Fails(_) => {
            let cause = text!(
                TrialControlFailed,
                "the current version does not start there either, and may need the network, a device or a folder"
            );
            give_up(next, cause, desired.now)
        }
        Run::Impossible(cause) => give_up(next, cause, desired.now),
    };
    decide(next, observed)
}

/// Whether the new version has failed to reach a host that the app itself may reach, such as for a download.
fn may_need_network(transaction: &Transaction, target: &Source) -> bool {
    let permissions = &target.desired.object.spec.permissions;
    let services = transaction.to.images.keys().map(String::as_str);
    (permissions.internet || !permissions.apps.is_empty())
        && transaction.logs.ends_with_network_error(&Vec::from_iter(services))
}

fn has_other_permissions(target: &Source, observed: &AppObservation) -> bool {
    let permissions = &target.desired.object.spec.permissions;
    observed.updates.fallback.as_ref().is_some_and(|old| old.desired.object.spec.permissions != *permissions)
}

fn decide(transaction: Transaction, observed: &AppObservation) -> Work {
    let journal = Journal { transaction: Some(transaction), ..observed.updates.journal.clone() };
    steps(vec![AppStep::Decide(Box::new(journal))])
}

fn pass(mut transaction: Transaction, now: Timestamp, observed: &AppObservation) -> Transaction {
    let awaits_decision = is_requested(&transaction);
    let copy = observed.updates.trial.current.as_ref().filter(|_| awaits_decision);
    if let Some(trial) = &mut transaction.trial {
        (trial.phase, trial.message) = (TrialPhase::Passed, None);
        trial.awaits_decision_since = awaits_decision.then_some(Time(now));
        trial.url = copy.and_then(|copy| copy.app.status.as_ref()?.url.clone());
    }
    transaction.logs = SavedLogs::default();
    transaction
}

/// Ends the trial without a result. `cause` continues the sentence of the warning.
fn give_up(mut transaction: Transaction, cause: Text, now: Timestamp) -> Transaction {
    let message = text!(TrialInconclusive, "The new version could not be tested on a copy: {cause}");
    let awaits_decision = is_requested(&transaction);
    if let Some(trial) = &mut transaction.trial {
        (trial.phase, trial.message) = (TrialPhase::Inconclusive, Some(message.clone()));
        trial.awaits_decision_since = awaits_decision.then_some(Time(now));
    }
    transaction.warnings.push(message);
    transaction.logs = SavedLogs::default();
    transaction
}

fn await_decision(
    transaction: &Transaction,
    id: &str,
    since: Timestamp,
    desired: &Desired<App>,
    observed: &AppObservation,
) -> Work {
    let accepted = desired.object.metadata.annotations.as_ref().and_then(|all| all.get(TRIAL_ACCEPTED));
    if accepted.is_some_and(|accepted| accepted == id) {
        let mut next = transaction.clone();
        if let Some(trial) = &mut next.trial {
            (trial.awaits_decision_since, trial.url) = (None, None);
        }
        return decide(next, observed);
    }
    let deadline = after(desired.corrected(since), DECISION_LIMIT);
    if desired.now >= deadline {
        return Work::Failed(text!(
            TrialNotAccepted,
            "The update was not confirmed within 24 hours of its trial"
        ));
    }
    let activity = text!(
        TrialAwaitsDecision,
        "The trial has finished; install the update with `hearth upgrade {name} --accept`, or cancel it with \
         `hearth rollback {name}`",
        name = desired.name()
    );
    wait(activity, deadline, observed)
}

fn await_removal(desired: &Desired<App>, observed: &AppObservation) -> Option<Work> {
    let deleted =
        observed.updates.trial.obsolete.iter().filter_map(|it| it.metadata.deletion_timestamp.as_ref());
    let deadline = deleted.map(|time| after(desired.counted_from(time.0), REMOVAL_LIMIT)).max()?;
    (desired.now < deadline)
        .then(|| wait(text!(RemovingTrialCopy, "Deleting the temporary copy of the app"), deadline, observed))
}

/// Runs the version of the trial's current phase on a copy.
fn run(transaction: &Transaction, source: &Source, desired: &Desired<App>, observed: &AppObservation) -> Run {
    let Some(copy) = &observed.updates.trial.current else {
        if let Some(run) = transaction.is_second_attempt.then(|| stop_base(desired, observed)).flatten() {
            return run;
        }
        return match dumps::run(transaction, desired, observed) {
            Work::Done => Run::Pending(steps(Vec::from_iter(
                copies::build(transaction, source)
                    .map(|app| AppStep::StartTrial(Box::new(Object::from_typed(&app)))),
            ))),
            Work::Failed(cause) => Run::Impossible(cause),
            pending @ Work::Pending(_) => Run::Pending(pending),
        };
    };
    if let Some(cause) = fill::find_failure(&copy.app) {
        return Run::Impossible(cause);
    }
    let (children, now) = (&copy.children, desired.now);
    let status = copy.app.current_status().map(|status| &status.common);
    let message = status.and_then(|status| status.message.clone()).unwrap_or_default();
    let is_invalid = status.is_some_and(|status| status.reason == Some(Reason::InvalidSpec));
    if is_invalid && children.containers.is_empty() {
        return Run::Impossible(message);
    }
    let source =
        Source { desired: Desired { object: Arc::clone(&copy.app), ..desired.clone() }, ..source.clone() };
    let rendering = source.rendering(children);
    let created = |time: &Option<Time>| time.as_ref().map(|time| desired.counted_from(time.0));
    let containers =
        rendering.services().iter().map(|it| children.container(&rendering.container_name(&it.name)));
    let times: Option<Vec<Timestamp>> =
        containers.map(|it| created(&it?.metadata.creation_timestamp)).collect();
    let Some(since) = times.and_then(|times| times.into_iter().max()).filter(|_| !is_suspended(children))
    else {
        // The copy gets its Network as soon as it has its data.
        let filled =
            children.networks.first().and_then(|network| created(&network.metadata.creation_timestamp));
        let deadline = match filled {
            Some(filled) => after(filled, CREATION_LIMIT),
            None => after(created(&copy.app.metadata.creation_timestamp).unwrap_or(now), PREPARATION_LIMIT),
        };
        if now >= deadline {
            return Run::Impossible(describe_timeout().followed_by(": ", message));
        }
        return Run::Pending(await_copy(deadline, observed));
    };
    // The notes restart the deadlines after an outage, but they stand still while the app itself is stopped.
    let is_running = desired.object.spec.state == Power::Running;
    let since = if is_running { since.max(observed.updates.notes.since) } else { since };
    let mut checked = transaction.clone();
    if is_in_phase(transaction, TrialPhase::OldVersion) {
        std::mem::swap(&mut checked.from, &mut checked.to);
    }
    match check_health(&checked, &rendering, children, since) {
        Health::Healthy => Run::Works,
        Health::Failed(cause) => Run::Fails(cause),
        Health::Undecided(until) => Run::Pending(wait(describe(transaction).capitalized(), until, observed)),
    }
}

/// Stops the old version's copy, whose data the second attempt gets. Returns `None` once that copy has stopped.
fn stop_base(desired: &Desired<App>, observed: &AppObservation) -> Option<Run> {
    let Some(base) = &observed.updates.trial.base else {
        return Some(Run::Impossible(fill::describe_error(fill::BASE_DELETED)));
    };
    if base.app.spec.state == Power::Running {
        return Some(Run::Pending(steps(vec![AppStep::StopTrialCopy { name: base.app.name().to_owned() }])));
    }
    if base.children.containers.iter().all(|it| has_stopped(it)) {
        return None;
    }
    let created = base.app.metadata.creation_timestamp.as_ref().map_or(desired.now, |time| time.0);
    let deadline = after(desired.counted_from(created), PREPARATION_LIMIT);
    Some(if desired.now < deadline {
        Run::Pending(await_copy(deadline, observed))
    } else {
        Run::Impossible(describe_timeout())
    })
}

fn await_copy(deadline: Timestamp, observed: &AppObservation) -> Work {
    wait(text!(PreparingTrialCopy, "Preparing a copy of the app"), deadline, observed)
}

fn describe_timeout() -> Text {
    text!(TrialTimedOut, "the copy was not ready in time")
}

fn is_in_phase(transaction: &Transaction, phase: TrialPhase) -> bool {
    transaction.trial.as_ref().is_some_and(|trial| trial.phase == phase)
}

/// Returns the trial for the App's status. It has not begun while the images are pulled.
pub(super) fn report(transaction: &Transaction) -> Option<TrialStatus> {
    let trial = transaction.trial.clone()?;
    match (transaction.stage, trial.phase) {
        (Stage::Trying, _) => Some(trial),
        (_, TrialPhase::NewVersion | TrialPhase::OldVersion) => None,
        _ => Some(TrialStatus { awaits_decision_since: None, url: None, ..trial }),
    }
}

/// Describes what the trial is doing, to follow "Begin" and "Began".
pub(super) fn describe(transaction: &Transaction) -> Text {
    match transaction.trial.as_ref().map(|trial| (trial.phase, trial.awaits_decision_since.is_some())) {
        Some((TrialPhase::NewVersion, _)) => text!(ActivityTryingNew, "testing the new version on a copy"),
        Some((TrialPhase::OldVersion, _)) => {
            text!(ActivityTryingOld, "testing the current version on a copy for comparison")
        }
        Some((_, true)) => text!(ActivityAwaitingDecision, "waiting for a decision about the update"),
        _ => text!(ActivityEndingTrial, "ending the trial"),
    }
}

/// Returns the Containers of the copy on which the new version has failed, if `next` is about to record that failure.
pub(super) fn failed_containers<'a>(
    next: &Transaction,
    observed: &'a AppObservation,
) -> Option<&'a [Arc<Container>]> {
    let before = observed.updates.journal.transaction.as_ref()?;
    let has_failed = is_in_phase(before, TrialPhase::NewVersion) && is_in_phase(next, TrialPhase::OldVersion);
    running_containers(observed).filter(|_| has_failed)
}

/// Returns the Containers of the copy that is being tried.
pub(super) fn running_containers(observed: &AppObservation) -> Option<&[Arc<Container>]> {
    Some(observed.updates.trial.current.as_ref()?.children.containers.as_slice())
}

fn wait(activity: Text, until: Timestamp, observed: &AppObservation) -> Work {
    while_serving(Plan::wait(Wait::new(Reason::Applying, activity).until(until)), observed)
}

fn after(time: Timestamp, duration: SignedDuration) -> Timestamp {
    time.saturating_add(duration).unwrap_or(Timestamp::MAX)
}
