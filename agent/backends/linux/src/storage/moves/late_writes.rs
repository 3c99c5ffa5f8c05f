//! Finds what a program has written to the old directory of a move after the last pass, and the new directory therefore lacks.
//!
//! Apps and shares follow the move, but a shell or a cron job on the machine keeps using the old path.

use std::ffi::{CStr, OsStr};
use std::io;
use std::os::fd::{AsFd as _, BorrowedFd};
use std::os::unix::ffi::OsStrExt as _;
use std::path::PathBuf;
use std::time::{SystemTime, UNIX_EPOCH};

use hearth_trees::directory::Directory;
use hearth_trees::{live, walk};
use rustix::fs::{AtFlags, FileType, Statx, StatxFlags, StatxTimestamp};
use rustix::io::Errno;

use crate::base::writers::Writers;

/// Nanoseconds since 1970.
pub(super) fn now() -> i128 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos().cast_signed()
}

/// Returns the path of a file in `old` that is open for writing, or was written since `copied_at` and differs in `new`.
pub(super) fn find(old: &Directory, new: &Directory, copied_at: i128) -> io::Result<Option<PathBuf>> {
    let mut search = Search { copied_at, writers: Writers::default() };
    Ok(search.visit(old.fd(), Some(new.fd()), 0)?.map(|path| old.path().join(path)))
}

struct Search {
    copied_at: i128,
    writers: Writers,
}

impl Search {
    fn visit(
        &mut self,
        old: BorrowedFd<'_>,
        new: Option<BorrowedFd<'_>>,
        depth: usize,
    ) -> Result<Option<PathBuf>, Errno> {
        for entry in live::list(old)? {
            let path = PathBuf::from(OsStr::from_bytes(entry.name().to_bytes()));
            if let Some(inner) = entry.enter(old, depth)? {
                let counterpart = new.map(|new| live::enter(new, entry.name())).transpose()?.flatten();
                let counterpart = counterpart.as_ref().map(|it| it.as_fd());
                if let Some(found) = self.visit(inner.as_fd(), counterpart, depth + 1)? {
                    return Ok(Some(path.join(found)));
                }
            } else if self.is_unsaved(old, new, entry.name())? {
                return Ok(Some(path));
            }
        }
        Ok(None)
    }

    fn is_unsaved(
        &mut self,
        old: BorrowedFd<'_>,
        new: Option<BorrowedFd<'_>>,
        name: &CStr,
    ) -> Result<bool, Errno> {
        if self.writers.check(old, name)?.is_none() {
            return Ok(true);
        }
        let is_file = |stat: &Statx| walk::file_type(stat) == FileType::RegularFile;
        let Some(original) = stat(old, name)?.filter(is_file) else { return Ok(false) };
        // A time in the future is from before the clock was set back.
        let is_late = |time| (self.copied_at..=now()).contains(&nanoseconds(time));
        // The change time alone would also count the removal of another hard link, and rsync sets the modification time.
        let is_written =
            is_late(original.stx_ctime) && (is_late(original.stx_mtime) || is_late(original.stx_btime));
        if !is_written {
            return Ok(false);
        }
        let content = |stat: Statx| (stat.stx_size, nanoseconds(stat.stx_mtime));
        let copy = new.map(|new| stat(new, name)).transpose()?.flatten();
        Ok(copy.map(content) != Some(content(original)))
    }
}

fn stat(parent: BorrowedFd<'_>, name: &CStr) -> Result<Option<Statx>, Errno> {
    let fields = StatxFlags::BASIC_STATS | StatxFlags::BTIME;
    match rustix::fs::statx(parent, name, AtFlags::SYMLINK_NOFOLLOW, fields) {
        Err(Errno::NOENT) => Ok(None),
        other => other.map(Some),
    }
}

fn nanoseconds(time: StatxTimestamp) -> i128 {
    i128::from(time.tv_sec) * 1_000_000_000 + i128::from(time.tv_nsec)
}
