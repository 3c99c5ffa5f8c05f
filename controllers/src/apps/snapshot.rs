//! The Snapshot controller makes local copies of an app's data, so that an update can be rolled back. A Snapshot object
//! describes one *copy* on disk. A Snapshot with `spec.restoreFrom` performs a rollback: it moves the app's current
//! data into its own copy, and puts the other Snapshot's data in its place. Copies are deleted when they expire.
//!
//! - **Reads** the copy on the disk, the update in the App's status, and the other Snapshots of the namespace.
//! - **Owns** the copy. The App controller creates the Snapshots, and keeps the app stopped until they are taken.
//! - **Triggered by** changes of Snapshots and of the App's update, and by a periodic check that finds expired copies.
//! - **Never** takes or restores a Snapshot twice, because the app's data may have changed since. It never deletes a
//!   Snapshot that a running update or restore needs. A copy whose object is lost stays until it expires.
//! - **Keeps** the data that a rollback or restore replaced, since it may contain recent work, until a user deletes its
//!   Snapshot or deletes the app with its data. If the Snapshot object is lost in another way, a new one is created;
//!   see [`unclaimed`]. Data that a restore found on the disk of a lost server expires once an admin has rolled back to
//!   it or declined it.
//! - **When a copy fails** `status.failure` says why, and the app can run again. A restore is retried until it
//!   succeeds, with two exceptions: its source is missing or damaged, or a user-requested rollback fails before it has
//!   changed any data.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::Snapshots;
use hearth_backends::snapshots::{
    CopyProgress, Creation, NewSnapshot, ObservedSnapshot, RestoreSource, SnapshotId, SnapshotState,
};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, StepContext, StepError,
    Unavailable, Watch, Watches,
};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Query, Store, WriteOptions};
use hearth_kinds::app::UpdatePhase;
use hearth_kinds::snapshot::RETENTION;
use hearth_kinds::{App, DataPolicy, Snapshot};
use hearth_meta::labels::ROLLBACK;
use hearth_meta::{ObjectRef, Progress, Reason, Text, Time, Timestamp, Unit};

use crate::support::errors::{step_error, unavailable};
use crate::support::typed::ResourceExt;

pub use plan::SnapshotStep;
pub(crate) use unclaimed::{replaced_data, replaced_data_name};

mod plan;
mod unclaimed;

pub struct SnapshotController {
    store: Store,
    snapshots: Arc<dyn Snapshots>,
    unclaimed: unclaimed::UnclaimedCopies,
}

/// Observed state of a Snapshot, and of the objects that use it.
#[derive(Default)]
pub struct SnapshotObservation {
    /// The copy on disk, if there is one.
    state: Option<SnapshotState>,
    /// Whether an update or rollback of the App is running, or a rollback is requested.
    is_app_updating: bool,
    /// Whether this Snapshot was created to save the app's data at the start of that update or rollback.
    is_starting_point: bool,
    /// The objects that need this Snapshot: the App during an update, and Snapshots that are about to restore from it.
    needed_by: Vec<ObjectRef>,
    /// Whether the App's last rollback has succeeded in restoring this Snapshot.
    is_restored: bool,
    /// Whether the Snapshot's expiry time has passed. Never set for replaced data that must be kept.
    has_expired: bool,
    /// Whether the copy is older than the standard retention period, even if this Snapshot doesn't expire.
    is_old: bool,
    /// Whether the object is being deleted, but its data has to stay.
    outlives_object: bool,
}

impl SnapshotController {
    pub fn new(store: Store, snapshots: Arc<dyn Snapshots>) -> Self {
        Self { store, snapshots, unclaimed: unclaimed::UnclaimedCopies::default() }
    }

    async fn take(&self, desired: &Desired<Snapshot>, cx: &StepContext) -> Result<(), StepError> {
        let spec = &desired.object.spec;
        let source_of = |name: &String| match self.store.get(&Key::of::<Snapshot>(desired.namespace(), name))
        {
            Some(source) => RestoreSource::Uid(source.uid().to_owned()),
            None => RestoreSource::Deleted,
        };
        let new = NewSnapshot {
            id: id(desired),
            paths: spec.paths.clone(),
            restore_from: spec.restore_from.as_ref().map(source_of),
            taken_at: Time(desired.now),
        };
        loop {
            match self.snapshots.create(&new).await {
                Ok(Creation::Running(copied)) => (cx.progress)(progress(&new, copied)),
                Ok(Creation::Complete) => return Ok(()),
                Ok(Creation::NoSpace(estimate)) => {
                    return Err(StepError::new(Reason::DiskFull, estimate.shortage().unwrap_or_default()));
                }
                Ok(Creation::SourceUnusable(why)) => {
                    return Err(StepError::new(Reason::DataMissing, Text::detail(why)));
                }
                Err(error) => return Err(self.classify_failure(&new, step_error(error)).await),
            }
        }
    }

    /// A failed restore that has left nothing on the disk has changed no data. Only then may it be abandoned.
    async fn classify_failure(&self, new: &NewSnapshot, error: StepError) -> StepError {
        let is_refused_restore = new.restore_from.is_some() && error.reason == Reason::StepFailed;
        if is_refused_restore && self.snapshots.inspect(&new.id).await == Ok(None) {
            return StepError::new(Reason::DataNotWritable, error.message);
        }
        error
    }

    fn has_expired(&self, copy: &ObservedSnapshot) -> bool {
        self.time_left(&plan::expiry(&copy.taken_at)).is_zero()
    }

    /// After a clock jump or a long shutdown, a snapshot is kept past `expires_at` until it has reached its full age.
    fn time_left(&self, expires_at: &Time) -> Duration {
        let kept_since = expires_at.0.saturating_sub(RETENTION).unwrap_or(expires_at.0);
        RETENTION.saturating_sub(self.store.age_of(kept_since).unsigned_abs())
    }

    fn kept_until(&self, copy: &ObservedSnapshot) -> Option<Timestamp> {
        let left = self.time_left(&plan::expiry(&copy.taken_at));
        self.store.clock().now().saturating_add(left).ok().filter(|_| !left.is_zero())
    }

    /// Whether the Snapshot is deleted only because its App was uninstalled without its data, or has left this machine.
    fn is_left_by_app(&self, snapshot: &Snapshot) -> bool {
        match self.store.by_uid(&snapshot.spec.instance) {
            Some(app) => {
                let deletes_data =
                    app.spec_of::<App>().is_some_and(|it| it.data_policy == DataPolicy::Delete);
                app.is_terminating() && !deletes_data || !self.store.is_in_view(&app)
            }
            None => snapshot.metadata.owner_references.as_ref().is_some_and(|owners| !owners.is_empty()),
        }
    }

    async fn expire(&self, desired: &Desired<Snapshot>) -> Result<(), StepError> {
        let deletion = Deletion {
            key: Key::of::<Snapshot>(desired.namespace(), desired.name()),
            preconditions: Preconditions { uid: Some(desired.uid().to_owned()), resource_version: None },
        };
        let deleted = self.store.delete(deletion, &WriteOptions::controller(Self::NAME)).await;
        deleted.map(drop).map_err(|error| StepError::new(Reason::StepFailed, Text::detail(error)))
    }
}

/// After a crash, the status may not show yet that the rollback has begun.
fn awaits_rollback(app: &App) -> bool {
    let request = app.metadata.annotations.as_ref().and_then(|annotations| annotations.get(ROLLBACK));
    request.is_some()
        && request != app.status.as_ref().and_then(|status| status.observed_requests.get(ROLLBACK))
}

#[async_trait]
impl Controller for SnapshotController {
    type Kind = Snapshot;
    type Subject = Desired<Snapshot>;
    type Observed = SnapshotObservation;
    type Step = SnapshotStep;

    const NAME: &'static str = "snapshot";

    fn watches(&self) -> Watches {
        let of_app = |app: &Object, store: &Store| {
            store
                .keys_where::<Snapshot>(app.metadata.namespace.as_deref(), |it| it.spec.instance == app.uid())
        };
        let source = |snapshot: &Object, _: &Store| {
            let namespace = snapshot.metadata.namespace.as_deref().unwrap_or_default();
            let name = snapshot.spec_of::<Snapshot>().and_then(|spec| spec.restore_from.as_ref());
            Vec::from_iter(name.map(|name| Key::of::<Snapshot>(namespace, name)))
        };
        let apps = Watch::of::<App>(of_app).if_changed(|old, new| {
            old.status_differs::<App, _>(new, |it| (&it.update, &it.observed_requests))
        });
        Watches { owned: Vec::new(), related: vec![apps, Watch::of::<Snapshot>(source)] }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let listed = self.snapshots.list().await.map_err(unavailable)?;
        self.unclaimed.create_objects(&self.store, &listed).await;
        let resource = |(SnapshotId { instance, uid }, state)| {
            let copy = if let SnapshotState::Complete(copy) = &state { Some(copy) } else { None };
            ExternalResource {
                name: format!("{instance}/snapshots/{uid}"),
                uid,
                lineage: self.store.lineage().to_owned(),
                fingerprint: copy.is_some_and(|copy| !self.has_expired(copy)).to_string(),
                store_version: 0,
                keep_until: if state.has_replaced_data() {
                    Some(Timestamp::MAX)
                } else {
                    copy.and_then(|copy| self.kept_until(copy))
                },
            }
        };
        Ok(listed.into_iter().map(resource).collect())
    }

    async fn observe(&self, desired: &Desired<Snapshot>) -> Result<SnapshotObservation, Unavailable> {
        let state = self.snapshots.inspect(&id(desired)).await.map_err(unavailable)?;
        // The app may have been renamed since.
        let app_key = self.store.by_uid(&desired.object.spec.instance).map(|app| app.key());
        let app_key =
            app_key.unwrap_or_else(|| Key::of::<App>(desired.namespace(), &desired.object.spec.app));
        let app = self
            .store
            .get(&app_key)
            .map(|app| app.read::<App>().cloned())
            .transpose()
            .map_err(Unavailable)?;
        let update = app.as_ref().and_then(|app| app.status.as_ref()?.update.as_ref());
        let succeeded = update.filter(|update| update.phase == UpdatePhase::Succeeded);
        let set_aside = succeeded.and_then(|update| update.snapshot.as_deref());
        let update = update.filter(|update| !update.phase.is_finished());
        let is_this = |name: &Option<String>| name.as_deref() == Some(desired.name());
        let others = self
            .store
            .read_all::<Snapshot>(&Query::of::<Snapshot>().in_namespace(desired.namespace()))
            .map_err(Unavailable)?;
        let restores =
            others.iter().filter(|other| is_this(&other.spec.restore_from) && plan::is_pending(other));
        let mut needed_by = Vec::from_iter(restores.map(|restore| restore.reference()));
        let is_starting_point = update.is_some_and(|update| is_this(&update.snapshot));
        // The App learns that its data was restored only from the Snapshot of the restore.
        let is_restore = desired.object.spec.restore_from.is_some();
        needed_by.extend(update.filter(|_| is_restore || is_starting_point).map(|_| app_key.reference()));
        let is_app_updating = update.is_some() || app.as_deref().is_some_and(awaits_rollback);
        let is_restored =
            others.iter().any(|it| Some(it.name()) == set_aside && is_this(&it.spec.restore_from));
        let expires_at = desired.object.status.as_ref().and_then(|status| status.expires_at.as_ref());
        let is_displaced = desired.object.holds_displaced_work();
        let has_expired = !is_displaced && expires_at.is_some_and(|time| self.time_left(time).is_zero());
        let copy = if let Some(SnapshotState::Complete(copy)) = &state { Some(copy) } else { None };
        let is_old = copy.is_some_and(|copy| self.has_expired(copy));
        let outlives_object =
            desired.deleting && is_displaced && copy.is_some() && self.is_left_by_app(&desired.object);
        Ok(SnapshotObservation {
            state,
            is_app_updating,
            is_starting_point,
            needed_by,
            is_restored,
            has_expired,
            is_old,
            outlives_object,
        })
    }

    fn diff(&self, desired: &Desired<Snapshot>, observed: &SnapshotObservation) -> Comparison {
        match observed.state {
            _ if observed.outlives_object && observed.needed_by.is_empty() => Comparison::Absent,
            Some(SnapshotState::Complete(_)) => Comparison::Owned(Vec::new()),
            Some(_) if desired.deleting => Comparison::Owned(Vec::new()),
            _ => Comparison::Absent,
        }
    }

    fn plan(&self, desired: &Desired<Snapshot>, observed: &SnapshotObservation) -> Plan<SnapshotStep> {
        plan::plan(desired, observed)
    }

    fn restriction(&self, _: &Desired<Snapshot>, _: &SnapshotObservation) -> Option<SnapshotStep> {
        None
    }

    async fn act(
        &self,
        step: &SnapshotStep,
        desired: &Desired<Snapshot>,
        cx: &StepContext,
    ) -> Result<(), StepError> {
        match step {
            SnapshotStep::Copy | SnapshotStep::Restore { .. } => self.take(desired, cx).await,
            SnapshotStep::Expire => self.expire(desired).await,
            SnapshotStep::Cancel => self.snapshots.cancel(&id(desired)).await.map_err(step_error),
            SnapshotStep::Delete => self.snapshots.remove(&id(desired)).await.map_err(step_error),
        }
    }

    fn status(
        &self,
        desired: &Desired<Snapshot>,
        observed: Result<&SnapshotObservation, &Unavailable>,
        outcome: &Outcome<SnapshotStep>,
    ) -> StatusReport<Snapshot> {
        plan::status(desired, observed, outcome)
    }

    async fn remove_orphan(&self, orphan: &ExternalResource) -> Result<(), StepError> {
        let instance = orphan.name.split('/').next().unwrap_or_default().to_owned();
        let id = SnapshotId { instance, uid: orphan.uid.clone() };
        match self.snapshots.inspect(&id).await.map_err(step_error)? {
            // A restore may have completed since the listing.
            Some(state) if state.has_replaced_data() => Ok(()),
            Some(SnapshotState::Complete(copy)) if self.has_expired(&copy) => {
                self.snapshots.remove(&id).await
            }
            _ => self.snapshots.cancel(&id).await,
        }
        .map_err(step_error)
    }
}

fn id(desired: &Desired<Snapshot>) -> SnapshotId {
    SnapshotId { instance: desired.object.spec.instance.clone(), uid: desired.uid().to_owned() }
}

fn progress(new: &NewSnapshot, copied: CopyProgress) -> Progress {
    Progress {
        unit: Some(Unit::Bytes),
        done: copied.done_bytes.try_into().ok(),
        of: copied.total_bytes.try_into().ok().filter(|total| *total > 0),
        ..Progress::new(if new.restore_from.is_some() { "Restoring" } else { "Copying" }, 1, 1)
    }
}
