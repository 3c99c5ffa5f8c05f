//! The routes and ports of apps on a joined machine.

use hearth_backends::proxy::{ObservedRoute, RouteAction};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::{home, on, wait_until_ready};
use crate::manifests::{object, page, with};

fn game(name: &str, node: &str) -> Value {
    let port = json!({ "name": "game", "containerPort": 25565, "hostPort": 25565, "reach": "Home" });
    on(node, with(page(name), &json!({ "permissions": { "ports": [port] } })))
}

#[test]
fn each_machine_claims_and_filters_its_own_ports() {
    let mut simulation = home(1, &["attic"]);
    let network = json!({ "networks": ["203.0.113.0/24"], "hostNames": ["family.example.org"] });
    for object in [object("HomeNetwork", "home", &network), game("one", "main"), game("two", "attic")] {
        simulation.apply(&object);
    }
    wait_until_ready(&mut simulation);
    // A new app, and a move.
    for name in ["three", "one"] {
        let write = simulation.start_apply(&game(name, "attic"));
        let refusal = simulation.join(write).unwrap_err().to_string();
        assert!(refusal.contains("25565/tcp on attic"), "{refusal}");
    }
    let rules = simulation.machine_of("attic").filter_rules();
    assert!(rules.contains(&"203.0.113.0/24".into()) && rules.contains(&"25565/tcp".into()), "{rules:?}");
    let copy = simulation.agent_store_of("attic").unwrap().get(&key("HomeNetwork", "/home")).unwrap();
    assert!(copy.spec().get("hostNames").is_none());
    let Some(ObservedRoute::Managed(route)) = simulation.machine.route_for("two.local") else {
        panic!("no route")
    };
    assert!(matches!(route.action, RouteAction::Balanced { .. }), "{route:?}");
}
