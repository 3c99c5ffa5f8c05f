//! The progress of a Backup or a Restore. Its controller continues from here after a crash.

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
    /// How far it is.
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
    /// The items, in the order in which they are worked on. One that fails does not stop the others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<ItemStatus>,
    /// What is not part of it, with the reason.
    #[serde(flatten, with = "field::left_out", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub left_out: Vec<Text>,
    /// What went wrong with the run as a whole, such as a target that cannot be reached.
    #[serde(flatten, with = "field::failure", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub failure: Option<Text>,
    /// Whether the target itself has failed, so that no further item was tried.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub target_failed: bool,
    /// Whether `failure` is that the target is full.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub target_full: bool,
    /// Whether a restore has failed only because its backup has no such paths. That raises no issue.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub not_found: bool,
    /// What went wrong without harm to its result, such as the removal of old backups.
    #[serde(flatten, with = "field::warning", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub warning: Option<Text>,
}

/// How far a Backup or a Restore is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum RunPhase {
    /// It waits for its turn, or opens the target.
    #[default]
    Pending,
    /// It works on its items.
    Running,
    /// It removes old backups and temporary copies.
    CleaningUp,
    /// Every item has succeeded.
    Succeeded,
    /// The run or at least one item has failed.
    Failed,
}

/// Progress and result of one item.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct ItemStatus {
    /// `home`, or such as `app/immich`, `folder/photos` or `folder/anna/files`.
    pub item: String,
    /// How far it is.
    pub phase: ItemPhase,
    /// Time at which this phase began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub since: Option<Time>,
    /// UID of the App that is backed up or restored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instance: Option<String>,
    /// The joined Machine that has its data. It is absent for the first machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// ID of the snapshot in the repository, for use with restic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
    /// The backup that it is restored from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<RestoreSource>,
    /// The Disk or the Folder that its restore waits for. The other items go ahead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_for: Option<ObjectRef>,
    /// Size of its data, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes: Option<i64>,
    /// How much the repository grew by it, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub added_bytes: Option<i64>,
    /// How its files differ from its last complete backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes: Option<FileChanges>,
    /// How long the app was stopped, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped_milliseconds: Option<i64>,
    /// Whether the app's hook `beforeBackup` has failed, so that the backup is incomplete.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hook_failed: bool,
    /// Why it failed, or what else a person should know.
    #[serde(flatten, with = "field::message", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
    /// Directories and files that were left out, with the reason; at most 20.
    #[serde(flatten, with = "field::left_out", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub left_out: Vec<Text>,
}

/// How many files differ between two backups of an item. A file that was renamed counts as removed and as added.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FileChanges {
    /// Files that are new.
    pub added: i64,
    /// Files that were changed.
    pub changed: i64,
    /// Files that no longer exist.
    pub removed: i64,
}

/// How far an item is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ItemPhase {
    /// It has not begun.
    #[default]
    Pending,
    /// The app runs its hook `beforeBackup`.
    Preparing,
    /// The State is copied while the app runs.
    Copying,
    /// The app is stopped, and what has changed in its State since the first copy is copied.
    Stopping,
    /// It is sent to the target. The app runs.
    Uploading,
    /// It is sent to the target while the app is stopped, because the disk has no room for a copy.
    UploadingStopped,
    /// Files are restored one by one. The app runs.
    RestoringFiles,
    /// The app is stopped, and its State and its version are exchanged.
    Replacing,
    /// The restored app, or its copy, starts.
    Starting,
    /// It is complete.
    Succeeded,
    /// The app or its copy was restored, but did not become healthy.
    NotStarted,
    /// It is absent or incomplete; `message` says why.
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

    /// The item that is worked on, and its index.
    pub fn current(&self) -> Option<(usize, &ItemStatus)> {
        self.items.iter().enumerate().find(|(_, item)| !item.phase.is_finished())
    }

    /// What went wrong, in one sentence.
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
