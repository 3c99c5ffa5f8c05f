//! Backs up and restores the server configuration, which backups call `home`: all objects that users created except
//! apps, the server's own files, and users' passwords. They are stored in a `Description`, the backup's metadata file.
//!
//! A restore adds the objects to the running configuration database instead of replacing the database. It therefore
//! needs no restart, and the database doesn't look as if it was rolled back. Tokens and sessions are not saved, since
//! one that was revoked after the backup must not return. VPN devices and share links are restored disabled for the
//! same reason; see [`access`].

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use hearth_backends::transfers::{Saved, Work};
use hearth_engine::{Key, Object, Query, Store, WriteError};
use hearth_kinds::backup::{ItemStatus, Run};
use hearth_kinds::core::{Event, Namespace, Secret};
use hearth_kinds::registry::Entry;
use hearth_kinds::restore::{CHECKLIST, ChecklistRecord};
use hearth_kinds::{
    App, BackupTarget, Container, DatabaseServer, Disk, Folder, GitSource, HomeNetwork, Image, Restore,
    SYSTEM, Share, Token, User, Volume,
};
use hearth_meta::labels::{DELETED_OBJECTS, FORMER_NAME, OWNER_UID, RECONCILE_REQUESTED_AT};
use hearth_meta::overrides::{DeletedObject, read_list};
use hearth_meta::{Reason, Summary, Text, text};

use super::description::{Description, portable};
use super::procedure::{Halt, Phase, write_options};
use super::restore::relocate;
use super::{BackupContext, access, missing_files, network};
use crate::apps::app::{EARLIER_APPS, list_earlier_apps};
use crate::support::naming::dns_label;
use crate::support::revocations;
use crate::support::runs::item_of;
use crate::support::typed::ResourceExt;

/// How long a restore waits for the users' accounts to be created, which takes about a second each.
const ACCOUNTS_DEADLINE: Duration = Duration::from_mins(5);
/// Limits how many objects that could not be restored are listed in the status.
const MAX_LEFT_OUT: usize = 20;
/// Annotation on a saved BackupTarget: the ID of its restic repository. The status has it too, but is not saved.
const REPOSITORY_ID: &str = "hearth.dev/repository-id";
/// Annotation on the Namespace `system`: the UIDs of the Disks that a restore has brought back, separated by commas.
const RESTORED_DISKS: &str = "hearth.dev/restored-disks";
/// Annotation on the Namespace `system`: the installation that is being restored, until the full restore is complete.
const RETURNING_HOME: &str = "hearth.dev/returning-home";

/// Collects everything that a backup of the configuration saves.
pub(super) async fn describe(home: &BackupContext) -> Result<Description, String> {
    let objects =
        home.store.all().into_iter().filter(|it| belongs_to_home(it) && !is_proxy_image(it, &home.store));
    let mut objects = Vec::from_iter(objects.map(Arc::unwrap_or_clone));
    for target in objects.iter_mut().filter(|it| it.is::<BackupTarget>()) {
        // If the ID cannot be read, the last reported one is used, so that one damaged target doesn't fail backups to
        // others.
        let reported = target.status_of::<BackupTarget>().and_then(|it| it.repository_id.clone());
        if let Some(id) = read_repository_id(home, target.uid()).await.unwrap_or(reported) {
            target.metadata.annotations.get_or_insert_default().insert(REPOSITORY_ID.into(), id);
        }
    }
    for namespace in objects.iter_mut().filter(|it| it.is::<Namespace>()) {
        // Each Namespace is saved with the UIDs of the apps in deleted Namespaces of the same name.
        let apps = list_earlier_apps(&home.store, namespace).await.map_err(|error| error.to_string())?;
        namespace.metadata.annotations.get_or_insert_default().insert(EARLIER_APPS.into(), apps);
    }
    let mut description = Description::new(&objects, home.files.load()?);
    description.access = Some(access::describe(&home.store));
    Ok(description)
}

/// Reads the ID from the machine, because a run can start after a key was entered but before the target's status is
/// updated.
async fn read_repository_id(home: &BackupContext, target_uid: &str) -> Result<Option<String>, Halt> {
    Ok(home.backends.repositories.inspect(target_uid).await?.id)
}

/// Whether an object is part of the configuration backup. A Volume is not, since it must not be restored without its
/// data.
fn belongs_to_home(object: &Object) -> bool {
    let has_owner = object.owners().next().is_some()
        || object.metadata.labels.iter().any(|all| all.contains_key(OWNER_UID));
    let is_system_object = object.metadata.namespace.as_deref() == Some(SYSTEM) && !object.is::<Secret>();
    // Kinds that exports omit are omitted here too, except GitSources.
    let is_derived = Entry::find(&object.kind).is_some_and(|kind| kind.not_exported.is_some())
        && !object.is::<GitSource>();
    let is_left_out =
        object.is::<App>() || object.is::<Volume>() || object.is::<Token>() || object.is::<Event>();
    !(has_owner || is_system_object || is_derived || is_left_out || object.is_terminating())
}

/// Whether the object is the Image of one of Hearth's own containers, such as the reverse proxy.
fn is_proxy_image(object: &Object, store: &Store) -> bool {
    let containers = || store.list(&Query::of::<Container>().in_namespace(SYSTEM)).items;
    object.is::<Image>()
        && containers().iter().any(|container| {
            container.spec_of::<Container>().is_some_and(|it| it.image.image == object.name())
        })
}

pub(super) async fn restore(
    home: &BackupContext,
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
    let objects = select_objects(store, &description, &phase.item);
    let own_target = super::find_target(store, &request.spec.target)?.0;
    let repository = read_repository_id(home, own_target.uid()).await?;
    let source = phase.item.source.as_ref().filter(|it| !it.is_own);
    annotate_system(store, RETURNING_HOME, source.map(|it| it.installation.clone())).await?;
    restore_deleted_objects(store, &description).await?;
    // Before the RemoteAccess, which would otherwise start the VPN with a new key.
    access::restore_key(request, &from, &description, phase).await?;
    restore_git_keys(request, &from, &description, phase).await?;
    for object in &objects {
        let written = match store.get(&object.key()) {
            _ if is_target_of(object, repository.as_deref()) => {
                take_over_target(store, object, &own_target).await.map_err(Halt::from)
            }
            _ if object.is::<Folder>() => restore_folder(home, (request, &phase.run), object, is_new).await,
            // Hearth creates a default HomeNetwork by itself.
            Some(_) if is_new && object.is::<HomeNetwork>() => {
                replace_spec(store, object).await.map_err(Halt::from)
            }
            Some(_) => Ok(()),
            None => store.restore(object.clone(), &write_options()).await.map(drop).map_err(Halt::from),
        };
        match written {
            Err(Halt::Failed(problem)) if phase.item.left_out.len() < MAX_LEFT_OUT => {
                phase.item.left_out.push(Text::verbatim(object.key()).followed_by(": ", problem))
            }
            Ok(()) | Err(Halt::Failed(_)) => {}
            Err(halt) => return Err(halt),
        }
    }
    record_disks(store, &objects).await?;
    access::restore(request, &description, phase).await?;
    let users =
        Vec::from_iter(objects.iter().filter(|it| it.is::<User>() && store.by_uid(it.uid()).is_some()));
    let has_account = |user: &&Object| store.by_uid(user.uid()).is_none_or(|user| is_settled(&user));
    phase.wait_for(ACCOUNTS_DEADLINE, || users.iter().all(has_account).then_some(())).await;
    let absent = users.iter().filter_map(|user| store.by_uid(user.uid())).filter(|user| !has_uid(user));
    let absent = Vec::from_iter(absent.map(|user| {
        text!(
            LeftOutWithoutAccount,
            "{key}: has no account, so its password was not restored",
            key = user.key()
        )
    }));
    phase.item.left_out.extend(absent);
    match phase.complete(Work::RestorePasswords { from, restore: request.uid().to_owned() }).await {
        Err(Halt::Failed(problem)) => {
            phase.item.left_out.push(text!(LeftOutPassword, "a password: {problem}"))
        }
        other => drop(other?),
    }
    // This ends the first run, so it comes after the passwords.
    if is_new {
        home.files.restore(&description.files()).map_err(Text::detail)?;
    }
    for user in users {
        request_reconcile(store, &user.key()).await?;
    }
    match phase.item.left_out.first() {
        Some(first) => {
            Err(text!(SettingsNotRestored, "Some settings were not restored, such as {first}").into())
        }
        None => Ok(()),
    }
}

/// Keeps the files of the backed-up server from creating the objects that were deleted there.
async fn restore_deleted_objects(store: &Store, description: &Description) -> Result<(), WriteError> {
    let key = Key::of::<Namespace>("", SYSTEM);
    let Some(system) = description.objects.iter().find(|object| object.key() == key) else { return Ok(()) };
    let saved: Vec<DeletedObject> = read_list(&system.metadata, DELETED_OBJECTS);
    revocations::keep_deleted(store, saved).await
}

/// A source that the backup lacks depends on this server's current keys, so then the backup's age keys are only added.
async fn restore_git_keys(
    request: &Restore,
    from: &Saved,
    description: &Description,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let sources = phase.home.store.list(&Query::of::<GitSource>()).items;
    let may_replace =
        sources.iter().all(|source| description.objects.iter().any(|it| it.uid() == source.uid()));
    let work = Work::RestoreGitKeys { from: from.clone(), restore: request.uid().to_owned(), may_replace };
    match phase.complete(work).await {
        Err(Halt::Failed(problem)) => {
            phase.item.left_out.push(text!(LeftOutGitKeys, "the Git keys: {problem}"))
        }
        other => drop(other?),
    }
    Ok(())
}

/// Selects the objects to restore, in creation order.
fn select_objects(store: &Store, description: &Description, item: &ItemStatus) -> Vec<Object> {
    let mut objects =
        Vec::from_iter(description.objects.iter().filter(|it| belongs_to_home(it)).map(portable));
    // Backups of earlier releases lack it.
    for namespace in objects.iter_mut().filter(|it| it.is::<Namespace>()) {
        namespace.metadata.annotations.get_or_insert_default().entry(EARLIER_APPS.into()).or_default();
    }
    if crate::network::home::is_hosted(store) {
        objects.retain(|object| !object.is::<Share>());
    }
    // A DatabaseServer's first app recreates it, once it is known which data it has on that machine.
    objects.retain(|object| !object.is::<DatabaseServer>() || object.node() == hearth_meta::node::MAIN);
    network::use_present_disks(store, &mut objects);
    // A Disk that this installation once had and no longer has was removed on purpose.
    let (is_own, restored) = (item.source.as_ref().is_some_and(|it| it.is_own), list_restored_disks(store));
    objects.retain(|it| !it.is::<Disk>() || !is_own && !restored.contains(it.uid()));
    // Its disk may not be mounted yet, and its mount point must stay empty.
    for object in &mut objects {
        if let Ok(target) = object.with_spec::<BackupTarget>(|spec| spec.existing = true) {
            *object = target;
        }
        // An active GitSource would create empty apps before their data is restored.
        if let Ok(source) = object.with_spec::<GitSource>(|spec| spec.suspend = true) {
            *object = source;
        }
    }
    // A new User would create its own Folder and Share.
    objects.sort_by_key(|it| (!it.is::<Namespace>(), !it.is::<Secret>(), !it.is::<Disk>(), it.is::<User>()));
    objects
}

/// A Folder that is new or empty waits for its files from now on, whatever becomes of the restore.
async fn restore_folder(
    home: &BackupContext,
    (request, run): (&Restore, &Run),
    saved: &Object,
    is_new: bool,
) -> Result<(), Halt> {
    let (store, item, mut folder) = (&home.store, item_of(saved).to_string(), saved.clone());
    let is_here = folder.node() == hearth_meta::node::MAIN;
    let gets_files = is_here && run.items.iter().any(|it| it.item == item && it.bytes != Some(0));
    let has_lost_disk = is_here && relocate(store, request, &mut folder);
    let Some(live) = store.get(&folder.key()) else {
        if gets_files {
            missing_files::mark_new(&mut folder);
        }
        return Ok(store.restore(folder, &write_options()).await.map(drop)?);
    };
    // Hearth creates some Folders by itself. A user may have given one a place since its disk was lost.
    let gets_spec = is_new && !has_lost_disk && live.spec() != folder.spec();
    if gets_files
        && (gets_spec || live.node() == folder.node() && missing_files::is_empty(home, &live).await?)
    {
        missing_files::mark(store, &item).await?;
    }
    if gets_spec {
        replace_spec(store, &folder).await?;
    }
    Ok(())
}

fn read_system(store: &Store, annotation: &str) -> Option<String> {
    store.get(&Key::of::<Namespace>("", SYSTEM))?.annotation(annotation).map(str::to_owned)
}

/// What the last restore of the home has recorded for its checklist, unless that was dismissed.
pub fn read_checklist(store: &Store) -> Option<ChecklistRecord> {
    serde_json::from_str(&read_system(store, CHECKLIST)?).ok()
}

/// # Errors
/// If the store cannot be written.
pub async fn dismiss_checklist(store: &Store) -> Result<(), WriteError> {
    annotate_system(store, CHECKLIST, None).await
}

pub(super) async fn annotate_system(
    store: &Store,
    name: &'static str,
    value: Option<String>,
) -> Result<(), WriteError> {
    if read_system(store, name) == value {
        return Ok(());
    }
    annotate(store, &Key::of::<Namespace>("", SYSTEM), name, value).await
}

async fn annotate(
    store: &Store,
    key: &Key,
    name: &'static str,
    value: Option<String>,
) -> Result<(), WriteError> {
    let change = move |old: &Object| {
        let mut new = old.clone();
        let annotations = new.metadata.annotations.get_or_insert_default();
        annotations.remove(name);
        annotations.extend(value.clone().map(|value| (name.to_owned(), value)));
        Ok(new)
    };
    store.update(key, &write_options(), change).await.map(drop)
}

fn list_restored_disks(store: &Store) -> BTreeSet<String> {
    read_system(store, RESTORED_DISKS).iter().flat_map(|uids| uids.split(',')).map(str::to_owned).collect()
}

async fn record_disks(store: &Store, objects: &[Object]) -> Result<(), WriteError> {
    let mut uids = list_restored_disks(store);
    let disks = objects.iter().filter(|it| it.is::<Disk>() && store.by_uid(it.uid()).is_some());
    uids.extend(disks.map(|disk| disk.uid().to_owned()));
    annotate_system(store, RESTORED_DISKS, (!uids.is_empty()).then(|| Vec::from_iter(uids).join(","))).await
}

/// Returns the ID of the installation whose full restore has started. A repeated restore continues with that
/// installation, although this machine may have its own backups by then.
pub(super) fn find_returning(store: &Store) -> Option<String> {
    read_system(store, RETURNING_HOME)
}

pub(super) async fn finish_return(store: &Store) -> Result<(), WriteError> {
    annotate_system(store, RETURNING_HOME, None).await
}

/// The ID of an account is reserved before the account is complete. An SSH key that waits for its approval is reported
/// before that ID is, although the account exists.
fn is_settled(user: &Object) -> bool {
    let summary = user.typed::<User>().ok().and_then(|user| user.summary());
    let is_early = !has_uid(user) && user.common().reason == Some(Reason::ApprovalRequired);
    matches!(summary, Some(Summary::Ready | Summary::NeedsYou | Summary::Failed)) && !is_early
}

/// On a new machine, the same repository may have another address.
fn is_target_of(object: &Object, repository: Option<&str>) -> bool {
    object.is::<BackupTarget>() && repository.is_some() && object.annotation(REPOSITORY_ID) == repository
}

/// A target that was added only for the restore gets the schedule of the one in the backup.
async fn take_over_target(store: &Store, saved: &Object, own: &BackupTarget) -> Result<(), WriteError> {
    let (key, former) =
        (Object::from_typed(own).key(), saved.annotation(FORMER_NAME).unwrap_or(saved.name()));
    if key.name != former {
        annotate(store, &key, FORMER_NAME, Some(former.to_owned())).await?;
    }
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
    store.update(&saved.key(), &write_options(), change).await?;
    revocations::copy_overrides(store, saved).await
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

/// Returns the main machine's hostname as a DNS label. It is optional in a backup.
pub(super) async fn machine_name(home: &BackupContext) -> Option<String> {
    let host_name = home.backends.system.read().await.ok()?.host_name.to_ascii_lowercase();
    let name = host_name.split('.').next().filter(|name| !name.is_empty())?;
    Some(dns_label(name, 63)).filter(|label| hearth_meta::name::check_dns_label(label).is_ok())
}

fn has_uid(user: &Object) -> bool {
    user.status_of::<User>().is_some_and(|status| status.uid.is_some())
}
