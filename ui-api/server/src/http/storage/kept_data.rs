//! Finds the drives on which uninstalled apps have kept their data, so that the confirmation to erase a drive names them.
//!
//! Such an app has no objects left. Its machine still knows the name of its Disk, and the audit log has the file systems
//! that had this name. If several had it, each of them counts.

use std::collections::BTreeSet;

use hearth_api::storage::Drive;
use hearth_backends::Backends;
use hearth_controllers::apps::app::{RECORD, Record};
use hearth_engine::store::HistoryRow;
use hearth_engine::{Key, Store, WriteError};
use hearth_kinds::Disk;
use hearth_meta::ObjectRef;
use serde::Deserialize;

use super::DETAIL_TIMEOUT;

pub(super) async fn add_to_drives(drives: &mut [Drive], backends: &Backends, store: &Store) {
    let unused = Vec::from_iter(drives.iter_mut().filter(|drive| !list_unused_uuids(drive).is_empty()));
    if unused.is_empty() {
        return;
    }
    let search = tokio::time::timeout(DETAIL_TIMEOUT, list_removed_apps(backends, store));
    let removed = search.await.ok().and_then(Result::ok);
    for drive in unused {
        let uuids = list_unused_uuids(drive);
        drive.kept_data = removed.as_ref().map(|removed| {
            let here = removed.iter().filter(|(_, used)| !used.is_disjoint(&uuids));
            BTreeSet::from_iter(here.map(|(app, _)| app.clone())).into_iter().collect()
        });
    }
}

/// The UUIDs, in lower case, of the drive's file systems that belong to no Disk.
fn list_unused_uuids(drive: &Drive) -> BTreeSet<String> {
    let unused = drive.partitions.iter().filter(|it| it.disk.is_none() && it.mount_point.is_none());
    unused.filter_map(|it| it.uuid.as_deref()).map(str::to_ascii_lowercase).collect()
}

/// Lists the uninstalled apps whose data is on a Disk, each with that Disk's file systems.
async fn list_removed_apps(
    backends: &Backends,
    store: &Store,
) -> anyhow::Result<Vec<(ObjectRef, BTreeSet<String>)>> {
    let mut removed = Vec::new();
    for instance in backends.instance_files.list_instances().await? {
        if store.by_uid(&instance).is_some() {
            continue;
        }
        let files = backends.instance_files.load_files(&instance).await?;
        let Some(record) = files.and_then(|files| Record::parse(files.get(RECORD)?).ok()) else { continue };
        let placement = backends.moves.find_placement(&instance).await?;
        if let Some(disk) = placement.place.disk() {
            removed.push((record.app.key().reference(), list_past_uuids(store, disk).await?));
        }
    }
    Ok(removed)
}

/// The fields of a Disk spec in the audit log that lead to its file systems. The spec may be in an older format.
#[derive(Default, Deserialize)]
struct PastDisk {
    uuid: Option<String>,
    combine: Option<Vec<String>>,
}

impl PastDisk {
    fn read(row: &HistoryRow) -> Self {
        Self::deserialize(&row.spec).unwrap_or_default()
    }
}

/// The UUIDs, in lower case, of all file systems that a Disk of this name has used, including those of a pool's members.
async fn list_past_uuids(store: &Store, disk: &str) -> Result<BTreeSet<String>, WriteError> {
    let mut rows = store.history(&Key::of::<Disk>("", disk)).await?;
    let members = rows.iter().filter_map(|row| PastDisk::read(row).combine).flatten();
    let members = BTreeSet::from_iter(members);
    for member in members {
        rows.extend(store.history(&Key::of::<Disk>("", member.as_str())).await?);
    }
    Ok(rows.iter().filter_map(|row| PastDisk::read(row).uuid).map(|uuid| uuid.to_ascii_lowercase()).collect())
}
