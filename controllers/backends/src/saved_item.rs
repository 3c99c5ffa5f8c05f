//! One backup of one item in a repository.

use hearth_kinds::backup::FileChanges;
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

/// How an item is found in a repository.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemLabel {
    /// The lineage of the store. The backups of one home never push out those of another.
    pub home: String,
    pub backup: String,
    pub item: String,
    /// The UID of the App or the Folder. The home has none, and older snapshots lack it.
    #[serde(default)]
    pub uid: Option<String>,
    /// The name of the first machine, for people.
    #[serde(default)]
    pub machine: Option<String>,
    /// Whether the hook `beforeBackup` has failed. What it should have written is missing, so the snapshot is incomplete.
    #[serde(default)]
    pub has_failed_hook: bool,
}

impl ItemLabel {
    pub fn is_same_item(&self, other: &Self) -> bool {
        (&self.home, &self.item) == (&other.home, &other.item)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedItem {
    pub label: ItemLabel,
    pub snapshot: String,
    pub time: Time,
    pub bytes: u64,
    pub files: u64,
    /// Whether it lacks files that could not be read.
    pub is_incomplete: bool,
    /// Whether it has data in a part of the repository that is known to be damaged.
    #[serde(default)]
    pub is_damaged: bool,
    /// Whether it is the last one before most files changed or vanished, and no admin has accepted that yet.
    #[serde(default)]
    pub is_held: bool,
    #[serde(default)]
    pub changes: Option<FileChanges>,
    /// How far the machine's clock was ahead of UTC. Retention counts the days of that clock.
    #[serde(default)]
    pub utc_offset_seconds: i32,
}

impl SavedItem {
    /// Whether all of it comes back, as far as is known.
    pub fn is_good(&self) -> bool {
        !self.is_incomplete && !self.is_damaged
    }
}

/// The backups of one app, one Folder or the home, and not those of an earlier one with the same name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Series {
    /// The lineage of the store.
    pub home: String,
    pub item: String,
    /// The home has none.
    pub uid: Option<String>,
    /// When the object was created. It tells whose a snapshot without a UID is.
    pub since: Option<Time>,
}

impl Series {
    pub fn contains(&self, SavedItem { label, time, .. }: &SavedItem) -> bool {
        let is_same_object = match &label.uid {
            Some(_) => label.uid == self.uid,
            None => self.since.as_ref().is_none_or(|since| since <= time),
        };
        label.home == self.home && label.item == self.item && is_same_object
    }
}
