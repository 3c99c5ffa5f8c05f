//! Gives an object another name. It keeps its UID, and with it its dependents, claims and external resources.

use std::sync::Arc;

use hearth_meta::Problem;
use hearth_meta::node::set_node;

use super::Stage;
use super::admission::keep_identity;
use super::write::Edit;
use crate::object::{Key, Object};
use crate::store::WriteOptions;
use crate::store::error::WriteError;

impl Stage<'_> {
    /// Watchers see a deletion and a creation in the same commit, since a key never changes. The audit log has only an
    /// update, because a recorded deletion would count as a revocation.
    pub(super) fn rename(
        &mut self,
        (key, uid): (&Key, &str),
        to: String,
        change: &Edit,
        options: &WriteOptions,
    ) -> Result<Arc<Object>, WriteError> {
        let old = self.look_up(key).filter(|old| old.uid() == uid && !old.is_terminating());
        let old = old.ok_or_else(|| WriteError::NotFound(key.clone()))?;
        let (kind, mut new) = (self.kind(&key.kind)?, change(&old)?);
        keep_identity(&mut new, &old, kind);
        set_node(&mut new.metadata, old.node());
        let problems = self.check_owners(&new, Some(&old));
        // The caller's permissions are those for the old name.
        let mut new = self.admit(new, Some(&old), kind, problems)?;
        (new.metadata.name, new.metadata.generation) =
            (Some(to), Some(old.metadata.generation.unwrap_or(0) + 1));
        let mut problems: Vec<Problem> = (kind.validate)(&new.to_value(), Some(&old.to_value()));
        problems.retain(|problem| problem.field == "metadata.name");
        problems.extend(self.check_name_and_namespace(&new, kind));
        if !problems.is_empty() {
            return Err(WriteError::Invalid(problems));
        }
        if self.look_up(&new.key()).is_some() {
            return Err(WriteError::AlreadyExists(new.key()));
        }
        self.check_not_deleted(&mut new.clone(), kind, options)?;
        if options.dry_run {
            return Ok(Arc::new(new));
        }
        let row = self.history_row(self.resource_version + 2, "update", Some(&old), &new, options);
        self.remove(&old, Object::clone(&old), options)?;
        let new = self.save(None, new, None, options)?;
        if let [.., removal, creation] = &mut self.changes[..] {
            (removal.history, creation.history) = (None, Some(row));
        }
        Ok(new)
    }
}
