//! `HealthIssue`: a current or recently resolved problem of the server. Hearth writes these objects, and users can only
//! snooze them.
//!
//! An example is a failing drive or a failed backup. An issue can also block requests that would make the problem
//! worse, such as installing an app on the affected disk.

use hearth_meta::text::field;
use hearth_meta::{
    CommonStatus, HasCommonStatus, ObjectRef, Problem, Reason, ReasonClass, Text, Time, Timestamp,
};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::kind::{Kind, Placement, Rights};

pub mod gates;

/// User settings for a HealthIssue. Hearth creates these objects and deletes them 7 days after they are
/// resolved.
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
    printcolumn = r#"{"name":"Severity","type":"string","jsonPath":".status.severity","description":"Issue severity"}"#,
    printcolumn = r#"{"name":"Since","type":"date","jsonPath":".status.since","description":"Time since the issue started"}"#,
    printcolumn = r#"{"name":"Resolved","type":"date","jsonPath":".status.resolvedAt","description":"Time since the issue was resolved"}"#,
    printcolumn = r#"{"name":"Title","type":"string","jsonPath":".status.title","description":"Issue summary"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct HealthIssueSpec {
    /// Until this time, the issue is hidden from the Home page and sends no notifications. The snooze ends
    /// early if the issue gets worse or has a new cause. Blocked requests stay blocked.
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
    /// The `hearth doctor` check that found the issue, such as `drive`, or the root cause, such as
    /// `BackupFailed`.
    #[serde(default)]
    pub check: String,
    /// The object that is the source of the root cause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<ObjectRef>,
    /// Severity of the issue.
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
    /// The Apps, Folders and other objects affected by the issue.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub affects: Vec<ObjectRef>,
    /// UIDs of the affected objects' namespaces, which distinguish users who had the same username.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub namespace_uids: Vec<String>,
    /// Whether the issue affects all apps and all of Hearth's own folders.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub machine_wide: bool,
    /// The joined machine that has the issue; absent for `main`. Nothing is blocked on other machines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// The requests that are rejected for the affected objects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub blocks: Vec<Blocked>,
    /// Time at which the issue was first detected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub since: Option<Time>,
    /// Time at which the issue was resolved; absent while it is active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub resolved_at: Option<Time>,
    /// Number of times the issue recurred within a day of being resolved.
    #[serde(default)]
    pub recurrences: i32,
    /// Time at which the issue last recurred, if that was within a day of being resolved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub returned_at: Option<Time>,
    /// Previous occurrences, oldest first: up to 10 from the 7 days before the issue last recurred.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<PastOccurrence>,
}

/// A previous occurrence of a recurring issue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct PastOccurrence {
    /// What was wrong, in one sentence.
    #[serde(flatten, with = "field::title", default)]
    #[schemars(!flatten, with = "Text")]
    pub title: Text,
    /// The objects that were affected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub affects: Vec<ObjectRef>,
    /// UIDs of the affected objects' namespaces.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub namespace_uids: Vec<String>,
    /// Time at which the occurrence began.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// Time at which the occurrence ended.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub resolved_at: Time,
}

/// Severity of an issue, from lowest to highest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum Severity {
    /// Nothing is broken; for information only.
    Info,
    /// Something needs attention soon.
    #[default]
    Warning,
    /// Something does not work, or is not backed up.
    Error,
    /// Data is about to be lost.
    Critical,
}

/// A class of requests that an issue blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Blocked {
    /// Creating Folders in the data directory.
    Writes,
    /// Installing and updating apps.
    Apps,
    /// Adding users.
    Users,
}

impl HealthIssueStatus {
    /// Returns whether the issue needs a user's action. Other root causes alternate while Hearth retries, so a change
    /// between them is not worth reporting.
    pub fn needs_action(&self) -> bool {
        let class =
            Reason::ALL.iter().find(|reason| reason.as_str() == self.check).map(|reason| reason.class());
        self.is_of_check() || matches!(class, Some(ReasonClass::NeedsInput | ReasonClass::Permanent))
    }

    /// Returns whether the issue comes from a health check instead of an object's root cause. Only the names of checks
    /// start in lower case.
    pub fn is_of_check(&self) -> bool {
        self.check.starts_with(|first: char| first.is_ascii_lowercase())
    }

    /// Returns the message, unless it is a raw error from an image pull or a service that the title already explains.
    pub fn plain_message(&self) -> Option<&Text> {
        const RAW: [&str; 5] =
            ["ImagePullFailed", "ImageUnknown", "DockerUnavailable", "NamesUnavailable", "SambaNotAnswering"];
        self.common.message.as_ref().filter(|_| !RAW.contains(&self.check.as_str()))
    }

    /// Returns when the current or last occurrence began.
    pub fn began_at(&self) -> Option<&Time> {
        self.returned_at.as_ref().or(self.since.as_ref())
    }

    pub fn is_open(&self) -> bool {
        self.resolved_at.is_none()
    }
}

impl HealthIssue {
    /// Returns the end of the issue's snooze, if that is in the future.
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
    /// Issues name the apps of all users. Users who aren't admins see their own issues in the overview.
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;
    const NOT_EXPORTED: Option<&'static str> =
        Some("Hearth finds them by itself; list them with `hearth health`");
    const HAS_FINALIZER: bool = false;
    const HAS_ROUTINE_HISTORY: bool = true;

    fn validate(_: &Self, _: Option<&Self>) -> Vec<Problem> {
        Vec::new()
    }
}
