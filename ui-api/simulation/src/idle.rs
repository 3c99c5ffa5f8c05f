//! Skips the time in which the server has nothing to do, so that a test can cover years.
//!
//! Both clocks advance together, as on a computer that is suspended. No timer fires early, so the server still has to
//! wake itself for each job. Timers do fire late, and a periodic one fires only once for the whole time that is skipped.

use std::time::Duration;

use hearth_engine::Clock;

use super::{Simulation, SimulationError};

const MIN_PAUSE: Duration = Duration::from_secs(1);
/// Each pause is this many times as long as the server has been idle.
const PAUSE_GROWTH: u32 = 3;
/// Enough for the timers that a first look at the clock starts.
const FIRST_QUIET_PERIOD: Duration = Duration::from_secs(4);
/// A server that keeps retrying something never becomes quiet.
const MAX_BUSY_TIME: Duration = Duration::from_mins(30);

impl Simulation {
    /// Advances both clocks at once. The timers that have become due are handled by the next steps.
    pub fn skip(&mut self, time: Duration) {
        self.advance_stopped(time);
        self.trace.since_idle = 0;
    }

    /// Runs, with growing pauses, until nothing was written for the time `quiet`. Returns after a few seconds if the
    /// server writes nothing at all.
    pub fn run_until_quiet(&mut self, quiet: Duration) -> Result<(), SimulationError> {
        let (mut progress, mut since) = (self.progress(), self.clock.elapsed());
        let (mut needed, limit) = (FIRST_QUIET_PERIOD, since + MAX_BUSY_TIME);
        loop {
            self.run_ready_tasks();
            while self.has_pending_operations() {
                self.step()?;
                self.run_ready_tasks();
            }
            let now = self.clock.elapsed();
            if self.progress() != progress {
                (progress, since, needed) = (self.progress(), now, quiet);
            }
            let idle = now.saturating_sub(since);
            if idle >= needed || now >= limit {
                return Ok(());
            }
            self.skip((idle * PAUSE_GROWTH).max(MIN_PAUSE).min(needed.saturating_sub(idle)));
        }
    }
}
