//! `GET /hearth/v1/safety`: whether each app, each Folder and the home would come back if its drive were lost.

use hearth_kinds::hardware::Hardware;
use hearth_meta::Text;
use hearth_meta::text::field;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct Safety {
    /// The worst rating among the items that are not excluded.
    pub rating: Rating,
    /// The rating as an English sentence that names the affected items.
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Text")]
    pub message: Text,
    /// Every item that is not excluded has a backup from this time or later; null if any has no backup.
    pub backed_up_at: Option<String>,
    /// The items, worst rating first.
    pub items: Vec<ItemSafety>,
    pub targets: Vec<TargetSafety>,
    /// The disks that data can be moved to.
    pub disks: Vec<DiskSafety>,
}

/// How well data is protected by backups. Values are listed from best to worst. Only `Safe` is shown in
/// green.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum Rating {
    /// There is a complete backup on separate hardware that is neither overdue nor known to be damaged.
    Safe,
    /// The app has data outside its volumes, which no backup contains.
    OutsideVolumes,
    /// There is a complete, current backup, but it is not known whether it is on separate hardware.
    UnknownHardware,
    /// The item's backup on separate hardware is too old.
    Overdue,
    /// Most of the item's files have changed or disappeared, and no admin has accepted the change.
    Changed,
    /// The item is new or has a new directory, and the first backup of that data is not overdue yet.
    Pending,
    /// Apps or users can write to the item, which is a Folder on a NAS. It isn't backed up, and no admin has included
    /// or excluded it.
    Undecided,
    /// The item's backup is on the same hardware as its data.
    SameHardware,
    /// A restore test failed for the item, and none has succeeded since.
    TestFailed,
    /// The item's backup target is present, but cannot be opened or does not accept new backups.
    Unusable,
    /// The disk with the item's backups is not connected, although it is built in or a disk with data is missing too.
    Disconnected,
    /// The item's backups have disappeared, or their disk was erased.
    Missing,
    /// The item's newest backup is damaged.
    Damaged,
    /// The item has no complete backup.
    NoBackup,
    /// An admin excluded the item, or it is a Folder on a NAS that nothing writes to and that no admin has included.
    Excluded,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ItemSafety {
    /// `home`, or an item such as `app/immich` or `folder/photos`.
    pub item: String,
    /// The best rating among the item's backups. An app is rated no higher than any Folders that its data
    /// directories were converted to.
    pub rating: Rating,
    /// The hardware that holds the item's data; empty while the data is missing.
    pub hardware: Vec<Hardware>,
    /// One entry per target, best rating first.
    pub backups: Vec<ItemBackup>,
    /// Whether a backup has been requested. Only for a Folder on another NAS, which is backed up only on
    /// request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is_requested: Option<bool>,
}

/// An item's backup status on one target.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ItemBackup {
    pub target: String,
    pub rating: Rating,
    /// The name of the newest backup that is complete, still exists and is not known to be damaged.
    pub backup: Option<String>,
    pub snapshot: Option<String>,
    pub time: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct TargetSafety {
    pub name: String,
    /// The worst rating among the items that the target does not exclude, ignoring all other targets.
    pub rating: Rating,
    /// The items with that rating, unless it is `Safe`.
    pub items: Vec<String>,
    pub hardware: Vec<Hardware>,
    /// Whether the target is on a disk that is not plugged in.
    pub is_unplugged: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiskSafety {
    /// The name of a Disk; null for Hearth's data disk on the main server.
    pub disk: Option<String>,
    pub hardware: Vec<Hardware>,
    /// The targets that share hardware with the disk.
    pub targets: Vec<String>,
    /// The items that would have no target on separate hardware if they were moved to this disk.
    pub endangers: Vec<String>,
}

/// A location that is about to become a backup target.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlaceSafety {
    pub hardware: Vec<Hardware>,
    /// The items whose data shares hardware with the location.
    pub holds: Vec<String>,
}

/// The location to rate. Exactly one of the fields is required.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct PlaceQuery {
    /// The UUID of a file system.
    pub disk: Option<String>,
    /// An absolute path.
    pub folder: Option<String>,
}
