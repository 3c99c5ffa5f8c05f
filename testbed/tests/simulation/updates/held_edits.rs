//! Edits of an app whose declared version is on hold reach the running version, or are reported as waiting.

use std::time::Duration;

use hearth_backends::containers::ObservedContainer;
use hearth_simulation::invariants::all_containers;
use serde_json::{Value, json};

use super::ledger::{BROKEN, Ledger, NEW, OLD, image, last_update, manifest_of, services, stored, undo};
use super::{PAUSE, expect_version, installed};
use crate::manifests::{secret, with};
use crate::simulation::Simulation;

/// The services of a version whose update also adds a variable.
fn update(version: char) -> Value {
    let mut services = services(version);
    services["web"]["environment"] = json!({ "ONLY_NEW": "yes" });
    services
}

fn settle(simulation: &mut Simulation, ledger: &Ledger, version: char) {
    simulation.settle_for(PAUSE).unwrap();
    expect_version(simulation, ledger, version).map_err(|error| error.message).unwrap();
}

/// Rolls back this many seconds after the update began, or after its end.
fn held(version: char, seconds: Option<u64>) -> (Simulation, Ledger) {
    let (mut simulation, ledger) = installed(33);
    simulation.apply(&manifest_of(&update(version)));
    match seconds {
        Some(seconds) => simulation.wait(Duration::from_secs(seconds)).map(drop).unwrap(),
        None => settle(&mut simulation, &ledger, if version == BROKEN { OLD } else { version }),
    }
    let undo = undo(&simulation);
    simulation.apply(&undo);
    settle(&mut simulation, &ledger, OLD);
    (simulation, ledger)
}

fn web(simulation: &Simulation) -> ObservedContainer {
    all_containers(&simulation.machine).into_iter().find(|it| it.name.ends_with("ledger-web")).unwrap()
}

fn held_version(simulation: &Simulation) -> Value {
    stored(simulation)["status"]["heldVersion"].take()
}

#[test]
fn edits_reach_app_after_undo_cancel_or_skip() {
    for (version, seconds) in [(NEW, None), (BROKEN, Some(30)), (BROKEN, None)] {
        let (mut simulation, ledger) = held(version, seconds);
        let rollback = last_update(&simulation)["startedAt"].take();
        let mut services = update(version);
        services["web"]["environment"]["TITLE"] = "edited".into();
        services["web"]["environment"]["DOOR"] = "${DOOR}".into();
        let door =
            json!({ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } });
        let fields = json!({ "values": [door], "resources": { "memoryLimit": "1Gi" } });
        let mut app = with(manifest_of(&services), &fields);
        let port = json!({ "name": "sync", "hostPort": 2223, "containerPort": 23 });
        app["spec"]["permissions"]["ports"].as_array_mut().unwrap().push(port);
        simulation.apply(&secret("first"));
        simulation.apply(&app);
        settle(&mut simulation, &ledger, OLD);
        let container = web(&simulation);
        assert_eq!([&container.env["TITLE"], &container.env["DOOR"]], ["edited", "first"]);
        assert!(!container.env.contains_key("ONLY_NEW"));
        assert!(format!("{:?}", container.ports).contains("2223"));
        let child =
            simulation.store().get(&hearth_simulation::settle::key("Container", "ledger-web")).unwrap();
        assert!(child.spec().to_string().contains("1Gi"), "{}", child.spec());

        simulation.crash();
        simulation.start();
        simulation.apply(&secret("second"));
        settle(&mut simulation, &ledger, OLD);
        assert_eq!([&web(&simulation).env["TITLE"], &web(&simulation).env["DOOR"]], ["edited", "second"]);
        assert_eq!(last_update(&simulation)["startedAt"], rollback);
        let held = held_version(&simulation);
        assert_eq!(held["waitingChanges"], json!(["services.web.environment.ONLY_NEW"]));
        assert_eq!(held["runningImages"]["web"], image("web", OLD));
    }
}

#[test]
fn edit_that_cuts_off_data_waits_and_others_apply() {
    let (mut simulation, ledger) = held(NEW, None);
    let mut services = update(NEW);
    services["db"]["volumes"] = json!(["./other:/data"]);
    simulation.apply(&with(manifest_of(&services), &json!({ "healthDeadlineSeconds": 90 })));
    settle(&mut simulation, &ledger, OLD);
    assert_eq!(
        held_version(&simulation)["waitingChanges"],
        json!(["services.db.volumes", "services.web.environment.ONLY_NEW"])
    );
    assert!(stored(&simulation)["status"]["warnings"].to_string().contains("services.db.volumes"));
}
