//! The file systems that hold the system, the data directory, the data of apps and Folders, and what is on each.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use hearth_agent_client::mirror::readings::Readings;
use hearth_backends::file_systems::Space;
use hearth_backends::sensors::{Mount, MountAccess};
use hearth_backends::{BackendError, Backends};
use hearth_controllers::storage::folder::find_folder;
use hearth_engine::store::DiskSpace;
use hearth_engine::{Object, Query, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::{App, Folder, Volume};
use hearth_meta::node::MAIN;
use hearth_meta::{ObjectRef, Reason, Text, text};
use rustix::fs::StatVfsMountFlags;

/// A dead network share never answers, and must not hide the other disks.
const SPACE_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    DataDirectory,
    /// It holds Folders or the data of some apps.
    Data,
    /// It holds only the system.
    System,
}

pub(crate) struct UsedDisk {
    pub(crate) mount_point: String,
    pub(crate) role: Role,
    pub(crate) refuses_writes: bool,
    /// The Folders on it, and the Apps with data or Folders on it.
    pub(crate) users: BTreeSet<ObjectRef>,
    pub(crate) space: Result<DiskSpace, String>,
    /// A directory on it that the agent lets the server ask about.
    directory: String,
}

/// Completes "the disk": the name of a Disk, or else where it is mounted.
pub(crate) fn name_disk(mount_point: &str) -> Text {
    hearth_kinds::paths::split_path(mount_point)
        .map_or_else(|| text!(AtMountPoint, "at {mount_point}"), |(name, _)| Text::verbatim(name))
}

/// The disk of the data directory is first. What is missing is left out, since it reports that itself.
pub(crate) async fn list(store: &Store, backends: &Backends) -> Result<Vec<UsedDisk>, BackendError> {
    let mounts = backends.sensors.mounts().await?;
    let data_dir = store.data_dir().canonicalize().unwrap_or_else(|_| store.data_dir().to_owned());
    let mut disks = group(&store.on_node(MAIN), &data_dir, &mounts);
    let measurements = disks.iter_mut().map(|disk| async {
        match disk.role {
            Role::DataDirectory => disk.space = DiskSpace::of(store.data_dir()).map_err(|it| it.to_string()),
            Role::Data | Role::System => disk.space = read_space(backends, &disk.directory).await,
        }
    });
    futures::future::join_all(measurements).await;
    Ok(disks)
}

/// The same for a joined machine, whose view of the store is given.
pub(crate) fn list_in(store: &Store, readings: &Readings) -> Result<Vec<UsedDisk>, BackendError> {
    let mounts = readings.mounts.clone().map_err(BackendError::Unavailable)?;
    let mut disks = group(store, readings.data_dir.as_ref(), &mounts);
    disks.iter_mut().for_each(|disk| disk.space = space_in(readings, &disk.directory));
    Ok(disks)
}

pub(crate) fn space_in(readings: &Readings, path: &str) -> Result<DiskSpace, String> {
    readings.space(path).map(to_disk_space)
}

pub(crate) fn to_disk_space(Space { free_bytes, total_bytes, is_out_of_inodes }: Space) -> DiskSpace {
    DiskSpace { free_bytes, total_bytes, is_out_of_inodes }
}

async fn read_space(backends: &Backends, directory: &str) -> Result<DiskSpace, String> {
    let answer = tokio::time::timeout(SPACE_TIMEOUT, backends.file_systems.space(directory)).await;
    let space =
        answer.map_err(|_| "it is not responding".to_owned())?.map_err(|it| it.message().to_owned())?;
    Ok(to_disk_space(space))
}

fn group(store: &Store, data_dir: &Path, mounts: &[Mount]) -> Vec<UsedDisk> {
    let mut disks = BTreeMap::<&str, UsedDisk>::new();
    let mut add = |directory: &str, role: Role, user: Option<ObjectRef>| {
        let above = mounts.iter().filter(|mount| Path::new(directory).starts_with(&mount.point));
        let Some(mount) = above.max_by_key(|mount| mount.point.len()) else { return };
        let disk = disks.entry(&mount.device).or_insert_with(|| UsedDisk {
            // A Folder is mounted once more at its own path.
            mount_point: mounts.iter().find(|it| it.device == mount.device).unwrap_or(mount).point.clone(),
            role,
            refuses_writes: mount.access == MountAccess::Refused
                || role == Role::DataDirectory
                    && store.joined_node().is_none()
                    && is_read_only(store.data_dir()),
            users: BTreeSet::new(),
            space: Err("it is not measured".into()),
            directory: directory.to_owned(),
        });
        disk.users.extend(user);
    };
    add(&data_dir.to_string_lossy(), Role::DataDirectory, None);
    // The paths in statuses may lead through the same link.
    let resolve = |path: &str| match Path::new(path).strip_prefix(store.data_dir()) {
        Ok(rest) => data_dir.join(rest).to_string_lossy().into_owned(),
        Err(_) => path.to_owned(),
    };
    for volume in store.list(&Query::of::<Volume>()).items {
        let app = volume.owners().find_map(|uid| store.by_uid(uid)).map(|app| app.key().reference());
        find_path(&volume).into_iter().for_each(|path| add(&resolve(path), Role::Data, app.clone()));
    }
    for folder in store.list(&Query::of::<Folder>()).items {
        let user = Some(folder.key().reference());
        find_path(&folder).into_iter().for_each(|path| add(&resolve(path), Role::Data, user.clone()));
    }
    add("/", Role::System, None);
    let mut disks = Vec::from_iter(disks.into_values());
    add_apps_of_folders(store, &mut disks);
    // What was mounted only for reading, such as a full disk of old films, cannot run out of space.
    let is_for_reading = |disk: &UsedDisk| {
        mounts
            .iter()
            .rfind(|it| it.point == disk.mount_point)
            .is_some_and(|it| it.access == MountAccess::ReadOnly)
    };
    disks.retain(|disk| disk.role == Role::DataDirectory || !is_for_reading(disk));
    disks.sort_by_key(|disk| disk.role);
    disks
}

fn add_apps_of_folders(store: &Store, disks: &mut [UsedDisk]) {
    for app in store.list(&Query::of::<App>()).items {
        let Some(spec) = app.spec_of::<App>() else { continue };
        let granted = spec.permissions.folders.iter().map(|grant| &grant.folder);
        let names = granted
            .chain(spec.data.iter().filter_map(|data| data.folder.as_ref()))
            .map(|it| split_reference(it).0);
        for folder in names.filter_map(|name| find_folder(store, &app.key().namespace, name)) {
            let disk = disks.iter_mut().find(|disk| disk.users.contains(&folder.key().reference()));
            disk.map(|disk| disk.users.insert(app.key().reference()));
        }
    }
}

fn find_path(object: &Object) -> Option<&str> {
    let is_missing = matches!(object.common().reason, Some(Reason::FolderMissing | Reason::DataMissing));
    let of_volume = object.status_of::<Volume>().and_then(|status| status.host_path.as_deref());
    of_volume.or_else(|| object.status_of::<Folder>()?.path.as_deref()).filter(|_| !is_missing)
}

fn is_read_only(directory: &Path) -> bool {
    rustix::fs::statvfs(directory).is_ok_and(|found| found.f_flag.contains(StatVfsMountFlags::RDONLY))
}
