//! Keeps the names of a restored file linked to each other, and to a live file that still has the same content.

use std::collections::HashMap;
use std::ffi::CStr;
use std::fs::File;
use std::io;
use std::os::fd::{AsFd as _, BorrowedFd};

use hearth_trees::walk::{self, file_type};
use hearth_trees::{entry, write};
use rustix::fs::{AtFlags, FileType, Statx};
use rustix::io::Errno;

use super::{Merge, UNFINISHED, remove_unfinished};

/// The live file that the other names of each staged file are linked to, by the staged inode.
#[derive(Default)]
pub(super) struct Anchors(HashMap<u64, Anchor>);

pub(super) struct Anchor {
    path: Vec<u8>,
    stat: Statx,
    /// Whether its name is outside the selection, so that it cannot be linked to another file instead.
    is_fixed: bool,
}

impl Anchors {
    /// Finds the live files that equal a staged file with several names.
    pub(super) fn find(merge: &Merge<'_>, from: &File, into: &File) -> io::Result<Self> {
        let mut anchors = Self::default();
        anchors.search(merge, (from.as_fd(), into.as_fd()), b".", 0).map(|()| anchors)
    }

    fn search(
        &mut self,
        merge: &Merge<'_>,
        (from, into): (BorrowedFd<'_>, BorrowedFd<'_>),
        path: &[u8],
        depth: usize,
    ) -> io::Result<()> {
        walk::check_depth(depth)?;
        for name in walk::names(from)? {
            merge.job.advance(0)?;
            let (stat, path) = (walk::stat(from, &name)?, [path, name.to_bytes()].join(&b'/'));
            // The merge itself reports a live entry that it needs and cannot open.
            if file_type(&stat) == FileType::Directory {
                if let Ok(live) = walk::open_dir(into, name.to_bytes()) {
                    let staged = walk::open_dir(from, name.to_bytes())?;
                    self.search(merge, (staged.as_fd(), live.as_fd()), &path, depth + 1)?;
                }
            } else if is_linked(&stat)
                && let Ok(live) = walk::stat(into, &name)
            {
                let found = Anchor { is_fixed: !merge.is_selected(&path), path, stat: live };
                // A file that nobody asked for may have been given to another user since.
                if self.0.get(&stat.stx_ino).is_none_or(|best| best.rank() < found.rank())
                    && (!found.is_fixed || have_same_metadata((from, &name), (into, &name)))
                    && merge.is_equal((from, &stat), (into, &live), &name)?
                {
                    self.0.insert(stat.stx_ino, found);
                }
            }
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn get(&self, staged: &Statx) -> Option<&Anchor> {
        self.0.get(&staged.stx_ino)
    }

    /// Records the copy of a staged file.
    pub(super) fn insert(&mut self, staged: &Statx, path: Vec<u8>, copy: Statx) {
        self.0.insert(staged.stx_ino, Anchor { path, stat: copy, is_fixed: false });
    }
}

impl Anchor {
    fn rank(&self) -> (bool, u32) {
        (self.is_fixed, self.stat.stx_nlink)
    }

    /// Whether this is the same file, and has not been written to since.
    pub(super) fn is(&self, live: &Statx) -> bool {
        let version = |it: &Statx| (it.stx_ino, it.stx_size, it.stx_mtime.tv_sec, it.stx_mtime.tv_nsec);
        version(&self.stat) == version(live)
    }

    /// Creates [`UNFINISHED`] as a link. Returns `false` if the file has changed, or the file system refuses the link.
    pub(super) fn link(&self, top: &File, into: BorrowedFd<'_>) -> io::Result<bool> {
        remove_unfinished(into)?;
        let Ok((directory, name)) = write::open_parent(top, &self.path) else { return Ok(false) };
        match rustix::fs::linkat(directory, name, into, UNFINISHED, AtFlags::empty()) {
            Ok(()) if self.is(&walk::stat(into, UNFINISHED)?) => Ok(true),
            Ok(()) => remove_unfinished(into).map(|()| false),
            Err(errno @ (Errno::NOSPC | Errno::DQUOT | Errno::IO)) => Err(errno.into()),
            Err(_) => Ok(false),
        }
    }
}

pub(super) fn is_linked(stat: &Statx) -> bool {
    file_type(stat) == FileType::RegularFile && stat.stx_nlink > 1
}

/// Whether two files have the same owner, permissions and user attributes.
pub(super) fn have_same_metadata(one: (BorrowedFd<'_>, &CStr), other: (BorrowedFd<'_>, &CStr)) -> bool {
    let read = |(directory, name): (BorrowedFd<'_>, &CStr)| {
        let file = walk::open_file(directory, name.to_bytes()).ok()?;
        let (stat, mut attributes) = (walk::stat(file.as_fd(), c"").ok()?, walk::attributes(&file).ok()?);
        attributes.retain(|(name, _)| entry::is_portable(name) || name.starts_with(b"system.posix_acl_"));
        attributes.sort();
        Some((stat.stx_uid, stat.stx_gid, stat.stx_mode, attributes))
    };
    read(one).is_some_and(|one| Some(one) == read(other))
}
