//! Converts between the action of a route and Caddy's handler for it.

pub(crate) mod access;
pub(crate) mod balanced;
mod device;

use hearth_backends::notice::Notice;
use hearth_backends::proxy::RouteAction;
use serde_json::{Value, json};

use crate::json::text;
use crate::visitor::{SCHEME, VISITOR};

/// Apps run on the same machine, so connecting takes milliseconds.
const DIAL_TIMEOUT: &str = "5s";

/// Before the path of a UNIX socket.
pub(crate) const SOCKET_PREFIX: &str = "unix/";

/// How long streams such as WebSockets survive a reload, which every change of any route causes. Caddy has no value for
/// "until they end", so this is ten years.
const STREAM_CLOSE_DELAY: &str = "87600h";

const REFUSED_PAGE: &str = "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">\
<title>Not allowed</title></head><body><h1>Not allowed</h1>\
<p>This app has no permission to use the app at this address.</p></body></html>\n";

pub(crate) fn refusal() -> Value {
    page(403, REFUSED_PAGE)
}

pub(crate) fn action(action: &RouteAction) -> Value {
    match action {
        RouteAction::StaticPage { status, html } => page(*status, html),
        RouteAction::ReverseProxy { address } => access::open_app(address),
        RouteAction::Balanced { sockets, html } => balanced::handler(access::open_app(""), sockets, html),
        RouteAction::Device { address, is_https } => device::handler(*address, *is_https),
        RouteAction::Protected { check, action } => access::protected(check, action),
        RouteAction::Dashboard { socket } | RouteAction::Issuer { socket } => server_proxy(socket),
        RouteAction::RefuseApps { .. } => refusal(),
        RouteAction::Unchanged { .. } => Value::Null,
    }
}

/// Forwards requests to Hearth's server. While it is away, a browser that opens a page gets a notice. Other clients get
/// no body, since they would show its HTML as the error's message.
fn server_proxy(socket: &str) -> Value {
    json!({
        "handler": "subroute",
        "routes": [{ "handle": [reverse_proxy(&format!("{SOCKET_PREFIX}{socket}"), &[])] }],
        "errors": { "routes": [
            {
                "match": [{ "method": ["GET"], "header": { "Accept": ["*text/html*"] } }],
                "handle": [page(502, &Notice::DashboardAway.page("", None))],
            },
            { "handle": [page(502, "")] },
        ] },
    })
}

pub(crate) fn reverse_proxy(address: &str, deleted_headers: &[&str]) -> Value {
    let forwarding =
        ["Forwarded", "X-Forwarded-Port", "X-Forwarded-Prefix", "X-Forwarded-Scheme", "X-Forwarded-Ssl"];
    let deleted = [&forwarding, deleted_headers].concat();
    json!({
        "handler": "reverse_proxy",
        "upstreams": [{ "dial": address }],
        // Caddy replaces X-Forwarded-Host. Apps that trust the proxy believe these headers too, so visitors must not
        // choose them.
        "headers": { "request": {
            "set": { "X-Forwarded-For": [VISITOR], "X-Forwarded-Proto": [SCHEME], "X-Real-Ip": [VISITOR] },
            "delete": deleted,
        } },
        // Forward data immediately, as live updates and progress bars need.
        "flush_interval": -1,
        "stream_close_delay": STREAM_CLOSE_DELAY,
        "transport": { "protocol": "http", "dial_timeout": DIAL_TIMEOUT },
    })
}

pub(crate) fn page(status: u16, html: &str) -> Value {
    json!({
        "handler": "static_response",
        "status_code": status,
        "headers": { "Content-Type": ["text/html; charset=utf-8"], "Cache-Control": ["no-store"] },
        "body": escape(html),
    })
}

/// Escapes braces, since Caddy would replace placeholders and could reveal its environment.
pub(crate) fn escape(text: &str) -> String {
    text.replace('{', "\\{").replace('}', "\\}")
}

/// Reverts [`escape`].
pub(crate) fn unescape(text: &str) -> String {
    text.replace("\\{", "{").replace("\\}", "}")
}

pub(crate) fn parse_action(handler: &Value) -> Option<RouteAction> {
    Some(match handler["handler"].as_str()? {
        "static_response" => RouteAction::StaticPage {
            status: u16::try_from(handler["status_code"].as_u64()?).ok()?,
            html: unescape(handler["body"].as_str()?),
        },
        "reverse_proxy" => {
            let address = text(handler.pointer("/upstreams/0/dial")?)?;
            match address.strip_prefix(SOCKET_PREFIX) {
                Some(socket) => RouteAction::Dashboard { socket: socket.to_owned() },
                None => RouteAction::ReverseProxy { address },
            }
        }
        // Only the routes to Hearth's server choose their error page by a header.
        "subroute" if handler.pointer("/errors/routes/0/match/0/header").is_some() => {
            parse_action(handler.pointer("/routes/0/handle/0")?)?
        }
        "subroute" => access::parse_protected(handler)
            .or_else(|| balanced::parse(handler))
            .or_else(|| device::parse(handler))?,
        _ => return None,
    })
}
