//! Which backup an item is restored from, and which newer ones are passed over.

use std::fmt;

use hearth_meta::Time;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The backup that an item is restored from.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RestoreSource {
    /// Name of the backup.
    pub backup: String,
    /// Time at which the item was saved.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub time: Time,
    /// Name of the first machine of the home that made it. Older backups lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<String>,
    /// ID of the installation that made it, which tells machines of the same name apart.
    pub installation: String,
    /// Whether this installation made it.
    pub is_own: bool,
    /// Whether it lacks files that could not be read.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_incomplete: bool,
    /// Whether some of its data is known to be damaged.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_damaged: bool,
    /// Whether its date is in the future, so that the clock is behind now or was ahead when it was made.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_future_dated: bool,
    /// Why newer backups of the item are not used. It is empty if the Restore names its backup.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub passed_over: Vec<PassedOver>,
}

/// The newer backups that are not used for one cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PassedOver {
    /// Why they are not used.
    pub cause: PassOverCause,
    /// Name of the newest of them.
    pub backup: String,
    /// How many they are.
    pub count: i64,
}

/// Why a newer backup is not used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum PassOverCause {
    /// It has no files.
    Empty,
    /// Another installation made it.
    OtherInstallation,
    /// It is of another app or folder with the same name.
    OtherObject,
    /// It was made after most files had changed or vanished, and no admin has accepted that.
    AfterMassChange,
    /// Some of its data is known to be damaged.
    Damaged,
    /// It lacks more than a tenth of the files.
    Incomplete,
    /// It only appears to be newer, because its date is in the future.
    FutureDated,
}

/// Such as `this machine (hearth, installation 3f1c9a52)`.
pub fn describe_machine(machine: Option<&str>, installation: &str, is_own: bool) -> String {
    let name = machine.map(|name| format!("{name}, ")).unwrap_or_default();
    format!("{} machine ({name}installation {installation})", if is_own { "this" } else { "another" })
}

impl fmt::Display for RestoreSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let machine = describe_machine(self.machine.as_deref(), &self.installation, self.is_own);
        let flaw = match (self.is_damaged, self.is_incomplete) {
            (true, _) => "damaged ",
            (false, true) => "incomplete ",
            (false, false) => "",
        };
        let clock = if self.is_future_dated { " (a future date; check the clock)" } else { "" };
        write!(f, "the {flaw}backup {} of {:.0}{clock}, made by {machine}", self.backup, self.time.0)
    }
}

impl fmt::Display for PassedOver {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let cause = match self.cause {
            PassOverCause::Empty => "empty",
            PassOverCause::OtherInstallation => "made by a different installation",
            PassOverCause::OtherObject => "of another app or folder with this name",
            PassOverCause::AfterMassChange => "made after most files had changed or vanished",
            PassOverCause::Damaged => "damaged",
            PassOverCause::Incomplete => "without many of the files",
            PassOverCause::FutureDated => "dated in the future; check the clock",
        };
        match self.count {
            1 => write!(f, "the newer backup {}: {cause}", self.backup),
            count => write!(f, "{count} newer backups, up to {}: {cause}", self.backup),
        }
    }
}
