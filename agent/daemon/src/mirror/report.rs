//! Reports statuses and events as soon as they are committed, and a heartbeat when there are none.
//!
//! An event that repeats while the server is away arrives once, with the time of its arrival.

use std::collections::BTreeSet;
use std::sync::Arc;

use hearth_agent_client::mirror::copy::is_run_by_agent;
use hearth_agent_client::mirror::messages::{Connect, Copies, HEARTBEAT_INTERVAL, Heartbeat, Report};
use hearth_agent_client::mirror::store_error;
use hearth_backends::BackendError;
use hearth_engine::Store;
use hearth_engine::store::{EventCursor, EventQuery, NewEvent};
use hearth_meta::Timestamp;
use tokio::net::UnixStream;
use tokio::sync::watch;

use super::Mirror;
use super::apply::{is_bound, references};
use crate::upgrade;

/// After a long absence the server gets only the newest events.
const MAX_EVENTS: usize = 1000;

/// What the connected server has received. It connects again if it misses an answer.
pub(super) struct Session {
    commits: watch::Receiver<()>,
    awaited_approvals: watch::Receiver<BTreeSet<String>>,
    /// The resourceVersions of the objects whose statuses it has.
    versions: Vec<u64>,
    cursor: Option<EventCursor>,
    events_after: Timestamp,
}

impl Mirror {
    pub(super) fn connect(&self, request: &Connect) -> Result<Copies, BackendError> {
        self.check_lineage(&request.lineage)?;
        let mut commits = self.store.watch_commits();
        commits.mark_changed();
        let session = Session {
            commits,
            awaited_approvals: self.awaited_approvals.subscribe(),
            versions: Vec::new(),
            cursor: None,
            events_after: request.events_after,
        };
        self.state().session = Some(Arc::new(session.into()));
        // A server with an older store connects again and again.
        if self.check_server().is_ok() {
            self.count_trigger("reconnect");
            self.engine.reconcile_all();
        }
        // A pruned copy disappears by itself, and the server would report it as unknown for the whole session.
        let mut copies = self.store.all();
        copies.retain(|copy| is_bound(copy) || copy.metadata.deletion_timestamp.is_none());
        Ok(references(&copies))
    }

    pub(super) fn session(&self) -> Result<Arc<tokio::sync::Mutex<Session>>, BackendError> {
        self.state().session.clone().ok_or_else(|| BackendError::NotFound("the session has ended".into()))
    }

    pub(super) async fn next_report(&self) -> Result<Report, BackendError> {
        let mut session = self.session()?.lock_owned().await;
        self.state().last_contact = Some(self.store.clock().now());
        self.store.clock().timeout(HEARTBEAT_INTERVAL, session.news()).await;
        let awaited_approvals = session.awaited_approvals.borrow_and_update().clone();
        let mut objects = self.store.all();
        objects.retain(|object| is_run_by_agent(&object.kind));
        let versions = objects.iter().map(|object| object.resource_version()).collect();
        let has_changed = std::mem::replace(&mut session.versions, versions) != session.versions;
        let statuses = objects.iter().map(|object| (object.uid().to_owned(), object.status().clone()));
        let statuses = has_changed.then(|| statuses.collect());
        Ok(Report {
            statuses,
            awaited_approvals,
            events: session.new_events(&self.store).await?,
            heartbeat: self.heartbeat().await,
        })
    }

    pub(super) async fn heartbeat(&self) -> Heartbeat {
        let docker = UnixStream::connect(&self.docker_socket).await;
        let survey = self.state().survey.clone();
        let readings = self.state().readings.clone();
        let boot_id = std::fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default();
        Heartbeat {
            readings,
            at: self.store.clock().now(),
            version: upgrade::running_version(),
            held: upgrade::find_held_version(&self.data_dir),
            boot_id: boot_id.trim().to_owned(),
            lineage: self.lineage(),
            copies: self.store.all().len(),
            last_applied: self.last_applied(),
            last_contact: self.last_contact(),
            refusal: self.check_server().err(),
            survey,
            docker_problem: docker.err().map(|error| format!("{}: {error}", self.docker_socket.display())),
        }
    }
}

impl Session {
    async fn news(&mut self) {
        tokio::select! { biased;
            _ = self.commits.changed() => {}
            _ = self.awaited_approvals.changed() => {}
        }
    }

    async fn new_events(&mut self, store: &Store) -> Result<Vec<NewEvent>, BackendError> {
        let (mut records, cursor) =
            store.events_since(&EventQuery::default(), self.cursor).await.map_err(store_error)?;
        // Times in the future mean that the clock was set back.
        let now = store.clock().now();
        records.retain(|record| record.last_at > self.events_after && record.last_at <= now);
        self.events_after =
            records.iter().map(|record| record.last_at).max().unwrap_or(self.events_after.min(now));
        self.cursor = Some(cursor);
        let skipped = records.len().saturating_sub(MAX_EVENTS);
        Ok(records.into_iter().skip(skipped).map(|record| record.event).collect())
    }
}
