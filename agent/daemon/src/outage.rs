//! Explains at the usual address why the server does not run, and records that for commands and for the server.
//!
//! [`alerts`] notifies the admins of a long outage.
//!
//! While the server runs, the page holds no socket and no timer: the launcher wakes it. During an outage `listen` takes the
//! server's place behind the proxy, and the proxy's port if that is free. Both are given up as soon as the socket of
//! Docker or of the server accepts a connection again. Docker opens its socket before it starts any container.

use std::path::Path;
use std::time::Duration;

use hearth_agent_client::outages::Cause;
use hearth_docker::Docker;
use hearth_docker::system::ServerState;
use hearth_engine::Key;
use hearth_engine::store::DiskSpace;
use hearth_kinds::HomeNetwork;
use hearth_kinds::home_network::{self, HomeNetworkSpec};
use hearth_meta::Timestamp;
use tokio::net::UnixStream;
use tokio::time::{Instant, sleep};

use crate::config::proxy_data;
use crate::launch::container;
use crate::{Agent, Config, probe};

pub(crate) mod alerts;
mod listen;
mod log;
mod page;
#[cfg(test)]
mod tests;

use listen::Responder;
use log::Log;

/// How often the cause is looked for.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How soon the port is free after Docker has opened its socket.
const RELEASE_INTERVAL: Duration = Duration::from_millis(50);
/// A restart of Docker, and the replacement of the server's container, are no outages.
const STOP_PATIENCE: Duration = Duration::from_secs(5);
/// A first start loads images, and an upgrade may convert the store.
const START_PATIENCE: Duration = Duration::from_mins(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Observation {
    ServerRuns,
    Down(Cause),
    /// Docker starts, stops or hangs. It may be about to give the port to a container.
    Unknown,
}

/// Runs until the future is dropped.
pub(crate) async fn run(agent: &Agent) {
    Log::of(&agent.config).publish();
    loop {
        // Boxed, so that it takes memory only while it runs.
        Box::pin(follow(agent)).await;
        agent.launcher.reconciled.notified().await;
    }
}

/// Returns once the server runs.
async fn follow(agent: &Agent) {
    let (config, log) = (&agent.config, Log::of(&agent.config));
    let mut first = (Observation::Unknown, Instant::now(), Timestamp::now());
    loop {
        let observed = observe(config, false).await;
        if observed != first.0 {
            first = (observed, Instant::now(), Timestamp::now());
            if let Observation::Down(cause) = observed {
                log.end_other(cause, first.2);
            }
        }
        match observed {
            Observation::ServerRuns => return log.end(Timestamp::now()),
            Observation::Down(cause) if first.1.elapsed() >= patience(cause) => {
                tracing::warn!(cause = cause.title().as_str(), "the server is down");
                log.begin(cause, first.2);
                let responder = Responder { cause, home: load_home(agent) };
                tokio::select! {
                    () = responder.serve(config) => {}
                    () = wait_for_return(config, cause) => {}
                    () = wait_for_other_cause(config, cause) => {}
                }
                // Any other outage goes on if Docker has merely failed to answer.
                if cause == Cause::DockerStopped {
                    log.end(Timestamp::now());
                }
                first.0 = Observation::Unknown;
            }
            _ => sleep(POLL_INTERVAL).await,
        }
    }
}

fn patience(cause: Cause) -> Duration {
    match cause {
        Cause::DockerStopped | Cause::ServerStopped => STOP_PATIENCE,
        Cause::DiskFull | Cause::ServerFailing => START_PATIENCE,
    }
}

/// While the page is shown, the socket behind the proxy says nothing about the server.
async fn observe(config: &Config, is_page_shown: bool) -> Observation {
    // On a full disk, the server runs without its socket for root.
    let behind_proxy = proxy_data(&config.data_dir).join("run/api.sock");
    if has_server_socket(config).await || !is_page_shown && probe::is_listening(&behind_proxy).await {
        return Observation::ServerRuns;
    }
    if !has_docker_socket(config).await {
        return Observation::Down(Cause::DockerStopped);
    }
    let Ok(docker) = Docker::connect(&config.docker) else { return Observation::Unknown };
    let Ok(server) = docker.find_server(&container::name(config)).await else { return Observation::Unknown };
    Observation::Down(match server.map(|server| server.state) {
        Some(ServerState::Stopped) => Cause::ServerStopped,
        _ if DiskSpace::of(&config.data_dir).is_ok_and(|space| space.is_low()) => Cause::DiskFull,
        _ => Cause::ServerFailing,
    })
}

async fn has_server_socket(config: &Config) -> bool {
    probe::is_listening(&config.server_dir().join("hearth.sock")).await
}

async fn has_docker_socket(config: &Config) -> bool {
    let socket = Path::new(config.docker.trim_start_matches("unix://"));
    !UnixStream::connect(socket).await.is_err_and(|error| probe::is_absent(&error))
}

/// Asks Docker nothing, since it answers only after it has started its containers.
async fn wait_for_return(config: &Config, cause: Cause) {
    while !(has_server_socket(config).await
        || cause == Cause::DockerStopped && has_docker_socket(config).await)
    {
        sleep(RELEASE_INTERVAL).await;
    }
}

async fn wait_for_other_cause(config: &Config, cause: Cause) {
    while observe(config, true).await == Observation::Down(cause) {
        sleep(POLL_INTERVAL).await;
    }
}

/// Before the server has declared it, only the networks that always count are at home.
fn load_home(agent: &Agent) -> HomeNetwork {
    let stored = agent.store.get(&Key::of::<HomeNetwork>("", home_network::NAME));
    stored.and_then(|home| home.typed::<HomeNetwork>().ok()).unwrap_or_else(|| {
        let spec = HomeNetworkSpec { profile: agent.config.profile, ..HomeNetworkSpec::default() };
        HomeNetwork::new(home_network::NAME, spec)
    })
}
