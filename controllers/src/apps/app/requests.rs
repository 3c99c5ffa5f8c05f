//! Makes an app's requests wait while Hearth restarts, reconfigures, updates, backs up or moves the app.
//!
//! The app's Routes (reverse proxy entries) switch to mode `Hold`, and no container stops before the proxy has confirmed
//! that and running requests have had time to finish. A Route that shows a status page keeps responding at once.

use std::collections::BTreeSet;

use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_engine::{Object, Store};
use hearth_kinds::container::ContainerType;
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{App, Container, Power, Route};
use hearth_meta::labels::{HOLD_ABANDONED, PAGE_KEPT};
use hearth_meta::{Reason, Summary, text};

use super::children::{Child, Children};
use super::observe::AppObservation;
use super::render::versioned_spec;
use super::step::{AppStep, apply_one};
use super::stop::show_page;
use super::{hold, restart};
use crate::support::typed::ResourceExt;

/// Limits how far a chain of waiting containers is followed, since dependencies may form a cycle.
const MAX_DEPTH: usize = 8;

/// Closes the app for an operation that stops it. Returns `None` once the containers may stop. `page` is shown to
/// browsers that have waited too long.
pub(super) fn close(desired: &Desired<App>, children: &Children, page: Splash) -> Option<Plan<AppStep>> {
    let steps = match desired.object.spec.state {
        Power::Stopped => show_page(children, Splash::Stopped),
        Power::Running => children.routes.iter().filter_map(|route| close_route(route, page)).collect(),
    };
    if steps.is_empty() { wait_for_drain(children).map(Plan::wait) } else { Some(Plan::steps(steps)) }
}

fn close_route(route: &Route, page: Splash) -> Option<AppStep> {
    if !may_keep_page(route) || route.spec.splash == Some(page) {
        return switch(route, closed_mode(Some(route)), Some(page));
    }
    let mut kept = route.clone();
    let label = kept.metadata.labels.get_or_insert_default().insert(PAGE_KEPT.into(), "true".into());
    (label.is_none() && !route.is_terminating()).then(|| apply_one(&kept))
}

fn may_keep_page(route: &Route) -> bool {
    route.spec.mode == RouteMode::Splash && route.spec.splash != Some(Splash::Stopped)
}

fn has_label(route: &Route, name: &str) -> bool {
    route.metadata.labels.as_ref().is_some_and(|labels| labels.contains_key(name))
}

/// Gives a declared Route the status page from before an operation, until the app is ready, has failed or is stopped.
pub(super) fn keep_page(declared: Object, stored: Option<&Route>) -> Object {
    let is_undecided = declared.spec_of::<Route>().is_some_and(|spec| {
        spec.mode == RouteMode::Splash && matches!(spec.splash, Some(Splash::Starting | Splash::Updating))
    });
    let stored = stored.filter(|route| is_undecided && may_keep_page(route) && has_label(route, PAGE_KEPT));
    let Some(stored) = stored else { return declared };
    let mut kept = declared.with_spec::<Route>(|spec| spec.splash = stored.spec.splash).unwrap_or(declared);
    kept.metadata.labels.get_or_insert_default().insert(PAGE_KEPT.into(), "true".into());
    kept
}

/// Returns the mode of a Route whose app is closed for an operation.
pub(super) fn closed_mode(stored: Option<&Route>) -> RouteMode {
    let is_forwarding =
        stored.is_some_and(|it| it.spec.mode != RouteMode::Splash && it.spec.upstream.is_some());
    if is_forwarding { RouteMode::Hold } else { RouteMode::Splash }
}

/// Holds the requests of the pages that need a container which `declared` replaces. Returns `None` once the containers
/// may be replaced. Replicas are replaced one by one, so they need no hold.
pub(super) fn close_for_change(
    app: &App,
    declared: &[Object],
    observed: &AppObservation,
) -> Option<Plan<AppStep>> {
    let children = &observed.children;
    let is_replaced = |name: &str| {
        let (new, old) = (declared.iter().find(|it| it.name() == name), children.find("Container", name));
        let is_serving = children.container(name).is_some_and(|it| {
            it.spec.power == Power::Running && it.spec.replicas.is_none() && hold::is_running(it)
        });
        is_serving
            && new.zip(old).is_some_and(|(new, old)| versioned_spec(new) != versioned_spec(&old.object))
    };
    let is_affected = |route: &&Route| {
        !has_label(route, HOLD_ABANDONED) && list_needed_by(route, children).into_iter().any(is_replaced)
    };
    let affected: Vec<&Route> = children.routes.iter().map(|route| &**route).filter(is_affected).collect();
    if affected.is_empty() || app.spec.state != Power::Running {
        return None;
    }
    let reason = app.current_status().and_then(|status| status.common.reason);
    let is_rejected = matches!(reason, Some(Reason::StepFailed | Reason::InvalidSpec | Reason::NameConflict));
    let may_open = !observed.moving.is_on_trial() && !observed.repair.holds_app();
    let step = |route: &Route| match (route.spec.mode, route.spec.splash) {
        (RouteMode::Upstream, _) => switch(route, RouteMode::Hold, Some(Splash::Starting)),
        // The old containers keep running if the new ones cannot be stored. The label prevents another hold for each
        // retry, and is removed when the Route is next written as declared.
        (RouteMode::Hold, Some(Splash::Starting)) if is_rejected && may_open => {
            let mut abandoned = route.clone();
            abandoned.metadata.labels.get_or_insert_default().insert(HOLD_ABANDONED.into(), "true".into());
            switch(&abandoned, RouteMode::Upstream, None)
        }
        _ => None,
    };
    let steps = Vec::from_iter(affected.into_iter().filter_map(step));
    let plan = if steps.is_empty() { Plan::wait(wait_for_drain(children)?) } else { Plan::steps(steps) };
    // Requests must not wait while the app queues for an install slot.
    Some(Plan { holds_slot: true, ..plan })
}

/// Whether a service that a Route needs is on its way to being ready, without anything having failed.
pub(super) fn is_coming_back(route: &Route, children: &Children) -> bool {
    let needed = list_needed_by(route, children);
    let mut services = needed.iter().filter_map(|name| children.find("Container", name));
    services.any(|service| is_underway(service, children, MAX_DEPTH))
}

/// Ends the holds that no operation will end soon, because `plan` is stuck before it gets to the Routes.
pub(super) fn release_stalled(
    desired: &Desired<App>,
    observed: &AppObservation,
    plan: Plan<AppStep>,
) -> Plan<AppStep> {
    let (children, storage) = (&observed.children, &observed.storage);
    if !plan.steps.is_empty() || children.routes.iter().all(|route| route.spec.mode != RouteMode::Hold) {
        return plan;
    }
    let has_operation = hold::active(observed).is_some()
        || restart::active(desired, observed).is_some()
        || storage.keeps_app_stopped()
        || observed.updates.journal.keeps_app_closed()
        || observed.moving.is_on_trial();
    let lacks_disk = storage.keeps_app_stopped() && storage.placement.closed_for.is_none();
    let is_brief =
        |wait: &Wait| matches!(wait.reason, Reason::Applying | Reason::Starting | Reason::Removing);
    let mut data = children.of_kind("Database").chain(children.of_kind("Volume"));
    let is_busy = has_operation
        || plan.wait.as_ref().is_some_and(is_brief)
        || children.any_container_in_progress()
        || data.any(|child| is_underway(child, children, MAX_DEPTH));
    if is_busy && plan.blocked.is_none() && !lacks_disk {
        return plan;
    }
    let release = |route: &Route| {
        let container = route.spec.upstream.as_ref().and_then(|it| children.container(&it.container));
        let is_ready =
            container.is_some_and(|it| hold::is_running(it) && it.summary() == Some(Summary::Ready));
        if is_ready && !has_operation && !observed.repair.holds_app() {
            switch(route, RouteMode::Upstream, None)
        } else {
            switch(route, RouteMode::Splash, route.spec.splash)
        }
    };
    let stalled = children.routes.iter().filter(|route| {
        route.spec.mode == RouteMode::Hold && !is_draining(route) && !is_coming_back(route, children)
    });
    let steps = Vec::from_iter(stalled.filter_map(|route| release(route)));
    if steps.is_empty() { plan } else { Plan::steps(steps) }
}

/// Returns the step that gives a stored Route this mode and page, unless it has them.
pub(super) fn switch(route: &Route, mode: RouteMode, page: Option<Splash>) -> Option<AppStep> {
    let mut switched = route.clone();
    (switched.spec.mode, switched.spec.splash) = (mode, page);
    if mode == RouteMode::Splash {
        switched.spec.upstream = None;
    }
    (switched.spec != route.spec && !route.is_terminating()).then(|| apply_one(&switched))
}

/// A broken or paused proxy is not waited for, since it must not prevent a backup or a restart.
fn is_draining(route: &Route) -> bool {
    route.spec.mode == RouteMode::Hold
        && !route.is_terminating()
        && route.current_status().is_none_or(|status| status.common.reason == Some(Reason::Applying))
}

fn wait_for_drain(children: &Children) -> Option<Wait> {
    let draining = children.routes.iter().filter(|route| is_draining(route));
    let awaited = Vec::from_iter(draining.map(|route| route.reference()));
    let is_running = children.containers.iter().any(|container| container.spec.power == Power::Running);
    (is_running && !awaited.is_empty()).then(|| wait_for_proxy().on(awaited))
}

pub(crate) fn wait_for_proxy() -> Wait {
    Wait::new(Reason::Applying, text!(RequestHoldAwaited, "Waiting for the reverse proxy to hold requests"))
}

/// Whether a Container reports that it will be replaced once the requests of its app are held.
pub(crate) fn awaits_hold(container: &Container) -> bool {
    let message = container.status.as_ref().and_then(|status| status.common.message.as_ref());
    message.is_some_and(|message| message.code() == Some("RequestHoldAwaited"))
}

/// Whether a service that a Route needs is waiting for a hold.
pub(super) fn is_hold_requested(route: &Route, children: &Children) -> bool {
    list_needed_by(route, children).into_iter().filter_map(|name| children.container(name)).any(awaits_hold)
}

/// Whether requests that need this service of an app still pass the proxy, or are still running.
pub(crate) fn has_unheld_route(store: &Store, app_uid: &str, service: &str) -> bool {
    let Ok(children) = Children::read(store.dependents(app_uid)) else { return false };
    children.routes.iter().any(|route| {
        let target = route.spec.upstream.as_ref().and_then(|it| children.container(&it.container));
        (route.spec.mode == RouteMode::Upstream && !route.is_terminating() || is_draining(route))
            && target.is_some_and(|container| container.spec.replicas.is_none())
            && list_needed_by(route, &children).contains(service)
    })
}

/// Returns the names of the service that a Route leads to and of all services that it depends on.
fn list_needed_by<'a>(route: &'a Route, children: &'a Children) -> BTreeSet<&'a str> {
    let mut pending = Vec::from_iter(route.spec.upstream.iter().map(|upstream| upstream.container.as_str()));
    let mut needed = BTreeSet::new();
    while let Some(name) = pending.pop() {
        let is_service = |container: &&Container| container.spec.r#type == ContainerType::Service;
        let Some(container) = children.container(name).filter(is_service) else { continue };
        if needed.insert(name) {
            pending.extend(container.spec.depends_on.iter().map(|dependency| dependency.container.as_str()));
            pending.extend(container.spec.network_of.as_deref());
        }
    }
    needed
}

/// Whether a child will become ready without help. It may still report a wait for a child that has just become ready.
fn is_underway(child: &Child, children: &Children, depth: usize) -> bool {
    let blockers = child.status.iter().flat_map(|status| &status.blocked_by);
    let mut blockers = blockers.map(|blocker| children.find(&blocker.kind, &blocker.name)).peekable();
    let is_passing =
        |it: &Child| it.summary() == Some(Summary::Ready) || is_underway(it, children, depth - 1);
    match child.summary() {
        None | Some(Summary::Progressing | Summary::Removing) => true,
        Some(Summary::Waiting) if depth > 0 => {
            blockers.peek().is_some() && blockers.all(|blocker| blocker.is_some_and(is_passing))
        }
        // One failed observation must not end a hold with a status page.
        Some(_) => child.status.as_ref().is_some_and(|it| it.reason == Some(Reason::BackendUnavailable)),
    }
}
