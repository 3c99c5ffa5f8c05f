//! Directories of people's files, and the mounts through which containers and shares get them. No method deletes a file.
//!
//! A container never mounts a directory by its own path: Docker would follow a link that another app has put there, and
//! after a reboot it would start the app on the empty mount point of a missing disk. A mount of this backend stays with
//! the directory that was checked, and its path does not exist after a reboot.
//!
//! A `subfolder` is the name of a directory in the folder, or empty for the whole folder.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

use crate::BackendError;

#[async_trait]
pub trait Folders: Send + Sync {
    /// Reads a folder, all its mounts, and which of these subfolders exist.
    async fn inspect(
        &self,
        folder: &FolderRef,
        subfolders: &BTreeSet<String>,
    ) -> Result<ObservedFolder, BackendError>;

    /// Creates the directory of a folder without a path, atomically. Every app may change all that is created in it.
    async fn create(&self, folder: &FolderRef, subfolders: &[String]) -> Result<(), BackendError>;

    /// Disables setuid programs and device files in the directory until the next reboot.
    async fn protect(&self, folder: &FolderRef) -> Result<(), BackendError>;

    /// Mounts a directory at its [`Folders::mount_path`]. Returns [`BackendError::NotFound`] if it is absent or a link.
    async fn mount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError>;

    async fn unmount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError>;

    /// The host path for containers. It exists only while the directory is mounted.
    fn mount_path(&self, folder: &FolderRef, subfolder: &str) -> String;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderRef {
    pub namespace: String,
    pub name: String,
    /// An existing directory; `None` for one of the backend.
    pub path: Option<String>,
}

impl FolderRef {
    /// The file name of a mount. It is unique, because object names contain no `_`.
    pub fn mount_name(&self, subfolder: &str) -> String {
        format!("{}_{}_{subfolder}", self.namespace, self.name)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObservedFolder {
    /// Where the directory is or would be.
    pub path: String,
    pub state: FolderState,
    /// The requested subfolders that are directories.
    pub subfolders: BTreeSet<String>,
    /// By subfolder: whether the mount still shows the directory that is at its path now.
    pub mounts: BTreeMap<String, bool>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FolderState {
    Absent,
    /// Apps must not get it; the text says why and what to do.
    Unsafe(String),
    /// Its path was not read, because nobody has approved it yet; the text says what to do.
    Unapproved(String),
    Present {
        /// The mount point of its file system.
        disk: String,
        /// Whether no account can run a setuid program that an app leaves in it.
        is_protected: bool,
    },
}
