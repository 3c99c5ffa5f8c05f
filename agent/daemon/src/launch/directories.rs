//! The directories that the server's container mounts. Only root can change their parents.

use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};

use crate::config::proxy_data;
use crate::{Account, Config};

/// An empty directory without which Docker cannot start the container. So after a reboot or a return to an older version,
/// no server opens the store before the running agent has checked its container.
pub(super) fn start_permit(config: &Config) -> PathBuf {
    config.run_dir.join("server-checked")
}

pub(super) fn allow_start(config: &Config) -> io::Result<()> {
    fs::create_dir_all(start_permit(config))
}

pub(crate) fn forbid_start(config: &Config) {
    // It is absent after a reboot.
    let _ = fs::remove_dir(start_permit(config));
}

pub(super) fn ensure(config: &Config) -> io::Result<()> {
    ensure_directory(&config.server_dir(), config.account, 0o700)?;
    let agent = Account { uid: rustix::process::geteuid().as_raw(), ..config.account };
    ensure_directory(&proxy_data(&config.data_dir), agent, 0o710)
}

fn ensure_directory(path: &Path, Account { uid, gid }: Account, mode: u32) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    let found = path.metadata()?;
    if (found.uid(), found.gid(), found.mode() & 0o7777) != (uid, gid, mode) {
        chown(path, Some(uid), Some(gid))?;
        fs::set_permissions(path, Permissions::from_mode(mode))?;
    }
    Ok(())
}
