//! `hearth upgrade`: shows the server's plan of an update, asks for approval, starts it, and reports how it ended.

use clap::{ArgGroup, Args};
use hearth_api::endpoints::apps::UpdateApp;
use hearth_api::update::{UpdateOptions, UpdatePlan};
use hearth_charts::yaml;
use new_version::NewVersion;
use serde_json::{Value, json};

use super::apply::ApplyOptions;
use super::backup::WritableFolders;
use super::edit::editable_fields;
use super::export::remove_requests;
use super::install::planned::reject_problems;
use super::install::{AppSource, GrantFlags, dialog, parse_app, progress_output};
use super::rollback::undo_hint;
use crate::client::Client;
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};
use crate::resource::{Target, namespace_and_name};
use crate::wait::{follow, status_text};

mod available;
mod new_version;
pub(crate) mod plan_text;
mod trial;

/// Update an app, or list available updates.
///
/// Installs the latest catalog version and new builds of tags such as `latest`, or retries a version that is on hold.
/// Shows the plan, asks for confirmation and waits for the result. Hearth takes a snapshot of the app's data first, and
/// rolls back automatically if the new version fails. Permissions, passwords and values are kept.
#[derive(Debug, Args)]
#[command(
    group = ArgGroup::new("of_one_app").multiple(true).requires("name").conflicts_with("all")
        .args(["compose", "package", "set", "catalog", "grant", "deny", "migrate", "try_on_copy", "accept", "show"]),
    mut_arg("wait", |wait| wait.help("Wait until the app is Ready even if no image changes").hide_short_help(true)),
    after_help = "Examples:\n  hearth upgrade                       (list available updates)\n  hearth upgrade jellyfin\n  hearth upgrade photos --compose docker-compose.yml --dry-run\n  hearth rollback photos               (undo the update)\n  hearth set app/photos updates.policy=Auto    (update automatically overnight)"
)]
pub(super) struct Upgrade {
    /// Name of the app.
    #[arg(value_name = "NAME", add = complete::names_of("app"))]
    name: Option<String>,
    /// Install all updates that do not need a review, one at a time.
    #[arg(long, conflicts_with_all = ["name", "no_wait"])]
    all: bool,
    #[command(flatten)]
    source: AppSource,
    /// Install the catalog version even if it is not newer.
    #[arg(long, conflicts_with_all = ["compose", "package"])]
    catalog: bool,
    #[command(flatten)]
    grants: GrantFlags,
    /// Allow a database to be dumped and restored for a new major version.
    #[arg(long)]
    migrate: bool,
    /// Test the new version on a copy of the app, which you can open first.
    #[arg(long = "try")]
    try_on_copy: bool,
    /// Install the update that was tested with --try.
    #[arg(long, conflicts_with_all = ["compose", "package", "set", "catalog", "grant", "deny", "migrate", "try_on_copy", "show"])]
    accept: bool,
    /// Print the App manifest.
    #[arg(long, hide_short_help = true)]
    show: bool,
    /// Do not ask for confirmation. Does not imply --grant or --migrate.
    #[arg(short, long)]
    yes: bool,
    /// Do not wait for the result.
    #[arg(long, conflicts_with = "wait")]
    no_wait: bool,
    #[command(flatten)]
    options: ApplyOptions,
}

pub(super) async fn run(args: Upgrade, client: &Client, out: &Output) -> Outcome {
    match &args.name {
        Some(name) if args.accept => trial::accept(&parse_app(name, client)?, &args, client, out).await,
        Some(name) => upgrade_app(&parse_app(name, client)?, &args, client, out).await,
        None if args.all => upgrade_all(&args, client, out).await,
        None => available::list(client, out).await,
    }
}

/// An app that fails or needs a decision does not keep the others from their updates.
async fn upgrade_all(args: &Upgrade, client: &Client, out: &Output) -> Outcome {
    let (targets, mut exit) = available::find_outdated(client, out).await?;
    for target in targets {
        let result = upgrade_app(&target, args, client, out).await.unwrap_or_else(|failure| {
            failure.details.iter().for_each(|line| out.message(line));
            out.message(&failure.message);
            out.record_fields(&target, json!({ "result": "failed", "error": failure.message }));
            out.note(&format!("  continue with `hearth upgrade {}`", status_text::argument(&target)));
            failure.exit
        });
        if result != Exit::Done && matches!(exit, Exit::Done | Exit::Changed) {
            exit = result;
        }
        out.line("");
    }
    Ok(exit)
}

async fn upgrade_app(target: &Target, args: &Upgrade, client: &Client, data: &Output) -> Outcome {
    let out = &progress_output(args.show, data);
    let before = client.get_existing(target).await?;
    let mut version = Box::pin(NewVersion::read(args, target, &before, client, out)).await?;
    // If the check fails, the tags are pulled anyway: Docker may know a mirror or credentials that Hearth does not.
    let is_checked = version.options.spec.is_some()
        || args.all
        || available::check_one(target, &before, client, out).await?;
    let mut plan = send(target, &version.options, client).await?;
    if is_checked && !plan.has_changes && version.passwords.is_empty() {
        out.record(target, "unchanged");
        match version.options.spec {
            Some(_) => out.note(&format!("{target}: no changes")),
            None => out.line(&format!("{target} is already up to date")),
        }
        // An earlier change may still be in progress, or may have failed.
        return args.options.wait_if_requested(std::slice::from_ref(target), client, out).await;
    }
    version.options.digest = Some(plan.change.digest.clone());
    let needs_approval = !args.yes && !args.options.is_dry_run();
    if needs_approval && prompt::is_interactive(out) && !plan.change.problems.is_empty() {
        ask_decisions(&plan, &mut version.options, out).await?;
        plan = send(target, &version.options, client).await?;
    }
    out.record_fields(target, json!({ "plan": plan }));
    version.passwords.iter().for_each(|password| out.line(&password.to_string()));
    plan_text::update_lines(target, &plan, &version.options, out).iter().for_each(|line| out.line(line));
    out.line("");
    reject_problems(&plan.change.problems, &format!("{target} was not changed"))?;
    if version.options.spec.is_some() && before.metadata.generation != Some(plan.generation) {
        return Err(Failure::new(
            Exit::Conflict,
            format!("{target} was changed at the same time; try again"),
        ));
    }
    if args.show {
        data.data(&manifest(&before.json, &plan));
    }
    if args.options.is_dry_run() {
        out.line("Nothing was changed (dry run).");
        return Ok(args.options.exit_for(true));
    }
    if needs_approval {
        prompt::confirm(&format!("this changes {target}"), "add --yes to confirm", out).await?;
    }
    start(target, version, args, client, out).await
}

async fn start(
    target: &Target,
    version: NewVersion,
    args: &Upgrade,
    client: &Client,
    out: &Output,
) -> Outcome {
    let before = client.get_existing(target).await?;
    version.save_secrets(client).await?;
    let plan = send(target, &UpdateOptions { dry_run: false, ..version.options }, client).await?;
    if let Ok(Some(after)) = client.find(target).await {
        WritableFolders::of(Some(&before), &after).ask_about_backups(args.yes, client, out).await;
    }
    if !plan.is_update() || !status_text::has_run(&before) {
        out.record(target, "changed");
        out.line(&format!("{target} changed"));
        let hint = undo_hint(target, client, &before, &client.get_existing(target).await?);
        hint.iter().for_each(|hint| out.note(&format!("  {hint}")));
    } else if args.no_wait {
        follow::print_started(target, out);
    } else {
        follow::wait_for_result(target, &before, plan.change.requests, client, out).await?;
    }
    match args.options.wait_if_requested(std::slice::from_ref(target), client, out).await? {
        Exit::Done => Ok(args.options.exit_for(true)),
        exit => Ok(exit),
    }
}

async fn ask_decisions(plan: &UpdatePlan, options: &mut UpdateOptions, out: &Output) -> Result<(), Failure> {
    let is_open = |field: &str| plan.change.problems.iter().any(|problem| problem.field == field);
    for grant in plan.grants.iter().filter(|grant| is_open(&format!("grants.{}", grant.id))) {
        out.message("The new version requests an additional permission:");
        let question = dialog::grant_question(&grant.reason, &grant.sentence);
        options.grants.insert(grant.id.clone(), dialog::ask_yes_or_no(&question, false, out).await?);
    }
    for question in plan.questions.iter().filter(|question| is_open(&format!("answers.{}", question.name))) {
        options.answers.insert(question.name.clone(), dialog::ask_question(question, out).await?);
    }
    if is_open("migrate") {
        plan.hazards.iter().for_each(|hazard| out.message(&hazard.message));
        options.migrate = dialog::ask_yes_or_no("Migrate the database?", false, out).await?;
    }
    Ok(())
}

fn manifest(app: &Value, plan: &UpdatePlan) -> String {
    let mut declared = editable_fields(app);
    remove_requests(&mut declared["metadata"]);
    declared["spec"] = plan.spec.clone();
    yaml::to_string(&declared)
}

pub(crate) async fn send(
    app: &Target,
    options: &UpdateOptions,
    client: &Client,
) -> Result<UpdatePlan, Failure> {
    let (namespace, name) = namespace_and_name(app);
    client.call(UpdateApp { namespace, name, body: options.clone() }).await
}
