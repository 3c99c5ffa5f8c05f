//! What Hearth finds out about a container that doesn't become ready: its real port, and the log of a failed update.

use std::time::Duration;

use futures::FutureExt;
use hearth_backends::{BackendError, InstanceFiles};
use hearth_controllers::apps::app::failed_update_log;
use hearth_fake::{Behaviour, Op};
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::{expect_after, expect_update, image, installed, notes, started, status, unchecked, wait};
use crate::manifests::with;
use crate::simulation::Simulation;

fn listening_at(socket: &str, main_port: u16) -> Value {
    let mut web = unchecked(1);
    web["command"] = json!(["listen", socket]);
    with(notes(&web), &json!({ "mainPort": main_port }))
}

fn listening(simulation: &Simulation) -> Value {
    status(simulation, "Container", "notes-web")["listening"].take()
}

fn saved_log(simulation: &Simulation) -> Option<String> {
    let app = simulation.store().get(&key("App", "notes")).unwrap();
    let files = simulation.machine.load_files(app.uid()).now_or_never().unwrap().unwrap().unwrap();
    failed_update_log(&files, "web").unwrap()
}

fn fail(simulation: &mut Simulation, failing: Op) {
    simulation.faults = Box::new(move |operation| match operation {
        Operation::Call(op, _) if *op == failing => {
            Fault::Error(BackendError::Unavailable("Docker is busy".into()))
        }
        _ => Fault::None,
    });
}

#[test]
fn wrong_port_is_diagnosed_and_fixed_without_a_restart() {
    let mut simulation = started(21);
    simulation.apply(&listening_at("0.0.0.0:8080", 3000));
    wait(&mut simulation, 10);
    assert_eq!(listening(&simulation), Value::Null);
    expect_after(&mut simulation, 20, "Progressing", 503);
    assert_eq!(listening(&simulation), json!({ "ports": [8080] }));

    // Unknown is not absent.
    fail(&mut simulation, Op::ListContainerListeners);
    wait(&mut simulation, 10);
    assert_eq!(listening(&simulation), json!({ "ports": [8080] }));

    let id = status(&simulation, "Container", "notes-web")["containerId"].take();
    simulation.apply(&listening_at("0.0.0.0:8080", 8080));
    expect_after(&mut simulation, 10, "Ready", 200);
    assert_eq!(status(&simulation, "Container", "notes-web")["containerId"], id);
    assert_eq!(listening(&simulation), Value::Null);
}

#[test]
fn loopback_address_is_diagnosed() {
    let mut simulation = started(22);
    simulation.apply(&listening_at("127.0.0.1:8080", 8080));
    wait(&mut simulation, 30);
    assert_eq!(listening(&simulation), json!({ "ports": [8080], "loopbackOnly": true }));
}

// The files that a service saves after `readyAt` are kept, because a client may have caused them.
#[test]
fn startup_without_a_probe_ends_when_the_service_listens() {
    let mut simulation = started(24);
    simulation.machine.set_behaviour(&image(2), super::listens_after(20));
    let listens = |socket: &str| json!({ "image": image(3), "command": ["listen", socket] });
    let services = json!({
        "web": unchecked(1), "api": { "image": image(2) }, "local": listens("127.0.0.1:80"), "ssh": listens("0.0.0.0:22"),
    });
    simulation.apply(&with(crate::manifests::app("notes", &services), &json!({ "mainService": "web" })));
    let has_started =
        |simulation: &Simulation, name: &str| status(simulation, "Container", name)["readyAt"].is_array();
    expect_after(&mut simulation, 15, "Ready", 200);
    assert!(!has_started(&simulation, "notes-api"));
    wait(&mut simulation, 20);
    let found = ["notes-api", "notes-local", "notes-ssh"].map(|name| has_started(&simulation, name));
    assert_eq!(found, [true, false, false]);
}

#[test]
fn failed_update_keeps_its_log_until_the_next_update() {
    let mut simulation = installed(23, &notes(&unchecked(1)));
    let mut broken = unchecked(2);
    broken["command"] = json!(["sh", "-c", "echo migration failed; exit 1"]);
    simulation.apply(&notes(&broken));
    expect_update(&mut simulation, 90, "RolledBack");
    simulation.crash();
    simulation.start();
    wait(&mut simulation, 10);
    assert!(saved_log(&simulation).unwrap().ends_with("migration failed\n"));
    assert_eq!(status(&simulation, "App", "notes")["update"]["savedLogs"], json!(["web"]));

    // An unreadable log doesn't hold up the rollback.
    fail(&mut simulation, Op::ReadLogs);
    simulation.machine.set_behaviour(&image(3), Behaviour::Exits { after: Duration::ZERO, code: 1 });
    simulation.apply(&notes(&unchecked(3)));
    expect_update(&mut simulation, 90, "RolledBack");
    assert!(saved_log(&simulation).unwrap().contains("couldn't save this log"));

    simulation.apply(&notes(&unchecked(4)));
    expect_update(&mut simulation, 30, "Succeeded");
    assert_eq!(saved_log(&simulation), None);
}

#[test]
fn canceled_or_skipped_update_keeps_its_log() {
    for (seconds, phase) in [(3, "Starting"), (90, "RolledBack")] {
        let mut simulation = installed(24, &notes(&unchecked(1)));
        let mut broken = unchecked(2);
        broken["command"] = json!(["sh", "-c", "echo migration failed; exit 1"]);
        let mut app = notes(&broken);
        simulation.apply(&app);
        expect_update(&mut simulation, seconds, phase);
        let revision = status(&simulation, "App", "notes")["update"]["fromRevision"].take();
        app["metadata"]["annotations"] = json!({ hearth_meta::labels::ROLLBACK: revision });
        simulation.apply(&app);
        expect_update(&mut simulation, 90, "Succeeded");
        assert!(saved_log(&simulation).unwrap().ends_with("migration failed\n"));
        assert_eq!(status(&simulation, "App", "notes")["update"]["savedLogs"], json!(["web"]));
    }
}
