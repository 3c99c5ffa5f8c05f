//! Hearth's store in this process, as the engine uses it.

use std::collections::HashMap;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use hearth_engine::store::{Commit, CommitHook, StoreHooks};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use serde_json::json;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::{Measured, Write, padded_text};
use crate::lamp::{KIND, create_namespace, lamp, open};
use crate::statistics::{Durations, processor_time};

/// The part of an object that is updated.
#[derive(Clone, Copy)]
pub(super) enum Change {
    /// Also adds an entry to the audit log.
    Spec,
    Status,
}

pub(super) struct HearthStore {
    store: Store,
    /// Commit times of the versions, if they are recorded.
    commits: Option<Arc<Commits>>,
}

#[derive(Default)]
struct Commits(Mutex<HashMap<u64, Instant>>);

#[async_trait]
impl CommitHook for Commits {
    async fn before_commit(&self) -> Result<(), WriteError> {
        Ok(())
    }

    async fn after_commit(&self, commit: &Commit) {
        let now = Instant::now();
        let mut commits = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        commits.extend(commit.changes.iter().map(|change| (change.resource_version, now)));
    }

    fn batch_finished(&self) {}
}

impl HearthStore {
    pub(super) async fn open(folder: &Path, with_commits: bool) -> anyhow::Result<Self> {
        let commits = with_commits.then(Arc::<Commits>::default);
        let commit = commits.clone().map(|commits| commits as Arc<dyn CommitHook>);
        let store = open(folder, StoreHooks { commit, uid_bits: None }).await?;
        create_namespace(&store, "den").await?;
        for writer in 0..64 {
            store.create(lamp("den", &name(writer), padded_text(0))?, &WriteOptions::default()).await?;
        }
        Ok(Self { store, commits })
    }

    pub(super) async fn close(&self) {
        self.store.close().await;
    }

    /// Runs all writers and one watcher.
    pub(super) async fn write(
        &self,
        writers: usize,
        change: Change,
        duration: Duration,
    ) -> anyhow::Result<Measured> {
        let stop = CancellationToken::new();
        let watcher = self.watch(stop.clone())?;
        let (started_at, before) = (Instant::now(), processor_time(None)?);
        let writes = (0..writers).map(|writer| {
            let store = self.store.clone();
            tokio::spawn(write(store, writer, change, started_at + duration))
        });
        let writes = futures::future::try_join_all(writes.collect::<Vec<_>>()).await?;
        let (elapsed, processor) = (started_at.elapsed(), processor_time(None)?.saturating_sub(before));
        let writes = writes.into_iter().collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect();
        stop.cancel();
        Ok(Measured { writes, observed: watcher.await?, elapsed, processor })
    }

    /// The delays between the commit of each version and its arrival at the watcher.
    pub(super) async fn commit_to_watcher(
        &self,
        writers: usize,
        duration: Duration,
    ) -> anyhow::Result<Durations> {
        let measured = self.write(writers, Change::Status, duration).await?;
        let commits = self
            .commits
            .as_ref()
            .map(|commits| std::mem::take(&mut *commits.0.lock().unwrap_or_else(PoisonError::into_inner)));
        let commits = commits.unwrap_or_default();
        let delays = measured
            .observed
            .iter()
            .filter_map(|(version, observed)| Some(*observed - *commits.get(version)?));
        Ok(Durations::of(delays.collect()))
    }

    fn watch(&self, stop: CancellationToken) -> anyhow::Result<JoinHandle<HashMap<u64, Instant>>> {
        let mut watch = self.store.watch(Query::of_kind(KIND), None)?;
        Ok(tokio::spawn(async move {
            let mut observed = HashMap::new();
            loop {
                tokio::select! { biased;
                    change = watch.next() => match change {
                        Some((_, object)) => observed.insert(object.resource_version(), Instant::now()),
                        None => return observed,
                    },
                    () = stop.cancelled() => return observed,
                };
            }
        }))
    }
}

fn name(writer: usize) -> String {
    format!("writer-{writer}")
}

async fn write(store: Store, writer: usize, change: Change, end: Instant) -> anyhow::Result<Vec<Write>> {
    let key = Key::new(KIND, "den", name(writer));
    let mut object = store.get(&key).ok_or_else(|| anyhow::anyhow!("{key} does not exist"))?;
    let mut writes = Vec::new();
    let mut round = object.resource_version();
    while Instant::now() < end {
        round += 1;
        let sent = Instant::now();
        object = match change {
            Change::Spec => update_spec(&store, &key, &object, padded_text(round)).await?,
            Change::Status => {
                let status = json!({"text": padded_text(round)});
                store.update_status(&key, object.uid(), status).await?
            }
        };
        writes.push(Write { version: object.resource_version(), sent, responded_at: Instant::now() });
    }
    Ok(writes)
}

/// Updates the spec, if the object has not changed since it was read.
async fn update_spec(store: &Store, key: &Key, read: &Object, color: String) -> anyhow::Result<Arc<Object>> {
    let (new, version) = (lamp("den", &key.name, color)?, read.resource_version());
    let change = move |now: &Object| {
        if now.resource_version() != version {
            return Err(WriteError::Conflict("it has changed".into()));
        }
        let mut new = new.clone();
        new.metadata.uid.clone_from(&now.metadata.uid);
        Ok(new)
    };
    Ok(store.update(key, &WriteOptions::default(), change).await?)
}
