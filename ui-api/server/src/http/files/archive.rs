//! Sends folders as an archive while it is written.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::extract::RawQuery;
use axum::http::header::{CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use futures::TryStreamExt as _;
use hearth_api::endpoints::files::{DownloadArchive, DownloadVisitArchive};
use hearth_api::files::FileQuery;
use hearth_backends::files::{BLOCK_BYTES, FileInfo, FileRef, not_found};
use hearth_meta::text;
use hearth_wire::ApiError;
use tokio::sync::mpsc;

use self::writer::{Format, Writer};
use super::content;
use super::query::SharedQuery;
use super::share::{OpenShare, Readable, parse};
use crate::endpoint::Reads;
use crate::files::{list_all, read_blocks, refusal, split_into_blocks};

mod writer;

const MAX_NAMES: usize = 200;
/// The list at the end of a zip file is kept in memory.
const MAX_ENTRIES: usize = 100_000;

async fn list_entries(share: &OpenShare, at: &FileRef) -> Result<Vec<FileInfo>, ApiError> {
    let listing = list_all(share.backends.files.as_ref(), at, usize::MAX).await.map_err(refusal)?;
    Ok(listing.ok_or_else(|| refusal(not_found(&at.path)))?.entries)
}

// `Query` cannot read a repeated parameter, so the handler takes each `name` from the raw query.
impl Reads<DownloadArchive> for RawQuery {}
impl Reads<DownloadVisitArchive> for RawQuery {}

/// All entries are listed first, so that a refusal is a proper answer.
pub(super) async fn download(
    Readable(share): Readable,
    SharedQuery(query): SharedQuery<FileQuery>,
    RawQuery(raw): RawQuery,
) -> Result<Response, ApiError> {
    let (top, raw) = (share.locate(&query.path, query.trash)?, raw.unwrap_or_default());
    let mut pairs = url::form_urlencoded::parse(raw.as_bytes());
    let names = pairs.filter(|(key, _)| key == "name");
    let format =
        if pairs.any(|(key, value)| key == "tar" && value == "true") { Format::Tar } else { Format::Zip };
    let names = BTreeSet::from_iter(names.map(|(_, name)| name.into_owned()));
    if names.len() > MAX_NAMES {
        return Err(ApiError::bad_request(text!(
            ArchiveSelectionTooLarge,
            "select at most {limit} items, or download the whole folder",
            limit = MAX_NAMES
        )));
    }
    let mut entries = if names.is_empty() { list_entries(&share, &top).await? } else { Vec::new() };
    for name in names {
        let at = top.at(top.path.join(parse(&name)?.as_str()).map_err(refusal)?);
        entries.push(FileInfo { name, ..share.get(&at).await? });
    }
    let mut next = 0;
    while let Some(FileInfo { name, is_directory, .. }) = entries.get(next).cloned() {
        if is_directory {
            let inner = list_entries(&share, &top.at(top.path.join(&name).map_err(refusal)?)).await?;
            entries
                .extend(inner.into_iter().map(|it| FileInfo { name: format!("{name}/{}", it.name), ..it }));
        }
        if entries.len() > MAX_ENTRIES {
            return Err(ApiError::bad_request(text!(
                ArchiveTooManyFiles,
                "a ZIP download can contain at most {limit} files; select fewer files",
                limit = MAX_ENTRIES
            )));
        }
        next += 1;
    }
    let name = format!("{}.{}", top.path.names().last().unwrap_or(share.name()), format.extension());
    let length = format.measure(&entries).map_err(ApiError::internal)?;
    let (sender, mut receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        if let Err(error) = write(Arc::new(share), top, (format, entries), &sender).await {
            // The client may have left.
            let _ = sender.send(Err(error)).await;
        }
    });
    let body = content::body(futures::stream::poll_fn(move |context| receiver.poll_recv(context)));
    let own = [(CONTENT_TYPE, format.media_type()), (CACHE_CONTROL, "no-store")];
    Ok((content::headers(&name, None), own, length.map(|length| [(CONTENT_LENGTH, length)]), body)
        .into_response())
}

async fn write(
    share: Arc<OpenShare>,
    top: FileRef,
    (format, entries): (Format, Vec<FileInfo>),
    sender: &mpsc::Sender<Result<Vec<u8>, ApiError>>,
) -> Result<(), ApiError> {
    fn failed(error: impl std::fmt::Display) -> ApiError {
        ApiError::internal(error)
    }
    let mut parts = Vec::new();
    for FileInfo { name, bytes, version, .. } in entries.iter().filter(|entry| entry.bytes > 0) {
        let at = top.at(top.path.join(name).map_err(refusal)?);
        parts.push(split_into_blocks(at, version.clone(), 0..*bytes));
    }
    let mut blocks = Box::pin(read_blocks(share, parts.into_iter().flatten()));
    let mut writer = Writer::new(format);
    for entry in &entries {
        writer.begin_entry(entry).map_err(failed)?;
        for _ in 0..entry.bytes.div_ceil(BLOCK_BYTES as u64) {
            let block = blocks.try_next().await?.unwrap_or_default();
            writer.write(&block).map_err(failed)?;
            if let Some(bytes) = writer.take_if_full() {
                sender.send(Ok(bytes)).await.map_err(failed)?;
            }
        }
    }
    sender.send(Ok(writer.finish().map_err(failed)?)).await.map_err(failed)
}
