//! What takes up the space on the server's disk: the answer of `GET /hearth/v1/disk`.

use std::collections::BTreeMap;

use hearth_api::usage::{Capacity, DiskUsage, Item, ItemKind};
use hearth_backends::file_systems::{SpaceUse, SpaceUser};
use hearth_backends::{BackendError, InstanceFiles};
use hearth_controllers::app::{RECORD, Record};
use hearth_engine::{Object, Store};

use crate::capacity;
use crate::system::bundle;

pub const PATH: &str = "/hearth/v1/disk";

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
            SpaceUser::Data { instance }
            | SpaceUser::Snapshots { instance }
            | SpaceUser::BackupCopy { instance } => match store.by_uid(instance) {
                Some(app) if matches!(user, SpaceUser::Data { .. }) => (ItemKind::AppData, name_of(&app)),
                Some(app) if matches!(user, SpaceUser::BackupCopy { .. }) => {
                    (ItemKind::BackupCopy, name_of(&app))
                }
                Some(app) => (ItemKind::Snapshots, name_of(&app)),
                None => {
                    let files = instance_files.load_files(instance).await?.unwrap_or_default();
                    match files.get(RECORD).and_then(|bytes| Record::parse(bytes).ok()) {
                        Some(record) => (ItemKind::RemovedApp, name_of(&record.app)),
                        None => (ItemKind::AppData, (None, instance.clone())),
                    }
                }
            },
        };
        items.push(Item { kind, namespace, name, bytes, files, is_partial });
    }
    items.sort_by_key(|item| std::cmp::Reverse(item.bytes));
    let (capacity, explained) = (capacity::of_disk(store), items.iter().map(|item| item.bytes).sum());
    let other_bytes = capacity.map_or(0, Capacity::used_bytes).saturating_sub(explained);
    let mut bytes_by_namespace = BTreeMap::new();
    for (namespace, bytes) in items.iter().filter_map(|item| Some((item.namespace.clone()?, item.bytes))) {
        *bytes_by_namespace.entry(namespace).or_default() += bytes;
    }
    let unused = items.iter().filter(|item| !matches!(item.kind, ItemKind::AppData | ItemKind::Folder));
    let freeable_bytes = unused.map(|item| item.bytes).sum();
    Ok(DiskUsage { capacity, items, other_bytes, bytes_by_namespace, freeable_bytes })
}
