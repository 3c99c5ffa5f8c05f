//! Runs `install.sh`, and reads how it has ended, also in a later agent than the one that started it.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;

use hearth_backends::BackendError;

use crate::base::private_files::{load, remove, save};
use crate::base::program::run_long;
use crate::base::transient::Unit;

/// A package may change anything. The limit is for an installer that hangs, which would keep all updates waiting.
const UNIT: Unit = Unit { name: "update", properties: &["RuntimeMaxSec=3h", "Nice=10"] };

const SCRIPT: &str = concat!(include_str!("kernels.sh"), include_str!("install.sh"));

pub(super) const INTERRUPTED: &str = "it was interrupted; try again";

pub(super) struct Installer {
    pub(super) directory: PathBuf,
}

pub(super) enum Outcome {
    Running,
    Succeeded { age: Duration },
    Failed(String),
}

impl Installer {
    pub(super) fn files(&self) -> PathBuf {
        self.directory.join("files")
    }

    /// Must precede the record of a new attempt, which would otherwise get the result of the last one.
    pub(super) fn reset(&self) -> Result<(), BackendError> {
        save(&self.directory.join("lock"), "", 0o600)?;
        remove(&self.directory.join("result"))
    }

    pub(super) fn run(&self, root: &Path, arguments: &[&str]) -> Result<(), String> {
        let (directory, root) = (self.directory.to_string_lossy(), root.to_string_lossy());
        let lock = format!("{directory}/lock");
        // With -o, a service that the installer starts does not inherit the lock.
        let command = ["flock", "-o", &lock, "sh", "-c", SCRIPT, "sh", &directory, &root];
        run_long(&UNIT, &[&command[..], arguments].concat(), "")
            .map_err(|error| format!("{INTERRUPTED} ({})", error.message()))
    }

    pub(super) fn outcome(&self) -> Result<Outcome, BackendError> {
        if File::open(self.directory.join("lock")).is_ok_and(|lock| lock.try_lock_shared().is_err()) {
            return Ok(Outcome::Running);
        }
        let result = self.directory.join("result");
        Ok(match load(&result)?.as_deref().map(str::trim) {
            None | Some("") => Outcome::Failed(INTERRUPTED.into()),
            Some("0") => {
                // A clock that was set back must not keep the result young.
                let written = result.metadata().and_then(|it| it.modified());
                let age = written.map(|it| it.elapsed().unwrap_or_else(|ahead| ahead.duration()));
                Outcome::Succeeded { age: age.unwrap_or_default() }
            }
            Some(_) => Outcome::Failed(self.last_error()),
        })
    }

    fn last_error(&self) -> String {
        let path = self.directory.join("log");
        let log = fs::read(&path).unwrap_or_default();
        let log = String::from_utf8_lossy(&log);
        let line = log.lines().rev().find_map(|line| line.strip_prefix("E: ")).or(log.lines().last());
        format!(
            "{}; see {}",
            line.unwrap_or("the installer has failed").trim_end_matches('.'),
            path.display()
        )
    }
}
