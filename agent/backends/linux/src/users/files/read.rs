//! Lists, searches and reads files.

use std::collections::VecDeque;
use std::os::fd::OwnedFd;
use std::os::unix::fs::FileExt as _;
use std::time::{Duration, Instant};

use hearth_backends::BackendError;
use hearth_backends::files::{
    BLOCK_BYTES, Block, FileId, FileInfo, FilePath, Listing, MAX_FOUND, Order, Page, SearchResult,
    changed_meanwhile, matcher,
};
use rustix::fs::{Dir, FileType, Stat};

use super::top::{FileResultExt as _, Top, id_of, stat_entry};

/// All names of a directory are in memory while they are sorted.
const MAX_ENTRIES: usize = 250_000;
const SEARCH_TIME: Duration = Duration::from_secs(10);

/// `None` for a link or a special file.
fn describe(name: String, stat: &Stat) -> Option<FileInfo> {
    let is_directory = match FileType::from_raw_mode(stat.st_mode) {
        FileType::Directory => true,
        FileType::RegularFile => false,
        _ => return None,
    };
    let bytes = if is_directory { 0 } else { stat.st_size.unsigned_abs() };
    Some(FileInfo { name, is_directory, bytes, modified: stat.st_mtime, version: version(stat) })
}

pub(super) fn version(stat: &Stat) -> String {
    let inode = if crate::base::remote::has_stable_inodes(stat.st_dev) { stat.st_ino } else { 0 };
    format!("{inode:x}-{:x}-{:x}-{:x}", stat.st_size, stat.st_mtime, stat.st_mtime_nsec)
}

fn find_entry(directory: &OwnedFd, name: &str) -> Result<Option<FileInfo>, BackendError> {
    Ok(stat_entry(directory, name).about(name)?.and_then(|stat| describe(name.to_owned(), &stat)))
}

/// All entries. Without `needs_details`, they have only their names and types, which costs no read of each.
pub(super) fn read_directory(directory: &OwnedFd, needs_details: bool) -> Result<Listing, BackendError> {
    let mut listing = Listing::default();
    for entry in Dir::read_from(directory).about("the folder")? {
        let entry = entry.about("the folder")?;
        let found = match (entry.file_name().to_str(), entry.file_type()) {
            (Ok(name), _) if [".", ".."].contains(&name) || FilePath::is_reserved(name) => continue,
            (Ok(name), kind @ (FileType::Directory | FileType::RegularFile)) if !needs_details => {
                let (name, is_directory) = (name.to_owned(), kind == FileType::Directory);
                Some(FileInfo { name, is_directory, bytes: 0, modified: 0, version: String::new() })
            }
            (Ok(name), _) => find_entry(directory, name)?,
            (Err(_), _) => None,
        };
        listing.skipped += usize::from(found.is_none());
        listing.entries.extend(found);
        if listing.entries.len() > MAX_ENTRIES {
            let message =
                format!("a folder has more than {MAX_ENTRIES} entries; open it from a computer instead");
            return Err(BackendError::Rejected(message));
        }
    }
    Ok(Listing { total: listing.entries.len(), ..listing })
}

pub(super) fn list(top: &Top, path: &FilePath, page: &Page) -> Result<Option<Listing>, BackendError> {
    let Some(directory) = top.find_directory(path)? else { return Ok(None) };
    let listing = page.select(read_directory(&directory, page.order != Order::Name)?);
    let entries = listing.entries.iter().filter_map(|entry| find_entry(&directory, &entry.name).transpose());
    Ok(Some(Listing { entries: entries.collect::<Result<_, _>>()?, ..listing }))
}

/// Level by level, so that a search that ends early has the nearest results.
pub(super) fn search(top: &Top, start: &FilePath, text: &str) -> Result<SearchResult, BackendError> {
    let (matches, began_at) = (matcher(text), Instant::now());
    let (mut found, mut waiting) = (SearchResult::default(), VecDeque::from([start.clone()]));
    while let Some(path) = waiting.pop_front() {
        let Some(directory) = top.find_directory(&path)? else { continue };
        let listing = read_directory(&directory, false);
        found.is_cut_short |= listing.is_err();
        for entry in listing.unwrap_or_default().entries {
            let is_match = matches(&entry.name);
            let Some(Ok(inner)) = (is_match || entry.is_directory).then(|| path.join(&entry.name)) else {
                continue;
            };
            if is_match && let Some(file) = find_entry(&directory, &entry.name)? {
                found
                    .files
                    .push(FileInfo { name: inner.below(start).unwrap_or_default().to_owned(), ..file });
            }
            if found.files.len() == MAX_FOUND || began_at.elapsed() > SEARCH_TIME {
                return Ok(SearchResult { is_cut_short: true, ..found });
            }
            waiting.extend(entry.is_directory.then_some(inner));
        }
    }
    Ok(found)
}

pub(super) fn inspect(top: &Top, path: &FilePath) -> Result<Option<FileInfo>, BackendError> {
    if top.is_item(path) {
        let stat = top.find_entry(path)?.map(rustix::fs::fstat).transpose().about(path.name())?;
        return Ok(stat.and_then(|stat| describe(path.name().to_owned(), &stat)));
    }
    let Some(parent) = top.find_directory(&path.parent().unwrap_or_default())? else { return Ok(None) };
    find_entry(&parent, if path.name().is_empty() { "." } else { path.name() })
}

pub(super) fn identify(top: &Top, path: &FilePath) -> Result<Option<FileId>, BackendError> {
    let Some(parent) = top.find_directory(&path.parent().unwrap_or_default())? else { return Ok(None) };
    let name = if path.name().is_empty() { "." } else { path.name() };
    Ok(stat_entry(&parent, name).about(name)?.as_ref().map(id_of))
}

pub(super) fn read(top: &Top, block: &Block) -> Result<Vec<u8>, BackendError> {
    let (path, name) = (&block.file.path, block.file.path.name());
    let (file, stat) = top.open_for_reading(path)?;
    if version(&stat) != block.version {
        return Err(changed_meanwhile(path));
    }
    let rest =
        usize::try_from(stat.st_size.unsigned_abs().saturating_sub(block.offset)).unwrap_or(usize::MAX);
    let mut bytes = vec![0; block.bytes.min(BLOCK_BYTES).min(rest)];
    file.read_exact_at(&mut bytes, block.offset).about(name)?;
    Ok(bytes)
}
