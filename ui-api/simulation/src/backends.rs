//! The backends of the fake machine, with every call held back by the scheduler before and after it is
//! carried out.

use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

use async_trait::async_trait;
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use hearth_backends::containers::ObservedContainer;
use hearth_backends::layer::{Call, Layer, Observation, Pending};
use hearth_backends::{Backend, BackendError, Backends, Events, Op};
use hearth_engine::{Clock, ManualClock};
use hearth_fake::Machine;
use hearth_kinds::container::{ExitCause, LastExit};
use tokio::sync::mpsc;

use super::scheduler::{EventResult, Fault, Operation, Scheduler};

/// Replies that are kept for each read, to return a stale one.
const KEPT_REPLIES: usize = 16;

/// The latest replies by call, oldest first.
type Replies = BTreeMap<(Op, String), VecDeque<Box<dyn Any + Send>>>;

/// All backends of a machine.
pub fn scheduled(machine: &Machine, scheduler: &Scheduler, clock: &ManualClock) -> Backends {
    let (machine, scheduler) = (machine.clone(), scheduler.clone());
    let events = Arc::new(ScheduledEvents { machine: machine.clone(), scheduler: scheduler.clone() });
    let backends = Backends { events, ..Backends::of(machine.clone()) };
    backends.with_layer(ScheduledCalls {
        machine,
        scheduler,
        clock: clock.clone(),
        replies: Mutex::default(),
    })
}

struct ScheduledCalls {
    machine: Machine,
    scheduler: Scheduler,
    clock: ManualClock,
    replies: Mutex<Replies>,
}

#[async_trait]
impl Layer for ScheduledCalls {
    async fn call<'a, T: Send + 'a>(&self, call: Call, pending: Pending<'a, T>) -> Result<T, BackendError> {
        let target = self.target_of(&call);
        let fault = self.before(call.op, &target).await?;
        let reply = pending.await;
        self.after(call.op, target, &fault).await.and(reply)
    }

    async fn observe<'a, T: Observation>(
        &self,
        call: Call,
        pending: Pending<'a, T>,
    ) -> Result<T, BackendError> {
        let target = self.target_of(&call);
        let fault = self.before(call.op, &target).await?;
        let reply = pending.await.map(|observed| self.falsified(call.op, &target, observed, &fault));
        self.after(call.op, target, &fault).await.and(reply)
    }
}

impl ScheduledCalls {
    /// With names in place of the ids of containers and networks, which differ from run to run.
    fn target_of(&self, call: &Call) -> String {
        if call.op.backend() != Backend::Engine || call.op.write_name().is_none() {
            return call.target.clone();
        }
        Vec::from_iter(call.target.split(' ').map(|id| self.machine.name_of(id))).join(" ")
    }

    /// Waits until the call is released.
    async fn before(&self, op: Op, target: &str) -> Result<Fault, BackendError> {
        let fault = self.scheduler.wait(Operation::Call(op, target.to_owned())).await;
        match &fault {
            Fault::Error(error) => return Err(error.clone()),
            Fault::Timeout(time) => {
                self.clock.sleep(*time).await;
                return Err(BackendError::Unavailable("the call timed out".into()));
            }
            Fault::Slow(time) => self.clock.sleep(*time).await,
            _ => {}
        }
        Ok(fault)
    }

    /// Waits until the reply is released.
    async fn after(&self, op: Op, target: String, fault: &Fault) -> Result<(), BackendError> {
        self.scheduler.wait(Operation::Reply(op, target)).await;
        match fault {
            Fault::ReplyLost => Err(BackendError::Unavailable("the reply was lost".into())),
            _ => Ok(()),
        }
    }

    fn falsified<T: Observation>(&self, op: Op, target: &str, observed: T, fault: &Fault) -> T {
        let mut replies = self.replies.lock().unwrap_or_else(PoisonError::into_inner);
        let replies = replies.entry((op, target.to_owned())).or_default();
        replies.push_back(Box::new(observed.clone()));
        if replies.len() > KEPT_REPLIES {
            replies.pop_front();
        }
        let falsified = match fault {
            Fault::Stale(reads) => {
                let at = replies.len().saturating_sub(reads + 1);
                replies.get(at).and_then(|reply| reply.downcast_ref::<T>()).cloned()
            }
            Fault::Empty => T::empty(),
            Fault::Partial => observed.partial(),
            _ => None,
        };
        falsified.unwrap_or(observed)
    }
}

struct ScheduledEvents {
    machine: Machine,
    scheduler: Scheduler,
}

/// Forwards events of the machine to one subscriber, in the order in which the scheduler releases them.
struct Listener {
    id: u64,
    scheduler: Scheduler,
    machine: Option<BoxStream<'static, EventResult>>,
    sender: mpsc::UnboundedSender<EventResult>,
    released: mpsc::UnboundedReceiver<EventResult>,
}

#[async_trait]
impl Events for ScheduledEvents {
    fn subscribe(&self) -> BoxStream<'static, EventResult> {
        let (sender, released) = mpsc::unbounded_channel();
        let (id, scheduler) = (self.scheduler.new_listener(), self.scheduler.clone());
        let machine = Some(self.machine.subscribe());
        stream::unfold(Listener { id, scheduler, machine, sender, released }, next).boxed()
    }

    async fn exit_cause(&self, container: &ObservedContainer) -> Result<ExitCause, BackendError> {
        self.machine.exit_cause(container).await
    }

    async fn last_exit(&self, container: &ObservedContainer) -> Result<Option<LastExit>, BackendError> {
        self.machine.last_exit(container).await
    }
}

async fn next(mut listener: Listener) -> Option<(EventResult, Listener)> {
    loop {
        let Some(machine) = &mut listener.machine else {
            return listener.released.recv().await.map(|event| (event, listener));
        };
        tokio::select! { biased;
            event = listener.released.recv() => return event.map(|event| (event, listener)),
            event = machine.next() => match event {
                Some(event) => listener.scheduler.send(listener.id, listener.sender.clone(), event),
                None => listener.machine = None,
            },
        }
    }
}
