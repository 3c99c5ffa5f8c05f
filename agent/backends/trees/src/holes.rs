//! Finds the holes of a sparse file by reading it, for programs and file systems that lose them.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt as _;

use rustix::fs::{FallocateFlags, Statx, Timespec, Timestamps};
use rustix::io::Errno;

use crate::job::{Job, changed};

/// The smallest hole on most file systems.
pub const BLOCK_BYTES: u64 = 4096;
const BUFFER_BYTES: usize = 256 << 10;
static ZEROS: [u8; BLOCK_BYTES as usize] = [0; BLOCK_BYTES as usize];

pub fn allocated_bytes(stat: &Statx) -> u64 {
    stat.stx_blocks * 512
}

/// Whether a file takes less space than its length.
pub fn is_sparse(stat: &Statx) -> bool {
    allocated_bytes(stat) + BLOCK_BYTES <= stat.stx_size
}

/// The parts of a range that are not blocks of zeros.
pub(crate) fn find_data(file: &File, range: &Range<u64>, job: &Job) -> io::Result<Vec<Range<u64>>> {
    let (mut buffer, mut data) = (vec![0; BUFFER_BYTES], Vec::<Range<u64>>::new());
    let mut offset = range.start;
    while offset < range.end {
        job.advance(0)?;
        let chunk = &mut buffer[..(range.end - offset).min(BUFFER_BYTES as u64) as usize];
        match file.read_exact_at(chunk, offset) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Err(changed()),
            result => result?,
        }
        for block in chunk.chunks(ZEROS.len()) {
            let end = offset + block.len() as u64;
            match data.last_mut() {
                _ if *block == ZEROS[..block.len()] => {}
                Some(last) if last.end == offset => last.end = end,
                _ => data.push(offset..end),
            }
            offset = end;
        }
    }
    Ok(data)
}

/// Writes to a part of a file that is still a hole, and leaves out the blocks of zeros.
pub fn write_at(file: &File, mut bytes: &[u8], mut offset: u64) -> io::Result<()> {
    while !bytes.is_empty() {
        let (block, rest) = bytes.split_at(bytes.len().min((BLOCK_BYTES - offset % BLOCK_BYTES) as usize));
        if *block != ZEROS[..block.len()] {
            file.write_all_at(block, offset)?;
        }
        (bytes, offset) = (rest, offset + block.len() as u64);
    }
    Ok(())
}

/// Frees the blocks of zeros in the extents of a file that nobody else writes to, and keeps its times.
pub fn punch(file: &File, stat: &Statx, extents: Vec<Range<u64>>, job: &Job) -> io::Result<()> {
    for extent in extents {
        let mut start = extent.start;
        // A last block that is not full is freed only if the hole covers all of it.
        let end = extent.end.next_multiple_of(if extent.end == stat.stx_size { BLOCK_BYTES } else { 1 });
        let data = find_data(file, &extent, job)?;
        let ends_with_data = data.last().is_some_and(|last| last.end == extent.end);
        for next in data.into_iter().chain((!ends_with_data).then_some(end..end)) {
            if start < next.start {
                let flags = FallocateFlags::PUNCH_HOLE | FallocateFlags::KEEP_SIZE;
                match rustix::fs::fallocate(file, flags, start, next.start - start) {
                    Err(Errno::NOTSUP) => return Ok(()),
                    result => result?,
                }
            }
            start = next.end;
        }
    }
    let time = Timespec { tv_sec: stat.stx_mtime.tv_sec, tv_nsec: stat.stx_mtime.tv_nsec.into() };
    Ok(rustix::fs::futimens(file, &Timestamps { last_access: time, last_modification: time })?)
}
