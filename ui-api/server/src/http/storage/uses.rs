//! What depends on each Disk and drive. The answers come from statuses, so they also cover Disks that are unplugged or
//! removed, and machines that are offline.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use hearth_api::List;
use hearth_api::storage::DiskUse;
use hearth_controllers::storage::erasure::list_data_file_systems;
use hearth_controllers::storage::folder::{find_folder, used_folders};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::paths::{split_path, split_reference};
use hearth_kinds::{App, Disk, Folder, Share, Volume};
use hearth_meta::ObjectRef;

use crate::http::state::Authorized;

pub(super) async fn list(Authorized(access): Authorized) -> Json<List<DiskUse>> {
    let store = &access.store().on_all_nodes();
    let mut by_disk = BTreeMap::<(String, String), BTreeSet<ObjectRef>>::new();
    let kinds = [Query::of::<App>(), Query::of::<Folder>(), Query::of::<Share>()];
    for object in kinds.iter().flat_map(|query| store.list(query).items) {
        for data in list_data_of(store, &object) {
            for disk in list_disks_of(store, &data) {
                by_disk.entry((disk, data.node().to_owned())).or_default().insert(object.key().reference());
            }
        }
    }
    let uses = by_disk.into_iter().map(|((disk, node), dependents)| DiskUse {
        is_removed: store.get(&Key::of::<Disk>("", &disk)).is_none(),
        dependents: dependents.into_iter().collect(),
        disk,
        node,
    });
    Json(uses.collect())
}

/// Returns the object itself, and the Volumes and Folders that it needs.
fn list_data_of(store: &Store, object: &Arc<Object>) -> Vec<Arc<Object>> {
    let namespace = object.key().namespace;
    let of_app = object.spec_of::<App>().into_iter().flat_map(|spec| {
        let granted = spec.permissions.folders.iter().map(|grant| &grant.folder);
        granted
            .chain(spec.data.iter().filter_map(|data| data.folder.as_ref()))
            .map(|it| split_reference(it).0)
    });
    let names = of_app.chain(used_folders(object).map(|(name, _)| name));
    let mut data = Vec::from_iter(names.filter_map(|name| find_folder(store, &namespace, name)));
    data.extend(store.dependents(object.uid()).iter().filter(|it| it.is::<Volume>()).cloned());
    data.push(Arc::clone(object));
    data
}

/// Returns the names of the Disks with the data of an App, a Volume or a Folder, including the members of a pool.
fn list_disks_of(store: &Store, data: &Object) -> Vec<String> {
    let of_app = data.status_of::<App>().and_then(|status| status.storage.as_deref());
    let of_folder = data.status_of::<Folder>().and_then(|status| {
        status.storage.as_deref().or_else(|| Some(split_path(status.path.as_deref()?)?.0))
    });
    let disk = of_app.or(of_folder);
    let members = disk.and_then(|name| store.find::<Disk>("", name)).map(|it| it.spec.combine.clone());
    let recorded = read_record(data).into_iter().flat_map(BTreeMap::keys).cloned();
    disk.map(str::to_owned).into_iter().chain(members.unwrap_or_default()).chain(recorded).collect()
}

fn read_record(data: &Object) -> Option<&BTreeMap<String, String>> {
    let of_volume = data.status_of::<Volume>().map(|status| &status.disk_uuids);
    of_volume.or_else(|| Some(&data.status_of::<Folder>()?.disk_uuids))
}

fn list_volumes_and_folders(store: &Store) -> Vec<Arc<Object>> {
    [Query::of::<Volume>(), Query::of::<Folder>()].iter().flat_map(|query| store.list(query).items).collect()
}

/// Lists the Apps and Folders whose data was last found on one of these file systems.
pub(super) fn list_data_on(store: &Store, uuids: &[&str]) -> Vec<ObjectRef> {
    let is_listed = |uuid: &String| uuids.iter().any(|listed| listed.eq_ignore_ascii_case(uuid));
    let mut found = list_volumes_and_folders(store);
    found.retain(|data| list_data_file_systems(data).iter().any(is_listed));
    let owners = found.iter().map(|data| {
        let app = data.owners().filter_map(|uid| store.by_uid(uid)).find(|owner| owner.is::<App>());
        app.as_ref().filter(|_| data.is::<Volume>()).unwrap_or(data).key().reference()
    });
    BTreeSet::from_iter(owners).into_iter().collect()
}

/// Returns the name that a file system had as a Disk, if data on it is still needed.
pub(super) fn find_former_disk(store: &Store, uuid: &str) -> Option<String> {
    list_volumes_and_folders(store).iter().find_map(|data| {
        let (name, _) = read_record(data)?.iter().find(|(_, known)| known.eq_ignore_ascii_case(uuid))?;
        Some(name.clone())
    })
}
