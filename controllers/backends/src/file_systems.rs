//! The backend that reports free space, and detects stale bind mounts in running containers.
//!
//! A bind mount is stale if its source on the host was deleted or replaced after the container started. The module also
//! has the types for a breakdown of used space by app (`instance`) and by Folder of user files.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[read]` names each call for traces and tests, and `remote`
//! lets Hearth's unprivileged server send the call to its privileged agent.

use hearth_backend_macros::backend;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::containers::ObservedContainer;
use crate::layer::Observation;

#[backend(Disk)]
pub trait FileSystems: Send + Sync {
    /// The space of the file system that holds this host path.
    #[read(ReadSpace, target = path, remote = Space)]
    async fn space(&self, path: &str) -> Result<Space, BackendError>;

    /// Returns the container paths of a running container's stale mounts. A container keeps the directory or file that
    /// it was started with, even if that was deleted, replaced by a copy, or is on a file system that was detached.
    ///
    /// A mount that cannot be compared is left out. If no mount can be compared, for example because the process is not
    /// visible from here, the result is [`BackendError::Unavailable`].
    #[read(FindReplacedMounts, target = container.name, by_hand)]
    async fn replaced_mounts(&self, container: &ObservedContainer) -> Result<Vec<String>, BackendError>;
}

/// The space of a file system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Space {
    pub free_bytes: u64,
    pub total_bytes: u64,
    /// Whether no file can be created for lack of inodes. `free_bytes` is 0 then.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_out_of_inodes: bool,
}

impl Observation for Space {}

/// The space that one directory tree in Hearth's data directory takes up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpaceUse {
    pub user: SpaceUser,
    pub bytes: u64,
    pub files: u64,
    /// Whether the scan was incomplete, so that the size is a lower bound.
    pub is_partial: bool,
}

/// The owner of a measured directory tree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SpaceUser {
    Data { instance: String },
    Snapshots { instance: String },
    BackupCopy { instance: String },
    Folder { namespace: String, name: String },
}
