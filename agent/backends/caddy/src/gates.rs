//! The gates at which requests wait during maintenance, in Caddy's JSON, and the flag files that close them.
//!
//! A gate is the first handler of its route. Caddy looks for the flag on each request, so a hold needs no reload. The
//! flags are empty files in a folder that Caddy can only read.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::notice::Notice;
use hearth_backends::proxy::{CHECK_PATH, CHECKED_URI, Gate, MAX_WAIT, RETRY_AFTER_SECONDS, WAIT_SUFFIX};
use serde_json::{Value, json};

use crate::actions::{SOCKET_PREFIX, page};
use crate::json::list;
use crate::listeners::LOCAL_PORT;
use crate::render::{self, Listen, is_plain, is_socket};
use crate::visitor::{SCHEME, VISITOR};

/// A flag's file name is this prefix and the id of its route.
const FLAG_PREFIX: &str = "hold-";

/// Caddy counts requests by the spelling of their upstream's address. WebSockets get this prefix, which changes nothing
/// else, so that a hold does not wait for them to end.
const WEBSOCKET_PREFIX: &str = "tcp/";

fn handler(gate: &Gate, listen: &Listen) -> Value {
    let flag = json!({ "root": listen.holds, "try_files": [format!("/{FLAG_PREFIX}{}", gate.route_id)] });
    let unavailable = |html: &str| {
        let mut response = page(503, html);
        response["headers"]["Retry-After"] = json!([RETRY_AFTER_SECONDS.to_string()]);
        response
    };
    // A subroute also catches the errors of later handlers, and runs those handlers again unless an error route
    // responds. So only held requests enter this one, and its last error route matches everything.
    let hold = json!({
        "handler": "subroute",
        "routes": [{ "handle": [wait_for_server(gate)] }],
        "errors": { "routes": [
            { "match": [{ "vars": { "hold": ["released"] } }], "handle": [page(502, "")] },
            {
                "match": [{ "method": ["GET"], "header": { "Accept": ["*text/html*"] } }],
                "handle": [unavailable(&Notice::DashboardAway.page("", None))],
            },
            { "handle": [unavailable("")] },
        ] },
    });
    json!({ "handler": "subroute", "routes": [{ "match": [{ "file": flag }], "handle": [hold] }] })
}

fn wait_for_server(gate: &Gate) -> Value {
    let timeout = format!("{}s", 2 * MAX_WAIT.as_secs());
    json!({
        "handler": "reverse_proxy",
        "upstreams": [{ "dial": format!("{SOCKET_PREFIX}{}", gate.socket) }],
        // With GET, the body is kept for the app.
        "rewrite": { "method": "GET", "uri": format!("{CHECK_PATH}{}{WAIT_SUFFIX}?", gate.route_id) },
        "headers": { "request": {
            "set": {
                CHECKED_URI: ["{http.request.orig_uri}"],
                "X-Forwarded-For": [VISITOR],
                "X-Forwarded-Proto": [SCHEME],
            },
            "delete": ["Authorization", "Connection", "Cookie", "Upgrade"],
        } },
        "transport": { "protocol": "http", "response_header_timeout": timeout },
        "handle_response": [{
            "match": { "status_code": [204] },
            "routes": [{ "handle": [{ "handler": "vars", "hold": "released" }] }],
        }],
    })
}

/// Returns the handler that precedes a proxy to a container on this machine, and takes its WebSockets.
fn websocket_handler(handler: &Value) -> Option<Value> {
    let address = handler.pointer("/upstreams/0/dial")?.as_str().filter(|address| !address.contains('/'))?;
    let mut proxy = handler.clone();
    proxy["upstreams"][0]["dial"] = json!(format!("{WEBSOCKET_PREFIX}{address}"));
    let is_websocket = json!({ "header": { "Upgrade": ["websocket", "WebSocket"] } });
    Some(json!({ "handler": "subroute", "routes": [{ "match": [is_websocket], "handle": [proxy] }] }))
}

/// The proxy to a container is always the last handler of its list.
fn add_websocket_handler(handlers: &mut Vec<Value>) {
    if let Some(handler) = handlers.last().and_then(websocket_handler) {
        handlers.insert(handlers.len() - 1, handler);
    }
}

fn remove_websocket_handler(handlers: &mut Vec<Value>) {
    if let Some(expected) = handlers.last().and_then(websocket_handler) {
        handlers.retain(|handler| *handler != expected);
    }
}

/// Changes the handlers of a route and of all its subroutes.
fn change_handlers(route: &mut Value, change: fn(&mut Vec<Value>)) {
    let Some(handlers) = route.get_mut("handle").and_then(Value::as_array_mut) else { return };
    for subroute in handlers.iter_mut().filter_map(|it| it.get_mut("routes")?.as_array_mut()).flatten() {
        change_handlers(subroute, change);
    }
    change(handlers);
}

fn all_routes(config: &mut Value) -> impl Iterator<Item = &mut Value> {
    render::servers(config).filter_map(|server| server.get_mut("routes")?.as_array_mut()).flatten()
}

/// Returns the dedicated port whose requests this route serves. The other routes of a port have more matchers.
fn served_port(route: &Value) -> Option<u16> {
    let matcher = route.pointer("/match/0")?.as_object().filter(|matcher| matcher.len() == 1)?;
    matcher.get("vars")?[LOCAL_PORT][0].as_str()?.parse().ok()
}

pub(crate) fn add(config: &mut Value, gates: &[Gate], listen: &Listen) {
    for route in all_routes(config) {
        let (id, port) = (route["@id"].as_str(), served_port(route));
        let is_own =
            |gate: &&Gate| gate.port == port && (port.is_some() || id == Some(gate.route_id.as_str()));
        let Some(gate) = gates.iter().find(is_own) else { continue };
        change_handlers(route, add_websocket_handler);
        if let Some(handlers) = route.get_mut("handle").and_then(Value::as_array_mut) {
            handlers.insert(0, handler(gate, listen));
        }
    }
}

/// Removes the gates that are exactly as [`add`] writes them, and returns them sorted.
pub(crate) fn take(config: &mut Value, listen: &Listen) -> Vec<Gate> {
    let mut gates = Vec::new();
    for route in all_routes(config) {
        let Some(gate) = parse(route, listen) else { continue };
        if let Some(handlers) = route.get_mut("handle").and_then(Value::as_array_mut) {
            handlers.remove(0);
            gates.push(gate);
        }
        change_handlers(route, remove_websocket_handler);
    }
    gates.sort();
    gates
}

fn parse(route: &Value, listen: &Listen) -> Option<Gate> {
    let first = route.pointer("/handle/0")?;
    let wait = first.pointer("/routes/0/handle/0/routes/0/handle/0")?;
    let path = wait.pointer("/rewrite/uri")?.as_str()?.strip_prefix(CHECK_PATH)?;
    let gate = Gate {
        route_id: path.strip_suffix('?')?.strip_suffix(WAIT_SUFFIX)?.to_owned(),
        port: served_port(route),
        socket: wait.pointer("/upstreams/0/dial")?.as_str()?.strip_prefix(SOCKET_PREFIX)?.to_owned(),
    };
    let is_in_place = gate.port.is_some() || route["@id"].as_str() == Some(gate.route_id.as_str());
    (is_in_place && handler(&gate, listen) == *first).then_some(gate)
}

/// Rejects values in which Caddy would replace placeholders.
pub(crate) fn check(gates: &[Gate]) -> Result<(), BackendError> {
    match gates.iter().find(|gate| !is_plain(&gate.route_id) || !is_socket(&gate.socket)) {
        Some(gate) => Err(BackendError::Rejected(format!(
            "route {:?}: its gate needs a plain id and the path of a socket",
            gate.route_id
        ))),
        None => Ok(()),
    }
}

/// Returns the ids of the routes that have a flag in this folder.
pub(crate) async fn read_flags(folder: &Path) -> std::io::Result<BTreeSet<String>> {
    let (mut entries, mut ids) = (tokio::fs::read_dir(folder).await?, BTreeSet::new());
    while let Some(entry) = entries.next_entry().await? {
        let name = entry.file_name();
        let id = name.to_str().and_then(|name| name.strip_prefix(FLAG_PREFIX));
        ids.extend(id.filter(|id| is_plain(id)).map(str::to_owned));
    }
    Ok(ids)
}

/// Makes these routes the only ones with a flag. The ids must be plain names.
pub(crate) async fn write_flags(folder: &Path, ids: &BTreeSet<String>) -> std::io::Result<()> {
    let (existing, path) = (read_flags(folder).await?, |id: &str| folder.join(format!("{FLAG_PREFIX}{id}")));
    for id in existing.difference(ids) {
        match tokio::fs::remove_file(path(id)).await {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    for id in ids.difference(&existing) {
        tokio::fs::OpenOptions::new().write(true).create_new(true).open(path(id)).await?;
    }
    tokio::fs::File::open(folder).await?.sync_all().await
}

/// Converts the response of `/reverse_proxy/upstreams` to the upstreams that have running requests.
pub(crate) fn busy_upstreams(upstreams: &Value) -> Vec<String> {
    let busy = list(upstreams).filter(|upstream| upstream["num_requests"].as_u64() != Some(0));
    let addresses = busy.filter_map(|upstream| upstream["address"].as_str());
    let addresses = addresses.filter(|address| !address.starts_with(WEBSOCKET_PREFIX));
    addresses.map(|address| address.trim_start_matches(SOCKET_PREFIX).to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn only_upstreams_with_requests_are_busy() {
        let upstreams = json!([
            { "address": "10.89.1.2:80", "num_requests": 0 },
            { "address": "10.89.2.2:80", "num_requests": 3 },
            { "address": "tcp/10.89.1.2:80", "num_requests": 2 },
            { "address": "unix//run/hearth/app-1", "num_requests": 1 },
        ]);
        assert_eq!(super::busy_upstreams(&upstreams), ["10.89.2.2:80", "/run/hearth/app-1"]);
    }
}
