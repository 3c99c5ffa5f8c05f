//! Routes with upstreams on other machines, in Caddy's JSON.

use hearth_backends::proxy::RouteAction;
use serde_json::{Value, json};

use super::{SOCKET_PREFIX, page, unescape};

/// Gives a reverse proxy these upstreams, and a page for when none of them answers.
pub(crate) fn handler(mut proxy: Value, sockets: &[String], html: &str) -> Value {
    proxy["upstreams"] =
        sockets.iter().map(|path| json!({ "dial": format!("{SOCKET_PREFIX}{path}") })).collect();
    if sockets.len() > 1 {
        // Requests pile up at a machine that has just gone silent, so this policy avoids it before any has failed. Caddy
        // repeats a request only if it is a GET or was not sent. The retries outlast the pause of a failed upstream, so one
        // request that breaks on all of them fails no other.
        proxy["load_balancing"] =
            json!({ "selection_policy": { "policy": "least_conn" }, "retries": 25, "try_interval": "100ms" });
        proxy["health_checks"] = json!({ "passive": { "fail_duration": "2s" } });
    }
    json!({
        "handler": "subroute",
        "routes": [{ "handle": [proxy] }],
        "errors": { "routes": [{ "handle": [page(503, html)] }] },
    })
}

pub(crate) fn parse(handler: &Value) -> Option<RouteAction> {
    let socket = |upstream: &Value| Some(upstream["dial"].as_str()?.strip_prefix(SOCKET_PREFIX)?.to_owned());
    let upstreams = handler.pointer("/routes/0/handle/0/upstreams")?.as_array()?;
    Some(RouteAction::Balanced {
        sockets: upstreams.iter().map(socket).collect::<Option<_>>()?,
        html: unescape(handler.pointer("/errors/routes/0/handle/0/body")?.as_str()?),
    })
}
