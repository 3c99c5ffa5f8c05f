//! `GET /hearth/v1/disk` and `GET /hearth/v1/usage`: what uses the disk, the memory and the processor.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The size of the memory or of a disk, and how much of it a new app can use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Capacity {
    pub free_bytes: u64,
    pub total_bytes: u64,
}

impl Capacity {
    pub fn used_bytes(self) -> u64 {
        self.total_bytes.saturating_sub(self.free_bytes)
    }
}

#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiskUsage {
    /// Absent if the system does not report it.
    pub capacity: Option<Capacity>,
    /// The largest first.
    pub items: Vec<Item>,
    /// What no item explains: the system, Docker's images, Hearth itself and other programs.
    pub other_bytes: u64,
}

#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ItemKind {
    AppData,
    Snapshots,
    /// The data that an app left when it was removed.
    RemovedApp,
    Folder,
    /// The copy of an app's State that keeps its stop for a backup short.
    BackupCopy,
}

/// A running container. Clients calculate the processor's load from two of these.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ContainerUsage {
    pub namespace: String,
    pub name: String,
    pub app: Option<String>,
    /// When it was read, on a clock that starts with the server.
    pub at_nanos: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub processor_nanos: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory_bytes: Option<u64>,
    /// Why the two figures could not be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<String>,
}
