//! A home with further disks returns on a new machine, and nothing that waits for its files is backed up.

use std::time::Duration;

use hearth_backends::Backends;
use hearth_contracts::disks::{disk, erasure, photos};
use hearth_fake::FILMS_UUID;
use hearth_meta::labels::AWAITS_FILES;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::new_machine::open_backups_of;
use super::{
    Running, backup, cluster_object, complete, home, kill_during, read_state, restore, status, succeed,
    wait_until, wait_until_ready,
};
use crate::manifests::{app, object, page, with};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, OLD};

pub(super) const DRIVE: &str = "FAKE-7F2K";

pub(super) fn approve(simulation: &mut Running, kind: &str, name: &str) {
    wait_until(simulation, "the question", |it| status(it, kind, name)["reason"] == "ApprovalRequired");
    simulation.approve_grants().unwrap();
}

/// The app `ledger` and the folder `photos` are on the disk `tank`, unlike the app `wiki`.
pub(super) fn home_on_tank(seed: u64) -> Simulation {
    let mut old = home(Simulation::split(seed));
    old.apply(&cluster_object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    approve(&mut old, "Disk", "/tank");
    old.apply(&with(ledger::manifest(OLD), &json!({ "storage": "tank" })));
    old.apply(&object("Folder", "photos", &json!({ "storage": "tank" })));
    old.apply(&page("wiki"));
    wait_until(&mut old, "the moves", |it| {
        status(it, "App", "ledger")["storage"] == "tank"
            && status(it, "Folder", "photos")["summary"] == "Ready"
    });
    wait_until_ready(&mut old, "ledger");
    old.machine.write_to_folder(&photos(), "beach", "sand");
    succeed(&mut old, &backup("first"));
    wait_until_ready(&mut old, "ledger");
    old
}

/// The restore has done all that it can without the disk.
fn park(is_plugged_in: bool) -> Simulation {
    let mut new = open_backups_of(&home_on_tank(81));
    if !is_plugged_in {
        new.machine.plug_drive(DRIVE, None);
    }
    new.apply(&restore_home(&json!([])));
    wait_until_ready(&mut new, "wiki");
    let reason = if is_plugged_in { "DependencyNotReady" } else { "RestoreNeedsDisk" };
    wait_until(&mut new, "the wait", |it| status(it, "Restore", "/move")["reason"] == reason);
    new
}

fn restore_home(lost_disks: &Value) -> Value {
    restore("move", json!({ "item": "home", "lostDisks": lost_disks }))
}

fn check_home(simulation: &mut Running, lost_disks: &Value, storage: &Value) {
    succeed(simulation, &restore_home(lost_disks));
    wait_until_ready(simulation, "ledger");
    assert_eq!(read_state(simulation, "ledger"), ("saved".into(), OLD));
    assert_eq!(&status(simulation, "App", "ledger")["storage"], storage);
    assert_eq!(&status(simulation, "Folder", "photos")["storage"], storage);
}

/// The items that a backup refuses because they wait for their files.
fn list_waiting(simulation: &mut Running, name: &str) -> Vec<String> {
    let run = complete(simulation, &backup(name));
    let is_waiting =
        |it: &&Value| it["message"].as_str().is_some_and(|it| it.contains("have not been restored yet"));
    run["items"]
        .as_array()
        .unwrap()
        .iter()
        .filter(is_waiting)
        .map(|it| it["item"].as_str().unwrap().into())
        .collect()
}

#[test]
fn home_waits_for_its_disk_and_holds_nothing_up() {
    let mut new = park(true);
    assert_eq!(list_waiting(&mut new, "early"), ["folder/photos"]);
    succeed(&mut new, &restore("other", json!({ "item": "app/wiki" })));
    new.crash();
    new.start();
    approve(&mut new, "Disk", "/tank");
    check_home(&mut new, &json!([]), &json!("tank"));
    succeed(&mut new, &backup("late"));
}

#[test]
fn home_asks_about_lost_disk_and_never_brings_it_back() {
    let mut new = park(false);
    check_home(&mut new, &json!([{ "name": "tank" }]), &Value::Null);
    let source = &status(&new, "Restore", "/move")["items"][0]["source"];
    assert_eq!((&source["backup"], &source["isOwn"]), (&json!("first"), &json!(false)), "{source}");
    assert!(source["machine"].is_string(), "{source}");
    succeed(&mut new, &restore("again", json!({ "item": "home", "installation": source["installation"] })));
    assert!(new.store().get(&key("Disk", "/tank")).is_none());
    assert_eq!(status(&new, "Folder", "photos")["summary"], "Ready");
}

#[test]
#[ignore = "long"]
fn long_removing_the_disk_answers_the_restore() {
    let mut new = park(false);
    new.delete("Disk", "/tank");
    check_home(&mut new, &json!([]), &Value::Null);
}

#[test]
#[ignore = "long"]
fn long_cancelled_restore_leaves_folder_out_of_backups() {
    let mut new = park(false);
    new.delete("Restore", "/move");
    new.delete("Disk", "/tank");
    new.apply(&object("Folder", "photos", &json!({ "storage": "" })));
    wait_until(&mut new, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    assert_eq!(list_waiting(&mut new, "second"), ["folder/photos"]);
    let mut folder = object("Folder", "photos", &json!({}));
    folder["metadata"]["annotations"] = json!({ AWAITS_FILES: "false" });
    new.apply(&folder);
    succeed(&mut new, &backup("third"));
}

#[test]
#[ignore = "long"]
fn long_home_returns_to_what_is_left_of_combined_disk() {
    let mut old = home(Simulation::split(82));
    old.apply(&cluster_object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    old.apply(&cluster_object("Disk", "big", &json!({ "combine": ["tank"] })));
    old.apply(&object("Folder", "photos", &json!({ "storage": "big" })));
    approve(&mut old, "Disk", "/tank");
    wait_until(&mut old, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    // A part that the new machine lacks is in the backup of the home, and the files in the one before.
    succeed(&mut old, &backup("first"));
    old.apply(&cluster_object("Disk", "gone", &json!({ "uuid": "0123abcd" })));
    old.apply(&cluster_object("Disk", "big", &json!({ "combine": ["tank", "gone"] })));
    succeed(&mut old, &cluster_object("Backup", "second", &json!({ "target": "nas", "items": ["home"] })));

    let mut new = open_backups_of(&old);
    new.apply(&restore_home(&json!([])));
    wait_until(&mut new, "the question", |it| status(it, "Restore", "/move")["reason"] == "RestoreNeedsDisk");
    let answer = restore_home(&json!([{ "name": "gone" }]));
    new.apply(&answer);
    wait_until(&mut new, "the removal", |it| it.store().get(&key("Disk", "/gone")).is_none());
    new.wait(Duration::from_secs(20)).unwrap();
    approve(&mut new, "Disk", "/tank");
    succeed(&mut new, &answer);
    assert_eq!(status(&new, "Folder", "photos")["storage"], "big");
}

#[test]
#[ignore = "long"]
fn long_folder_waits_for_the_files_of_a_lost_part() {
    let mut home = home(Simulation::split(87));
    let backends = Backends::of(home.machine.clone());
    let erased = home.block_on(erasure(&backends, &disk("spare"), &["/dev/sdc"]));
    let combine = |home: &mut Simulation, parts: &[&str]| {
        home.apply(&cluster_object("Disk", "big", &json!({ "combine": parts })));
        for _ in 0..3 {
            Running::wait(home, Duration::from_mins(1)).unwrap();
            home.approve_grants().unwrap();
        }
        wait_until(home, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    };
    home.apply(&cluster_object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    home.apply(&cluster_object("Disk", "spare", &json!({ "uuid": erased.uuid })));
    home.apply(&cluster_object("Erasure", "spare", &json!(erased)));
    home.apply(&object("Folder", "photos", &json!({ "storage": "big" })));
    for (name, parts) in [("first", &["tank"][..]), ("with-new-part", &["tank", "spare"][..])] {
        combine(&mut home, parts);
        succeed(&mut home, &backup(name));
    }
    combine(&mut home, &["tank"]);
    assert_eq!(list_waiting(&mut home, "without-it"), ["folder/photos"]);
    let back = succeed(&mut home, &restore("back", json!({ "item": "folder/photos" })));
    assert_eq!(back["items"][0]["source"]["backup"], "with-new-part");
    succeed(&mut home, &backup("afterwards"));
}

#[test]
#[ignore = "long"]
fn long_home_without_disk_survives_kill_after_every_change() {
    let (new, lost) = (open_backups_of(&home_on_tank(83)), json!([{ "name": "tank" }]));
    new.machine.plug_drive(DRIVE, None);
    kill_during(new, &restore_home(&lost), 3, |it| check_home(it, &lost, &Value::Null));
}

/// The steps of the manual for a disk that is lost while the machine lives.
#[test]
fn items_of_removed_disk_are_restored_and_end_their_failures() {
    let mut home = home_on_tank(84);
    home.machine.plug_drive(DRIVE, None);
    wait_until(&mut home, "the loss", |it| status(it, "Disk", "/tank")["reason"] == "DiskMissing");
    let items = ["folder/photos", "app/ledger"];
    for (name, item) in ["early", "too-early"].into_iter().zip(items) {
        let failed = complete(&mut home, &restore(name, json!({ "item": item })));
        assert!(failed.to_string().contains("remove the disk if it is lost"), "{failed}");
    }
    home.delete("Disk", "/tank");
    wait_until(&mut home, "the removal", |it| it.store().get(&key("Disk", "/tank")).is_none());
    for (name, item) in ["one", "two"].into_iter().zip(items) {
        succeed(&mut home, &restore(name, json!({ "item": item })));
    }
    wait_until_ready(&mut home, "ledger");
    assert_eq!(read_state(&home, "ledger"), ("saved".into(), OLD));
    wait_until(&mut home, "the end of the failures", |it| {
        ["/early", "/too-early"].iter().all(|name| status(it, "Restore", name).is_null())
    });
    succeed(&mut home, &backup("second"));
}

#[test]
#[ignore = "long"]
fn long_app_of_a_lost_disk_gets_a_new_cache() {
    let mut home = home_on_tank(88);
    let services =
        json!({ "web": { "image": "registry.home/web:1", "volumes": ["./rows:/rows", "./cache:/cache"] } });
    let settings = json!({ "storage": "tank", "data": [{ "path": "./cache", "class": "Cache" }] });
    home.apply(&with(app("album", &services), &settings));
    wait_until_ready(&mut home, "album");
    succeed(&mut home, &backup("second"));
    home.machine.plug_drive(DRIVE, None);
    home.delete("Disk", "/tank");
    wait_until(&mut home, "the removal", |it| it.store().get(&key("Disk", "/tank")).is_none());
    let back = succeed(&mut home, &restore("back", json!({ "item": "app/album" })));
    assert_eq!(back["items"][0]["phase"], "Succeeded", "{back:#}");
}

#[test]
#[ignore = "long"]
fn long_folder_added_again_is_not_backed_up_empty() {
    let mut home = home_on_tank(85);
    home.machine.plug_drive(DRIVE, None);
    for (kind, name) in [("Disk", "/tank"), ("Folder", "photos")] {
        home.delete(kind, name);
        wait_until(&mut home, "the removal", |it| it.store().get(&key(kind, name)).is_none());
    }
    home.apply(&object("Folder", "photos", &json!({})));
    wait_until(&mut home, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    assert_eq!(list_waiting(&mut home, "second"), ["folder/photos"]);
    let back = succeed(&mut home, &restore("back", json!({ "item": "folder/photos" })));
    assert_eq!(back["items"][0]["source"]["backup"], "first");
    assert!(list_waiting(&mut home, "third").is_empty());
}

#[test]
#[ignore = "long"]
fn long_folder_with_own_path_waits_for_its_approval() {
    let mut old = home(Simulation::split(86));
    old.machine.mount_disk("/mnt/films");
    old.apply(&object("Folder", "films", &json!({ "path": "/mnt/films" })));
    approve(&mut old, "Folder", "films");
    wait_until(&mut old, "the folder", |it| status(it, "Folder", "films")["summary"] == "Ready");
    succeed(&mut old, &backup("first"));

    let mut new = open_backups_of(&old);
    new.machine.mount_disk("/mnt/films");
    new.apply(&restore_home(&json!([])));
    wait_until_ready(&mut new, "ledger");
    wait_until(&mut new, "the wait", |it| status(it, "Restore", "/move")["blockedBy"][0]["name"] == "films");
    approve(&mut new, "Folder", "films");
    succeed(&mut new, &restore_home(&json!([])));
}
