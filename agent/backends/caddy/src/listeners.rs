//! HTTPS and the ports of routes, in Caddy's JSON.

use hearth_backends::BackendError;
use hearth_backends::proxy::{Listeners, PortRoute, ProxyRoute};
use serde_json::{Value, json};

use crate::actions::{action, parse_action, refusal};
use crate::json::texts;
use crate::render::{self, Listen, SERVER};

/// One server answers at all ports of routes, so that the hosts of all routes are named once.
const PORT_SERVER: &str = "ports";
pub(crate) const LOCAL_PORT: &str = "{http.request.local.port}";
/// The request variable that is set if the host belongs to the route of the request's port.
const IS_OWN_HOST: &str = "is_own_host";

/// Adds the listeners to a configuration.
pub(crate) fn add(config: &mut Value, listen: &Listen, certificates: &[Value], listeners: &Listeners) {
    if !certificates.is_empty() {
        config["apps"]["tls"] = json!({ "certificates": { "load_pem": certificates } });
        config["apps"]["http"]["http_port"] = listen.http_port.into();
        let server = &mut config["apps"]["http"]["servers"][SERVER];
        server["listen"] = json!([listen.address(listen.http_port), listen.address(listen.https_port)]);
        server["tls_connection_policies"] = json!([{}]);
        // HTTP/3 would need a UDP port too.
        server["protocols"] = json!(["h1", "h2"]);
    }
    if !listeners.ports.is_empty() {
        config["apps"]["http"]["servers"][PORT_SERVER] = port_server(listen, listeners);
    }
}

/// Its routes are a mark for each port, the refusal of other hosts, and then a refusal and an answer for each port.
fn port_server(listen: &Listen, Listeners { ports, route_hosts, .. }: &Listeners) -> Value {
    let at = |route: &PortRoute| json!({ LOCAL_PORT: [route.port.to_string()] });
    let is_from = |ranges: &[String]| json!({ "ranges": ranges });
    let refuse = |matcher| json!({ "match": [matcher], "handle": [refusal()], "terminal": true });
    let mark = json!({ "handler": "vars", IS_OWN_HOST: "yes" });
    let marks = ports
        .iter()
        .map(|route| json!({ "match": [{ "vars": at(route), "host": route.hosts }], "handle": [mark] }));
    let other_hosts = refuse(json!({ "host": route_hosts, "not": [{ "vars": { IS_OWN_HOST: ["yes"] } }] }));
    let answers = ports.iter().flat_map(|route| {
        let allowed = json!([{ "client_ip": is_from(&route.allowed) }]);
        [
            refuse(json!({ "vars": at(route), "client_ip": is_from(&route.refused), "not": allowed })),
            json!({ "match": [{ "vars": at(route) }], "handle": [action(&route.action)], "terminal": true }),
        ]
    });
    json!({
        "listen": Vec::from_iter(ports.iter().map(|route| listen.address(route.port))),
        "automatic_https": { "disable": true },
        "protocols": ["h1"],
        "routes": Vec::from_iter(marks.chain([other_hosts]).chain(answers)),
    })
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

/// The ports and [`Listeners::route_hosts`]; `None` unless the routes have the form that [`port_server`] writes.
pub(crate) fn port_routes(config: &Value) -> Option<(Vec<PortRoute>, Vec<String>)> {
    let routes = config["apps"]["http"]["servers"][PORT_SERVER]["routes"].as_array()?;
    let (marks, rest) = routes.split_at(routes.len() / 3);
    let (other_hosts, answers) = rest.split_first()?;
    let parse = |(mark, answer): (&Value, &[Value])| {
        let (own, refusal) = (mark.pointer("/match/0")?, answer.first()?.pointer("/match/0")?);
        Some(PortRoute {
            port: own["vars"][LOCAL_PORT][0].as_str()?.parse().ok()?,
            action: parse_action(answer.get(1)?.pointer("/handle/0")?)?,
            refused: texts(refusal.pointer("/client_ip/ranges")?)?,
            allowed: texts(refusal.pointer("/not/0/client_ip/ranges")?)?,
            hosts: texts(&own["host"])?,
        })
    };
    let ports = marks.iter().zip(answers.chunks(2)).map(parse).collect::<Option<_>>()?;
    Some((ports, texts(other_hosts.pointer("/match/0/host")?)?))
}

/// The rules for the hosts and actions of routes also hold at ports.
pub(crate) fn check(listeners: &Listeners) -> Result<(), BackendError> {
    let as_route = |route: &PortRoute| ProxyRoute {
        id: format!("port-{}", route.port),
        hosts: route.hosts.iter().cloned().chain(["any".into()]).collect(),
        action: route.action.clone(),
    };
    let mut routes = Vec::from_iter(listeners.ports.iter().map(as_route));
    routes.first_mut().into_iter().for_each(|first| first.hosts.extend_from_slice(&listeners.route_hosts));
    render::check(&routes)
}
