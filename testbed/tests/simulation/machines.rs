//! A home with several machines, any of which may be cut off. `sizes` has the costs and the large run.

use std::time::Duration;

use hearth_backends::volumes::DataDir;
use hearth_engine::Clock;
use hearth_meta::labels::{PAUSED_UNTIL, STORE_VERSION};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::manifests::{app, page, secret, shop, with};
use crate::simulation::Simulation;

mod sizes;
mod traffic;

const MINUTE: Duration = Duration::from_secs(60);
/// After a change, a joined machine is surveyed and then resynced once.
const UNTIL_IDLE: Duration = Duration::from_secs(15 * 60);

/// A running server that these machines have joined.
pub(crate) fn home(seed: u64, names: &[&str]) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    simulation.check_invariants();
    for name in names {
        simulation.add_machine(name).unwrap();
    }
    simulation
}

pub(crate) fn on(node: &str, app: Value) -> Value {
    with(app, &json!({ "node": node }))
}

/// Cheaper than settling, which has every heartbeat of a quarter of an hour.
pub(crate) fn wait_until_ready(simulation: &mut Simulation) {
    for _ in 0..60 {
        simulation.wait(MINUTE / 6).unwrap();
        if (**simulation).check_all_ready().is_ok() {
            return;
        }
    }
    simulation.check_all_ready();
}

/// An app with one container and one data directory.
pub(crate) fn notes(name: &str) -> Value {
    app(
        name,
        &json!({ "web": { "image": "registry.home/web:1", "expose": ["8080"], "volumes": ["./rows:/data"] } }),
    )
}

fn status(simulation: &Simulation, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

#[test]
fn three_machines_each_keep_their_own_apps() {
    let mut simulation = Simulation::split(1);
    simulation.start();
    simulation.check_invariants();
    for name in ["attic", "cellar"] {
        simulation.add_machine(name).unwrap();
    }
    for object in
        [secret("sesame"), page("page"), on("attic", shop("shop", "1")), on("cellar", notes("notes"))]
    {
        simulation.apply(&object);
    }
    wait_until_ready(&mut simulation);
    for (app, node) in [("page", "main"), ("shop", "attic"), ("notes", "cellar")] {
        assert_eq!(simulation.machines_running("household", app), [node]);
        let mut holders = simulation.machine_names();
        let container = key("Container", &format!("{app}-web"));
        holders.retain(|name| simulation.agent_store_of(name).unwrap().get(&container).is_some());
        assert_eq!(holders, [node]);
    }
    simulation.check_restart_after(MINUTE / 2).unwrap();

    simulation.delete("App", "notes");
    wait_until_ready(&mut simulation);
    assert!(hearth_simulation::invariants::all_containers(&simulation.machine_of("cellar")).is_empty());
    assert!(simulation.agent_store_of("cellar").unwrap().get(&key("Namespace", "/household")).is_none());
}

#[test]
fn cut_off_machine_keeps_its_apps_and_holds_up_no_other() {
    let mut simulation = home(2, &["attic", "cellar"]);
    simulation.apply(&on("attic", notes("notes")));
    wait_until_ready(&mut simulation);
    let container = status(&simulation, "Container", "notes-web")["containerId"].clone();

    // The server starts while calls to the machine hang, with as many apps for it as there are workers.
    simulation.partition("attic");
    simulation.reboot("attic").unwrap();
    simulation.crash_server();
    simulation.start();
    (0..3).for_each(|index| simulation.apply(&on("attic", page(&format!("late{index}")))));
    simulation.apply(&on("cellar", page("below")));
    simulation.apply(&page("beside"));
    simulation.wait(MINUTE / 6).unwrap();
    for app in ["below", "beside"] {
        assert_eq!(status(&simulation, "App", app)["summary"], "Ready", "{}", simulation.describe_objects());
    }
    simulation.wait(2 * MINUTE).unwrap();
    assert_eq!(status(&simulation, "App", "notes")["reason"], "BackendUnavailable");
    assert_eq!(simulation.machines_running("household", "notes"), ["attic"]);
    assert!(simulation.machines_running("household", "late0").is_empty());

    simulation.heal("attic");
    simulation.wait(MINUTE).unwrap();
    simulation.check_all_ready();
    assert_eq!(status(&simulation, "Container", "notes-web")["containerId"], container);
}

#[test]
#[ignore = "long"]
fn long_destroyed_machine_causes_no_second_copy() {
    let mut simulation = home(3, &["attic", "cellar"]);
    simulation.apply(&on("attic", notes("notes")));
    wait_until_ready(&mut simulation);
    simulation.destroy("attic");
    let mut simulation = simulation.fork(3);
    simulation.start();
    simulation.check_invariants();
    simulation.settle();
    assert!(simulation.machines_running("household", "notes").is_empty());
}

#[test]
#[ignore = "long"]
fn long_one_seed_gives_one_run_of_several_machines() {
    let run = || {
        let mut simulation = home(4, &["attic", "cellar"]);
        ["attic", "cellar"].iter().for_each(|name| simulation.apply(&on(name, notes(name))));
        wait_until_ready(&mut simulation);
        simulation.trace.hash
    };
    assert_eq!(run(), run());
}

#[test]
#[ignore = "long"]
fn long_invariant_finds_an_app_on_two_machines() {
    let mut simulation = home(5, &["attic"]);
    simulation.apply(&on("attic", page("page")));
    wait_until_ready(&mut simulation);
    simulation.partition("attic");
    let store = simulation.store();
    let uid = store.get(&key("App", "page")).unwrap().uid().to_owned();
    simulation.machine.set_events_dropped(true);
    simulation.machine.edit_container("hearth-system_caddy", |container| {
        container.labels.insert(hearth_meta::labels::OWNER_UID.into(), uid);
    });
    let error = simulation.wait(MINUTE).unwrap_err();
    assert!(error.message.contains("and on another machine"), "{error}");
}

#[test]
#[ignore = "long"]
fn long_caller_learns_the_host_of_an_app_on_another_machine() {
    let mut simulation = home(6, &["attic"]);
    simulation.apply(&on("attic", with(page("caller"), &json!({ "permissions": { "apps": ["callee"] } }))));
    wait_until_ready(&mut simulation);
    simulation.apply(&page("callee"));
    simulation.wait(MINUTE / 2).unwrap();
    let spec = simulation.store().get(&key("Container", "caller-web")).unwrap().spec().to_string();
    assert!(spec.contains("callee.local"), "{spec}");
}

#[test]
fn pause_of_everything_reaches_a_joined_agent() {
    let mut simulation = home(7, &["attic"]);
    let until = simulation.clock.now().saturating_add(MINUTE).unwrap().to_string();
    let metadata = json!({ "name": hearth_kinds::SYSTEM, "annotations": { PAUSED_UNTIL: until } });
    simulation.apply(&json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata }));
    simulation.wait(MINUTE / 6).unwrap();
    assert!(hearth_engine::pause::active_pauses(&simulation.agent_store_of("attic").unwrap())[0].is_global);
}

#[test]
#[ignore = "long"]
fn long_joined_machine_can_doubt_the_store_only_at_a_start() {
    let mut simulation = home(8, &["attic"]);
    simulation.apply(&on("attic", page("page")));
    wait_until_ready(&mut simulation);
    let attic = simulation.machine_of("attic");
    attic.set_events_dropped(true);
    attic.edit_container("hearth_household_page-web", |container| {
        container.labels.insert(STORE_VERSION.into(), u64::MAX.to_string());
    });
    simulation.wait(MINUTE).unwrap();
    assert_eq!(simulation.store().observe_only(), None);
    simulation.crash_server();
    simulation.start();
    simulation.wait(MINUTE / 6).unwrap();
    assert!(simulation.store().observe_only().unwrap().contains("on the machine attic"));
    assert!(simulation.store().lost_resource_version() < 1 << 33);
}

#[test]
#[ignore = "long"]
fn long_drift_without_events_is_found_on_an_idle_machine() {
    let mut simulation = home(9, &["attic"]);
    simulation.apply(&on("attic", notes("notes")));
    let (attic, name) = (simulation.machine_of("attic"), "hearth_household_notes-web");
    let instance = simulation.store().get(&key("App", "notes")).unwrap().uid().to_owned();
    wait_until_ready(&mut simulation);
    attic.set_events_dropped(true);
    let drifts: [&dyn Fn(); 4] = [
        &|| attic.docker_stop(name),
        &|| attic.edit_container(name, |container| container.memory_bytes = Some(1 << 26)),
        &|| attic.disconnect("hearth_household_notes", name),
        &|| attic.lose_docker_state(),
    ];
    for (index, drift) in drifts.iter().enumerate() {
        simulation.wait(2 * UNTIL_IDLE).unwrap();
        let writes = attic.write_count();
        drift();
        simulation.wait(UNTIL_IDLE).unwrap();
        assert!(attic.write_count() > writes, "drift {index} was not repaired");
        simulation.check_all_ready();
    }
    simulation.wait(2 * UNTIL_IDLE).unwrap();
    attic.delete_data_dir(&DataDir { instance, path: "rows".into() });
    simulation.wait(3 * MINUTE).unwrap();
    assert_eq!(status(&simulation, "App", "notes")["reason"], "DataMissing");
}
