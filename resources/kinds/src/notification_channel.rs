//! `NotificationChannel`: notifies a user about health issues by email, ntfy or webhook, or pings a monitoring service.
//!
//! A health issue is a problem of the server, such as a failed backup. `household` is the namespace that all users
//! share.

use hearth_meta::members::{Decision, Exists, MemberRules, Right};
use hearth_meta::name::check_dns_label;
use hearth_meta::resource::{Gate, ListObjects};
use hearth_meta::{CommonStatus, HasCommonStatus, KindInfo, Problem, Text, Time, text};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::app::parse_time_of_day;
use crate::health_issue::Severity;
use crate::kind::{Kind, Placement, Rights};
use crate::members::{COMMON, PAUSE_AND_OWNERS};
use crate::{HOUSEHOLD, Settings};

mod destination;
mod outages;

pub(crate) use destination::check_mail_host;
pub use destination::{
    Destination, Heartbeat, Mail, MailSecurity, Transport, WebAddress, check_mail_address,
};
pub use outages::{MAX_OUTAGE_CHANNELS, OUTAGE_SEVERITY, OutageCoverage, OutageReason};

pub const MAX_PER_NAMESPACE: usize = 10;

/// Desired state of a NotificationChannel. A channel in `household` or in an admin's namespace receives all
/// issues. Other channels receive only issues that affect their namespace, and can only send to servers on
/// the internet.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "NotificationChannel",
    plural = "notificationchannels",
    singular = "notificationchannel",
    shortname = "channel",
    shortname = "channels",
    namespaced,
    status = "NotificationChannelStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"From","type":"string","jsonPath":".spec.minimumSeverity","description":"Minimum severity to send"}"#,
    printcolumn = r#"{"name":"Outages","type":"string","jsonPath":".status.outages.reason","description":"Whether it reports outages, or why not"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct NotificationChannelSpec {
    /// Where messages go. Exactly one of its fields must be set.
    #[serde(flatten)]
    pub destination: Destination,
    /// Name of a Secret in the same namespace, with the keys `username` and `password`. For a URL, it can
    /// have the key `token` instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credentials: Option<String>,
    /// The lowest severity that triggers a notification or stops a heartbeat.
    #[serde(default)]
    pub minimum_severity: Severity,
    /// A daily period during which only `Critical` issues are sent. Other issues are delayed until it ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietHours>,
}

/// A daily period in the machine's local time. It may span midnight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QuietHours {
    /// Start of the period, such as `22:00`.
    pub start: String,
    /// End of the period, such as `07:00`.
    pub end: String,
}

impl QuietHours {
    /// Returns whether a time, in minutes after midnight, is within the quiet hours.
    pub fn contains(&self, minute: u32) -> bool {
        match parse_time_of_day(&self.start).zip(parse_time_of_day(&self.end)) {
            Some((start, end)) if start <= end => (start..end).contains(&minute),
            Some((start, end)) => !(end..start).contains(&minute),
            None => false,
        }
    }

    fn check(&self) -> Option<Problem> {
        let (field, message) = match (parse_time_of_day(&self.start), parse_time_of_day(&self.end)) {
            (None, _) => ("start", "must be a time of day such as \"22:00\""),
            (_, None) => ("end", "must be a time of day such as \"07:00\""),
            (start, end) if start == end => ("end", "must differ from the start"),
            _ => return None,
        };
        Some(Problem::new(format!("spec.quietHours.{field}"), message))
    }
}

/// Observed state of a NotificationChannel.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NotificationChannelStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Time at which the last message about an issue was delivered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub last_sent_at: Option<Time>,
    /// Issues that have been reported, but not yet reported as resolved.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reported: Vec<ReportedIssue>,
    /// Whether the channel reports that Docker or the server is down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outages: Option<OutageCoverage>,
}

/// An issue that was reported to a user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReportedIssue {
    /// Name of the HealthIssue.
    pub name: String,
    /// The highest severity that was reported.
    pub severity: Severity,
    /// The issue's `check` values that were reported.
    pub checks: Vec<String>,
    /// The title that was reported.
    pub title: String,
}

impl HasCommonStatus for NotificationChannelStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

const MEMBER_RULES: MemberRules = MemberRules::new(&[
    COMMON,
    PAUSE_AND_OWNERS,
    Decision::of(
        [Right::Change; 3],
        &[
            "spec.credentials",
            "spec.mail.from",
            "spec.mail.host",
            "spec.mail.port",
            "spec.mail.security",
            "spec.mail.to",
            "spec.minimumSeverity",
            "spec.ntfy.url",
            "spec.ntfy.urlSecret",
            "spec.quietHours.end",
            "spec.quietHours.start",
            "spec.webhook.url",
            "spec.webhook.urlSecret",
        ],
    ),
    Decision::of([Right::Remove; 3], &["spec.heartbeat"]),
]);

impl Kind for NotificationChannel {
    const RIGHTS: Rights = Rights::Write;
    const PLACEMENT: Placement = Placement::Server;
    const HAS_FINALIZER: bool = false;
    const GATE: Option<Gate> = Some(check_number);

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let spec = &new.spec;
        let name = new.metadata.name.as_deref().and_then(|name| check_dns_label(name).err());
        let mut problems = Vec::from_iter(name.map(|message| Problem::new("metadata.name", message)));
        problems.extend(spec.quiet_hours.as_ref().and_then(QuietHours::check));
        problems.extend(match spec.destination.transport() {
            Err(problem) => Some(problem),
            Ok(Transport::Heartbeat(_)) if spec.quiet_hours.is_some() => {
                Some(Problem::new("spec.quietHours", "would make the machine seem dead; remove it"))
            }
            Ok(Transport::Mail(mail))
                if mail.security == MailSecurity::None && spec.credentials.is_some() =>
            {
                Some(Problem::new(
                    "spec.mail.security",
                    "would send the password in the clear; use StartTls or Tls",
                ))
            }
            Ok(_) => None,
        });
        problems
    }

    fn extend(info: KindInfo, _: &Settings) -> KindInfo {
        KindInfo { member_rules: Some(MEMBER_RULES), guarded_secrets: Some(guarded_secrets), ..info }
    }
}

/// Members may not change the URL of a household channel or a heartbeat, so they may not change its Secret either.
fn guarded_secrets(channel: &Value, _: Exists<'_>) -> Vec<String> {
    let Ok(spec) = NotificationChannelSpec::deserialize(&channel["spec"]) else { return Vec::new() };
    let is_for_admins = channel["metadata"]["namespace"] == HOUSEHOLD || spec.destination.heartbeat.is_some();
    let secret = spec.destination.web_address().and_then(|address| address.url_secret.clone());
    Vec::from_iter(secret.filter(|_| is_for_admins))
}

fn check_number(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    let is_neighbour = |other: &&Value| other["metadata"]["namespace"] == new["metadata"]["namespace"];
    (old.is_none() && list("NotificationChannel").iter().filter(is_neighbour).count() >= MAX_PER_NAMESPACE)
        .then(|| {
            text!(
                TooManyNotificationChannels,
                "a namespace has at most {max} notification channels; delete one",
                max = MAX_PER_NAMESPACE
            )
        })
}
