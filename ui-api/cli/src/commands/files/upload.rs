//! `hearth files upload`: uploads a file or a folder. Running it again sends only what has not arrived.

use std::cell::Cell;
use std::fs::File;
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use futures::{StreamExt as _, stream};
use hearth_api::Binary;
use hearth_api::endpoints::files::{CreateFolder, ShowUpload, UploadFile};
use hearth_api::files::{FileRequest, FileUpload, UploadQuery};
use serde_json::json;
use walkdir::WalkDir;

use self::batch::Batches;
use super::{find, local_failure, split};
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::bar::Bar;

mod batch;

/// Small enough to arrive within the server's minute at 1.2 Mbit/s.
const SMALLEST_PIECE: u64 = 8 << 20;
/// The server flushes each piece, so a fast connection gets larger ones.
const LARGEST_PIECE: u64 = 64 << 20;
/// Files up to this size are sent in parallel, and without asking how much of them has arrived.
const SMALL_FILE_BYTES: u64 = 1 << 20;
const SMALL_FILES_AT_ONCE: usize = 4;
/// One is sent while the server stores the other.
const BATCHES_AT_ONCE: usize = 2;

static IS_UPLOADING_FOLDER: AtomicBool = AtomicBool::new(false);
static IS_STOPPING: AtomicBool = AtomicBool::new(false);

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
    let state = upload_file(local, &target, client, |sent| bar.set_bytes(sent, Some(total))).await?;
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

/// Asks the upload of a folder to end after its requests in progress. Returns `false` if there is none, or if it was asked
/// before.
pub(crate) fn request_stop() -> bool {
    IS_UPLOADING_FOLDER.load(Relaxed) && !IS_STOPPING.swap(true, Relaxed)
}

/// Prints each item once the server has stored it. A refused item doesn't stop the others.
async fn upload_items(items: &[Item], client: &Client, out: &Output) -> Outcome {
    IS_UPLOADING_FOLDER.store(true, Relaxed);
    let (bar, total) = (Bar::new(out), items.iter().filter_map(|item| item.bytes).sum());
    let (batched, rest): (Vec<_>, Vec<_>) = items.iter().partition(|item| batch::accepts(item));
    let (small, large): (Vec<_>, Vec<_>) =
        rest.into_iter().partition(|it| it.bytes <= Some(SMALL_FILE_BYTES));
    let batches = Batches::new(client);
    let (mut uploaded, mut failed, mut unconfirmed) = (Vec::new(), Vec::new(), Vec::new());
    let (exit, sent) = (Cell::new(Exit::Done), Cell::new(0));
    let progress = |bytes: u64| bar.set_bytes(sent.get() + bytes, Some(total));
    let is_cut_off = || matches!(exit.get(), Exit::Unreachable | Exit::NotAllowed);
    let may_start = || !IS_STOPPING.load(Relaxed) && !is_cut_off();
    for (group, at_once) in [(batched, BATCHES_AT_ONCE), (small, SMALL_FILES_AT_ONCE), (large, 1)] {
        let requests = batches.split(&group).take_while(|_| may_start());
        let uploads = requests.map(|items| upload_together(items, &batches, client, progress));
        let mut results = stream::iter(uploads).buffer_unordered(at_once).flat_map(stream::iter);
        while let Some((Item { target, bytes, .. }, result)) = results.next().await {
            sent.update(|sent| sent + bytes.unwrap_or_default());
            progress(0);
            match result {
                Ok(()) => {
                    bar.line(&format!("uploaded {target}"));
                    uploaded.push(target);
                }
                Err(failure) if failure.exit == Exit::Interrupted => {}
                Err(failure) => {
                    if !is_cut_off() {
                        exit.set(failure.exit);
                    }
                    // Without a response, the file may have arrived.
                    let list = if failure.exit == Exit::Unreachable { &mut unconfirmed } else { &mut failed };
                    list.push((target, failure.message));
                }
            }
        }
    }
    bar.clear();
    failed.iter().for_each(|(path, error)| out.message(&format!("{path}: {error}")));
    unconfirmed.iter().for_each(|(path, error)| out.message(&format!("{path} may have arrived: {error}")));
    let (done, all) = (uploaded.len(), items.len());
    if done < all {
        let remedy = if failed.is_empty() { "" } else { "fix the errors and " };
        out.message(&format!(
            "uploaded {done} of {all} items; {remedy}run the command again to send the rest"
        ));
    }
    let [failed, unconfirmed] = [failed, unconfirmed]
        .map(|list| Vec::from_iter(list.iter().map(|(path, error)| json!({ "path": path, "error": error }))));
    out.answer(json!({ "uploaded": uploaded, "failed": failed, "unconfirmed": unconfirmed, "total": all }));
    Ok(if done < all && IS_STOPPING.load(Relaxed) { Exit::Interrupted } else { exit.get() })
}

async fn upload_together<'a>(
    items: &[&'a Item],
    batches: &Batches<'_>,
    client: &Client,
    progress: impl Fn(u64),
) -> Vec<(&'a Item, Result<(), Failure>)> {
    if items.len() > 1
        && let Some(results) = batches.upload(items).await
    {
        return items.iter().copied().zip(results).collect();
    }
    let mut results = Vec::new();
    for item in items.iter().copied().take_while(|_| !IS_STOPPING.load(Relaxed)) {
        let result = match item.bytes {
            Some(_) => upload_file(&item.local, &item.target, client, &progress).await.map(drop),
            None => create_folder(&item.target, client).await,
        };
        let is_lost = result.as_ref().is_err_and(|failure| failure.exit == Exit::Unreachable);
        results.push((item, result));
        if is_lost {
            break;
        }
    }
    results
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
        if IS_STOPPING.load(Relaxed) {
            return Err(Failure::new(Exit::Interrupted, "interrupted"));
        }
        let is_fast = client.now().duration_since(began_at).as_secs() < 2;
        piece_bytes = if is_fast { (2 * piece_bytes).min(LARGEST_PIECE) } else { SMALLEST_PIECE };
    }
}
