//! The data folder is replaced by an older copy while the machine has changed, for example from a snapshot of
//! the disk. The server only observes until the user approves, removes nothing, and then restores the state
//! in the older store.

use hearth_simulation::random::Random;
use hearth_simulation::settle::key;
use hearth_simulation::snapshot::{Snapshot, differences};
use serde_json::json;

use crate::expectations::data_dirs;
use crate::faults::comparable;
use crate::foreign::create_foreign_resources;
use crate::manifests::{page, secret, shop, with};
use crate::seeds::for_each_seed;
use crate::settling::settled;
use crate::shrink::{failure, shrink};
use crate::simulation::{Simulation, quietly};
use crate::update_history::settle_on_declared_version;

/// Maximum number of operations between two actions.
const MAX_WAIT: usize = 300;

/// What happened after the copy was made.
#[derive(Clone, Copy, Debug, PartialEq)]
enum UserAction {
    Update,
    Install,
    Stop,
    Delete,
    DeleteWithData,
    ChangeSecret,
    RemoveContainer,
    Settle,
    Wait(usize),
}

fn random_action(random: &mut Random) -> UserAction {
    match random.below(12) {
        0 | 1 => UserAction::Update,
        2 => UserAction::Install,
        3 => UserAction::Stop,
        4 | 5 => UserAction::Delete,
        6 => UserAction::DeleteWithData,
        7 => UserAction::ChangeSecret,
        8 => UserAction::RemoveContainer,
        9 => UserAction::Settle,
        _ => UserAction::Wait(random.below(MAX_WAIT)),
    }
}

fn run_action(simulation: &mut Simulation, action: UserAction) {
    match action {
        UserAction::Update => drop(simulation.start_apply(&shop("shop", "2"))),
        UserAction::Install => drop(simulation.start_apply(&page("page"))),
        UserAction::Stop => {
            drop(simulation.start_apply(&with(shop("shop", "1"), &json!({ "state": "Stopped" }))))
        }
        UserAction::Delete => drop(simulation.start_delete("App", "shop")),
        UserAction::DeleteWithData => {
            let reply = simulation.start_apply(&with(shop("shop", "1"), &json!({ "dataPolicy": "Delete" })));
            // Rejected if the app is already being deleted. Its data is then retained.
            let _ = simulation.join(reply);
            simulation.settle();
            simulation.delete("App", "shop");
        }
        UserAction::ChangeSecret => drop(simulation.start_apply(&secret("close"))),
        UserAction::RemoveContainer => simulation.machine.docker_rm("hearth_household_shop-web"),
        UserAction::Settle => simulation.settle(),
        UserAction::Wait(count) => (0..count).for_each(|_| simulation.step()),
    }
}

fn with_shop(seed: u64) -> Simulation {
    let mut simulation = settled(seed);
    create_foreign_resources(&simulation.machine);
    simulation.apply(&secret("sesame"));
    simulation.apply(&shop("shop", "1"));
    simulation.settle();
    simulation.check_all_ready();
    simulation.crash();
    simulation
}

pub(crate) fn replace_store(simulation: &Simulation, copy: &Simulation) {
    let (to, from) = (&simulation.config.data_dir, &copy.config.data_dir);
    std::fs::remove_dir_all(to).unwrap();
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        std::fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
    }
}

fn run(base: &Simulation, seed: u64, history: &[UserAction]) {
    let mut simulation = base.fork(seed);
    let copy = base.fork(seed);
    simulation.start();
    history.iter().for_each(|action| run_action(&mut simulation, *action));
    // Lets the last request reach the store.
    (0..20).for_each(|_| simulation.step());
    simulation.crash();
    let data_before = data_dirs(&simulation);
    replace_store(&simulation, &copy);
    simulation.check_invariants();
    let writes_before = simulation.machine.writes();
    simulation.start();
    simulation.settle();
    if simulation.store().observe_only().is_some() {
        assert_eq!(
            simulation.machine.writes(),
            writes_before,
            "the server changed the machine without approval"
        );
    }
    assert_eq!(data_dirs(&simulation), data_before);
    let store = simulation.store();
    let approval = simulation.spawn(async move { store.accept("admin").await });
    simulation.join(approval).unwrap();
    simulation.engine().reconcile_all();
    settle_on_declared_version(&mut simulation);
    assert_eq!(simulation.store().observe_only(), None, "the approval had no effect");
    check_final_state(&mut simulation, base, history);
}

/// The state is that of the older store. Data that was deleted in the meantime is reported and not created
/// again.
fn check_final_state(simulation: &mut Simulation, base: &Simulation, history: &[UserAction]) {
    // An app that was installed again under the same name has other directories.
    let app = simulation.store().get(&key("App", "shop")).unwrap();
    let is_missing = |path: &&str| !data_dirs(simulation).contains_key(&format!("{}/{path}", app.uid()));
    let missing: Vec<&str> = ["rows", "migrations"].into_iter().filter(is_missing).collect();
    assert!(missing.is_empty() || history.contains(&UserAction::DeleteWithData), "{missing:?} are missing");
    for path in &missing {
        let volume = simulation.store().get(&key("Volume", &format!("shop-{path}"))).unwrap();
        assert_eq!(volume.status()["summary"], "NeedsYou", "{}", simulation.describe_objects());
    }
    if !missing.is_empty() {
        return;
    }
    let mut expected = base.fork(base.seed);
    expected.start();
    expected.settle();
    // Images that were pulled in the meantime stay, because they may belong to the user.
    let without_images = |mut snapshot: Snapshot| {
        snapshot.retain(|name, _| !name.starts_with("images "));
        comparable(snapshot, 0)
    };
    let differences =
        differences(&without_images(expected.snapshot()), &without_images(simulation.snapshot()));
    assert!(differences.is_empty(), "{}\n{}", differences.join("\n"), simulation.describe_objects());
    simulation.check_all_ready();
    simulation.check_resync();
}

#[test]
#[ignore = "long"]
fn long_older_store_needs_approval_after_any_history() {
    for_each_seed(&[51], |seed| {
        let base = with_shop(seed);
        let mut random = Random::new(seed);
        let mut failed = Vec::new();
        for _ in 0..10 {
            let history: Vec<UserAction> =
                (0..1 + random.below(4)).map(|_| random_action(&mut random)).collect();
            let run_seed = random.next();
            let message = |history: &[UserAction]| quietly(|| failure(|| run(&base, run_seed, history)));
            if message(&history).is_some() {
                let shortest = shrink(|history| message(history).is_some(), history);
                println!("{run_seed} fails with {shortest:?}: {}", message(&shortest).unwrap_or_default());
                failed.push((run_seed, shortest));
            }
        }
        // Repeated to print the whole failure.
        if let Some((run_seed, shortest)) = failed.first() {
            run(&base, *run_seed, shortest);
        }
        assert!(failed.is_empty(), "{failed:?}");
    });
}

#[test]
#[ignore = "long"]
fn long_older_store_takes_no_data_of_later_app_with_same_name() {
    let history = [UserAction::Delete, UserAction::DeleteWithData, UserAction::DeleteWithData];
    run(&with_shop(319_562_153), 263_148_856_654_902_310, &history);
}

#[test]
fn older_store_needs_approval() {
    run(&with_shop(51), 16_778_223_149_020_077_709, &[UserAction::Update, UserAction::Settle]);
}
