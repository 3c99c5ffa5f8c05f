//! Finds the objects that a commit has changed, so that the timeline and the record don't describe all of them again.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::FutureExt as _;
use hearth_engine::{Key, Object, Query, Store};

#[derive(Default)]
pub(super) struct ChangeTracker {
    /// The resourceVersion of the store at the last call.
    version: Option<u64>,
    keys: BTreeSet<Key>,
}

impl ChangeTracker {
    /// Returns the objects that were written since the last call, and the keys of those that were deleted.
    pub(super) fn advance(&mut self, store: &Store) -> (Vec<Arc<Object>>, Vec<Key>) {
        let (mut written, mut deleted) = (Vec::new(), Vec::new());
        for key in self.list_candidates(store) {
            match store.get(&key) {
                Some(object) => {
                    written.extend((Some(object.resource_version()) > self.version).then_some(object));
                    self.keys.insert(key);
                }
                None => deleted.extend(self.keys.take(&key)),
            }
        }
        self.version = Some(store.resource_version());
        (written, deleted)
    }

    /// The keys of the recent changes, or all keys if the store doesn't remember that far back.
    fn list_candidates(&self, store: &Store) -> BTreeSet<Key> {
        let watch =
            self.version.and_then(|from| store.watch(Query::of_kind(Query::EVERY_KIND), Some(from)).ok());
        match watch {
            Some(mut watch) => {
                std::iter::from_fn(|| Some(watch.next_change().now_or_never()??.key.clone())).collect()
            }
            None => store.all().iter().map(|object| object.key()).chain(self.keys.clone()).collect(),
        }
    }
}
