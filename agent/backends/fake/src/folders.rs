//! [`Folders`] of the fake machine.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use async_trait::async_trait;
use hearth_backends::folders::{FileSystem, FolderRef, FolderState, ObservedFolder};
use hearth_backends::{Backend, BackendError, Folders};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;

pub(crate) const MOUNT_DIR: &str = "/run/hearth-folders/";

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SharedFolders {
    directories: BTreeSet<String>,
    links: BTreeSet<String>,
    /// Mount points of further disks.
    pub(crate) disks: BTreeSet<String>,
    protected: BTreeSet<String>,
    /// Mount points of disks with exFAT.
    fat_disks: BTreeSet<String>,
    owned_by_root: BTreeSet<String>,
    /// The names of the mounts that have no second one for shares.
    pub(crate) incomplete_mounts: BTreeSet<String>,
    /// The id of the mounted directory, by the name of the mount.
    pub(crate) mounts: BTreeMap<String, String>,
}

impl SharedFolders {
    pub(crate) fn move_namespace(&mut self, namespace: &str, to: &str) {
        let (from, to) = (format!("/var/lib/hearth/folders/{namespace}/"), format!("{to}/"));
        self.directories = self.directories.iter().map(|path| path.replacen(&from, &to, 1)).collect();
    }

    fn disk(&self, path: &str) -> &str {
        self.disks.iter().rfind(|disk| Path::new(path).starts_with(disk)).map_or("/", String::as_str)
    }

    fn directory_id(&self, folder: &FolderRef, subfolder: &str) -> Option<String> {
        let path = path_of(folder, subfolder);
        self.directories.contains(&path).then(|| format!("{path} on {}", self.disk(&path)))
    }

    fn observe(&self, folder: &FolderRef, subfolders: &BTreeSet<String>) -> ObservedFolder {
        let path = path_of(folder, "");
        let state = if self.links.contains(&path) {
            FolderState::Unsafe(format!("{path} is a link"))
        } else if self.directories.contains(&path) {
            let is_protected = folder.path.is_none() || self.protected.contains(&path);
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
        ObservedFolder {
            subfolders: subfolders.cloned().collect(),
            mounts: mounts.collect(),
            incomplete_mounts: incomplete.map(str::to_owned).collect(),
            needs_hand_over: folder.path.is_none() && self.owned_by_root.contains(&path),
            file_system: if is_fat { FileSystem::Fat } else { FileSystem::Full },
            path,
            state,
        }
    }
}

fn path_of(folder: &FolderRef, subfolder: &str) -> String {
    let own = format!("/var/lib/hearth/folders/{}/{}", folder.namespace, folder.name);
    format!("{}/{subfolder}", folder.path.as_ref().unwrap_or(&own)).trim_end_matches('/').to_owned()
}

impl Machine {
    /// Mounts a disk that a Folder can name as its path.
    pub fn mount_disk(&self, mount_point: &str) {
        self.update(|state| {
            state.disk.shared.directories.insert(mount_point.to_owned());
            state.disk.shared.disks.insert(mount_point.to_owned());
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
            if folders.directories.insert(path_of(folder, "")) {
                folders.directories.extend(subfolders.iter().map(|name| path_of(folder, name)));
            }
        })
    }

    async fn hand_over(&self, folder: &FolderRef) -> Result<(), BackendError> {
        self.update_folders(|folders| {
            folders.owned_by_root.remove(&path_of(&FolderRef { path: None, ..folder.clone() }, ""));
        })
    }

    async fn protect(&self, folder: &FolderRef) -> Result<(), BackendError> {
        self.update_folders(|folders| folders.protected.extend([path_of(folder, "")]))
    }

    async fn mount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError> {
        self.update_folders(|folders| {
            let absent = || BackendError::NotFound(format!("{} is no directory", path_of(folder, subfolder)));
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
