//! The health checks that this process has started, and their results.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hearth_backends::probes::CheckResult;
use hearth_meta::Timestamp;
use tokio::time::Instant;

/// Docker cannot end a check that hangs, so no further one starts while this many are left in a container.
const MAX_PROCESSES: usize = 3;
/// Results that nobody asks for any more are dropped after this time.
const KEPT_FOR: Duration = Duration::from_secs(600);

/// The id and the start time of a container.
pub(crate) type Run = (String, Option<Timestamp>);

/// The health checks that this process has started.
#[derive(Default)]
pub(crate) struct Checks(Mutex<BTreeMap<Run, RunChecks>>);

pub(crate) struct RunChecks {
    pub(crate) newest: CheckResult,
    /// Whether a check runs that is still within its timeout.
    pub(crate) is_awaited: bool,
    pub(crate) processes: usize,
    pub(crate) asked_at: Instant,
}

impl Checks {
    /// Whether the caller has to start a check.
    pub(crate) fn begin(&self, run: &Run) -> bool {
        let (mut all, asked_at) = (self.lock(), Instant::now());
        all.retain(|_, checks| checks.processes > 0 || checks.asked_at.elapsed() < KEPT_FOR);
        let new = RunChecks { newest: CheckResult::Unknown, is_awaited: false, processes: 0, asked_at };
        let checks = all.entry(run.clone()).or_insert(new);
        checks.asked_at = asked_at;
        let may_start = !checks.is_awaited && checks.processes < MAX_PROCESSES;
        if may_start {
            (checks.is_awaited, checks.processes) = (true, checks.processes + 1);
        }
        may_start
    }

    pub(crate) fn change(&self, run: &Run, change: impl FnOnce(&mut RunChecks)) {
        self.lock().get_mut(run).map(change);
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, BTreeMap<Run, RunChecks>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
