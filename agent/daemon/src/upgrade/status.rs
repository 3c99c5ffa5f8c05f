//! Which version runs and why, for the output of apt and for a rescue.

use std::path::Path;
use std::time::Duration;

use anyhow::Result;
use hearth_patience::Stopwatch;

use super::POLL_INTERVAL;
use super::directory::{Directory, load_version};
use super::plan::{Phase, Record, Version, plan};
use super::trial::Health;
use super::watch::observe;
use crate::Config;
use crate::disk::DataDisks;

/// Enough for a trial that fails at its limit, and the return.
const WAIT_LIMIT: Duration = Duration::from_secs(240);
/// A Docker that is busy or just starting is not absent.
const DOCKER_WAIT: Duration = Duration::from_secs(30);

/// Sentences for root, and whether the installed version works. With `wait`, a change of version is awaited first.
pub async fn status(config: &Config, installed: &Path, wait: bool) -> Result<(String, bool)> {
    if let Some(missing) = DataDisks::default().find_missing(&config.data_dir) {
        return Ok((format!("Hearth does not run, because {missing}."), false));
    }
    let (directory, installed) = (Directory::of(config), load_version(installed)?);
    let (mut stopwatch, mut docker_deadline) = (Stopwatch::start(), DOCKER_WAIT);
    loop {
        let (record, health) = (directory.load()?, observe(config).await);
        let now = stopwatch.elapsed();
        let is_settled = plan(&record, &installed).is_none();
        let is_final = match health {
            Health::Healthy => is_settled,
            Health::DockerUnavailable | Health::ServerAway if now < docker_deadline => false,
            Health::DockerUnavailable | Health::ServerAway => is_settled || is_on_trial(&record, &installed),
            Health::AgentSilent | Health::ServerNotReady => {
                docker_deadline = now + DOCKER_WAIT;
                false
            }
        };
        if is_final || !wait || now >= WAIT_LIMIT {
            let works = is_settled && health == Health::Healthy && record.held.is_none();
            return Ok((describe(&record, &installed, health), works));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn is_on_trial(record: &Record, version: &Version) -> bool {
    record
        .trial
        .as_ref()
        .is_some_and(|trial| trial.version == *version && matches!(trial.phase, Phase::Running { .. }))
}

fn describe(record: &Record, installed: &Version, health: Health) -> String {
    let state = match health {
        Health::Healthy => "is running",
        Health::DockerUnavailable => "is waiting for Docker; install or start it",
        Health::ServerAway => "is waiting for the server that it has joined; see `hearth agent status`",
        Health::ServerNotReady => "is not ready; see `hearth doctor` and `docker logs hearth-server`",
        Health::AgentSilent => "does not answer; see `journalctl -u hearth-agent`",
    };
    let current = record.current.as_ref().unwrap_or(installed);
    let (old, new) = (&current.name, &installed.name);
    match record.hold_of(installed) {
        Some(held) => format!(
            "Hearth {new} failed: {}.\nHearth {old} was kept and {state}.\n\
             Install another version, or try again with: /usr/lib/hearth/launcher retry",
            held.reason
        ),
        None if is_on_trial(record, installed) => format!("Hearth {new} is on trial and {state}."),
        None if current == installed => format!("Hearth {old} {state}."),
        None => format!("Hearth {old} {state}. Version {new} starts when the agent has finished its work."),
    }
}
