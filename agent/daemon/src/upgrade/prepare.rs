//! Carries out the plan before an agent starts, and chooses its executable.

use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use super::directory::{Directory, load_version};
use super::plan::{Record, Step, plan};

/// What a change of version needs besides files.
pub(super) trait Machine {
    fn check_executes(&self, executable: &Path) -> Result<()>;
    async fn remove_server(&self) -> Result<()>;
}

/// How the launcher starts the executable. It reads these names.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Mode {
    Current,
    Trial,
    /// Nothing could be recorded, for example on a full disk.
    Blocked,
}

pub(super) struct Preparation<M> {
    pub directory: Directory,
    pub installed: PathBuf,
    pub machine: M,
}

impl<M: Machine> Preparation<M> {
    pub(super) async fn run(&self) -> Result<(Mode, PathBuf)> {
        let _locks = (self.directory.lock()?, self.directory.lock_store("agent")?);
        let result = self.run_steps().await;
        let record = self.directory.load()?;
        if let Err(error) = self.directory.clean_up(&record) {
            tracing::warn!("cannot remove old versions: {error:#}");
        }
        // Until a return is complete, the stores are fit for no version.
        if let Some(trial) = record.trial {
            return Ok((result?, self.directory.executable(&trial.version)));
        }
        let mode = result.inspect_err(|error| tracing::error!("cannot change the version: {error:#}"));
        let current = record.current.map(|version| self.directory.executable(&version));
        Ok((mode.unwrap_or(Mode::Blocked), current.unwrap_or_else(|| self.installed.clone())))
    }

    async fn run_steps(&self) -> Result<Mode> {
        let mut record = self.directory.load()?;
        let installed =
            load_version(&self.installed).or_else(|error| record.last_installed().cloned().ok_or(error))?;
        if let (Some(current), None) = (&record.current, &record.trial)
            && !self.directory.executable(current).try_exists()?
        {
            // Somebody deleted it, so there is nothing to return to.
            record = Record::default();
        }
        while let Some(step) = plan(&record, &installed) {
            let step = match (self.act(&step).await, step) {
                (Err(error), Step::Begin(version) | Step::Adopt(version)) if record.current.is_some() => {
                    Step::Fail(version, format!("{error:#}"))
                }
                (result, step) => result.map(|()| step)?,
            };
            tracing::info!(?step, "changing the version");
            let is_start = matches!(step, Step::Start(_));
            record.complete(step);
            self.directory.save(&record)?;
            if is_start {
                return Ok(Mode::Trial);
            }
        }
        Ok(Mode::Current)
    }

    pub(super) async fn act(&self, step: &Step) -> Result<()> {
        if let Step::Adopt(version) | Step::Begin(version) = step {
            self.directory.keep(version, &self.installed)?;
            self.machine.check_executes(&self.directory.executable(version)).context("it cannot execute")?;
        }
        let change_stores = match step {
            Step::Begin(_) => Directory::copy_stores,
            Step::SetAside => Directory::set_stores_aside,
            Step::Restore => Directory::restore_stores,
            _ => return Ok(()),
        };
        let _lock = self.stop_server().await?;
        change_stores(&self.directory)
    }

    /// Without Docker, the store's lock shows that the server does not run, and keeps it from starting.
    async fn stop_server(&self) -> Result<Option<File>> {
        match self.machine.remove_server().await {
            Ok(()) => Ok(None),
            Err(error) => self.directory.lock_store("server").context(error),
        }
    }
}
