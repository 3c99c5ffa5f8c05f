//! Faults that tests and the simulation can set.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use hearth_backends::{Backend, BackendError, Op};

use crate::machine::Machine;
use crate::rewrites::Rewrites;
use crate::state::State;

/// How long calls take on the machine's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Latency {
    /// Calls that only read.
    pub read: Duration,
    /// Calls that change something, but for the two below.
    pub write: Duration,
    pub start: Duration,
    /// Each of the steps of a pull.
    pub pull_step: Duration,
}

impl Latency {
    /// All calls return at once.
    pub const NONE: Self = Self {
        read: Duration::ZERO,
        write: Duration::ZERO,
        start: Duration::ZERO,
        pull_step: Duration::ZERO,
    };

    fn of(&self, op: Op) -> Duration {
        match op {
            Op::StartContainer => self.start,
            Op::PullImage | Op::Subscribe => Duration::ZERO,
            _ if op.write_name().is_some() => self.write,
            _ => self.read,
        }
    }
}

impl Default for Latency {
    /// Slightly faster than a real Docker.
    fn default() -> Self {
        Self {
            read: Duration::from_millis(2),
            write: Duration::from_millis(15),
            start: Duration::from_millis(150),
            pull_step: Duration::from_millis(100),
        }
    }
}

/// All faults that are currently set.
#[derive(Clone, Default)]
pub(crate) struct Faults {
    next: BTreeMap<Op, VecDeque<PlannedResult>>,
    hung: BTreeSet<Op>,
    unreachable: BTreeSet<Backend>,
    pub(crate) latency: Latency,
    /// The number of calls that were made to hang.
    pub(crate) hung_calls: usize,
    pub(crate) drops_events: bool,
    pub(crate) rewrites: Rewrites,
    pub(crate) returns_empty: bool,
    /// The state that is returned instead of the current one.
    pub(crate) stale_state: Option<Box<State>>,
}

#[derive(Clone)]
enum PlannedResult {
    Normal,
    /// The call has no effect and returns this error.
    Error(BackendError),
    /// The call takes effect, but its response may get lost.
    Executed(Delivery),
    /// The call has no effect and never returns.
    NeverExecuted,
}

/// What happens to the response of an executed call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Delivered,
    Lost,
    Never,
}

/// How long a call has to wait.
pub(crate) enum Delay {
    Blocked,
    For(Duration),
}

impl Faults {
    pub(crate) fn delay_of(&self, op: Op) -> Delay {
        if self.hung.contains(&op) { Delay::Blocked } else { Delay::For(self.latency.of(op)) }
    }

    pub(crate) fn is_unreachable(&self, backend: Backend) -> bool {
        self.unreachable.contains(&backend)
    }

    /// Takes the planned result of this call; `None` if it has no effect and never returns.
    pub(crate) fn take_result(&mut self, op: Op) -> Result<Option<Delivery>, BackendError> {
        if self.is_unreachable(op.backend()) {
            return Err(BackendError::Unavailable("no response: connection refused".into()));
        }
        match self.next.get_mut(&op).and_then(VecDeque::pop_front) {
            Some(PlannedResult::Error(error)) => Err(error),
            Some(PlannedResult::Executed(delivery)) => Ok(Some(delivery)),
            Some(PlannedResult::NeverExecuted) => Ok(None),
            Some(PlannedResult::Normal) | None => Ok(Some(Delivery::Delivered)),
        }
    }
}

impl Machine {
    /// Makes the next call of `op` fail without any effect. Several errors are returned one after the other.
    pub fn fail_next(&self, op: Op, error: BackendError) {
        self.with_faults(|faults| faults.next.entry(op).or_default().push_back(PlannedResult::Error(error)));
    }

    /// The next call of `op` takes effect, but returns [`BackendError::Unavailable`].
    pub fn lose_next_response(&self, op: Op) {
        let lost = PlannedResult::Executed(Delivery::Lost);
        self.with_faults(|faults| faults.next.entry(op).or_default().push_back(lost));
    }

    /// After `skipped` more calls of `op`, one has no effect and never returns. A test can then kill the server as if it
    /// had died just before the call.
    pub fn hang_before(&self, op: Op, skipped: usize) {
        self.stop_at(op, skipped, PlannedResult::NeverExecuted);
    }

    /// After `skipped` more calls of `op`, one takes effect and never returns. A test can then kill the server as if it had
    /// died just after the call.
    pub fn hang_after(&self, op: Op, skipped: usize) {
        self.stop_at(op, skipped, PlannedResult::Executed(Delivery::Never));
    }

    fn stop_at(&self, op: Op, skipped: usize, planned_result: PlannedResult) {
        self.with_faults(|faults| {
            let next = faults.next.entry(op).or_default();
            next.extend(std::iter::repeat_with(|| PlannedResult::Normal).take(skipped));
            next.push_back(planned_result);
        });
    }

    /// The number of calls that hang because of [`Machine::hang_before`] and [`Machine::hang_after`].
    pub fn hung_calls(&self) -> usize {
        self.with_faults(|faults| faults.hung_calls)
    }

    /// Removes all planned results of later calls.
    pub fn clear_planned_faults(&self) {
        self.with_faults(|faults| faults.next.clear());
    }

    /// Makes calls of `op` wait until [`Machine::release`].
    pub fn hang(&self, op: Op) {
        self.with_faults(|faults| faults.hung.insert(op));
    }

    /// Lets waiting and later calls of `op` continue.
    pub fn release(&self, op: Op) {
        self.with_faults(|faults| faults.hung.remove(&op));
    }

    /// Makes the whole machine unreachable and ends its event streams. Containers keep running.
    pub fn set_unreachable(&self, enabled: bool) {
        for backend in [Backend::Engine, Backend::Proxy, Backend::Disk] {
            self.set_backend_unreachable(backend, enabled);
        }
    }

    /// Makes one part of the machine unreachable.
    pub fn set_backend_unreachable(&self, backend: Backend, enabled: bool) {
        self.with_faults(|faults| {
            if enabled { faults.unreachable.insert(backend) } else { faults.unreachable.remove(&backend) }
        });
        if enabled && backend == Backend::Engine {
            self.end_event_streams();
        }
    }

    /// Makes reads of containers, networks and images return the state as of now, despite later changes.
    pub fn set_stale_reads(&self, enabled: bool) {
        let now = enabled.then(|| Box::new(self.snapshot()));
        self.with_faults(|faults| faults.stale_state = now);
    }

    /// Makes reads of containers, networks and images return nothing, like an engine that has not loaded its state yet.
    pub fn set_empty_reads(&self, enabled: bool) {
        self.with_faults(|faults| faults.returns_empty = enabled);
    }

    /// Drops events. Events that were dropped are never delivered.
    pub fn set_events_dropped(&self, enabled: bool) {
        self.with_faults(|faults| faults.drops_events = enabled);
    }

    pub fn set_latency(&self, latency: Latency) {
        self.with_faults(|faults| faults.latency = latency);
    }
}
