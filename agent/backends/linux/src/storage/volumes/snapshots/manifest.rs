//! The file that describes a snapshot. Its name is the snapshot's state.

use std::io::Write as _;

use hearth_backends::BackendError;
use hearth_backends::snapshots::{ObservedSnapshot, SnapshotState};
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_trees::directory::Directory;
use hearth_trees::error::WriteResultExt;
use hearth_trees::walk::Size;
use hearth_trees::write::create_file;
use rustix::fs::AtFlags;
use rustix::io::Errno;
use serde::{Deserialize, Serialize};

pub(super) const COMPLETE: &str = "snapshot.json";
pub(super) const REPLACING: &str = "replacing.json";
pub(super) const UNFINISHED: &str = "unfinished.json";

/// Enough for thousands of data directories.
const MAX_BYTES: u64 = 16 << 20;

#[derive(Serialize, Deserialize)]
pub(super) struct Manifest {
    pub(super) snapshot: ObservedSnapshot,
    pub(super) directories: Vec<SavedDir>,
    pub(super) replacements: Vec<Replacement>,
}

/// A data directory in a snapshot.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedDir {
    pub(super) path: String,
    /// The name of its archive or directory in the snapshot.
    pub(super) name: String,
    pub(super) marker: String,
    /// `None` for a directory that was moved here and could not be read.
    pub(super) size: Option<Size>,
}

impl SavedDir {
    /// A directory that could not be measured must not count as empty, because empty snapshots expire.
    pub(super) fn disk_bytes(&self) -> u64 {
        self.size.map_or(1, |size| size.disk_bytes)
    }
}

/// A restored directory that takes the place of a data directory.
#[derive(Serialize, Deserialize)]
pub(super) struct Replacement {
    pub(super) path: String,
    /// Its name in the snapshot. After the exchange the replaced directory has that name.
    pub(super) name: String,
    /// Tells the two apart after a crash.
    pub(super) inode: u64,
}

impl Manifest {
    pub(super) fn load(directory: &Directory, name: &str) -> Result<Option<Self>, BackendError> {
        let parsed = directory.read_file(name, MAX_BYTES)?.map(|bytes| serde_json::from_slice(&bytes));
        parsed.transpose().map_err(|error| {
            BackendError::Failed(format!("{} is invalid: {error}", directory.path_of(name).display()))
        })
    }

    /// Makes the contents of the snapshot durable, and then the manifest.
    pub(super) fn save(&self, directory: &Directory, name: &str) -> Result<(), BackendError> {
        let failed =
            |error| BackendError::Failed(format!("cannot write to {}: {error}", directory.path().display()));
        let write = || {
            let mut file = create_file(directory.fd(), UNFINISHED.as_bytes())?;
            file.write_all(&serde_json::to_vec_pretty(self)?)?;
            // An archive was synced before it was read back. For a tree, one call is far faster than one per file.
            if self.snapshot.method != SnapshotMethod::Archive {
                rustix::fs::syncfs(directory.fd())?;
            }
            file.sync_all()
        };
        write().map_err(failed)?;
        rename(directory, UNFINISHED, name)
    }
}

pub(super) fn state(directory: &Directory) -> Result<SnapshotState, BackendError> {
    // In the order of the states, so that a rename between the two reads is not missed.
    if Manifest::load(directory, REPLACING)?.is_some() {
        return Ok(SnapshotState::Replacing);
    }
    let manifest = Manifest::load(directory, COMPLETE)?;
    Ok(manifest.map_or(SnapshotState::Incomplete, |manifest| SnapshotState::Complete(manifest.snapshot)))
}

pub(super) fn rename(directory: &Directory, from: &str, to: &str) -> Result<(), BackendError> {
    rustix::fs::renameat(directory.fd(), from, directory.fd(), to)
        .map_write_error("rename to", &directory.path_of(to))?;
    directory.sync()
}

pub(super) fn remove(directory: &Directory) -> Result<(), BackendError> {
    match rustix::fs::unlinkat(directory.fd(), COMPLETE, AtFlags::empty()) {
        Ok(()) => directory.sync(),
        Err(Errno::NOENT) => Ok(()),
        Err(errno) => Err(errno).map_write_error("remove", &directory.path_of(COMPLETE)),
    }
}
