//! The very first route of the server with HTTPS, for visitors who come through the link to a relay.
//!
//! A relay can claim any source that the link admits. The link, the proxy and Hearth's server each follow the
//! HomeNetwork at their own pace, so the proxy refuses the sources that it would itself trust, and marks all other
//! requests for the server. The route also exists without a relay, so that it is never written later than the link.

use hearth_backends::notice::Notice;
use hearth_backends::proxy::{Listeners, RELAY_HEADER};
use hearth_backends::relay_link::HOME_ADDRESS;
use serde_json::{Value, json};

use crate::actions::page;
use crate::render::SERVER;

fn matchers() -> Value {
    json!([{ "vars": { "{http.request.local.host}": [HOME_ADDRESS.to_string()] } }])
}

fn route(listeners: &Listeners) -> Value {
    let mut refusal = json!({ "handle": [page(403, &Notice::HomeOnly.page("", None))] });
    // Otherwise the proxy answers everybody, and every app would be on the internet.
    if let Some(home) = &listeners.home_only {
        let issuer = home.issuer.iter().flat_map(|callers| &callers.networks);
        let trusted = Vec::from_iter(home.networks.iter().chain(&listeners.trusted_proxies).chain(issuer));
        refusal["match"] = json!([
            { "remote_ip": { "ranges": trusted } },
            // A proxy drops the headers that `Connection` names.
            { "header_regexp": { "Connection": { "pattern": format!("(?i){RELAY_HEADER}") } } },
        ]);
    }
    let mark = json!({ "handle": [{ "handler": "headers", "request": { "set": { RELAY_HEADER: ["1"] } } }] });
    json!({ "match": matchers(), "handle": [{ "handler": "subroute", "routes": [refusal, mark] }] })
}

/// The link leads only to the port of HTTPS.
fn find_routes(config: &mut Value) -> Option<&mut Vec<Value>> {
    let server = config.pointer_mut(&format!("/apps/http/servers/{SERVER}"))?;
    server.get("tls_connection_policies")?;
    server.get_mut("routes")?.as_array_mut()
}

pub(crate) fn add(config: &mut Value, listeners: &Listeners) {
    if let Some(routes) = find_routes(config) {
        routes.insert(0, route(listeners));
    }
}

/// What a configuration has in the place of the route.
pub(crate) enum LinkRoute {
    NoHttps,
    /// Each with its position.
    Observed(Vec<(usize, Value)>),
}

/// Removes the route, in whatever form.
pub(crate) fn take(config: &mut Value) -> LinkRoute {
    let Some(routes) = find_routes(config) else { return LinkRoute::NoHttps };
    let (found, others): (Vec<_>, Vec<_>) =
        routes.drain(..).enumerate().partition(|(_, route)| route["match"] == matchers());
    routes.extend(others.into_iter().map(|(_, route)| route));
    LinkRoute::Observed(found)
}

impl LinkRoute {
    pub(crate) fn find_problem(&self, listeners: &Listeners) -> Option<String> {
        let is_wrong = matches!(self, Self::Observed(routes) if *routes != [(0, route(listeners))]);
        is_wrong.then(|| "the route for visitors of a relay is missing, moved or changed".to_owned())
    }
}
