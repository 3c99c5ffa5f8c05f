//! The drives of the machine, the request to erase some, the keys of encrypted Disks, and the shares of another NAS.

use hearth_kinds::disk::{NfsSource, SmbSource};
use hearth_kinds::erasure::ErasedDrive;
use hearth_meta::ObjectRef;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The name of the Erasure of a BackupTarget. That of a Disk has the Disk's name, which a target may have too.
pub fn erasure_name(target: &str) -> String {
    format!("backups-{target}")
}

/// `GET /hearth/v1/storage`
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Storage {
    pub drives: Vec<Drive>,
    /// The Disks that are mounted and can be read.
    pub disks: Vec<MountedDisk>,
    /// Whether erasing requires an approval that can be given with the request's `password`.
    #[serde(default)]
    pub takes_password: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Drive {
    /// The device path, such as `/dev/sdb`. It may change after a restart.
    pub device: String,
    /// Identifies the drive and its contents in a request to erase it.
    pub fingerprint: String,
    pub model: Option<String>,
    pub serial: Option<String>,
    pub bytes: u64,
    pub is_removable: bool,
    /// Whether the drive holds the operating system or Hearth's data.
    pub is_system: bool,
    /// Why the drive cannot be erased.
    pub obstacle: Option<String>,
    /// The mirror that the drive dropped out of. The drive can be erased to rejoin that mirror despite
    /// `obstacle`.
    pub former_mirror: Option<String>,
    /// The Apps and Folders whose data is on the drive although it isn't mounted, such as after its Disk was removed.
    #[serde(default)]
    pub holds: Vec<ObjectRef>,
    /// The uninstalled Apps that kept their data on the drive's removed Disk. Erasing the drive deletes that data. Null if
    /// the machine could not be searched for such apps.
    pub kept_data: Option<Vec<ObjectRef>>,
    pub partitions: Vec<Partition>,
    /// The drive's self-reported health; null if it reports none.
    pub condition: Option<DriveCondition>,
    pub temperature_celsius: Option<i32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub enum DriveCondition {
    Good,
    Worn,
    Failing,
}

/// A partition, an array on the drive, or a file system that covers the whole drive.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Partition {
    pub device: String,
    /// The value for a Disk's `spec.uuid`.
    pub uuid: Option<String>,
    /// The file system type, such as `ext4` or `crypto_LUKS`.
    pub file_system: Option<String>,
    pub label: Option<String>,
    pub bytes: u64,
    pub mount_point: Option<String>,
    /// The name of the Disk that it belongs to.
    pub disk: Option<String>,
    /// The name of its removed Disk, if apps or Folders still need it. They work again once it is added under this name.
    pub former_disk: Option<String>,
    /// Whether it can be added as a Disk without changes.
    pub can_be_added: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MountedDisk {
    pub name: String,
    pub free_bytes: u64,
    pub total_bytes: u64,
    /// Up to 200 top-level directories, which can be added as Folders.
    pub directories: Vec<String>,
}

/// An item of `GET /hearth/v1/storage/uses`: a Disk that holds data, and what depends on it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiskUse {
    pub disk: String,
    /// Name of the Machine with the data.
    pub node: String,
    /// Whether the Disk was removed, although the data is still needed.
    pub is_removed: bool,
    /// The Apps, Folders and Shares that are unavailable while the Disk is ejected, missing or removed.
    pub dependents: Vec<ObjectRef>,
}

/// The body of `POST /hearth/v1/storage/erase`, which creates an Erasure and, for new drives, their Disk or BackupTarget.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EraseRequest {
    /// The name of the Disk, or of the BackupTarget.
    pub disk: String,
    /// One drive, or two for a mirror.
    pub drives: Vec<ErasedDrive>,
    #[serde(default)]
    pub encrypted: bool,
    /// Whether the Disk is an existing mirror that is missing a drive.
    #[serde(default)]
    pub replacement: bool,
    /// Name of the Machine with the drives. Defaults to `main`, or to the mirror's machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// Whether the drive becomes a BackupTarget instead of a Disk, so that it may be unplugged between backups.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub for_backups: bool,
    /// The BackupTarget's display name in the dashboard.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// An admin's password, which approves everything that the request creates. If the password is wrong,
    /// those objects wait for approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
}

/// The body of `POST /hearth/v1/storage/disks/NAME/unlock` and `…/key/confirm`, and the response of
/// `…/key/show`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiskKey {
    /// The recovery key. The passphrase also works for unlocking, and the key's last two groups are enough
    /// for confirming.
    pub key: String,
    /// The new passphrase, when confirming the key. Not needed for a disk that the TPM unlocks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passphrase: Option<String>,
}

/// `GET /hearth/v1/storage/servers`: the SMB servers that announce themselves on the local network.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct FoundServers {
    pub items: Vec<FoundServer>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct FoundServer {
    /// The name that the server advertises. Any device can advertise any name.
    pub name: String,
    /// The value for a Disk's `spec.smb.server`, such as `nas.local`.
    pub host: String,
    pub address: String,
}

/// An account on an SMB server, and the body of `POST /hearth/v1/storage/disks/NAME/account`.
#[derive(Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ServerAccount {
    /// The username. For a Disk that already has an account, it defaults to the current username.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub username: Option<String>,
    /// The password. For a Disk that already has an account, it defaults to the current password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
}

/// The body of `POST /hearth/v1/storage/shares`, which stores nothing.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ServerSharesRequest {
    /// Hostname or IP address of an SMB server on a private network.
    pub server: String,
    /// The account to use. Without one, Hearth connects as a guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<ServerAccount>,
}

/// The response of `POST /hearth/v1/storage/shares`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ServerShares {
    /// Up to 200 share names, excluding hidden shares.
    pub shares: Vec<String>,
}

/// The body of `POST /hearth/v1/storage/disks`, which creates a Disk and its Secret for a share on another
/// NAS.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NetworkDiskRequest {
    /// The name of the Disk.
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub smb: Option<SmbSource>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nfs: Option<NfsSource>,
    /// The SMB account. Without one, Hearth connects as a guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<ServerAccount>,
    /// Name of the Machine that mounts the share. Defaults to `main`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
}
