//! Runs an app's `spec.schedules`. A command runs as a [`Task`], and a restart uses the same request as a user's.
//!
//! A run is due once a scheduled time has passed since the last run ended, or when a user has requested it. So runs
//! never overlap, and any number of missed times cause one run. Only a run's result is recorded, in the journal: a run
//! that was interrupted is still due, and starts again from the beginning.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_charts::admit::AdmittedApp;
use hearth_engine::controller::{Desired, Wait};
use hearth_kinds::app::{Schedule, ScheduleAction, ScheduleRun, ScheduleStatus};
use hearth_kinds::{App, AppSpec, Container, ContainerSpec, Power};
use hearth_meta::labels::{AUTOMATIC_REQUEST_PREFIX, RESTART_REQUESTED_AT};
use hearth_meta::{Problem, Reason, SignedDuration, Summary, Text, Time, Timestamp, text};
use serde::{Deserialize, Serialize};

use super::children::Children;
use super::observe::AppObservation;
use super::plan::plan_source;
use super::step::AppStep;
use super::tasks::{self, Task};
use super::update::journal::Journal;
use super::{hold, hooks, restart};
use crate::support::naming::child_name;
use crate::support::typed::ResourceExt;

mod requests;

pub use requests::request_run;

/// How long after its start a command makes a backup or an update wait. After that, the operation interrupts it.
const PATIENCE: SignedDuration = SignedDuration::from_mins(15);
/// How long a restart that was missed waits after a boot.
const BOOT_DELAY: SignedDuration = SignedDuration::from_mins(2);

/// What the journal records about one schedule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ScheduleRecord {
    /// The cron expression to which `counted_from` applies.
    expression: String,
    /// Only later scheduled times make a run due.
    counted_from: Time,
    last_run: Option<ScheduleRun>,
    last_success_at: Option<Time>,
}

pub(super) type ScheduleRecords = BTreeMap<String, ScheduleRecord>;

/// A schedule with its record, and with the job of its next run if that has begun.
struct Entry<'a> {
    schedule: &'a Schedule,
    record: &'a ScheduleRecord,
    job: Option<&'a Container>,
    /// When the next run is due.
    due_at: Option<Timestamp>,
}

impl Entry<'_> {
    /// Right after a boot, the Containers still report when they were started before it.
    fn earliest_restart(&self, desired: &Desired<App>) -> Option<Timestamp> {
        let (due_at, booted_at) = (self.due_at?, desired.steady_since);
        if due_at < booted_at { booted_at.checked_add(BOOT_DELAY).ok() } else { Some(due_at) }
    }
}

impl ScheduleRecord {
    fn next_number(&self) -> i64 {
        self.last_run.as_ref().map_or(1, |run| run.number.saturating_add(1))
    }

    /// Identifies the next run, in its job's environment or in its restart request.
    fn occasion(&self, schedule: &Schedule) -> String {
        format!("schedule {} {} {}", schedule.name, self.next_number(), self.counted_from.0.as_second())
    }
}

fn job_name(app: &Desired<App>, schedule: &Schedule) -> String {
    // The `@` keeps this name from colliding with a compose service.
    child_name(app.name(), &format!("{}-@job", schedule.name))
}

fn list<'a>(desired: &'a Desired<App>, observed: &'a AppObservation) -> impl Iterator<Item = Entry<'a>> {
    desired.object.spec.schedules.iter().filter_map(|schedule| {
        let record = observed.updates.journal.schedules.get(&schedule.name)?;
        let is_current = |job: &&Container| {
            let is_completed = job.status.as_ref().is_some_and(|status| status.completed_at.is_some());
            hooks::runs_for(job, &record.occasion(schedule))
                && !job.is_terminating()
                && (job.spec.power == Power::Running || is_completed)
        };
        let job = observed.children.container(&job_name(desired, schedule)).filter(is_current);
        let zone = observed.settings.schedule_zone.as_ref();
        let scheduled = zone.and_then(|zone| schedule.next_run(record.counted_from.0, zone));
        let requested = requests::find(&desired.object, &schedule.name, record.next_number());
        let requested = requested.map(|time| time.min(desired.now));
        Some(Entry { schedule, record, job, due_at: scheduled.into_iter().chain(requested).min() })
    })
}

pub(super) fn is_current_job(
    desired: &Desired<App>,
    observed: &AppObservation,
    container: &Container,
) -> bool {
    list(desired, observed).any(|entry| entry.job.is_some_and(|job| job.name() == container.name()))
}

pub(super) fn next_step(desired: &Desired<App>, observed: &AppObservation) -> Option<AppStep> {
    // An app that has never had containers has no journal.
    observed.updates.journal.current.as_ref()?;
    let advance = |entry: Entry<'_>| match (entry.job, entry.schedule.action) {
        (Some(job), _) => finish_job(desired, observed, &entry, job),
        _ if entry.due_at? > desired.now || desired.object.spec.state == Power::Stopped => None,
        (None, ScheduleAction::Command) => start_job(desired, observed, &entry),
        (None, ScheduleAction::Restart) => plan_restart(desired, observed, &entry),
    };
    update_records(desired, observed).or_else(|| list(desired, observed).find_map(advance))
}

/// Adds and removes records. A changed expression counts from now, and so does a time from a clock that was ahead.
fn update_records(desired: &Desired<App>, observed: &AppObservation) -> Option<AppStep> {
    let journal = &observed.updates.journal;
    let record = |schedule: &Schedule| {
        let stored = journal.schedules.get(&schedule.name);
        let is_running =
            list(desired, observed).any(|it| it.schedule.name == schedule.name && it.job.is_some());
        let is_valid = |it: &&ScheduleRecord| {
            it.expression == schedule.schedule && desired.corrected(it.counted_from.0) == it.counted_from.0
        };
        let record =
            stored.filter(|it| is_valid(it) || is_running).cloned().unwrap_or_else(|| ScheduleRecord {
                expression: schedule.schedule.clone(),
                counted_from: Time(desired.now),
                last_run: stored.and_then(|it| it.last_run.clone()),
                last_success_at: stored.and_then(|it| it.last_success_at.clone()),
            });
        (schedule.name.clone(), record)
    };
    let schedules = ScheduleRecords::from_iter(desired.object.spec.schedules.iter().map(record));
    (schedules != journal.schedules).then(|| {
        let mut journal = Journal { schedules, ..journal.clone() };
        journal.schedule_logs.retain(|name| journal.schedules.contains_key(name));
        AppStep::RecordSchedules(Box::new(journal))
    })
}

fn start_job(desired: &Desired<App>, observed: &AppObservation, entry: &Entry<'_>) -> Option<AppStep> {
    let (rendering, schedule, name) =
        (observed.rendering()?, entry.schedule, job_name(desired, entry.schedule));
    let service = schedule.service.as_ref().or(rendering.main().map(|main| &main.name))?;
    if rendering.services().iter().all(|it| it.name != *service) {
        let failure = text!(HookServiceUnknown, "the app has no service {service}");
        return Some(record_run(desired, observed, entry, desired.now, Some(failure)));
    }
    let container = tasks::find_service(desired, observed, service)?;
    let is_ready = container.summary() == Some(Summary::Ready) && container.spec.power == Power::Running;
    if !is_ready
        || observed.children.container(&name).is_some()
        || !tasks::is_app_free(desired, observed)
        || !plan_source(observed).steps.is_empty()
    {
        return None;
    }
    let job = hooks::derive_job(
        container,
        &schedule.command,
        schedule.user.as_ref(),
        &entry.record.occasion(schedule),
    );
    // The schedule's own timeout comes first.
    let migration_deadline_seconds = Some(schedule.timeout_seconds() + PATIENCE.as_secs());
    Some(Task::Schedule.create(&rendering, &name, ContainerSpec { migration_deadline_seconds, ..job }))
}

fn started_at(desired: &Desired<App>, job: &Container) -> Timestamp {
    job.metadata.creation_timestamp.as_ref().map_or(desired.now, |time| time.0)
}

fn deadline(desired: &Desired<App>, job: &Container, limit: SignedDuration) -> Timestamp {
    desired.counted_from(started_at(desired, job)).saturating_add(limit).unwrap_or(Timestamp::MAX)
}

fn timeout_at(desired: &Desired<App>, entry: &Entry<'_>) -> Option<Timestamp> {
    Some(deadline(desired, entry.job?, SignedDuration::from_secs(entry.schedule.timeout_seconds())))
}

/// Records the result of a job that has ended or has run out of time. The job is then deleted as undeclared.
fn finish_job(
    desired: &Desired<App>,
    observed: &AppObservation,
    entry: &Entry<'_>,
    job: &Container,
) -> Option<AppStep> {
    let status = job.status.clone().unwrap_or_default();
    // Docker may only be restarting, and the command may still be running.
    let is_unknown =
        matches!(status.common.reason, Some(Reason::BackendUnavailable | Reason::AgentUnavailable));
    let failure = match status.common.summary {
        _ if status.completed_at.is_some() => None,
        _ if is_unknown => return None,
        Some(Summary::Failed | Summary::NeedsYou) => Some(status.common.message.unwrap_or_default()),
        _ if desired.now < timeout_at(desired, entry)? => return None,
        _ if hold::is_running(job) => Some(text!(
            ScheduleTimedOut,
            "The command did not finish within {seconds} s; if it needs more time, increase timeoutSeconds",
            seconds = entry.schedule.timeout_seconds()
        )),
        _ => Some(text!(
            ScheduleDidNotStart,
            "The command could not start: {cause}",
            cause = status.common.message.unwrap_or_default()
        )),
    };
    Some(record_run(desired, observed, entry, started_at(desired, job), failure))
}

/// Requests the restart, and records it once the app has stopped for it. An app that has started since the scheduled
/// time, for example after a boot, needs no restart.
fn plan_restart(desired: &Desired<App>, observed: &AppObservation, entry: &Entry<'_>) -> Option<AppStep> {
    let (app, due_at) = (&desired.object, entry.due_at?);
    let request = format!("{AUTOMATIC_REQUEST_PREFIX}{}", entry.record.occasion(entry.schedule));
    if restart::pending(app).is_some() || desired.now < entry.earliest_restart(desired)? {
        return None;
    }
    let is_acknowledged =
        app.metadata.annotations.as_ref().and_then(|all| all.get(RESTART_REQUESTED_AT)) == Some(&request);
    let running = observed.children.containers.iter().filter(|it| hold::is_running(it));
    let oldest_start = running.filter_map(|it| Some(it.status.as_ref()?.started_at.as_ref()?.0)).min();
    if is_acknowledged || oldest_start.is_some_and(|start| due_at < start && start <= desired.now) {
        return Some(record_run(desired, observed, entry, desired.now, None));
    }
    (tasks::is_app_free(desired, observed) && restart::is_safe(observed))
        .then(|| AppStep::RequestScheduledRestart { schedule: entry.schedule.name.clone(), request })
}

fn record_run(
    desired: &Desired<App>,
    observed: &AppObservation,
    entry: &Entry<'_>,
    started_at: Timestamp,
    failure: Option<Text>,
) -> AppStep {
    let completed_at = entry.job.and_then(|job| job.status.as_ref()?.completed_at.clone());
    let (number, finished_at) = (entry.record.next_number(), completed_at.unwrap_or(Time(desired.now)));
    let record = ScheduleRecord {
        expression: entry.schedule.schedule.clone(),
        counted_from: Time(desired.now),
        last_success_at: if failure.is_none() {
            Some(finished_at.clone())
        } else {
            entry.record.last_success_at.clone()
        },
        last_run: Some(ScheduleRun { number, started_at: Time(started_at), finished_at, failure }),
    };
    let mut journal = observed.updates.journal.clone();
    journal.schedules.insert(entry.schedule.name.clone(), record);
    let (schedule, job) = (entry.schedule.name.clone(), entry.job.map(|job| job.name().to_owned()));
    AppStep::RecordRun { journal: Box::new(journal), schedule, job }
}

/// Returns the reason and the message of the event for a finished run.
pub(super) fn describe_run(journal: &Journal, name: &str) -> (&'static str, Text) {
    match journal.schedules.get(name).and_then(|record| record.last_run.as_ref()?.failure.as_ref()) {
        Some(failure) => ("ScheduleFailed", text!(ScheduleFailed, "Schedule {name} failed: {failure}")),
        None => ("ScheduleSucceeded", text!(ScheduleSucceeded, "Schedule {name} succeeded")),
    }
}

/// Returns what a backup or an update has to wait for before it stops the app.
pub(super) fn find_awaited_job(desired: &Desired<App>, children: &Children) -> Option<Wait> {
    let is_running = |job: &&std::sync::Arc<Container>| {
        Task::of(&job.metadata) == Some(Task::Schedule)
            && job.spec.power == Power::Running
            && hold::is_running(job)
    };
    let until =
        children.containers.iter().filter(is_running).map(|job| deadline(desired, job, PATIENCE)).max()?;
    let message = text!(ScheduledCommandAwaited, "Waiting for a scheduled command to finish");
    (desired.now < until).then(|| Wait::new(Reason::Applying, message).until(until))
}

/// How soon a run is due, times out, or no longer makes an operation wait.
pub(super) fn recheck_after(desired: &Desired<App>, observed: &AppObservation) -> Option<Duration> {
    let next_time = |entry: Entry<'_>| match entry.schedule.action {
        ScheduleAction::Command => timeout_at(desired, &entry).or(entry.due_at),
        ScheduleAction::Restart => entry.earliest_restart(desired),
    };
    let times = list(desired, observed).filter_map(next_time);
    let times = times.chain(observed.awaited_job.as_ref().and_then(|wait| wait.until));
    times.filter(|time| *time > desired.now).min()?.duration_since(desired.now).try_into().ok()
}

pub(super) fn report(desired: &Desired<App>, observed: &AppObservation) -> Vec<ScheduleStatus> {
    let status = |entry: Entry<'_>| ScheduleStatus {
        name: entry.schedule.name.clone(),
        next_run_at: entry.due_at.map(Time),
        container: entry.job.map(|job| job.name().to_owned()),
        last_run: entry.record.last_run.clone(),
        last_success_at: entry.record.last_success_at.clone(),
    };
    list(desired, observed).map(status).collect()
}

/// Checks the schedules' services. Earlier versions of the app are not checked, so that a rollback is always possible.
pub(super) fn check(spec: &AppSpec, admitted: &AdmittedApp) -> Vec<Problem> {
    let names = Vec::from_iter(admitted.services.iter().map(|service| service.name.as_str()));
    let problem = |(index, schedule): (usize, &Schedule)| {
        let service = schedule.service.as_deref().filter(|service| !names.contains(service))?;
        let message = text!(
            ScheduleServiceUnknown,
            "the app has no service {service}; choose one of: {names}",
            names = names.join(", ")
        );
        Some(Problem::new(format!("spec.schedules[{index}].service"), message))
    };
    spec.schedules.iter().enumerate().filter_map(problem).collect()
}
