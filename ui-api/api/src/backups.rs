//! What a BackupTarget holds, its key, and the restore of a home on the first-run screen.

use hearth_kinds::backup::{FileChanges, RunPhase};
use hearth_kinds::backup_target::Location;
use hearth_kinds::restore_source::RestoreSource;
use hearth_meta::Text;
use hearth_meta::text::field;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An item of `GET /hearth/v1/disks`: a file system that can hold backups.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupDisk {
    pub uuid: String,
    pub label: Option<String>,
    pub model: Option<String>,
    /// The file system type, such as `ext4`.
    pub file_system: String,
    pub bytes: u64,
    pub is_removable: bool,
    /// Where the file system is mounted.
    pub mount_point: Option<String>,
    /// The items whose data is on the same drive. A backup here does not protect them if the drive fails.
    #[serde(default)]
    pub holds: Vec<String>,
}

/// An item of `GET /hearth/v1/backup-targets/NAME/backups`, newest first.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SavedBackup {
    /// The value for a Restore's `spec.backup`.
    pub name: String,
    pub time: String,
    /// Whether this installation created the backup, rather than an earlier or different installation.
    pub is_own: bool,
    /// The name of the main server that created the backup, if recorded.
    #[serde(default)]
    pub machine: Option<String>,
    /// The value for a Restore's `spec.installation`. It distinguishes machines and backups with the same
    /// name.
    #[serde(default)]
    pub installation: String,
    pub items: Vec<SavedBackupItem>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SavedBackupItem {
    /// The item, such as `app/immich`.
    pub item: String,
    /// The restic snapshot ID.
    pub snapshot: String,
    pub bytes: u64,
    pub files: u64,
    /// How the files differ from the previous backup; null if unknown.
    #[serde(default)]
    pub changes: Option<FileChanges>,
    /// Whether files are missing from the backup.
    #[serde(default)]
    pub is_incomplete: bool,
    /// Whether it has data in a part of the repository that is known to be damaged.
    #[serde(default)]
    pub is_damaged: bool,
    /// Whether this is the last backup before many files changed or disappeared, and no admin has accepted
    /// the change yet.
    #[serde(default)]
    pub is_held: bool,
    /// Whether the backup is dated in the future, which means that the clock is behind now or was ahead at
    /// the time.
    #[serde(default)]
    pub is_future_dated: bool,
    /// Whether a restore of this item uses this backup by default.
    #[serde(default)]
    pub is_default: bool,
}

/// The fields of a Restore that select its snapshots.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct RestoreChoiceQuery {
    /// The item, such as `app/immich`.
    pub item: String,
    pub backup: Option<String>,
    pub installation: Option<String>,
    pub test: bool,
}

/// The snapshots that a Restore would use now.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RestoreChoice {
    /// The requested item, followed by the other items for a full server restore.
    pub items: Vec<ChosenItem>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ChosenItem {
    pub item: String,
    /// The value for a Restore's `spec.snapshots`.
    pub snapshot: String,
    pub source: RestoreSource,
}

/// An item of `POST /hearth/v1/restore-space`: what a restore needs on one disk.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RestoreSpace {
    pub machine: String,
    /// The name of the Disk. If this and `path` are both null, it is the system disk.
    pub disk: Option<String>,
    /// The folder's path, if it is on a file system that isn't a Disk.
    pub path: Option<String>,
    /// The restore is refused unless this much is free.
    pub min_bytes: u64,
    /// Also counts the files that may have changed, and holes that the backup did not record.
    pub max_bytes: u64,
    /// The free space, without the reserve that a restore leaves for apps and recycle bins.
    pub free_bytes: u64,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct SavedDirectoryQuery {
    /// The ID of a snapshot.
    pub snapshot: String,
    /// The directory in the snapshot. The default is its root.
    pub path: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SavedDirectory {
    pub entries: Vec<SavedEntry>,
    /// Whether the directory has more entries than are listed.
    pub is_truncated: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SavedEntry {
    pub name: String,
    pub is_directory: bool,
    pub bytes: u64,
    pub modified_at: String,
}

/// The response of `POST /hearth/v1/backup-targets/NAME/key/show`, and the body of `…/key` and
/// `…/key/confirm`. To confirm a key that Hearth generated, its last two groups are enough.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupKey {
    pub key: String,
}

/// `POST /hearth/v1/backup-spaces/NAME/code`. It holds the only copy of the code, so it is never logged.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct BackupSpaceCode {
    pub code: String,
}

/// The body of `POST /hearth/v1/backup-targets/NAME/key/show`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeyRequest {
    /// An approver's password. The agent requires it once the key has been confirmed.
    pub password: Option<String>,
}

/// The body of `POST /hearth/v1/setup/disks` and `POST /hearth/v1/setup/restore/progress`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SetupCode {
    pub code: String,
}

/// The body of `POST /hearth/v1/setup/backups`, which returns the backups on the target.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SetupTarget {
    pub code: String,
    pub location: Location,
    /// An SMB share on another NAS, which is mounted as the Disk `restored`. `location.folder` is then a path
    /// on that Disk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub smb: Option<hearth_kinds::disk::SmbSource>,
    /// Like `smb`, but for an NFS export.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nfs: Option<hearth_kinds::disk::NfsSource>,
    pub username: Option<String>,
    pub password: Option<String>,
    pub key: String,
}

/// The body of `POST /hearth/v1/setup/restore`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SetupRestore {
    pub code: String,
    /// The name of a backup.
    pub backup: String,
    /// The installation that created the backup, since two installations may use the same backup name.
    #[serde(default)]
    pub installation: Option<String>,
}

/// The response of `POST /hearth/v1/setup/restore` and `POST /hearth/v1/setup/restore/progress`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct SetupProgress {
    pub phase: RunPhase,
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
}
