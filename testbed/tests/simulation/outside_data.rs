//! Files outside an app's volumes survive everything that removes its container.

use std::time::Duration;

use hearth_backends::error::UNKNOWN_REQUEST;
use hearth_backends::{BackendError, Op};
use hearth_fake::{Behaviour, Machine};
use hearth_meta::labels::ROLLBACK;
use hearth_simulation::crash::{Change, CrashPoint, for_each_crash};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::machines::{home, on};
use crate::manifests::{app, with};
use crate::simulation::Simulation;

const WEB: &str = "hearth_household_wiki-web";
const PHOTO: &str = "/uploads/photo";
const MINUTE: Duration = Duration::from_secs(60);

/// The wiki, with these fields in its service.
fn wiki_with(service: &str, fields: &Value) -> Value {
    let health = json!({ "test": ["CMD", "check"], "interval": "2s" });
    let mut web = json!({ "image": "registry.home/web:1", "expose": ["8080"], "healthcheck": health });
    web.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    with(
        app("wiki", &json!({ service: web })),
        &json!({ "healthDeadlineSeconds": 20, "mainService": service }),
    )
}

fn wiki(fields: &Value) -> Value {
    wiki_with("web", fields)
}

fn changed() -> Value {
    wiki(&json!({ "environment": { "MODE": "dark" } }))
}

fn apply(simulation: &mut Simulation, object: &Value) {
    simulation.apply(object);
    simulation.wait(2 * MINUTE).unwrap();
}

/// The wiki has just written a photo, which no reconcile has seen yet.
fn with_photo(seed: u64, fields: &Value) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    apply(&mut simulation, &wiki(fields));
    simulation.machine.write_in_container(WEB, PHOTO, "cat");
    simulation
}

/// The ID of the running container, and its photo.
fn served(machine: &Machine) -> Option<(String, Option<String>)> {
    let running = all_containers(machine).into_iter().find(|it| it.name == WEB && it.state.running)?;
    Some((running.id, machine.read_in_container(WEB, PHOTO)))
}

#[track_caller]
fn expect_photo_after(simulation: &mut Simulation, change: impl FnOnce(&mut Simulation)) {
    let before = served(&simulation.machine).unwrap().0;
    change(simulation);
    let (id, photo) =
        served(&simulation.machine).unwrap_or_else(|| panic!("{}", simulation.describe_objects()));
    assert_eq!((id == before, photo.as_deref()), (false, Some("cat")));
}

fn status(simulation: &Simulation, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

fn fail(simulation: &mut Simulation, is_affected: fn(Op) -> bool, error: BackendError) {
    simulation.faults = Box::new(move |operation| match operation {
        Operation::Call(op, _) if is_affected(*op) => Fault::Error(error.clone()),
        _ => Fault::None,
    });
}

#[test]
fn files_follow_settings_drift_and_reinstall() {
    let mut simulation = with_photo(1, &json!({}));
    expect_photo_after(&mut simulation, |it| apply(it, &changed()));
    expect_photo_after(&mut simulation, |it| {
        it.machine.edit_container(WEB, |web| drop(web.env.insert("BY_HAND".into(), "yes".into())));
        it.wait(MINUTE).unwrap();
    });
    expect_photo_after(&mut simulation, |it| {
        it.delete("App", "wiki");
        it.wait(MINUTE).unwrap();
        apply(it, &changed());
    });
    simulation.check_resync();
}

#[test]
fn files_follow_an_update_and_a_rollback() {
    let version =
        |tag: u32| json!({ "image": format!("registry.home/web:{tag}"), "volumes": ["./pages:/pages"] });
    let mut simulation = with_photo(2, &version(1));
    expect_photo_after(&mut simulation, |it| apply(it, &wiki(&version(2))));
    let mut undo = wiki(&version(2));
    undo["metadata"]["annotations"] =
        json!({ ROLLBACK: status(&simulation, "App", "wiki")["update"]["fromRevision"] });
    // The new data directory is younger than the snapshot, but its files are not.
    let extra = json!({ "extraVolumes": [{ "service": "web", "path": "/uploads" }] });
    expect_photo_after(&mut simulation, |it| apply(it, &with(wiki(&version(2)), &extra)));
    expect_photo_after(&mut simulation, |it| apply(it, &with(undo, &extra)));
    assert_eq!(status(&simulation, "App", "wiki")["version"], "1");
}

#[test]
fn failed_update_that_adds_a_volume_returns_the_files() {
    let mut simulation = with_photo(3, &json!({}));
    simulation.machine.set_behaviour("registry.home/web:2", Behaviour::Unhealthy);
    let broken = wiki(&json!({ "image": "registry.home/web:2", "volumes": ["./uploads:/uploads"] }));
    expect_photo_after(&mut simulation, |it| apply(it, &broken));
    assert_eq!(status(&simulation, "App", "wiki")["version"], "1");
}

#[test]
fn files_survive_a_crash_at_any_point() {
    let mut base = with_photo(4, &json!({}));
    let crashes = for_each_crash(&mut base, &Change::apply(changed()), |crash| {
        let CrashPoint { mut simulation, after, .. } = crash;
        simulation.start()?;
        simulation.apply(&changed())?;
        simulation.wait(Duration::from_secs(15))?;
        assert_eq!(served(&simulation.machine).and_then(|it| it.1).as_deref(), Some("cat"), "after {after}");
        Ok(())
    });
    assert!(crashes.unwrap() > 5);
}

#[test]
fn container_stays_and_can_be_stopped_while_saving_fails() {
    let mut simulation = with_photo(5, &json!({}));
    fail(&mut simulation, |op| op == Op::SaveLayer, BackendError::Failed("the disk is too full".into()));
    apply(&mut simulation, &changed());
    assert!(status(&simulation, "App", "wiki").to_string().contains("the disk is too full"));
    // Undoing the change starts the old container again.
    apply(&mut simulation, &wiki(&json!({})));
    assert_eq!(served(&simulation.machine).and_then(|it| it.1).as_deref(), Some("cat"));
    apply(&mut simulation, &with(changed(), &json!({ "state": "Stopped", "dataPolicy": "Delete" })));
    assert_eq!(served(&simulation.machine), None);
    simulation.delete("App", "wiki");
    simulation.wait(MINUTE).unwrap();
    assert!(simulation.store().get(&key("App", "wiki")).is_none(), "deleting the data needs no copy");
}

#[test]
fn container_does_not_start_without_its_files() {
    for fail_call in [|op| op == Op::RestoreLayer, |op| op == Op::ListSavedLayers] {
        let mut simulation = with_photo(6, &json!({}));
        expect_photo_after(&mut simulation, |it| {
            fail(it, fail_call, BackendError::Unavailable("no response".into()));
            apply(it, &changed());
            assert_eq!(served(&it.machine), None);
            it.faults = Box::new(|_| Fault::None);
            it.wait(6 * MINUTE).unwrap();
        });
    }
}

#[test]
fn older_agent_keeps_its_container_running() {
    let mut simulation = with_photo(7, &json!({}));
    let before = served(&simulation.machine);
    let error = BackendError::Unavailable(UNKNOWN_REQUEST.into());
    fail(&mut simulation, |op| op.trait_name() == "WritableLayers", error);
    apply(&mut simulation, &with(wiki(&json!({})), &json!({ "state": "Stopped" })));
    apply(&mut simulation, &wiki(&json!({})));
    for change in [changed(), wiki(&json!({ "image": "registry.home/web:2" }))] {
        apply(&mut simulation, &change);
        assert_eq!(served(&simulation.machine), before);
        assert!(status(&simulation, "App", "wiki").to_string().contains("AgentCannotKeepFiles"));
    }
}

#[test]
fn files_without_a_place_are_kept_and_reported() {
    for (service, fields) in [("web", json!({ "read_only": true })), ("renamed", json!({}))] {
        let mut simulation = with_photo(8, &json!({}));
        apply(&mut simulation, &wiki_with(service, &fields));
        simulation.wait(12 * MINUTE).unwrap();
        let set_aside = status(&simulation, "Container", &format!("wiki-{service}"))["filesSetAside"].take();
        assert!(set_aside.to_string().contains("/outside/web/"), "{service}: {set_aside}");
    }
}

#[test]
fn move_is_refused_until_the_files_are_in_a_volume() {
    let mut simulation = home(9, &["attic", "cellar"]);
    apply(&mut simulation, &on("attic", wiki(&json!({}))));
    simulation.machine_of("attic").write_in_container(WEB, PHOTO, "cat");
    apply(&mut simulation, &on("cellar", wiki(&json!({}))));
    assert_eq!(simulation.machines_running("household", "wiki"), ["attic"]);
    let moves = simulation.store().all().into_iter().filter(|it| it.kind == "Move");
    assert!(Value::from_iter(moves.map(|it| it.status().clone())).to_string().contains("add-volume wiki"));
    let extra = json!({ "extraVolumes": [{ "service": "web", "path": "/uploads" }] });
    apply(&mut simulation, &on("attic", with(wiki(&json!({})), &extra)));
    apply(&mut simulation, &on("main", with(wiki(&json!({})), &extra)));
    assert_eq!(served(&simulation.machine).and_then(|it| it.1).as_deref(), Some("cat"));
}
