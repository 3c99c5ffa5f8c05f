//! The route that takes a visitor's address and scheme from the headers of a trusted proxy. Only that of `relay_link` comes before it.
//!
//! Caddy's own `trusted_proxies` is not used. It believes the first entry of `X-Forwarded-For`, or if strict the last one
//! that is no proxy, and a visitor can have written either: Docker passes IPv6 visitors on from the gateway of the proxy's
//! own network. It would also pass `X-Forwarded-Host` and `X-Forwarded-Proto` on unchecked.

use serde_json::{Value, json};

use crate::json::texts;
use crate::render;

/// Only the last entry is the proxy's own word.
const LAST_ADDRESS: &str = r"(?:^|[, ])([0-9A-Fa-f:.]+)$";

fn route(proxies: &[String]) -> Value {
    let last =
        json!({ "{http.request.header.X-Forwarded-For}": { "name": "visitor", "pattern": LAST_ADDRESS } });
    json!({
        "match": [{ "remote_ip": { "ranges": proxies } }],
        "handle": [{ "handler": "subroute", "routes": [
            {
                "match": [{ "vars_regexp": last }],
                "handle": [{ "handler": "vars", "client_ip": "{http.regexp.visitor.1}" }],
            },
            {
                // Apps reach a proxy on another device from this machine's address. Like those whom Docker hides, they
                // count as the proxy itself.
                "match": [{ "vars": { "client_ip": ["{http.request.local.host}"] } }],
                "handle": [{ "handler": "vars", "client_ip": "{http.request.remote.host}" }],
            },
            {
                // Traefik calls the scheme of a WebSocket `wss`.
                "match": [{ "protocol": "http", "header": { "X-Forwarded-Proto": ["https", "wss"] } }],
                "handle": [{ "handler": "vars", "tls_suffix": "s" }],
            },
        ] }],
    })
}

/// Puts the route before those of every server.
pub(crate) fn add(config: &mut Value, proxies: &[String]) {
    if proxies.is_empty() {
        return;
    }
    for routes in render::servers(config).filter_map(|server| server.get_mut("routes")?.as_array_mut()) {
        routes.insert(0, route(proxies));
    }
}

/// Removes the route and returns its proxies, if every server begins with the same one.
pub(crate) fn take(config: &mut Value) -> Vec<String> {
    let parse = |server: &mut Value| {
        let first = server.pointer("/routes/0")?;
        texts(first.pointer("/match/0/remote_ip/ranges")?).filter(|proxies| route(proxies) == *first)
    };
    let mut found = Vec::from_iter(render::servers(config).map(parse));
    found.dedup();
    let [Some(proxies)] = &found[..] else { return Vec::new() };
    for routes in render::servers(config).filter_map(|server| server.get_mut("routes")?.as_array_mut()) {
        routes.remove(0);
    }
    proxies.clone()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{add, take};

    #[test]
    fn route_is_taken_only_if_every_server_has_it() {
        let plain =
            json!({ "apps": { "http": { "servers": { "a": { "routes": [] }, "b": { "routes": [] } } } } });
        let (mut config, proxies) = (plain.clone(), ["172.18.0.0/16".to_owned()]);
        add(&mut config, &proxies);
        let mut edited = config.clone();
        assert_eq!(take(&mut config), proxies);
        assert_eq!(config, plain);
        edited["apps"]["http"]["servers"]["b"]["routes"] = json!([]);
        assert!(take(&mut edited).is_empty());
        assert_ne!(edited, plain, "what is left shows as a difference");
    }
}
