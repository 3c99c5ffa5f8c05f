//! Five years of a server that nobody looks after, with its real schedulers, health checks and notifications.
//!
//! `years/scenario.toml` has the server's objects, the episodes that it goes through, and every limit. The seed chooses the
//! order and length of the episodes, the times of day, and the order of operations. Every evening, the fake machine's own
//! records must show that each job is up to date, or the owner must have been notified about it.
//!
//! Idle time is skipped: the server runs a few times a day until it is quiet, and its timers fire late in between. So the
//! test doesn't show how punctual a job is within a day. It leaves out the usage history and the agent's process, and it
//! triggers the scheduled copies of the configuration database itself.
//!
//! - `HEARTH_YEARS_DAYS` changes the length of the long test.
//! - `HEARTH_YEARS_EPISODES` replaces its episodes, for example with `calm:2,nights-off:30,recovery:10`.
//! - `HEARTH_YEARS_TRACE` prints every operation from this day on.

use std::time::Instant;

use hearth_simulation::random::Random;

use crate::seeds::number;

mod evidence;
mod home;
mod inbox;
mod inspection;
mod scenario;

use home::Home;
use scenario::{Episode, Scenario};

const FIVE_YEARS: u64 = 5 * 365 + 1;

fn run(seed: u64, scenario: &Scenario, episodes: &[(Episode, u64)]) {
    println!("seed {seed}; to repeat this run, set HEARTH_SIMULATION_SEED={seed}");
    let (mut home, started) = (Home::install(seed, scenario), Instant::now());
    for (episode, days) in episodes {
        home.log(&format!("== {} for {days} days (after {:.1?})", episode.name, started.elapsed()));
        home.live_through(episode, *days);
    }
    home.log(&format!("== the end (after {:.1?})", started.elapsed()));
    assert!(home.violations.is_empty(), "seed {seed}:\n{}", home.violations.join("\n"));
}

#[test]
fn jobs_catch_up_after_a_night_off_and_a_wrong_date() {
    let scenario = Scenario::load();
    run(1, &scenario, &scenario.parse_episodes(&scenario.short_run));
}

#[test]
#[ignore = "long"]
fn long_every_job_succeeds_or_is_reported_for_five_years() {
    let seed = number("HEARTH_SIMULATION_SEED").or_else(|| number("HEARTH_TEST_SEED")).unwrap_or(1);
    let (scenario, days) = (Scenario::load(), number("HEARTH_YEARS_DAYS").unwrap_or(FIVE_YEARS));
    let episodes = match std::env::var("HEARTH_YEARS_EPISODES") {
        Ok(list) => scenario.parse_episodes(&list),
        Err(_) => scenario.choose_episodes(days, &mut Random::new(seed)),
    };
    run(seed, &scenario, &episodes);
}
