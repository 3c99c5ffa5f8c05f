//! Copies a file or a tree. The copy grows among the uploads, and is renamed to its place once it is on the disk.
//!
//! For a move, the originals are deleted only after that. So a crash leaves each file in one of the two places, or in both.

use std::ffi::CStr;
use std::fs::File;
use std::io::{self, ErrorKind, Read as _, Seek as _, SeekFrom};
use std::ops::Range;
use std::os::fd::{AsFd as _, OwnedFd};
use std::os::unix::fs::FileExt as _;
use std::sync::LazyLock;

use hearth_backends::BackendError;
use hearth_backends::files::{FilePath, changed_meanwhile, into_itself, name_taken, not_found};
use hearth_trees::directory::{FUSE, file_system_type, flush};
use hearth_trees::{entry, live, walk};
use rustix::fs::{Advice, AtFlags, FileType, Mode, OFlags, Stat};
use rustix::io::Errno;

use super::change::{ENTRY_BYTES, c_name, create_directory, inherit, move_entry, remove, set_modified};
use super::moved_links::MovedLinks;
use super::original::{Original, Strictness};
use super::top::{FileResultExt as _, Top, id_of, open_file, stat_entry};
use crate::base::private_files::random_id;
use crate::base::room;
use crate::base::writers::Writers;

/// The free space is checked again after this much.
const CHUNK_BYTES: u64 = 4 << 20;
/// FAT, exFAT, FUSE and both versions of SMB may give a file another inode number when it leaves the cache.
const UNSTABLE_INODES: [u32; 5] = [0x4d44, 0x2011_bab0, FUSE, 0xff53_4d42, 0xfe53_4d42];
const STAGING_PREFIX: &str = "copy-";

/// Begins the names of this process's unfinished copies.
static OWN_PREFIX: LazyLock<String> =
    LazyLock::new(|| format!("{STAGING_PREFIX}{}-", random_id().unwrap_or_default()));

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Purpose {
    /// The new entries get the owner and mode of their directory. Symlinks are left out.
    Copy,
    /// The new entries keep their metadata, and the originals are deleted.
    Move,
}

/// Returns a free path among the uploads. What a crash leaves there is removed soon.
pub(super) fn new_staging_path() -> Result<FilePath, BackendError> {
    FilePath::uploads().join(&format!("{}{}", *OWN_PREFIX, random_id()?))
}

/// Whether this name among the uploads is that of a copy whose process has ended.
pub(super) fn is_interrupted(name: &str) -> bool {
    name.starts_with(STAGING_PREFIX) && !name.starts_with(&*OWN_PREFIX)
}

/// Returns how many entries were left out, or for a move how many stay behind.
pub(super) fn copy(
    (source, from): (&Top, &FilePath),
    (target, to): (&Top, &FilePath),
    purpose: Purpose,
) -> Result<u64, BackendError> {
    let (source_parent, parent, name) = (source.open_parent(from)?, target.open_parent(to)?, to.name());
    super::read::inspect(source, from)?.ok_or_else(|| not_found(from))?;
    target.check_uncovered(to)?;
    if stat_entry(&parent, name).about(name)?.is_some() {
        return Err(name_taken(name));
    }
    let is_strict =
        purpose == Purpose::Move && !UNSTABLE_INODES.contains(&file_system_type(&source.directory)?);
    let strictness = if is_strict { Strictness::Inode } else { Strictness::Content };
    let original = Original::read(&source_parent, &c_name(from), strictness, 0).about(from.name())?;
    let (mut original, parent_stat) =
        (original.ok_or_else(|| not_found(from))?, rustix::fs::fstat(&parent).about(name)?);
    if original.contains(id_of(&parent_stat)) {
        return Err(into_itself());
    }
    if purpose == Purpose::Move {
        check_closed(&original, &source_parent)?;
    }
    target.spare_bins(ENTRY_BYTES)?;
    let uploads = create_directory(target, &FilePath::uploads())?;
    let unfinished = new_staging_path()?;
    if purpose == Purpose::Move {
        original.count_links_once(&mut Default::default());
    }
    let links = MovedLinks::new(rustix::io::fcntl_dupfd_cloexec(&uploads, 0).about(name)?);
    // A move reads each file back from the disk. Other file systems may not report a failure when they are flushed whole.
    let flushes_once = purpose == Purpose::Copy
        && !original.children.is_empty()
        && !UNSTABLE_INODES.contains(&file_system_type(&target.directory)?)
        && !walk::is_network(uploads.as_fd());
    let remaining_bytes = original.total_bytes();
    let mut copy = TreeCopy { purpose, parent: parent_stat, remaining_bytes, links, flushes_once };
    let copied = copy.entry(&source_parent, &mut original, (&uploads, &c_name(&unfinished)));
    let copied = copied.and_then(|()| if flushes_once { Ok(rustix::fs::syncfs(&uploads)?) } else { Ok(()) });
    // A file that Samba still writes would be copied in part.
    let placed = match (copied.about(from.name()), original.is_unchanged(&source_parent).about(from.name())) {
        (_, Ok(false)) => Err(changed_meanwhile(from)),
        (Err(error), _) | (_, Err(error)) => Err(error),
        (Ok(()), Ok(true)) => move_entry((&uploads, unfinished.name()), (&parent, name)),
    };
    // If this fails too, the copy is removed as abandoned.
    placed.inspect_err(|_| drop(remove(target, &unfinished)))?;
    if purpose == Purpose::Copy {
        return Ok(original.count_skipped());
    }
    if file_system_type(&target.directory)? == FUSE {
        // mergerfs doesn't flush directories, and reports a rename as successful if it worked on one of its parts.
        flush(&target.directory).map_err(|_| Errno::IO).about(name)?;
        original.unmark_missing(&parent, &c_name(to)).about(name)?;
    }
    let left = original.remove_copied(&source_parent, &mut Writers::default());
    rustix::fs::fsync(&source_parent).about(from.name()).map(|()| left)
}

/// An upload can pause for longer than its copy takes, so sizes and times don't show that it is incomplete.
fn check_closed(original: &Original, parent: &OwnedFd) -> Result<(), BackendError> {
    match original.find_open(parent, &mut Writers::default()).about(&original.name.to_string_lossy())? {
        Some(name) => Err(BackendError::Conflict(format!(
            "{:?} is open for writing, so nothing was moved; wait for its upload to finish or close the file, and \
             try again",
            name.to_string_lossy()
        ))),
        None => Ok(()),
    }
}

struct TreeCopy {
    purpose: Purpose,
    /// The directory that receives the copy.
    parent: Stat,
    remaining_bytes: u64,
    links: MovedLinks,
    /// Whether the file system is flushed at the end, instead of each entry.
    flushes_once: bool,
}

impl TreeCopy {
    fn flush(&self, entry: &File) -> io::Result<()> {
        if self.flushes_once { Ok(()) } else { entry.sync_all() }
    }

    fn entry(
        &mut self,
        from: &OwnedFd,
        original: &mut Original,
        (to, new): (&OwnedFd, &CStr),
    ) -> io::Result<()> {
        room::spare_bins(to.as_fd(), ENTRY_BYTES)?;
        let remaining_after = self.remaining_bytes.saturating_sub(original.bytes);
        original.is_copied = match original.kind {
            FileType::Directory => {
                self.remaining_bytes = remaining_after;
                return self.directory(from, original, (to, new));
            }
            FileType::RegularFile
                if self.purpose == Purpose::Move && self.links.link((from, &original.name), (to, new))? =>
            {
                true
            }
            FileType::RegularFile => self.file((from, &original.name), (to, new)).map(|()| true)?,
            FileType::Symlink if self.purpose == Purpose::Move => {
                copy_symlink((from, &original.name), (to, new))?
            }
            _ => false,
        };
        self.remaining_bytes = remaining_after;
        Ok(())
    }

    fn directory(
        &mut self,
        from: &OwnedFd,
        original: &mut Original,
        (to, new): (&OwnedFd, &CStr),
    ) -> io::Result<()> {
        // A mount point is left out.
        let Some(source) = live::enter(from, &original.name)? else { return Ok(()) };
        rustix::fs::mkdirat(to, new, Mode::RWXU)?;
        let target = live::enter(to, new)?.ok_or(Errno::NOENT)?;
        self.links.directories.push(new.to_owned());
        for child in &mut original.children {
            let name = child.name.clone();
            self.entry(&source, child, (&target, &name))?;
        }
        self.links.directories.pop();
        let target = File::from(target);
        self.set_metadata(&source.into(), &target)?;
        original.is_copied = true;
        self.flush(&target)
    }

    fn file(&mut self, (from, old): (&OwnedFd, &CStr), (to, new): (&OwnedFd, &CStr)) -> io::Result<()> {
        let (source, _) = open_file(from, old, OFlags::RDONLY)?;
        let (target, _) = open_file(to, new, OFlags::RDWR | OFlags::CREATE | OFlags::EXCL)?;
        let is_cloned = rustix::fs::ioctl_ficlone(&target, &source).is_ok();
        let written = if is_cloned { Vec::new() } else { self.fill(&source, &target)? };
        self.set_metadata(&source, &target)?;
        self.flush(&target)?;
        if self.purpose == Purpose::Move { verify(&source, &target, &written) } else { Ok(()) }
    }

    /// Returns the ranges that it has written. Holes stay holes.
    fn fill(&mut self, mut source: &File, mut target: &File) -> io::Result<Vec<Range<u64>>> {
        let stat = walk::stat(source.as_fd(), c"")?;
        let split = |extent: Range<u64>| {
            let end = extent.end;
            extent.step_by(CHUNK_BYTES as usize).map(move |start| start..end.min(start + CHUNK_BYTES))
        };
        let chunks = Vec::from_iter(walk::extents(source, &stat)?.into_iter().flat_map(split));
        for chunk in &chunks {
            // All that remains must fit, so a copy that is too large fails before its first byte.
            let length = chunk.end - chunk.start;
            let needed = self.remaining_bytes.max(length);
            let space = room::space_of(&rustix::fs::fstatvfs(target)?);
            if space.total_bytes > 0 && needed > space.free_bytes {
                return Err(ErrorKind::StorageFull.into());
            }
            room::spare_bins(target.as_fd(), needed)?;
            source.seek(SeekFrom::Start(chunk.start))?;
            target.seek(SeekFrom::Start(chunk.start))?;
            if io::copy(&mut source.take(length), &mut target)? < length {
                return Err(walk::changed());
            }
            self.remaining_bytes = self.remaining_bytes.saturating_sub(length);
        }
        target.set_len(stat.stx_size).map(|()| chunks)
    }

    fn set_metadata(&self, source: &File, target: &File) -> io::Result<()> {
        let stat = walk::stat(source.as_fd(), c"")?;
        let kind = walk::file_type(&stat);
        if self.purpose == Purpose::Copy {
            inherit(target, &self.parent, kind);
            if kind == FileType::RegularFile {
                set_modified(target, stat.stx_mtime.tv_sec)?;
            }
            return Ok(());
        }
        // Root creates the copy, so it gets neither capabilities nor a setuid bit.
        let mut node = walk::describe(b"", walk::Kind::Pipe, &stat, Some(source))?;
        node.attributes
            .retain(|(name, _)| name.starts_with(b"user.") || name.starts_with(b"system.posix_acl_"));
        node.mode &= if kind == FileType::Directory { 0o3777 } else { 0o777 };
        entry::set_exact_metadata(target, &node)
    }
}

/// Returns false if the target's file system has no symlinks.
fn copy_symlink((from, old): (&OwnedFd, &CStr), (to, new): (&OwnedFd, &CStr)) -> io::Result<bool> {
    match rustix::fs::symlinkat(rustix::fs::readlinkat(from, old, [])?, to, new) {
        Err(Errno::PERM | Errno::NOTSUP | Errno::NOSYS) => return Ok(false),
        other => other?,
    }
    let stat = rustix::fs::statat(from, old, AtFlags::SYMLINK_NOFOLLOW)?;
    let (uid, gid) = (rustix::fs::Uid::from_raw(stat.st_uid), rustix::fs::Gid::from_raw(stat.st_gid));
    // The owner of a symlink grants nothing, and a NAS may refuse to set it.
    let _ = rustix::fs::chownat(to, new, Some(uid), Some(gid), AtFlags::SYMLINK_NOFOLLOW);
    Ok(true)
}

/// Reads a flushed copy back from its disk, and compares it with the original.
fn verify(source: &File, target: &File, chunks: &[Range<u64>]) -> io::Result<()> {
    let _ = rustix::fs::fadvise(target, 0, None, Advice::DontNeed);
    for chunk in chunks {
        let read = |file: &File| {
            let mut bytes = vec![0; (chunk.end - chunk.start) as usize];
            file.read_exact_at(&mut bytes, chunk.start).map(|()| bytes)
        };
        if read(source)? != read(target)? {
            return Err(io::Error::other(
                "its copy differs from the original, which was kept; check the disk",
            ));
        }
    }
    Ok(())
}
