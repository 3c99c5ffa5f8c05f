//! An App's `status.availability` says what a visitor gets.

use std::time::Duration;

use hearth_backends::proxy::ObservedRoute;
use hearth_engine::{Object, WriteOptions};
use hearth_fake::{Behaviour, FILMS_UUID};
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{Route, RouteSpec};
use hearth_meta::labels::{PAUSED_UNTIL, RESTART_REQUESTED_AT};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::machines::{home, on, wait_until_ready};
use crate::manifests::{app, object, with};
use crate::simulation::Simulation;

const IMAGE: &str = "registry.home/web:1";
const CONTAINER: &str = "hearth_household_notes-web";
const PROXY: &str = "hearth-system_caddy";
const A_WHILE: Duration = Duration::from_secs(90);

fn notes() -> Value {
    app("notes", &json!({ "web": { "image": IMAGE, "expose": ["8080"], "volumes": ["./data:/data"] } }))
}

fn paused(mut object: Value) -> Value {
    object["metadata"]["annotations"] = json!({ PAUSED_UNTIL: "2099-01-01T00:00:00Z" });
    object
}

fn install(mut simulation: Simulation, app: &Value) -> Simulation {
    simulation.apply(app);
    wait_until_ready(&mut simulation);
    assert_eq!(availability(&simulation), "Available");
    simulation
}

/// The state, followed by the reason if there is one.
fn availability(simulation: &Simulation) -> String {
    let app = simulation.store().get(&key("App", "notes")).unwrap();
    let words = ["state", "reason"].map(|field| app.status()["availability"][field].as_str());
    Vec::from_iter(words.into_iter().flatten()).join(" ")
}

#[track_caller]
fn expect(simulation: &mut Simulation, expected: &str) {
    simulation.wait(A_WHILE).unwrap();
    assert_eq!(availability(simulation), expected);
    assert_eq!(simulation.machine.http_get("notes.local").status == 200, expected == "Available");
}

#[test]
fn paused_app_is_available_only_while_it_runs() {
    let mut simulation = install(home(1, &[]), &notes());
    simulation.apply(&paused(notes()));
    expect(&mut simulation, "Available");
    simulation.machine.docker_stop(CONTAINER);
    expect(&mut simulation, "Unavailable ServiceDown");
    simulation.machine.docker_start(CONTAINER).unwrap();
    expect(&mut simulation, "Available");
    simulation.apply(&paused(with(notes(), &json!({ "state": "Stopped" }))));
    expect(&mut simulation, "Available");
}

#[test]
fn app_is_available_while_a_pause_keeps_its_route_open() {
    let mut simulation = install(home(1, &[]), &notes());
    simulation.apply(&paused(notes()));
    expect(&mut simulation, "Available");
    // The App controller may close the Route at the moment when the pause begins.
    let close = |route: &Object| {
        let close = |spec: &mut RouteSpec| {
            (spec.mode, spec.splash, spec.upstream) = (RouteMode::Splash, Some(Splash::Starting), None);
        };
        Ok(route.with_spec::<Route>(close).unwrap())
    };
    let (store, options) = (simulation.store(), WriteOptions::controller("app"));
    let task = simulation.spawn(async move { store.update(&key("Route", "notes"), &options, close).await });
    simulation.join(task).unwrap();
    expect(&mut simulation, "Available");
    simulation.machine.docker_stop(CONTAINER);
    expect(&mut simulation, "Unavailable ServiceDown");
}

#[test]
fn stopped_or_crashing_app_is_unavailable() {
    let mut simulation = install(home(1, &[]), &notes());
    simulation.apply(&with(notes(), &json!({ "state": "Stopped" })));
    expect(&mut simulation, "Unavailable Stopped");
    simulation.machine.set_behaviour(IMAGE, Behaviour::Exits { after: Duration::ZERO, code: 1 });
    simulation.apply(&with(notes(), &json!({ "state": "Running" })));
    expect(&mut simulation, "Unavailable ServiceDown");
}

#[test]
fn app_is_unavailable_without_its_route_or_proxy() {
    let mut simulation = Simulation::new(1);
    simulation.start();
    let mut simulation = install(simulation, &notes());
    simulation
        .apply(&paused(json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "system" } })));
    simulation.wait(A_WHILE).unwrap();
    simulation.machine.edit_proxy(|routes| routes.retain(|it| !matches!(it, ObservedRoute::Managed(_))));
    expect(&mut simulation, "Unavailable RouteDown");
    simulation.machine.docker_stop(PROXY);
    expect(&mut simulation, "Unavailable RouteDown");
}

#[test]
fn app_is_unavailable_without_its_disk() {
    let mut simulation = Simulation::split(1);
    simulation.start();
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    simulation.wait(A_WHILE).unwrap();
    simulation.approve_grants().unwrap();
    simulation.wait(A_WHILE).unwrap();
    let mut simulation = install(simulation, &with(notes(), &json!({ "storage": "tank" })));
    simulation.machine.plug_drive("FAKE-7F2K", None);
    expect(&mut simulation, "Unavailable DiskMissing");
    simulation.machine.plug_drive("FAKE-7F2K", Some("/dev/sdf"));
    expect(&mut simulation, "Available");
}

#[test]
fn app_on_unreachable_machine_is_unknown() {
    let mut simulation = install(home(1, &["attic"]), &on("attic", notes()));
    simulation.partition("attic");
    simulation.wait(2 * A_WHILE).unwrap();
    assert_eq!(availability(&simulation), "Unknown MachineUnreachable");
}

#[test]
fn app_without_web_ui_needs_all_its_services() {
    let service = json!({ "image": IMAGE, "restart": "unless-stopped" });
    let manifest = app("notes", &json!({ "bot": service, "web": service }));
    let mut simulation = install(home(1, &[]), &manifest);
    assert!(simulation.store().get(&key("Route", "notes")).is_none());
    simulation.apply(&paused(manifest));
    simulation.wait(A_WHILE).unwrap();
    assert_eq!(availability(&simulation), "Available");
    simulation.machine.docker_stop(CONTAINER);
    simulation.wait(A_WHILE).unwrap();
    assert_eq!(availability(&simulation), "Unavailable ServiceDown");
}

#[test]
fn maintenance_is_named_while_requests_wait() {
    let mut restarted = notes();
    restarted["metadata"]["annotations"] = json!({ RESTART_REQUESTED_AT: "1" });
    let backup = object("Backup", "first", &json!({ "target": "nas" }));
    for (request, expected) in [(restarted, "Maintenance Restarting"), (backup, "Maintenance BackingUp")] {
        let mut simulation = install(home(1, &[]), &notes());
        simulation.apply(&object("BackupTarget", "nas", &json!({ "folder": "/mnt/nas", "suspend": true })));
        simulation.wait(A_WHILE / 9).unwrap();
        simulation.apply(&request);
        let mut seen = vec!["Available".to_owned()];
        simulation.after(A_WHILE, |_| {});
        while simulation.has_timers() {
            simulation.step();
            seen.push(availability(&simulation));
        }
        seen.dedup();
        assert_eq!(seen, ["Available", expected, "Available"]);
    }
}
