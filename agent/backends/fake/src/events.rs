//! [`Events`] of the fake machine.

use async_trait::async_trait;
use futures::stream::{self, BoxStream, StreamExt as _};
use hearth_backends::containers::ObservedContainer;
use hearth_backends::events::{BackendEvent, Events};
use hearth_backends::{Backend, BackendError, Op};
use hearth_kinds::container::{ExitCause, LastExit};
use tokio::sync::mpsc::UnboundedReceiver;

use crate::machine::Machine;

type Item = Result<BackendEvent, BackendError>;

/// The state of a subscription.
enum Subscription {
    Pending(Machine),
    Active(Machine, UnboundedReceiver<Item>),
    Ended,
}

#[async_trait]
impl Events for Machine {
    fn subscribe(&self) -> BoxStream<'static, Item> {
        stream::unfold(Subscription::Pending(self.clone()), next).boxed()
    }

    async fn exit_cause(&self, container: &ObservedContainer) -> Result<ExitCause, BackendError> {
        self.check_reachable(Backend::Engine)?;
        let cause = self.read_state(|state| Some(state.container(&container.id)?.run.exit_cause));
        Ok(cause.unwrap_or_default())
    }

    async fn last_exit(&self, container: &ObservedContainer) -> Result<Option<LastExit>, BackendError> {
        self.check_reachable(Backend::Engine)?;
        Ok(self.read_state(|state| state.container(&container.id)?.run.last_exit.clone()))
    }
}

async fn next(subscription: Subscription) -> Option<(Item, Subscription)> {
    let (machine, mut receiver) = match subscription {
        Subscription::Pending(machine) => match subscribed(&machine).await {
            Ok(receiver) => (machine, receiver),
            Err(error) => return Some((Err(error), Subscription::Ended)),
        },
        Subscription::Active(machine, receiver) => (machine, receiver),
        Subscription::Ended => return None,
    };
    loop {
        // The subscriber also lets time pass; otherwise it would not notice that a container exits by itself.
        tokio::select! {
            biased;
            item = receiver.recv() => return match item? {
                Ok(event) => Some((Ok(event), Subscription::Active(machine, receiver))),
                Err(error) => Some((Err(error), Subscription::Ended)),
            },
            () = machine.next_change() => {}
        }
    }
}

async fn subscribed(machine: &Machine) -> Result<UnboundedReceiver<Item>, BackendError> {
    machine.begin_call(Op::Subscribe).await?;
    machine.subscribe_events()
}
