//! Snapshots are made on threads of their own, so that they outlive the request that started them and delay no shutdown.

use std::collections::btree_map::{BTreeMap, Entry};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use futures::FutureExt as _;
use futures::channel::oneshot;
use futures::future::Shared;
use hearth_backends::BackendError;
use hearth_backends::snapshots::{Creation, SnapshotId};
use hearth_trees::job::{Job, POLL_TIME};

type JobResult = Result<Creation, BackendError>;

pub(crate) type Handle = (Arc<Job>, Shared<oneshot::Receiver<JobResult>>);

/// Jobs that are running, or whose result nobody has read yet.
#[derive(Clone, Default)]
pub(crate) struct Jobs(Arc<Mutex<BTreeMap<SnapshotId, Handle>>>);

impl Jobs {
    /// Starts `work` unless the snapshot has a job, and returns the job's result or progress.
    pub(crate) async fn poll(
        &self,
        id: &SnapshotId,
        work: impl FnOnce(&Job) -> JobResult + Send + 'static,
    ) -> JobResult {
        let (job, result) = match self.lock().entry(id.clone()) {
            Entry::Occupied(entry) => entry.get().clone(),
            Entry::Vacant(entry) => entry.insert(start(work)?).clone(),
        };
        let Ok(result) = tokio::time::timeout(POLL_TIME, result).await else {
            return Ok(Creation::Running(job.progress()));
        };
        self.forget(&job);
        result.unwrap_or_else(|_| Err(BackendError::Failed("the copy panicked".into())))
    }

    pub(crate) fn is_running(&self, id: &SnapshotId) -> bool {
        self.lock().get(id).is_some_and(|(_, result)| result.clone().now_or_never().is_none())
    }

    /// Returns when the job has ended.
    pub(crate) async fn cancel(&self, id: &SnapshotId) {
        let Some((job, result)) = self.lock().get(id).cloned() else { return };
        job.cancel();
        drop(result.await);
        self.forget(&job);
    }

    /// Not by its id, under which another caller may have started the next job.
    fn forget(&self, job: &Arc<Job>) {
        self.lock().retain(|_, (other, _)| !Arc::ptr_eq(job, other));
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<SnapshotId, Handle>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(crate) fn start(work: impl FnOnce(&Job) -> JobResult + Send + 'static) -> Result<Handle, BackendError> {
    let (job, (sender, result)) = (Arc::new(Job::default()), oneshot::channel());
    let handle = (Arc::clone(&job), result.shared());
    let thread =
        std::thread::Builder::new().name("snapshot".into()).spawn(move || drop(sender.send(work(&job))));
    thread.map(|_| handle).map_err(|error| BackendError::Failed(format!("cannot start a thread: {error}")))
}
