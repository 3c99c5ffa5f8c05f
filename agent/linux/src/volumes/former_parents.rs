//! The paths that once led to a data directory, kept as a tree of empty directories.
//!
//! Docker resolves the path of a mount again whenever it restarts a container, and asks nobody. If `a` could become a
//! data directory after `a/b` was removed, a link at `b` would give the container of `a/b` any directory of the host.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;
use hearth_backends::volumes::DataDir;

use super::Disk;

impl Disk {
    /// Requires the lock on the root, and a path that was checked.
    pub(super) fn record_parents(&self, data_dir: &DataDir) -> Result<(), BackendError> {
        let record = self.record_path(data_dir).filter(|_| data_dir.path.contains('/'));
        let Some(parent) = record.as_deref().and_then(Path::parent) else { return Ok(()) };
        fs::create_dir_all(parent)
            .and_then(|()| Ok(rustix::fs::syncfs(File::open(parent)?)?))
            .map_err(|error| BackendError::Failed(format!("cannot create {}: {error}", parent.display())))
    }

    pub(super) fn check_never_parent(&self, data_dir: &DataDir) -> Result<(), BackendError> {
        let Some(record) = self.record_path(data_dir) else { return Ok(()) };
        match record.try_exists() {
            Ok(false) => Ok(()),
            Ok(true) => Err(BackendError::Rejected(format!(
                "{:?} once contained another data directory; choose another path, or remove {} as root",
                data_dir.path,
                record.display()
            ))),
            Err(error) => {
                Err(BackendError::Unavailable(format!("cannot read {}: {error}", record.display())))
            }
        }
    }

    fn record_path(&self, data_dir: &DataDir) -> Option<PathBuf> {
        Some(self.former_parents.as_ref()?.join(&data_dir.instance).join(&data_dir.path))
    }
}
