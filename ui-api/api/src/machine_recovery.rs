//! Restoring the apps and folders of a lost machine on another one.

use hearth_kinds::restore_source::RestoreSource;
use hearth_meta::Text;
use hearth_meta::text::field;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The body of `POST /hearth/v1/machines/NAME/recover`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MachineRecoveryRequest {
    /// The machine that gets them.
    pub to: String,
    /// Only find the backups, and change nothing.
    #[serde(default)]
    pub dry_run: bool,
    /// The snapshots that a dry run has named. They are used even if newer ones have arrived since.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub snapshots: Vec<String>,
}

/// The answer of `POST /hearth/v1/machines/NAME/recover`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct MachineRecovery {
    /// All that is still on the lost machine, with folders first.
    pub items: Vec<RecoveredItem>,
    /// Such as a target that cannot be read, and may have newer backups.
    #[serde(flatten, with = "field::warnings")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub warnings: Vec<Text>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct RecoveredItem {
    /// Such as `app/gitea` or `folder/films`.
    pub item: String,
    /// The BackupTarget with its last backup.
    pub target: Option<String>,
    /// The name of that backup.
    pub backup: Option<String>,
    /// The time of that backup.
    pub time: Option<String>,
    /// The ID of the item's snapshot in that backup.
    #[serde(default)]
    pub snapshot: Option<String>,
    /// Who made that backup, and which newer ones are passed over.
    #[serde(default)]
    pub source: Option<RestoreSource>,
    /// The name of the Restore that is working on it.
    pub restore: Option<String>,
    /// Why it stays on the lost machine.
    #[serde(flatten, with = "field::problem")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub problem: Option<Text>,
}
