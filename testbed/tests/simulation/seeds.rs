//! The seeds of a test: fixed ones in every run, and fresh ones if `HEARTH_TEST_LONG` is set.
//!
//! - `HEARTH_SIMULATION_SEED` runs only this seed, to repeat a failure.
//! - `HEARTH_SIMULATION_MINUTES` is the time for fresh seeds, shared by all tests. Without it, each test
//!   tries one.
//! - `HEARTH_TEST_SEED` determines the fresh seeds.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::{Duration, Instant, SystemTime};

use hearth_simulation::random::Random;

/// About how many tests call [`for_each_seed`], to share the time between them.
const TESTS: u32 = 24;

/// Whether random and slow tests run.
pub(crate) fn is_long() -> bool {
    std::env::var_os("HEARTH_TEST_LONG").is_some()
}

pub(crate) fn for_each_seed(fixed: &[u64], mut test: impl FnMut(u64)) {
    if let Some(seed) = number("HEARTH_SIMULATION_SEED") {
        return run(seed, &mut test);
    }
    fixed.iter().for_each(|seed| run(*seed, &mut test));
    if !is_long() {
        return;
    }
    let (started, time) = (Instant::now(), time_per_test());
    let now = || SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap().subsec_nanos();
    let mut random = Random::new(number("HEARTH_TEST_SEED").unwrap_or_else(|| now().into()));
    loop {
        run(random.next() % 1_000_000_000, &mut test);
        if started.elapsed() >= time {
            return;
        }
    }
}

fn time_per_test() -> Duration {
    let minutes = number("HEARTH_SIMULATION_MINUTES").unwrap_or(0);
    let parallel =
        std::thread::available_parallelism().map_or(1, |count| u32::try_from(count.get()).unwrap());
    Duration::from_secs(minutes * 60) * parallel.min(TESTS) / TESTS
}

fn run(seed: u64, test: &mut impl FnMut(u64)) {
    println!("seed {seed}");
    if let Err(panic) = catch_unwind(AssertUnwindSafe(|| test(seed))) {
        let thread = std::thread::current();
        println!(
            "\nseed {seed} fails; to repeat it:\n    HEARTH_SIMULATION_SEED={seed} cargo nextest run --run-ignored all -p hearth-testbed \
             --test simulation {}\n",
            thread.name().unwrap_or_default()
        );
        resume_unwind(panic);
    }
}

pub(crate) fn number(variable: &str) -> Option<u64> {
    let value = std::env::var(variable).ok()?;
    Some(value.parse().unwrap_or_else(|_| panic!("{variable} must be a number, not {value:?}")))
}
