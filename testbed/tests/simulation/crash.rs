//! A crash after any durable change leads to the same state as a run without crashes, and repeats no write
//! that must not be repeated.

use hearth_fake::Machine;
use hearth_simulation::crash::{self, Change, CrashPoint};
use serde_json::{Value, json};

use crate::manifests::{page, secret, shop, with};
use crate::seeds::for_each_seed;
use crate::settling::settled;
use crate::simulation::Simulation;

/// Requires a minimum number of crashes, because a change without durable effects would test nothing.
pub(crate) fn crash_everywhere(min_crashes: usize, mut base: Simulation, change: &Change) {
    let crashes = crash::crash_everywhere(&mut base, change).unwrap_or_else(|error| panic!("{error}"));
    println!("{crashes} crashes");
    assert!(crashes >= min_crashes, "only {crashes} crashes");
}

/// A stopped server on which this version of the shop was ready.
fn with_shop(seed: u64, shop: &Value) -> Simulation {
    let mut simulation = settled(seed);
    simulation.apply(&secret("sesame"));
    simulation.apply(shop);
    simulation.settle();
    simulation.check_all_ready();
    simulation.crash();
    simulation
}

/// A stopped server that has all that the shop needs.
fn before_install(seed: u64) -> Simulation {
    let mut simulation = settled(seed);
    simulation.apply(&secret("sesame"));
    simulation.settle();
    simulation.crash();
    simulation
}

#[test]
fn install_completes_despite_sample_of_crashes() {
    let (mut base, change) = (before_install(11), Change::apply(shop("shop", "1")));
    let baseline = crash::run_without_crash(&base, &change).unwrap();
    base.start();
    base.settle();
    let mut count = 0;
    let crashes = crash::for_each_crash(&mut base, &change, |crash| {
        count += 1;
        if count % 5 == 1 { crash.check_recovery(&change, &baseline) } else { Ok(()) }
    });
    let crashes = crashes.unwrap_or_else(|error| panic!("{error}"));
    assert!(crashes >= 10, "only {crashes} crashes");
}

#[test]
#[ignore = "long"]
fn long_install_completes_despite_crash() {
    for_each_seed(&[11], |seed| {
        crash_everywhere(10, before_install(seed), &Change::apply(shop("shop", "1")));
    });
}

#[test]
#[ignore = "long"]
fn long_update_completes_despite_crash() {
    for_each_seed(&[12], |seed| {
        crash_everywhere(10, with_shop(seed, &shop("shop", "1")), &Change::apply(shop("shop", "2")));
    });
}

#[test]
#[ignore = "long"]
fn long_stop_and_start_complete_despite_crash() {
    for_each_seed(&[13], |seed| {
        let (running, stopped) = (shop("shop", "1"), with(shop("shop", "1"), &json!({ "state": "Stopped" })));
        let mut simulation = with_shop(seed, &running);
        crash_everywhere(10, simulation.fork(seed), &Change::apply(stopped.clone()));
        simulation.start();
        simulation.apply(&stopped);
        simulation.settle();
        simulation.crash();
        crash_everywhere(10, simulation, &Change::apply(running));
    });
}

#[test]
#[ignore = "long"]
fn long_secret_change_completes_despite_crash() {
    for_each_seed(&[14], |seed| {
        crash_everywhere(10, with_shop(seed, &shop("shop", "1")), &Change::apply(secret("close")));
    });
}

#[test]
#[ignore = "long"]
fn long_removal_with_data_completes_despite_crash() {
    for_each_seed(&[15], |seed| {
        let shop = with(shop("shop", "1"), &json!({ "dataPolicy": "Delete" }));
        crash_everywhere(10, with_shop(seed, &shop), &Change::delete("App", "shop"));
    });
}

/// Crashes while the server repairs a manual change.
fn crash_during_repair(seed: u64, min_crashes: usize, manual_change: fn(&Machine)) {
    crash_everywhere(min_crashes, with_shop(seed, &shop("shop", "1")), &Change::repair(manual_change));
}

#[test]
fn removed_container_is_repaired_despite_crash() {
    for_each_seed(&[17], |seed| {
        crash_during_repair(seed, 5, |machine| machine.docker_rm("hearth_household_shop-db"));
    });
}

#[test]
#[ignore = "long"]
fn long_emptied_proxy_is_repaired_despite_crash() {
    for_each_seed(&[18], |seed| crash_during_repair(seed, 3, Machine::clear_proxy));
}

#[test]
#[ignore = "long"]
fn long_network_is_repaired_despite_crash() {
    for_each_seed(&[19], |seed| {
        crash_during_repair(seed, 5, |machine| machine.remove_network("hearth_household_shop"));
        crash_during_repair(seed, 5, |machine| machine.edit_network("hearth_household_shop", "attachable"));
    });
}

#[test]
#[ignore = "long"]
fn long_lost_docker_state_is_repaired_despite_crash() {
    /// A container may be repaired before the loss of its network is noticed, which can take a minute.
    /// Docker refuses to start it meanwhile, and the delay between the attempts doubles from half a second.
    const REFUSED_STARTS: u64 = 10;
    for_each_seed(&[20, 485_609_961, 362_454_417], |seed| {
        let mut base = with_shop(seed, &shop("shop", "1"));
        let change = Change::repair(Machine::lose_docker_state);
        let mut baseline = crash::run_without_crash(&base, &change).unwrap();
        for (_, count) in baseline.writes.iter_mut().filter(|(write, _)| write.starts_with("start container"))
        {
            *count += REFUSED_STARTS;
        }
        base.start();
        base.settle();
        let crashes =
            crash::for_each_crash(&mut base, &change, |crash| crash.check_recovery(&change, &baseline));
        let crashes = crashes.unwrap_or_else(|error| panic!("{error}"));
        assert!(crashes >= 20, "only {crashes} crashes");
    });
}

#[test]
#[ignore = "long"]
fn long_start_and_stop_complete_despite_two_crashes() {
    for_each_seed(&[16], |seed| {
        let (running, stopped) = (page("page"), with(page("page"), &json!({ "state": "Stopped" })));
        let with_page = |page: &Value| {
            let mut base = settled(seed);
            base.apply(page);
            base.settle();
            base.crash();
            base
        };
        let pairs = crash_twice(with_page(&stopped), &Change::apply(running.clone()));
        assert!(pairs > 50, "{pairs}");
        let pairs = crash_twice(with_page(&running), &Change::apply(stopped.clone()));
        assert!(pairs > 10, "{pairs}");
    });
}

/// Crashes after every third durable change, and again after every one that follows. That covers all
/// combinations of kinds of changes. Returns the number of pairs.
fn crash_twice(mut base: Simulation, change: &Change) -> usize {
    let baseline = crash::run_without_crash(&base, change).unwrap();
    base.start();
    base.settle();
    let (mut first_crashes, mut pairs) = (0, 0);
    let crash_again = |mut first: CrashPoint| {
        first_crashes += 1;
        if first_crashes % 3 != 1 {
            return Ok(());
        }
        first.simulation.start()?;
        crash::for_each_crash(&mut first.simulation, change, |second| {
            pairs += 1;
            let mut simulation = second.simulation;
            let context = format!("crashed after {} and after {}", first.after, second.after);
            simulation.check_invariants();
            simulation.start()?;
            change.complete(&mut simulation)?;
            crash::check_snapshot(&mut simulation, &baseline.snapshot, &context)?;
            crash::check_write_counts(&simulation, &baseline.writes, 2, &context)
        })
        .map(drop)
    };
    crash::for_each_crash(&mut base, change, crash_again).unwrap_or_else(|error| panic!("{error}"));
    println!("{pairs} pairs");
    pairs
}
