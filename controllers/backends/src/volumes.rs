//! Data directories of apps, and the other files of each instance.
//!
//! An app owns its data directory and may fill it with links. Implementations therefore open every path component by
//! component and never follow a link.

use std::collections::BTreeMap;
use std::fmt;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::archive::Archive;

#[async_trait]
pub trait Volumes: Send + Sync {
    async fn inspect(&self, data_dir: &DataDir) -> Result<DataDirState, BackendError>;

    /// Creates a data directory with its marker (the UID of its Volume), owner and mode. This is atomic: after a crash
    /// the directory is either absent or complete. Succeeds if it exists with the same marker; anything else there
    /// returns [`BackendError::Conflict`].
    ///
    /// With `content` it is a copy of that directory. `owner` then replaces the owner of everything in it, and `mode`
    /// the mode of the directory itself.
    async fn create(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
        content: Option<Archive>,
    ) -> Result<(), BackendError>;

    /// Sets owner and mode of the directory itself, not of its contents. The marker must match.
    async fn set_permissions(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
    ) -> Result<(), BackendError>;

    /// Removes a directory with its contents. The marker must match.
    async fn remove(&self, data_dir: &DataDir, marker: &str) -> Result<(), BackendError>;

    /// Replaces the marker of an existing directory, so that another Volume owns the data. The current marker must be
    /// `from` (`None`: it has no marker) or already `to`; any other returns [`BackendError::Conflict`]. Returns
    /// [`BackendError::NotFound`] if there is no directory. The contents are not changed.
    async fn adopt(&self, data_dir: &DataDir, from: Option<&str>, to: &str) -> Result<(), BackendError>;

    /// Every directory with a marker.
    async fn list(&self) -> Result<Vec<ListedDataDir>, BackendError>;

    /// Replaces the app's files of an instance (the author's and the rendered ones). Files that are not listed are
    /// removed. Paths are relative; `data/` is not changed. Only the owner can read the files.
    async fn save_files(&self, instance: &str, files: &BTreeMap<String, Vec<u8>>)
    -> Result<(), BackendError>;

    /// The files written by [`Volumes::save_files`]; `None` if none were ever saved.
    async fn load_files(&self, instance: &str) -> Result<Option<BTreeMap<String, Vec<u8>>>, BackendError>;

    /// Names of all instances that have a directory, sorted.
    async fn list_instances(&self) -> Result<Vec<String>, BackendError>;

    /// Removes the app's files and all mounted files, and the instance's directory if it is empty afterwards.
    async fn remove_files(&self, instance: &str) -> Result<(), BackendError>;

    /// The host paths of a container's mounted files, in order; `None` unless all exist with exactly this content, owner
    /// and mode, and were not replaced. With an empty list of files it reports whether the container has any mounted
    /// files: `Some` if so.
    async fn find_mounted_files(&self, files: &MountedFiles) -> Result<Option<Vec<String>>, BackendError>;

    /// Makes these the only mounted files of a container and returns their host paths, in order. An unchanged file keeps
    /// its path. A changed file gets a new one, since a running container would keep the old file mounted.
    async fn write_mounted_files(&self, files: &MountedFiles) -> Result<Vec<String>, BackendError>;

    /// Removes all mounted files of a container.
    async fn remove_mounted_files(&self, instance: &str, container: &str) -> Result<(), BackendError>;

    /// Reads a package directory anywhere on the host. Rejects links, and packages of more than 16 MiB.
    async fn read_package(&self, path: &str) -> Result<BTreeMap<String, Vec<u8>>, BackendError>;
}

/// Configuration and secrets that are mounted into a container as files. Never printed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MountedFiles {
    /// The name of the instance's directory.
    pub instance: String,
    /// The name of the container within the instance.
    pub container: String,
    pub files: Vec<MountedFile>,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MountedFile {
    pub bytes: Vec<u8>,
    /// 9 permission bits.
    pub mode: u32,
    pub uid: u32,
    pub gid: u32,
}

impl fmt::Debug for MountedFiles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The files may hold secrets.
        f.debug_struct("MountedFiles")
            .field("instance", &self.instance)
            .field("container", &self.container)
            .field("files", &self.files.len())
            .finish()
    }
}

/// Identifies a persistent data directory of an app.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct DataDir {
    /// The name of the instance's directory.
    pub instance: String,
    /// Relative to the instance's `data/`.
    pub path: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DataDirState {
    Absent,
    /// Something other than a directory, such as a link or a file; the text is for display.
    Unsafe(String),
    Present(ObservedDataDir),
}

/// A data directory as found on the disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObservedDataDir {
    /// `None` if Hearth did not create the directory, or its data was replaced.
    pub marker: Option<String>,
    pub host_path: String,
    pub uid: u32,
    pub gid: u32,
    /// 12 permission bits.
    pub mode: u32,
    /// Identifies the directory on the disk. A copy in its place has another id.
    pub id: String,
}

/// A data directory as listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedDataDir {
    pub data_dir: DataDir,
    pub marker: String,
}
