//! Deletes a tree that was filled by an app.
//!
//! The tree may be deep, contain links, and be written to meanwhile. No link is followed and no mount is entered. To
//! support any depth with two open directories, nested directories are first moved up to the top of the tree.

use std::ffi::{CStr, CString};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use hearth_backends::BackendError;
use rustix::fs::{AtFlags, FileType, Mode, OFlags, RenameFlags, ResolveFlags};
use rustix::io::Errno;

use super::directory::Directory;
use super::error::WriteResultExt;

/// Prefix of what is being prepared.
pub const UNFINISHED_PREFIX: &str = ".hearth-new-";
/// Prefix of what is being deleted.
pub const DELETED_PREFIX: &str = ".hearth-gone-";

/// How many names are read at once, to limit memory use for huge directories.
const MAX_NAMES: usize = 4096;

/// How often a directory is emptied again because new files appeared in it.
const MAX_PASSES: u32 = 8;

/// How deep a tree may be that is deleted on a full disk.
const MAX_OPEN_DEPTH: u32 = 128;

impl Directory {
    /// Deletes an entry with all that is in it, if it exists.
    pub fn delete(&self, name: &str) -> Result<(), BackendError> {
        let name = CString::new(name).map_err(|error| BackendError::Rejected(error.to_string()))?;
        delete(self, &name)
    }
}

/// Renames a file or directory to a hidden name that marks it for deletion. Returns `false` if it is absent.
pub fn mark_deleted(parent: &Directory, name: &str) -> Result<bool, BackendError> {
    for attempt in 0..1000_u32 {
        let hidden = format!("{DELETED_PREFIX}{attempt}-{name}");
        match rustix::fs::renameat_with(parent.fd(), name, parent.fd(), &hidden, RenameFlags::NOREPLACE) {
            Ok(()) => {
                // Before any content is deleted: a power failure must not restore the name with only half of its data.
                parent.sync()?;
                return Ok(true);
            }
            Err(Errno::NOENT) => return Ok(false),
            Err(Errno::EXIST) => {}
            Err(errno) => return Err(errno).map_write_error("rename", &parent.path_of(name)),
        }
    }
    Err(BackendError::Failed(format!(
        "too many earlier copies of {} could not be deleted",
        parent.path_of(name).display()
    )))
}

/// Deletes everything that is marked for deletion, including by an earlier process.
pub fn purge_deleted(parent: &Directory) -> Result<(), BackendError> {
    purge(parent, DELETED_PREFIX)
}

/// Deletes what a process that died was preparing. Requires the lock on the root.
pub fn purge_unfinished(parent: &Directory) -> Result<(), BackendError> {
    purge(parent, UNFINISHED_PREFIX)
}

fn purge(parent: &Directory, prefix: &str) -> Result<(), BackendError> {
    for entry in parent.entries()? {
        if entry.name.as_bytes().starts_with(prefix.as_bytes()) {
            delete(parent, &entry.name)?;
        }
    }
    Ok(())
}

/// Deletes a tree with untrusted content, if it exists. Its parents must be trusted.
pub fn remove_tree(path: &Path) -> Result<(), BackendError> {
    let name = path.file_name().and_then(|name| CString::new(name.as_bytes()).ok());
    let (Some(parent), Some(name)) = (path.parent(), name) else {
        return Err(BackendError::Rejected(format!("{} cannot be deleted", path.display())));
    };
    match Directory::open_root(parent) {
        Err(Errno::NOENT) => Ok(()),
        opened => delete(&opened.map_write_error("delete files in", parent)?, &name),
    }
}

/// Deletes a file or a directory with its contents. Two processes may do so at once.
pub fn delete(parent: &Directory, name: &CStr) -> Result<(), BackendError> {
    if unlink_file(parent.fd(), name, parent)? {
        return Ok(());
    }
    let Some(top) = open_inside(parent.fd(), name, parent)? else { return Ok(()) };
    let mut moved = 0_u64;
    for _ in 0..MAX_PASSES {
        while empty_once(&top, &mut moved, parent)? {}
        match rustix::fs::unlinkat(parent.fd(), name, AtFlags::REMOVEDIR) {
            Ok(()) | Err(Errno::NOENT) => return Ok(()),
            Err(Errno::NOTEMPTY | Errno::EXIST) => {}
            Err(errno) => {
                return Err(errno).map_write_error("remove", &parent.path_of(&name.to_string_lossy()));
            }
        }
    }
    Err(BackendError::Failed(format!(
        "{} is still written to; stop the program that uses it",
        parent.path_of(&name.to_string_lossy()).display()
    )))
}

/// Empties the top of the tree once. Returns `false` if it was already empty.
fn empty_once(top: &OwnedFd, moved: &mut u64, parent: &Directory) -> Result<bool, BackendError> {
    let entries = names(top, parent)?;
    for (name, kind) in &entries {
        if *kind != FileType::Directory && unlink_file(top, name, parent)? {
            continue;
        }
        let Some(child) = open_inside(top, name, parent)? else { continue };
        for (inner, kind) in names(&child, parent)? {
            if kind != FileType::Directory && unlink_file(&child, &inner, parent)? {
                continue;
            }
            move_up(&child, &inner, top, moved, parent)?;
        }
        match rustix::fs::unlinkat(top, name.as_c_str(), AtFlags::REMOVEDIR) {
            // If new files appeared in it, the next pass deletes them.
            Ok(()) | Err(Errno::NOENT | Errno::NOTEMPTY | Errno::EXIST) => {}
            Err(errno) => return Err(errno).map_write_error("delete files in", parent.path()),
        }
    }
    Ok(!entries.is_empty())
}

/// Moves an entry of `child` to the top of the tree. `moved` counts these moves and makes the new names unique.
fn move_up(
    child: &OwnedFd,
    inner: &CStr,
    top: &OwnedFd,
    moved: &mut u64,
    parent: &Directory,
) -> Result<(), BackendError> {
    loop {
        let new_name = format!("{UNFINISHED_PREFIX}{moved}");
        *moved += 1;
        match rustix::fs::renameat_with(child, inner, top, &new_name, RenameFlags::NOREPLACE) {
            Ok(()) | Err(Errno::NOENT) => return Ok(()),
            Err(Errno::EXIST) => {}
            // The top would need another block for the name.
            Err(Errno::NOSPC | Errno::DQUOT) => return delete_in_place(child, inner, MAX_OPEN_DEPTH, parent),
            // NFS lacks the flag, and SMB moves no directory in which something is open.
            Err(Errno::INVAL | Errno::ACCESS) => {
                return delete_in_place(child, inner, MAX_OPEN_DEPTH, parent);
            }
            Err(errno) => return Err(errno).map_write_error("delete files in", parent.path()),
        }
    }
}

/// Deletes a directory without moving anything, which needs no space but an open directory for each level.
fn delete_in_place(at: &OwnedFd, name: &CStr, depth: u32, parent: &Directory) -> Result<(), BackendError> {
    let Some(depth) = depth.checked_sub(1) else {
        return Err(Errno::NOSPC).map_write_error("delete deeply nested files in", parent.path());
    };
    let Some(directory) = open_inside(at, name, parent)? else { return Ok(()) };
    for (inner, _) in names(&directory, parent)? {
        if !unlink_file(&directory, &inner, parent)? {
            delete_in_place(&directory, &inner, depth, parent)?;
        }
    }
    match rustix::fs::unlinkat(at, name, AtFlags::REMOVEDIR) {
        // The next pass deletes what is left.
        Ok(()) | Err(Errno::NOENT | Errno::NOTEMPTY | Errno::EXIST) => Ok(()),
        Err(errno) => Err(errno).map_write_error("delete files in", parent.path()),
    }
}

/// Deletes anything but a directory. Returns `false` for a directory.
fn unlink_file(at: impl std::os::fd::AsFd, name: &CStr, parent: &Directory) -> Result<bool, BackendError> {
    match rustix::fs::unlinkat(at, name, AtFlags::empty()) {
        Ok(()) | Err(Errno::NOENT) => Ok(true),
        Err(Errno::ISDIR) => Ok(false),
        Err(errno) => Err(errno).map_write_error("delete files in", parent.path()),
    }
}

/// Opens a directory of the tree, but no link and no mount point: mounted data does not belong to the data directory
/// and may be somebody's photos.
fn open_inside(
    at: impl std::os::fd::AsFd,
    name: &CStr,
    parent: &Directory,
) -> Result<Option<OwnedFd>, BackendError> {
    let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let resolve = ResolveFlags::NO_SYMLINKS | ResolveFlags::NO_XDEV | ResolveFlags::BENEATH;
    let opened = match rustix::fs::openat2(&at, name, flags, Mode::empty(), resolve) {
        // Kernels before 5.6: mounts of other file systems have another device number.
        Err(Errno::NOSYS) => open_same_device(&at, name, flags),
        other => other,
    };
    match opened {
        Ok(fd) => Ok(Some(fd)),
        Err(Errno::NOENT) => Ok(None),
        Err(Errno::XDEV) => Err(BackendError::Failed(format!(
            "another file system is mounted inside {}; unmount it first, so that its data is kept",
            parent.path_of(&name.to_string_lossy()).display()
        ))),
        Err(errno) => Err(errno).map_write_error("delete files in", parent.path()),
    }
}

fn open_same_device(at: &impl std::os::fd::AsFd, name: &CStr, flags: OFlags) -> Result<OwnedFd, Errno> {
    let fd = rustix::fs::openat(at, name, flags, Mode::empty())?;
    if rustix::fs::fstat(&fd)?.st_dev == rustix::fs::fstat(at)?.st_dev { Ok(fd) } else { Err(Errno::XDEV) }
}

fn names(fd: &OwnedFd, parent: &Directory) -> Result<Vec<(CString, FileType)>, BackendError> {
    let mut names = Vec::new();
    for entry in rustix::fs::Dir::read_from(fd).map_write_error("list files in", parent.path())? {
        let entry = entry.map_write_error("list files in", parent.path())?;
        let name = entry.file_name();
        if name.to_bytes() != b"." && name.to_bytes() != b".." {
            names.push((name.to_owned(), entry.file_type()));
        }
        if names.len() == MAX_NAMES {
            break;
        }
    }
    Ok(names)
}
