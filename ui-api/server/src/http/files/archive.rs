//! Sends folders as a zip file while it is written. Nothing is compressed, since photos and films are already.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::sync::{Arc, Mutex, PoisonError};

use axum::extract::RawQuery;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use futures::TryStreamExt as _;
use hearth_api::endpoints::files::{DownloadArchive, DownloadVisitArchive};
use hearth_api::files::FileQuery;
use hearth_backends::files::{FileInfo, FileRef, not_found};
use hearth_meta::{Timestamp, text};
use hearth_wire::ApiError;
use k8s_openapi::jiff::tz::TimeZone;
use tokio::sync::mpsc;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::content;
use super::query::SharedQuery;
use super::share::{OpenShare, Readable, parse};
use crate::endpoint::Reads;
use crate::files::{list_all, read_blocks, refusal};

const MAX_NAMES: usize = 200;
/// The list at the end of a zip file is kept in memory.
const MAX_ENTRIES: usize = 100_000;

/// What the writer of the zip file has produced since it was last sent.
#[derive(Clone, Default)]
struct Output(Arc<Mutex<Vec<u8>>>);

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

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
    let names = url::form_urlencoded::parse(raw.as_bytes()).filter(|(key, _)| key == "name");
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
    let name = format!("{}.zip", top.path.names().last().unwrap_or(share.name()));
    let (sender, mut receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        if let Err(error) = write(Arc::new(share), top, entries, &sender).await {
            // The client may have left.
            let _ = sender.send(Err(error)).await;
        }
    });
    let body = content::body(futures::stream::poll_fn(move |context| receiver.poll_recv(context)));
    let own = [(CONTENT_TYPE, "application/zip"), (CACHE_CONTROL, "no-store")];
    Ok((content::headers(&name, None), own, body).into_response())
}

async fn write(
    share: Arc<OpenShare>,
    top: FileRef,
    entries: Vec<FileInfo>,
    sender: &mpsc::Sender<Result<Vec<u8>, ApiError>>,
) -> Result<(), ApiError> {
    fn failed(error: impl std::fmt::Display) -> ApiError {
        ApiError::internal(error)
    }
    let output = Output::default();
    let take = || Ok(std::mem::take(&mut *output.0.lock().unwrap_or_else(PoisonError::into_inner)));
    let mut zip = ZipWriter::new_stream(output.clone());
    for FileInfo { name, is_directory, bytes, modified, version } in entries {
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        let options = options.last_modified_time(zip_time(modified).unwrap_or_default());
        // On Windows, a backslash could lead out of the directory into which it is unpacked.
        let shown = name.replace('\\', "_");
        if is_directory {
            zip.add_directory(shown, options).map_err(failed)?;
            continue;
        }
        zip.start_file(shown, options.large_file(bytes >= u64::from(u32::MAX))).map_err(failed)?;
        let at = top.at(top.path.join(&name).map_err(refusal)?);
        let mut blocks = Box::pin(read_blocks(share.clone(), at, version, 0..bytes));
        while let Some(block) = blocks.try_next().await? {
            zip.write_all(&block).map_err(failed)?;
            sender.send(take()).await.map_err(failed)?;
        }
    }
    zip.finish().map_err(failed)?;
    sender.send(take()).await.map_err(failed)
}

/// The format has no time zone, and no year before 1980.
fn zip_time(seconds: i64) -> Option<DateTime> {
    let time = Timestamp::from_second(seconds).ok()?.to_zoned(TimeZone::UTC);
    let [month, day, hour, minute, second] =
        [time.month(), time.day(), time.hour(), time.minute(), time.second()].map(i8::unsigned_abs);
    DateTime::from_date_and_time(time.year().try_into().ok()?, month, day, hour, minute, second).ok()
}
