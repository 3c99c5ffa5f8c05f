//! `hearth files upload`: uploads a file or a folder. Running it again sends only what has not arrived.

use std::fs::File;
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use futures::{StreamExt as _, stream};
use hearth_api::Binary;
use hearth_api::endpoints::files::{CreateFolder, ShowUpload, UploadFile};
use hearth_api::files::{FileRequest, FileUpload, UploadQuery};
use hearth_meta::quantity::format_size;
use serde_json::json;
use walkdir::WalkDir;

use super::{find, local_failure, split};
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::bar::Bar;

/// Small enough to arrive within the server's minute at 1.2 Mbit/s.
const SMALLEST_PIECE: u64 = 8 << 20;
/// The server flushes each piece, so a fast connection gets larger ones.
const LARGEST_PIECE: u64 = 64 << 20;
/// Files up to this size are sent together, and without asking how much of them has arrived.
const SMALL_FILE_BYTES: u64 = 1 << 20;
const SMALL_FILES_AT_ONCE: usize = 4;

/// A file or an empty folder.
struct Item {
    local: PathBuf,
    /// As SHARE/PATH.
    target: String,
    /// `None` for a folder.
    bytes: Option<u64>,
}

pub(super) async fn run(local: &Path, folder: &str, client: &Client, out: &Output) -> Outcome {
    let failed = |error| local_failure(local, &error);
    let metadata = local.metadata().map_err(failed)?;
    // A path such as `.` has no name of its own.
    let named =
        if local.file_name().is_some() { local.to_owned() } else { local.canonicalize().map_err(failed)? };
    let target = join(folder.trim_matches('/'), named.file_name().unwrap_or_default().as_ref())?;
    if metadata.is_dir() {
        return upload_items(&list_items(local, &target, out)?, client, out).await;
    }
    if !metadata.is_file() {
        return Err(Failure::usage(format!("{} is not a regular file or a folder", local.display())));
    }
    let (bar, total) = (Bar::new(out), metadata.len());
    let state = upload_file(local, &target, client, |sent| show_progress(&bar, sent, total)).await?;
    bar.line(&format!("uploaded {target}"));
    out.answer(json!(state));
    Ok(Exit::Done)
}

fn join(folder: &str, path: &Path) -> Result<String, Failure> {
    let path = path.to_str().ok_or_else(|| {
        Failure::new(Exit::Rejected, format!("the name {} is not valid UTF-8; rename it", path.display()))
    })?;
    Ok(format!("{folder}/{path}").trim_end_matches('/').to_owned())
}

/// Reads the whole folder first, so that an unreadable part stops the upload before it begins.
fn list_items(root: &Path, target: &str, out: &Output) -> Result<Vec<Item>, Failure> {
    let failed = |error: walkdir::Error| Failure::new(Exit::Rejected, error.to_string());
    let mut items: Vec<Item> = Vec::new();
    for entry in WalkDir::new(root).sort_by_file_name() {
        let entry = entry.map_err(failed)?;
        let bytes = if entry.file_type().is_file() {
            Some(entry.metadata().map_err(failed)?.len())
        } else if entry.file_type().is_dir() || entry.depth() == 0 {
            None
        } else {
            out.note(&format!("skipped {}, which is a symlink or a special file", entry.path().display()));
            continue;
        };
        // An upload creates its parent folders.
        items.pop_if(|last| entry.path().starts_with(&last.local));
        let target = join(target, entry.path().strip_prefix(root).unwrap_or(entry.path()))?;
        items.push(Item { local: entry.into_path(), target, bytes });
    }
    Ok(items)
}

fn show_progress(bar: &Bar<'_>, sent: u64, total: u64) {
    let permille = sent.saturating_mul(1000).checked_div(total).unwrap_or_default();
    bar.set(permille, format!("{} of {}", format_size(sent), format_size(total)));
}

/// Prints each item once the server has stored it. A refused item doesn't stop the others.
async fn upload_items(items: &[Item], client: &Client, out: &Output) -> Outcome {
    let (bar, total) = (Bar::new(out), items.iter().filter_map(|item| item.bytes).sum());
    let (small, large): (Vec<_>, Vec<_>) = items.iter().partition(|it| it.bytes <= Some(SMALL_FILE_BYTES));
    let (mut uploaded, mut failed, mut exit, mut sent) = (Vec::new(), Vec::new(), Exit::Done, 0);
    // Between batches nothing is in progress, so stopping there leaves no item unreported.
    for batch in small.chunks(16 * SMALL_FILES_AT_ONCE).chain(large.chunks(1)) {
        let (bar, before) = (&bar, sent);
        let progress = move |bytes: u64| show_progress(bar, before + bytes, total);
        let uploads = Vec::from_iter(batch.iter().map(|item| upload_item(item, client, progress)));
        let mut results = stream::iter(uploads).buffer_unordered(SMALL_FILES_AT_ONCE);
        while let Some((item, result)) = results.next().await {
            sent += item.bytes.unwrap_or_default();
            show_progress(bar, sent, total);
            match result {
                Ok(()) => {
                    bar.line(&format!("uploaded {}", item.target));
                    uploaded.push(&item.target);
                }
                Err(failure) => {
                    exit = failure.exit;
                    failed.push((&item.target, failure.message));
                }
            }
        }
        if matches!(exit, Exit::Unreachable | Exit::NotAllowed) {
            break;
        }
    }
    bar.clear();
    for (path, message) in &failed {
        out.message(&format!("{path}: {message}"));
    }
    if exit != Exit::Done {
        let (done, all) = (uploaded.len(), items.len());
        out.message(&format!("uploaded {done} of {all} items; fix the errors, and run the command again"));
    }
    let failed = Vec::from_iter(failed.iter().map(|(path, error)| json!({ "path": path, "error": error })));
    out.answer(json!({ "uploaded": uploaded, "failed": failed, "total": items.len() }));
    Ok(exit)
}

async fn upload_item<'a>(
    item: &'a Item,
    client: &Client,
    progress: impl Fn(u64),
) -> (&'a Item, Result<(), Failure>) {
    let result = match item.bytes {
        Some(_) => upload_file(&item.local, &item.target, client, progress).await.map(drop),
        None => create_folder(&item.target, client).await,
    };
    (item, result)
}

async fn create_folder(target: &str, client: &Client) -> Result<(), Failure> {
    let (share, path) = split(target);
    let Err(failure) = client.call(CreateFolder { share, body: FileRequest { path } }).await else {
        return Ok(());
    };
    let exists = find(target, false, client).await.is_ok_and(|entry| entry.is_some_and(|it| it.is_folder));
    if exists { Ok(()) } else { Err(failure) }
}

/// Calls `progress` with the number of bytes that the server has, before each further piece.
async fn upload_file(
    local: &Path,
    target: &str,
    client: &Client,
    progress: impl Fn(u64),
) -> Result<FileUpload, Failure> {
    let failed = |error| local_failure(local, &error);
    let file = File::open(local).map_err(failed)?;
    let metadata = file.metadata().map_err(failed)?;
    let ((share, path), bytes, modified) = (split(target), metadata.len(), metadata.mtime());
    let query =
        |offset| UploadQuery { path: path.clone(), bytes, modified, offset, ..UploadQuery::default() };
    let (mut offset, mut piece_bytes) = (0, SMALLEST_PIECE);
    if bytes > SMALL_FILE_BYTES {
        let state = client.call(ShowUpload { share: share.clone(), query: query(0) }).await?;
        if state.path.is_some() {
            return Ok(state);
        }
        offset = state.received_bytes;
    }
    loop {
        let (length, began_at) = (bytes.saturating_sub(offset).min(piece_bytes), client.now());
        let mut piece = vec![0; usize::try_from(length).unwrap_or_default()];
        file.read_exact_at(&mut piece, offset).map_err(failed)?;
        let request = UploadFile { share: share.clone(), query: query(offset), body: Binary(piece) };
        let state = client.upload(request).await?;
        if state.path.is_some() {
            return Ok(state);
        }
        offset = state.received_bytes;
        progress(offset);
        let is_fast = client.now().duration_since(began_at).as_secs() < 2;
        piece_bytes = if is_fast { (2 * piece_bytes).min(LARGEST_PIECE) } else { SMALLEST_PIECE };
    }
}
