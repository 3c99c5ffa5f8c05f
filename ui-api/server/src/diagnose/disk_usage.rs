//! What takes up the space on the server's disk: the answer of `GET /hearth/v1/disk`.

use hearth_backends::file_systems::{SpaceUse, SpaceUser};
use hearth_backends::{BackendError, InstanceFiles};
use hearth_controllers::app::{RECORD, Record};
use hearth_engine::{Object, Store};
use serde::{Deserialize, Serialize};

use crate::capacity::Capacity;
use crate::system::bundle;

pub const PATH: &str = "/hearth/v1/disk";

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DiskUsage {
    /// Absent if the system does not report it.
    pub capacity: Option<Capacity>,
    /// The largest first.
    pub items: Vec<Item>,
    /// What no item explains: the system, Docker's images, Hearth itself and other programs.
    pub other_bytes: u64,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Item {
    pub kind: ItemKind,
    /// That of the app or the Folder. Absent for data of no known app, whose name is that of its directory.
    pub namespace: Option<String>,
    pub name: String,
    pub bytes: u64,
    pub files: u64,
    /// Not all of it was read, so it is at least this large.
    pub is_partial: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ItemKind {
    AppData,
    Snapshots,
    /// The data that an app left when it was removed.
    RemovedApp,
    Folder,
}

/// Gives the measured trees the names that people know.
pub(crate) async fn describe(
    uses: Vec<SpaceUse>,
    store: &Store,
    instance_files: &dyn InstanceFiles,
) -> Result<DiskUsage, BackendError> {
    let name_of = |app: &Object| (app.metadata.namespace.clone(), app.name().to_owned());
    let mut items = Vec::new();
    for SpaceUse { user, bytes, files, is_partial } in uses {
        let (kind, (namespace, name)) = match &user {
            _ if files == 0 && !is_partial => continue,
            SpaceUser::Folder { namespace, name } => {
                (ItemKind::Folder, (Some(namespace.clone()), name.clone()))
            }
            SpaceUser::Data { instance } if instance == bundle::INSTANCE => continue,
            SpaceUser::Data { instance } | SpaceUser::Snapshots { instance } => {
                match store.by_uid(instance) {
                    Some(app) if matches!(user, SpaceUser::Data { .. }) => (ItemKind::AppData, name_of(&app)),
                    Some(app) => (ItemKind::Snapshots, name_of(&app)),
                    None => {
                        let files = instance_files.load_files(instance).await?.unwrap_or_default();
                        match files.get(RECORD).and_then(|bytes| Record::parse(bytes).ok()) {
                            Some(record) => (ItemKind::RemovedApp, name_of(&record.app)),
                            None => (ItemKind::AppData, (None, instance.clone())),
                        }
                    }
                }
            }
        };
        items.push(Item { kind, namespace, name, bytes, files, is_partial });
    }
    items.sort_by_key(|item| std::cmp::Reverse(item.bytes));
    let (capacity, explained) = (Capacity::of_disk(store), items.iter().map(|item| item.bytes).sum());
    let other_bytes = capacity.map_or(0, Capacity::used_bytes).saturating_sub(explained);
    Ok(DiskUsage { capacity, items, other_bytes })
}
