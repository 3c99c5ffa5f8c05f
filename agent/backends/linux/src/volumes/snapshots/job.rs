//! Copies run on threads of their own, so that they outlive the request that started them and delay no shutdown.

use std::collections::btree_map::{BTreeMap, Entry};
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::FutureExt as _;
use futures::channel::oneshot;
use futures::future::Shared;
use hearth_backends::BackendError;
use hearth_backends::snapshots::{CopyProgress, Creation, SnapshotId};

/// How long a call waits for the result before it reports progress.
pub(crate) const POLL_TIME: Duration = Duration::from_secs(1);

type JobResult = Result<Creation, BackendError>;
type Handle = (Arc<Job>, Shared<oneshot::Receiver<JobResult>>);

/// Jobs that are running, or whose result nobody has read yet.
#[derive(Clone, Default)]
pub(in crate::volumes) struct Jobs(Arc<Mutex<BTreeMap<SnapshotId, Handle>>>);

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

fn start(work: impl FnOnce(&Job) -> JobResult + Send + 'static) -> Result<Handle, BackendError> {
    let (job, (sender, result)) = (Arc::new(Job::default()), oneshot::channel());
    let handle = (Arc::clone(&job), result.shared());
    let thread =
        std::thread::Builder::new().name("snapshot".into()).spawn(move || drop(sender.send(work(&job))));
    thread.map(|_| handle).map_err(|error| BackendError::Failed(format!("cannot start a thread: {error}")))
}

/// Progress and cancellation of one copy.
#[derive(Default)]
pub(crate) struct Job {
    total_bytes: AtomicU64,
    passes: AtomicU64,
    /// The sum of all passes.
    read_bytes: AtomicU64,
    is_cancelled: AtomicBool,
}

impl Job {
    /// Sets how much data there is, and how often it will be read.
    pub(crate) fn set_total(&self, bytes: u64, passes: u64) {
        self.total_bytes.store(bytes, Relaxed);
        self.passes.store(passes, Relaxed);
    }

    /// Counts progress, and fails if the job was cancelled.
    pub(crate) fn advance(&self, bytes: u64) -> io::Result<()> {
        self.read_bytes.fetch_add(bytes, Relaxed);
        if self.is_cancelled.load(Relaxed) { Err(io::Error::other("cancelled")) } else { Ok(()) }
    }

    /// Counts what is read as progress.
    pub(crate) fn track<R: io::Read>(&self, reader: R) -> Tracked<'_, R> {
        Tracked { reader, job: self }
    }

    pub(crate) fn cancel(&self) {
        self.is_cancelled.store(true, Relaxed);
    }

    /// For a program that counts by itself.
    pub(crate) fn set_progress(&self, progress: CopyProgress) {
        self.set_total(progress.total_bytes, 1);
        self.read_bytes.store(progress.done_bytes, Relaxed);
    }

    pub(crate) fn progress(&self) -> CopyProgress {
        let total_bytes = self.total_bytes.load(Relaxed);
        let done_bytes = self.read_bytes.load(Relaxed) / self.passes.load(Relaxed).max(1);
        CopyProgress { done_bytes: done_bytes.min(total_bytes), total_bytes }
    }
}

pub(crate) struct Tracked<'a, R> {
    reader: R,
    job: &'a Job,
}

impl<R: io::Read> io::Read for Tracked<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.reader.read(buffer)?;
        self.job.advance(count as u64).map(|()| count)
    }
}
