//! An update is tried on a copy of the app's data first. Each start of a version appends its tag to the file `starts`,
//! so the data shows which versions ran on it.

use std::time::Duration;

use hearth_backends::volumes::DataDir;
use hearth_engine::Query;
use hearth_fake::Behaviour;
use hearth_meta::labels::{
    PULL_REQUESTED_AT, RESTART_REQUESTED_AT, ROLLBACK, TRIAL_ACCEPTED, TRIAL_OF, TRIAL_REQUESTED_AT,
};
use hearth_simulation::SimulationError;
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::PAUSE;
use crate::manifests::{app, secret, with};
use crate::shared_databases::user;
use crate::simulation::Simulation;

type Running = hearth_simulation::Simulation;

const OLD: &str = "1";
const NEW: &str = "2";
const BROKEN: &str = "3";

fn image(tag: &str) -> String {
    format!("registry.home/web:{tag}")
}

fn notes(tag: &str, annotations: &Value) -> Value {
    let health = json!({ "test": ["CMD", "check"], "interval": "2s", "retries": 1 });
    let volumes = ["./data:/data", "./photos:/photos"];
    let web = json!({ "image": image(tag), "expose": ["8080"], "volumes": volumes, "healthcheck": health });
    let spec = json!({
        "healthDeadlineSeconds": 20,
        "data": [{ "path": "./photos", "class": "Files" }],
        "neededFiles": ["./photos/marker"],
        "permissions": { "ports": [{ "name": "ssh", "hostPort": 2222, "containerPort": 22 }] },
    });
    let mut notes = with(app("notes", &json!({ "web": web })), &spec);
    notes["metadata"]["annotations"] = annotations.clone();
    notes
}

fn automatic(tag: &str) -> Value {
    notes(tag, &json!({ PULL_REQUESTED_AT: "auto:tonight" }))
}

fn installed() -> Simulation {
    let mut simulation = Simulation::new(31);
    simulation.start();
    for tag in [OLD, NEW, BROKEN] {
        simulation.machine.write_on_start(&image(tag), "starts", tag);
    }
    simulation.machine.set_behaviour(&image(BROKEN), Behaviour::Unhealthy);
    simulation.apply(&notes(OLD, &json!({})));
    simulation.settle();
    simulation
}

fn stored(simulation: &Running) -> Value {
    simulation.store().get(&key("App", "notes")).unwrap().to_value()
}

fn update(simulation: &Running) -> Value {
    stored(simulation)["status"]["update"].take()
}

fn directory(app: &Value, path: &str) -> DataDir {
    DataDir { instance: app["metadata"]["uid"].as_str().unwrap().to_owned(), path: path.to_owned() }
}

fn starts(simulation: &Running, app: &Value) -> String {
    simulation.machine.read_data(&directory(app, "data")).remove("starts").unwrap_or_default()
}

fn copies(simulation: &Running) -> Vec<Value> {
    let apps = simulation.store().list(&Query::of_kind("App")).items;
    apps.iter()
        .map(|app| app.to_value())
        .filter(|app| app["metadata"]["labels"][TRIAL_OF].is_string())
        .collect()
}

fn wait_until(simulation: &mut Running, is_reached: impl Fn(&Running) -> bool) {
    for _ in 0..80 {
        if is_reached(simulation) {
            return;
        }
        simulation.wait(PAUSE).unwrap();
    }
    panic!("the trial did not get that far\n{}", simulation.describe_objects());
}

/// Waits until the update has ended and no copy is left.
fn finish(simulation: &mut Running) -> Value {
    wait_until(simulation, |simulation| {
        update(simulation)["finishedAt"].is_string() && copies(simulation).is_empty()
    });
    assert!(all_containers(&simulation.machine).iter().all(|container| !container.name.contains("trial")));
    update(simulation)
}

/// Requests a trial, and returns the copy once the trial waits for a decision.
fn try_manually(simulation: &mut Simulation) -> Value {
    simulation.apply(&notes(NEW, &json!({ TRIAL_REQUESTED_AT: "now" })));
    wait_until(simulation, |simulation| update(simulation)["trial"]["awaitsDecisionSince"].is_string());
    simulation.wait(PAUSE).unwrap();
    copies(simulation).pop().unwrap()
}

fn expect_held_without_downtime(simulation: &mut Running) {
    let update = finish(simulation);
    assert_eq!([&update["phase"], &update["trial"]["phase"]], ["Aborted", "Failed"], "{update}");
    assert!(update["held"] == true && update["downtimeSeconds"].is_null(), "{update}");
    assert_eq!(
        starts(simulation, &stored(simulation)),
        OLD,
        "the app was restarted, or the new version ran on its data"
    );
}

#[test]
fn broken_update_is_held_without_downtime() {
    let mut simulation = installed();
    simulation.apply(&automatic(BROKEN));
    expect_held_without_downtime(&mut simulation);
}

#[test]
fn good_update_is_installed_after_its_trial() {
    let mut simulation = installed();
    simulation.apply(&automatic(NEW));
    let update = finish(&mut simulation);
    assert_eq!([&update["phase"], &update["trial"]["phase"]], ["Succeeded", "Passed"], "{update}");
}

#[test]
fn update_continues_if_old_version_fails_on_copy_too() {
    let mut simulation = installed();
    simulation.machine.set_behaviour(&image(OLD), Behaviour::Unhealthy);
    simulation.apply(&automatic(BROKEN));
    wait_until(&mut simulation, |simulation| update(simulation)["snapshot"].is_string());
    let update = update(&simulation);
    assert_eq!(update["trial"]["phase"], "Inconclusive", "{update}");
    assert!(update["warnings"].to_string().contains("could not be tested on a copy"), "{update}");
}

/// Makes the new version fail only on its first copy, as inconsistent data would. Returns the copy of the second attempt.
fn fail_once(simulation: &mut Simulation, manifest: &Value) -> Value {
    simulation.machine.set_behaviour(&image(NEW), Behaviour::Unhealthy);
    simulation.apply(manifest);
    wait_until(simulation, |simulation| update(simulation)["trial"]["message"].is_string());
    simulation.machine.reset_behaviour(&image(NEW));
    wait_until(simulation, |simulation| {
        update(simulation)["trial"]["awaitsDecisionSince"].is_string() && copies(simulation).len() == 1
    });
    let trial = update(simulation)["trial"].take();
    assert!(trial["phase"] == "Passed" && trial["message"].is_null(), "{trial}");
    copies(simulation).pop().unwrap()
}

#[test]
fn second_attempt_gets_data_that_old_version_ran_on() {
    let mut simulation = installed();
    let copy = fail_once(&mut simulation, &notes(NEW, &json!({ TRIAL_REQUESTED_AT: "now" })));
    assert_eq!([starts(&simulation, &stored(&simulation)), starts(&simulation, &copy)], ["1", "112"]);
}

#[test]
fn copy_gets_own_database_with_dump_of_the_app() {
    let with_database = |tag: &str, annotations: &Value| {
        let spec = user("notes", "PostgreSQL", 17)["spec"].take();
        with(notes(tag, annotations), &json!({ "databases": spec["databases"], "values": spec["values"] }))
    };
    let mut simulation = installed();
    simulation.apply(&secret("sesame"));
    simulation.apply(&with_database(OLD, &json!({})));
    simulation.settle();
    // Only the dump job mounts the directory that the copy gets.
    simulation.machine.write_on_start("postgres:17", "jobs", "x");
    let copy = fail_once(&mut simulation, &with_database(NEW, &json!({ TRIAL_REQUESTED_AT: "now" })));
    let live = stored(&simulation);
    let jobs = |simulation: &Running, app: &Value, path: &str| {
        simulation.machine.read_data(&directory(app, path)).remove("jobs")
    };
    assert_eq!(jobs(&simulation, &live, "db@trial").as_deref(), Some("x"));
    assert_eq!(jobs(&simulation, &copy, "db@dump").as_deref(), Some("xx"));
    let databases = simulation.store().list(&Query::of_kind("Database")).items;
    assert_eq!(databases.len(), 2);
    for field in ["account", "network"] {
        assert_ne!(databases[0].spec()[field], databases[1].spec()[field]);
    }

    let cancel = json!({ TRIAL_REQUESTED_AT: "now", ROLLBACK: live["status"]["revision"] });
    simulation.apply(&with_database(NEW, &cancel));
    finish(&mut simulation);
    simulation.settle();
    assert_eq!(jobs(&simulation, &live, "db@trial"), None);
    let databases = simulation.store().list(&Query::of_kind("Database")).items;
    assert_eq!(Vec::from_iter(databases.iter().map(|it| &it.spec()["network"])), ["notes"]);
}

#[test]
fn trial_without_disk_space_has_no_result() {
    let mut simulation = installed();
    simulation.machine.set_disk_full(&directory(&stored(&simulation), "data"), true);
    simulation.apply(&notes(NEW, &json!({ TRIAL_REQUESTED_AT: "now" })));
    wait_until(&mut simulation, |simulation| {
        update(simulation)["trial"]["phase"] == "Inconclusive" && copies(simulation).is_empty()
    });
    let trial = update(&simulation)["trial"].take();
    assert!(trial["message"].to_string().contains("not enough disk space"), "{trial}");
    assert_eq!(starts(&simulation, &stored(&simulation)), OLD);
}

#[test]
fn app_restarts_while_trial_waits_for_decision() {
    let mut simulation = installed();
    try_manually(&mut simulation);
    simulation.apply(&notes(NEW, &json!({ TRIAL_REQUESTED_AT: "now", RESTART_REQUESTED_AT: "now" })));
    wait_until(&mut simulation, |simulation| starts(simulation, &stored(simulation)) == "11");
    assert!(update(&simulation)["trial"]["awaitsDecisionSince"].is_string());
}

#[test]
fn trial_can_be_turned_off() {
    let mut simulation = installed();
    simulation.apply(&with(automatic(NEW), &json!({ "updates": { "tryOnCopy": false } })));
    let update = finish(&mut simulation);
    assert!(update["phase"] == "Succeeded" && update["trial"].is_null(), "{update}");
}

#[test]
fn requested_trial_is_isolated_and_waits_for_decision() {
    let mut simulation = installed();
    for file in ["marker", "holiday.jpg"] {
        simulation.machine.write_data(&directory(&stored(&simulation), "photos"), file, "content");
    }
    let copy = try_manually(&mut simulation);
    assert_eq!(copy["spec"]["permissions"], json!({ "internet": false }));
    assert_eq!(copy["spec"]["access"], json!({ "who": "People" }));
    assert_eq!([starts(&simulation, &stored(&simulation)), starts(&simulation, &copy)], ["1", "12"]);
    let photos = simulation.machine.read_data(&directory(&copy, "photos"));
    assert!(photos.contains_key("marker") && !photos.contains_key("holiday.jpg"), "{photos:?}");
    let trial = update(&simulation)["trial"].take();
    assert!(trial["url"].is_string() && trial["url"] == copy["status"]["url"], "{trial}");

    simulation.apply(&notes(NEW, &json!({ TRIAL_REQUESTED_AT: "now", TRIAL_ACCEPTED: trial["id"] })));
    assert_eq!(finish(&mut simulation)["phase"], "Succeeded");
    assert_eq!(starts(&simulation, &copy), "");
}

#[test]
fn rollback_discards_requested_trial() {
    let mut simulation = installed();
    let revision = stored(&simulation)["status"]["revision"].take();
    let copy = try_manually(&mut simulation);
    simulation.apply(&notes(NEW, &json!({ TRIAL_REQUESTED_AT: "now", ROLLBACK: revision })));
    assert_eq!(finish(&mut simulation)["held"], true);
    assert_eq!([starts(&simulation, &stored(&simulation)), starts(&simulation, &copy)], ["1", ""]);
}

#[test]
fn undecided_trial_ends_after_a_day() {
    let mut simulation = installed();
    try_manually(&mut simulation);
    simulation.crash();
    simulation.advance_stopped(Duration::from_hours(25));
    simulation.start();
    assert_eq!(finish(&mut simulation)["phase"], "Aborted");
}

#[test]
fn copy_is_deleted_with_its_app() {
    let mut simulation = installed();
    let copy = try_manually(&mut simulation);
    simulation.delete("App", "notes");
    wait_until(&mut simulation, |simulation| copies(simulation).is_empty());
    assert_eq!(starts(&simulation, &copy), "");
}

/// Kills the server after one in `stride` durable changes of a trial that fails.
fn kill_during_trial(stride: u64) {
    let (mut base, change, mut count) = (installed(), Change::apply(automatic(BROKEN)), 0_u64);
    let recover = |CrashPoint { simulation, was_answered, .. }: &mut CrashPoint| {
        simulation.start()?;
        if !*was_answered {
            change.complete(simulation)?;
        }
        expect_held_without_downtime(simulation);
        Ok::<_, SimulationError>(())
    };
    let crashes = crash::for_each_crash(&mut base, &change, |mut crash| {
        count += 1;
        if count.is_multiple_of(stride) { recover(&mut crash) } else { Ok(()) }
    });
    assert!(crashes.unwrap() >= super::MIN_CRASHES);
}

#[test]
fn trial_survives_sample_of_kills() {
    kill_during_trial(19);
}

#[test]
#[ignore = "long"]
fn long_trial_survives_kill_after_every_change() {
    kill_during_trial(1);
}
