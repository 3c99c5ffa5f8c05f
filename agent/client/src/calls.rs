//! The backend calls that the agent executes for the server. A variant holds the arguments of the method that it is
//! named after, and the response is that method's result. Calls hold passwords and secrets, so they cannot be printed.

use std::collections::BTreeSet;

use hearth_backends::accounts::{AccountRef, AccountSettings};
use hearth_backends::folders::FolderRef;
use hearth_backends::snapshots::{NewSnapshot, SnapshotId};
use hearth_backends::volumes::{DataDir, MountedFiles};
use hearth_kinds::permissions::Protocol;
use serde::{Deserialize, Serialize};

mod encoding;

pub use encoding::Files;

pub const READ_PATH: &str = "/v1/read";
pub const CHANGE_PATH: &str = "/v1/change";
/// Followed by `/` and [`NewDataDir::to_segment`]. The body is the archive with the content, of any size.
pub const UNPACK_PATH: &str = "/v1/unpack";

/// Also answered for a server that the agent refuses, so that people can sign in and see what is wrong.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum Read {
    DataDir(DataDir),
    DataDirs,
    Instances,
    Files {
        instance: String,
    },
    MountedFiles(#[serde(with = "encoding::mounted_files")] MountedFiles),
    Package {
        path: String,
    },
    MeasureData {
        instance: String,
        paths: Vec<String>,
    },
    Snapshot(SnapshotId),
    Snapshots,
    Account(AccountRef),
    VerifyPassword {
        account: AccountRef,
        password: String,
    },
    Listeners,
    Program {
        port: u16,
        protocol: Protocol,
    },
    IsFirewalled {
        port: u16,
        protocol: Protocol,
    },
    LanAddresses,
    Addresses,
    InterfaceRanges,
    Devices {
        pattern: String,
    },
    Approval {
        uid: String,
    },
    Space {
        path: String,
    },
    /// The agent asks Docker for the process and the mounts, instead of believing the server.
    ReplacedMounts {
        name: String,
        id: String,
    },
    /// Runs the health check that the container has. The server cannot name a command.
    HealthCheck {
        id: String,
    },
    IsListening {
        id: String,
        port: u16,
    },
    Folder {
        folder: FolderRef,
        subfolders: BTreeSet<String>,
    },
    Shares,
    ShareConnections,
    Names,
    /// It has no arguments: the agent measures its own data directory and nothing else.
    DiskUsage,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum Change {
    CreateDataDir(NewDataDir),
    SetPermissions(NewDataDir),
    RemoveDataDir { data_dir: DataDir, marker: String },
    AdoptDataDir { data_dir: DataDir, from: Option<String>, to: String },
    SaveFiles { instance: String, files: Files },
    RemoveFiles { instance: String },
    WriteMountedFiles(#[serde(with = "encoding::mounted_files")] MountedFiles),
    RemoveMountedFiles { instance: String, container: String },
    CreateSnapshot(NewSnapshot),
    CancelSnapshot(SnapshotId),
    RemoveSnapshot(SnapshotId),
    EnsureAccount { account: AccountRef, settings: AccountSettings },
    AdoptAccount(AccountRef),
    RemoveAccount(AccountRef),
    SetPassword { account: AccountRef, password: String },
    ReplacePassword { account: AccountRef, old: String, new: String },
}

/// The desired state of a data directory.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewDataDir {
    pub data_dir: DataDir,
    pub marker: String,
    pub owner: Option<(u32, u32)>,
    pub mode: Option<u32>,
}
