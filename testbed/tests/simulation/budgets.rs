//! The cost of common changes stays under a limit, which is about a fifth above the current cost. Lower the
//! limits when something becomes cheaper.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use hearth_simulation::{Fault, Operation};
use serde_json::json;

use crate::manifests::{page, secret, shop, with};
use crate::settling::settled;
use crate::simulation::Simulation;

#[derive(Default, Debug)]
struct Cost {
    commits: u64,
    /// Writes on the machine.
    writes: u64,
    /// Backend calls that only read.
    reads: u64,
    /// Commits of a new status, by object.
    statuses: BTreeMap<String, u64>,
}

struct Limit {
    commits: u64,
    writes: u64,
    reads: u64,
    /// For a single object.
    statuses: u64,
}

/// Makes a change and settles.
fn cost_of(simulation: &mut Simulation, change: impl FnOnce(&mut Simulation)) -> Cost {
    let cost = Rc::new(RefCell::new(Cost::default()));
    let counted = cost.clone();
    simulation.faults = Box::new(move |operation| {
        let mut cost = counted.borrow_mut();
        match operation {
            Operation::Committed(changes) => {
                cost.commits += 1;
                for key in changes.split(", ").filter_map(|change| change.strip_prefix("status ")) {
                    *cost.statuses.entry(key.to_owned()).or_default() += 1;
                }
            }
            Operation::Call(op, _) if op.write_name().is_some() => cost.writes += 1,
            Operation::Call(..) => cost.reads += 1,
            _ => {}
        }
        Fault::None
    });
    change(simulation);
    simulation.settle();
    simulation.check_all_ready();
    simulation.faults = Box::new(|_| Fault::None);
    cost.take()
}

/// A line for each exceeded limit.
fn check(change: &str, cost: &Cost, limit: &Limit) -> Vec<String> {
    let busiest = cost.statuses.iter().max_by_key(|(_, count)| **count);
    println!("{change}: {} commits, {} writes, {} reads, {busiest:?}", cost.commits, cost.writes, cost.reads);
    let values = [
        ("commits", cost.commits, limit.commits),
        ("writes", cost.writes, limit.writes),
        ("reads", cost.reads, limit.reads),
        ("statuses of one object", busiest.map_or(0, |(_, count)| *count), limit.statuses),
    ];
    let exceeded = values.into_iter().filter(|(_, value, limit)| value > limit);
    exceeded
        .map(|(name, value, limit)| format!("{change}: {value} {name}, limit {limit}: {cost:?}"))
        .collect()
}

#[test]
fn common_changes_stay_within_budget() {
    let mut simulation = settled(71);
    simulation.apply(&secret("sesame"));
    simulation.settle();
    let stopped = with(shop("shop", "2"), &json!({ "state": "Stopped" }));
    let mut failed = Vec::new();
    let limit = |commits, writes, reads, statuses| Limit { commits, writes, reads, statuses };
    let apply = |object| move |simulation: &mut Simulation| simulation.apply(&object);
    let cost = cost_of(&mut simulation, apply(page("page")));
    failed.extend(check("install a page", &cost, &limit(29, 13, 355, 10)));
    let cost = cost_of(&mut simulation, apply(page("page")));
    failed.extend(check("apply it again", &cost, &limit(0, 0, 235, 0)));
    let cost = cost_of(&mut simulation, apply(shop("shop", "1")));
    failed.extend(check("install a shop", &cost, &limit(47, 25, 800, 15)));
    let cost = cost_of(&mut simulation, apply(shop("shop", "2")));
    failed.extend(check("update it", &cost, &limit(70, 35, 900, 16)));
    let cost = cost_of(&mut simulation, apply(stopped));
    failed.extend(check("stop it", &cost, &limit(15, 5, 505, 5)));
    let cost = cost_of(&mut simulation, apply(shop("shop", "2")));
    failed.extend(check("start it", &cost, &limit(27, 9, 600, 8)));
    let cost =
        cost_of(&mut simulation, |simulation| simulation.machine.docker_rm("hearth_household_shop-web"));
    failed.extend(check("repair a removed container", &cost, &limit(11, 3, 485, 3)));
    let cost = cost_of(&mut simulation, |simulation| simulation.delete("App", "shop"));
    failed.extend(check("delete it", &cost, &limit(65, 21, 530, 8)));
    let cost = cost_of(&mut simulation, |simulation| simulation.step());
    failed.extend(check("idle", &cost, &limit(0, 0, 290, 0)));
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

/// JSON values take several times the memory of their text.
#[test]
fn parts_of_apps_rest_without_json_values() {
    let mut simulation = Simulation::new(1);
    simulation.start();
    for object in [secret("sesame"), shop("shop", "1"), page("page")] {
        simulation.apply(&object);
    }
    simulation.settle();
    let objects = simulation.store().all();
    let parts = objects.iter().filter(|it| it.kind == "App" || it.owners().next().is_some());
    let unpacked = Vec::from_iter(parts.filter(|it| !it.body.is_packed()).map(|it| it.key().to_string()));
    assert_eq!(unpacked, [""; 0]);
}
