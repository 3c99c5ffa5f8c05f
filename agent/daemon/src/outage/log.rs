//! Keeps the record of outages. The agent's directory has it for the next boot, and the runtime directory for its readers.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use hearth_agent_client::outages::{self, Cause, FILE_NAME, Outage};
use hearth_engine::private_file;
use hearth_meta::Timestamp;

use crate::Config;

const MAX_OUTAGES: usize = 30;

pub(super) struct Log {
    durable: PathBuf,
    /// It is in memory, so it is also current while the disk is full.
    published: PathBuf,
}

impl Log {
    pub(super) fn of(config: &Config) -> Self {
        Self { durable: config.agent_dir().join(FILE_NAME), published: config.run_dir.join(FILE_NAME) }
    }

    /// Brings the record back after a boot.
    pub(super) fn publish(&self) {
        if !self.published.exists()
            && let Ok(outages) = outages::load(&self.durable)
            && !outages.is_empty()
        {
            self.save(&outages);
        }
    }

    /// An outage with the same cause goes on, as after a restart of the agent.
    pub(super) fn begin(&self, cause: Cause, since: Timestamp) {
        if outages::find_current(&self.load()) == Some(cause) {
            return;
        }
        self.end(since);
        let mut outages = self.load();
        outages.push(Outage { cause, since, until: None });
        self.save(&outages[outages.len().saturating_sub(MAX_OUTAGES)..]);
    }

    /// After a reboot, commands must not name the cause that it has removed.
    pub(super) fn end_other(&self, cause: Cause, now: Timestamp) {
        if outages::find_current(&self.load()) != Some(cause) {
            self.end(now);
        }
    }

    pub(super) fn end(&self, now: Timestamp) {
        let mut outages = self.load();
        if let Some(last) = outages.last_mut().filter(|outage| outage.until.is_none()) {
            last.until = Some(now.max(last.since));
            self.save(&outages);
        }
    }

    /// The next outage replaces a damaged record.
    fn load(&self) -> Vec<Outage> {
        outages::load(&self.published).unwrap_or_default()
    }

    fn save(&self, outages: &[Outage]) {
        let write = || -> io::Result<()> {
            let (json, staged) = (serde_json::to_vec(outages)?, self.published.with_extension("new"));
            fs::write(&staged, &json)?;
            fs::set_permissions(&staged, Permissions::from_mode(0o644))?;
            fs::rename(&staged, &self.published)?;
            private_file::write(&self.durable, &json)
        };
        if let Err(error) = write() {
            tracing::warn!(%error, "cannot save the record of outages");
        }
    }
}
