//! What goes wrong around a backup never makes it look good, and never harms the live data.

use std::time::Duration;

use hearth_backends::{BackendError, InstanceFiles};
use hearth_controllers::apps::app::RECORD;
use hearth_fake::Op;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::{
    backup, changed_home, complete, directory, home, read_state, restore, restore_ledger, status, succeed,
    wait_until, wait_until_ready, write_notes,
};
use crate::manifests::{app, secret, shop, with};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, NEW, OLD};

pub(super) fn item(run: &Value, name: &str) -> Value {
    run["items"].as_array().unwrap().iter().find(|item| item["item"] == name).unwrap().clone()
}

#[test]
fn backup_resumes_after_ten_hours_without_hearth() {
    for has_power in [false, true] {
        let mut simulation = home(Simulation::new(50));
        simulation.apply(&backup("first"));
        let is_stopping = |run: Value| {
            run["items"].as_array().is_some_and(|items| items.iter().any(|it| it["phase"] == "Stopping"))
        };
        while !is_stopping(status(&simulation, "Backup", "/first")) {
            assert!(status(&simulation, "Backup", "/first")["finishedAt"].is_null());
            simulation.step();
        }
        if has_power {
            simulation.crash();
            simulation.advance_stopped(Duration::from_hours(10));
            simulation.start();
        } else {
            simulation.power_off(Duration::from_hours(10));
            simulation.power_on().unwrap();
        }
        succeed(&mut simulation, &backup("first"));
        wait_until_ready(&mut simulation, "ledger");
    }
}

#[test]
fn missing_data_fails_its_item_and_is_restored() {
    let mut simulation = home(Simulation::new(51));
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "ledger");
    simulation.machine.delete_data_dir(&directory(&simulation, "ledger", "rows"));
    let second = complete(&mut simulation, &backup("second"));
    assert_eq!(
        [&item(&second, "app/ledger")["phase"], &item(&second, "home")["phase"]],
        ["Failed", "Succeeded"]
    );
    wait_until(&mut simulation, "the report", |it| {
        status(it, "BackupTarget", "/nas")["reason"] == "BackupFailed"
    });
    let target = status(&simulation, "BackupTarget", "/nas");
    assert_eq!([&target["lastAttempt"]["backup"], &target["lastSuccess"]["backup"]], ["second", "first"]);
    succeed(&mut simulation, &restore_ledger());
    wait_until_ready(&mut simulation, "ledger");
    assert_eq!(read_state(&simulation, "ledger"), ("saved".into(), OLD));
}

#[test]
fn app_that_waits_for_kept_data_gets_no_empty_backup() {
    let mut simulation = home(Simulation::new(59));
    succeed(&mut simulation, &backup("first"));
    simulation.delete("App", "ledger");
    wait_until(&mut simulation, "the deletion", |it| it.store().get(&key("App", "ledger")).is_none());
    simulation.apply(&ledger::manifest(NEW));
    wait_until(&mut simulation, "the question", |it| {
        status(it, "App", "ledger")["reason"] == "KeptDataFound"
    });
    assert_eq!(item(&complete(&mut simulation, &backup("second")), "app/ledger")["phase"], "Failed");
    succeed(&mut simulation, &restore_ledger());
    wait_until_ready(&mut simulation, "ledger");
    assert_eq!(read_state(&simulation, "ledger").0, "saved");
}

#[test]
fn damaged_backup_leaves_live_data_and_fails_the_test() {
    let mut simulation = changed_home(52);
    simulation.machine.damage_backups();
    let stops = simulation.writes().into_iter().filter(|(write, _)| write.starts_with("stop"));
    let stops = Vec::from_iter(stops);
    assert_eq!(complete(&mut simulation, &restore_ledger())["phase"], "Failed");
    assert_eq!(read_state(&simulation, "ledger"), ("changed".into(), NEW));
    assert!(simulation.writes().into_iter().filter(|(write, _)| write.starts_with("stop")).eq(stops));
    complete(&mut simulation, &restore("test", json!({ "item": "app/ledger", "test": true })));
    wait_until(&mut simulation, "the report", |it| {
        status(it, "BackupTarget", "/nas")["reason"] == "BackupDamaged"
    });
}

#[test]
fn app_starts_again_if_target_fails_while_it_is_stopped() {
    let mut simulation = home(Simulation::new(53));
    // Without room for a copy, the app is stopped for the whole upload.
    simulation.machine.set_disk_full(&directory(&simulation, "ledger", "rows"), true);
    let (machine, mut is_copied) = (simulation.machine.clone(), false);
    simulation.faults = Box::new(move |operation| {
        if let Operation::Call(Op::RunTransfer, work) = operation {
            machine.set_backup_targets_away(is_copied);
            is_copied |= work == "copy";
        }
        Fault::None
    });
    let run = complete(&mut simulation, &backup("first"));
    assert_eq!((&run["phase"], &run["targetFailed"]), (&json!("Failed"), &json!(true)));
    wait_until(&mut simulation, "the start", |it| it.machine.http_get("ledger.local").container.is_some());
    assert_eq!(status(&simulation, "BackupTarget", "/nas")["reason"], "BackupTargetUnavailable");
}

#[test]
fn app_that_was_installed_again_gets_its_old_password() {
    let mut simulation = Simulation::new(54);
    simulation.start();
    for object in [secret("sesame"), shop("shop", "1"), super::target()] {
        simulation.apply(&object);
    }
    wait_until_ready(&mut simulation, "shop");
    simulation.machine.write_data(&directory(&simulation, "shop", "rows"), "row", "milk");
    succeed(&mut simulation, &backup("first"));
    simulation.delete("App", "shop");
    wait_until(&mut simulation, "the removal", |it| status(it, "App", "shop").is_null());
    simulation.apply(&secret("other"));
    simulation.apply(&shop("shop", "1"));
    wait_until_ready(&mut simulation, "shop");
    let mut has_failed = false;
    simulation.faults = Box::new(move |operation| match operation {
        Operation::Call(Op::SaveFiles, _) if !std::mem::replace(&mut has_failed, true) => {
            Fault::Error(BackendError::Failed("full".into()))
        }
        _ => Fault::None,
    });
    succeed(&mut simulation, &restore("back", json!({ "item": "app/shop" })));
    wait_until_ready(&mut simulation, "shop");
    assert_eq!(simulation.machine.read_data(&directory(&simulation, "shop", "rows"))["row"], "milk");
    let secrets = simulation.store().all().into_iter().filter(|it| it.kind == "Secret");
    assert_eq!(Vec::from_iter(secrets.map(|it| it.body["data"]["word"].clone())), ["c2VzYW1l", "b3RoZXI="]);
}

#[test]
#[ignore = "long"]
fn long_dead_disk_fails_only_its_item() {
    let mut simulation = home(Simulation::new(55));
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::RunTransfer, work) if work == "seal" => {
            Fault::Error(BackendError::Unavailable("no disk".into()))
        }
        _ => Fault::None,
    });
    let run = complete(&mut simulation, &backup("first"));
    assert_eq!([&item(&run, "app/ledger")["phase"], &item(&run, "home")["phase"]], ["Failed", "Succeeded"]);
    wait_until_ready(&mut simulation, "ledger");
}

#[test]
#[ignore = "long"]
fn long_update_that_cannot_pull_blocks_neither() {
    let mut simulation = home(Simulation::new(56));
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::PullImage, _) => Fault::Error(BackendError::Failed("no network".into())),
        _ => Fault::None,
    });
    simulation.apply(&ledger::manifest(NEW));
    wait_until(&mut simulation, "the update", |it| ledger::last_update(it)["phase"] == "Pulling");
    succeed(&mut simulation, &backup("first"));
    write_notes(&simulation, "changed");
    succeed(&mut simulation, &restore_ledger());
    wait_until_ready(&mut simulation, "ledger");
    assert_eq!(read_state(&simulation, "ledger"), ("saved".into(), OLD));
}

#[test]
#[ignore = "long"]
fn long_secrets_are_saved_despite_an_unreadable_record() {
    let web =
        json!({ "image": "registry.home/wiki:1", "expose": ["8080"], "environment": { "DOOR": "${DOOR}" } });
    let value = json!({ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } });
    let wiki = with(app("wiki", &json!({ "web": web })), &json!({ "values": [value] }));
    let mut simulation = Simulation::new(58);
    simulation.start();
    for object in [secret("sesame"), wiki, super::target()] {
        simulation.apply(&object);
    }
    wait_until(&mut simulation, "the app", |it| status(it, "App", "wiki")["summary"] == "Ready");

    let (machine, instance) = (simulation.machine_of("main"), directory(&simulation, "wiki", "").instance);
    let mut files = simulation.block_on(machine.load_files(&instance)).unwrap().unwrap();
    files.insert(RECORD.to_owned(), b"{ damaged".to_vec());
    simulation.block_on(machine.save_files(&instance, &files)).unwrap();
    // The App controller would repair the record.
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::SaveFiles, _) => Fault::Error(BackendError::Unavailable("injected".into())),
        _ => Fault::None,
    });
    succeed(&mut simulation, &backup("first"));
    simulation.faults = Box::new(|_| Fault::None);

    simulation.apply(&secret("other"));
    succeed(&mut simulation, &restore("copy", json!({ "item": "app/wiki", "as": "copy" })));
    let restored = simulation.store().get(&key("Secret", "copy-door")).unwrap();
    assert_eq!(restored.body["data"]["word"], "c2VzYW1l");
}

#[test]
fn unreadable_restore_keeps_its_app_stopped() {
    let mut simulation = super::changed_home(29);
    simulation.apply(&super::restore_ledger());
    while status(&simulation, "App", "ledger")["stoppedFor"] != "restore/back" {
        simulation.step();
    }
    // As a later release may have written it before it was rolled back.
    let (store, mut unknown) = (simulation.store(), status(&simulation, "Restore", "/back"));
    unknown["items"][0]["phase"] = "OfLaterRelease".into();
    let restore = store.get(&hearth_simulation::settle::key("Restore", "/back")).unwrap();
    let written =
        simulation.spawn(async move { store.update_status(&restore.key(), restore.uid(), unknown).await });
    simulation.join(written).unwrap();
    simulation.wait(std::time::Duration::from_mins(2)).unwrap();
    assert_eq!(status(&simulation, "Restore", "/back")["items"][0]["phase"], "OfLaterRelease");
    assert_eq!(status(&simulation, "App", "ledger")["stoppedFor"], "restore/back");
}
