//! Empties the recycle bins into which Samba moves deleted files.
//!
//! This runs as root in folders that people and apps can change, so everything is reached through open directories and
//! no link is followed. It writes no file, and so works on a full disk.

use std::ffi::CStr;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use hearth_trees::live;
use rustix::fs::{AtFlags, FileType, Gid, Mode, Stat, Uid, XattrFlags};
use rustix::io::Errno;

pub(super) const PATH: &str = hearth_backends::files::TRASH;
const RETENTION: Duration = Duration::from_secs(30 * 24 * 3600);

/// A disk is short of space when less than a tenth of it is free, and less than this.
const ENOUGH_FREE_BYTES: u64 = 20 << 30;

/// Samba creates a directory before it moves a file there, and deletes the file for good if that fails.
const NEW_DIRECTORY: Duration = Duration::from_secs(60);

/// Marks a directory that Samba created in a bin, once its owner no longer shows that.
const CREATED_IN_BIN: &str = "user.hearth.recycled";

pub(super) struct Bin {
    directory: OwnedFd,
    /// The shared directory, whose owner and mode the directories in the bin get.
    share: Stat,
    has_modes: bool,
}

/// A file in a bin, or a link.
struct Deleted<'a> {
    parent: BorrowedFd<'a>,
    name: &'a CStr,
    at: SystemTime,
    /// What removing it frees.
    bytes: u64,
}

impl Bin {
    /// Opens the bin of a shared directory, if it has one, and closes it to everybody but root.
    pub(super) fn open(share: BorrowedFd<'_>) -> Result<Option<Self>, Errno> {
        let mut directory = rustix::io::fcntl_dupfd_cloexec(share, 0)?;
        for name in PATH.split('/') {
            let Some(inner) = live::enter(&directory, name)? else { return Ok(None) };
            directory = inner;
        }
        let is_closed = |stat: Stat| stat.st_uid == 0 && stat.st_mode & 0o777 == 0o700;
        if !is_closed(rustix::fs::fstat(&directory)?) {
            // exFAT has neither owners nor modes, and so no closed directory that a file could come from.
            let _ = rustix::fs::fchown(&directory, Some(Uid::ROOT), None);
            let _ = rustix::fs::fchmod(&directory, Mode::RWXU);
        }
        let has_modes = is_closed(rustix::fs::fstat(&directory)?);
        Ok(Some(Self { directory, share: rustix::fs::fstat(share)?, has_modes }))
    }

    /// The same for all bins of a disk.
    pub(super) fn disk(&self) -> impl Ord + use<> {
        self.share.st_dev
    }

    /// Returns how many files it removed.
    pub(super) fn remove_expired(&self, now: SystemTime) -> Result<u64, Errno> {
        self.remove_until(now.checked_sub(RETENTION).unwrap_or(UNIX_EPOCH), now)
    }

    fn remove_until(&self, until: SystemTime, now: SystemTime) -> Result<u64, Errno> {
        let mut removed = 0;
        self.walk(self.directory.as_fd(), (0, UNIX_EPOCH), now, &mut |file| {
            // One immutable file must not keep the others.
            if file.at <= until && rustix::fs::unlinkat(file.parent, file.name, AtFlags::empty()).is_ok() {
                removed += 1;
            }
        })?;
        Ok(removed)
    }

    /// Visits every file, and tidies the directories. No file in `directory` counts as deleted before `since`.
    fn walk(
        &self,
        directory: BorrowedFd<'_>,
        (depth, since): (usize, SystemTime),
        now: SystemTime,
        visit: &mut dyn FnMut(Deleted<'_>),
    ) -> Result<(), Errno> {
        for entry in live::list(directory)? {
            let name = entry.name();
            if let Some(inner) = entry.enter(directory, depth)? {
                let stat = rustix::fs::fstat(&inner)?;
                // Moving a whole directory into the bin changes no time of its files.
                let is_moved_in = self.has_modes && !self.adopt_if_created_here(&inner, &stat);
                let since = if is_moved_in { since.max(time(stat.st_ctime, 0_u8)) } else { since };
                self.walk(inner.as_fd(), (depth + 1, since), now, visit)?;
                if now.duration_since(time(stat.st_mtime, 0_u8)).is_ok_and(|age| age > NEW_DIRECTORY) {
                    // This fails unless it is empty.
                    let _ = rustix::fs::unlinkat(directory, name, AtFlags::REMOVEDIR);
                }
                continue;
            }
            let stat = match rustix::fs::statat(directory, name, AtFlags::SYMLINK_NOFOLLOW) {
                Err(Errno::NOENT) => continue,
                other => other?,
            };
            if FileType::from_raw_mode(stat.st_mode) != FileType::Directory {
                let blocks = if stat.st_nlink > 1 { 0 } else { i128::from(stat.st_blocks) };
                let bytes = u64::try_from(blocks * 512).unwrap_or_default();
                visit(Deleted { parent: directory, name, at: deletion_time(&stat).max(since), bytes });
            }
        }
        Ok(())
    }

    /// Returns whether Samba created the directory in a bin. Such a one gets the owner and mode of the share, so that
    /// apps can use it when somebody moves it back.
    fn adopt_if_created_here(&self, directory: &OwnedFd, stat: &Stat) -> bool {
        if rustix::fs::fgetxattr(directory, CREATED_IN_BIN, &mut [0_u8; 0][..]).is_ok() {
            return true;
        }
        let is_new = stat.st_uid == 0 && stat.st_mode & 0o777 == 0o777;
        if is_new && rustix::fs::fsetxattr(directory, CREATED_IN_BIN, b"", XattrFlags::empty()).is_ok() {
            let Stat { st_uid, st_gid, st_mode, .. } = self.share;
            let _ = rustix::fs::fchown(directory, Some(Uid::from_raw(st_uid)), Some(Gid::from_raw(st_gid)));
            let _ = rustix::fs::fchmod(directory, Mode::from_raw_mode(st_mode));
        }
        is_new
    }
}

/// Removes the files that were deleted first from the bins of one disk, until it is no longer short of space. Returns
/// how many it removed.
pub(super) fn make_room(bins: &[Bin], now: SystemTime) -> Result<u64, Errno> {
    let Some(first) = bins.first() else { return Ok(0) };
    let disk = rustix::fs::fstatvfs(&first.directory)?;
    let enough = (disk.f_blocks.saturating_mul(disk.f_frsize) / 10).min(ENOUGH_FREE_BYTES);
    let mut missing = enough.saturating_sub(disk.f_bavail.saturating_mul(disk.f_frsize));
    if missing == 0 {
        return Ok(0);
    }
    let mut files = Vec::new();
    for bin in bins {
        bin.walk(bin.directory.as_fd(), (0, UNIX_EPOCH), now, &mut |file| files.push((file.at, file.bytes)))?;
    }
    files.retain(|(_, bytes)| *bytes > 0);
    files.sort_unstable();
    let last_needed = files.iter().find(|(_, bytes)| {
        missing = missing.saturating_sub(*bytes);
        missing == 0
    });
    let Some((until, _)) = last_needed.or(files.last()) else { return Ok(0) };
    bins.iter().map(|bin| bin.remove_until(*until, now)).sum()
}

/// Moving a file sets its change time, which no program can set back. FAT reports the modification time in its place, so
/// there the access time counts, which Samba sets.
fn deletion_time(stat: &Stat) -> SystemTime {
    let changed = time(stat.st_ctime, stat.st_ctime_nsec);
    match changed == time(stat.st_mtime, stat.st_mtime_nsec) {
        true => changed.max(time(stat.st_atime, stat.st_atime_nsec)),
        false => changed,
    }
}

/// The types of these fields differ between processors.
fn time(seconds: impl TryInto<u64>, nanoseconds: impl TryInto<u64>) -> SystemTime {
    let since = Duration::from_secs(seconds.try_into().unwrap_or_default())
        .saturating_add(Duration::from_nanos(nanoseconds.try_into().unwrap_or_default()));
    UNIX_EPOCH.checked_add(since).unwrap_or(UNIX_EPOCH)
}
