//! Handles an app that kept running on another (*joined*) machine while the main machine, which has the configuration
//! database, was lost. The app's data is newer than any backup, so a restore recreates only its API objects and leaves
//! the data alone.
//!
//! The App's spec comes from the backup, since a joined machine must not choose which Secrets it gets. The object UIDs,
//! Volumes and Snapshots come from the machine, which keeps a recovery `Record` for each app.

use hearth_engine::{Key, Object, Query};
use hearth_kinds::backup::ItemStatus;
use hearth_kinds::{Machine, Restore, SYSTEM, Snapshot, Volume, database_server};
use hearth_meta::labels::{LINEAGE, OWNER_UID, UID};
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

use super::app::Restored;
use super::secrets;
use crate::apps::app::{RECORD, Record};
use crate::operations::backups::BackupContext;
use crate::operations::backups::joined::node_of_item;
use crate::operations::backups::procedure::{Halt, write_options};
use crate::support::naming::child_name;
use crate::support::typed::ResourceExt;

/// Annotation on an App that was recreated in this way: the UID of the Restore that did it.
const TAKEN_BACK_BY: &str = "hearth.dev/taken-back-by";

/// Recreates the app's objects if the app has survived on its machine. Returns whether it has, in which case it needs
/// no data from the backup.
pub(super) async fn take_back(
    home: &BackupContext,
    restore: &Restore,
    saved: Restored,
    item: &mut ItemStatus,
) -> Result<bool, Halt> {
    if let Some(live) = home.store.by_uid(saved.app.uid()) {
        // The App exists. If this Restore created it, the phase is being repeated after a crash.
        return Ok(live.annotation(TAKEN_BACK_BY) == Some(restore.uid()));
    }
    if home.store.get(&Object::from_typed(&saved.app).key()).is_some() {
        return Ok(false);
    }
    if restore.spec.node.is_none() {
        check_not_moved(home, &saved, item).await?;
    }
    let record = if item.node.is_some() { find_record(home, saved.app.uid()).await? } else { None };
    let Some(record) = record else { return Ok(false) };
    adopt(home, restore, (saved, record), item).await.map(|()| true)
}

/// Reads the machine's recovery record for the App with the UID `instance`. Returns it only if the app was not deleted,
/// and if the lost server wrote it, whose ID (`lineage`) differs from this server's.
async fn find_record(home: &BackupContext, instance: &str) -> Result<Option<Record>, Halt> {
    let files = home.backends.instance_files.load_files(instance).await.map_err(Halt::for_item_only)?;
    let record = files.and_then(|files| Record::parse(files.get(RECORD)?).ok());
    Ok(record.filter(|it| {
        it.app.uid() == instance && !it.is_deleted && it.lineage.as_deref() != Some(home.store.lineage())
    }))
}

/// Refuses to restore an app on one machine if it has moved to another since the backup. A machine that doesn't respond
/// may be lost too, so it only causes a note.
pub(super) async fn check_not_moved(
    home: &BackupContext,
    saved: &Restored,
    item: &mut ItemStatus,
) -> Result<(), Halt> {
    let generation = |record: Option<Record>| record?.app.metadata.generation;
    let at_backup = generation(saved.files.get(RECORD).and_then(|bytes| Record::parse(bytes).ok()));
    let (machines, mut unreachable) = (home.store.list(&Query::of::<Machine>()).items, Vec::new());
    for node in machines.iter().map(|it| it.name()).filter(|it| ![MAIN, node_of_item(item)].contains(it)) {
        let record = async { find_record(&home.on(node)?, saved.app.uid()).await };
        match record.await.map(generation) {
            Ok(found) if found > at_backup => {
                let command = format!("hearth backup restore {} --node {node}", item.item);
                return Err(text!(
                    MovedSinceBackup,
                    "The app was migrated to {node} after the backup; run `{command}` to recover it with its newer data"
                )
                .into());
            }
            Ok(_) => {}
            Err(_) => unreachable.push(node),
        }
    }
    if !unreachable.is_empty() && item.source.as_ref().is_some_and(|it| !it.is_own) {
        item.message = Some(text!(
            MayHaveMovedSinceBackup,
            "No response from {nodes}; if the app was migrated there after the backup, its newer data is still there",
            nodes = unreachable.join(", ")
        ));
    }
    Ok(())
}

async fn adopt(
    home: &BackupContext,
    restore: &Restore,
    (saved, record): (Restored, Record),
    item: &mut ItemStatus,
) -> Result<(), Halt> {
    let (store, mut app, node) = (&home.store, saved.app, node_of_item(item).to_owned());
    app.spec.storage = home.backends.moves.find_placement(app.uid()).await?.place.disk().map(str::to_owned);
    app.metadata.annotations.get_or_insert_default().insert(TAKEN_BACK_BY.into(), restore.uid().into());
    let app = Object::from_typed(&app);
    reserve_uids(home, &app, &node).await?;
    secrets::restore(store, saved.secrets, app.uid(), item).await?;
    store.restore(app.clone(), &write_options()).await?;
    let mut parts = record.children;
    // Not its Network, whose subnet would count in the proxy's rules. A record makes the App the only owner of each part.
    parts.retain(|part| {
        let of_volume = part.spec_of::<Volume>().map(|spec| &spec.instance);
        let instance = of_volume.or_else(|| Some(&part.spec_of::<Snapshot>()?.instance));
        is_part(&part.key(), &app) && instance.is_some_and(|instance| instance == app.uid())
    });
    // The App's controller may have been faster, and creates what is refused here.
    let options = write_options();
    futures::future::join_all(Vec::from_iter(parts.into_iter().map(|part| store.restore(part, &options))))
        .await;
    let settings = if record.app.spec() == app.spec() {
        Text::default()
    } else {
        text!(SettingsFromBackup, ", but its settings come from the backup")
    };
    item.message = Some(text!(SurvivorKeepsData, "The app keeps its newer data on {node}{settings}"));
    Ok(())
}

fn is_part(key: &Key, app: &Object) -> bool {
    Some(&key.namespace) == app.metadata.namespace.as_ref() && key.name.starts_with(app.name())
}

/// Those of the app's resources, and of the database servers of its machine.
pub(super) async fn reserve_uids(home: &BackupContext, app: &Object, node: &str) -> Result<(), Halt> {
    let (store, backends, mut uids) = (&home.store, &home.backends, Vec::new());
    let is_of_server = |key: &Key| key.namespace == SYSTEM && key.name.contains(&format!("-on-{node}"));
    let (containers, networks) = (backends.containers.list(None).await?, backends.networks.list().await?);
    let mut resources =
        Vec::from_iter(containers.into_iter().map(|it| (home.naming.key("Container", &it.name), it.labels)));
    resources.extend(networks.into_iter().map(|it| (home.naming.key("Network", &it.name), it.labels)));
    for (key, labels) in resources {
        let (Some(key), Some(uid), Some(lineage)) = (key, labels.get(UID), labels.get(LINEAGE)) else {
            continue;
        };
        if is_of_server(&key) || is_part(&key, app) && labels.get(OWNER_UID).is_some_and(|it| it == app.uid())
        {
            if lineage != store.lineage() && !store.is_adopted(lineage) {
                store.adopt_lineage(lineage).await?;
            }
            uids.push((key, uid.clone()));
        }
    }
    for listed in backends.volumes.list().await? {
        let (instance, path) = (listed.data_dir.instance, listed.data_dir.path);
        let of_server = Key::of::<Volume>(SYSTEM, &path);
        if instance == app.uid() {
            uids.push((Key::of::<Volume>(app.key().namespace, child_name(app.name(), &path)), listed.marker));
        } else if instance == database_server::INSTANCE && is_of_server(&of_server) {
            uids.push((of_server, listed.marker));
        }
    }
    uids.retain(|(key, uid)| store.get(key).is_none() && store.by_uid(uid).is_none());
    Ok(store.reserve_uids(uids).await?)
}
