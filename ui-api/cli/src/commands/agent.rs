//! `hearth agent`: runs the agent, or talks to it as root.

use std::io::{ErrorKind, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::anyhow;
use clap::{Args, Subcommand};
use hearth_agent::{Account, Config};
use hearth_agent_client::Client;
use hearth_server::config::{IS_RELAY, ServeOptions};

use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

mod approve;
mod joining;
mod mirror;
mod ports;
mod relay;
mod upgrade;

/// Run the agent, the root service that manages the machine and starts the server.
#[derive(Debug, Args)]
pub(crate) struct Agent {
    /// Configuration file, shared with `hearth serve` [default: /etc/hearth/hearth.toml].
    #[arg(long, env = "HEARTH_CONFIG", hide_env_values = true, global = true, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Data directory for Hearth and its apps [default: /var/lib/hearth].
    #[arg(long, global = true, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Directory for the agent's sockets.
    #[arg(long, global = true, default_value = "/run/hearth", value_name = "DIR")]
    run_dir: PathBuf,
    /// System account that the server runs as, given as a name or UID:GID.
    #[arg(long, default_value = "hearth", value_name = "ACCOUNT")]
    account: String,
    /// Path to the Caddy executable.
    #[arg(long, default_value = "/usr/lib/hearth/caddy", value_name = "FILE")]
    caddy: PathBuf,
    /// Do not start the server; run it separately with `hearth serve --agent`.
    #[arg(long)]
    no_launch: bool,
    /// How often to check for drift (at most 10 minutes).
    #[arg(long, default_value = "10m", value_parser = hearth_meta::duration::parse, value_name = "DURATION")]
    resync_interval: Duration,
    #[command(subcommand)]
    pub(crate) command: Option<AgentCommand>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum AgentCommand {
    /// Serve an error page for five minutes when the agent cannot start.
    #[command(hide = true)]
    RecoveryPage,
    /// Receive backups from another Hearth server, as a child process of the agent.
    #[command(hide = true)]
    Receive,
    /// Create an ID-mapped mount for the agent.
    #[command(hide = true)]
    MapMount,
    /// Send one outage notification, in the agent's sandbox.
    #[command(hide = true)]
    Notify,
    /// Show the agent's version and its connection to the server.
    Status,
    /// Make the agent accept a restored or replaced configuration database.
    Adopt,
    /// Delete resources, such as shares, that only the previous configuration database had. Files are kept.
    Prune {
        /// Show what would be deleted, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    /// Show the status of a Hearth upgrade, or retry a failed one.
    Upgrade(upgrade::Upgrade),
    Ports(ports::Ports),
    Approve(approve::Approve),
    Approver(approve::Approver),
    Join(joining::Join),
    Leave(joining::Leave),
}

impl Agent {
    fn config(&self) -> anyhow::Result<Config> {
        let is_relay = hearth_server::config::is_relay(self.config.as_deref());
        let options = ServeOptions {
            config: self.config.clone(),
            data_dir: self.data_dir.clone(),
            // A relay is a rented machine, and the server's settings know no more than that.
            profile: is_relay.then(|| "hosted".to_owned()),
            ..ServeOptions::default()
        };
        let settings = hearth_server::config::Config::resolve(options)
            .map_err(|problems| anyhow!(problems.join("; ")))?;
        if is_relay {
            hearth_agent::relay::check_unused(&settings.data_dir)?;
        }
        Ok(Config {
            data_dir: settings.data_dir,
            run_dir: self.run_dir.clone(),
            docker: settings.docker,
            account: Account::find(&self.account)?,
            caddy: self.caddy.clone(),
            launches_server: !self.no_launch,
            is_relay,
            resync_interval: self.resync_interval.max(Duration::from_secs(1)),
            name_prefix: settings.name_prefix,
            listen: settings.listen,
            lan_listen: settings.lan_listen,
            edge_http_port: settings.edge_http_port,
            edge_https_port: settings.edge_https_port,
            route_ports: settings.route_ports,
            network_pool: settings.network_pool,
            profile: settings.profile,
            manifests: settings.manifests,
            log: settings.log,
        })
    }

    fn client(&self) -> Result<Client, Failure> {
        let config = self.config().map_err(|error| Failure::new(Exit::Rejected, format!("{error:#}")))?;
        match config.root_socket().try_exists() {
            Err(error) if error.kind() == ErrorKind::PermissionDenied => Err(Failure::new(
                Exit::Rejected,
                "this command must be run as root on the machine itself; use sudo",
            )),
            _ => Ok(Client::new(config.root_socket())),
        }
    }
}

async fn recovery_page(args: &Agent) -> Outcome {
    // Invalid settings may be the reason why the agent fails.
    let (data_dir, port) = args
        .config()
        .map_or(("/var/lib/hearth".into(), 80), |config| (config.data_dir, config.edge_http_port));
    let served = hearth_agent::recovery::serve(&data_dir, port).await;
    served.map(|()| Exit::Done).map_err(|error| Failure::new(Exit::Rejected, error.to_string()))
}

/// Runs the agent until it is stopped.
pub(crate) fn serve(args: &Agent) -> ExitCode {
    let Err(error) = args.config().and_then(hearth_agent::run) else { return ExitCode::SUCCESS };
    // Without standard error, the exit code still reports the failure.
    let _ = writeln!(std::io::stderr(), "error: {error:#}");
    ExitCode::FAILURE
}

pub(crate) async fn run(args: Agent, out: &Output) -> Outcome {
    let is_relay = args.config().is_ok_and(|config| config.is_relay);
    match &args.command {
        Some(AgentCommand::RecoveryPage) if is_relay => relay::pause_for_recovery().await,
        Some(AgentCommand::Status) if is_relay => relay::status(&args.client()?, out).await,
        Some(AgentCommand::Join(command)) if is_relay => relay::join(command, &args.client()?, out).await,
        Some(AgentCommand::Leave(command)) if is_relay => relay::leave(command, &args.client()?, out).await,
        Some(command) if is_relay && !matches!(command, AgentCommand::Upgrade(_)) => {
            Err(Failure::new(Exit::Rejected, IS_RELAY)
                .hint("run the command on your home server, or see `sudo hearth agent status`"))
        }
        Some(AgentCommand::RecoveryPage) => recovery_page(&args).await,
        Some(AgentCommand::Status) => mirror::status(&args.client()?, out).await,
        Some(AgentCommand::Join(command)) => joining::join(command, &args.client()?, out).await,
        Some(AgentCommand::Leave(command)) => joining::leave(command, &args.client()?, out).await,
        Some(AgentCommand::Ports(command)) => ports::run(&args, command, out).await,
        Some(AgentCommand::Adopt) => mirror::adopt(&args.client()?, out).await,
        Some(AgentCommand::Approve(command)) => approve::approve(command, &args.client()?, out).await,
        Some(AgentCommand::Approver(command)) => {
            approve::change_approver(command, &args.client()?, out).await
        }
        Some(AgentCommand::Prune { dry_run }) => mirror::prune(*dry_run, &args.client()?, out).await,
        Some(AgentCommand::Upgrade(command)) => upgrade::run(&args, command, out)
            .await
            .map_err(|error| Failure::new(Exit::Rejected, format!("{error:#}"))),
        Some(AgentCommand::Receive | AgentCommand::MapMount | AgentCommand::Notify) | None => {
            Err(Failure::usage("`hearth agent` cannot run inside another command"))
        }
    }
}
