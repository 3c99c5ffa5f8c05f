//! Thumbnails of photos and films, and previews of the photos that not every browser shows.
//!
//! The server itself shrinks the formats for which it has a decoder in Rust, which spares the start of a program. The
//! machine's programs make the others, in a sandbox.

use std::path::Path;
use std::sync::Arc;

use futures::TryStreamExt as _;
use hearth_backends::BackendError;
use hearth_backends::files::{Block, FileInfo, FileRef, PictureRequest, Rendition};
use hearth_meta::Timestamp;
use hearth_wire::ApiError;
use sha2::{Digest as _, Sha256};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::cache::Cache;
use super::formats::{self, Decoder};
use super::{ReadAccess, read_blocks, refusal, split_into_blocks};

mod shrink;

/// About 150 MB when all are used.
const THUMBNAIL_SLOTS: u16 = 8192;
const PREVIEW_SLOTS: u16 = 128;
/// Each has its file in memory.
const MAX_DECODERS: usize = 4;
/// As many as the machine runs at once. The others wait here, where a closed page ends its wait.
const MAX_PROGRAMS: usize = 2;
/// A failure counts until the end of its day, since an update or an idle machine may succeed.
const SECONDS_OF_A_DAY: i64 = 24 * 60 * 60;
const SECRET_BYTES: usize = 4096;

/// A JPEG file, or why the original has none.
type Picture = Result<Vec<u8>, String>;

#[derive(Clone)]
pub(crate) struct Thumbnails {
    /// It also has the failures.
    thumbnails: Cache,
    previews: Cache,
    decoders: Turns,
    programs: Turns,
}

/// Limits how many pictures are made at once.
#[derive(Clone)]
struct Turns {
    all: Arc<Semaphore>,
    /// The visitors of links wait here first, so that the household never waits behind their queue.
    of_visitors: Arc<Semaphore>,
}

impl Turns {
    fn new(count: usize) -> Self {
        Self {
            all: Arc::new(Semaphore::new(count)),
            of_visitors: Arc::new(Semaphore::new(count.div_ceil(2))),
        }
    }

    async fn take(self, is_visitor: bool) -> [Option<OwnedSemaphorePermit>; 2] {
        let first = if is_visitor { self.of_visitors.acquire_owned().await.ok() } else { None };
        [first, self.all.acquire_owned().await.ok()]
    }
}

impl Thumbnails {
    pub(crate) fn new(cache_dir: &Path) -> Self {
        let processors = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            thumbnails: Cache::new(cache_dir.join("thumbnails"), THUMBNAIL_SLOTS),
            previews: Cache::new(cache_dir.join("previews"), PREVIEW_SLOTS),
            decoders: Turns::new(processors.min(MAX_DECODERS)),
            programs: Turns::new(MAX_PROGRAMS),
        }
    }

    pub(crate) async fn ensure(
        self,
        share: impl ReadAccess,
        at: FileRef,
        file: FileInfo,
        decoder: Decoder,
        now: Timestamp,
    ) -> Result<Picture, ApiError> {
        let key = format!("{at:?} {} {decoder:?} {}", file.version, read_secret(&share, &at, &file).await?);
        let failure_key = format!("{key} {}", now.as_second() / SECONDS_OF_A_DAY);
        let (cache, turns) = match decoder {
            Decoder::Server => (self.thumbnails.clone(), self.decoders),
            Decoder::Program(Rendition::PhotoPreview) => (self.previews, self.programs),
            Decoder::Program(_) => (self.thumbnails.clone(), self.programs),
        };
        let entry = Entry { cache, key, failures: self.thumbnails, failure_key };
        if let Some(picture) = entry.find().await {
            return Ok(picture);
        }
        let turn = turns.take(share.is_for_visitor()).await;
        // Another request may have made it meanwhile.
        if let Some(picture) = entry.find().await {
            return Ok(picture);
        }
        // In a task of its own, the result is kept even if the page is closed.
        let task = tokio::spawn(async move {
            let _turn = turn;
            let picture = make(share, at, file, decoder).await?;
            entry.save(&picture).await;
            Ok::<_, ApiError>(picture)
        });
        task.await.map_err(ApiError::internal)?
    }
}

/// A hash of a part of the original. As a part of the cache's key, it makes the picture unreadable without that file: after
/// the file is deleted, and while its disk is locked.
async fn read_secret(share: &impl ReadAccess, at: &FileRef, file: &FileInfo) -> Result<String, ApiError> {
    // The beginning of a photo is a header that could be guessed.
    let offset = file.bytes.saturating_sub(SECRET_BYTES as u64) / 2;
    let block = Block { file: at.clone(), version: file.version.clone(), offset, bytes: SECRET_BYTES };
    Ok(format!("{:?}", Sha256::digest(share.files().read(&block).await.map_err(refusal)?).as_slice()))
}

/// The places of one picture and of its failure.
struct Entry {
    cache: Cache,
    key: String,
    failures: Cache,
    failure_key: String,
}

impl Entry {
    async fn find(&self) -> Option<Picture> {
        if let Some(picture) = self.cache.find(&self.key).await {
            return Some(Ok(picture));
        }
        let why = self.failures.find(&self.failure_key).await?;
        Some(Err(String::from_utf8_lossy(&why).into_owned()))
    }

    async fn save(&self, picture: &Picture) {
        match picture {
            Ok(picture) => self.cache.save(&self.key, picture).await,
            Err(why) => self.failures.save(&self.failure_key, why.as_bytes()).await,
        }
    }
}

/// The outer error says nothing about the file, so it is not kept.
async fn make(
    share: impl ReadAccess,
    at: FileRef,
    file: FileInfo,
    decoder: Decoder,
) -> Result<Picture, ApiError> {
    share.check_readable()?;
    let Decoder::Program(rendition) = decoder else {
        let original = read_blocks(Arc::new(share), split_into_blocks(at, file.version, 0..file.bytes))
            .try_concat()
            .await?;
        let shrink = move || shrink::shrink(&original).map_err(|error| error.to_string());
        return Ok(tokio::task::spawn_blocking(shrink).await.unwrap_or_else(|error| Err(error.to_string())));
    };
    let request = PictureRequest { file: at, version: file.version, rendition };
    match share.files().render(&request).await {
        Ok(picture) => Ok(Ok(picture)),
        Err(BackendError::Rejected(why)) => Ok(Err(why)),
        Err(error) => Err(refusal(error)),
    }
}

/// The Debian packages that the machine lacks for these files.
pub(crate) async fn list_missing_programs(share: &impl ReadAccess, files: &[FileInfo]) -> Vec<String> {
    if !files.iter().any(|file| matches!(formats::find_thumbnail_decoder(file), Some(Decoder::Program(_)))) {
        return Vec::new();
    }
    // The result is only a hint, so a failure must not prevent the listing.
    let mut missing = share.files().missing_programs().await.unwrap_or_default();
    missing.retain(|package| files.iter().any(|file| formats::needs_package(file, package)));
    missing
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;

    #[test]
    fn visitors_leave_a_turn_to_the_household() {
        let turns = super::Turns::new(2);
        let _running = turns.clone().take(true).now_or_never().unwrap();
        assert!(turns.clone().take(true).now_or_never().is_none());
        assert!(turns.take(false).now_or_never().is_some());
    }
}
