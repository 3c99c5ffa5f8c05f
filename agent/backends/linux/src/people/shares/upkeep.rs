//! The work for shares that Samba does not do: it empties recycle bins, converts names and renews the announcement.
//!
//! It is no step of a controller, because a step is recorded first and a bin must be emptied on a full disk too.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use hearth_backends::BackendError;
use hearth_backends::folders::SHARE_MOUNT_PREFIX;
use hearth_trees::directory::Directory;

use super::announcement;
use super::discovery::Discovery;
use super::names::Conversions;
use super::recycle_bin::{self, Bin};
use crate::base::program;
use crate::base::transient::host_path;

/// Somebody who deletes files to make room waits this long for it. A pass reads no bin while there is enough space.
const INTERVAL: Duration = Duration::from_secs(5);
/// How often all files in the bins are read.
const EXPIRY_INTERVAL: Duration = Duration::from_secs(600);

pub struct Upkeep {
    mount_dir: PathBuf,
    conversions: Conversions,
    last_expiry: Option<SystemTime>,
    /// The mounts whose disks were in use at the last pass.
    in_use: Vec<PathBuf>,
}

impl Upkeep {
    /// For the shares of the folders that are mounted in `mount_dir`.
    pub fn new(mount_dir: PathBuf) -> Self {
        Self { mount_dir, conversions: Conversions::default(), last_expiry: None, in_use: Vec::new() }
    }

    /// Runs in the background until the process ends.
    pub fn start(mut self) {
        std::thread::spawn(move || {
            let mut reported = Vec::new();
            let mut discovery = Discovery::default();
            loop {
                std::thread::sleep(INTERVAL);
                discovery.run_once();
                let errors = self.run_once(SystemTime::now());
                for error in errors.iter().filter(|error| !reported.contains(*error)) {
                    tracing::warn!(%error, "cannot look after a share");
                }
                reported = errors;
            }
        });
    }

    /// Does what is due, and returns what failed.
    pub fn run_once(&mut self, now: SystemTime) -> Vec<BackendError> {
        let mounts = self.list_mounts();
        let in_use = super::bins_in_use::select(&mounts);
        // A disk may be awake only for the minutes of its backup.
        if in_use.iter().any(|mount| !self.in_use.contains(mount)) {
            self.last_expiry = None;
        }
        let mut errors = self.empty_bins(&in_use, now);
        self.in_use = in_use;
        errors.extend(announcement::renew_if_requested().err());
        if !mounts.is_empty() && program::is_installed("smbd") {
            errors.extend(self.conversions.run(&mounts).err());
        }
        errors
    }

    /// Without the mount points on which nothing is mounted yet, and those of a NAS that does not answer.
    fn list_mounts(&self) -> Vec<PathBuf> {
        let device = |path: &Path| {
            // From the kernel's memory, since a combined disk would read its parts.
            let flags = rustix::fs::AtFlags::STATX_DONT_SYNC;
            let found = rustix::fs::statx(rustix::fs::CWD, path, flags, rustix::fs::StatxFlags::empty());
            found.ok().map(|it| (it.stx_dev_major, it.stx_dev_minor))
        };
        let root = host_path(&self.mount_dir);
        let paths = crate::base::kernel::list(&root).unwrap_or_default();
        let names = paths.iter().filter_map(|path| path.file_name()?.to_str());
        let names = names
            .filter(|name| name.starts_with(SHARE_MOUNT_PREFIX))
            .filter(|name| crate::base::remote::check(&self.mount_dir.join(name)).is_ok())
            .filter(|name| device(&root.join(name)) != device(&root));
        names.map(|name| self.mount_dir.join(name)).collect()
    }

    /// A bin that was switched off is still emptied.
    fn empty_bins(&mut self, mounts: &[PathBuf], now: SystemTime) -> Vec<BackendError> {
        let is_recent = |last| now.duration_since(last).is_ok_and(|age| age < EXPIRY_INTERVAL);
        let is_due = !self.last_expiry.is_some_and(is_recent);
        if is_due {
            self.last_expiry = Some(now);
        }
        let (mut bins, mut errors) = (Vec::new(), Vec::new());
        for mount in mounts {
            if is_due && let Ok(share) = Directory::open_root(&host_path(mount)) {
                errors.extend(
                    crate::people::files::remove_abandoned(share.fd(), now)
                        .err()
                        .map(|it| it.message().to_owned()),
                );
            }
            let opened = Directory::open_root(&host_path(mount)).and_then(|share| Bin::open(share.fd()));
            let expired = opened.and_then(|bin| {
                let Some(bin) = bin else { return Ok(0) };
                let removed = if is_due { bin.remove_expired(now) } else { Ok(0) };
                bins.push(bin);
                removed
            });
            match expired {
                Ok(0) => {}
                Ok(files) => {
                    tracing::info!(files, share = %mount.display(), "removed expired files from a recycle bin")
                }
                Err(error) => {
                    errors.push(format!("cannot empty the recycle bin of {}: {error}", mount.display()))
                }
            }
        }
        bins.sort_by_key(Bin::disk);
        for bins in bins.chunk_by(|a, b| a.disk() == b.disk()) {
            match recycle_bin::make_room(bins, now) {
                Ok(0) => {}
                Ok(files) => tracing::info!(files, "removed files from recycle bins, because space is short"),
                Err(error) => errors.push(format!("cannot make room in a recycle bin: {error}")),
            }
        }
        errors.into_iter().map(BackendError::Failed).collect()
    }
}
