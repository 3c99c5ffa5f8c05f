//! Creates folders, and moves, copies, deletes and restores files. Only a request that says so deletes for good.

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use hearth_api::files::{FileChange, FileDeletion, FileRequest, FileTransfer, IfExists, app_share};
use hearth_backends::BackendError;
use hearth_backends::files::{FilePath, FileRef, not_found};
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

use super::place::{Place, check_replaceable, with_name};
use super::share::{OpenShare, Writable};
use crate::endpoint::JsonBody;
use crate::files::refusal;
use crate::http::state::ServerAuthorizer;

type Changed = Result<Json<FileChange>, ApiError>;

fn changed(path: &str, skipped: u64) -> Changed {
    Ok(Json(FileChange { path: Some(path.to_owned()), skipped }))
}

fn check_named(path: &FilePath) -> Result<(), ApiError> {
    path.parent().map(drop).ok_or_else(|| {
        ApiError::bad_request(text!(FilePathEmpty, "the path is empty; specify a file or folder"))
    })
}

/// Other devices could not show a name with a control character.
pub(super) fn check_new(path: &FilePath) -> Result<(), ApiError> {
    if path.name().contains(char::is_control) {
        return Err(ApiError::bad_request(text!(
            FileNameHasControls,
            "a name must not contain line breaks or other control characters"
        )));
    }
    check_named(path)
}

pub(super) async fn create_folder(Writable(share): Writable, body: JsonBody<FileRequest>) -> Changed {
    let path = body.parse()?.path;
    let at = share.locate_for_change(&path, false)?;
    check_new(&at.path)?;
    Place::find(&share, &at, IfExists::Refuse, true).await?;
    share.record(format!("created {path}")).await?;
    share.backends.file_changes.create_directory(&at).await.map_err(refusal)?;
    changed(&path, 0)
}

pub(super) async fn delete(Writable(share): Writable, body: JsonBody<FileDeletion>) -> Changed {
    let FileDeletion { path, trash, permanently } = body.parse()?;
    let at = share.locate_for_removal(&path, trash)?;
    check_named(&at.path)?;
    if at.path != FilePath::trash() {
        share.get(&at).await?;
    }
    if permanently {
        share.record(format!("deleted {path}")).await?;
        share.backends.file_changes.remove(&at).await.map_err(refusal)?;
        return Ok(Json(FileChange::default()));
    }
    if trash || !share.has_trash {
        return Err(ApiError::bad_request(text!(
            FileDeletionUnconfirmed,
            "this deletion cannot be undone; confirm it with `permanently`"
        )));
    }
    let kept = share.backends.file_changes.recycle(&at).await.map_err(refusal)?;
    changed(kept.below(&FilePath::trash()).unwrap_or_default(), 0)
}

/// A folder is merged with one that has its place; of two files, both are kept.
pub(super) async fn restore(share: OpenShare, body: JsonBody<FileRequest>) -> Changed {
    share.check_writable()?;
    let path = body.parse()?.path;
    check_named(&super::share::parse(&path)?)?;
    let restored = share.backends.file_changes.restore(&share.locate(&path, true)?).await;
    share.link_items().follow_restore(share.name()).await;
    changed(restored.map_err(refusal)?.as_str(), 0)
}

pub(super) async fn copy(
    State(authorizer): State<ServerAuthorizer>,
    share: OpenShare,
    body: JsonBody<FileTransfer>,
) -> Changed {
    Box::pin(transfer(&authorizer, share, body.parse()?, false)).await
}

/// It goes on if the client leaves, so that no original stays beside its copy.
pub(super) async fn move_file(
    State(authorizer): State<ServerAuthorizer>,
    Writable(share): Writable,
    body: JsonBody<FileTransfer>,
) -> Changed {
    let request = body.parse()?;
    let moved = tokio::spawn(async move { Box::pin(transfer(&authorizer, share, request, true)).await });
    moved.await.map_err(ApiError::internal)?
}

fn parent_of(at: &FileRef) -> FileRef {
    at.at(at.path.parent().unwrap_or_default())
}

/// Opens the Share that receives a move or a copy. Returns `None` if the entry stays where `share` leads.
fn open_other_share(
    authorizer: &ServerAuthorizer,
    share: &OpenShare,
    name: Option<&str>,
) -> Result<Option<OpenShare>, ApiError> {
    let Some(name) = name else { return Ok(None) };
    if !share.is_app() {
        return OpenShare::open(authorizer, share.caller(), name).map(Some);
    }
    let app = share.object().key();
    (name == app_share(&app.namespace, &app.name)).then_some(None).ok_or_else(leaves_data_directory)
}

fn leaves_data_directory() -> ApiError {
    ApiError::bad_request(text!(
        AppFileMoveRefused,
        "an app's files can only be moved within their data directory; download the file and upload it instead"
    ))
}

async fn transfer(
    authorizer: &ServerAuthorizer,
    share: OpenShare,
    request: FileTransfer,
    moves: bool,
) -> Changed {
    let other = open_other_share(authorizer, &share, request.to_share.as_deref())?;
    let target = other.as_ref().unwrap_or(&share);
    target.check_writable()?;
    let (from, to) =
        (share.locate_for_removal(&request.path, false)?, target.locate_for_change(&request.to, false)?);
    if share.is_app() && from.top != to.top {
        return Err(leaves_data_directory());
    }
    check_named(&from.path).and(check_new(&to.path))?;
    let (source, changes) = (share.get(&from).await?, &share.backends.file_changes);
    // Two Shares may show the same file, and on a disk that ignores case so may two names.
    let id = share.identify(&from).await?.ok_or_else(|| refusal(not_found(&from.path)))?;
    let existing = target.identify(&to).await?;
    let is_itself = existing == Some(id);
    if is_itself
        && moves
        && from.path.name() == to.path.name()
        && share.identify(&parent_of(&from)).await? == target.identify(&parent_of(&to)).await?
    {
        return changed(&request.to, 0);
    }
    let if_exists = match request.if_exists {
        IfExists::Replace if is_itself => IfExists::Refuse,
        other => other,
    };
    let place = Place::find(target, &to, if_exists, source.is_directory).await?;
    if place.replaces() && !request.permanently {
        let is_rename = moves && existing.is_some_and(|existing| existing.device == id.device);
        check_replaceable(target, &to, (!is_rename).then_some(source.bytes)).await?;
    }
    share.record(format!("moved {} to {}", request.path, request.to)).await?;
    if place.replaces_atomically(target, request.permanently) {
        changes.replace(&from, &to.path, None).await.map_err(refusal)?;
        return changed(&request.to, 0);
    }
    let has_links = moves && !share.is_app();
    let moving =
        if has_links { Some(share.link_items().prepare_move(share.name(), &from.path).await) } else { None };
    let transferring =
        if moves { changes.move_to(&from, &place.first) } else { changes.copy(&from, &place.first) };
    let skipped = transferring.await.map_err(copy_refusal)?;
    let placed = to.at(place.settle(target, request.permanently).await?);
    if let Some(moving) = moving {
        target.link_items().follow_move(moving, (target.object(), &target.folder), &placed).await;
    }
    changed(&with_name(&request.to, placed.path.name()), skipped)
}

/// The place of a copy was free, so a conflict is a change meanwhile.
fn copy_refusal(error: BackendError) -> ApiError {
    match error {
        BackendError::Conflict(message) => {
            ApiError::new(StatusCode::CONFLICT, "Conflict", Text::detail(message))
        }
        other => refusal(other),
    }
}
