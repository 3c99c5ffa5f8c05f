//! The repair commands of `hearth configuration`, which resolve conflicts between the store and the machine.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use clap::{Args, Subcommand};
use hearth_api::endpoints::backups::{AcceptStore, AdoptResources, ShowRecoveryStatus};
use hearth_api::endpoints::diagnose::ShowManifests;
use hearth_api::recover::{AdoptRequest, AdoptionReport, OrphanDecision, RecoveryStatus, RefusedItem};
use hearth_engine::{Clock, SystemClock};
use hearth_server::config::{Config, ServeOptions};
use hearth_server::machine;
use hearth_server::recover::rebuild::{RebuildReport, rebuild};
use hearth_server::recover::store_condition::check_store;
use serde_json::json;

use crate::client::{Client, ConnectionOptions, RawResponse, parse_known};
use crate::commands::json_flag::OutputFormat;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

mod orphans;
mod manifests;
mod status;

use orphans::Orphans;

/// An adoption reads every resource on the machine.
const ADOPTION_TIMEOUT: Duration = Duration::from_secs(300);

#[derive(Debug, Subcommand)]
pub(super) enum RepairCommand {
    /// Show what needs a decision or repair, and the commands to run.
    Status(Status),
    /// Accept a restored configuration database and re-enable automatic changes.
    Accept,
    /// Remove orphaned containers and other resources that are no longer in the configuration.
    RemoveOrphans {
        #[command(flatten)]
        orphans: Orphans,
        /// Show what would be deleted, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    /// Keep orphaned resources, and do not ask about them again.
    KeepOrphans(Orphans),
    /// Delete resources whose files were removed from the manifests directory.
    RemoveUndeclared {
        /// Show what would be deleted, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    /// Keep resources that are no longer in the manifests directory, until that list changes.
    KeepUndeclared,
    /// Recover apps and data that exist on this machine but not in the configuration database.
    Adopt(Adopt),
    /// Rebuild a lost configuration database from what is on this machine. The server must be stopped.
    Rebuild(Box<Rebuild>),
}

#[derive(Debug, Args)]
pub(super) struct Status {
    /// Check this data directory; its server must be stopped.
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Output format.
    #[arg(short, long, value_name = "json", hide_possible_values = true)]
    output: Option<OutputFormat>,
}

#[derive(Debug, Args)]
pub(super) struct Adopt {
    /// What to recover: an app name, app/NAMESPACE/NAME, volume/NAME, an instance's UID, or "system".
    #[arg(value_name = "ITEM", required_unless_present = "all")]
    items: Vec<String>,
    /// Recover everything except deleted apps.
    #[arg(long, conflicts_with = "items")]
    all: bool,
}

#[derive(Debug, Args)]
pub(super) struct Rebuild {
    #[command(flatten)]
    settings: ServeOptions,
    /// ID of the lost database, if this machine has resources from several databases.
    #[arg(long, value_name = "ID")]
    lineage: Option<String>,
    /// Write the new database. Without this flag, only a preview is shown.
    #[arg(long)]
    yes: bool,
}

fn suggest_offline_status(failure: Failure) -> Failure {
    failure.hint("if the server does not start, run `hearth configuration status --data-dir DIR`")
}

async fn connect(connection: &ConnectionOptions<'_>) -> Result<Client, Failure> {
    connection.client().await.map_err(suggest_offline_status)
}

pub(super) async fn run(command: RepairCommand, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    match command {
        RepairCommand::Status(Status { data_dir: Some(dir), output }) => {
            let dir = crate::server_dir::resolve(&dir)?;
            print_offline_status(&dir, output, out).await
        }
        RepairCommand::Status(Status { output, .. }) => {
            let client = connect(connection).await?;
            let answer = client
                .call_raw(ShowRecoveryStatus {})
                .await
                .map_err(|error| suggest_offline_status(error.into()))?;
            let status = answer.parse()?;
            let folder = client.call(ShowManifests {}).await?.manifests;
            match output {
                Some(OutputFormat::Json) => out.json(&answer.json),
                None => {
                    status::server_lines(&status).iter().for_each(|line| out.line(line));
                    if let Some(folder) = &folder {
                        manifests::print_status(folder, out);
                        crate::commands::overrides::print_of_source(None, &client, out).await?;
                    }
                }
            }
            let needs_decision = orphans::need_decision(&status.questions)
                || folder.as_ref().is_some_and(manifests::needs_decision);
            let is_healthy = status.observe_only.is_none() && status.disk.is_none() && !needs_decision;
            Ok(if is_healthy { Exit::Done } else { Exit::Unhealthy })
        }
        RepairCommand::Accept => accept(&connect(connection).await?, out).await,
        RepairCommand::RemoveOrphans { orphans, dry_run: true } => {
            orphans::preview(&orphans, &connect(connection).await?, out).await
        }
        RepairCommand::RemoveOrphans { orphans, .. } => {
            orphans::decide(&orphans, OrphanDecision::Remove, &connect(connection).await?, out).await
        }
        RepairCommand::KeepOrphans(args) => {
            orphans::decide(&args, OrphanDecision::Keep, &connect(connection).await?, out).await
        }
        RepairCommand::RemoveUndeclared { dry_run: true } => {
            manifests::preview(&connect(connection).await?, out).await
        }
        RepairCommand::RemoveUndeclared { .. } => {
            manifests::decide(true, &connect(connection).await?, out).await
        }
        RepairCommand::KeepUndeclared => manifests::decide(false, &connect(connection).await?, out).await,
        RepairCommand::Adopt(args) => {
            let client = connect(connection).await?.with_minimum_timeout(ADOPTION_TIMEOUT);
            print_adoption(
                client.call_raw(AdoptResources { body: AdoptRequest { items: args.items } }).await?,
                out,
            )
        }
        RepairCommand::Rebuild(args) => rebuild_store(*args, out).await,
    }
}

async fn accept(client: &Client, out: &Output) -> Outcome {
    let before: RecoveryStatus = parse_known(&client.call_raw(ShowRecoveryStatus {}).await?.json);
    if before.observe_only.is_none() {
        out.add_fields(json!({ "result": "unchanged" }));
        out.note("automatic changes are already enabled; there is nothing to accept");
        return Ok(Exit::Done);
    }
    let after: RecoveryStatus = parse_known(&client.call_raw(AcceptStore {}).await?.json);
    out.add_fields(
        json!({ "result": "accepted", "tokens": before.tokens, "revocations": after.revocations }),
    );
    if !after.revocations.is_empty() {
        out.line("This access was revoked, or may have been, after the copy was made:");
        after.revocations.iter().for_each(|line| out.line(&format!("  {line}")));
    }
    out.note("accepted; automatic changes are enabled again; see `hearth get all -A`");
    Ok(Exit::Done)
}

async fn print_offline_status(dir: &Path, output: Option<OutputFormat>, out: &Output) -> Outcome {
    let condition = check_store(dir).await;
    match output {
        Some(OutputFormat::Json) => out.json(&condition.to_value()),
        None => status::store_lines(&condition).iter().for_each(|line| out.line(line)),
    }
    Ok(if condition.state == "Ready" { Exit::Done } else { Exit::Unhealthy })
}

fn print_adoption(answer: RawResponse<AdoptionReport>, out: &Output) -> Outcome {
    let AdoptionReport { adopted, refused, missing } = answer.parse()?;
    out.answer(answer.json);
    adopted.iter().for_each(|item| out.line(&format!("{item} recovered")));
    missing.iter().for_each(|item| out.line(&format!("  missing: {item}")));
    refused.iter().for_each(|RefusedItem { item, reason }| out.message(&format!("{item}: {reason}")));
    if refused.is_empty() && adopted.is_empty() {
        out.note("nothing to recover");
    }
    Ok(if refused.is_empty() { Exit::Done } else { Exit::Conflict })
}

async fn rebuild_store(args: Rebuild, out: &Output) -> Outcome {
    let config = crate::server_dir::load_config(args.settings)?;
    let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
    let failed = |error: anyhow::Error| {
        let next = format!("hearth configuration status --data-dir {}", config.data_dir.display());
        Failure::new(Exit::Rejected, format!("{error:#}")).hint(next)
    };
    let backends = machine::connect_backends(&config, &clock).map_err(failed)?;
    let result = Box::pin(rebuild(&config, &backends, clock, args.lineage.as_deref(), args.yes)).await;
    let report = result.map_err(failed)?;
    print_rebuild(&report, args.yes, &config, out);
    Ok(Exit::Done)
}

fn print_rebuild(report: &RebuildReport, was_written: bool, config: &Config, out: &Output) {
    let RebuildReport { lineage, apps, missing, aside, .. } = report;
    let aside = aside.as_ref().map(|folder| folder.to_string_lossy());
    out.answer(json!({ "lineage": lineage, "apps": apps, "missing": missing, "oldFiles": aside, "isWritten": was_written }));
    let (verb, dir) = (if was_written { "Restored" } else { "Would restore" }, config.data_dir.display());
    out.line(&format!("Configuration database {} with {} apps", report.lineage, report.apps.len()));
    report.apps.iter().for_each(|app| out.line(&format!("  {verb}: app {app}")));
    report.missing.iter().for_each(|item| out.line(&format!("  Not restored: {item}")));
    if let Some(aside) = &report.aside {
        out.line(&format!("The old files were moved to {}", aside.display()));
    }
    out.line("Next steps");
    if was_written {
        let start = hearth_server::installation::start_command_for(&config.data_dir);
        out.line(&format!("  {start}   (makes no changes yet)"));
        out.line("  hearth configuration status");
        out.line("  hearth configuration accept");
    } else {
        out.line(&format!("  hearth configuration rebuild --data-dir {dir} --yes"));
    }
}
