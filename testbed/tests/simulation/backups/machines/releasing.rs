//! The ledger has moved to `cellar`, which is lost before the original on `attic` is deleted.

use std::time::Duration;

use hearth_controllers::operations::backups::list_lost;
use serde_json::json;

use super::{check_recovered, home, move_until_start};
use crate::backups::{
    NOTE, Running, backup, directory, kill_during, read_state, restore, succeed, wait_until,
    wait_until_ready, write_notes,
};
use crate::simulation::Simulation;

const OUTAGE: Duration = Duration::from_mins(3);

fn has_move(simulation: &Running, phase: &str) -> bool {
    simulation.store().all().iter().any(|it| it.kind == "Move" && it.status()["phase"] == phase)
}

/// The backup has the note `saved`, and the original `changed`.
fn lose_new_machine_after(change: impl FnOnce(&mut Simulation)) -> Simulation {
    let mut simulation = home(84, &[]);
    simulation.add_machine("cellar").unwrap();
    move_until_start(&mut simulation);
    simulation.partition("attic");
    wait_until(&mut simulation, "the release", |it| has_move(it, "Releasing"));
    Running::wait(&mut simulation, OUTAGE).unwrap();
    change(&mut simulation);
    simulation.destroy("cellar");
    Running::wait(&mut simulation, OUTAGE).unwrap();
    simulation.heal("attic");
    Running::wait(&mut simulation, OUTAGE).unwrap();
    simulation
}

fn to_attic() -> serde_json::Value {
    restore("recover", json!({ "item": "app/ledger", "node": "attic" }))
}

fn check_returns_with(simulation: &mut Running, note: &str) {
    succeed(simulation, &to_attic());
    wait_until_ready(simulation, "ledger");
    assert_eq!(read_state(simulation, "ledger").0, note);
}

#[test]
#[ignore = "long"]
fn long_recovery_prefers_a_newer_original() {
    check_returns_with(&mut lose_new_machine_after(|_| ()), "changed");
}

#[test]
#[ignore = "long"]
fn long_return_to_the_original_survives_kills() {
    kill_during(lose_new_machine_after(|_| ()), &to_attic(), 3, |it| check_returns_with(it, "changed"));
}

#[test]
#[ignore = "long"]
fn long_recovery_prefers_a_newer_backup() {
    let mut simulation = lose_new_machine_after(|simulation| {
        write_notes(simulation, "moved");
        succeed(simulation, &backup("second"));
    });
    check_returns_with(&mut simulation, "moved");
}

#[test]
#[ignore = "long"]
fn long_recovery_does_not_run_a_partly_deleted_original() {
    let mut simulation = lose_new_machine_after(|simulation| {
        simulation.machine_of("attic").delete_data_dir(&directory(simulation, "ledger", "rows"));
    });
    check_returns_with(&mut simulation, "saved");
}

#[test]
#[ignore = "long"]
fn long_recovery_elsewhere_names_and_keeps_the_original() {
    let mut simulation = lose_new_machine_after(|_| ());
    let store = simulation.store();
    let listed = simulation.spawn(async move { list_lost(&store, "cellar", "main").await });
    assert_eq!(Running::join(&mut simulation, listed).unwrap()[0].original_on.as_deref(), Some("attic"));
    check_recovered(&mut simulation);
    wait_until(&mut simulation, "the record of the copy", |it| has_move(it, "LeftBehind"));
    let rows = directory(&simulation, "ledger", "rows");
    assert_eq!(simulation.machine_of("attic").read_data(&rows)[NOTE], "changed");
}
