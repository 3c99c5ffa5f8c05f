//! Measures data directories and copies them into a snapshot.
//!
//! It uses reflinks if a trial clone succeeds. Otherwise, unless a copy was [prepared](super::prepared), it writes one archive for each directory, which `tar --xattrs -xf`
//! can open. Owners, modes, modification times, attributes, links and holes are kept, but `chattr` flags are not. A
//! copy fails if the tree changes meanwhile.

use std::io;

use hearth_backends::BackendError;
use hearth_backends::snapshots::{Creation, Estimate, NewSnapshot, ObservedSnapshot};
use hearth_backends::volumes::DataDir;
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_trees::directory::Directory;
use hearth_trees::job::Job;
use hearth_trees::walk::{self, Size};
use hearth_trees::write::TreeWriter;
use rustix::fs::{Mode, OFlags};

use super::manifest::{COMPLETE, Manifest, SavedDir};
use super::{archive, copy_failed};
use crate::base::room;
use crate::storage::volumes::Disk;

/// Stays free, so that the store can still record what happens.
const RESERVE_BYTES: u64 = 16 << 20;

/// What an entry needs in a copy, apart from its blocks.
const ENTRY_BYTES: u64 = 1024;

pub(super) struct CopyPlan {
    originals: Vec<Original>,
    can_clone: bool,
    pub(super) estimate: Estimate,
}

/// A data directory before it is copied.
struct Original {
    path: String,
    directory: Directory,
    marker: String,
    size: Size,
    fingerprint: u64,
}

impl Disk {
    pub(super) fn plan_copy(&self, instance: &str, paths: &[String]) -> Result<CopyPlan, BackendError> {
        let instance_dir = self.instance_dir(instance)?;
        let can_clone = can_clone(&instance_dir);
        if !can_clone {
            archive::check_installed()?;
        }
        let mut originals = Vec::new();
        for path in paths {
            let absent = || BackendError::NotFound(format!("data directory {path:?} does not exist"));
            let (directory, marker) = self.find_replaceable(instance, path)?.ok_or_else(absent)?;
            let (size, fingerprint) =
                walk::survey(directory.fd()).map_err(|error| copy_failed(path, &error))?;
            originals.push(Original { path: path.clone(), directory, marker, size, fingerprint });
        }
        // The second copy is that of a restore, which keeps the data that it replaces.
        let estimate = estimate(&instance_dir, originals.iter().map(|original| original.size), 2, can_clone)?;
        Ok(CopyPlan { originals, can_clone, estimate })
    }

    /// Opens a data directory that a restore could exchange, and returns its marker.
    pub(super) fn find_replaceable(
        &self,
        instance: &str,
        path: &str,
    ) -> Result<Option<(Directory, String)>, BackendError> {
        let found = self.find_marked(&DataDir { instance: instance.into(), path: path.into() })?;
        if let Some((directory, _)) = &found
            && !walk::is_same_mount(directory.fd(), self.instance_dir(instance)?.fd())
                .map_err(|error| copy_failed(path, &error))?
        {
            return Err(BackendError::Rejected(format!(
                "data directory {path:?} is on a file system of its own and could not be restored; mount that at {} instead, or give the path the class Files",
                self.root.join(instance).display()
            )));
        }
        Ok(found)
    }

    pub(super) fn take(
        &self,
        new: &NewSnapshot,
        into: &Directory,
        job: &Job,
    ) -> Result<Creation, BackendError> {
        let CopyPlan { originals, can_clone, estimate } = self.plan_copy(&new.id.instance, &new.paths)?;
        if estimate.shortage().is_some() {
            return Ok(Creation::NoSpace(estimate));
        }
        let (method, extension, passes) = if can_clone {
            (SnapshotMethod::Reflink, "", 1)
        } else {
            (SnapshotMethod::Archive, ".tar.zst", 2)
        };
        job.set_total(estimate.data_bytes, passes);
        let (mut directories, mut bytes) = (Vec::new(), 0);
        for (index, original) in originals.iter().enumerate() {
            let (path, name) = (original.path.clone(), format!("{index}{extension}"));
            let copy = if can_clone { Original::reflink } else { Original::archive };
            bytes += copy(original, into, &name, job).map_err(|error| copy_failed(&path, &error))?;
            directories.push(SavedDir {
                path,
                name,
                marker: original.marker.clone(),
                size: Some(original.size),
            });
        }
        // After all copies, so that they are of one point in time.
        for original in &originals {
            original.check_unchanged().map_err(|error| copy_failed(&original.path, &error))?;
        }
        let snapshot = ObservedSnapshot { method, bytes, taken_at: new.taken_at.clone() };
        Manifest { snapshot, directories, replacements: Vec::new() }.save(into, COMPLETE)?;
        Ok(Creation::Complete)
    }
}

impl Original {
    /// Returns the size of the copy.
    fn reflink(&self, into: &Directory, name: &str, job: &Job) -> io::Result<u64> {
        let mut tree = TreeWriter::create(into, name, job)?;
        tree.add_tree(self.directory.fd())?;
        tree.finish(Some(self.size))?;
        Ok(self.size.disk_bytes)
    }

    /// Returns the size of the archive.
    fn archive(&self, into: &Directory, name: &str, job: &Job) -> io::Result<u64> {
        let bytes = archive::write(self.directory.fd(), into, name, job)?;
        archive::verify(walk::open_file(into.fd(), name.as_bytes())?, self.size, job)?;
        Ok(bytes)
    }

    fn check_unchanged(&self) -> io::Result<()> {
        let (_, fingerprint) = walk::survey(self.directory.fd())?;
        if fingerprint == self.fingerprint { Ok(()) } else { Err(walk::changed()) }
    }
}

/// The space for copies of some trees.
pub(super) fn estimate(
    destination: &Directory,
    sizes: impl Iterator<Item = Size>,
    copies: u64,
    can_clone: bool,
) -> Result<Estimate, BackendError> {
    let free_bytes = room::usable_bytes(destination.fd()).map_err(|error| {
        BackendError::Unavailable(format!("cannot measure {}: {error}", destination.path().display()))
    })?;
    let mut estimate = Estimate { data_bytes: 0, needed_bytes: RESERVE_BYTES, free_bytes };
    for size in sizes {
        estimate.data_bytes += size.content_bytes;
        estimate.needed_bytes +=
            copies * (size.entries * ENTRY_BYTES + if can_clone { 0 } else { size.disk_bytes });
    }
    Ok(estimate)
}

/// Whether files can share blocks here. It is tried, because it depends on the options of a file system.
pub(super) fn can_clone(directory: &Directory) -> bool {
    let flags = OFlags::TMPFILE | OFlags::RDWR | OFlags::CLOEXEC;
    let unnamed = || rustix::fs::openat(directory.fd(), ".", flags, Mode::RUSR | Mode::WUSR);
    unnamed().and_then(|copy| rustix::fs::ioctl_ficlone(copy, unnamed()?)).is_ok()
}
