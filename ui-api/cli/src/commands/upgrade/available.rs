//! Lets the server look for new versions now, and lists what it has found.

use std::time::Duration;

use hearth_api::resource::collection;
use hearth_meta::labels::CHECK_REQUESTED_AT;
use serde_json::json;

use crate::client::{ApiObject, Client};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::resource::{Target, find_kind};
use crate::wait::status_text::{self, has_run, status_of};
use crate::wait::{Goal, WaitResult, wait_until};

const CHECK_TIMEOUT: Duration = Duration::from_secs(90);

struct CheckedApp {
    target: Target,
    app: ApiObject,
    /// Why a newer version may have been missed.
    error: Option<String>,
}

impl CheckedApp {
    fn print_error(&self, out: &Output) {
        if let Some(error) = &self.error {
            out.message(&format!("{} could not be checked for updates: {error}", self.target));
        }
    }
}

async fn check(target: Target, mut app: ApiObject, client: &Client) -> Result<CheckedApp, Failure> {
    let is_updating = status_of(&app).update.is_some_and(|update| !update.phase.is_finished());
    if !has_run(&app) || is_updating {
        let error = if is_updating { "an update is in progress" } else { "it has not run yet" };
        return Ok(CheckedApp { target, app, error: Some(error.into()) });
    }
    let request = client.now().to_string();
    let change = json!({ "metadata": { "annotations": { CHECK_REQUESTED_AT: request } } });
    let result = match client.patch(&target, &change).await {
        // Viewers get the result of the last periodic check.
        Err(error) if error.is_forbidden() => WaitResult::Reached,
        Err(error) => return Err(error.into()),
        Ok(_) => {
            let timeout = client.wait_timeout(CHECK_TIMEOUT).min(CHECK_TIMEOUT);
            let keep = |object: Option<&ApiObject>| app = object.cloned().unwrap_or_default();
            wait_until(client, &target, &Goal::Checked(request), timeout, keep).await?
        }
    };
    let error = match result {
        WaitResult::Reached => status_of(&app).update_check.and_then(|check| check.error).map(String::from),
        _ => Some("the check did not finish in time".into()),
    };
    Ok(CheckedApp { target, app, error })
}

/// Returns whether the check succeeded.
pub(super) async fn check_one(
    target: &Target,
    app: &ApiObject,
    client: &Client,
    out: &Output,
) -> Result<bool, Failure> {
    let checked = check(target.clone(), app.clone(), client).await?;
    checked.print_error(out);
    Ok(checked.error.is_none())
}

async fn check_all(client: &Client, out: &Output) -> Result<Vec<CheckedApp>, Failure> {
    let listing = client.get(&collection(&*find_kind("app")?, Some(client.namespace()))).await?;
    out.note(&format!("checking for app updates in {}", client.namespace()));
    let mut checked = Vec::new();
    for app in ApiObject::items(&listing) {
        let Some(target) = app.target() else { continue };
        checked.push(check(target, app, client).await?);
    }
    checked.iter().for_each(|app| app.print_error(out));
    Ok(checked)
}

/// The apps with an update that needs no decision, and the exit code of the search.
pub(super) async fn find_outdated(client: &Client, out: &Output) -> Result<(Vec<Target>, Exit), Failure> {
    let mut apps = check_all(client, out).await?;
    let exit = if apps.iter().any(|app| app.error.is_some()) { Exit::Unhealthy } else { Exit::Done };
    apps.retain(|checked| status_of(&checked.app).available.is_some());
    if apps.is_empty() {
        out.line("No updates were found.");
    }
    let mut targets = Vec::new();
    for CheckedApp { target, app, .. } in apps {
        match status_of(&app).available.and_then(|available| available.message) {
            Some(why) => out.message(&format!(
                "{target} was skipped. {why} See `hearth upgrade {}`",
                status_text::argument(&target)
            )),
            None => targets.push(target),
        }
    }
    Ok((targets, exit))
}

pub(super) async fn list(client: &Client, out: &Output) -> Outcome {
    let apps = check_all(client, out).await?;
    out.answer(json!({ "items": [] }));
    let mut table = Table::new(&["name", "available", "policy", "last update"]);
    for CheckedApp { target, app, error } in &apps {
        let status = status_of(app);
        out.record_fields(
            target,
            json!({ "available": status.available, "update": status.update, "error": error }),
        );
        let otherwise = if error.is_some() { "unknown" } else { "up to date" };
        let available = status_text::available(&status).or_else(|| status_text::held(&status));
        let next = status_text::next_automatic(&status, client.now());
        let next = next.map(|time| format!(" (auto-update {time})")).unwrap_or_default();
        table.push(vec![
            target.name.clone(),
            available.map_or_else(|| otherwise.into(), |available| format!("{available}{next}")),
            status_text::policy(app),
            status.update.map(|update| status_text::dated_outcome(&update, client.now())).unwrap_or_default(),
        ]);
    }
    table.lines(out).iter().for_each(|line| out.line(line));
    if apps.iter().any(|checked| status_of(&checked.app).available.is_some()) {
        out.note("install one with `hearth upgrade NAME`, or all with `hearth upgrade --all`");
    }
    out.note("for your own Compose files, Hearth only checks for new builds of the same tags");
    Ok(Exit::Done)
}
