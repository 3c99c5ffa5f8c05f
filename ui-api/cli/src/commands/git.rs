//! `hearth git`: connects the server to a Git repository, and shows and controls its sync.

use std::time::Duration;

use clap::{Args, Subcommand};
use hearth_kinds::{GitSource, SYSTEM};
use hearth_meta::Summary;
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use serde_json::json;

use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::Target;
use crate::wait;

mod connect;
mod decide;
mod keys;
mod rollout;
mod status;

/// Longer than the server's limits for a poll and a fetch together.
const SYNC_TIMEOUT: Duration = Duration::from_secs(300);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Run the server from a Git repository (GitOps).
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth git connect git@git.example.org:anna/homelab.git\n  hearth git status\n  hearth git sync"
)]
pub(super) struct Git {
    #[command(subcommand)]
    command: GitCommand,
}

impl Git {
    /// Whether `--timeout` limits a wait instead of a request.
    pub(super) fn waits(&self) -> bool {
        matches!(self.command, GitCommand::Wait(_))
    }
}

#[derive(Debug, Subcommand)]
enum GitCommand {
    Connect(Box<connect::Connect>),
    /// Show the applied commit, problems and public keys.
    Status(Selection),
    /// Fetch and apply the latest commit now.
    Sync(Selection),
    Wait(rollout::Wait),
    Adopt(decide::Adopt),
    Prune(decide::Prune),
    /// Show, export or import the age key for SOPS and the deploy keys.
    #[command(subcommand)]
    Keys(keys::KeysCommand),
    /// Stop applying commits and correcting drift. Apps keep running.
    Suspend(Selection),
    /// Continue after `hearth git suspend`.
    Resume(Selection),
    /// Stop following a repository. Its objects stay on the server.
    Disconnect {
        #[command(flatten)]
        source: Selection,
        /// Show what would be disconnected, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
}

#[derive(Debug, Args)]
struct Selection {
    /// Name of the Git source; only needed if there are several.
    #[arg(value_name = "NAME")]
    name: Option<String>,
}

impl Selection {
    /// Returns the name of an existing source.
    async fn resolve(self, client: &Client) -> Result<String, Failure> {
        if let Some(name) = self.name {
            return client.get_existing(&target(&name)?).await.map(|_| name);
        }
        let sources = client.list_as::<GitSource>().await?;
        let names = Vec::from_iter(sources.into_iter().filter_map(|source| source.metadata.name));
        match names.as_slice() {
            [name] => Ok(name.clone()),
            [] => Err(Failure::new(Exit::NotFound, "no Git repository is connected")
                .hint("connect one with `hearth git connect URL`")),
            _ => Err(Failure::usage("several Git repositories are connected")
                .hint(format!("add one of these names: {}", names.join(", ")))),
        }
    }
}

pub(super) async fn run(args: Git, client: &Client, out: &Output) -> Outcome {
    match args.command {
        GitCommand::Connect(args) => Box::pin(connect::run(*args, client, out)).await,
        GitCommand::Status(Selection { name: Some(name) }) => {
            status::show(&[client.get_as::<GitSource>(&target(&name)?).await?], client, out).await
        }
        GitCommand::Status(_) => status::show(&client.list_as::<GitSource>().await?, client, out).await,
        GitCommand::Sync(source) => {
            let source = sync(&source.resolve(client).await?, client).await?;
            status::report_sync(&source, out)
        }
        GitCommand::Wait(args) => Box::pin(rollout::wait(args, client, out)).await,
        GitCommand::Adopt(args) => Box::pin(decide::adopt(args, client, out)).await,
        GitCommand::Prune(args) => Box::pin(decide::prune(args, client, out)).await,
        GitCommand::Keys(command) => Box::pin(keys::run(command, client, out)).await,
        GitCommand::Suspend(source) => set_suspended(&source.resolve(client).await?, true, client, out).await,
        GitCommand::Resume(source) => set_suspended(&source.resolve(client).await?, false, client, out).await,
        GitCommand::Disconnect { source, dry_run } => {
            disconnect(&source.resolve(client).await?, dry_run, client, out).await
        }
    }
}

fn target(name: &str) -> Result<Target, Failure> {
    crate::resource::parse_one(&[format!("gitsource/{name}")], SYSTEM)
}

async fn request_poll(target: &Target, client: &Client) -> Result<(), Failure> {
    let request = json!({ RECONCILE_REQUESTED_AT: client.now().to_string() });
    client.patch(target, &json!({ "metadata": { "annotations": request } })).await?;
    Ok(())
}

/// Requests a poll, and returns the source once its status shows the result.
async fn sync(name: &str, client: &Client) -> Result<GitSource, Failure> {
    let target = target(name)?;
    request_poll(&target, client).await?;
    wait_for_status(&target, client, |source| {
        let request = source.metadata.annotations.as_ref().and_then(|all| all.get(RECONCILE_REQUESTED_AT));
        source.status.as_ref().is_some_and(|status| {
            status.last_handled_reconcile_at.as_ref() == request
                && status.common.summary != Some(Summary::Progressing)
        })
    })
    .await
}

/// Waits for a status that belongs to the current spec and meets the condition.
async fn wait_for_status(
    target: &Target,
    client: &Client,
    is_met: fn(&GitSource) -> bool,
) -> Result<GitSource, Failure> {
    let waiting = async {
        loop {
            let source = client.get_as::<GitSource>(target).await?;
            let observed = source.status.as_ref().and_then(|status| status.common.observed_generation);
            if observed == source.metadata.generation && is_met(&source) {
                return Ok::<_, Failure>(source);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    wait::timeout(client, SYNC_TIMEOUT, Box::pin(waiting)).await.unwrap_or_else(|| {
        Err(Failure::new(Exit::TimedOut, format!("{target} is still syncing"))
            .hint("see `hearth git status`"))
    })
}

async fn set_suspended(name: &str, suspend: bool, client: &Client, out: &Output) -> Outcome {
    let target = target(name)?;
    client.patch(&target, &json!({ "spec": { "suspend": suspend } })).await?;
    // Once a suspension is reported, no further object is written.
    let source = wait_for_status(&target, client, |_| true).await?;
    let result = if suspend { "suspended" } else { "resumed" };
    out.record(&target, result);
    out.line(&format!("{target} {result}"));
    if suspend { Ok(Exit::Done) } else { status::report_sync(&source, out) }
}

async fn disconnect(name: &str, dry_run: bool, client: &Client, out: &Output) -> Outcome {
    let target = target(name)?;
    let source = client.get_as::<GitSource>(&target).await?;
    if !dry_run {
        client.delete(&target).await?;
        // Another Secret belongs to the admin who created it.
        if let Some(secret) = source.spec.credentials.filter(|secret| *secret == format!("git-{name}")) {
            let secret = crate::resource::parse_one(&[format!("secret/{secret}")], SYSTEM)?;
            if client.find(&secret).await?.is_some() {
                client.delete(&secret).await?;
            }
        }
    }
    out.record(&target, "disconnected");
    out.add_fields(json!({ "dryRun": dry_run }));
    let suffix = if dry_run { " (dry run)" } else { "" };
    out.line(&format!("{target} disconnected; its objects stay on the server{suffix}"));
    Ok(Exit::Done)
}
