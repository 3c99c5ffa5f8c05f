//! An app runs without an optional device and gets it back by itself. It waits for a required device.

use std::time::Duration;

use futures::FutureExt;
use hearth_backends::Containers;
use hearth_meta::labels::PACKAGE;
use hearth_server::diagnose::overview::{ServerConditions, summarize};
use hearth_simulation::settle::key;
use hearth_wire::Caller;
use serde_json::{Value, json};

use crate::manifests::{app, page, with};
use crate::simulation::Simulation;

const STICK: &str = "/dev/serial/by-id/usb-zigbee";
const WEB: &str = "hearth_household_hub-web";

fn with_stick(app: Value, optional: Option<bool>) -> Value {
    let mut grant = json!({ "path": STICK });
    if let Some(optional) = optional {
        grant["optional"] = optional.into();
    }
    with(app, &json!({ "permissions": { "devices": [grant] } }))
}

fn wait(simulation: &mut Simulation, seconds: u64) {
    simulation.wait(Duration::from_secs(seconds)).unwrap();
}

/// Installs the app while its stick is plugged in.
fn install(mut simulation: Simulation, app: &Value) -> Simulation {
    simulation.start();
    simulation.machine.plug_in_device(STICK);
    simulation.apply(app);
    wait(&mut simulation, 90);
    assert_eq!(running_with(&simulation), Some(vec![STICK.to_owned()]));
    simulation
}

/// The devices of the container, or `None` if it is not running.
fn running_with(simulation: &Simulation) -> Option<Vec<String>> {
    let container = Containers::inspect(&simulation.machine, WEB).now_or_never().unwrap().unwrap()?;
    container.state.running.then_some(container.devices)
}

fn status(simulation: &Simulation, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

/// The messages of the issues that affect the app.
fn issues(simulation: &Simulation) -> Vec<String> {
    let objects = simulation.store().all().into_iter().collect();
    let overview = summarize(&objects, &ServerConditions::default(), &Caller::cluster_admin("admin"));
    let own = overview.issues.into_iter().filter(|it| it.affected.iter().any(|it| it.object.name == "hub"));
    own.map(|issue| issue.message.to_string()).collect()
}

#[test]
fn app_runs_without_optional_device_and_gets_it_back() {
    // This policy would keep the container as it is if a device's change counted as drift.
    let hub = with(with_stick(page("hub"), Some(true)), &json!({ "driftPolicy": "Report" }));
    for simulation in [Simulation::new(1), Simulation::split(2)] {
        let mut simulation = install(simulation, &hub);
        let revision = status(&simulation, "App", "hub")["revision"].clone();
        simulation.machine.unplug_device(STICK);
        wait(&mut simulation, 180);
        assert_eq!(running_with(&simulation), Some(Vec::new()));
        simulation.check_all_ready();
        let found = issues(&simulation);
        assert!(matches!(&found[..], [only] if only.contains(STICK)), "{found:?}");

        simulation.machine.plug_in_device(STICK);
        wait(&mut simulation, 240);
        assert_eq!(running_with(&simulation), Some(vec![STICK.to_owned()]));
        simulation.check_all_ready();
        assert_eq!(issues(&simulation), [""; 0]);
        assert_eq!(status(&simulation, "App", "hub")["revision"], revision);
    }
}

#[test]
fn package_decides_unless_the_grant_does() {
    let from_package = |name: &str| {
        let mut hub = page("hub");
        hub["metadata"]["labels"] = json!({ PACKAGE: name });
        hub
    };
    let image = "ghcr.io/home-assistant/home-assistant:stable";
    let from_image = app("hub", &json!({ "web": { "image": image, "expose": ["8080"] } }));
    let package = include_str!("../../../charts/packages/home-assistant/package.yaml");
    let from_git = with(page("hub"), &json!({ "files": [{ "path": "package.yaml", "content": package }] }));
    for (case, hub, optional, keeps_running) in [
        ("Home Assistant", from_package("home-assistant"), None, true),
        ("its image", from_image, None, true),
        ("its package in Git", from_git, None, true),
        ("required by the admin", from_package("home-assistant"), Some(false), false),
        ("Zigbee2MQTT", from_package("zigbee2mqtt"), None, false),
        ("no package", page("hub"), None, false),
    ] {
        let mut simulation = install(Simulation::new(3), &with_stick(hub, optional));
        simulation.machine.unplug_device(STICK);
        wait(&mut simulation, 120);
        assert_eq!(running_with(&simulation).is_some(), keeps_running, "{case}");
        let is_waiting = status(&simulation, "App", "hub")["reason"] == "DeviceMissing";
        assert_eq!(is_waiting, !keeps_running, "{case}");
    }
}

#[test]
fn making_a_device_optional_restarts_nothing() {
    let mut simulation = install(Simulation::new(4), &with_stick(page("hub"), None));
    let before = status(&simulation, "Container", "hub-web");
    simulation.apply(&with_stick(page("hub"), Some(true)));
    wait(&mut simulation, 30);
    let after = status(&simulation, "Container", "hub-web");
    assert_eq!(after["optionalDevices"][0]["attached"], true);
    assert_eq!((&after["containerId"], &after["startedAt"]), (&before["containerId"], &before["startedAt"]));
}

#[test]
fn flapping_device_causes_few_restarts() {
    let mut simulation = install(Simulation::new(5), &with_stick(page("hub"), Some(true)));
    let mut creations = simulation.machine.watch_creations();
    for round in 0..12 {
        simulation.machine.unplug_device(STICK);
        wait(&mut simulation, 75);
        simulation.machine.plug_in_device(STICK);
        wait(&mut simulation, 75);
        if round == 6 {
            // The delay has to survive a restart of the server.
            simulation.crash();
            simulation.start();
        }
    }
    let restarts = std::iter::from_fn(|| creations.try_recv().ok()).count();
    assert!((1..=5).contains(&restarts), "{restarts} restarts");
    assert_eq!((running_with(&simulation), issues(&simulation).len()), (Some(Vec::new()), 1));
    wait(&mut simulation, 32 * 60);
    assert_eq!(running_with(&simulation), Some(vec![STICK.to_owned()]));
}
