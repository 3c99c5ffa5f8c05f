//! Plans a reverse proxy update that only revokes access, such as removing a hostname or adding a sign-in. Users can
//! pause the reconciliation of a Route (an app's entry in the proxy), but a revocation must not wait for the pause to
//! end. A Route that is marked as held is planned exactly as the proxy has it now.
//!
//! Every route keeps its upstream and loses only what its Route no longer allows. The settings that all routes share,
//! such as the allowed client networks, public hostnames and trusted proxies, belong to no Route, so they are written
//! as declared. To narrow a setting means to allow less.

use hearth_backends::proxy::{CHECK_PATH, Listeners, ObservedRoute, ProxyRoute, RouteAction};
use hearth_engine::controller::Desired;
use hearth_kinds::Route;

use super::plan::{find_route, planned_route, write};
use super::{RouteObservation, RouteStep, listeners, proxy_route, route_id};

pub(super) fn plan(desired: &[Desired<Route>], observed: &RouteObservation) -> Option<RouteStep> {
    let proxy = &observed.proxy;
    if proxy.has_lost_routes() {
        // An empty proxy serves nothing, so there is nothing to revoke.
        return None;
    }
    let remaining = || desired.iter().filter(|route| !route.deleting);
    let all_held = hold_remaining(desired);
    let mut listeners = listeners::plan(&all_held, observed);
    let mut is_narrower = desired.iter().any(|it| it.deleting && find_route(proxy, &route_id(it)).is_some());
    let mut routes = Vec::new();
    for (route, held) in remaining().zip(&all_held) {
        let Some(current) = planned_route(held, observed) else { continue };
        if route.is_held {
            routes.push(current);
            continue;
        }
        let declared = proxy_route(route, observed);
        let port = listeners::port(&route.object);
        if let Some(listener) = listeners.ports.iter_mut().find(|it| Some(it.port) == port) {
            listener.action = restrict_action(listener.action.clone(), &declared.action);
        }
        let restricted = restrict_route(current.clone(), declared);
        is_narrower |= restricted.as_ref() != Some(&current);
        routes.extend(restricted);
    }
    if !is_narrower && !narrows_settings(observed, &listeners) {
        return None;
    }
    write(routes, listeners, observed).steps.pop().map(|step| RouteStep::Restrict(Box::new(step)))
}

/// Whether the settings that all routes share may allow more than is declared. If so, `plan` has a step.
pub(super) fn has_wider_settings(desired: &[Desired<Route>], observed: &RouteObservation) -> bool {
    !observed.proxy.has_lost_routes()
        && narrows_settings(observed, &listeners::plan(&hold_remaining(desired), observed))
}

/// Marks the remaining Routes as held, so that they keep their current proxy configuration.
fn hold_remaining(desired: &[Desired<Route>]) -> Vec<Desired<Route>> {
    let remaining = desired.iter().filter(|route| !route.deleting);
    remaining.map(|route| Desired { is_held: true, ..route.clone() }).collect()
}

fn narrows_settings(observed: &RouteObservation, listeners: &Listeners) -> bool {
    has_outdated_system_route(observed) || narrows(&observed.proxy.listeners, listeners)
}

/// Removes from the `current` route whatever the `declared` one no longer allows. `None` if no hostname is left.
fn restrict_route(mut current: ProxyRoute, declared: ProxyRoute) -> Option<ProxyRoute> {
    if let RouteAction::Unchanged { config } = &current.action {
        // A sign-in cannot be added to a route that was edited by hand, so that route is replaced.
        let needs_sign_in = matches!(declared.action, RouteAction::Protected { .. });
        return Some(if needs_sign_in && !config.contains(CHECK_PATH) { declared } else { current });
    }
    current.hosts.retain(|host| declared.hosts.contains(host));
    current.action = restrict_action(current.action, &declared.action);
    Some(current).filter(|route| !route.hosts.is_empty())
}

/// Adds a missing sign-in, or removes the exemptions of apps that have lost their grant.
fn restrict_action(current: RouteAction, declared: &RouteAction) -> RouteAction {
    let RouteAction::Protected { check: allowed, .. } = declared else { return current };
    match current {
        RouteAction::Protected { mut check, action } => {
            check.exempt.retain(|subnet| allowed.exempt.contains(subnet));
            RouteAction::Protected { check, action }
        }
        open => RouteAction::Protected { check: allowed.clone(), action: Box::new(open) },
    }
}

/// Whether the proxy has an earlier version of a route that guards the dashboard, the issuer or calls between apps.
fn has_outdated_system_route(observed: &RouteObservation) -> bool {
    observed.proxy.routes.iter().any(|route| match route {
        ObservedRoute::Managed(route) => {
            !route.id.starts_with("route-") && !observed.system_routes.contains(route)
        }
        ObservedRoute::CatchAll | ObservedRoute::Other { .. } => false,
    })
}

/// Whether the new listeners may refuse something that the current ones accept.
fn narrows(current: &Listeners, new: &Listeners) -> bool {
    // Without `..`, so that a new setting has to be classified here.
    let Listeners {
        https_hosts: _,
        route_hosts: _,
        gates: _,
        wildcard,
        ports,
        home_only,
        trusted_proxies,
        forwarding,
        underscore_headers,
        call_socket_folder,
    } = current;
    (new.home_only.is_some() && new.home_only != *home_only)
        || new
            .forwarding
            .as_ref()
            .is_some_and(|it| forwarding.is_none() || it.local.is_some() && new.forwarding != *forwarding)
        || (wildcard.is_some() && new.wildcard.is_none())
        || (call_socket_folder.is_some() && new.call_socket_folder.is_none())
        || ports.iter().any(|port| !new.ports.contains(port))
        || trusted_proxies.iter().any(|proxy| !new.trusted_proxies.contains(proxy))
        || underscore_headers.iter().any(|header| !new.underscore_headers.contains(header))
}
