//! Keeps Hearth's own writes from causing a recycle bin to be purged.
//!
//! The bins of a disk are purged when it is low on space. So while any of them holds files, a write must leave the space
//! above that threshold free. Without such files, the whole disk can be used.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::os::fd::{AsFd as _, BorrowedFd};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use hearth_backends::file_systems::Space;
use hearth_backends::files::{DISK_FULL, TRASH};
use hearth_backends::folders::SHARE_MOUNT_PREFIX;
use hearth_trees::directory::Directory;
use hearth_trees::{live, pass};
use rustix::fs::{AtFlags, FileType, Stat, StatVfs};
use rustix::io::Errno;

use crate::base::hardware::table::{MountTable, format_device};
use crate::base::transient::host_path;

const BTRFS: u32 = 0x9123_683e;
/// Long enough to stop a program and to remove what it has written.
const POSTPONEMENT: Duration = Duration::from_secs(60);

/// The file systems whose bins are not purged before the given time.
static POSTPONED: Mutex<BTreeMap<FileSystemId, Instant>> = Mutex::new(BTreeMap::new());

/// Equal for all directories that share their free space.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FileSystemId {
    Device(u64),
    /// Each subvolume has its own device, but the lower half of their `f_fsid` is the same.
    Btrfs(u32),
}

impl FileSystemId {
    pub(crate) fn of(disk: BorrowedFd<'_>) -> Result<Self, Errno> {
        if rustix::fs::fstatfs(disk)?.f_type as u32 == BTRFS {
            return Ok(Self::Btrfs(rustix::fs::fstatvfs(disk)?.f_fsid as u32));
        }
        Ok(Self::Device(rustix::fs::fstat(disk)?.st_dev))
    }

    pub(crate) fn is_purge_postponed(self) -> bool {
        let postponed = POSTPONED.lock().unwrap_or_else(PoisonError::into_inner);
        postponed.get(&self).is_some_and(|until| Instant::now() < *until)
    }
}

pub(crate) fn space_of(found: &StatVfs) -> Space {
    // Without free inodes no file can be created. File systems without a limit report 0 of 0.
    let has_inodes = found.f_files == 0 || found.f_favail > 0;
    let free_blocks = if has_inodes { found.f_bavail } else { 0 };
    Space {
        is_out_of_inodes: !has_inodes,
        free_bytes: free_blocks.saturating_mul(found.f_frsize),
        total_bytes: found.f_blocks.saturating_mul(found.f_frsize),
    }
}

/// Fails with [`ErrorKind::StorageFull`] if writing this much could cause a purge.
pub(crate) fn spare_bins(disk: BorrowedFd<'_>, bytes: u64) -> io::Result<()> {
    if space_of(&rustix::fs::fstatvfs(disk)?).risks_purge(bytes) && has_deleted_files(disk)? {
        return Err(io::Error::new(ErrorKind::StorageFull, DISK_FULL));
    }
    Ok(())
}

/// Like [`spare_bins`], for a program that is checked only between its writes. It may overshoot, so purges wait for a while.
pub(crate) fn spare_bins_from_program(disk: BorrowedFd<'_>, bytes: u64) -> io::Result<()> {
    spare_bins(disk, bytes)?;
    let (id, until) = (FileSystemId::of(disk)?, Instant::now() + POSTPONEMENT);
    POSTPONED.lock().unwrap_or_else(PoisonError::into_inner).insert(id, until);
    Ok(())
}

/// Checks that a copy of an app's data or of a folder leaves room for both the apps and the bins.
pub(crate) fn check_copy(disk: BorrowedFd<'_>, bytes: u64) -> io::Result<()> {
    pass::check_room(disk, bytes).and_then(|()| spare_bins(disk, bytes))
}

/// How much can be written without causing a purge.
pub(crate) fn usable_bytes(disk: BorrowedFd<'_>) -> io::Result<u64> {
    let space = space_of(&rustix::fs::fstatvfs(disk)?);
    let reserve = if has_deleted_files(disk)? { space.bin_reserve(space.free_bytes) } else { 0 };
    Ok(space.free_bytes.saturating_sub(reserve))
}

/// Whether a bin on this file system holds a file whose removal would free space. It reads no other disk.
pub(crate) fn has_deleted_files(disk: BorrowedFd<'_>) -> io::Result<bool> {
    let (id, table) = (FileSystemId::of(disk)?, MountTable::load().map_err(io::Error::other)?);
    for mount in table.entries() {
        let name = mount.point.file_name().and_then(|name| name.to_str());
        let may_match = match id {
            FileSystemId::Device(device) => mount.device == format_device(device),
            FileSystemId::Btrfs(_) => mount.file_system == "btrfs",
        };
        if may_match
            && name.is_some_and(|name| name.starts_with(SHARE_MOUNT_PREFIX))
            && let Ok(share) = Directory::open_root(&host_path(&mount.point))
            && FileSystemId::of(share.fd()) == Ok(id)
            && let Some(bin) = live::enter(share.fd(), TRASH)?
            && takes_space(bin.as_fd(), 0)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

fn takes_space(directory: BorrowedFd<'_>, depth: usize) -> Result<bool, Errno> {
    for entry in live::list(directory)? {
        let is_found = match entry.enter(directory, depth)? {
            Some(inner) => takes_space(inner.as_fd(), depth + 1)?,
            None => rustix::fs::statat(directory, entry.name(), AtFlags::SYMLINK_NOFOLLOW)
                .is_ok_and(|stat| freed_bytes(&stat) > 0),
        };
        if is_found {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The space that removing this entry frees.
pub(crate) fn freed_bytes(stat: &Stat) -> u64 {
    let stays = stat.st_nlink > 1 || FileType::from_raw_mode(stat.st_mode) == FileType::Directory;
    if stays { 0 } else { u64::try_from(i128::from(stat.st_blocks) * 512).unwrap_or_default() }
}
