//! Writes the copies and deletions of a server, unless its store is another one or an older copy.
//!
//! Each copy records the lineage of its store, and that alone binds the agent: an empty one follows the first server.
//! Adopting removes the lineage from every copy, and keeps the machine as it is.
//!
//! One older generation refuses the whole server. It proves that the store is an older copy, which might also enable a
//! user again or remove an app that it does not know.

use std::sync::Arc;

use futures::future::join_all;
use hearth_agent_client::mirror::copy::{copy_of, is_run_by_agent, mirrored_kinds};
use hearth_agent_client::mirror::messages::{Applied, Changes, Copies};
use hearth_agent_client::mirror::store_error;
use hearth_backends::BackendError;
use hearth_engine::controller::PreviewedStep;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Object, Query, WriteError, WriteOptions};
use hearth_kinds::core::Namespace;
use hearth_kinds::home_network::PROXY_LOCATION;
use hearth_meta::Problem;
use hearth_meta::labels::{LINEAGE, OWNER_UID};

use super::Mirror;

/// Far more than a household has.
const MAX_COPIES: usize = 20_000;
const MAX_ID_LENGTH: usize = 64;

impl Mirror {
    /// The lineage of the store that the agent follows.
    pub fn lineage(&self) -> Option<String> {
        let mut copies = mirrored_kinds().flat_map(|kind| self.store.list(&Query::of_kind(kind)).items);
        copies.find_map(|copy| copy.annotation(LINEAGE).map(str::to_owned))
    }

    pub(super) fn check_lineage(&self, lineage: &str) -> Result<(), BackendError> {
        self.state().last_contact = Some(self.store.clock().now());
        if !is_id(lineage) {
            return Err(BackendError::Rejected("lineage: must be a UUID".into()));
        }
        match self.lineage().filter(|own| own != lineage) {
            Some(own) => Err(self.refuse(&format!(
                "it has the configuration database {lineage}, and the machine was set up from {own}"
            ))),
            None => Ok(()),
        }
    }

    /// One older object shows that the whole store is older, so nothing of it is applied.
    fn check_age(&self, copy: &Object, changes: &Changes) -> Result<(), BackendError> {
        let key = copy.key();
        let held = self.store.get(&key).or_else(|| self.find_renamed(copy));
        let Some(held) = held.filter(|held| is_bound(held)) else { return Ok(()) };
        let is_older = match held.uid() == copy.uid() {
            // An object that is recovered keeps its UID, and starts with the first generation again.
            true => {
                copy.metadata.generation < held.metadata.generation
                    && copy.metadata.creation_timestamp <= held.metadata.creation_timestamp
            }
            false => {
                !changes.deletions.contains(held.uid())
                    && !held.is_terminating()
                    && copy.metadata.creation_timestamp < held.metadata.creation_timestamp
            }
        };
        // Everybody sees the message, so it names only the kind.
        let reason = || {
            format!("its configuration database is an older copy, with an older generation of a {}", key.kind)
        };
        if is_older { Err(self.refuse(&reason())) } else { Ok(()) }
    }

    fn refuse(&self, reason: &str) -> BackendError {
        let message = format!(
            "The agent refuses this server: {reason}. If its configuration database is the right one, run `hearth agent adopt` as root"
        );
        if self.state().refusal.replace(message.clone()).is_none() {
            tracing::warn!("{message}");
        }
        BackendError::Conflict(message)
    }

    /// Can run twice. A copy that is invalid keeps no other from being saved.
    ///
    /// # Errors
    /// [`BackendError::Conflict`] if the server is refused; otherwise the store failed.
    pub async fn apply(&self, changes: &Changes) -> Result<Applied, BackendError> {
        let _writing = self.writing.lock().await;
        self.check_lineage(&changes.lineage)?;
        changes.copies.iter().try_for_each(|copy| self.check_age(copy, changes))?;
        let version = self.store.resource_version();
        self.delete_all(changes.deletions.iter().filter_map(|uid| self.store.by_uid(uid)).collect()).await?;
        let room = MAX_COPIES.saturating_sub(self.store.all().len());
        let (copies, excess) =
            split_off_excess(&changes.copies, room, |copy| self.store.get(&copy.key()).is_none());
        let mut applied = Applied::default();
        let refusal =
            |copy: &Object| (copy.uid().to_owned(), format!("the agent keeps at most {MAX_COPIES} objects"));
        applied.rejected.extend(excess.into_iter().map(refusal));
        // Namespaces come first. The writes of each group share a commit.
        for group in copies.chunk_by(|one, next| is_namespace(one) == is_namespace(next)) {
            let results = join_all(group.iter().map(|copy| self.save(copy, changes))).await;
            for (copy, result) in group.iter().zip(results) {
                match result {
                    Err(error @ WriteError::Invalid(_)) => {
                        drop(applied.rejected.insert(copy.uid().to_owned(), error.to_string()))
                    }
                    other => other.map_err(store_error)?,
                }
            }
        }
        applied.deleted =
            changes.deletions.iter().filter(|uid| self.store.by_uid(uid).is_none()).cloned().collect();
        if self.store.resource_version() != version {
            self.count_trigger("declaration");
        }
        let mut state = self.state();
        (state.refusal, state.last_applied) = (None, Some(self.store.clock().now()));
        Ok(applied)
    }

    async fn save(&self, object: &Object, changes: &Changes) -> Result<(), WriteError> {
        let is_cleaned_up = object.is_terminating()
            && is_run_by_agent(&object.kind)
            && self.store.by_uid(object.uid()).is_none();
        if is_cleaned_up {
            return Ok(());
        }
        let mut value = object.to_value();
        changes.object_format.migrate(&mut value);
        let invalid = |message| WriteError::Invalid(vec![Problem::new("", message)]);
        let object = Object::from_value(value).map_err(invalid)?;
        if let Some(old) = self.find_renamed(&object) {
            self.delete(&old).await?;
        }
        self.write(&object, &changes.lineage, &options_for(&object)).await.map(drop)
    }

    /// Finds the declaration of this object under another name, such as the Volume of an app that was renamed.
    fn find_renamed(&self, object: &Object) -> Option<Arc<Object>> {
        let held = self.store.by_uid(object.uid()).filter(|held| !is_run_by_agent(&held.kind))?;
        (held.kind == object.kind && held.name() != object.name()).then_some(held)
    }

    /// Trusts nothing: the object is reduced to a copy again, and the store validates it.
    async fn write(
        &self,
        object: &Object,
        lineage: &str,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        let mut copy = copy_of(object, lineage);
        if !self.is_joined {
            // It leads to rules that redirect connections, which only a joined machine needs.
            copy.metadata.annotations.get_or_insert_default().remove(PROXY_LOCATION);
        }
        let owner = copy.metadata.labels.as_ref().and_then(|labels| labels.get(OWNER_UID));
        let has_generation = copy.metadata.generation.is_some_and(|number| (1..i64::MAX).contains(&number));
        if !is_id(copy.uid()) || owner.is_some_and(|uid| !is_id(uid)) || !has_generation {
            return Err(WriteError::Invalid(vec![Problem::new(
                "metadata",
                "needs valid UIDs and a generation",
            )]));
        }
        if !is_plain_name(copy.name()) {
            let message = "must start with a letter or a digit, and have only those, dots and hyphens";
            return Err(WriteError::Invalid(vec![Problem::new("metadata.name", message)]));
        }
        if is_run_by_agent(&copy.kind) && self.store.by_uid(copy.uid()).is_some() {
            copy.body.remove("status");
        }
        self.store.mirror(copy, options).await
    }

    pub(super) async fn preview(&self, object: &Object) -> Result<Vec<PreviewedStep>, BackendError> {
        let dry_run = WriteOptions { dry_run: true, ..options() };
        let copy = self.write(object, "", &dry_run).await.map_err(store_error)?;
        let steps = self.engine.preview(&copy).await.transpose();
        steps.map(Option::unwrap_or_default).map_err(|error| BackendError::Unavailable(error.0.into()))
    }

    /// Begins to delete every copy, on a machine that changes its home.
    pub(crate) async fn delete_copies(&self) -> Result<(), BackendError> {
        let _writing = self.writing.lock().await;
        self.delete_all(self.store.all()).await?;
        let mut state = self.state();
        (state.refusal, state.session) = (None, None);
        Ok(())
    }

    async fn delete_all(&self, copies: Vec<Arc<Object>>) -> Result<(), BackendError> {
        let (namespaces, others): (Vec<_>, Vec<_>) = copies.into_iter().partition(|copy| is_namespace(copy));
        for group in [others, namespaces] {
            for result in join_all(group.iter().map(|copy| self.delete(copy))).await {
                match result {
                    // A Namespace is not empty yet; the server asks again.
                    Err(WriteError::NotFound(_) | WriteError::Conflict(_)) => {}
                    other => other.map_err(store_error)?,
                }
            }
        }
        Ok(())
    }

    async fn delete(&self, copy: &Object) -> Result<(), WriteError> {
        self.store
            .delete(Deletion { key: copy.key(), preconditions: Preconditions::default() }, &options_for(copy))
            .await?;
        // The server has cleaned up after a declaration already.
        for finalizer in copy.metadata.finalizers.iter().flatten().filter(|_| !is_run_by_agent(&copy.kind)) {
            self.store.remove_finalizer(&copy.key(), copy.uid(), finalizer).await?;
        }
        Ok(())
    }

    /// Lets the next server replace any copy, whatever its lineage and generation. Deletes nothing.
    ///
    /// # Errors
    /// The store failed. The agent may then still be bound.
    pub async fn adopt(&self) -> Result<(), BackendError> {
        let _writing = self.writing.lock().await;
        let unbind = |old: &Object| {
            let mut new = old.clone();
            new.metadata.annotations.get_or_insert_default().remove(LINEAGE);
            Ok(new)
        };
        let (keys, options) = (Vec::from_iter(self.store.all().iter().map(|copy| copy.key())), options());
        for result in join_all(keys.iter().map(|key| self.store.update(key, &options, unbind))).await {
            match result {
                Ok(_) | Err(WriteError::NotFound(_)) => {}
                Err(error) => return Err(store_error(error)),
            }
        }
        let mut state = self.state();
        (state.refusal, state.session, state.last_applied) = (None, None, None);
        Ok(())
    }

    /// Deletes the copies that the adopted server has not replaced, and returns them.
    ///
    /// # Errors
    /// No server has delivered its objects yet, or the store failed.
    pub async fn prune(&self) -> Result<Copies, BackendError> {
        let _writing = self.writing.lock().await;
        let copies = self.list_unreplaced()?;
        let pruned = references(&copies);
        self.delete_all(copies).await?;
        self.state().session = None;
        Ok(pruned)
    }

    /// Returns the copies that [`Self::prune`] would delete.
    ///
    /// # Errors
    /// No server has delivered its objects yet.
    pub fn preview_prune(&self) -> Result<Copies, BackendError> {
        Ok(references(&self.list_unreplaced()?))
    }

    fn list_unreplaced(&self) -> Result<Vec<Arc<Object>>, BackendError> {
        if self.last_applied().is_none() {
            return Err(BackendError::Rejected(
                "no server has delivered its objects yet; see `hearth doctor`".into(),
            ));
        }
        let mut copies = self.store.all();
        copies.retain(|copy| !is_bound(copy));
        Ok(copies)
    }
}

/// Separates the new copies for which there is no room. The others are still saved: one of them may disable a user.
fn split_off_excess<T>(copies: &[T], room: usize, is_new: impl Fn(&T) -> bool) -> (Vec<&T>, Vec<&T>) {
    let mut places = 0..room;
    copies.iter().partition(|copy| !is_new(copy) || places.next().is_some())
}

pub(super) fn references(copies: &[Arc<Object>]) -> Copies {
    copies.iter().map(|copy| (copy.uid().to_owned(), copy.key().reference())).collect()
}

pub(super) fn is_bound(copy: &Object) -> bool {
    copy.annotation(LINEAGE).is_some()
}

fn is_namespace(copy: &Object) -> bool {
    copy.is::<Namespace>()
}

/// IDs end up in paths and in configuration files.
fn is_id(text: &str) -> bool {
    (1..=MAX_ID_LENGTH).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

/// Names end up in paths and in what root approves, and not every kind checks its own.
fn is_plain_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || ".-".contains(c))
}

/// The agent looks up deletions only for the kinds that it runs, to remove their orphans. Deleting any other copy, such as
/// the Container of a nightly dump, is routine and stays out of the permanent history.
fn options_for(object: &Object) -> WriteOptions {
    if is_run_by_agent(&object.kind) { options() } else { WriteOptions::controller("mirror") }
}

fn options() -> WriteOptions {
    WriteOptions { actor: "server".into(), source: "mirror".into(), dry_run: false }
}

#[cfg(test)]
mod tests {
    #[test]
    fn full_agent_still_takes_changes_of_its_copies() {
        let (saved, excess) = super::split_off_excess(&["new 1", "new 2", "anna"], 1, |name| *name != "anna");
        assert_eq!((saved, excess), (vec![&"new 1", &"anna"], vec![&"new 2"]));
    }
}
