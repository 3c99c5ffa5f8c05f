//! The changed files that a restore keeps have a size and one reminder, and stay until they are discarded.

use std::time::Duration;

use hearth_contracts::disks::photos;
use hearth_meta::labels::DISCARD_KEPT_FILES;
use serde_json::{Value, json};

use super::{
    PHOTOS, backup, changed_home, directory, restore, restore_ledger, status, succeed, target, wait_until,
};
use crate::manifests::object;
use crate::simulation::Simulation;

fn kept(simulation: &super::Running) -> Value {
    status(simulation, "Restore", "/back")["keptFiles"].take()
}

fn discard(simulation: &mut Simulation, mut restore: Value) {
    restore["metadata"]["annotations"] = json!({ DISCARD_KEPT_FILES: "true" });
    simulation.apply(&restore);
    wait_until(simulation, "the discard", |it| kept(it).is_null());
    assert_eq!(status(simulation, "Restore", "/back")["phase"], "Succeeded");
}

#[test]
fn restore_stays_as_the_record_of_its_kept_files() {
    let mut simulation = Simulation::new(1);
    simulation.start();
    simulation.apply(&object("Folder", "photos", &json!({})));
    simulation.apply(&target());
    wait_until(&mut simulation, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    simulation.machine.write_to_folder(&photos(), "beach", "sand");
    succeed(&mut simulation, &backup("first"));
    simulation.machine.write_to_folder(&photos(), "beach", "edited");
    succeed(&mut simulation, &restore("back", json!({ "item": "folder/photos" })));
    assert_eq!((&kept(&simulation)["files"], &kept(&simulation)["bytes"]), (&json!(1), &json!(6)));
    for number in 0..11 {
        succeed(&mut simulation, &restore(&format!("later-{number}"), json!({ "item": "folder/photos" })));
    }
    assert!(kept(&simulation)["files"] == 1 && kept(&simulation)["reminderDue"].is_null());
}

#[test]
#[ignore = "long"]
fn long_kept_files_of_an_app_stay_until_discarded() {
    let mut simulation = changed_home(2);
    succeed(&mut simulation, &restore_ledger());
    simulation.skip(Duration::from_hours(7 * 24 + 1));
    super::Running::wait(&mut simulation, Duration::from_mins(15)).unwrap();
    // The note has changed, and so has the file that records each start.
    let reminded = kept(&simulation);
    assert!(reminded["reminderDue"] == true && reminded["files"] == 2, "{reminded:#}");
    discard(&mut simulation, restore_ledger());
    let left = simulation.machine.read_data(&directory(&simulation, "ledger", PHOTOS));
    assert!(left.keys().all(|name| !name.contains("before-restore")), "{left:?}");
    assert_eq!((&*left["note"], &*left["new"]), ("saved", "photo"));
}
