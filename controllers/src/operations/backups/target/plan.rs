//! Plans the next step for a BackupTarget (a place that stores backups), such as starting a backup or a restore test,
//! or deleting old *runs* (finished Backup and Restore objects). It also reports problems that need a user's attention.

use std::sync::Arc;
use std::time::Duration;

use hearth_backends::saved_item::is_future;
use hearth_engine::controller::{Blocked, Desired, Plan, Step, Wait, spec_hash};
use hearth_engine::{Key, Object};
use hearth_kinds::backup::{ItemPhase, Run, RunPhase};
use hearth_kinds::backup_target::{BackupRecord, TestResult};
use hearth_kinds::{Backup, BackupSpec, BackupTarget, BackupTargetStatus, Restore, RestoreSpec};
use hearth_meta::{Reason, Resource, SignedDuration, Text, Time, Timestamp, text};
use k8s_openapi::jiff::tz::TimeZone;

use super::TargetObservation;
use super::contents::{describe_findings, find_accepted};
use super::history::{self, later, next_scheduled};
use crate::support::naming::dns_label;
use crate::support::triggers::wait_for_machine;
use crate::support::typed::ResourceExt;

const DAY: SignedDuration = SignedDuration::from_hours(24);
/// How often an admin must confirm that they still have the backup encryption key: every half year.
const KEY_CONFIRMATION_INTERVAL: SignedDuration = SignedDuration::from_hours(183 * 24);
/// The first test follows the first backup soon, but not while a user is still watching that backup.
const FIRST_TEST_DELAY: SignedDuration = SignedDuration::from_hours(1);
/// A local backup interrupts a running off-site upload. This limit keeps hourly local backups from starving that
/// upload.
const LEAST_TIME_BETWEEN_INTERRUPTIONS: SignedDuration = SignedDuration::from_hours(6);
/// How many finished Backups, and how many finished Restores, are kept as objects.
const MAX_FINISHED_RUNS: usize = 10;

#[derive(Clone, Debug, PartialEq)]
pub(in crate::operations::backups) enum TargetStep {
    /// Connects the target. Because of the hash, a changed spec cancels the step.
    Connect { spec_hash: String },
    /// Creates a Backup or a restore test.
    Create(Box<Object>),
    /// Clears the warnings with these IDs, such as one about vanished snapshots, which an admin has accepted.
    Accept(Vec<String>),
    /// Deletes old runs of a target that stays.
    Delete(Vec<Key>),
    /// For a target that is being deleted: deletes its remaining runs, and the local copies of app data that backups
    /// upload from, unless another target needs them.
    Remove(Vec<Key>),
    /// Removes restic's cache of a deleted target.
    RemoveCache,
}

/// A Backup or a Restore.
struct RunObject {
    key: Key,
    run: Run,
    is_terminating: bool,
    /// Whether this is a Backup or a restore test, whose result the next one replaces. A real Restore is not routine.
    is_routine: bool,
}

/// Lists the runs, newest first. `describe` returns an object's progress and whether it is routine.
fn list_runs<K: Resource>(
    objects: &[Arc<K>],
    describe: impl Fn(&K) -> (Option<&Run>, bool),
) -> Vec<RunObject> {
    let mut runs = Vec::from_iter(objects.iter().map(|object| {
        let (run, is_routine) = describe(object);
        RunObject {
            key: Key::of::<K>("", object.name()),
            run: run.cloned().unwrap_or_default(),
            is_terminating: object.is_terminating(),
            is_routine,
        }
    }));
    runs.sort_by_key(|it| std::cmp::Reverse((it.run.started_at.clone(), it.key.clone())));
    runs
}

/// Whether a repository has been opened at the location that the spec names now.
pub(super) fn is_connected(target: &BackupTarget, observed: &TargetObservation) -> bool {
    observed.repository.id.is_some() && observed.repository.location == Some(target.spec.location.describe())
}

pub(super) fn plan(
    desired: &Desired<BackupTarget>,
    observed: &TargetObservation,
    zone: &TimeZone,
) -> Plan<TargetStep> {
    let backups = list_runs(&observed.backups, |it| (it.status.as_ref().map(|it| &it.run), true));
    let restores = list_runs(&observed.restores, |it| (it.status.as_ref().map(|it| &it.run), it.spec.test));
    let step = |step| Plan::steps(vec![step]);
    if desired.deleting && backups.is_empty() && restores.is_empty() && observed.repository.has_cache {
        return step(TargetStep::RemoveCache);
    }
    if desired.deleting {
        return plan_removal(Vec::from_iter(backups.iter().chain(&restores)));
    }
    if let Some(Blocked { reason, message }) = observed.obstacle.clone() {
        return Plan::wait(wait_for_machine(reason, message, desired.now));
    }
    if !is_connected(&desired.object, observed) {
        return step(TargetStep::Connect { spec_hash: spec_hash(&desired.object.spec) });
    }
    let accepted = find_accepted(&desired.object, observed);
    if !accepted.is_empty() {
        return step(TargetStep::Accept(accepted));
    }
    let is_running = |it: &RunObject| !it.run.is_finished();
    let is_user_waiting = restores.iter().any(|it| is_running(it) && !it.is_routine);
    let interrupted = restores.iter().filter(|it| is_user_waiting && is_running(it) && it.is_routine);
    let superseded = restores.iter().filter(|it| observed.superseded.contains(&it.key));
    let awaits_decision = |run: &RunObject| {
        observed.restores.iter().any(|it| it.name() == run.key.name && it.awaits_decision())
    };
    let obsolete = outdated(&backups, desired.now)
        .chain(outdated(&restores, desired.now).filter(|it| !awaits_decision(it)));
    let obsolete = obsolete.chain(interrupted).chain(superseded);
    let obsolete = Vec::from_iter(obsolete.filter(|it| !it.is_terminating).map(|it| it.key.clone()));
    if !obsolete.is_empty() {
        return step(TargetStep::Delete(obsolete));
    }
    let (mut status, target) = (history::read(desired, observed, zone), desired.name().to_owned());
    let name = |purpose: &str| {
        format!("{}-{purpose}{}", dns_label(&target, 40), desired.now.strftime("%Y%m%d-%H%M%S"))
    };
    let is_backing_up = backups.iter().any(is_running);
    let is_recent = |last: &BackupRecord| desired.now < later(last.time.0, LEAST_TIME_BETWEEN_INTERRUPTIONS);
    let is_put_off = observed.would_interrupt && status.last_success.as_ref().is_some_and(is_recent);
    if !is_backing_up
        && !is_put_off
        && status.next_backup_at.as_ref().is_some_and(|next| next.0 <= desired.now)
    {
        let backup = Backup::new(&name(""), BackupSpec { target: target.clone(), ..BackupSpec::default() });
        return step(TargetStep::Create(Box::new(Object::from_typed(&backup))));
    }
    // A test that has failed before a repair says nothing about the repository any more, so another one follows at once.
    status.last_restore_test.take_if(|test| test.repaired);
    if !is_backing_up && !restores.iter().any(is_running) && is_test_due(desired, &status, &restores) {
        let spec = RestoreSpec {
            target: target.clone(),
            item: next_tested_item(&backups, &status),
            test: true,
            ..RestoreSpec::default()
        };
        return step(TargetStep::Create(Box::new(Object::from_typed(&Restore::new(&name("test-"), spec)))));
    }
    report(desired, observed, find_problem(desired, &status, zone))
}

/// Backups go on while a lower `keep` waits for its approval, so their failures come first.
fn report(
    desired: &Desired<BackupTarget>,
    observed: &TargetObservation,
    problem: Option<(Reason, Text)>,
) -> Plan<TargetStep> {
    let approved = observed.repository.approved_keep.filter(|it| !desired.object.spec.keep.covers(*it));
    match (problem, approved) {
        (None | Some((Reason::BackupKeyUnconfirmed, _)), Some(approved)) => {
            let message = text!(
                RetentionNeedsApproval,
                "Hearth keeps at least {counts} backups until an admin approves the shorter retention in the dashboard or \
                 with `sudo hearth agent approve` on the server",
                counts = approved.describe()
            );
            Plan::wait(wait_for_machine(Reason::ApprovalRequired, message, desired.now))
        }
        (Some((reason, message)), _) => Plan::blocked(reason, message),
        (None, None) => Plan::nothing(),
    }
}

fn plan_removal(runs: Vec<&RunObject>) -> Plan<TargetStep> {
    let keys = |is_finished: bool| {
        Vec::from_iter(
            runs.iter()
                .filter(|it| it.run.is_finished() == is_finished && !it.is_terminating)
                .map(|it| it.key.clone()),
        )
    };
    match (keys(false), keys(true)) {
        _ if runs.is_empty() => Plan::nothing(),
        (running, _) if !running.is_empty() => Plan::steps(vec![TargetStep::Delete(running)]),
        (_, finished) if runs.iter().all(|it| !it.is_terminating) => {
            Plan::steps(vec![TargetStep::Remove(finished)])
        }
        _ => Plan::wait(Wait::new(
            Reason::Removing,
            text!(RunsEndAwaited, "Waiting for this target's backups and restores to finish"),
        )),
    }
}

/// `runs` begins with the newest. A failure stays until a later run has taken its place, or a user deletes it.
/// A routine run with a future date is outdated too, or it would count as the latest one once that date is reached.
fn outdated(runs: &[RunObject], now: Timestamp) -> impl Iterator<Item = &RunObject> {
    let is_misdated = move |it: &RunObject| {
        it.is_routine && it.run.started_at.as_ref().is_some_and(|time| is_future(time, now))
    };
    let misdated = runs.iter().filter(move |it| it.run.is_finished() && is_misdated(it));
    let finished = || runs.iter().filter(move |it| it.run.is_finished() && !is_misdated(it));
    let replaced =
        finished().filter(|it| it.is_routine).skip(1).filter(|it| it.run.phase == RunPhase::Failed);
    replaced
        .chain(misdated)
        .chain(finished().filter(|it| it.run.phase == RunPhase::Succeeded).skip(MAX_FINISHED_RUNS))
}

fn is_test_due(desired: &Desired<BackupTarget>, status: &BackupTargetStatus, restores: &[RunObject]) -> bool {
    let (spec, days) = (&desired.object.spec, desired.object.spec.restore_test.every_days);
    let due = match (&status.last_restore_test, history::creation_time(desired)) {
        (Some(test), _) => later(test.time.0, DAY * if test.result == TestResult::Failed { 1 } else { days }),
        (None, created) => later(created.unwrap_or(Timestamp::MIN), FIRST_TEST_DELAY),
    };
    // Once a backup or a test has found the target unreachable, the test waits for a backup that reaches it.
    let has_missed_it = |since: &Time| {
        restores
            .iter()
            .any(|it| it.is_routine && it.run.target_failed && it.run.started_at.as_ref() >= Some(since))
    };
    let is_reachable = status
        .last_attempt
        .as_ref()
        .is_some_and(|attempt| !attempt.target_failed && !has_missed_it(&attempt.time));
    days > 0 && !spec.suspend && is_reachable && due <= desired.now
}

/// Picks the next app to test, in rotation. An app that failed is retried first, and again after a repair.
fn next_tested_item(backups: &[RunObject], status: &BackupTargetStatus) -> String {
    let last_test = status.last_restore_test.as_ref();
    let failed =
        status.failed_tests.iter().find(|it| last_test.is_none_or(|last| last.restore == it.restore));
    if let Some(item) = failed.and_then(|test| test.item.clone()) {
        return item;
    }
    let last =
        backups.iter().find(|it| status.last_attempt.as_ref().is_some_and(|last| last.backup == it.key.name));
    let saved = last.into_iter().flat_map(|it| &it.run.items).filter(|it| it.phase == ItemPhase::Succeeded);
    let apps = saved.map(|it| &it.item).filter(|item| item.starts_with("app/"));
    let previous = last_test.and_then(|test| test.item.as_ref());
    apps.min_by_key(|item| (Some(*item) <= previous, *item)).cloned().unwrap_or_else(|| "home".into())
}

/// Finds the target's most severe problem.
fn find_problem(
    desired: &Desired<BackupTarget>,
    status: &BackupTargetStatus,
    zone: &TimeZone,
) -> Option<(Reason, Text)> {
    let spec = &desired.object.spec;
    let since = status.last_success.as_ref().map(|it| it.time.0).or(history::creation_time(desired))?;
    let is_overdue = !spec.suspend
        && next_scheduled(&spec.schedule, since, zone).is_some_and(|due| later(due, DAY) < desired.now);
    let failure = status
        .last_attempt
        .as_ref()
        .and_then(|attempt| Some((attempt.target_failed, attempt.failure.as_ref()?)));
    let failed_test = status.last_restore_test.as_ref().filter(|test| test.result == TestResult::Failed);
    let failed_test = failed_test.or(status.failed_tests.first());
    let is_key_confirmed = status
        .key_confirmed_at
        .as_ref()
        .is_some_and(|time| desired.now.duration_since(time.0).abs() < KEY_CONFIRMATION_INTERVAL);
    let finding = describe_findings(status).into_iter().next();
    Some(match (failure, failed_test) {
        (Some((true, failure)), _) => (Reason::BackupTargetUnavailable, failure.clone()),
        _ if status.unusable.is_some() => (Reason::BackupTargetUnavailable, status.unusable.clone()?),
        // The overview shows the other findings as issues of their own, so they must not hide a failure.
        _ if status.damage.is_some() => finding?,
        (Some((false, failure)), _) => {
            (Reason::BackupFailed, text!(LastBackupIncomplete, "The last backup is incomplete: {failure}"))
        }
        _ if is_overdue => (
            Reason::BackupOverdue,
            text!(
                BackupOverdue,
                "No backup has succeeded since {day}",
                day = since.strftime("%Y-%m-%d").to_string()
            ),
        ),
        (_, Some(test)) => (
            Reason::BackupFailed,
            text!(
                RestoreTestFailed,
                "The restore test failed: {cause}; test again with `hearth backup restore {item} --test`",
                cause = test.message.clone().unwrap_or_default(),
                item = test.item.as_deref().unwrap_or("home")
            ),
        ),
        _ if finding.is_some() => finding?,
        _ if is_key_confirmed => return None,
        _ => (
            Reason::BackupKeyUnconfirmed,
            text!(
                BackupKeyUnconfirmed,
                "The backups cannot be restored without their recovery key; confirm that you have saved it somewhere other \
                 than this machine"
            ),
        ),
    })
}

impl Step for TargetStep {
    fn description(&self) -> Text {
        match self {
            Self::Connect { .. } => text!(OpenRepository, "Open the repository"),
            Self::RemoveCache => text!(RemoveBackupCache, "Remove the local backup cache"),
            Self::Accept(_) => text!(AcceptFindings, "Clear acknowledged warnings"),
            Self::Create(run) => text!(StartRun, "Start {key}", key = run.key()),
            Self::Delete(_) | Self::Remove(_) => {
                text!(DeleteOldRuns, "Delete old entries from the backup and restore history")
            }
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Connect { .. } => ("Connected", text!(RepositoryOpened, "Opened the repository")),
            Self::RemoveCache => ("Deleted", text!(BackupCacheRemoved, "Removed the local backup cache")),
            Self::Accept(ids) => {
                ("Accepted", text!(FindingsAccepted, "Acknowledged {ids}", ids = ids.join(", ")))
            }
            Self::Create(run) => (
                "Started",
                if run.is::<Backup>() {
                    text!(BackupStarted, "Started a backup")
                } else {
                    text!(RestoreTestStarted, "Started a restore test")
                },
            ),
            Self::Delete(_) | Self::Remove(_) => {
                ("Deleted", text!(OldRunsDeleted, "Deleted old entries from the backup and restore history"))
            }
        }
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::Connect { .. } | Self::Remove(_) | Self::RemoveCache)
    }

    /// Removing the copies reports no progress.
    fn timeout(&self) -> Duration {
        Duration::from_mins(if self.is_slow() { 30 } else { 3 })
    }
}
