//! An upgraded server and its apps stay open to the internet until an admin decides. Nothing has failed, so no status reports it.

use hearth_api::overview::{Diagnosis, Issue, Link, Severity};
use hearth_engine::Object;
use hearth_kinds::home_network::Reach;
use hearth_kinds::{App, HomeNetwork};
use hearth_meta::labels::OPEN_PORTS;
use hearth_meta::text;
use hearth_meta::text::ErrorText;
use hearth_wire::Caller;

use super::causes::Objects;
use super::fixes::Situation;
use super::{diagnosis, link_of, new_issue, subject_of};

pub(super) fn find_issue(object: &Object, objects: &Objects, caller: &Caller) -> Option<Issue> {
    if object.is::<App>() {
        find_open_ports(object, objects, caller)
    } else {
        find_open_home(object, objects, caller)
    }
}

fn find_open_ports(app: &Object, objects: &Objects, caller: &Caller) -> Option<Issue> {
    app.annotation(OPEN_PORTS).filter(|_| !app.is_terminating())?;
    let typed = app.read::<App>().ok()?;
    let ports = Some(typed.undecided_ports().join(", ")).filter(|ports| !ports.is_empty())?;
    let message = if typed.has_open_host_network() {
        text!(
            HostNetworkStillOpen,
            "The app's ports on the host network are open to the internet, as they were before Hearth was updated"
        )
    } else {
        text!(
            PortsStillOpen,
            "These ports are open to the internet, as they were before Hearth was updated: {ports}"
        )
    };
    let (reason, reference) = (Diagnosis::PortsUndecided, app.key().reference());
    Some(Issue {
        id: format!("{reference}/open-ports"),
        severity: Severity::Degraded,
        advice: diagnosis::advice(reason, Some(&reference)).into_text(),
        cause: Some(Link { reason: Some(reason), ..link_of(app) }),
        affected: vec![subject_of(&[app])],
        fixes: Situation { subject: app, cause: app, objects, caller }.fixes(reason),
        ..new_issue(reason, message)
    })
}

fn find_open_home(home: &Object, objects: &Objects, caller: &Caller) -> Option<Issue> {
    if home.spec_of::<HomeNetwork>()?.reach != Reach::Undecided {
        return None;
    }
    let reason = Diagnosis::ReachUndecided;
    let message = text!(
        AnswersEverybody,
        "The dashboard, apps and shared folders accept connections from anywhere, including the internet"
    );
    Some(Issue {
        severity: Severity::Degraded,
        fixes: Situation { subject: home, cause: home, objects, caller }.fixes(reason),
        ..new_issue(reason, message.to_owned())
    })
}
