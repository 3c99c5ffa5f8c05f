//! One step: releases the next pending operation, or advances the clock.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_engine::{Clock, Store};
use hearth_fake::{Machine, Op};
use hearth_meta::node::MAIN;
use tokio::runtime::Runtime;

use super::machines::JoinedMachine;
use super::random::Random;
use super::scheduler::{EventKind, Fault, Operation};
use super::snapshot::with_node;
use super::{ErrorKind, Simulation, SimulationError};

/// Each seed gives every kind of operation one of these, so that some kinds are delayed much longer than
/// others.
const WEIGHTS: [u64; 4] = [1, 8, 64, 64];
/// Longest duration of one operation in virtual time.
const MAX_OPERATION_MS: usize = 4;
/// More operations without a pause mean an endless loop.
const MAX_OPERATIONS_WITHOUT_PAUSE: u64 = 400_000;
const PAUSE: Duration = Duration::from_secs(1);

/// The state after an operation, for checkers and recorders.
pub struct Observation<'a> {
    pub store: &'a Store,
    /// The first one, except after [`Observation::on`].
    pub machine: &'a Machine,
    /// The name of the machine that the operation concerns.
    pub node: &'a str,
    main: &'a Machine,
    pub(crate) joined: &'a BTreeMap<String, JoinedMachine>,
    /// Since the simulation began.
    pub now: Duration,
    pub operation: &'a Operation,
    /// The fault that was injected into the operation.
    pub fault: &'a Fault,
    /// Number of the operation.
    pub count: u64,
    runtime: &'a Runtime,
}

impl Observation<'_> {
    /// The same with the machine of this name.
    #[must_use]
    pub fn on(&self, node: &str) -> Self {
        Self { machine: self.joined.get(node).map_or(self.main, |joined| &joined.machine), ..*self }
    }

    /// Runs a future that needs no pending operation.
    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.runtime.block_on(future)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum OperationKind {
    Call(Op),
    Commit,
    Event(u64),
    Message,
}

impl Simulation {
    /// Runs all tasks that can continue, then releases one operation, or advances the clock if none is
    /// pending.
    pub fn step(&mut self) -> Result<(), SimulationError> {
        let process = self.process.take();
        self.run_until_idle(process.as_ref().map(|process| &process.runtime));
        let stepped = self.release_next(process.as_ref().map(|process| (&process.runtime, &process.store)));
        self.process = process;
        stepped
    }

    /// A step, and then the restart that [`Simulation::restart_at`] requested, if it is due.
    pub fn step_or_restart(&mut self) -> Result<(), SimulationError> {
        self.step()?;
        if self.restart_at.is_some_and(|at| self.durable_changes() >= at) {
            self.restart_at = None;
            self.crash();
            self.check_invariants();
            self.start()?;
        }
        Ok(())
    }

    /// Runs all tasks that can continue, without releasing an operation.
    pub fn run_ready_tasks(&self) {
        self.run_until_idle(self.process.as_ref().map(|process| &process.runtime));
    }

    /// Returns when no task can continue until an operation is released or the clock advances. A released request goes
    /// from the server to the agent, and a released response back.
    pub(super) fn run_until_idle(&self, server: Option<&Runtime>) {
        let agent = self.agent.runtime.as_ref();
        for runtime in [server, agent, server.filter(|_| agent.is_some())].into_iter().flatten() {
            runtime.block_on(self.scheduler.idle.reached());
        }
        // Of many processes, only those run of which a task was woken.
        let joined = || self.joined.values().filter_map(|joined| joined.agent.runtime.as_ref());
        while !self.joined.is_empty()
            && let Some(woken) =
                joined().chain(agent).chain(server).find(|it| it.metrics().global_queue_depth() > 0)
        {
            woken.block_on(self.scheduler.idle.reached());
        }
    }

    pub fn has_pending_operations(&self) -> bool {
        !self.scheduler.is_empty()
    }

    pub(super) fn release_next(&mut self, server: Option<(&Runtime, &Store)>) -> Result<(), SimulationError> {
        self.run_due_timers();
        let Some((id, operation)) = self.choose() else {
            let timer = self.timers.first().map(|(at, _)| at.saturating_sub(self.clock.elapsed()));
            let next = self.clock.next_due().into_iter().chain(timer).min();
            let time = next.expect("controllers list external resources every minute");
            self.advance(time);
            // The heartbeats of several machines leave only short pauses.
            if time >= PAUSE || !self.joined.is_empty() {
                self.trace.since_idle = 0;
            }
            return Ok(());
        };
        let fault = self.fault_for(id, &operation);
        let node = self.scheduler.node_of(id);
        let node = node.as_deref().unwrap_or(MAIN);
        self.record(&operation, &fault, node)?;
        self.scheduler.release(id, fault.clone());
        if let Fault::Delayed(time) = fault {
            self.deliver_after(time, id);
        }
        let duration = self.choose_duration();
        self.run_until_idle(server.map(|(runtime, _)| runtime));
        let mut checked = Ok(());
        if let Some((runtime, store)) = server {
            self.trace.retries += u64::from(self.is_retry_of_absent_machine(store, &operation));
            let (operation, fault, main, joined) = (&operation, &fault, &self.machine, &self.joined);
            let (machine, now, count) = (&self.machine, self.clock.elapsed(), self.trace.operations);
            let mut observation =
                Observation { store, machine, node, main, joined, now, operation, fault, count, runtime };
            if let Some(recorder) = &mut self.recorder {
                recorder(&mut observation);
            }
            if let Some(checker) = &mut self.checker {
                checked = checker(&mut observation);
            }
        }
        self.advance(duration);
        checked.map_err(|violation| self.error(ErrorKind::InvariantViolated, violation))
    }

    /// Machines work at the same time, whereas their operations are released one after another.
    fn choose_duration(&mut self) -> Duration {
        let micros = self.random.below(MAX_OPERATION_MS + 1) * 1000 / (1 + self.joined.len());
        if self.is_in_order { Duration::ZERO } else { Duration::from_micros(micros as u64) }
    }

    fn fault_for(&mut self, id: u64, operation: &Operation) -> Fault {
        match operation {
            Operation::Commit if self.is_store_full => return Fault::DiskFull,
            Operation::Event(..) if self.scheduler.was_delayed(id) => return Fault::None,
            Operation::Event(_, event) => {
                if let Some(time) = EventKind::of(event).and_then(|kind| self.event_delays.get(&kind)) {
                    return Fault::Delayed(*time);
                }
            }
            _ => {}
        }
        (self.faults)(operation)
    }

    fn deliver_after(&mut self, time: Duration, id: u64) {
        let scheduler = self.scheduler.clone();
        self.after(time, move |simulation| {
            // After a restart the listener no longer exists.
            if simulation.scheduler.is_same(&scheduler) {
                scheduler.requeue(id);
            }
        });
    }

    /// Chooses the next operation. Uneven weights produce orders that even chances would hardly ever reach.
    fn choose(&mut self) -> Option<(u64, Operation)> {
        let (seed, weights) = (self.seed, &mut self.weights);
        let weigh = |operation: &Operation| {
            let kind = match operation {
                Operation::Call(op, _) | Operation::Reply(op, _) => OperationKind::Call(*op),
                Operation::Commit | Operation::Committed(_) => OperationKind::Commit,
                Operation::Request(_) | Operation::Response(_) => OperationKind::Message,
                Operation::Event(listener, _) | Operation::StreamEnd(listener) => {
                    OperationKind::Event(*listener)
                }
            };
            *weights.entry(kind).or_insert_with_key(|kind| {
                let mixed = format!("{kind:?}")
                    .bytes()
                    .fold(seed, |mixed, byte| Random::new(mixed ^ u64::from(byte)).next());
                WEIGHTS[(mixed % WEIGHTS.len() as u64) as usize]
            })
        };
        let random = if self.is_in_order { 0 } else { self.random.next() };
        if self.has_even_weights {
            self.scheduler.choose(random, |_| 1)
        } else {
            self.scheduler.choose(random, weigh)
        }
    }

    fn record(&mut self, operation: &Operation, fault: &Fault, node: &str) -> Result<(), SimulationError> {
        let trace = &mut self.trace;
        trace.operations += 1;
        trace.since_idle += 1;
        trace.commits += u64::from(matches!(operation, Operation::Committed(_)));
        trace.writes += u64::from(is_write(operation));
        let ms = self.clock.elapsed().as_millis();
        let suffix = if *fault == Fault::None { String::new() } else { format!(" -> {fault:?}") };
        trace.push(with_node(node, format!("{ms:>9} {operation}{suffix}")));
        if trace.since_idle < MAX_OPERATIONS_WITHOUT_PAUSE {
            return Ok(());
        }
        Err(self.error(ErrorKind::NotSettled, "the controllers work without a pause"))
    }
}

/// Whether this call changes the machine.
pub fn is_write(operation: &Operation) -> bool {
    matches!(operation, Operation::Call(op, _) if op.write_name().is_some())
}

#[cfg(test)]
impl Simulation {
    /// The observation of an idle simulation after the given operation.
    pub(super) fn observation<'a>(
        &'a self,
        operation: &'a Operation,
        fault: &'a Fault,
        count: u64,
        now: Duration,
    ) -> Observation<'a> {
        let process = self.process();
        let (store, machine, runtime) = (&process.store, &self.machine, &process.runtime);
        Observation {
            store,
            machine,
            node: MAIN,
            main: machine,
            joined: &self.joined,
            now,
            operation,
            fault,
            count,
            runtime,
        }
    }
}
