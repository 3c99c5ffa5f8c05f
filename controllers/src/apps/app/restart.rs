//! Restarts an app on request: it stops all services, after which the App controller starts them again as usual, in
//! dependency order.
//!
//! The request is an annotation on the App. Once all services have stopped, its value is copied to
//! `status.restartedFor` to acknowledge it. Both are stored and the spec is not changed, so neither a client that
//! disconnects nor a crash leaves the app stopped.

use hearth_engine::Object;
use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::container::ContainerType;
use hearth_kinds::route::Splash;
use hearth_kinds::{App, Container, Power};
use hearth_meta::labels::RESTART_REQUESTED_AT;
use hearth_meta::{Reason, text};

use super::image_pins::image_pins;
use super::observe::AppObservation;
use super::step::AppStep;
use super::stop::stop_container;
use super::teardown::has_dependents;
use super::{hold, hooks, requests};
use crate::hold::Holder;
use crate::support::typed::ResourceExt;

mod name_servers;

pub(super) use name_servers::follow_name_servers;

/// Returns the restart request if it is not acknowledged yet.
pub(super) fn pending(app: &App) -> Option<&String> {
    let acknowledged = app.status.as_ref().and_then(|status| status.restarted_for.as_ref());
    app.metadata
        .annotations
        .as_ref()?
        .get(RESTART_REQUESTED_AT)
        .filter(|request| Some(*request) != acknowledged)
}

/// Returns the pending request once no other operation, such as a backup, has priority. A hook (one of the app's own
/// commands) that is due runs first, because it would fail if its service were stopped.
pub(super) fn active<'a>(desired: &'a Desired<App>, observed: &AppObservation) -> Option<&'a String> {
    pending(&desired.object).filter(|_| {
        !desired.deleting
            && desired.object.spec.state == Power::Running
            && hold::first_request(desired, observed).is_some_and(|first| first.holder == Holder::Restart)
            && hooks::plan_due(desired, observed).is_none()
    })
}

/// Holds the app's requests, and stops each service before its dependencies.
pub(super) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    active(desired, observed)?;
    let children = &observed.children;
    if let Some(closing) = requests::close(desired, children, Splash::Starting) {
        return Some(closing);
    }
    let remaining = Vec::from_iter(children.containers.iter().filter(|it| !hold::has_stopped(it)).cloned());
    let next = remaining.iter().filter(|it| !has_dependents(it.name(), &remaining));
    let steps = Vec::from_iter(next.filter_map(|container| stop_container(container)));
    // Keep waiting after all services have stopped: nothing may start them before the acknowledgment is stored.
    let awaited = remaining.iter().map(|container| container.reference()).collect();
    let wait =
        Wait::new(Reason::Applying, text!(StoppingForRestart, "Stopping the app's services for a restart"))
            .on(awaited);
    Some(if steps.is_empty() { Plan::wait(wait) } else { Plan::steps(steps) })
}

/// Returns the new value of `status.restartedFor`. A stop for another reason, such as a backup, fulfills the request
/// too.
pub(super) fn acknowledgment(app: &App, observed: &AppObservation) -> Option<String> {
    pending(app).filter(|_| observed.children.containers.iter().all(|it| hold::has_stopped(it))).cloned()
}

/// Whether `status.restartedFor` has changed. A change of an App's own status does not otherwise trigger a reconcile.
pub(super) fn has_new_acknowledgment(old: &Object, new: &Object) -> bool {
    old.status_differs::<App, _>(new, |it| &it.restarted_for)
}

/// Whether Hearth may restart the app by itself, because it would start again.
pub(super) fn is_safe(observed: &AppObservation) -> bool {
    is_applied(observed) && observed.children.containers.iter().all(|it| can_restart(it))
}

/// Whether the stored Containers match the declared ones. Otherwise the stopped containers would wait for an image, or
/// for whatever else their replacements lack.
fn is_applied(observed: &AppObservation) -> bool {
    let children = &observed.children;
    observed.rendering().is_some_and(|rendering| {
        image_pins(&rendering, children).is_ok_and(|pins| children.are_applied(&rendering.containers(&pins)))
    })
}

/// An unhealthy service may restart, because failing DNS queries may be the cause. But a restart must not run a job
/// again, undo a manual change that waits for a decision, or stop a container that cannot start.
fn can_restart(container: &Container) -> bool {
    match container.current_status().and_then(|status| status.common.reason) {
        Some(Reason::InSync | Reason::Completed) => true,
        Some(
            Reason::HealthCheckFailing
            | Reason::HealthDeadlineExceeded
            | Reason::Restarting
            | Reason::CrashLoopBackOff,
        ) => container.spec.r#type == ContainerType::Service,
        Some(Reason::DependencyNotReady) => !hold::is_running(container),
        _ => false,
    }
}
