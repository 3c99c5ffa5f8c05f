//! Notices that the agent's executable was replaced. The agent then exits; it never asks the init for a restart.

use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

use anyhow::Result;

use super::directory::{Directory, load_digest, load_version};
use super::plan::{Step, Version, plan};

/// Inode, size and time of change. The content is read only after one of them changed.
type Stamp = (u64, u64, i64, i64);

pub(super) struct Replacement {
    directory: Directory,
    running: PathBuf,
    installed: PathBuf,
    stamp: Option<Stamp>,
    /// The installed version, and whether it differs from the running one.
    compared: Option<(Version, bool)>,
}

impl Replacement {
    pub(super) fn new(directory: Directory, running: PathBuf, installed: PathBuf) -> Self {
        Self { directory, running, installed, stamp: None, compared: None }
    }

    /// Whether the next start would try another executable.
    pub(super) fn check(&mut self) -> Result<bool> {
        let file = self.installed.metadata()?;
        let stamp = (file.ino(), file.len(), file.ctime(), file.ctime_nsec());
        if self.stamp.replace(stamp) != Some(stamp) {
            // It may still be being written.
            self.compared = None;
            return Ok(false);
        }
        let (installed, differs) = match &mut self.compared {
            Some(compared) => compared,
            unknown => {
                let installed = load_version(&self.installed)?;
                let differs = installed.digest != load_digest(&self.running)?;
                if !differs {
                    end_hold(&self.directory, &installed)?;
                }
                unknown.insert((installed, differs))
            }
        };
        Ok(*differs && self.directory.load()?.hold_of(installed).is_none())
    }
}

/// Installing the running version again ends a hold, and needs no restart.
fn end_hold(directory: &Directory, installed: &Version) -> Result<()> {
    let _lock = directory.lock()?;
    let mut record = directory.load()?;
    if plan(&record, installed) == Some(Step::EndHold) {
        record.complete(Step::EndHold);
        directory.save(&record)?;
    }
    Ok(())
}
