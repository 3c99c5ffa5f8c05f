//! Decides whether a service that keeps crashing after an update has failed for good.
//!
//! Many services exit until another service, such as their database, is up. A crash loop therefore counts against the
//! new version only when the service crashes in a run that began after all other services were up.

use std::sync::Arc;

use hearth_kinds::container::{ContainerType, PortState};
use hearth_kinds::{Container, ContainerStatus};
use hearth_meta::{SignedDuration, Summary, Timestamp};

use crate::support::typed::ResourceExt;

/// How long a service may still need after its health check has passed or its port has opened.
const WARM_UP: SignedDuration = SignedDuration::from_secs(10);

/// How long an unchanged service gets to start if it has neither a health check nor a known port.
const UNCHECKED_START: SignedDuration = SignedDuration::from_secs(60);

/// Whether the container has crashed although all the others were up. `is_changed` says whether the update changes a
/// container.
pub(super) fn is_final(
    crashing: &Container,
    containers: &[Arc<Container>],
    is_changed: impl Fn(&Container) -> bool,
) -> bool {
    let crashed_run = crashing.current_status().filter(|status| !is_running(status));
    let Some(started_at) = crashed_run.and_then(|status| status.started_at.as_ref()) else { return false };
    containers
        .iter()
        .filter(|other| other.name() != crashing.name() && !waits_for(other, crashing))
        .all(|other| up_since(other, is_changed(other)).is_some_and(|at| at <= started_at.0))
}

/// A dependent that already runs isn't waiting. It may be running a migration that the crashing service needs.
fn waits_for(container: &Container, dependency: &Container) -> bool {
    container.current_status().is_some_and(|status| !is_running(status))
        && container.spec.depends_on.iter().any(|it| it.container == dependency.name())
}

/// Returns the time from which other services can rely on the container, or `None` if that is unknown. A changed
/// service without any check may be migrating its data for as long as its deadline allows.
fn up_since(container: &Container, is_changed: bool) -> Option<Timestamp> {
    let status = container.current_status()?;
    let is_checked = container.spec.r#type == ContainerType::Job
        || status.health.is_some()
        || status.port.is_some_and(|port| port.state == PortState::Open);
    let margin = if is_checked { WARM_UP } else { (!is_changed).then_some(UNCHECKED_START)? };
    ready_since(status)?.checked_add(margin).ok()
}

fn is_running(status: &ContainerStatus) -> bool {
    status.state.as_deref() == Some("running")
}

/// Returns the time at which the container became ready, if it is ready now.
pub(super) fn ready_since(status: &ContainerStatus) -> Option<Timestamp> {
    let ready = status.common.conditions.iter().find(|condition| condition.type_ == "Ready")?;
    (status.common.summary == Some(Summary::Ready)).then_some(ready.last_transition_time.0)
}
