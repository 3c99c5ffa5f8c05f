//! Finds out why a Git repository is not in effect, in the cases that the GitSource's status does not report as a problem.

use std::collections::BTreeSet;

use hearth_api::overview::{Diagnosis, Issue, Link, Severity};
use hearth_engine::Object;
use hearth_kinds::{App, GitSource, Restore};
use hearth_meta::labels::GIT_SOURCE;
use hearth_meta::text;
use hearth_meta::text::ErrorText;

use super::causes::Objects;
use super::{diagnosis, link_of, new_issue, subject_of};

/// A disaster recovery suspends the sources that it restores, and only an admin can resume them.
pub(super) fn find_suspended(objects: &Objects) -> Vec<Issue> {
    // A source that is resumed during the restore would create empty apps.
    let is_restoring = |object: &Object| {
        object.spec_of::<Restore>().is_some_and(|spec| !spec.test)
            && object.status_of::<Restore>().is_none_or(|status| status.run.finished_at.is_none())
    };
    if objects.iter().any(is_restoring) {
        return Vec::new();
    }
    let is_waiting = |object: &&Object| {
        object.spec_of::<GitSource>().is_some_and(|spec| spec.suspend)
            && object.status_of::<GitSource>().is_none_or(|status| status.applied_commit.is_none())
            && !object.is_terminating()
    };
    let issue = |source: &Object| {
        let (reason, reference) = (Diagnosis::GitSuspended, source.key().reference());
        let message =
            text!(NoCommitUntilResumed, "No commits are applied on this server until you resume it");
        Issue {
            id: format!("{reference}/suspended"),
            severity: Severity::Degraded,
            advice: diagnosis::advice(reason, None).replace("NAME", source.name()).into_text(),
            cause: Some(Link { reason: Some(reason), ..link_of(source) }),
            affected: vec![subject_of(&[source])],
            git_sources: vec![source.name().to_owned()],
            ..new_issue(reason, message)
        }
    };
    objects.iter().filter(is_waiting).map(issue).collect()
}

/// A source is Ready once it has saved a commit's objects. Its apps can still fail, or roll their update back.
pub(super) fn name_sources(issues: &mut [Issue], objects: &Objects) {
    for issue in issues.iter_mut().filter(|issue| issue.reason.is_deviation() && !issue.is_machine_wide) {
        let affected = issue.affected.iter().filter_map(|subject| objects.find(&subject.object));
        let sources = affected.filter(|it| it.is::<App>()).filter_map(|app| app.annotation(GIT_SOURCE));
        let sources = BTreeSet::from_iter(sources.map(str::to_owned));
        issue.git_sources.extend(sources);
    }
}
