//! Tests of the exact JSON.

use hearth_backends::proxy::{ProxyRoute, RouteAction};
use serde_json::json;

use super::{Listen, base, catch_all, check, config, route, routes};
use crate::actions::{escape, unescape};

fn page(id: &str, host: &str, html: &str) -> ProxyRoute {
    ProxyRoute {
        id: id.into(),
        hosts: vec![host.into()],
        action: RouteAction::StaticPage { status: 503, html: html.into() },
    }
}

fn forward(address: &str) -> ProxyRoute {
    ProxyRoute {
        id: "photos".into(),
        hosts: vec!["photos.local".into()],
        action: RouteAction::ReverseProxy { address: address.into() },
    }
}

#[test]
fn static_page_becomes_terminal_route() {
    let observed = route(&page("photos", "photos.local", "<p>soon</p>"));
    assert_eq!(
        observed,
        json!({
            "@id": "photos",
            "match": [{ "host": ["photos.local"] }],
            "terminal": true,
            "handle": [{
                "handler": "static_response",
                "status_code": 503,
                "headers": { "Content-Type": ["text/html; charset=utf-8"], "Cache-Control": ["no-store"] },
                "body": "<p>soon</p>",
            }],
        })
    );
}

#[test]
fn reverse_proxy_route_flushes_immediately() {
    let observed = route(&forward("photos-web:8080"));
    assert_eq!(observed["handle"][0]["upstreams"], json!([{ "dial": "photos-web:8080" }]));
    assert_eq!(observed["handle"][0]["flush_interval"], json!(-1));
    assert_eq!(observed["handle"][0]["stream_close_delay"], "87600h", "a reload closes no WebSocket");
}

#[test]
fn catch_all_is_last_and_matches_every_host() {
    let all = routes(&[page("a", "a.local", "a"), page("b", "b.local", "b")]);
    assert_eq!(all.as_array().unwrap().last(), Some(&catch_all()));
    assert!(catch_all().get("match").is_none());
    assert_eq!(catch_all()["handle"][0]["status_code"], json!(404));
    assert_eq!(routes(&[]), json!([catch_all()]));
}

#[test]
fn config_consists_of_base_and_routes() {
    let listen = Listen {
        host: String::new(),
        http_port: 80,
        https_port: 443,
        admin: "unix//run/hearth/admin.sock".into(),
        holds: "/data".into(),
    };
    let mut whole = config(&listen, &[]);
    assert_eq!(whole["admin"]["enforce_origin"], json!(true));
    assert_eq!(whole["admin"]["listen"], json!("unix//run/hearth/admin.sock"));
    whole["apps"]["http"]["servers"]["hearth"].as_object_mut().unwrap().remove("routes");
    assert_eq!(whole, base(&listen));
}

#[test]
fn escapes_braces_in_pages() {
    let text = r"a {env.HOME} \{b} \\{c\} {";
    assert_eq!(escape(text), r"a \{env.HOME\} \\{b\} \\\{c\\} \{");
    assert_eq!(unescape(&escape(text)), text);
}

#[test]
fn rejection_lists_every_problem() {
    let mut bad = page("a", "a.local", "");
    bad.hosts.clear();
    let message = check(&[
        bad,
        page("a", "b{x}.local", ""),
        forward("unix//run/hearth/admin.sock"),
        page("hearth-catchall", "c.local", ""),
    ])
    .unwrap_err()
    .to_string();
    for word in ["no host", "b{x}.local", "host:port", "not unique", "hearth-catchall"] {
        assert!(message.contains(word), "{word} is not in {message}");
    }
}

#[test]
fn accepts_only_host_and_port_as_address() {
    for good in ["photos-web:8080", "10.0.0.2:80", "[fd00::1]:80", "a_b.c:65535"] {
        assert!(check(&[forward(good)]).is_ok(), "{good}");
    }
    for bad in
        ["photos", "photos:0", "photos:99999", ":80", "a:+80", "unix//x:80", "{env.X}:80", "a b:80", "[x]:80"]
    {
        assert!(check(&[forward(bad)]).is_err(), "{bad}");
    }
}
