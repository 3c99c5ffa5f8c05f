//! Keeps a restore from bringing back access that was revoked after the backup, such as a removed user's sign-in or an
//! app's permission. It edits the objects in the `Description`, the backup's metadata file, before they are created.
//!
//! This module uses the server's change history, which has the last spec of each deleted object. A replacement server
//! has no history, and uses [`later`](super::later) backups instead.

use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::{App, Restore, User};
use hearth_meta::labels::OPEN_PORTS;
use hearth_meta::overrides::set_annotation;
use hearth_meta::{Text, text};

use super::copy;
use crate::operations::backups::description::Description;
use crate::operations::backups::procedure::{Halt, write_options};
use crate::support::former_users::{UnknownUsers, remove_former_users};
use crate::support::revocations::{is_machine_key, limit_after_deletion, restrict, stop_instead};

/// Reduces the backed-up app's access to what the app has now, or had when it was deleted. If this server never had the
/// app, it is compared with the `newest` backup instead.
pub(super) async fn restrict_app(
    store: &Store,
    restore: &Restore,
    description: &mut Description,
    newest: Option<&Description>,
) -> Result<(), Halt> {
    let saved = description.objects.iter_mut().find(|object| object.is::<App>());
    let (Some(saved), Some(kind), false) = (saved, store.kind("App"), restore.spec.test) else {
        return Ok(());
    };
    *saved = remove_former_users(store, saved, UnknownUsers::Keep).await?;
    let later = match store.get(&saved.key()) {
        Some(live) if copy::is_copy(restore) => Object::clone(&live),
        // A restore in place changes none of the app's settings.
        Some(_) => return Ok(()),
        None => {
            let backed_up = || newest?.objects.iter().find(|object| object.is::<App>()).cloned();
            let Some(last) = find_last(store, saved).await?.or_else(backed_up) else { return Ok(()) };
            remove_former_users(store, &last, UnknownUsers::Keep).await?
        }
    };
    let restricted = restrict(kind, saved, &later, store.clock().now());
    // `limits` lists the settings that were reduced.
    if restricted.limits.is_empty() {
        return Ok(());
    }
    let dry_run = WriteOptions { dry_run: true, ..write_options() };
    // If the app is not valid with its reduced access, it is restored stopped instead.
    *saved = match store.restore(restricted.object.clone(), &dry_run).await {
        Err(WriteError::Invalid(_)) => stop_instead(saved, &restricted.object),
        _ => restricted.object,
    };
    Ok(())
}

/// Handles the saved configuration objects that were deleted on this server since: each is either restored without
/// access, or dropped. Returns notes for the admin about these changes.
pub(super) async fn restrict_home(store: &Store, description: &mut Description) -> Result<Vec<Text>, Halt> {
    let absent = description.objects.iter().filter(|object| store.get(&object.key()).is_none());
    let uids = Vec::from_iter(absent.map(|object| object.uid().to_owned()));
    let former = store.former_objects(&uids).await?;
    let (mut kept, mut notes) = (Vec::new(), Vec::new());
    for saved in std::mem::take(&mut description.objects) {
        // Users and the keys of joined machines count as revoked even if the deletion was not a direct request.
        let is_revoked = former.get(saved.uid()).is_some_and(|past| {
            past.was_deleted_on_request()
                || past.deleted_by.is_some() && (saved.is::<User>() || is_machine_key(&saved))
        });
        let Some(kind) = store.kind(&saved.kind).filter(|_| is_revoked) else {
            kept.push(saved);
            continue;
        };
        let last = find_last(store, &saved).await?.unwrap_or_else(|| saved.clone());
        let restricted = limit_after_deletion(kind, &last)
            .map(|limit| restrict(kind, &saved, &limit, store.clock().now()));
        if restricted.as_ref().is_none_or(|restricted| !restricted.limits.is_empty()) {
            notes.push(describe_deletion(&saved.key()));
        }
        kept.extend(restricted.map(|restricted| restricted.object));
    }
    description.objects = kept;
    Ok(notes)
}

pub(super) fn describe_deletion(key: &Key) -> Text {
    text!(LeftOutAsRevoked, "access through {key}, which was deleted after the backup", key = key.clone())
}

/// Returns `saved` with the last spec that this server's history has for an object of that name.
async fn find_last(store: &Store, saved: &Object) -> Result<Option<Object>, WriteError> {
    let history = store.history(&saved.key()).await?;
    // When an admin closes an app's open ports, only an annotation is removed, so the spec doesn't show that change.
    let field = format!("metadata.annotations[{OPEN_PORTS}]");
    let mut changes = history.iter().flat_map(|entry| &entry.differences);
    let has_closed_ports =
        changes.rfind(|change| change.field == field).is_some_and(|change| change.desired.is_none());
    Ok(history.into_iter().rfind(|entry| !entry.spec.is_null()).map(|entry| {
        let mut last = saved.clone();
        last.body.insert("spec".into(), entry.spec);
        if has_closed_ports {
            set_annotation(&mut last.metadata, OPEN_PORTS, None);
        }
        last
    }))
}
