//! What a change and an idle machine cost, and a home of 20 machines. `testbed/benches/figures.md` has the results.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use hearth_engine::Clock;
use hearth_kinds::network::Pool;
use hearth_simulation::Operation;
use hearth_simulation::random::Random;

use super::{MINUTE, UNTIL_IDLE, home, notes, on, wait_until_ready};
use crate::manifests::{page, secret, shop};
use crate::simulation::Simulation;

/// By machine, and by what was counted.
type Costs = BTreeMap<(String, &'static str), u64>;

/// Counts all that happens during the work.
fn measure(simulation: &mut Simulation, work: impl FnOnce(&mut Simulation)) -> Costs {
    let reconciles = |simulation: &Simulation| -> BTreeMap<String, u64> {
        let engines = simulation.engines().into_iter();
        engines.map(|(node, it)| (node, it.diagnostics().iter().map(|one| one.reconciles).sum())).collect()
    };
    let (before, costs) = (reconciles(simulation), Rc::new(RefCell::new(Costs::new())));
    let recorded = costs.clone();
    simulation.recorder = Some(Box::new(move |observation| {
        let is_joined = observation.node != "main";
        let counted: &[&str] = match observation.operation {
            Operation::Request(path) if path == "/v1/mirror/watch" => &["heartbeats"],
            // Calls of Docker cross the link to the gate. Other calls are the agent's, and have a request if they do.
            Operation::Call(op, _)
                if is_joined && ["Containers", "Networks", "Images", "Events"].contains(&op.trait_name()) =>
            {
                &["calls", "messages"]
            }
            Operation::Call(..) => &["calls"],
            Operation::Request(_) | Operation::Event(..) if is_joined => &["messages"],
            _ => &[],
        };
        for what in counted {
            *recorded.borrow_mut().entry((observation.node.to_owned(), what)).or_default() += 1;
        }
    }));
    work(simulation);
    simulation.recorder = None;
    let mut costs = costs.take();
    for (node, after) in reconciles(simulation) {
        costs.insert((node.clone(), "reconciles"), after - before[&node]);
    }
    costs.retain(|_, count| *count > 0);
    costs
}

#[test]
#[ignore = "long"]
fn long_idle_link_carries_only_heartbeats() {
    let mut simulation = home(11, &["attic"]);
    simulation.apply(&secret("sesame"));
    simulation.apply(&on("attic", shop("shop", "1")));
    simulation.wait(UNTIL_IDLE).unwrap();
    let mut costs = measure(&mut simulation, |simulation| simulation.wait(13 * MINUTE).unwrap());
    costs.retain(|(node, what), _| node == "attic" && *what != "calls");
    assert_eq!(Vec::from_iter(costs.keys().map(|(_, what)| *what)), ["heartbeats"], "{costs:?}");
    assert!(costs.values().sum::<u64>() <= 13 * 12 + 1, "{costs:?}");

    simulation.machine_of("attic").lose_docker_state();
    simulation.wait(3 * MINUTE).unwrap();
    assert_eq!(simulation.machines_running("household", "shop"), ["attic"]);
}

/// The names of a home's machines, beginning with the first.
fn names(machines: usize) -> Vec<String> {
    ["main".to_owned()].into_iter().chain((1..machines).map(|index| format!("box{index}"))).collect()
}

/// The cost of installing an app with a Secret on the second of so many machines. The home always has 20 other apps,
/// because the proxy's controller checks the port of each.
fn cost_of_install(machines: usize) -> Costs {
    let mut simulation = Simulation::new(12);
    simulation.is_in_order = true;
    simulation.start();
    for name in &names(machines)[1..] {
        simulation.add_machine(name).unwrap();
    }
    for (index, name) in names(20).iter().enumerate() {
        simulation.apply(&on(if index < machines { name } else { "main" }, page(&format!("page{index}"))));
    }
    // Between two listings, and before the first resync.
    simulation.wait(MINUTE * 21 / 4).unwrap();
    let mut costs = measure(&mut simulation, |simulation| {
        simulation.apply(&secret("sesame"));
        simulation.apply(&on("box1", shop("shop", "1")));
        simulation.wait(MINUTE / 2).unwrap();
    });
    simulation.check_all_ready();
    // Those of the second machine are kept, because it also reports after each of its commits.
    costs.retain(|(node, what), count| !(*what == "heartbeats" && node != "box1" && *count <= 7));
    costs
}

#[test]
#[ignore = "long"]
fn long_change_costs_the_same_with_2_and_20_machines() {
    let mut costs = cost_of_install(2);
    println!("{costs:?}");
    assert!(costs[&("box1".to_owned(), "messages")] > 0);
    // A new app searches every machine once for the data of a deleted app with its name.
    for name in &names(20)[2..] {
        costs.extend(["calls", "messages"].map(|what| ((name.clone(), what), 1)));
    }
    assert_eq!(costs, cost_of_install(20));
}

/// Installs all apps at once, while links are cut and processes die. Afterwards each app runs on its own machine only.
fn converge(seed: u64, machines: usize, apps: usize) {
    let (mut simulation, mut random, names) = (Simulation::new(seed), Random::new(seed), names(machines));
    simulation.config.network_pool = Pool::parse("10.88.0.0/15").unwrap();
    simulation.start();
    simulation.check_invariants_except_routes();
    for name in &names[1..] {
        simulation.add_machine(name).unwrap();
    }
    let placed = Vec::from_iter((0..apps).map(|index| (format!("app{index}"), &names[index % machines])));
    let start = |(index, (name, node)): (usize, &(String, &String))| {
        let has_data = (index / machines).is_multiple_of(4);
        simulation.start_apply(&on(node, if has_data { notes(name) } else { page(name) }))
    };
    for applied in Vec::from_iter(placed.iter().enumerate().map(start)) {
        simulation.join(applied).unwrap();
    }
    for round in 0..6 {
        // By progress and not by time, so that the faults meet installs in every phase.
        let (target, end) =
            (simulation.trace.writes + apps as u64 / 2, simulation.clock.elapsed() + MINUTE / 2);
        while simulation.trace.writes < target && simulation.clock.elapsed() < end {
            simulation.step();
        }
        let mut choose = || &names[1 + random.below(machines - 1)];
        simulation.heal(choose());
        simulation.partition(choose());
        simulation.reboot(choose()).unwrap();
        simulation.crash_agent_of(choose());
        if round == 3 {
            simulation.crash_server();
            simulation.start();
        }
        println!(
            "round {round}: {} operations after {:.0?}",
            simulation.trace.operations,
            simulation.clock.elapsed()
        );
    }
    simulation.wait(MINUTE / 2).unwrap();
    for name in &names[1..] {
        simulation.heal(name);
        if simulation.agent_store_of(name).is_none() {
            simulation.start_agent_of(name).unwrap();
        }
    }
    wait_until_ready(&mut simulation);
    let (objects, time) = (simulation.store().all().len(), simulation.clock.elapsed());
    println!("{objects} objects are ready after {} operations and {time:.0?}", simulation.trace.operations);
    simulation.settle_for(MINUTE / 2).unwrap();
    simulation.check_all_ready();
    for (app, node) in placed {
        assert_eq!(simulation.machines_running("household", &app), [node.as_str()]);
    }
}

#[test]
#[ignore = "long"]
fn long_4_machines_converge_under_faults() {
    (20..24).for_each(|seed| converge(seed, 4, 12));
}

#[test]
#[ignore = "long"]
fn long_20_machines_with_400_apps_converge_under_faults() {
    let size = |name: &str, usual: usize| std::env::var(name).map_or(usual, |text| text.parse().unwrap());
    converge(13, size("HEARTH_TEST_MACHINES", 20), size("HEARTH_TEST_APPS", 400));
}
