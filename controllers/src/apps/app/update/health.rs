//! Decides whether an app's new version is healthy after an update, has failed, or needs more time. A failure rolls the
//! update back.
//!
//! The decision follows from the statuses of the app's Containers and from their deadlines. A `Transaction` is the
//! update in progress, and a `Rendering` holds the new version's spec and services.

use hearth_kinds::container::{ContainerType, DependencyCondition};
use hearth_kinds::{Container, ContainerSpec, ContainerStatus};
use hearth_meta::{Reason, SignedDuration, Summary, Text, Timestamp, text};

use super::crash_loop::{self, ready_since};
use super::journal::Transaction;
use crate::apps::app::children::Children;
use crate::apps::app::render::Rendering;
use crate::apps::app::tasks::Task;
use crate::apps::app::{MAINTENANCE_GRACE, repair};
use crate::support::typed::ResourceExt;

/// How long a new image without a health check has to run. Most that reject their data or settings exit sooner.
const PROBATION: SignedDuration = SignedDuration::from_secs(5);

/// The minimum time that Docker gets to create and start the containers, however short their deadline is.
const TIME_TO_CREATE: SignedDuration = SignedDuration::from_secs(60);

/// The interval of a fallback check. Normally a starting container reports the end of its own deadline, which triggers
/// a reconcile.
const RECHECK: SignedDuration = SignedDuration::from_secs(600);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Health {
    Healthy,
    Failed(Text),
    /// The result is undecided, and has to be checked again by this time.
    Undecided(Timestamp),
}

/// Whether the statuses of the containers say nothing about the version, because Hearth cannot see or start them.
pub(in crate::apps::app) fn is_suspended(children: &Children) -> bool {
    let parts = ["Container", "Volume", "Network"].into_iter().flat_map(|kind| children.of_kind(kind));
    is_database_rebuilt(children)
        || parts.filter_map(|child| child.status.as_ref()?.reason).any(|reason| {
            matches!(
                reason,
                Reason::BackendUnavailable | Reason::AgentUnavailable | Reason::Paused | Reason::ObserveOnly
            )
        })
}

/// Whether a database server that several apps share is down to rebuild its indexes. This update's image pull may have
/// caused that.
pub(super) fn is_database_rebuilt(children: &Children) -> bool {
    children
        .of_kind("Database")
        .any(|it| it.status.as_ref().is_some_and(|it| it.reason == Some(Reason::Starting)))
}

/// Returns the time at which every service's deadline has passed, even if the services start one after another.
pub(super) fn final_deadline(rendering: &Rendering<'_>, since: Timestamp) -> Timestamp {
    let all = SignedDuration::from_secs(rendering.app().spec.health_deadline_seconds) * count(rendering);
    after(since, all.max(TIME_TO_CREATE))
}

/// Checks the health of the applied containers. Hearth has watched them without interruption from the time `since`.
pub(super) fn check_health(
    transaction: &Transaction,
    rendering: &Rendering<'_>,
    children: &Children,
    since: Timestamp,
) -> Health {
    let mut clock = Deadlines::new(rendering, children, since);
    if transaction.snapshot.is_none() {
        // An update without a snapshot has not stopped the old containers yet, so add the time that they need to stop.
        clock.last = after(clock.last, time_to_stop(rendering));
    }
    let changed: Vec<String> = transaction
        .to
        .changed_services(&transaction.from)
        .map(|name| rendering.container_name(name))
        .collect();
    let is_changed = |container: &Container| changed.iter().any(|name| name == container.name());
    let mut recheck_times = Vec::new();
    for service in rendering.services().iter().filter(|it| !transaction.failing_before.contains(&it.name)) {
        let container = children.container(&rendering.container_name(&service.name));
        let is_on_its_own =
            container.is_some_and(|it| crash_loop::is_final(it, &children.containers, is_changed));
        let crash_loop = if is_on_its_own { after(since, PROBATION) } else { clock.crash_loop };
        match check_container(
            container,
            container.is_some_and(is_changed),
            &Deadlines { crash_loop, ..clock },
        ) {
            Health::Healthy => {}
            Health::Failed(message) => {
                return Health::Failed(crate::apps::app::status::quote_service(&service.name, &message));
            }
            Health::Undecided(until) => recheck_times.push(until),
        }
    }
    for job in repair::find_jobs(rendering, children).into_iter().filter(|it| !it.is_terminating()) {
        match check_container(Some(job), false, &clock) {
            Health::Healthy => {}
            Health::Failed(cause) => {
                return Health::Failed(text!(RepairFailed, "Could not repair the restored data: {cause}"));
            }
            Health::Undecided(until) => recheck_times.push(until),
        }
    }
    recheck_times.into_iter().min().map_or(Health::Healthy, Health::Undecided)
}

/// Whether a container is starting or a job is running, within its own deadline.
pub(super) fn is_any_working(children: &Children) -> bool {
    let lasting = children.containers.iter().filter(|container| Task::of(&container.metadata).is_none());
    lasting.filter_map(|container| container.status.as_ref()).any(is_working)
}

pub(super) fn is_working(status: &ContainerStatus) -> bool {
    status.common.reason == Some(Reason::Starting) && status.state.as_deref() == Some("running")
}

#[derive(Clone, Copy)]
struct Deadlines {
    now: Timestamp,
    since: Timestamp,
    crash_loop: Timestamp,
    /// The deadline for a container that has any other problem.
    own: Timestamp,
    /// The deadline for a container that waits for another, or that keeps restarting.
    last: Timestamp,
}

impl Deadlines {
    /// The time that one container takes, for example to migrate, doesn't count against the containers that wait for
    /// it.
    fn new(rendering: &Rendering<'_>, children: &Children, since: Timestamp) -> Self {
        let now = rendering.desired.now;
        let health = SignedDuration::from_secs(rendering.app().spec.health_deadline_seconds);
        // Otherwise a container in a crash loop would get a new deadline after each restart.
        let is_steady = |status: &ContainerStatus| {
            status.restarts.unwrap_or_default() == 0
                || status.started_at.as_ref().is_some_and(|at| at.0 <= after(since, health))
        };
        let (mut services_done, mut all_done) = (since, since);
        let is_awaited = |job: &Container| {
            let mut dependencies = children.containers.iter().flat_map(|other| &other.spec.depends_on);
            dependencies.any(|it| it.container == job.name() && it.condition != DependencyCondition::Started)
        };
        for container in
            children.containers.iter().filter(|it| it.spec.r#type != ContainerType::Job || is_awaited(it))
        {
            let Some(status) = container.status.as_ref().filter(|status| is_steady(status)) else { continue };
            let (spec, is_job) = (&container.spec, container.spec.r#type == ContainerType::Job);
            let allowed = if is_job { spec.job_deadline_seconds() } else { spec.start_deadline_seconds() };
            let done = match ready_since(status) {
                _ if is_working(status) => now,
                // The extension is limited, because the container's health may flap.
                Some(at) => at.min(after(since, SignedDuration::from_secs(allowed) * count(rendering))),
                None => continue,
            };
            all_done = all_done.max(done);
            if !is_job && spec.migration_deadline_seconds.is_some() {
                services_done = services_done.max(done);
            }
        }
        let own = after(services_done, health);
        // A crash loop may end once the other services are up.
        let crash_loop = if count(rendering) > 1 { own } else { after(since, PROBATION) };
        Self { now, since, crash_loop, own, last: final_deadline(rendering, all_done) }
    }
}

fn count(rendering: &Rendering<'_>) -> i32 {
    i32::try_from(rendering.services().len()).unwrap_or(1)
}

fn check_container(container: Option<&Container>, is_new: bool, clock: &Deadlines) -> Health {
    let unknown = ContainerStatus::default();
    let status = container.and_then(ResourceExt::current_status).unwrap_or(&unknown);
    let failed = || Health::Failed(describe_failure(status));
    let wait = |until: Timestamp, then| match clock.now < until {
        true => Health::Undecided(until.min(after(clock.now, RECHECK))),
        false => then,
    };
    let after_start = |seconds| after(clock.since, SignedDuration::from_secs(seconds));
    let is_running = status.state.as_deref() == Some("running");
    let spec = container.map(|container| &container.spec);
    let job = spec.filter(|spec| spec.r#type == ContainerType::Job);
    // Hearth's own early health check says as little about the next seconds as an open port does.
    let is_unproven = status.health.is_none() || status.early_check.is_some();
    match (status.common.summary, status.common.reason, job) {
        (Some(Summary::Ready), ..) if is_new && is_running && is_unproven => {
            // A clock that was ahead may have dated the start.
            let started_at = status.started_at.as_ref().filter(|time| time.0 < after(clock.now, RECHECK));
            let started_at = started_at.map_or(clock.since, |time| time.0.max(clock.since));
            wait(after(started_at, PROBATION), Health::Healthy)
        }
        (Some(Summary::Ready), ..) => Health::Healthy,
        (_, Some(Reason::CrashLoopBackOff), _) if has_recovered(status) => Health::Healthy,
        (_, Some(Reason::CrashLoopBackOff), _) => wait(clock.crash_loop, failed()),
        (_, Some(Reason::JobFailed | Reason::InvalidSpec | Reason::DataNotWritable), _) => failed(),
        (_, Some(Reason::HealthDeadlineExceeded), _) => {
            wait(after_start(spec.map_or(0, ContainerSpec::start_deadline_seconds)), failed())
        }
        (Some(Summary::Failed | Summary::Degraded | Summary::NeedsYou), ..) => wait(clock.own, failed()),
        // The update does not wait long for a job that no service waits for.
        (.., Some(job)) if is_running => wait(after_start(job.health_deadline_seconds), Health::Healthy),
        _ => wait(clock.last, failed()),
    }
}

/// Names the port also if the container happens to be restarting at the deadline.
fn describe_failure(status: &ContainerStatus) -> Text {
    let message =
        status.common.message.clone().unwrap_or_else(|| text!(DidNotStart, "The container did not start"));
    let has_crashed = matches!(status.common.reason, Some(Reason::Restarting | Reason::CrashLoopBackOff));
    match status.port.and_then(|port| port.awaited()).filter(|_| has_crashed) {
        Some(port) => text!(AndPortSilent, "{message}, and port {port} is not responding"),
        None => message,
    }
}

fn has_recovered(status: &ContainerStatus) -> bool {
    status.crash_loop.as_ref().is_some_and(|crash_loop| crash_loop.recovering)
        && status.health.as_deref().is_none_or(|health| health == "healthy")
}

fn after(time: Timestamp, duration: SignedDuration) -> Timestamp {
    time.saturating_add(duration).unwrap_or(Timestamp::MAX)
}

/// Returns the time at which the update fails because of a service that is failing now.
pub(super) fn failing_deadline(
    transaction: &Transaction,
    rendering: &Rendering<'_>,
    children: &Children,
    since: Timestamp,
) -> Option<Timestamp> {
    let is_failing = |name: &str| {
        let summary = children.container(&rendering.container_name(name)).and_then(ResourceExt::summary);
        matches!(summary, Some(Summary::Failed | Summary::Degraded | Summary::NeedsYou))
    };
    let mut services =
        rendering.services().iter().filter(|it| !transaction.failing_before.contains(&it.name));
    services.any(|service| is_failing(&service.name)).then(|| Deadlines::new(rendering, children, since).own)
}

/// Returns the latest time at which the update fails if no container makes progress.
pub(super) fn latest_failure(
    transaction: &Transaction,
    rendering: &Rendering<'_>,
    children: &Children,
    since: Timestamp,
) -> Timestamp {
    let last = Deadlines::new(rendering, children, since).last;
    if transaction.snapshot.is_none() { after(last, time_to_stop(rendering)) } else { last }
}

/// Returns the longest grace period of the app's services.
fn time_to_stop(rendering: &Rendering<'_>) -> SignedDuration {
    let graces = rendering.services().iter().map(|service| service.stop_grace.unwrap_or(MAINTENANCE_GRACE));
    SignedDuration::from_secs(graces.max().unwrap_or_default().as_secs().cast_signed())
}
