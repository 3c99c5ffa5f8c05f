//! Finds out why an object is not running as declared although it is Ready. `hearth diff` and `hearth why` both report
//! this, so that neither gives a false all-clear.

use hearth_api::endpoints::diagnose::ShowOverview;
use hearth_api::overview::{Diagnosis, Issue, Overview, Unapplied};
use hearth_kinds::app::UpdateTrigger;
use hearth_meta::{ObjectRef, Reason, Summary};

use super::describe::summary_line;
use super::why::name_of;
use crate::client::{ApiObject, Client, ClientError};
use crate::output::{Output, strip_colors};
use crate::wait::status_text;
use crate::wait::tree::ObjectTree;

pub(super) const TITLE: &str = "Not running as declared";

/// Returns one sentence for each deviation that the summary of the tree's root does not explain.
pub(super) async fn find(
    tree: &ObjectTree,
    client: &Client,
    out: &Output,
) -> Result<Vec<String>, ClientError> {
    Ok(find_with_issues(tree, client, out).await?.0)
}

/// Also returns the server's issues that involve the root although it runs as declared.
pub(super) async fn find_with_issues(
    tree: &ObjectTree,
    client: &Client,
    out: &Output,
) -> Result<(Vec<String>, Vec<Issue>), ClientError> {
    let (root, members) = (tree.object.key().reference(), tree.objects());
    let mut found = describe_app(&tree.object);
    let origin = super::overrides::describe_origin(&tree.object.metadata).unwrap_or_default();
    let overrides = super::overrides::describe_all(&tree.object.metadata);
    found.extend(overrides.iter().map(|held| format!("An override differs from {origin}: {held}")));
    let overview: Option<Overview> = match client.call_raw(ShowOverview {}).await {
        // A support bundle lacks the overview if it could not be collected.
        Err(error) if error.is_not_found() || error.is_forbidden() => None,
        response => response?.parse().map_err(|_| found.push(UNREADABLE.to_owned())).ok(),
    };
    let (issues, unapplied) = overview.map(|it| (it.issues, it.unapplied)).unwrap_or_default();
    let (issues, mut others): (Vec<_>, Vec<_>) = issues.into_iter().partition(|it| it.reason.is_deviation());
    others.retain(|issue| issue.involves(&root));
    found.extend(unapplied.iter().filter(|entry| entry.objects.contains(&root)).map(describe_unapplied));
    if tree.object.current_summary() != Some(Summary::Ready) {
        return Ok((found, others));
    }
    let unready = Vec::from_iter(members.into_iter().filter(|member| is_unready(member)));
    found.extend(unready.iter().filter_map(|it| Some(strip_colors(&summary_line(&it.target()?, it, out)))));
    let is_listed = |issue: &Issue| {
        issue
            .cause
            .as_ref()
            .is_some_and(|cause| unready.iter().any(|it| it.key().reference() == cause.object))
    };
    let issues = issues.iter().filter(|issue| concerns(issue, &root) && !is_listed(issue));
    found.extend(issues.map(|issue| {
        let texts = [issue.title.as_str(), issue.message.as_str()];
        Vec::from_iter(texts.into_iter().filter(|text| !text.is_empty())).join(": ")
    }));
    Ok((found, others))
}

const UNREADABLE: &str =
    "The server's list of problems cannot be read; compare the versions with `hearth version`";

/// Whether the object's status reports a problem, or work in progress.
pub(super) fn is_unready(object: &ApiObject) -> bool {
    object.current_summary().is_some_and(|summary| summary != Summary::Ready)
}

fn describe_app(object: &ApiObject) -> Vec<String> {
    if object.kind != "App" {
        return Vec::new();
    }
    let status = status_text::status_of(object);
    // A skipped build of the declared tag is not a deviation.
    let held = status.update.as_ref().filter(|update| {
        update.held && (update.trigger != UpdateTrigger::Rollback || status.held_version.is_some())
    });
    let held = held.map(|update| format!("An update is on hold: {}", status_text::outcome(update)));
    let stopped = status.stopped_for.as_ref().map(|operation| format!("The app is stopped for {operation}"));
    let waiting = status.held_version.as_ref().and_then(|held| held.describe_waiting(None)).map(String::from);
    describe_version(object).into_iter().chain(held).chain(waiting).chain(stopped).collect()
}

/// Names the declared and the running version, and the way from one to the other.
pub(super) fn describe_version(app: &ApiObject) -> Option<String> {
    let (status, target) = (status_text::status_of(app), app.target()?);
    let held = status.held_version.as_ref().filter(|held| held.declared != held.running)?;
    let origin = super::overrides::describe_origin(&app.metadata).unwrap_or_else(|| "The spec".to_owned());
    let advice = status_text::rollback_to_declared(&target, &status).unwrap_or_else(|| {
        let (name, running) = (status_text::argument(&target), &held.running);
        format!("declare {running} there, or try the declared version again with `hearth upgrade {name}`")
    });
    Some(format!("{origin} declares {}, but {} is installed; {advice}", held.declared, held.running))
}

fn describe_unapplied(entry: &Unapplied) -> String {
    let sentence = match &entry.git_source {
        Some(source) => {
            let source = name_of(&ObjectRef::cluster("GitSource", source));
            format!("{source} is not in sync, so the latest changes may not be applied")
        }
        None => {
            let file = entry.file.as_deref().unwrap_or_default();
            format!("The manifest {file} has a problem, so the latest changes may not be applied")
        }
    };
    match entry.cause.as_deref().filter(|cause| !cause.is_empty()) {
        Some(cause) => format!("{sentence}: {cause}"),
        None => sentence,
    }
}

/// Whether an issue means that the object does not work as declared, or that its status may be outdated.
fn concerns(issue: &Issue, object: &ObjectRef) -> bool {
    let is_affected = issue.affected.iter().any(|subject| subject.object == *object);
    match issue.reason {
        // `describe_app` reports held updates.
        Diagnosis::UpdateRolledBack | Diagnosis::UpdateBlocked => false,
        Diagnosis::ServerPaused | Diagnosis::Status(Reason::ObserveOnly) => true,
        Diagnosis::NamespacePaused => issue.params.get("namespace") == object.namespace.as_ref(),
        _ => is_affected,
    }
}
