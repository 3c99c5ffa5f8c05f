//! Receives a file whole or in pieces, and moves it to its place once it is complete.
//!
//! An upload is named by its user, path, size and time, and the disk says how far it has come. So the server saves
//! nothing, and the same file continues after a lost connection, a closed tab or a restart.

use std::time::Duration;

use axum::body::Body;
use axum::extract::Query;
use axum::http::StatusCode;
use axum::{Extension, Json};
use futures::{StreamExt as _, TryFutureExt as _};
use hearth_api::files::{FileUpload, IfExists, UploadQuery};
use hearth_backends::BackendError;
use hearth_backends::files::{BLOCK_BYTES, DISK_FULL, FileInfo, FilePath, FileRef, name_taken};
use hearth_meta::{Text, text};
use hearth_wire::ApiError;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;

use super::changes::check_new;
use super::place::{Place, check_replaceable, with_name};
use super::progress;
use super::room::{Reservation, Reservations, Room};
use super::share::{OpenShare, Writable};
use crate::credentials::fingerprint;
use crate::files::refusal;

/// FAT rounds times to two seconds.
const TIME_TOLERANCE: u64 = 2;
/// They keep the network busy while the disk pauses.
const WAITING_BLOCKS: usize = 2;
/// Browsers see no answer while they still send, so a refused body is read for this long. That is enough for a piece.
pub(super) const DISCARD_TIME: Duration = Duration::from_secs(10);
/// Apps may fill the disk during an upload.
const CHECK_ROOM_EVERY_BYTES: u64 = 16 << 20;

/// The file's place, and where it grows.
fn locate(query: &UploadQuery, share: &OpenShare) -> Result<(FileRef, FileRef), ApiError> {
    share.check_writable()?;
    let target = share.locate_for_change(&query.path, false)?;
    check_new(&target.path)?;
    let identity = format!("{:?}", (&share.caller().name, &query.path, query.bytes, query.modified));
    let unfinished = FilePath::uploads().join(&fingerprint(identity.as_bytes())).map_err(refusal)?;
    Ok((target.clone(), target.at(unfinished)))
}

/// Whether an existing file counts as the upload with this size and time.
pub(super) fn is_same(file: &FileInfo, bytes: u64, modified: i64) -> bool {
    !file.is_directory && file.bytes == bytes && file.modified.abs_diff(modified) <= TIME_TOLERANCE
}

fn complete(query: &UploadQuery, path: &FilePath) -> Json<FileUpload> {
    Json(FileUpload {
        received_bytes: query.bytes,
        path: Some(with_name(&query.path, path.name())),
        is_name_taken: false,
        lacks_room: false,
    })
}

pub(super) async fn show(
    Writable(share): Writable,
    Extension(reservations): Extension<Reservations>,
    Query(query): Query<UploadQuery>,
) -> Result<Json<FileUpload>, ApiError> {
    let (target, unfinished) = locate(&query, &share)?;
    let existing = share.find(&target).await?;
    if existing.as_ref().is_some_and(|file| is_same(file, query.bytes, query.modified)) {
        return Ok(complete(&query, &target.path));
    }
    let received_bytes = progress::load(&share, &unfinished).await.map_err(refusal_to_continue)?;
    let lacks_room =
        reservations.lacks_room(&Room { share: &share, part: &unfinished, bytes: query.bytes }).await;
    Ok(Json(FileUpload { received_bytes, path: None, is_name_taken: existing.is_some(), lacks_room }))
}

pub(super) async fn discard(
    Writable(share): Writable,
    Extension(reservations): Extension<Reservations>,
    Query(query): Query<UploadQuery>,
) -> Result<StatusCode, ApiError> {
    let (_, unfinished) = locate(&query, &share)?;
    reservations.release(&Room { share: &share, part: &unfinished, bytes: query.bytes });
    remove_part(&share, &unfinished).await.map_err(refusal)?;
    Ok(StatusCode::NO_CONTENT)
}

async fn remove_part(share: &OpenShare, unfinished: &FileRef) -> Result<(), BackendError> {
    progress::remove(share, unfinished).await?;
    share.backends.file_changes.remove(unfinished).await
}

pub(super) async fn receive(
    Writable(share): Writable,
    Extension(reservations): Extension<Reservations>,
    Query(query): Query<UploadQuery>,
    body: Body,
) -> Result<Json<FileUpload>, ApiError> {
    let (sender, blocks) = mpsc::channel(WAITING_BLOCKS);
    // In the connection's own task, each small part of the body would wake a second thread.
    let mut reader = JoinSet::new();
    reader.spawn(split(body, sender));
    let answer = Box::pin(store(&share, &query, &reservations, blocks)).await;
    let _ = tokio::time::timeout(DISCARD_TIME, reader.join_next()).await;
    answer
}

/// Sends the body in blocks. What has arrived of a body that breaks off is sent too, and then the error.
pub(super) async fn split(body: Body, sender: mpsc::Sender<Result<Vec<u8>, ApiError>>) {
    let (mut data, mut block, mut failure) = (body.into_data_stream(), Vec::new(), None);
    while failure.is_none()
        && let Some(part) = data.next().await
    {
        failure = part.as_ref().err().map(interrupted);
        let mut part = part.unwrap_or_default();
        while !part.is_empty() {
            // Only full blocks, so that the next one does not change a page that the disk is writing.
            if block.len() == BLOCK_BYTES {
                let _ = sender.send(Ok(std::mem::replace(&mut block, Vec::with_capacity(BLOCK_BYTES)))).await;
            }
            block.extend_from_slice(&part.split_to(part.len().min(BLOCK_BYTES - block.len())));
        }
    }
    for last in [Ok(block)].into_iter().chain(failure.map(Err)) {
        let _ = sender.send(last).await;
    }
}

async fn store(
    share: &OpenShare,
    query: &UploadQuery,
    reservations: &Reservations,
    blocks: mpsc::Receiver<Result<Vec<u8>, ApiError>>,
) -> Result<Json<FileUpload>, ApiError> {
    let ((target, unfinished), changes) = (locate(query, share)?, &share.backends.file_changes);
    let existing = share.find(&target).await?;
    match &existing {
        Some(file) if is_same(file, query.bytes, query.modified) => return Ok(complete(query, &target.path)),
        Some(file) if query.if_exists == IfExists::Refuse => return Err(refusal(name_taken(&file.name))),
        _ => {}
    }
    if query.only_if_new && progress::load(share, &unfinished).await.map_err(refusal_to_continue)? > 0 {
        return Err(ApiError::new(
            StatusCode::CONFLICT,
            "Conflict",
            text!(
                UploadAlreadyStarted,
                "the upload has already started; request its offset and resume from there"
            ),
        ));
    }
    let room = Room { share, part: &unfinished, bytes: query.bytes };
    let reservation = reservations.reserve(&room, query.offset).await.ok_or_else(no_room)?;
    if existing.is_some() && query.if_exists == IfExists::Replace && !query.permanently {
        check_replaceable(share, &target, Some(query.bytes.saturating_sub(query.offset))).await?;
    }
    let (written, ends) = watch::channel(query.offset);
    let save = |bytes| progress::save(share, &unfinished, bytes).map_err(refusal);
    let result = tokio::try_join!(
        write_blocks(&room, query.offset, &reservation, blocks, written),
        progress::save_regularly(query.offset, ends, save),
    );
    // Users cannot see or delete the part, which would keep the disk full for a week.
    if result.as_ref().is_err_and(|error| error.status_code() == StatusCode::INSUFFICIENT_STORAGE)
        && let Err(error) = remove_part(share, &unfinished).await
    {
        tracing::debug!(%error, "cannot remove an upload that did not fit; it is removed after a week");
    }
    let ((offset, interruption), ()) = result?;
    if let Some(error) = interruption {
        return save(offset).await.and(Err(error));
    }
    if offset < query.bytes {
        save(offset).await?;
        reservation.pause(share.store().clock().elapsed());
        return Ok(Json(FileUpload {
            received_bytes: offset,
            path: None,
            is_name_taken: existing.is_some(),
            lacks_room: false,
        }));
    }
    share.record(format!("uploaded {}", query.path)).await?;
    changes.create_directory(&target.at(target.path.parent().unwrap_or_default())).await.map_err(refusal)?;
    let place = Place::find(share, &target, query.if_exists, false).await?;
    progress::remove(share, &unfinished).await.map_err(refusal)?;
    if place.replaces_atomically(share, query.permanently) {
        changes.replace(&unfinished, &target.path, Some(query.modified)).await.map_err(refusal)?;
        return Ok(complete(query, &target.path));
    }
    changes.finish(&unfinished, &place.first.path, query.modified).await.map_err(refusal)?;
    Ok(complete(query, &place.settle(share, query.permanently).await?))
}

/// Writes the blocks and reports each new end. Returns the last one, and why it stopped if it can continue from there.
async fn write_blocks(
    room: &Room<'_>,
    mut offset: u64,
    reservation: &Reservation,
    mut blocks: mpsc::Receiver<Result<Vec<u8>, ApiError>>,
    written: watch::Sender<u64>,
) -> Result<(u64, Option<ApiError>), ApiError> {
    let Room { share, part: unfinished, bytes } = *room;
    while let Some(block) = blocks.recv().await {
        let block = match block {
            Ok(block) => block,
            Err(error) => return Ok((offset, Some(error))),
        };
        let end = offset.checked_add(block.len() as u64).filter(|end| *end <= bytes);
        let end = end.ok_or_else(|| wrong_size(bytes))?;
        share.check_writable()?;
        share.backends.file_changes.write(unfinished, offset, block).await.map_err(refusal_to_continue)?;
        let is_check_due = offset / CHECK_ROOM_EVERY_BYTES != end / CHECK_ROOM_EVERY_BYTES;
        offset = end;
        written.send_replace(offset);
        reservation.shrink_to(bytes - offset);
        if is_check_due && room.is_lacking(0).await {
            return Err(no_room());
        }
    }
    Ok((offset, None))
}

pub(super) fn wrong_size(bytes: u64) -> ApiError {
    ApiError::bad_request(text!(
        UploadSizeWrong,
        "the file does not have the declared size of {bytes} bytes; upload it again"
    ))
}

pub(super) fn interrupted(error: &axum::Error) -> ApiError {
    let message = text!(
        UploadInterrupted,
        "the upload was interrupted and can be resumed: {cause}",
        cause = Text::detail(error)
    );
    ApiError::new(StatusCode::REQUEST_TIMEOUT, "Timeout", message)
}

pub(super) fn no_room() -> ApiError {
    refusal(BackendError::Failed(DISK_FULL.into()))
}

pub(super) fn refusal_to_continue(error: BackendError) -> ApiError {
    let message = text!(
        UploadOffsetTooHigh,
        "the upload has not reached this offset; request its offset and resume from there"
    );
    match error {
        BackendError::Conflict(_) => ApiError::new(StatusCode::CONFLICT, "Conflict", message),
        other => refusal(other),
    }
}
