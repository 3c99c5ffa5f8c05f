//! One seed gives one run; the system settles, stays settled and survives a restart.

use hearth_simulation::snapshot::differences;

use crate::manifests::{page, secret, shop};
use crate::seeds::for_each_seed;
use crate::simulation::Simulation;

/// A started and settled server without apps.
pub(crate) fn settled(seed: u64) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    simulation.settle();
    simulation
}

/// Installs two apps, repairs one and deletes the other.
fn run_short_scenario(seed: u64) -> Simulation {
    let mut simulation = settled(seed);
    simulation.apply(&secret("sesame"));
    let first = simulation.start_apply(&shop("shop", "1"));
    let second = simulation.start_apply(&page("page"));
    simulation.join(first).unwrap();
    simulation.join(second).unwrap();
    simulation.settle();
    simulation.machine.docker_rm("hearth_household_shop-db");
    simulation.settle();
    simulation.delete("App", "page");
    simulation.settle();
    simulation
}

fn assert_same_trace(first: &Simulation, second: &Simulation) {
    let (first, second) = (&first.trace, &second.trace);
    assert_eq!(
        (first.hash, first.operations),
        (second.hash, second.operations),
        "two runs of one seed differ; the first ended with:\n{}\nthe second with:\n{}",
        first.tail(20),
        second.tail(20)
    );
}

#[test]
fn same_seed_gives_same_run() {
    assert_same_trace(&run_short_scenario(1), &run_short_scenario(1));
}

#[test]
#[ignore = "long"]
fn long_same_seed_always_gives_same_run() {
    for_each_seed(&[1], |seed| {
        let first = run_short_scenario(seed);
        (0..10).for_each(|_| assert_same_trace(&first, &run_short_scenario(seed)));
    });
}

#[test]
fn different_seeds_lead_to_same_state() {
    let (first, second) = (run_short_scenario(1), run_short_scenario(2));
    assert_ne!(first.trace.hash, second.trace.hash);
    let differences = differences(&first.snapshot(), &second.snapshot());
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn resync_and_restart_change_nothing_in_settled_system() {
    for_each_seed(&[3], |seed| {
        let mut simulation = run_short_scenario(seed);
        simulation.check_all_ready();
        simulation.check_resync();
        simulation.check_restart();
    });
}

/// About a fifth above the present count.
const MAX_OPERATIONS_FOR_50_APPS: u64 = 19_000;

#[test]
#[ignore = "long"]
fn long_fifty_apps_settle_within_budget() {
    let mut simulation = settled(7);
    simulation.check_invariants();
    let before = simulation.trace.operations;
    let names: Vec<String> = (1..=50).map(|number| format!("app-{number}")).collect();
    let replies: Vec<_> = names.iter().map(|name| simulation.start_apply(&page(name))).collect();
    for reply in replies {
        simulation.join(reply).unwrap();
    }
    simulation.settle();
    let operations = simulation.trace.operations - before;
    simulation.check_all_ready();
    assert!(operations <= MAX_OPERATIONS_FOR_50_APPS, "{operations} operations");
}
