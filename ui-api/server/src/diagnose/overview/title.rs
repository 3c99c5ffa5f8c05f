//! The English sentence of a root cause, for notifications and the command line.

use super::machines::{machine_of, title_on};
use hearth_api::overview::{Diagnosis, Issue, Severity};
use hearth_meta::{Reason, Text, text};

pub(super) fn of(issue: &Issue) -> Text {
    use Diagnosis as D;
    let name = name_of_subject(issue);
    let sentence = match issue.reason {
        D::MachineUnreachable => {
            return text!(
                TitleMachineSilent,
                "The machine {name} does not answer",
                name = machine_of(issue).unwrap_or(&name)
            );
        }
        D::OutOfMemory => text!(TitleOutOfMemory, "{name} has too little memory"),
        D::ImageUnknown => title_of_download(&name),
        D::DockerUnavailable => text!(TitleDockerSilent, "Docker does not answer"),
        D::ProxyDown => text!(TitleProxyDown, "Apps cannot be opened"),
        D::NamesUnavailable => text!(TitleNamesUnavailable, "Apps cannot be found by their names"),
        D::SambaUnavailable | D::SambaNotAnswering => {
            text!(TitleSharesUnavailable, "Shared folders cannot be opened")
        }
        D::ServerPaused | D::NamespacePaused | D::Status(Reason::Paused) => {
            text!(TitlePaused, "Repairs are paused")
        }
        D::ReachUndecided | D::PortsUnguarded => {
            text!(TitleOpenToInternet, "The server may be open to the internet")
        }
        D::UpgradeFailed => text!(TitleUpgradeFailed, "The new version of Hearth has failed"),
        D::UpdateRolledBack => {
            text!(TitleUpdateUndone, "The update of {name} has failed and was undone")
        }
        D::UpdateBlocked => text!(TitleUpdateBlocked, "The update of {name} was not started"),
        D::FilesLeftBehind => {
            text!(TitleFilesLeftBehind, "Files of {name} were left in its former directory")
        }
        D::NewerDataFound => text!(TitleNewerDataFound, "{name} may have newer data than its backup"),
        D::Status(Reason::AgentUnavailable | Reason::AgentRefused) => {
            text!(TitleAgentAway, "Hearth cannot change the machine")
        }
        D::Status(Reason::ObserveOnly) => {
            text!(TitleObservesOnly, "Hearth changes nothing until an admin accepts its store")
        }
        D::Status(Reason::DiskFull) if issue.severity == Severity::Degraded => {
            text!(TitleDiskLow, "The disk is running out of space")
        }
        D::Status(Reason::DiskFull) => text!(TitleDiskFull, "The disk is full"),
        D::Status(Reason::CrashLoopBackOff | Reason::Restarting) => {
            text!(TitleCrashing, "{name} keeps crashing")
        }
        D::Status(Reason::KeptDataFound) => {
            text!(TitleKeptDataFound, "Choose whether {name} uses the data of a deleted app")
        }
        D::Status(Reason::FolderMissing | Reason::DataMissing) => {
            text!(TitleFilesMissing, "The files of {name} or their disk are missing")
        }
        D::Status(Reason::DiskMissing) if issue.cause.as_ref().is_some_and(|it| it.object.kind == "Disk") => {
            text!(TitleDiskMissing, "The disk {name} is missing")
        }
        D::Status(Reason::DiskMissing) => text!(TitleWaitsForDisk, "{name} waits for a disk"),
        D::Status(Reason::DeviceMissing) => {
            text!(TitleDeviceMissing, "A device of {name} is not plugged in")
        }
        D::Status(Reason::Drifted) => text!(TitleDrifted, "{name} was changed outside Hearth"),
        D::ApprovalOnMachine | D::Status(Reason::ApprovalRequired) => {
            text!(TitleApproval, "{name} waits for an approval")
        }
        D::Status(Reason::FilesChanged) => {
            let item = issue.params.get("item").map_or(text!(SomeItem, "an app or a folder"), Text::verbatim);
            return text!(TitleFilesChanged, "Most files of {item} have changed or vanished");
        }
        D::Status(reason)
            if let Some(title) = of_storage(reason, &name).or_else(|| of_connections(reason, &name)) =>
        {
            title
        }
        _ => match issue.severity {
            Severity::Failed => text!(TitleFailed, "{name} does not work"),
            Severity::NeedsYou => text!(TitleNeedsYou, "{name} needs you"),
            Severity::Degraded => text!(TitleDegraded, "{name} has a problem"),
        },
    };
    title_on(machine_of(issue), sentence)
}

fn name_of_subject(issue: &Issue) -> Text {
    // A gate quotes this to members, and the apps of several people may use one Folder.
    let folder =
        issue.cause.as_ref().filter(|cause| ["Folder", "Disk"].contains(&cause.object.kind.as_str()));
    let first = folder.or_else(|| issue.affected.first()?.chain.first()).or(issue.cause.as_ref());
    let name = first.map(|link| match link.object.kind.as_str() {
        // Their names end with a hash.
        "Restore" => text!(SomeRestore, "A restore"),
        "Move" => text!(SomeMove, "The move of an app"),
        _ => Text::verbatim(link.label.as_ref().unwrap_or(&link.object.name)),
    });
    name.unwrap_or(text!(TheServer, "The server"))
}

fn title_of_download(name: &Text) -> Text {
    text!(TitleDownloadFailed, "{name} could not be downloaded")
}

/// Disks, backups and restores.
fn of_storage(reason: Reason, name: &Text) -> Option<Text> {
    Some(match reason {
        Reason::DiskUnusable => {
            text!(TitleDiskUnusable, "The disk {name} cannot be mounted")
        }
        Reason::DiskLocked => text!(TitleDiskLocked, "The disk {name} is locked"),
        Reason::DiskKeyUnconfirmed => {
            text!(TitleDiskKey, "The recovery key of the disk {name} must be kept elsewhere")
        }
        Reason::MirrorDegraded => {
            text!(TitleMirrorDegraded, "The mirror {name} has lost a drive")
        }
        Reason::MirrorFailing => {
            text!(TitleMirrorFailing, "A drive of the mirror {name} has errors")
        }
        Reason::MirrorDamaged => {
            text!(TitleMirrorDamaged, "The mirror {name} has damaged files")
        }
        Reason::FileSystemDamaged => {
            text!(TitleFileSystemDamaged, "The file system of the disk {name} is damaged")
        }
        Reason::DiskCheckFailed => text!(TitleDiskCheckFailed, "The check {name} has not repaired its disk"),
        Reason::EraseFailed => {
            text!(TitleEraseFailed, "Erasing the drive for {name} has failed")
        }
        Reason::BackupFailed => text!(TitleBackupFailed, "The backup to {name} has failed"),
        Reason::BackupDamaged => {
            text!(TitleBackupDamaged, "The backups on {name} are damaged")
        }
        Reason::BackupsVanished => {
            text!(TitleBackupsVanished, "Backups have disappeared from {name}")
        }
        Reason::BackupDatedInFuture => {
            text!(TitleBackupDatedInFuture, "A backup on {name} is dated in the future")
        }
        Reason::BackupOverdue => {
            text!(TitleBackupOverdue, "The backup to {name} is overdue")
        }
        Reason::BackupTargetUnavailable => {
            text!(TitleTargetUnavailable, "Backups cannot reach {name}")
        }
        Reason::BackupKeyUnconfirmed => {
            text!(TitleBackupKey, "The key of the backups on {name} must be kept elsewhere")
        }
        Reason::RestoreFailed => text!(TitleRestoreFailed, "A restore has failed"),
        Reason::RestoreNeedsDisk => {
            text!(TitleRestoreNeedsDisk, "The restore of your home needs a disk")
        }
        _ => return None,
    })
}

/// The network, other machines, and what moves between them.
fn of_connections(reason: Reason, name: &Text) -> Option<Text> {
    Some(match reason {
        Reason::DnsRecordWrong => {
            text!(TitleDnsWrong, "The names of your domain do not lead to this server")
        }
        Reason::CertificateFailed => {
            text!(TitleCertificateFailed, "Your domain needs a new certificate")
        }
        Reason::DomainUnreachable => {
            text!(TitleDomainUnreachable, "Your domain does not work at home")
        }
        Reason::RemoteAccessBlocked => {
            text!(TitleRemoteBlocked, "Devices cannot reach your home from outside")
        }
        Reason::RelayAway => text!(TitleRelayAway, "Your relay is away"),
        Reason::TailscaleNeedsSignIn => text!(TitleTailscale, "Tailscale needs you"),
        Reason::DeviceNotPaired => {
            text!(TitleDeviceNotPaired, "The device {name} must be added again")
        }
        Reason::ExposureBlocked => {
            text!(TitleExposureBlocked, "{name} cannot be reached from the internet")
        }
        Reason::NetworkUnconfirmed => {
            text!(TitleAddressUnconfirmed, "The new address of the server must be confirmed")
        }
        Reason::NetworkReverted => {
            text!(TitleAddressReverted, "The server has its former address again")
        }
        Reason::ImageGone => text!(TitleImageGone, "The image of {name} is no longer available"),
        Reason::ImagePullFailed => title_of_download(name),
        Reason::ImportFailed => text!(TitleImportFailed, "{name} could not move in"),
        Reason::MoveFailed => text!(TitleMoveFailed, "An app could not move to another machine"),
        Reason::CopyLeftBehind => {
            text!(TitleCopyLeftBehind, "A machine has an old copy of an app")
        }
        Reason::DeliveryFailed => {
            text!(TitleDeliveryFailed, "Notifications to {name} are not delivered")
        }
        _ => return None,
    })
}
