//! Gives each app that should be available and is not exactly one issue, also if its summary reports no problem.

use hearth_api::overview::{Diagnosis, Issue, Link, Severity, Subject};
use hearth_engine::Object;
use hearth_kinds::app::AvailabilityReason;
use hearth_kinds::{App, Container};
use hearth_meta::node::MAIN;
use hearth_meta::text::ErrorText;
use hearth_meta::{Reason, Summary, text};
use hearth_wire::Caller;

use super::causes::{Objects, summary_of};
use super::fixes::Situation;
use super::{diagnosis, is_routine, is_unready, link_of, machines, merge, new_issue, subject_of};

/// `issues` has the root causes of the objects that are not ready, and none of the reminders yet.
pub(super) fn report_apps(
    issues: &mut Vec<Issue>,
    work: &mut Vec<Subject>,
    objects: &Objects,
    caller: &Caller,
) {
    let is_down =
        |app: &&Object| diagnosis::is_down(app) && !app.is_terminating() && !is_routine(app, objects);
    for app in objects.iter().filter(is_down) {
        let reference = app.key().reference();
        let own = match summary_of(app) {
            Some(Summary::Paused) => {
                let id = reference.to_string();
                let is_own = |it: &Issue| it.reason == Diagnosis::Status(Reason::Paused) && it.id == id;
                issues.iter().position(is_own).map(|index| issues.remove(index))
            }
            Some(Summary::Ready) => {
                // An app without its hostname still opens by IP address.
                if issues.iter().any(|it| it.involves(&reference) && it.reason != Diagnosis::NamesUnavailable)
                {
                    continue;
                }
                let is_changing = |it: &Object| it.kind != "MdnsName" && is_unready(it);
                if objects.dependents(app).any(is_changing) {
                    work.push(subject_of(&[app]));
                    continue;
                }
                Some(describe(app, objects, caller))
            }
            _ => None,
        };
        if let Some(own) = own {
            let id = find_shared_cause(app, issues).unwrap_or_else(|| own.id.clone());
            merge(issues, Issue { id, ..own });
        }
    }
}

fn reason_of(app: &Object) -> Option<AvailabilityReason> {
    app.status_of::<App>()?.availability?.reason
}

/// The ID of the issue of the proxy, Docker or the agent, if that is why the app is down.
fn find_shared_cause(app: &Object, issues: &[Issue]) -> Option<String> {
    let is_cause = |issue: &&Issue| match reason_of(app) {
        Some(AvailabilityReason::RouteDown) => issue.reason == Diagnosis::ProxyDown,
        Some(AvailabilityReason::BackendUnavailable) => {
            (issue.reason == Diagnosis::DockerUnavailable || issue.reason.is_about_agent())
                && machines::machine_of(issue).unwrap_or(MAIN) == app.node()
        }
        _ => false,
    };
    issues.iter().find(is_cause).map(|issue| issue.id.clone())
}

fn describe(app: &Object, objects: &Objects, caller: &Caller) -> Issue {
    let (reason, reference) = (Diagnosis::AppUnavailable, app.key().reference());
    let containers = objects.dependents(app).filter_map(|it| it.status_of::<Container>());
    let silent_port = containers.flat_map(|it| &it.warnings).find(|it| it.has_code("MainPortSilent"));
    let message = match (reason_of(app), silent_port) {
        (Some(AvailabilityReason::RouteDown), _) => {
            text!(AppUnavailableRoute, "The reverse proxy is not forwarding requests to the app")
        }
        (_, Some(warning)) => warning.clone(),
        _ => text!(AppUnavailableService, "The app is not responding"),
    };
    let issue = Issue {
        id: format!("{reference}/availability"),
        severity: Severity::Failed,
        advice: diagnosis::advice(reason, Some(&reference)).into_text(),
        cause: Some(Link { reason: Some(reason), ..link_of(app) }),
        affected: vec![subject_of(&[app])],
        fixes: Situation { subject: app, cause: app, objects, caller }.fixes(reason),
        ..new_issue(reason, message)
    };
    machines::locate(issue, app)
}
