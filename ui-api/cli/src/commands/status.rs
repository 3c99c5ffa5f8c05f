//! `hearth status`: an overview of the whole server on one screen, problems first.

use clap::Args;
use hearth_api::doctor::ISSUE_CHECK;
use hearth_api::overview::Overview;
use hearth_api::resource::namespace_flag;
use hearth_meta::{ObjectRef, Reason};
use serde_json::{Value, json};

use super::describe::section;
use super::health::{ServerHealth, print_findings, print_issue};
use super::why::name_of;
use super::{backup, confirm_setup, unready};
use crate::client::{ApiObject, Client};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::find_kind;
use crate::wait::progress::state_entry;
use crate::wait::status_text;

const MAX_LISTED: usize = 4;

/// Show an overview of the whole server, problems first.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth status\n  hearth doctor    (all checks)\n  hearth get all -A    (all objects)"
)]
pub(super) struct Status {}

pub(super) async fn run(_: Status, client: &Client, out: &Output) -> Outcome {
    let health = ServerHealth::load(client).await?;
    let Overview { issues, work, apps, .. } = &health.overview;
    if out.is_json() {
        out.answer(to_json(&health, client).await?);
    }
    health.print_verdict(out);
    if apps.total > 0 {
        out.line(&format!("  Apps available: {} of {}", apps.available, apps.total));
    }
    let issues = Vec::from_iter(issues.iter().filter(|issue| !issue.is_snoozed()));
    issues.iter().take(MAX_LISTED).for_each(|issue| print_issue(issue, out));
    if issues.len() > MAX_LISTED {
        out.line(&format!("\nand {} more; see `hearth health`", issues.len() - MAX_LISTED));
    }
    // Backups have a line of their own below.
    let mut findings = health.findings();
    findings.retain(|check| check.name != "backups");
    print_findings(&findings, out);
    print_names("In progress", &Vec::from_iter(work.iter().map(|task| argument(&task.object, client))), out);
    print_updates(client, out).await?;
    super::machine::list::print_if_several(client, out).await?;
    let safety = backup::load_safety(client).await;
    out.add_fields(json!({ "lastBackup": safety.as_ref().ok().and_then(backup::last_backup) }));
    backup::print_safety(&safety, client, out);
    if health.checks.is_none() {
        out.note("only resources that you can read are shown; machine checks require the admin role");
    }
    if let Some(first) = issues.iter().find_map(|issue| issue.affected.first()) {
        out.note(&format!("find out why with `hearth why {}`", argument(&first.object, client)));
    }
    Ok(Exit::Done)
}

/// Scripts also get the state of the internal kinds.
async fn to_json(health: &ServerHealth, client: &Client) -> Result<Value, Failure> {
    let (objects, counts) = unready::list_unhealthy(client).await?;
    let checks = health.checks.iter().flatten();
    let checks = checks.filter(|check| ![ISSUE_CHECK, "controllers"].contains(&check.name.as_str()));
    Ok(json!({
        "isHealthy": health.verdict.is_healthy, "verdict": health.verdict, "issues": health.overview.issues,
        "checks": Vec::from_iter(checks), "notReady": unready::entries(&objects), "counts": counts,
    }))
}

/// The object as the argument of a command.
fn argument(object: &ObjectRef, client: &Client) -> String {
    name_of(object) + &namespace_flag(object.namespace.as_deref(), client.namespace())
}

fn print_names(title: &str, names: &[String], out: &Output) {
    if !names.is_empty() {
        out.line("");
        out.wrap(&format!("{title}: {}", names.join(", ")), 0).iter().for_each(|line| out.line(line));
    }
}

async fn print_updates(client: &Client, out: &Output) -> Result<(), Failure> {
    let apps = match client.list_objects(&*find_kind("app")?, None).await {
        Err(error) if error.is_forbidden() => return Ok(()),
        apps => apps?,
    };
    let entry = |app: &ApiObject| {
        let mut entry = state_entry(app);
        entry["url"] = app.status()["url"].clone();
        entry["available"] = app.status()["available"].clone();
        entry["awaitsSetup"] = confirm_setup::reminder(app, client.namespace()).is_some().into();
        entry
    };
    out.add_fields(json!({ "apps": Vec::from_iter(apps.iter().map(entry)) }));
    let stopped = apps.iter().filter(|app| app.common().reason == Some(Reason::Stopped));
    print_names("Stopped", &Vec::from_iter(stopped.map(|app| argument(&app.key().reference(), client))), out);
    let reminders = apps.iter().filter_map(|app| confirm_setup::reminder(app, client.namespace()));
    section("Waiting for setup:", reminders.collect(), out);
    let mut lines: Vec<String> =
        apps.iter().filter_map(|app| status_text::news(&app.target()?, app)).collect();
    if lines.len() > MAX_LISTED {
        let more = lines.split_off(MAX_LISTED).len();
        lines.push(format!("and {more} more; see `hearth upgrade`"));
    }
    section("Updates:", lines, out);
    Ok(())
}
