//! Sends the agent the copies and deletions that it does not have yet.
//!
//! That an object is missing never deletes its copy. The audit log must record the deletion. It is written in the same
//! transaction, so no crash loses a deletion, and a new or restored store cannot invent one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hearth_backends::BackendError;
use hearth_engine::controller::spec_hash;
use hearth_engine::store::{EventKind, NewEvent};
use hearth_engine::{Object, Store, pause};
use hearth_kinds::migrations::ObjectFormat;
use hearth_meta::labels::PAUSED_UNTIL;
use hearth_meta::{Text, Timestamp, text};

use super::copy::{copy_of, is_run_by_agent, list_mirrored};
use super::events::is_agents_own;
use super::messages::{APPLY, Applied, Changes, Copies};
use super::{Mirror, store_error};
use crate::MAX_BODY_BYTES;

/// What one session has sent. All keys are UIDs.
pub(super) struct Delivery<'a> {
    mirror: &'a Mirror,
    /// The copies that the agent may have.
    held: Copies,
    /// Its copies of objects that this store never had.
    unknown: Copies,
    sent: BTreeMap<String, SentCopy>,
    /// Deletions that were sent and are not complete.
    deleting: BTreeSet<String>,
    pub(super) rejected: BTreeMap<String, Text>,
}

struct SentCopy {
    /// The resourceVersion and the pause from which it was made.
    source: (u64, Option<Timestamp>),
    hash: String,
}

impl<'a> Delivery<'a> {
    pub(super) fn new(mirror: &'a Mirror, held: Copies) -> Self {
        let (unknown, sent, deleting, rejected) = Default::default();
        Self { mirror, held, unknown, sent, deleting, rejected }
    }

    /// Sends rejected copies and incomplete deletions again with the next changes.
    pub(super) fn retry(&mut self) {
        self.sent.retain(|uid, _| !self.rejected.contains_key(uid));
        self.deleting.clear();
    }

    /// After an error the session must end, since it is unknown what arrived.
    pub(super) async fn send_changes(&mut self) -> Result<(), BackendError> {
        let store = &self.mirror.store;
        let version = store.resource_version();
        let objects = list_mirrored(store);
        let mut deletions = self.find_deletions(&objects).await?;
        let copies = objects.iter().filter_map(|object| self.changed_copy(object)).collect();
        for copies in split_into_requests(copies) {
            let deletions = std::mem::take(&mut deletions);
            let (lineage, object_format) = (store.lineage().to_owned(), ObjectFormat::CURRENT);
            let changes = Changes { lineage, copies, object_format, deletions };
            if changes.copies.is_empty() && changes.deletions.is_empty() {
                continue;
            }
            let applied: Applied = self.mirror.call(APPLY, &changes).await?;
            for copy in &changes.copies {
                self.record_result(copy, applied.rejected.get(copy.uid())).await;
            }
            self.deleting.extend(changes.deletions.iter().cloned());
            for uid in applied.deleted.intersection(&changes.deletions) {
                self.finish_deletion(uid).await?;
            }
        }
        let unknown = self.unknown.values().cloned().collect();
        self.mirror.state.send_modify(|state| (state.delivered, state.unknown) = (Some(version), unknown));
        Ok(())
    }

    fn changed_copy(&mut self, object: &Object) -> Option<Object> {
        let store = &self.mirror.store;
        let pause = inherited_pause(store, object);
        let source = (object.resource_version(), pause);
        if self.sent.get(object.uid()).is_some_and(|sent| sent.source == source) {
            return None;
        }
        let mut copy = copy_of(object, store.lineage());
        if let Some(until) = pause {
            copy.metadata.annotations.get_or_insert_default().insert(PAUSED_UNTIL.into(), until.to_string());
        }
        let hash = spec_hash(&copy);
        let before = self.sent.insert(object.uid().to_owned(), SentCopy { source, hash: hash.clone() });
        before.is_none_or(|before| before.hash != hash).then_some(copy)
    }

    /// A declaration stays until its object is completely deleted, because the server needs it for the cleanup.
    async fn find_deletions(&mut self, objects: &[Arc<Object>]) -> Result<BTreeSet<String>, BackendError> {
        let store = &self.mirror.store;
        let terminating = objects.iter().filter(|object| pending_finalizer(store, object).is_some());
        let mut deletions: BTreeSet<String> = terminating.map(|object| object.uid().to_owned()).collect();
        let existing: BTreeSet<&str> = objects.iter().map(|object| object.uid()).collect();
        let is_missing = |uid: &&String| !existing.contains(uid.as_str()) && !self.deleting.contains(*uid);
        let missing: Vec<String> = self.held.keys().filter(is_missing).cloned().collect();
        if !missing.is_empty() {
            let history = store.former_objects(&missing).await.map_err(store_error)?;
            for uid in missing {
                // An agent would clean up after the kinds that it runs, so only a declaration follows its object away.
                let has_left = store.by_uid(&uid).is_some_and(|object| {
                    !is_run_by_agent(&object.kind)
                        && (!store.is_in_view(&object)
                            || store.joined_node().is_some() && !store.is_placed(&object.kind))
                });
                if has_left || history.get(&uid).is_some_and(|former| former.deleted_by.is_some()) {
                    deletions.insert(uid);
                } else {
                    self.unknown.extend(self.held.remove_entry(&uid));
                }
            }
        }
        Ok(&deletions - &self.deleting)
    }

    async fn record_result(&mut self, copy: &Object, rejection: Option<&String>) {
        let (uid, about) = (copy.uid().to_owned(), copy.key().reference());
        self.held.insert(uid.clone(), about.clone());
        let Some(rejection) = rejection else {
            self.rejected.remove(&uid);
            return self.unknown.retain(|_, unknown| *unknown != about);
        };
        let message = text!(
            AgentRejectedSpec,
            "The agent rejected the spec: {rejection}",
            rejection = Text::detail(rejection)
        );
        if self.rejected.insert(uid.clone(), message.clone()).as_ref() != Some(&message) {
            let (kind, reason, reporter) = (EventKind::Warning, "SpecRejected".into(), "mirror".into());
            self.mirror.store.record_event(NewEvent { about, uid, kind, reason, message, reporter }).await;
        }
    }

    async fn finish_deletion(&mut self, uid: &str) -> Result<(), BackendError> {
        let store = &self.mirror.store;
        self.held.remove(uid);
        self.sent.remove(uid);
        self.rejected.remove(uid);
        self.deleting.remove(uid);
        if let Some(object) = store.by_uid(uid).filter(|object| is_agents_own(store, object))
            && let Some(finalizer) = pending_finalizer(store, &object)
        {
            store.remove_finalizer(&object.key(), uid, finalizer).await.map_err(store_error)?;
        }
        Ok(())
    }
}

/// At least one part, each small enough for a request. Otherwise the large objects of one member would keep every change
/// from the agent, also the one that disables them.
fn split_into_requests(copies: Vec<Object>) -> Vec<Vec<Object>> {
    let (mut parts, mut part, mut bytes) = (Vec::new(), Vec::new(), 0);
    for copy in copies {
        let size = serde_json::to_vec(&copy).map_or(0, |text| text.len());
        if bytes + size > MAX_BODY_BYTES / 2 {
            parts.push(std::mem::take(&mut part));
            bytes = 0;
        }
        bytes += size;
        part.push(copy);
    }
    parts.push(part);
    parts
}

/// The finalizer with which an object that is being deleted waits for the agent.
fn pending_finalizer<'a>(store: &'a Store, object: &Object) -> Option<&'a String> {
    let kind =
        store.kind(&object.kind).filter(|kind| object.is_terminating() && is_run_by_agent(kind.kind))?;
    kind.finalizers.iter().find(|finalizer| object.has_finalizer(finalizer))
}

/// The pause of an owner, which the agent does not have, if it outlasts that of the object.
fn inherited_pause(store: &Store, object: &Object) -> Option<Timestamp> {
    let now = is_run_by_agent(&object.kind).then(|| store.clock().now())?;
    let until = object.owners().filter_map(|uid| pause::of_object(&*store.by_uid(uid)?, now)).max();
    until.filter(|_| until > pause::of_object(object, now))
}
