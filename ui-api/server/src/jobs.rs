//! The list of scheduled jobs, and the check that none of them is overdue.
//!
//! Each job keeps its own scheduler. `maintenance`, `schedules` and `updates` describe the jobs from what those schedulers report,
//! `overdue` judges all of them by the same rules, and `checks` turns the verdicts into health checks.

use std::collections::BTreeSet;

use hearth_api::doctor::Check;
use hearth_api::jobs::{JobKind, JobState, ScheduledJob};
use hearth_engine::Store;
use hearth_kinds::app::UpdateWindow;
use hearth_meta::{ObjectRef, SignedDuration, Text, Timestamp};

use crate::job_log::JobRecord;
use crate::machine::MachineAccess;

mod checks;
mod maintenance;
mod overdue;
mod schedules;
#[cfg(test)]
mod tests;
mod updates;

pub(crate) use checks::{APP_SCHEDULE, APP_UPDATE, SYSTEM_UPDATE, is_about_storage};
pub(crate) use maintenance::is_paused;
use overdue::Verdict;

/// A job as its scheduler reports it.
struct Job {
    kind: JobKind,
    subject: Option<ObjectRef>,
    /// The name of the app's schedule.
    name: Option<String>,
    /// Never `Overdue`, which only [`overdue::assess`] decides.
    state: JobState,
    last_success: Option<Timestamp>,
    next_run: Option<Timestamp>,
    /// When its subject was created. The job cannot have missed anything before that.
    created: Option<Timestamp>,
    schedule: Schedule,
    /// Whether a fault that has its own issue keeps the job from running.
    is_blocked: bool,
    /// Why the job fails, or why it needs an admin.
    cause: Option<Text>,
}

enum Schedule {
    /// The job has nothing to do at present.
    Idle,
    /// The job is due this long after its last success, and catches up if it was missed.
    Every(SignedDuration),
    /// The job is due at this time, and catches up if it was missed.
    At(Timestamp),
    /// The job is disruptive and only runs during a window, which is a setting of `owner`.
    Window { window: UpdateWindow, owner: ObjectRef, waiting: Waiting },
}

/// What an update is waiting for.
#[derive(Clone, Copy, PartialEq)]
enum Waiting {
    Nothing,
    ForWindow,
    ForMinimumAge { start: Option<Timestamp> },
    ForAdminSince(Timestamp),
}

impl Job {
    fn new(kind: JobKind, subject: Option<ObjectRef>) -> Self {
        Self {
            kind,
            subject,
            name: None,
            state: JobState::Scheduled,
            last_success: None,
            next_run: None,
            created: None,
            schedule: Schedule::Idle,
            is_blocked: false,
            cause: None,
        }
    }

    /// The name of its record.
    fn key(&self) -> String {
        match (&self.subject, &self.name) {
            (Some(subject), Some(name)) => format!("{:?} {subject} {name}", self.kind),
            (Some(subject), None) => format!("{:?} {subject}", self.kind),
            (None, _) => format!("{:?}", self.kind),
        }
    }
}

/// The state of a job that is not overdue.
fn state_of(is_paused: bool, is_failing: bool, is_running: bool) -> JobState {
    match (is_paused, is_failing, is_running) {
        (true, ..) => JobState::Paused,
        (_, true, _) => JobState::Failing,
        (_, _, true) => JobState::Running,
        _ => JobState::Scheduled,
    }
}

/// Lists all scheduled jobs, sorted by kind. All times come from the store's clock.
pub async fn list(store: &Store, machine: &MachineAccess) -> Vec<ScheduledJob> {
    assess_all(store, machine).await.into_iter().map(|(_, verdict)| verdict.listed).collect()
}

/// Returns a check for each job that needs an issue of its own.
pub(crate) async fn check(store: &Store, machine: &MachineAccess) -> Vec<Check> {
    let assessed = assess_all(store, machine).await;
    assessed.iter().filter_map(|(job, verdict)| checks::of_job(job, verdict)).collect()
}

/// Returns the backup targets that are being backed up, unless that has taken too long to count as catching up.
pub(crate) fn list_catching_up(store: &Store, machine: &MachineAccess) -> BTreeSet<ObjectRef> {
    let mut backups = maintenance::list_target_jobs(store);
    backups.retain(|job| job.kind == JobKind::Backup && job.state == JobState::Running);
    machine.job_log.with_records(store, |records| {
        backups.retain(|job| records.jobs.get(&job.key()).is_none_or(|record| !record.is_overdue));
    });
    backups.into_iter().filter_map(|job| job.subject).collect()
}

async fn assess_all(store: &Store, machine: &MachineAccess) -> Vec<(Job, Verdict)> {
    let mut jobs = updates::list_machine_jobs(store, machine).await;
    jobs.extend(updates::list_app_jobs(store));
    jobs.extend(schedules::list_jobs(store));
    jobs.extend(maintenance::list_jobs(store));
    jobs.sort_by_key(|job| (job.kind, job.subject.clone()));
    machine.job_log.with_records(store, |records| {
        let (now, elapsed) =
            (store.clock().now().to_zoned(machine.job_log.time_zone()), store.clock().elapsed());
        let mut before = std::mem::take(&mut records.jobs);
        let assess = |job: Job| {
            let mut record = before.remove(&job.key()).unwrap_or_default();
            let verdict = overdue::assess(&job, &mut record, &now, elapsed);
            if record != JobRecord::default() {
                records.jobs.insert(job.key(), record);
            }
            (job, verdict)
        };
        jobs.into_iter().map(assess).collect()
    })
}
