//! Replaced data is repaired before clients can connect, and no app runs on half-restored files.

use std::time::Duration;

use hearth_contracts::disks::photos;
use hearth_controllers::support::naming::child_name;
use hearth_fake::{Behaviour, Op};
use hearth_meta::labels::{AWAITS_FILES, RESTART_REQUESTED_AT, ROLLBACK};
use hearth_simulation::Operation;
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::new_machine::open_backups_of;
use super::{
    Running, backup, complete, directory, kill_during, restore, status, succeed, target, wait_until,
    wait_until_ready,
};
use crate::manifests::{app, object, with};
use crate::simulation::Simulation;

/// The images of the service `web`. Neither App declares a hook.
const NEXTCLOUD: &str = "registry.home/nextcloud:1";
const SYNCTHING: &str = "registry.home/syncthing:1";

fn manifest(image: &str) -> Value {
    let check = json!({ "test": ["CMD", "check"], "interval": "2s" });
    let services = json!({
        "web": {
            "image": image, "expose": ["8080"], "healthcheck": check, "volumes": ["./config:/config"],
            "depends_on": { "db": { "condition": "service_healthy" } },
        },
        "db": { "image": "registry.home/db:1", "volumes": ["./rows:/data"], "healthcheck": check },
    });
    let permissions = json!({
        "ports": [{ "name": "sync", "hostPort": 22000, "containerPort": 22000 }],
        "folders": [{ "folder": "photos", "path": "/photos", "access": "Write" }],
    });
    with(app("sync", &services), &json!({ "permissions": permissions }))
}

/// The app, its folder and the backup `first`.
fn home(mut simulation: Simulation, app: &Value) -> Simulation {
    simulation.start();
    for object in [&object("Folder", "photos", &json!({})), app, &target()] {
        simulation.apply(object);
    }
    wait_until_ready(&mut simulation, "sync");
    simulation.machine.write_to_folder(&photos(), "beach", "sand");
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "sync");
    simulation
}

fn restore_app() -> Value {
    restore("back", json!({ "item": "app/sync" }))
}

fn job() -> String {
    format!("hearth_household_{}", child_name("sync", "web-@repair"))
}

fn count_repairs(simulation: &Running) -> u64 {
    simulation.writes().get(&format!("start container {}", job())).copied().unwrap_or_default()
}

fn is_running(simulation: &Running, name: &str) -> bool {
    all_containers(&simulation.machine).iter().any(|it| it.name == name && it.state.running)
}

fn is_serving(simulation: &Running) -> bool {
    is_running(simulation, "hearth_household_sync-web")
}

fn end_repair(simulation: &Running, seconds: u64, code: i64) {
    simulation.machine.set_behaviour(&job(), Behaviour::Exits { after: Duration::from_secs(seconds), code });
}

/// A slow repair runs once beside the database, and `web` first starts afterward.
fn check_repair_comes_first(simulation: &mut Running, request: &Value) {
    let (starts, repairs) = (
        |it: &Running| it.writes().get("start container hearth_household_sync-web").copied(),
        count_repairs(simulation),
    );
    let before = starts(simulation);
    end_repair(simulation, 100, 0);
    simulation.apply(request).unwrap();
    wait_until(simulation, "the repair", |it| is_running(it, &job()));
    assert!(!is_serving(simulation) && is_running(simulation, "hearth_household_sync-db"));
    assert_eq!(starts(simulation), before);
    assert!(simulation.machine.http_get("sync.local").container.is_none());
    assert_ne!(status(simulation, "App", "sync")["summary"], "Ready");
    wait_until_ready(simulation, "sync");
    assert!(is_serving(simulation));
    assert_eq!(count_repairs(simulation), repairs + 1);
}

fn annotate(simulation: &Running, kind: &str, name: &str, (annotation, value): (&str, &str)) -> Value {
    let stored = simulation.store().get(&key(kind, name)).unwrap().to_value();
    let mut metadata =
        json!({ "name": name, "namespace": "household", "annotations": stored["metadata"]["annotations"] });
    metadata["annotations"][annotation] = value.into();
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": stored["spec"] })
}

/// Updates the app, and returns the request that undoes the update.
fn update(simulation: &mut Simulation) -> Value {
    simulation.apply(&manifest("registry.home/nextcloud:2"));
    wait_until(simulation, "the update", |it| status(it, "App", "sync")["update"]["phase"] == "Succeeded");
    let update = status(simulation, "App", "sync")["update"].take();
    annotate(simulation, "App", "sync", (ROLLBACK, update["snapshot"].as_str().unwrap()))
}

#[test]
fn repair_precedes_clients_after_rollback_and_restore() {
    let mut simulation = home(Simulation::new(1), &manifest(NEXTCLOUD));
    let undo = update(&mut simulation);
    assert_eq!(count_repairs(&simulation), 0);
    check_repair_comes_first(&mut simulation, &undo);
    check_repair_comes_first(&mut simulation, &restore_app());
}

#[test]
fn repair_hook_precedes_clients_on_a_new_machine() {
    let hooks = json!([{ "on": "repair", "service": "web", "command": ["repair"] }]);
    let app = with(manifest("registry.home/web:1"), &json!({ "hooks": hooks }));
    let mut new = open_backups_of(&home(Simulation::split(2), &app));
    check_repair_comes_first(&mut new, &restore("move", json!({ "item": "home" })));
}

#[test]
fn failed_repair_keeps_app_stopped_until_it_succeeds() {
    let mut simulation = home(Simulation::new(3), &manifest(NEXTCLOUD));
    let undo = update(&mut simulation);
    end_repair(&simulation, 1, 1);
    simulation.apply(&undo);
    wait_until(&mut simulation, "the failure", |it| {
        status(it, "App", "sync")["update"]["phase"] == "RolledBack"
    });
    wait_until_ready(&mut simulation, "sync");

    let run = complete(&mut simulation, &restore_app());
    assert_eq!(run["items"][0]["phase"], "NotStarted", "{run:#}");
    simulation.crash();
    simulation.start();
    Running::wait(&mut simulation, Duration::from_mins(1)).unwrap();
    let app = status(&simulation, "App", "sync");
    assert!(
        app["summary"] == "Failed" && app["reason"] == "JobFailed" && !is_serving(&simulation),
        "{app:#}"
    );
    let restart = annotate(&simulation, "App", "sync", (RESTART_REQUESTED_AT, "1"));
    check_repair_comes_first(&mut simulation, &restart);
}

#[test]
fn app_stays_stopped_while_its_folder_lacks_files() {
    let mut simulation = home(Simulation::new(4), &manifest(SYNCTHING));
    let skip = annotate(&simulation, "Folder", "photos", (AWAITS_FILES, "false"));
    for way_out in [restore("files", json!({ "item": "folder/photos" })), skip] {
        let mark = annotate(&simulation, "Folder", "photos", (AWAITS_FILES, "true"));
        simulation.apply(&mark);
        wait_until(&mut simulation, "the stop", |it| !is_serving(it));
        simulation.crash();
        simulation.start();
        Running::wait(&mut simulation, Duration::from_mins(1)).unwrap();
        let app = status(&simulation, "App", "sync");
        assert!(app["messageCoded"]["code"] == "StoppedWithoutFiles" && !is_serving(&simulation), "{app:#}");
        check_repair_comes_first(&mut simulation, &way_out);
    }
}

#[test]
fn restored_directory_or_state_is_repaired_a_file_is_not() {
    let mut simulation = home(Simulation::new(7), &manifest("registry.home/linuxserver/nextcloud:1"));
    simulation.machine.write_to_folder(&photos(), "2026/hill", "grass");
    simulation.machine.write_data(&directory(&simulation, "sync", "config"), "index", "old");
    succeed(&mut simulation, &backup("second"));
    wait_until_ready(&mut simulation, "sync");
    let of = |name, item, path| restore(name, json!({ "item": item, "paths": [path] }));
    succeed(&mut simulation, &of("file", "folder/photos", "2026/hill"));
    assert!(is_serving(&simulation) && count_repairs(&simulation) == 0);
    simulation.checker = Some(Box::new(|observation| {
        let is_restoring = matches!(observation.operation, Operation::Call(Op::RunTransfer, work) if work == "restore-files");
        let mut containers = all_containers(observation.machine).into_iter();
        let serves = containers.any(|it| it.name == "hearth_household_sync-web" && it.state.running);
        if is_restoring && serves { Err("the app serves during the restore".into()) } else { Ok(()) }
    }));
    check_repair_comes_first(&mut simulation, &of("directory", "folder/photos", "2026"));
    check_repair_comes_first(&mut simulation, &of("state", "app/sync", "config/index"));
    check_repair_comes_first(&mut simulation, &restore("all", json!({ "item": "folder/photos" })));
}

/// The restore marks and releases the folder by itself, however quickly it ends.
#[test]
fn folder_restored_under_stopped_app_makes_repair_due() {
    let mut simulation = home(Simulation::new(5), &manifest(SYNCTHING));
    simulation.apply(&with(manifest(SYNCTHING), &json!({ "state": "Stopped" })));
    wait_until(&mut simulation, "the stop", |it| status(it, "App", "sync")["reason"] == "Stopped");
    simulation.apply(&annotate(&simulation, "Folder", "photos", (AWAITS_FILES, "true")));
    succeed(&mut simulation, &restore("files", json!({ "item": "folder/photos" })));
    assert_eq!(count_repairs(&simulation), 0);
    check_repair_comes_first(&mut simulation, &manifest(SYNCTHING));
}

#[test]
#[ignore = "long"]
fn long_repair_survives_kill_after_every_change() {
    let base = home(Simulation::new(6), &manifest(SYNCTHING));
    base.machine.write_on_start(SYNCTHING, "starts", "x");
    kill_during(base, &restore_app(), 1, |simulation| {
        succeed(simulation, &restore_app());
        wait_until_ready(simulation, "sync");
        // The restored directory has seen the job and then the service.
        let starts = simulation.machine.read_data(&directory(simulation, "sync", "config")).remove("starts");
        assert!(starts.is_some_and(|it| it.len() >= 2) && count_repairs(simulation) >= 1);
    });
}
