//! Converts routes to Caddy's JSON.

use std::collections::BTreeSet;

use hearth_backends::BackendError;
use hearth_backends::notice::Notice;
use hearth_backends::proxy::{AccessCheck, AllowedHosts, ProxyRoute, RouteAction};
use hearth_kinds::network::Subnet;
use serde_json::{Value, json};

use crate::actions::{action, page};

/// The id of the route for all hosts that have no route of their own.
pub const CATCH_ALL: &str = "hearth-catchall";

pub const SERVER: &str = "hearth";

/// The `Origin` of Hearth's requests. In Caddy's settings it is written without a scheme.
pub const ORIGIN: &str = "hearth";

/// Matches a `Host` header that is an IPv4 or IPv6 address, with or without a port.
const ADDRESS_PATTERN: &str = r"^([0-9.]+|\[[0-9A-Fa-f:.]+\])(:[0-9]+)?$";

/// Matches the endpoints of OpenID Connect, with any query. Caddy's matchers for paths would decode and normalize the
/// path first, while the server gets it as it was sent.
pub(crate) const ISSUER_PATTERN: &str = r"^/hearth/oidc/([a-z]+|\.well-known/openid-configuration)(\?|$)";

/// The addresses on which Caddy listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listen {
    /// The address for browsers; empty for all addresses of the machine.
    pub host: String,
    pub http_port: u16,
    pub https_port: u16,
    /// For Hearth's requests, as a path in Caddy's own file system, such as `unix//run/hearth/admin.sock`.
    pub admin: String,
    /// The folder with the flags of holds, as a path in Caddy's own file system.
    pub holds: String,
}

impl Listen {
    pub(crate) fn address(&self, port: u16) -> String {
        format!("{}:{port}", self.host)
    }
}

pub fn config(listen: &Listen, routes: &[ProxyRoute]) -> Value {
    let mut config = base(listen);
    config["apps"]["http"]["servers"][SERVER]["routes"] = self::routes(routes);
    config
}

pub fn base(listen: &Listen) -> Value {
    json!({
        "admin": {
            "listen": listen.admin,
            // On a UNIX socket, `origins` is checked only with `enforce_origin`.
            "enforce_origin": true,
            "origins": [ORIGIN],
            // Hearth writes the whole configuration after a restart, so an old file would only conflict with it.
            "config": { "persist": false },
        },
        // Caddy would log each of Hearth's periodic reads, and Docker would write that to the disk.
        "logging": { "logs": { "default": { "exclude": ["admin.api"] } } },
        "apps": { "http": { "servers": { SERVER: {
            "listen": [listen.address(listen.http_port)],
            "automatic_https": { "disable": true },
        } } } },
    })
}

pub(crate) fn servers(config: &mut Value) -> impl Iterator<Item = &mut Value> {
    let servers = config.pointer_mut("/apps/http/servers").and_then(Value::as_object_mut);
    servers.into_iter().flat_map(|servers| servers.values_mut())
}

/// All routes in matching order, the catch-all last, so that it never hides an app.
pub fn routes(routes: &[ProxyRoute]) -> Value {
    routes.iter().map(route).chain([catch_all()]).collect()
}

pub fn route(route: &ProxyRoute) -> Value {
    if let RouteAction::Unchanged { config } = &route.action {
        // `check` rejects text that is no JSON.
        return serde_json::from_str(config).unwrap_or_default();
    }
    json!({
        "@id": route.id,
        "match": matchers(route),
        "handle": [action(&route.action)],
        "terminal": true,
    })
}

/// The route answers requests that fulfil any of these.
fn matchers(route: &ProxyRoute) -> Value {
    let hosts = json!({ "host": route.hosts });
    let addresses = addresses_matcher();
    match &route.action {
        RouteAction::RefuseApps { ranges, allowed } => json!([apps_matcher(ranges, allowed)]),
        RouteAction::Dashboard { .. } => json!([hosts, addresses]),
        RouteAction::Issuer { .. } => json!([hosts, addresses].map(|mut matcher| {
            matcher["vars_regexp"] = json!({ "{http.request.orig_uri}": { "pattern": ISSUER_PATTERN } });
            matcher
        })),
        _ => json!([hosts]),
    }
}

pub(crate) fn addresses_matcher() -> Value {
    json!({ "header_regexp": { "Host": { "pattern": ADDRESS_PATTERN } } })
}

/// It is not permanent, since a domain can be removed.
pub(crate) fn redirect_to_https(listen: &Listen) -> Value {
    let port = if listen.https_port == 443 { String::new() } else { format!(":{}", listen.https_port) };
    let location = format!("https://{{http.request.host}}{port}{{http.request.uri}}");
    json!({ "handler": "static_response", "status_code": 307, "headers": { "Location": [location] } })
}

fn apps_matcher(ranges: &[String], allowed: &[AllowedHosts]) -> Value {
    let is_allowed = |allowed: &AllowedHosts| json!({ "client_ip": { "ranges": [allowed.subnet] }, "host": allowed.hosts });
    json!({
        "client_ip": { "ranges": ranges },
        "not": allowed.iter().map(is_allowed).collect::<Vec<_>>(),
    })
}

/// The route for all hosts that have no route of their own. Its page reveals nothing about the household.
pub fn catch_all() -> Value {
    json!({ "@id": CATCH_ALL, "handle": [page(404, &Notice::NoApp.page("", None))] })
}

/// Validates a set of routes.
///
/// Caddy would replace placeholders in hosts and addresses, and would take an address such as `unix//...` for a socket.
/// Therefore only plain host names and ports are allowed.
///
/// # Errors
///
/// [`BackendError::Rejected`] with all problems of all routes.
pub fn check(routes: &[ProxyRoute]) -> Result<(), BackendError> {
    let mut problems = Vec::new();
    let mut ids = BTreeSet::from([CATCH_ALL]);
    for route in routes {
        let mut report = |problem: String| problems.push(format!("route {:?}: {problem}", route.id));
        if route.id.is_empty() || route.id.contains('/') {
            report("the id must not be empty or contain a slash".into());
        }
        if !ids.insert(&route.id) {
            report("the id is not unique".into());
        }
        if let RouteAction::Unchanged { config } = &route.action {
            let id = serde_json::from_str::<Value>(config).map(|config| config["@id"] == *route.id);
            if !id.unwrap_or_default() {
                report("its configuration is not that of a route with this id".into());
            }
            continue;
        }
        let mut hosts: Vec<&String> = route.hosts.iter().collect();
        if matches!(&route.action, RouteAction::Protected { check, .. } if !is_check(check)) {
            report("its access check needs the path of a socket, a uid and valid subnets".into());
        }
        match route.action.unprotected() {
            RouteAction::RefuseApps { ranges, allowed } => {
                hosts.extend(allowed.iter().flat_map(|allowed| &allowed.hosts));
                let subnets = ranges.iter().chain(allowed.iter().map(|allowed| &allowed.subnet));
                for range in subnets.filter(|range| range.parse::<Subnet>().is_err()) {
                    report(format!("{range:?} is not an address range"));
                }
            }
            _ if hosts.is_empty() => report("it has no host and would match every request".into()),
            RouteAction::StaticPage { status, .. } if !(200..600).contains(status) => {
                report(format!("{status} is not a valid HTTP status"));
            }
            RouteAction::Balanced { sockets, .. } if !sockets.iter().all(|path| is_socket(path)) => {
                report("each upstream must be the path of a socket".into());
            }
            RouteAction::ReverseProxy { address } if !is_address(address) => {
                report(format!("address {address:?} must be host:port"));
            }
            RouteAction::Dashboard { socket } | RouteAction::Issuer { socket } if !is_socket(socket) => {
                report(format!("{socket:?} is not the path of a socket"));
            }
            _ => {}
        }
        for host in hosts.into_iter().filter(|host| !is_plain(host)) {
            report(format!("{host:?} is not a valid host name"));
        }
    }
    if problems.is_empty() { Ok(()) } else { Err(BackendError::Rejected(problems.join("; "))) }
}

pub(crate) fn is_plain(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
}

fn is_check(AccessCheck { socket, route_uid, exempt }: &AccessCheck) -> bool {
    is_socket(socket) && is_plain(route_uid) && exempt.iter().all(|range| range.parse::<Subnet>().is_ok())
}

pub(crate) fn is_socket(path: &str) -> bool {
    path.strip_prefix('/').is_some_and(|rest| rest.split('/').all(is_plain))
}

fn is_address(address: &str) -> bool {
    let Some((host, port)) = address.rsplit_once(':') else { return false };
    let bracketed = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    let is_host = match bracketed {
        Some(inner) => inner.parse::<std::net::Ipv6Addr>().is_ok(),
        None => is_plain(host),
    };
    is_host && port.chars().all(|c| c.is_ascii_digit()) && port.parse::<u16>().is_ok_and(|port| port > 0)
}

#[cfg(test)]
mod tests;
