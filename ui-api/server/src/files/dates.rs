//! [`Dates`]: when the photos and films of a folder were taken.
//!
//! The server reads a few blocks of each file, so that no root process parses them. It keeps the result for each folder,
//! and reads only new and changed files again.

use std::collections::HashMap;
use std::io::{self, BufReader, Read, Seek, SeekFrom};
use std::path::Path;
use std::sync::Arc;

use hearth_api::files::FileEntry;
use hearth_backends::files::{Block, FileInfo, FileRef, Listing, Page};
use hearth_backends::{BackendError, Files};
use hearth_meta::text;
use hearth_wire::ApiError;
use k8s_openapi::jiff::civil::DateTime;
use k8s_openapi::jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use tokio::runtime::Handle;
use tokio::sync::Semaphore;

use super::cache::Cache;
use super::formats::{self, Container};
use super::{ReadAccess, list_all, refusal};

mod parse;

/// Every page of a listing needs all entries.
const MAX_ENTRIES: usize = 50_000;
const FOLDER_SLOTS: u16 = 256;
/// The agent serves four calls at once, and one stays free for others.
const MAX_READERS: usize = 3;
/// The dates are saved after so many files, so that a request that was given up has not worked in vain.
const BATCH: usize = 500;
const READ_BYTES: usize = 64 << 10;

/// The time at which a photo or video was taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Taken {
    /// In seconds since 1970.
    at: i64,
    /// The time on the camera's clock.
    local: DateTime,
}

/// Adds the time taken to the description of a file.
pub(crate) fn with_date(entry: FileEntry, taken: Option<Taken>) -> FileEntry {
    FileEntry {
        taken_at: taken.map(|taken| taken.at),
        taken_local: taken.map(|taken| taken.local.to_string()),
        ..entry
    }
}

/// By the version of the file. `None` is a file that records no date.
#[derive(Default)]
pub(crate) struct TakenAt(HashMap<String, Option<Taken>>);

impl TakenAt {
    pub(crate) fn find(&self, file: &FileInfo) -> Option<Taken> {
        self.0.get(&file.version).copied().flatten()
    }
}

#[derive(Clone)]
pub(crate) struct Dates {
    cache: Cache,
    /// Older cameras record only what their clock shows.
    zone: TimeZone,
    readers: Arc<Semaphore>,
}

impl Dates {
    pub(crate) fn new(cache_dir: &Path, zone: TimeZone) -> Self {
        let cache = Cache::new(cache_dir.join("dates"), FOLDER_SLOTS);
        Self { cache, zone, readers: Arc::new(Semaphore::new(MAX_READERS)) }
    }

    /// A page in the order of the dates. The listing is `None` if there is no such folder.
    pub(crate) async fn list(
        &self,
        share: &impl ReadAccess,
        at: &FileRef,
        page: Page,
    ) -> Result<(Option<Listing>, TakenAt), ApiError> {
        let all = list_all(share.files().as_ref(), at, MAX_ENTRIES).await.map_err(refusal)?;
        let Some(all) = all else { return Ok((None, TakenAt::default())) };
        if all.total > MAX_ENTRIES {
            return Err(ApiError::bad_request(text!(
                TooManyFilesForDateOrder,
                "a folder with more than {limit} items cannot be sorted by date taken; choose another order",
                limit = MAX_ENTRIES
            )));
        }
        let taken = self.load(share, at, &all.entries).await?;
        let listing = page.select_by(all, |file| taken.find(file).map_or(file.modified, |taken| taken.at));
        Ok((Some(listing), taken))
    }

    /// Reads the date of a single file in `folder`.
    pub(crate) async fn find(
        &self,
        share: &impl ReadAccess,
        folder: &FileRef,
        file: &FileInfo,
    ) -> Result<Option<Taken>, ApiError> {
        let Some(container) = formats::find_container(file) else { return Ok(None) };
        Ok(self.read(share, folder, file, container).await?.1)
    }

    async fn load(
        &self,
        share: &impl ReadAccess,
        at: &FileRef,
        files: &[FileInfo],
    ) -> Result<TakenAt, ApiError> {
        // Earlier releases cached dates in another format, under keys without the prefix.
        let key = format!("local {at:?} {:?}", self.zone.iana_name());
        let kept = self.cache.find(&key).await.unwrap_or_default();
        let kept: HashMap<String, Option<Taken>> = serde_json::from_slice(&kept).unwrap_or_default();
        let (mut taken, mut unread) = (HashMap::new(), Vec::new());
        for file in files {
            if let Some(date) = kept.get(&file.version) {
                taken.insert(file.version.clone(), *date);
            } else if let Some(container) = formats::find_container(file) {
                unread.push((file, container));
            }
        }
        for batch in unread.chunks(BATCH) {
            share.check_readable()?;
            let mut reads = Vec::new();
            for (file, container) in batch {
                reads.push(self.read(share, at, file, *container));
            }
            taken.extend(futures::future::try_join_all(reads).await?);
            let encoded = serde_json::to_vec(&taken).unwrap_or_default();
            self.cache.save(&key, &encoded).await;
        }
        Ok(TakenAt(taken))
    }

    /// Returns the version of the file with its date.
    async fn read(
        &self,
        share: &impl ReadAccess,
        folder: &FileRef,
        file: &FileInfo,
        container: Container,
    ) -> Result<(String, Option<Taken>), ApiError> {
        // Nothing can open a file whose path is too long.
        let Ok(path) = folder.path.join(&file.name) else { return Ok((file.version.clone(), None)) };
        let turn = self.readers.clone().acquire_owned().await;
        let remote = RemoteFile {
            files: share.files().clone(),
            runtime: Handle::current(),
            next: Block { file: folder.at(path), version: file.version.clone(), offset: 0, bytes: 0 },
            bytes: file.bytes,
            // The date of a JPEG file is at its beginning. Without one, the parser would read to the end.
            reads_left: if container == Container::Jpeg { 2 } else { 16 },
            error: None,
        };
        let zone = self.zone.clone();
        let read = move || {
            let (_turn, mut reader) = (turn, BufReader::with_capacity(READ_BYTES, remote));
            let date = match container {
                Container::Jpeg | Container::Heif => parse::date_of_photo(&mut reader, &zone),
                Container::QuickTime => parse::date_of_film(&mut reader, &zone),
            };
            match reader.into_inner().error {
                // It was changed or removed since the listing, so its version will not be seen again.
                None | Some(BackendError::Conflict(_) | BackendError::NotFound(_)) => Ok(date),
                Some(error) => Err(refusal(error)),
            }
        };
        // A file at which the parser panics has no date.
        let date = tokio::task::spawn_blocking(read).await.unwrap_or(Ok(None))?;
        Ok((file.version.clone(), date))
    }
}

/// A file of the machine for parsers, which block. Each read is one call of the backend.
struct RemoteFile {
    files: Arc<dyn Files>,
    runtime: Handle,
    next: Block,
    bytes: u64,
    /// After these the file seems to end, so that none costs more than a few calls.
    reads_left: u8,
    /// The parsers do not tell a disk that fails from a file without a date.
    error: Option<BackendError>,
}

impl Read for RemoteFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.reads_left == 0 || self.next.offset >= self.bytes {
            return Ok(0);
        }
        self.reads_left -= 1;
        self.next.bytes = buffer.len().min(READ_BYTES);
        let read = self.runtime.block_on(self.files.read(&self.next));
        let block = read.inspect_err(|error| self.error = Some(error.clone())).map_err(io::Error::other)?;
        let count = block.as_slice().read(buffer)?;
        self.next.offset += count as u64;
        Ok(count)
    }
}

impl Seek for RemoteFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let offset = match to {
            SeekFrom::Start(offset) => Some(offset),
            SeekFrom::Current(distance) => self.next.offset.checked_add_signed(distance),
            SeekFrom::End(distance) => self.bytes.checked_add_signed(distance),
        };
        self.next.offset = offset.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.next.offset)
    }
}
