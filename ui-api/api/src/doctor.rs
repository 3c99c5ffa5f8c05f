//! `GET /hearth/v1/doctor`: the checks of the server and the machine.

use hearth_kinds::health_issue;
use hearth_meta::text::field;
use hearth_meta::{ObjectRef, Text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::overview::{Issue, Overview, Severity};

/// The name of the checks that stand for the overview's issues.
pub const ISSUE_CHECK: &str = "issue";

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// True if no check failed. Warnings do not count.
    pub is_healthy: bool,
    pub checks: Vec<Check>,
    /// The server's version, if a server ran the checks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The overall result of the checks and the overview's issues, if a server ran the checks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Verdict>,
}

/// Whether anything needs attention. `hearth status`, `health` and `doctor` all show this.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Verdict {
    /// The worst status among the checks and the issues that are not snoozed.
    pub status: CheckStatus,
    /// True if no issue needs attention, no check has failed and no task is in progress. Warnings do not count.
    pub is_healthy: bool,
    /// The result in English.
    pub text: String,
}

impl Verdict {
    /// `checks` is empty for a caller who may not run them.
    pub fn of(overview: &Overview, checks: &[Check]) -> Self {
        let issues = Vec::from_iter(overview.issues.iter().filter(|issue| !issue.is_snoozed()));
        let findings = || checks.iter().filter(|check| check.is_finding()).map(|check| check.status);
        let failures = findings().filter(|status| *status == CheckStatus::Failure).count();
        let warnings = findings().count() - failures;
        let urgent = [(issues.len(), "issue"), (failures, "failed check")];
        let urgent = Vec::from_iter(urgent.into_iter().filter(|(count, _)| *count > 0).map(count_of));
        let (urgent, remark) = (urgent.join(" and "), count_of((warnings, "warning")));
        let need = if issues.len() + failures == 1 { "needs" } else { "need" };
        let text = match (failures, warnings) {
            (0, 0) => overview.sentence.text.clone(),
            (_, 0) => format!("{urgent} {need} attention."),
            _ if !urgent.is_empty() => format!("{urgent} {need} attention, plus {remark}."),
            _ if overview.issues.is_empty() => format!("No issues, but {remark}."),
            _ => format!("No new issues, but {remark}."),
        };
        let worst = issues.iter().map(|issue| issue.status()).chain(findings()).max();
        let is_healthy = urgent.is_empty() && overview.work.is_empty();
        Self { status: worst.unwrap_or(CheckStatus::Ok), is_healthy, text }
    }
}

impl Issue {
    /// How bad the issue is, on the scale of the checks.
    pub fn status(&self) -> CheckStatus {
        let is_bad = match &self.record {
            Some(record) => record.severity >= health_issue::Severity::Error,
            None => self.severity == Severity::Failed,
        };
        if is_bad { CheckStatus::Failure } else { CheckStatus::Warning }
    }
}

fn count_of((count, noun): (usize, &str)) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

impl From<Vec<Check>> for Report {
    fn from(checks: Vec<Check>) -> Self {
        Self {
            is_healthy: checks.iter().all(|check| check.status != CheckStatus::Failure),
            checks,
            version: None,
            verdict: None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum CheckStatus {
    Ok,
    /// It works, but needs attention.
    Warning,
    Failure,
}

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = field::add_coded)]
pub struct Check {
    /// The component that was checked, in one word.
    pub name: String,
    pub status: CheckStatus,
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Text")]
    pub message: Text,
    /// What to do about it; empty if nothing is wrong.
    #[serde(flatten, with = "field::next", default, skip_serializing_if = "str::is_empty")]
    #[schemars(!flatten, with = "Text")]
    pub next: Text,
    /// Which disk, drive or pool was checked, if there can be several.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
    /// The Apps and Folders on that disk.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub affects: Vec<ObjectRef>,
    /// Whether the check was inconclusive. Any issue that it found earlier stays open.
    #[serde(default, rename = "isUnknown", skip_serializing_if = "std::ops::Not::not")]
    pub is_unknown: bool,
    /// The joined machine that was checked; absent for `main`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// Whether an issue or a task in the overview reports the same problem.
    #[serde(default, rename = "isRepeated", skip_serializing_if = "std::ops::Not::not")]
    pub is_repeated: bool,
}

impl Check {
    pub fn ok(name: &str, message: Text) -> Self {
        Self {
            name: name.into(),
            status: CheckStatus::Ok,
            message,
            next: Text::default(),
            subject: String::new(),
            affects: Vec::new(),
            is_unknown: false,
            node: None,
            is_repeated: false,
        }
    }

    /// Whether the check has found a problem that the overview does not report.
    pub fn is_finding(&self) -> bool {
        self.status != CheckStatus::Ok && !self.is_repeated
    }

    #[must_use]
    pub fn about(self, subject: &str) -> Self {
        Self { subject: subject.into(), ..self }
    }

    #[must_use]
    pub fn unknown(self) -> Self {
        Self { is_unknown: true, ..self }
    }

    pub fn warning(name: &str, message: Text, next: Text) -> Self {
        Self { status: CheckStatus::Warning, next, ..Self::ok(name, message) }
    }

    pub fn failure(name: &str, message: Text, next: Text) -> Self {
        Self { status: CheckStatus::Failure, next, ..Self::ok(name, message) }
    }
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ConfirmedTime {
    /// The server's current time.
    pub time: String,
}
