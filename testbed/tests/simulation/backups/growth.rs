//! What nightly backups add to the databases of the server and the agent.

use std::time::Duration;

use hearth_engine::store::{StoreSize, measure_store};
use serde_json::{Value, json};

use super::{PAUSE, cluster_object, status, wait_until, wait_until_ready};
use crate::simulation::Simulation;

const COMPOSE: &str = r#"services:
  web: { image: "sample/web:1", expose: ["8080"], volumes: ["./pages:/data"], depends_on: [db, cache] }
  db: { image: "sample/db:1", volumes: ["./rows:/data"] }
  cache: { image: "sample/cache:1" }
"#;

fn app(name: &str) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1",
        "kind": "App",
        "metadata": { "name": name, "namespace": "household" },
        "spec": { "mainService": "web", "compose": COMPOSE },
    })
}

fn wait_for_backup(simulation: &mut Simulation) {
    let last_success =
        |it: &super::Running| status(it, "BackupTarget", "/nas")["lastSuccess"]["time"].clone();
    let before = last_success(simulation);
    wait_until(simulation, "the scheduled backup", |it| last_success(it) != before);
    simulation.settle_for(PAUSE).unwrap();
}

fn measure(simulation: &Simulation) -> [StoreSize; 2] {
    let stores = [simulation.store(), simulation.agent_store().unwrap()];
    stores.map(|store| simulation.block_on(measure_store(store.data_dir())).unwrap())
}

/// Prints the sizes after each night, and checks that the permanent history doesn't grow.
fn run_nights(apps: usize, nights: usize) {
    let mut simulation = Simulation::split(90);
    simulation.start();
    simulation.checker = None;
    simulation.is_in_order = true;
    for name in (0..apps).map(|number| format!("app-{number}")) {
        simulation.apply(&app(&name));
        wait_until_ready(&mut simulation, &name);
    }
    let spec = json!({ "folder": "/mnt/nas" });
    simulation.apply(&cluster_object("BackupTarget", "nas", &spec));
    wait_for_backup(&mut simulation);
    let first = measure(&simulation);
    let mut last = first.clone();
    for night in 1..=nights {
        simulation.skip(Duration::from_hours(24));
        wait_for_backup(&mut simulation);
        last = measure(&simulation);
        let [server, agent] = last.each_ref().map(|it| json!({ "bytes": it.used_bytes, "rows": it.rows }));
        println!("{}", json!({ "night": night, "server": server, "agent": agent }));
    }
    for (first, last) in first.iter().zip(&last) {
        assert_eq!(last.rows["history"], first.rows["history"], "{first:?} became {last:?}");
    }
    assert!(last[0].rows["routine_history"] > first[0].rows["routine_history"]);
}

/// The first restore test runs in that night, too.
#[test]
fn nightly_backup_adds_no_permanent_history() {
    run_nights(1, 1);
}

/// Long enough for old Backups to be deleted. `testbed/benches/database_growth.py` sets the variables.
#[test]
#[ignore = "long"]
fn long_nightly_backups_add_no_permanent_history() {
    let number = |name: &str, default: usize| std::env::var(name).map_or(default, |it| it.parse().unwrap());
    run_nights(number("HEARTH_TEST_GROWTH_APPS", 2), number("HEARTH_TEST_GROWTH_NIGHTS", 90));
}
