//! Restores of what is on a further disk.

use std::time::Duration;

use hearth_contracts::disks::photos;
use hearth_engine::Clock;
use hearth_engine::store::EventQuery;
use hearth_fake::{FILMS_UUID, Op};
use hearth_simulation::{Fault, Operation};
use serde_json::json;

use super::{
    PAUSE, backup, complete, directory, home, read_state, restore, status, succeed, wait_until,
    wait_until_ready,
};
use crate::manifests::{object, with};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, OLD};

fn home_with_disk(seed: u64) -> Simulation {
    let mut simulation = home(Simulation::new(seed));
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    wait_until(&mut simulation, "the mount", |it| status(it, "Disk", "/tank")["summary"] == "Ready");
    simulation
}

#[test]
#[ignore = "long"]
fn long_history_says_why_storage_changes_stopped_the_app() {
    let mut simulation = home_with_disk(77);
    simulation.apply(&object("Folder", "films", &json!({})));
    let folders = json!({ "folders": [{ "folder": "films", "path": "/films" }] });
    let declare = |spec: serde_json::Value| with(ledger::manifest(OLD), &spec);
    simulation.apply(&declare(json!({ "permissions": folders })));
    simulation.settle_for(PAUSE).unwrap();

    simulation.apply(&object("Folder", "films", &json!({ "storage": "tank" })));
    simulation.settle_for(PAUSE).unwrap();
    simulation.apply(&declare(json!({ "storage": "tank" })));
    wait_until(&mut simulation, "the move", |it| status(it, "App", "ledger")["storage"] == "tank");
    wait_until_ready(&mut simulation, "ledger");
    simulation.machine.plug_drive("FAKE-7F2K", None);
    wait_until(&mut simulation, "the loss", |it| status(it, "App", "ledger")["reason"] == "DiskMissing");

    let store = simulation.store();
    let events = simulation.run_task(async move { store.events(&EventQuery::default()).await });
    let events = events.unwrap().unwrap().into_iter().map(|record| record.event);
    let reasons = Vec::from_iter(events.filter(|it| it.about.name.starts_with("ledger")).map(|it| it.reason));
    for expected in ["StoppedWithoutGrant", "StoppedForDiskMove", "StoppedWithoutDisk"] {
        assert!(reasons.iter().any(|reason| *reason == expected), "{expected} is not in {reasons:?}");
    }
}

#[test]
fn app_returns_after_its_disk_is_lost() {
    let mut simulation = home_with_disk(71);
    simulation.apply(&with(ledger::manifest(OLD), &json!({ "storage": "tank" })));
    wait_until(&mut simulation, "the move", |it| status(it, "App", "ledger")["storage"] == "tank");
    wait_until_ready(&mut simulation, "ledger");
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "ledger");

    simulation.machine.plug_drive("FAKE-7F2K", None);
    wait_until(&mut simulation, "the loss", |it| status(it, "App", "ledger")["reason"] == "DiskMissing");
    simulation.apply(&with(ledger::manifest(OLD), &json!({ "storage": "" })));
    simulation.delete("Disk", "/tank");
    wait_until(&mut simulation, "the removal", |it| status(it, "Disk", "/tank").is_null());
    succeed(&mut simulation, &restore("back", json!({ "item": "app/ledger" })));
    wait_until_ready(&mut simulation, "ledger");
    assert_eq!(read_state(&simulation, "ledger"), ("saved".into(), OLD));
}

#[test]
fn app_is_restored_on_a_full_disk_that_is_named() {
    let mut simulation = home_with_disk(73);
    simulation.apply(&with(ledger::manifest(OLD), &json!({ "storage": "tank" })));
    wait_until(&mut simulation, "the move", |it| status(it, "App", "ledger")["storage"] == "tank");
    wait_until_ready(&mut simulation, "ledger");
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "ledger");

    simulation.machine.fill_disk("tank", true);
    simulation.machine.set_disk_full(&directory(&simulation, "ledger", "rows"), true);
    wait_until(&mut simulation, "the warning", |it| status(it, "App", "ledger")["reason"] == "DiskFull");
    let message = status(&simulation, "Volume", "ledger-rows")["message"].to_string();
    assert!(message.contains("Disk tank is almost full"), "{message}");
    wait_until(&mut simulation, "the full disk", |it| status(it, "Disk", "/tank")["summary"] == "NeedsYou");
    let restored = succeed(&mut simulation, &restore("back", json!({ "item": "app/ledger" })));
    assert_eq!(restored["items"][0]["phase"], "Succeeded");
    assert_eq!(status(&simulation, "Container", "ledger-web")["summary"], "Ready");

    simulation.machine.fill_disk("tank", false);
    wait_until(&mut simulation, "the free space", |it| status(it, "Disk", "/tank")["summary"] == "Ready");
}

#[test]
fn short_shortage_of_space_ends_with_the_next_listing() {
    let mut simulation = home_with_disk(75);
    let rows = directory(&simulation, "ledger", "rows");
    // Only this reconcile sees the full disk, which has room again before the next listing.
    simulation.machine.set_disk_full(&rows, true);
    let (store, key) = (simulation.store(), hearth_simulation::settle::key("Volume", "ledger-rows"));
    let request =
        async move { hearth_controllers::operations::backups::request_reconcile(&store, &key).await };
    simulation.run_task(request).unwrap().unwrap();
    simulation.wait(Duration::from_secs(2)).unwrap();
    assert_eq!(status(&simulation, "Volume", "ledger-rows")["reason"], "DiskFull");
    simulation.machine.set_disk_full(&rows, false);
    simulation.wait(Duration::from_secs(90)).unwrap();
    assert_eq!(status(&simulation, "Volume", "ledger-rows")["summary"], "Ready");
}

#[test]
fn app_is_restored_while_the_move_of_its_data_waits() {
    for is_plugged_in in [true, false] {
        let mut simulation = home_with_disk(74);
        succeed(&mut simulation, &backup("first"));
        if !is_plugged_in {
            simulation.machine.plug_drive("FAKE-7F2K", None);
            wait_until(&mut simulation, "the loss", |it| status(it, "Disk", "/tank")["summary"] != "Ready");
        }
        let (request, started_at) =
            (restore("back", json!({ "item": "app/ledger" })), simulation.clock.elapsed());
        simulation.apply(&request);
        while status(&simulation, "Restore", "/back")["items"][0]["phase"] != "Replacing" {
            simulation.step();
        }
        simulation.apply(&with(ledger::manifest(OLD), &json!({ "storage": "tank" })));
        assert_eq!(succeed(&mut simulation, &request)["items"][0]["phase"], "Succeeded");
        assert!(
            simulation.clock.elapsed() < started_at + Duration::from_mins(2),
            "it waited for a time limit"
        );
        if is_plugged_in {
            wait_until(&mut simulation, "the move", |it| status(it, "App", "ledger")["storage"] == "tank");
        } else {
            assert_eq!(status(&simulation, "App", "ledger")["reason"], "DiskMissing");
        }
    }
}

#[test]
#[ignore = "long"]
fn long_app_without_its_folder_holds_up_no_restore() {
    let mut simulation = home_with_disk(76);
    simulation.apply(&object("Folder", "films", &json!({ "storage": "tank" })));
    let grant = json!({ "permissions": { "folders": [{ "folder": "films", "path": "/films" }] } });
    simulation.apply(&with(ledger::manifest(OLD), &grant));
    simulation.settle_for(PAUSE).unwrap();
    succeed(&mut simulation, &backup("first"));
    simulation.machine.plug_drive("FAKE-7F2K", None);
    wait_until(&mut simulation, "the loss", |it| status(it, "App", "ledger")["reason"] == "FolderMissing");

    let started_at = simulation.clock.elapsed();
    let run = complete(&mut simulation, &restore("back", json!({ "item": "app/ledger" })));

    assert!(simulation.clock.elapsed() < started_at + Duration::from_mins(5), "it waited for a time limit");
    let item = &run["items"][0];
    assert!(item["phase"] == "NotStarted" && item["message"].to_string().contains("films"), "{run:#}");
}

#[test]
fn folder_is_restored_while_it_is_moved() {
    // The restore stops waiting for the move after two minutes: during its last part, or during its first.
    [100, 150].into_iter().for_each(restore_during_move);
}

fn restore_during_move(seconds_per_part: u64) {
    let mut simulation = home_with_disk(72);
    simulation.apply(&object("Folder", "photos", &json!({})));
    wait_until(&mut simulation, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    simulation.machine.write_to_folder(&photos(), "beach", "sand");
    succeed(&mut simulation, &backup("first"));

    let slow = Fault::Slow(Duration::from_secs(seconds_per_part));
    let is_move = |operation: &Operation| matches!(operation, Operation::Call(Op::MoveFiles, _));
    simulation.faults =
        Box::new(move |operation| if is_move(operation) { slow.clone() } else { Fault::None });
    simulation.apply(&object("Folder", "photos", &json!({ "storage": "tank" })));
    simulation.wait(Duration::from_secs(5)).unwrap();
    succeed(&mut simulation, &restore("back", json!({ "item": "folder/photos" })));
    wait_until(&mut simulation, "the move", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    let files = simulation.machine.folder_files();
    assert_eq!(
        files["/mnt/hearth-disks/tank/hearth-data/folders/household/photos/beach"], "sand",
        "{files:?}"
    );
}
