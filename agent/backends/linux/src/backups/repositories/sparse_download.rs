//! Downloads sparse files for which restic would temporarily need more space than the disk has.
//!
//! restic fills up to half a megabyte of the hole after each piece of data. Writing the file from `restic dump` avoids
//! that, and restic then only verifies it and sets its metadata. That reads every hole twice, so it is a last resort.

use std::cmp::Reverse;
use std::fs::{self, File};
use std::os::fd::AsFd as _;
use std::path::Path;

use hearth_trees::holes::{self, BLOCK_BYTES};

use super::diagnosis::Failure;
use super::download::Source;
use super::lossy_names::is_lossy;
use super::outline::ListedFile;
use super::restic::{Call, Line, Restic};
use super::space::Room;

/// restic's smallest chunk.
const CHUNK_BYTES: u64 = 512 << 10;
const BUFFER_BYTES: usize = 1 << 20;

/// `paths` are those that restic restores into the private directory `top` next. Without any, it restores everything.
pub(super) fn prepare(
    restic: &Restic<'_>,
    source: &Source<'_>,
    paths: &[String],
    (top, room): (&Path, &Room),
) -> Result<(), Failure> {
    let is_fetched = |name: &Path| paths.is_empty() || paths.iter().any(|path| name.starts_with(path));
    // restic writes the first name of a file, and links the others to it.
    let mut files = Vec::from_iter(source.outline.with_holes.iter().filter_map(|file| {
        let name = file.names.iter().find(|name| is_fetched(name)).filter(|name| !is_lossy(name))?;
        Some((name, estimate_excess(file)))
    }));
    files.sort_by_key(|(_, excess)| Reverse(*excess));
    let mut total: u128 = files.iter().map(|(_, excess)| u128::from(*excess)).sum();
    for (name, excess) in files {
        if total <= u128::from(source.spare_bytes / 2) {
            break;
        }
        let path = top.join(name);
        path.parent().map(fs::create_dir_all).transpose().map_err(|error| room.explain(error))?;
        let file = File::create_new(&path).map_err(|error| room.explain(error))?;
        if !dump(restic, source, name, (&file, room))? {
            fs::remove_file(path)?;
        }
        total -= u128::from(excess);
    }
    Ok(())
}

/// The most that restic writes in addition to a file's data.
fn estimate_excess(file: &ListedFile) -> u64 {
    file.length.saturating_sub(file.bytes).min((file.bytes / BLOCK_BYTES).saturating_mul(CHUNK_BYTES))
}

/// Returns `false` if the file is damaged, which the restore then reports.
fn dump(
    restic: &Restic<'_>,
    source: &Source<'_>,
    name: &Path,
    (file, room): (&File, &Room),
) -> Result<bool, Failure> {
    let path = Path::new("/data").join(source.path).join(name);
    let call = Call::new(&["dump", "--no-lock", source.snapshot, &path.to_string_lossy()]);
    let (mut buffer, mut length, mut write_error) = (Vec::new(), 0, None);
    let mut flush = |buffer: &mut Vec<u8>| {
        holes::write_at(file, buffer, length).and_then(|()| room.check(file.as_fd(), 0))?;
        length += buffer.len() as u64;
        buffer.clear();
        file.set_len(length)
    };
    let dumped = restic.run(&Call { raw_piece_bytes: Some(BUFFER_BYTES), ..call }, |line| {
        if let Line::Text(piece) = line {
            buffer.extend_from_slice(piece);
        }
        write_error = (buffer.len() >= BUFFER_BYTES).then(|| flush(&mut buffer).err()).flatten();
        write_error.as_ref().map_or(Ok(()), |error| Err(Failure::Other(error.to_string())))
    });
    match (write_error.or_else(|| flush(&mut buffer).err()), dumped) {
        (Some(error), _) => Err(room.explain(error)),
        (None, Ok(_)) => Ok(true),
        (None, Err(Failure::Other(_))) => Ok(restic.job.advance(0).map(|()| false)?),
        (None, Err(failure)) => Err(failure),
    }
}
