//! The profile for a rented server, with an agent: what the proxy opens, and what changing the profile does.

use std::time::Duration;

use hearth_backends::Proxy;
use hearth_backends::proxy::{Listeners, ObservedRoute, RouteAction};
use hearth_engine::Query;
use hearth_kinds::home_network::Profile;
use serde_json::json;

use crate::manifests::{object, page};
use crate::simulation::Simulation;

const MINUTES: Duration = Duration::from_secs(122);

fn restart_as(simulation: &mut Simulation, profile: Profile) {
    simulation.crash();
    simulation.config.profile = profile;
    simulation.start();
    simulation.checker = None;
    simulation.wait(MINUTES).unwrap();
}

/// Also returns whether the one app needs the sign-in.
fn read_proxy(simulation: &Simulation) -> (Listeners, bool) {
    let proxy = simulation.block_on(simulation.machine.read()).unwrap();
    let is_protected = |it: &ObservedRoute| matches!(it, ObservedRoute::Managed(it) if matches!(it.action, RouteAction::Protected { .. }));
    (proxy.listeners, proxy.routes.iter().any(is_protected))
}

fn count(simulation: &Simulation, kind: &str) -> usize {
    simulation.store().list(&Query::of_kind(kind)).items.len()
}

#[test]
fn rented_server_opens_no_app_without_an_approval() {
    let mut simulation = Simulation::split(141);
    simulation.start();
    let (mut notes, mut domain) = (page("notes"), crate::domain::domain());
    domain["spec"]["address"] = "203.0.113.5".into();
    for object in [&crate::domain::token("right"), &domain, &notes] {
        simulation.apply(object);
    }
    restart_as(&mut simulation, Profile::Hosted);
    simulation.apply(&object("User", "anna", &json!({})));
    simulation.apply(&object(
        "HomeNetwork",
        "home",
        &json!({ "profile": "Appliance", "reach": "Everybody" }),
    ));
    notes["spec"]["exposure"] = "Internet".into();
    simulation.apply(&notes);
    simulation.wait(MINUTES).unwrap();
    let (listeners, is_protected) = read_proxy(&simulation);
    let home = listeners.home_only.unwrap();
    assert!(is_protected && home.is_hosted && listeners.ports.is_empty());
    assert_eq!(home.networks, ["10.89.0.0/16", "127.0.0.0/8", "::1/128"]);
    assert_eq!(home.public_hosts, ["hearth.home.example.org", "notes.home.example.org"]);
    assert_eq!((count(&simulation, "MdnsName"), count(&simulation, "Share")), (0, 0));
    assert_eq!(simulation.machine.filter_rules(), ["metadata"]);

    simulation.approve_grants().unwrap();
    simulation.wait(MINUTES).unwrap();
    assert!(!read_proxy(&simulation).1);
    assert!(simulation.machine.change_remote(|remote| remote.exposure_watch.is_none()));

    restart_as(&mut simulation, Profile::Appliance);
    assert_eq!(read_proxy(&simulation).0.home_only.unwrap().public_hosts, ["notes.home.example.org"]);
    assert_eq!((count(&simulation, "MdnsName"), count(&simulation, "Share")), (2, 1));
}
