//! The backend that lists drives, mounts their file systems and formats them. Only [`Disks::erase`] destroys anything.
//!
//! A *drive* is a physical device, and a Disk is the Hearth object for a file system that Hearth mounts. A Disk may be
//! on local drives, be a NAS share, or pool other Disks. An *erasure* is a user's request to format drives as a new
//! Disk.
//!
//! A file system is found by its UUID each time, because the names of devices change. Its mount point exists only while
//! it is mounted, so nothing can be written to a missing disk's path.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[read]` and `#[write]` name each call for traces and tests,
//! and `remote` lets Hearth's unprivileged server send the call to its privileged agent.

use std::time::Duration;

use hearth_backend_macros::backend;
use hearth_kinds::ErasureSpec;
use hearth_kinds::disk::{Upkeep, UpkeepStatus};
use hearth_kinds::erasure::ErasedDrive;
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::file_systems::Space;
use crate::layer::Observation;

mod network;

pub use network::{
    Account, Credentials, FailedAttempts, MAX_PASSWORD_BYTES, MountFault, NetworkShare, NetworkSource,
    NetworkState,
};

/// How many characters from the end of a serial number identify a drive to the user.
const SERIAL_END_LENGTH: usize = 4;

#[backend(Disk)]
pub trait Disks: Send + Sync {
    /// Lists every attached drive with its contents.
    #[read(ListAttachedDrives, remote = AttachedDrives)]
    async fn list_drives(&self) -> Result<Vec<AttachedDrive>, BackendError>;

    #[read(InspectDisk, target = disk.name)]
    async fn inspect(&self, disk: &DiskRef) -> Result<ObservedDisk, BackendError>;

    /// Lists the contents of the named Disk. Returns `None` unless the Disk is mounted.
    #[read(SurveyDisk, target = name, remote = DiskContents)]
    async fn survey(&self, name: &str) -> Result<Option<DiskContents>, BackendError>;

    /// Mounts the disk with setuid programs and device files disabled, and records a mirror's active drives. If neither
    /// a known key nor the TPM unlocks the disk, it becomes [`DiskState::Locked`]. If a NAS refuses the mount, it
    /// becomes [`NetworkState::Failed`].
    #[write(MountDisk, target = disk.name)]
    async fn mount(&self, disk: &DiskRef) -> Result<(), BackendError>;

    /// Unmounts the Disk. The drive is released once no process uses it. `forgets_key` also locks an encrypted Disk,
    /// and removes the stored login of a NAS share.
    #[write(UnmountDisk, target = disk.name)]
    async fn unmount(&self, disk: &DiskRef, forgets_key: bool) -> Result<(), BackendError>;

    /// Starts a conversion or a scrub, which continues without the caller.
    #[write(StartUpkeep, target = disk.name)]
    async fn start_upkeep(&self, disk: &DiskRef, task: Upkeep, now: &Time) -> Result<(), BackendError>;

    /// Returns the state of the erasure request with this UID.
    #[read(InspectErasure, target = uid)]
    async fn inspect_erasure(&self, uid: &str) -> Result<ErasureState, BackendError>;

    /// Erases the drives, if the request is [`ErasureState::New`]. A refusal or failure is reported by
    /// [`Disks::inspect_erasure`]. `in_use` lists the UUIDs of file systems that must not be erased even if unmounted.
    #[write(EraseDrives, target = spec.disk)]
    async fn erase(&self, uid: &str, spec: &ErasureSpec, in_use: &[String]) -> Result<(), BackendError>;
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiskRef {
    pub uid: String,
    pub name: String,
    pub source: DiskSource,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DiskSource {
    Uuid(String),
    /// A storage pool of the Disks with these names.
    Combined(Vec<String>),
    Network(NetworkSource),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedDisk {
    pub state: DiskState,
    /// Whether the mount point holds a mount that is broken or no longer belongs to this disk.
    pub has_stale_mount: bool,
    /// Whether the machine has credentials for the share of a NAS, or is trying to mount it.
    pub is_remembered: bool,
    pub devices: Vec<String>,
    pub is_encrypted: bool,
    /// Whether the Disk's encryption key is enrolled in this machine's TPM.
    pub has_tpm_key: bool,
    /// Only known while it is mounted.
    pub mirror: Option<ObservedMirror>,
}

impl Observation for ObservedDisk {}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum DiskState {
    /// No device has the UUID, or a part of a combined disk is not mounted.
    #[default]
    Absent,
    /// The text says why it must not be mounted, and what to do.
    Unusable(String),
    Locked,
    /// The disk's recovery key exists only in this machine's memory.
    KeyUnconfirmed,
    /// Some of the disk's drives have been missing for this long.
    Incomplete(Duration),
    /// The disk is unmounted, but a program still has files open, or the disk is still unlocked.
    Busy,
    Unmounted,
    Mounted,
    Network(NetworkState),
}

impl DiskState {
    /// Whether the disk is mounted, even if its NAS is not responding.
    pub fn has_mount(&self) -> bool {
        matches!(self, Self::Mounted | Self::Network(NetworkState::Slow | NetworkState::Silent))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedMirror {
    pub lacks_drive: bool,
    /// Whether a drive has been missing since the last scrub began, according to what [`Disks::mount`] has recorded.
    pub has_run_alone: bool,
    /// Whether one of the mirror's drives is attached but won't be used until the next mount.
    pub has_unused_drive: bool,
    /// Whether some data has only one copy.
    pub has_single_copies: bool,
    pub running: Option<UpkeepStatus>,
    /// When the last scrub began, if it was completed.
    pub scrubbed_at: Option<Time>,
    /// How many blocks that scrub could not repair.
    pub lost_blocks: u64,
    /// Whether a drive has failed to read or write, or has returned damaged data, and no scrub has found it working since.
    pub has_unrepaired_errors: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskContents {
    pub space: Space,
    /// The disk's top-level directories, except hidden ones and those of Hearth and of operating systems.
    pub directories: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttachedDrive {
    /// Such as `/dev/sdb`.
    pub device: String,
    /// Changes with the drive and its partitions, and whenever it is plugged in or the machine restarts.
    pub fingerprint: String,
    pub model: Option<String>,
    pub serial: Option<String>,
    pub bytes: u64,
    pub is_removable: bool,
    /// Whether it holds the system or Hearth's data.
    pub is_system: bool,
    /// Whether anything on it is mounted, or part of something that is active.
    pub is_busy: bool,
    pub partitions: Vec<Partition>,
}

/// A partition, an array on the drive, or a file system that covers the whole drive.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Partition {
    pub device: String,
    /// The UUID by which a Disk would refer to the partition.
    pub uuid: Option<String>,
    /// Such as `ext4` or `crypto_LUKS`.
    pub file_system: Option<String>,
    pub label: Option<String>,
    pub bytes: u64,
    pub mount_point: Option<String>,
    pub can_be_mounted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ErasureState {
    New,
    Running,
    Done,
    /// The erasure started but never finished, so the drives' contents are unknown.
    Interrupted,
    Failed(String),
}

impl Observation for ErasureState {}

impl AttachedDrive {
    /// What a user types to confirm that this drive is erased.
    pub fn serial_end(&self) -> String {
        let Some(serial) = &self.serial else {
            return self.device.rsplit('/').next().unwrap_or_default().to_owned();
        };
        serial.chars().skip(serial.chars().count().saturating_sub(SERIAL_END_LENGTH)).collect()
    }

    /// Returns the reason why this drive must not be erased, if any. See [`Disks::erase`] for `in_use`.
    pub fn find_obstacle(&self, in_use: &[String]) -> Option<String> {
        let is_needed = |uuid: &String| in_use.iter().any(|used| used.eq_ignore_ascii_case(uuid));
        let mount_point = self.partitions.iter().find_map(|it| it.mount_point.as_ref());
        let problem = if self.is_system {
            "holds the system or Hearth's data".to_owned()
        } else if self.partitions.iter().filter_map(|it| it.uuid.as_ref()).any(is_needed) {
            "holds a Disk or backups, or the data of an app or a folder; first move or delete the data, and \
             then remove the disk or backup target"
                .to_owned()
        } else if let Some(mount_point) = mount_point {
            format!("is mounted at {mount_point}; unmount it first")
        } else if self.is_busy {
            "is in use; stop the array, the volume group or the program that has it".to_owned()
        } else {
            return None;
        };
        Some(format!("{} {problem}", self.device))
    }
}

/// Finds the drive that a user has confirmed.
///
/// # Errors
/// Why it must not be erased.
pub fn find_confirmed<'a>(
    drives: &'a [AttachedDrive],
    confirmed: &ErasedDrive,
    in_use: &[String],
) -> Result<&'a AttachedDrive, String> {
    let ErasedDrive { device, fingerprint, serial_end } = confirmed;
    let drive = drives.iter().find(|drive| drive.device == *device);
    let drive = drive.ok_or_else(|| format!("{device} is not plugged in, or is no whole drive"))?;
    if let Some(obstacle) = drive.find_obstacle(in_use) {
        return Err(obstacle);
    }
    if drive.fingerprint != *fingerprint {
        return Err(format!("{device} or its contents have changed since it was shown; look at it again"));
    }
    match drive.serial_end().eq_ignore_ascii_case(serial_end.trim()) {
        true => Ok(drive),
        false => Err(format!("the serial number of {device} does not end in {serial_end:?}")),
    }
}
