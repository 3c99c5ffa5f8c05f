//! Routes and their changes in words, for events and differences.

use std::collections::BTreeSet;

use hearth_backends::proxy::{ObservedRoute, RouteAction};

pub(super) fn describe(action: &RouteAction) -> String {
    match action {
        RouteAction::StaticPage { status, .. } => format!("page with status {status}"),
        RouteAction::ReverseProxy { address } => format!("reverse proxy to {address}"),
        RouteAction::Balanced { sockets, .. } => format!("reverse proxy to {}", sockets.join(", ")),
        RouteAction::Protected { check, action } => {
            format!("{} behind the sign-in (exempt: [{}])", describe(action), check.exempt.join(", "))
        }
        RouteAction::Dashboard { .. } => "dashboard".into(),
        RouteAction::Issuer { .. } => "issuer of OpenID Connect".into(),
        RouteAction::RefuseApps { .. } => "refusal of other apps".into(),
        RouteAction::Unchanged { .. } => "the edited route".to_owned(),
    }
}

/// A short summary of an update, such as `1 added`. It names no host, because it is recorded in every affected namespace.
pub(super) fn describe_change(desired: &[ObservedRoute], observed: &[ObservedRoute]) -> String {
    let is_edited =
        |route: &&ObservedRoute| matches!(route, ObservedRoute::Other { .. }) && !desired.contains(route);
    let edited = observed.iter().filter(is_edited).count();
    if edited > 0 {
        return format!("replaced {edited} changed outside Hearth");
    }
    if observed.last() != Some(&ObservedRoute::CatchAll) {
        return "moved the catch-all to the end".into();
    }
    let ids = |routes: &[ObservedRoute]| -> BTreeSet<String> {
        let id = |route: &ObservedRoute| match route {
            ObservedRoute::Managed(route) => Some(route.id.clone()),
            _ => None,
        };
        routes.iter().filter_map(id).collect()
    };
    let (desired, observed) = (ids(desired), ids(observed));
    let counts = [
        (desired.difference(&observed).count(), "added"),
        (observed.difference(&desired).count(), "removed"),
    ];
    let changes =
        counts.iter().filter(|(count, _)| *count > 0).map(|(count, change)| format!("{count} {change}"));
    let changes: Vec<String> = changes.collect();
    if changes.is_empty() { "changed".into() } else { changes.join(", ") }
}
