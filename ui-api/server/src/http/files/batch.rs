//! Receives many small files in one request, so that they share one call to the agent and the waits for the disk.
//!
//! Nothing is written until the whole body has arrived. Sending a batch again is safe, because a file that is already there
//! counts as stored.

use axum::body::Body;
use axum::http::StatusCode;
use axum::{Extension, Json};
use futures::TryStreamExt as _;
use hearth_api::List;
use hearth_api::files::{BatchFile, BatchResult, MAX_BATCH_BYTES, MAX_BATCH_FILES};
use hearth_backends::file_changes::{MAX_NEW_FILES, NewFile, NewFileResult};
use hearth_backends::files::{FilePath, name_taken};
use hearth_backends::remote::Base64;
use hearth_meta::text;
use hearth_wire::ApiError;

use super::changes::check_new;
use super::room::{Reservations, Room};
use super::share::{OpenShare, Writable};
use super::upload::{interrupted, is_same, no_room};
use crate::credentials::fingerprint;
use crate::endpoint::request_invalid;
use crate::files::refusal;

const _: () = assert!(MAX_BATCH_FILES <= MAX_NEW_FILES);

pub(super) async fn receive(
    Writable(share): Writable,
    Extension(reservations): Extension<Reservations>,
    body: Body,
) -> Result<Json<List<BatchResult>>, ApiError> {
    let body = read_body(body).await?;
    if share.is_app() {
        return Err(ApiError::bad_request(text!(
            UploadBatchInApp,
            "an app's files can't be uploaded in a batch; upload them one by one"
        )));
    }
    let (list, mut contents) = parse(&body)?;
    let (mut files, mut checks) = (Vec::new(), Vec::new());
    for BatchFile { path, bytes, modified } in &list {
        let content = Base64(contents.split_off(..*bytes).unwrap_or_default().to_vec());
        checks.push(
            locate(&share, path).map(|path| files.push(NewFile { path, modified: *modified, content })),
        );
    }
    let (top, identity) = (share.locate("", false)?, format!("{:?}", (&share.caller().name, &list)));
    let part = top.at(FilePath::uploads().join(&fingerprint(identity.as_bytes())).map_err(refusal)?);
    let room = Room { share: &share, part: &part, bytes: body.len() as u64 };
    let _reservation = reservations.reserve(&room, 0).await.ok_or_else(no_room)?;
    share.check_writable()?;
    let mut results =
        share.backends.file_changes.create_files(&top, &files).await.map_err(refusal)?.into_iter();
    let describe = |(file, check): (BatchFile, Result<(), ApiError>)| {
        let error = check.and_then(|()| check_stored(&file, results.next())).err();
        BatchResult {
            path: file.path,
            code: error.as_ref().map_or(StatusCode::OK, ApiError::status_code).as_u16(),
            error: error.map(|error| error.message().as_str().to_owned()),
        }
    };
    Ok(Json(list.into_iter().zip(checks).map(describe).collect()))
}

async fn read_body(body: Body) -> Result<Vec<u8>, ApiError> {
    let (mut parts, mut bytes) = (body.into_data_stream(), Vec::new());
    while let Some(part) = parts.try_next().await.map_err(|error| interrupted(&error))? {
        if bytes.len() + part.len() > MAX_BATCH_BYTES {
            return Err(too_large());
        }
        bytes.extend_from_slice(&part);
    }
    Ok(bytes)
}

/// Returns the list of files, and their contents.
fn parse(body: &[u8]) -> Result<(Vec<BatchFile>, &[u8]), ApiError> {
    let invalid = |cause: &str| ApiError::bad_request(request_invalid(cause));
    let mut halves = body.splitn(2, |byte| *byte == b'\n');
    let list: Vec<BatchFile> = serde_json::from_slice(halves.next().unwrap_or_default())
        .map_err(|error| invalid(&format!("the first line must be a JSON array of the files ({error})")))?;
    if list.len() > MAX_BATCH_FILES {
        return Err(too_large());
    }
    let contents = halves.next().unwrap_or_default();
    let listed_bytes = list.iter().fold(0, |sum: usize, file| sum.saturating_add(file.bytes));
    if listed_bytes != contents.len() {
        return Err(invalid(&format!(
            "the first line lists {listed_bytes} bytes, but {} follow it",
            contents.len()
        )));
    }
    Ok((list, contents))
}

fn locate(share: &OpenShare, path: &str) -> Result<FilePath, ApiError> {
    let target = share.locate_for_change(path, false)?;
    check_new(&target.path).map(|()| target.path)
}

fn check_stored(file: &BatchFile, result: Option<NewFileResult>) -> Result<(), ApiError> {
    let result = result.ok_or_else(|| ApiError::internal("the agent returned too few results"))?;
    match result.map_err(refusal)? {
        Some(existing) if !is_same(&existing, file.bytes as u64, file.modified) => {
            Err(refusal(name_taken(&existing.name)))
        }
        _ => Ok(()),
    }
}

fn too_large() -> ApiError {
    let message = text!(
        UploadBatchTooLarge,
        "a batch can have at most {files} files and {mebibytes} MiB; send fewer files at once",
        files = MAX_BATCH_FILES,
        mebibytes = MAX_BATCH_BYTES >> 20
    );
    ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, "RequestEntityTooLarge", message)
}
