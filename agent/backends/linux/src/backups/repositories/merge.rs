//! Moves restored files from a private directory into a live one, which apps and people may change meanwhile.
//!
//! All work is done on open directories, and no link is followed. Each file appears complete, in one step.

use std::ffi::{CStr, CString};
use std::fs::File;
use std::io::{self, Read as _};
use std::os::fd::{AsFd as _, BorrowedFd};

use crate::base::room;
use hearth_trees::job::Job;
use hearth_trees::walk::{self, file_type};
use hearth_trees::{entry, write};
use rustix::fs::{AtFlags, FileType, Mode, RenameFlags, Statx};
use rustix::io::Errno;

/// A copy from another file system has this name until it is complete.
const UNFINISHED: &CStr = c".hearth-restoring";
const SET_ID_BITS: u16 = 0o6000;
const BLOCK_BYTES: u64 = 1 << 20;
const MAX_NAME_BYTES: usize = 255;

/// Removes devices and sockets from a private tree, and the setuid and setgid bits of its files.
pub(super) fn make_harmless(directory: &File, depth: usize) -> io::Result<()> {
    walk::check_depth(depth)?;
    for name in walk::names(directory.as_fd())? {
        let stat = walk::stat(directory.as_fd(), &name)?;
        match file_type(&stat) {
            FileType::Directory => make_harmless(&walk::open_dir(directory, name.to_bytes())?, depth + 1)?,
            FileType::RegularFile if stat.stx_mode & SET_ID_BITS != 0 => {
                let mode = Mode::from_raw_mode((stat.stx_mode & !SET_ID_BITS).into());
                rustix::fs::fchmod(walk::open_file(directory, name.to_bytes())?, mode)?;
            }
            FileType::RegularFile | FileType::Symlink | FileType::Fifo => {}
            _ => rustix::fs::unlinkat(directory, &name, AtFlags::empty())?,
        }
    }
    Ok(())
}

pub(super) struct Merge<'a> {
    /// What is added to the name of a file that somebody has changed; `None` to replace it.
    pub(super) keep_changed_as: Option<&'a str>,
    /// Whether all that exists is left as it is.
    pub(super) only_missing: bool,
    pub(super) kept_files: u64,
    pub(super) job: &'a Job,
}

impl Merge<'_> {
    pub(super) fn directory(
        &mut self,
        from: BorrowedFd<'_>,
        into: BorrowedFd<'_>,
        depth: usize,
    ) -> io::Result<()> {
        walk::check_depth(depth)?;
        for name in walk::names(from)? {
            self.job.advance(0)?;
            let named = |error: io::Error| {
                io::Error::new(error.kind(), format!("{}/{error}", name.to_string_lossy()))
            };
            self.entry(from, into, &name, depth).map_err(named)?;
        }
        Ok(())
    }

    fn entry(
        &mut self,
        from: BorrowedFd<'_>,
        into: BorrowedFd<'_>,
        name: &CStr,
        depth: usize,
    ) -> io::Result<()> {
        let (stat, live) = (walk::stat(from, name)?, walk::unless_deleted(walk::stat(into, name))?);
        let is_directory = |stat: &Statx| file_type(stat) == FileType::Directory;
        let merge_below = |merge: &mut Self, live: &File| {
            merge.directory(walk::open_dir(from, name.to_bytes())?.as_fd(), live.as_fd(), depth + 1)
        };
        if is_directory(&stat) && live.as_ref().is_some_and(is_directory) {
            return merge_below(self, &walk::open_dir(into, name.to_bytes())?);
        }
        // Names that are not UTF-8 cannot always be distinguished, so more may have been fetched than differs.
        if let Some(live) = &live
            && (self.only_missing || self.is_equal((from, &stat), (into, live), name)?)
        {
            return Ok(());
        }
        let is_copied = !walk::is_same_mount(from, into)?;
        // A pipe holds no data, and setting its owner would open whatever an app has put in its place.
        if is_copied && file_type(&stat) == FileType::Fifo {
            return Ok(());
        }
        if is_copied && !is_directory(&stat) {
            self.copy(from, into, name, &stat)?;
        }
        // Even with the same time, a file may have been edited, as programs that tag photos do.
        if live
            .is_some_and(|live| self.keep_changed_as.is_some() || is_directory(&live) || is_directory(&stat))
        {
            self.set_aside(into, name)?;
        }
        match (is_copied, is_directory(&stat)) {
            (false, _) => Ok(rustix::fs::renameat(from, name, into, name)?),
            (true, false) => Ok(rustix::fs::renameat(into, UNFINISHED, into, name)?),
            (true, true) => {
                let node = walk::read_top(walk::open_dir(from, name.to_bytes())?.as_fd())?;
                let live = write::create_dir(into, name.to_bytes())?;
                // Also at first, since a restore that is repeated leaves existing directories as they are.
                entry::set_exact_metadata(&live, &node)?;
                merge_below(self, &live)?;
                entry::set_exact_metadata(&live, &node)
            }
        }
    }

    fn is_equal(
        &self,
        (from, stat): (BorrowedFd<'_>, &Statx),
        (into, live): (BorrowedFd<'_>, &Statx),
        name: &CStr,
    ) -> io::Result<bool> {
        let read_link = |directory| rustix::fs::readlinkat(directory, name, Vec::new());
        match file_type(stat) {
            _ if file_type(stat) != file_type(live) || stat.stx_size != live.stx_size => return Ok(false),
            FileType::Symlink => return Ok(read_link(from)? == read_link(into)?),
            FileType::RegularFile => {}
            _ => return Ok(true),
        }
        let open = |directory| walk::open_file(directory, name.to_bytes());
        let (restored, Ok(live)) = (open(from)?, open(into)) else { return Ok(false) };
        let read = |file: &File| {
            let mut block = Vec::new();
            file.take(BLOCK_BYTES).read_to_end(&mut block).map(|_| block)
        };
        loop {
            self.job.advance(0)?;
            let block = read(&restored)?;
            // A file that cannot be read is one to restore.
            let is_same = read(&live).is_ok_and(|it| it == block);
            if !is_same || block.is_empty() {
                return Ok(is_same);
            }
        }
    }

    fn copy(&self, from: BorrowedFd<'_>, into: BorrowedFd<'_>, name: &CStr, stat: &Statx) -> io::Result<()> {
        walk::unless_deleted(rustix::fs::unlinkat(into, UNFINISHED, AtFlags::empty()).map_err(Into::into))?;
        room::spare_bins(into, stat.stx_blocks * 512)?;
        let copied = entry::copy((from, name, stat), (into, UNFINISHED.to_bytes()), self.job);
        let synced = copied.and_then(|file| file.map_or(Ok(()), |file| file.sync_all()));
        synced.inspect_err(|_| _ = rustix::fs::unlinkat(into, UNFINISHED, AtFlags::empty()))
    }

    fn set_aside(&mut self, directory: BorrowedFd<'_>, name: &CStr) -> io::Result<()> {
        let mark = self.keep_changed_as.unwrap_or("before-restore");
        for number in 1.. {
            let mark = if number == 1 { format!(".{mark}") } else { format!(".{mark}-{number}") };
            let aside = CString::new(name_with_mark(name.to_bytes(), mark.as_bytes()))?;
            match rustix::fs::renameat_with(directory, name, directory, &aside, RenameFlags::NOREPLACE) {
                Err(Errno::EXIST) => continue,
                // Some network file systems lack the flag.
                Err(Errno::INVAL) if walk::stat(directory, &aside).is_ok() => continue,
                Err(Errno::INVAL) => rustix::fs::renameat(directory, name, directory, &aside)?,
                renamed => renamed?,
            }
            break;
        }
        self.kept_files += 1;
        Ok(())
    }
}

/// Keeps the extension, so that the file still opens with its program.
fn name_with_mark(name: &[u8], mark: &[u8]) -> Vec<u8> {
    let dot = name.iter().rposition(|byte| *byte == b'.').filter(|dot| *dot > 0 && name.len() - dot <= 10);
    let (stem, extension) = name.split_at(dot.unwrap_or(name.len()));
    let mut end = stem.len().min(MAX_NAME_BYTES - mark.len() - extension.len());
    // Not within a character.
    while end > 0 && stem.get(end).is_some_and(|byte| byte & 0xc0 == 0x80) {
        end -= 1;
    }
    [&stem[..end], mark, extension].concat()
}
