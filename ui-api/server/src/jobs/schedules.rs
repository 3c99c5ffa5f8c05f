//! Describes the apps' scheduled commands and restarts.

use hearth_api::jobs::JobKind;
use hearth_controllers::support::silence::Silence;
use hearth_engine::{Object, Query, Store};
use hearth_kinds::app::ScheduleStatus;
use hearth_kinds::{App, Power};
use hearth_meta::Summary;

use super::maintenance::{is_paused, job_of};
use super::{Job, Schedule, state_of};

pub(super) fn list_jobs(store: &Store) -> Vec<Job> {
    let mut jobs = Vec::new();
    for app in &store.list(&Query::of::<App>()).items {
        let schedules = app.status_of::<App>().into_iter().flat_map(|status| &status.schedules);
        jobs.extend(schedules.map(|schedule| describe(store, app, schedule)));
    }
    jobs
}

fn describe(store: &Store, app: &Object, status: &ScheduleStatus) -> Job {
    let is_stopped = app.spec_of::<App>().is_some_and(|spec| spec.state == Power::Stopped);
    let (next_run, is_running) = (status.next_run_at.as_ref().map(|time| time.0), status.container.is_some());
    let failure = status.last_run.as_ref().and_then(|run| run.failure.clone());
    Job {
        name: Some(status.name.clone()),
        state: state_of(is_stopped || is_paused(store, app), failure.is_some(), is_running),
        last_success: status.last_success_at.as_ref().map(|time| time.0),
        next_run,
        // A run that has begun has its own timeout.
        schedule: next_run.filter(|_| !is_running).map_or(Schedule::Idle, Schedule::At),
        is_blocked: matches!(
            app.common().summary,
            Some(Summary::Failed | Summary::NeedsYou | Summary::Degraded)
        ) || Silence::find(store, app.node()).is_some(),
        cause: failure,
        ..job_of(JobKind::AppSchedule, app)
    }
}
