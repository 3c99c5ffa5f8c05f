//! Decides whether a new version works.

use hearth_kinds::container::ContainerType;
use hearth_kinds::{Container, ContainerStatus};
use hearth_meta::{Reason, SignedDuration, Summary, Timestamp};

use super::journal::Transaction;
use crate::app::children::Children;
use crate::app::render::Rendering;
use crate::typed::ResourceExt;

/// How long a new image without a health check has to run. Most that reject their data or settings exit sooner.
const PROBATION: SignedDuration = SignedDuration::from_secs(5);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Health {
    Healthy,
    Failed(String),
    /// It has to be judged again at this time at the latest.
    Open(Timestamp),
}

/// Whether the statuses of the containers say nothing about the version, because Hearth cannot see or start them.
pub(super) fn is_suspended(children: &Children) -> bool {
    let children = ["Container", "Volume", "Network"].into_iter().flat_map(|kind| children.of_kind(kind));
    children.filter_map(|child| child.status.as_ref()?.reason).any(|reason| {
        matches!(
            reason,
            Reason::BackendUnavailable | Reason::AgentUnavailable | Reason::Paused | Reason::ObserveOnly
        )
    })
}

/// When the last service has had its time, even if each has to wait for the one before.
pub(super) fn final_deadline(rendering: &Rendering<'_>, since: Timestamp) -> Timestamp {
    let services = i64::try_from(rendering.services().len()).unwrap_or(1);
    after(since, SignedDuration::from_secs(rendering.app().spec.health_deadline_seconds * services))
}

/// Judges the applied containers, which Hearth has watched without interruption `since`.
pub(super) fn judge(
    transaction: &Transaction,
    rendering: &Rendering<'_>,
    children: &Children,
    since: Timestamp,
) -> Health {
    let deadline = after(since, SignedDuration::from_secs(rendering.app().spec.health_deadline_seconds));
    // Many services exit again and again until another one answers.
    let crash_loop = if rendering.services().len() > 1 { deadline } else { after(since, PROBATION) };
    let clock = Deadlines {
        now: rendering.desired.now,
        since,
        crash_loop,
        own: deadline,
        last: final_deadline(rendering, since),
    };
    let mut open = Vec::new();
    for service in rendering.services().iter().filter(|it| !transaction.failing_before.contains(&it.name)) {
        let is_new = transaction.to.changed_services(&transaction.from).any(|name| *name == service.name);
        match judge_container(children.container(&rendering.container_name(&service.name)), is_new, &clock) {
            Health::Healthy => {}
            Health::Failed(message) => {
                return Health::Failed(format!("Service {}: {message}", service.name));
            }
            Health::Open(until) => open.push(until),
        }
    }
    open.into_iter().min().map_or(Health::Healthy, Health::Open)
}

struct Deadlines {
    now: Timestamp,
    since: Timestamp,
    crash_loop: Timestamp,
    /// For a container that has another problem.
    own: Timestamp,
    /// For one that is still starting or waits for another.
    last: Timestamp,
}

fn judge_container(container: Option<&Container>, is_new: bool, clock: &Deadlines) -> Health {
    let unknown = ContainerStatus::default();
    let status = container.and_then(ResourceExt::current_status).unwrap_or(&unknown);
    let failed =
        || Health::Failed(status.common.message.clone().unwrap_or_else(|| "It did not start".to_owned()));
    let wait = |until, then| if clock.now < until { Health::Open(until) } else { then };
    let is_running = status.state.as_deref() == Some("running");
    let is_job = container.is_some_and(|container| container.spec.r#type == ContainerType::Job);
    match (status.common.summary, status.common.reason) {
        (Some(Summary::Ready), _) if is_new && is_running && status.health.is_none() => {
            let started_at = status.started_at.as_ref().map_or(clock.since, |time| time.0.max(clock.since));
            wait(after(started_at, PROBATION), Health::Healthy)
        }
        (Some(Summary::Ready), _) => Health::Healthy,
        (_, Some(Reason::CrashLoopBackOff)) if has_recovered(status) => Health::Healthy,
        (_, Some(Reason::CrashLoopBackOff)) => wait(clock.crash_loop, failed()),
        (_, Some(Reason::JobFailed | Reason::InvalidSpec | Reason::DataNotWritable)) => failed(),
        (Some(Summary::Failed | Summary::Degraded | Summary::NeedsYou), _) => wait(clock.own, failed()),
        // A job may run for days. A service that waits for it fails in its place.
        _ if is_job && is_running => wait(clock.own, Health::Healthy),
        _ => wait(clock.last, failed()),
    }
}

fn has_recovered(status: &ContainerStatus) -> bool {
    status.crash_loop.as_ref().is_some_and(|crash_loop| crash_loop.recovering)
        && status.health.as_deref().is_none_or(|health| health == "healthy")
}

fn after(time: Timestamp, duration: SignedDuration) -> Timestamp {
    time.saturating_add(duration).unwrap_or(Timestamp::MAX)
}
