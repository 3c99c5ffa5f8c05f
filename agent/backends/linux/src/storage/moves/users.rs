//! Finds a process that has a directory mounted, or writes to a file in it. The kernel is asked and not Docker, so that no
//! container is missed.

use std::collections::BTreeSet;
use std::fs;

use hearth_backends::BackendError;
use hearth_trees::directory::Directory;

use crate::base::mounts::{Mount, list_mounts};
use crate::base::writers;
use crate::storage::folders::system_directories::locate;
use crate::storage::remapping::bindfs;

/// Such as `immich (process 4711)`.
pub(super) fn find(directory: &Directory) -> Result<Option<String>, BackendError> {
    let unknown = |why: &dyn std::fmt::Display| {
        BackendError::Unavailable(format!("cannot see who uses the files: {why}"))
    };
    let (mounts, path) = (list_mounts()?, directory.path().canonicalize().map_err(|error| unknown(&error))?);
    let (device, inner) = locate(&mounts, &path).ok_or_else(|| unknown(&"it is on no mount"))?;
    let mut namespaces = BTreeSet::new();
    for process in fs::read_dir("/proc").map_err(|error| unknown(&error))?.flatten() {
        if bindfs::serves(&process.path(), directory) {
            return Ok(Some(format!("an app, through bindfs (process {})", process.file_name().display())));
        }
        // What is no process, or has just ended, has no such link.
        if !fs::read_link(process.path().join("ns/mnt")).is_ok_and(|namespace| namespaces.insert(namespace)) {
            continue;
        }
        let read = |file| {
            String::from_utf8_lossy(&fs::read(process.path().join(file)).unwrap_or_default()).into_owned()
        };
        let shows_it = |mount: Mount| mount.device == device && mount.source.starts_with(&inner);
        if read("mountinfo").lines().filter_map(Mount::parse).any(shows_it) {
            return Ok(Some(format!("{} (process {})", read("comm").trim(), process.file_name().display())));
        }
    }
    Ok(writers::find_process(&path))
}
