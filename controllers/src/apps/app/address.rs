//! Builds an app's Routes, which are its entries in the reverse proxy. A Route either forwards requests to a container
//! port (mode `Upstream`), makes them wait during maintenance (`Hold`), or serves a splash page such as "stopped".
//!
//! The main service is the compose service with the app's web UI. A `Rendering` holds the app's spec and parsed compose
//! file, and `Children` holds the objects that are currently stored for the app.

use hearth_charts::import::most_likely_port;
use hearth_engine::Object;
use hearth_kinds::container::PortState;
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{App, Container, Image, Power, Route};
use hearth_meta::{Reason, Summary};

use super::children::Children;
use super::pages::{self, Page, page_of};
use super::render::Rendering;
use super::requests::{is_coming_back, is_hold_requested};
use super::step::{AppStep, delete};
use crate::support::typed::ResourceExt;

/// Ports that images expose and no browser understands: SSH, mail, DNS, MQTT and databases.
pub(super) const OTHER_PORTS: [i32; 11] = [22, 25, 53, 1883, 3306, 5432, 5672, 6379, 9092, 11211, 27017];

/// The port of the main service that the app's URL is proxied to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MainPort {
    Known(i32),
    /// The port depends on the image, which is not pulled yet.
    Unknown,
    /// Neither the app nor its image declares a port.
    Missing,
}

impl MainPort {
    /// Picks the most likely web port among the ports that the image exposes.
    pub(super) fn of_image(image: Option<&Image>, may_be_web: impl Fn(&i32) -> bool) -> Self {
        let status = image.and_then(|image| image.status.as_ref());
        let Some(status) =
            status.filter(|status| status.pinned_id().is_some() || !status.exposed_ports.is_empty())
        else {
            return Self::Unknown;
        };
        let web_ports =
            status.exposed_ports.iter().filter(|port| !OTHER_PORTS.contains(port) && may_be_web(port));
        let ports: Vec<u16> = web_ports.filter_map(|port| u16::try_from(*port).ok()).collect();
        most_likely_port(&ports).map_or(Self::Missing, |port| Self::Known(i32::from(port)))
    }
}

/// Renders the Route of a web page. The Route forwards to the service once that is ready; until then the proxy serves a
/// splash page with the app's state. A hold lasts for as long as the service is coming back.
pub(super) fn declared_route(rendering: &Rendering<'_>, children: &Children, page: &Page<'_>) -> Object {
    let container = children.container(&page.container);
    let status = container.and_then(|container| container.status.as_ref());
    let is_running = status.is_some_and(|status| status.state.as_deref() == Some("running"));
    let forwarding = children.route(&page.object_name).filter(|route| route.spec.mode != RouteMode::Splash);
    let is_being_replaced = status.is_some_and(|status| {
        (status.common.summary, status.common.reason) == (Some(Summary::Progressing), Some(Reason::Applying))
    });
    let has_ready_replica = status.is_some_and(|status| status.replicas.iter().any(|replica| replica.ready));
    // The Container controller also replaces containers on its own, for example after a Secret has changed.
    let held = forwarding.filter(|route| {
        route.spec.mode == RouteMode::Hold || is_being_replaced || is_hold_requested(route, children)
    });
    if let Some(route) = held.filter(|route| is_coming_back(route, children))
        && rendering.app().spec.state == Power::Running
        && !has_ready_replica
        && !container.is_some_and(has_crashed)
    {
        return page.route(rendering, RouteMode::Hold, route.spec.splash.unwrap_or(Splash::Starting));
    }
    let is_port_closed =
        status.and_then(|status| status.port).is_some_and(|port| port.state == PortState::Closed);
    let is_reachable = match (rendering.app().spec.state, container.and_then(ResourceExt::summary)) {
        (Power::Stopped, _) => false,
        _ if has_ready_replica => true,
        (Power::Running, Some(Summary::Ready)) => true,
        // A crash-looping container counts as reachable only once it has stopped crashing. Otherwise the URL would
        // alternate between the app and the splash page at each crash.
        (Power::Running, Some(Summary::Degraded))
            if status.is_some_and(|status| status.crash_loop.is_some()) =>
        {
            !container.is_some_and(is_crashing)
        }
        // A running app that the proxy already forwards to stays reachable while its container waits for something.
        (Power::Running, summary) => {
            forwarding.is_some()
                && (is_running || is_being_replaced)
                && !is_port_closed
                && summary != Some(Summary::Failed)
        }
    };
    let mode = if is_reachable { RouteMode::Upstream } else { RouteMode::Splash };
    page.route(rendering, mode, waiting_page(rendering, children))
}

/// Returns corrected copies of the stored Routes whose access rules differ from the app's.
pub(super) fn routes_with_new_access(app: &App, children: &Children) -> Vec<Object> {
    let corrected = |route: &Route| {
        let access = pages::access(app, page_of(&route.metadata).is_some());
        (!route.is_terminating() && route.spec.access != access).then(|| {
            let mut route = route.clone();
            route.spec.access = access;
            Object::from_typed(&route)
        })
    };
    children.routes.iter().filter_map(|route| corrected(route)).collect()
}

/// Deletes the Routes of the pages that the app no longer has.
pub(super) fn close_removed_pages(app: &App, children: &Children) -> Vec<AppStep> {
    let is_removed = |name: &String| app.spec.pages.iter().all(|page| page.name != *name);
    let routes = children.routes.iter();
    let removed = routes.filter(|it| !it.is_terminating() && page_of(&it.metadata).is_some_and(is_removed));
    removed.map(|route| delete("Route", &route.metadata)).collect()
}

/// The page that Hearth serves while the app is not reachable.
fn waiting_page(rendering: &Rendering<'_>, children: &Children) -> Splash {
    // The main service may only wait for the child that has failed.
    let has_failed = children.all.iter().any(|child| {
        matches!(child.summary(), Some(Summary::Failed | Summary::NeedsYou))
            && !["Route", "Snapshot"].contains(&child.object.kind.as_str())
            && !child.object.is_terminating()
            && !child.is_task()
    });
    match rendering.app().spec.state {
        Power::Stopped => Splash::Stopped,
        Power::Running
            if has_failed || children.containers.iter().any(|container| is_crashing(container)) =>
        {
            Splash::Failed
        }
        Power::Running => Splash::Starting,
    }
}

/// Renders the Routes of an app whose images are not pulled yet. The splash page reports a failed pull, also during the
/// retries.
pub(super) fn routes_without_images(rendering: &Rendering<'_>, children: &Children) -> Vec<Object> {
    let is_waiting = |page: &Page<'_>| {
        children.route(&page.object_name).is_none_or(|route| {
            route.spec.mode == RouteMode::Splash
                && matches!(route.spec.splash, Some(Splash::Starting | Splash::Stopped))
        })
    };
    let splash = waiting_page(rendering, children);
    let waiting = pages::list(rendering).into_iter().filter(is_waiting);
    waiting.map(|page| page.route(rendering, RouteMode::Splash, splash)).collect()
}

/// Whether the container has failed with its current spec.
fn has_crashed(container: &Container) -> bool {
    container.summary() == Some(Summary::Failed) || is_crashing(container)
}

fn is_crashing(container: &Container) -> bool {
    let crash_loop = container.status.as_ref().and_then(|status| status.crash_loop.as_ref());
    container.summary() == Some(Summary::Degraded)
        && crash_loop.is_some_and(|crash_loop| !crash_loop.recovering)
}
