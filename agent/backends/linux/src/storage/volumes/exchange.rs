//! Finds a data directory by its path alone, and puts another directory in its place.

use hearth_backends::BackendError;
use hearth_backends::volumes::DataDir;
use hearth_trees::directory::{Directory, Lookup};
use hearth_trees::error::WriteResultExt;
use rustix::fs::RenameFlags;

use super::Disk;
use super::data_dir::{Location, describe, last};

impl Disk {
    /// Opens a data directory and returns its marker. Anything else at its path is a conflict.
    pub(crate) fn find_marked(
        &self,
        data_dir: &DataDir,
    ) -> Result<Option<(Directory, String)>, BackendError> {
        self.check_open(&data_dir.instance)?;
        let problem = match self.locate(data_dir, Directory::find)? {
            Location::ParentAbsent => return Ok(None),
            Location::Unsafe(problem) => problem,
            Location::Found(parents, name) => match last(&parents).find(name)? {
                Lookup::Absent => return Ok(None),
                Lookup::Other(kind) => format!("it is {kind}"),
                Lookup::Directory(directory) => match self.marker.read(&directory)? {
                    Some(marker) => return Ok(Some((directory, marker))),
                    None => "it has no marker".into(),
                },
            },
        };
        Err(BackendError::Conflict(format!("cannot use {}: {problem}", describe(data_dir))))
    }

    /// Like [`Disk::find_marked`], for one that must exist.
    pub(crate) fn open_marked(&self, instance: &str, path: &str) -> Result<Directory, BackendError> {
        let found = self.find_marked(&DataDir { instance: instance.into(), path: path.into() })?;
        let absent = || BackendError::NotFound(format!("data directory {path:?} does not exist"));
        found.map(|(directory, _)| directory).ok_or_else(absent)
    }

    /// Lets `take` remove a data directory, if it exists. It gets the parent with the name, and the directory itself.
    pub(crate) fn release(
        &self,
        data_dir: &DataDir,
        marker: &str,
        take: impl FnOnce((&Directory, &str), &Directory) -> Result<(), BackendError>,
    ) -> Result<(), BackendError> {
        let _lock = self.open_locked()?;
        let Some((directory, found)) = self.find_marked(data_dir)? else { return Ok(()) };
        match self.locate(data_dir, Directory::find)? {
            Location::Found(parents, name) if found == marker => {
                self.record_former_path(data_dir)?;
                self.unmount(&data_dir.instance)?;
                take((last(&parents), name), &directory)
            }
            _ => Err(BackendError::Conflict(format!("{} belongs to another Volume", describe(data_dir)))),
        }
    }

    /// Exchanges a data directory with `new`, which takes over its marker. If it is absent, `new` is only moved.
    /// Requires the lock on the root.
    pub(super) fn exchange(
        &self,
        data_dir: &DataDir,
        new: &Directory,
        (new_parent, new_name): (&Directory, &str),
    ) -> Result<(), BackendError> {
        let flags = if let Some((_, marker)) = self.find_marked(data_dir)? {
            self.marker.replace(new, &marker)?;
            new.sync()?;
            RenameFlags::EXCHANGE
        } else {
            self.record_former_path(data_dir)?;
            RenameFlags::NOREPLACE
        };
        let Location::Found(parents, name) = self.locate(data_dir, Directory::find_or_create)? else {
            return Err(BackendError::Conflict(format!("a parent of {} has changed", describe(data_dir))));
        };
        let parent = last(&parents);
        rustix::fs::renameat_with(new_parent.fd(), new_name, parent.fd(), name, flags)
            .map_write_error("replace", &parent.path_of(name))?;
        parent.sync()?;
        new_parent.sync()
    }
}
