//! Data directories that are being copied from another machine.

use hearth_backends::BackendError;
use hearth_backends::volumes::DataDir;
use hearth_trees::directory::Directory;

use super::data_dir::describe;
use super::{Disk, path_components};

/// In the instance's directory.
pub(super) const ARRIVALS_DIR: &str = ".hearth-arriving";

/// One name for a whole path, so that no copy is inside another.
fn name_of(data_dir: &DataDir) -> String {
    blake3::hash(data_dir.path.as_bytes()).to_string()
}

impl Disk {
    pub(crate) fn ensure_arrival(&self, data_dir: &DataDir) -> Result<Directory, BackendError> {
        let _lock = self.open_locked()?;
        path_components(&data_dir.path)?;
        self.check_open(&data_dir.instance)?;
        self.check_former_paths(data_dir)?;
        let instance = self.data_root(&data_dir.instance)?.ensure_own(&data_dir.instance)?;
        instance.ensure_own(ARRIVALS_DIR)?.ensure_own(&name_of(data_dir))
    }

    pub(crate) fn accept_arrival(&self, data_dir: &DataDir, marker: &str) -> Result<(), BackendError> {
        let (_lock, name) = (self.open_locked()?, name_of(data_dir));
        let instance = self.instance_dir(&data_dir.instance)?;
        let arrivals = instance.ensure_own(ARRIVALS_DIR)?;
        match (self.find_marked(data_dir)?, arrivals.find(&name)?.into_directory()) {
            (None, Some(new)) => {
                self.marker.replace(&new, marker)?;
                new.sync()?;
                self.exchange(data_dir, &new, (&arrivals, &name))?;
            }
            (Some((_, found)), None) if found == marker => {}
            (Some(_), _) => {
                return Err(BackendError::Conflict(format!("{} exists already", describe(data_dir))));
            }
            (None, None) => {
                return Err(BackendError::NotFound(format!("{} has not arrived", describe(data_dir))));
            }
        }
        instance.remove_if_empty(ARRIVALS_DIR).map(drop)
    }

    pub(crate) fn discard_arrivals(&self, instance: &str) -> Result<(), BackendError> {
        let directory = self.data_root(instance)?.find(instance)?.into_directory();
        directory.map_or(Ok(()), |directory| directory.delete(ARRIVALS_DIR))
    }
}
