//! `hearth install NAME|FILE|FOLDER|URL`: shows the server's plan, asks what is open, installs, and waits.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use hearth_api::endpoints::apps::{InstallApp, PlanInstall};
use hearth_api::install::{ConflictKind, InstallPlan, PlanRequest};
use hearth_charts::import::check_package_mounts;
use hearth_charts::package::{COMPOSE_FILE, PACKAGE_FILE, Question, QuestionType, read_text};
use hearth_charts::yaml;
use hearth_engine::Object;
use hearth_engine::controller::join_problems;
use hearth_kinds::access::{Access, Audience};
use hearth_meta::{Problem, Summary};
use hearth_server::apps::catalog::source::read_package_files;
use hearth_server::apps::install::Package;
use serde_json::json;

use super::dialog::Detail;
use super::{Install, PULL_TIMEOUT, dialog, parse_app, progress_output, read_compose};
use crate::client::{Client, parse_known};
use crate::commands::backup::{Placement, WritableFolders};
use crate::commands::package::offline;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, one_line, prompt};
use crate::wait::progress::working_url;
use crate::wait::{Goal, wait_for_all};

pub(super) async fn install(args: &Install, client: &Client, data: &Output) -> Outcome {
    let out = &progress_output(args.show, data);
    let (mut request, mut plan) = first_plan(args, client, out).await?;
    if let Some(taken) = plan.conflicts.iter().find(|conflict| conflict.kind == ConflictKind::Name) {
        let failure = Failure::new(Exit::Conflict, format!("{} is already installed", taken.holder));
        return Err(failure.hint(format!(
            "add --name {} to install a second instance, or change the existing one with `hearth upgrade`",
            taken.proposed
        )));
    }
    request.digest = Some(plan.digest.clone());
    let needs_approval = !args.yes && !args.options.is_dry_run();
    let is_interactive = needs_approval && prompt::is_interactive(out);
    if is_interactive {
        plan = ask(plan, &mut request, client, out).await?;
    }
    let detail = if args.options.is_dry_run() { Detail::Everything } else { Detail::Decisions };
    dialog::print_plan(&plan, &request, detail, out);
    reject_problems(&plan.problems, "nothing was installed")?;
    if args.disk.is_some() {
        Placement { disk: args.disk.as_deref(), item: None }.warn(needs_approval, client, out).await?;
    }
    if args.show {
        data.data(&yaml::to_string(&json!(plan.app)));
    }
    let target = parse_app(plan.app.metadata.name.as_deref().unwrap_or_default(), client)?;
    if args.options.is_dry_run() {
        out.record(&target, "created");
        out.line(&format!("{target} created (dry run)"));
        return Ok(args.options.exit_for(true));
    }
    if is_interactive
        && !dialog::ask_yes_or_no(&format!("Install {}?", one_line(plan.title.trim())), true, out).await?
    {
        return Err(Failure::usage("nothing was installed"));
    }
    if needs_approval && !is_interactive && has_open_decisions(&plan, &request) {
        let failure = Failure::usage("nothing was installed, because the plan needs your confirmation");
        return Err(failure.hint("add --yes to accept the plan, or use the flags above to change it"));
    }
    if offline::is_saved_app(&args.app) {
        offline::load_images(Path::new(&args.app)).await?;
    }
    // Free memory changes, and with it the proposal.
    if !plan.machines.is_empty() {
        request.node = Some(dialog::chosen_machine(&plan).to_owned());
    }
    let plan = client.call(InstallApp { body: request }).await?;
    out.record(&target, "created");
    out.line(&format!("{target} created"));
    WritableFolders::of(None, &Object::from_typed(&plan.app)).ask_about_backups(args.yes, client, out).await;
    let mut outcome = Ok(Exit::Done);
    if !args.no_wait {
        if is_interactive {
            crate::commands::disk::approve_new_disks(&plan.shares, client, out).await;
        }
        let first_start = Duration::from_secs(plan.app.spec.health_deadline_seconds.unsigned_abs());
        let (ready, timeout) =
            (Goal::Summary(Summary::Ready), client.wait_timeout(PULL_TIMEOUT + first_start));
        outcome = wait_for_all(client, out, std::slice::from_ref(&target), &ready, timeout).await;
    }
    // Also after a failure: the app exists, and may start later.
    let app = client.find(&target).await.ok().flatten().unwrap_or_default();
    let is_url_shown = !args.no_wait && matches!(outcome, Ok(Exit::Done)) && working_url(&app).is_some();
    dialog::print_first_steps(&plan, &parse_known(app.status()), is_url_shown, out);
    outcome.map(|exit| if exit == Exit::Done { args.options.exit_for(true) } else { exit })
}

/// A plain name means the catalog, and a file or folder only if the catalog has no such package.
async fn first_plan(
    args: &Install,
    client: &Client,
    out: &Output,
) -> Result<(PlanRequest, InstallPlan), Failure> {
    let mut request = decisions(args, client)?;
    let (word, path) = (args.app.as_str(), Path::new(&args.app));
    let is_path = word.contains('/') || [".", ".yml", ".yaml", ".json"].iter().any(|end| word.ends_with(end));
    if word.starts_with("https://") || word.starts_with("http://") {
        request.url = Some(word.to_owned());
    } else if word == "-" {
        request.compose = Some(read_compose(path)?);
    } else if offline::is_saved_app(word) {
        request.files = decode_package(&offline::read_package(path)?)?;
        request.compose = request.files.remove(COMPOSE_FILE);
    } else if is_path {
        add_files(&mut request, path)?;
    } else {
        let from_catalog = PlanRequest { package: Some(word.to_owned()), ..request.clone() };
        match client.call(PlanInstall { body: from_catalog.clone() }).await {
            Ok(plan) => {
                if path.exists() {
                    out.message(&format!("using {word} from the catalog; to use the local one instead, run `hearth install ./{word}`"));
                }
                return Ok((from_catalog, plan));
            }
            Err(failure) if failure.exit != Exit::NotFound => return Err(failure),
            Err(_) if path.exists() => add_files(&mut request, path)?,
            Err(failure) => {
                return Err(
                    failure.hint("see `hearth get packages`, or specify a Compose file, directory or URL")
                );
            }
        }
    }
    let plan = client.call(PlanInstall { body: request.clone() }).await?;
    Ok((request, plan))
}

fn decisions(args: &Install, client: &Client) -> Result<PlanRequest, Failure> {
    Ok(PlanRequest {
        name: args.name.clone(),
        namespace: Some(client.namespace().to_owned()),
        answers: args.source.answers()?,
        grants: args.grants.decisions(),
        access: args.access.as_deref().map(parse_access),
        storage: args.disk.clone(),
        node: args.node.clone(),
        ..PlanRequest::default()
    })
}

pub(crate) fn parse_access(text: &str) -> Access {
    let (who, people) = match text.to_lowercase().as_str() {
        "everyone" => (Audience::Everyone, Vec::new()),
        "household" => (Audience::Household, Vec::new()),
        names => (Audience::People, names.split(',').map(|name| name.trim().to_owned()).collect()),
    };
    Access { who, people, ..Access::default() }
}

/// The server may be another machine, so the request contains the files.
pub(crate) fn add_files(request: &mut PlanRequest, path: &Path) -> Result<(), Failure> {
    let is_in_package = path.ends_with(PACKAGE_FILE) || path.ends_with(COMPOSE_FILE);
    let folder = path.parent().filter(|_| is_in_package).unwrap_or(path);
    let (file, files) = match read_package_files(folder).ok().filter(Package::is_in) {
        Some(files) => {
            check_package_mounts(folder, &files).map_err(|message| Failure::new(Exit::Rejected, message))?;
            (COMPOSE_FILE.to_owned(), decode_package(&files)?)
        }
        None => {
            let exit = if path.exists() { Exit::Rejected } else { Exit::NotFound };
            let local = crate::commands::import::read_project(path, exit)?;
            request.folder = local.folder;
            // The plan reports a file that is needed and was left out here.
            let to_text = |(name, bytes): (String, Vec<u8>)| Some((name, String::from_utf8(bytes).ok()?));
            (local.file, local.files.into_iter().filter_map(to_text).collect())
        }
    };
    request.files = files;
    request.compose = request.files.remove(&file);
    request.file = Some(file);
    Ok(())
}

fn decode_package(files: &BTreeMap<String, Vec<u8>>) -> Result<BTreeMap<String, String>, Failure> {
    let decode = |name: &String| read_text(files, name).map(|text| (name.clone(), text));
    let texts: Result<_, Vec<Problem>> = files.keys().map(decode).collect();
    texts.map_err(|problems| Failure::new(Exit::Rejected, join_problems(&problems)))
}

/// Asks until the server accepts all answers, and returns the plan with them.
async fn ask(
    mut plan: InstallPlan,
    request: &mut PlanRequest,
    client: &Client,
    out: &Output,
) -> Result<InstallPlan, Failure> {
    dialog::ask_grants(&plan, request, out).await?;
    dialog::ask_questions(&plan, request, out).await?;
    loop {
        plan = client.call(PlanInstall { body: request.clone() }).await?;
        if !dialog::ask_rejected_questions(&plan, request, out).await? {
            return Ok(plan);
        }
    }
}

fn has_open_decisions(plan: &InstallPlan, request: &PlanRequest) -> bool {
    // A password with a default comes from the user's own files.
    let is_open =
        |question: &&Question| question.r#type != QuestionType::Password || question.default.is_empty();
    plan.questions.iter().filter(is_open).any(|question| !request.answers.contains_key(&question.name))
        || plan.grants.iter().any(|grant| grant.is_granted && !request.grants.contains_key(&grant.id))
}

/// Each problem is printed with the flag that solves it.
pub(crate) fn reject_problems(problems: &[Problem], message: &str) -> Result<(), Failure> {
    if problems.is_empty() {
        return Ok(());
    }
    let lines = problems.iter().map(|problem| {
        let Problem { field, message, .. } = problem;
        match field.split_once('.').unwrap_or((field, "")) {
            ("answers", name) => format!("  --set {name}=...: {message}"),
            ("grants", id) => format!("  --grant or --deny {id}: {message}"),
            ("acceptLoss", name) => format!("  {message} To import it anyway, add --accept-loss {name}"),
            ("pages", _) => format!("  --page: {message}"),
            ("hostNames", _) => format!("  --host-name: {message}"),
            ("leaveOut", _) => format!("  --exclude: {message}"),
            ("node", _) => format!("  --node: {message}"),
            ("migrate", _) => format!("  {message}; add --migrate to confirm"),
            ("keepData", _) => format!("  {message}; add --keep-data to try it"),
            ("hazards" | "to", _) => format!("  {message}"),
            _ => format!("  {problem}"),
        }
    });
    Err(Failure::new(Exit::Rejected, message).with_details(lines.collect()))
}
