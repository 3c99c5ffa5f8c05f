//! Upgrades and downgrades of Hearth itself, as a recorded transaction (see `docs/operate/upgrade.md`).
//!
//! The agent only exits when it is `replaced`. The launcher does the rest with the last version that worked: [`prepare()`]
//! before every start, and [`watch()`] beside an agent on trial. The decisions are in `plan` and `trial`.
//!
//! The previous version decides, because the new one may not even execute. dpkg is not rolled back, since the old
//! package may be unavailable and dpkg may be locked.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use hearth_agent_client::mirror::messages::HeldVersion;
use hearth_backends::{BackendError, Containers};
use hearth_docker::Docker;
use hearth_kinds::machine::updates::HeldRelease;
use hearth_linux::system::releases::{LinuxReleases, LoadVersions, Versions};

use crate::disk::DataDisks;
use crate::{Agent, Config, launch};

mod directory;
mod plan;
mod prepare;
mod replaced;
mod status;
mod stores;
#[cfg(test)]
mod tests;
mod trial;
mod watch;

use directory::Directory;
use prepare::{Machine, Mode, Preparation};
use replaced::Replacement;
pub use status::status;
pub use watch::watch;
pub(crate) use watch::{READY_PATH, ready};

/// The launcher sets this to the installed executable, of which the agent runs a copy.
const INSTALLED_VARIABLE: &str = "HEARTH_INSTALLED";
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A server that keeps the agent busy must not prevent an upgrade.
const WORK_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// A Docker that hangs must not keep the agent from starting.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(40);

/// Returns the line `MODE EXECUTABLE` for the launcher.
pub async fn prepare(config: &Config, installed: PathBuf) -> Result<String> {
    let _ = tracing_subscriber::fmt().with_ansi(false).with_writer(std::io::stderr).try_init();
    if DataDisks::default().find_missing(&config.data_dir).is_some() {
        // The versions are on that disk. The installed one only waits for it.
        return Ok(format!("{:?} {}", Mode::Blocked, installed.display()));
    }
    let _starting = crate::systemd::Notifier::extend_start();
    let (mode, executable) =
        Preparation { directory: Directory::of(config), installed, machine: config }.run().await?;
    Ok(format!("{mode:?} {}", executable.display()))
}

/// Ends the hold of a version that failed. The running agent then exits for it.
pub fn retry(data_dir: &Path, force: bool) -> Result<()> {
    let directory = Directory { data_dir: data_dir.to_owned() };
    let _lock = directory.lock()?;
    let mut record = directory.load()?;
    let held = record.held.take().context("no version has failed, so there is nothing to retry")?;
    record.forced = force.then_some(held.version);
    directory.save(&record)
}

/// Completes when another executable is installed and the agent has finished and recorded its work.
pub(crate) async fn replaced(agent: &Agent) {
    wait_for_other_executable(&agent.config).await;
    // Stopping would cancel slow steps, such as the one that installs this very package.
    let idle = async {
        while !agent.mirror.engine().is_idle() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    let _ = tokio::time::timeout(WORK_TIMEOUT, idle).await;
}

pub(crate) async fn wait_for_other_executable(config: &Config) {
    let Ok(installed) =
        std::env::var(INSTALLED_VARIABLE).map(PathBuf::from).or_else(|_| std::env::current_exe())
    else {
        return std::future::pending().await;
    };
    let mut replacement = Replacement::new(Directory::of(config), "/proc/self/exe".into(), installed);
    loop {
        // A file that is missing or unreadable replaces nothing.
        let check = move || (!replacement.check().unwrap_or(false)).then_some(replacement);
        match tokio::task::spawn_blocking(check).await.expect("comparing files does not panic") {
            Some(unchanged) => replacement = unchanged,
            None => return tracing::info!("the executable was replaced"),
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// The version of the package that this process came from, whichever is installed now.
pub(crate) fn running_version() -> String {
    std::env::current_exe()
        .and_then(|executable| std::fs::read_to_string(executable.with_file_name("version")))
        .unwrap_or_else(|_| env!("CARGO_PKG_VERSION").to_owned())
}

/// Whether the earlier version may still return.
pub(crate) fn is_on_trial(data_dir: &Path) -> Result<bool> {
    Ok(Directory { data_dir: data_dir.to_owned() }.load()?.trial.is_some())
}

pub(crate) fn find_held_version(data_dir: &Path) -> Option<HeldVersion> {
    let held = Directory { data_dir: data_dir.to_owned() }.load().ok()?.held?;
    Some(HeldVersion { version: held.version.name, reason: held.reason })
}

/// Only an agent that the launcher has started looks for new versions.
pub(crate) fn connect_releases(config: &Config) -> LinuxReleases {
    let (directory, running) = (Directory::of(config), running_version());
    let is_launched = std::env::var_os(INSTALLED_VARIABLE).is_some() || directory.join("current").exists();
    let versions: LoadVersions = Arc::new(move || {
        let record = directory.load().map_err(|error| BackendError::Unavailable(format!("{error:#}")))?;
        let failed = record.held.map(|held| HeldRelease { version: held.version.name, reason: held.reason });
        Ok(Versions { running: running.clone(), on_trial: record.trial.is_some(), armed: None, failed })
    });
    LinuxReleases::new("/".into(), config.agent_dir().join("updates"), is_launched.then_some(versions))
}

pub(crate) async fn remove_server(config: &Config) -> Result<()> {
    config.remove_server().await
}

impl Machine for &Config {
    fn check_executes(&self, executable: &Path) -> Result<()> {
        Ok(hearth_linux::check_executes(executable)?)
    }

    async fn remove_server(&self) -> Result<()> {
        if self.is_relay {
            return Ok(());
        }
        let (docker, name) = (Docker::connect(&self.docker)?, launch::container::name(self));
        launch::directories::forbid_start(self);
        let removal = async {
            if docker.find_server(&name).await?.is_some_and(|server| server.digest.is_some()) {
                docker.stop(&name, launch::STOP_GRACE).await?;
                docker.remove(&name).await?;
            }
            Ok::<_, BackendError>(())
        };
        Ok(hearth_patience::timeout(REMOVAL_TIMEOUT, removal).await.context("Docker timed out")??)
    }
}
