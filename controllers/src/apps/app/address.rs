//! The address of an app: which port answers there, and which page of Hearth answers instead of it.

use hearth_charts::import::most_likely_port;
use hearth_engine::Object;
use hearth_kinds::container::PortState;
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{App, Container, Image, Power, Route};
use hearth_meta::{Reason, Summary};

use super::children::Children;
use super::render::Rendering;
use crate::support::typed::ResourceExt;

/// Ports that images expose and no browser understands: SSH, mail, DNS, MQTT and databases.
const OTHER_PORTS: [i32; 11] = [22, 25, 53, 1883, 3306, 5432, 5672, 6379, 9092, 11211, 27017];

/// The port of the main service that answers at the app's address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MainPort {
    Known(i32),
    /// It follows from the image, which is not present yet.
    Unknown,
    /// Neither the app nor its image names one.
    Missing,
}

impl MainPort {
    /// A web port that the image exposes.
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

/// The app answers at its address once it is ready; until then Hearth serves a page that shows its state.
/// `None` if the app has no web page.
pub(super) fn declared_route(rendering: &Rendering<'_>, children: &Children) -> Option<Object> {
    let container = children.container(&rendering.container_name(&rendering.main()?.name));
    let status = container.and_then(|container| container.status.as_ref());
    let is_running = status.is_some_and(|status| status.state.as_deref() == Some("running"));
    let is_served = children.routes.iter().any(|route| route.spec.mode == RouteMode::Upstream);
    // A page that is requested now might arrive when the new container already answers, and close it again.
    let is_being_replaced = status.is_some_and(|status| {
        (status.common.summary, status.common.reason) == (Some(Summary::Progressing), Some(Reason::Applying))
    });
    let is_port_closed =
        status.and_then(|status| status.port).is_some_and(|port| port.state == PortState::Closed);
    let is_reachable = match (rendering.app().spec.state, container.and_then(ResourceExt::summary)) {
        (Power::Stopped, _) => false,
        _ if status.is_some_and(|status| status.replicas.iter().any(|replica| replica.ready)) => true,
        (Power::Running, Some(Summary::Ready)) => true,
        // Otherwise the address would switch between app and page at each crash.
        (Power::Running, Some(Summary::Degraded))
            if status.is_some_and(|status| status.crash_loop.is_some()) =>
        {
            !container.is_some_and(is_crashing)
        }
        // An app that is served and still running stays reachable while its container waits for something.
        (Power::Running, summary) => {
            is_served
                && (is_running || is_being_replaced)
                && !is_port_closed
                && summary != Some(Summary::Failed)
        }
    };
    let mode = if is_reachable { RouteMode::Upstream } else { RouteMode::Splash };
    rendering.route(mode, waiting_page(rendering, children))
}

/// The existing Routes whose access differs from that of the app, corrected.
pub(super) fn routes_with_new_access(app: &App, children: &Children) -> Vec<Object> {
    let routes =
        children.routes.iter().filter(|it| !it.is_terminating() && it.spec.access != app.spec.access);
    let corrected = |route: &Route| {
        let mut route = route.clone();
        route.spec.access.clone_from(&app.spec.access);
        Object::from_typed(&route)
    };
    routes.map(|route| corrected(route)).collect()
}

/// The page that Hearth serves while the app is not reachable.
fn waiting_page(rendering: &Rendering<'_>, children: &Children) -> Splash {
    // The main service may only wait for the child that has failed.
    let has_failed = children.all.iter().any(|child| {
        matches!(child.summary(), Some(Summary::Failed | Summary::NeedsYou))
            && !["Route", "Snapshot"].contains(&child.object.kind.as_str())
            && !child.object.is_terminating()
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

/// The Route of an app whose images are not present. Its page says when a pull has failed, and keeps saying so
/// during the next attempts.
pub(super) fn route_without_images(rendering: &Rendering<'_>, children: &Children) -> Option<Object> {
    let shown = children.routes.first().filter(|route| route.spec.mode == RouteMode::Splash);
    match (children.routes.is_empty(), shown.and_then(|route| route.spec.splash)) {
        (true, _) | (false, Some(Splash::Starting | Splash::Stopped)) => {
            rendering.route(RouteMode::Splash, waiting_page(rendering, children))
        }
        (false, _) => None,
    }
}

fn is_crashing(container: &Container) -> bool {
    let crash_loop = container.status.as_ref().and_then(|status| status.crash_loop.as_ref());
    container.summary() == Some(Summary::Degraded)
        && crash_loop.is_some_and(|crash_loop| !crash_loop.recovering)
}
