//! Work that a rollback displaces stays until a user discards it, whatever happens to the app and to the store.

use std::time::Duration;

use hearth_backends::Snapshots;
use hearth_backends::snapshots::RestoreSource;
use hearth_backends::volumes::DataDir;
use hearth_contracts::volumes::snapshots::{finish, request};
use hearth_engine::{Clock, Query};
use hearth_fake::Behaviour;
use hearth_kinds::Snapshot;
use hearth_kinds::snapshot::RETENTION;
use hearth_meta::Time;
use hearth_meta::labels::{PACKAGE, ROLLBACK, UNLISTED_FILES_SINCE};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::foreign::now;
use crate::machines::{home, on};
use crate::manifests::{app, with};
use crate::restored_store::replace_store;
use crate::simulation::Simulation;

const STEP: Duration = Duration::from_secs(30);
/// Longer than two listings.
const A_WHILE: Duration = Duration::from_mins(3);
/// The Snapshot that [`roll_back_work`] leaves.
const DISPLACED: &str = "diary-2-before";

fn diary(version: u32) -> Value {
    let image = format!("registry.home/web:{version}");
    let mut app =
        app("diary", &json!({ "web": { "image": image, "expose": ["8080"], "volumes": ["./rows:/data"] } }));
    app["metadata"]["labels"] = json!({ PACKAGE: "diary" });
    with(app, &json!({ "healthDeadlineSeconds": 20 }))
}

fn apply(simulation: &mut Simulation, app: &Value) {
    simulation.apply(app);
    simulation.wait(STEP).unwrap();
}

fn stored(simulation: &Simulation) -> Value {
    simulation.store().get(&key("App", "diary")).unwrap().to_value()
}

fn rows(simulation: &Simulation) -> DataDir {
    DataDir { instance: stored(simulation)["metadata"]["uid"].as_str().unwrap().into(), path: "rows".into() }
}

fn entry(simulation: &Simulation) -> String {
    simulation.machine.read_data(&rows(simulation)).remove("entry").unwrap_or_default()
}

fn roll_back(simulation: &mut Simulation, to: &str) {
    let mut app = diary(2);
    app["metadata"]["annotations"] = json!({ ROLLBACK: to });
    apply(simulation, &app);
    assert_eq!(stored(simulation)["status"]["update"]["phase"], "Succeeded", "{:#}", stored(simulation));
}

fn snapshots(simulation: &Simulation) -> Vec<String> {
    let all = simulation.store().list(&Query::of::<Snapshot>()).items;
    all.iter().map(|snapshot| snapshot.name().to_owned()).collect()
}

fn count_copies(simulation: &Simulation) -> usize {
    now(simulation.machine.list()).len()
}

fn pass_retention(simulation: &mut Simulation) {
    simulation.skip(RETENTION + A_WHILE);
    simulation.wait(A_WHILE).unwrap();
}

fn installed() -> Simulation {
    let mut simulation = home(1, &[]);
    apply(&mut simulation, &diary(1));
    simulation.machine.write_data(&rows(&simulation), "entry", "monday");
    simulation
}

fn roll_back_work(simulation: &mut Simulation) {
    apply(simulation, &diary(2));
    simulation.machine.write_data(&rows(simulation), "entry", "friday");
    roll_back(simulation, "diary-1-before");
    assert_eq!(entry(simulation), "monday");
}

#[track_caller]
fn expect_return_to_work(simulation: &mut Simulation) {
    roll_back(simulation, DISPLACED);
    let name = stored(simulation)["status"]["revision"].take();
    let revision = simulation.store().get(&key("Revision", name.as_str().unwrap())).unwrap();
    assert_eq!(revision.spec()["images"][0]["reference"], "registry.home/web:2");
    assert_eq!(entry(simulation), "friday");
}

#[test]
fn displaced_work_stays_until_it_is_discarded() {
    let mut simulation = installed();
    roll_back_work(&mut simulation);
    let status = |it: &Simulation| it.store().get(&key("Snapshot", DISPLACED)).unwrap().status().clone();
    assert_eq!(
        [&status(&simulation)["size"], &status(&simulation)["reminderDue"]],
        [&json!("48 MB"), &Value::Null]
    );
    pass_retention(&mut simulation);
    assert_eq!(snapshots(&simulation), [DISPLACED]);
    assert_eq!(
        [&status(&simulation)["expiresAt"], &status(&simulation)["reminderDue"]],
        [&Value::Null, &json!(true)]
    );

    expect_return_to_work(&mut simulation);
    pass_retention(&mut simulation);
    assert_eq!(snapshots(&simulation), [DISPLACED, "diary-3-before"]);
    simulation.delete("Snapshot", DISPLACED);
    simulation.wait(A_WHILE).unwrap();
    assert_eq!((snapshots(&simulation), count_copies(&simulation)), (vec!["diary-3-before".into()], 1));
}

#[test]
fn stored_expiry_date_of_displaced_work_is_ignored() {
    let mut simulation = installed();
    roll_back_work(&mut simulation);
    let (store, mut snapshot) =
        (simulation.store(), simulation.store().get(&key("Snapshot", DISPLACED)).unwrap().to_value());
    // An uninstallation removes the object, so that it can return as 0.3.0 stored it.
    simulation.delete("App", "diary");
    simulation.wait(STEP).unwrap();
    snapshot["metadata"]["ownerReferences"].take();
    snapshot["status"]["expiresAt"] = json!(Time(simulation.clock.now()));
    pass_retention(&mut simulation);
    let restored = simulation.spawn(async move {
        let snapshot = hearth_engine::Object::from_value(snapshot).unwrap();
        store.restore(snapshot, &hearth_engine::WriteOptions::controller("test")).await
    });
    simulation.join(restored).unwrap();
    simulation.wait(A_WHILE).unwrap();
    let status = simulation.store().get(&key("Snapshot", DISPLACED)).unwrap().status().clone();
    assert!(status["verified"] == true && status["expiresAt"].is_null(), "{status:#}");
}

#[test]
fn displaced_work_is_deleted_only_with_the_apps_data() {
    let mut simulation = installed();
    roll_back_work(&mut simulation);
    simulation.delete("App", "diary");
    simulation.wait(STEP).unwrap();
    pass_retention(&mut simulation);
    assert_eq!((snapshots(&simulation).len(), count_copies(&simulation)), (0, 1));

    // The app returns with the declared version, whose update takes a snapshot of its own.
    apply(&mut simulation, &diary(2));
    assert_eq!(snapshots(&simulation), [DISPLACED, "diary-3-before"]);
    expect_return_to_work(&mut simulation);
    apply(&mut simulation, &with(diary(2), &json!({ "dataPolicy": "Delete" })));
    simulation.delete("App", "diary");
    simulation.wait(STEP).unwrap();
    assert_eq!(count_copies(&simulation), 0);
}

#[test]
fn displaced_work_outlasts_an_older_store() {
    let mut base = installed();
    apply(&mut base, &diary(2));
    base.crash();
    let (mut simulation, older) = (base.fork(1), base.fork(1));
    simulation.start();
    simulation.wait(STEP).unwrap();
    roll_back_work(&mut simulation);
    simulation.crash();
    replace_store(&simulation, &older);
    simulation.check_invariants();
    simulation.start();
    simulation.wait(STEP).unwrap();
    let store = simulation.store();
    let accepted = simulation.spawn(async move { store.accept("admin").await });
    simulation.join(accepted).unwrap();
    simulation.engine().reconcile_all();
    simulation.wait(STEP).unwrap();
    pass_retention(&mut simulation);
    assert_eq!(snapshots(&simulation), [DISPLACED]);
    expect_return_to_work(&mut simulation);
}

#[test]
fn replaced_data_without_any_record_gets_a_snapshot() {
    let mut simulation = installed();
    let rows = rows(&simulation);
    for (uid, source) in [("older", None), ("replaced", Some(RestoreSource::Uid("older".into())))] {
        let mut new = request(uid, None);
        (new.id.instance, new.paths) = (rows.instance.clone(), vec![rows.path.clone()]);
        (new.restore_from, new.taken_at) = (source, Time(simulation.clock.now()));
        now(finish(&simulation.machine, &new));
        simulation.machine.write_data(&rows, "entry", uid);
    }
    pass_retention(&mut simulation);
    assert_eq!(snapshots(&simulation), ["diary-restore-replaced"]);
    let mut app = diary(1);
    app["metadata"]["annotations"] = json!({ ROLLBACK: "diary-restore-replaced" });
    apply(&mut simulation, &app);
    assert_eq!(entry(&simulation), "older");
}

#[test]
fn data_of_failed_version_stays_only_if_it_was_reachable() {
    let port = json!({ "ports": [{ "name": "ssh", "hostPort": 2222, "containerPort": 22 }] });
    let check = json!({ "test": ["CMD", "check"], "interval": "2s" });
    // Without a health check, the port is open while the new version starts.
    for (permissions, has_check, is_kept) in
        [(json!({}), false, false), (port.clone(), true, false), (port, false, true)]
    {
        let manifest = |version: u32| {
            let mut web = json!({ "image": format!("registry.home/web:{version}"), "expose": ["8080"], "volumes": ["./rows:/data"] });
            if has_check {
                web["healthcheck"] = check.clone();
            }
            with(
                app("diary", &json!({ "web": web })),
                &json!({ "permissions": permissions, "healthDeadlineSeconds": 20 }),
            )
        };
        let mut simulation = home(1, &[]);
        simulation.machine.set_behaviour(
            "registry.home/web:2",
            Behaviour::Exits { after: Duration::from_secs(1), code: 1 },
        );
        apply(&mut simulation, &manifest(1));
        apply(&mut simulation, &manifest(2));
        simulation.wait(A_WHILE).unwrap();
        assert_eq!(snapshots(&simulation), ["diary-1-before", "diary-1-failed"]);
        pass_retention(&mut simulation);
        assert_eq!(
            snapshots(&simulation),
            Vec::from_iter(is_kept.then_some("diary-1-failed")),
            "{permissions}"
        );
    }
}

#[test]
fn move_to_another_machine_waits_for_the_discard() {
    let mut simulation = installed();
    simulation.add_machine("attic").unwrap();
    roll_back_work(&mut simulation);
    apply(&mut simulation, &on("attic", diary(2)));
    let record = simulation.store().all().into_iter().find(|it| it.kind == "Move").unwrap();
    assert_eq!(record.status()["failureCoded"]["code"], "ReplacedDataDoesNotMove", "{:#}", record.status());
    assert_eq!(count_copies(&simulation), 2);

    simulation.delete("Snapshot", DISPLACED);
    simulation.wait(STEP).unwrap();
    simulation.delete("Move", record.name());
    simulation.wait(2 * STEP).unwrap();
    assert_eq!(simulation.machines_running("household", "diary"), ["attic"]);
}

#[test]
fn only_a_rollback_marks_newer_files_as_unlisted() {
    let mut simulation = installed();
    let since = |it: &Simulation| stored(it)["metadata"]["annotations"][UNLISTED_FILES_SINCE].take();
    apply(&mut simulation, &diary(2));
    assert!(since(&simulation).is_null());
    roll_back_work(&mut simulation);
    let taken_at =
        simulation.store().get(&key("Snapshot", "diary-1-before")).unwrap().status()["takenAt"].clone();
    assert_eq!(since(&simulation), taken_at);
    simulation.delete("Snapshot", DISPLACED);
    simulation.wait(STEP).unwrap();
    assert_eq!(since(&simulation), taken_at);
}
