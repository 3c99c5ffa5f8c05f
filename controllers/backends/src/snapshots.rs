//! The backend that takes and restores local snapshots of an app's data, for example to roll back a failed update.
//!
//! A snapshot is a copy of some data directories of an *instance*, which is one installed app. A *data directory* holds
//! one volume of an app, and its *marker* records the UID of the Volume object that owns it.
//!
//! A restore also creates a snapshot, of the data that it replaces. A restore therefore never destroys data, and it has
//! happened exactly when that snapshot is complete.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[read]` and `#[write]` name each call for traces and tests,
//! and `remote` lets Hearth's unprivileged server send the call to its privileged agent.

use hearth_backend_macros::backend;
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_meta::quantity::format_size;
use hearth_meta::{Text, Time, text};
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::layer::Observation;

#[backend(Disk)]
pub trait Snapshots: Send + Sync {
    /// Estimates the space for a snapshot of these data directories. It visits every file, and works while the app
    /// runs. A directory that is absent returns [`BackendError::NotFound`], one without a marker
    /// [`BackendError::Conflict`].
    #[read(MeasureData, target = instance, remote = MeasureData)]
    async fn measure(&self, instance: &str, paths: &[String]) -> Result<Estimate, BackendError>;

    /// Copies the data directories while the app runs, so that the next snapshot of them only has to copy what has
    /// changed. Poll it like [`Snapshots::create`]. A copy that is not used is listed as incomplete after a while.
    #[write(PrepareSnapshot, target = instance, remote = PrepareSnapshot)]
    async fn prepare(&self, instance: &str, paths: &[String]) -> Result<Creation, BackendError>;

    /// Starts or continues the creation of a snapshot, and returns after about a second at most. Call it again while it
    /// returns [`Creation::Running`]. Nothing may write to the data directories meanwhile.
    #[write(CreateSnapshot, RestoreSnapshot if new.restore_from.is_some(), target = new.id.uid, remote = CreateSnapshot)]
    async fn create(&self, new: &NewSnapshot) -> Result<Creation, BackendError>;

    #[read(InspectSnapshot, target = id.uid, remote = Snapshot)]
    async fn inspect(&self, id: &SnapshotId) -> Result<Option<SnapshotState>, BackendError>;

    /// The snapshots of all instances, including incomplete ones.
    #[read(ListSnapshots, remote = Snapshots)]
    async fn list(&self) -> Result<Vec<(SnapshotId, SnapshotState)>, BackendError>;

    /// Cancels the creation of a snapshot. Afterwards, either the snapshot is absent and the app's data is unchanged,
    /// or it was too late to cancel and the snapshot is complete.
    #[write(RemoveSnapshot, target = id.uid, remote = CancelSnapshot)]
    async fn cancel(&self, id: &SnapshotId) -> Result<(), BackendError>;

    /// Like [`Snapshots::cancel`], but also removes a complete snapshot.
    #[write(RemoveSnapshot, target = id.uid, remote = RemoveSnapshot)]
    async fn remove(&self, id: &SnapshotId) -> Result<(), BackendError>;
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SnapshotId {
    /// The name of the instance's directory.
    pub instance: String,
    /// The UID of the Snapshot.
    pub uid: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSnapshot {
    pub id: SnapshotId,
    /// Data directories, relative to the instance's `data/`.
    pub paths: Vec<String>,
    /// Makes this a restore: the data of this other snapshot of the instance replaces `paths`, whose old data becomes
    /// the new snapshot. Directories keep their markers. A directory that the source lacks becomes empty, and a lost
    /// directory is created again.
    pub restore_from: Option<RestoreSource>,
    pub taken_at: Time,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RestoreSource {
    /// The Snapshot object to restore from was deleted. Only the backend knows whether the restore has progressed far
    /// enough to complete anyway.
    Deleted,
    /// The data directories of another instance, which may be running. The new instance must not have those directories
    /// yet, so nothing is replaced.
    Live(LiveSource),
    #[serde(untagged)]
    Uid(String),
}

/// The data of a running instance. Files that it writes during the copy may be copied as of different moments.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveSource {
    pub instance: String,
    pub directories: Vec<LiveDirectory>,
}

/// One data directory that is copied from a [`LiveSource`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveDirectory {
    /// The path of the copy.
    pub path: String,
    /// The path of the original.
    pub source_path: String,
    /// The marker that the copy gets.
    pub marker: String,
    /// Limits the copy to these paths inside the directory. Without any, all of it is copied.
    pub only: Vec<String>,
}

/// How far the creation of a snapshot is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Creation {
    Running(CopyProgress),
    Complete,
    /// The disk is too small. Nothing was changed.
    NoSpace(Estimate),
    /// The snapshot to restore is absent or damaged; the text is for display. Nothing was changed.
    SourceUnusable(String),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopyProgress {
    pub done_bytes: u64,
    /// Zero while the data is measured.
    pub total_bytes: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SnapshotState {
    /// Its creation or removal is running or was interrupted.
    Incomplete,
    /// A restore has begun to replace directories. The app must not run until it is complete.
    Replacing,
    Complete(ObservedSnapshot),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObservedSnapshot {
    pub method: SnapshotMethod,
    /// Its size on the disk, including shared blocks.
    pub bytes: u64,
    pub taken_at: Time,
}

impl SnapshotState {
    /// Whether it is complete, and has data that a rollback or a restore has moved aside.
    pub fn has_replaced_data(&self) -> bool {
        matches!(self, Self::Complete(copy) if copy.method == SnapshotMethod::Move && copy.bytes > 0)
    }
}

/// The space that a snapshot needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Estimate {
    pub data_bytes: u64,
    /// For the snapshot and for restoring it, even if the data cannot be compressed.
    pub needed_bytes: u64,
    pub free_bytes: u64,
}

impl Observation for Estimate {}

impl Estimate {
    /// A sentence for users if the disk is too small.
    pub fn shortage(&self) -> Option<Text> {
        let missing = self.needed_bytes.checked_sub(self.free_bytes).filter(|missing| *missing > 0)?;
        let (needed, missing) = (rounded_up(self.needed_bytes), rounded_up(missing));
        Some(text!(
            SpaceShortage,
            "Copying the app's data requires {needed} of disk space; free up another {missing}"
        ))
    }
}

/// Formats a size such as `1.3 GB`. It is rounded up, so that freeing this much space is enough.
pub fn rounded_up(bytes: u64) -> String {
    let unit = 1000_u64.pow(bytes.checked_ilog(1000).unwrap_or(0));
    let step = (if bytes / unit < 10 { unit / 10 } else { unit }).max(1_000_000);
    format_size(bytes.div_ceil(step).saturating_mul(step))
}
