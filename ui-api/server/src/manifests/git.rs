//! Runs one `worker` for each GitSource, and releases the objects of deleted ones.
//!
//! A worker polls the branch (`fetch`), validates each new commit as a whole, keeps the last valid one on disk (`saved`),
//! reconciles it, and writes the GitSource's `status`. A rejected commit or a failed fetch changes no object.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use hearth_backends::Backends;
use hearth_engine::{Query, Store};
use hearth_kinds::GitSource;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::inbox::Inbox;
use super::lock;
use super::objects::Declarations;
use super::reconciler::RESYNC_INTERVAL;
use super::removal::RemovalDecision;
use super::source::{Source, release};

mod fetch;
mod saved;
mod status;
mod worker;

use saved::SavedCommits;
use worker::Worker;

/// What one commit declares.
struct Checkout {
    commit: String,
    tree: Arc<Declarations>,
}

/// The running Git sources. Clones share their state.
#[derive(Clone, Default)]
pub struct GitSources {
    /// By the UID of their GitSource.
    inboxes: Arc<Mutex<BTreeMap<String, Arc<Inbox>>>>,
}

impl GitSources {
    pub(crate) fn inbox(&self, source: &GitSource) -> Option<Arc<Inbox>> {
        lock(&self.inboxes).get(source.metadata.uid.as_ref()?).cloned()
    }

    /// Decides about a pending removal. Returns `false` if no Git source has one with that ID.
    pub fn decide(&self, store: &Store, decision: RemovalDecision) -> bool {
        let is_meant = |source: &Arc<GitSource>| {
            let removal = source.status.as_ref().and_then(|status| status.pending_removal.as_ref());
            removal.is_some_and(|removal| removal.id == decision.id)
        };
        let source = store.all_of::<GitSource>().into_iter().find(is_meant);
        let Some(inbox) = source.and_then(|source| self.inbox(&source)) else { return false };
        inbox.decide(decision);
        true
    }

    /// Follows all GitSources until cancelled.
    pub async fn run(self, store: Store, backends: Backends, data_dir: PathBuf, stop: CancellationToken) {
        let saved = SavedCommits::new(&store, &data_dir);
        let mut workers: BTreeMap<String, (CancellationToken, JoinHandle<()>)> = BTreeMap::new();
        while !stop.is_cancelled() {
            let watch = store.watch(Query::of::<GitSource>(), None).ok();
            let deleted = Vec::from_iter(workers.keys().filter(|uid| store.by_uid(uid).is_none()).cloned());
            for uid in deleted {
                let Some((stop, task)) = workers.remove(&uid) else { continue };
                stop.cancel();
                join(task).await;
                lock(&self.inboxes).remove(&uid);
            }
            release_orphans(&store).await;
            saved.remove_unused();
            for source in store.all_of::<GitSource>() {
                let uid = source.metadata.uid.clone().unwrap_or_default();
                workers.entry(uid.clone()).or_insert_with(|| {
                    let (inbox, stop) = (Arc::<Inbox>::default(), stop.child_token());
                    lock(&self.inboxes).insert(uid, inbox.clone());
                    let worker = Worker::new(&store, &backends, &source, saved.clone(), inbox);
                    (stop.clone(), tokio::spawn(worker.run(stop)))
                });
            }
            let changed = async {
                let change = match watch {
                    Some(mut watch) => watch.next_change().await,
                    None => None,
                };
                // The watch has lagged, or the store is closing.
                if change.is_none() {
                    store.clock().sleep(RESYNC_INTERVAL).await;
                }
            };
            stop.run_until_cancelled(changed).await;
        }
        for (_, task) in workers.into_values() {
            join(task).await;
        }
    }
}

async fn join(task: JoinHandle<()>) {
    if let Err(error) = task.await {
        tracing::error!(%error, "the task of a Git source failed");
    }
}

/// Deleting a GitSource deletes none of its objects, and ends none of their overrides.
async fn release_orphans(store: &Store) {
    let is_gone = |source: Option<Source>| matches!(source, Some(Source::Git { uid, .. }) if store.by_uid(&uid).is_none());
    for object in store.all() {
        if is_gone(Source::of(&object)) {
            release(store, &object).await;
        }
    }
    crate::overrides::release_deleted(store, |manager| is_gone(Source::of_manager(manager))).await;
}
