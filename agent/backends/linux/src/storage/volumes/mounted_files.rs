//! Files that are mounted into containers: `instances/<instance>/given/<container>/<index>-<inode>`.
//!
//! The name contains the file's inode number, which tells it from a file that replaced it: a running container still has
//! the replaced file mounted. Only root may enter the directories, whatever the mode of the files; a container reaches
//! its files only through mounts.
//!
//! The files are on the disk and not in memory, because they must exist when Docker starts its containers at boot.

use std::io::Write as _;
use std::os::fd::{AsFd, OwnedFd};

use hearth_backends::BackendError;
use hearth_backends::instance_files::{MountedFile, MountedFiles};
use hearth_trees::deletion;
use hearth_trees::deletion::{DELETED_PREFIX, UNFINISHED_PREFIX};
use hearth_trees::directory::Directory;
use hearth_trees::error::{ReadResultExt, WriteResultExt};
use rustix::fs::{FileType, Gid, Mode, OFlags, Stat, Uid};

use super::files::{optional_directory, require_directory};
use super::{Disk, check_instance};

/// The name on disk, unchanged so that existing installations find their files.
pub(super) const MOUNTED_FILES_DIR: &str = "given";

/// The maximum number of files for one container, far above what apps need.
const MAX_FILES: usize = 1000;

impl Disk {
    pub(super) fn find_mounted_files(
        &self,
        mounted: &MountedFiles,
    ) -> Result<Option<Vec<String>>, BackendError> {
        check(mounted)?;
        let root = self.open()?;
        let Some(parent) = open_parent(&root, &mounted.instance)? else { return Ok(None) };
        let Some(directory) =
            optional_directory(parent.find(&mounted.container)?, &parent, &mounted.container)?
        else {
            let is_unfinished =
                mounted.files.is_empty() && has_unfinished_deletion(&parent, &mounted.container)?;
            return Ok(is_unfinished.then(Vec::new));
        };
        let names = names(&directory)?;
        let found: Vec<Option<String>> = mounted
            .files
            .iter()
            .enumerate()
            .map(|(index, file)| find(&directory, &names, index, file))
            .collect::<Result<_, _>>()?;
        found.into_iter().map(|name| name.map(|name| path_text(&directory, &name)).transpose()).collect()
    }

    pub(super) fn write_mounted_files(&self, mounted: &MountedFiles) -> Result<Vec<String>, BackendError> {
        check(mounted)?;
        let root = self.open_locked()?;
        let instance = require_directory(root.find_or_create(&mounted.instance)?, &root, &mounted.instance)?;
        let parent =
            require_directory(instance.find_or_create(MOUNTED_FILES_DIR)?, &instance, MOUNTED_FILES_DIR)?;
        let directory =
            require_directory(parent.find_or_create(&mounted.container)?, &parent, &mounted.container)?;
        deletion::purge_unfinished(&directory)?;
        let before = names(&directory)?;
        let mut kept = Vec::new();
        for (index, file) in mounted.files.iter().enumerate() {
            kept.push(match find(&directory, &before, index, file)? {
                Some(name) => name,
                None => write(&directory, index, file)?,
            });
        }
        for name in before.iter().filter(|name| !kept.contains(name)) {
            deletion::mark_deleted(&directory, name)?;
        }
        deletion::purge_deleted(&directory)?;
        directory.sync()?;
        kept.iter().map(|name| path_text(&directory, name)).collect()
    }

    pub(super) fn remove_mounted_files(&self, instance: &str, container: &str) -> Result<(), BackendError> {
        check_instance(instance)?;
        check_instance(container)?;
        let root = self.open_locked()?;
        let Some(directory) = optional_directory(root.find(instance)?, &root, instance)? else {
            return Ok(());
        };
        let Some(parent) =
            optional_directory(directory.find(MOUNTED_FILES_DIR)?, &directory, MOUNTED_FILES_DIR)?
        else {
            return Ok(());
        };
        deletion::mark_deleted(&parent, container)?;
        deletion::purge_deleted(&parent)?;
        directory.remove_if_empty(MOUNTED_FILES_DIR)?;
        root.remove_if_empty(instance)?;
        root.sync()
    }
}

fn check(mounted: &MountedFiles) -> Result<(), BackendError> {
    check_instance(&mounted.instance)?;
    check_instance(&mounted.container)?;
    if mounted.files.len() > MAX_FILES {
        return Err(BackendError::Rejected(format!("{} has more than {MAX_FILES} files", mounted.container)));
    }
    match mounted.files.iter().find(|file| file.mode > 0o777) {
        Some(file) => Err(BackendError::Rejected(format!("mode {:o} has more than 9 bits", file.mode))),
        None => Ok(()),
    }
}

/// The directory with the mounted files of all containers of an instance.
fn open_parent(root: &Directory, instance: &str) -> Result<Option<Directory>, BackendError> {
    let Some(directory) = optional_directory(root.find(instance)?, root, instance)? else { return Ok(None) };
    optional_directory(directory.find(MOUNTED_FILES_DIR)?, &directory, MOUNTED_FILES_DIR)
}

/// Whether deleting this container's files was interrupted. What is left may contain secrets.
fn has_unfinished_deletion(parent: &Directory, container: &str) -> Result<bool, BackendError> {
    let is_of_container = |name: &[u8]| {
        let hidden = std::str::from_utf8(name)
            .ok()
            .and_then(|name| name.strip_prefix(DELETED_PREFIX)?.split_once('-'));
        hidden.is_some_and(|(_, hidden)| hidden == container)
    };
    Ok(parent.entries()?.iter().any(|entry| is_of_container(entry.name.as_bytes())))
}

/// All names but the hidden ones.
fn names(directory: &Directory) -> Result<Vec<String>, BackendError> {
    let entries = directory.entries()?.into_iter().filter_map(|entry| entry.name.into_string().ok());
    Ok(entries.filter(|name| !name.starts_with(super::HIDDEN_PREFIX)).collect())
}

/// The file with this index if it is the original, with the requested content, owner and mode.
fn find(
    directory: &Directory,
    names: &[String],
    index: usize,
    file: &MountedFile,
) -> Result<Option<String>, BackendError> {
    let prefix = format!("{index}-");
    for name in names.iter().filter(|name| name.starts_with(&prefix)) {
        let Some(stat) = stat(directory, name)? else { continue };
        let is_original = name[prefix.len()..] == stat.st_ino.to_string();
        let has_requested_permissions =
            (stat.st_mode & 0o7777, stat.st_uid, stat.st_gid) == (file.mode, file.uid, file.gid);
        let is_file = FileType::from_raw_mode(stat.st_mode) == FileType::RegularFile;
        if is_file && is_original && has_requested_permissions {
            let bytes = directory.read_file(name, file.bytes.len() as u64)?;
            if bytes.as_ref() == Some(&file.bytes) {
                return Ok(Some(name.clone()));
            }
        }
    }
    Ok(None)
}

fn stat(directory: &Directory, name: &str) -> Result<Option<Stat>, BackendError> {
    match rustix::fs::statat(directory.fd(), name, rustix::fs::AtFlags::SYMLINK_NOFOLLOW) {
        Ok(stat) => Ok(Some(stat)),
        Err(rustix::io::Errno::NOENT) => Ok(None),
        Err(errno) => Err(errno).map_read_error("stat", &directory.path_of(name)),
    }
}

/// Writes the complete file under a hidden name and renames it to its index and inode number.
fn write(directory: &Directory, index: usize, file: &MountedFile) -> Result<String, BackendError> {
    let hidden = format!("{UNFINISHED_PREFIX}{index}");
    let target = directory.path_of(&hidden);
    let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let fd: OwnedFd = rustix::fs::openat(directory.fd(), &hidden, flags, Mode::from_raw_mode(0o600))
        .map_write_error("write", &target)?;
    let stat = rustix::fs::fstat(&fd).map_write_error("stat", &target)?;
    if (stat.st_uid, stat.st_gid) != (file.uid, file.gid) {
        let (uid, gid) = (Uid::from_raw(file.uid), Gid::from_raw(file.gid));
        rustix::fs::fchown(fd.as_fd(), Some(uid), Some(gid))
            .map_write_error("change the owner of", &target)?;
    }
    rustix::fs::fchmod(fd.as_fd(), Mode::from_raw_mode(file.mode))
        .map_write_error("set the mode of", &target)?;
    let mut open = std::fs::File::from(fd);
    let written = open.write_all(&file.bytes).and_then(|()| open.sync_all());
    written.map_err(|error| BackendError::Failed(format!("cannot write {}: {error}", target.display())))?;
    let name = format!("{index}-{}", stat.st_ino);
    rustix::fs::renameat(directory.fd(), &hidden, directory.fd(), &name)
        .map_write_error("rename", &target)?;
    Ok(name)
}

fn path_text(directory: &Directory, name: &str) -> Result<String, BackendError> {
    let path = directory.path_of(name);
    let text = path.to_str().map(str::to_owned);
    text.ok_or_else(|| BackendError::Rejected(format!("path {} is not UTF-8", path.display())))
}
