//! Holds back every operation that leaves the process until the simulation releases it.
//!
//! A backend call waits twice: before it is carried out, and before its reply is returned. So does a commit.
//! An event waits once for each listener. The order of all of them is therefore decided by the simulation
//! alone.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::{BackendError, BackendEvent};
use hearth_engine::WriteError;
use hearth_engine::store::{Commit, CommitHook};
use hearth_fake::Op;
use hearth_meta::Text;
use hearth_meta::node::MAIN;
use tokio::runtime::{self, Handle};
use tokio::sync::{Notify, mpsc, oneshot};

/// An item of a backend's event stream.
pub type EventResult = Result<BackendEvent, BackendError>;

/// Something that waits to be released.
#[derive(Clone, Debug)]
pub enum Operation {
    /// A backend call that is not carried out yet, with its target.
    Call(Op, String),
    /// The same call, carried out but not returned yet.
    Reply(Op, String),
    /// A commit that is not written yet.
    Commit,
    /// A commit that is written but not acknowledged yet, with a description of its changes.
    Committed(String),
    /// An event for a listener.
    Event(u64, BackendEvent),
    /// The end of a listener's event stream.
    StreamEnd(u64),
    /// A request to the agent, with its path. Any fault loses it.
    Request(String),
    /// The agent's response to it. Any fault loses it.
    Response(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EventKind {
    Container,
    Network,
    Image,
}

impl EventKind {
    pub const ALL: [Self; 3] = [Self::Container, Self::Network, Self::Image];

    pub fn of(event: &BackendEvent) -> Option<Self> {
        match event {
            BackendEvent::Subscribed => None,
            BackendEvent::Container { .. } => Some(Self::Container),
            BackendEvent::Network { .. } => Some(Self::Network),
            BackendEvent::Image { .. } => Some(Self::Image),
        }
    }
}

/// How an operation fails.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// It does not fail.
    None,
    /// The call is not carried out and returns this error.
    Error(BackendError),
    /// The call is carried out, but its reply is lost. A commit fails; an event is lost.
    ReplyLost,
    /// The call is not carried out and returns an error after this time.
    Timeout(Duration),
    /// The call is carried out after this time.
    Slow(Duration),
    /// The reply is that of so many reads ago.
    Stale(usize),
    /// The reply says that nothing exists.
    Empty,
    /// The reply lacks every second item.
    Partial,
    /// A commit fails because the disk is full.
    DiskFull,
    /// An event arrives after this time, behind later ones.
    Delayed(Duration),
    /// An event arrives twice.
    Duplicated,
}

enum Waiter {
    Call(oneshot::Sender<Fault>),
    Event(mpsc::UnboundedSender<EventResult>, EventResult),
}

/// All pending operations. Clones share them.
#[derive(Clone, Default)]
pub struct Scheduler {
    pending: Arc<Mutex<Pending>>,
    pub(crate) idle: Arc<IdleDetector>,
    /// Put before each change of a commit, to tell the agent's store from the server's.
    store_name: &'static str,
    /// The joined machine whose operations this clone adds.
    node: Option<Arc<str>>,
    /// Backend calls that this clone lets through immediately.
    unscheduled: &'static [Op],
    has_unscheduled_reads: bool,
}

#[derive(Default)]
struct Pending {
    next_id: u64,
    operations: BTreeMap<u64, (Operation, Waiter)>,
    /// Delayed events that are not due yet.
    held: BTreeMap<u64, (Operation, Waiter)>,
    /// Delayed events that are due and not released yet.
    delayed: BTreeSet<u64>,
    listeners: u64,
    /// The machine of each operation, unless that is the first one.
    nodes: BTreeMap<u64, Arc<str>>,
}

/// Detects that no task can continue: the runtime parks its thread and the store is not using its file.
#[derive(Default)]
pub(crate) struct IdleDetector {
    /// Whether `reached` waits.
    armed: AtomicBool,
    /// The number of store operations in progress.
    busy: AtomicUsize,
    parked: Notify,
    /// Reads of a store's file that wait for their turn, each with the runtime of its process.
    readers: Mutex<Vec<(runtime::Id, oneshot::Sender<()>)>>,
}

impl IdleDetector {
    /// The runtime calls this before it parks its thread.
    pub(crate) fn on_park(&self) {
        if self.busy.load(Ordering::SeqCst) == 0
            && !self.release_reader()
            && self.armed.swap(false, Ordering::SeqCst)
        {
            self.parked.notify_one();
        }
    }

    /// Waits until no other task can run. A read awaits a thread, so the machine's load would decide who continues first.
    async fn wait_until_alone(&self) {
        let (sender, released) = oneshot::channel();
        self.readers.lock().unwrap_or_else(PoisonError::into_inner).push((Handle::current().id(), sender));
        let _ = released.await;
    }

    /// Lets the oldest read of the current runtime start, and returns whether there was one.
    fn release_reader(&self) -> bool {
        let mut readers = self.readers.lock().unwrap_or_else(PoisonError::into_inner);
        readers.retain(|(_, sender)| !sender.is_closed());
        let oldest = readers.iter().position(|(runtime, _)| *runtime == Handle::current().id());
        oldest.is_some_and(|index| readers.remove(index).1.send(()).is_ok())
    }

    /// Returns when no task can continue.
    pub(crate) async fn reached(&self) {
        self.armed.store(true, Ordering::SeqCst);
        self.parked.notified().await;
    }
}

impl Scheduler {
    pub(crate) fn for_agent(&self) -> Self {
        Self { store_name: "agent ", ..self.clone() }
    }

    pub(crate) fn on_node(&self, node: &str) -> Self {
        Self { node: (node != MAIN).then(|| node.into()), ..self.clone() }
    }

    pub(crate) fn except(&self, unscheduled: &'static [Op], has_unscheduled_reads: bool) -> Self {
        Self { unscheduled, has_unscheduled_reads, ..self.clone() }
    }

    fn is_unscheduled(&self, op: Op) -> bool {
        self.unscheduled.contains(&op) || self.has_unscheduled_reads && op.write_name().is_none()
    }

    /// The joined machine of a pending operation.
    pub(crate) fn node_of(&self, id: u64) -> Option<Arc<str>> {
        self.lock().nodes.get(&id).cloned()
    }

    fn lock(&self) -> MutexGuard<'_, Pending> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until the operation is released.
    pub(crate) async fn wait(&self, operation: Operation) -> Fault {
        if matches!(&operation, Operation::Call(op, _) | Operation::Reply(op, _) if self.is_unscheduled(*op))
        {
            return Fault::None;
        }
        let (sender, released) = oneshot::channel();
        self.lock().add(operation, Waiter::Call(sender), self.node.clone());
        match released.await {
            Ok(fault) => fault,
            // The server was killed.
            Err(_) => std::future::pending().await,
        }
    }

    /// The id of a new event listener.
    pub(crate) fn new_listener(&self) -> u64 {
        let mut pending = self.lock();
        pending.listeners += 1;
        pending.listeners
    }

    /// Queues an event for a listener.
    pub(crate) fn send(&self, listener: u64, to: mpsc::UnboundedSender<EventResult>, event: EventResult) {
        let operation = match &event {
            Ok(event) => Operation::Event(listener, event.clone()),
            Err(_) => Operation::StreamEnd(listener),
        };
        self.lock().add(operation, Waiter::Event(to, event), self.node.clone());
    }

    pub fn is_empty(&self) -> bool {
        self.lock().active().next().is_none()
    }

    /// Chooses a pending operation by weight and a random number.
    pub fn choose(&self, random: u64, mut weigh: impl FnMut(&Operation) -> u64) -> Option<(u64, Operation)> {
        let mut pending = self.lock();
        let mut active = Vec::from_iter(pending.active());
        // The store's writer awaits a thread, so it may arrive before or after the tasks that it has woken.
        active.sort_by_key(|(_, operation)| matches!(operation, Operation::Commit | Operation::Committed(_)));
        let weights: Vec<(u64, u64)> =
            active.into_iter().map(|(id, operation)| (id, weigh(operation))).collect();
        let total: u64 = weights.iter().map(|(_, weight)| weight).sum();
        let mut left = random.checked_rem(total)?;
        let chosen = weights.into_iter().find(|(_, weight)| match left.checked_sub(*weight) {
            Some(rest) => {
                left = rest;
                false
            }
            None => true,
        });
        let (id, _) = chosen?;
        Some((id, pending.operations.get(&id)?.0.clone()))
    }

    pub(crate) fn is_same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.pending, &other.pending)
    }

    /// Makes a delayed event pending again.
    pub(crate) fn requeue(&self, id: u64) {
        let mut pending = self.lock();
        if let Some(held) = pending.held.remove(&id) {
            pending.operations.insert(id, held);
            pending.delayed.insert(id);
        }
    }

    pub(crate) fn was_delayed(&self, id: u64) -> bool {
        self.lock().delayed.contains(&id)
    }

    /// Releases an operation with a fault.
    pub fn release(&self, id: u64, fault: Fault) {
        let mut pending = self.lock();
        pending.delayed.remove(&id);
        if !matches!(fault, Fault::Delayed(_)) {
            pending.nodes.remove(&id);
        }
        let Some((operation, waiter)) = pending.operations.remove(&id) else { return };
        match waiter {
            Waiter::Call(sender) => drop(sender.send(fault)),
            waiter @ Waiter::Event(..) if matches!(fault, Fault::Delayed(_)) => {
                pending.held.insert(id, (operation, waiter));
            }
            Waiter::Event(to, event) => {
                let times = match fault {
                    Fault::None => 1,
                    Fault::Duplicated => 2,
                    _ => 0,
                };
                for _ in 0..times {
                    let _ = to.send(event.clone());
                }
            }
        }
    }
}

impl Pending {
    /// Operations that somebody still waits for.
    fn active(&mut self) -> impl Iterator<Item = (u64, &Operation)> {
        self.operations.retain(|_, (_, waiter)| match waiter {
            Waiter::Call(sender) => !sender.is_closed(),
            Waiter::Event(to, _) => !to.is_closed(),
        });
        self.operations.iter().map(|(id, (operation, _))| (*id, operation))
    }

    fn add(&mut self, operation: Operation, waiter: Waiter, node: Option<Arc<str>>) {
        self.next_id += 1;
        self.nodes.extend(node.map(|node| (self.next_id, node)));
        self.operations.insert(self.next_id, (operation, waiter));
    }
}

#[async_trait]
impl CommitHook for Scheduler {
    async fn before_commit(&self) -> Result<(), WriteError> {
        let fault = self.wait(Operation::Commit).await;
        self.idle.busy.fetch_add(1, Ordering::SeqCst);
        match fault {
            Fault::None => Ok(()),
            Fault::DiskFull => Err(WriteError::InsufficientStorage(Text::detail("the disk is full"))),
            other => Err(WriteError::Storage(format!("the simulated disk failed: {other:?}"))),
        }
    }

    async fn after_commit(&self, commit: &Commit) {
        self.idle.busy.fetch_sub(1, Ordering::SeqCst);
        self.wait(Operation::Committed(describe(commit, self.store_name))).await;
        self.idle.busy.fetch_add(1, Ordering::SeqCst);
    }

    fn batch_finished(&self) {
        self.idle.busy.fetch_sub(1, Ordering::SeqCst);
    }

    async fn before_read(&self) {
        self.idle.wait_until_alone().await;
        self.idle.busy.fetch_add(1, Ordering::SeqCst);
    }

    fn read_finished(&self) {
        self.idle.busy.fetch_sub(1, Ordering::SeqCst);
    }
}

fn describe(commit: &Commit, store_name: &str) -> String {
    let describe_change = |change: &Arc<hearth_engine::store::Change>| {
        let verb = match (&change.old, &change.new) {
            (_, None) => "deleted",
            (None, _) => "created",
            (Some(old), Some(new)) if old.metadata.generation != new.metadata.generation => "spec",
            (Some(old), Some(new)) if old.status() != new.status() => "status",
            _ => "metadata",
        };
        format!("{verb} {}", change.key)
    };
    let mut parts: Vec<String> = commit.changes.iter().map(describe_change).collect();
    for intent in &commit.intents {
        let verb = if intent.is_open() { "opens" } else { "closes" };
        parts.push(format!("{verb} intent {}", intent.uid));
    }
    if commit.events > 0 {
        parts.push(format!("{} events", commit.events));
    }
    Vec::from_iter(parts.iter().map(|part| format!("{store_name}{part}"))).join(", ")
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Call(op, object) => write!(f, "call {op:?} {object}"),
            Self::Reply(op, object) => write!(f, "reply {op:?} {object}"),
            Self::Request(path) => write!(f, "request {path}"),
            Self::Response(path) => write!(f, "response {path}"),
            Self::Commit => write!(f, "commit"),
            Self::Committed(changes) => write!(f, "committed {changes}"),
            Self::Event(listener, event) => write!(f, "event for listener {listener}: {event:?}"),
            Self::StreamEnd(listener) => write!(f, "end of event stream of listener {listener}"),
        }
    }
}
