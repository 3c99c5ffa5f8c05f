//! [`Events`] of Docker.
//!
//! Docker accepts a subscription slightly before it becomes active, so events in between would be lost. Therefore the
//! subscription starts in the past; duplicate events do no harm.

#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::time::Duration;

use async_trait::async_trait;
use bollard::models::{EventMessage, EventMessageTypeEnum};
use bollard::query_parameters::EventsOptionsBuilder;
use futures::stream::{self, BoxStream};
use futures::{StreamExt, TryStreamExt};
use hearth_backends::containers::ObservedContainer;
use hearth_backends::{BackendError, BackendEvent, Events};
use hearth_kinds::container::{ExitCause, LastExit};
use hearth_meta::{SignedDuration, Time, Timestamp, labels};

use crate::client::Docker;
use crate::error::Call;

/// Covers the delay before a subscription becomes active, and a clock that was set back slightly.
const LOOKBACK: Duration = Duration::from_secs(1);

/// How long a container may take to exit after the kernel has killed one of its processes.
const TIME_TO_DIE: SignedDuration = SignedDuration::from_mins(5);

/// The relevant actions. Without this filter most events would be `exec_...`, three for each health check.
const ACTIONS: &[&str] = &[
    "connect",
    "create",
    "delete",
    "destroy",
    "die",
    "disconnect",
    "health_status",
    "import",
    "load",
    "oom",
    "pause",
    "pull",
    "remove",
    "rename",
    "restart",
    "start",
    "stop",
    "tag",
    "unpause",
    "untag",
    "update",
];

#[async_trait]
impl Events for Docker {
    fn subscribe(&self) -> BoxStream<'static, Result<BackendEvent, BackendError>> {
        let docker = self.clone();
        stream::once(async move { docker.open_event_stream().await })
            .flat_map(|opened| match opened {
                Ok(events) => events,
                Err(error) => stream::iter([Err(error)]).boxed(),
            })
            .boxed()
    }

    /// Docker remembers its last 256 events until it is restarted. It records a `kill` for every signal that it sends.
    async fn exit_cause(&self, container: &ObservedContainer) -> Result<ExitCause, BackendError> {
        let state = &container.state;
        let Some(ended) = state.finished_at else { return Ok(ExitCause::Unknown) };
        // Docker may record the end of a very short run before its start.
        let start = state.started_at.map_or(ended, |started| started.min(ended));
        let start = start.saturating_sub(SignedDuration::from_secs(1)).unwrap_or(start);
        let events = self.list_events(&container.id, &["die", "kill"], start).await?;
        let has = |action: &str| events.iter().any(|event| event.action.as_deref() == Some(action));
        Ok(match (has("kill"), has("die")) {
            (true, _) => ExitCause::Stopped,
            (false, true) => ExitCause::Program,
            (false, false) => ExitCause::Unknown,
        })
    }

    async fn last_exit(&self, container: &ObservedContainer) -> Result<Option<LastExit>, BackendError> {
        let Some(ended) = container.state.finished_at else { return Ok(None) };
        let since = ended.saturating_sub(TIME_TO_DIE).unwrap_or(ended);
        Ok(find_last_exit(&self.list_events(&container.id, &["die", "oom", "start"], since).await?, ended))
    }
}

/// `oom` comes before `die`, but with cgroup v2 it may also follow it.
fn find_last_exit(events: &[EventMessage], at: Timestamp) -> Option<LastExit> {
    let is = |event: &EventMessage, action| event.action.as_deref() == Some(action);
    let run =
        events.rsplit(|event| is(event, "start")).find(|run| run.iter().any(|event| is(event, "die")))?;
    let attributes = run.iter().rfind(|event| is(event, "die"))?.actor.as_ref()?.attributes.as_ref();
    Some(LastExit {
        at: Time(at),
        exit_code: attributes.and_then(|all| all.get("exitCode")?.parse().ok()),
        out_of_memory: run.iter().any(|event| is(event, "oom")),
    })
}

/// A time in the format of Docker's event filters.
fn unix_time(at: Timestamp) -> String {
    format!("{}.{:09}", at.as_second(), at.subsec_nanosecond())
}

impl Docker {
    /// The events that Docker remembers, oldest first.
    pub(crate) async fn list_events(
        &self,
        id: &str,
        actions: &[&str],
        since: Timestamp,
    ) -> Result<Vec<EventMessage>, BackendError> {
        let filters = HashMap::from([("container", vec![id]), ("event", actions.to_vec())]);
        let options = EventsOptionsBuilder::default()
            .since(&unix_time(since))
            // Without an end, Docker would wait for further events.
            .until(&unix_time(Timestamp::now()))
            .filters(&filters)
            .build();
        self.read(self.api.events(Some(options)).try_collect()).await
    }

    async fn open_event_stream(
        &self,
    ) -> Result<BoxStream<'static, Result<BackendEvent, BackendError>>, BackendError> {
        let types = ["container", "network", "image"];
        let filters = HashMap::from([("type", types.to_vec()), ("event", ACTIONS.to_vec())]);
        let start = Timestamp::now().saturating_sub(LOOKBACK).unwrap_or(Timestamp::UNIX_EPOCH);
        let options = EventsOptionsBuilder::default().since(&unix_time(start)).filters(&filters).build();
        let (first, rest) = self.open(|api| Box::pin(api.events(Some(options)))).await?;
        let events = stream::iter(first).chain(rest).filter_map(|message| {
            std::future::ready(match message {
                Ok(message) => event_from(message).map(Ok),
                Err(error) => Some(Err(Call::Read.backend_error(error))),
            })
        });
        // After an error the stream is not reliable, so it ends.
        let events = events.scan(false, |ended, item| {
            let has_ended = std::mem::replace(ended, item.is_err());
            std::future::ready((!has_ended).then_some(item))
        });
        Ok(stream::iter([Ok(BackendEvent::Subscribed)]).chain(events).boxed())
    }
}

fn event_from(message: EventMessage) -> Option<BackendEvent> {
    let action = message.action?;
    let actor = message.actor.unwrap_or_default();
    let mut attributes = actor.attributes.unwrap_or_default();
    let mut take = |attribute: &str| attributes.remove(attribute);
    match message.typ? {
        EventMessageTypeEnum::CONTAINER => {
            Some(BackendEvent::Container { name: take("name")?, uid: take(labels::UID), action })
        }
        EventMessageTypeEnum::NETWORK => {
            Some(BackendEvent::Network { name: take("name")?, container: take("container"), action })
        }
        EventMessageTypeEnum::IMAGE => Some(BackendEvent::Image { reference: actor.id?, action }),
        _ => None,
    }
}
