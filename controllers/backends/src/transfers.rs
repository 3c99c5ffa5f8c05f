//! The backend that runs the long operations of backups and restores, such as uploads, checks and downloads.
//!
//! A *target* is a backup destination with a restic repository. An *item* is one app, one Folder of user files or the
//! server's configuration. An app's data is first copied locally. The copy is *sealed* once it is consistent, because
//! the app was stopped or frozen (paused) for the last pass. An `instance` is one installed app, and `home` is the ID
//! of the server's configuration database.
//!
//! An item's snapshot has its data in `data/`, and its metadata (the *description*) in `hearth/backup.json`, to which
//! the backend adds the list of sparse files. The server configuration also has `hearth/accounts.json` with password
//! hashes and, if they exist, the VPN's private key in `hearth/wireguard.key` and the Git keys in
//! `hearth/git-keys.txt`. No call of this backend returns those secrets.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[write]` names each call for traces and tests, and `remote`
//! lets Hearth's unprivileged server send the call to its privileged agent.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_backend_macros::backend;
use hearth_kinds::backup::FileChanges;
use hearth_kinds::backup_target::Retention;
use hearth_meta::text::field;
use hearth_meta::{Text, Time};
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::folders::FolderRef;
use crate::repositories::Target;
pub use crate::saved_item::Selection;
use crate::saved_item::{ItemLabel, Series};
use crate::snapshots::{CopyProgress, SnapshotId};
use crate::volumes::DataDir;

/// The largest description. It has to fit into one message to the agent.
pub const MAX_DESCRIPTION_BYTES: usize = 24 << 20;

/// The longest time for which an app stays frozen. Network connections usually survive that.
pub const FREEZE_LIMIT: Duration = Duration::from_secs(30);

#[backend(Disk)]
pub trait Transfers: Send + Sync {
    /// Starts or continues some work, and returns after about a second at most. Call it again while it returns
    /// [`Transfer::Running`], or it is cancelled after a minute. Other work in the same lane cancels it too.
    #[write(RunTransfer, target = work.name(), remote = Transfer)]
    async fn run(&self, lane: Lane, work: &Work) -> Result<Transfer, BackendError>;

    /// Returns when the work of the lane has ended.
    #[write(CancelTransfer, remote = CancelTransfer)]
    async fn cancel(&self, lane: Lane) -> Result<(), BackendError>;
}

/// A slot that runs one operation at a time. Lanes run in parallel, so that a restore doesn't wait for a backup, which
/// may take days.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Lane {
    Backup,
    Restore,
    /// For [`Work::Survey`], so that an unreachable target doesn't interrupt the upload to another target.
    Survey,
    /// For [`Work::KeptFiles`], which is due at any time after its restore.
    KeptFiles,
}

/// An operation for [`Transfers::run`]. It may hold secrets, so it doesn't implement `Debug`.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Work {
    /// Checks that the target still has its repository, and records which snapshots have vanished. If any have, or if
    /// the repository was damaged before, it also runs an integrity check. `backup` names the requesting backup.
    Survey { target: Target, home: String, backup: String },
    /// Removes the parts that are known to be damaged, so that the next upload sends their files again.
    Repair { target: Target },
    /// Runs after the uploads that follow [`Work::Repair`], and marks snapshots that still lack data as incomplete. It
    /// fails if any damage remains.
    Salvage { target: Target, home: String },
    /// Updates the local copy of an app's data directories. That is quick if little has changed since the last time.
    Copy { instance: String, paths: Vec<String>, seal: Option<Seal> },
    /// Like [`Work::Copy`] for an app that keeps running. With a seal, its containers are frozen for a final pass, and
    /// thawed within [`FREEZE_LIMIT`] whatever happens to the caller. [`Report::freeze`] says whether the copy was sealed.
    Freeze { instance: String, paths: Vec<String>, seal: Option<Seal>, dumps: Vec<DumpJob> },
    /// Saves one item in the repository.
    Upload { target: Target, label: ItemLabel, source: Source },
    /// Removes the expired backups of these items. `removes_waste` also frees the data of failed uploads, which a later
    /// upload could otherwise reuse.
    Prune { target: Target, series: Vec<Series>, keep: Retention, removes_waste: bool },
    /// Removes all local copies, except those whose instance or [`BackupTree::Kept`] owner is in `except`.
    RemoveCopies { except: Vec<String> },
    /// Verifies the next `percent` of the repository's data, and all data that was damaged before. It fails while there
    /// is damage.
    Check { target: Target, percent: i32, every_days: i32 },
    /// Returns the description of an item.
    Describe { from: Saved },
    /// Returns the last description that was read, without contacting the target. An app must not stay stopped because
    /// the target is unreachable.
    DescribeAgain { snapshot: String },
    /// Restores data directories beside the live ones, for [`Work::Exchange`]. It replaces an earlier download.
    Download { from: Saved, id: SnapshotId, paths: Vec<String> },
    /// Puts the download in the place of the data directories, which become the snapshot `id`. A directory keeps its
    /// marker; one that is absent gets that of its path. Nothing may write to them meanwhile.
    Exchange { id: SnapshotId, markers: BTreeMap<String, String>, taken_at: Time },
    /// Removes what a restore has left: a download that was not exchanged, and the description.
    RemoveDownload,
    /// Restores the files that are missing or differ, each in one step. No file that the backup lacks is removed.
    RestoreFiles { from: Saved, into: Destination, selection: Selection, keep_changed_as: Option<String> },
    /// Measures or deletes the changed files that [`Work::RestoreFiles`] has kept. [`Report::kept`] has those that remain.
    KeptFiles { set: KeptSet, action: KeptAction },
    /// Gives users their passwords back, if their account exists for the same User and has none.
    /// `restore` is the UID of the Restore, which needs an approval.
    RestorePasswords { from: Saved, restore: String },
    /// Gives the VPN the private key from the backup, if that has one. An existing key is replaced only with `may_replace`,
    /// and never while the tunnel has peers. `restore` is the UID of the Restore, which needs an approval.
    RestoreVpnKey { from: Saved, restore: String, may_replace: bool },
    /// Adds the backup's age keys, if it has any. With `may_replace`, the backup also decides the age recipient and the
    /// deploy keys. `restore` is the UID of the Restore, which needs an approval.
    RestoreGitKeys { from: Saved, restore: String, may_replace: bool },
    /// Fills [`BackupTree::Fetched`] with these data directories, for a joined machine.
    Fetch { from: Saved, paths: Vec<String> },
    /// Fills [`BackupTree::Fetched`] with the files that are missing in a [`BackupTree::Kept`], or differ there.
    FetchFiles { from: Saved, owner: String, path: String, selection: Selection },
    /// Ends like [`Work::Download`], with the directories of [`BackupTree::Received`].
    AcceptDownload { id: SnapshotId, paths: Vec<String> },
    /// Ends like [`Work::RestoreFiles`], with the files of [`BackupTree::Received`]. Those outside the selection only
    /// show what the others are hard links to.
    AcceptFiles {
        into: Destination,
        keep_changed_as: Option<String>,
        #[serde(default)]
        selection: Selection,
    },
}

impl Work {
    pub fn name(&self) -> &'static str {
        match self {
            Self::Survey { .. } => "survey",
            Self::Repair { .. } => "repair",
            Self::Salvage { .. } => "salvage",
            Self::Copy { seal: None, .. } => "copy",
            Self::Copy { .. } => "seal",
            Self::Freeze { seal: None, .. } => "prepare-freeze",
            Self::Freeze { .. } => "freeze",
            Self::Upload { .. } => "upload",
            Self::Prune { .. } => "prune",
            Self::RemoveCopies { .. } => "remove-copies",
            Self::Check { .. } => "check",
            Self::Describe { .. } => "describe",
            Self::DescribeAgain { .. } => "describe-again",
            Self::Download { .. } => "download",
            Self::Exchange { .. } => "exchange",
            Self::RemoveDownload => "remove-download",
            Self::RestoreFiles { .. } => "restore-files",
            Self::KeptFiles { .. } => "kept-files",
            Self::RestorePasswords { .. } => "restore-passwords",
            Self::RestoreVpnKey { .. } => "restore-vpn-key",
            Self::RestoreGitKeys { .. } => "restore-git-keys",
            Self::Fetch { .. } => "fetch",
            Self::FetchFiles { .. } => "fetch-files",
            Self::AcceptDownload { .. } => "accept-download",
            Self::AcceptFiles { .. } => "accept-files",
        }
    }

    pub fn target(&self) -> Option<&Target> {
        match self {
            Self::Survey { target, .. }
            | Self::Repair { target }
            | Self::Salvage { target, .. }
            | Self::Upload { target, .. }
            | Self::Prune { target, .. }
            | Self::Check { target, .. } => Some(target),
            Self::Describe { from }
            | Self::Download { from, .. }
            | Self::Fetch { from, .. }
            | Self::FetchFiles { from, .. }
            | Self::RestoreFiles { from, .. }
            | Self::RestorePasswords { from, .. }
            | Self::RestoreGitKeys { from, .. }
            | Self::RestoreVpnKey { from, .. } => Some(&from.target),
            Self::Copy { .. }
            | Self::Freeze { .. }
            | Self::RemoveCopies { .. }
            | Self::DescribeAgain { .. }
            | Self::Exchange { .. }
            | Self::AcceptDownload { .. }
            | Self::AcceptFiles { .. }
            | Self::KeptFiles { .. }
            | Self::RemoveDownload => None,
        }
    }
}

/// The files that a restore with this destination, selection and mark has kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptSet {
    pub within: Destination,
    pub selection: Selection,
    pub mark: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeptAction {
    Measure,
    /// Spares the files that somebody has edited after this Unix time.
    Discard {
        unchanged_since: i64,
    },
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptSize {
    pub files: u64,
    pub bytes: u64,
}

impl KeptSize {
    pub fn add(&mut self, other: Self) {
        (self.files, self.bytes) =
            (self.files.saturating_add(other.files), self.bytes.saturating_add(other.bytes));
    }
}

/// A job that waits to dump a shared database as it is while its app is frozen. The job itself is not frozen.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct DumpJob {
    /// The UID of the job's Container.
    pub uid: String,
    /// The data directory that the job writes to.
    pub path: String,
}

/// How the attempt to copy a frozen app ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FreezeReport {
    pub frozen_milliseconds: u32,
    /// Why the copy was not sealed.
    pub failure: Option<FreezeFailure>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FreezeFailure {
    /// The copy took longer than [`FREEZE_LIMIT`].
    TimedOut,
    /// A container was thawed, started or stopped meanwhile.
    Interrupted,
    /// A shared database was not dumped, for example because the frozen app holds a lock.
    DumpFailed,
    /// Each attempt caught the app in the middle of rewriting a file.
    Rewriting,
}

/// Marks the copy of a stopped or frozen app as that of one moment.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Seal {
    /// The name of the backup.
    pub backup: String,
    pub description: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Source {
    Home {
        description: String,
    },
    Folder {
        folder: FolderRef,
        description: String,
    },
    /// The copy that was sealed for this backup, and further data directories as they are.
    SealedApp {
        instance: String,
        live_paths: Vec<String>,
        /// The name of another backup, whose copy is uploaded instead.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        sealed_for: Option<String>,
    },
    LiveApp {
        instance: String,
        live_paths: Vec<String>,
        description: String,
    },
    /// These [`BackupTree::Kept`]. The owner's other ones are removed.
    Kept {
        owner: String,
        paths: Vec<String>,
        description: String,
        /// Some of the files that the joined machine could not read. With any, the snapshot is incomplete.
        #[serde(default)]
        unreadable: Vec<String>,
    },
}

/// A directory in a transfer between a joined machine and the main machine, which alone can reach the targets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BackupTree {
    /// The live data that apps and users work with.
    Live(Destination),
    /// A data directory in the copy that was sealed for this backup.
    Sealed { data_dir: DataDir, backup: String },
    /// The main machine's persistent copy of live or sealed data. The owner is `UID@MACHINE`, and a Folder's path is
    /// empty.
    Kept { owner: String, path: String },
    /// The data that the main machine has read from a target.
    Fetched,
    /// The fetched data on a joined machine, on an instance's disk or else on Hearth's data disk.
    Received { instance: Option<String> },
}

impl BackupTree {
    /// # Errors
    /// Unless it may be this end of a copy. No copy writes to live data.
    pub fn check_end(&self, is_destination: bool) -> Result<(), BackendError> {
        match matches!(self, Self::Kept { .. } | Self::Received { .. }) == is_destination {
            true => Ok(()),
            false => Err(BackendError::Rejected("a backup copies no data in that direction".into())),
        }
    }
}

/// An item in a repository.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Saved {
    pub target: Target,
    pub snapshot: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Destination {
    Folder(FolderRef),
    /// It gets what the item has at the same path.
    DataDir(DataDir),
}

impl Destination {
    pub fn data_dir(&self) -> Option<&DataDir> {
        if let Self::DataDir(data_dir) = self { Some(data_dir) } else { None }
    }
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Transfer {
    Running(CopyProgress),
    Done(Report),
    /// The disk has no room for a copy, and the partial one was removed.
    NoRoom,
    /// The sealed copy is lost or may be damaged, as after a power failure.
    CopyLost,
    /// The target cannot be used, so other items would fail too.
    TargetFailed(TargetFault),
    /// The text is for display.
    Failed(String),
}

/// Why a target cannot be used.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TargetFault {
    #[serde(flatten, with = "field::message")]
    pub message: Text,
    /// Whether removing old backups may help.
    pub is_full: bool,
}

impl From<Text> for TargetFault {
    fn from(message: Text) -> Self {
        Self { message, is_full: false }
    }
}

/// What some work has done. Each kind of work fills only its own fields.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Report {
    pub snapshot: Option<String>,
    pub bytes: u64,
    pub added_bytes: u64,
    /// Some of the files that could not be read or written, with the reasons.
    pub unreadable: Vec<String>,
    /// How many of those are selected paths that the backup does not have.
    #[serde(default)]
    pub absent_paths: usize,
    /// How many changed files were kept beside the restored ones.
    pub kept_files: u64,
    /// All kept files with the same mark, including those of an interrupted attempt.
    #[serde(default)]
    pub kept: KeptSize,
    pub description: Option<String>,
    #[serde(default)]
    pub changes: Option<FileChanges>,
    /// How many snapshots a repair could not make whole.
    #[serde(default)]
    pub lost_snapshots: u64,
    #[serde(default)]
    pub freeze: Option<FreezeReport>,
}
