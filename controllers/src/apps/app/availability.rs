//! Decides whether a visitor can open an app, and if not, why.
//!
//! The answer follows from what the proxy and the containers were last observed to do. Summaries and the spec only
//! explain it: a paused app says `Paused` whether or not it runs, and keeps running after its spec says `Stopped`.

use hearth_engine::controller::{Desired, Unavailable};
use hearth_kinds::app::{Availability, AvailabilityReason as Cause};
use hearth_kinds::container::PortState;
use hearth_kinds::route::RouteMode;
use hearth_kinds::{App, AppStatus, Container, ContainerStatus, Power, Route};
use hearth_meta::{Reason, Summary};

use super::children::Children;
use super::observe::AppObservation;
use super::render::Rendering;
use super::{hold, restart};
use crate::hold::Holder;
use crate::support::typed::ResourceExt;

/// The availability of an app that could not be observed.
pub(super) fn unknown(error: &Unavailable) -> Availability {
    let is_silent = error.0.has_code("AppUnknownSince") || error.0.has_code("MachineJoinAwaited");
    Availability::from(if is_silent { Cause::MachineUnreachable } else { Cause::BackendUnavailable })
}

/// `status` is the new status, which still has the previous availability.
pub(super) fn decide(desired: &Desired<App>, observed: &AppObservation, status: &AppStatus) -> Availability {
    let children = &observed.children;
    let mut containers = children.containers.iter().filter_map(|container| container.status.as_ref());
    if desired.deleting {
        return Cause::Removing.into();
    }
    if containers
        .any(|it| matches!(it.common.reason, Some(Reason::BackendUnavailable | Reason::AgentUnavailable)))
    {
        return Cause::BackendUnavailable.into();
    }
    let is_open = observed.rendering().is_some_and(|rendering| {
        if rendering.has_route() {
            let route = children.route(desired.name());
            route.is_some_and(|route| {
                is_forwarding(route, status.is_available()) && responds(route, children)
                    || is_left_open(route, children)
            })
        } else {
            !observed.updates.journal.keeps_app_closed() && are_services_ready(&rendering, children)
        }
    });
    if is_open { Availability::AVAILABLE } else { explain(desired, observed, status).into() }
}

fn explain(desired: &Desired<App>, observed: &AppObservation, status: &AppStatus) -> Cause {
    let (children, storage) = (&observed.children, &observed.storage);
    let route = children.route(desired.name());
    let is_stopped = desired.object.spec.state == Power::Stopped;
    let lacks_disk = storage.keeps_app_stopped() && storage.placement.closed_for.is_none()
        || matches!(
            status.common.reason,
            Some(Reason::DiskMissing | Reason::FolderMissing | Reason::NasUnreachable)
        );
    // An operation that is paused or has failed doesn't end by itself.
    let is_underway = matches!(status.common.summary, Some(Summary::Progressing | Summary::Waiting));
    let holder =
        hold::active(observed).filter(|_| !lacks_disk && (is_underway || status.stopped_for.is_some()));
    let operation = find_operation(desired, observed).filter(|_| is_underway);
    match (holder, operation) {
        (Some(holder), _) => cause_of(holder),
        _ if is_stopped => Cause::Stopped,
        _ if lacks_disk => Cause::DiskMissing,
        _ if route.is_some_and(is_proxy_down) => Cause::RouteDown,
        (_, Some(operation)) => operation,
        _ if is_underway && status.common.reason != Some(Reason::DeviceMissing) => Cause::Starting,
        _ if route.is_some_and(|route| responds(route, children)) => Cause::RouteDown,
        _ => Cause::ServiceDown,
    }
}

/// Returns the operation for which the App controller itself keeps the app closed.
fn find_operation(desired: &Desired<App>, observed: &AppObservation) -> Option<Cause> {
    let mode = observed.children.route(desired.name()).map(|route| route.spec.mode);
    let is_held = mode == Some(RouteMode::Hold);
    let journal = &observed.updates.journal;
    if observed.storage.placement.closed_for.is_some() || observed.moving.is_on_trial() {
        Some(Cause::Moving)
    } else if observed.repair.holds_app() {
        Some(Cause::Restoring)
    } else if restart::active(desired, observed).is_some() {
        Some(Cause::Restarting)
    } else if journal.keeps_app_closed() || is_held && journal.transaction.is_some() {
        Some(Cause::Updating)
    } else {
        // The requests still wait after an operation, until the app has started and the proxy has ended the hold.
        let before = desired.object.status.as_ref().and_then(|status| status.availability);
        let ongoing = before.filter(|it| it.is_maintenance()).and_then(|it| it.reason);
        ongoing.filter(|_| mode != Some(RouteMode::Splash)).or(is_held.then_some(Cause::Restarting))
    }
}

fn cause_of(holder: &Holder) -> Cause {
    match holder {
        Holder::Import(_) => Cause::Importing,
        Holder::Restore(_) => Cause::Restoring,
        Holder::Backup(_) => Cause::BackingUp,
        Holder::Export(_) => Cause::Exporting,
        Holder::Update => Cause::Updating,
        Holder::Move(_) | Holder::Return(_) | Holder::DiskMove => Cause::Moving,
        Holder::Restart => Cause::Restarting,
    }
}

fn is_proxy_down(route: &Route) -> bool {
    route.status.as_ref().is_some_and(|status| status.common.reason == Some(Reason::BackendUnavailable))
}

/// Whether the proxy passes requests on. While it is being reconfigured, it still does what it did before.
fn is_forwarding(route: &Route, was_available: bool) -> bool {
    if route.spec.mode != RouteMode::Upstream || route.is_terminating() || is_proxy_down(route) {
        return false;
    }
    let Some(status) = route.current_status() else { return was_available };
    let differences = &status.common.differences;
    let keeps_host =
        |observed: &String| route.spec.hosts.first().is_some_and(|it| observed.contains(&format!("{it:?}")));
    let lacks_only_aliases = !differences.is_empty()
        && differences
            .iter()
            .all(|it| it.field == "spec.hosts" && it.observed.as_ref().is_some_and(keeps_host));
    status.applied || lacks_only_aliases || was_available && status.common.reason == Some(Reason::Applying)
}

/// Whether a pause has kept a change from the proxy, which therefore still leads to a container that is up.
fn is_left_open(route: &Route, children: &Children) -> bool {
    let paused = route.current_status().filter(|status| status.common.reason == Some(Reason::Paused));
    let mut differences = paused.into_iter().flat_map(|status| &status.common.differences);
    let Some(action) = differences.find(|it| it.field == "spec.mode").and_then(|it| it.observed.as_ref())
    else {
        return false;
    };
    children.containers.iter().filter(|container| is_up(container)).any(|container| {
        let mut addresses = container.status.iter().flat_map(|status| &status.addresses);
        addresses.any(|address| action.contains(&format!(" {}:", address.ip)))
    })
}

/// Whether the container that a Route leads to accepts requests from the proxy.
fn responds(route: &Route, children: &Children) -> bool {
    let container = route.spec.upstream.as_ref().and_then(|upstream| children.container(&upstream.container));
    container.is_some_and(|container| {
        let port = container.status.as_ref().and_then(|status| status.port);
        is_up(container)
            && port.is_none_or(|it| it.state == PortState::Open)
            && is_connected(container, children)
    })
}

/// Whether a container has an address on the network through which the proxy reaches it.
fn is_connected(container: &Container, children: &Children) -> bool {
    let owner = match &container.spec.network_of {
        Some(name) => children.container(name).filter(|owner| hold::is_running(owner)),
        None => Some(container),
    };
    owner.is_some_and(|owner| {
        let mut addresses = owner.status.iter().flat_map(|status| &status.addresses);
        let network = owner.spec.networks.first().filter(|_| !owner.spec.host_network);
        owner.spec.replicas.is_some()
            || network.is_none_or(|link| addresses.any(|it| it.network == link.name))
    })
}

/// Whether every long-running service is ready. An app that consists only of jobs is ready once they have completed.
fn are_services_ready(rendering: &Rendering<'_>, children: &Children) -> bool {
    let has_only_jobs = rendering.services().iter().all(|service| service.job);
    let is_ready = |container: &Container| {
        let Some(status) = &container.status else { return false };
        if status.completed_at.is_some() {
            return rendering.app().spec.state == Power::Running;
        }
        let is_starting = status.waiting_since.is_some() || status.common.reason == Some(Reason::Restarting);
        !has_only_jobs && !is_starting && is_up(container)
    };
    let mut needed = rendering.services().iter().filter(|service| has_only_jobs || !service.job);
    needed.all(|service| children.container(&rendering.container_name(&service.name)).is_some_and(is_ready))
}

/// A failing health check counts as down even if the port is open, because a hung program still accepts connections.
fn is_up(container: &Container) -> bool {
    let is_healthy = |status: &ContainerStatus| {
        if container.spec.replicas.is_some() {
            return status.replicas.iter().any(|replica| replica.ready);
        }
        status.health.as_deref().is_none_or(|health| health == "healthy")
            && status.crash_loop.as_ref().is_none_or(|crash_loop| crash_loop.recovering)
    };
    hold::is_running(container) && container.status.as_ref().is_some_and(is_healthy)
}
