//! An App that is created again continues with the data of the deleted one, or waits for a decision.

use std::time::Duration;

use hearth_backends::volumes::DataDir;
use hearth_engine::Clock;
use hearth_fake::FILMS_UUID;
use hearth_meta::SignedDuration;
use hearth_meta::labels::{IGNORE_KEPT_DATA, USE_KEPT_DATA};
use hearth_simulation::crash::{Change, CrashPoint, for_each_crash};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::machines::{home, on};
use crate::manifests::{app, object, secret, with};
use crate::simulation::Simulation;

const MINUTE: Duration = Duration::from_secs(60);

fn album(version: u32) -> Value {
    let image = format!("registry.home/web:{version}");
    app("album", &json!({ "web": { "image": image, "expose": ["8080"], "volumes": ["./library:/library"] } }))
}

fn annotated(mut app: Value, name: &str, value: &str) -> Value {
    app["metadata"]["annotations"] = json!({ name: value });
    app
}

fn name_of(app: &Value) -> String {
    format!(
        "{}/{}",
        app["metadata"]["namespace"].as_str().unwrap(),
        app["metadata"]["name"].as_str().unwrap()
    )
}

/// Returns the stored App a minute later.
fn apply(simulation: &mut Simulation, app: &Value) -> Value {
    simulation.apply(app);
    simulation.wait(MINUTE).unwrap();
    simulation.store().get(&key("App", &name_of(app))).unwrap().to_value()
}

fn library(app: &Value) -> DataDir {
    DataDir { instance: app["metadata"]["uid"].as_str().unwrap().into(), path: "library".into() }
}

/// Installs the app, saves a photo and deletes the app. Returns the ID of its kept data.
fn leave_data(simulation: &mut Simulation, app: &Value, photo: &str) -> String {
    let stored = apply(simulation, app);
    assert_eq!(stored["status"]["summary"], "Ready", "{}", simulation.describe_objects());
    let machine = simulation.machine_of(app["spec"]["node"].as_str().unwrap_or("main"));
    machine.write_data(&library(&stored), photo, "sand");
    simulation.delete("App", &name_of(app));
    simulation.wait(MINUTE).unwrap();
    library(&stored).instance
}

/// The photos that the app runs with.
#[track_caller]
fn photos(simulation: &Simulation, app: &Value) -> Vec<String> {
    assert_eq!(app["status"]["summary"], "Ready", "{}", simulation.describe_objects());
    let machine = simulation.machine_of(app["status"]["node"].as_str().unwrap_or("main"));
    machine.read_data(&library(app)).into_keys().collect()
}

/// Checks that the app waits without a container, and returns the IDs that it offers.
#[track_caller]
fn offered(simulation: &Simulation, app: &Value) -> Vec<String> {
    assert_eq!([&app["status"]["summary"], &app["status"]["reason"]], ["NeedsYou", "KeptDataFound"]);
    assert!(!all_containers(&simulation.machine).iter().any(|it| it.name.contains("album")));
    app["status"]["keptData"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap().into()).collect()
}

#[test]
fn same_app_gets_its_data_database_and_sign_in_back() {
    let mut simulation = home(1, &[]);
    simulation.apply(&secret("sesame"));
    let mut app = crate::shared_databases::user("album", "PostgreSQL", 17);
    app["spec"]["compose"] = album(1)["spec"]["compose"].take();
    let id = leave_data(
        &mut simulation,
        &with(app.clone(), &json!({ "access": { "who": "Household" } })),
        "beach",
    );

    // With another password, the app could not open its data.
    let mut other_password = app.clone();
    other_password["spec"]["values"][0]["valueFrom"]["secretKeyRef"]["key"] = "other".into();
    let stored = apply(&mut simulation, &other_password);
    assert_eq!(offered(&simulation, &stored), [id.as_str()]);

    let stored = apply(&mut simulation, &app);
    assert_eq!(photos(&simulation, &stored), ["beach"]);
    // The name of the database account follows from the UID.
    assert_eq!([&stored["metadata"]["uid"], &stored["spec"]["access"]["who"]], [id.as_str(), "Household"]);
}

#[test]
fn app_gets_its_data_back_although_comments_differ() {
    let (mut simulation, mut app) = (home(1, &[]), album(1));
    leave_data(&mut simulation, &app, "beach");
    app["spec"]["compose"] = format!("# My photos\n{}\n", app["spec"]["compose"].as_str().unwrap()).into();
    let stored = apply(&mut simulation, &app);
    assert_eq!(photos(&simulation, &stored), ["beach"]);
}

#[test]
fn changed_app_waits_for_a_decision() {
    let mut simulation = home(2, &[]);
    let first = leave_data(&mut simulation, &album(1), "beach");
    let stored = apply(&mut simulation, &album(2));
    assert_eq!(offered(&simulation, &stored), [first.as_str()]);
    let fresh = annotated(album(2), IGNORE_KEPT_DATA, &first);
    let stored = apply(&mut simulation, &fresh);
    assert!(photos(&simulation, &stored).is_empty());

    // That decision does not apply to the data that is kept next, and is not needed again.
    let second = leave_data(&mut simulation, &fresh, "forest");
    for app in [fresh, album(2)] {
        let stored = apply(&mut simulation, &app);
        assert_eq!(photos(&simulation, &stored), ["forest"]);
        simulation.delete("App", "album");
        simulation.wait(MINUTE).unwrap();
    }

    let stored = apply(&mut simulation, &album(1));
    assert_eq!(offered(&simulation, &stored), [second, first.clone()]);
    let stored = apply(&mut simulation, &annotated(album(1), USE_KEPT_DATA, &first));
    assert_eq!(photos(&simulation, &stored), ["beach"]);
}

#[test]
fn later_user_of_the_same_name_gets_no_kept_data() {
    let (mut simulation, mut app) = (home(3, &[]), album(1));
    app["metadata"]["namespace"] = "ben".into();
    let invite_ben = |simulation: &mut Simulation| {
        simulation.apply(&object("User", "ben", &json!({})));
        simulation.wait(MINUTE).unwrap();
    };
    invite_ben(&mut simulation);
    let id = leave_data(&mut simulation, &app, "beach");
    let of_household =
        apply(&mut simulation, &annotated(with(album(1), &json!({ "slug": "ours" })), USE_KEPT_DATA, &id));
    assert!(photos(&simulation, &of_household).is_empty());
    simulation.delete("User", "/ben");
    simulation.wait(3 * MINUTE).unwrap();
    set_clock_back(&simulation);
    invite_ben(&mut simulation);
    let stored = apply(&mut simulation, &annotated(app, USE_KEPT_DATA, &id));
    assert!(photos(&simulation, &stored).is_empty());
}

fn set_clock_back(simulation: &Simulation) {
    simulation.clock.set_wall(simulation.clock.now() - SignedDuration::from_hours(1));
}

#[test]
fn user_keeps_their_data_after_the_clock_went_back() {
    let (mut simulation, mut app) = (home(3, &[]), album(1));
    app["metadata"]["namespace"] = "ben".into();
    simulation.apply(&object("User", "ben", &json!({})));
    simulation.wait(MINUTE).unwrap();
    set_clock_back(&simulation);
    leave_data(&mut simulation, &app, "beach");
    let stored = apply(&mut simulation, &app);
    assert_eq!(photos(&simulation, &stored), ["beach"]);
}

#[test]
fn app_waits_for_the_machine_that_has_its_data() {
    let mut simulation = home(4, &["attic"]);
    let id = leave_data(&mut simulation, &on("attic", album(1)), "beach");
    simulation.partition("attic");
    let stored = apply(&mut simulation, &album(1));
    assert_eq!(offered(&simulation, &stored), [id]);
    assert_eq!(apply(&mut simulation, &crate::manifests::page("other"))["status"]["summary"], "Ready");
    simulation.heal("attic");
    simulation.wait(2 * MINUTE).unwrap();
    let stored = apply(&mut simulation, &album(1));
    assert_eq!(stored["spec"]["node"], "attic");
    assert_eq!(photos(&simulation, &stored), ["beach"]);
}

#[test]
fn app_waits_for_the_disk_that_has_its_data() {
    let mut simulation = home(5, &[]);
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    leave_data(&mut simulation, &with(album(1), &json!({ "storage": "tank" })), "beach");
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID, "ejected": true })));
    simulation.wait(MINUTE).unwrap();
    assert_eq!(apply(&mut simulation, &album(1))["status"]["reason"], "DiskMissing");
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    simulation.wait(MINUTE).unwrap();
    let stored = simulation.store().get(&key("App", "album")).unwrap().to_value();
    assert_eq!(photos(&simulation, &stored), ["beach"]);
}

#[test]
#[ignore = "long"]
fn long_reattaching_survives_every_crash() {
    let mut simulation = home(6, &[]);
    leave_data(&mut simulation, &album(1), "beach");
    let crashes = for_each_crash(&mut simulation, &Change::apply(album(1)), |crash| {
        let CrashPoint { mut simulation, after, .. } = crash;
        simulation.start()?;
        simulation.apply(&album(1))?;
        simulation.wait(MINUTE)?;
        let stored = simulation.store().get(&key("App", "album")).unwrap().to_value();
        assert_eq!(stored["status"]["summary"], "Ready", "crashed after {after}");
        assert!(
            simulation.machine.read_data(&library(&stored)).contains_key("beach"),
            "crashed after {after}"
        );
        Ok(())
    });
    assert!(crashes.unwrap() >= 3);
}
