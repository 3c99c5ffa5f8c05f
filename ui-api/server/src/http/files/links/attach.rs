//! Shows owners which links have lost their items, and attaches such a link to another item.

use std::time::Duration;

use axum::Extension;
use axum::extract::Path;
use axum::http::StatusCode;
use futures::StreamExt as _;
use hearth_api::links::LinkAttachRequest;
use hearth_backends::files::ItemSearch;
use hearth_engine::Query;
use hearth_kinds::ShareLink;
use hearth_meta::{SignedDuration, labels, text};
use hearth_wire::{AccessRequest, ApiError, Caller};

use super::ShareLinks;
use super::manage::{check_enabled, check_may_link, find_link, find_user, write_options};
use crate::auth::sign_in::{forbidden, invalid};
use crate::endpoint::JsonBody;
use crate::files::links::items::Target;
use crate::files::links::{binding, has_expired, update_all};
use crate::http::files::share::OpenShare;

/// A list isn't held up for longer by a slow disk. The check then continues in the background.
const CHECK_WAIT: Duration = Duration::from_secs(10);
const CONCURRENT_CHECKS: usize = 4;

pub(super) async fn check_all(
    Extension(links): Extension<ShareLinks>,
    Extension(caller): Extension<Caller>,
) -> StatusCode {
    let mut listed = links.store.list(&Query::of::<ShareLink>()).items;
    listed.retain(|link| {
        let right =
            AccessRequest::resource("list", (labels::GROUP, "sharelinks", ""), &link.key().namespace, "");
        caller.is_allowed(&right) && !has_expired(&links.store, link, SignedDuration::ZERO)
    });
    let store = links.store.clone();
    let checks = futures::stream::iter(listed).for_each_concurrent(CONCURRENT_CHECKS, move |link| {
        let links = links.clone();
        // A link whose disk is unavailable keeps its last status.
        async move {
            let _ = links.refresh(&link, ItemSearch::Directory).await;
        }
    });
    let _ = tokio::time::timeout(CHECK_WAIT, tokio::spawn(checks)).await;
    update_all(&store).await;
    StatusCode::NO_CONTENT
}

/// It checks everything that creating a link does.
pub(super) async fn attach(
    Extension(links): Extension<ShareLinks>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name)): Path<(String, String)>,
    body: JsonBody<LinkAttachRequest>,
) -> Result<StatusCode, ApiError> {
    let store = &links.store;
    let link = find_link(store, &caller, &namespace, &name)?;
    let user = find_user(store, &caller, Some(&namespace)).map_err(|_| {
        forbidden(text!(
            LinkAttachOnlyForOwner,
            "only {namespace}, or root on the server, can attach this link to another item"
        ))
    })?;
    check_enabled(&link)?;
    let (request, spec) = (body.parse()?, &link.read::<ShareLink>().map_err(ApiError::internal)?.spec);
    let share = OpenShare::open(&links.authorizer, &caller, request.share.as_ref().unwrap_or(&spec.share))?;
    check_may_link(&user, &share, spec.access)?;
    let at = share.locate(request.path.as_ref().unwrap_or(&spec.path), false)?;
    let (identity, file) = (share.mark(&at).await?, share.get(&at).await?);
    if file.is_directory != spec.is_folder {
        let message = if spec.is_folder {
            text!(LinkNeedsFolder, "this link is for a folder; choose a folder, or create a new link")
        } else {
            text!(LinkNeedsFile, "this link is for a file; choose a file, or create a new link")
        };
        return Err(invalid("path", message));
    }
    let target = Target {
        share: share.name().to_owned(),
        binding: binding(&user, share.object(), &share.folder),
        path: at.path.as_str().to_owned(),
        identity: Some(identity),
    };
    let kind = store.kind(&link.key().kind).ok_or_else(ApiError::path_not_found)?;
    let saved = share.link_items().save(&link, (target, None), &write_options(&caller)).await;
    saved.map(|()| StatusCode::NO_CONTENT).map_err(|error| ApiError::from_write_error(error, kind, &name))
}
