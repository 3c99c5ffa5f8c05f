//! Restores of an app that was removed with its data kept.

use std::time::Duration;

use hearth_backends::volumes::DataDir;
use hearth_simulation::crash::{Change, CrashPoint, for_each_crash};
use hearth_simulation::settle::key;
use serde_json::json;

use super::{
    NOTE, Running, backup, changed_home, check_restored, complete, directory, read_state, restore,
    restore_ledger, status, succeed, target, wait_until, wait_until_ready,
};
use crate::manifests::{app, object, secret, with};
use crate::restored_store::replace_store;
use crate::simulation::Simulation;
use crate::updates::ledger::NEW;

fn remove(simulation: &mut Simulation, name: &str) {
    simulation.delete("App", name);
    wait_until(simulation, "the removal", |it| it.store().get(&key("App", name)).is_none());
}

fn snapshots_with_missing_data(simulation: &Running) -> usize {
    let objects = simulation.store().all().into_iter();
    objects.filter(|it| it.kind == "Snapshot" && it.status()["reason"] == "DataMissing").count()
}

#[test]
fn kept_data_becomes_a_snapshot_with_its_version() {
    let mut simulation = changed_home(57);
    remove(&mut simulation, "ledger");
    check_restored(&mut simulation);
    assert_eq!(snapshots_with_missing_data(&simulation), 0);
}

#[test]
fn server_restore_keeps_the_newer_kept_data() {
    let mut simulation = changed_home(58);
    remove(&mut simulation, "ledger");
    succeed(&mut simulation, &restore("all", json!({ "item": "home" })));
    wait_until_ready(&mut simulation, "ledger");
    assert_eq!(read_state(&simulation, "ledger"), ("changed".into(), NEW));
}

fn back_up_and_remove(simulation: &mut Simulation, namespace: &str) -> DataDir {
    let rows = back_up_and_change(simulation, namespace);
    remove(simulation, &format!("{namespace}/wiki"));
    rows
}

/// Backs up an app with a password and a note, and then changes the note.
fn back_up_and_change(simulation: &mut Simulation, namespace: &str) -> DataDir {
    let web = json!({ "image": "registry.home/wiki:1", "expose": ["8080"], "volumes": ["./rows:/rows"], "environment": { "DOOR": "${DOOR}" } });
    let value = json!({ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } });
    let wiki = with(app("wiki", &json!({ "web": web })), &json!({ "values": [value] }));
    for mut object in [secret("sesame"), wiki] {
        object["metadata"]["namespace"] = namespace.into();
        simulation.apply(&object);
    }
    simulation.apply(&target());
    let name = format!("{namespace}/wiki");
    wait_until_ready(simulation, &name);
    let rows = directory(simulation, &name, "rows");
    simulation.machine.write_data(&rows, NOTE, "saved");
    succeed(simulation, &backup("first"));
    simulation.machine.write_data(&rows, NOTE, "changed");
    rows
}

#[test]
fn deleted_password_comes_from_the_backup() {
    let mut simulation = Simulation::new(59);
    simulation.start();
    let rows = back_up_and_remove(&mut simulation, "household");
    simulation.delete("Secret", "door");
    succeed(&mut simulation, &restore("back", json!({ "item": "app/wiki" })));
    wait_until_ready(&mut simulation, "wiki");
    assert_eq!(simulation.machine.read_data(&rows)[NOTE], "saved");
    assert_eq!(simulation.store().get(&key("Secret", "door")).unwrap().body["data"]["word"], "c2VzYW1l");
}

#[test]
fn later_user_of_the_same_name_gets_nothing() {
    let mut simulation = Simulation::new(60);
    simulation.start();
    let invite_ben = |simulation: &mut Simulation| {
        simulation.apply(&object("User", "ben", &json!({})));
        simulation.wait(Duration::from_mins(1)).unwrap();
    };
    invite_ben(&mut simulation);
    let rows = back_up_and_remove(&mut simulation, "ben");
    simulation.delete("User", "/ben");
    simulation.wait(Duration::from_mins(3)).unwrap();
    invite_ben(&mut simulation);
    let run = complete(&mut simulation, &restore("back", json!({ "item": "app/ben/wiki" })));
    assert!(run["phase"] == "Failed" && run.to_string().contains("an earlier user named ben"), "{run:#}");
    assert!(status(&simulation, "App", "ben/wiki").is_null());
    assert!(simulation.store().get(&key("Secret", "ben/door")).is_none());
    assert_eq!(simulation.machine.read_data(&rows)[NOTE], "changed");
}

#[test]
fn later_user_gets_no_access_to_a_returning_app() {
    let shared = with(
        app(
            "wiki",
            &json!({ "web": { "image": "registry.home/wiki:1", "expose": ["8080"], "volumes": ["./rows:/rows"] } }),
        ),
        &json!({ "access": { "who": "People", "people": ["anna", "ben"], "setup": { "by": "ben", "done": true } } }),
    );
    for way in ["manifest", "backup and kept data", "backup"] {
        let mut simulation = Simulation::new(62);
        simulation.start();
        let policy = if way == "backup" { "Delete" } else { "Retain" };
        let mut wiki = with(shared.clone(), &json!({ "dataPolicy": policy }));
        let [anna, ben] = ["anna", "ben"].map(|name| object("User", name, &json!({})));
        for manifest in [&anna, &ben, &wiki, &target()] {
            simulation.apply(manifest);
        }
        wait_until_ready(&mut simulation, "wiki");
        succeed(&mut simulation, &backup("first"));
        remove(&mut simulation, "wiki");
        simulation.delete("User", "/ben");
        wait_until(&mut simulation, "the deletion", |it| it.store().get(&key("User", "/ben")).is_none());
        simulation.apply(&ben);
        if way == "manifest" {
            wiki["spec"].as_object_mut().unwrap().remove("access");
            simulation.apply(&wiki);
        } else {
            succeed(&mut simulation, &restore("back", json!({ "item": "app/wiki" })));
        }
        wait_until_ready(&mut simulation, "wiki");
        let wiki = simulation.store().get(&key("App", "wiki")).unwrap();
        let access = &wiki.spec()["access"];
        assert!(access["people"] == json!(["anna"]) && access["setup"]["by"].is_null(), "{way}: {access}");
    }
}

#[test]
fn app_missing_from_the_database_is_restored() {
    let mut base = Simulation::new(63);
    base.start();
    base.apply(&target());
    succeed(&mut base, &backup("empty"));
    base.crash();
    let (mut simulation, older) = (base.fork(63), base.fork(63));
    simulation.start();
    let rows = back_up_and_change(&mut simulation, "household");
    simulation.crash();
    replace_store(&simulation, &older);
    simulation.start();
    simulation.wait(Duration::from_mins(1)).unwrap();
    let store = simulation.store();
    let approval = simulation.spawn(async move { store.accept("admin").await });
    simulation.join(approval).unwrap();
    simulation.engine().reconcile_all();

    succeed(&mut simulation, &restore("back", json!({ "item": "app/wiki" })));
    wait_until_ready(&mut simulation, "wiki");
    assert_eq!(simulation.machine.read_data(&rows)[NOTE], "saved");
    assert!(simulation.store().all().iter().any(|it| it.kind == "Snapshot" && it.name().contains("restore")));
}

#[test]
#[ignore = "long"]
fn long_kept_data_survives_crashes_of_the_restore() {
    let (mut base, mut count) = (changed_home(61), 0_u32);
    remove(&mut base, "ledger");
    let crashes = for_each_crash(&mut base, &Change::apply(restore_ledger()), |crash| {
        let CrashPoint { mut simulation, .. } = crash;
        count += 1;
        if count.is_multiple_of(5) {
            simulation.start()?;
            check_restored(&mut simulation);
        }
        Ok(())
    });
    assert!(crashes.unwrap() >= 40);
}
