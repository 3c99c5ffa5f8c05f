//! The issues about updates. A pending update is only listed at first, and is notified once it has waited for a week.

use hearth_api::doctor::{Check, CheckStatus};
use hearth_engine::{Key, Store};
use hearth_kinds::health_issue::Severity;
use hearth_kinds::{HealthIssue, HealthIssueStatus};
use hearth_meta::{Text, text};

use super::sources::{Finding, Sample};
use crate::diagnose::doctor::updates::{PATIENCE, PENDING, PUBLIC_APP_UPDATE, SECURITY_UNDECIDED};

/// Returns the severity and the title of a check about updates.
pub(super) fn assess(check: &Check) -> Option<(Severity, Text)> {
    use Severity::{Info, Warning};
    Some(match check.name.as_str() {
        _ if check.status != CheckStatus::Warning => return None,
        "own-update" => (Warning, text!(TitleOwnUpdateFailed, "Hearth could not update itself")),
        "update-source" => (Warning, text!(TitleUpdateSourceFailed, "Hearth cannot check for updates")),
        "app-update" => (Warning, text!(TitleAppUpdateWaiting, "An app is not being updated automatically")),
        PUBLIC_APP_UPDATE => (Warning, text!(TitlePublicAppUpdate, "A public app is out of date")),
        SECURITY_UNDECIDED => {
            (Warning, text!(TitleSecurityUndecided, "Security updates are not installed automatically"))
        }
        "new-version" => (Info, text!(TitleNewVersion, "A new version of Hearth is available")),
        "security-updates" => (Info, text!(TitleSecurityUpdates, "Security updates are available")),
        "docker-update" => (Info, text!(TitleDockerUpdate, "A Docker update is available")),
        "restart" => (Info, text!(TitleRestartNeeded, "The machine needs a restart")),
        _ => return None,
    })
}

/// Turns the issue of a pending update into a warning, which channels send, once it is a week old.
pub(super) struct WithOverdueUpdates<'a, S> {
    pub(super) sample: S,
    pub(super) store: &'a Store,
}

impl<S> WithOverdueUpdates<'_, S> {
    fn is_overdue(&self, name: &str) -> bool {
        let stored = self.store.get(&Key::of::<HealthIssue>("", name));
        let issue = stored.as_ref().and_then(|object| object.status_of::<HealthIssue>());
        issue.filter(|issue| issue.is_open()).is_some_and(|issue| {
            let since = issue.began_at();
            issue.severity > Severity::Info
                || since.is_some_and(|since| self.store.age_of(since.0) >= PATIENCE)
        })
    }
}

impl<S: Sample> Sample for WithOverdueUpdates<'_, S> {
    fn findings(&self) -> Vec<Finding> {
        let mut findings = self.sample.findings();
        for Finding { name, status, .. } in &mut findings {
            if PENDING.contains(&status.check.as_str()) && self.is_overdue(name) {
                status.severity = Severity::Warning;
            }
        }
        findings
    }

    fn clears(&self, name: &str, issue: &HealthIssueStatus) -> bool {
        self.sample.clears(name, issue)
    }
}
