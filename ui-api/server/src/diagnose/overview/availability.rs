//! Gives each app that should be available and is not exactly one issue, also if its summary reports no problem.

use hearth_api::overview::{Diagnosis, Issue, Link, Severity, Subject};
use hearth_engine::Object;
use hearth_kinds::app::AvailabilityReason;
use hearth_kinds::paths::split_reference;
use hearth_kinds::{App, Container, HOUSEHOLD};
use hearth_meta::node::MAIN;
use hearth_meta::text::ErrorText;
use hearth_meta::{ObjectRef, Reason, Summary, text};
use hearth_wire::Caller;

use super::causes::{Objects, summary_of};
use super::fixes::Situation;
use super::{diagnosis, disks, is_routine, is_unready, link_of, machines, merge, new_issue, subject_of};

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
        let cause = find_shared_cause(app, issues).or_else(|| find_missing_storage(app, issues));
        if let Some(own) = own {
            let id = cause.clone().unwrap_or_else(|| own.id.clone());
            merge(issues, Issue { id, ..own });
        }
        if cause.is_none() {
            escalate_pauses(app, issues);
        }
    }
}

/// A pause is only a reminder, unless it keeps an app from being repaired.
fn escalate_pauses(app: &Object, issues: &mut [Issue]) {
    use Diagnosis as D;
    let link = link_of(app);
    for issue in issues.iter_mut().filter(|issue| issue.involves(&link.object)) {
        if matches!(issue.reason, D::ServerPaused | D::NamespacePaused | D::Status(Reason::Paused)) {
            let name = link.label.as_ref().unwrap_or(&link.object.name);
            issue.severity = Severity::Failed;
            issue.params.entry("unavailableApp".to_owned()).or_insert_with(|| name.clone());
        }
    }
}

/// The ID of the issue of a missing Disk or Folder that the app needs. A paused app's status doesn't name them.
fn find_missing_storage(app: &Object, issues: &[Issue]) -> Option<String> {
    let key = app.key();
    let disk = app.status_of::<App>().and_then(|status| status.storage.as_deref());
    let mut needed = vec![key.reference()];
    needed.extend(disk.map(|name| ObjectRef::cluster("Disk", name)));
    if let Some(spec) = app.spec_of::<App>() {
        let granted = spec.permissions.folders.iter().map(|grant| &grant.folder);
        for folder in granted.chain(spec.data.iter().filter_map(|data| data.folder.as_ref())) {
            for namespace in [key.namespace.as_str(), HOUSEHOLD] {
                needed.push(ObjectRef::namespaced("Folder", namespace, split_reference(folder).0));
            }
        }
    }
    let is_missing = |issue: &&Issue| {
        disks::is_of_disk(issue)
            || matches!(issue.reason, Diagnosis::Status(Reason::DiskMissing | Reason::FolderMissing))
    };
    let found = issues.iter().filter(is_missing).find(|issue| needed.iter().any(|it| issue.involves(it)));
    found.map(|issue| issue.id.clone())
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
