//! The routes and ports of apps on a joined machine.

use hearth_backends::proxy::{ObservedRoute, RouteAction};
use hearth_kinds::home_network::{PROXY_LOCATION, ProxyLocation};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::{home, on, wait_until_ready};
use crate::manifests::{object, page, with};
use crate::simulation::Simulation;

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

#[test]
fn unjoined_agent_drops_the_location_of_the_proxy() {
    let mut simulation = Simulation::split(1);
    simulation.start();
    let mut network = object("HomeNetwork", "home", &json!({ "hostNames": ["family.example.org"] }));
    network["metadata"]["annotations"][PROXY_LOCATION] = json!(ProxyLocation::default()).to_string().into();
    simulation.apply(&network);
    simulation.wait(super::MINUTE).unwrap();
    let [stored, copy] = [simulation.store(), simulation.agent_store_of("main").unwrap()]
        .map(|store| store.get(&key("HomeNetwork", "/home")).unwrap());
    assert_eq!(copy.spec(), stored.spec());
    assert!(stored.annotation(PROXY_LOCATION).is_some());
    assert_eq!(copy.annotation(PROXY_LOCATION), None);
}
