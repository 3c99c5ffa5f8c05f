//! Earlier versions of the files that a user may change today, from the backups of the Share's Folder.
//!
//! `history` decides which backups those are, `restore` gets files back, and `turns` limits the work.

use std::collections::BTreeSet;

use axum::extract::Query;
use axum::{Extension, Json, Router};
use hearth_api::endpoints::files as api;
use hearth_api::versions::{EarlierEntry, EarlierFolder, FileVersion, FileVersions, VersionQuery};
use hearth_backends::files::FileRef;
use hearth_backends::repositories::{MAX_ENTRIES, SavedFile};
use hearth_backends::saved_item::SavedItem;
use hearth_meta::{Timestamp, text};
use hearth_wire::ApiError;

use super::share::OpenShare;
use crate::endpoint::Routes;
use crate::files::{list_all, refusal};
use crate::http::state::ServerAuthorizer;

mod history;
mod restore;
mod turns;

use history::{History, unreachable};
use turns::Turns;

pub(super) fn routes() -> Router<ServerAuthorizer> {
    Router::new()
        .endpoint::<api::ListFileVersions, _>(list)
        .endpoint::<api::ListEarlierFiles, _>(list_entries)
        .endpoint::<api::RestoreFileVersion, _>(restore::create)
        .endpoint::<api::ShowVersionRestore, _>(restore::show)
        .layer(Extension(Turns::default()))
}

async fn list(
    share: OpenShare,
    Extension(turns): Extension<Turns>,
    Query(query): Query<VersionQuery>,
) -> Result<Json<FileVersions>, ApiError> {
    let at = share.locate(&query.path, false)?;
    let older_than = query.older_than.map(|text| text.parse::<Timestamp>()).transpose();
    let older_than = older_than.map_err(|_| {
        ApiError::bad_request(text!(
            OlderThanInvalid,
            "`olderThan` must be the value from an earlier response"
        ))
    })?;
    turns.run(share, move |share| async move { search(&share, &at, older_than).await }).await.map(Json)
}

async fn search(
    share: &OpenShare,
    at: &FileRef,
    older_than: Option<Timestamp>,
) -> Result<FileVersions, ApiError> {
    let (mut found, mut searched_until, mut answers) = (Vec::new(), None, Vec::new());
    for target in history::list_targets(share) {
        let answer = async {
            let mut history = History::load(share, target).await?;
            let mut times = history::list_sort_times(&history.snapshots, share.store().clock().now());
            times.retain(|time| older_than.is_none_or(|limit| *time < limit));
            history.snapshots.drain(..history.snapshots.len() - times.len());
            let files = history.find(&history.snapshots, at).await?;
            if files.len() < history.snapshots.len() {
                searched_until = searched_until.max(times[..files.len()].last().copied());
            }
            let versions =
                history.snapshots.into_iter().zip(files).map(|(it, file)| Some(describe((it, file?))));
            found
                .extend(times.into_iter().zip(versions).filter_map(|(time, version)| Some((time, version?))));
            Ok::<(), ApiError>(())
        };
        answers.push(answer.await.is_ok());
    }
    let is_partial = answers.contains(&false);
    if is_partial && !answers.contains(&true) {
        return Err(unreachable());
    }
    // What other targets have from before then is part of the next answer.
    found.retain(|(time, _)| searched_until.is_none_or(|limit| *time >= limit));
    found.sort_by_key(|(time, _)| std::cmp::Reverse(*time));
    let items = found.into_iter().map(|(_, version)| version).collect();
    Ok(FileVersions { items, older_than: searched_until.map(|time| time.to_string()), is_partial })
}

fn describe((saved, file): (SavedItem, SavedFile)) -> FileVersion {
    FileVersion {
        version: saved.snapshot,
        backed_up_at: saved.time.0.to_string(),
        is_folder: file.is_directory,
        bytes: file.bytes,
        modified_at: (!file.is_directory).then(|| file.modified_at.0.to_string()),
    }
}

async fn list_entries(
    share: OpenShare,
    Extension(turns): Extension<Turns>,
    Query(query): Query<VersionQuery>,
) -> Result<Json<EarlierFolder>, ApiError> {
    let at = share.locate(&query.path, false)?;
    turns.run(share, |share| async move { browse(&share, &at, &query.version).await }).await.map(Json)
}

async fn browse(share: &OpenShare, at: &FileRef, version: &str) -> Result<EarlierFolder, ApiError> {
    let (history, saved) = History::locate(share, version).await?;
    let mut files = history.browse(&saved, at).await?;
    let is_truncated = files.len() > MAX_ENTRIES;
    files.retain(history::is_shown);
    files.sort_by_key(|file| !file.is_directory);
    let present = list_names(share, at).await?;
    let entry = |file: SavedFile| {
        Some(EarlierEntry {
            path: at.path.join(&file.name).ok()?.as_str().to_owned(),
            is_folder: file.is_directory,
            bytes: file.bytes,
            modified_at: file.modified_at.0.to_string(),
            is_deleted: !present.contains(&file.name),
        })
    };
    Ok(EarlierFolder { items: files.into_iter().filter_map(entry).collect(), is_truncated })
}

/// The names in a folder today.
async fn list_names(share: &OpenShare, at: &FileRef) -> Result<BTreeSet<String>, ApiError> {
    let listing = list_all(share.backends.files.as_ref(), at, usize::MAX).await.map_err(refusal)?;
    Ok(listing.unwrap_or_default().entries.into_iter().map(|entry| entry.name).collect())
}
