//! Restores all data directories of a snapshot, or none.
//!
//! 1. They are written into the directory of the new snapshot. After a crash this starts again.
//! 2. `replacing.json` is saved. From now on the restore only moves forward.
//! 3. Each is exchanged with its data directory in one step, which leaves the replaced data in the new snapshot.

use std::io;
use std::os::fd::AsFd as _;

use hearth_backends::BackendError;
use hearth_backends::snapshots::{Creation, NewSnapshot, ObservedSnapshot, SnapshotId};
use hearth_backends::volumes::DataDir;
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_trees::directory::{Directory, Lookup};
use hearth_trees::error::damaged;
use hearth_trees::job::Job;
use hearth_trees::walk;
use hearth_trees::write::TreeWriter;

use super::manifest::{self, COMPLETE, Manifest, REPLACING, Replacement, SavedDir};
use super::take::{can_clone, estimate};
use super::{archive, copy_failed};
use crate::storage::volumes::Disk;

/// The snapshot that is restored.
struct Source {
    directory: Directory,
    manifest: Manifest,
}

impl Disk {
    /// Steps 1 and 2.
    pub(super) fn prepare_restore(
        &self,
        new: &NewSnapshot,
        source_uid: &str,
        into: &Directory,
        job: &Job,
    ) -> Result<Creation, BackendError> {
        let instance = &new.id.instance;
        let source_id = SnapshotId { instance: instance.clone(), uid: source_uid.into() };
        let absent = Creation::SourceUnusable("the snapshot no longer exists".into());
        let Some(source) = self.find_source(&source_id)? else { return Ok(absent) };
        if source.is_archive() {
            archive::check_installed()?;
        }
        let sizes = new.paths.iter().filter_map(|path| source.find(path)?.size);
        let estimate = estimate(into, sizes, 1, !source.is_archive() && can_clone(into))?;
        if estimate.shortage().is_some() {
            return Ok(Creation::NoSpace(estimate));
        }
        job.set_total(estimate.data_bytes, 1);
        let (mut directories, mut replacements) = (Vec::new(), Vec::new());
        for (index, path) in new.paths.iter().enumerate() {
            let (name, current) = (index.to_string(), self.find_replaceable(instance, path)?);
            let (written, marker) = match (source.find(path), &current) {
                (Some(saved), _) => (source.extract(saved, into, &name, job), &saved.marker),
                (None, Some((directory, marker))) => (create_empty_copy(directory, into, &name, job), marker),
                (None, None) => continue,
            };
            match written {
                Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                    return Ok(Creation::SourceUnusable(format!("the copy of {path:?} is damaged: {error}")));
                }
                other => other.map_err(|error| copy_failed(path, &error))?,
            }
            replacements.push(Replacement {
                path: path.clone(),
                inode: self.mark(into, &name, marker)?,
                name: name.clone(),
            });
            if let Some((directory, marker)) = current {
                // Whatever a failed version has left must not prevent the restore.
                let size = walk::survey(directory.fd()).ok().map(|(size, _)| size);
                directories.push(SavedDir { path: path.clone(), name, marker, size });
            } else {
                self.check_former_paths(&DataDir { instance: instance.clone(), path: path.clone() })?;
            }
        }
        // A removal that began meanwhile may have deleted files before they were copied.
        if self.find_source(&source_id)?.is_none() {
            return Ok(absent);
        }
        let bytes = directories.iter().map(SavedDir::disk_bytes).sum();
        let snapshot =
            ObservedSnapshot { method: SnapshotMethod::Move, bytes, taken_at: new.taken_at.clone() };
        Manifest { snapshot, directories, replacements }.save(into, REPLACING)?;
        Ok(Creation::Complete)
    }

    /// Step 3, if it is due.
    pub(super) fn finish_restore(&self, id: &SnapshotId) -> Result<(), BackendError> {
        let _lock = self.open_locked()?;
        let Some(directory) = self.find_snapshot_dir(id)? else { return Ok(()) };
        // The writer of the manifest may have died before it synced.
        directory.sync()?;
        let Some(manifest) = Manifest::load(&directory, REPLACING)? else { return Ok(()) };
        for Replacement { path, name, inode } in manifest.replacements {
            if let Lookup::Directory(restored) = directory.find(&name)?
                && restored.stat()?.st_ino == inode
            {
                self.exchange(
                    &DataDir { instance: id.instance.clone(), path },
                    &restored,
                    (&directory, &name),
                )?;
            }
        }
        manifest::rename(&directory, REPLACING, COMPLETE)
    }

    /// Marks a restored directory, and returns its inode.
    pub(super) fn mark(&self, parent: &Directory, name: &str, marker: &str) -> Result<u64, BackendError> {
        let Lookup::Directory(directory) = parent.find(name)? else {
            return Err(BackendError::Failed(format!("{} disappeared", parent.path_of(name).display())));
        };
        self.marker.replace(&directory, marker)?;
        Ok(directory.stat()?.st_ino)
    }

    fn find_source(&self, id: &SnapshotId) -> Result<Option<Source>, BackendError> {
        let Some(directory) = self.find_snapshot_dir(id)? else { return Ok(None) };
        Ok(Manifest::load(&directory, COMPLETE)?.map(|manifest| Source { directory, manifest }))
    }
}

impl Source {
    fn find(&self, path: &str) -> Option<&SavedDir> {
        self.manifest.directories.iter().find(|saved| saved.path == path)
    }

    fn is_archive(&self) -> bool {
        self.manifest.snapshot.method == SnapshotMethod::Archive
    }

    fn extract(&self, saved: &SavedDir, into: &Directory, name: &str, job: &Job) -> io::Result<()> {
        let open = if self.is_archive() { walk::open_file } else { walk::open_dir };
        let copy = match open(self.directory.fd(), saved.name.as_bytes()) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Err(damaged("it was deleted")),
            other => other?,
        };
        let size = match saved.size {
            Some(size) => size,
            None => walk::survey(copy.as_fd()).map_err(|error| damaged(error.to_string()))?.0,
        };
        let mut tree = TreeWriter::create(into, name, job)?;
        if self.is_archive() {
            archive::read(copy, |node, content| tree.add(node, None, content))?;
        } else {
            tree.add_tree(copy.as_fd())?;
        }
        tree.finish(Some(size))
    }
}

pub(super) fn create_empty_copy(
    original: &Directory,
    into: &Directory,
    name: &str,
    job: &Job,
) -> io::Result<()> {
    let mut tree = TreeWriter::create(into, name, job)?;
    tree.add(&walk::read_top(original.fd())?, None, &mut io::empty())?;
    tree.finish(None)
}
