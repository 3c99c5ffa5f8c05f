//! Creates folders, and moves, copies, deletes and restores files. Only a request that says so deletes for good.

use axum::Json;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use hearth_api::files::{FileChange, FileDeletion, FileRequest, FileTransfer, IfExists};
use hearth_backends::BackendError;
use hearth_backends::files::{FilePath, FileRef, name_taken};
use hearth_wire::ApiError;
use serde::de::DeserializeOwned;

use super::archive::list_all;
use super::place::{Place, move_to_trash, original_name};
use super::refusal;
use super::share::OpenShare;
use crate::http::state::ServerAuthorizer;

type Changed = Result<Json<FileChange>, ApiError>;

fn changed(path: &str, skipped: u64) -> Changed {
    Ok(Json(FileChange { path: Some(path.to_owned()), skipped }))
}

pub(super) fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    Json::from_bytes(body).map(|json| json.0).map_err(|error| ApiError::bad_request(error.body_text()))
}

fn check_named(path: &FilePath) -> Result<(), ApiError> {
    path.parent().map(drop).ok_or_else(|| ApiError::bad_request("name something in the folder"))
}

/// Other devices could not show a name with a control character.
pub(super) fn check_new(path: &FilePath) -> Result<(), ApiError> {
    if path.name().contains(char::is_control) {
        return Err(ApiError::bad_request("a name must not contain line breaks or other control characters"));
    }
    check_named(path)
}

/// `POST /hearth/v1/files/SHARE/create-folder`
pub(super) async fn create_folder(share: OpenShare, body: Bytes) -> Changed {
    share.check_writable()?;
    let at = share.locate(&parse::<FileRequest>(&body)?.path, false)?;
    check_new(&at.path)?;
    Place::find(&share, &at, IfExists::Refuse, true).await?;
    share.backends.file_changes.create_directory(&at).await.map_err(refusal)?;
    changed(at.path.as_str(), 0)
}

/// `POST /hearth/v1/files/SHARE/delete`
pub(super) async fn delete(share: OpenShare, body: Bytes) -> Changed {
    share.check_writable()?;
    let FileDeletion { path, trash, permanently } = parse(&body)?;
    let at = share.locate(&path, trash)?;
    check_named(&at.path)?;
    if at.path != FilePath::trash() {
        share.get(&at).await?;
    }
    if permanently {
        share.backends.file_changes.remove(&at).await.map_err(refusal)?;
        return Ok(Json(FileChange::default()));
    }
    if trash || !share.has_trash {
        return Err(ApiError::bad_request("this deletion would be final; confirm it with `permanently`"));
    }
    changed(move_to_trash(&share, &at).await?.below(&FilePath::trash()).unwrap_or_default(), 0)
}

/// `POST /hearth/v1/files/SHARE/restore`. A folder is merged with one that has its place; of two files, both are kept.
pub(super) async fn restore(share: OpenShare, body: Bytes) -> Changed {
    share.check_writable()?;
    let path = parse::<FileRequest>(&body)?.path;
    check_named(&super::share::parse(&path)?)?;
    let (changes, mut waiting, mut result) = (&share.backends.file_changes, vec![path], None);
    let mut merged = Vec::new();
    while let Some(path) = waiting.pop() {
        let from = share.locate(&path, true)?;
        let mut to = share.locate(&Vec::from_iter(path.split('/').map(original_name)).join("/"), false)?;
        let is_directory = share.get(&from).await?.is_directory;
        if is_directory && share.find(&to).await?.is_none_or(|it| it.is_directory) {
            // Directories in the bin may belong to root, so new ones take their places.
            changes.create_directory(&to).await.map_err(refusal)?;
            waiting
                .extend(list_all(&share, &from).await?.into_iter().map(|it| format!("{path}/{}", it.name)));
            merged.push(from);
        } else {
            changes.create_directory(&to.at(to.path.parent().unwrap_or_default())).await.map_err(refusal)?;
            to = Place::find(&share, &to, IfExists::KeepBoth, is_directory).await?.first;
            changes.rename(&from, &to.path).await.map_err(refusal)?;
        }
        result.get_or_insert(to.path);
    }
    let skipped = remove_emptied(&share, merged).await.map_err(refusal)?;
    changed(result.unwrap_or_default().as_str(), skipped)
}

/// Directories come before those in them. Returns how many links and special files stay in the trash.
async fn remove_emptied(share: &OpenShare, directories: Vec<FileRef>) -> Result<u64, BackendError> {
    let mut skipped = 0;
    for directory in directories.iter().rev() {
        let rest = share.backends.files.list(directory, Default::default()).await?.unwrap_or_default();
        skipped += rest.skipped as u64;
        share.backends.file_changes.remove_if_empty(directory).await?;
    }
    Ok(skipped)
}

/// `POST /hearth/v1/files/SHARE/copy`
pub(super) async fn copy(
    State(authorizer): State<ServerAuthorizer>,
    share: OpenShare,
    body: Bytes,
) -> Changed {
    Box::pin(transfer(&authorizer, share, parse(&body)?, false)).await
}

/// `POST /hearth/v1/files/SHARE/move`. It goes on if the client leaves, so that no original stays beside its copy.
pub(super) async fn move_file(
    State(authorizer): State<ServerAuthorizer>,
    share: OpenShare,
    body: Bytes,
) -> Changed {
    share.check_writable()?;
    let request = parse(&body)?;
    let moved = tokio::spawn(async move { Box::pin(transfer(&authorizer, share, request, true)).await });
    moved.await.map_err(|error| ApiError::internal(error.to_string()))?
}

/// The path from the top of the Folder. Two Shares may show the same file.
fn path_in_folder(at: &FileRef) -> Result<FilePath, ApiError> {
    let (_, subfolder) = at.shared().map_err(refusal)?;
    FilePath::default().join(subfolder).and_then(|top| top.join(at.path.as_str())).map_err(refusal)
}

async fn transfer(
    authorizer: &ServerAuthorizer,
    share: OpenShare,
    request: FileTransfer,
    moves: bool,
) -> Changed {
    let target =
        OpenShare::open(authorizer, share.caller(), request.to_share.as_deref().unwrap_or(share.name()))?;
    target.check_writable()?;
    let (from, to) = (share.locate(&request.path, false)?, target.locate(&request.to, false)?);
    check_named(&from.path).and(check_new(&to.path))?;
    let (source, changes) = (share.get(&from).await?, &share.backends.file_changes);
    let is_one_folder = share.folder.uid() == target.folder.uid();
    match path_in_folder(&to)?.below(&path_in_folder(&from)?).filter(|_| is_one_folder) {
        Some("") if moves => return changed(to.path.as_str(), 0),
        Some("") if request.if_exists == IfExists::Replace => return Err(refusal(name_taken(&source.name))),
        Some("") | None => {}
        Some(_) => return Err(ApiError::bad_request("a folder cannot go into itself; choose another place")),
    }
    let existing = target.find(&to).await?;
    // On a disk that ignores case, another spelling finds the file itself.
    let is_itself = existing.as_ref().is_some_and(|it| it.version == source.version && is_one_folder)
        && from.path.as_str().to_lowercase() == to.path.as_str().to_lowercase();
    let if_exists = if is_itself && request.if_exists == IfExists::Replace {
        IfExists::Refuse
    } else {
        request.if_exists
    };
    let place = Place::find(&target, &to, if_exists, source.is_directory).await?;
    if moves && share.name() == target.name() {
        changes.rename(&from, &place.first.path).await.map_err(refusal)?;
        return changed(place.settle(&target).await?.as_str(), 0);
    }
    let skipped = changes.copy(&from, &place.first).await.map_err(copy_refusal)?;
    let path = place.settle(&target).await?;
    // Files may have been added to a folder during its copy, so without a trash its original stays.
    if moves && share.has_trash {
        move_to_trash(&share, &from).await?;
    } else if moves && !source.is_directory && share.get(&from).await?.version == source.version {
        changes.remove(&from).await.map_err(refusal)?;
    } else if moves {
        let message =
            "it was copied, but the original stays because its folder has no trash; delete it yourself";
        return Err(ApiError::bad_request(message));
    }
    changed(path.as_str(), skipped)
}

/// The place of a copy was free, so a conflict is a change meanwhile.
fn copy_refusal(error: BackendError) -> ApiError {
    match error {
        BackendError::Conflict(message) => ApiError::new(StatusCode::CONFLICT, "Conflict", message),
        other => refusal(other),
    }
}
