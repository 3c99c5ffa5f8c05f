//! Makes requests wait while a Route is in mode `Hold`, without reloading the proxy.
//!
//! Every route to a container has a gate, which a flag closes. The flags follow from the stored Routes, so they are
//! corrected after any crash. A hold counts as applied once the running requests have finished or had their time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use hearth_backends::proxy::{Gate, ObservedProxy, ObservedRoute, PortRoute, RouteAction};
use hearth_engine::Object;
use hearth_engine::controller::{Comparison, Desired};
use hearth_kinds::Route;
use hearth_kinds::route::RouteMode;
use hearth_meta::FieldDiff;

use super::app_access::NO_SERVER;
use super::plan::{compare, find_route};
use super::{RouteController, RouteObservation, listeners, proxy_route, route_id};

/// How long running requests get to finish. It is short because some streams never end, and new requests are waiting.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);
/// No event announces the end of a request.
pub(super) const DRAIN_INTERVAL: Duration = Duration::from_millis(50);

/// The end of the drain period of each route that holds requests, by id, on the monotonic clock.
#[derive(Default)]
pub(super) struct DrainDeadlines(Mutex<BTreeMap<String, Duration>>);

impl DrainDeadlines {
    /// Starts the period of each new hold, and returns the routes whose period has not ended.
    fn list_open(&self, holds: &BTreeSet<String>, now: Duration) -> BTreeSet<String> {
        let mut deadlines = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        deadlines.retain(|id, _| holds.contains(id));
        for id in holds {
            deadlines.entry(id.clone()).or_insert(now + DRAIN_TIMEOUT);
        }
        deadlines.iter().filter(|(_, deadline)| now < **deadline).map(|(id, _)| id.clone()).collect()
    }

    fn end(&self, id: &str) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(id.to_owned(), Duration::ZERO);
    }
}

impl RouteController {
    /// Returns the ids of the routes that hold new requests while earlier ones are still running.
    pub(super) async fn find_draining(&self, proxy: &ObservedProxy) -> BTreeSet<String> {
        let mut draining = self.drain_deadlines.list_open(&proxy.holds, self.store.clock().elapsed());
        if draining.is_empty() {
            return draining;
        }
        // If the proxy cannot count them, requests may be running.
        let Ok(busy) = self.proxy.list_busy_upstreams().await else { return draining };
        draining.retain(|id| {
            let is_busy = match find_upstream(proxy, id) {
                Some(RouteAction::ReverseProxy { address }) => busy.contains(address),
                Some(RouteAction::Balanced { sockets, .. }) => sockets.iter().any(|path| busy.contains(path)),
                _ => false,
            };
            if !is_busy {
                self.drain_deadlines.end(id);
            }
            is_busy
        });
        draining
    }
}

/// Whether a hold begins or ends. That needs no reload, and visitors are waiting for it.
pub(super) fn is_switched(old: &Object, new: &Object) -> bool {
    use RouteMode::{Hold, Upstream};
    let mode = |route: &Object| route.spec_of::<Route>().map(|spec| spec.mode);
    matches!((mode(old), mode(new)), (Some(Upstream), Some(Hold)) | (Some(Hold), Some(Upstream)))
}

/// Returns the action with which the proxy currently forwards a route's requests to a container.
pub(super) fn find_upstream<'a>(proxy: &'a ObservedProxy, id: &str) -> Option<&'a RouteAction> {
    let Some(ObservedRoute::Managed(route)) = find_route(proxy, id) else { return None };
    let action = route.action.unprotected();
    matches!(action, RouteAction::ReverseProxy { .. } | RouteAction::Balanced { .. }).then_some(action)
}

/// Returns the gates of all routes to containers, at their hostnames and at those of `ports` that are theirs.
pub(super) fn plan_gates(
    desired: &[Desired<Route>],
    ports: &[PortRoute],
    observed: &RouteObservation,
) -> Vec<Gate> {
    let socket = listeners::find_server_socket(observed).unwrap_or_else(|| NO_SERVER.to_owned());
    let mut gates = Vec::new();
    for route in desired {
        let (id, spec) = (route_id(route), &route.object.spec);
        if route.is_held && !observed.proxy.has_lost_routes() {
            gates.extend(observed.proxy.listeners.gates.iter().filter(|gate| gate.route_id == id).cloned());
        } else if !route.deleting && spec.mode != RouteMode::Splash && spec.upstream.is_some() {
            let gate = |port| Gate { route_id: id.clone(), port, socket: socket.clone() };
            gates.push(gate(None));
            gates.extend(listeners::port(&route.object).map(|port| gate(Some(port))));
        }
    }
    gates.retain(|gate| gate.port.is_none_or(|port| ports.iter().any(|route| route.port == port)));
    gates.sort();
    gates
}

/// Returns the ids of the routes that need a flag. After a hold, the flag stays until the proxy has the declared route,
/// or requests would reach an outdated upstream.
pub(super) fn plan_flags(desired: &[Desired<Route>], observed: &RouteObservation) -> BTreeSet<String> {
    let needs_flag = |route: &&Desired<Route>| {
        let (mode, has_flag) = (route.object.spec.mode, observed.proxy.holds.contains(&route_id(route)));
        if route.deleting {
            return has_flag && find_route(&observed.proxy, &route_id(route)).is_some();
        }
        let is_outdated =
            || compare(&proxy_route(route, observed), &observed.proxy) != Comparison::Owned(Vec::new());
        // A paused route gets no new flag, unless the proxy has to be configured from scratch.
        let may_change = !route.is_held || observed.proxy.has_lost_routes();
        if mode == RouteMode::Hold { has_flag || may_change } else { has_flag && is_outdated() }
    };
    desired.iter().filter(needs_flag).map(route_id).collect()
}

/// Compares a Route with the proxy, including whether its requests wait.
pub(super) fn compare_route(desired: &Desired<Route>, observed: &RouteObservation) -> Comparison {
    let mut comparison = compare(&proxy_route(desired, observed), &observed.proxy);
    let (id, should_hold) = (route_id(desired), desired.object.spec.mode == RouteMode::Hold);
    let has_gate =
        observed.proxy.listeners.gates.iter().any(|gate| gate.route_id == id && gate.port.is_none());
    let has_flag = observed.proxy.holds.contains(&id);
    let is_as_declared = if should_hold { has_flag && has_gate } else { !has_flag };
    if let Comparison::Owned(differences) = &mut comparison
        && differences.is_empty()
        && !is_as_declared
    {
        let describe = |holds: bool| Some(if holds { "requests wait" } else { "requests pass" }.to_owned());
        differences.push(FieldDiff::new("spec.mode", describe(should_hold), describe(!should_hold)));
    }
    comparison
}

#[cfg(test)]
mod tests {
    use super::{BTreeSet, DRAIN_TIMEOUT, DrainDeadlines, Duration};

    #[test]
    fn each_hold_gets_one_limited_drain_period() {
        let (deadlines, holds) = (DrainDeadlines::default(), BTreeSet::from(["a".to_owned()]));
        assert_eq!(deadlines.list_open(&holds, Duration::ZERO), holds);
        assert!(deadlines.list_open(&holds, DRAIN_TIMEOUT).is_empty());
        assert!(deadlines.list_open(&BTreeSet::new(), DRAIN_TIMEOUT).is_empty());
        assert_eq!(deadlines.list_open(&holds, DRAIN_TIMEOUT), holds);
        deadlines.end("a");
        assert!(deadlines.list_open(&holds, DRAIN_TIMEOUT).is_empty());
    }
}
