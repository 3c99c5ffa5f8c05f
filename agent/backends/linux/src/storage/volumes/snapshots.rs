//! [`Snapshots`] on the local disk, beside the data that they copy.
//!
//! ```text
//! instances/<instance>/snapshots/<uid>/snapshot.json   written last and removed first; names the path of each number
//!                                      replacing.json  the same, while a restore exchanges directories
//!                                      0/ or 0.tar.zst one data directory
//! ```
//!
//! [`take`] and [`restore`] copy all directories of a snapshot, with or without an [`archive`], in background [`jobs`].
//! Backups add a [`copy`] that follows the live data, and a [`download`] that replaces it.

mod archive;
mod copy;
mod download;
mod jobs;
mod live;
mod manifest;
mod pax;
mod prepared;
mod restore;
mod take;

use std::ffi::CString;
use std::io;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::snapshots::{Creation, Estimate, NewSnapshot, RestoreSource, SnapshotId, SnapshotState};
use hearth_backends::{BackendError, Snapshots};
use hearth_trees::deletion;
use hearth_trees::directory::Directory;
use hearth_trees::job::Job;

use super::data_dir::subdirectories;
use super::files::optional_directory;
use super::{Disk, LinuxVolumes, check_instance};
use crate::storage::place::SNAPSHOTS_DIR;
pub(crate) use copy::{COPY_DIR, CopyResult, OpenFiles, Writers, on_any_device};
pub(crate) use download::{DOWNLOAD_DIR, RECEIVED_DIR};
pub(super) use jobs::Jobs;
pub(crate) use prepared::PREPARED;

#[async_trait]
impl Snapshots for LinuxVolumes {
    async fn measure(&self, instance: &str, paths: &[String]) -> Result<Estimate, BackendError> {
        let (instance, paths) = (instance.to_owned(), paths.to_vec());
        self.run_blocking(move |disk| {
            let estimate = disk.plan_copy(&instance, &paths)?.estimate;
            Ok(Estimate { free_bytes: estimate.free_bytes + disk.prepared_bytes(&instance)?, ..estimate })
        })
        .await
    }

    async fn prepare(&self, instance: &str, paths: &[String]) -> Result<Creation, BackendError> {
        let id = SnapshotId { instance: instance.into(), uid: prepared::PREPARED.into() };
        let (disk, instance, paths) = (Arc::clone(&self.disk), instance.to_owned(), paths.to_vec());
        self.jobs.poll(&id, move |job| disk.prepare_snapshot(&instance, &paths, job)).await
    }

    async fn create(&self, new: &NewSnapshot) -> Result<Creation, BackendError> {
        // The copy of an update that was cancelled may still be running.
        self.jobs
            .cancel(&SnapshotId { instance: new.id.instance.clone(), uid: prepared::PREPARED.into() })
            .await;
        let (disk, request) = (Arc::clone(&self.disk), new.clone());
        self.jobs.poll(&new.id, move |job| disk.create_snapshot(&request, job)).await
    }

    async fn inspect(&self, id: &SnapshotId) -> Result<Option<SnapshotState>, BackendError> {
        let (id, is_running) = (id.clone(), self.jobs.is_running(id));
        Ok(match self.run_blocking(move |disk| disk.observe_snapshot(&id)).await? {
            // A job may not have created its directory or synced its manifest yet.
            None | Some(SnapshotState::Complete(_)) if is_running => Some(SnapshotState::Incomplete),
            state => state,
        })
    }

    async fn list(&self) -> Result<Vec<(SnapshotId, SnapshotState)>, BackendError> {
        let mut listed = self.run_blocking(Disk::list_snapshots).await?;
        listed.retain(|(id, _)| id.uid != prepared::PREPARED || !self.jobs.is_running(id));
        Ok(listed)
    }

    async fn cancel(&self, id: &SnapshotId) -> Result<(), BackendError> {
        self.jobs.cancel(id).await;
        let id = id.clone();
        self.run_blocking(move |disk| disk.discard_incomplete(&id).and_then(|_| disk.finish_restore(&id)))
            .await
    }

    async fn remove(&self, id: &SnapshotId) -> Result<(), BackendError> {
        self.cancel(id).await?;
        let id = id.clone();
        self.run_blocking(move |disk| disk.remove_snapshot(&id)).await
    }
}

impl Disk {
    fn create_snapshot(&self, new: &NewSnapshot, job: &Job) -> Result<Creation, BackendError> {
        if new.paths.iter().enumerate().any(|(index, path)| new.paths[..index].contains(path)) {
            return Err(BackendError::Rejected("a data directory is listed twice".into()));
        }
        if !self.discard_incomplete(&new.id)? {
            if matches!(new.restore_from, Some(RestoreSource::Live(_))) {
                // A new instance may have no directory on its disk yet.
                self.ensure_in_instance(&new.id.instance, SNAPSHOTS_DIR)?;
            }
            let directory = self.create_snapshot_dir(&new.id)?;
            let prepared = match &new.restore_from {
                Some(RestoreSource::Uid(source)) => self.prepare_restore(new, source, &directory, job),
                Some(RestoreSource::Live(source)) => self.prepare_live_copy(new, source, &directory, job),
                Some(RestoreSource::Deleted) => {
                    Ok(Creation::SourceUnusable("the snapshot no longer exists".into()))
                }
                None => self.take_prepared(new, &directory, job).and_then(|is_taken| match is_taken {
                    true => Ok(Creation::Complete),
                    false => self.take(new, &directory, job),
                }),
            };
            // A partial copy would keep a full disk full.
            if !self.discard_incomplete(&new.id)? {
                return prepared;
            }
        }
        self.finish_restore(&new.id)?;
        Ok(Creation::Complete)
    }

    /// Removes a snapshot unless it has a manifest. Returns whether it has one.
    fn discard_incomplete(&self, id: &SnapshotId) -> Result<bool, BackendError> {
        match self.snapshot_state(id)? {
            Some(SnapshotState::Incomplete) => self.remove_snapshot(id).map(|()| false),
            state => Ok(state.is_some()),
        }
    }

    fn create_snapshot_dir(&self, id: &SnapshotId) -> Result<Directory, BackendError> {
        let _lock = self.open_locked()?;
        let mut directory = self.instance_dir(&id.instance)?;
        for name in [SNAPSHOTS_DIR, &id.uid] {
            let created = optional_directory(directory.find_or_create(name)?, &directory, name)?;
            directory =
                created.ok_or_else(|| BackendError::Failed(format!("directory {name} disappeared")))?;
        }
        Ok(directory)
    }

    fn remove_snapshot(&self, id: &SnapshotId) -> Result<(), BackendError> {
        let Some(snapshots) = self.find_dir(&[&id.instance, SNAPSHOTS_DIR])? else { return Ok(()) };
        if let (Some(directory), Ok(name)) = (self.find_snapshot_dir(id)?, CString::new(id.uid.as_str())) {
            manifest::remove(&directory)?;
            // Without the lock, since it may take long.
            deletion::delete(&snapshots, &name)?;
        }
        let root = self.open_locked()?;
        if let Some(instance) = self.find_dir(&[&id.instance])? {
            instance.remove_if_empty(SNAPSHOTS_DIR)?;
        }
        root.remove_if_empty(&id.instance).map(drop)
    }

    fn list_snapshots(&self) -> Result<Vec<(SnapshotId, SnapshotState)>, BackendError> {
        let mut listed = Vec::new();
        for instance in self.list_instances()? {
            // Whether a prepared one is in use depends on the time.
            let is_lasting = |(_, is_in_use): &(Vec<String>, bool)| !is_in_use;
            let (uids, _) =
                self.read_unless_idle(&instance, "snapshots", || self.list_uids(&instance), is_lasting)?;
            for uid in uids {
                let id = SnapshotId { instance: instance.clone(), uid };
                // One that cannot be read must not hide the others. Inspecting it returns the error.
                listed.extend(self.observe_snapshot(&id).ok().flatten().map(|state| (id, state)));
            }
        }
        Ok(listed)
    }

    /// The snapshots of an instance, and whether a prepared one is left out because it is in use.
    fn list_uids(&self, instance: &str) -> Result<(Vec<String>, bool), BackendError> {
        let found = self.find_reachable(instance)?.map(|_| self.find_dir(&[instance, SNAPSHOTS_DIR]));
        let Some(snapshots) = found.transpose()?.flatten() else { return Ok((Vec::new(), false)) };
        let is_in_use =
            snapshots.find(prepared::PREPARED)?.into_directory().is_some_and(|it| prepared::is_recent(&it));
        let mut uids = subdirectories(&snapshots)?;
        uids.retain(|uid| !is_in_use || uid != prepared::PREPARED);
        Ok((uids, is_in_use))
    }

    /// Only for reports. What changes a snapshot reads its state from the disk.
    fn observe_snapshot(&self, id: &SnapshotId) -> Result<Option<SnapshotState>, BackendError> {
        let is_complete = |state: &Option<SnapshotState>| matches!(state, Some(SnapshotState::Complete(_)));
        let subject = format!("snapshot {}", id.uid);
        self.read_unless_idle(&id.instance, &subject, || self.snapshot_state(id), is_complete)
    }

    fn snapshot_state(&self, id: &SnapshotId) -> Result<Option<SnapshotState>, BackendError> {
        self.find_snapshot_dir(id)?.as_ref().map(manifest::state).transpose()
    }

    fn find_snapshot_dir(&self, id: &SnapshotId) -> Result<Option<Directory>, BackendError> {
        self.find_dir(&[&id.instance, SNAPSHOTS_DIR, &id.uid])
    }

    pub(super) fn instance_dir(&self, instance: &str) -> Result<Directory, BackendError> {
        self.check_open(instance)?;
        let absent = || BackendError::NotFound(format!("instance {instance:?} has no directory"));
        self.find_dir(&[instance])?.ok_or_else(absent)
    }

    /// The first name is that of an instance.
    fn find_dir(&self, names: &[&str]) -> Result<Option<Directory>, BackendError> {
        names.iter().try_for_each(|name| check_instance(name))?;
        let mut directory = self.data_root(names[0])?;
        for name in names {
            match optional_directory(directory.find(name)?, &directory, name)? {
                Some(child) => directory = child,
                None => return Ok(None),
            }
        }
        Ok(Some(directory))
    }
}

fn copy_failed(path: &str, error: &io::Error) -> BackendError {
    match error.kind() {
        io::ErrorKind::Interrupted => BackendError::Unavailable(error.to_string()),
        _ => BackendError::Failed(format!("cannot copy data directory {path:?}: {error}")),
    }
}
