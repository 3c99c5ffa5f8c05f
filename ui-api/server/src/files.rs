//! What the file manager derives from users' files, and the rules for share links. The handlers are in `http::files`.
//!
//! - `thumbnails` and `dates` read photos and videos, and keep their results in a `cache`. `formats` classifies files.
//! - `document` preserves the encoding of an edited text file.
//! - `links` decides whether a share link is valid, and deletes those that have ended.
//! - `smb_blocks` reports the addresses that were blocked for guessing SMB passwords.

use std::ops::Range;
use std::sync::Arc;

use axum::http::StatusCode;
use futures::{Stream, StreamExt as _};
use hearth_backends::files::recycling::BIN_FULL;
use hearth_backends::files::{BLOCK_BYTES, Block, DISK_FULL, FileRef, FileTop, Listing, Page};
use hearth_backends::folders::FolderRef;
use hearth_backends::{BackendError, Backends, Files};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::{Folder, Share};
use hearth_meta::Text;
use hearth_meta::node::MAIN;
use hearth_wire::ApiError;
use tokio_util::sync::CancellationToken;

pub(crate) mod cache;
pub(crate) mod dates;
pub(crate) mod document;
pub(crate) mod formats;
pub(crate) mod links;
pub(crate) mod smb_blocks;
pub(crate) mod thumbnails;

/// The agent serves four calls at once, and one stays free for others.
const BLOCKS_AT_ONCE: usize = 3;

/// A caller's permission to read files, which can be revoked during a long operation.
pub(crate) trait ReadAccess: Send + Sync + 'static {
    fn files(&self) -> &Arc<dyn Files>;
    fn check_readable(&self) -> Result<(), ApiError>;
    /// Whether the caller is the visitor of a share link.
    fn is_for_visitor(&self) -> bool;
}

/// Starts the background work for files. A disk that hangs must not delay the removal of a link, so each part is a task.
pub(crate) fn start(store: &Store, backends: Option<&Backends>, closing: &CancellationToken) {
    tokio::spawn(links::maintain(store.clone(), closing.clone()));
    if let Some(backends) = backends {
        tokio::spawn(links::items::bind_existing(store.clone(), backends.clone(), closing.clone()));
        tokio::spawn(smb_blocks::report(store.clone(), backends.shares.clone(), closing.clone()));
    }
}

/// A conflict of the backend is a taken name, unless the caller knows better.
pub(crate) fn refusal(error: BackendError) -> ApiError {
    let (status, reason) = match &error {
        BackendError::Rejected(_) => (StatusCode::BAD_REQUEST, "BadRequest"),
        BackendError::NotFound(_) => (StatusCode::NOT_FOUND, "NotFound"),
        BackendError::Conflict(_) => (StatusCode::CONFLICT, "AlreadyExists"),
        BackendError::Failed(message) if message == DISK_FULL => {
            (StatusCode::INSUFFICIENT_STORAGE, "DiskFull")
        }
        BackendError::Failed(message) if message == BIN_FULL => {
            (StatusCode::INSUFFICIENT_STORAGE, "RecycleBinFull")
        }
        _ => (StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable"),
    };
    ApiError::new(status, reason, Text::detail(error.message()))
}

/// Lists a whole directory by name, or returns `None` if it doesn't exist. If its `total` is above `limit`, the listing is
/// incomplete.
pub(crate) async fn list_all(
    files: &dyn Files,
    at: &FileRef,
    limit: usize,
) -> Result<Option<Listing>, BackendError> {
    let (mut entries, mut after) = (Vec::new(), None);
    loop {
        let page = Page { after, limit: Page::MAX_ENTRIES, ..Page::default() };
        let Some(mut part) = files.list(at, page).await? else { return Ok(None) };
        entries.append(&mut part.entries);
        after = part.next.take().filter(|_| part.total <= limit);
        if after.is_none() {
            return Ok(Some(Listing { entries, ..part }));
        }
    }
}

/// Divides a range of a file into blocks.
pub(crate) fn split_into_blocks(
    file: FileRef,
    version: String,
    range: Range<u64>,
) -> impl Iterator<Item = Block> + Send {
    let end = range.end;
    range.step_by(BLOCK_BYTES).map(move |offset| {
        let bytes = usize::try_from(end - offset).unwrap_or(usize::MAX).min(BLOCK_BYTES);
        Block { file: file.clone(), version: version.clone(), offset, bytes }
    })
}

/// Reads blocks in their order. The next ones are read while one is sent.
pub(crate) fn read_blocks(
    share: Arc<impl ReadAccess>,
    blocks: impl Iterator<Item = Block> + Send,
) -> impl Stream<Item = Result<Vec<u8>, ApiError>> + Send {
    let read = move |block: Block| {
        let share = share.clone();
        async move {
            share.check_readable()?;
            share.files().read(&block).await.map_err(refusal)
        }
    };
    futures::stream::iter(blocks).map(read).buffered(BLOCKS_AT_ONCE)
}

/// The name is a claim, so no two namespaces have it.
pub(crate) fn find_share(store: &Store, name: &str) -> Option<Arc<Object>> {
    store.list(&Query::of::<Share>()).items.into_iter().find(|it| it.name() == name)
}

pub(crate) fn find_folder(store: &Store, share: &Share) -> Option<Arc<Object>> {
    let namespace = share.metadata.namespace.as_deref()?;
    store.on_node(MAIN).get(&Key::of::<Folder>(namespace, split_reference(&share.spec.folder).0))
}

/// The directory that a Share leads to. `None` if the Folder cannot be read.
pub(crate) fn shared_top(share: &Share, folder: &Object) -> Option<FileTop> {
    let (key, path) = (folder.key(), folder.spec_of::<Folder>()?.path.clone());
    Some(FileTop::Shared {
        folder: FolderRef { namespace: key.namespace, name: key.name, path },
        subfolder: split_reference(&share.spec.folder).1.to_owned(),
    })
}
