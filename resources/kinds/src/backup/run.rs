//! Defines the progress in the status of a Backup or a Restore. After a crash, the controller resumes from this status.
//!
//! A run is one execution of a backup or a restore. It processes items (an app, a folder or the server's settings) one
//! by one. The target is the BackupTarget, the repository that stores the backups.

use hearth_meta::text::field;
use hearth_meta::{ObjectRef, Text, Time, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::restore_source::RestoreSource;

/// Progress and results of a Backup or a Restore.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct Run {
    /// Current phase.
    #[serde(default)]
    pub phase: RunPhase,
    /// Time at which it started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub started_at: Option<Time>,
    /// Time at which it ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub finished_at: Option<Time>,
    /// The items, in processing order. A failed item does not stop the others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<ItemStatus>,
    /// What was skipped, and why.
    #[serde(flatten, with = "field::left_out", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub left_out: Vec<Text>,
    /// An error that affected the whole run, such as an unreachable target.
    #[serde(flatten, with = "field::failure", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub failure: Option<Text>,
    /// Whether the target itself failed, so the remaining items were not attempted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub target_failed: bool,
    /// Whether `failure` was caused by a full target.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub target_full: bool,
    /// Whether a restore failed only because the requested paths are not in the backup. This does not raise
    /// an issue.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub not_found: bool,
    /// A problem that did not affect the result, such as a failure to remove old backups.
    #[serde(flatten, with = "field::warning", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub warning: Option<Text>,
    /// For a Backup: whether old backups were removed afterwards. Absent if that was not attempted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pruning: Option<PruningResult>,
    /// For a Restore: the changed files that it kept next to the restored ones. To delete them, set the annotation
    /// `hearth.dev/discard-kept-files` to `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept_files: Option<KeptFiles>,
}

/// The files that had changed since the backup, and were kept with `before-restore` and the date in their names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeptFiles {
    /// UID of the App or Folder that contains them.
    pub owner: String,
    /// For an App: the data directories that contain them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub directories: Vec<String>,
    /// Number of files.
    pub files: i64,
    /// Their size, in bytes.
    pub bytes: i64,
    /// Whether they have been kept for 7 days, so that Hearth reminds you of them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reminder_due: bool,
}

/// The result of removing old backups.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PruningResult {
    /// All expired backups were removed, or none had expired.
    Succeeded,
    /// The removal failed, and `warning` has the cause.
    Failed,
}

/// Phase of a Backup or a Restore.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum RunPhase {
    /// Queued, or opening the target.
    #[default]
    Pending,
    /// Processing the items.
    Running,
    /// Removing old backups and temporary copies.
    CleaningUp,
    /// All items succeeded.
    Succeeded,
    /// The run or at least one item failed.
    Failed,
}

/// Progress and result of one item.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct ItemStatus {
    /// The item: `home`, or a name such as `app/immich`, `folder/photos` or `folder/anna/files`.
    pub item: String,
    /// Current phase.
    pub phase: ItemPhase,
    /// Time at which this phase began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub since: Option<Time>,
    /// UID of the App that is backed up or restored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instance: Option<String>,
    /// The joined Machine that stores the item's data; absent for the main machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// ID of the snapshot in the repository, for use with restic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
    /// The backup that the item is restored from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<RestoreSource>,
    /// The Disk or Folder that this item's restore is waiting for. The other items continue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_for: Option<ObjectRef>,
    /// Size of the item's data, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes: Option<i64>,
    /// How much the item added to the repository, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub added_bytes: Option<i64>,
    /// File changes since the item's last complete backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes: Option<FileChanges>,
    /// How long the app was stopped, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped_milliseconds: Option<i64>,
    /// How long the app was frozen, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub frozen_milliseconds: Option<i64>,
    /// The copy of the app's `State` data that Backups to several targets share, so that the app is stopped only once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shared_copy: Option<SharedCopy>,
    /// Whether freezing the app failed, so that it is stopped instead. `warnings` has the reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub freeze_failed: bool,
    /// Problems that did not fail the item, such as a service that was killed because it did not stop in time.
    #[serde(flatten, with = "field::warnings", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub warnings: Vec<Text>,
    /// Whether the app's `beforeBackup` hook failed, which makes the backup incomplete.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hook_failed: bool,
    /// Why the item failed, or other information for the user.
    #[serde(flatten, with = "field::message", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
    /// Skipped files and directories, with the reason; at most 20.
    #[serde(flatten, with = "field::left_out", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub left_out: Vec<Text>,
}

/// A local copy of an app's `State` data that one Backup makes, and that other Backups upload too.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SharedCopy {
    /// Name of the Backup that makes the copy.
    pub backup: String,
    /// Time at which that Backup began to process the app.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub started_at: Time,
    /// UIDs of the Backups that had been requested by then. Only these may upload the copy.
    pub shared_with: Vec<String>,
    /// Hash of the app's settings, version and restores at that time. The copy is not shared after these change.
    pub app_hash: String,
}

/// Number of files that differ between two backups of an item. A renamed file counts as both removed and
/// added.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FileChanges {
    /// Files that are new.
    pub added: i64,
    /// Files that were changed.
    pub changed: i64,
    /// Files that no longer exist.
    pub removed: i64,
}

/// Phase of an item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ItemPhase {
    /// Not started yet.
    #[default]
    Pending,
    /// The app's `beforeBackup` hook is running.
    Preparing,
    /// The `State` data is being copied while the app is running.
    Copying,
    /// The app is frozen briefly while changes to its `State` data since the first copy are copied.
    Freezing,
    /// The app is stopped while changes to its `State` data since the first copy are copied.
    Stopping,
    /// Uploading to the target while the app is running.
    Uploading,
    /// Uploading to the target while the app is stopped, because there is not enough disk space for a copy.
    UploadingStopped,
    /// Files are being restored one by one while the app is running.
    RestoringFiles,
    /// The app is stopped while its `State` data and version are replaced.
    Replacing,
    /// The restored app or its copy is starting.
    Starting,
    /// The item is complete.
    Succeeded,
    /// The app or its copy was restored, but did not become healthy.
    NotStarted,
    /// The item is missing or incomplete; see `message` for the reason.
    Failed,
}

impl ItemPhase {
    pub fn is_finished(self) -> bool {
        matches!(self, Self::Succeeded | Self::NotStarted | Self::Failed)
    }

    /// Whether the app has to be stopped.
    pub fn stops_app(self) -> bool {
        matches!(self, Self::Stopping | Self::UploadingStopped | Self::Replacing)
    }
}

impl Run {
    pub fn is_finished(&self) -> bool {
        matches!(self.phase, RunPhase::Succeeded | RunPhase::Failed)
    }

    /// Returns the item that is being processed, and its index.
    pub fn current(&self) -> Option<(usize, &ItemStatus)> {
        self.items.iter().enumerate().find(|(_, item)| !item.phase.is_finished())
    }

    /// Describes what went wrong, in one sentence.
    pub fn problem(&self) -> Option<Text> {
        let failed = Vec::from_iter(self.items.iter().filter(|item| item.phase == ItemPhase::Failed));
        let of_items = failed.split_first().map(|(first, others)| {
            let first =
                Text::verbatim(&first.item).followed_by(": ", first.message.clone().unwrap_or_default());
            if others.is_empty() {
                first
            } else {
                text!(AndMoreItems, "{first} (and {count} more)", count = others.len())
            }
        });
        self.failure.clone().or(of_items)
    }
}
