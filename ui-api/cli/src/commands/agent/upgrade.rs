//! `hearth agent upgrade`: what the launcher calls. The launchers of other versions do too, so nothing may be renamed.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use hearth_agent::upgrade;
use serde_json::json;

use super::Agent;
use crate::exit::Exit;
use crate::output::Output;

#[derive(Debug, Args)]
pub(crate) struct Upgrade {
    /// The executable that the package installs.
    #[arg(long, default_value = "/usr/bin/hearth", value_name = "FILE")]
    installed: PathBuf,
    #[command(subcommand)]
    command: UpgradeCommand,
}

#[derive(Debug, Subcommand)]
enum UpgradeCommand {
    /// Show which version runs, and why.
    Status {
        /// Wait until a change of version has ended.
        #[arg(long)]
        wait: bool,
    },
    /// Try the version again that failed.
    Retry {
        /// Switch to it without a copy of the stores, and never return.
        #[arg(long)]
        force: bool,
    },
    /// Continue a change of version, and print the executable to start.
    #[command(hide = true)]
    Prepare,
    /// Decide whether the version on trial works.
    #[command(hide = true)]
    Watch {
        /// The process of its agent.
        #[arg(long)]
        pid: i32,
    },
}

pub(super) async fn run(agent: &Agent, args: &Upgrade, out: &Output) -> anyhow::Result<Exit> {
    let config = agent.config()?;
    match args.command {
        UpgradeCommand::Status { wait } => {
            if wait {
                out.line("Waiting for Hearth to start...");
            }
            let (text, works) = upgrade::status(&config, &args.installed, wait).await?;
            out.answer(json!({ "works": works, "message": text }));
            text.lines().for_each(|line| out.line(line));
            return Ok(if works { Exit::Done } else { Exit::Unhealthy });
        }
        UpgradeCommand::Retry { force } => {
            upgrade::retry(&config.data_dir, force)?;
            out.add_fields(json!({ "result": "requested" }));
            out.line("The agent tries that version again when it has finished its work.");
        }
        UpgradeCommand::Prepare => out.line(&upgrade::prepare(&config, args.installed.clone()).await?),
        UpgradeCommand::Watch { pid } => upgrade::watch(&config, pid).await?,
    }
    Ok(Exit::Done)
}
