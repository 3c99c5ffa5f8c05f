//! [`Top`]: the open top of a shared directory or a data directory, from which every path is followed.

use std::fs::File;
use std::io::ErrorKind;
use std::os::fd::{AsFd, AsRawFd as _, OwnedFd};
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;
use hearth_backends::file_systems::Space;
use hearth_backends::files::{
    DISK_FULL, FileId, FilePath, FileRef, FileTop, name_taken, not_available, not_found,
};
use hearth_backends::folders::SHARE_MOUNT_PREFIX;
use hearth_trees::directory::Directory;
use hearth_trees::live;
use rustix::fs::{AtFlags, FileType, Mode, OFlags, Stat};
use rustix::io::Errno;

use super::items;
use crate::base::hardware::table::MountTable;
use crate::base::room::{self, space_of};
use crate::base::transient::host_path;
use crate::storage::folders::LinuxFolders;
use crate::storage::volumes::Disk;

pub(super) struct Top {
    /// For a share, its path is the mount point on the host.
    pub(super) directory: Directory,
    /// Keeps a move to another disk from switching during the call.
    _lock: Option<Directory>,
    /// The path and the identity of a share link's item.
    item: Option<(FilePath, String)>,
}

impl Top {
    /// Refuses a data directory, in which uploads and a recycle bin do not belong.
    pub(super) fn open(folders: &LinuxFolders, at: &FileRef) -> Result<Self, BackendError> {
        let (folder, subfolder) = at.shared()?;
        crate::storage::folders::check_names(folder)?;
        if subfolder.contains('/') {
            return Err(BackendError::Rejected("a subfolder is one name".into()));
        }
        let lock = folder.path.is_none().then(|| folders.open_for_backup(folder)).transpose();
        let lock = lock.map_err(|_| not_available())?;
        let mount_name = format!("{SHARE_MOUNT_PREFIX}{}", folder.mount_name(subfolder));
        let point = folders.mounts.path(&mount_name);
        let path = host_path(&point);
        let directory = Directory::open_root(&path).map_err(|_| not_available())?.named(point);
        // A mount point on which nothing is mounted is an empty directory of the tmpfs above.
        let above = path.parent().and_then(|above| rustix::fs::stat(above).ok()).ok_or_else(not_available)?;
        let item = match &at.top {
            FileTop::Linked { item_path, identity, .. } => Some((item_path.clone(), identity.clone())),
            _ => None,
        };
        match directory.stat()?.st_dev == above.st_dev {
            true => Err(not_available()),
            false => Ok(Self { directory, _lock: lock, item }),
        }
    }

    pub(super) fn open_data(disk: &Disk, at: &FileRef) -> Result<Self, BackendError> {
        let (data_dir, marker) = at.of_app()?;
        Ok(Self { directory: disk.open_with_marker(data_dir, marker)?, _lock: None, item: None })
    }

    /// The same directory on another mount. It is valid only while the original `Top` is held.
    pub(super) fn reopened(directory: Directory) -> Self {
        Self { directory, _lock: None, item: None }
    }

    /// Fails if writing this much could cause a recycle bin to be purged.
    pub(super) fn spare_bins(&self, bytes: u64) -> Result<(), BackendError> {
        room::spare_bins(self.directory.fd(), bytes).about("the folder")
    }

    /// Refuses a path on which another file system is mounted, since a new file would be hidden underneath that mount.
    pub(super) fn check_uncovered(&self, path: &FilePath) -> Result<(), BackendError> {
        self.find_covered()?.check(path)
    }

    /// For [`Top::check_uncovered`] with many paths.
    pub(super) fn find_covered(&self) -> Result<Covered, BackendError> {
        let table = MountTable::load()?;
        Ok(Covered(
            table.find(self.directory.path()).map(|mount| table.find_covered(mount)).unwrap_or_default(),
        ))
    }

    pub(super) fn space(&self) -> Result<Space, BackendError> {
        Ok(space_of(&rustix::fs::fstatvfs(self.directory.fd()).about("the folder")?))
    }

    /// `None` if it is absent or no directory.
    pub(super) fn find_directory(&self, path: &FilePath) -> Result<Option<OwnedFd>, BackendError> {
        let in_item = self.item.as_ref().and_then(|(item, _)| Some((item, path.below(item)?)));
        let Some((item, rest)) = in_item else {
            return live::enter(self.directory.fd(), or_itself(path.as_str())).about(path.name());
        };
        let Some(item) = self.find_entry(item)? else { return Ok(None) };
        live::enter(item, or_itself(rest)).about(path.name())
    }

    /// Whether this is the path of a share link's item, which only [`Top::find_entry`] may open.
    pub(super) fn is_item(&self, path: &FilePath) -> bool {
        self.item.as_ref().is_some_and(|(item, _)| item == path)
    }

    /// Opens a file or a directory. The identity of a share link's item is checked on what was opened, so that nothing can
    /// take the item's place between the check and its use.
    pub(super) fn find_entry(&self, path: &FilePath) -> Result<Option<OwnedFd>, BackendError> {
        let name = or_itself(path.name());
        let entry = match path.parent().map(|parent| self.find_directory(&parent)).transpose()? {
            Some(Some(parent)) => items::open_entry(parent.as_fd(), name),
            Some(None) => Ok(None),
            None => items::open_entry(self.directory.fd(), name),
        };
        match (entry.about(name)?, &self.item) {
            (Some(entry), Some((item, identity))) if item == path => {
                Ok(items::confirm(entry.as_fd(), identity).about(name)?.map(|_| entry))
            }
            (entry, _) => Ok(entry),
        }
    }

    pub(super) fn open_for_reading(&self, path: &FilePath) -> Result<(File, Stat), BackendError> {
        if !self.is_item(path) {
            return open_for_reading(self.open_parent(path)?, path.name()).about(path.name());
        }
        let entry = self.find_entry(path)?.ok_or_else(|| not_found(path))?;
        let stat = rustix::fs::fstat(&entry).about(path.name())?;
        let is_file = FileType::from_raw_mode(stat.st_mode) == FileType::RegularFile;
        is_file.then(|| (entry.into(), stat)).ok_or_else(|| not_found(path))
    }

    pub(super) fn open_directory(&self, path: &FilePath) -> Result<OwnedFd, BackendError> {
        self.find_directory(path)?.ok_or_else(|| not_found(path))
    }

    pub(super) fn open_parent(&self, path: &FilePath) -> Result<OwnedFd, BackendError> {
        let parent =
            path.parent().ok_or_else(|| BackendError::Rejected("name something in the folder".into()))?;
        self.open_directory(&parent)
    }
}

/// The directories below a [`Top`] on which other file systems are mounted.
pub(super) struct Covered(Vec<PathBuf>);

impl Covered {
    pub(super) fn check(&self, path: &FilePath) -> Result<(), BackendError> {
        match self.0.iter().find(|covered| Path::new(path.as_str()).starts_with(covered)) {
            Some(covered) => Err(BackendError::Rejected(format!(
                "another file system is mounted at {:?}; unmount it, or share it as a separate folder",
                Path::new("/").join(covered)
            ))),
            None => Ok(()),
        }
    }
}

fn or_itself(path: &str) -> &str {
    if path.is_empty() { "." } else { path }
}

pub(super) fn stat_entry(parent: impl AsFd, name: impl rustix::path::Arg) -> Result<Option<Stat>, Errno> {
    match rustix::fs::statat(parent, name, AtFlags::SYMLINK_NOFOLLOW) {
        Err(Errno::NOENT) => Ok(None),
        other => other.map(Some),
    }
}

pub(super) fn id_of(stat: &Stat) -> FileId {
    FileId { device: stat.st_dev, inode: stat.st_ino }
}

/// Opens a regular file. Anything else counts as absent.
pub(super) fn open_file(
    parent: impl AsFd,
    name: impl rustix::path::Arg,
    flags: OFlags,
) -> Result<(File, Stat), Errno> {
    // Opening a named pipe would wait for its other end. The mount has no devices.
    let flags = flags | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let mode = if flags.contains(OFlags::CREATE) { Mode::RUSR | Mode::WUSR } else { Mode::empty() };
    let file = rustix::fs::openat2(parent, name, flags, mode, live::STAY_INSIDE)?;
    let stat = rustix::fs::fstat(&file)?;
    let is_regular = FileType::from_raw_mode(stat.st_mode) == FileType::RegularFile;
    if is_regular { Ok((file.into(), stat)) } else { Err(Errno::NOENT) }
}

/// Like [`open_file`], also where devices work. Merely opening one can have an effect, so the type is read first.
pub(super) fn open_for_reading(parent: impl AsFd, name: &str) -> Result<(File, Stat), Errno> {
    let flags = OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let entry = rustix::fs::openat2(parent, name, flags, Mode::empty(), live::STAY_INSIDE)?;
    let stat = rustix::fs::fstat(&entry)?;
    if FileType::from_raw_mode(stat.st_mode) != FileType::RegularFile {
        return Err(Errno::NOENT);
    }
    // An app's lease on the file would make the call wait.
    let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = rustix::fs::open(format!("/proc/self/fd/{}", entry.as_raw_fd()), flags, Mode::empty())?;
    Ok((file.into(), stat))
}

/// Members read these errors, so they name no path of the machine.
pub(super) trait FileResultExt<T> {
    fn about(self, name: &str) -> Result<T, BackendError>;
}

impl<T, E: Into<std::io::Error>> FileResultExt<T> for Result<T, E> {
    fn about(self, name: &str) -> Result<T, BackendError> {
        self.map_err(Into::into).map_err(|error| match Errno::from_io_error(&error) {
            Some(Errno::NOENT | Errno::LOOP | Errno::NOTDIR | Errno::NXIO) => {
                BackendError::NotFound(format!("{name:?} does not exist"))
            }
            Some(Errno::EXIST | Errno::NOTEMPTY | Errno::ISDIR) => name_taken(name),
            _ if matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded) => {
                BackendError::Failed(DISK_FULL.into())
            }
            Some(Errno::INVAL | Errno::NAMETOOLONG | Errno::ILSEQ) => BackendError::Rejected(format!(
                "this disk cannot store {name:?} there; choose another name or place"
            )),
            Some(Errno::BUSY) => BackendError::Rejected(format!(
                "{name:?} is in use, or is a mount point or a separate Folder; move or delete its contents instead"
            )),
            Some(Errno::FBIG) => {
                BackendError::Rejected(format!("{name:?} is too large for the file system of this disk"))
            }
            Some(Errno::PERM | Errno::ACCESS | Errno::ROFS | Errno::XDEV) => {
                BackendError::Rejected(format!("the disk does not allow this for {name:?}: {error}"))
            }
            _ => BackendError::Unavailable(format!("the disk failed at {name:?}: {error}")),
        })
    }
}
