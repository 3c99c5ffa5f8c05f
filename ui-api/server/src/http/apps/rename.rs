//! Renames an app on request. The store allows that to those who may change the app's Compose file.

use axum::Extension;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use hearth_api::update::RenameOptions;
use hearth_controllers::apps::app::{check_rename, rename};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::backup::Item;
use hearth_kinds::{App, BackupTarget, HOUSEHOLD};
use hearth_meta::labels::RENAMED_FROM;
use hearth_meta::overrides::is_managed;
use hearth_meta::{Text, text};
use hearth_wire::{AccessRequest, ApiError, Caller};

use crate::endpoint::JsonBody;
use crate::http::state::ServerAuthorizer;

pub(super) async fn run(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name)): Path<(String, String)>,
    body: JsonBody<RenameOptions>,
) -> Result<StatusCode, ApiError> {
    let kind = authorizer.kinds().find(|kind| kind.kind == "App").ok_or_else(ApiError::path_not_found)?;
    let access = authorizer.authorize(&caller, &AccessRequest::for_kind("patch", kind, &namespace, &name))?;
    let (store, RenameOptions { to, dry_run }) = (access.store(), body.parse()?);
    let app =
        store.get(&Key::of::<App>(&namespace, &name)).ok_or_else(|| ApiError::not_found(kind, &name))?;
    let failed = |error| ApiError::from_write_error(error, kind, &to);
    rename(store, &app, &to, &access.write_options(true)).await.map_err(failed)?;
    if let Some(message) = find_obstacle(store, &app).or_else(|| check_rename(store, &app)) {
        return Err(ApiError::new(StatusCode::CONFLICT, "Conflict", message));
    }
    let options = access.write_options(dry_run);
    let [old, new] = [&name, &to].map(|name| Item::App { namespace: namespace.clone(), name: name.clone() });
    // After a crash in between, the app is excluded under both names instead of none.
    change_exclusions(store, &old, Some(&new), &options).await.map_err(failed)?;
    rename(store, &app, &to, &options).await.map_err(failed)?;
    change_exclusions(store, &old, None, &options).await.map_err(failed)?;
    Ok(StatusCode::NO_CONTENT)
}

fn find_obstacle(store: &Store, app: &Object) -> Option<Text> {
    let Key { namespace, name, .. } = app.key();
    if is_managed(&app.metadata) {
        return Some(text!(
            RenameInManifest,
            "{name} is managed by a manifest; change the name there, and add the annotation {annotation}: {name}",
            annotation = RENAMED_FROM
        ));
    }
    let may_call = |other: &Object| {
        (other.key().namespace == namespace || namespace == HOUSEHOLD)
            && other.spec_of::<App>().is_some_and(|spec| spec.permissions.apps.contains(&name))
    };
    let callers = store.list(&Query::of::<App>()).items;
    // The permission would apply to the next app that gets the old name.
    callers.iter().any(|other| may_call(other)).then(|| {
        text!(
            RenameWithCallers,
            "another app has permission to call {name}; remove that permission, rename the app, and grant it again"
        )
    })
}

/// On each backup target that excludes `old`, adds the exclusion `new`, or without one removes `old`.
async fn change_exclusions(
    store: &Store,
    old: &Item,
    new: Option<&Item>,
    options: &WriteOptions,
) -> Result<(), WriteError> {
    let is_old = {
        let old = old.clone();
        move |item: &String| item.parse::<Item>().is_ok_and(|item| item == old)
    };
    for target in store.list(&Query::of::<BackupTarget>()).items {
        if !target.spec_of::<BackupTarget>().is_some_and(|spec| spec.exclude.iter().any(&is_old)) {
            continue;
        }
        let (is_old, new) = (is_old.clone(), new.map(Item::to_string));
        let change = move |stored: &Object| {
            let changed = stored.with_spec::<BackupTarget>(|spec| match &new {
                Some(new) if spec.exclude.contains(new) => {}
                Some(new) => spec.exclude.push(new.clone()),
                None => spec.exclude.retain(|item| !is_old(item)),
            });
            changed.map_err(|error| WriteError::Conflict(Text::detail(error)))
        };
        store.update(&target.key(), options, change).await?;
    }
    Ok(())
}
