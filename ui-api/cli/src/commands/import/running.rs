//! `hearth import --running`: moves an app that runs without Hearth into it, with its data.

use std::time::Duration;

use clap::Args;
use hearth_api::endpoints::apps::{InstallApp, ListOriginals, PlanInstall};
use hearth_api::install::{ConflictKind, InstallPlan, ListedOriginal, MovedDirectory, PlanRequest};
use hearth_backends::snapshots::rounded_up;
use hearth_charts::import::running::pages::{HostNameRequest, PageRequest};
use hearth_kinds::import::{ImportPhase, join, overlaps};
use hearth_kinds::{AppSpec, Import, ImportSpec, ImportStatus};
use hearth_meta::Reason;
use http::Method;
use serde_json::json;

use crate::client::{Client, JSON, parse_answer};
use crate::commands::approval;
use crate::commands::install::planned::{parse_access, reject_problems};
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
    /// With --running: use this directory in place, shared with the original app; can be repeated.
    #[arg(long, value_name = "PATH", requires = "running")]
    adopt: Vec<String>,
    /// With --running: copy this directory regardless of its size; can be repeated.
    #[arg(long, value_name = "PATH", requires = "running")]
    copy: Vec<String>,
    /// With --running: the disk to copy the data to.
    #[arg(long, value_name = "NAME", requires = "running", hide_short_help = true)]
    disk: Option<String>,
    /// With --running: the container port of the app's web UI, if the plan chose the wrong one.
    #[arg(long, value_name = "PORT", requires = "running")]
    main_port: Option<u16>,
    /// With --running: serve an additional web UI at APP-NAME.local, such as sync=syncthing:8384; can be repeated.
    #[arg(long, value_name = "NAME=SERVICE:PORT", requires = "running", value_parser = parse_page)]
    page: Vec<PageRequest>,
    /// With --running: route this hostname to the main web UI, or to an additional one; can be repeated.
    #[arg(long, value_name = "HOST[=PAGE]", requires = "running", value_parser = parse_host_name)]
    host_name: Vec<HostNameRequest>,
    /// With --running: exclude a web UI or hostname from the plan; can be repeated.
    #[arg(long, value_name = "NAME", requires = "running")]
    exclude: Vec<String>,
    /// With --running: who can open the app: everyone (on the LAN), household (signed-in users), or usernames such as anna,jonas.
    #[arg(long, value_name = "USERS", requires = "running")]
    access: Option<String>,
    /// With --running: import the app even though it loses its connection to this container; can be repeated.
    #[arg(long, value_name = "CONTAINER", requires = "running")]
    accept_loss: Vec<String>,
    #[command(flatten)]
    grants: GrantFlags,
    /// With --running: stop the original app without asking for confirmation.
    #[arg(short, long, requires = "running")]
    yes: bool,
    /// With --running: only show the plan.
    #[arg(long, requires = "running")]
    dry_run: bool,
    /// With --running: stop the imported app, and restart the original with its old data.
    #[arg(long, requires = "running", conflicts_with = "dry_run")]
    undo: bool,
}

fn parse_page(text: &str) -> Result<PageRequest, String> {
    let parse = || {
        let (name, rest) = text.split_once('=')?;
        let (service, port) = rest.rsplit_once(':')?;
        let port = port.parse::<u16>().ok().filter(|port| *port > 0)?;
        Some(PageRequest { name: name.to_owned(), service: service.to_owned(), port })
    };
    parse().ok_or_else(|| "expected NAME=SERVICE:PORT, such as sync=syncthing:8384".to_owned())
}

fn parse_host_name(text: &str) -> Result<HostNameRequest, String> {
    let (name, page) = text.split_once('=').map_or((text, None), |(name, page)| (name, Some(page)));
    if name.is_empty() || page == Some("") {
        return Err("expected HOST or HOST=PAGE, such as sync.home.arpa=sync".to_owned());
    }
    Ok(HostNameRequest { name: name.to_owned(), page: page.map(str::to_owned) })
}

/// Without a word, it lists what can be moved in.
pub(super) async fn run(
    words: &[String],
    name: Option<String>,
    options: &RunningOptions,
    client: &Client,
    out: &Output,
) -> Outcome {
    let items = client.call(ListOriginals {}).await?.items;
    let [first, others @ ..] = words else {
        out.answer(json!({ "items": items }));
        items
            .iter()
            .for_each(|original| out.line(&format!("{:<24} {}", original.name, original.description)));
        out.note(if items.is_empty() {
            "no apps were found running outside Hearth"
        } else {
            "import one with `hearth import --running NAME`"
        });
        return Ok(Exit::Done);
    };
    let original = find_all(first, others, &items)?;
    if options.undo {
        let target = Target::new(find_kind("import")?, "", &find_move(&original, client).await?);
        client.patch(&target, &json!({ "spec": { "undo": true } })).await?;
        return follow(&target, client, out).await;
    }
    let target = Target::new(find_kind("import")?, "", &original.name);
    let mut stored: Option<Import> =
        client.find(&target).await?.map(|stored| parse_answer(&stored.json)).transpose()?;
    if let Some(failed) = stored.take_if(|it| attempt::is_replaced_by(it, &original.source)) {
        Box::pin(attempt::remove(&failed, &target, options, client, out)).await?;
    }
    match stored {
        Some(stored) if stored.spec.source != original.source || stored.spec.undo => {
            return Err(Failure::new(
                Exit::Conflict,
                format!("{target} already exists for {}", stored.spec.source),
            )
            .hint(format!("remove it with `hearth delete {target}`")));
        }
        // The command was interrupted, and the server has gone on.
        Some(stored) if has_app(&stored, client).await? => {
            out.note(&format!(
                "{target} is continuing with the plan that you confirmed earlier; use --undo to revert it"
            ));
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
        pages: options.page.clone(),
        host_names: options.host_name.clone(),
        leave_out: options.exclude.iter().cloned().collect(),
        accept_loss: options.accept_loss.iter().cloned().collect(),
        access: options.access.as_deref().map(parse_access),
        grants: options.grants.decisions(),
        namespace: Some(client.namespace().to_owned()),
        storage: options.disk.clone(),
        ..PlanRequest::default()
    }
}

/// Several become one, with the name of the first.
fn find_all(first: &str, others: &[String], listed: &[ListedOriginal]) -> Result<ListedOriginal, Failure> {
    let first = find(first, listed.to_vec())?;
    let mut sources = vec![first.source.clone()];
    for word in others {
        sources.push(find(word, listed.to_vec())?.source);
    }
    let source = join(sources.iter().map(String::as_str)).ok_or_else(|| {
        Failure::usage("these cannot be imported together; specify only Compose projects and containers, or fewer of them")
    })?;
    Ok(ListedOriginal { source, ..first })
}

/// The name of the Import that moves the original in, which may have that of another part of its group.
async fn find_move(original: &ListedOriginal, client: &Client) -> Result<String, Failure> {
    let items: Vec<Import> = client.list_as().await?;
    let is_active = |import: &Import| {
        import.spec.plan.is_some()
            && !attempt::has_ended(import)
            && overlaps(&import.spec.source, &original.source)
    };
    let active = items.into_iter().find(is_active).and_then(|import| import.metadata.name);
    Ok(active.unwrap_or_else(|| original.name.clone()))
}

fn find(word: &str, mut originals: Vec<ListedOriginal>) -> Result<ListedOriginal, Failure> {
    originals.retain(|original| original.source == word || original.name == word);
    let sources = Vec::from_iter(originals.iter().map(|original| original.source.clone()));
    match (originals.pop(), sources.len()) {
        (Some(only), 1) => Ok(only),
        (Some(_), _) => Err(Failure::usage(format!(
            "several apps are named {word}; specify one of {}",
            sources.join(", ")
        ))),
        (None, _) => Err(Failure::new(Exit::NotFound, format!("{word} was not found"))
            .hint("list the apps that can be imported with `hearth import --running`")),
    }
}

async fn has_app(import: &Import, client: &Client) -> Result<bool, Failure> {
    let Some(plan) = &import.spec.plan else { return Ok(false) };
    Ok(client.find(&Target::new(find_kind("app")?, &plan.namespace, &plan.app)).await?.is_some())
}

/// The Import, once its status is for its present spec.
async fn observe(target: &Target, client: &Client) -> Result<(ImportSpec, ImportStatus), Failure> {
    loop {
        let import: Import = parse_answer(&client.get_existing(target).await?.json)?;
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
    let body = PlanRequest { import: Some(target.name.clone()), ..PlanRequest::default() };
    match client.call(PlanInstall { body }).await {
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
    let plan = client.call(PlanInstall { body: request.clone() }).await?;
    if let Some(taken) = plan.conflicts.iter().find(|conflict| conflict.kind == ConflictKind::Name) {
        let failure = Failure::new(Exit::Conflict, format!("{} is already installed", taken.holder));
        return Err(failure.hint(format!("add --name {}", taken.proposed)));
    }
    dialog::print_plan(&plan, &request, dialog::Detail::Everything, out);
    print_move(&plan, out);
    reject_problems(&plan.problems, "nothing was changed")?;
    if options.dry_run {
        return Ok(false);
    }
    if !options.yes {
        prompt::confirm(
            "the original app will be stopped while its data is copied",
            "add --yes to accept the plan",
            out,
        )
        .await?;
    }
    request.digest = Some(plan.digest);
    client.call(InstallApp { body: request }).await.map(|_| true)
}

/// The losses that are not accepted follow as problems.
fn print_move(plan: &InstallPlan, out: &Output) {
    out.line("Import:");
    print_directories(plan, out);
    print_addresses(&plan.app.spec, out);
    for loss in plan.losses.iter().filter(|loss| loss.is_accepted) {
        out.line(&format!("  Accepted: {}", loss.sentence));
    }
}

fn print_addresses(spec: &AppSpec, out: &Output) {
    let print_names = |names: &[String]| {
        for name in names {
            out.line(&format!("    Also at {name}; exclude it with --exclude {name}"));
        }
    };
    if let Some((service, port)) = spec.main_service.as_ref().zip(spec.main_port) {
        out.line(&format!(
            "  The app's URL routes to port {port} of {service}; change the port with --main-port"
        ));
    }
    print_names(&spec.host_names);
    for page in &spec.pages {
        let (name, port, service) = (&page.name, page.port, &page.service);
        let host = spec.page_host(page).map(|host| format!(" at {host}")).unwrap_or_default();
        out.line(&format!(
            "  The web UI {name}{host} routes to port {port} of {service}; exclude it with --exclude {name}"
        ));
        print_names(&page.host_names);
    }
    out.line("  Add more URLs with --page and --host-name");
}

fn print_directories(plan: &InstallPlan, out: &Output) {
    for MovedDirectory { path, volume, bytes, is_partial, folder, obstacle } in &plan.directories {
        let size = format!("{}{}", if *is_partial { "more than " } else { "" }, rounded_up(*bytes));
        let name = match volume.as_deref() {
            Some("") => "an anonymous volume".to_owned(),
            Some(volume) => format!("the volume {volume}"),
            None => path.clone(),
        };
        out.line(&match folder {
            Some(folder) => format!(
                "  Uses {name} ({size}) in place as the folder {folder}, shared with the original; pass --copy to copy it instead"
            ),
            None if obstacle.is_some() => format!("  Copies {name} ({size}) and uses only the copy"),
            None => format!("  Copies {name} ({size}) and uses only the copy; pass --adopt to use it in place instead"),
        });
    }
}

async fn follow(target: &Target, client: &Client, out: &Output) -> Outcome {
    let following = wait::timeout(client, MOVE_TIMEOUT, follow_to_end(target, client, out));
    following.await.ok_or_else(|| {
        Failure::new(Exit::TimedOut, format!("{target} has not finished yet"))
            .hint(format!("the import continues in the background; see `hearth why {target}`"))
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
                out.line(&format!(
                    "app/{app} is running with the imported data, and the original is stopped"
                ));
                out.note(&format!(
                    "to undo the import, run `hearth import --running {} --undo`",
                    target.name
                ));
                return Ok(Exit::Done);
            }
            ImportPhase::Returned | ImportPhase::Preparing if spec.undo => {
                out.line("The imported app is stopped, and the original containers that were running have been restarted");
                out.note("if your reverse proxy already forwards the app's hostnames to Hearth, point them back to the original");
                return Ok(Exit::Done);
            }
            _ if phase == ImportPhase::Returned || common.reason == Some(Reason::ImportFailed) => {
                let message = failure
                    .map(|failure| format!("Hearth rolled back to the original app, because {failure}"))
                    .or(common.message.map(String::from));
                let next = if phase == ImportPhase::Returned {
                    "then run this command again, with different options such as --main-port if needed"
                } else {
                    "to start over, run this command with --undo, then again without it"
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
