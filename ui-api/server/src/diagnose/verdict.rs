//! Joins the checks with the overview's issues, so that each problem counts once and every client shows the same result.

use hearth_api::doctor::{Check, CheckStatus, ISSUE_CHECK, Report, Verdict};
use hearth_api::overview::{Diagnosis, Issue, Overview};
use hearth_meta::Reason;

use super::overview::machines::machine_of;
use super::overview::records::{name_of_cause, name_of_check};

/// Marks the checks that repeat an issue, and adds a check for each issue that none of them has found.
pub fn report_with_issues(mut checks: Vec<Check>, overview: &Overview) -> Report {
    let Overview { issues, work, .. } = overview;
    for check in checks.iter_mut().filter(|check| check.status != CheckStatus::Ok) {
        // A controller reports its failure in the status of an object.
        let is_in_status = check.name == "controllers" && !(issues.is_empty() && work.is_empty());
        check.is_repeated = is_in_status || issues.iter().any(|issue| is_same_problem(check, issue));
    }
    // The check of the backups only summarizes their issues.
    let is_found = |issue: &Issue| {
        checks
            .iter()
            .any(|check| check.is_repeated && check.name != "backups" && is_same_problem(check, issue))
    };
    let others = issues.iter().filter(|issue| !issue.is_snoozed() && !is_found(issue));
    let others = Vec::from_iter(others.map(check_of_issue));
    checks.extend(others);
    Report { verdict: Some(Verdict::of(overview, &checks)), ..checks.into() }
}

fn is_same_problem(check: &Check, issue: &Issue) -> bool {
    use Diagnosis as D;
    let is_named =
        |names: &[&str]| names.contains(&check.name.as_str()) && check.node.as_deref() == machine_of(issue);
    let has_same_object = check.affects.iter().any(|object| issue.involves(object));
    let is_on_target = issue.cause.as_ref().is_some_and(|cause| cause.object.kind == "BackupTarget");
    match issue.reason {
        D::CheckFailed => issue.id == name_of_check(check),
        D::DockerUnavailable => is_named(&["docker", "proxy", "edge"]),
        D::ProxyDown => is_named(&["proxy", "edge"]),
        D::NamesUnavailable => is_named(&["names"]),
        D::MachineUnreachable | D::Status(Reason::AgentUnavailable | Reason::AgentRefused) => {
            is_named(&["agent"])
        }
        D::ReachUndecided => is_named(&["reach"]),
        D::Status(Reason::DiskFull) => is_named(&["disk"]),
        D::Status(Reason::ObserveOnly) => is_named(&["store"]),
        D::ServerPaused | D::NamespacePaused => is_named(&["paused"]) && check.affects.is_empty(),
        D::GitSuspended | D::Status(Reason::Paused) => check.name == "paused" && has_same_object,
        D::OutOfMemory | D::Status(Reason::Restarting | Reason::CrashLoopBackOff) => {
            check.name == "crashes" && has_same_object
        }
        D::Status(Reason::BackupKeyUnconfirmed) => false,
        _ => check.name == "backups" && is_on_target,
    }
}

/// It is only a warning, because the exit code of `hearth doctor` is about the machine and not about its apps.
fn check_of_issue(issue: &Issue) -> Check {
    let (name, message) = match issue.reason {
        // Its check has not found the problem this time, so the details are outdated.
        Diagnosis::CheckFailed => (issue.id.clone(), issue.title.clone()),
        _ => (name_of_cause(issue), issue.title.clone().followed_by(": ", issue.message.clone())),
    };
    Check {
        is_repeated: true,
        node: machine_of(issue).map(str::to_owned),
        ..Check::warning(ISSUE_CHECK, message, issue.advice.clone()).about(&name)
    }
}
