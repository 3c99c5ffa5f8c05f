//! Converts Caddy's JSON to routes.

use std::collections::BTreeSet;

use hearth_backends::proxy::{
    AllowedHosts, Listeners, ObservedProxy, ObservedRoute, ProxyRoute, RouteAction,
};
use serde_json::Value;

use crate::actions::parse_action;
use crate::json::{list, text, texts};
use crate::render::{self, Listen, SERVER};
use crate::{forwarded, gates, home, joined_calls, listeners, options, relay_link, trusted, wildcard};

/// Converts the configuration, except for its certificates and holds. `etag` is the version that was read.
pub fn observed_from(config: &Value, listen: &Listen, etag: String) -> ObservedProxy {
    let mut rest = config.clone();
    let call_socket_folder = joined_calls::take(&mut rest);
    let link_route = relay_link::take(&mut rest);
    let trusted_proxies = trusted::take(&mut rest);
    let forwarding = forwarded::take(&mut rest, &trusted_proxies);
    let (home_only, underscore_headers) = (home::take(&mut rest, listen), options::take(&mut rest));
    let wildcard = wildcard::take(&mut rest, listen);
    let gates = gates::take(&mut rest, listen);
    let (ports, route_hosts) = listeners::port_routes(&rest).unwrap_or_default();
    let listeners = Listeners {
        https_hosts: Vec::new(),
        wildcard,
        ports,
        route_hosts,
        home_only,
        trusted_proxies,
        forwarding,
        underscore_headers,
        call_socket_folder,
        gates,
    };
    let routes = rest
        .pointer_mut(&format!("/apps/http/servers/{SERVER}"))
        .and_then(Value::as_object_mut)
        .and_then(|server| server.remove("routes"));
    let mut base = render::base(listen);
    listeners::add(&mut base, listen, listeners::certificates(config), &listeners);
    let base_problem = match &routes {
        _ if config.is_null() => Some("there is no configuration".to_owned()),
        Some(Value::Array(_)) => difference(&base, &rest, "").or_else(|| link_route.find_problem(&listeners)),
        _ => Some(format!("there is no server {SERVER:?} with routes")),
    };
    let routes = match routes {
        Some(Value::Array(routes)) => routes.iter().map(route_from).collect(),
        _ => Vec::new(),
    };
    ObservedProxy { base_problem, routes, listeners, https_problem: None, holds: BTreeSet::new(), etag }
}

/// Converts one route. It is managed by Hearth only if [`render`] would write exactly the same, so that no additional
/// field goes unnoticed.
pub fn route_from(value: &Value) -> ObservedRoute {
    if *value == render::catch_all() {
        return ObservedRoute::CatchAll;
    }
    match parse_route(value) {
        Some(route) if render::route(&route) == *value => ObservedRoute::Managed(route),
        _ => ObservedRoute::Other {
            id: text(&value["@id"]),
            description: describe(value),
            config: value.to_string(),
        },
    }
}

fn parse_route(value: &Value) -> Option<ProxyRoute> {
    if let Some(ranges) = value.pointer("/match/0/client_ip/ranges") {
        let allowed = |matcher: &Value| {
            let subnet = text(matcher.pointer("/client_ip/ranges/0")?)?;
            Some(AllowedHosts { subnet, hosts: texts(&matcher["host"])? })
        };
        let allowed = value.pointer("/match/0/not")?.as_array()?.iter().map(allowed);
        let action =
            RouteAction::RefuseApps { ranges: texts(ranges)?, allowed: allowed.collect::<Option<_>>()? };
        return Some(ProxyRoute { id: text(&value["@id"])?, hosts: Vec::new(), action });
    }
    let hosts = texts(value.pointer("/match/0/host")?)?;
    let action = match parse_action(value.pointer("/handle/0")?)? {
        RouteAction::Dashboard { socket } if value.pointer("/match/0/vars_regexp").is_some() => {
            RouteAction::Issuer { socket }
        }
        action => action,
    };
    Some(ProxyRoute { id: text(&value["@id"])?, hosts, action })
}

/// A short description for display.
fn describe(value: &Value) -> String {
    let hosts: Vec<&str> =
        list(&value["match"]).flat_map(|matcher| list(&matcher["host"])).filter_map(Value::as_str).collect();
    let handlers: Vec<&str> =
        list(&value["handle"]).filter_map(|handler| handler["handler"].as_str()).collect();
    let hosts = if hosts.is_empty() { "any host".to_owned() } else { hosts.join(", ") };
    let handlers = if handlers.is_empty() { "nothing".to_owned() } else { handlers.join(", ") };
    match parse_route(value) {
        Some(_) => format!("a route for {hosts} to {handlers}, edited"),
        None => format!("a route for {hosts} to {handlers}"),
    }
}

/// The first difference of two configurations.
fn difference(desired: &Value, observed: &Value, path: &str) -> Option<String> {
    let (Value::Object(desired), Value::Object(observed)) = (desired, observed) else {
        return (desired != observed).then(|| format!("{path} is {observed}, not {desired}"));
    };
    for (key, value) in desired {
        let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
        match observed.get(key) {
            None => return Some(format!("{path} is missing")),
            Some(observed) => {
                if let Some(found) = difference(value, observed, &path) {
                    return Some(found);
                }
            }
        }
    }
    let unexpected = observed.keys().find(|key| !desired.contains_key(*key))?;
    let prefix = if path.is_empty() { String::new() } else { format!("{path}.") };
    Some(format!("{prefix}{unexpected} is set, which Hearth never sets"))
}

#[cfg(test)]
mod tests;
