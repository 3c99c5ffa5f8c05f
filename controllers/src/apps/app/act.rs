//! Executes one step that the App controller has planned, such as creating a Container object or saving the app's
//! files.
//!
//! A step writes to the store (Hearth's object database) or to the app's directory on disk. That directory holds the
//! journal, which tracks an update's progress, and the recovery record, which lists the app's objects in case the store
//! is lost. A data directory's `instance` is the UID of its App, and its `marker` is the UID of its Volume object.

use futures::future::join_all;
use hearth_backends::BackendError;
use hearth_backends::snapshots::Creation;
use hearth_backends::volumes::ListedDataDir;
use hearth_engine::controller::{Desired, StepContext, StepError, Unavailable};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, WriteError, WriteOptions};
use hearth_kinds::{App, AppSpec, Container};
use hearth_meta::labels::{AUTOMATIC_REQUEST_PREFIX, OWNER_UID, RESTART_REQUESTED_AT};
use hearth_meta::{Reason, Text, text};

use super::observe::list_children;
use super::record::{Origin, RECORD, deletion_record};
use super::update::journal::Journal;
use super::{AppController, AppObservation, AppStep, remove_snapshots};
use crate::support::errors::step_error;
use crate::support::route_swap::release_old_addresses;

impl AppController {
    pub(super) async fn execute(
        &self,
        step: &AppStep,
        desired: &Desired<App>,
        cx: &StepContext,
    ) -> Result<(), StepError> {
        let node = hearth_meta::node::node_of(&desired.object.metadata);
        if self.store.by_uid(desired.uid()).is_some_and(|app| app.node() != node) {
            // The app has moved to another machine since the plan was made, so that machine's controller now manages
            // it.
            return Ok(());
        }
        match step {
            AppStep::UseKeptData { id } => self.use_kept_data(desired, id).await,
            AppStep::Move(work) => self.move_data(work, desired.uid(), cx).await,
            AppStep::SaveFiles | AppStep::SaveRecord { .. } => {
                let observed = self.observe_again(desired).await?;
                self.files.save_files(desired.uid(), &observed.files).await.map_err(step_error)
            }
            AppStep::Decide(journal) => {
                self.mark_unlisted_files(journal, desired).await?;
                Box::pin(self.save_journal(journal, desired)).await
            }
            AppStep::RecordHook(journal)
            | AppStep::RecordRepair(journal)
            | AppStep::RecordSchedules(journal) => Box::pin(self.save_journal(journal, desired)).await,
            AppStep::RecordRun { journal, schedule, job } => {
                let job =
                    job.as_ref().and_then(|name| self.store.find::<Container>(desired.namespace(), name));
                let mut journal = journal.clone();
                Box::pin(self.save_schedule_log(&mut journal, schedule, job.as_deref())).await;
                Box::pin(self.save_journal(&journal, desired)).await
            }
            AppStep::StartTrial(copy) => Box::pin(self.start_trial(copy, desired)).await,
            AppStep::StopTrialCopy { name } => self.stop_trial_copy(name, desired).await,
            AppStep::FillTrialCopy => self.fill_trial_copy(desired).await,
            AppStep::CheckSpace { paths } => self.check_space(paths, desired).await,
            AppStep::CompareBaseSystems(images) => self.compare_base_systems(images, desired.uid()).await,
            // These steps only appear in a preview, and change nothing.
            AppStep::Refuse(_) | AppStep::ChangeData(_) | AppStep::Defer(_) => Ok(()),
            AppStep::RecordDeletion => self.record_deletion(desired).await,
            AppStep::Rename { local_name } => self.rename(desired, local_name.clone()).await,
            AppStep::RequestRestart { .. } => {
                self.request_restart(desired, format!("{AUTOMATIC_REQUEST_PREFIX}{:.0}", desired.now)).await
            }
            AppStep::RequestScheduledRestart { request, .. } => {
                self.request_restart(desired, request.clone()).await
            }
            AppStep::RenameChild { from, child } => self.rename_child(from, child).await,
            AppStep::RemoveFiles => self.remove_files(desired).await,
            AppStep::Apply(children) | AppStep::Stop(children, _) => {
                // All are tried, even if one is rejected; the first error is reported.
                let results = join_all(children.iter().map(|child| self.apply(child, desired))).await;
                results.into_iter().collect()
            }
            AppStep::Delete { kind, name, uid } => {
                // Images are the only children without a namespace.
                let namespace = if kind == "Image" { "" } else { desired.namespace() };
                self.delete(Key::new(kind, namespace, name), uid).await
            }
        }
    }

    /// Deletes the app's snapshots and files. Also deletes restored directories that never got their Volumes, because
    /// they would block the next restore.
    async fn remove_files(&self, desired: &Desired<App>) -> Result<(), StepError> {
        remove_snapshots(&*self.snapshots, desired.uid()).await.map_err(step_error)?;
        // The copy of a trial may be deleted before the markers of its directories are reserved.
        let is_trial = super::update::trial::origin_of(&desired.object.metadata).is_some();
        if is_trial || !self.store.reserved_uids().is_empty() {
            let mut left = self.volumes.list().await.map_err(step_error)?;
            left.retain(|it| it.data_dir.instance == desired.uid());
            left.retain(|it| is_trial || self.store.is_uid_reserved(&it.marker));
            for ListedDataDir { data_dir, marker, .. } in left {
                self.volumes.remove(&data_dir, &marker).await.map_err(step_error)?;
                let released = self.store.release_uid(&marker).await;
                released.map_err(|error| StepError::new(Reason::StepFailed, Text::detail(error)))?;
            }
        }
        self.files.remove_files(desired.uid()).await.map_err(step_error)
    }

    /// Observes the app again, right before a step overwrites its recovery record. Snapshots that only the old record
    /// lists are first restored to the store, so that they are not lost.
    pub(super) async fn observe_again(&self, desired: &Desired<App>) -> Result<AppObservation, StepError> {
        let unavailable = |error: Unavailable| StepError::new(Reason::BackendUnavailable, error.0);
        let observed = Box::pin(self.observe_app(desired)).await.map_err(unavailable)?;
        if observed.recorded_snapshots.is_empty() {
            return Ok(observed);
        }
        self.restore_snapshots(desired.uid(), observed.recorded_snapshots).await?;
        Box::pin(self.observe_app(desired)).await.map_err(unavailable)
    }

    /// Saves the journal and, if possible, the recovery record, so that the record lists the Snapshots that the journal
    /// needs.
    pub(super) async fn save_journal(
        &self,
        journal: &Journal,
        desired: &Desired<App>,
    ) -> Result<(), StepError> {
        let (observed, mut journal) = (self.observe_again(desired).await?, journal.clone());
        self.save_failed_logs(&mut journal, &observed).await;
        let mut files = if observed.files_saved && !desired.deleting {
            observed.files
        } else {
            self.files.load_files(desired.uid()).await.map_err(step_error)?.unwrap_or_default()
        };
        journal.write(&observed.updates.sources, &mut files);
        self.files.save_files(desired.uid(), &files).await.map_err(step_error)
    }

    async fn check_space(&self, paths: &[String], desired: &Desired<App>) -> Result<(), StepError> {
        let space = match self.snapshots.measure(desired.uid(), paths).await {
            Ok(estimate) => estimate.shortage().map_or(Ok(()), Err),
            Err(error @ (BackendError::Unavailable(_) | BackendError::Failed(_))) => {
                return Err(step_error(error));
            }
            Err(error) => Err(text!(
                DataCannotBeCopied,
                "Cannot copy the app's data: {error}",
                error = Text::detail(error)
            )),
        };
        if space.is_ok() {
            self.prepare_snapshot(paths, desired).await?;
        }
        self.notes.record_space(desired.uid(), space);
        Ok(())
    }

    /// Copies data ahead of the snapshot. Without this copy the snapshot only takes longer, so the only error is a
    /// backend that doesn't respond.
    async fn prepare_snapshot(&self, paths: &[String], desired: &Desired<App>) -> Result<(), StepError> {
        loop {
            match self.snapshots.prepare(desired.uid(), paths).await {
                Ok(Creation::Running(_)) => {}
                Err(error @ BackendError::Unavailable(_)) => return Err(step_error(error)),
                Ok(_) | Err(_) => return Ok(()),
            }
        }
    }

    /// Sets `spec.localName`, unless a user has set it since the plan was made.
    async fn rename(&self, desired: &Desired<App>, local_name: String) -> Result<(), StepError> {
        let key = Key::of::<App>(desired.namespace(), desired.name());
        let rename = move |spec: &mut AppSpec| _ = spec.local_name.get_or_insert_with(|| local_name.clone());
        let written = self.store.update_spec::<App>(&key, &WriteOptions::controller("app"), rename).await;
        written.map(drop).map_err(write_failed)
    }

    /// Sets the restart annotation, unless a user has requested a restart since the plan was made.
    async fn request_restart(&self, desired: &Desired<App>, request: String) -> Result<(), StepError> {
        let annotations = desired.object.metadata.annotations.as_ref();
        let previous_request = annotations.and_then(|all| all.get(RESTART_REQUESTED_AT)).cloned();
        let change = move |stored: &Object| {
            let mut new = stored.clone();
            if stored.annotation(RESTART_REQUESTED_AT) == previous_request.as_deref() {
                let annotations = new.metadata.annotations.get_or_insert_default();
                annotations.insert(RESTART_REQUESTED_AT.into(), request.clone());
            }
            Ok(new)
        };
        let key = Key::of::<App>(desired.namespace(), desired.name());
        self.store
            .update(&key, &WriteOptions::controller("app"), change)
            .await
            .map(drop)
            .map_err(write_failed)
    }

    pub(super) async fn delete(&self, key: Key, uid: &str) -> Result<(), StepError> {
        let preconditions = Preconditions { uid: Some(uid.to_owned()), resource_version: None };
        match self.store.delete(Deletion { key, preconditions }, &WriteOptions::controller("app")).await {
            // A conflict means that the object with this uid is already deleted and a new one has its name.
            Ok(_) | Err(WriteError::NotFound(_) | WriteError::Conflict(_)) => Ok(()),
            Err(error) => Err(write_failed(error)),
        }
    }

    /// Marks the app as deleted in the recovery record. The other files stay for a later recovery.
    async fn record_deletion(&self, desired: &Desired<App>) -> Result<(), StepError> {
        let Some(mut files) = self.files.load_files(desired.uid()).await.map_err(step_error)? else {
            return Ok(());
        };
        self.note_kept_data(desired).await.map_err(write_failed)?;
        let children = list_children(&self.store, desired);
        let record = deletion_record(&desired.object, &Origin::of(&self.store, &desired.object), &children);
        files.insert(RECORD.to_owned(), record);
        self.files.save_files(desired.uid(), &files).await.map_err(step_error)
    }

    async fn apply(&self, child: &Object, desired: &Desired<App>) -> Result<(), StepError> {
        let options = WriteOptions::controller("app");
        let key = child.key();
        let Some(existing) = self.store.get(&key) else {
            return self.store.create(child.clone(), &options).await.map(|_| ()).map_err(write_failed);
        };
        if !self.is_orphaned_image(&existing) {
            check_ownership(&existing, desired.uid())?;
        }
        let declared = child.clone();
        let change = move |stored: &Object| Ok(with_declared_fields(stored, &declared));
        let written = self.store.update(&key, &options, change).await.map(drop);
        if matches!(written, Err(WriteError::Invalid(_))) {
            // The rejection is reported in any case, and the step is retried.
            let _ = release_old_addresses(&self.store, child, &options).await;
        }
        written.map_err(write_failed)
    }

    /// Whether the app of an Image object no longer exists. An Image holds no data, so another app may take
    /// it over.
    fn is_orphaned_image(&self, existing: &Object) -> bool {
        let labels = existing.metadata.labels.as_ref();
        let app_uid = labels.and_then(|labels| labels.get(OWNER_UID));
        existing.kind == "Image"
            && !existing.is_terminating()
            && existing.owners().next().is_none()
            && app_uid.is_some_and(|uid| self.store.by_uid(uid).is_none())
    }
}

/// An existing object is changed only if it is a child of the app, by owner or label, and is not being
/// deleted.
pub(super) fn check_ownership(existing: &Object, app_uid: &str) -> Result<(), StepError> {
    let key = existing.key();
    if existing.is_terminating() {
        let message = text!(ChildIsRecreated, "{key} is being deleted and will then be recreated");
        return Err(StepError::new(Reason::Removing, message));
    }
    let labels = existing.metadata.labels.as_ref();
    let is_labelled = labels.and_then(|labels| labels.get(OWNER_UID)).is_some_and(|uid| uid == app_uid);
    if is_labelled || existing.owners().any(|owner| owner == app_uid) {
        return Ok(());
    }
    Err(StepError::new(
        Reason::NameConflict,
        text!(ChildHasOtherOwner, "{key} already exists and belongs to another owner"),
    ))
}

/// The stored object with the fields that the app declares: spec, labels and owner.
pub(crate) fn with_declared_fields(stored: &Object, declared: &Object) -> Object {
    let mut new = stored.clone();
    new.metadata.labels = declared.metadata.labels.clone();
    new.metadata.owner_references = declared.metadata.owner_references.clone();
    for name in super::children::DECLARED_ANNOTATIONS {
        if let Some(value) = declared.annotation(name) {
            new.metadata.annotations.get_or_insert_default().insert(name.to_owned(), value.to_owned());
        } else if let Some(annotations) = &mut new.metadata.annotations {
            annotations.remove(name);
        }
    }
    if let Some(spec) = declared.body.get("spec") {
        new.body.insert("spec".into(), spec.clone());
    }
    new
}

pub(super) fn write_failed(error: WriteError) -> StepError {
    let reason = match &error {
        WriteError::Invalid(_) => Reason::InvalidSpec,
        _ => Reason::StepFailed,
    };
    StepError::new(reason, Text::detail(error))
}
