//! Runs one long piece of work at a time in each lane, on a thread of its own, for as long as somebody asks for it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::channel::oneshot;
use futures::future::Shared;
use hearth_backends::BackendError;
use hearth_backends::snapshots::CopyProgress;

use crate::job::{Job, POLL_TIME};

/// Long enough for the server to restart.
const LEASE: Duration = Duration::from_secs(60);

pub enum Polled<R> {
    Running(CopyProgress),
    Ended(R),
}

struct Running<W, R> {
    work: W,
    job: Job,
    asked_at: Mutex<Instant>,
    result: Shared<oneshot::Receiver<R>>,
}

/// `L` names a lane, `W` describes work, and `R` is its result.
pub struct Lanes<L, W, R>(Mutex<BTreeMap<L, Arc<Running<W, R>>>>);

impl<L, W, R> Default for Lanes<L, W, R> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<L: Clone + Ord, W: Clone + PartialEq + Send + Sync + 'static, R: Clone + Send + Sync + 'static>
    Lanes<L, W, R>
{
    pub async fn poll(
        &self,
        lane: &L,
        work: &W,
        execute: impl FnOnce(&W, &Job) -> R + Send + 'static,
    ) -> Result<Polled<R>, BackendError> {
        let is_wanted = |running: &Running<W, R>| running.work == *work && running.job.advance(0).is_ok();
        let other = self.find(lane).filter(|running| !is_wanted(running));
        if other.is_some() && tokio::time::timeout(POLL_TIME, self.cancel(lane)).await.is_err() {
            return Ok(Polled::Running(CopyProgress::default()));
        }
        let running = self.find_or_start(lane, work, execute)?;
        if !is_wanted(&running) {
            return Ok(Polled::Running(CopyProgress::default()));
        }
        *running.asked_at.lock().unwrap_or_else(PoisonError::into_inner) = Instant::now();
        let Ok(result) = tokio::time::timeout(POLL_TIME, running.result.clone()).await else {
            return Ok(Polled::Running(running.job.progress()));
        };
        self.forget(&running);
        // The failure of cancelled work says nothing about the target or the data.
        running.job.advance(0).map_err(|_| BackendError::Unavailable("the transfer was cancelled".into()))?;
        result.map(Polled::Ended).map_err(|_| BackendError::Failed("the transfer panicked".into()))
    }

    pub async fn cancel(&self, lane: &L) {
        let Some(running) = self.find(lane) else { return };
        running.job.cancel();
        drop(running.result.clone().await);
        self.forget(&running);
    }

    fn find_or_start(
        &self,
        lane: &L,
        work: &W,
        execute: impl FnOnce(&W, &Job) -> R + Send + 'static,
    ) -> Result<Arc<Running<W, R>>, BackendError> {
        let mut lanes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(running) = lanes.get(lane) {
            return Ok(running.clone());
        }
        let (sender, result) = oneshot::channel();
        let asked_at = Mutex::new(Instant::now());
        let running =
            Arc::new(Running { work: work.clone(), job: Job::default(), asked_at, result: result.shared() });
        let (own, watched) = (running.clone(), Arc::downgrade(&running));
        let thread = std::thread::Builder::new().name("transfer".into());
        thread
            .spawn(move || drop(sender.send(execute(&own.work, &own.job))))
            .map_err(|error| BackendError::Unavailable(format!("cannot start a thread: {error}")))?;
        // This also keeps a result that nobody has read from answering the same request on another day.
        tokio::spawn(async move {
            while let Some(asked_at) = watched.upgrade().map(|running| running.cancel_if_abandoned()) {
                tokio::time::sleep(LEASE.saturating_sub(asked_at.elapsed()).max(LEASE / 4)).await;
            }
        });
        lanes.insert(lane.clone(), running.clone());
        Ok(running)
    }

    fn find(&self, lane: &L) -> Option<Arc<Running<W, R>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(lane).cloned()
    }

    fn forget(&self, running: &Arc<Running<W, R>>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).retain(|_, other| !Arc::ptr_eq(running, other));
    }
}

impl<W, R> Running<W, R> {
    /// Returns when it was last asked for.
    fn cancel_if_abandoned(&self) -> Instant {
        let asked_at = *self.asked_at.lock().unwrap_or_else(PoisonError::into_inner);
        if asked_at.elapsed() >= LEASE {
            self.job.cancel();
        }
        asked_at
    }
}
