//! One seed gives one run; the system settles, stays settled and survives a restart.

use std::time::Duration;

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

/// A debug build takes 10 200 operations and 8 s of CPU time, or 13 s on a busy machine.
const MAX_TIME_FOR_50_APPS: Duration = Duration::from_secs(20);
const MAX_OPERATIONS_FOR_50_APPS: u64 = 12_000;

#[test]
fn long_fifty_apps_settle_within_time_limit() {
    let mut base = settled(7);
    base.crash();
    let settle = |is_checked: bool| {
        let mut simulation = base.fork(7);
        if is_checked {
            simulation.check_invariants();
        }
        simulation.start();
        let (started, before) = (cpu_time(), simulation.trace.operations);
        let names: Vec<String> = (1..=50).map(|number| format!("app-{number}")).collect();
        let replies: Vec<_> = names.iter().map(|name| simulation.start_apply(&page(name))).collect();
        for reply in replies {
            simulation.join(reply).unwrap();
        }
        simulation.settle();
        let (time, operations) = (cpu_time() - started, simulation.trace.operations - before);
        println!(
            "50 apps: {time:?}, {operations} operations, {} commits, {} writes",
            simulation.trace.commits, simulation.trace.writes
        );
        simulation.check_all_ready();
        assert!(operations <= MAX_OPERATIONS_FOR_50_APPS, "{operations} operations");
        time
    };
    let unchecked = settle(false);
    assert!(unchecked <= MAX_TIME_FOR_50_APPS, "50 apps took {unchecked:?}");
    let checked = settle(true);
    assert!(checked <= unchecked * 2, "with invariants checked it took {checked:?} instead of {unchecked:?}");
}

const MAX_START_TIME: Duration = Duration::from_millis(300);

#[test]
fn long_server_starts_within_time_limit() {
    let started = cpu_time();
    for seed in 1..=20 {
        Simulation::new(seed).start();
    }
    let time = (cpu_time() - started) / 20;
    assert!(time <= MAX_START_TIME, "{time:?}");
}

/// CPU time of this thread, from Linux' count of hundredths of a second.
fn cpu_time() -> Duration {
    let stat = std::fs::read_to_string("/proc/thread-self/stat").unwrap();
    // The process name before the last parenthesis may contain spaces.
    let (_, fields) = stat.rsplit_once(')').unwrap();
    let ticks = fields.split_whitespace().skip(11).take(2).map(|ticks| ticks.parse::<u64>().unwrap());
    Duration::from_millis(10 * ticks.sum::<u64>())
}
