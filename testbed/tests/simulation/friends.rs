//! Space for the backups of a friend, with an agent: when it receives, and when its files are deleted.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::object;
use crate::simulation::Simulation;

const MINUTES: Duration = Duration::from_secs(122);

fn change(simulation: &mut Simulation, spec: Value) -> Value {
    let mut space = object("BackupSpace", "parents", &spec);
    (space["spec"]["quota"], space["spec"]["address"]) = ("500G".into(), "family.example.org".into());
    simulation.apply(&space);
    status(simulation)
}

fn status(simulation: &mut Simulation) -> Value {
    simulation.wait(MINUTES).unwrap();
    simulation.store().get(&key("BackupSpace", "/parents")).map(|it| it.status().clone()).unwrap_or_default()
}

fn approve(simulation: &mut Simulation) -> Value {
    simulation.approve_grants().unwrap();
    status(simulation)
}

/// Whether it runs, and whether it has files.
fn receiver(simulation: &Simulation) -> (bool, bool) {
    simulation.machine.change_receivers(|it| (!it.running.is_empty(), !it.directories.is_empty()))
}

fn home(seed: u64) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    simulation.checker = None;
    simulation
}

#[test]
fn space_receives_only_at_an_approved_port() {
    let mut simulation = home(131);
    for spec in [json!({}), json!({ "port": 9000 })] {
        assert_eq!(change(&mut simulation, spec)["reason"], "ApprovalRequired");
        assert!(!receiver(&simulation).0);
        assert!(approve(&mut simulation)["certificate"].is_string());
    }
    simulation.machine.change_receivers(|it| it.running.clear());
    assert_eq!((status(&mut simulation)["summary"].as_str(), receiver(&simulation).0), (Some("Ready"), true));
    let too_early = change(&mut simulation, json!({ "returnTo": "2020-01-01T00:00:00Z" }));
    assert_eq!((too_early["reason"].as_str(), receiver(&simulation).0), (Some("InvalidSpec"), true));
}

#[test]
fn files_are_deleted_only_on_request_despite_failing_calls() {
    for fault in [Fault::Error(BackendError::Unavailable("no answer".into())), Fault::ReplyLost] {
        let (mut simulation, mut failed) = (home(132), Vec::new());
        simulation.faults = Box::new(move |operation| match operation {
            Operation::Call(op, _) if op.trait_name() == "Receivers" && !failed.contains(op) => {
                failed.push(*op);
                fault.clone()
            }
            _ => Fault::None,
        });
        for policy in ["Retain", "Delete"] {
            change(&mut simulation, json!({ "dataPolicy": policy }));
            assert_eq!(approve(&mut simulation)["summary"], "Ready");
            simulation.delete("BackupSpace", "/parents");
            assert_eq!(
                (status(&mut simulation), receiver(&simulation)),
                (Value::Null, (false, policy == "Retain"))
            );
        }
    }
}

#[test]
fn nothing_is_received_or_forgotten_without_the_disk() {
    let mut simulation = home(133);
    change(&mut simulation, json!({ "disk": "usb", "dataPolicy": "Delete" }));
    assert_eq!(
        (approve(&mut simulation)["reason"].as_str(), receiver(&simulation)),
        (Some("DiskMissing"), (false, false))
    );
    simulation.delete("BackupSpace", "/parents");
    assert!(status(&mut simulation)["message"].as_str().unwrap().contains("disk usb"));
}
