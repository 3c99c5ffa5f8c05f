//! The route of every server that refuses visitors who are not at home, unless they ask for a public name.
//!
//! It matches the address of the connection, or the one that a trusted proxy has reported, and the mark of `forwarded`.
//! The visitor always gets the same page; Hearth's server is only notified, so that it can record an event.

use hearth_backends::notice::Notice;
use hearth_backends::proxy::{HomeOnly, IssuerCallers, REFUSED_PATH};
use hearth_kinds::exposure::DASHBOARD_HOST;
use serde_json::{Value, json};

use crate::actions::{SOCKET_PREFIX, page};
use crate::json::{text, texts};
use crate::render::{self, Listen};
use crate::visitor::{IS_OUTSIDE, VISITOR};

const TLS_POLICY: &str = "/tls_connection_policies/0";

/// A browser that opens an address names no host.
fn policy_for_addresses() -> Value {
    json!({ "default_sni": DASHBOARD_HOST })
}

/// Puts the refusal before the routes of every server.
pub(crate) fn add(config: &mut Value, home: &HomeOnly, listen: &Listen) {
    for server in render::servers(config) {
        if let Some(policy) = server.pointer_mut(TLS_POLICY).filter(|_| home.is_hosted) {
            *policy = policy_for_addresses();
        }
        if let Some(routes) = server["routes"].as_array_mut() {
            routes.insert(0, refusal(home, listen));
        }
    }
}

/// Removes the refusals. Returns their settings if every server begins with the same one.
pub(crate) fn take(config: &mut Value, listen: &Listen) -> Option<HomeOnly> {
    let (mut found, parse) = (Vec::new(), |route: &Value| parse(route, listen));
    for server in render::servers(config) {
        if let Some(policy) = server.pointer_mut(TLS_POLICY).filter(|it| **it == policy_for_addresses()) {
            *policy = json!({});
        }
        let Some(routes) = server.get_mut("routes").and_then(Value::as_array_mut) else { continue };
        found.push(routes.first().and_then(parse));
        routes.retain(|route| parse(route).is_none());
    }
    found.dedup();
    found.pop().filter(|_| found.is_empty())?
}

fn refusal(home: &HomeOnly, listen: &Listen) -> Value {
    let page = match home.is_hosted {
        false => json!([{ "handle": [page(403, &Notice::HomeOnly.page("", None))] }]),
        true => json!([
            { "match": [{ "protocol": "http" }], "handle": [render::redirect_to_https(listen)] },
            { "handle": render::catch_all()["handle"] },
        ]),
    };
    let notify = |socket: &String| {
        json!([{ "handle": [{
            "handler": "reverse_proxy",
            "upstreams": [{ "dial": format!("{SOCKET_PREFIX}{socket}") }],
            "rewrite": { "method": "GET", "uri": format!("{REFUSED_PATH}?") },
            "headers": { "request": {
                "set": { "X-Forwarded-For": [VISITOR] },
                "delete": ["Authorization", "Connection", "Cookie", "Upgrade"],
            } },
            // Strangers must not use up the server's connections.
            "transport": { "protocol": "http", "response_header_timeout": "2s", "max_conns_per_host": 2 },
            "handle_response": [{ "routes": page }],
        }] }])
    };
    let routes = home.socket.as_ref().map_or_else(|| page.clone(), notify);
    let is_outside = json!({ "vars": { IS_OUTSIDE: ["yes"] } });
    let mut admitted = vec![json!({ "client_ip": { "ranges": home.networks }, "not": [is_outside] })];
    if !home.public_hosts.is_empty() {
        // The ports of routes have no HTTPS, so they stay closed.
        admitted.push(json!({ "protocol": "https", "host": home.public_hosts }));
    }
    if home.is_hosted {
        let mut addresses = render::addresses_matcher();
        addresses["protocol"] = "https".into();
        admitted.push(addresses);
    }
    admitted.extend(home.issuer.iter().map(|IssuerCallers { networks, host }| {
        let path = json!({ "{http.request.orig_uri}": { "pattern": render::ISSUER_PATTERN } });
        json!({ "client_ip": { "ranges": networks }, "host": [host], "vars_regexp": path })
    }));
    json!({
        "match": [{ "not": admitted }],
        "handle": [{ "handler": "subroute", "routes": routes, "errors": { "routes": page } }],
        "terminal": true,
    })
}

fn parse(route: &Value, listen: &Listen) -> Option<HomeOnly> {
    let networks = texts(route.pointer("/match/0/not/0/client_ip/ranges")?)?;
    let socket = route.pointer("/handle/0/routes/0/handle/0/upstreams/0/dial").and_then(Value::as_str);
    let socket = socket.and_then(|socket| socket.strip_prefix(SOCKET_PREFIX)).map(str::to_owned);
    let admitted = route.pointer("/match/0/not")?.as_array()?;
    let with = |field: &str| admitted.iter().find(|matcher| matcher.get(field).is_some());
    let public_hosts = with("protocol").and_then(|matcher| texts(&matcher["host"])).unwrap_or_default();
    let issuer = with("vars_regexp").and_then(|matcher| {
        Some(IssuerCallers {
            networks: texts(&matcher["client_ip"]["ranges"])?,
            host: text(&matcher["host"][0])?,
        })
    });
    let is_hosted = route.pointer("/handle/0/routes/0/match").is_some();
    Some(HomeOnly { networks, public_hosts, socket, is_hosted, issuer })
        .filter(|home| refusal(home, listen) == *route)
}
