//! Slows the guessing of passwords. It only delays, because a refusal would let a stranger lock everybody out.

use std::time::Duration;

use tokio::sync::{Mutex, MutexGuard};
use tokio::time::{Instant, sleep_until};

const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(crate) struct Throttle {
    next_attempt: Mutex<Option<Instant>>,
}

/// Counts as failed from the start, so that hanging up saves no time.
pub(crate) struct Attempt<'a>(MutexGuard<'a, Option<Instant>>);

impl Throttle {
    pub(crate) async fn begin(&self) -> Attempt<'_> {
        let mut next_attempt = self.next_attempt.lock().await;
        if let Some(time) = *next_attempt {
            sleep_until(time).await;
        }
        *next_attempt = Some(Instant::now() + PAUSE_AFTER_FAILURE);
        Attempt(next_attempt)
    }
}

impl Attempt<'_> {
    pub(crate) fn succeed(mut self) {
        *self.0 = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn each_failure_costs_a_pause_despite_successes() {
        let (throttle, start) = (Throttle::default(), Instant::now());
        for _ in 0..5 {
            drop(throttle.begin().await);
            throttle.begin().await.succeed();
        }
        assert_eq!(start.elapsed().as_secs(), 5);
    }
}
