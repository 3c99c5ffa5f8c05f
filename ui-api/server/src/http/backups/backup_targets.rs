//! What a BackupTarget holds, and its key. Only admins have the right to these paths.

use axum::Json;
use axum::extract::{Path, Query};
use axum::http::StatusCode;
use hearth_api::List;
use hearth_api::backups::{
    BackupDisk, BackupKey, KeyRequest, RestoreChoice, RestoreChoiceQuery, SavedBackup, SavedDirectory,
    SavedDirectoryQuery,
};
use hearth_api::safety::{PlaceQuery, PlaceSafety, Safety};
use hearth_backends::BackendError;
use hearth_controllers::operations::backups::choice::find_only_item;
use hearth_kinds::RestoreSpec;
use hearth_kinds::backup::Item;
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

use crate::auth::sign_in::{Uncached, invalid, uncached};
use crate::backups::{self, OpenTarget, api_error, not_found, wrong_key_groups};
use crate::endpoint::JsonBody;
use crate::http::state::{Authorized, ServerAccess};
use crate::safety::{Place, Situation};

pub(super) fn open(access: &ServerAccess, name: &str) -> Result<OpenTarget, ApiError> {
    let machine = access.state().machine.as_ref().ok_or_else(ApiError::path_not_found)?;
    OpenTarget::find(access.store(), machine.backends.repositories.clone(), name)
}

pub(super) async fn list_disks(Authorized(access): Authorized) -> Result<Json<List<BackupDisk>>, ApiError> {
    let machine = access.state().machine.as_ref().ok_or_else(ApiError::path_not_found)?;
    let mut disks = backups::list_disks(&*machine.backends.repositories).await?;
    let situation = read_situation(&access).await?;
    for disk in &mut disks.items {
        disk.holds = situation.assess_place(&Place::Disk(disk.uuid.clone())).holds;
    }
    Ok(Json(disks))
}

async fn read_situation(access: &ServerAccess) -> Result<Situation, ApiError> {
    let machine = access.state().machine.as_ref().ok_or_else(ApiError::path_not_found)?;
    Situation::read(access.store(), machine).await.map_err(api_error)
}

pub(super) async fn assess(Authorized(access): Authorized) -> Result<Json<Safety>, ApiError> {
    Ok(Json(read_situation(&access).await?.assess()))
}

pub(super) async fn assess_place(
    Authorized(access): Authorized,
    Query(query): Query<PlaceQuery>,
) -> Result<Json<PlaceSafety>, ApiError> {
    let place = match (query.disk, query.folder) {
        (Some(uuid), None) => Place::Disk(uuid),
        (None, Some(path)) if path.starts_with('/') => Place::Folder(path),
        _ => {
            return Err(ApiError::bad_request(text!(
                PlaceQueryInvalid,
                "add either disk=UUID or folder=PATH, with an absolute path"
            )));
        }
    };
    Ok(Json(read_situation(&access).await?.assess_place(&place)))
}

pub(super) async fn list_backups(
    Authorized(access): Authorized,
    Path(name): Path<String>,
) -> Result<Json<List<SavedBackup>>, ApiError> {
    Ok(Json(List { items: open(&access, &name)?.list_backups().await.map_err(api_error)? }))
}

pub(super) async fn show_choice(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    Query(RestoreChoiceQuery { item, backup, installation, test }): Query<RestoreChoiceQuery>,
) -> Result<Json<RestoreChoice>, ApiError> {
    let target = open(&access, &name)?;
    let item = item.parse::<Item>().map_err(|cause| ApiError::bad_request(Text::detail(cause)))?.to_string();
    let spec = RestoreSpec { item, backup, installation, test, ..RestoreSpec::default() };
    let saved = target.list_items(find_only_item(&spec).as_deref()).await.map_err(api_error)?;
    let choice = crate::restore_choice::choose(access.store(), &spec, &saved);
    choice.map(Json).map_err(not_found)
}

pub(super) async fn list_files(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    Query(SavedDirectoryQuery { snapshot, path }): Query<SavedDirectoryQuery>,
) -> Result<Json<SavedDirectory>, ApiError> {
    open(&access, &name)?.browse(&snapshot, &path).await.map(Json).map_err(api_error)
}

pub(super) async fn enter_key(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    body: JsonBody<BackupKey>,
) -> Result<StatusCode, ApiError> {
    let opens = open(&access, &name)?.enter_key(&body.parse()?.key).await.map_err(api_error)?;
    opens.then_some(StatusCode::NO_CONTENT).ok_or_else(|| {
        invalid("key", text!(WrongBackupKey, "this is not the recovery key for these backups"))
    })
}

pub(super) async fn confirm_key(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    body: JsonBody<BackupKey>,
) -> Result<StatusCode, ApiError> {
    let is_proved = open(&access, &name)?.confirm_key(&body.parse()?.key).await.map_err(api_error)?;
    is_proved.then_some(StatusCode::NO_CONTENT).ok_or_else(|| invalid("key", wrong_key_groups()))
}

pub(super) async fn show_key(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    body: JsonBody<KeyRequest>,
) -> Result<Uncached<BackupKey>, ApiError> {
    let password = body.parse().ok().and_then(|request| request.password);
    let key = open(&access, &name)?.show_key(password.as_deref()).await.map_err(|error| match error {
        BackendError::Rejected(message) => invalid("password", Text::detail(message)),
        other => api_error(other),
    })?;
    tracing::warn!(actor = access.caller().audit_name(), name, "showed the key of a backup target");
    Ok(uncached(BackupKey { key }))
}
