//! [`SavedItem`] describes one backup of one item (an app, a Folder or the server configuration) in a repository.
//!
//! The clock may have been wrong during a backup, so dates do not decide which backup is the newest. Each snapshot gets a
//! sequence number that is higher than those of all snapshots before it, and [`sort`] orders them by that.

use std::collections::BTreeSet;

use hearth_kinds::backup::FileChanges;
use hearth_meta::{SignedDuration, Time, Timestamp};
use serde::{Deserialize, Serialize};

/// How far clocks may differ before a date counts as being in the future.
const CLOCK_TOLERANCE: SignedDuration = SignedDuration::from_hours(1);

/// Returns whether `time` is clearly in the future, which means that the clock was ahead then or is behind now.
pub fn is_future(time: &Time, now: Timestamp) -> bool {
    time.0.duration_since(now) > CLOCK_TOLERANCE
}

/// Sorts backups in the order in which they were made, oldest first. A future-dated backup without a sequence number
/// cannot be placed, so it counts as older than all others.
pub fn sort<Label>(items: &mut [SavedItem<Label>], now: Timestamp) {
    items.sort_by_cached_key(|item| item.rank(now));
}

/// Which files of an item are restored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Selection {
    #[default]
    All,
    /// Only those that are absent.
    Missing,
    /// These relative paths, with all that is below them. At least one must exist in the backup.
    Paths(Vec<String>),
}

/// The metadata that identifies a restic snapshot: which server, backup and item it belongs to.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ItemLabel {
    /// The ID (lineage) of the server's configuration database, so that one server's backups never expire another's.
    pub home: String,
    /// The name of the backup run that created the snapshot.
    pub backup: String,
    pub item: String,
    /// The UID of the App or the Folder. The server configuration has none, and older snapshots lack it.
    #[serde(default)]
    pub uid: Option<String>,
    /// The main machine's name, for display.
    #[serde(default)]
    pub machine: Option<String>,
    /// Whether the app's `beforeBackup` command, such as a database dump, has failed. Its output is then missing, so
    /// the snapshot is incomplete.
    #[serde(default)]
    pub has_failed_hook: bool,
    /// Fingerprints of the directories that were saved. The server configuration has none, and older snapshots lack
    /// them.
    #[serde(default)]
    pub sources: BTreeSet<String>,
}

impl ItemLabel {
    pub fn is_same_item(&self, other: &Self) -> bool {
        (&self.home, &self.item) == (&other.home, &other.item)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedItem<Label = ItemLabel> {
    pub label: Label,
    pub snapshot: String,
    pub time: Time,
    /// The sequence number: the snapshot's time in milliseconds, increased if necessary to exceed that of all earlier
    /// snapshots. Older snapshots lack it.
    #[serde(default)]
    pub sequence: Option<i64>,
    pub bytes: u64,
    pub files: u64,
    /// Whether the snapshot lacks files that could not be read.
    pub is_incomplete: bool,
    /// Whether it has data in a part of the repository that is known to be damaged.
    #[serde(default)]
    pub is_damaged: bool,
    /// Whether this is the last snapshot before many files changed or vanished, and no admin has accepted that change
    /// yet.
    #[serde(default)]
    pub is_held: bool,
    #[serde(default)]
    pub changes: Option<FileChanges>,
    /// How far the machine's clock was ahead of UTC. Retention counts the days of that clock.
    #[serde(default)]
    pub utc_offset_seconds: i32,
}

impl<Label> SavedItem<Label> {
    pub(crate) fn map_label<New>(self, convert: impl FnOnce(Label) -> New) -> SavedItem<New> {
        SavedItem {
            label: convert(self.label),
            snapshot: self.snapshot,
            time: self.time,
            sequence: self.sequence,
            bytes: self.bytes,
            files: self.files,
            is_incomplete: self.is_incomplete,
            is_damaged: self.is_damaged,
            is_held: self.is_held,
            changes: self.changes,
            utc_offset_seconds: self.utc_offset_seconds,
        }
    }

    /// The key by which [`sort`] orders backups.
    pub fn rank(&self, now: Timestamp) -> (bool, i64, bool, Timestamp) {
        let is_past = !is_future(&self.time, now);
        (is_past || self.sequence.is_some(), self.position(), is_past, self.time.0)
    }

    /// Its place in the order of backups. Without a sequence number, the date has to serve.
    pub fn position(&self) -> i64 {
        self.sequence.unwrap_or_else(|| self.time.0.as_millisecond())
    }

    /// Whether the backup can be restored completely, as far as is known.
    pub fn is_good(&self) -> bool {
        !self.is_incomplete && !self.is_damaged
    }
}

/// The backups of one app, one Folder or the server configuration, excluding those of an earlier object with the same
/// name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Series {
    /// The lineage of the store.
    pub home: String,
    pub item: String,
    /// The server configuration has no UID.
    pub uid: Option<String>,
    /// When the object was created. This decides which object owns a snapshot without a UID.
    pub since: Option<Time>,
}

impl Series {
    pub fn contains(&self, item: &SavedItem) -> bool {
        self.matches(&item.label, &item.time)
    }

    /// Whether it contains the snapshot with this label and date.
    pub fn matches(&self, label: &ItemLabel, time: &Time) -> bool {
        let is_same_object = match &label.uid {
            // An app keeps its UID when it is renamed.
            Some(_) => label.uid == self.uid,
            None => label.item == self.item && self.since.as_ref().is_none_or(|since| since <= time),
        };
        label.home == self.home && is_same_object
    }
}
