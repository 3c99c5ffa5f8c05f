//! Phone backups: the camera folder to which a user's phone uploads photos over SMB, and when the last upload arrived.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A phone backup is overdue after this many days without an upload.
pub const OVERDUE_DAYS: i64 = 14;
/// If its folder can't be checked, a phone backup is overdue after this many days without a detected upload.
pub const UNDETECTED_DAYS: i64 = 2 * OVERDUE_DAYS;
pub const DEFAULT_PATH: &str = "Photos/Camera";

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct PhoneBackupQuery {
    /// Lists only this user's phone backup.
    pub user: Option<String>,
}

/// A field that is omitted keeps its current value, or gets its default for a new phone backup.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PhoneBackupRequest {
    /// A Share that both the user and the caller can write to. Defaults to the user's personal Share.
    #[serde(default)]
    pub share: Option<String>,
    /// The camera folder in the Share, which is created if necessary. Defaults to `Photos/Camera`.
    #[serde(default)]
    pub path: Option<String>,
    /// Whether to raise a health issue after 14 days without an upload. Defaults to true.
    #[serde(default)]
    pub warn: Option<bool>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PhoneBackup {
    /// The username, which the phone also uses to connect over SMB.
    pub user: String,
    /// The server's hostname for SMB, once the Share is ready.
    pub server: Option<String>,
    /// The server's IP address, for apps that can't resolve its hostname.
    pub ip_address: Option<String>,
    pub share: String,
    /// The camera folder in the Share.
    pub path: String,
    /// Whether a health issue is raised after 14 days without an upload.
    pub warn: bool,
    pub state: PhoneBackupState,
    /// When the last known photo or video arrived, in RFC 3339 format. Files from before the setup don't count.
    pub last_upload_at: Option<String>,
    /// Why uploads fail, or can't be detected at the moment.
    pub obstacle: Option<PhoneBackupObstacle>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PhoneBackupState {
    /// The first upload hasn't arrived yet.
    Waiting,
    /// An upload arrived in the last 14 days.
    Active,
    /// Nothing has been uploaded for 14 days, or the folder can't be checked and no upload has been detected for 28 days.
    Overdue,
    /// The phone can't upload, for the reason in `obstacle`.
    Blocked,
    /// No recent upload is known, and the folder can't be checked.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PhoneBackupObstacle {
    /// The folder's disk has spun down, and Hearth doesn't wake it to check.
    DiskAsleep,
    /// The folder can't be read at the moment.
    FolderUnavailable,
    /// The folder couldn't be searched completely within 10 seconds.
    FolderTooLarge,
    /// The Share no longer exists, or the user can no longer write to it.
    NoAccess,
    /// The Share isn't available over SMB, because of its disk or of Samba.
    ShareUnavailable,
    /// The camera folder, or a folder above it, was renamed, moved or deleted.
    FolderMissing,
}
