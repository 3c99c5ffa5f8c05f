//! Backups to several targets that are due together share one stop of each app.

use std::time::Duration;

use hearth_backends::transfers::{Lane, Work};
use hearth_fake::Op;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::failures::item;
use super::{
    Running, backup, cluster_object, home, read_state, status, succeed, wait_until, wait_until_ready,
    write_notes,
};
use crate::manifests::with;
use crate::simulation::Simulation;
use crate::updates::ledger::{self, OLD};

fn second() -> Value {
    cluster_object("Backup", "second", &json!({ "target": "usb" }))
}

/// Runs the Backup `first` until it has uploaded the ledger, and changes the ledger's notes. Transfers are slow, so
/// there is time to interfere before `second` reaches the app.
fn after_first_upload(seed: u64, is_due_together: bool) -> Simulation {
    let mut simulation = home(Simulation::new(seed));
    simulation.apply(&cluster_object(
        "BackupTarget",
        "usb",
        &json!({ "folder": "/mnt/usb", "suspend": true }),
    ));
    wait_until(&mut simulation, "the connection", |it| {
        status(it, "BackupTarget", "/usb")["repositoryId"].is_string()
    });
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::RunTransfer, _) => Fault::Slow(Duration::from_secs(10)),
        _ => Fault::None,
    });
    simulation.apply(&backup("first"));
    if is_due_together {
        simulation.apply(&second());
    }
    let has_reached = |simulation: &Running, phase: &str| {
        let run = status(simulation, "Backup", "/first");
        run["items"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|it| it["item"] == "app/ledger" && it["phase"] == phase)
    };
    for phase in ["Stopping", "Succeeded"] {
        let is_reached = (0..600).any(|_| {
            Running::wait(&mut simulation, Duration::from_secs(1)).unwrap();
            has_reached(&simulation, phase)
        });
        assert!(is_reached, "{phase}: {}", simulation.describe_objects());
        simulation.apply(&second());
    }
    write_notes(&simulation, "changed");
    simulation
}

/// Completes `second`. Returns whether it stopped the ledger, and the note that a restore from it yields.
fn finish_and_restore(simulation: &mut Running) -> (bool, String) {
    simulation.faults = Box::new(|_| Fault::None);
    let run = succeed(simulation, &second());
    wait_until_ready(simulation, "ledger");
    write_notes(simulation, "latest");
    succeed(
        simulation,
        &cluster_object("Restore", "back", &json!({ "target": "usb", "item": "app/ledger" })),
    );
    wait_until_ready(simulation, "ledger");
    (item(&run, "app/ledger")["stoppedMilliseconds"].is_number(), read_state(simulation, "ledger").0)
}

#[test]
fn targets_that_are_due_together_share_one_stop() {
    let mut simulation = after_first_upload(111, true);
    assert_eq!(finish_and_restore(&mut simulation), (false, "saved".into()));
}

#[test]
fn backup_never_uses_a_copy_from_before_its_request() {
    let mut simulation = after_first_upload(112, false);
    assert_eq!(finish_and_restore(&mut simulation), (true, "changed".into()));
}

#[test]
fn copy_is_not_shared_after_the_app_has_changed() {
    let mut simulation = after_first_upload(113, true);
    simulation.apply(&with(ledger::manifest(OLD), &json!({ "healthDeadlineSeconds": 321 })));
    assert_eq!(finish_and_restore(&mut simulation), (true, "changed".into()));
}

#[test]
fn backup_makes_its_own_copy_if_the_shared_one_is_lost() {
    let mut simulation = after_first_upload(114, true);
    simulation.faults = Box::new(|_| Fault::None);
    let removal = Work::RemoveCopies { except: Vec::new() };
    simulation
        .block_on(hearth_backends::Transfers::run(&simulation.machine, Lane::Backup, &removal))
        .unwrap();
    assert_eq!(finish_and_restore(&mut simulation), (true, "changed".into()));
}
