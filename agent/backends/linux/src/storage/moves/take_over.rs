//! Turns a data directory into a folder by renaming it. An app that has it mounted notices nothing.

use std::ffi::{CStr, CString};
use std::os::fd::{AsFd as _, BorrowedFd};

use hearth_backends::BackendError;
use hearth_backends::folders::FolderRef;
use hearth_backends::placement::Place;
use hearth_backends::volumes::DataDir;
use hearth_trees::directory::{Directory, Lookup, has_files};
use hearth_trees::error::WriteResultExt;
use hearth_trees::live;
use rustix::fs::AtFlags;
use rustix::io::Errno;

use crate::storage::folders::{LinuxFolders, create_open};
use crate::storage::volumes::Disk;

pub(super) fn run(
    (folders, folder, subfolder): (&LinuxFolders, &FolderRef, &str),
    (disk, data_dir, marker): (&Disk, &DataDir, &str),
) -> Result<(), BackendError> {
    if ["..", "."].contains(&subfolder) || subfolder.contains('/') {
        return Err(BackendError::Rejected(format!("{subfolder:?} is not the name of a directory")));
    }
    // No move switches while it is open.
    let top = folders.open_for_backup(folder)?;
    disk.release(data_dir, marker, |(parent, name), source| {
        let is_own_top = subfolder.is_empty() && folder.path.is_none();
        if is_own_top && top.entries()?.is_empty() {
            return rename(
                (parent, name),
                (&bring_to(folders, folder, &disk.movable(&data_dir.instance)?.find_place()?)?, &folder.name),
            );
        }
        let refusal = match subfolder {
            "" => BackendError::Rejected(format!(
                "the folder is not empty; name a new directory in it, such as {}/{name}",
                folder.name
            )),
            _ => match rename((parent, name), (&top, subfolder)) {
                Err(refusal @ BackendError::Rejected(_)) => refusal,
                other => return other,
            },
        };
        if has_files(source)? {
            return Err(refusal);
        }
        remove_empty(parent.fd(), &CString::new(name).unwrap_or_default(), 0)
            .map_write_error("remove", source.path())
    })?;
    match (subfolder.is_empty(), top.find(subfolder)) {
        (false, Ok(Lookup::Absent)) => create_open(&top, subfolder).and_then(|_| top.sync()),
        _ => Ok(()),
    }
}

/// Puts an empty folder on the disk of the app, from which the files then move like those of any other. Returns its parent.
fn bring_to(folders: &LinuxFolders, folder: &FolderRef, place: &Place) -> Result<Directory, BackendError> {
    let movable = folders.movable(folder);
    let parent = movable.ensure_parent(place)?;
    if movable.find_place()? != *place {
        if movable.list_copies()?.contains(place) {
            return Err(BackendError::Conflict("the folder is still being moved".into()));
        }
        if movable.find(place)?.map_or(Ok(false), |existing| has_files(&existing))? {
            let path = movable.path_in(place);
            return Err(BackendError::Rejected(format!(
                "{} holds other files; name another Folder",
                path.display()
            )));
        }
        create_open(&parent, &folder.name)?;
        movable.set_place(place)?;
    }
    Ok(parent)
}

/// The kernel replaces a directory only if it is empty.
fn rename(
    (from, name): (&Directory, &str),
    (into, new_name): (&Directory, &str),
) -> Result<(), BackendError> {
    let path = into.path_of(new_name);
    match rustix::fs::renameat(from.fd(), name, into.fd(), new_name) {
        Err(Errno::NOTEMPTY | Errno::EXIST | Errno::NOTDIR) => Err(BackendError::Rejected(format!(
            "{} holds files too; name a new directory or a new Folder",
            path.display()
        ))),
        Err(Errno::XDEV) => Err(BackendError::Rejected(
            "the folder is on another disk; move the app to that disk first, or name a new, empty Folder"
                .into(),
        )),
        other => other
            .map_write_error("move the files to", &path)
            .and_then(|()| into.sync())
            .and_then(|()| from.sync()),
    }
}

/// Fails rather than delete a file that an app has just created.
fn remove_empty(parent: BorrowedFd<'_>, name: &CStr, depth: usize) -> Result<(), Errno> {
    if let Some(directory) = live::enter(parent, name)?.filter(|_| depth < live::MAX_DEPTH) {
        live::list(&directory)?
            .iter()
            .try_for_each(|entry| remove_empty(directory.as_fd(), entry.name(), depth + 1))?;
    }
    rustix::fs::unlinkat(parent, name, AtFlags::REMOVEDIR)
}
