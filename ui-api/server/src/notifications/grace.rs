//! Holds back issues that are a normal step of a setup dialog, such as a pending approval or an unconfirmed key.
//!
//! The dashboard shows such an issue immediately. A notification is sent only if it outlasts the grace period, which
//! means that the dialog was abandoned.

use hearth_kinds::HealthIssueStatus;
use hearth_meta::{SignedDuration, Timestamp};

const GRACE_PERIOD: SignedDuration = SignedDuration::from_mins(15);

/// Causes that wait for the next step of a dialog.
const SETUP_STEPS: [&str; 10] = [
    "ApprovalRequired",
    "ApprovalOnMachine",
    "BackupKeyRequired",
    "BackupKeyUnconfirmed",
    "DeviceNotPaired",
    "DiskKeyUnconfirmed",
    "KeptDataFound",
    "NetworkUnconfirmed",
    "RestoreNeedsDisk",
    "TailscaleNeedsSignIn",
];

/// Kinds that keep failing until the user has finished a step outside Hearth, such as adding a DNS record or forwarding a
/// port. A later failure is an outage, and isn't held back.
const EXTERNAL_SETUP_KINDS: [&str; 3] = ["Domain", "Exposure", "RemoteAccess"];

/// `created_at` is the creation time of the issue's subject.
pub(super) fn is_held(issue: &HealthIssueStatus, created_at: Option<Timestamp>, now: Timestamp) -> bool {
    let start = if SETUP_STEPS.contains(&issue.check.as_str()) {
        issue.began_at().map(|time| time.0)
    } else {
        let kind = issue.subject.as_ref().map(|subject| subject.kind.as_str());
        created_at.filter(|_| kind.is_some_and(|kind| EXTERNAL_SETUP_KINDS.contains(&kind)))
    };
    // A clock that was set back must not extend the grace period.
    start.is_some_and(|start| (SignedDuration::ZERO..GRACE_PERIOD).contains(&now.duration_since(start)))
}

#[cfg(test)]
mod tests {
    use hearth_meta::{ObjectRef, Time};

    use super::{HealthIssueStatus, Timestamp, is_held};

    #[test]
    fn holds_setup_steps_but_not_outages() {
        let at = |minute: i64| Timestamp::from_second(minute * 60).unwrap();
        // Each issue began at minute 100.
        for (check, kind, created, now, expected) in [
            ("ApprovalRequired", "Container", 0, 114, true),
            ("ApprovalRequired", "Container", 0, 115, false),
            ("BackupKeyUnconfirmed", "BackupTarget", 0, 101, true),
            ("BackupKeyUnconfirmed", "BackupTarget", 0, 99, false),
            ("DnsRecordWrong", "Domain", 99, 101, true),
            ("DnsRecordWrong", "Domain", 0, 101, false),
            ("DiskMissing", "Disk", 99, 101, false),
        ] {
            let issue = HealthIssueStatus {
                check: check.into(),
                subject: Some(ObjectRef::cluster(kind, "a")),
                since: Some(Time(at(100))),
                ..HealthIssueStatus::default()
            };
            assert_eq!(is_held(&issue, Some(at(created)), at(now)), expected, "{check} at {now}");
        }
    }
}
