//! A tree as a tar archive, compressed by the program `zstd`, which also adds and checks a checksum of all bytes.

use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Write as _};
use std::os::fd::BorrowedFd;
use std::process::Child;

use hearth_backends::BackendError;
use hearth_trees::directory::Directory;
use hearth_trees::error::damaged;
use hearth_trees::job::Job;
use hearth_trees::walk::{self, Content, Node, Size};
use hearth_trees::write::{BUFFER_BYTES, create_file};
use rustix::fs::Advice;

use super::pax;
use crate::base::program;

/// The fastest regular level, on all cores, since the app is stopped meanwhile.
const COMPRESS: [&str; 4] = ["zstd", "-1", "-T0", "--check"];
const DECOMPRESS: [&str; 2] = ["zstd", "--decompress"];

/// Limits the memory that a damaged length can claim. It holds the extents of any realistic sparse file.
const MAX_RECORDS_BYTES: u64 = 256 << 20;

pub(super) fn check_installed() -> Result<(), BackendError> {
    let missing =
        || BackendError::Rejected("copies of data need the program zstd; install the package zstd".into());
    program::is_installed("zstd").then_some(()).ok_or_else(missing)
}

/// Writes an archive durably, and returns its length.
pub(super) fn write(source: BorrowedFd<'_>, into: &Directory, name: &str, job: &Job) -> io::Result<u64> {
    let file = create_file(into.fd(), name.as_bytes())?;
    let (reader, writer) = io::pipe()?;
    let zstd = program::start_filter(&COMPRESS, reader.into(), file.try_clone()?.into())?;
    let mut archive = tar::Builder::new(BufWriter::with_capacity(BUFFER_BYTES, writer));
    let written =
        walk::read(source, |node, file| pax::append(&mut archive, node, job.track(Content::new(node, file))));
    let closed = archive.into_inner().and_then(|mut writer| writer.flush());
    // First, since a full disk is only a broken pipe to the writer.
    wait(zstd).and(written).and(closed)?;
    file.sync_all()?;
    // So that it is read back from the disk, not from memory.
    rustix::fs::fadvise(&file, 0, None, Advice::DontNeed)?;
    Ok(file.metadata()?.len())
}

/// Reads an archive like a restore, without writing anything.
pub(super) fn verify(archive: File, original: Size, job: &Job) -> io::Result<()> {
    let mut entries = 0;
    read(archive, |_, content| {
        entries += 1;
        io::copy(&mut job.track(content), &mut io::sink()).map(drop)
    })?;
    if entries == original.entries { Ok(()) } else { Err(walk::changed()) }
}

/// Visits every entry with its content. Damage may only be reported at the end.
pub(super) fn read(
    archive: File,
    visit: impl FnMut(&Node, &mut dyn Read) -> io::Result<()>,
) -> io::Result<()> {
    let (reader, writer) = io::pipe()?;
    let zstd = program::start_filter(&DECOMPRESS, archive.into(), writer.into())?;
    let mut reader = BufReader::with_capacity(BUFFER_BYTES, reader);
    let visited = read_entries(&mut reader, visit);
    // Also after an error: only the checksum tells whether the archive has caused it.
    let drained = io::copy(&mut reader, &mut io::sink());
    drop(reader);
    wait(zstd).and(drained).and(visited)
}

fn read_entries(
    reader: impl Read,
    mut visit: impl FnMut(&Node, &mut dyn Read) -> io::Result<()>,
) -> io::Result<()> {
    let mut records = Vec::new();
    for entry in tar::Archive::new(reader).entries()?.raw(true) {
        let mut entry = entry?;
        if entry.header().entry_type() == tar::EntryType::XHeader {
            entry.take(MAX_RECORDS_BYTES).read_to_end(&mut records)?;
        } else {
            let node = pax::parse(&records, entry.header()).ok_or_else(|| damaged("an entry is invalid"))?;
            visit(&node, &mut entry)?;
            records.clear();
        }
    }
    Ok(())
}

fn wait(zstd: Child) -> io::Result<()> {
    let output = zstd.wait_with_output()?;
    match output.status.code() {
        Some(0) => Ok(()),
        Some(_) => Err(damaged(String::from_utf8_lossy(&output.stderr).trim().replace('\n', "; "))),
        // As when the machine shuts down. That says nothing about the data.
        None => Err(io::Error::new(io::ErrorKind::Interrupted, format!("zstd ended with {}", output.status))),
    }
}
