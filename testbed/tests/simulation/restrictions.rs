//! No pause delays a change that takes access away. The checks read the fake machine, never a status.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_engine::Key;
use hearth_engine::store::EventQuery;
use hearth_fake::Op;
use hearth_meta::labels::PAUSED_UNTIL;
use hearth_simulation::random::Random;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::seeds::for_each_seed;
use crate::simulation::Simulation;

mod changes;
mod overrides;
mod reports;
mod restores;

use changes::{Restriction, running, web};

/// Enough to stop a container, and less than any resync.
const DEADLINE: Duration = Duration::from_secs(20);
/// DNS records follow at the next check of the Domain.
const DNS_DEADLINE: Duration = Duration::from_secs(90);
const MINUTE: Duration = Duration::from_secs(60);

fn server(seed: u64, objects: &[Value]) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    simulation.checker = None;
    objects.iter().for_each(|object| simulation.apply(object));
    simulation.wait(2 * MINUTE).unwrap();
    simulation
}

/// A server with every kind of access, and the restrictions that are possible with this reach.
fn open_server(seed: u64, reach: &str) -> (Simulation, Vec<Restriction>) {
    let mut simulation = server(seed, &changes::objects(reach));
    changes::prepare_machine(&simulation);
    changes::devices().iter().for_each(|device| simulation.apply(device));
    simulation.wait(DEADLINE).unwrap();
    assert_eq!(changes::connect_devices(&simulation), [true, true]);
    simulation.wait(DEADLINE).unwrap();
    let impossible = if reach == "Home" { "reach" } else { "exposure" };
    let restrictions = Vec::from_iter(changes::all().into_iter().filter(|it| it.name != impossible));
    for Restriction { name, is_open, .. } in &restrictions {
        assert!(is_open(&simulation), "{name} is closed from the start\n{}", simulation.describe_objects());
    }
    (simulation, restrictions)
}

fn merge(target: &mut Value, patch: &Value) {
    match patch.as_object() {
        Some(fields) => fields.iter().for_each(|(name, value)| merge(&mut target[name], value)),
        None => *target = patch.clone(),
    }
}

fn patch(simulation: &mut Simulation, key: &Key, patch: &Value) {
    let Some(stored) = simulation.store().get(key).filter(|it| !it.is_terminating()) else { return };
    let mut object = stored.to_value();
    merge(&mut object, patch);
    simulation.apply(&object);
}

fn pause_until(year: u32) -> Value {
    json!({ "annotations": { PAUSED_UNTIL: format!("{year}-01-01T00:00:00Z") } })
}

fn pause(simulation: &mut Simulation, key: &Key) {
    patch(simulation, key, &json!({ "metadata": pause_until(2999) }));
}

fn resume_all(simulation: &mut Simulation) {
    for object in simulation.store().all().iter().filter(|it| it.annotation(PAUSED_UNTIL).is_some()) {
        patch(simulation, &object.key(), &json!({ "metadata": pause_until(2001) }));
    }
}

/// Makes the change, and checks that it and all earlier ones are in effect.
fn restrict(simulation: &mut Simulation, done: &[Restriction]) {
    let Restriction { name: last, target: (kind, name), patch: spec, .. } = done.last().unwrap();
    match spec {
        Value::Null => simulation.delete(kind, name),
        spec => patch(simulation, &key(kind, name), &json!({ "spec": spec })),
    }
    simulation.wait(if *last == "exposure" { DNS_DEADLINE } else { DEADLINE }).unwrap();
    for Restriction { name, is_open, .. } in done {
        assert!(
            !is_open(simulation),
            "{name} is open after restricting {last}\n{}",
            simulation.describe_objects()
        );
    }
}

/// Pauses some of the object, its dependents, its namespace, unrelated objects and everything.
fn pause_randomly(simulation: &mut Simulation, (kind, name): (&str, &str), random: &mut Random) {
    let (store, target) = (simulation.store(), key(kind, name));
    let dependents = store.get(&target).map(|object| store.dependents(object.uid())).unwrap_or_default();
    let related = dependents.iter().map(|it| it.key()).chain([target]);
    let mut keys = Vec::from_iter(related.filter(|_| random.below(2) == 0));
    keys.extend(
        ["/household", "/system"].into_iter().filter(|_| random.below(5) == 0).map(|it| key("Namespace", it)),
    );
    let mut others = store.all();
    others.retain(|it| !it.status().is_null());
    keys.extend((0..3).map(|_| others[random.below(others.len())].key()));
    keys.iter().for_each(|key| pause(simulation, key));
}

/// Makes up to `count` of the changes, in a random order.
fn restrict_during_random_pauses(seed: u64, count: usize) {
    let mut random = Random::new(seed);
    let (mut simulation, mut remaining) =
        open_server(seed, if seed.is_multiple_of(2) { "Home" } else { "Everybody" });
    let mut done = Vec::new();
    while !remaining.is_empty() && done.len() < count {
        let next = remaining.swap_remove(random.below(remaining.len()));
        if random.below(3) == 0 {
            resume_all(&mut simulation);
        }
        pause_randomly(&mut simulation, next.target, &mut random);
        // Changes that a pause does defer must not hold the restriction back.
        let (kind, name) = [("Route", "notes"), ("App", "notes"), next.target][random.below(3)];
        match kind {
            "App" => {
                let limit = format!("{}Mi", 256 + done.len());
                patch(
                    &mut simulation,
                    &key(kind, name),
                    &json!({ "spec": { "resources": { "memoryLimit": limit } } }),
                );
            }
            "Route" => patch(
                &mut simulation,
                &key(kind, name),
                &json!({ "spec": { "mode": "Splash", "splash": "Starting", "upstream": null } }),
            ),
            _ => {}
        }
        done.push(next);
        restrict(&mut simulation, &done);
    }
    resume_all(&mut simulation);
    simulation.wait(2 * MINUTE).unwrap();
    assert_eq!(done.iter().find(|it| (it.is_open)(&simulation)).map(|it| it.name), None);
    for app in ["photos", "notes", "wiki", "player", "radio", "editor"] {
        assert!(
            running(&simulation, app).is_some(),
            "{app} stays stopped\n{}",
            simulation.describe_objects()
        );
    }
}

#[test]
fn random_pauses_delay_no_restriction() {
    for seed in [2, 3] {
        restrict_during_random_pauses(seed, 6);
    }
}

#[test]
#[ignore = "long"]
fn long_random_pauses_delay_no_restriction() {
    for_each_seed(&Vec::from_iter(2..10), |seed| restrict_during_random_pauses(seed, usize::MAX));
}

#[test]
fn global_pause_applies_restrictions_and_no_new_access() {
    let (mut simulation, restrictions) = open_server(1, "Home");
    pause(&mut simulation, &key("Namespace", "/system"));
    for count in 1..=restrictions.len() {
        restrict(&mut simulation, &restrictions[..count]);
    }
    assert_eq!(simulation.machine.connect_to_share("films", "ben"), Some(false));
    assert_eq!(simulation.machine.http_get("new.example.net").status, 404);
    assert!(running(&simulation, "player").is_none() && running(&simulation, "radio").is_none());
    assert_eq!(simulation.machine.http_get("photos.local").status, 200);
}

/// The Route of the paused app differs, because another app was granted access to it.
fn with_outdated_paused_route(seed: u64) -> Simulation {
    let home = crate::manifests::object("HomeNetwork", "home", &json!({ "reach": "Everybody" }));
    let notes = web("notes", &json!({ "access": { "who": "Household" } }));
    let mut simulation = server(seed, &[home, notes, web("photos", &json!({}))]);
    pause(&mut simulation, &key("App", "notes"));
    simulation.apply(&web("photos", &json!({ "permissions": { "apps": ["notes"] } })));
    simulation.wait(MINUTE).unwrap();
    simulation
}

fn answers_strangers(simulation: &Simulation) -> bool {
    let port = simulation.store().get(&key("Route", "photos")).unwrap().spec()["port"].as_u64().unwrap();
    simulation.machine.http_get_at_port(port.try_into().unwrap(), [198, 51, 100, 9].into()).status == 200
}

#[test]
fn paused_app_keeps_no_other_app_reachable() {
    let mut simulation = with_outdated_paused_route(21);
    assert!(answers_strangers(&simulation));
    patch(&mut simulation, &key("HomeNetwork", "/home"), &json!({ "spec": { "reach": "Home" } }));
    simulation.wait(DEADLINE).unwrap();
    assert!(!answers_strangers(&simulation));
}

#[test]
fn no_app_is_ready_until_the_proxy_is_restricted() {
    let mut simulation = with_outdated_paused_route(22);
    let is_ready =
        |simulation: &Simulation| simulation.store().get(&key("App", "photos")).unwrap().is_ready();
    assert!(is_ready(&simulation));
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::WriteProxy, _) => Fault::Error(BackendError::Failed("rejected".into())),
        _ => Fault::None,
    });
    patch(&mut simulation, &key("HomeNetwork", "/home"), &json!({ "spec": { "reach": "Home" } }));
    simulation.wait(DEADLINE).unwrap();
    assert!(answers_strangers(&simulation) && !is_ready(&simulation));
    simulation.faults = Box::new(|_| Fault::None);
    simulation.wait(MINUTE).unwrap();
    assert!(!answers_strangers(&simulation) && is_ready(&simulation));
}

#[test]
fn grant_removed_together_with_a_pause_ends() {
    let folder = crate::manifests::object("Folder", "films", &json!({}));
    let granted = json!({ "permissions": { "folders": [{ "folder": "films", "path": "/films" }] } });
    let mut simulation = server(23, &[folder, web("player", &granted)]);
    assert_eq!(running(&simulation, "player").unwrap().mounts.len(), 1);
    let edit = json!({ "metadata": pause_until(2999), "spec": { "permissions": { "folders": [] } } });
    patch(&mut simulation, &key("App", "player"), &edit);
    simulation.wait(DEADLINE).unwrap();
    assert!(running(&simulation, "player").is_none());
    let store = simulation.store();
    let events = simulation.run_task(async move { store.events(&EventQuery::default()).await });
    assert!(events.unwrap().unwrap().iter().any(|record| record.event.reason == "StoppedForPermissions"));
    resume_all(&mut simulation);
    simulation.wait(MINUTE).unwrap();
    assert_eq!(running(&simulation, "player").unwrap().mounts, []);
}

#[test]
fn paused_app_is_not_stopped_for_other_changes() {
    let mut simulation = server(24, &[web("notes", &json!({}))]);
    let before = running(&simulation, "notes").unwrap().id;
    pause(&mut simulation, &key("Container", "notes-web"));
    simulation.apply(&web("notes", &json!({ "state": "Stopped" })));
    simulation.wait(MINUTE).unwrap();
    assert_eq!(running(&simulation, "notes").map(|it| it.id), Some(before));
}
