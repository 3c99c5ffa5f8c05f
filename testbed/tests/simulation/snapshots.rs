//! The life of Snapshots on their own: failure, loss, expiry, and deletion while a restore needs them.

use std::time::Duration;

use hearth_backends::Snapshots;
use hearth_backends::volumes::DataDir;
use hearth_contracts::volumes::snapshots::{finish, request};
use hearth_engine::Clock;
use hearth_fake::Op;
use hearth_kinds::Snapshot;
use hearth_kinds::snapshot::RETENTION;
use hearth_meta::{Reason, SignedDuration, Time};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::foreign::now;
use crate::simulation::Simulation;

/// Longer than two listings and than the delays of the first retries.
const A_WHILE: Duration = Duration::from_mins(3);

fn rows() -> DataDir {
    DataDir { instance: "i".into(), path: "rows".into() }
}

fn object(kind: &str, name: &str, spec: &Value) -> Value {
    let metadata = json!({ "name": name, "namespace": "household" });
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec })
}

fn take(simulation: &mut Simulation, name: &str, source: Option<&str>) {
    let mut spec =
        json!({ "app": "a", "instance": "i", "reason": "BeforeUpdate", "revision": "r", "paths": ["rows"] });
    if let Some(source) = source {
        spec["restoreFrom"] = source.into();
    }
    simulation.apply(&object("Snapshot", name, &spec));
    simulation.wait(Duration::from_secs(10)).unwrap();
}

fn find(simulation: &Simulation, name: &str) -> Option<Snapshot> {
    simulation.store().get(&key("Snapshot", name)).map(|object| object.typed().unwrap())
}

fn copies(simulation: &Simulation) -> usize {
    now(simulation.machine.list()).len()
}

/// The Snapshot `first` holds `old`, and the data directory holds `new`.
fn updated() -> Simulation {
    let mut simulation = Simulation::new(1);
    simulation.start();
    simulation.apply(&object("Volume", "rows", &json!({ "instance": "i", "path": "rows" })));
    simulation.settle();
    simulation.machine.write_data(&rows(), "text", "old");
    // An outage is no failure.
    simulation.machine.lose_next_response(Op::CreateSnapshot);
    take(&mut simulation, "first", None);
    simulation.machine.write_data(&rows(), "text", "new");
    simulation.check_all_ready();
    simulation
}

#[test]
fn snapshots_and_orphans_are_kept_for_seven_days() {
    let mut simulation = updated();
    let mut orphan = request("orphan", None);
    (orphan.paths, orphan.taken_at) = (vec![rows().path], Time(simulation.clock.now()));
    now(finish(&simulation.machine, &orphan));
    simulation.skip(RETENTION - 2 * A_WHILE);
    simulation.wait(A_WHILE).unwrap();
    assert_eq!(copies(&simulation), 2);
    simulation.wait(2 * A_WHILE).unwrap();
    assert_eq!((copies(&simulation), find(&simulation, "first")), (0, None));
}

fn boot_with_error(simulation: &mut Simulation, years: i64) {
    simulation.power_off(A_WHILE);
    simulation.jump_clock(SignedDuration::from_hours(years * 365 * 24));
    simulation.power_on().unwrap();
}

#[test]
fn wrong_date_neither_shortens_nor_extends_retention() {
    for years in [-5, 5] {
        let mut simulation = updated();
        boot_with_error(&mut simulation, years);
        take(&mut simulation, "second", None);
        simulation.wait(A_WHILE).unwrap();
        simulation.correct_clock();
        simulation.wait(A_WHILE).unwrap();
        simulation.skip(RETENTION - 10 * A_WHILE);
        simulation.wait(A_WHILE).unwrap();
        assert_eq!(copies(&simulation), 2, "{years}");
        simulation.skip(10 * A_WHILE);
        simulation.wait(A_WHILE).unwrap();
        assert_eq!(copies(&simulation), 0, "{years}");
    }
}

#[test]
fn restore_outlasts_a_full_disk_and_holds_its_source() {
    let mut simulation = updated();
    simulation.machine.set_disk_full(&rows(), true);
    take(&mut simulation, "second", Some("first"));
    simulation.delete("Snapshot", "first");
    simulation.wait(Duration::from_secs(10)).unwrap();
    assert_eq!(find(&simulation, "second").unwrap().failure(), None);
    simulation.machine.set_disk_full(&rows(), false);
    simulation.wait(A_WHILE).unwrap();
    assert_eq!(simulation.machine.read_data(&rows())["text"], "old");
    assert_eq!((copies(&simulation), find(&simulation, "first")), (1, None));
}

#[test]
fn failed_or_lost_snapshot_is_not_taken_again() {
    let mut simulation = updated();
    simulation.machine.set_disk_full(&rows(), true);
    take(&mut simulation, "failed", None);
    simulation.machine.set_disk_full(&rows(), false);
    let (lost, _) = now(simulation.machine.list()).remove(0);
    now(simulation.machine.remove(&lost));
    take(&mut simulation, "second", Some("first"));
    simulation.wait(A_WHILE).unwrap();
    assert_eq!(copies(&simulation), 0);
    assert!(find(&simulation, "failed").unwrap().failure().unwrap().contains("free up another 96 MB"));
    assert!(find(&simulation, "second").unwrap().failure().is_some());
    let lost = find(&simulation, "first").unwrap().status.unwrap();
    assert_eq!((lost.verified, lost.common.reason), (false, Some(Reason::DataMissing)));
}
