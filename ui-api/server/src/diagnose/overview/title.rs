//! The English sentence of a root cause, for notifications and the command line.

use super::machines::{machine_of, title_on};
use hearth_api::overview::{Diagnosis, Issue, Severity};
use hearth_meta::Reason;

pub(super) fn of(issue: &Issue) -> String {
    use Diagnosis as D;
    // A gate quotes this to members, and the apps of several people may use one Folder.
    let folder =
        issue.cause.as_ref().filter(|cause| ["Folder", "Disk"].contains(&cause.object.kind.as_str()));
    let first = folder.or_else(|| issue.affected.first()?.chain.first()).or(issue.cause.as_ref());
    let name = first.map_or("The server", |link| link.label.as_ref().unwrap_or(&link.object.name));
    let sentence = match issue.reason {
        D::MachineUnreachable => {
            return format!("The machine {} does not answer", machine_of(issue).unwrap_or(name));
        }
        D::OutOfMemory => "NAME has too little memory",
        D::DockerUnavailable => "Docker does not answer",
        D::ProxyDown => "Apps cannot be opened",
        D::NamesUnavailable => "Apps cannot be found by their names",
        D::SambaUnavailable | D::SambaNotAnswering => "Shared folders cannot be opened",
        D::ServerPaused | D::NamespacePaused | D::Status(Reason::Paused) => "Repairs are paused",
        D::ReachUndecided | D::PortsUnguarded => "The server may be open to the internet",
        D::UpgradeFailed => "The new version of Hearth has failed",
        D::UpdateRolledBack => "The update of NAME has failed and was undone",
        D::UpdateBlocked => "The update of NAME was not started",
        D::Status(Reason::AgentUnavailable | Reason::AgentRefused) => "Hearth cannot change the machine",
        D::Status(Reason::ObserveOnly) => "Hearth changes nothing until an admin accepts its store",
        D::Status(Reason::DiskFull) if issue.severity == Severity::Degraded => {
            "The disk is running out of space"
        }
        D::Status(Reason::DiskFull) => "The disk is full",
        D::Status(Reason::CrashLoopBackOff | Reason::Restarting) => "NAME keeps crashing",
        D::Status(Reason::FolderMissing | Reason::DataMissing) => {
            "The files of NAME or their disk are missing"
        }
        D::Status(Reason::DiskMissing) if issue.cause.as_ref().is_some_and(|it| it.object.kind == "Disk") => {
            "The disk NAME is missing"
        }
        D::Status(Reason::DiskMissing) => "NAME waits for a disk",
        D::Status(Reason::DiskUnusable) => "The disk NAME cannot be mounted",
        D::Status(Reason::DiskLocked) => "The disk NAME is locked",
        D::Status(Reason::DiskKeyUnconfirmed) => "The recovery key of the disk NAME must be kept elsewhere",
        D::Status(Reason::MirrorDegraded) => "The mirror NAME has lost a drive",
        D::Status(Reason::MirrorFailing) => "A drive of the mirror NAME has errors",
        D::Status(Reason::MirrorDamaged) => "The mirror NAME has damaged files",
        D::Status(Reason::DnsRecordWrong) => "The names of your domain do not lead to this server",
        D::Status(Reason::CertificateFailed) => "Your domain needs a new certificate",
        D::Status(Reason::DomainUnreachable) => "Your domain does not work at home",
        D::Status(Reason::RemoteAccessBlocked) => "Devices cannot reach your home from outside",
        D::Status(Reason::TailscaleNeedsSignIn) => "Tailscale needs you",
        D::Status(Reason::DeviceNotPaired) => "The device NAME must be added again",
        D::Status(Reason::ExposureBlocked) => "NAME cannot be reached from the internet",
        D::Status(Reason::EraseFailed) => "Erasing the drive for NAME has failed",
        D::Status(Reason::NetworkUnconfirmed) => "The new address of the server must be confirmed",
        D::Status(Reason::NetworkReverted) => "The server has its former address again",
        D::Status(Reason::ImportFailed) => "NAME could not move in",
        D::Status(Reason::MoveFailed) => "An app could not move to another machine",
        D::Status(Reason::CopyLeftBehind) => "A machine has an old copy of an app",
        D::Status(Reason::DeviceMissing) => "A device of NAME is not plugged in",
        D::Status(Reason::Drifted) => "NAME was changed outside Hearth",
        D::ApprovalOnMachine | D::Status(Reason::ApprovalRequired) => "NAME waits for an approval",
        D::Status(Reason::BackupFailed) => "The backup to NAME has failed",
        D::Status(Reason::BackupDamaged) => "The backups on NAME are damaged",
        D::Status(Reason::BackupsVanished) => "Backups have disappeared from NAME",
        D::Status(Reason::FilesChanged) => {
            let item = issue.params.get("item").map_or("an app or a folder", String::as_str);
            return format!("Most files of {item} have changed or vanished");
        }
        D::Status(Reason::BackupOverdue) => "The backup to NAME is overdue",
        D::Status(Reason::BackupTargetUnavailable) => "Backups cannot reach NAME",
        D::Status(Reason::BackupKeyUnconfirmed) => "The key of the backups on NAME must be kept elsewhere",
        D::Status(Reason::RestoreFailed) => "A restore has failed",
        D::Status(Reason::RestoreNeedsDisk) => "The restore of your home needs a disk",
        D::Status(Reason::DeliveryFailed) => "Notifications to NAME are not delivered",
        _ => match issue.severity {
            Severity::Failed => "NAME does not work",
            Severity::NeedsYou => "NAME needs you",
            Severity::Degraded => "NAME has a problem",
        },
    };
    title_on(machine_of(issue), sentence.replace("NAME", name))
}
