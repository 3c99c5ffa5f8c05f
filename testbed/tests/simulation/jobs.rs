//! A migration runs only once, even if its record is damaged.

use std::time::Duration;

use hearth_backends::InstanceFiles;
use hearth_simulation::settle::key;

use crate::foreign::now;
use crate::mounted_files::with_shop;
use crate::simulation::Simulation;

const MIGRATE: &str = "hearth_household_shop-migrate";
/// The file of an instance that lists completed jobs.
const RECORD: &str = ".hearth/jobs.json";

fn runs(simulation: &Simulation) -> u64 {
    simulation.machine.writes().get(&format!("start container {MIGRATE}")).copied().unwrap_or(0)
}

/// Replaces the list of completed jobs and returns the old one.
fn replace_record(simulation: &Simulation, record: &[u8]) -> Vec<u8> {
    let app = simulation.store().get(&key("App", "shop")).unwrap();
    let mut files = now(InstanceFiles::load_files(&simulation.machine, app.uid())).unwrap();
    let old = files.insert(RECORD.to_owned(), record.to_vec()).expect("the migration is recorded");
    now(simulation.machine.save_files(app.uid(), &files));
    old
}

#[test]
fn migration_with_damaged_record_does_not_run_again() {
    let mut simulation = with_shop(91);
    assert_eq!(runs(&simulation), 1);
    let record = replace_record(&simulation, b"{ incomplete");
    // Without its container and its object, only the record shows that the migration has run.
    simulation.machine.docker_rm(MIGRATE);
    simulation.delete("Container", "shop-migrate");
    // The controller retries for ever, so the system does not settle.
    simulation.wait(Duration::from_secs(2 * 3600)).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(runs(&simulation), 1);
    let migrate = simulation.store().get(&key("Container", "shop-migrate")).unwrap();
    let message = migrate.status()["message"].as_str().unwrap_or_default().to_owned();
    assert!(message.contains(RECORD), "{}", migrate.status());
    assert_ne!(migrate.status()["summary"], "Ready");
    replace_record(&simulation, &record);
    simulation.settle();
    simulation.check_all_ready();
    assert_eq!(runs(&simulation), 1);
}
