//! Completes deletions that were interrupted when the process died.
//!
//! For callers the data is already deleted, so no later call would free its space or remove its secrets.

use hearth_backends::BackendError;
use hearth_trees::deletion;
use hearth_trees::directory::{Directory, Lookup};

use super::data_dir::subdirectories;
use super::files::FILES_DIR;
use super::mounted_files::MOUNTED_FILES_DIR;
use super::{Disk, MAX_DATA_DIR_DEPTH};

impl Disk {
    /// Deletes everything that is marked for deletion and returns all errors. This runs without the lock, since it may
    /// take long: marked data is never used again, and two processes may delete it at once.
    pub(super) fn finish_deletions(&self) -> Result<(), Vec<BackendError>> {
        let mut errors = Vec::new();
        let instances = self.open().and_then(|root| Ok((subdirectories(&root)?, root)));
        match instances {
            Ok((instances, root)) => {
                for instance in &instances {
                    let result = self
                        .finish_deletions_of(&root, instance)
                        .and_then(|()| self.remove_empty_directories(instance));
                    errors.extend(result.err());
                }
            }
            Err(error) => errors.push(error),
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    fn finish_deletions_of(&self, root: &Directory, instance: &str) -> Result<(), BackendError> {
        let Lookup::Directory(directory) = root.find(instance)? else { return Ok(()) };
        deletion::purge_deleted(&directory)?;
        for name in [FILES_DIR, MOUNTED_FILES_DIR] {
            if let Lookup::Directory(subdirectory) = directory.find(name)? {
                self.purge_below(&subdirectory, 0)?;
            }
        }
        let movable = self.movable(instance)?;
        movable.find(&movable.find_place()?)?.map_or(Ok(()), |data| self.purge_below(&data, 0))
    }

    /// Searches a directory and its subdirectories but no data directories, whose contents belong to the app.
    fn purge_below(&self, directory: &Directory, depth: usize) -> Result<(), BackendError> {
        deletion::purge_deleted(directory)?;
        for name in subdirectories(directory)? {
            let Lookup::Directory(child) = directory.find(&name)? else { continue };
            if depth < MAX_DATA_DIR_DEPTH && self.marker.read(&child)?.is_none() {
                self.purge_below(&child, depth + 1)?;
            }
        }
        Ok(())
    }

    /// Removes directories that contained only unfinished deletions.
    fn remove_empty_directories(&self, instance: &str) -> Result<(), BackendError> {
        let root = self.open_locked()?;
        let Lookup::Directory(directory) = root.find(instance)? else { return Ok(()) };
        directory.remove_if_empty(MOUNTED_FILES_DIR)?;
        directory.remove_if_empty("data")?;
        root.remove_if_empty(instance)?;
        root.sync()
    }
}
