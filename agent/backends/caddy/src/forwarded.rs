//! The route that reads the forwarding headers of proxies that nobody has declared. It comes between `trusted` and `home`.
//!
//! It marks a request whose headers contain anything but local addresses, and `home` refuses it. The visitor's address stays
//! the connection's address, so no header gains access or a rate limit of its own. The route also tells Hearth's server which
//! connection a request has used, so that the server can close it later.

use hearth_backends::notice::Notice;
use hearth_backends::proxy::{CONNECTION_HEADER, FORWARDED_HEADER, FORWARDED_PATH, Forwarding};
use hearth_kinds::home_network::forwarded::{FORWARDED_FOR, MAX_ADDRESSES, OTHER_HEADERS, TAILNET};
use serde_json::{Value, json};

use crate::actions::{SOCKET_PREFIX, page};
use crate::json::texts;
use crate::render;
use crate::visitor::{IS_OUTSIDE, VISITOR};

/// The values of the forwarding headers that count, joined by commas.
const REPORTED: &str = "{http.vars.reported}";
const CONNECTION: &str =
    "{http.request.remote.host} {http.request.remote.port} {http.request.local.port} {http.request.proto}";

/// Separators, and the parameters of `Forwarded` other than `for`.
const SKIPPED: &str = r"(?:[\s,;]|(?:by|[a-z]{4,})=[^\s,;]*)*";
/// Captures one address, without quotes, brackets, zone, port or the prefix of a mapped IPv4 address.
const ENTRY: &str = r#"(?:for=)?"?\[?(?:::ffff:)?(\d+\.\d+\.\d+\.\d+|[0-9a-f]*:[0-9a-f:]+)(?:%[\w.-]+)?\]?(?::\d+)?"?(?:[\s,;]|$)"#;

/// The server responds from memory, and requests continue without it.
const NOTIFY_TIMEOUT: &str = "1s";

fn set_var(name: &str, value: &str) -> Value {
    json!([{ "handler": "vars", name: value }])
}

fn has_reported() -> Value {
    json!({ REPORTED: { "pattern": "[^,]" } })
}

fn route(forwarding: &Forwarding, trusted: &[String]) -> Value {
    let placeholder = |name: &str| format!("{{http.request.header.{name}}}");
    let others = OTHER_HEADERS.map(placeholder).join(",");
    let mut routes = vec![
        // A proxy drops the headers that `Connection` names.
        json!({
            "match": [{ "header_regexp": { "Connection": { "pattern": "(?i)hearth-(connection|forwarded)" } } }],
            "handle": [page(400, "")],
        }),
        json!({
            "match": [{ "not": [{ "remote_ip": { "ranges": forwarding.apps } }] }],
            "handle": set_var("reported", &format!("{},{others}", placeholder(FORWARDED_FOR))),
        }),
        // Its `X-Forwarded-For` has already replaced the visitor's address.
        json!({ "match": [{ "remote_ip": { "ranges": trusted } }], "handle": set_var("reported", &others) }),
        json!({ "handle": [{ "handler": "headers", "request": {
            "set": { CONNECTION_HEADER: [CONNECTION] },
            "delete": [FORWARDED_HEADER],
        } }] }),
        json!({
            "match": [{ "vars_regexp": has_reported() }],
            "handle": [{ "handler": "headers", "request": { "set": { FORWARDED_HEADER: [REPORTED] } } }],
        }),
    ];
    routes.extend(forwarding.local.as_deref().map(mark_outsiders));
    routes.extend(forwarding.socket.as_deref().map(|socket| notify(socket, trusted)));
    json!({ "handle": [{ "handler": "subroute", "routes": routes }] })
}

/// Caddy has no loops, and only `client_ip` compares with networks. So each address briefly takes the visitor's place.
fn mark_outsiders(local: &[String]) -> Value {
    let pattern = format!("(?i)^{SKIPPED}{}$", format!("(?:{ENTRY}{SKIPPED})?").repeat(MAX_ADDRESSES));
    let is_local = json!([{ "client_ip": { "ranges": local } }, { "client_ip": { "ranges": [TAILNET] } }]);
    let mut routes = vec![
        json!({ "handle": set_var("visitor", VISITOR) }),
        json!({
            "match": [{ "not": [{ "vars_regexp": { REPORTED: { "name": "reported", "pattern": pattern } } }] }],
            "handle": set_var(IS_OUTSIDE, "yes"),
        }),
    ];
    for index in 1..=MAX_ADDRESSES {
        let address = format!("{{http.regexp.reported.{index}}}");
        routes.extend([
            json!({
                "match": [{ "vars_regexp": { &address: { "pattern": "^[^{]" } } }],
                "handle": set_var("client_ip", &address),
            }),
            json!({ "match": [{ "not": is_local }], "handle": set_var(IS_OUTSIDE, "yes") }),
        ]);
    }
    routes.push(json!({ "handle": set_var("client_ip", "{http.vars.visitor}") }));
    json!({ "match": [{ "vars_regexp": has_reported() }], "handle": [{ "handler": "subroute", "routes": routes }] })
}

/// Tells the server about visitors whom the address of their connection doesn't reveal. The server may refuse them.
fn notify(socket: &str, trusted: &[String]) -> Value {
    let is_trusted = json!({ "ranges": trusted });
    let private = ["10.0.0.0/8", "127.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7"];
    let proceed = json!({ "handle": set_var("is_notified", "yes") });
    let request = json!({
        "handler": "reverse_proxy",
        "upstreams": [{ "dial": format!("{SOCKET_PREFIX}{socket}") }],
        // With GET, the body is kept for the app.
        "rewrite": { "method": "GET", "uri": format!("{FORWARDED_PATH}?") },
        "headers": { "request": {
            "set": { "X-Forwarded-For": [VISITOR], "X-Forwarded-Proto": ["{http.request.scheme}"] },
            "delete": ["Authorization", "Connection", "Cookie", "Expect", "Upgrade"],
        } },
        "transport": { "protocol": "http", "response_header_timeout": NOTIFY_TIMEOUT },
        "handle_response": [
            { "match": { "status_code": [403] }, "routes": [{ "handle": [page(403, &Notice::HomeOnly.page("", None))] }] },
            { "routes": [proceed] },
        ],
    });
    json!({
        "match": [
            { "not": [{ "remote_ip": is_trusted }], "vars_regexp": has_reported() },
            { "remote_ip": is_trusted, "not": [{ "client_ip": { "ranges": private } }] },
        ],
        "handle": [{ "handler": "subroute", "routes": [{ "handle": [request] }], "errors": { "routes": [
            // The errors of all later routes arrive here too, and their requests must not be repeated.
            {
                "match": [{ "vars": { "is_notified": ["yes"] } }],
                "handle": [{ "handler": "error", "status_code": "{http.error.status_code}" }],
            },
            proceed,
        ] } }],
    })
}

fn parse(first: &Value, trusted: &[String]) -> Option<Forwarding> {
    let routes = first.pointer("/handle/0/routes")?.as_array()?;
    let find = |pointer: &str| routes.iter().find_map(|route| route.pointer(pointer));
    let socket = find("/handle/0/routes/0/handle/0/upstreams/0/dial").and_then(Value::as_str);
    let forwarding = Forwarding {
        local: find("/handle/0/routes/3/match/0/not/0/client_ip/ranges").and_then(texts),
        apps: texts(routes.get(1)?.pointer("/match/0/not/0/remote_ip/ranges")?)?,
        socket: socket.and_then(|socket| socket.strip_prefix(SOCKET_PREFIX)).map(str::to_owned),
    };
    (route(&forwarding, trusted) == *first).then_some(forwarding)
}

/// Puts the route before those of every server.
pub(crate) fn add(config: &mut Value, forwarding: &Forwarding, trusted: &[String]) {
    for routes in render::servers(config).filter_map(|server| server.get_mut("routes")?.as_array_mut()) {
        routes.insert(0, route(forwarding, trusted));
    }
}

/// Removes the route. Returns its settings if every server begins with the same one.
pub(crate) fn take(config: &mut Value, trusted: &[String]) -> Option<Forwarding> {
    let mut found = Vec::new();
    for routes in render::servers(config).filter_map(|server| server.get_mut("routes")?.as_array_mut()) {
        found.push(routes.first().and_then(|route| parse(route, trusted)));
        routes.retain(|route| parse(route, trusted).is_none());
    }
    found.dedup();
    found.pop().filter(|_| found.is_empty())?
}
