//! Every path that has ever been a data directory, kept as a tree with an empty file for each.
//!
//! Docker resolves the path of a mount again whenever it restarts a container, and asks nobody. If `a` and `a/b` could both
//! be data directories, even one after the other, the container of `a` could put a link at `b`. That would give the container
//! of `a/b` any directory of the host.
//!
//! Markers do not show this: a copy to another disk may lose them, and on a host that is itself a container, apps can change them.

use std::fs::{self, File};
use std::io::ErrorKind;

use hearth_backends::BackendError;
use hearth_backends::volumes::DataDir;

use super::{Disk, check_instance, path_components};

impl Disk {
    /// Must precede any use of the directory. Of two paths that nest, only one can be recorded, even without the lock.
    pub(super) fn record_former_path(&self, data_dir: &DataDir) -> Result<(), BackendError> {
        let Some(root) = &self.former_paths else { return Ok(()) };
        self.check_former_paths(data_dir)?;
        let record = root.join(&data_dir.instance).join(&data_dir.path);
        if record.is_file() {
            return Ok(());
        }
        let mut changed = record.ancestors().take_while(|path| path.starts_with(root)).chain(root.parent());
        fs::create_dir_all(record.parent().unwrap_or(root))
            .and_then(|()| File::create(&record))
            .and_then(|_| changed.try_for_each(|path| File::open(path)?.sync_all()))
            .map_err(|error| BackendError::Failed(format!("cannot create {}: {error}", record.display())))
    }

    /// Must precede the creation of parents, which an old container could mount.
    pub(super) fn check_former_paths(&self, data_dir: &DataDir) -> Result<(), BackendError> {
        let Some(root) = &self.former_paths else { return Ok(()) };
        check_instance(&data_dir.instance)?;
        path_components(&data_dir.path)?;
        let records = root.join(&data_dir.instance);
        let problem = match records.join(&data_dir.path).metadata() {
            Ok(found) if found.is_dir() => "contains a current or former data directory",
            Err(error) if error.kind() == ErrorKind::NotADirectory => {
                "is inside a current or former data directory"
            }
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(BackendError::Unavailable(format!("cannot read {}: {error}", records.display())));
            }
            _ => return Ok(()),
        };
        Err(BackendError::Rejected(format!(
            "{:?} {problem}; choose another path, or remove the app's containers and then {} as root",
            data_dir.path,
            records.display()
        )))
    }
}
