//! Crashes the server after every durable change that a request causes, and checks that each restart leads to
//! the same result as a run without a crash.
//!
//! The repair of a manual change is checked in the same way. Only commits and machine writes survive a crash,
//! so crashes between two of them need no tests of their own.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use futures::future::BoxFuture;
use hearth_engine::{Clock, Store, WriteError};
use hearth_fake::Machine;
use serde_json::Value;
use tokio::task::JoinHandle;

use super::settle::{FULL_QUIET_PERIOD, SHORT_QUIET_PERIOD, apply_object, delete_object, key};
use super::snapshot::{Snapshot, differences};
use super::{ErrorKind, Simulation, SimulationError};

/// Writes of a whole state, whose number depends on how many changes each of them contains.
const BATCHED: &[&str] = &["write proxy", "reset proxy", "set holds", "save files", "write lan block"];
/// Writes that are repeated until the network and the container exist. Repeating them is harmless.
const RETRIED: &[&str] = &["connect network", "disconnect network"];
const RETRIES_PER_CRASH: u64 = 6;
/// Writes that a crash must not repeat.
const UNREPEATED: &[&str] = &["create", "remove data directory", "remove container"];

type ManualChange = Rc<dyn Fn(&Machine)>;
type StoreTask = Rc<dyn Fn(Store) -> BoxFuture<'static, Result<(), WriteError>>>;

/// Requests of a user in order, or a manual change of the machine that the server has to repair.
#[derive(Clone, Default)]
pub struct Change {
    requests: Vec<Request>,
    manual: Option<ManualChange>,
    /// Writes this number of objects itself, instead of requests.
    task: Option<(usize, StoreTask)>,
}

#[derive(Clone, Debug)]
pub enum Request {
    Apply(Value),
    Delete {
        kind: String,
        /// `NAME` in the namespace `household`, `NAMESPACE/NAME`, or `/NAME` without a namespace.
        name: String,
    },
}

/// Whether the number of repetitions of a write depends on the order of operations.
pub(crate) fn is_repeatable(write: &str) -> bool {
    BATCHED.iter().chain(RETRIED).any(|prefix| write.starts_with(prefix))
}

/// How often each write was made.
pub type WriteCounts = BTreeMap<String, u64>;

/// The result of a run without crashes.
#[derive(Clone, Debug)]
pub struct Baseline {
    pub snapshot: Snapshot,
    pub writes: WriteCounts,
}

impl Change {
    pub fn of(requests: Vec<Request>) -> Self {
        Self { requests, ..Self::default() }
    }

    /// A task that writes objects, and that is safe to repeat after a crash.
    pub fn task(
        objects: usize,
        task: impl Fn(Store) -> BoxFuture<'static, Result<(), WriteError>> + 'static,
    ) -> Self {
        let task: StoreTask = Rc::new(task);
        Self { task: Some((objects, task)), ..Self::default() }
    }

    pub(crate) fn object_count(&self) -> usize {
        self.task.as_ref().map_or(self.requests.len(), |(objects, _)| *objects)
    }

    pub fn apply(object: Value) -> Self {
        Self::of(vec![Request::Apply(object)])
    }

    pub fn delete(kind: &str, name: &str) -> Self {
        Self::of(vec![Request::Delete { kind: kind.to_owned(), name: name.to_owned() }])
    }

    /// The manual change is made once, whatever crashes follow.
    pub fn repair(manual: impl Fn(&Machine) + 'static) -> Self {
        Self { manual: Some(Rc::new(manual)), ..Self::default() }
    }

    pub fn requests(&self) -> &[Request] {
        &self.requests
    }

    /// A manual change may cause no event; then only a full resync finds it.
    fn quiet_period(&self) -> Duration {
        if self.manual.is_some() { FULL_QUIET_PERIOD } else { SHORT_QUIET_PERIOD }
    }

    /// Sends the requests one after the other, without waiting for the last reply.
    pub fn start(&self, simulation: &Simulation) -> JoinHandle<Result<(), WriteError>> {
        if let Some(change) = &self.manual {
            change(&simulation.machine);
        }
        if let Some((_, task)) = &self.task {
            return simulation.spawn(task(simulation.store()));
        }
        let (store, requests) = (simulation.store(), self.requests.clone());
        simulation.spawn(async move {
            for request in requests {
                match request {
                    Request::Apply(object) => apply_object(&store, object).await?,
                    Request::Delete { kind, name } => match delete_object(&store, key(&kind, &name)).await {
                        Ok(()) | Err(WriteError::NotFound(_)) => {}
                        Err(error) => return Err(error),
                    },
                }
            }
            Ok(())
        })
    }

    /// Sends the requests and waits for all replies.
    pub fn complete(&self, simulation: &mut Simulation) -> Result<(), SimulationError> {
        if let Some(change) = &self.manual {
            change(&simulation.machine);
        }
        if let Some((_, task)) = &self.task {
            let result = simulation.run_task(task(simulation.store()))?;
            return result.map_err(|error| simulation.error(ErrorKind::Rejected, error.to_string()));
        }
        self.requests.iter().try_for_each(|request| match request {
            Request::Apply(object) => simulation.apply(object),
            Request::Delete { kind, name } => simulation.delete(kind, name),
        })
    }
}

/// The simulation as a crash left it.
pub struct CrashPoint {
    pub simulation: Simulation,
    /// Whether the user received a reply to all requests. If not, the requests have to be sent again.
    pub was_answered: bool,
    /// The last operation before the crash.
    pub after: String,
}

/// Makes the change in a fork of a stopped simulation, without crashes.
pub fn run_without_crash(base: &Simulation, change: &Change) -> Result<Baseline, SimulationError> {
    let mut simulation = base.fork(base.seed)?;
    simulation.start()?;
    simulation.settle()?;
    simulation.check_invariants();
    change.complete(&mut simulation)?;
    simulation.settle()?;
    Ok(Baseline { snapshot: simulation.snapshot(), writes: simulation.writes() })
}

/// Makes the change in a running simulation and calls `visit` with a crashed fork after every durable change.
/// Returns the number of crashes.
pub fn for_each_crash(
    simulation: &mut Simulation,
    change: &Change,
    mut visit: impl FnMut(CrashPoint) -> Result<(), SimulationError>,
) -> Result<usize, SimulationError> {
    let replies = change.start(simulation);
    let mut last = simulation.progress();
    let mut quiet_since = simulation.clock.elapsed();
    let mut count = 0;
    if change.manual.is_some() {
        // The machine has changed, but the server has not noticed it.
        count += 1;
        let after = "the manual change".into();
        visit(CrashPoint { simulation: simulation.fork(simulation.seed)?, was_answered: true, after })?;
    }
    loop {
        simulation.step()?;
        simulation.run_ready_tasks();
        let (now, time) = (simulation.progress(), simulation.clock.elapsed());
        if now != last {
            (last, quiet_since) = (now, time);
            count += 1;
            let was_answered = replies.is_finished() || change.object_count() == 0;
            let after = simulation.trace.tail(1);
            visit(CrashPoint { simulation: simulation.fork(simulation.seed)?, was_answered, after })?;
        } else if time.saturating_sub(quiet_since) > change.quiet_period()
            && !simulation.has_pending_operations()
        {
            return Ok(count);
        }
    }
}

/// Starts a stopped simulation, makes the change, and crashes a fork after every durable change that it causes.
/// Each restart must lead to the same result. Returns the number of crashes.
pub fn crash_everywhere(base: &mut Simulation, change: &Change) -> Result<usize, SimulationError> {
    let baseline = run_without_crash(base, change)?;
    base.start()?;
    base.settle()?;
    for_each_crash(base, change, |crash| crash.check_recovery(change, &baseline))
}

impl CrashPoint {
    pub fn check_recovery(self, change: &Change, baseline: &Baseline) -> Result<(), SimulationError> {
        let Self { mut simulation, was_answered, after } = self;
        let context = format!("crashed after {}", after.trim());
        simulation.trace.push(context.clone());
        simulation.check_invariants();
        simulation.start().map_err(|error| error.context(&context))?;
        if !was_answered {
            change.complete(&mut simulation).map_err(|error| error.context(&context))?;
        }
        check_snapshot(&mut simulation, &baseline.snapshot, &context)?;
        check_write_counts(&simulation, &baseline.writes, 1, &context)
    }
}

/// The settled simulation must have this state.
pub fn check_snapshot(
    simulation: &mut Simulation,
    expected: &Snapshot,
    context: &str,
) -> Result<(), SimulationError> {
    // Usually the short period is enough; only what still differs has to wait for a full resync.
    let settled = simulation.settle_for(SHORT_QUIET_PERIOD);
    if settled.is_ok() && differences(expected, &simulation.snapshot()).is_empty() {
        return Ok(());
    }
    simulation.settle().map_err(|error| error.context(context))?;
    let differences = differences(expected, &simulation.snapshot());
    if differences.is_empty() {
        return Ok(());
    }
    let message = format!("{context}:\n{}\n{}", differences.join("\n"), simulation.describe_objects());
    Err(simulation.error(ErrorKind::InvariantViolated, message))
}

/// No write may be made more often than without crashes. Each crash may repeat the write that it interrupted,
/// if repeating it is harmless.
pub fn check_write_counts(
    simulation: &Simulation,
    expected: &WriteCounts,
    crashes: u64,
    context: &str,
) -> Result<(), SimulationError> {
    for (write, count) in &simulation.writes() {
        let is_one_of = |prefixes: &[&str]| prefixes.iter().any(|prefix| write.starts_with(prefix));
        let repeated = match () {
            _ if is_one_of(UNREPEATED) => 0,
            _ if is_one_of(RETRIED) => crashes * RETRIES_PER_CRASH,
            _ => crashes,
        };
        let max = expected.get(write).copied().unwrap_or(0) + repeated;
        if !is_one_of(BATCHED) && *count > max {
            let message = format!("{write}: {count} times, expected at most {max}, {context}");
            return Err(simulation.error(ErrorKind::InvariantViolated, message));
        }
    }
    Ok(())
}
