//! The status of the manifests folder and of Git commits, and decisions about the removals and adoptions of all sources.

use std::sync::Arc;

use axum::extract::{Path, Query};
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::manifests::{
    AdoptionRequest, ManifestsReport, RemovalRequest, Rollout, RolloutQuery, SourceAdoption,
};
use hearth_kinds::GitSource;
use hearth_meta::text;
use hearth_wire::{ApiError, Caller};

use super::overview::read_for;
use crate::diagnose::rollout;
use crate::http::state::{Authorized, ServerAccess};
use crate::manifests::{AdoptionError, Inbox, RemovalDecision};

pub(super) async fn status(Authorized(access): Authorized) -> Json<ManifestsReport> {
    response(&access)
}

fn response(access: &ServerAccess) -> Json<ManifestsReport> {
    Json(ManifestsReport { manifests: access.state().manifests.as_ref().map(|folder| folder.status()) })
}

pub(super) async fn decide(
    Authorized(access): Authorized,
    Json(RemovalRequest { id, remove }): Json<RemovalRequest>,
) -> Result<Json<ManifestsReport>, ApiError> {
    let (state, store) = (access.state(), access.store());
    if state.manifests.is_none() && store.all_of::<GitSource>().is_empty() {
        return Err(ApiError::path_not_found());
    }
    let decision = RemovalDecision { id, remove, actor: access.caller().audit_name() };
    let is_of_folder = state.manifests.as_ref().is_some_and(|folder| folder.decide(decision.clone()));
    if !is_of_folder && !state.git_sources.decide(store, decision) {
        let message = text!(
            ManifestRemovalOutdated,
            "the list of objects to remove has changed; review it with `hearth configuration status`"
        );
        return Err(ApiError::new(StatusCode::CONFLICT, "Conflict", message));
    }
    Ok(response(&access))
}

pub(super) async fn adopt(
    Authorized(access): Authorized,
    Json(request): Json<AdoptionRequest>,
) -> Result<Json<SourceAdoption>, ApiError> {
    let inbox = find_inbox(&access, request.git_source.as_deref())?;
    let write = access.write_options(false);
    let adopted = match inbox {
        Some(inbox) => inbox.adopt(access.store(), &request, &write).await,
        None => Err(AdoptionError::NotRead),
    };
    adopted.map(Json).map_err(|error| {
        let message = match error {
            AdoptionError::NotRead => text!(
                AdoptionWithoutFiles,
                "the source is suspended or has not been read yet; check its status and try again"
            ),
            AdoptionError::CommitChanged => {
                text!(AdoptionOutdated, "the branch has a newer commit; review the objects again")
            }
            AdoptionError::Invalid(problem) => text!(
                AdoptionOfInvalidFiles,
                "nothing was adopted, because a file has a problem: {problem}",
                problem = problem.to_text()
            ),
            AdoptionError::Write(error) => return ApiError::internal(error),
        };
        ApiError::new(StatusCode::CONFLICT, "Conflict", message)
    })
}

/// Returns `None` for a GitSource that does not run yet.
fn find_inbox(access: &ServerAccess, git_source: Option<&str>) -> Result<Option<Arc<Inbox>>, ApiError> {
    let not_found = |message| ApiError::new(StatusCode::NOT_FOUND, "NotFound", message);
    let state = access.state();
    let Some(name) = git_source else {
        let folder = state.manifests.as_ref();
        let folder = folder
            .ok_or_else(|| not_found(text!(NoManifestsFolder, "this server has no manifests folder")))?;
        return Ok(Some(folder.inbox.clone()));
    };
    let source = find_source(access, name)?;
    Ok(state.git_sources.inbox(&source))
}

fn find_source(access: &ServerAccess, name: &str) -> Result<Arc<GitSource>, ApiError> {
    access.store().find::<GitSource>("", name).ok_or_else(|| {
        ApiError::new(
            StatusCode::NOT_FOUND,
            "NotFound",
            text!(NoSuchGitSource, "there is no Git source {name}"),
        )
    })
}

pub(super) async fn show_rollout(
    Authorized(access): Authorized,
    Extension(caller): Extension<Caller>,
    Path(name): Path<String>,
    Query(RolloutQuery { commit }): Query<RolloutQuery>,
) -> Result<Json<Rollout>, ApiError> {
    // The source is read first, so that the objects are at least as new as the commit that it reports.
    let source = find_source(&access, &name)?;
    let objects = access.store().all();
    let issues = read_for(access.store(), access.state(), &caller).issues;
    let commit = commit.as_deref().filter(|commit| !commit.is_empty());
    Ok(Json(rollout::assess(&source, commit, &objects, issues)))
}
