//! Turns root causes and the results of checks into samples of issues.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_api::doctor::{Check, CheckStatus};
use hearth_api::overview::{self, Diagnosis, Issue, Overview};
use hearth_engine::{Key, Store};
use hearth_kinds::core::Namespace;
use hearth_kinds::health_issue::{Blocked, Severity};
use hearth_kinds::{HealthIssue, HealthIssueStatus};
use hearth_meta::{CommonStatus, ObjectRef, Reason, Text, text};

use crate::diagnose::doctor::outside_data::{FILES_SET_ASIDE, OUTSIDE_VOLUMES};
use crate::diagnose::doctor::proxies::UNDECLARED_PROXY;
use crate::diagnose::overview::machines::{machine_of, title_on};
use crate::diagnose::overview::records::{name_of_cause, name_of_check};
use crate::diagnose::overview::title::{is_about_inodes, title_of_inodes};
use crate::used_disks::name_disk;

/// The least time between the two bad samples of an issue that waiting does not solve.
const SHORT_DELAY: Duration = Duration::from_secs(10);
pub(super) const CHECK_DELAY: Duration = Duration::from_secs(30);
/// For what Hearth retries by itself. After a boot, services and disks also take a while.
const LONG_DELAY: Duration = Duration::from_secs(90);
const MAX_MESSAGE_CHARS: usize = 1000;
/// Takes the place of the name of a check.
const VANISHED: &str = "vanished";

/// One bad result.
pub(super) struct Finding {
    pub(super) name: String,
    /// Without times.
    pub(super) status: HealthIssueStatus,
    /// How long it must last to be an issue.
    pub(super) delay: Duration,
    /// A crash lasts only seconds, so it is also an issue if it is repeated.
    pub(super) is_crash: bool,
}

/// All results of one source at one time.
pub(super) trait Sample {
    fn findings(&self) -> Vec<Finding>;

    /// Whether it shows that something which is not among its findings is well. What it could not see is not.
    fn clears(&self, name: &str, issue: &HealthIssueStatus) -> bool;
}

/// Adds to each finding whose namespaces it affects, so that a later user with the same username does not see it.
pub(super) struct WithNamespaceUids<'a, S> {
    pub(super) sample: S,
    pub(super) store: &'a Store,
}

impl<S: Sample> Sample for WithNamespaceUids<'_, S> {
    fn findings(&self) -> Vec<Finding> {
        let mut findings = self.sample.findings();
        for Finding { status, .. } in &mut findings {
            let names: BTreeSet<_> = status.affects.iter().filter_map(|it| it.namespace.clone()).collect();
            let namespaces =
                names.into_iter().filter_map(|name| self.store.get(&Key::of::<Namespace>("", &name)));
            status.namespace_uids = namespaces.map(|namespace| namespace.uid().to_owned()).collect();
        }
        findings
    }

    fn clears(&self, name: &str, issue: &HealthIssueStatus) -> bool {
        self.sample.clears(name, issue)
    }
}

impl Sample for Overview {
    fn findings(&self) -> Vec<Finding> {
        self.issues.iter().map(finding_of_cause).collect()
    }

    fn clears(&self, _: &str, issue: &HealthIssueStatus) -> bool {
        let is_hidden_by = |other: &Issue| {
            let is_same_object = issue.subject.is_some()
                && issue.subject.as_ref() == other.cause.as_ref().map(|it| &it.object);
            let is_same_app = other.affected.iter().any(|subject| issue.affects.contains(&subject.object));
            let is_seen_by_server = issue.subject.is_none() || issue.check.starts_with("Agent");
            // The links of the joined machines need the first one.
            let is_same_machine = machine_of(other).is_none_or(|node| issue.node.as_deref() == Some(node));
            blinds(other.reason) && is_same_machine && !is_seen_by_server
                || is_same_object && severity_of(other) > issue.severity
                // An app shows only its deepest cause.
                || is_same_app && !is_same_object && issue.blocks.is_empty() && !issue.machine_wide && severity_of(other) >= Severity::Error
        };
        // An app that starts once more is not repaired yet.
        let is_retried = issue.blocks.is_empty()
            && !issue.machine_wide
            && self.work.iter().any(|work| issue.affects.contains(&work.object));
        !issue.is_of_check() && !is_retried && !self.issues.iter().any(is_hidden_by)
    }
}

/// Whether objects report this instead of their own state.
fn blinds(reason: Diagnosis) -> bool {
    reason.is_about_agent()
        || matches!(
            reason,
            Diagnosis::DockerUnavailable
                | Diagnosis::MachineUnreachable
                | Diagnosis::Status(Reason::ObserveOnly)
        )
}

fn finding_of_cause(issue: &Issue) -> Finding {
    let subject = issue.cause.as_ref().map(|cause| cause.object.clone());
    let mut affects = Vec::from_iter(issue.affected.iter().map(|subject| subject.object.clone()));
    let missing_folder = subject
        .clone()
        .filter(|cause| cause.kind == "Folder" && issue.reason == Diagnosis::Status(Reason::FolderMissing));
    // A Disk is the cause only for Folders that cannot be used, or that wait to move.
    let links = issue.affected.iter().flat_map(|subject| &subject.chain).map(|link| &link.object);
    let is_on_disk =
        |object: &&ObjectRef| object.kind == "Folder" && subject.as_ref().is_some_and(|it| it.kind == "Disk");
    let folders = BTreeSet::from_iter(links.filter(is_on_disk).cloned().chain(missing_folder));
    let blocks = if folders.is_empty() { Vec::new() } else { vec![Blocked::Apps] };
    affects.extend(Vec::from_iter(folders.into_iter().filter(|folder| !affects.contains(folder))));
    let status = HealthIssueStatus {
        check: issue.reason.to_string(),
        severity: severity_of(issue),
        advice: issue.advice.clone(),
        machine_wide: issue.reason.is_machine_wide(),
        node: machine_of(issue).map(str::to_owned),
        subject,
        affects,
        blocks,
        ..describe(&issue.title, &issue.message)
    };
    let is_lasting = status.needs_action()
        || matches!(
            issue.reason,
            Diagnosis::UpdateRolledBack
                | Diagnosis::UpdateBlocked
                | Diagnosis::UpgradeFailed
                | Diagnosis::PortsUndecided
                | Diagnosis::FilesLeftBehind
                | Diagnosis::NewerDataFound
                | Diagnosis::ReplacedDataKept
                | Diagnosis::ReplacedFilesKept
                | Diagnosis::FilesUnlisted
                | Diagnosis::LanUndecided
                | Diagnosis::GitSuspended
                | Diagnosis::ApprovalOnMachine
        );
    let is_crash = matches!(issue.reason, Diagnosis::OutOfMemory | Diagnosis::Status(Reason::Restarting));
    Finding {
        name: name_of_cause(issue),
        status,
        delay: if is_lasting { SHORT_DELAY } else { LONG_DELAY },
        is_crash,
    }
}

fn severity_of(issue: &Issue) -> Severity {
    use Reason as R;
    match (issue.reason, issue.severity) {
        (Diagnosis::ServerPaused | Diagnosis::NamespacePaused | Diagnosis::Status(R::Paused), _)
            if !issue.params.contains_key("unavailableApp") =>
        {
            Severity::Info
        }
        (Diagnosis::Status(R::DiskFull), overview::Severity::Degraded) => Severity::Warning,
        (
            Diagnosis::Status(
                R::DiskFull
                | R::MirrorDegraded
                | R::MirrorFailing
                | R::MirrorDamaged
                | R::FileSystemDamaged
                | R::FilesChanged,
            ),
            _,
        ) => Severity::Critical,
        (Diagnosis::Status(R::BackupFailed | R::BackupOverdue | R::BackupTargetUnavailable), _)
        | (Diagnosis::Status(R::BackupDamaged | R::BackupsVanished), _)
        | (Diagnosis::Status(R::DataMissing | R::FolderMissing | R::ObserveOnly), _)
        | (Diagnosis::Status(R::DiskMissing | R::DiskLocked | R::DiskUnusable), _)
        | (Diagnosis::Status(R::DnsRecordWrong | R::CertificateFailed | R::DomainUnreachable), _)
        | (Diagnosis::MachineUnreachable | Diagnosis::DiskRemoved | Diagnosis::Status(R::ImageGone), _)
        | (_, overview::Severity::Failed) => Severity::Error,
        _ => Severity::Warning,
    }
}

/// The results of all checks, and the issues that were open before them.
pub(super) struct Checks(pub(super) Vec<Check>, pub(super) Vec<HealthIssue>);

impl Sample for Checks {
    fn findings(&self) -> Vec<Finding> {
        let found = self.0.iter().filter(|check| !check.is_unknown).filter_map(finding_of_check);
        found.chain(self.1.iter().filter_map(|issue| self.find_vanished(issue))).collect()
    }

    fn clears(&self, name: &str, issue: &HealthIssueStatus) -> bool {
        issue.is_of_check() && self.find(name).map_or_else(|| self.is_complete(issue), |own| !own.is_unknown)
    }
}

impl Checks {
    fn find(&self, issue: &str) -> Option<&Check> {
        self.0.iter().find(|check| name_of_check(check) == issue)
    }

    /// Many checks say nothing when all is well, and none can if the machine cannot be read.
    fn is_complete(&self, issue: &HealthIssueStatus) -> bool {
        !self.0.iter().filter(|check| check.node == issue.node).any(|check| match check.name.as_str() {
            "agent" | "docker" => check.status == CheckStatus::Failure || check.is_unknown,
            "machine" => true,
            name => name == issue.check && check.is_unknown && check.subject.is_empty(),
        })
    }

    /// A bad drive or pool that is no longer there may have died. Only a user knows that it was replaced.
    fn find_vanished(&self, stored: &HealthIssue) -> Option<Finding> {
        let (name, issue) = (stored.metadata.name.clone()?, stored.status.as_ref()?);
        let title = match issue.check.as_str() {
            _ if self.find(&name).is_some() || !self.is_complete(issue) => return None,
            // Its machine was removed.
            _ if issue.node.is_some() && self.0.iter().all(|check| check.node != issue.node) => return None,
            "drive" | "drive-errors" => text!(TitleDriveVanished, "A damaged disk is no longer detected"),
            "pool" => text!(TitlePoolVanished, "A degraded storage pool is no longer detected"),
            VANISHED if stored.spec.snoozed_until.is_none() => issue.title.clone(),
            _ => return None,
        };
        let advice = text!(
            SnoozeIfRemoved,
            "If you removed it on purpose, snooze this issue to close it; otherwise, restore its data from a backup"
        );
        let status = HealthIssueStatus { check: VANISHED.into(), title, advice, ..issue.clone() };
        Some(Finding { name, status, delay: CHECK_DELAY, is_crash: false })
    }
}

/// The checks that are not listed repeat a root cause, or are only worth a remark.
fn finding_of_check(check: &Check) -> Option<Finding> {
    let (severity, title, blocks) = assess_storage(check)
        .or_else(|| assess_machine(check))
        .or_else(|| super::updates::assess(check).map(|(severity, title)| (severity, title, &[][..])))
        .or_else(|| assess_os_support(check))
        .or_else(|| assess_proxy(check))
        .or_else(|| assess_phone(check))
        .or_else(|| assess_outside_data(check))
        .or_else(|| assess_job(check))?;
    let title = if is_about_inodes(&check.message) { title_of_inodes() } else { title };
    let status = HealthIssueStatus {
        check: check.name.clone(),
        severity,
        advice: check.next.clone().capitalized(),
        affects: check.affects.clone(),
        node: check.node.clone(),
        machine_wide: ["disk", "docker-disk", "disk-writes"].contains(&check.name.as_str()),
        blocks: blocks.to_vec(),
        ..describe(&title_on(check.node.as_deref(), title), &check.message)
    };
    Some(Finding { name: name_of_check(check), status, delay: CHECK_DELAY, is_crash: false })
}

/// Both texts may contain what users or apps have written.
fn describe(title: &Text, message: &Text) -> HealthIssueStatus {
    let line = |text: &Text, length| {
        text.clone()
            .map(|text| text.chars().map(|it| if it.is_control() { ' ' } else { it }).take(length).collect())
    };
    let message = Some(line(message, MAX_MESSAGE_CHARS).capitalized()).filter(|message| !message.is_empty());
    let common = CommonStatus { message, ..CommonStatus::default() };
    HealthIssueStatus { common, title: line(title, MAX_MESSAGE_CHARS / 5), ..HealthIssueStatus::default() }
}

/// How severe a finding is, its title, and what it blocks.
type Assessment = (Severity, Text, &'static [Blocked]);

fn assess_outside_data(check: &Check) -> Option<Assessment> {
    let app = &check.subject;
    let title = match check.name.as_str() {
        OUTSIDE_VOLUMES => text!(TitleOutsideVolumes, "{app} has data that is not backed up"),
        FILES_SET_ASIDE => text!(TitleFilesSetAside, "Files from {app} were set aside"),
        _ => return None,
    };
    Some((Severity::Warning, title, &[]))
}

fn assess_storage(check: &Check) -> Option<Assessment> {
    use Blocked::{Apps, Users, Writes};
    use CheckStatus::{Failure, Warning};
    use Severity::{Critical, Error, Info};
    let place = name_disk(&check.subject);
    Some(match (check.name.as_str(), check.status) {
        ("data-disk", Failure) => (Critical, text!(TitlePlaceFull, "Disk {place} is full"), &[Apps]),
        ("data-disk", Warning) => {
            (Severity::Warning, text!(TitlePlaceLow, "Disk {place} is running out of space"), &[])
        }
        // On the main machine, the store itself reports this.
        ("disk", Failure) if check.node.is_some() => {
            (Critical, text!(TitleDiskFull, "The disk is full"), &[Apps, Writes])
        }
        ("disk", Warning) if check.node.is_some() => {
            (Severity::Warning, text!(TitleDiskLow, "The disk is running out of space"), &[])
        }
        ("disk-forecast", Warning) => {
            (Severity::Warning, text!(TitlePlaceSoonFull, "Disk {place} will be full soon"), &[])
        }
        ("docker-disk", Failure) => (Error, text!(TitleDockerDiskFull, "Docker's disk is full"), &[Apps]),
        ("docker-disk", Warning) => {
            (Severity::Warning, text!(TitleDockerDiskLow, "Docker's disk is running out of space"), &[])
        }
        ("disk-writes", Failure) => (
            Critical,
            text!(TitleOwnDiskReadOnly, "The disk with Hearth's data is read-only"),
            &[Apps, Writes, Users],
        ),
        ("data-disk-writes", Failure) => {
            (Critical, text!(TitlePlaceReadOnly, "Disk {place} is read-only"), &[Apps])
        }
        ("system-disk-writes", Failure) => {
            (Critical, text!(TitleSystemDiskReadOnly, "The system disk is read-only"), &[Users])
        }
        ("drive", Failure) => (Critical, text!(TitleDriveFailing, "A disk is about to fail"), &[]),
        ("drive", Warning) => (Severity::Warning, text!(TitleDriveWorn, "A disk shows signs of damage"), &[]),
        ("pool", Failure) => (Critical, text!(TitlePoolDegraded, "A storage pool is missing a disk"), &[]),
        ("backup-drive", Warning) => {
            (Error, text!(TitleBackupOnSameDrive, "Data is on the same disk as its only backup"), &[])
        }
        ("backup-missing", Warning) => {
            (Error, text!(TitleBackupDriveMissing, "The backup disk is missing"), &[])
        }
        ("backup-overdue", Warning) => {
            (Severity::Warning, text!(TitleBackupTooOld, "The last backup is too old"), &[])
        }
        ("backup-undecided", Warning) => {
            (Severity::Warning, text!(TitleNasBackupUndecided, "A NAS folder is not backed up"), &[])
        }
        ("backup-disconnected", Warning) => (
            Error,
            text!(TitleBackupDiskDisconnected, "Backup disk {name} is not connected", name = check.subject),
            &[],
        ),
        ("backup-hardware", Warning) => (
            Info,
            text!(
                TitleBackupHardwareUnknown,
                "Hearth cannot tell whether the backups are on a separate disk"
            ),
            &[],
        ),
        ("file-system", Failure) => {
            (Critical, text!(TitleOtherFileSystemDamaged, "A file system is damaged"), &[])
        }
        ("drive-errors", Failure) => {
            (Critical, text!(TitleDriveRefusedWrite, "A disk reported write errors"), &[])
        }
        ("drive-errors", Warning) => {
            (Severity::Warning, text!(TitleDriveWorn, "A disk shows signs of damage"), &[])
        }
        _ => return None,
    })
}

fn assess_phone(check: &Check) -> Option<Assessment> {
    let user = &check.subject;
    let title = match check.message.code() {
        _ if check.name != crate::phone_backups::CHECK || check.status != CheckStatus::Warning => {
            return None;
        }
        Some("PhoneHasNoAccess" | "PhoneFolderMissing") => {
            text!(TitlePhoneBackupBlocked, "{user}'s phone backup is not working")
        }
        _ => text!(TitlePhoneBackupOverdue, "{user}'s phone backup is overdue"),
    };
    Some((Severity::Warning, title, &[]))
}

fn assess_proxy(check: &Check) -> Option<Assessment> {
    let title = text!(
        TitleProxyUndeclared,
        "{proxy} is an undeclared reverse proxy or tunnel",
        proxy = check.subject
    );
    (check.name == UNDECLARED_PROXY).then_some((Severity::Warning, title, &[]))
}

fn assess_os_support(check: &Check) -> Option<Assessment> {
    Some(match (check.name.as_str(), check.status) {
        ("os-support", CheckStatus::Warning) => (
            Severity::Warning,
            text!(TitleOsSupportEnding, "The operating system's security support ends soon"),
            &[],
        ),
        ("os-support", CheckStatus::Failure) => (
            Severity::Error,
            text!(TitleOsSupportEnded, "The operating system no longer gets security updates"),
            &[],
        ),
        _ => return None,
    })
}

fn assess_job(check: &Check) -> Option<Assessment> {
    let title = match check.name.as_str() {
        _ if check.status != CheckStatus::Warning => return None,
        crate::jobs::APP_SCHEDULE if check.message.has_code("AppScheduleFailed") => {
            text!(TitleAppScheduleFailed, "A scheduled command failed")
        }
        crate::jobs::APP_SCHEDULE => {
            text!(TitleAppScheduleOverdue, "A scheduled command or restart is overdue")
        }
        "pruning" => text!(TitlePruningOverdue, "Old backups are not being removed"),
        "restore-test" => text!(TitleRestoreTestOverdue, "A restore test is overdue"),
        "scrub" => text!(TitleScrubOverdue, "A RAID scrub is overdue"),
        "system-update" => text!(TitleSystemUpdateOverdue, "System updates are not being installed"),
        "update-check" => text!(TitleUpdateCheckOverdue, "Hearth has not checked for updates recently"),
        _ => return None,
    };
    Some((Severity::Warning, title, &[]))
}

fn assess_machine(check: &Check) -> Option<Assessment> {
    use CheckStatus::{Failure, Warning};
    use Severity::{Error, Info};
    Some(match (check.name.as_str(), check.status) {
        ("smb-block", Warning) => {
            let title = text!(
                TitleSmbBlocked,
                "Repeated wrong SMB passwords from {address}",
                address = check.subject
            );
            (Severity::Warning, title, &[])
        }
        ("recycle-bin", Warning) => {
            (Severity::Warning, text!(TitleBinPurged, "Files were purged early from a recycle bin"), &[])
        }
        ("memory", Warning) => {
            (Severity::Warning, text!(TitleMemoryShort, "The machine is low on memory"), &[])
        }
        ("time", Failure) => (Error, text!(TitleClockWrong, "The system time is wrong"), &[]),
        ("time-server", Warning) => {
            (Severity::Warning, text!(TitleClockManual, "The clock is not synchronized (NTP)"), &[])
        }
        ("snap-docker", Warning) => {
            (Severity::Warning, text!(TitleSnapDocker, "Docker is installed twice"), &[])
        }
        ("edge", Warning) => (Error, text!(TitleNoNetwork, "The machine has no network connection"), &[]),
        ("certificates", Failure) => {
            (Error, text!(TitleCertificateUnusable, "The server certificate cannot be used"), &[])
        }
        ("certificates", Warning) => {
            (Severity::Warning, text!(TitleCertificateOld, "The server certificate needs to be renewed"), &[])
        }
        ("keys", Failure) => {
            (Error, text!(TitleKeysReadable, "Other accounts can read the server's keys"), &[])
        }
        ("admins", Warning) => (Error, text!(TitleNoAdmin, "No admin can sign in"), &[]),
        ("member-setting", Warning) => (
            Severity::Warning,
            text!(TitleMemberSetting, "A setting changed by a member needs your review"),
            &[],
        ),
        ("copies", Warning) => (
            Severity::Warning,
            text!(TitleStoreNotCopied, "Hearth cannot copy its configuration database"),
            &[],
        ),
        ("manifests", Failure) => (Error, text!(TitleManifestErrors, "The manifest folder has errors"), &[]),
        ("manifests" | "question", Warning) => {
            (Severity::Warning, text!(TitleDecisionAwaited, "Hearth is waiting for your decision"), &[])
        }
        ("override", Warning) => (Info, text!(TitleOverride, "A restriction overrides a manifest"), &[]),
        ("machine", Warning) => {
            (Severity::Warning, text!(TitleMachineUnchecked, "The machine cannot be checked"), &[])
        }
        ("firewall", Warning) => (Info, text!(TitleFirewall, "The firewall is blocking other devices"), &[]),
        _ => return None,
    })
}
