//! Decides what was not sent to a channel yet. It is pure.

use hearth_kinds::health_issue::Severity;
use hearth_kinds::notification_channel::ReportedIssue;
use hearth_kinds::{HealthIssue, HealthIssueStatus, NotificationChannel};
use hearth_meta::{CommonStatus, ObjectRef, Reason, SignedDuration, Text, text};
use k8s_openapi::jiff::Zoned;
use kube::ResourceExt;

/// An issue must stay away for this long before its end is sent, and four times as long after each return. So one that
/// comes and goes is one message, and one more when it has stopped.
const FIRST_SETTLE_TIME: SignedDuration = SignedDuration::from_mins(5);
const MAX_SETTLE_TIME: SignedDuration = SignedDuration::from_hours(24);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Audience {
    Admin,
    Member,
}

/// The beginning or the end of an issue, as one user may know it.
pub(super) struct Notice {
    pub(super) name: String,
    pub(super) issue: HealthIssueStatus,
    pub(super) is_over: bool,
}

impl Notice {
    pub(super) fn record_in(&self, reported: &mut Vec<ReportedIssue>) {
        let HealthIssueStatus { mut severity, title, check, .. } = self.issue.clone();
        let mut checks = vec![check];
        for known in reported.extract_if(.., |known| known.name == self.name) {
            severity = severity.max(known.severity);
            checks.extend(known.checks);
        }
        reported.extend((!self.is_over).then(|| ReportedIssue {
            name: self.name.clone(),
            severity,
            checks,
            title: title.into(),
        }));
    }
}

/// The worst first, and the ends last.
pub(super) fn notices(
    channel: &NotificationChannel,
    reported: &[ReportedIssue],
    issues: &[HealthIssue],
    audience: Audience,
    now: &Zoned,
) -> Vec<Notice> {
    let is_quiet = is_quiet(channel, now);
    let is_news = |notice: &Notice| {
        let is_sent = |known: &ReportedIssue| {
            let is_same_cause = !notice.issue.needs_action() || known.checks.contains(&notice.issue.check);
            known.name == notice.name && known.severity >= notice.issue.severity && is_same_cause
        };
        !reported.iter().any(is_sent) && (!is_quiet || notice.issue.severity == Severity::Critical)
    };
    let mut notices = Vec::from_iter(open_notices(channel, issues, audience).filter(is_news));
    notices.sort_by_key(|notice| std::cmp::Reverse(notice.issue.severity));
    for ReportedIssue { name, severity, title, .. } in reported.iter().filter(|_| !is_quiet).cloned() {
        let status =
            issues.iter().find(|issue| issue.name_any() == name).and_then(|issue| issue.status.as_ref());
        if status.is_none_or(|status| has_settled(status, now)) {
            let (since, resolved_at) =
                status.map(|it| (it.began_at().cloned(), it.resolved_at.clone())).unwrap_or_default();
            let issue = HealthIssueStatus {
                severity,
                title: Text::from_stored(title, None),
                since,
                resolved_at,
                ..HealthIssueStatus::default()
            };
            notices.push(Notice { name, issue, is_over: true });
        }
    }
    notices
}

/// Whether a heartbeat is sent. Two heartbeats that have failed together must not wait for each other.
pub(super) fn is_well(channel: &NotificationChannel, issues: &[HealthIssue], audience: Audience) -> bool {
    open_notices(channel, issues, audience)
        .all(|notice| notice.issue.check == Reason::DeliveryFailed.as_str())
}

pub(super) fn is_quiet(channel: &NotificationChannel, now: &Zoned) -> bool {
    let minute = u32::from(now.hour().unsigned_abs()) * 60 + u32::from(now.minute().unsigned_abs());
    channel.spec.quiet_hours.as_ref().is_some_and(|hours| hours.contains(minute))
}

fn has_settled(issue: &HealthIssueStatus, now: &Zoned) -> bool {
    let time = FIRST_SETTLE_TIME.saturating_mul(4_i32.saturating_pow(issue.recurrences.unsigned_abs()));
    issue
        .resolved_at
        .as_ref()
        .is_some_and(|end| now.timestamp().duration_since(end.0) >= time.min(MAX_SETTLE_TIME))
}

/// A snooze is an admin's, and does not silence the member whose app it concerns.
fn open_notices(
    channel: &NotificationChannel,
    issues: &[HealthIssue],
    audience: Audience,
) -> impl Iterator<Item = Notice> {
    let namespace = channel.namespace().unwrap_or_default();
    let itself = ObjectRef::namespaced("NotificationChannel", &namespace, &channel.name_any());
    issues.iter().filter_map(move |stored| {
        let status = stored.status.as_ref().filter(|status| status.subject.as_ref() != Some(&itself))?;
        if !status.is_open() || status.severity < channel.spec.minimum_severity {
            return None;
        }
        let issue = match audience {
            Audience::Admin => stored.spec.snoozed_until.is_none().then(|| status.clone())?,
            Audience::Member => for_member(status, &namespace)?,
        };
        Some(Notice { name: stored.name_any(), issue, is_over: false })
    })
}

/// A cause outside the member's namespace is not described, since its words may name the apps and paths of others.
fn for_member(issue: &HealthIssueStatus, namespace: &str) -> Option<HealthIssueStatus> {
    let is_own = |object: &ObjectRef| object.namespace.as_deref() == Some(namespace);
    let affects = Vec::from_iter(issue.affects.iter().filter(|object| is_own(object)).cloned());
    if issue.subject.as_ref().is_some_and(is_own) && affects.len() == issue.affects.len()
        || crate::phone_backups::is_issue_of(issue, namespace)
    {
        return Some(issue.clone());
    }
    let title = match affects.first() {
        Some(first) => text!(
            AffectedByHiddenProblem,
            "{name} is affected by a problem that only admins can see",
            name = first.name
        ),
        None if issue.machine_wide && issue.node.is_none() && !issue.blocks.is_empty() => issue.title.clone(),
        None => return None,
    };
    let (common, advice) = (CommonStatus::default(), Text::default());
    Some(HealthIssueStatus { common, advice, title, affects, subject: None, ..issue.clone() })
}

#[cfg(test)]
mod tests {
    use hearth_kinds::notification_channel::ReportedIssue;
    use serde_json::{Value, json};

    use super::{Audience, notices};

    fn issue(name: &str, status: Value) -> Value {
        json!({ "apiVersion": "hearth.dev/v1", "kind": "HealthIssue", "metadata": { "name": name }, "spec": {}, "status": status })
    }

    /// The titles that are sent at this time of 2030-01-01, with `-` before those that are over.
    fn send(
        reported: &mut Vec<ReportedIssue>,
        issues: &[Value],
        audience: Audience,
        time: &str,
    ) -> Vec<String> {
        let spec = json!({ "quietHours": { "start": "22:00", "end": "07:00" } });
        let metadata = json!({ "name": "phone", "namespace": "anna" });
        let channel = json!({ "apiVersion": "hearth.dev/v1", "kind": "NotificationChannel", "metadata": metadata, "spec": spec });
        let (channel, issues) = (serde_json::from_value(channel).unwrap(), json!(issues));
        let now = format!("2030-01-01T{time}:00Z").parse::<hearth_meta::Timestamp>().unwrap();
        let now = now.to_zoned(k8s_openapi::jiff::tz::TimeZone::UTC);
        let due =
            notices(&channel, reported, &serde_json::from_value::<Vec<_>>(issues).unwrap(), audience, &now);
        due.iter().for_each(|notice| notice.record_in(reported));
        due.iter().map(|it| format!("{}{}", if it.is_over { "-" } else { "" }, it.issue.title)).collect()
    }

    #[test]
    fn flapping_issue_is_one_message_and_one_all_clear() {
        let mut reported = Vec::new();
        let mut at = |time, severity, recurrences, end: Option<&str>| {
            let end = end.map(|end| format!("2030-01-01T{end}:00Z"));
            let status =
                json!({ "title": "A", "severity": severity, "recurrences": recurrences, "resolvedAt": end });
            send(&mut reported, &[issue("a", status)], Audience::Admin, time).concat()
        };
        assert_eq!([at("09:00", "Warning", 0, None), at("09:01", "Warning", 0, None)], ["A", ""]);
        assert_eq!([at("09:06", "Warning", 0, Some("09:02")), at("09:07", "Warning", 1, None)], ["", ""]);
        assert_eq!(
            [at("09:08", "Error", 1, None), at("09:09", "Warning", 1, None)],
            ["A", ""],
            "it got worse"
        );
        assert_eq!(
            [at("09:29", "Error", 1, Some("09:10")), at("09:30", "Error", 1, Some("09:10"))],
            ["", "-A"]
        );
        assert_eq!(at("09:31", "Error", 1, Some("09:10")), "");
    }

    #[test]
    fn each_cause_that_needs_a_user_is_sent_once() {
        let mut reported = Vec::new();
        let causes = ["BackupFailed", "StepFailed", "BackupTargetUnavailable", "BackupFailed"];
        let issues = causes.map(|check| [issue("usb", json!({ "title": check, "check": check }))]);
        let sent = issues.map(|issues| send(&mut reported, &issues, Audience::Admin, "12:00").concat());
        assert_eq!(sent, ["BackupFailed", "", "BackupTargetUnavailable", ""]);
    }

    #[test]
    fn quiet_hours_hold_back_all_but_critical_issues() {
        let mut issues = ["Info", "Error", "Critical", "Warning"]
            .map(|it| issue(it, json!({ "title": it, "severity": it })));
        issues[3]["spec"]["snoozedUntil"] = "2031-01-01T00:00:00Z".into();
        let mut reported = Vec::new();
        assert_eq!(send(&mut reported, &issues, Audience::Admin, "06:58"), ["Critical"]);
        assert_eq!(send(&mut reported, &issues[..2], Audience::Admin, "06:59"), [""; 0]);
        assert_eq!(send(&mut reported, &issues[..2], Audience::Admin, "07:00"), ["Error", "-Critical"]);
    }

    #[test]
    fn member_is_notified_only_about_their_own_phone() {
        let issues = ["anna", "ben"].map(|user| {
            let affects = json!([{ "kind": "User", "name": user }]);
            issue(user, json!({ "title": user, "check": "phone-backup", "affects": affects }))
        });
        assert_eq!(send(&mut Vec::new(), &issues, Audience::Member, "12:00"), ["anna"]);
    }

    #[test]
    fn member_learns_nothing_of_others() {
        let app = |namespace: &str| json!({ "kind": "App", "namespace": namespace, "name": format!("{namespace}-app") });
        let of = |title, subject, affects: &[Value]| {
            issue(title, json!({ "title": title, "subject": subject, "affects": affects }))
        };
        let issues = [
            of("hers", app("anna"), &[app("anna")]),
            of("his", app("ben"), &[app("ben")]),
            of("shared", app("household"), &[app("ben"), app("anna")]),
            of("drive", Value::Null, &[]),
        ];
        let titles = send(&mut Vec::new(), &issues, Audience::Member, "12:00");
        assert_eq!(titles, ["hers", "anna-app is affected by a problem that only admins can see"]);
    }
}
