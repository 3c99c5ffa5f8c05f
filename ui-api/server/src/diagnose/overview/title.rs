//! The English sentence of a root cause, for notifications and the command line.

use super::machines::{machine_of, title_on};
use hearth_api::overview::{Diagnosis, Issue, Severity};
use hearth_meta::{Reason, Text, text};

pub(super) fn of(issue: &Issue) -> Text {
    use Diagnosis as D;
    let name = name_of_subject(issue);
    let sentence = match issue.reason {
        D::MachineUnreachable => return title_of_silent_machine(machine_of(issue).unwrap_or(&name)),
        D::OutOfMemory => text!(TitleOutOfMemory, "{name} ran out of memory"),
        D::WrongPort => text!(TitleWrongPort, "{name} listens on a different port"),
        D::LoopbackOnly => title_of_loopback(&name),
        D::AppUnavailable => text!(TitleAppUnavailable, "{name} is unavailable"),
        D::ImageUnknown => title_of_download(&name),
        D::DockerUnavailable => text!(TitleDockerSilent, "Docker is not responding"),
        D::ProxyDown => text!(TitleProxyDown, "Apps are not reachable at their URLs"),
        D::NamesUnavailable => text!(TitleNamesUnavailable, "Other devices cannot find apps by hostname"),
        D::SambaUnavailable | D::SambaNotAnswering => {
            text!(TitleSharesUnavailable, "Shared folders are not available over SMB")
        }
        D::ServerPaused | D::NamespacePaused | D::Status(Reason::Paused) => title_of_pause(issue),
        D::ReachUndecided | D::PortsUnguarded => {
            text!(TitleOpenToInternet, "The server may be open to the internet")
        }
        D::LanUndecided => text!(TitleLanUndecided, "Choose which apps can access your local network"),
        D::PortsUndecided => text!(TitlePortsUndecided, "{name} has ports that are open to the internet"),
        D::GitSuspended => text!(TitleGitSuspended, "Git repository {name} is suspended"),
        D::UpgradeFailed => text!(TitleUpgradeFailed, "The Hearth update failed"),
        D::UpdateRolledBack => {
            text!(TitleUpdateUndone, "The update for {name} failed and was rolled back")
        }
        D::UpdateBlocked => text!(TitleUpdateBlocked, "The update for {name} was not started"),
        D::FilesLeftBehind => {
            text!(TitleFilesLeftBehind, "Files from {name} are still in its previous directory")
        }
        D::NewerDataFound => text!(TitleNewerDataFound, "{name} may have newer data than its backup"),
        D::ReplacedDataKept | D::ReplacedFilesKept => title_of_replaced_data(&name),
        D::FilesUnlisted => text!(TitleFilesUnlisted, "{name} may have files that it no longer lists"),
        D::Status(Reason::AgentUnavailable | Reason::AgentRefused) => {
            text!(TitleAgentAway, "Hearth cannot make changes to the machine")
        }
        D::Status(Reason::ObserveOnly) => {
            text!(TitleObservesOnly, "Changes are paused until an admin accepts the configuration database")
        }
        D::Status(Reason::DiskFull) => title_of_full_disk(issue),
        D::DiskEjected => text!(TitleDiskEjected, "Disk {name} is ejected"),
        D::DiskRemoved => text!(TitleDiskRemoved, "Disk {name} is needed, but is not in Hearth"),
        D::Status(Reason::CrashLoopBackOff | Reason::Restarting) => {
            text!(TitleCrashing, "{name} keeps crashing")
        }
        D::Status(Reason::KeptDataFound) => {
            text!(TitleKeptDataFound, "Choose whether {name} should use data from a deleted app")
        }
        D::Status(Reason::FolderMissing | Reason::DataMissing) => {
            text!(TitleFilesMissing, "The files or disk for {name} are missing")
        }
        D::Status(Reason::DiskMissing) if issue.cause.as_ref().is_some_and(|it| it.object.kind == "Disk") => {
            text!(TitleDiskMissing, "Disk {name} is missing")
        }
        D::Status(Reason::DiskMissing) => text!(TitleWaitsForDisk, "{name} is waiting for a disk"),
        D::Status(Reason::DeviceMissing) => {
            text!(TitleDeviceMissing, "A device that {name} needs is not connected")
        }
        D::DeviceDisconnected => text!(TitleDeviceDisconnected, "A device for {name} was disconnected"),
        D::Status(Reason::Drifted) => text!(TitleDrifted, "{name} was changed outside Hearth"),
        D::ApprovalOnMachine | D::Status(Reason::ApprovalRequired) => {
            text!(TitleApproval, "{name} is waiting for approval")
        }
        D::Status(Reason::FilesChanged) => {
            let item = issue.params.get("item").map_or(text!(SomeItem, "an app or a folder"), Text::verbatim);
            return text!(TitleFilesChanged, "Many files in {item} have changed or disappeared");
        }
        D::Status(reason)
            if let Some(title) = of_storage(reason, &name).or_else(|| of_connections(reason, &name)) =>
        {
            title
        }
        _ => of_severity(issue.severity, &name),
    };
    title_on(machine_of(issue), sentence)
}

fn title_of_pause(issue: &Issue) -> Text {
    match issue.params.get("unavailableApp").map(Text::verbatim) {
        Some(name) => text!(TitlePausedAppDown, "{name} is unavailable, and auto-repair is paused"),
        None => text!(TitlePaused, "Auto-repair is paused"),
    }
}

fn title_of_full_disk(issue: &Issue) -> Text {
    if is_about_inodes(&issue.message) {
        title_of_inodes()
    } else if issue.severity == Severity::Degraded {
        text!(TitleDiskLow, "The disk is running out of space")
    } else {
        text!(TitleDiskFull, "The disk is full")
    }
}

/// Whether the message about a full disk says that it lacks inodes, and not space.
pub(crate) fn is_about_inodes(message: &Text) -> bool {
    ["DiskOutOfInodes", "NoFreeInodes", "OutOfInodes", "OwnDiskLacksInodes", "OwnDiskOutOfInodes"]
        .iter()
        .any(|code| message.has_code(code))
}

pub(crate) fn title_of_inodes() -> Text {
    text!(TitleInodes, "A disk has too many files (low on inodes)")
}

fn of_severity(severity: Severity, name: &Text) -> Text {
    match severity {
        Severity::Failed => text!(TitleFailed, "{name} is not working"),
        Severity::NeedsYou => text!(TitleNeedsYou, "{name} needs attention"),
        Severity::Degraded => text!(TitleDegraded, "{name} has a problem"),
    }
}

fn name_of_subject(issue: &Issue) -> Text {
    // A gate quotes this to members, and the apps of several users may use one Folder.
    let folder =
        issue.cause.as_ref().filter(|cause| ["Folder", "Disk"].contains(&cause.object.kind.as_str()));
    let first = folder.or_else(|| issue.affected.first()?.chain.first()).or(issue.cause.as_ref());
    let name = first.map(|link| match link.object.kind.as_str() {
        // Their names end with a hash.
        "Restore" => text!(SomeRestore, "A restore"),
        "Move" => text!(SomeMove, "An app migration"),
        // There is only one of each, and its name means nothing to users.
        "Machine" if link.object.name == hearth_meta::node::MAIN => text!(SubjectServer, "The server"),
        "HomeNetwork" | "NetworkChange" => text!(SubjectNetwork, "The network configuration"),
        "RemoteAccess" => text!(SubjectRemoteAccess, "Remote access"),
        _ => Text::verbatim(link.label.as_ref().unwrap_or(&link.object.name)),
    });
    name.unwrap_or(text!(TheServer, "The server"))
}

fn title_of_replaced_data(name: &Text) -> Text {
    text!(TitleReplacedDataKept, "{name} still has data from before a rollback or restore")
}

fn title_of_silent_machine(name: &str) -> Text {
    text!(TitleMachineSilent, "Machine {name} is not responding")
}

fn title_of_loopback(name: &Text) -> Text {
    text!(TitleLoopbackOnly, "{name} only accepts connections from inside its container")
}

fn title_of_download(name: &Text) -> Text {
    text!(TitleDownloadFailed, "{name} could not be downloaded")
}

/// Disks, backups and restores.
fn of_storage(reason: Reason, name: &Text) -> Option<Text> {
    Some(match reason {
        Reason::DiskUnusable => {
            text!(TitleDiskUnusable, "Disk {name} cannot be mounted")
        }
        Reason::DiskLocked => text!(TitleDiskLocked, "Disk {name} is locked"),
        Reason::DiskKeyUnconfirmed => {
            text!(TitleDiskKey, "Save the recovery key for disk {name}")
        }
        Reason::MirrorDegraded => {
            text!(TitleMirrorDegraded, "RAID 1 mirror {name} is missing a disk")
        }
        Reason::MirrorFailing => {
            text!(TitleMirrorFailing, "A disk in RAID 1 mirror {name} has errors")
        }
        Reason::MirrorDamaged => {
            text!(TitleMirrorDamaged, "RAID 1 mirror {name} has damaged files")
        }
        Reason::FileSystemDamaged => {
            text!(TitleFileSystemDamaged, "The file system on disk {name} is damaged")
        }
        Reason::DiskCheckFailed => text!(TitleDiskCheckFailed, "Disk check {name} could not repair the disk"),
        Reason::EraseFailed => {
            text!(TitleEraseFailed, "The disk for {name} could not be erased")
        }
        Reason::BackupFailed => text!(TitleBackupFailed, "The backup to {name} failed"),
        Reason::BackupDamaged => {
            text!(TitleBackupDamaged, "Backups on {name} are damaged")
        }
        Reason::BackupsVanished => {
            text!(TitleBackupsVanished, "Backups are missing from {name}")
        }
        Reason::BackupDatedInFuture => {
            text!(TitleBackupDatedInFuture, "A backup on {name} is dated in the future")
        }
        Reason::BackupOverdue => {
            text!(TitleBackupOverdue, "The backup to {name} is overdue")
        }
        Reason::BackupTargetUnavailable => {
            text!(TitleTargetUnavailable, "Backup target {name} is unavailable")
        }
        Reason::BackupKeyUnconfirmed => {
            text!(TitleBackupKey, "Save the recovery key for the backups on {name}")
        }
        Reason::RestoreFailed => text!(TitleRestoreFailed, "A restore failed"),
        Reason::RestoreNeedsDisk => {
            text!(TitleRestoreNeedsDisk, "The server restore needs a disk")
        }
        _ => return None,
    })
}

/// The network, other machines, and what moves between them.
fn of_connections(reason: Reason, name: &Text) -> Option<Text> {
    Some(match reason {
        Reason::DnsRecordWrong => {
            text!(TitleDnsWrong, "Your domain's DNS records do not point to this server")
        }
        Reason::CertificateFailed => {
            text!(TitleCertificateFailed, "Your domain needs a new certificate")
        }
        Reason::DomainUnreachable => {
            text!(TitleDomainUnreachable, "Your domain does not work on the local network")
        }
        Reason::RemoteAccessBlocked => {
            text!(TitleRemoteBlocked, "Remote access is not working")
        }
        Reason::RelayAway => text!(TitleRelayAway, "Your relay is offline"),
        Reason::TailscaleNeedsSignIn => text!(TitleTailscale, "Tailscale needs attention"),
        Reason::DeviceNotPaired => {
            text!(TitleDeviceNotPaired, "Device {name} needs to be added again")
        }
        Reason::ExposureBlocked => {
            text!(TitleExposureBlocked, "{name} is not reachable from the internet")
        }
        Reason::NetworkUnconfirmed => {
            text!(TitleAddressUnconfirmed, "Confirm the server's new IP address")
        }
        Reason::NetworkReverted => {
            text!(TitleAddressReverted, "The server reverted to its old IP address")
        }
        Reason::ImageGone => text!(TitleImageGone, "The image for {name} is no longer available"),
        Reason::ImagePullFailed | Reason::ImageUnsupported => title_of_download(name),
        Reason::ImportFailed => text!(TitleImportFailed, "{name} could not be imported"),
        Reason::MoveFailed => text!(TitleMoveFailed, "An app could not be migrated to another machine"),
        Reason::CopyLeftBehind => {
            text!(TitleCopyLeftBehind, "An app left data on its previous machine")
        }
        Reason::GitFetchFailed => text!(TitleGitFetchFailed, "Git repository {name} cannot be fetched"),
        Reason::CommitRejected => {
            text!(TitleCommitRejected, "A commit in Git repository {name} cannot be applied")
        }
        Reason::RemovalPending => {
            text!(TitleRemovalPending, "Confirm the deletions from Git repository {name}")
        }
        Reason::DeliveryFailed => {
            text!(TitleDeliveryFailed, "Notifications to {name} are not being delivered")
        }
        _ => return None,
    })
}
