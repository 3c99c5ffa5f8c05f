//! "Backed up" refers to the current data, even after a wrong clock, damage or a changed directory.

use std::time::Duration;

use hearth_contracts::disks::photos;
use hearth_controllers::operations::backups::sources::{covers, list_fingerprints};
use hearth_engine::Clock;
use hearth_fake::FILMS_UUID;
use hearth_meta::SignedDuration;
use serde_json::{Value, json};

use super::{
    PAUSE, Running, backup, cluster_object, complete, home, read_state, restore, status, succeed, target,
    wait_until, wait_until_ready, write_notes,
};
use crate::manifests::object;
use crate::simulation::Simulation;
use crate::updates::ledger::{self, OLD};

fn jump(simulation: &Running, days: i64) {
    simulation.clock.set_wall(simulation.clock.now() + SignedDuration::from_hours(days * 24));
}

fn of_target(simulation: &Running) -> Value {
    status(simulation, "BackupTarget", "/nas")
}

fn latest(simulation: &Running, item: &str) -> Value {
    let all = of_target(simulation)["latest"].as_array().cloned().unwrap_or_default();
    all.into_iter().find(|latest| latest["item"] == item).unwrap_or_default()
}

fn is_covered(simulation: &Running, item: &str) -> bool {
    let saved = serde_json::from_value(latest(simulation, item)["sources"].take()).unwrap();
    covers(&saved, &list_fingerprints(&simulation.store(), item))
}

/// Backs up the app with its name as the note in its State.
fn back_up(simulation: &mut Running, name: &str) {
    write_notes(simulation, name);
    simulation.apply(&backup(name)).unwrap();
    wait_until(simulation, name, |it| of_target(it)["lastAttempt"]["backup"] == name);
    wait_until_ready(simulation, "ledger");
}

/// Returns the source of the default restore, which must bring back this note.
fn check_restore(simulation: &mut Running, name: &str, note: &str) -> Value {
    write_notes(simulation, "lost");
    let mut run = succeed(simulation, &restore(name, json!({ "item": "app/ledger" })));
    wait_until_ready(simulation, "ledger");
    assert_eq!(read_state(simulation, "ledger").0, note, "{run:#}");
    run["items"][0]["source"].take()
}

#[test]
fn future_dated_backup_never_wins_and_is_reported() {
    let mut simulation = home(Simulation::new(91));
    jump(&simulation, 3);
    back_up(&mut simulation, "ahead");
    jump(&simulation, -3);
    wait_until(&mut simulation, "the report", |it| of_target(it)["reason"] == "BackupDatedInFuture");
    back_up(&mut simulation, "current");
    assert_eq!(latest(&simulation, "app/ledger")["backup"], "current");
    let source = check_restore(&mut simulation, "before", "current");
    assert_eq!(source["passedOver"], json!([{ "cause": "FutureDated", "backup": "ahead", "count": 1 }]));

    let mut accepted = target();
    accepted["metadata"]["annotations"] =
        json!({ "hearth.dev/accepted": of_target(&simulation)["futureDated"]["id"] });
    simulation.apply(&accepted);
    wait_until(&mut simulation, "its end", |it| of_target(it)["reason"] == "BackupKeyUnconfirmed");

    // Real time passes the wrong date.
    jump(&simulation, 4);
    check_restore(&mut simulation, "after", "current");
    assert_eq!(of_target(&simulation)["lastSuccess"]["backup"], "current");
}

#[test]
fn future_dated_backup_of_earlier_release_never_wins() {
    let mut simulation = home(Simulation::new(92));
    back_up(&mut simulation, "first");
    back_up(&mut simulation, "second");
    simulation.machine.rewrite_backups(|saved| {
        saved.sequence = None;
        saved.time.0 += SignedDuration::from_hours(if saved.label.backup == "first" { 72 } else { 0 });
    });
    check_restore(&mut simulation, "before", "second");
    back_up(&mut simulation, "third");
    jump(&simulation, 4);
    check_restore(&mut simulation, "after", "third");
}

#[test]
fn slow_clock_stops_neither_restores_nor_the_schedule() {
    let mut simulation = home(Simulation::new(93));
    back_up(&mut simulation, "first");
    back_up(&mut simulation, "second");
    jump(&simulation, -4000);
    assert_eq!(check_restore(&mut simulation, "before", "second")["isFutureDated"], true);
    write_notes(&simulation, "behind");
    let spec = json!({ "folder": "/mnt/nas", "restoreTest": { "everyDays": 0 } });
    simulation.apply(&cluster_object("BackupTarget", "nas", &spec));
    wait_until(&mut simulation, "a backup", |it| {
        latest(it, "app/ledger")["backup"] != "second" && of_target(it)["lastSuccess"].is_object()
    });
    assert_eq!(of_target(&simulation)["reason"], "BackupDatedInFuture");
    simulation.apply(&target());
    wait_until_ready(&mut simulation, "ledger");
    jump(&simulation, 4000);
    wait_until(&mut simulation, "the end of the report", |it| of_target(it)["futureDated"].is_null());
    check_restore(&mut simulation, "after", "behind");
}

#[test]
fn repaired_damage_is_not_reported_again() {
    let mut simulation = Simulation::new(94);
    simulation.start();
    simulation.apply(&target());
    succeed(&mut simulation, &backup("first"));
    simulation.machine.damage_backups();
    complete(&mut simulation, &restore("test", json!({ "item": "home", "test": true })));
    succeed(
        &mut simulation,
        &cluster_object("Backup", "repair", &json!({ "target": "nas", "repair": true })),
    );
    for number in 0..11 {
        succeed(&mut simulation, &backup(&format!("later-{number}")));
    }
    simulation.wait(Duration::from_secs(60)).unwrap();
    assert!(status(&simulation, "Backup", "/repair").is_null());
    assert_eq!(of_target(&simulation)["reason"], "BackupKeyUnconfirmed");
}

#[test]
fn backup_does_not_cover_a_swapped_drive() {
    let mut simulation = Simulation::new(96);
    simulation.start();
    simulation.machine.mount_disk("/mnt/usb");
    simulation.machine.set_file_system_uuid("/mnt/usb", Some("first"));
    simulation.apply(&target());
    simulation.apply(&object("Folder", "photos", &json!({ "path": "/mnt/usb" })));
    wait_until(&mut simulation, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    succeed(&mut simulation, &backup("first"));
    wait_until(&mut simulation, "the backup", |it| latest(it, "folder/photos").is_object());
    // While the UUID cannot be read, the last known one counts.
    for (uuid, expected) in [(None, true), (Some("second"), false), (None, false), (Some("first"), true)] {
        simulation.machine.set_file_system_uuid("/mnt/usb", uuid);
        simulation.wait(Duration::from_secs(90)).unwrap();
        assert_eq!(is_covered(&simulation, "folder/photos"), expected, "{uuid:?}");
    }
}

#[test]
fn backup_covers_moved_data_but_no_new_directory() {
    let place_folder = |simulation: &mut Running, spec: Value| {
        simulation.apply(&object("Folder", "photos", &spec)).unwrap();
        simulation.settle_for(PAUSE).unwrap();
        wait_until(simulation, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
        let former = status(simulation, "Folder", "photos")["formerPaths"].as_array().cloned();
        former.unwrap_or_default().len()
    };
    let mut simulation = home(Simulation::new(95));
    simulation.machine.mount_disk("/mnt/other");
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    place_folder(&mut simulation, json!({}));
    simulation.machine.write_to_folder(&photos(), "beach", "sand");
    back_up(&mut simulation, "first");

    assert_eq!(place_folder(&mut simulation, json!({ "storage": "tank" })), 0);
    assert!(is_covered(&simulation, "folder/photos") && is_covered(&simulation, "app/ledger"));
    assert_eq!(place_folder(&mut simulation, json!({ "path": "/mnt/other" })), 1);
    assert!(!is_covered(&simulation, "folder/photos"));

    let mut services = ledger::services(OLD);
    services["db"]["volumes"] = json!(["./rows:/data", "./journal:/journal"]);
    simulation.apply(&ledger::manifest_of(&services));
    wait_until(&mut simulation, "the new directory", |it| !is_covered(it, "app/ledger"));
    wait_until_ready(&mut simulation, "ledger");
    back_up(&mut simulation, "second");
    assert!(is_covered(&simulation, "folder/photos") && is_covered(&simulation, "app/ledger"));
}
