//! `hearth import --running`: moves an app that runs without Hearth into it, with its data.

use std::time::Duration;

use clap::Args;
use hearth_api::List;
use hearth_api::install::{ConflictKind, InstallPlan, ListedOriginal, MovedDirectory, PlanRequest};
use hearth_backends::snapshots::rounded_up;
use hearth_kinds::import::ImportPhase;
use hearth_kinds::{Import, ImportSpec, ImportStatus};
use hearth_meta::Reason;
use http::Method;
use serde_json::json;

use crate::client::{Client, JSON, parse_answer};
use crate::commands::approval;
use crate::commands::install::planned::{parse_access, reject_problems, send};
use crate::commands::install::{GrantFlags, dialog};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};
use crate::resource::{Target, find_kind};
use crate::wait;

mod attempt;

/// A few terabytes from a USB disk.
const MOVE_TIMEOUT: Duration = Duration::from_hours(72);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Debug, Args)]
pub(super) struct RunningOptions {
    /// With --running: leave this directory where it is, shared with the original; can be repeated.
    #[arg(long, value_name = "PATH", requires = "running")]
    adopt: Vec<String>,
    /// With --running: copy this directory, however large it is; can be repeated.
    #[arg(long, value_name = "PATH", requires = "running")]
    copy: Vec<String>,
    /// With --running: the disk for the copied data.
    #[arg(long, value_name = "NAME", requires = "running", hide_short_help = true)]
    disk: Option<String>,
    /// With --running: the port of the app's pages in its container, if the plan has chosen another.
    #[arg(long, value_name = "PORT", requires = "running")]
    main_port: Option<u16>,
    /// With --running: who may open it: everyone, household, or names such as anna,jonas.
    #[arg(long, value_name = "WHO", requires = "running")]
    access: Option<String>,
    /// With --running: move in although the connection with this container ends; can be repeated.
    #[arg(long, value_name = "CONTAINER", requires = "running")]
    accept_loss: Vec<String>,
    #[command(flatten)]
    grants: GrantFlags,
    /// With --running: do not ask before the original is stopped.
    #[arg(short, long, requires = "running")]
    yes: bool,
    /// With --running: only show the plan.
    #[arg(long, requires = "running")]
    dry_run: bool,
    /// With --running: stop the app that was moved in, and let the original run again with the data that it had.
    #[arg(long, requires = "running", conflicts_with = "dry_run")]
    undo: bool,
}

/// Without a word, it lists what can be moved in.
pub(super) async fn run(
    word: Option<&str>,
    name: Option<String>,
    options: &RunningOptions,
    client: &Client,
    out: &Output,
) -> Outcome {
    let List::<ListedOriginal> { items } = parse_answer(&client.get("/hearth/v1/originals").await?)?;
    let Some(word) = word else {
        out.answer(json!({ "items": items }));
        items
            .iter()
            .for_each(|original| out.line(&format!("{:<24} {}", original.name, original.description)));
        out.note(if items.is_empty() {
            "found no app that runs without Hearth"
        } else {
            "move one in with `hearth import --running NAME`"
        });
        return Ok(Exit::Done);
    };
    let original = find(word, items)?;
    let target = Target::new(find_kind("import")?, "", &original.name);
    if options.undo {
        client.patch(&target, &json!({ "spec": { "undo": true } })).await?;
        return follow(&target, client, out).await;
    }
    let mut stored: Option<Import> =
        client.find(&target).await?.map(|stored| parse_answer(&stored)).transpose()?;
    if let Some(failed) = stored.take_if(|it| it.spec.source == original.source && attempt::can_repeat(it)) {
        Box::pin(attempt::remove(&failed, &target, options, client, out)).await?;
    }
    match stored {
        Some(stored) if stored.spec.source != original.source || stored.spec.undo => {
            return Err(Failure::new(Exit::Conflict, format!("{target} exists"))
                .hint(format!("remove it with `hearth delete {target}`")));
        }
        // The command was interrupted, and the server has gone on.
        Some(stored) if has_app(&stored, client).await? => {
            out.note(&format!("{target} follows the plan that was confirmed before; --undo goes back"));
            return follow(&target, client, out).await;
        }
        Some(_) => {}
        None => {
            let import =
                Import::new(&original.name, ImportSpec { source: original.source, ..ImportSpec::default() });
            client.send(Method::POST, &target.list_path(), JSON, &json!(import)).await?;
        }
    }
    wait_for_approval(&target, client, out).await?;
    let request = PlanRequest { import: Some(original.name), name, ..decisions(options, client) };
    match install(request, options, client, out).await? {
        true => follow(&target, client, out).await,
        false => Ok(Exit::Done),
    }
}

fn decisions(options: &RunningOptions, client: &Client) -> PlanRequest {
    let choices = [(&options.adopt, true), (&options.copy, false)];
    PlanRequest {
        adopt: choices
            .iter()
            .flat_map(|(paths, choice)| paths.iter().map(|path| (path.clone(), *choice)))
            .collect(),
        main_port: options.main_port,
        accept_loss: options.accept_loss.iter().cloned().collect(),
        access: options.access.as_deref().map(parse_access),
        grants: options.grants.decisions(),
        namespace: Some(client.namespace().to_owned()),
        storage: options.disk.clone(),
        ..PlanRequest::default()
    }
}

fn find(word: &str, mut originals: Vec<ListedOriginal>) -> Result<ListedOriginal, Failure> {
    originals.retain(|original| original.source == word || original.name == word);
    let sources = Vec::from_iter(originals.iter().map(|original| original.source.clone()));
    match (originals.pop(), sources.len()) {
        (Some(only), 1) => Ok(only),
        (Some(_), _) => {
            Err(Failure::usage(format!("several are called {word}; name one of {}", sources.join(", "))))
        }
        (None, _) => Err(Failure::new(Exit::NotFound, format!("found no {word}"))
            .hint("`hearth import --running` lists what there is")),
    }
}

async fn has_app(import: &Import, client: &Client) -> Result<bool, Failure> {
    let Some(plan) = &import.spec.plan else { return Ok(false) };
    Ok(client.find(&Target::new(find_kind("app")?, &plan.namespace, &plan.app)).await?.is_some())
}

/// The Import, once its status is for its present spec.
async fn observe(target: &Target, client: &Client) -> Result<(ImportSpec, ImportStatus), Failure> {
    loop {
        let import: Import = parse_answer(&client.get_existing(target).await?)?;
        if let Some(status) =
            import.status.filter(|it| it.common.observed_generation == import.metadata.generation)
        {
            return Ok((import.spec, status));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn wait_for_approval(target: &Target, client: &Client, out: &Output) -> Result<(), Failure> {
    let (_, status) = observe(target, client).await?;
    if status.common.reason != Some(Reason::ApprovalRequired)
        || approval::approve(&["Import"], &target.name, client, out).await?
    {
        return Ok(());
    }
    // Root may have approved it a moment ago.
    match send("plan", &PlanRequest { import: Some(target.name.clone()), ..PlanRequest::default() }, client)
        .await
    {
        Err(failure) if failure.exit == Exit::Conflict => {
            Err(Failure::new(Exit::Unhealthy, status.common.message.unwrap_or_default())
                .hint("then run this command again"))
        }
        _ => Ok(()),
    }
}

/// Shows the plan, and returns whether it was installed.
async fn install(
    mut request: PlanRequest,
    options: &RunningOptions,
    client: &Client,
    out: &Output,
) -> Result<bool, Failure> {
    let plan = send("plan", &request, client).await?;
    if let Some(taken) = plan.conflicts.iter().find(|conflict| conflict.kind == ConflictKind::Name) {
        let failure = Failure::new(Exit::Conflict, format!("{} is already installed", taken.holder));
        return Err(failure.hint(format!("add --name {}", taken.proposed)));
    }
    dialog::print_plan(&plan, &request, out);
    print_move(&plan, out);
    reject_problems(&plan.problems, "nothing was changed")?;
    if options.dry_run {
        return Ok(false);
    }
    if !options.yes {
        prompt::confirm(
            "The original is stopped while its data is copied.",
            "add --yes to accept the plan",
            out,
        )
        .await?;
    }
    request.digest = Some(plan.digest);
    send("install", &request, client).await.map(|_| true)
}

/// The losses that are not accepted follow as problems.
fn print_move(plan: &InstallPlan, out: &Output) {
    out.line("The move:");
    print_directories(plan, out);
    if let Some((service, port)) = plan.app.spec.main_service.as_ref().zip(plan.app.spec.main_port) {
        out.line(&format!("  Its address leads to port {port} of {service}; --main-port chooses another"));
    }
    for loss in plan.losses.iter().filter(|loss| loss.is_accepted) {
        out.line(&format!("  Accepted: {}", loss.sentence));
    }
}

fn print_directories(plan: &InstallPlan, out: &Output) {
    for MovedDirectory { path, volume, bytes, is_partial, folder, obstacle } in &plan.directories {
        let size = format!("{}{}", if *is_partial { "more than " } else { "" }, rounded_up(*bytes));
        let name = match volume.as_deref() {
            Some("") => "a volume without a name".to_owned(),
            Some(volume) => format!("the volume {volume}"),
            None => path.clone(),
        };
        out.line(&match folder {
            Some(folder) => format!(
                "  Adopts {name} ({size}) as the folder {folder}, shared with the original; --copy copies it"
            ),
            None if obstacle.is_some() => format!("  Copies {name} ({size}), and uses only the copy"),
            None => format!("  Copies {name} ({size}), and uses only the copy; --adopt leaves it in use"),
        });
    }
}

async fn follow(target: &Target, client: &Client, out: &Output) -> Outcome {
    let following = wait::timeout(client, MOVE_TIMEOUT, follow_to_end(target, client, out));
    following.await.ok_or_else(|| {
        Failure::new(Exit::TimedOut, format!("{target} has not ended"))
            .hint(format!("it continues; see `hearth why {target}`"))
    })?
}

/// It asks for the approvals that are needed on the way.
async fn follow_to_end(target: &Target, client: &Client, out: &Output) -> Outcome {
    let mut shown = None;
    loop {
        let (spec, ImportStatus { common, phase, failure, .. }) = observe(target, client).await?;
        out.record_fields(target, json!({ "phase": phase, "app": spec.plan.as_ref().map(|plan| &plan.app) }));
        let app = spec.plan.as_ref().map(|plan| plan.app.as_str()).unwrap_or_default();
        match phase {
            ImportPhase::Done if !spec.undo => {
                out.line(&format!("app/{app} runs with the original's data, and the original is stopped"));
                out.note(&format!("`hearth import --running {} --undo` goes back", target.name));
                return Ok(Exit::Done);
            }
            ImportPhase::Returned | ImportPhase::Preparing if spec.undo => {
                out.line("The app is stopped; what ran of the original was started again");
                return Ok(Exit::Done);
            }
            _ if phase == ImportPhase::Returned || common.reason == Some(Reason::ImportFailed) => {
                let message = failure
                    .map(|failure| format!("Hearth went back to the original, because {failure}"))
                    .or(common.message.map(String::from));
                let next = if phase == ImportPhase::Returned {
                    "then run this command again, if need be with other options such as --main-port"
                } else {
                    "to begin again, run this command with --undo, and then without"
                };
                return Err(Failure::new(Exit::Unhealthy, message.unwrap_or_default())
                    .hint(format!("see `hearth logs app/{app}`; {next}")));
            }
            _ => {}
        }
        if shown != common.message {
            common.message.iter().for_each(|message| out.message(message));
            shown = common.message;
        }
        for awaited in common.blocked_by.iter().filter(|_| prompt::is_interactive(out)) {
            approval::approve_any(|cause| cause.name.starts_with(&awaited.name), client, out).await?;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
