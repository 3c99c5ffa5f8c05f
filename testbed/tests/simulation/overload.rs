//! Under permanent overload, every object is still reconciled in time, users' requests take precedence, and
//! nothing is written without need.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use hearth_fake::Op;
use hearth_simulation::{Fault, Operation};
use serde_json::json;

use crate::manifests::{page, with};
use crate::seeds::for_each_seed;
use crate::settling::settled;
use crate::simulation::Simulation;

const APPS: usize = 12;
/// Minimum of operations under overload, each of which requests a reconcile of every object.
const OPERATIONS: usize = 6_000;
/// Maximum number of reads of other containers between two reads of one, for each container: one for those
/// before it in the queue, one for requests of users, and the rest for the random order of replies.
const MAX_WAIT_PER_CONTAINER: usize = 6;

/// Names of the containers that were read, in order.
type Reads = Rc<RefCell<Vec<String>>>;

fn record_reads(simulation: &mut Simulation) -> Reads {
    let reads = Reads::default();
    let recorded = reads.clone();
    simulation.faults = Box::new(move |operation| {
        if let Operation::Call(Op::InspectContainer, name) = operation {
            recorded.borrow_mut().push(name.clone());
        }
        Fault::None
    });
    reads
}

/// For each container, the maximum number of reads between two of its own.
fn longest_waits(reads: &[String]) -> BTreeMap<String, usize> {
    let mut last: BTreeMap<&String, usize> = BTreeMap::new();
    let mut waits = BTreeMap::new();
    for (at, name) in reads.iter().enumerate() {
        let before = last.insert(name, at).unwrap_or(0);
        let wait = waits.entry(name.clone()).or_insert(0);
        *wait = (*wait).max(at - before);
    }
    // The time since the last read counts too.
    for (name, at) in last {
        let wait = waits.entry(name.clone()).or_insert(0);
        *wait = (*wait).max(reads.len() - at);
    }
    waits
}

#[test]
#[ignore = "long"]
fn long_overload_starves_no_object_and_writes_nothing() {
    for_each_seed(&[61, 635_566_277, 57_009_581, 366_552_980], |seed| {
        let mut simulation = settled(seed);
        for number in 1..=APPS {
            simulation.apply(&page(&format!("app-{number}")));
        }
        simulation.settle();
        simulation.check_all_ready();
        let reads = record_reads(&mut simulation);
        let (commits, writes) = (simulation.trace.commits, simulation.trace.writes);
        // A seed may delay one kind of call beyond its timeout, which the statuses then have to report.
        let mut has_timed_out = false;
        // A seed may make each reconcile so slow that these operations do not suffice for one round.
        let (mut operations, min_reads) = (0, MAX_WAIT_PER_CONTAINER * (APPS + 1));
        while operations < OPERATIONS || reads.borrow().len() < min_reads {
            simulation.engine().reconcile_all();
            simulation.step();
            operations += 1;
            if simulation.trace.commits != commits && !has_timed_out {
                let objects = simulation.describe_objects();
                has_timed_out = objects.contains("did not respond within");
                assert!(has_timed_out, "nothing needs to be written:\n{objects}");
            }
        }
        assert_eq!(simulation.trace.writes, writes, "nothing on the machine needs to change");
        let waits = longest_waits(&reads.borrow());
        assert_eq!(waits.len(), APPS + 1, "some containers were never read");
        // Only the proxy has data directories, and a seed may make reading them very slow.
        for (name, wait) in waits.iter().filter(|(name, _)| !name.ends_with("caddy")) {
            assert!(*wait <= MAX_WAIT_PER_CONTAINER * waits.len(), "{name} waited for {wait} other reads");
        }
        check_user_request(&mut simulation, &reads);
        simulation.faults = Box::new(|_| Fault::None);
        simulation.settle();
        simulation.check_all_ready();
        simulation.check_resync();
    });
}

/// A user's request takes precedence over resyncs.
fn check_user_request(simulation: &mut Simulation, reads: &Reads) {
    // Otherwise the count of reads would show how slow the seed makes the request's own operations.
    simulation.has_even_weights = true;
    reads.borrow_mut().clear();
    drop(simulation.start_apply(&with(page("app-1"), &json!({ "state": "Stopped" }))));
    let is_stopped = |simulation: &Simulation| {
        simulation.machine.writes().contains_key("stop container hearth_household_app-1-web")
    };
    while !is_stopped(simulation) {
        assert!(reads.borrow().len() < 5 * APPS, "the request of a user waits for resyncs");
        simulation.engine().reconcile_all();
        simulation.step();
    }
    simulation.has_even_weights = false;
}
