//! Finds the objects that a commit has changed, so that the timeline and the record don't describe all of them again.

use std::collections::BTreeSet;
use std::sync::Arc;

use hearth_engine::{Key, Object, Store};

#[derive(Default)]
pub(super) struct ChangeTracker {
    /// The highest resourceVersion so far.
    version: u64,
    keys: BTreeSet<Key>,
}

impl ChangeTracker {
    /// Returns the objects that were written since the last call, and the keys of those that were deleted.
    pub(super) fn advance(&mut self, store: &Store) -> (Vec<Arc<Object>>, Vec<Key>) {
        let mut objects = store.all();
        let count = objects.len();
        objects.retain(|object| object.resource_version() > self.version);
        self.version = objects.iter().map(|object| object.resource_version()).max().unwrap_or(self.version);
        self.keys.extend(objects.iter().map(|object| object.key()));
        if self.keys.len() == count {
            return (objects, Vec::new());
        }
        (objects, self.keys.extract_if(.., |key| store.get(key).is_none()).collect())
    }
}
