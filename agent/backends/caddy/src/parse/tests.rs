//! Tests that only routes exactly as Hearth writes them are recognized as managed.

use hearth_backends::proxy::{AllowedHosts, ObservedRoute, ProxyRoute, RouteAction};
use serde_json::{Value, json};

use super::{observed_from, route_from};
use crate::render::{self, Listen};

fn listen() -> Listen {
    Listen {
        host: String::new(),
        http_port: 80,
        https_port: 443,
        admin: "unix//run/hearth/admin.sock".into(),
        holds: "/data".into(),
    }
}

fn examples() -> Vec<ProxyRoute> {
    let allowed = AllowedHosts { subnet: "10.89.4.0/24".into(), hosts: vec!["photos.local".into()] };
    vec![
        ProxyRoute {
            id: "apps".into(),
            hosts: Vec::new(),
            action: RouteAction::RefuseApps { ranges: vec!["10.89.0.0/16".into()], allowed: vec![allowed] },
        },
        ProxyRoute {
            id: "photos".into(),
            hosts: vec!["photos.local".into(), "pictures.local".into()],
            action: RouteAction::ReverseProxy { address: "photos-web:8080".into() },
        },
        ProxyRoute {
            id: "dashboard".into(),
            hosts: vec!["hearth.local".into()],
            action: RouteAction::Dashboard { socket: "/run/hearth/api.sock".into() },
        },
        ProxyRoute {
            id: "issuer".into(),
            hosts: vec!["hearth.local".into()],
            action: RouteAction::Issuer { socket: "/run/hearth/api.sock".into() },
        },
        ProxyRoute {
            id: "notes".into(),
            hosts: vec!["notes.local".into()],
            action: RouteAction::StaticPage {
                status: 503,
                html: r"<style>a{b:c}</style> {env.HOME} \{x\} \\".into(),
            },
        },
    ]
}

type Edit = fn(&mut Value);

fn problem(edit: impl FnOnce(&mut Value)) -> Option<String> {
    let mut config = render::config(&listen(), &examples());
    edit(&mut config);
    observed_from(&config, &listen(), "tag".into()).base_problem
}

#[test]
fn parses_rendered_configuration() {
    let observed = observed_from(&render::config(&listen(), &examples()), &listen(), "tag".into());
    let mut desired: Vec<ObservedRoute> = examples().into_iter().map(ObservedRoute::Managed).collect();
    desired.push(ObservedRoute::CatchAll);
    assert_eq!((observed.base_problem, observed.routes, observed.etag), (None, desired, "tag".to_owned()));
}

/// Changes one field at a time.
#[test]
fn edited_route_is_not_managed() {
    for route in examples() {
        let whole = render::route(&route);
        let mut edits: Vec<Value> = Vec::new();
        for (pointer, value) in [
            ("/match/0/path", json!(["/admin"])),
            ("/match/1", json!({ "host": ["evil.local"] })),
            ("/handle/1", json!({ "handler": "static_response" })),
            ("/handle/0/extra", json!(true)),
            ("/group", json!("g")),
            ("/terminal", json!(false)),
        ] {
            let mut edited = whole.clone();
            let (parent, key) = pointer.rsplit_once('/').unwrap();
            match edited.pointer_mut(parent).unwrap() {
                Value::Object(object) => drop(object.insert(key.into(), value)),
                Value::Array(array) => array.push(value),
                other => panic!("{other} cannot be edited"),
            }
            edits.push(edited);
        }
        for edited in edits {
            let observed = route_from(&edited);
            assert!(
                matches!(&observed, ObservedRoute::Other { id: Some(id), .. } if *id == route.id),
                "{edited}: {observed:?}"
            );
        }
    }
}

#[test]
fn edited_catch_all_is_not_recognized() {
    let mut edited = render::catch_all();
    edited["handle"][0]["status_code"] = json!(200);
    assert!(matches!(route_from(&edited), ObservedRoute::Other { .. }));
}

#[test]
fn describes_unknown_routes() {
    for (value, error_message) in [
        (json!(null), "a route for any host to nothing"),
        (
            json!({ "match": [{ "host": ["a.local"] }], "handle": [{ "handler": "file_server" }] }),
            "a.local to file_server",
        ),
        (json!({ "match": "x", "handle": 3, "@id": 7 }), "any host"),
    ] {
        match route_from(&value) {
            ObservedRoute::Other { id: None, description, .. } => {
                assert!(description.contains(error_message), "{description}")
            }
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn reports_first_difference_outside_routes() {
    assert_eq!(problem(|_| ()), None);
    let cases: [(&str, Edit); 5] = [
        ("no configuration", |config| *config = Value::Null),
        ("admin.enforce_origin", |config| config["admin"]["enforce_origin"] = json!(false)),
        ("servers.other is set", |config| config["apps"]["http"]["servers"]["other"] = json!({})),
        ("listen", |config| config["apps"]["http"]["servers"]["hearth"]["listen"] = json!([":8080"])),
        ("no server", |config| config["apps"]["http"]["servers"]["hearth"]["routes"] = Value::Null),
    ];
    for (error_message, edit) in cases {
        let problem = problem(edit).unwrap_or_default();
        assert!(problem.contains(error_message), "{error_message:?} is not in {problem:?}");
    }
}
