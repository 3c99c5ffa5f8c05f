//! Runs the `Replacing` phase of an app's restore. While the app is stopped, it swaps in the *State* that was already
//! downloaded (the data that is replaced as a whole, such as the database), with the matching app version and Secrets.
//! `phase.item` is the app's entry in the Restore's status, and `instance` is the App's UID.

use std::collections::BTreeMap;

use hearth_backends::snapshots::{SnapshotId, SnapshotState};
use hearth_backends::transfers::Work;
use hearth_backends::volumes::DataDir;
use hearth_engine::controller::StepError;
use hearth_engine::{Key, Object};
use hearth_kinds::app::DataClass;
use hearth_kinds::backup::{ItemPhase, ItemStatus};
use hearth_kinds::snapshot::SnapshotReason;
use hearth_kinds::{App, Restore, SnapshotSpec, Volume};
use hearth_meta::{Reason, Text, Time, text};

use super::app::{claim, read, snapshot_id};
use super::{copy, files, machine, secrets};
use crate::apps::app::{Origin, databases, restored, unlisted_files};
use crate::apps::snapshot::replaced_data;
use crate::hold::Holder;
use crate::operations::backups::description::Description;
use crate::operations::backups::joined::{find_outage, node_of_item};
use crate::operations::backups::procedure::{Halt, Phase, write_options};
use crate::operations::backups::waits::{is_stopped, not_stopped};
use crate::operations::backups::{BackupContext, lost, missing_files};
use crate::support::naming::child_name;
use crate::support::typed::ResourceExt;

/// Annotation on an App whose data was still on a disk that outlived the old server: the UID of the Restore that
/// created the App and replaced that data.
const REPLACED_DATA_IN: &str = "hearth.dev/replaced-surviving-data-in";

pub(super) async fn replace(
    home: &BackupContext,
    restore: &Restore,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let id = snapshot_id(restore, phase.item.instance.as_deref().unwrap_or_default());
    let node = node_of_item(&phase.item);
    // The swap may be half done on a machine that has disconnected, so the phase waits instead of failing.
    if let Some(outage) =
        find_outage(&home.store, node).filter(|_| machine::is_suspended(&home.store, &phase.item))
    {
        return Err(Halt::Retry(StepError::new(Reason::BackendUnavailable, outage)));
    }
    if machine::is_elsewhere(&home.store, &phase.item) && !machine::is_recovery(restore) {
        return Err(text!(AppLeftMachine, "The app is no longer on machine {node}").into());
    }
    let home = &home.on(node)?;
    let result = exchange(home, restore, &id, phase).await;
    if let Err(Halt::Failed(message) | Halt::TargetFailed(message)) = &result
        && home.store.by_uid(&id.instance).is_some()
        && !machine::is_elsewhere(&home.store, &phase.item)
        && matches!(
            home.backends.snapshots.inspect(&id).await?,
            Some(SnapshotState::Replacing | SnapshotState::Complete(_))
        )
    {
        // The swap has begun, so it is retried instead of failing. Otherwise the app would restart on another version's
        // data.
        return Err(Halt::Retry(StepError::new(Reason::StepFailed, message.clone())));
    }
    result?;
    if let Some(source) = phase.item.source.as_ref().filter(|_| !copy::is_copy(restore)) {
        unlisted_files::mark(&home.store, &id.instance, &source.time).await?;
    }
    files::finish(phase)?;
    // A full server restore doesn't wait for this app to start, because restoring the next app is more urgent.
    if !restore.spec.is_whole_home() {
        phase.item.phase = ItemPhase::Starting;
    }
    Ok(())
}

/// Checks that the app is stopped and that its databases are safe to replace. Neither matters if the App is still
/// assigned to another (lost) machine.
fn check_can_exchange(
    home: &BackupContext,
    restore: &Restore,
    instance: &str,
    phase: &Phase<'_>,
) -> Result<(), Halt> {
    let store = &home.store;
    if machine::is_elsewhere(store, &phase.item) {
        return Ok(());
    }
    if !is_stopped(store, &phase.item, &Holder::Restore(restore.name().into())) {
        return Err(not_stopped());
    }
    databases::check_replaceable(&databases::list_containers(store, instance))?;
    Ok(())
}

async fn exchange(
    home: &BackupContext,
    restore: &Restore,
    id: &SnapshotId,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let (store, backends, instance) = (&home.store, &home.backends, &id.instance);
    let live = store.by_uid(instance).map(|app| app.typed::<App>()).transpose()?;
    let (node, lost) =
        (node_of_item(&phase.item).to_owned(), live.as_ref().filter(|_| machine::is_recovery(restore)));
    check_can_exchange(home, restore, instance, phase)?;
    let (mut description, _) = super::describe(restore, phase).await?;
    live.iter().for_each(|live| description.keep_files_of(live));
    let mut restored = read(restore, &phase.item, &description)?;
    restored.app.spec.storage =
        backends.moves.find_placement(instance).await?.place.disk().map(str::to_owned);
    let mut files = match live.as_ref().filter(|_| lost.is_none()) {
        Some(live) => restored::in_place(
            live,
            backends.instance_files.load_files(instance).await?.unwrap_or_default(),
            &restored.files,
        )
        .map_err(Text::detail)?,
        None => restored::recreated(&restored.app, &Origin::of(store, &restored.app), restored.files)
            .map_err(Text::detail)?,
    };
    if !restore.spec.test {
        restored::request_hook(live.as_ref().unwrap_or(&restored.app), restore.name(), &mut files)?;
    }
    let mut markers = BTreeMap::new();
    for path in replaced_paths(&description, live.as_ref()) {
        markers
            .insert(path.clone(), claim(home, restore, &DataDir { instance: instance.clone(), path }).await?);
    }
    let (paths, taken_at) =
        (Vec::from_iter(markers.keys().cloned()), phase.item.since.clone().unwrap_or(Time(phase.now())));
    phase.complete(Work::Exchange { id: id.clone(), markers, taken_at: taken_at.clone() }).await?;
    // A copy exists when this phase is repeated, but has replaced nothing.
    let has_found_data = has_found_data(home, restore, id).await?;
    let replaced = live.as_ref().filter(|_| !copy::is_copy(restore) && lost.is_none() && !has_found_data);
    // An app that never ran has nothing to return to.
    if let Some((app, revision)) =
        replaced.and_then(|app| Some((app, app.status.as_ref()?.revision.clone()?)))
    {
        let spec = SnapshotSpec {
            reason: SnapshotReason::BeforeRollback,
            revision,
            paths: paths.clone(),
            ..SnapshotSpec::default()
        };
        let snapshot = replaced_data(app, id, spec, taken_at.clone());
        if store.by_uid(&id.uid).is_none() {
            store.restore(Object::from_typed(&snapshot), &write_options()).await?;
        }
        phase.item.message = Some(text!(
            ReplacedStateKeptAsSnapshot,
            "The replaced app data is kept as snapshot {name} until you delete it",
            name = snapshot.name()
        ));
    } else if replaced.is_some() || lost.is_some() && has_replaced_data(home, id).await? {
        phase.item.message = Some(text!(
            ReplacedStateKeptInDirectory,
            "The replaced app data is kept in instances/{instance}/snapshots/{uid}",
            uid = id.uid
        ));
    }
    backends.instance_files.save_files(instance, &files).await?;
    if let Some(app) = lost {
        lost::forget_parts(store, app).await?;
    } else if let Some(app) = replaced {
        lost::forget_lost_caches(home, app).await?;
    }
    reserve_volumes(home, &restored.app, instance).await?;
    if let Some(app) = lost {
        lost::reassign(store, app, &node, restored.app.spec.storage.clone()).await?;
    }
    if live.is_none() {
        create_app(home, &restored.app, has_found_data.then_some(restore), &phase.item).await?;
    } else if !copy::is_copy(restore) && files::has_all_files(&phase.item) {
        missing_files::release(store, &phase.item.item).await?;
    }
    if has_found_data {
        phase.item.message = Some(offer_found_data(home, &restored.app, id, paths, taken_at).await?);
    }
    secrets::restore(store, restored.secrets, instance, &mut phase.item).await
}

/// `replacing` is the Restore, if it has replaced data on a surviving disk.
async fn create_app(
    home: &BackupContext,
    app: &App,
    replacing: Option<&Restore>,
    item: &ItemStatus,
) -> Result<(), Halt> {
    let mut app = Object::from_typed(app);
    if !files::has_all_files(item) {
        missing_files::mark_new(&mut app);
    }
    if let Some(restore) = replacing {
        app.metadata
            .annotations
            .get_or_insert_default()
            .insert(REPLACED_DATA_IN.into(), restore.uid().into());
    }
    Ok(home.store.restore(app, &write_options()).await.map(drop)?)
}

/// Whether the exchange has replaced data that had no App. If the phase is repeated after a crash, the App exists already.
async fn has_found_data(home: &BackupContext, restore: &Restore, id: &SnapshotId) -> Result<bool, Halt> {
    match home.store.by_uid(&id.instance) {
        Some(app) => Ok(app.annotation(REPLACED_DATA_IN) == Some(restore.uid())),
        None => Ok(!copy::is_copy(restore) && has_replaced_data(home, id).await?),
    }
}

/// Creates the Snapshot through which an admin can return to the data from a surviving disk, and returns the note about it.
async fn offer_found_data(
    home: &BackupContext,
    app: &App,
    id: &SnapshotId,
    paths: Vec<String>,
    taken_at: Time,
) -> Result<Text, Halt> {
    let spec = SnapshotSpec { reason: SnapshotReason::FoundOnDisk, paths, ..SnapshotSpec::default() };
    let snapshot = replaced_data(app, id, spec, taken_at);
    if home.store.by_uid(&id.uid).is_none() {
        home.store.restore(Object::from_typed(&snapshot), &write_options()).await?;
    }
    Ok(text!(
        NewerDataInSnapshot,
        "The app's disk still had data that may be newer than the backup. That data is kept as snapshot {name} until you \
         decide whether to roll back to it",
        name = snapshot.name()
    ))
}

/// The machine that gets a lost app may have had a copy of it.
async fn has_replaced_data(home: &BackupContext, id: &SnapshotId) -> Result<bool, Halt> {
    Ok(home.backends.snapshots.inspect(id).await?.is_some_and(|state| state.has_replaced_data()))
}

/// The Volumes that the App creates must be those that the markers name.
async fn reserve_volumes(home: &BackupContext, app: &App, instance: &str) -> Result<(), Halt> {
    let (store, namespace) = (&home.store, app.metadata.namespace.clone().unwrap_or_default());
    let mut unowned = home.backends.volumes.list().await?;
    unowned.retain(|it| it.data_dir.instance == instance && store.by_uid(&it.marker).is_none());
    let name = |path: &str| Key::of::<Volume>(&namespace, child_name(app.name(), path));
    Ok(store
        .reserve_uids(unowned.into_iter().map(|it| (name(&it.data_dir.path), it.marker)).collect())
        .await?)
}

/// State that only a newer version has becomes empty, as in a rollback.
fn replaced_paths(description: &Description, live: Option<&App>) -> Vec<String> {
    let of_live = live.and_then(|app| app.status.as_ref()).into_iter().flat_map(|status| &status.data);
    let newer = of_live.filter(|it| {
        it.class == DataClass::State && description.data.iter().all(|saved| saved.path != it.path)
    });
    description.paths(DataClass::State).into_iter().chain(newer.map(|it| it.path.clone())).collect()
}
