//! Restores one app: in place, after it was removed, on a new machine, or as a copy.
//!
//! ```text
//! Pending: download State -> RestoringFiles -> Replacing: exchange State, version and Secrets -> Starting
//! ```
//!
//! The app runs until `Replacing`, which needs no network. Once that has exchanged anything, it only moves forward. An App
//! that does not exist is created last, so that it never starts without its data.

use std::collections::BTreeMap;

use hearth_backends::snapshots::{SnapshotId, SnapshotState};
use hearth_backends::transfers::{Destination, Saved, Work};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_engine::controller::{StepError, content_hash};
use hearth_engine::{Key, Object, WriteOptions};
use hearth_kinds::app::DataClass;
use hearth_kinds::backup::{Item, ItemPhase};
use hearth_kinds::snapshot::SnapshotReason;
use hearth_kinds::{App, Restore, Snapshot, SnapshotSpec, SnapshotStatus, Volume};
use hearth_meta::labels::{APP, OWNER_UID};
use hearth_meta::{Reason, Time};

use super::{copy, files, secrets, storage};
use crate::app::{data_folders, owner, restored};
use crate::backups::Home;
use crate::backups::description::{Description, SavedDirectory, portable};
use crate::backups::procedure::{Halt, Phase, write_options};
use crate::backups::waits::{is_stopped, not_stopped};
use crate::naming::{child_name, dns_label};
use crate::typed::ResourceExt;

type Files = BTreeMap<String, Vec<u8>>;

/// The App that a restore leads to, as it is created if it does not exist.
pub(super) struct Restored {
    pub(super) app: App,
    pub(super) files: Files,
    pub(super) secrets: Vec<Object>,
}

/// A UID that stays the same when a phase is repeated.
pub(super) fn derive_uid(restore: &Restore, purpose: &str) -> String {
    let hash = content_hash(format!("{} {purpose}", restore.uid()).as_bytes());
    format!("{}-{}-8{}-8{}-{}", &hash[..8], &hash[8..12], &hash[13..16], &hash[17..20], &hash[20..])
}

pub(super) fn snapshot_id(restore: &Restore, instance: &str) -> SnapshotId {
    SnapshotId { instance: instance.to_owned(), uid: derive_uid(restore, &format!("snapshot of {instance}")) }
}

fn read(restore: &Restore, item: &str, description: &Description) -> Result<Restored, String> {
    let Item::App { namespace, name } = item.parse()? else { return Err(format!("{item} is no app")) };
    let mut app: App = portable(&Object::from_typed(&description.find::<App>()?)).typed()?;
    (app.metadata.name, app.metadata.namespace) = (Some(name), Some(namespace.clone()));
    let restored =
        Restored { app, files: description.files(), secrets: secrets::of(description, &namespace) };
    if copy::is_copy(restore) { copy::make(restore, restored) } else { Ok(restored) }
}

/// The phases in which the app still runs.
pub(super) async fn prepare(
    home: &Home,
    restore: &Restore,
    (from, mut description): (Saved, Description),
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let app = read(restore, &phase.item.item, &description)?.app;
    if let Some(live) = home.store.get(&Object::from_typed(&app).key()) {
        let live = live.typed()?;
        description.keep_files_of(&live);
        for moved in description.data.extract_if(.., |it| data_folders::find(&live, &it.path).is_some()) {
            phase.item.message =
                Some(format!("{} has become a Folder since, which is left as it is", moved.path));
        }
    }
    let Some(instance) = phase.item.instance.clone() else {
        let (disk, app) = (app.spec.storage.clone(), Object::from_typed(&app));
        let instance = match home.store.get(&app.key()) {
            Some(_) if copy::is_copy(restore) => {
                return Err(format!("{} exists; choose another name", app.key()).into());
            }
            Some(live) => live.uid().to_owned(),
            None => {
                let instance = check_new(home, app, &description).await?;
                storage::place(home, &instance, disk.as_deref(), phase).await?;
                instance
            }
        };
        let (id, paths) = (snapshot_id(restore, &instance), description.paths(DataClass::State));
        phase.complete(Work::Download { from, id, paths }).await?;
        (phase.item.instance, phase.item.phase) = (Some(instance), ItemPhase::RestoringFiles);
        return Ok(());
    };
    for SavedDirectory { path, uid, gid, mode, .. } in
        description.data.iter().filter(|it| it.class == DataClass::Files)
    {
        let data_dir = DataDir { instance: instance.clone(), path: path.clone() };
        let marker = claim(home, restore, &data_dir).await?;
        home.backends.volumes.create(&data_dir, &marker, Some((*uid, *gid)), Some(*mode), None).await?;
        let selection = if copy::is_copy(restore) {
            files::select(&app.spec.needed_files, path)
        } else {
            Some(files::everything(restore))
        };
        if let Some(selection) = selection {
            files::restore_into(Destination::DataDir(data_dir), selection, (restore, from.clone()), phase)
                .await?;
        }
    }
    // Whether a copy has what it needs shows when it starts.
    phase.item.left_out.retain(|_| !copy::is_copy(restore));
    phase.item.phase = ItemPhase::Replacing;
    Ok(())
}

/// Finds a conflict of its address or its ports before the download, and returns its UID.
async fn check_new(home: &Home, app: Object, description: &Description) -> Result<String, Halt> {
    let app = home.store.restore(app, &WriteOptions { dry_run: true, ..write_options() }).await?;
    // Without its record it is on the Disk of an earlier installation, and cannot be adopted.
    let is_recorded = home.backends.instance_files.load_files(app.uid()).await?.is_some();
    let is_at_home = home.backends.moves.find_placement(app.uid()).await?.place.disk().is_none();
    for path in description.paths(DataClass::State).into_iter().filter(|_| is_recorded || is_at_home) {
        // That State may be newer, and without an App no Snapshot could bring it back.
        if matches!(
            home.backends.volumes.inspect(&DataDir { instance: app.uid().to_owned(), path }).await?,
            DataDirState::Present(_)
        ) {
            let Key { namespace, name, .. } = app.key();
            let command = format!("hearth recover adopt app/{namespace}/{name}");
            return Err(format!(
                "Its data was kept when it was removed; bring it back with `{command}`, and then restore it"
            )
            .into());
        }
    }
    Ok(app.uid().to_owned())
}

/// The marker that a data directory must have. A directory that has lost it gets it back.
async fn claim(home: &Home, restore: &Restore, data_dir: &DataDir) -> Result<String, Halt> {
    let is_its_volume =
        |child: &&std::sync::Arc<Object>| child.is::<Volume>() && child.spec()["path"] == data_dir.path;
    let volume =
        home.store.dependents(&data_dir.instance).iter().find(is_its_volume).map(|it| it.uid().to_owned());
    let new = || derive_uid(restore, &data_dir.to_string());
    match home.backends.volumes.inspect(data_dir).await? {
        DataDirState::Present(found) => {
            let marker = volume.or(found.marker.clone()).unwrap_or_else(new);
            if found.marker.as_ref() != Some(&marker) {
                home.backends.volumes.adopt(data_dir, found.marker.as_deref(), &marker).await?;
            }
            Ok(marker)
        }
        DataDirState::Absent => Ok(volume.unwrap_or_else(new)),
        DataDirState::DiskMissing(disk) => Err(storage::not_mounted(&disk)),
        DataDirState::Unsafe(found) => {
            Err(format!("Its data directory {} cannot be used: {found}; remove that", data_dir.path).into())
        }
    }
}

/// The phase `Replacing`.
pub(super) async fn replace(home: &Home, restore: &Restore, phase: &mut Phase<'_>) -> Result<(), Halt> {
    let id = snapshot_id(restore, phase.item.instance.as_deref().unwrap_or_default());
    let result = exchange(home, restore, &id, phase).await;
    if let Err(Halt::Failed(message) | Halt::TargetFailed(message)) = &result
        && home.store.by_uid(&id.instance).is_some()
        && matches!(
            home.backends.snapshots.inspect(&id).await?,
            Some(SnapshotState::Replacing | SnapshotState::Complete(_))
        )
    {
        // The app must not run on data of another version.
        return Err(Halt::Retry(StepError::new(Reason::StepFailed, message)));
    }
    result?;
    files::finish(phase)?;
    // The data of the next app is more urgent than the start of this one.
    if !restore.spec.is_whole_home() {
        phase.item.phase = ItemPhase::Starting;
    }
    Ok(())
}

async fn exchange(
    home: &Home,
    restore: &Restore,
    id: &SnapshotId,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let (store, backends, instance) = (&home.store, &home.backends, &id.instance);
    let live = store.by_uid(instance).map(|app| app.typed::<App>()).transpose()?;
    if !is_stopped(store, &phase.item, &restore.reference()) {
        return Err(not_stopped());
    }
    let snapshot = phase.item.snapshot.clone().unwrap_or_default();
    let mut description = Description::parse(
        &phase.complete(Work::DescribeAgain { snapshot }).await?.description.unwrap_or_default(),
    )?;
    live.iter().for_each(|live| description.keep_files_of(live));
    let mut restored = read(restore, &phase.item.item, &description)?;
    restored.app.spec.storage =
        backends.moves.find_placement(instance).await?.place.disk().map(str::to_owned);
    let mut files = match &live {
        Some(_) => restored::in_place(
            backends.instance_files.load_files(instance).await?.unwrap_or_default(),
            &restored.files,
        )?,
        None => restored::recreated(&restored.app, store.lineage(), restored.files)?,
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
    let replaced = live.as_ref().filter(|_| !copy::is_copy(restore));
    if let Some(snapshot) = replaced.and_then(|app| replaced_data(app, id, paths, taken_at)) {
        if store.by_uid(&id.uid).is_none() {
            store.restore(Object::from_typed(&snapshot), &write_options()).await?;
        }
        phase.item.message = Some(format!(
            "The State that it replaced is kept for 7 days, as the snapshot {}",
            snapshot.name()
        ));
    } else if replaced.is_some() {
        phase.item.message = Some(format!(
            "The State that it replaced is kept for 7 days, in instances/{instance}/snapshots/{}",
            id.uid
        ));
    }
    backends.instance_files.save_files(instance, &files).await?;
    // The Volumes that the App creates must be those that the markers name.
    let namespace = restored.app.metadata.namespace.clone().unwrap_or_default();
    let unowned = backends
        .volumes
        .list()
        .await?
        .into_iter()
        .filter(|it| it.data_dir.instance == *instance && store.by_uid(&it.marker).is_none());
    let name = |path: &str| Key::of::<Volume>(&namespace, child_name(restored.app.name(), path));
    store.reserve_uids(unowned.map(|it| (name(&it.data_dir.path), it.marker)).collect()).await?;
    if live.is_none() {
        store.restore(Object::from_typed(&restored.app), &write_options()).await?;
    }
    secrets::restore(store, restored.secrets, instance, &mut phase.item).await
}

/// State that only a newer version has becomes empty, as in a rollback.
fn replaced_paths(description: &Description, live: Option<&App>) -> Vec<String> {
    let of_live = live.and_then(|app| app.status.as_ref()).into_iter().flat_map(|status| &status.data);
    let newer = of_live.filter(|it| {
        it.class == DataClass::State && description.data.iter().all(|saved| saved.path != it.path)
    });
    description.paths(DataClass::State).into_iter().chain(newer.map(|it| it.path.clone())).collect()
}

/// The Snapshot with which a rollback undoes the restore. An app that never ran has nothing to return to.
fn replaced_data(app: &App, id: &SnapshotId, paths: Vec<String>, taken_at: Time) -> Option<Snapshot> {
    let spec = SnapshotSpec {
        app: app.name().to_owned(),
        instance: id.instance.clone(),
        reason: SnapshotReason::BeforeRollback,
        revision: app.status.as_ref()?.revision.clone()?,
        paths,
        restore_from: None,
    };
    let mut snapshot =
        Snapshot::new(&format!("{}-restore-{}", dns_label(app.name(), 44), &id.uid[..8]), spec);
    snapshot.metadata.namespace.clone_from(&app.metadata.namespace);
    snapshot.metadata.uid = Some(id.uid.clone());
    snapshot.metadata.labels = Some(
        [(APP, app.name()), (OWNER_UID, app.uid())].map(|(name, value)| (name.into(), value.into())).into(),
    );
    snapshot.metadata.owner_references = Some(vec![owner(app.name(), app.uid())]);
    snapshot.status = Some(SnapshotStatus { taken_at: Some(taken_at), ..SnapshotStatus::default() });
    Some(snapshot)
}
