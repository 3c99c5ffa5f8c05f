//! Compares the declared Routes (hostnames and where they lead) with the reverse proxy's configuration, and plans the
//! one write that makes them equal. In the proxy, a `Managed` route is one that Hearth wrote, `Other` is one that was
//! edited by hand, and the catch-all is the final route that responds with 404. A held Route is one that must be left
//! as it is, for example because it is paused.

use hearth_backends::proxy::{Listeners, ObservedProxy, ObservedRoute, ProxyRoute, RouteAction};
use hearth_engine::controller::{Comparison, Desired, Plan};
use hearth_kinds::Route;
use hearth_meta::FieldDiff;

use super::describe::{describe, describe_change};
use super::{RouteObservation, RouteStep, holds, listeners, proxy_route, route_id};

pub(super) fn plan(desired: &[Desired<Route>], observed: &RouteObservation) -> Plan<RouteStep> {
    // Flags come first, so that no new route leads to an app that is closed.
    let flags = holds::plan_flags(desired, observed);
    if flags != observed.proxy.holds {
        return Plan::steps(vec![RouteStep::SetHolds(flags)]);
    }
    let routes = desired.iter().filter_map(|desired| planned_route(desired, observed)).collect();
    let recheck_after = (!observed.draining.is_empty()).then_some(holds::DRAIN_INTERVAL);
    Plan { recheck_after, ..write(routes, listeners::plan(desired, observed), observed) }
}

/// Plans the write that gives the proxy Hearth's built-in routes, these routes and these listeners. The plan is empty
/// if the proxy already has them.
pub(super) fn write(
    mut routes: Vec<ProxyRoute>,
    listeners: Listeners,
    observed: &RouteObservation,
) -> Plan<RouteStep> {
    routes.sort();
    routes.splice(0..0, observed.system_routes.iter().cloned());
    let proxy = &observed.proxy;
    // The configuration around the routes is wrong, so all of it is replaced.
    if let Some(problem) = &proxy.base_problem {
        return Plan::steps(vec![RouteStep::Reset { problem: problem.clone(), routes, listeners }]);
    }
    let written = routes.iter().map(|route| match &route.action {
        RouteAction::Unchanged { .. } => find_route(proxy, &route.id).cloned(),
        _ => Some(ObservedRoute::Managed(route.clone())),
    });
    let complete: Vec<ObservedRoute> = written.flatten().chain([ObservedRoute::CatchAll]).collect();
    if proxy.routes == complete && proxy.listeners == listeners {
        return Plan::nothing();
    }
    let change = describe_change(&complete, &proxy.routes);
    Plan::steps(vec![RouteStep::Update { routes, listeners, etag: proxy.etag.clone(), change }])
}

/// Returns the route to write, if any. A held route keeps its state in the proxy, present or absent, unless the proxy
/// lost all routes in a restart.
pub(super) fn planned_route(desired: &Desired<Route>, observed: &RouteObservation) -> Option<ProxyRoute> {
    let declared = || (!desired.deleting).then(|| proxy_route(desired, observed));
    if !desired.is_held {
        return declared();
    }
    match find_route(&observed.proxy, &route_id(desired)) {
        // Even a held route is replaced if its target device may now be one of Hearth's own addresses.
        Some(ObservedRoute::Managed(route)) if observed.is_refused(&route.action) => declared(),
        Some(ObservedRoute::Managed(route)) => Some(route.clone()),
        Some(ObservedRoute::Other { config, .. }) => Some(ProxyRoute {
            id: route_id(desired),
            hosts: Vec::new(),
            action: RouteAction::Unchanged { config: config.clone() },
        }),
        _ => declared().filter(|_| observed.proxy.has_lost_routes()),
    }
}

pub(super) fn find_route<'a>(observed: &'a ObservedProxy, id: &str) -> Option<&'a ObservedRoute> {
    observed.routes.iter().find(|route| match route {
        ObservedRoute::Managed(route) => route.id == id,
        ObservedRoute::Other { id: other, .. } => other.as_deref() == Some(id),
        ObservedRoute::CatchAll => false,
    })
}

/// Compares one route with the proxy. `Owned` with an empty list means that they match.
pub(super) fn compare(desired: &ProxyRoute, observed: &ObservedProxy) -> Comparison {
    match find_route(observed, &desired.id) {
        None | Some(ObservedRoute::CatchAll) => Comparison::Absent,
        Some(ObservedRoute::Other { description, .. }) => {
            let action = describe(&desired.action);
            Comparison::Owned(vec![FieldDiff::new("spec", Some(action), Some(description.clone()))])
        }
        Some(ObservedRoute::Managed(route)) => {
            let mut differences = Vec::new();
            if !precedes_catch_all(observed, &desired.id) {
                // The catch-all answers every request, so the route is never reached.
                let (desired, observed) = ("before the catch-all", "after the catch-all");
                differences.push(FieldDiff::new("order", Some(desired.into()), Some(observed.into())));
            }
            FieldDiff::compare_json(&mut differences, "spec.hosts", &desired.hosts, &route.hosts);
            if desired.action != route.action {
                let (desired, observed) = (describe(&desired.action), describe(&route.action));
                differences.push(FieldDiff::new("spec.mode", Some(desired), Some(observed)));
            }
            Comparison::Owned(differences)
        }
    }
}

fn precedes_catch_all(observed: &ObservedProxy, id: &str) -> bool {
    let first = observed.routes.iter().find(|route| match route {
        ObservedRoute::CatchAll => true,
        ObservedRoute::Managed(route) => route.id == id,
        ObservedRoute::Other { .. } => false,
    });
    !matches!(first, Some(ObservedRoute::CatchAll))
}
