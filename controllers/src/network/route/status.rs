//! Builds the status of a Route, which is an app's entry in the reverse proxy: whether the proxy serves it as declared
//! (`applied`), and since when. All Routes are written to the proxy together, so `outcome` is the result of that shared
//! update and not of this Route alone.

use hearth_engine::controller::{Comparison, Desired, Outcome, StatusReport, Unavailable, Wait};
use hearth_kinds::{Route, RouteStatus, SYSTEM};
use hearth_meta::{ObjectRef, Reason, Time, text};

use super::{PROXY, RouteObservation, RouteStep, holds, listeners, route_id};
use crate::support::ready::ready_condition;

pub(super) fn report(
    desired: &Desired<Route>,
    observed: Result<&RouteObservation, &Unavailable>,
    outcome: &Outcome<RouteStep>,
) -> StatusReport<Route> {
    let before = desired.object.status.clone().unwrap_or_default();
    let is_applied = match observed {
        Ok(observed) => {
            let comparison = holds::compare_route(desired, observed);
            // The proxy's general configuration is intact, and the route has no differences (an empty list).
            observed.proxy.base_problem.is_none() && comparison == Comparison::Owned(Vec::new())
        }
        Err(_) => before.applied,
    };
    // A route that is served is ready, even if updating the other routes of the set fails.
    let is_paused = matches!(outcome, Outcome::Paused { .. });
    // A failed `Restrict` step means that the proxy still allows access that should have been revoked.
    let has_failed_to_revoke = matches!(outcome, Outcome::Failed { step: RouteStep::Restrict(_), .. });
    let is_in_sync =
        is_applied && observed.is_ok() && !desired.deleting && !is_paused && !has_failed_to_revoke;
    let is_draining =
        is_in_sync && observed.is_ok_and(|observed| observed.draining.contains(&route_id(desired)));
    let settled = if is_draining {
        let message = text!(RunningRequestsAwaited, "Waiting for running requests to finish");
        Outcome::Waiting(Wait::new(Reason::Applying, message))
    } else {
        Outcome::InSync
    };
    let outcome = if is_in_sync { &settled } else { outcome };
    let mut common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
    if observed.is_err() {
        // The proxy Container's status says why the proxy is not responding.
        common.blocked_by = vec![ObjectRef::namespaced("Container", SYSTEM, PROXY)];
    }
    let since = before.served_since.clone().filter(|_| before.applied).or(Some(Time(desired.now)));
    let is_ready = observed.map(|_| is_applied && !desired.deleting && !has_failed_to_revoke && !is_draining);
    let conditions = vec![ready_condition(is_ready, &common)];
    let mut status =
        RouteStatus { common, applied: is_applied, served_since: since.filter(|_| is_applied), ..before };
    if let Ok(observed) = observed {
        listeners::report(&mut status, &desired.object, observed);
    }
    StatusReport { status, conditions }
}
