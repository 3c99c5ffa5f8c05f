//! What a target reports about its backups, and how each report ends.

use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::{backup, cluster_object, complete, home, restore, status, succeed, target, wait_until};
use crate::simulation::Simulation;

fn wait_for_reason(simulation: &mut Simulation, reason: &str) -> Value {
    wait_until(simulation, reason, |it| status(it, "BackupTarget", "/nas")["reason"] == reason);
    status(simulation, "BackupTarget", "/nas")
}

fn accept(simulation: &mut Simulation, id: &Value) {
    let mut target = target();
    target["metadata"]["annotations"] = json!({ "hearth.dev/accepted": id });
    simulation.apply(&target);
}

#[test]
fn damage_outlasts_backups_until_a_repair() {
    let mut simulation = home(Simulation::new(71));
    succeed(&mut simulation, &backup("first"));
    simulation.machine.damage_backups();
    complete(&mut simulation, &restore("test", json!({ "item": "home", "test": true })));
    assert_eq!(complete(&mut simulation, &backup("second"))["phase"], "Failed");
    wait_until(&mut simulation, "the status", |it| {
        status(it, "BackupTarget", "/nas")["lastAttempt"]["backup"] == "second"
    });
    assert!(wait_for_reason(&mut simulation, "BackupDamaged")["latest"].is_null());
    succeed(
        &mut simulation,
        &cluster_object("Backup", "repair", &json!({ "target": "nas", "repair": true })),
    );
    assert_eq!(wait_for_reason(&mut simulation, "BackupKeyUnconfirmed")["latest"][0]["backup"], "repair");
}

#[test]
fn findings_end_only_with_the_answer_that_names_them() {
    let mut simulation = home(Simulation::new(72));
    succeed(&mut simulation, &backup("first"));
    simulation.machine.delete_backups();
    succeed(&mut simulation, &backup("second"));
    let vanished = wait_for_reason(&mut simulation, "BackupsVanished")["vanished"]["id"].take();
    simulation.machine.scramble("app/ledger");
    succeed(&mut simulation, &backup("third"));
    accept(&mut simulation, &vanished);
    let change = wait_for_reason(&mut simulation, "FilesChanged")["massChanges"][0].take();
    assert_eq!([&change["item"], &change["keptBackup"]], ["app/ledger", "second"]);
    accept(&mut simulation, &change["id"]);
    wait_for_reason(&mut simulation, "BackupKeyUnconfirmed");
}

#[test]
fn new_folder_of_the_same_name_has_no_backup() {
    let mut simulation = home(Simulation::new(73));
    let folder = json!({ "apiVersion": "hearth.dev/v1", "kind": "Folder", "metadata": { "name": "letters", "namespace": "household" }, "spec": {} });
    let has_backup = |it: &super::Running| {
        let uid = it.store().get(&key("Folder", "letters")).unwrap().uid().to_owned();
        status(it, "BackupTarget", "/nas")["latest"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|it| it["uid"] == uid)
    };
    simulation.apply(&folder);
    wait_until(&mut simulation, "the folder", |it| status(it, "Folder", "letters")["summary"] == "Ready");
    succeed(&mut simulation, &backup("first"));
    wait_until(&mut simulation, "the status", has_backup);
    simulation.delete("Folder", "letters");
    wait_until(&mut simulation, "the removal", |it| status(it, "Folder", "letters").is_null());
    simulation.apply(&folder);
    succeed(
        &mut simulation,
        &cluster_object("Backup", "second", &json!({ "target": "nas", "items": ["home"] })),
    );
    assert!(!has_backup(&simulation));
}

#[test]
fn restore_test_waits_for_a_disk_that_is_unplugged() {
    let mut simulation = home(Simulation::new(74));
    succeed(&mut simulation, &backup("first"));
    simulation.machine.set_backup_targets_away(true);
    assert_eq!(
        complete(&mut simulation, &restore("test", json!({ "item": "home", "test": true })))["targetFailed"],
        true
    );
    simulation.wait(std::time::Duration::from_secs(60)).unwrap();
    let target = status(&simulation, "BackupTarget", "/nas");
    assert_eq!(
        (&target["reason"], &target["lastRestoreTest"]),
        (&json!("BackupKeyUnconfirmed"), &Value::Null)
    );
}
