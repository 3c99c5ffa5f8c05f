//! Apps that have kept their local network access in an upgrade. One issue lists them all, until each has a decision.

use hearth_api::overview::{Diagnosis, Issue, Severity};
use hearth_engine::Object;
use hearth_kinds::{App, HOUSEHOLD};
use hearth_meta::text;
use hearth_wire::Caller;

use super::causes::Objects;
use super::fixes::Situation;
use super::new_issue;

/// Only those who can decide get the issue. Everybody sees the access on the app's page.
pub(super) fn find_issue(objects: &Objects, caller: &Caller) -> Option<Issue> {
    let reason = Diagnosis::LanUndecided;
    let is_undecided = |app: &&Object| {
        !app.is_terminating() && app.spec_of::<App>().is_some_and(|it| it.permissions.awaits_lan_decision())
    };
    let mut apps = Vec::from_iter(objects.iter().filter(is_undecided));
    apps.sort_by_key(|app| app.key());
    let fixes =
        apps.iter().flat_map(|app| Situation { subject: app, cause: app, objects, caller }.fixes(reason));
    let fixes = Some(Vec::from_iter(fixes)).filter(|fixes| !fixes.is_empty())?;
    let message = text!(
        AppsKeepLanAccess,
        "These apps can connect to every device on your local network until you allow or block them: {apps}",
        apps = Vec::from_iter(apps.iter().map(|app| name_app(app))).join(", ")
    );
    Some(Issue { severity: Severity::Degraded, fixes, ..new_issue(reason, message) })
}

/// Such as `photos`, or `anna/notes` for a user's own app.
pub(super) fn name_app(app: &Object) -> String {
    let key = app.key();
    if key.namespace == HOUSEHOLD { key.name } else { format!("{}/{}", key.namespace, key.name) }
}
