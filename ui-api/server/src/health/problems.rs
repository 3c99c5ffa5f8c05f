//! The problems of the last days for one caller: each time that an issue lasted, and the outages that the agent has recorded.

use hearth_agent_client::outages::Outage;
use hearth_api::problems::ProblemPeriod;
use hearth_kinds::HealthIssueStatus;
use hearth_kinds::health_issue::{PastOccurrence, Severity};
use hearth_meta::{ObjectRef, Reason, Timestamp};

use super::ledger::KEEP_RESOLVED;

/// The checks whose failure affects every user's apps. Members see these issues too.
const SERVER_WIDE_CHECKS: [&str; 4] = ["AgentUnavailable", "DiskFull", "DockerUnavailable", "ProxyDown"];

/// What the caller may know.
pub(crate) enum Reader<'a> {
    /// They may read HealthIssues.
    Admin,
    /// Whether they could read this object while its namespace had one of these UIDs.
    Other(&'a dyn Fn(&ObjectRef, &[String]) -> bool),
}

pub(super) fn of_issue(name: &str, issue: &HealthIssueStatus, reader: &Reader<'_>) -> Vec<ProblemPeriod> {
    // News of an update, and an approval that is a step of a task, are no problems.
    let is_approval =
        [Reason::ApprovalRequired.as_str(), "ApprovalOnMachine"].contains(&issue.check.as_str());
    if issue.severity == Severity::Info || is_approval {
        return Vec::new();
    }
    let past =
        issue.earlier.iter().map(|PastOccurrence { title, affects, namespace_uids, since, resolved_at }| {
            (title, affects, namespace_uids, since, Some(resolved_at))
        });
    let since = issue.began_at();
    let latest = since.map(|since| {
        (&issue.title, &issue.affects, &issue.namespace_uids, since, issue.resolved_at.as_ref())
    });
    past.chain(latest)
        .filter_map(|(title, affects, namespace_uids, since, end)| {
            Some(ProblemPeriod {
                name: name.to_owned(),
                title: title.clone(),
                affects: find_visible(issue, affects, namespace_uids, reader)?,
                since: since.0.to_string(),
                resolved_at: end.map(|end| end.0.to_string()),
            })
        })
        .collect()
}

/// `None` if the caller may not learn of the issue. Its title may name any object that it affects, unless it is about
/// the whole machine, or about a disk that blocks requests.
fn find_visible(
    issue: &HealthIssueStatus,
    affects: &[ObjectRef],
    namespace_uids: &[String],
    reader: &Reader<'_>,
) -> Option<Vec<ObjectRef>> {
    let Reader::Other(could_read) = reader else { return Some(affects.to_vec()) };
    let own = Vec::from_iter(affects.iter().filter(|object| could_read(object, namespace_uids)).cloned());
    let is_general = issue.machine_wide
        && issue.node.is_none()
        && (!issue.blocks.is_empty() || SERVER_WIDE_CHECKS.contains(&issue.check.as_str()));
    let is_theirs = !own.is_empty() && (own.len() == affects.len() || !issue.blocks.is_empty());
    (is_general || is_theirs).then_some(own)
}

/// An outage concerns everybody.
pub(super) fn of_outage(outage: &Outage, now: Timestamp) -> Option<ProblemPeriod> {
    outage.until.is_none_or(|end| now.duration_since(end) < KEEP_RESOLVED).then(|| ProblemPeriod {
        name: "outage".into(),
        title: outage.cause.title(),
        affects: Vec::new(),
        since: outage.since.to_string(),
        resolved_at: outage.until.map(|end| end.to_string()),
    })
}

#[cfg(test)]
mod tests {
    use hearth_kinds::health_issue::Blocked;
    use hearth_meta::Time;

    use super::{HealthIssueStatus, ObjectRef, Reader, Severity, Timestamp, of_issue};

    #[test]
    fn member_learns_nothing_of_an_earlier_namesake() {
        let affects = vec![ObjectRef { kind: "App".into(), namespace: Some("ben".into()), name: "a".into() }];
        let time = |second: i64| Time(Timestamp::from_second(second).unwrap());
        // The clock was ahead while the earlier user existed.
        let past = super::PastOccurrence {
            title: hearth_meta::Text::default(),
            affects: affects.clone(),
            namespace_uids: vec!["earlier".into()],
            since: time(500),
            resolved_at: time(600),
        };
        let issue = HealthIssueStatus {
            severity: Severity::Error,
            affects,
            namespace_uids: vec!["current".into()],
            since: Some(time(100)),
            earlier: vec![past],
            ..HealthIssueStatus::default()
        };
        let is_current = |_: &ObjectRef, uids: &[String]| uids == ["current"];
        let seen = of_issue("a", &issue, &Reader::Other(&is_current));
        assert_eq!(Vec::from_iter(seen.into_iter().map(|it| it.since)), [time(100).0.to_string()]);
    }

    #[test]
    fn member_learns_only_of_what_concerns_them() {
        let app =
            |owner: &str| ObjectRef { kind: "App".into(), namespace: Some(owner.into()), name: "a".into() };
        let issue = |owners: &[&str]| HealthIssueStatus {
            severity: Severity::Error,
            affects: owners.iter().copied().map(app).collect(),
            since: Some(Time(Timestamp::UNIX_EPOCH)),
            ..HealthIssueStatus::default()
        };
        let of_machine =
            |check: &str| HealthIssueStatus { machine_wide: true, check: check.into(), ..issue(&["anna"]) };
        let is_bens = |object: &ObjectRef, _: &[String]| object.namespace.as_deref() == Some("ben");
        for (issue, expected) in [
            (issue(&["ben"]), Some(vec![app("ben")])),
            (issue(&["anna"]), None),
            (issue(&[]), None),
            (issue(&["anna", "ben"]), None),
            (
                HealthIssueStatus { blocks: vec![Blocked::Apps], ..issue(&["anna", "ben"]) },
                Some(vec![app("ben")]),
            ),
            (of_machine("DockerUnavailable"), Some(Vec::new())),
            (of_machine("PortsUnguarded"), None),
        ] {
            let seen = of_issue("a", &issue, &Reader::Other(&is_bens)).pop();
            assert_eq!(seen.map(|period| period.affects), expected, "{issue:?}");
            assert_eq!(of_issue("a", &issue, &Reader::Admin).len(), 1);
        }
    }
}
