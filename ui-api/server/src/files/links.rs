//! Whether a link works at this moment, and the removal of those that have ended.
//!
//! Every request and every block of a transfer asks [`check`], so nothing waits for the removal. A link ends when its user
//! or its Share is deleted. A change that can be undone, such as disabling the user, only suspends it.

use std::time::Duration;

use axum::http::StatusCode;
use hearth_controllers::network::home::is_hosted;
use hearth_engine::{Key, Object, Query, Store, WriteOptions};
use hearth_kinds::share_link::{ItemProblem, LinkAccess, LinkState};
use hearth_kinds::{Folder, HOUSEHOLD, Share, ShareLink, ShareLinkStatus, User};
use hearth_meta::{Reason, SignedDuration, text};
use hearth_wire::ApiError;
use serde_json::json;
use tokio_util::sync::CancellationToken;

use super::{find_folder, find_share};
use crate::auth::active_user::ActiveUser;
use crate::auth::sessions::remove_object;
use crate::credentials::hash_token;

pub(crate) mod items;

/// For so long, visitors read that a link has expired, and its user still finds it in their list.
const KEPT_AFTER_EXPIRY: SignedDuration = SignedDuration::from_hours(30 * 24);
const CHECK_INTERVAL: Duration = Duration::from_hours(1);

/// Why a link does not work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    /// The link, its user or its Share was deleted.
    Revoked,
    /// Its user is disabled or lacks the permission, or its Share leads elsewhere. Visitors do not learn which.
    Suspended,
    Expired,
    /// It was restored from a backup, and has not been re-enabled.
    Disabled,
    /// The store cannot be trusted or read, which ends no link.
    Unavailable,
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        let (status, reason, message) = match refusal {
            Refusal::Revoked => (
                StatusCode::GONE,
                "LinkRevoked",
                text!(ShareLinkRevoked, "this link was revoked; ask for a new one"),
            ),
            Refusal::Suspended => (
                StatusCode::GONE,
                "LinkSuspended",
                text!(ShareLinkSuspended, "this link is suspended; contact the sender"),
            ),
            Refusal::Expired => (
                StatusCode::GONE,
                "LinkExpired",
                text!(ShareLinkExpired, "this link has expired; ask for a new one"),
            ),
            Refusal::Disabled => (
                StatusCode::FORBIDDEN,
                "LinkDisabled",
                text!(
                    ShareLinkDisabled,
                    "this link is disabled because the server was restored from a backup; ask the sender to re-enable it"
                ),
            ),
            Refusal::Unavailable => (
                StatusCode::SERVICE_UNAVAILABLE,
                "ServiceUnavailable",
                text!(ShareLinkUnavailable, "this link is temporarily unavailable; try again later"),
            ),
        };
        Self::new(status, reason, message)
    }
}

/// Identifies a user and the directory that a Share leads to. Each has another UID once it is created again.
pub(crate) fn binding(user: &Object, share: &Object, folder: &Object) -> String {
    let reference = share.spec_of::<Share>().map_or("", |spec| spec.folder.as_str());
    let path = folder.spec_of::<Folder>().and_then(|spec| spec.path.as_deref()).unwrap_or_default();
    hash_token(&[user.uid(), share.uid(), folder.uid(), reference, path].join("\0"))
}

/// Whether a user may have such a link in this Share. Admins need no entry in `spec.link` for a Share of the household,
/// since they decide about that list.
pub(crate) fn may_link(user: &ActiveUser, share: &Object, access: LinkAccess) -> bool {
    let Some(spec) = share.spec_of::<Share>().filter(|_| !share.is_terminating()) else { return false };
    let [reads, writes, links] =
        [&spec.read, &spec.write, &spec.link].map(|list| list.iter().any(|name| name == user.name()));
    let namespace = share.key().namespace;
    let is_allowed = links || namespace == user.name() || namespace == HOUSEHOLD && user.is_admin();
    let has_right = writes || reads && access == LinkAccess::Download;
    is_allowed && has_right
}

fn find_user(store: &Store, link: &Object) -> Result<ActiveUser, Refusal> {
    let spec = link.spec_of::<ShareLink>().ok_or(Refusal::Unavailable)?;
    // Its binding comes from the backed-up server. Its permissions are checked when it is re-enabled.
    if spec.disabled {
        return Err(if has_expired(store, link, SignedDuration::ZERO) {
            Refusal::Expired
        } else {
            Refusal::Disabled
        });
    }
    let user = store.get(&Key::of::<User>("", link.key().namespace));
    let user = user.filter(|it| !it.is_terminating()).ok_or(Refusal::Revoked)?;
    let share = find_share(store, &spec.share).filter(|it| !it.is_terminating()).ok_or(Refusal::Revoked)?;
    let user = ActiveUser::new(user).ok_or(Refusal::Suspended)?;
    let declared = share.read::<Share>().map_err(|_| Refusal::Unavailable)?;
    let folder = find_folder(store, declared).filter(|it| !it.is_terminating()).ok_or(Refusal::Suspended)?;
    folder.read::<Folder>().map_err(|_| Refusal::Unavailable)?;
    let is_same = binding(&user, &share, &folder) == spec.binding;
    let works = is_same && may_link(&user, &share, spec.access) && !is_hosted(store);
    works.then_some(user).ok_or(Refusal::Suspended)
}

/// Whether the link has been expired for at least `since`.
pub(crate) fn has_expired(store: &Store, link: &Object, since: SignedDuration) -> bool {
    let end = link.spec_of::<ShareLink>().and_then(|spec| spec.expires_at.as_ref());
    end.is_some_and(|end| store.has_expired(&link.metadata, end.0) && store.age_of(end.0) >= since)
}

/// Returns the user of a link that works now. `link` may have been read long ago.
pub(crate) fn check(store: &Store, link: &Object) -> Result<ActiveUser, Refusal> {
    // An older copy of the store may have links that were revoked later.
    if store.observe_only().is_some() {
        return Err(Refusal::Unavailable);
    }
    let link = store.by_uid(link.uid()).filter(|it| !it.is_terminating()).ok_or(Refusal::Revoked)?;
    let user = find_user(store, &link)?;
    if has_expired(store, &link, SignedDuration::ZERO) { Err(Refusal::Expired) } else { Ok(user) }
}

/// Returns what a visitor of the link finds. `refusal` is that of [`find_user`].
fn find_state(store: &Store, link: &Object, refusal: Option<Refusal>) -> LinkState {
    let (spec, status) = (link.spec_of::<ShareLink>(), link.status_of::<ShareLink>());
    let share = spec.and_then(|spec| find_share(store, &spec.share));
    let folder = share.as_ref().and_then(|share| find_folder(store, share.read::<Share>().ok()?));
    let is_folder_away = folder.is_none_or(|folder| {
        matches!(
            folder.common().reason,
            Some(Reason::FolderMissing | Reason::UnsafePath | Reason::ApprovalRequired)
        )
    });
    let limit = spec.and_then(|spec| spec.max_bytes);
    match (refusal, status.and_then(|status| status.item_problem)) {
        (Some(Refusal::Suspended), _) => LinkState::Suspended,
        (Some(Refusal::Disabled), _) => LinkState::Disabled,
        _ if has_expired(store, link, SignedDuration::ZERO) => LinkState::Expired,
        _ if refusal.is_some() || is_folder_away => LinkState::Unavailable,
        (_, Some(ItemProblem::Missing)) => LinkState::Missing,
        (_, Some(ItemProblem::Replaced)) => LinkState::Replaced,
        _ if limit.zip(status).is_some_and(|(limit, status)| status.received_bytes >= limit) => {
            LinkState::Full
        }
        _ => LinkState::Active,
    }
}

/// Returns the time until the next link expires, but at most [`CHECK_INTERVAL`].
fn find_next_check(store: &Store) -> Duration {
    let (links, now) = (store.all_of::<ShareLink>(), store.clock().now());
    let ends = links.iter().filter_map(|link| link.spec.expires_at.as_ref()).filter(|end| end.0 >= now);
    ends.map(|end| end.0.duration_since(now).unsigned_abs() + Duration::from_secs(1))
        .fold(CHECK_INTERVAL, Duration::min)
}

/// Brings the stored links up to date. A store that may be an older copy is left alone.
pub(crate) async fn update_all(store: &Store) {
    for link in store.list(&Query::of::<ShareLink>()).items {
        if store.observe_only().is_none()
            && let Err(error) = update(store, &link).await
        {
            tracing::warn!(?error, name = link.name(), "cannot update a share link");
        }
    }
}

/// Deletes a link that has ended or has expired long ago, and otherwise records whether it works.
async fn update(store: &Store, link: &Object) -> Result<(), ApiError> {
    let (options, refusal) = (WriteOptions::controller("links"), find_user(store, link).err());
    if refusal == Some(Refusal::Revoked) || has_expired(store, link, KEPT_AFTER_EXPIRY) {
        return remove_object(store, link, &options).await;
    }
    let (suspended, state) = (refusal == Some(Refusal::Suspended), Some(find_state(store, link, refusal)));
    if state != link.status_of::<ShareLink>().and_then(|status| status.state) {
        let change = move |old: &Object| {
            let status = old.status_of::<ShareLink>().cloned().unwrap_or_default();
            Ok(json!(ShareLinkStatus { state, suspended, ..status }))
        };
        store.change_status(&link.key(), &options, change).await.map_err(ApiError::internal)?;
    }
    Ok(())
}

/// Keeps the stored links in step with their users and Shares, until the server stops.
pub(super) async fn maintain(store: Store, closing: CancellationToken) {
    while !store.is_closed() {
        let Ok(mut users) = store.watch(Query::of::<User>(), None) else { return };
        let Ok(mut shares) = store.watch(Query::of::<Share>(), None) else { return };
        let Ok(mut folders) = store.watch(Query::of::<Folder>(), None) else { return };
        let Ok(mut links) = store.watch(Query::of::<ShareLink>(), None) else { return };
        loop {
            update_all(&store).await;
            tokio::select! {
                () = closing.cancelled() => return,
                change = users.next() => if change.is_none() { break },
                change = shares.next() => if change.is_none() { break },
                change = folders.next() => if change.is_none() { break },
                change = links.next() => if change.is_none() { break },
                () = store.clock().sleep(find_next_check(&store)) => {}
            }
        }
    }
}
