//! What the status of a BackupTarget says about the backups that it holds.

use std::collections::BTreeSet;

use hearth_meta::Time;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The newest backup of one item that is complete, still there and not known to be damaged.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LatestBackup {
    /// Such as `app/immich`.
    pub item: String,
    /// UID of the App or the Folder. The backup does not count for another one of the same name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uid: Option<String>,
    /// Name of the backup.
    pub backup: String,
    /// ID of the snapshot in the repository.
    pub snapshot: String,
    /// Time at which it was made.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub time: Time,
    /// Time from which it is too old: a day after the next one is due.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub overdue_at: Time,
    /// Whether a newer backup of the item is damaged. This backup may then lack current data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub newer_is_damaged: bool,
    /// Fingerprints of the directories that it was made from. It does not count for an item that has other directories now.
    /// Backups made by earlier releases have none.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub sources: BTreeSet<String>,
}

/// A backup whose date is in the future. It is reported until that date is reached, or an admin accepts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FutureDated {
    /// For the annotation `hearth.dev/accepted`.
    pub id: String,
    /// Name of the backup.
    pub backup: String,
    /// The date that it has.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub time: Time,
}

/// Parts of a repository that cannot be read. It stays until they read well again, or were replaced by a repair.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Damage {
    /// Time at which it was found.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// What restic has reported first.
    pub cause: String,
    /// The items that have a damaged backup.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<String>,
    /// Up to 20 of the files with data in the damaged parts, such as `folder/photos/2026/beach.jpg`. Without any, the
    /// damage is in the repository's own lists, and every backup counts as damaged.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
    /// How many such files there are.
    #[serde(default)]
    pub file_count: i64,
}

/// Backups that have disappeared from a repository without Hearth removing them. It stays until an admin accepts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Vanished {
    /// For the annotation `hearth.dev/accepted`. It changes when more disappear.
    pub id: String,
    /// Time at which it was noticed.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// How many snapshots are missing. Each is one item of one backup.
    pub snapshots: i64,
    /// The items that they held.
    pub items: Vec<String>,
}

/// Most files of an item have changed or vanished between two backups. The earlier backup is kept until an admin accepts
/// the change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MassChange {
    /// For the annotation `hearth.dev/accepted`.
    pub id: String,
    /// Such as `folder/photos`.
    pub item: String,
    /// The data directory of an app in which it happened.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub directory: Option<String>,
    /// Time of the backup that found it.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// How many files have changed or vanished.
    pub files: i64,
    /// How many files there were.
    pub files_before: i64,
    /// Name of the backup before it, which is kept.
    pub kept_backup: String,
    /// ID of the item's snapshot in that backup.
    pub kept_snapshot: String,
}
