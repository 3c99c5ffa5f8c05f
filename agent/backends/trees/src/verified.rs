//! Copies a tree so that each file is read back from the disk and compared.
//!
//! A copy has a wrong time of modification until it is verified. So the copy itself says how far the work has come, and
//! after a power cut no file passes for complete that is not. Files are verified in batches, because a sync is slow.

use std::ffi::CStr;
use std::fs::File;
use std::io::{self, ErrorKind};
use std::ops::Range;
use std::os::fd::{AsFd as _, BorrowedFd};
use std::os::unix::fs::FileExt as _;

use rustix::fs::{Advice, FileType, Statx, Timespec, Timestamps};

use crate::directory::{Directory, flush};
use crate::job::Job;
use crate::pass::{self, Copier, changed_at};
use crate::walk::{self, Kind};
use crate::{entry, write};

const BUFFER_BYTES: usize = 256 << 10;
/// At most this much work is lost by an interruption, and the list of a batch takes a few MiB.
const BATCH_BYTES: u64 = 2 << 30;
const BATCH_FILES: usize = 20_000;
/// Smaller files reach the disk faster together, with the sync of their batch.
const LARGE_FILE_BYTES: u64 = 1 << 20;

/// Whether apps may still change the original.
#[derive(Clone, Copy, PartialEq)]
pub enum Use {
    Continues,
    Ended,
}

pub fn copy(original: &Directory, copy: &Directory, r#use: Use, job: &Job) -> io::Result<()> {
    run(original, copy, r#use, None, job)
}

/// Like [`copy`], to another NAS. All that `copy` holds must be newer than `begun_at`, a result of [`changed_at`] on this
/// machine. What has changed since then is copied in every pass, because a NAS does not say when it got a file.
pub fn copy_to_network(
    original: &Directory,
    copy: &Directory,
    r#use: Use,
    begun_at: (i64, u32),
    job: &Job,
) -> io::Result<()> {
    run(original, copy, r#use, Some(begun_at), job)?;
    let count = |tree: &Directory| walk::survey(tree.fd()).map(|(size, _)| (size.entries, size.length));
    // A server may accept a file and then hide it.
    if r#use == Use::Ended && count(original)? != count(copy)? {
        return Err(io::Error::other("the NAS does not show exactly the files that it was given"));
    }
    Ok(())
}

fn run(
    original: &Directory,
    copy: &Directory,
    r#use: Use,
    begun_at: Option<(i64, u32)>,
    job: &Job,
) -> io::Result<()> {
    // A write to a mapped page changes the file's times only if the page was clean.
    rustix::fs::syncfs(original.fd())?;
    let mut copier = Verified {
        original,
        copy,
        r#use,
        begun_at,
        job,
        buffer: vec![0; BUFFER_BYTES],
        batch: Vec::new(),
        batch_bytes: 0,
    };
    pass::run(original, copy, &mut copier, job)?;
    copier.verify_batch()
}

struct Verified<'a> {
    original: &'a Directory,
    copy: &'a Directory,
    r#use: Use,
    /// Only a copy on another NAS has it.
    begun_at: Option<(i64, u32)>,
    job: &'a Job,
    buffer: Vec<u8>,
    batch: Vec<Unverified>,
    batch_bytes: u64,
}

struct Unverified {
    path: Vec<u8>,
    extents: Vec<Range<u64>>,
    checksum: u32,
    modified: Timespec,
    /// Of the original, before it was read.
    changed_at: (i64, u32),
}

impl Copier for Verified<'_> {
    fn is_unchanged(&self, original: &Statx, copy: &Statx) -> bool {
        changed_at(original) < self.begun_at.unwrap_or_else(|| changed_at(copy))
    }

    fn is_to_network(&self) -> bool {
        self.begun_at.is_some()
    }

    fn copy(
        &mut self,
        original: (BorrowedFd<'_>, &CStr, &Statx),
        into: BorrowedFd<'_>,
        path: Vec<u8>,
    ) -> io::Result<()> {
        let (_, name, stat) = original;
        if walk::file_type(stat) != FileType::RegularFile {
            return entry::copy(original, (into, name.to_bytes()), self.job).map(drop);
        }
        // Before the next file, so that the last one already has all its names.
        if self.batch_bytes >= BATCH_BYTES || self.batch.len() >= BATCH_FILES {
            self.verify_batch()?;
        }
        let file = self.copy_file(original, into, path.clone()).map_err(|error| name_file(&path, &error))?;
        self.batch_bytes += stat.stx_size;
        self.batch.push(file);
        Ok(())
    }

    fn may_skip(&self, error: &io::Error, has_changed: bool) -> bool {
        self.r#use == Use::Continues
            && has_changed
            && ![ErrorKind::StorageFull, ErrorKind::InvalidData].contains(&error.kind())
    }
}

impl Verified<'_> {
    fn copy_file(
        &mut self,
        (from, name, stat): (BorrowedFd<'_>, &CStr, &Statx),
        into: BorrowedFd<'_>,
        path: Vec<u8>,
    ) -> io::Result<Unverified> {
        let (original, copy) =
            (walk::open_file(from, name.to_bytes())?, write::create_file(into, name.to_bytes())?);
        let (extents, job) = (walk::extents(&original, stat)?, self.job);
        let checksum = self.read(&original, &extents, |chunk, offset| {
            copy.write_all_at(chunk, offset).and_then(|()| job.advance(chunk.len() as u64))
        })?;
        if extents.last().map_or(0, |extent| extent.end) < stat.stx_size {
            copy.set_len(stat.stx_size)?;
        }
        if stat.stx_size >= LARGE_FILE_BYTES {
            // This starts the write without waiting for it, so both disks work at the same time.
            rustix::fs::fadvise(&copy, 0, None, Advice::DontNeed)?;
        }
        let mut node = walk::describe(b"", Kind::Pipe, stat, Some(&original))?;
        let modified = node.modified;
        node.modified = unverified(modified);
        let set = if self.is_to_network() { entry::set_portable_metadata } else { entry::set_exact_metadata };
        set(&copy, &node)?;
        Ok(Unverified { path, extents, checksum, modified, changed_at: changed_at(stat) })
    }

    /// Returns the checksum of the extents.
    fn read(
        &mut self,
        file: &File,
        extents: &[Range<u64>],
        mut visit: impl FnMut(&[u8], u64) -> io::Result<()>,
    ) -> io::Result<u32> {
        let mut hasher = crc32fast::Hasher::new();
        for extent in extents {
            for offset in extent.clone().step_by(BUFFER_BYTES) {
                let chunk = &mut self.buffer[..(extent.end - offset).min(BUFFER_BYTES as u64) as usize];
                file.read_exact_at(chunk, offset)?;
                hasher.update(chunk);
                visit(chunk, offset)?;
            }
        }
        Ok(hasher.finalize())
    }

    fn verify_batch(&mut self) -> io::Result<()> {
        self.batch_bytes = 0;
        let batch = std::mem::take(&mut self.batch);
        if !batch.is_empty() {
            flush(self.copy).map_err(io::Error::other)?;
        }
        let tops = (walk::open_dir(self.original.fd(), b".")?, walk::open_dir(self.copy.fd(), b".")?);
        batch
            .iter()
            .try_for_each(|file| self.verify(file, &tops).map_err(|error| name_file(&file.path, &error)))
    }

    fn verify(&mut self, file: &Unverified, (original, copy): &(File, File)) -> io::Result<()> {
        let (directory, name) = write::open_parent(copy, &file.path)?;
        let (copy, job) = (walk::open_file(directory, name)?, self.job);
        rustix::fs::fadvise(&copy, 0, None, Advice::DontNeed)?;
        if self.read(&copy, &file.extents, |_, _| job.advance(0))? != file.checksum {
            let message = "its copy differs from what was written, so the new disk or its cable is faulty";
            return Err(io::Error::new(ErrorKind::InvalidData, message));
        }
        let set_time =
            |time| rustix::fs::futimens(&copy, &Timestamps { last_access: time, last_modification: time });
        // In this order, so that no change of the original falls between the two.
        set_time(file.modified)?;
        let now = write::open_parent(original, &file.path)
            .and_then(|(directory, name)| walk::stat(directory.as_fd(), &std::ffi::CString::new(name)?));
        if now.is_ok_and(|now| changed_at(&now) == file.changed_at) {
            return Ok(());
        }
        set_time(unverified(file.modified))?;
        if self.r#use == Use::Continues { Ok(()) } else { Err(walk::changed()) }
    }
}

fn unverified(time: Timespec) -> Timespec {
    Timespec { tv_sec: time.tv_sec ^ 1, ..time }
}

pub fn name_file(path: &[u8], error: &io::Error) -> io::Error {
    io::Error::new(
        error.kind(),
        format!("{}: {error}", String::from_utf8_lossy(path).trim_start_matches("./")),
    )
}
