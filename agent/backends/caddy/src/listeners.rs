//! HTTPS and the ports of routes, in Caddy's JSON.

use hearth_backends::BackendError;
use hearth_backends::proxy::{Listeners, PortRoute, ProxyRoute};
use serde_json::{Value, json};

use crate::actions::{action, parse_action, refusal};
use crate::json::texts;
use crate::render::{self, Listen, SERVER};

/// Followed by the port, it names the server of a [`PortRoute`].
const PORT_SERVER: &str = "port-";

/// Adds the listeners to a configuration.
pub(crate) fn add(config: &mut Value, listen: &Listen, certificates: &[Value], ports: &[PortRoute]) {
    if !certificates.is_empty() {
        config["apps"]["tls"] = json!({ "certificates": { "load_pem": certificates } });
        config["apps"]["http"]["http_port"] = listen.http_port.into();
        let server = &mut config["apps"]["http"]["servers"][SERVER];
        server["listen"] = json!([listen.address(listen.http_port), listen.address(listen.https_port)]);
        server["tls_connection_policies"] = json!([{}]);
        // HTTP/3 would need a UDP port too.
        server["protocols"] = json!(["h1", "h2"]);
    }
    for route in ports {
        let is_from = |ranges: &[String]| json!({ "remote_ip": { "ranges": ranges } });
        let mut refused = is_from(&route.refused);
        refused["not"] = json!([is_from(&route.allowed)]);
        config["apps"]["http"]["servers"][format!("{PORT_SERVER}{}", route.port)] = json!({
            "listen": [listen.address(route.port)],
            "automatic_https": { "disable": true },
            "protocols": ["h1"],
            "routes": [
                { "match": [refused, { "host": route.other_hosts }], "handle": [refusal()], "terminal": true },
                { "handle": [action(&route.action)] },
            ],
        });
    }
}

/// `pem` holds the certificate and its key; Caddy takes the right part for each field.
pub(crate) fn certificate(host: &str, series: &str, pem: &str) -> Value {
    json!({ "certificate": pem, "key": pem, "tags": [host, series] })
}

pub(crate) fn certificates(config: &Value) -> &[Value] {
    config["apps"]["tls"]["certificates"]["load_pem"].as_array().map_or(&[], Vec::as_slice)
}

/// The hosts that have a certificate of this series.
pub(crate) fn https_hosts(config: &Value, series: &str) -> Vec<String> {
    let current = certificates(config).iter().filter(|certificate| certificate["tags"][1] == series);
    current.filter_map(|certificate| certificate["tags"][0].as_str().map(str::to_owned)).collect()
}

pub(crate) fn port_routes(config: &Value) -> Vec<PortRoute> {
    let parse = |(name, server): (&String, &Value)| {
        let refusal = server.pointer("/routes/0/match/0")?;
        Some(PortRoute {
            port: name.strip_prefix(PORT_SERVER)?.parse().ok()?,
            action: parse_action(server.pointer("/routes/1/handle/0")?)?,
            refused: texts(refusal.pointer("/remote_ip/ranges")?)?,
            allowed: texts(refusal.pointer("/not/0/remote_ip/ranges")?)?,
            other_hosts: texts(server.pointer("/routes/0/match/1/host")?)?,
        })
    };
    let servers = config["apps"]["http"]["servers"].as_object();
    let mut routes: Vec<PortRoute> = servers.into_iter().flatten().filter_map(parse).collect();
    routes.sort_by_key(|route| route.port);
    routes
}

/// The rules for the hosts and actions of routes also hold at ports.
pub(crate) fn check(listeners: &Listeners) -> Result<(), BackendError> {
    let as_route = |route: &PortRoute| ProxyRoute {
        id: format!("{PORT_SERVER}{}", route.port),
        hosts: route.other_hosts.iter().cloned().chain(["any".into()]).collect(),
        action: route.action.clone(),
    };
    render::check(&listeners.ports.iter().map(as_route).collect::<Vec<_>>())
}
