//! Decides how far a commit of a Git source is in effect, for `hearth git wait`.
//!
//! The GitSource's status says whether the commit's objects are saved. Their statuses and the overview's issues say whether
//! they work. The server fetches no history, so it cannot know whether a newer commit contains the one in question.

use std::sync::Arc;

use hearth_api::manifests::{Rollout, RolloutPhase};
use hearth_api::overview::{Diagnosis, Issue, Severity};
use hearth_api::resource::Target;
use hearth_engine::Object;
use hearth_kinds::{App, BackupTarget, GitSource, Power};
use hearth_meta::labels::{GIT_SOURCE, RECONCILE_REQUESTED_AT};
use hearth_meta::{Reason, ReasonClass, Summary};

use super::overview::causes::summary_of;

/// `commit` is a hash or its beginning. Without it, the answer is about the branch's latest commit.
pub fn assess(
    source: &GitSource,
    commit: Option<&str>,
    objects: &[Arc<Object>],
    mut issues: Vec<Issue>,
) -> Rollout {
    let status = source.status.clone().unwrap_or_default();
    let mut rollout =
        Rollout { phase: RolloutPhase::Pending, status, issues: Vec::new(), waiting_for: Vec::new() };
    if let Some(phase) = find_sync_phase(source, commit) {
        return Rollout { phase, ..rollout };
    }
    let name = source.metadata.name.as_deref().unwrap_or_default();
    let declared =
        objects.iter().map(Arc::as_ref).filter(|object| object.annotation(GIT_SOURCE) == Some(name));
    let declared =
        Vec::from_iter(declared.filter(|object| has_controller(object) || object.is_terminating()));
    let is_outage = |issue: &&Issue| issue.is_machine_wide && issue.severity == Severity::Failed;
    let is_cut_off =
        |object: &Object| issues.iter().filter(is_outage).any(|it| it.involves(&object.key().reference()));
    let unready = declared.iter().filter(|object| !is_settled(object) || is_cut_off(object));
    rollout.waiting_for = unready.map(|object| object.key().reference()).collect();
    issues.retain(|issue| {
        issue.git_sources.iter().any(|other| other == name)
            || issue.reason.is_deviation() && rollout.waiting_for.iter().any(|object| issue.involves(object))
    });
    let runs_other_version =
        |app: &&Object| app.status_of::<App>().is_some_and(|it| it.held_version.is_some());
    let has_issue = |reason| issues.iter().any(|issue| issue.reason == reason);
    let phase = if declared.iter().any(|object| is_changing(object)) {
        // Until then, an issue may be about the previous commit, and a failing update may still be rolled back.
        RolloutPhase::Progressing
    } else if has_issue(Diagnosis::UpdateRolledBack) {
        RolloutPhase::RolledBack
    } else if issues.iter().any(is_lasting) {
        RolloutPhase::Unhealthy
    } else if declared.iter().any(runs_other_version) {
        rollout.waiting_for = declared
            .iter()
            .copied()
            .filter(|it| runs_other_version(it))
            .map(|app| app.key().reference())
            .collect();
        RolloutPhase::RolledBack
    } else if !rollout.waiting_for.is_empty() {
        RolloutPhase::Progressing
    } else if issues.is_empty() {
        RolloutPhase::Healthy
    } else {
        RolloutPhase::Unhealthy
    };
    Rollout { phase, issues, ..rollout }
}

/// Returns `None` if all of the commit's objects are saved.
fn find_sync_phase(source: &GitSource, commit: Option<&str>) -> Option<RolloutPhase> {
    let request = source.metadata.annotations.as_ref().and_then(|all| all.get(RECONCILE_REQUESTED_AT));
    let current = source.status.as_ref().filter(|status| {
        status.common.observed_generation == source.metadata.generation
            && status.last_handled_reconcile_at.as_ref() == request
    });
    let Some(status) = current else { return Some(RolloutPhase::Pending) };
    let is_meant = |other: &Option<String>| match (other, commit) {
        (None, _) => false,
        (Some(other), Some(commit)) => other.starts_with(commit),
        (Some(_), None) => *other == status.fetched_commit,
    };
    let (is_applied, is_latest) = (is_meant(&status.applied_commit), is_meant(&status.fetched_commit));
    let is_unreadable = status.common.message.as_ref().is_some_and(|it| it.has_code("GitPathUnreadable"));
    let awaits_decision = status.pending_removal.as_ref().is_some_and(|removal| !removal.kept);
    // Without a poll, the branch may have a commit that the status does not show.
    let is_certain = is_applied && commit.is_some();
    match status.common.reason {
        Some(Reason::GitFetchFailed | Reason::StepFailed) if !is_certain => Some(RolloutPhase::Pending),
        Some(Reason::Stopped | Reason::ApprovalRequired | Reason::ObserveOnly) if !is_certain => {
            Some(RolloutPhase::Blocked)
        }
        Some(Reason::CommitRejected) if is_unreadable => (!is_certain).then_some(RolloutPhase::Rejected),
        Some(Reason::CommitRejected) if is_latest => Some(RolloutPhase::Rejected),
        Some(Reason::Applying) => Some(RolloutPhase::Pending),
        _ if is_applied => awaits_decision.then_some(RolloutPhase::Blocked),
        _ if is_latest || status.fetched_commit.is_none() => Some(RolloutPhase::Pending),
        _ => Some(RolloutPhase::Superseded),
    }
}

fn has_controller(object: &Object) -> bool {
    Target::from_reference(&object.key().reference()).is_some_and(|target| target.is_reconciled())
}

/// Whether the object's controller has yet to see its spec, or is in the middle of an update.
fn is_changing(object: &Object) -> bool {
    // The update of a stopped app stays unfinished until the app is started.
    let is_stopped = object.spec_of::<App>().is_some_and(|spec| spec.state == Power::Stopped);
    let update = object.status_of::<App>().and_then(|status| status.update.as_ref()).filter(|_| !is_stopped);
    !object.is_terminating() && summary_of(object).is_none()
        || update.is_some_and(|it| !it.phase.is_finished())
}

/// A backup target's state depends on its last backups and on a disk that may be unplugged, not on the commit.
fn is_settled(object: &Object) -> bool {
    !is_changing(object)
        && !object.is_terminating()
        && (object.is::<BackupTarget>() || summary_of(object) == Some(Summary::Ready))
}

/// Whether waiting does not end the issue. Docker, the proxy and the agent return by themselves, as after a restart.
fn is_lasting(issue: &Issue) -> bool {
    match issue.reason {
        _ if issue.is_machine_wide => false,
        Diagnosis::UpdateBlocked | Diagnosis::ImageUnknown => true,
        Diagnosis::Status(reason)
            if matches!(reason.class(), ReasonClass::NeedsInput | ReasonClass::Permanent) =>
        {
            true
        }
        _ => issue.severity != Severity::Degraded,
    }
}
