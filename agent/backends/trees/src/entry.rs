//! Copies one entry of a directory into another directory. No link is followed on either side.

use std::ffi::CStr;
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::os::fd::BorrowedFd;

use rustix::fs::{FileType, Statx};
use rustix::io::Errno;

use super::job::Job;
use super::walk::{self, Kind, Node};
use crate::write;
use crate::write::{create_file, create_pipe, create_symlink, set_metadata};

/// How much is copied between two checks for a cancellation.
const CHUNK_BYTES: u64 = 16 << 20;

/// Creates a copy of a file, a link or a pipe, and returns it if it is a file. Its time is set last.
pub fn copy(
    (from, name, stat): (BorrowedFd<'_>, &CStr, &Statx),
    (into, new_name): (BorrowedFd<'_>, &[u8]),
    job: &Job,
) -> io::Result<Option<File>> {
    let without_content = || walk::describe(b"", Kind::Pipe, stat, None);
    match walk::file_type(stat) {
        FileType::RegularFile => {
            let (original, copy) = (walk::open_file(from, name.to_bytes())?, create_file(into, new_name)?);
            if rustix::fs::ioctl_ficlone(&copy, &original).is_err() {
                fill(&copy, &original, stat, job)?;
            }
            set_exact_metadata(&copy, &walk::describe(b"", Kind::Pipe, stat, Some(&original))?)?;
            Ok(Some(copy))
        }
        FileType::Symlink => {
            let target = rustix::fs::readlinkat(from, name, [])?;
            create_symlink(into, new_name, target.as_bytes(), &without_content()?).map(|()| None)
        }
        _ => create_pipe(into, new_name, &without_content()?).map(|()| None),
    }
}

/// Keeps holes.
fn fill(mut copy: &File, mut original: &File, stat: &Statx, job: &Job) -> io::Result<()> {
    let mut end = 0;
    for extent in walk::extents(original, stat)? {
        original.seek(SeekFrom::Start(extent.start))?;
        copy.seek(SeekFrom::Start(extent.start))?;
        for offset in extent.clone().step_by(CHUNK_BYTES as usize) {
            let count = (extent.end - offset).min(CHUNK_BYTES);
            if io::copy(&mut original.take(count), &mut copy)? < count {
                return Err(walk::changed());
            }
            job.advance(count)?;
        }
        end = extent.end;
    }
    if end < stat.stx_size { copy.set_len(stat.stx_size) } else { Ok(()) }
}

/// Also removes the access control lists that the entry has inherited, or had before.
pub fn set_exact_metadata(file: &File, node: &Node) -> io::Result<()> {
    let set = || {
        for (name, _) in walk::attributes(file)? {
            if !name.starts_with(b"security.") && node.attributes.iter().all(|(kept, _)| *kept != name) {
                rustix::fs::fremovexattr(file, name.as_slice())?;
            }
        }
        set_metadata(file, node)
    };
    match set() {
        // A file system such as exFAT has neither owners nor attributes.
        Err(error) if [Some(Errno::NOTSUP), Some(Errno::PERM)].contains(&Errno::from_io_error(&error)) => {
            Ok(rustix::fs::futimens(file, &write::times(node))?)
        }
        result => result,
    }
}
