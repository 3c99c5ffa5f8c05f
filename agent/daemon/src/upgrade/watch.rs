//! Probes a version on trial from a process of the previous version, and records the decision.

use std::net::Ipv4Addr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use axum::extract::State;
use axum::http::StatusCode;
use hearth_link::handshake;
use hearth_patience::Stopwatch;
use rustix::process::{Pid, Signal, kill_process, test_kill_process};
use tokio::net::TcpStream;

use super::POLL_INTERVAL;
use super::directory::Directory;
use super::plan::{Phase, Step, Trial};
use super::trial::{Decision, Health, Probes};
use crate::membership::Membership;
use crate::systemd::Notifier;
use crate::{Agent, Config, launch, probe};

/// The only request between versions, so it is the same in every protocol.
pub(crate) const READY_PATH: &str = "/readyz";
/// Shorter than that of the probe, so that a server that hangs is not taken for an agent that hangs.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// Ready once the server accepts requests, has started the proxy, and has reached the agent, which it cannot with another
/// protocol. Another program on the proxy's port is no fault of the version. A joined machine needs its link instead.
pub(crate) async fn ready(State(agent): State<Arc<Agent>>) -> StatusCode {
    let server = hearth_patience::timeout(ANSWER_TIMEOUT, async {
        if agent.link.is_joined() {
            return agent.link.problem().is_none();
        }
        let proxy = (Ipv4Addr::LOCALHOST, agent.config.edge_http_port);
        launch::is_server_ready(&agent.config).await && TcpStream::connect(proxy).await.is_ok()
    });
    match agent.mirror.last_contact().is_some() && server.await == Some(true) {
        true => StatusCode::OK,
        false => StatusCode::SERVICE_UNAVAILABLE,
    }
}

pub(super) async fn observe(config: &Config) -> Health {
    let docker = Path::new(config.docker.trim_start_matches("unix://"));
    match probe::status(&config.agent_socket(), READY_PATH).await {
        None => Health::AgentSilent,
        Some(200) => Health::Healthy,
        // A relay has neither Docker nor a server, so only its agent can be at fault.
        Some(_) if config.is_relay => Health::AgentSilent,
        Some(_) if is_server_away(config).await => Health::ServerAway,
        Some(_) if probe::status(docker, "/_ping").await == Some(200) => Health::ServerNotReady,
        Some(_) => Health::DockerUnavailable,
    }
}

/// Runs until the trial or the agent ends. An agent that fails is killed; the next start returns to the old version.
pub async fn watch(config: &Config, agent: i32) -> Result<()> {
    let agent = Pid::from_raw(agent.max(0)).context("--pid needs the process ID of the agent")?;
    let directory = Directory::of(config);
    let Some(mut trial) = directory.load()?.trial else { return Ok(()) };
    let (start, mut stopwatch, mut probes) = (Instant::now(), Stopwatch::start(), Probes::default());
    // The trial judges a silent agent, also on an overloaded machine, where the limit of systemd would come first.
    let mut starting = Notifier::extend_start();
    loop {
        let health = observe(config).await;
        starting = starting.filter(|_| health == Health::AgentSilent);
        let decision = probes.add(health, start.elapsed(), stopwatch.elapsed());
        if test_kill_process(agent).is_err() {
            return Ok(());
        }
        match (record(&directory, &mut trial, &decision), decision) {
            (Ok(false), _) | (Ok(true), Decision::Passed) => return Ok(()),
            // If it could not be recorded, the number of starts ends the trial.
            (_, Decision::Failed(_)) => return Ok(kill_process(agent, Signal::KILL)?),
            _ => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}

/// False if the record has moved on, so that the decision is about an earlier start.
pub(super) fn record(directory: &Directory, trial: &mut Trial, decision: &Decision) -> Result<bool> {
    let _lock = directory.lock()?;
    let mut record = directory.load()?;
    if record.trial.as_ref() != Some(trial) {
        return Ok(false);
    }
    match decision {
        Decision::Undecided => {}
        // Otherwise, reboots without Docker would count as crashes.
        Decision::Postponed => record.enter(Phase::Running { starts: 0 }),
        Decision::Passed => record.complete(Step::Pass(trial.version.clone())),
        Decision::Failed(reason) => record.complete(Step::Fail(trial.version.clone(), reason.clone())),
    }
    if record.trial.as_ref() != Some(trial) {
        directory.save(&record)?;
        if let Some(changed) = &record.trial {
            trial.clone_from(changed);
        }
        directory.clean_up(&record)?;
    }
    Ok(true)
}

/// Whether this is a joined machine whose server does not answer. A version on trial is not to blame for that.
async fn is_server_away(config: &Config) -> bool {
    let Ok(Some(Membership { name, addresses, .. })) = Membership::load(&config.agent_dir()) else {
        return false;
    };
    let Some(&address) = addresses.first() else { return true };
    !matches!(tokio::time::timeout(handshake::TIMEOUT, handshake::upgrade(address, &name)).await, Ok(Ok(_)))
}
