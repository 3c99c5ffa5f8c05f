//! Finds the data of an instance that is on a Disk, and mounts its data directories for Docker.
//!
//! A Folder for the whole Disk lets an app change the parents of those directories, and Docker would follow a link that
//! it has put there. So containers get a mount of the opened directory, as they do for Folders. That mount follows the
//! directory whenever it is inspected, which precedes every start.

use std::path::Path;
use std::sync::PoisonError;

use hearth_backends::BackendError;
use hearth_backends::placement::Place;
use hearth_backends::volumes::DataDir;
use hearth_kinds::paths::mount_point;
use hearth_trees::directory::Directory;
use sha2::{Digest as _, Sha256};

use super::snapshots::{COPY_DIR, DOWNLOAD_DIR, RECEIVED_DIR};
use super::{Disk, check_instance};
use crate::base::hardware::idle;
use crate::base::mounts::PROTECTED;
use crate::storage::place::{Movable, SNAPSHOTS_DIR};

/// What is beside the data directories of an instance, and is created again in a new place.
pub(crate) const LEFT_BEHIND: [&str; 6] = [
    COPY_DIR,
    DOWNLOAD_DIR,
    RECEIVED_DIR,
    super::fill::STAGING_DIR,
    super::arrivals::ARRIVALS_DIR,
    super::edits::EDITS_DIR,
];

/// The directory that has a subdirectory with the data of an instance.
pub(super) enum DataRoot {
    Found(Directory),
    /// The Disk of this name is not mounted, or another one is in its place.
    Missing(String),
}

/// Begins the name of the mount of each data directory.
pub(crate) const MOUNT_PREFIX: &str = ".app.";

fn mount_prefix(instance: &str) -> String {
    format!("{MOUNT_PREFIX}{instance}.")
}

impl Disk {
    pub(crate) fn movable(&self, instance: &str) -> Result<Movable, BackendError> {
        check_instance(instance).map(|()| Movable::of_app(&self.root, instance, self.closed.clone()))
    }

    pub(super) fn find_data_root(&self, instance: &str) -> Result<DataRoot, BackendError> {
        let movable = self.movable(instance)?;
        Ok(match movable.find_place()? {
            Place::DataDirectory => DataRoot::Found(self.open()?),
            Place::Disk(name) => movable.find_apps(&name)?.map_or(DataRoot::Missing(name), DataRoot::Found),
        })
    }

    pub(super) fn data_root(&self, instance: &str) -> Result<Directory, BackendError> {
        match self.find_data_root(instance)? {
            DataRoot::Found(root) => Ok(root),
            DataRoot::Missing(name) => {
                Err(BackendError::Unavailable(format!("the disk {name} is not mounted")))
            }
        }
    }

    /// Whatever was written now would be left behind.
    pub(super) fn check_open(&self, instance: &str) -> Result<(), BackendError> {
        match self.movable(instance)?.closed_for() {
            Some(place) => {
                Err(BackendError::Unavailable(format!("the app's data is being moved to {place}")))
            }
            None => Ok(()),
        }
    }

    /// The instances whose data can be read, with their directories. The mounts of the others are removed.
    pub(crate) fn list_reachable(&self) -> Result<Vec<(String, Directory)>, BackendError> {
        let mut reachable = Vec::new();
        for instance in self.list_instances()? {
            reachable.extend(self.find_reachable(&instance)?.map(|it| (instance, it)));
        }
        Ok(reachable)
    }

    /// The same for one instance.
    pub(super) fn find_reachable(&self, instance: &str) -> Result<Option<Directory>, BackendError> {
        match self.find_data_root(instance)? {
            DataRoot::Found(root) => Ok(root.find(instance)?.into_directory()),
            DataRoot::Missing(_) => self.unmount(instance).map(|()| None),
        }
    }

    /// Reads something of an instance, or answers from memory while its Disk is idle. See [`idle::remember`].
    pub(super) fn read_unless_idle<T: Clone + Send + 'static>(
        &self,
        instance: &str,
        subject: &str,
        read: impl FnOnce() -> Result<T, BackendError>,
        is_lasting: impl FnOnce(&T) -> bool,
    ) -> Result<T, BackendError> {
        let movable = self.movable(instance)?;
        let Place::Disk(disk) = movable.find_place()? else { return read() };
        let key = format!("{:?} {subject}", (movable.key(), movable.closed_for()));
        idle::remember(Path::new(&mount_point(&disk)), &key, read, is_lasting)
    }

    /// The path from which containers mount a data directory; `None` if that is its own.
    pub(super) fn ensure_mount(
        &self,
        data_dir: &DataDir,
        directory: &Directory,
    ) -> Result<Option<std::path::PathBuf>, BackendError> {
        if directory.path().starts_with(&self.root) {
            return Ok(None);
        }
        let unable = || BackendError::Unavailable("this process mounts no data directories".into());
        let (mounts, hash) = (self.mounts.as_ref().ok_or_else(unable)?, Sha256::digest(&data_dir.path));
        let number = hash.iter().take(16).fold(0_u128, |number, byte| number << 8 | u128::from(*byte));
        let name = format!("{}{number:032x}", mount_prefix(&data_dir.instance));
        let _mounting = self.mounting.lock().unwrap_or_else(PoisonError::into_inner);
        if !mounts.shows(&name, directory) && self.check_open(&data_dir.instance).is_ok() {
            mounts
                .bind(&name, directory, PROTECTED)
                .map_err(|it| BackendError::Unavailable(it.to_string()))?;
        }
        Ok(Some(mounts.path(&name)))
    }

    /// Removes the mounts of all its data directories. Containers keep theirs.
    pub(crate) fn unmount(&self, instance: &str) -> Result<(), BackendError> {
        let (Some(mounts), prefix) = (&self.mounts, mount_prefix(instance)) else { return Ok(()) };
        let _mounting = self.mounting.lock().unwrap_or_else(PoisonError::into_inner);
        mounts.list(&prefix)?.iter().try_for_each(|rest| mounts.unbind(&format!("{prefix}{rest}")))
    }

    /// Forgets the Disk of an instance that has no data left on it.
    pub(super) fn leave_disk(&self, instance: &str) -> Result<(), BackendError> {
        let movable = self.movable(instance)?;
        let Place::Disk(name) = movable.find_place()? else { return movable.forget() };
        self.unmount(instance)?;
        let Some(root) = movable.find_apps(&name)? else { return Ok(()) };
        if let Some(directory) = root.find(instance)?.into_directory() {
            LEFT_BEHIND.iter().try_for_each(|name| directory.delete(name))?;
            ["data", SNAPSHOTS_DIR].iter().try_for_each(|name| directory.remove_if_empty(name).map(drop))?;
            if !root.remove_if_empty(instance)? {
                return Ok(());
            }
        }
        movable.forget()
    }
}
