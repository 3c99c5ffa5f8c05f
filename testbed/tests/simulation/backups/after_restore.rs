//! What a restored server offers besides its backup: earlier file versions, surviving data, and a way past a lost image.

use hearth_backends::Volumes;
use hearth_backends::volumes::DataDir;
use hearth_controllers::operations::backups::sources::list_uids;
use hearth_engine::{Clock, Object, WriteOptions};
use hearth_meta::SignedDuration;
use hearth_meta::labels::{PACKAGE, PULL_REQUESTED_AT, ROLLBACK, UNLISTED_FILES_SINCE};
use hearth_simulation::settle::key;
use serde_json::json;

use super::new_machine::open_backups_of;
use super::{
    NOTE, PAUSE, Running, backup, complete, home, read_state, restore, status, succeed, wait_until,
    wait_until_ready,
};
use crate::manifests::{object, with};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, NEW, OLD, STATE};

fn lose_machine(seed: u64) -> (Simulation, Simulation) {
    let mut old = home(Simulation::split(seed));
    old.apply(&object("Folder", "photos", &json!({})));
    wait_until(&mut old, "the folder", |it| status(it, "Folder", "photos")["summary"] == "Ready");
    succeed(&mut old, &backup("first"));
    let new = open_backups_of(&old);
    (old, new)
}

fn uid_of(simulation: &Running, kind: &str, name: &str) -> String {
    simulation.store().get(&key(kind, name)).unwrap().uid().to_owned()
}

fn wait_for_update(simulation: &mut Running) {
    wait_until(simulation, "the update", |it| ledger::last_update(it)["phase"] == "Succeeded");
    wait_until_ready(simulation, "ledger");
}

#[test]
fn standard_folder_keeps_its_history_on_a_new_machine() {
    let (old, mut new) = lose_machine(101);
    new.apply(&object("Folder", "photos", &json!({})));
    succeed(&mut new, &restore("move", json!({ "item": "home" })));
    let folder = new.store().get(&key("Folder", "photos")).unwrap();
    assert_eq!(Vec::from_iter(list_uids(&folder)), [folder.uid(), &uid_of(&old, "Folder", "photos")]);
}

#[test]
fn surviving_data_is_kept_until_it_is_rolled_back_to() {
    let (old, mut new) = lose_machine(102);
    let request = restore("move", json!({ "item": "home" }));
    new.apply(&request);
    // The data appears when the restore has put the app on its disk.
    let is_placed =
        |it: &Running| status(it, "Restore", "/move")["items"].to_string().contains("RestoringFiles");
    while !is_placed(&new) {
        new.step();
    }
    for path in STATE {
        let directory = DataDir { instance: uid_of(&old, "App", "ledger"), path: path.into() };
        new.block_on(Volumes::create(&new.machine, &directory, &format!("old-{path}"), None, None, None))
            .unwrap();
        new.machine.write_data(&directory, NOTE, "newer");
        new.machine.write_data(&directory, "starts", &OLD.to_string());
    }
    let run = succeed(&mut new, &request);
    wait_until_ready(&mut new, "ledger");
    assert_eq!(read_state(&new, "ledger").0, "saved");
    let name = new.store().all().iter().find(|it| it.kind == "Snapshot").unwrap().name().to_owned();
    assert!(run["items"].to_string().contains(&name), "{run:#}");

    new.clock.set_wall(new.clock.now() + SignedDuration::from_hours(30 * 24));
    new.wait(std::time::Duration::from_mins(3)).unwrap();
    let snapshot = status(&new, "Snapshot", &name);
    assert!(snapshot["verified"] == true && snapshot["expiresAt"].is_null(), "{snapshot:#}");
    new.apply(&ledger::request(&new, ROLLBACK, &name));
    wait_for_update(&mut new);
    assert_eq!(read_state(&new, "ledger"), ("newer".into(), OLD));
    wait_until(&mut new, "its expiry date", |it| status(it, "Snapshot", &name)["expiresAt"].is_string());
}

#[test]
fn restore_keeps_replaced_data_and_marks_unlisted_files() {
    let mut old = home(Simulation::split(106));
    let (store, options) = (old.store(), WriteOptions::controller("test"));
    let add_label = |stored: &Object| {
        let mut app = stored.clone();
        app.metadata.labels.get_or_insert_default().insert(PACKAGE.into(), "ledger".into());
        Ok(app)
    };
    let labeled = old.spawn(async move { store.update(&key("App", "ledger"), &options, add_label).await });
    old.join(labeled).unwrap();
    succeed(&mut old, &backup("first"));
    let mut new = open_backups_of(&old);
    for (simulation, item) in [(&mut old, "app/ledger"), (&mut new, "home")] {
        let run = succeed(simulation, &restore("back", json!({ "item": item })));
        let app = run["items"].as_array().unwrap().iter().find(|it| it["item"] == "app/ledger").unwrap();
        let annotations = ledger::stored(simulation)["metadata"]["annotations"].take();
        assert_eq!(annotations[UNLISTED_FILES_SINCE], app["source"]["time"], "{item}");
    }
    let snapshot = old.store().all().into_iter().find(|it| it.kind == "Snapshot").unwrap();
    assert!(snapshot.status()["verified"] == true && snapshot.status()["expiresAt"].is_null());
}

/// The registry of the new machine has another build under the tag, and no longer has the one in the backup.
fn replace_build(old: &Running, new: &Running) {
    let container = old.store().get(&key("Container", "ledger-web")).unwrap();
    let digest = container.spec()["image"]["digest"].as_str().unwrap();
    new.machine.set_image_unknown(&format!("registry.home/web@{digest}"), true);
    new.machine.publish(&ledger::image("web", OLD)).unwrap();
}

#[test]
#[ignore = "long"]
fn long_other_build_of_a_tag_is_installed_only_on_request() {
    let (old, mut new) = lose_machine(103);
    replace_build(&old, &new);
    succeed(&mut new, &restore("move", json!({ "item": "home" })));
    wait_until(&mut new, "the report", |it| status(it, "App", "ledger")["reason"] == "ImageGone");
    new.wait(PAUSE).unwrap();
    assert!(ledger::last_update(&new).is_null());
    new.apply(&ledger::request(&new, PULL_REQUESTED_AT, "now"));
    wait_for_update(&mut new);
}

#[test]
#[ignore = "long"]
fn long_other_build_is_installed_with_automatic_updates() {
    let (old, mut new) = lose_machine(104);
    replace_build(&old, &new);
    succeed(&mut new, &restore("move", json!({ "item": "home" })));
    new.apply(&with(ledger::manifest(OLD), &json!({ "updates": { "policy": "Auto" } })));
    wait_for_update(&mut new);
}

#[test]
#[ignore = "long"]
fn long_restore_names_a_gone_image_and_an_update_helps() {
    let (_, mut new) = lose_machine(105);
    new.machine.set_image_unknown(&ledger::image("web", OLD), true);
    let run = complete(&mut new, &restore("back", json!({ "item": "app/ledger" })));
    let item = &run["items"][0];
    assert!(
        item["phase"] == "NotStarted" && item["message"].to_string().contains("no longer available"),
        "{run:#}"
    );
    assert_eq!(status(&new, "App", "ledger")["reason"], "ImageGone");
    new.apply(&ledger::manifest(NEW));
    wait_for_update(&mut new);
    assert_eq!(read_state(&new, "ledger").0, "saved");
}
