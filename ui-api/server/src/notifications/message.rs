//! The words of a notification. As JSON it is the body of a webhook, so its fields are only ever added to.

use std::collections::BTreeSet;

use hearth_agent_client::outages::Cause;
use hearth_agent_client::outages::channels::Alert;
use hearth_engine::controller::spec_hash;
use hearth_kinds::HealthIssueStatus;
use hearth_kinds::health_issue::Severity;
use hearth_kinds::notification_channel::OUTAGE_SEVERITY;
use hearth_meta::local_time::{TimeZone, localize};
use hearth_meta::{ObjectRef, Time, Timestamp};
use serde::Serialize;

use super::advice;
use super::due::Notice;

/// ntfy refuses a text of more than 4,096 bytes.
const MAX_TEXT_BYTES: usize = 3500;
const MAX_NAMED: usize = 8;

#[derive(Serialize)]
pub(super) struct Message {
    /// The same if the message is repeated.
    pub(super) id: String,
    pub(super) event: Event,
    pub(super) severity: Severity,
    pub(super) title: String,
    pub(super) message: String,
    issues: Vec<NamedIssue>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub(super) enum Event {
    Raised,
    Resolved,
    Test,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct NamedIssue {
    name: String,
    event: Event,
    severity: Severity,
    title: String,
    since: Option<Time>,
    resolved_at: Option<Time>,
    affects: Vec<ObjectRef>,
}

impl Message {
    pub(super) fn test(now: Timestamp) -> Self {
        Self::without_issues(
            "Test notification",
            "This channel works. Hearth will notify you here when something goes wrong.",
            now,
        )
    }

    pub(super) fn mail_server_test(now: Timestamp) -> Self {
        Self::without_issues("Test email", "Your SMTP server works. Apps can use it to send email.", now)
    }

    /// Only a message shows whether a channel works again.
    pub(super) fn recovery(now: Timestamp) -> Self {
        let text =
            "Hearth could not deliver to this channel for a while. Check the dashboard for missed issues.";
        Self::without_issues("Notifications are working again", text, now)
    }

    /// The agent's message about an outage. Its text is fixed, and the recovery message also makes sense on its own.
    pub(super) fn outage(alert: Alert) -> Self {
        let subject =
            alert.cause.map_or_else(|| "Hearth is not responding".to_owned(), |cause| cause.title().into());
        let (event, title, message) = if alert.is_over {
            let text = "Hearth was down for several minutes, and is running again. No action is needed.";
            (Event::Resolved, format!("Resolved: {subject}"), text.to_owned())
        } else {
            let commands = alert.cause.unwrap_or(Cause::ServerFailing).commands().iter();
            let steps: String =
                commands.map(|command| format!("\n- {}: {}", command.purpose, command.line)).collect();
            let text = format!(
                "Hearth has been down for several minutes. The dashboard is unavailable, scheduled backups don't \
                 run, and apps may not work.\n\nWhat to do on the server:{steps}"
            );
            (Event::Raised, subject.clone(), text)
        };
        let issue = NamedIssue {
            name: "outage".into(),
            event,
            severity: OUTAGE_SEVERITY,
            title: subject,
            since: Some(Time(alert.since)),
            resolved_at: None,
            affects: Vec::new(),
        };
        Self { id: spec_hash(&alert), event, severity: OUTAGE_SEVERITY, title, message, issues: vec![issue] }
    }

    fn without_issues(title: &str, text: &str, now: Timestamp) -> Self {
        let (title, message) = (title.to_owned(), text.to_owned());
        let id = spec_hash(&now.to_string());
        Self { id, event: Event::Test, severity: Severity::Info, title, message, issues: Vec::new() }
    }

    /// `notices` is not empty, and has the worst first.
    pub(super) fn of(notices: &[Notice], zone: &TimeZone) -> Self {
        let issues = Vec::from_iter(notices.iter().map(NamedIssue::of));
        let (title, message) = match notices {
            [only] => (headline(only), details(only)),
            _ => {
                let lines = notices.iter().map(|notice| format!("- {}\n", headline(notice)));
                (format!("{}, and {} more", headline(&notices[0]), notices.len() - 1), lines.collect())
            }
        };
        let (title, mut message) = (localize(&title, zone), localize(&message, zone));
        message.truncate(message.floor_char_boundary(MAX_TEXT_BYTES));
        let recurrences = Vec::from_iter(notices.iter().map(|notice| notice.issue.recurrences));
        let (event, severity) = (issues[0].event, issues[0].severity);
        Self { id: spec_hash(&(&issues, recurrences)), event, severity, title, message, issues }
    }
}

impl NamedIssue {
    fn of(Notice { name, issue, is_over }: &Notice) -> Self {
        let since = issue.began_at().cloned();
        let HealthIssueStatus { severity, title, resolved_at, affects, .. } = issue.clone();
        let event = if *is_over { Event::Resolved } else { Event::Raised };
        Self { name: name.clone(), event, severity, title: title.into(), since, resolved_at, affects }
    }
}

fn headline(notice: &Notice) -> String {
    format!("{}{}", if notice.is_over { "Resolved: " } else { "" }, notice.issue.title)
}

fn details(Notice { issue, is_over, .. }: &Notice) -> String {
    if *is_over {
        return "This issue is resolved. No action is needed.".to_owned();
    }
    // A Folder and its Share have one name.
    let mut seen = BTreeSet::new();
    let all = issue.affects.iter().map(|object| object.name.clone());
    let mut names = Vec::from_iter(all.filter(|name| seen.insert(name.clone())));
    let more = names.len().saturating_sub(MAX_NAMED);
    names.truncate(MAX_NAMED);
    names.extend((more > 0).then(|| format!("and {more} more")));
    // The title of a root cause already names its only subject.
    if issue.affects.len() == 1 && !issue.machine_wide && !issue.is_of_check() && issue.blocks.is_empty() {
        names.clear();
    }
    let message = issue.plain_message().and_then(|message| advice::without_commands(message));
    let paragraphs = [
        Some(message.map_or_else(|| issue.title.to_string(), str::to_owned)),
        (!names.is_empty()).then(|| format!("Affects {}.", names.join(", "))),
        advice::for_issue(issue).map(|advice| format!("What to do: {advice}")),
    ];
    Vec::from_iter(paragraphs.into_iter().flatten()).join("\n\n")
}

#[cfg(test)]
mod tests {
    use hearth_meta::{CommonStatus, Text};

    use super::{HealthIssueStatus, Notice, ObjectRef, details};

    #[test]
    fn has_no_raw_error_and_no_name_twice() {
        let issue = HealthIssueStatus {
            common: CommonStatus {
                message: Some(Text::detail("dial tcp: timeout")),
                ..CommonStatus::default()
            },
            check: "ImagePullFailed".into(),
            title: Text::verbatim("photos could not be downloaded"),
            affects: ["App", "Share"].map(|kind| ObjectRef::cluster(kind, "photos")).into(),
            ..HealthIssueStatus::default()
        };
        let text = details(&Notice { name: "image".into(), issue, is_over: false });
        assert_eq!(text, "photos could not be downloaded\n\nAffects photos.");
    }
}
