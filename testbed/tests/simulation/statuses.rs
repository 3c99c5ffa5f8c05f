//! Users act through the API and the CLI, between faults and manual changes. Whenever the server has settled, everything
//! that it reports is compared with the fake machine and with the simulation's own model.
//!
//! - `action` lists what can happen, and `script` chooses a sequence for a seed.
//! - `apps`, `files` and `faults` perform the actions on the `home`, whose requests are in `client`.
//! - `model` records what users and faults have done, and `truth` reads the machine. Neither reads a status.
//! - `checks` has one module for each promise. `scenario.toml` has the setup, and the issue that each fault must cause.
//!
//! A failure prints its actions. `HEARTH_STATUSES_ACTIONS` replays such a list, for example with fewer entries.
//! `HEARTH_STATUSES_SEEDS` is the number of fixed seeds in the long test.

use crate::seeds::{for_each_seed, number};

mod action;
mod apps;
mod checks;
mod client;
mod faults;
mod files;
mod home;
mod model;
mod scenario;
mod script;
mod truth;

use action::Action;
use home::Home;
use scenario::Scenario;

fn perform(home: &mut Home, action: Action) {
    home.model.begin(action);
    match action {
        Action::Settle => {
            home.settle();
            checks::run(home);
        }
        Action::Run(changes) => home.run_briefly(changes),
        Action::App(app, action) => apps::perform(home, app, action),
        Action::Push(commit) => apps::push(home, commit),
        Action::BackUp => apps::back_up(home),
        Action::Files(action) => files::perform(home, action),
        Action::TestChannel => faults::test_channel(home),
        Action::Begin(fault) => faults::set(home, fault, true),
        Action::End(fault) => faults::set(home, fault, false),
        Action::Accident(accident) => faults::cause(home, accident),
    }
    home.model.is_settled = action == Action::Settle;
}

/// Continues after a violation, so that one run shows all of them.
fn run(seed: u64, actions: &[Action]) {
    let replayed: Option<Vec<Action>> =
        std::env::var("HEARTH_STATUSES_ACTIONS").ok().map(|list| serde_json::from_str(&list).unwrap());
    let actions = replayed.as_deref().unwrap_or(actions);
    println!("HEARTH_STATUSES_ACTIONS='{}'", serde_json::to_string(actions).unwrap());
    let mut home = Home::start(seed, Scenario::load());
    files::set_up(&mut home);
    for action in script::SETUP.iter().chain(actions) {
        home.log(&format!("{action:?}"));
        perform(&mut home, *action);
    }
    assert!(home.violations.is_empty(), "seed {seed}:\n{}", home.violations.join("\n"));
}

fn run_random(seed: u64) {
    run(seed, &script::choose(seed));
}

#[test]
fn statuses_are_true_after_pauses_and_rollbacks() {
    run(0, &script::known_combinations());
}

#[test]
fn statuses_are_true_after_overlapping_operations() {
    run(18, &script::known_overlaps());
}

#[test]
fn statuses_are_true_after_random_actions() {
    match number("HEARTH_SIMULATION_SEED") {
        Some(seed) => run_random(seed),
        None => [1, 2].into_iter().for_each(run_random),
    }
}

#[test]
#[ignore = "long"]
fn long_statuses_are_true_with_many_seeds() {
    let count = number("HEARTH_STATUSES_SEEDS").unwrap_or(50);
    for_each_seed(&Vec::from_iter(1..=count), run_random);
}
