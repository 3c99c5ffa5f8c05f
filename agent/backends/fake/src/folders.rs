//! [`Folders`] of the fake machine.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::path::Path;

use async_trait::async_trait;
use hearth_backends::folders::{FileSystem, FolderRef, FolderState, ObservedFolder};
use hearth_backends::placement::{Place, Placement};
use hearth_backends::{Backend, BackendError, Folders};
use hearth_kinds::paths::{mount_point, split_path};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;

pub(crate) const MOUNT_DIR: &str = "/run/hearth-folders/";

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SharedFolders {
    pub(crate) directories: BTreeSet<String>,
    /// Their texts by their paths.
    pub(crate) files: BTreeMap<String, String>,
    /// The times of the files and directories that users have added, by their paths.
    pub(crate) modified: BTreeMap<String, i64>,
    /// The times at which files were uploaded, by their paths.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) uploaded: BTreeMap<String, i64>,
    /// The identities of the entries that have had a share link, by their paths.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) marks: BTreeMap<String, String>,
    pub(crate) mark_count: u64,
    /// By the name of the folder's mount.
    pub(crate) placements: BTreeMap<String, Placement>,
    links: BTreeSet<String>,
    /// Mount points of further disks.
    pub(crate) disks: BTreeSet<String>,
    /// The UUIDs of their file systems, by mount point, as far as they are known.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    uuids: BTreeMap<String, String>,
    protected: BTreeSet<String>,
    /// Mount points of disks with exFAT.
    fat_disks: BTreeSet<String>,
    owned_by_root: BTreeSet<String>,
    /// The names of the mounts that have no second one for shares.
    pub(crate) incomplete_mounts: BTreeSet<String>,
    /// The id of the mounted directory, by the name of the mount.
    pub(crate) mounts: BTreeMap<String, String>,
    /// The packages for pictures that are not installed.
    pub(crate) missing_programs: Vec<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_every_subfolder: bool,
}

impl SharedFolders {
    /// Renames a user's directory, with everything that is known about the entries in it.
    pub(crate) fn move_namespace(&mut self, namespace: &str, to: &str) {
        let from = format!("/var/lib/hearth/folders/{namespace}/");
        let moved = |path: String| match path.strip_prefix(&from) {
            Some(rest) => format!("{to}/{rest}"),
            None => path,
        };
        for paths in [&mut self.directories, &mut self.links, &mut self.owned_by_root] {
            *paths = take(paths).into_iter().map(moved).collect();
        }
        for texts in [&mut self.files, &mut self.marks] {
            *texts = take(texts).into_iter().map(|(path, text)| (moved(path), text)).collect();
        }
        for times in [&mut self.modified, &mut self.uploaded] {
            *times = take(times).into_iter().map(|(path, time)| (moved(path), time)).collect();
        }
    }

    pub(crate) fn placement(&mut self, folder: &FolderRef) -> &mut Placement {
        self.placements.entry(folder.mount_name("")).or_default()
    }

    pub(crate) fn path_of(&self, folder: &FolderRef, subfolder: &str) -> String {
        let place =
            self.placements.get(&folder.mount_name("")).map(|it| it.place.clone()).unwrap_or_default();
        let top = folder.path.clone().unwrap_or_else(|| own_path(folder, &place));
        format!("{top}/{subfolder}").trim_end_matches('/').to_owned()
    }

    /// What is on a Disk stays while that is not mounted.
    pub(crate) fn is_reachable(&self, path: &str) -> bool {
        split_path(path).is_none_or(|(disk, _)| self.disks.contains(&mount_point(disk)))
    }

    /// Mounts a Disk that has these directories at its top.
    pub(crate) fn attach(&mut self, point: &str, directories: &[String]) {
        self.disks.insert(point.to_owned());
        self.directories
            .extend(directories.iter().map(|name| format!("{point}/{name}")).chain([point.to_owned()]));
    }

    fn disk(&self, path: &str) -> &str {
        self.disks.iter().rfind(|disk| Path::new(path).starts_with(disk)).map_or("/", String::as_str)
    }

    fn directory_id(&self, folder: &FolderRef, subfolder: &str) -> Option<String> {
        let path = self.path_of(folder, subfolder);
        let required = if self.has_every_subfolder { &self.path_of(folder, "") } else { &path };
        (self.directories.contains(required) && self.is_reachable(&path))
            .then(|| format!("{path} on {}", self.disk(&path)))
    }

    fn observe(&self, folder: &FolderRef, subfolders: &BTreeSet<String>) -> ObservedFolder {
        let path = self.path_of(folder, "");
        let state = if self.links.contains(&path) {
            FolderState::Unsafe(format!("{path} is a link"))
        } else if self.directory_id(folder, "").is_some() {
            let is_protected =
                folder.path.is_none() || split_path(&path).is_some() || self.protected.contains(&path);
            FolderState::Present { disk: self.disk(&path).to_owned(), is_protected }
        } else {
            FolderState::Absent
        };
        let subfolders = subfolders.iter().filter(|name| self.directory_id(folder, name).is_some());
        let mounts = self.mounts.iter().filter_map(|(name, id)| {
            let subfolder = name.strip_prefix(&folder.mount_name(""))?;
            Some((subfolder.to_owned(), self.directory_id(folder, subfolder).as_ref() == Some(id)))
        });
        let incomplete =
            self.incomplete_mounts.iter().filter_map(|name| name.strip_prefix(&folder.mount_name("")));
        let is_fat = self.fat_disks.contains(self.disk(&path));
        let mut placement = self.placements.get(&folder.mount_name("")).cloned().unwrap_or_default();
        placement.is_empty = folder.path.is_none()
            && placement.place == Place::DataDirectory
            && state != FolderState::Absent
            && !self.files.keys().any(|file| Path::new(file).starts_with(&path));
        ObservedFolder {
            placement,
            subfolders: subfolders.cloned().collect(),
            mounts: mounts.collect(),
            incomplete_mounts: incomplete.map(str::to_owned).collect(),
            needs_hand_over: folder.path.is_none() && self.owned_by_root.contains(&path),
            file_system: if is_fat { FileSystem::Fat } else { FileSystem::Full },
            file_system_uuid: self.uuids.get(self.disk(&path)).filter(|_| folder.path.is_some()).cloned(),
            path,
            state,
        }
    }
}

pub(crate) fn own_path(folder: &FolderRef, place: &Place) -> String {
    let top =
        place.disk().map_or("/var/lib/hearth".into(), |disk| format!("{}/hearth-data", mount_point(disk)));
    format!("{top}/folders/{}/{}", folder.namespace, folder.name)
}

impl Machine {
    /// From now on, an existing folder has every subfolder that an object names.
    pub fn assume_subfolders(&self) {
        self.update(|state| state.disk.shared.has_every_subfolder = true);
    }

    /// Mounts a disk that a Folder can name as its path.
    pub fn mount_disk(&self, mount_point: &str) {
        self.update(|state| {
            state.disk.shared.directories.insert(mount_point.to_owned());
            state.disk.shared.disks.insert(mount_point.to_owned());
        });
    }

    /// Sets the UUID of the file system at a mount point, as swapping the drive does. `None` makes it unknown.
    pub fn set_file_system_uuid(&self, mount_point: &str, uuid: Option<&str>) {
        self.update(|state| match uuid {
            Some(uuid) => state.disk.shared.uuids.insert(mount_point.to_owned(), uuid.to_owned()),
            None => state.disk.shared.uuids.remove(mount_point),
        });
    }

    pub fn format_disk_with_fat(&self, mount_point: &str) {
        self.update(|state| state.disk.shared.fat_disks.insert(mount_point.to_owned()));
    }

    /// Leaves all folders as a version does that neither changes their owner nor mounts them a second time.
    pub fn downgrade_folders(&self) {
        self.update(|state| {
            let folders = &mut state.disk.shared;
            folders.owned_by_root.clone_from(&folders.directories);
            folders.incomplete_mounts = folders.mounts.keys().cloned().collect();
        });
    }

    /// The directories that [`Self::downgrade_folders`] left to root and that were not handed over, without subfolders.
    pub fn folders_owned_by_root(&self) -> Vec<String> {
        self.read_state(|state| {
            let folders = &state.disk.shared;
            let is_subfolder = |path: &str| {
                path.rsplit_once('/').is_some_and(|(parent, _)| folders.directories.contains(parent))
            };
            folders.owned_by_root.iter().filter(|path| !is_subfolder(path)).cloned().collect()
        })
    }

    /// Its mount point stays, as an empty directory.
    pub fn unmount_disk(&self, mount_point: &str) {
        self.update(|state| {
            state.disk.shared.disks.remove(mount_point);
            state.disk.shared.protected.remove(mount_point);
        });
    }

    /// Writes a file, as an app or a user would, into the directory that a folder has now.
    pub fn write_to_folder(&self, folder: &FolderRef, name: &str, text: &str) {
        self.update(|state| {
            state.disk.shared.files.insert(state.disk.shared.path_of(folder, name), text.to_owned())
        });
    }

    /// The texts of the files in all folders and in all copies of them, by their paths.
    pub fn folder_files(&self) -> BTreeMap<String, String> {
        self.read_state(|state| state.disk.shared.files.clone())
    }

    pub fn replace_folder_with_link(&self, path: &str) {
        self.update(|state| {
            state.disk.shared.directories.remove(path);
            state.disk.shared.links.insert(path.to_owned());
        });
    }

    fn update_folders<T>(&self, change: impl FnOnce(&mut SharedFolders) -> T) -> Result<T, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.update(|state| change(&mut state.disk.shared)))
    }
}

#[async_trait]
impl Folders for Machine {
    async fn inspect(
        &self,
        folder: &FolderRef,
        subfolders: &BTreeSet<String>,
    ) -> Result<ObservedFolder, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.read_state(|state| state.disk.shared.observe(folder, subfolders)))
    }

    async fn create(&self, folder: &FolderRef, subfolders: &[String]) -> Result<(), BackendError> {
        self.update_folders(|folders| {
            if folders.directories.insert(folders.path_of(folder, "")) {
                folders
                    .directories
                    .extend(Vec::from_iter(subfolders.iter().map(|name| folders.path_of(folder, name))));
            }
        })
    }

    async fn create_subfolder(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError> {
        self.update_folders(|folders| {
            let absent =
                || BackendError::NotFound(format!("{} is no directory", folders.path_of(folder, "")));
            folders.directory_id(folder, "").ok_or_else(absent)?;
            folders.directories.insert(folders.path_of(folder, subfolder));
            Ok(())
        })?
    }

    async fn hand_over(&self, folder: &FolderRef) -> Result<(), BackendError> {
        self.update_folders(|folders| {
            folders.owned_by_root.remove(&own_path(folder, &Place::DataDirectory));
        })
    }

    async fn protect(&self, folder: &FolderRef) -> Result<(), BackendError> {
        self.update_folders(|folders| folders.protected.extend([folders.path_of(folder, "")]))
    }

    async fn mount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError> {
        self.update_folders(|folders| {
            let absent =
                || BackendError::NotFound(format!("{} is no directory", folders.path_of(folder, subfolder)));
            let id = folders.directory_id(folder, subfolder).ok_or_else(absent)?;
            folders.mounts.insert(folder.mount_name(subfolder), id);
            folders.incomplete_mounts.remove(&folder.mount_name(subfolder));
            Ok(())
        })?
    }

    async fn unmount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError> {
        self.update_folders(|folders| drop(folders.mounts.remove(&folder.mount_name(subfolder))))
    }

    fn mount_path(&self, folder: &FolderRef, subfolder: &str) -> String {
        format!("{MOUNT_DIR}{}", folder.mount_name(subfolder))
    }
}
