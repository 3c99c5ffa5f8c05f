//! The agent's listening sockets.

use std::fs::{self, Permissions};
use std::io::ErrorKind;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, chown};
use std::path::Path;

use anyhow::{Context, ensure};
use hearth_engine::reserve;
use tokio::net::UnixListener;

/// Listens on a socket that only this user and `group` can use. It replaces the socket of a dead agent atomically.
pub fn bind(path: &Path, group: u32) -> anyhow::Result<UnixListener> {
    replace(path, group).with_context(|| format!("listening on {}", path.display()))
}

fn replace(path: &Path, group: u32) -> anyhow::Result<UnixListener> {
    let directory = path.parent().context("the path has no directory")?;
    fs::DirBuilder::new().recursive(true).mode(0o755).create(directory)?;
    let found = fs::metadata(directory)?;
    let is_private = found.uid() == rustix::process::geteuid().as_raw() && found.mode() & 0o022 == 0;
    ensure!(is_private, "other users can write to its directory; give it to root, with mode 755");
    ensure!(
        std::os::unix::net::UnixStream::connect(path).is_err(),
        "another agent is running; stop it first"
    );

    // Nobody else can enter, so it needs no further directory, for which a full disk would have no room.
    if found.mode() & 0o077 == 0 {
        let staged = path.with_extension("staged");
        let _ = fs::remove_file(&staged);
        return place(&staged, path, group);
    }
    // Nobody can connect in here before the socket has its group and mode.
    let staging = path.with_extension("new");
    match fs::remove_dir_all(&staging) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error.into()),
        _ => fs::DirBuilder::new().mode(0o700).create(&staging)?,
    }
    let listener = place(&staging.join("s"), path, group)?;
    fs::remove_dir(&staging)?;
    Ok(listener)
}

fn place(staged: &Path, path: &Path, group: u32) -> anyhow::Result<UnixListener> {
    let listener = reserve::retry(staged, || UnixListener::bind(staged))?;
    chown(staged, None, Some(group))?;
    fs::set_permissions(staged, Permissions::from_mode(0o660))?;
    fs::rename(staged, path)?;
    Ok(listener)
}
