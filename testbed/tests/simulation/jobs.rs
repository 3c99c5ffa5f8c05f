//! A migration runs only once, even if its record is damaged, and a failed job runs again only on request.

use std::time::Duration;

use hearth_backends::InstanceFiles;
use hearth_fake::manual_changes::Behaviour;
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_simulation::settle::key;
use serde_json::json;

use crate::foreign::now;
use crate::manifests::app;
use crate::mounted_files::with_shop;
use crate::simulation::Simulation;

const MIGRATE: &str = "hearth_household_shop-migrate";
const FAILING: &str = "hearth_household_notes-job";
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

#[test]
fn request_from_the_future_does_not_loop_a_failed_job() {
    let mut simulation = Simulation::new(92);
    simulation.start();
    simulation.checker = None;
    let job = json!({ "image": "registry.home/job:1", "restart": "no" });
    let services = json!({ "web": { "image": "registry.home/web:1", "expose": ["80"] }, "job": job });
    simulation.machine.set_behaviour(FAILING, Behaviour::Exits { after: Duration::from_secs(1), code: 1 });
    simulation.apply(&app("notes", &services));
    simulation.wait(Duration::from_secs(20)).unwrap();
    let mut container = simulation.store().get(&key("Container", "notes-job")).unwrap().to_value();
    container["metadata"]["annotations"][RECONCILE_REQUESTED_AT] = "2099-01-01T00:00:00Z".into();
    simulation.apply(&container);
    simulation.wait(Duration::from_secs(60)).unwrap();
    let starts = simulation.machine.writes()[&format!("start container {FAILING}")];
    assert!((1..=2).contains(&starts), "{starts}");
}
