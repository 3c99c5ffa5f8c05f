//! Follows one GitSource: polls it, validates new commits, and reconciles the last valid one.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use hearth_backends::Backends;
use hearth_engine::store::EventKind;
use hearth_engine::{Key, Store, WriteError};
use hearth_kinds::git_source::short_commit;
use hearth_kinds::{GitSource, GitSourceStatus};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_meta::{Reason, Summary, Text, Time, text};
use serde_json::json;
use tokio_util::sync::CancellationToken;

use super::Checkout;
use super::fetch::{Failure, Fetcher};
use super::saved::SavedCommits;
use super::status::{self, Outcome};
use crate::manifests::apply::{SyncOptions, record_event};
use crate::manifests::inbox::Inbox;
use crate::manifests::reconciler::{RESYNC_INTERVAL, Reconciler};
use crate::manifests::source::Source;
use crate::manifests::verdict::validate;
use crate::manifests::watch::ChangeWatcher;

/// The delay after the first failed poll. It doubles with each further one, up to the source's interval.
const FIRST_RETRY: Duration = Duration::from_secs(10);
/// Nothing triggers a reconcile when a dependent of a deleted object frees a name.
const DELETION_CHECK: Duration = Duration::from_secs(5);

pub(super) struct Worker {
    store: Store,
    key: Key,
    uid: String,
    source: Source,
    fetcher: Fetcher,
    saved: SavedCommits,
    inbox: Arc<Inbox>,
    reconciler: Reconciler,
    watcher: ChangeWatcher,
    status: GitSourceStatus,
    /// The last valid commit.
    applied: Option<Checkout>,
    /// A newer commit. It is validated in every reconcile, since the server's state may be why it was rejected.
    candidate: Option<Checkout>,
    /// The generation of the GitSource at the last poll.
    polled_generation: Option<i64>,
    next_poll: Duration,
    failure: Option<Failure>,
    failed_polls: u32,
}

impl Worker {
    pub(super) fn new(
        store: &Store,
        backends: &Backends,
        object: &GitSource,
        saved: SavedCommits,
        inbox: Arc<Inbox>,
    ) -> Self {
        let name = object.metadata.name.clone().unwrap_or_default();
        let uid = object.metadata.uid.clone().unwrap_or_default();
        let source = Source::Git { name: name.clone(), uid: uid.clone() };
        let status = object.status.clone().unwrap_or_default();
        let mut reconciler = Reconciler::new(store, &source);
        reconciler.resume(status.pending_removal.clone());
        Self {
            store: store.clone(),
            key: Key::of::<GitSource>("", name),
            fetcher: Fetcher::new(store, backends),
            watcher: ChangeWatcher::new(source.clone()),
            applied: saved.load(&uid),
            candidate: None,
            polled_generation: None,
            next_poll: Duration::ZERO,
            failure: None,
            failed_polls: 0,
            uid,
            source,
            saved,
            inbox,
            reconciler,
            status,
        }
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        loop {
            // Before the reconcile, so that changes during it are not missed.
            let mut changes = self.watcher.store_changes(&self.store);
            let result = AssertUnwindSafe(self.reconcile(&stop)).catch_unwind().await;
            let next = result.unwrap_or_else(|_| {
                tracing::error!(source = %self.source, "a reconcile panicked");
                RESYNC_INTERVAL
            });
            let (inbox, clock) = (self.inbox.clone(), self.store.clock().clone());
            tokio::select! { biased;
                () = stop.cancelled() => return,
                () = changes.next_relevant() => {}
                () = inbox.woken() => {}
                () = clock.sleep(next) => {}
            }
        }
    }

    fn read_object(&self) -> Option<Arc<GitSource>> {
        self.store.by_uid(&self.uid)?.as_kind::<GitSource>().cloned()
    }

    /// Returns the time until the next reconcile without a change.
    async fn reconcile(&mut self, stop: &CancellationToken) -> Duration {
        let Some(object) = self.read_object() else { return RESYNC_INTERVAL };
        let request =
            object.metadata.annotations.as_ref().and_then(|all| all.get(RECONCILE_REQUESTED_AT)).cloned();
        let mut outcome = Outcome { observe_only: self.store.observe_only(), ..Outcome::default() };
        let mut next = RESYNC_INTERVAL;
        if outcome.observe_only.is_none() && !object.spec.suspend {
            let is_requested = request != self.status.last_handled_reconcile_at;
            let is_polled = stop.run_until_cancelled(self.poll_if_due(&object, is_requested)).await.is_some();
            // A poll can take minutes, in which the source may have been changed, suspended or deleted.
            let generation = self.read_object().and_then(|object| object.metadata.generation);
            if !is_polled || generation != object.metadata.generation {
                return RESYNC_INTERVAL;
            }
            outcome = self.sync(object.spec.prune).await;
            next = next.min(self.next_poll.saturating_sub(self.store.clock().elapsed()));
        } else {
            self.inbox.set_newest(None);
        }
        self.status.last_handled_reconcile_at = request;
        self.publish(&object, &outcome).await;
        if outcome.awaits_deletion { next.min(DELETION_CHECK) } else { next }
    }

    async fn poll_if_due(&mut self, object: &GitSource, is_requested: bool) {
        if self.polled_generation != object.metadata.generation {
            self.fetcher.forget_commit();
            self.candidate = None;
        } else if !is_requested && self.store.clock().elapsed() < self.next_poll {
            return;
        }
        self.failure = self.poll(object).await.err();
        self.polled_generation = object.metadata.generation;
        let mut delay = Duration::from_secs(object.spec.interval_seconds.unsigned_abs());
        if self.failure.is_some() {
            delay = delay.min(FIRST_RETRY.saturating_mul(2_u32.saturating_pow(self.failed_polls)));
            self.failed_polls = self.failed_polls.saturating_add(1);
        } else {
            self.failed_polls = 0;
        }
        self.next_poll = self.store.clock().elapsed() + delay;
    }

    async fn poll(&mut self, object: &GitSource) -> Result<(), Failure> {
        let url = &object.spec.url;
        if self.status.url.as_ref() != Some(url) {
            (self.status.url, self.status.host_key) = (Some(url.clone()), None);
        }
        self.fetcher.read_keys(url, &mut self.status).await?;
        let mut remote = self.fetcher.remote(object, self.status.host_key.as_ref())?;
        let head = self.fetcher.poll(&remote).await?;
        if head.host_key.is_some() {
            // The key is pinned durably before anything from that host is applied.
            self.status.host_key.clone_from(&head.host_key);
            remote.host_key.clone_from(&head.host_key);
            self.write_status().await.map_err(storage_failure)?;
        }
        if !self.fetcher.has_loaded(&head.commit) {
            // The branch no longer has the rejected commit, which must not be applied even if this fetch fails.
            self.candidate = None;
            self.fetcher.forget_commit();
            let checkout = self.fetcher.fetch(&remote, &object.spec, &self.source).await?;
            self.status.fetched_commit = Some(checkout.commit.clone());
            self.candidate = Some(checkout);
        }
        Ok(())
    }

    fn options(&self, checkout: &Checkout, prune: bool) -> SyncOptions {
        SyncOptions { source: self.source.clone(), commit: Some(checkout.commit.clone()), prune }
    }

    /// Passes the declared objects to the watcher, and the newest commit to adoption.
    fn share_checkouts(&self, prune: bool) {
        let checkouts = || self.candidate.iter().chain(&self.applied);
        let keys = checkouts().flat_map(|it| &it.tree.objects).map(|declared| declared.key.clone());
        self.watcher.set_declared(keys);
        self.inbox.set_newest(checkouts().next().map(|it| (it.tree.clone(), self.options(it, prune))));
    }

    /// Accepts the candidate if it is valid, and reconciles the last valid commit.
    async fn sync(&mut self, prune: bool) -> Outcome {
        let mut outcome = Outcome { failure: self.failure.clone(), ..Outcome::default() };
        let inbox = self.inbox.clone();
        let _syncing = inbox.adoption.lock().await;
        self.share_checkouts(prune);
        if let Some(candidate) = &self.candidate {
            let verdict = validate(&self.store, &candidate.tree, &self.options(candidate, prune)).await;
            if !verdict.is_accepted() {
                outcome.rejection = Some(verdict);
            } else if let Err(failure) = self.save(candidate).await {
                outcome.failure = Some(failure);
            } else {
                self.applied = self.candidate.take();
            }
        }
        let Some(applied) = &self.applied else { return outcome };
        let options = self.options(applied, prune);
        let report = self.reconciler.reconcile(&applied.tree, &options, inbox.take_decision()).await;
        outcome.awaits_deletion = !report.problems.is_empty()
            && self.store.all().iter().any(|object| object.is_terminating() && self.source.manages(object));
        outcome.report = Some(report);
        self.status.objects = applied.tree.objects.len().try_into().ok();
        if self.status.applied_commit != options.commit {
            let message =
                text!(CommitApplied, "Applied commit {commit}", commit = short_commit(&applied.commit));
            record_event(&self.store, (&self.key, &self.uid), EventKind::Normal, "CommitApplied", message)
                .await;
            self.status.applied_commit = options.commit;
            self.status.applied_at = Some(Time(self.store.clock().now()));
        }
        outcome
    }

    /// A commit is applied only once it is saved. Otherwise a restart would return to the commit before it.
    async fn save(&self, checkout: &Checkout) -> Result<(), Failure> {
        self.source.remove_other_managers(&self.store, &checkout.tree).await.map_err(storage_failure)?;
        self.saved.save(&self.uid, checkout).map_err(|error| storage_failure(format!("{error:#}")))
    }

    async fn publish(&mut self, object: &GitSource, outcome: &Outcome) {
        let before = self.status.common.message.clone();
        status::update(&mut self.status, object, outcome, self.store.clock().now());
        let common = &self.status.common;
        if let (Some(reason), Some(message)) = (common.reason, common.message.clone())
            && common.message != before
            && common.summary != Some(Summary::Paused)
        {
            record_event(&self.store, (&self.key, &self.uid), EventKind::Warning, reason.as_str(), message)
                .await;
        }
        match self.write_status().await {
            Ok(()) | Err(WriteError::NotFound(_)) => {}
            Err(error) => tracing::warn!(source = %self.source, %error, "cannot write the status"),
        }
    }

    /// An unchanged status causes no write.
    async fn write_status(&self) -> Result<(), WriteError> {
        self.store.update_status(&self.key, &self.uid, json!(self.status)).await.map(drop)
    }
}

fn storage_failure(cause: impl std::fmt::Display) -> Failure {
    let message =
        text!(CommitNotSaved, "Cannot save the fetched commit: {cause}", cause = Text::detail(cause));
    Failure { reason: Reason::StepFailed, message }
}
