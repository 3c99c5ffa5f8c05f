//! Time limits that tell a slow machine from a broken one.
//!
//! A [`Stopwatch`] stands still while the machine is overloaded, since the program that owes an answer is then probably waiting for
//! the processor or a disk. So a limit can be short enough to notice a hang on an idle machine, and still hold on a busy one.
//! No limit lasts longer than [`MAX_STRETCH`] times its length.
//!
//! A [`ClockLog`] measures ages across restarts, on a machine whose wall clock may be wrong.
#![forbid(unsafe_code)]
#![expect(clippy::disallowed_methods, reason = "it measures the machine's own time and load")]

use std::time::Duration;

use tokio::time::Instant;

mod clock_log;
mod load;

pub use clock_log::ClockLog;
pub use load::Load;

/// How many times its length a limit lasts on a machine that is always overloaded.
pub const MAX_STRETCH: u32 = 10;
/// The kernel counts in hundredths of a second, so a shorter time says little about the load.
const MIN_SAMPLE: Duration = Duration::from_millis(100);

/// Measures time, without that in which the machine was overloaded.
#[derive(Debug)]
pub struct Stopwatch {
    is_exact: bool,
    started_at: Instant,
    sampled_at: Instant,
    /// Most answers come at once, so nothing is read before the first sample.
    load: Option<Load>,
    counted: Duration,
}

impl Stopwatch {
    pub fn start() -> Self {
        let now = Instant::now();
        Self { is_exact: false, started_at: now, sampled_at: now, load: None, counted: Duration::ZERO }
    }

    /// One that never stands still, for a limit that a person has chosen.
    pub fn start_exact() -> Self {
        Self { is_exact: true, ..Self::start() }
    }

    /// The time that counts. It never decreases, and is the more exact the more often it is read.
    pub fn elapsed(&mut self) -> Duration {
        self.elapsed_unless(|is_overloaded| is_overloaded)
    }

    /// The same for a caller that knows more. `is_excused` learns whether the machine was overloaded since the last
    /// sample, and decides whether that time is left out.
    pub fn elapsed_unless(&mut self, is_excused: impl FnOnce(bool) -> bool) -> Duration {
        if self.is_exact {
            return self.started_at.elapsed();
        }
        let span = self.sampled_at.elapsed();
        if span >= MIN_SAMPLE {
            let load = Load::read();
            let before = self.load.replace(load);
            if !is_excused(before.is_some_and(|before| load.is_overloaded_since(&before, span))) {
                self.counted += span;
            }
            self.sampled_at += span;
        }
        self.counted.max(self.started_at.elapsed() / MAX_STRETCH)
    }

    /// Returns when it shows this time.
    pub async fn reach(&mut self, limit: Duration) {
        while let Some(left) = limit.checked_sub(self.elapsed()).filter(|left| !left.is_zero()) {
            tokio::time::sleep(if self.is_exact { left } else { (left / 2).max(MIN_SAMPLE) }).await;
        }
    }

    /// Runs a future until the stopwatch shows this time. Returns `None` if it takes longer.
    pub fn timeout<T>(
        mut self,
        limit: Duration,
        work: impl Future<Output = T>,
    ) -> impl Future<Output = Option<T>> {
        // Otherwise the result would have room for it twice.
        let work = Box::pin(work);
        async move {
            tokio::select! { biased;
                output = work => Some(output),
                () = self.reach(limit) => None,
            }
        }
    }
}

/// Runs a future for this time, and longer on an overloaded machine. Returns `None` if it does not end.
pub fn timeout<T>(limit: Duration, work: impl Future<Output = T>) -> impl Future<Output = Option<T>> {
    Stopwatch::start().timeout(limit, work)
}

/// Sleeps for this time, and longer on an overloaded machine.
pub async fn sleep(duration: Duration) {
    Stopwatch::start().reach(duration).await;
}
