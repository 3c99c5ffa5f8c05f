//! Records the events of an agent. A joined machine speaks only for what is on it.

use hearth_backends::BackendError;
use hearth_engine::store::{EventQuery, NewEvent};
use hearth_engine::{Key, Object, Store};
use hearth_kinds::Machine;
use hearth_meta::Timestamp;

use super::store_error;

/// An honest agent sends no more in one report.
const MAX_EVENTS: usize = 1000;

/// Starts the reporter of every event that came from the agent of this view.
fn reporter_prefix(store: &Store) -> String {
    store.joined_node().map_or_else(|| "agent/".into(), |node| format!("machine/{node}/"))
}

/// Whether the agent of this view may report on an object.
pub(super) fn is_agents_own(store: &Store, object: &Object) -> bool {
    store.is_in_view(object) && (store.joined_node().is_none() || store.is_placed(&object.kind))
}

/// Names the subject as the store knows it. An event about no object becomes one of the Machine.
pub(super) fn confine(store: &Store, event: NewEvent) -> Option<NewEvent> {
    let Some(node) = store.joined_node() else { return Some(event) };
    let object = match event.uid.as_str() {
        "" => store.get(&Key::of::<Machine>("", node))?,
        uid => store.by_uid(uid).filter(|object| is_agents_own(store, object))?,
    };
    Some(NewEvent { about: object.key().reference(), uid: object.uid().to_owned(), ..event })
}

pub(super) async fn record(store: &Store, events: Vec<NewEvent>) {
    for event in events.into_iter().take(MAX_EVENTS) {
        let Some(event) = confine(store, event) else { continue };
        super::approvals::reconcile_if_approved(store, &event).await;
        let reporter = format!("{}{}", reporter_prefix(store), event.reporter);
        store.record_event(NewEvent { reporter, ..event }).await;
    }
}

/// When the last event of this agent arrived, by the agent's clock, which has just shown `agent_time`.
pub(super) async fn find_last_time(store: &Store, agent_time: Timestamp) -> Result<Timestamp, BackendError> {
    let lead =
        store.joined_node().map(|_| agent_time.duration_since(store.clock().now())).unwrap_or_default();
    let (records, prefix) =
        (store.events(&EventQuery::default()).await.map_err(store_error)?, reporter_prefix(store));
    let forwarded = records.iter().filter(|record| record.event.reporter.starts_with(&prefix));
    Ok(forwarded.filter_map(|record| record.last_at.saturating_add(lead).ok()).max().unwrap_or_default())
}
