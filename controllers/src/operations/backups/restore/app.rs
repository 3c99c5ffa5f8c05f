//! Restores one app from a backup: over the installed app, after it was removed, on a new machine, or as a copy. An
//! app's data is either *State*, such as its database, which is replaced as a whole, or user *Files*.
//!
//! The phase `Pending` downloads the State, and `RestoringFiles` restores the Files. The app keeps running meanwhile,
//! unless it is a file sync app. `Replacing` needs no network: it swaps in the State, version and Secrets while the app
//! is stopped, and never rolls back once it has begun. `Starting` waits for the app to be healthy. An App that does not
//! exist yet is created last, so that it never starts without its data.

use std::collections::BTreeMap;

use hearth_backends::Backends;
use hearth_backends::snapshots::SnapshotId;
use hearth_backends::transfers::{Destination, Saved, Work};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_engine::controller::content_hash;
use hearth_engine::{Key, Object, Store, WriteOptions};
use hearth_kinds::app::DataClass;
use hearth_kinds::backup::{Item, ItemPhase, ItemStatus};
use hearth_kinds::{App, Restore, Volume};
use hearth_meta::node::{ANY, MAIN, node_of, set_node};
use hearth_meta::{Text, text};

use super::{copy, files, lost_disks, machine, secrets, storage, survivor};
use crate::apps::app::{data_folders, database_directory, restored};
use crate::operations::backups::description::{Description, SavedDirectory, portable};
use crate::operations::backups::joined::{find_object, node_of_item};
use crate::operations::backups::procedure::{Halt, Phase, write_options};
use crate::operations::backups::{BackupContext, lost, missing_files};
use crate::support::typed::ResourceExt;

type Files = BTreeMap<String, Vec<u8>>;

/// The App from the backup, with its package files and Secrets, ready to be created if it does not exist.
pub(super) struct Restored {
    pub(super) app: App,
    pub(super) files: Files,
    pub(super) secrets: Vec<Object>,
}

/// Derives a UUID-shaped ID from the Restore and `purpose`, so that a phase that is repeated gets the same ID.
pub(super) fn derive_uid(restore: &Restore, purpose: &str) -> String {
    let hash = content_hash(format!("{} {purpose}", restore.uid()).as_bytes());
    format!("{}-{}-8{}-8{}-{}", &hash[..8], &hash[8..12], &hash[13..16], &hash[17..20], &hash[20..])
}

/// Returns the ID of the local snapshot that this Restore uses to swap the State of the App with the UID `instance`.
pub(super) fn snapshot_id(restore: &Restore, instance: &str) -> SnapshotId {
    SnapshotId { instance: instance.to_owned(), uid: derive_uid(restore, &format!("snapshot of {instance}")) }
}

/// Builds the App to restore from the backup's metadata (`description`), with the name and machine that `status` has.
pub(super) fn read(
    restore: &Restore,
    status: &ItemStatus,
    description: &Description,
) -> Result<Restored, Text> {
    let (item, node) = (&status.item, node_of_item(status));
    let Item::App { namespace, name } = item.parse().map_err(Text::detail)? else {
        return Err(text!(ItemIsNoApp, "{item} is not an app"));
    };
    let mut app: App = portable(&Object::from_typed(&description.find::<App>()?)).typed()?;
    (app.metadata.name, app.metadata.namespace) = (Some(name), Some(namespace.clone()));
    let restored =
        Restored { app, files: description.files(), secrets: secrets::list_saved(description, &namespace) };
    let mut restored =
        if copy::is_copy(restore) { copy::make(restore, restored).map_err(Text::detail)? } else { restored };
    let App { metadata, spec, .. } = &mut restored.app;
    if spec.replica_count().is_some() && node != MAIN {
        return Err(text!(
            ReplicasOnlyOnMain,
            "The app cannot be restored on {node} because only {main} manages replicas",
            main = MAIN
        ));
    }
    set_node(metadata, node);
    spec.node = spec.node.take().filter(|it| it == node || it == ANY).or_else(|| status.node.clone());
    Ok(restored)
}

/// If the installed app runs as replicas on any machine (`node: Any`) and the backup is of a single-machine app, checks
/// that the backed-up app can run as replicas too.
pub(super) fn check_fits_replicas(
    store: &Store,
    restore: &Restore,
    description: &Description,
    item: &ItemStatus,
) -> Result<(), Text> {
    let live = find_object(store, &item.item)
        .filter(|it| it.spec_of::<App>().is_some_and(|spec| spec.node.as_deref() == Some(ANY)));
    let Some(live) = live.filter(|_| !copy::is_copy(restore)) else { return Ok(()) };
    let (mut app, saved) = (live.typed::<App>()?, description.find::<App>()?);
    if saved.spec.replica_count().is_some() {
        return Ok(());
    }
    // The description has no caches, which the compose file of the saved version may mount.
    let refusal = restored::as_it_ran(&mut app, description.files()).err();
    let databases =
        Vec::from_iter(saved.spec.databases.iter().chain(&app.spec.databases).map(database_directory));
    let reason = match (description.data.iter().find(|it| !databases.contains(&it.path)), refusal) {
        (Some(data), _) => text!(
            ReplicasCannotHaveData,
            "its replicas cannot use the backup's data directory {path}",
            path = data.path
        ),
        (None, Some(refusal)) => {
            text!(ReplicasCannotRunVersion, "cannot run the backup's version ({refusal})")
        }
        (None, None) => return Ok(()),
    };
    Err(text!(
        BackupDoesNotFitReplicas,
        "The app has node: Any, and {reason}; restore a copy with `--as NAME`, or delete the app first"
    ))
}

fn skip_paths_moved_to_folders(description: &mut Description, live: &App, phase: &mut Phase<'_>) {
    for moved in description.data.extract_if(.., |it| data_folders::find(live, &it.path).is_some()) {
        phase.item.message = Some(text!(
            PathBecameFolder,
            "{path} has become a Folder since the backup and was left unchanged",
            path = moved.path
        ));
    }
}

/// Runs the phases during which the app keeps running.
pub(super) async fn prepare(
    home: &BackupContext,
    restore: &Restore,
    (from, mut description): (Saved, Description),
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let saved = read(restore, &phase.item, &description)?;
    let (app, node) = (saved.app.clone(), node_of_item(&phase.item).to_owned());
    let live = home.store.get(&Object::from_typed(&app).key()).map(|it| it.typed::<App>()).transpose()?;
    if phase.item.phase == ItemPhase::Pending
        && !copy::is_copy(restore)
        && Box::pin(survivor::take_back(home, restore, saved, &mut phase.item)).await?
    {
        return files::finish(phase);
    }
    let lost = live.as_ref().filter(|_| machine::is_recovery(restore));
    if let Some(lost) = lost {
        if Box::pin(lost::return_to_original(home, lost, &from, &phase.item)).await? {
            phase.item.message = Some(text!(KeepsNewerData, "The app keeps its newer data on {node}"));
            return files::finish(phase);
        }
        lost::check_app(&home.store, lost, &description, &node).await?;
    }
    if let Some(live) = &live {
        description.keep_files_of(live);
        skip_paths_moved_to_folders(&mut description, live, phase);
    }
    let Some(instance) = phase.item.instance.clone() else {
        let disk = lost_disks::choose_disk_for_app(&home.store, restore, app.spec.storage.as_deref());
        let app = Object::from_typed(&app);
        let instance = match home.store.get(&app.key()) {
            Some(_) if copy::is_copy(restore) => {
                let key = app.key();
                return Err(text!(CopyNameTaken, "{key} already exists; choose a different name").into());
            }
            Some(live) if lost.is_some() => {
                let disk = live.read::<App>()?.spec.storage.as_deref();
                storage::assign_disk(home, live.uid(), disk, phase).await?;
                live.uid().to_owned()
            }
            Some(live) => {
                storage::leave_lost_disk(home, restore, &live, phase).await?;
                live.uid().to_owned()
            }
            None => {
                let instance = check_new(&home.store, &home.backends, app, &description).await?;
                storage::assign_disk(home, &instance, disk.as_deref(), phase).await?;
                instance
            }
        };
        let (id, paths) = (snapshot_id(restore, &instance), description.paths(DataClass::State));
        phase.complete(Work::Download { from, id, paths }).await?;
        (phase.item.instance, phase.item.phase) = (Some(instance), ItemPhase::RestoringFiles);
        return Ok(());
    };
    let directories = Vec::from_iter(description.data.iter().filter(|it| it.class == DataClass::Files));
    if lost.is_none() && !copy::is_copy(restore) && !directories.is_empty() {
        missing_files::wait_for_apps(&home.store, phase).await;
    }
    for SavedDirectory { path, uid, gid, mode, .. } in directories {
        let data_dir = DataDir { instance: instance.clone(), path: path.clone() };
        // From here on, the app has a directory that looks sound and may lack its files.
        if !copy::is_copy(restore) && home.backends.volumes.inspect(&data_dir).await? == DataDirState::Absent
        {
            missing_files::mark(&home.store, &phase.item.item).await?;
        }
        let marker = claim(home, restore, &data_dir).await?;
        home.backends.volumes.create(&data_dir, &marker, Some((*uid, *gid)), Some(*mode), None).await?;
        let selection = if copy::is_copy(restore) {
            files::select(&app.spec.needed_files, path)
        } else {
            Some(files::full_selection(restore))
        };
        if let Some(selection) = selection {
            files::restore_into(Destination::DataDir(data_dir), selection, (restore, from.clone()), phase)
                .await?;
        }
    }
    // It may have returned during the download.
    lost.map(|app| lost::check_is_lost(&home.store, node_of(&app.metadata))).transpose()?;
    // Whether a copy has what it needs shows when it starts.
    phase.item.left_out.retain(|_| !copy::is_copy(restore));
    phase.item.phase = ItemPhase::Replacing;
    Ok(())
}

/// Checks for URL and port conflicts before the download, and returns the App's UID.
pub(super) async fn check_new(
    store: &Store,
    backends: &Backends,
    app: Object,
    description: &Description,
) -> Result<String, Halt> {
    let app = store.restore(app, &WriteOptions { dry_run: true, ..write_options() }).await?;
    // Without its record it is on the Disk of an earlier installation, and cannot be adopted.
    let is_recorded = backends.instance_files.load_files(app.uid()).await?.is_some();
    let is_at_home = backends.moves.find_placement(app.uid()).await?.place.disk().is_none();
    // That State may be newer, and without an App no Snapshot could bring it back.
    if (is_recorded || is_at_home) && has_state(backends, app.uid(), description).await? {
        let Key { namespace, name, .. } = app.key();
        let command = format!("hearth configuration adopt app/{namespace}/{name}");
        return Err(text!(
                AdoptSurvivingAppFirst,
                "The app's data is still on this machine, but the app is missing from the configuration database; recover the app \
                 with `{command}`, then restore it"
            )
            .into());
    }
    Ok(app.uid().to_owned())
}

/// Whether the machine has any of the backed-up State directories of the App with the UID `instance`.
pub(super) async fn has_state(
    backends: &Backends,
    instance: &str,
    description: &Description,
) -> Result<bool, Halt> {
    for path in description.paths(DataClass::State) {
        let data_dir = DataDir { instance: instance.to_owned(), path };
        if matches!(backends.volumes.inspect(&data_dir).await?, DataDirState::Present(_)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The marker that a data directory must have. A directory that has lost it gets it back.
pub(super) async fn claim(
    home: &BackupContext,
    restore: &Restore,
    data_dir: &DataDir,
) -> Result<String, Halt> {
    let is_its_volume = |child: &&std::sync::Arc<Object>| {
        child.spec_of::<Volume>().is_some_and(|spec| spec.path == data_dir.path)
    };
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
        DataDirState::Unsafe(found) => Err(text!(
            RestoreDirectoryUnsafe,
            "The app's data directory {path} cannot be used: {found}; remove whatever is at that path",
            path = data_dir.path,
            found = Text::detail(found)
        )
        .into()),
    }
}
