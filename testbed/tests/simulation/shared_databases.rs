//! Shared database servers follow the apps that use them. What the scripts do to real servers is a story in a box.

use std::time::Duration;

use hearth_fake::Behaviour;
use hearth_meta::labels::{PULL_REQUESTED_AT, RECONCILE_REQUESTED_AT};
use hearth_simulation::crash::{Change, CrashPoint, for_each_crash};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::manifests::{page, secret, with};
use crate::settling::settled;
use crate::simulation::Simulation;

pub(crate) fn user(name: &str, engine: &str, version: i32) -> Value {
    let password = json!({ "secretKeyRef": { "name": "door", "key": "word" } });
    let fields = json!({
        "databases": [{ "name": "db", "engine": engine, "version": version, "password": "WORD" }],
        "values": [{ "name": "WORD", "valueFrom": password }],
    });
    with(page(name), &fields)
}

fn home(mut simulation: Simulation, apps: &[Value]) -> Simulation {
    simulation.apply(&secret("sesame"));
    apps.iter().for_each(|app| simulation.apply(app));
    simulation.settle();
    simulation.check_all_ready();
    simulation
}

/// The networks of a server; `None` unless it runs.
fn networks_of(simulation: &Simulation, server: &str) -> Option<Vec<String>> {
    let containers = all_containers(&simulation.machine);
    let name = format!("hearth-system_{server}");
    let container = containers.into_iter().find(|it| it.name == name && it.state.running)?;
    let mut names = Vec::from_iter(container.networks.iter().map(|it| it.name["hearth_".len()..].to_owned()));
    names.sort();
    Some(names)
}

#[test]
fn server_runs_from_its_first_user_to_its_last() {
    let mut split = Simulation::split(61);
    split.start();
    let apps = [user("one", "PostgreSQL", 17), user("two", "PostgreSQL", 17), user("cache", "Valkey", 8)];
    let mut simulation = home(split, &apps);
    let both = ["household_one", "household_two", "system_postgresql-17"];
    assert_eq!(networks_of(&simulation, "postgresql-17").unwrap(), both);
    simulation.check_resync();
    simulation.check_restart();

    simulation.delete("App", "one");
    simulation.settle();
    assert_eq!(networks_of(&simulation, "postgresql-17").unwrap(), both[1..]);
    assert_eq!(simulation.writes()["start container hearth-system_postgresql-17"], 1, "it was not restarted");

    simulation.delete("App", "two");
    simulation.settle();
    assert_eq!(networks_of(&simulation, "postgresql-17"), None);
    assert!(simulation.store().get(&key("Volume", "system/postgresql-17")).is_some(), "its data is kept");
}

#[test]
fn database_that_cannot_be_dropped_holds_up_no_other() {
    for (code, is_ready) in [(20, true), (1, false)] {
        let mut simulation = home(settled(64), &[user("one", "PostgreSQL", 17)]);
        let failure = Behaviour::Exits { after: Duration::from_secs(1), code };
        simulation.machine.set_behaviour("hearth-system_postgresql-17-accounts", failure);
        simulation.apply(&user("two", "PostgreSQL", 17));
        simulation.wait(Duration::from_secs(120)).unwrap();
        let summary =
            |kind, name| simulation.store().get(&key(kind, name)).unwrap().status()["summary"].clone();
        assert_eq!(summary("App", "two") == "Ready", is_ready, "{}", simulation.describe_objects());
        assert_ne!(summary("DatabaseServer", "/postgresql-17"), "Ready");
    }
}

#[test]
fn new_major_is_an_update_that_keeps_the_old_database() {
    let mut simulation = home(settled(62), &[user("one", "PostgreSQL", 17)]);
    simulation.apply(&user("one", "PostgreSQL", 18));
    simulation.settle();
    let app = simulation.store().get(&key("App", "one")).unwrap();
    assert_eq!(app.status()["summary"], "Ready", "{}", simulation.describe_objects());
    assert!(app.status()["update"]["snapshot"].is_string(), "{}", app.status());
    assert!(networks_of(&simulation, "postgresql-18").is_some());
    assert_eq!(networks_of(&simulation, "postgresql-17"), None);
    let parts = simulation.store().dependents(app.uid());
    let old = parts.iter().find(|part| part.spec()["version"] == 17).unwrap();
    assert_eq!(old.spec()["state"], "Stopped");
}

#[test]
#[ignore = "long"]
fn long_second_user_installs_despite_crash() {
    let mut simulation = home(settled(63), &[user("one", "MariaDB", 11)]);
    let change = Change::apply(user("two", "MariaDB", 11));
    // The hash of an account depends on a UID, so the results of two runs cannot be compared as a whole.
    let crashes =
        for_each_crash(&mut simulation, &change, |CrashPoint { mut simulation, was_answered, .. }| {
            simulation.check_invariants();
            simulation.start()?;
            if !was_answered {
                change.complete(&mut simulation)?;
            }
            simulation.settle_for(Duration::from_secs(20))?;
            assert_eq!(
                simulation.writes()["start container hearth-system_mariadb-11"],
                1,
                "it was not restarted"
            );
            simulation.check_all_ready()
        });
    assert!(crashes.unwrap() >= 10);
}

const REINDEX_JOB: &str = "hearth-system_postgresql-17-reindex";

fn server_digest(simulation: &hearth_simulation::Simulation) -> Value {
    simulation.store().get(&key("Container", "system/postgresql-17")).unwrap().spec()["image"]["digest"]
        .clone()
}

/// The update of the app `one` that pulls a new build on this release of Debian.
fn publish_base(simulation: &Simulation, release: u32) -> Value {
    simulation
        .machine
        .publish_on_system("postgres:17", &format!("ID=debian\nVERSION_ID={release}\n"))
        .unwrap();
    let mut app = user("one", "PostgreSQL", 17);
    app["metadata"]["annotations"] =
        json!({ PULL_REQUESTED_AT: format!("{}", simulation.store().resource_version()) });
    app
}

fn home_on_debian_12() -> Simulation {
    let mut simulation = settled(66);
    publish_base(&simulation, 12);
    simulation.checker = Some(Box::new(|observation| {
        let running = all_containers(observation.machine).into_iter().filter(|it| it.state.running);
        let on_data =
            running.filter(|it| [REINDEX_JOB, "hearth-system_postgresql-17"].contains(&it.name.as_str()));
        if on_data.count() < 2 { Ok(()) } else { Err("the server runs during the rebuild".into()) }
    }));
    home(simulation, &[user("one", "PostgreSQL", 17)])
}

fn count_rebuilds(simulation: &hearth_simulation::Simulation) -> u64 {
    simulation.writes().get(&format!("start container {REINDEX_JOB}")).copied().unwrap_or_default()
}

fn pass_minutes(simulation: &mut hearth_simulation::Simulation, minutes: u64) {
    simulation.wait(Duration::from_mins(minutes)).unwrap();
}

#[test]
fn server_rebuilds_indexes_only_for_another_base() {
    let mut simulation = home_on_debian_12();
    simulation
        .machine
        .set_behaviour(REINDEX_JOB, Behaviour::Exits { after: Duration::from_mins(3), code: 0 });
    for (release, rebuilds) in [(12, 0), (13, 1)] {
        let (before, update) = (server_digest(&simulation), publish_base(&simulation, release));
        simulation.apply(&update);
        pass_minutes(&mut simulation, 6);
        simulation.check_all_ready();
        assert_ne!(server_digest(&simulation), before);
        assert_eq!(count_rebuilds(&simulation), rebuilds);
        let app = simulation.store().get(&key("App", "one")).unwrap();
        assert_eq!(app.status()["update"]["phase"], "Succeeded", "{:#}", app.status());
    }
}

#[test]
fn failed_rebuild_returns_server_to_its_old_image() {
    let mut simulation = home_on_debian_12();
    let (before, update) = (server_digest(&simulation), publish_base(&simulation, 13));
    simulation
        .machine
        .set_behaviour(REINDEX_JOB, Behaviour::Exits { after: Duration::from_secs(90), code: 32 });
    simulation.apply(&update);
    pass_minutes(&mut simulation, 1);
    assert_eq!((count_rebuilds(&simulation), networks_of(&simulation, "postgresql-17")), (1, None));
    simulation.machine.reset_behaviour(REINDEX_JOB);
    simulation.crash();
    simulation.start();
    pass_minutes(&mut simulation, 4);
    assert_eq!((count_rebuilds(&simulation), server_digest(&simulation)), (2, before.clone()));
    assert!(networks_of(&simulation, "postgresql-17").is_some());
    let mut server = simulation.store().get(&key("DatabaseServer", "/postgresql-17")).unwrap().to_value();
    assert_eq!(server["status"]["messageCoded"]["code"], "ServerKeepsOldImage", "{server:#}");

    server["metadata"] =
        json!({ "name": "postgresql-17", "annotations": { RECONCILE_REQUESTED_AT: "again" } });
    server.as_object_mut().unwrap().remove("status");
    simulation.apply(&server);
    pass_minutes(&mut simulation, 2);
    simulation.check_all_ready();
    assert_ne!(server_digest(&simulation), before);
}
