//! The search for new versions and the policy `Auto`, over several nights.

use std::time::Duration;

use hearth_engine::{Clock, Query};
use hearth_fake::Behaviour;
use hearth_kinds::Image;
use hearth_meta::Timestamp;
use hearth_meta::database::ManagedEngine;
use hearth_meta::labels::{RESTART_REQUESTED_AT, ROLLBACK};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::manifests::{app, secret, with};
use crate::settling::settled;
use crate::simulation::Simulation;

const IMAGE: &str = "registry.home/web:1";

fn page(name: &str, image: &str, policy: &str) -> Value {
    let health = json!({ "test": ["CMD", "check"], "interval": "30s", "retries": 1 });
    let web =
        json!({ "image": image, "expose": ["8080"], "volumes": ["./data:/data"], "healthcheck": health });
    with(app(name, &json!({ "web": web })), &json!({ "updates": { "policy": policy, "minimumAgeDays": 0 } }))
}

fn installed(apps: &[Value]) -> Simulation {
    let mut simulation = settled(1);
    apps.iter().for_each(|app| simulation.apply(app));
    simulation.settle();
    simulation
}

fn status(simulation: &Simulation, name: &str) -> Value {
    simulation.store().get(&key("App", name)).unwrap().status().clone()
}

fn wait(simulation: &mut Simulation, minutes: u64) {
    simulation.wait(Duration::from_secs(minutes * 60)).unwrap_or_else(|error| panic!("{error}"));
}

/// Skips the day, and runs from 02:20 until this many minutes after 03:00.
fn night(simulation: &mut Simulation, minutes: u64) {
    simulation.crash();
    let until_start = (140 * 60 - simulation.clock.now().as_second()).rem_euclid(86_400);
    simulation.advance_stopped(Duration::from_secs(until_start.unsigned_abs()));
    simulation.start();
    wait(simulation, 40 + minutes);
}

/// Returns the digest with which the next trial starts its copy.
fn wait_for_tried_build(simulation: &mut Simulation) -> Value {
    for _ in 0..300 {
        let containers = simulation.store().list(&Query::of_kind("Container")).items;
        if let Some(copy) = containers.iter().find(|it| it.name().contains("-trial-")) {
            return copy.spec()["image"]["digest"].clone();
        }
        simulation.wait(Duration::from_secs(1)).unwrap();
    }
    panic!("no trial has started\n{}", simulation.describe_objects());
}

#[test]
fn apps_are_updated_one_at_a_time() {
    update_in_one_night(2);
}

/// Installs `notes` with the default minimum age, and publishes a build of `image` on each of three days. Returns their
/// digests.
fn publish_three_builds(notes: &Value, image: &str) -> (Simulation, Vec<Value>) {
    let mut notes = notes.clone();
    notes["spec"]["updates"] = json!({ "policy": "Auto" });
    let mut simulation = installed(&[secret("sesame"), notes]);
    let mut builds = Vec::new();
    for _ in 0..3 {
        simulation.machine.publish(image).unwrap();
        night(&mut simulation, 2);
        let status = status(&simulation, "notes");
        assert!(status["update"].is_null(), "{status}");
        assert_eq!(status["available"]["installAt"], "2026-03-05T03:00:00Z", "{status}");
        builds.push(status["available"]["images"][0]["digest"].clone());
    }
    (simulation, builds)
}

fn digest_of(simulation: &Simulation, container: &str) -> Value {
    simulation.store().get(&key("Container", container)).unwrap().spec()["image"]["digest"].clone()
}

#[test]
fn update_installs_latest_build_that_is_old_enough() {
    let mut notes = page("notes", IMAGE, "Auto");
    let (mut simulation, builds) = publish_three_builds(&notes, IMAGE);
    for build in &builds[..2] {
        night(&mut simulation, 0);
        assert_eq!(&wait_for_tried_build(&mut simulation), build);
        wait(&mut simulation, 10);
        assert_eq!(&digest_of(&simulation, "notes-web"), build, "{}", status(&simulation, "notes"));
        assert_eq!(status(&simulation, "notes")["update"]["phase"], "Succeeded");
    }
    let images = simulation.store().all_of::<Image>();
    let pulled = Vec::from_iter(images.iter().filter_map(|it| it.status.as_ref()?.digest.as_deref()));
    assert!(!pulled.contains(&builds[2].as_str().unwrap()), "the latest build was downloaded");

    let stored = simulation.store().get(&key("App", "notes")).unwrap().to_value();
    notes["metadata"]["annotations"] = stored["metadata"]["annotations"].clone();
    notes["spec"] = stored["spec"].clone();
    let compose = notes["spec"]["compose"].as_str().unwrap().replace("30s", "20s");
    notes["spec"]["compose"] = compose.into();
    notes["metadata"]["annotations"][RESTART_REQUESTED_AT] = "now".into();
    simulation.apply(&notes);
    simulation.settle();
    assert_eq!(digest_of(&simulation, "notes-web"), builds[1]);
}

#[test]
fn build_that_the_registry_has_deleted_is_skipped() {
    let (mut simulation, builds) = publish_three_builds(&page("notes", IMAGE, "Auto"), IMAGE);
    simulation.machine.set_image_unknown(&format!("registry.home/web@{}", builds[0].as_str().unwrap()), true);
    night(&mut simulation, 5);
    assert!(status(&simulation, "notes")["update"].is_null(), "{}", status(&simulation, "notes"));
    night(&mut simulation, 10);
    assert_eq!(digest_of(&simulation, "notes-web"), builds[1], "{}", status(&simulation, "notes"));
}

#[test]
#[ignore = "long"]
fn long_shared_database_server_waits_for_the_minimum_age() {
    let notes = crate::shared_databases::user("notes", "PostgreSQL", 17);
    let image = ManagedEngine::PostgreSQL.image(17);
    let (mut simulation, builds) = publish_three_builds(&notes, &image);
    for build in &builds[..2] {
        night(&mut simulation, 10);
        let server = digest_of(&simulation, "system/postgresql-17");
        assert_eq!(&server, build, "{}", status(&simulation, "notes"));
    }
}

#[test]
fn starting_update_is_rolled_back_at_the_shown_deadline() {
    let broken = "registry.home/web:2";
    let mut simulation = installed(&[page("notes", IMAGE, "Manual")]);
    simulation.machine.set_behaviour(broken, Behaviour::Unhealthy);
    simulation.apply(&page("notes", broken, "Manual"));
    wait(&mut simulation, 1);
    let starting = status(&simulation, "notes")["update"].take();
    assert_eq!(starting["phase"], "Starting", "{starting}");
    simulation.settle();
    let ended = status(&simulation, "notes")["update"].take();
    assert!(ended["phase"] == "RolledBack" && ended["deadline"].is_null(), "{ended}");
    let second = |time: &Value| time.as_str().unwrap().parse::<Timestamp>().unwrap().as_second();
    let delay = second(&ended["finishedAt"]) - second(&starting["deadline"]);
    assert!((0..90).contains(&delay), "{starting} {ended}");
}

#[test]
#[ignore = "long"]
fn long_twenty_apps_are_updated_in_one_night() {
    update_in_one_night(20);
}

fn update_in_one_night(count: u64) {
    let names: Vec<String> = (0..count).map(|number| format!("app{number:02}")).collect();
    let mut simulation = installed(&names.iter().map(|name| page(name, IMAGE, "Auto")).collect::<Vec<_>>());
    simulation.machine.publish(IMAGE).unwrap();
    let restart = simulation.durable_changes() + 20 * count;
    simulation.restart_at(restart);
    night(&mut simulation, 3 * count);
    assert!(!simulation.is_restart_pending());
    let mut free_from = "2026-03-02T03:00:00Z".to_owned();
    for name in names {
        let status = status(&simulation, &name);
        let update = &status["update"];
        assert_eq!([&update["phase"], &update["trigger"]], ["Succeeded", "Auto"], "{status}");
        assert!(
            update["startedAt"].as_str() >= Some(&free_from) && status["available"].is_null(),
            "{status}"
        );
        update["finishedAt"].as_str().unwrap().clone_into(&mut free_from);
    }
    println!("the last of {count} updates ended at {free_from}");
}

#[test]
#[ignore = "long"]
fn long_manual_stopped_paused_and_pinned_apps_stay() {
    let mut paused = page("paused", IMAGE, "Auto");
    let mut simulation = installed(&[
        page("manual", IMAGE, "Manual"),
        page("pinned", &format!("{IMAGE}@sha256:{}", "1".repeat(64)), "Auto"),
        with(page("stopped", IMAGE, "Auto"), &json!({ "state": "Stopped" })),
        paused.clone(),
    ]);
    paused["metadata"]["annotations"] = json!({ "hearth.dev/paused-until": "2026-03-02T11:00:00Z" });
    simulation.apply(&paused);
    simulation.machine.publish(IMAGE).unwrap();
    night(&mut simulation, 5);
    for name in ["manual", "pinned", "stopped", "paused"] {
        let status = status(&simulation, name);
        assert!(
            status["update"].is_null() && status["available"].is_null() == (name == "pinned"),
            "{status}"
        );
    }
    let version = simulation.store().get(&key("App", "manual")).unwrap().resource_version();
    simulation.check_restart();
    assert_eq!(simulation.store().get(&key("App", "manual")).unwrap().resource_version(), version);
}

#[test]
#[ignore = "long"]
fn long_failed_check_is_reported_until_secret_helps() {
    let mut simulation = installed(&[page("notes", IMAGE, "Manual")]);
    let error = |simulation: &Simulation| status(simulation, "notes")["updateCheck"]["error"].to_string();
    simulation.machine.set_image_password(IMAGE, "sesame");
    wait(&mut simulation, 30);
    assert!(error(&simulation).contains("unauthorized"));
    simulation
        .apply(&with(page("notes", IMAGE, "Auto"), &json!({ "imagePullSecrets": [{ "name": "key" }] })));
    wait(&mut simulation, 2);
    assert!(error(&simulation).contains("the Secret key in spec.imagePullSecrets does not exist"));
    let config = json!({ "auths": { "registry.home": { "username": "ana", "password": "sesame" } } });
    simulation.apply(&json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "key", "namespace": "household" },
        "stringData": { ".dockerconfigjson": config.to_string() },
    }));
    wait(&mut simulation, 2);
    assert_eq!(error(&simulation), "null");
    simulation.machine.publish(IMAGE).unwrap();
    night(&mut simulation, 5);
    assert_eq!(status(&simulation, "notes")["update"]["phase"], "Succeeded");
}

#[test]
#[ignore = "long"]
fn long_version_is_tried_three_times_and_next_one_again() {
    let broken = "registry.home/web:2";
    let mut simulation = installed(&[page("notes", IMAGE, "Auto")]);
    simulation.machine.set_behaviour(broken, Behaviour::Unhealthy);
    simulation.apply(&page("notes", broken, "Auto"));
    simulation.settle();
    for failures in [2, 3, 3] {
        night(&mut simulation, 15);
        let status = status(&simulation, "notes");
        assert!(status["update"]["failures"] == failures && status["available"].is_null(), "{status}");
    }
    simulation.machine.publish(broken).unwrap();
    simulation.machine.set_behaviour(broken, Behaviour::HealthyAfter { after: Duration::ZERO });
    night(&mut simulation, 5);
    assert_eq!(status(&simulation, "notes")["update"]["phase"], "Succeeded");
}

#[test]
#[ignore = "long"]
fn long_undone_version_stays_away_and_next_one_is_installed() {
    let mut notes = page("notes", IMAGE, "Auto");
    let mut simulation = installed(std::slice::from_ref(&notes));
    let first = status(&simulation, "notes")["revision"].take();
    simulation.machine.publish(IMAGE).unwrap();
    night(&mut simulation, 5);
    // The second request names the revision that runs, as when a failed version is skipped.
    for request in ["undo", "skip"] {
        notes["metadata"]["annotations"] =
            json!({ ROLLBACK: format!("{}@{request}", first.as_str().unwrap()) });
        simulation.apply(&notes);
        simulation.settle();
        night(&mut simulation, 5);
        let status = status(&simulation, "notes");
        assert!(status["update"]["trigger"] == "Rollback" && status["available"].is_null(), "{status}");
    }
    simulation.machine.publish(IMAGE).unwrap();
    night(&mut simulation, 5);
    let update = &status(&simulation, "notes")["update"];
    assert_eq!([&update["phase"], &update["trigger"]], ["Succeeded", "Auto"], "{update}");
}
