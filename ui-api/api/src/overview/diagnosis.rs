//! The name of a root cause. That is the reason of its status, unless users need a finer or a wider one.

use std::fmt;

use hearth_meta::Reason;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Diagnosis {
    OutOfMemory,
    /// The registry does not have the image, so retrying does not help.
    ImageUnknown,
    DockerUnavailable,
    ProxyDown,
    NamesUnavailable,
    SambaUnavailable,
    /// Samba is installed, but is stopped or has timed out.
    SambaNotAnswering,
    ServerPaused,
    NamespacePaused,
    /// Hearth accepts connections from any address, as it did before an upgrade, and no admin has reviewed
    /// this setting.
    ReachUndecided,
    /// Apps have kept their local network access in an upgrade, and no admin has allowed or blocked it. Each fix names its
    /// app in the parameter `app`.
    LanUndecided,
    /// An app's ports are open to the internet, as they were before an upgrade, and no admin has reviewed them.
    PortsUndecided,
    /// The firewall does not restrict ports to the local network.
    PortsUnguarded,
    /// An upgrade of Hearth itself failed.
    UpgradeFailed,
    /// An app update failed, and the previous version is running again.
    UpdateRolledBack,
    /// A new version of an app was not started.
    UpdateBlocked,
    /// An app runs without an optional device. The parameter `path` names the devices.
    DeviceDisconnected,
    /// A Folder has a new path, and files remain in its former directory. The parameter `path` names that directory.
    FilesLeftBehind,
    /// A restore replaced app data on a surviving disk that may be newer. The parameter `snapshot` names its Snapshot.
    NewerDataFound,
    /// Data that a rollback or restore replaced has been kept for 7 days. The parameter `snapshot` names its Snapshot.
    ReplacedDataKept,
    /// Changed files that a restore replaced have been kept for 7 days. The parameter `restore` names that Restore.
    ReplacedFilesKept,
    /// An app's database was rolled back or restored, and does not list newer files. The parameter `path` says where they are.
    FilesUnlisted,
    /// A GitSource is suspended and has applied no commit on this server, as after a disaster recovery.
    GitSuspended,
    /// A check of the machine found the issue. The parameter `check` names the check.
    CheckFailed,
    /// A joined machine is unreachable, so its state and the state of its apps are unknown. The parameters
    /// are `machine` and, if it has ever joined, `since`.
    MachineUnreachable,
    /// Only root on the joined machine can approve a grant there. The parameter `machine` names the machine.
    ApprovalOnMachine,
    /// The app listens on a different port than the configured one. The parameters are `port` and `listeningPorts`.
    WrongPort,
    /// The app listens only on a loopback address inside its container. The parameters are `port` and `listeningPorts`.
    LoopbackOnly,
    /// A visitor cannot open an app, although all of its resources are ready.
    AppUnavailable,
    /// Apps or folders need a Disk that is ejected.
    DiskEjected,
    /// Apps or folders need a Disk that was removed, or has not been added yet.
    DiskRemoved,
    #[serde(untagged)]
    Status(Reason),
}

impl Diagnosis {
    /// Whether all objects with this diagnosis share one cause.
    pub fn is_machine_wide(self) -> bool {
        match self {
            Self::OutOfMemory
            | Self::ImageUnknown
            | Self::WrongPort
            | Self::LoopbackOnly
            | Self::AppUnavailable
            | Self::DiskEjected
            | Self::DiskRemoved
            | Self::UpdateRolledBack
            | Self::UpdateBlocked
            | Self::DeviceDisconnected
            | Self::FilesLeftBehind
            | Self::NewerDataFound
            | Self::ReplacedDataKept
            | Self::ReplacedFilesKept
            | Self::FilesUnlisted
            | Self::PortsUndecided
            | Self::GitSuspended
            | Self::ApprovalOnMachine => false,
            Self::DockerUnavailable
            | Self::ProxyDown
            | Self::NamesUnavailable
            | Self::SambaUnavailable
            | Self::SambaNotAnswering
            | Self::ServerPaused
            | Self::NamespacePaused
            | Self::ReachUndecided
            | Self::LanUndecided
            | Self::PortsUnguarded
            | Self::CheckFailed
            | Self::MachineUnreachable
            | Self::UpgradeFailed => true,
            Self::Status(reason) => {
                matches!(reason, Reason::ObserveOnly | Reason::DiskFull) || self.is_about_agent()
            }
        }
    }

    /// Whether the affected objects do not run as declared. Other issues are about backups, disks and leftover data.
    pub fn is_deviation(self) -> bool {
        !matches!(
            self,
            Self::CheckFailed
                | Self::PortsUndecided
                | Self::FilesLeftBehind
                | Self::ReplacedDataKept
                | Self::ReplacedFilesKept
                | Self::FilesUnlisted
                | Self::NewerDataFound
        )
    }

    pub fn is_about_agent(self) -> bool {
        matches!(self, Self::Status(Reason::AgentUnavailable | Reason::AgentRefused))
    }
}

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(reason) => reason.fmt(f),
            other => write!(f, "{other:?}"),
        }
    }
}
