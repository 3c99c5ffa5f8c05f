//! `HealthIssue`: one thing that is wrong, or that was wrong in the last days. Hearth writes it; people only snooze it.

use hearth_meta::text::field;
use hearth_meta::{
    CommonStatus, HasCommonStatus, ObjectRef, Problem, Reason, ReasonClass, Text, Time, Timestamp,
};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::kind::{Kind, Placement, Rights};

pub mod gates;

/// What people have decided about a HealthIssue. Hearth creates the objects, and deletes them 7 days after they are over.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "HealthIssue",
    plural = "healthissues",
    singular = "healthissue",
    shortname = "issue",
    shortname = "issues",
    status = "HealthIssueStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Severity","type":"string","jsonPath":".status.severity","description":"How bad it is"}"#,
    printcolumn = r#"{"name":"Since","type":"date","jsonPath":".status.since","description":"Time since it began"}"#,
    printcolumn = r#"{"name":"Resolved","type":"date","jsonPath":".status.resolvedAt","description":"Time since it ended"}"#,
    printcolumn = r#"{"name":"Title","type":"string","jsonPath":".status.title","description":"What is wrong"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct HealthIssueSpec {
    /// Until this time the issue is not on Home, and causes no notification. That ends early if it gets worse, or gets another cause. What it
    /// blocks stays blocked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub snoozed_until: Option<Time>,
}

/// Observed state of a HealthIssue.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct HealthIssueStatus {
    /// Fields that every status has. Only `message` is used.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// The check of `hearth doctor` that has found it, such as `drive`, or its root cause, such as `BackupFailed`.
    #[serde(default)]
    pub check: String,
    /// The object in which a root cause lies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<ObjectRef>,
    /// How bad it is.
    #[serde(default)]
    pub severity: Severity,
    /// What is wrong, in one sentence.
    #[serde(flatten, with = "field::title", default)]
    #[schemars(!flatten, with = "Text")]
    pub title: Text,
    /// What to do about it.
    #[serde(flatten, with = "field::advice", default, skip_serializing_if = "str::is_empty")]
    #[schemars(!flatten, with = "Text")]
    pub advice: Text,
    /// The Apps, Folders and other objects that suffer from it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub affects: Vec<ObjectRef>,
    /// Whether it concerns all apps and all of Hearth's own folders.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub machine_wide: bool,
    /// The joined machine that it concerns; absent for `main`. It blocks nothing on other machines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// The requests that are refused for what it affects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub blocks: Vec<Blocked>,
    /// Time at which it was first found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub since: Option<Time>,
    /// Time at which it ended; absent while it lasts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub resolved_at: Option<Time>,
    /// How often it has returned less than a day after it ended.
    #[serde(default)]
    pub recurrences: i32,
    /// Time at which it last returned, if that was less than a day after it ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub returned_at: Option<Time>,
    /// The times that it lasted before, the oldest first: at most 10, of the 7 days before it last returned.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<PastOccurrence>,
}

/// A time for which an issue lasted, before it returned.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct PastOccurrence {
    /// What was wrong, in one sentence.
    #[serde(flatten, with = "field::title", default)]
    #[schemars(!flatten, with = "Text")]
    pub title: Text,
    /// The objects that suffered from it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub affects: Vec<ObjectRef>,
    /// Time at which it began.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// Time at which it ended.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub resolved_at: Time,
}

/// How bad an issue is, the mildest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum Severity {
    /// Nothing is broken, but a person should know.
    Info,
    /// Something needs a person soon.
    #[default]
    Warning,
    /// Something does not work, or is not backed up.
    Error,
    /// Data is about to be lost.
    Critical,
}

/// A class of requests that an issue refuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Blocked {
    /// Creating Folders in the data directory.
    Writes,
    /// Installing and updating apps.
    Apps,
    /// Adding people.
    Users,
}

impl HealthIssueStatus {
    /// Whether waiting does not help. Other root causes take turns while Hearth retries, which is no news.
    pub fn needs_person(&self) -> bool {
        let class =
            Reason::ALL.iter().find(|reason| reason.as_str() == self.check).map(|reason| reason.class());
        self.is_of_check() || matches!(class, Some(ReasonClass::NeedsInput | ReasonClass::Permanent))
    }

    /// The names of checks are in lower case, and those of root causes are not.
    pub fn is_of_check(&self) -> bool {
        self.check.starts_with(|first: char| first.is_ascii_lowercase())
    }

    /// Its message, unless that is the raw error of a download or of a service, which the title says in plain words.
    pub fn plain_message(&self) -> Option<&Text> {
        const RAW: [&str; 5] =
            ["ImagePullFailed", "ImageUnknown", "DockerUnavailable", "NamesUnavailable", "SambaNotAnswering"];
        self.common.message.as_ref().filter(|_| !RAW.contains(&self.check.as_str()))
    }

    pub fn is_open(&self) -> bool {
        self.resolved_at.is_none()
    }
}

impl HealthIssue {
    /// The end of its snooze, if that lies ahead.
    pub fn snoozed_until(&self, now: Timestamp) -> Option<Timestamp> {
        self.spec.snoozed_until.as_ref().map(|until| until.0).filter(|until| *until > now)
    }
}

impl HasCommonStatus for HealthIssueStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl Kind for HealthIssue {
    /// Issues name the apps of everybody. Others get their part in the overview.
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;
    const NOT_EXPORTED: Option<&'static str> =
        Some("Hearth finds them by itself; list them with `hearth health`");
    const HAS_FINALIZER: bool = false;

    fn validate(_: &Self, _: Option<&Self>) -> Vec<Problem> {
        Vec::new()
    }
}
