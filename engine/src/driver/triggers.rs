//! Watches the store and the backend, and enqueues the objects that a change affects. An unnecessary reconcile is
//! harmless, and the next resync catches a missed change.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::BoxStream;
use hearth_meta::Reason;
use hearth_meta::labels::SYSTEM;
use tokio_util::sync::CancellationToken;

use super::{ControllerRunner, lock};
use crate::controller::{Trigger, Watch, Watches, owner_uid};
use crate::object::{Key, Object};
use crate::panics::{catch_panic, panic_message};
use crate::store::{Change, Query};

/// Delay before subscribing to a backend again, and how long the new subscription must last before a resync.
const RESUBSCRIBE_DELAY: Duration = Duration::from_secs(1);

impl ControllerRunner {
    /// Watches the controller's own objects, the objects that they own and the objects that they refer to.
    pub(super) async fn watch_store(self: Arc<Self>, stop: CancellationToken) {
        let watches = self.controller.watches();
        while !self.store.is_closed() {
            // Subscribe before listing, so that no change in between is missed.
            if let Ok(mut watch) = self.store.watch(Query::of_kind(Query::EVERY_KIND), None) {
                self.enqueue_all();
                self.processed_version.set(watch.resource_version());
                loop {
                    let change = tokio::select! { biased;
                        () = stop.cancelled() => return,
                        change = watch.next_change() => change,
                    };
                    // The watch lagged and was closed: start over.
                    let Some(change) = change else { break };
                    self.on_change(&change, &watches);
                    self.processed_version.set(change.resource_version);
                }
            }
        }
    }

    fn on_change(&self, change: &Change, watches: &Watches) {
        let Some(object) = change.new.as_ref().or(change.last.as_ref()) else { return };
        // The main machine's view receives the changes of all machines. A change that moves an object out of the view
        // still counts.
        let is_in_view = |object: &Arc<Object>| self.store.is_in_view(object);
        let owner = || self.store.by_uid(owner_uid(&object.metadata));
        if !change.old.iter().chain([object]).any(is_in_view) && !owner().iter().any(is_in_view) {
            return;
        }
        let is_own_change = object.kind == self.kind.kind && is_desired_change(change);
        if self.is_set && (is_own_change || watches.related.iter().any(|watch| watch.kind == object.kind)) {
            lock(&self.debounce).record_change(owner_uid(&object.metadata), self.clock.elapsed());
        }
        if is_own_change {
            self.enqueue_object(change.old.as_deref(), object);
        }
        let retry_now = !is_unavailable(object);
        if watches.owned.contains(&object.kind.as_str()) {
            // Former owners have to notice the change, too.
            let before = change.old.iter().flat_map(|old| old.owners());
            for owner in object.owners().chain(before).filter_map(|uid| self.store.by_uid(uid)) {
                self.enqueue(owner.key(), retry_now);
            }
        }
        if annotations_changed(change) {
            // Pauses are annotations, and apply to dependents and to everything in a namespace.
            for owned in self.store.dependents(object.uid()) {
                self.enqueue(owned.key(), true);
            }
            if object.kind == "Namespace" {
                self.enqueue_namespace(object.name());
            }
        }
        for watch in &watches.related {
            if watch.kind == object.kind {
                // Objects that referred to the old version are reconciled too.
                let versions = || [Some(object), change.old.as_ref()].into_iter().flatten();
                let keys = || -> Vec<Key> {
                    if is_irrelevant(change, watch) {
                        return Vec::new();
                    }
                    versions().flat_map(|version| (watch.keys)(version, &self.store)).collect()
                };
                // After a panic the affected keys are unknown, so all are reconciled.
                match catch_unwind(AssertUnwindSafe(keys)) {
                    Ok(keys) => keys.into_iter().for_each(|key| self.enqueue(key, retry_now)),
                    Err(panic) => {
                        let message = panic_message(&*panic);
                        tracing::error!(controller = self.name, message, "watch panicked");
                        self.counters.failed(&message);
                        self.enqueue_all();
                    }
                }
            }
        }
    }

    /// Reconciles everything in a namespace, or everything if it is the one with the global settings.
    fn enqueue_namespace(&self, name: &str) {
        let is_global = name == SYSTEM;
        for object in self.store.list(&Query::of_kind(self.kind.kind)).items {
            if is_global || object.metadata.namespace.as_deref() == Some(name) {
                self.enqueue(object.key(), true);
            }
        }
        if is_global {
            // The change may be a decision about orphans.
            self.list_requested.notify_one();
        }
    }

    /// An object whose desired state changed has priority. If the kind is reconciled as a set, changes are collected
    /// first, unless the controller calls this one urgent.
    fn enqueue_object(&self, old: Option<&Object>, object: &Object) {
        if !self.is_set {
            self.queue.add_urgent(object.key());
        } else if old.is_some_and(|old| (self.is_urgent)(old, object)) {
            self.queue.add_urgent(self.set_key());
        } else {
            self.enqueue_set();
        }
    }

    /// Reconciles a key. If the trigger shows that a backend may work again, the observation is retried at
    /// once.
    fn enqueue(&self, key: Key, retry_now: bool) {
        if key.kind != self.kind.kind || self.store.is_elsewhere(&key) {
            return;
        }
        let key = if self.is_set { self.set_key() } else { key };
        if retry_now {
            lock(&self.retries).observation_succeeded(&key);
        }
        if self.is_set {
            self.enqueue_set();
        } else {
            self.queue.add(key);
        }
    }

    fn enqueue_set(&self) {
        let delay = lock(&self.debounce).delay(self.clock.elapsed());
        self.queue.add_after(self.set_key(), delay);
    }

    /// Follows the events of the backend, and subscribes again when they end.
    pub(super) async fn watch_backend(self: Arc<Self>, stop: CancellationToken) {
        let mut is_resubscribed = false;
        let mut was_connected = true;
        while let Some(events) = self.controller.backend_events() {
            let connected = tokio::select! { biased;
                () = stop.cancelled() => return,
                connected = catch_panic(self.follow_events(events, is_resubscribed)) => connected,
            };
            let is_connected = connected.unwrap_or_else(|message| {
                tracing::error!(controller = self.name, message, "event stream of a backend panicked");
                self.counters.failed(&message);
                false
            });
            if std::mem::replace(&mut was_connected, is_connected) && !is_connected {
                // The backend became unavailable: update every status now, not at the next resync.
                self.enqueue_all();
            }
            is_resubscribed = true;
            tokio::select! { biased;
                () = stop.cancelled() => return,
                () = self.clock.sleep(RESUBSCRIBE_DELAY) => {}
            }
        }
    }

    /// Enqueues keys until the event stream ends. Returns whether it delivered any event, which a reachable
    /// backend does at once. Events between two subscriptions are lost, so a new one is followed by a resync
    /// once it is stable.
    async fn follow_events(&self, mut events: BoxStream<'static, Trigger>, is_resubscribed: bool) -> bool {
        let stable = self.clock.sleep(RESUBSCRIBE_DELAY);
        tokio::pin!(stable);
        let mut has_gap = is_resubscribed;
        let mut is_connected = false;
        loop {
            let event = tokio::select! { biased;
                event = events.next() => {
                    is_connected |= event.is_some();
                    event
                }
                () = &mut stable, if has_gap => {
                    has_gap = false;
                    Some(Trigger::All)
                }
            };
            match event {
                Some(Trigger::All) => self.enqueue_all(),
                Some(Trigger::Uid(uid)) => {
                    if let Some(object) = self.store.by_uid(&uid) {
                        self.enqueue(object.key(), true);
                    }
                }
                Some(Trigger::Key(key)) => self.enqueue(key, true),
                None => return is_connected,
            }
        }
    }
}

/// Whether the object only reports that its own backend is unavailable. Such a change does not retry others
/// early, or unavailable objects would keep triggering each other.
fn is_unavailable(object: &Object) -> bool {
    object.common().reason == Some(Reason::BackendUnavailable)
}

/// Whether an object changed only in fields that the watch does not care about.
fn is_irrelevant(change: &Change, watch: &Watch) -> bool {
    match (&change.old, &change.new) {
        (Some(old), Some(new)) => {
            old.is_terminating() == new.is_terminating() && !(watch.is_relevant)(old, new)
        }
        _ => false,
    }
}

fn annotations_changed(change: &Change) -> bool {
    match (&change.old, &change.new) {
        (Some(old), Some(new)) => old.metadata.annotations != new.metadata.annotations,
        _ => false,
    }
}

/// Whether more than the status of an object changed.
fn is_desired_change(change: &Change) -> bool {
    let (Some(old), Some(new)) = (&change.old, &change.new) else { return true };
    let same_meta = old.metadata.generation == new.metadata.generation
        && old.metadata.annotations == new.metadata.annotations
        && old.metadata.labels == new.metadata.labels
        && old.metadata.owner_references == new.metadata.owner_references
        && old.metadata.finalizers == new.metadata.finalizers
        && old.metadata.deletion_timestamp == new.metadata.deletion_timestamp;
    !same_meta
}
