//! The item `home`: all that people have declared besides apps, the server's own files, and people's passwords.
//!
//! A restore adds those objects to the running store, so it needs no restart and is never mistaken for an older copy.
//! Tokens and sessions are left out, since one that was revoked after the backup must not return.

use std::sync::Arc;
use std::time::Duration;

use hearth_backends::transfers::{Saved, Work};
use hearth_engine::{Key, Object, Query, Store, WriteError};
use hearth_kinds::core::{Event, Namespace, Secret};
use hearth_kinds::registry::Entry;
use hearth_kinds::{
    App, BackupTarget, Container, DatabaseServer, Folder, HomeNetwork, Image, Restore, SYSTEM, Share, Token,
    User, Volume,
};
use hearth_meta::Summary;
use hearth_meta::labels::{OWNER_UID, RECONCILE_REQUESTED_AT};

use super::Home;
use super::description::{Description, portable};
use super::procedure::{Halt, Phase, write_options};
use crate::typed::ResourceExt;

/// Creating an account takes about a second.
const ACCOUNTS_DEADLINE: Duration = Duration::from_mins(5);
const MAX_LEFT_OUT: usize = 20;
/// Annotation on a BackupTarget in a description, whose status is left out.
const REPOSITORY_ID: &str = "hearth.dev/repository-id";

pub(super) fn describe(home: &Home) -> Result<Description, String> {
    let objects =
        home.store.all().into_iter().filter(|it| belongs_to_home(it) && !is_proxy_image(it, &home.store));
    let objects = Vec::from_iter(objects.map(Arc::unwrap_or_clone).map(|mut object| {
        if let Some(id) = object.status()["repositoryId"].as_str().map(str::to_owned) {
            object.metadata.annotations.get_or_insert_default().insert(REPOSITORY_ID.into(), id);
        }
        object
    }));
    Ok(Description::new(&objects, home.files.load()?))
}

/// A Volume must not return without its data.
fn belongs_to_home(object: &Object) -> bool {
    let has_owner = object.owners().next().is_some()
        || object.metadata.labels.iter().any(|all| all.contains_key(OWNER_UID));
    let is_own = object.metadata.namespace.as_deref() == Some(SYSTEM) && !object.is::<Secret>();
    let is_derived = Entry::find(&object.kind).is_some_and(|kind| kind.not_exported.is_some());
    let is_left_out =
        object.is::<App>() || object.is::<Volume>() || object.is::<Token>() || object.is::<Event>();
    !(has_owner || is_own || is_derived || is_left_out || object.is_terminating())
}

fn is_proxy_image(object: &Object, store: &Store) -> bool {
    let containers = || store.list(&Query::of::<Container>().in_namespace(SYSTEM)).items;
    object.is::<Image>()
        && containers().iter().any(|container| container.spec()["image"]["ref"] == object.name())
}

pub(super) async fn restore(
    home: &Home,
    request: &Restore,
    (from, description): (Saved, Description),
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let store = &home.store;
    let is_new = store.list(&Query::of::<App>()).items.is_empty()
        && store
            .list(&Query::of::<User>())
            .items
            .iter()
            .all(|user| description.objects.iter().any(|it| it.uid() == user.uid()));
    let mut objects =
        Vec::from_iter(description.objects.iter().filter(|it| belongs_to_home(it)).map(portable));
    if crate::home_network::is_hosted(store) {
        objects.retain(|object| !object.is::<Share>());
    }
    // Its first app creates it again, once it is known which data it has on that machine.
    objects.retain(|object| !object.is::<DatabaseServer>() || object.node() == hearth_meta::node::MAIN);
    // Its disk may not be mounted yet, and its mount point must stay empty.
    for target in objects.iter_mut().filter(|it| it.is::<BackupTarget>() && it.spec().is_object()) {
        target.body["spec"]["existing"] = true.into();
    }
    // A new User would create its own Folder and Share.
    objects.sort_by_key(|object| (!object.is::<Namespace>(), !object.is::<Secret>(), object.is::<User>()));
    let own_target = super::find_target(store, &request.spec.target)?.0;
    for object in &objects {
        let written = match store.get(&object.key()) {
            _ if is_same_target(object, &own_target) => take_over_target(store, object, &own_target).await,
            // Hearth creates these by itself.
            Some(_) if is_new && (object.is::<Folder>() || object.is::<HomeNetwork>()) => {
                replace_spec(store, object).await
            }
            Some(_) => Ok(()),
            None => store.restore(object.clone(), &write_options()).await.map(drop),
        };
        match written.map_err(Halt::from) {
            Err(Halt::Failed(problem)) if phase.item.left_out.len() < MAX_LEFT_OUT => {
                phase.item.left_out.push(format!("{}: {problem}", object.key()))
            }
            Ok(()) | Err(Halt::Failed(_)) => {}
            Err(halt) => return Err(halt),
        }
    }
    let users =
        Vec::from_iter(objects.iter().filter(|it| it.is::<User>() && store.by_uid(it.uid()).is_some()));
    let has_account = |user: &&Object| store.by_uid(user.uid()).is_none_or(|user| is_settled(&user));
    phase.wait_for(ACCOUNTS_DEADLINE, || users.iter().all(has_account).then_some(())).await;
    let absent = users
        .iter()
        .filter_map(|user| store.by_uid(user.uid()))
        .filter(|user| user.status()["uid"].is_null());
    let absent = Vec::from_iter(
        absent.map(|user| format!("{}: it has no account, and so gets no password", user.key())),
    );
    phase.item.left_out.extend(absent);
    match phase.complete(Work::RestorePasswords { from, restore: request.uid().to_owned() }).await {
        Err(Halt::Failed(problem)) => phase.item.left_out.push(format!("a password: {problem}")),
        other => drop(other?),
    }
    // This ends the first run, so it comes after the passwords.
    if is_new {
        home.files.restore(&description.files())?;
    }
    for user in users {
        request_reconcile(store, &user.key()).await?;
    }
    match phase.item.left_out.first() {
        Some(first) => Err(format!("Some settings were not restored, such as {first}").into()),
        None => Ok(()),
    }
}

/// The ID of an account is reserved before the account is complete. An SSH key that waits for its approval is reported
/// before that ID is, although the account exists.
fn is_settled(user: &Object) -> bool {
    let summary = user.typed::<User>().ok().and_then(|user| user.summary());
    let is_early = user.status()["uid"].is_null() && user.status()["reason"] == "ApprovalRequired";
    matches!(summary, Some(Summary::Ready | Summary::NeedsYou | Summary::Failed)) && !is_early
}

/// On a new machine, the same repository may have another address.
fn is_same_target(object: &Object, own: &BackupTarget) -> bool {
    let id = own.status.as_ref().and_then(|status| status.repository_id.as_deref());
    object.is::<BackupTarget>() && object.annotation(REPOSITORY_ID) == id
}

/// A target that was added only for the restore gets the schedule of the one in the backup.
async fn take_over_target(store: &Store, saved: &Object, own: &BackupTarget) -> Result<(), WriteError> {
    let Some(mut spec) =
        saved.typed::<BackupTarget>().ok().map(|saved| saved.spec).filter(|_| own.spec.suspend)
    else {
        return Ok(());
    };
    (spec.location, spec.credentials, spec.existing) =
        (own.spec.location.clone(), own.spec.credentials.clone(), true);
    replace_spec(store, &Object::from_typed(&BackupTarget { spec, ..own.clone() })).await
}

async fn replace_spec(store: &Store, saved: &Object) -> Result<(), WriteError> {
    let spec = saved.spec().clone();
    let change = move |stored: &Object| {
        let mut new = stored.clone();
        new.body.insert("spec".into(), spec.clone());
        Ok(new)
    };
    store.update(&saved.key(), &write_options(), change).await.map(drop)
}

/// Makes the controller of an object notice a change that no event reports.
pub async fn request_reconcile(store: &Store, key: &Key) -> Result<(), WriteError> {
    let now = store.clock().now().to_string();
    let request = move |old: &Object| {
        let mut new = old.clone();
        new.metadata.annotations.get_or_insert_default().insert(RECONCILE_REQUESTED_AT.into(), now.clone());
        Ok(new)
    };
    store.update(key, &write_options(), request).await.map(drop)
}

/// What people call the first machine.
pub(super) async fn machine_name(_home: &Home) -> Option<String> {
    None
}
