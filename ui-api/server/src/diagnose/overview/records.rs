//! Joins the root causes with their HealthIssues, and adds the HealthIssues that checks of the machine have found.

use hearth_api::Endpoint;
use hearth_api::doctor::Check;
use hearth_api::endpoints::diagnose::RunDoctor;
use hearth_api::overview::{Diagnosis, Issue, IssueRecord, Severity};
use hearth_engine::controller::content_hash;
use hearth_kinds::health_issue::Severity as IssueSeverity;
use hearth_kinds::{HealthIssue, HealthIssueStatus};
use hearth_meta::{Reason, Text};
use hearth_wire::{AccessRequest, Caller};
use kube::ResourceExt;

use super::causes::Objects;
use super::{new_issue, params, subject_of};

const MAX_WORDS_LENGTH: usize = 56;

/// The name of the HealthIssue of a root cause.
pub(crate) fn name_of_cause(issue: &Issue) -> String {
    // The reminder must not keep the failure of the same target open.
    let is_reminder = issue.reason == Diagnosis::Status(Reason::BackupKeyUnconfirmed);
    name(&issue.id, if is_reminder { "key" } else { "" })
}

/// The name of the HealthIssue of a check.
pub(crate) fn name_of_check(check: &Check) -> String {
    match &check.node {
        Some(node) => name(&check.name, &format!("{node} {}", check.subject)),
        None => name(&check.name, &check.subject),
    }
}

/// Such as `docker-unavailable` or `data-disk-mnt-tank-5f0c2a`. The hash stands for what a name cannot contain.
pub(crate) fn name(id: &str, subject: &str) -> String {
    let text = format!("{id} {subject}");
    let mut spaced = String::new();
    for letter in text.chars() {
        let starts_word =
            letter.is_ascii_uppercase() && spaced.ends_with(|last: char| last.is_ascii_lowercase());
        spaced.extend(starts_word.then_some(' ').into_iter().chain([letter]));
    }
    let words = spaced.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut words = Vec::from_iter(words).join("-").to_lowercase();
    if !text.trim_end().contains(' ') {
        return words;
    }
    words.truncate(MAX_WORDS_LENGTH);
    format!("{}-{}", words.trim_end_matches('-'), &content_hash(text.as_bytes())[..6])
}

pub(super) fn join(issues: &mut Vec<Issue>, open: &[HealthIssue], objects: &Objects, caller: &Caller) {
    let can_read =
        caller.is_allowed(&AccessRequest::resource("get", ("hearth.dev", "healthissues", ""), "", ""));
    let record = |stored: &HealthIssue| record_of(stored).filter(|_| can_read);
    for issue in issues.iter_mut() {
        let name = name_of_cause(issue);
        issue.record = open.iter().find(|stored| stored.name_any() == name).and_then(record);
    }
    issues.extend(open.iter().filter_map(|stored| {
        let issue = issue_of_check(stored.status.as_ref().filter(|it| it.is_of_check())?, objects, caller)?;
        Some(Issue { id: stored.name_any(), record: record(stored), ..issue })
    }));
}

fn record_of(stored: &HealthIssue) -> Option<IssueRecord> {
    let status = stored.status.as_ref()?;
    Some(IssueRecord {
        name: stored.name_any(),
        severity: status.severity,
        since: status.began_at().map(|time| time.0.to_string()),
        snoozed_until: stored.spec.snoozed_until.as_ref().map(|time| time.0.to_string()),
        blocks: status.blocks.clone(),
    })
}

/// Those who may not check the machine only learn of what stops them, and get no details.
fn issue_of_check(status: &HealthIssueStatus, objects: &Objects, caller: &Caller) -> Option<Issue> {
    let named = status.affects.iter().filter_map(|reference| objects.find(reference));
    let affected = Vec::from_iter(named.filter(|_| !status.machine_wide).map(|object| subject_of(&[object])));
    if crate::jobs::is_about_storage(&status.check) && affected.is_empty() {
        return None;
    }
    let is_used = status
        .node
        .as_ref()
        .is_none_or(|node| objects.iter().any(|it| it.kind == "App" && it.node() == node));
    let is_stopped = !status.blocks.is_empty() && (status.machine_wide && is_used || !affected.is_empty());
    let mut issue = Issue {
        severity: if status.severity >= IssueSeverity::Error { Severity::Failed } else { Severity::Degraded },
        params: params([("check", status.check.clone())]),
        title: status.title.clone(),
        affected,
        ..new_issue(Diagnosis::CheckFailed, Text::default())
    };
    issue.params.extend(status.node.clone().map(|node| ("machine".to_owned(), node)));
    if status.check == crate::phone_backups::CHECK {
        issue.params.extend(status.affects.first().map(|user| ("user".to_owned(), user.name.clone())));
    }
    let is_own = crate::phone_backups::is_issue_of(status, &caller.name);
    if !is_own && !caller.is_allowed(&AccessRequest::path("get", RunDoctor::DECLARATION.path)) {
        return is_stopped.then_some(issue);
    }
    Some(Issue {
        message: status.common.message.clone().unwrap_or_default(),
        advice: status.advice.clone(),
        fixes: super::fixes::of_check(status, objects, caller),
        ..issue
    })
}

#[cfg(test)]
mod tests {
    use hearth_meta::name::check_dns_label;

    use super::{HealthIssue, name, record_of};

    #[test]
    fn recurring_issue_shows_its_latest_start() {
        let status =
            serde_json::json!({ "since": "2030-01-01T08:00:00Z", "returnedAt": "2030-01-01T20:00:00Z" });
        let status = Some(serde_json::from_value(status).unwrap());
        let issue =
            HealthIssue { status, ..HealthIssue::new("drive", hearth_kinds::HealthIssueSpec::default()) };
        assert_eq!(record_of(&issue).unwrap().since.as_deref(), Some("2030-01-01T20:00:00Z"));
    }

    #[test]
    fn names_are_valid_readable_and_distinct() {
        assert_eq!(
            [name("DockerUnavailable", ""), name("time-server", "")],
            ["docker-unavailable", "time-server"]
        );
        assert!(name("Container household/photos-web", "").starts_with("container-household-photos-web-"));
        assert_ne!(name("data-disk", "/mnt/a b"), name("data-disk", "/mnt/a/b"));
        for subject in ["/", "/mnt/Bilder für uns", &"/ab".repeat(90)] {
            check_dns_label(&name("data-disk", subject)).unwrap();
        }
    }
}
