//! The author's and the rendered files of an instance. Apps have no access to them.

use std::collections::BTreeMap;
use std::io::Write as _;

use hearth_backends::BackendError;
use hearth_trees::deletion;
use hearth_trees::deletion::UNFINISHED_PREFIX;
use hearth_trees::directory::{Directory, Lookup};
use hearth_trees::error::WriteResultExt;
use rustix::fs::{FileType, Mode, OFlags};
use rustix::io::Errno;

use super::mounted_files::MOUNTED_FILES_DIR;
use super::{Disk, RESERVE_DIR, check_instance, path_components};

pub(super) const FILES_DIR: &str = "files";

/// Far above what Hearth writes; limits memory use for unexpected files.
const MAX_FILE_BYTES: u64 = 64 * 1024 * 1024;

const MAX_DEPTH: usize = 16;

impl Disk {
    pub(super) fn save_files(
        &self,
        instance: &str,
        files: &BTreeMap<String, Vec<u8>>,
    ) -> Result<(), BackendError> {
        check_instance(instance)?;
        for path in files.keys() {
            check_path(path, files)?;
        }
        let root = self.open_locked()?;
        let instance_directory = require_directory(root.find_or_create(instance)?, &root, instance)?;
        let directory =
            require_directory(instance_directory.find_or_create(FILES_DIR)?, &instance_directory, FILES_DIR)?;
        // Hearth's records describe the other files, so they must never be newer than those.
        let (records, others): (Vec<_>, Vec<_>) =
            files.iter().partition(|(path, _)| path.starts_with(".hearth/"));
        for (path, bytes) in others.into_iter().chain(records) {
            save(&root, &directory, path, bytes)?;
        }
        // Last, so that at any time each file has its old or its new content.
        remove_unlisted(&directory, &mut Vec::new(), files)
    }

    pub(super) fn load_files(
        &self,
        instance: &str,
    ) -> Result<Option<BTreeMap<String, Vec<u8>>>, BackendError> {
        check_instance(instance)?;
        let root = self.open()?;
        let Some(instance_directory) = optional_directory(root.find(instance)?, &root, instance)? else {
            return Ok(None);
        };
        let Some(directory) =
            optional_directory(instance_directory.find(FILES_DIR)?, &instance_directory, FILES_DIR)?
        else {
            return Ok(None);
        };
        let mut files = BTreeMap::new();
        load(&directory, &mut Vec::new(), &mut files)?;
        Ok(Some(files))
    }

    pub(super) fn remove_files(&self, instance: &str) -> Result<(), BackendError> {
        check_instance(instance)?;
        let root = self.open_locked()?;
        let Some(directory) = optional_directory(root.find(instance)?, &root, instance)? else {
            return Ok(());
        };
        deletion::mark_deleted(&directory, FILES_DIR)?;
        deletion::mark_deleted(&directory, MOUNTED_FILES_DIR)?;
        deletion::mark_deleted(&directory, super::layers::OUTSIDE_DIR)?;
        deletion::mark_deleted(&directory, super::snapshots::COPY_DIR)?;
        deletion::mark_deleted(&directory, super::edits::EDITS_DIR)?;
        deletion::purge_deleted(&directory)?;
        self.leave_disk(instance)?;
        // This fails while `data` contains anything, and so keeps the data.
        directory.remove_if_empty("data")?;
        root.remove_if_empty(instance)?;
        root.sync()
    }
}

/// Checks the path, and that none of its parents is a file.
fn check_path(path: &str, files: &BTreeMap<String, Vec<u8>>) -> Result<(), BackendError> {
    let parts = path_components(path)?;
    if parts.len() > MAX_DEPTH {
        return Err(BackendError::Rejected(format!("path {path:?} has more than {MAX_DEPTH} components")));
    }
    for (at, _) in path.match_indices('/') {
        if files.contains_key(&path[..at]) {
            return Err(BackendError::Rejected(format!(
                "{path:?} is inside {:?}, which is a file",
                &path[..at]
            )));
        }
    }
    Ok(())
}

pub(super) fn require_directory(
    found: Lookup,
    parent: &Directory,
    name: &str,
) -> Result<Directory, BackendError> {
    optional_directory(found, parent, name)?
        .ok_or_else(|| BackendError::Failed(format!("{} disappeared", parent.path_of(name).display())))
}

pub(super) fn optional_directory(
    found: Lookup,
    parent: &Directory,
    name: &str,
) -> Result<Option<Directory>, BackendError> {
    match found {
        Lookup::Absent => Ok(None),
        Lookup::Directory(directory) => Ok(Some(directory)),
        Lookup::Other(kind) => Err(BackendError::Rejected(format!(
            "{} is {kind}, not a directory",
            parent.path_of(name).display()
        ))),
    }
}

/// Writes the file under a hidden name and renames it, so that it is always complete.
fn save(root: &Directory, top: &Directory, path: &str, bytes: &[u8]) -> Result<(), BackendError> {
    let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
    let mut reached: Option<Directory> = None;
    for part in parent.split('/').filter(|part| !part.is_empty()) {
        let parent_directory = reached.as_ref().unwrap_or(top);
        let next = match parent_directory.find_or_create(part)? {
            // An earlier version had a file here.
            Lookup::Other(_) => {
                deletion::mark_deleted(parent_directory, part)?;
                deletion::purge_deleted(parent_directory)?;
                parent_directory.find_or_create(part)?
            }
            found => found,
        };
        reached = Some(require_directory(next, parent_directory, part)?);
    }
    let directory = reached.as_ref().unwrap_or(top);
    match directory.find(name)? {
        Lookup::Other("a file") if is_same(directory, name, bytes)? => return Ok(()),
        Lookup::Directory(_) => {
            deletion::mark_deleted(directory, name)?;
            deletion::purge_deleted(directory)?;
        }
        _ => {}
    }
    let hidden = format!("{UNFINISHED_PREFIX}{name}");
    let target = directory.path_of(name);
    // Whatever has the hidden name may be a link, so it is deleted and not reused.
    deletion::purge_unfinished(directory)?;
    let written = match write(directory, &hidden, OFlags::CREATE | OFlags::EXCL, bytes) {
        // Stopping and deleting an app change its record, and must work on a full disk.
        Err(Errno::NOSPC | Errno::DQUOT) if take_reserved_file(root, directory, &hidden)? => {
            write(directory, &hidden, OFlags::empty(), bytes)
        }
        written => written,
    };
    written.map_write_error("write", &target)?;
    rustix::fs::renameat(directory.fd(), &hidden, directory.fd(), name)
        .map_write_error("rename to", &target)?;
    directory.sync()
}

fn write(directory: &Directory, name: &str, flags: OFlags, bytes: &[u8]) -> Result<(), Errno> {
    let flags = flags | OFlags::WRONLY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let mut file =
        std::fs::File::from(rustix::fs::openat(directory.fd(), name, flags, Mode::from_raw_mode(0o600))?);
    // Setting the length frees the blocks that a file of the reserve has left over.
    let written = file.write_all(bytes).and_then(|()| file.set_len(bytes.len() as u64));
    written.and_then(|()| file.sync_all()).map_err(|error| Errno::from_io_error(&error).unwrap_or(Errno::IO))
}

/// Renames a file of the reserve, so that its blocks are never free for an app to take. Returns whether one was left.
fn take_reserved_file(root: &Directory, directory: &Directory, name: &str) -> Result<bool, BackendError> {
    let Lookup::Directory(reserve) = root.find(RESERVE_DIR)? else { return Ok(false) };
    let mut files = reserve.entries()?.into_iter();
    Ok(files.any(|file| rustix::fs::renameat(reserve.fd(), &file.name, directory.fd(), name).is_ok()))
}

fn is_same(directory: &Directory, name: &str, bytes: &[u8]) -> Result<bool, BackendError> {
    Ok(directory.read_file(name, bytes.len() as u64)?.as_deref() == Some(bytes))
}

fn remove_unlisted(
    directory: &Directory,
    path: &mut Vec<String>,
    listed: &BTreeMap<String, Vec<u8>>,
) -> Result<(), BackendError> {
    for entry in directory.entries()? {
        let name = entry.name.to_string_lossy().into_owned();
        path.push(name.clone());
        let entry_path = path.join("/");
        let below = format!("{entry_path}/");
        let has_listed_below =
            listed.range(below.clone()..).next().is_some_and(|(next, _)| next.starts_with(&below));
        if entry.kind == FileType::Directory && has_listed_below {
            let child = require_directory(directory.find(&name)?, directory, &name)?;
            remove_unlisted(&child, path, listed)?;
        } else if entry.kind == FileType::Directory || !listed.contains_key(&entry_path) {
            deletion::mark_deleted(directory, &name)?;
        }
        path.pop();
    }
    deletion::purge_deleted(directory)?;
    directory.sync()
}

fn load(
    directory: &Directory,
    path: &mut Vec<String>,
    files: &mut BTreeMap<String, Vec<u8>>,
) -> Result<(), BackendError> {
    for entry in directory.entries()? {
        let Ok(name) = entry.name.into_string() else { continue };
        if name.starts_with(super::HIDDEN_PREFIX) {
            continue;
        }
        path.push(name.clone());
        if entry.kind == FileType::Directory && path.len() <= MAX_DEPTH {
            if let Some(child) = optional_directory(directory.find(&name)?, directory, &name)? {
                load(&child, path, files)?;
            }
        } else if let Some(bytes) = directory.read_file(&name, MAX_FILE_BYTES)? {
            files.insert(path.join("/"), bytes);
        }
        path.pop();
    }
    Ok(())
}
