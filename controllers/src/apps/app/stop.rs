//! Stops an app: its Routes (reverse proxy entries) switch to a splash page, and its Containers are set to `Stopped`.
//!
//! This edits the objects that are already stored for the app instead of building new ones from the compose file. So an
//! app can be stopped even if its image is missing or its compose file is invalid.

use std::time::Duration;

use hearth_engine::controller::Desired;
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{App, Container, ContainerSpec, Power};
use hearth_meta::{Text, Timestamp, labels, text};

use super::children::Children;
use super::databases::is_save;
use super::requests::switch;
use super::step::{AppStep, apply_one};
use super::tasks::Task;
use crate::apps::database::migration::is_migration;
use crate::support::typed::ResourceExt;

/// How long a container gets by default to exit for a backup or an update, before it is killed. That is enough for a
/// typical background job. A longer time would add downtime for programs that ignore the stop signal.
pub(crate) const MAINTENANCE_GRACE: Duration = Duration::from_secs(60);

/// Stops an app whose state is `Stopped`: its Routes switch to a splash page, then its containers stop.
pub(super) fn stop(desired: &Desired<App>, children: &Children) -> Vec<AppStep> {
    if desired.object.spec.state != Power::Stopped {
        return Vec::new();
    }
    let mut steps = show_page(children, Splash::Stopped);
    // Migration and dump jobs keep running, because a stopped app can be updated too. It can also be debugged.
    let is_exempt = |it: &Container| {
        is_migration(&it.spec) || is_save(it) || Task::of(&it.metadata) == Some(Task::OneOff)
    };
    let containers = children.containers.iter().filter(|it| !is_exempt(it));
    steps.extend(containers.filter_map(|container| stop_container(container)));
    steps
}

/// Switches the app's Routes to a splash page.
pub(super) fn show_page(children: &Children, page: Splash) -> Vec<AppStep> {
    children.routes.iter().filter_map(|route| switch(route, RouteMode::Splash, Some(page))).collect()
}

pub(super) fn stop_container(container: &Container) -> Option<AppStep> {
    let spec = ContainerSpec { power: Power::Stopped, ..container.spec.clone() };
    (spec != container.spec && !container.is_terminating())
        .then(|| apply_one(&Container { spec, ..container.clone() }))
}

/// Returns a warning if the container had to be killed after `since`, the start of an operation such as a backup.
pub(crate) fn describe_kill(container: &Container, since: Timestamp) -> Option<Text> {
    // Statuses contain whole seconds.
    container.status.as_ref()?.killed_at.as_ref().filter(|at| at.0.as_second() >= since.as_second())?;
    let service = container.metadata.labels.as_ref()?.get(labels::SERVICE)?;
    Some(text!(
        ServiceWasKilled,
        "Service {service} did not stop and was killed, so it may have lost work in progress; set init: true if it \
         ignores the stop signal, or increase its stop_grace_period if it needs more time"
    ))
}
