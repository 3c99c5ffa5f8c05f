//! Receives one file from a visitor, whole or in resumable pieces.
//!
//! The file grows among the unfinished uploads, and gets its name by a rename that replaces nothing. A taken name gets a random
//! addition. The answer, and the number of calls to the disk, are the same as for a free one.
//!
//! A resumable upload is stored under a hash of its visitor's random key, so other visitors can neither find nor change it.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use axum::Extension;
use axum::body::Body;
use axum::extract::Query;
use axum::http::StatusCode;
use hearth_api::links::{VisitUpload, VisitUploadQuery};
use hearth_backends::BackendError;
use hearth_backends::file_systems::Space;
use hearth_backends::files::{DISK_FULL, FilePath, FileRef, changed_meanwhile};
use hearth_kinds::ShareLinkStatus;
use hearth_meta::text;
use hearth_wire::ApiError;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use super::visits::{Visit, change_status, conceal};
use super::{ShareLinks, quota, random_hex};
use crate::auth::sign_in::{Uncached, internal, uncached};
use crate::credentials::fingerprint;
use crate::files::links::Refusal;
use crate::files::refusal;
use crate::http::files::progress;
use crate::http::files::share::OpenShare;
use crate::http::files::upload::{DISCARD_TIME, refusal_to_continue, split, wrong_size};

/// It leaves room for the random addition.
const MAX_NAME_BYTES: usize = 240;
const CHECK_ROOM_EVERY_BYTES: u64 = 4 << 20;
/// What all running uploads together can write between two checks of the room.
const UNCHECKED_BYTES: u64 = quota::MAX_RUNNING as u64 * CHECK_ROOM_EVERY_BYTES;
const MAX_REMEMBERED: usize = 256;

type Blocks = mpsc::Receiver<Result<Vec<u8>, ApiError>>;

#[derive(Default)]
pub(super) struct Uploads {
    /// The latest finished uploads, so that a visitor who missed the last response doesn't send a second copy.
    finished: Mutex<VecDeque<FilePath>>,
    /// Uploads that count against their link, although the agent didn't confirm that they got their name.
    unconfirmed: Mutex<VecDeque<FilePath>>,
    /// Some file systems cannot rename without replacing, so two visitors must not choose a name at once.
    naming: tokio::sync::Mutex<()>,
}

impl Uploads {
    fn finished(&self) -> MutexGuard<'_, VecDeque<FilePath>> {
        self.finished.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn remember(&self, part: &FileRef) {
        let mut finished = self.finished();
        finished.push_front(part.path.clone());
        finished.truncate(MAX_REMEMBERED);
    }

    fn add_unconfirmed(&self, part: &FileRef) {
        let mut unconfirmed = self.unconfirmed.lock().unwrap_or_else(PoisonError::into_inner);
        unconfirmed.push_front(part.path.clone());
        unconfirmed.truncate(MAX_REMEMBERED);
    }

    /// Removes an upload from the unconfirmed ones, and returns whether it was among them.
    fn take_unconfirmed(&self, part: &FileRef) -> bool {
        let mut unconfirmed = self.unconfirmed.lock().unwrap_or_else(PoisonError::into_inner);
        let index = unconfirmed.iter().position(|path| *path == part.path);
        index.and_then(|index| unconfirmed.remove(index)).is_some()
    }
}

/// A hidden file could be a program's settings, and some file systems drop a final dot or space.
fn check_name(name: &str) -> Result<(), ApiError> {
    let is_plain = (1..=MAX_NAME_BYTES).contains(&name.len())
        && !name.starts_with('.')
        && !name.ends_with(['.', ' '])
        && !name.contains(|letter: char| letter.is_control() || ['/', '\\'].contains(&letter))
        && !FilePath::is_reserved(name);
    is_plain.then_some(()).ok_or_else(invalid_name)
}

fn invalid_name() -> ApiError {
    let message = text!(
        LinkFileNameInvalid,
        "this filename is not allowed; use at most {limit} bytes, no slashes, and no dot at the start or end",
        limit = MAX_NAME_BYTES
    );
    ApiError::new(StatusCode::BAD_REQUEST, "InvalidName", message)
}

fn no_room() -> ApiError {
    ApiError::new(
        StatusCode::INSUFFICIENT_STORAGE,
        "DiskFull",
        text!(
            LinkDiskFull,
            "the server does not have enough free space for this file; contact the person who sent you the \
             link"
        ),
    )
}

fn conceal_backend(error: BackendError) -> ApiError {
    match error {
        BackendError::Failed(message) if message == DISK_FULL => no_room(),
        BackendError::Rejected(_) => invalid_name(),
        other => conceal(refusal(other).status_code()),
    }
}

/// A visitor never takes a disk below the threshold at which bins are purged. A disk that reports no size has no room.
fn has_room(space: Space, bytes: u64) -> bool {
    space.free_bytes.saturating_sub(bytes) > space.purge_threshold() + UNCHECKED_BYTES
}

pub(super) async fn receive(
    Extension(links): Extension<ShareLinks>,
    Extension(visit): Extension<Visit>,
    Query(query): Query<VisitUploadQuery>,
    body: Body,
) -> Result<StatusCode, ApiError> {
    let (sender, blocks) = mpsc::channel(1);
    let mut reader = JoinSet::new();
    reader.spawn(split(body, sender));
    // A task of its own also removes the part after the visitor has left.
    let answer = tokio::spawn(async move { Box::pin(store(&links, &visit, &query, blocks)).await }).await;
    let _ = tokio::time::timeout(DISCARD_TIME, reader.join_next()).await;
    answer.map_err(internal)?.map(|()| StatusCode::NO_CONTENT)
}

/// Returns the place in which the file grows. Without a key, no later request can find it.
fn locate_part(share: &OpenShare, visit: &Visit, query: &VisitUploadQuery) -> Result<FileRef, ApiError> {
    let is_key =
        |key: &str| (32..=64).contains(&key.len()) && key.bytes().all(|byte| byte.is_ascii_hexdigit());
    let id = match &query.key {
        Some(key) if is_key(key) => {
            fingerprint(format!("{:?}", (key, &query.name, query.bytes, query.modified)).as_bytes())
        }
        None if query.offset == 0 => random_hex(16)?,
        _ => {
            return Err(ApiError::bad_request(text!(
                LinkUploadKeyInvalid,
                "a resumable upload needs a `key` of 32 to 64 random hex digits"
            )));
        }
    };
    let path = FilePath::uploads().join(&format!("{}{id}", quota::prefix(visit))).map_err(conceal_backend)?;
    Ok(share.locate("", false).map_err(|error| conceal(error.status_code()))?.at(path))
}

pub(super) async fn show(
    Extension(links): Extension<ShareLinks>,
    Extension(visit): Extension<Visit>,
    Query(query): Query<VisitUploadQuery>,
) -> Result<Uncached<VisitUpload>, ApiError> {
    let share = links.open(&visit).map_err(|error| conceal(error.status_code()))?;
    let part = locate_part(&share, &visit, &query)?;
    let is_complete = links.uploads.finished().contains(&part.path);
    let received_bytes = if is_complete {
        query.bytes
    } else {
        progress::load(&share, &part).await.map_err(conceal_backend)?
    };
    Ok(uncached(VisitUpload { received_bytes, is_complete }))
}

async fn store(
    links: &ShareLinks,
    visit: &Visit,
    query: &VisitUploadQuery,
    blocks: Blocks,
) -> Result<(), ApiError> {
    check_name(&query.name)?;
    let share = links.open(visit).map_err(|error| conceal(error.status_code()))?;
    let (stem, ending) = query.name.split_at(query.name.rfind('.').unwrap_or(query.name.len()));
    let locate = |name: &str| share.locate(name, false).map_err(|_| invalid_name());
    let places = [locate(&query.name)?, locate(&format!("{stem} ({}){ending}", random_hex(4)?))?];
    let folder = places[0].at(places[0].path.parent().unwrap_or_default());
    if !share
        .backends
        .files
        .inspect(&folder)
        .await
        .map_err(conceal_backend)?
        .is_some_and(|it| it.is_directory)
    {
        return Err(conceal(StatusCode::NOT_FOUND));
    }
    let part = locate_part(&share, visit, query)?;
    if links.uploads.finished().contains(&part.path) {
        return Ok(());
    }
    if links.uploads.take_unconfirmed(&part) {
        uncount_if_unfinished(links, (&share, visit), &part, query.bytes).await.map_err(conceal_backend)?;
    }
    let _reservation = links.quotas.reserve((&share, visit), &part, query.bytes).await?;
    if query.offset > 0 && query.offset > progress::load(&share, &part).await.map_err(conceal_backend)? {
        return Err(refusal_to_continue(changed_meanwhile(&part.path)));
    }
    if query.offset == 0 && query.key.is_some() {
        // A crash may have left the record of an earlier upload, which would vouch for bytes that aren't flushed yet.
        progress::remove(&share, &part).await.map_err(conceal_backend)?;
    }
    let stored = async {
        let (end, is_interrupted) = write(&share, &part, query, blocks).await?;
        if is_interrupted || end < query.bytes {
            return pause(&share, &part, query, (end, is_interrupted)).await;
        }
        share.backends.file_changes.flush(&part).await.map_err(conceal_backend)?;
        finish(links, (&share, visit), &part, &places, query).await?;
        if query.key.is_some() {
            links.uploads.remember(&part);
            // A leftover record is deleted when the same upload starts again, or by the agent after a week.
            let _ = progress::remove(&share, &part).await;
        }
        Ok(())
    };
    let stored = stored.await;
    let can_resume = |error: &ApiError| {
        let is_temporary = [StatusCode::REQUEST_TIMEOUT, StatusCode::SERVICE_UNAVAILABLE];
        query.key.is_some() && is_temporary.contains(&error.status_code())
    };
    if stored.as_ref().is_err_and(|error| !can_resume(error))
        && let Err(error) = quota::discard(&share, &part).await
    {
        tracing::debug!(error = %error, "cannot remove a visitor's unfinished upload; it is removed after a week");
    }
    stored
}

/// Writes the body. Returns the offset that it reached, and whether the connection broke.
async fn write(
    share: &OpenShare,
    part: &FileRef,
    query: &VisitUploadQuery,
    mut blocks: Blocks,
) -> Result<(u64, bool), ApiError> {
    let (bytes, mut offset, mut next_check) = (query.bytes, query.offset, query.offset);
    while let Some(block) = blocks.recv().await {
        let Ok(block) = block else { return Ok((offset, true)) };
        let end =
            Some(offset + block.len() as u64).filter(|end| *end <= bytes).ok_or_else(|| wrong_size(bytes))?;
        share.check_writable()?;
        if offset >= next_check {
            let space = share.backends.files.shared_space(part).await.map_err(conceal_backend)?;
            has_room(space, bytes - offset).then_some(()).ok_or_else(no_room)?;
            next_check = offset + CHECK_ROOM_EVERY_BYTES;
        }
        share.backends.file_changes.write(part, offset, block).await.map_err(conceal_backend)?;
        offset = end;
    }
    Ok((offset, false))
}

/// Ends a request that has not completed its file. Only an upload with a key can be resumed from `end`.
async fn pause(
    share: &OpenShare,
    part: &FileRef,
    query: &VisitUploadQuery,
    (end, is_interrupted): (u64, bool),
) -> Result<(), ApiError> {
    if query.key.is_some() {
        progress::save(share, part, end).await.map_err(conceal_backend)?;
    }
    if is_interrupted {
        let message = text!(LinkUploadInterrupted, "the upload was interrupted; upload the file again");
        return Err(ApiError::new(StatusCode::REQUEST_TIMEOUT, "Timeout", message));
    }
    query.key.as_ref().map(drop).ok_or_else(|| wrong_size(query.bytes))
}

/// The file counts before it gets its name, so that no crash lets a link receive more than its limit.
async fn finish(
    links: &ShareLinks,
    (share, visit): (&OpenShare, &Visit),
    part: &FileRef,
    [own, other]: &[FileRef; 2],
    query: &VisitUploadQuery,
) -> Result<(), ApiError> {
    let (bytes, now) = (query.bytes, links.store.clock().now().as_second());
    let modified = query.modified.filter(|time| (0..now).contains(time)).unwrap_or(now);
    let _turn = links.uploads.naming.lock().await;
    share.check_writable()?;
    let count = move |status: &mut ShareLinkStatus| {
        status.received_files += 1;
        status.received_bytes += bytes;
    };
    change_status(&links.store, &visit.link, count).await.map_err(|_| Refusal::Unavailable)?;
    let is_free = matches!(share.backends.files.inspect(own).await, Ok(None));
    let (changes, place) = (&share.backends.file_changes, if is_free { own } else { other });
    let finished = match changes.finish(part, &place.path, modified).await {
        // Symbolic links are not listed, and somebody may have taken the name meanwhile.
        Err(BackendError::Conflict(_)) => changes.finish(part, &other.path, modified).await,
        finished => finished,
    };
    match &finished {
        Ok(()) => {}
        // Without a response from the disk, the file may have arrived.
        Err(BackendError::Unavailable(_)) => {
            uncount_if_unfinished(links, (share, visit), part, bytes).await.map_err(conceal_backend)?;
        }
        Err(_) => uncount(links, visit, bytes).await,
    }
    finished.map_err(conceal_backend)
}

/// Uncounts an upload whose partial file still exists. If the agent is unreachable, the visitor's retry checks again.
async fn uncount_if_unfinished(
    links: &ShareLinks,
    (share, visit): (&OpenShare, &Visit),
    part: &FileRef,
    bytes: u64,
) -> Result<(), BackendError> {
    let found = share.backends.files.inspect(part).await;
    if found.inspect_err(|_| links.uploads.add_unconfirmed(part))?.is_some() {
        uncount(links, visit, bytes).await;
    }
    Ok(())
}

async fn uncount(links: &ShareLinks, visit: &Visit, bytes: u64) {
    let subtract = move |status: &mut ShareLinkStatus| {
        status.received_files = status.received_files.saturating_sub(1);
        status.received_bytes = status.received_bytes.saturating_sub(bytes);
    };
    if let Err(error) = change_status(&links.store, &visit.link, subtract).await {
        tracing::warn!(%error, "a refused upload still counts against its share link");
    }
}

#[cfg(test)]
mod tests {
    use super::{Space, has_room};

    #[test]
    fn leaves_the_room_at_which_recycle_bins_are_emptied() {
        let fits = |free: u64, total: u64, file: u64| {
            has_room(
                Space { free_bytes: free << 30, total_bytes: total << 30, is_out_of_inodes: false },
                file << 30,
            )
        };
        assert!(fits(12, 100, 1) && !fits(12, 100, 2));
        assert!(fits(30, 4000, 9) && !fits(30, 4000, 10));
        assert!(!fits(0, 0, 0), "a disk that reports no size");
    }
}
