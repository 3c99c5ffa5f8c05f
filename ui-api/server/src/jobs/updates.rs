//! Describes the automatic updates of apps and machines, and the check for new Hearth versions.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_api::jobs::{JobKind, JobState};
use hearth_backends::Releases;
use hearth_controllers::support::silence::Silence;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::app::{UpdatePhase, UpdatePolicy, UpdateTrigger};
use hearth_kinds::machine::updates::{AttemptPhase, UpdateReport};
use hearth_kinds::{App, Machine, Power};
use hearth_meta::node::MAIN;
use hearth_meta::{ObjectRef, SignedDuration, Summary, Text};

use super::maintenance::{is_paused, job_of};
use super::{Job, Schedule, Waiting, state_of};
use crate::machine::MachineAccess;
use crate::machine_updates::{
    CHECK_INTERVAL, Policy, find_settings_owner, is_working, load_declared_policy, load_policy,
};

/// Short enough for a scrape of the metrics.
const READ_TIMEOUT: Duration = Duration::from_secs(4);

pub(super) fn list_app_jobs(store: &Store) -> Vec<Job> {
    store.list(&Query::of::<App>()).items.iter().filter_map(|app| describe_app_update(store, app)).collect()
}

fn describe_app_update(store: &Store, app: &Object) -> Option<Job> {
    let (spec, status) = (app.spec_of::<App>()?, app.status_of::<App>()?);
    let updates = spec.updates.as_ref().filter(|updates| updates.policy == UpdatePolicy::Auto)?;
    let (last, available) = (status.update.as_ref(), status.available.as_ref());
    let attempt = last.filter(|update| update.trigger != UpdateTrigger::Rollback);
    let has_failed = attempt
        .is_some_and(|it| it.held && matches!(it.phase, UpdatePhase::RolledBack | UpdatePhase::Aborted));
    let search_error = status.update_check.as_ref().and_then(|check| check.error.clone());
    let waiting = match available {
        // While the search for new versions fails, any window may be a missed one.
        None if search_error.is_some() => Waiting::ForWindow,
        None => Waiting::Nothing,
        // A version that failed has an issue of its own, and one that was skipped is not expected to arrive.
        Some(found) if found.version.is_none() && last.is_some_and(|update| update.held) => Waiting::Nothing,
        Some(found) if found.message.is_some() => {
            found.since.as_ref().map_or(Waiting::Nothing, |since| Waiting::ForAdminSince(since.0))
        }
        Some(found) if found.awaits_minimum_age => {
            Waiting::ForMinimumAge { start: found.install_at.as_ref().map(|time| time.0) }
        }
        Some(_) => Waiting::ForWindow,
    };
    let is_running = last.is_some_and(|update| !update.phase.is_finished());
    // The check `update_confirmation` reports such a hold at once.
    let is_on_hold = available.is_some_and(|found| found.needs_confirmation);
    let window = updates.window.clone().unwrap_or_default();
    Some(Job {
        state: state_of(
            spec.state != Power::Running || is_on_hold || is_paused(store, app),
            has_failed,
            is_running,
        ),
        last_success: attempt.filter(|it| it.phase == UpdatePhase::Succeeded).map(|it| it.started_at.0),
        schedule: Schedule::Window { window, owner: app.key().reference(), waiting },
        is_blocked: status.common.summary != Some(Summary::Ready)
            || Silence::find(store, app.node()).is_some(),
        cause: available.map_or(search_error, |found| found.message.clone()),
        ..job_of(JobKind::AppUpdate, app)
    })
}

pub(super) async fn list_machine_jobs(store: &Store, machine: &MachineAccess) -> Vec<Job> {
    let main = inspect(store, &*machine.backends.releases).await;
    let mut jobs = Vec::from_iter(describe_update_check(main.as_ref()));
    let mut nodes = BTreeSet::from([MAIN.to_owned()]);
    nodes.extend(store.list(&Query::of::<Machine>()).items.iter().map(|object| object.name().to_owned()));
    let reads = nodes.iter().map(|node| describe_machine(store, machine, node, main.as_ref()));
    jobs.extend(futures::future::join_all(reads).await.into_iter().flatten());
    jobs
}

/// Returns `None` if the machine has no automatic updates. `main` is the main machine's report.
async fn describe_machine(
    store: &Store,
    machine: &MachineAccess,
    node: &str,
    main: Option<&UpdateReport>,
) -> Option<Job> {
    let declared = Some(load_declared_policy(store, node)).filter(Policy::is_enabled)?;
    let report = match machine.joined.find(node) {
        _ if node == MAIN => main.cloned(),
        Some(joined) if Silence::find(store, node).is_none() => {
            inspect(store, &*joined.updates.releases).await
        }
        _ => None,
    };
    let lacks_apt = report.as_ref().is_some_and(|report| report.security.is_none());
    if lacks_apt && !declared.hearth && !declared.restart {
        return None;
    }
    let mut policy = load_policy(store, node);
    let is_paused = !policy.is_enabled();
    // A joined machine is only updated to the version of the main machine.
    let offered = report.as_ref().and_then(|it| it.available.as_ref());
    policy.hearth &= node == MAIN || offered.map(|it| &it.version) == main.map(|it| &it.version);
    // The main machine needs no object.
    let key = Key::of::<Machine>("", node);
    let job = store.get(&key).map_or_else(
        || Job::new(JobKind::SystemUpdate, Some(key.reference())),
        |object| job_of(JobKind::SystemUpdate, &object),
    );
    let (job, waiting) = describe_system_update(job, node, report.as_ref(), &policy, is_paused);
    let owner = ObjectRef::cluster("Machine", find_settings_owner(store, node));
    Some(Job { schedule: Schedule::Window { window: declared.window, owner, waiting }, ..job })
}

async fn inspect(store: &Store, releases: &dyn Releases) -> Option<UpdateReport> {
    store.clock().timeout(READ_TIMEOUT, releases.inspect()).await?.ok()
}

fn describe_system_update(
    job: Job,
    node: &str,
    report: Option<&UpdateReport>,
    policy: &Policy,
    is_paused: bool,
) -> (Job, Waiting) {
    let Some(report) = report else { return (Job { state: JobState::Unknown, ..job }, Waiting::Nothing) };
    let (of_hearth, of_security) =
        (report.attempt.as_ref(), report.security.as_ref().and_then(|it| it.attempt.as_ref()));
    let needs_hearth = policy.hearth && report.untried_release().is_some();
    let needs_security = policy.security && !report.pending_packages().is_empty();
    let mut hearth_failure = of_hearth.filter(|_| needs_hearth).and_then(|it| it.message.clone());
    let security_failure = of_security.filter(|_| needs_security).and_then(|it| it.message.clone());
    // The check `own-update` reports this failure, but only on the main machine.
    let has_failed = hearth_failure.take_if(|_| node == MAIN).is_some();
    let is_waiting = needs_hearth && !has_failed || needs_security || policy.restart && report.needs_restart;
    let succeeded = of_hearth.into_iter().chain(of_security).filter(|it| it.phase == AttemptPhase::Succeeded);
    let job = Job {
        state: state_of(is_paused, has_failed, is_working(report) || report.is_changing()),
        last_success: succeeded.map(|attempt| attempt.started_at.0).max(),
        cause: security_failure.or(hearth_failure).map(Text::detail),
        ..job
    };
    (job, if is_waiting { Waiting::ForWindow } else { Waiting::Nothing })
}

fn describe_update_check(report: Option<&UpdateReport>) -> Option<Job> {
    let job = Job::new(JobKind::UpdateCheck, None);
    let Some(report) = report else { return Some(Job { state: JobState::Unknown, ..job }) };
    report.source.as_ref()?;
    let (interval, last_success) =
        (SignedDuration::try_from(CHECK_INTERVAL).ok()?, report.checked_at.as_ref().map(|time| time.0));
    // The check `update-source` reports a source that keeps failing.
    let is_watched = last_success.is_some() && report.check_failure.is_none();
    Some(Job {
        state: state_of(false, false, report.is_checking),
        last_success,
        next_run: last_success.and_then(|time| time.checked_add(interval).ok()),
        schedule: if is_watched { Schedule::Every(interval) } else { Schedule::Idle },
        ..job
    })
}
