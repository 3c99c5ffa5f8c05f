//! The data directory of a server that the agent launches: `server/`, beside the agent's `agent/`.
//!
//! That server has no privileges, and root must not lend it any by following its links or trusting its files. It also
//! could not open files that root leaves there. So commands work on this directory only as its owner.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use hearth_server::config::Config;
use hearth_server::serve::ServeOptions;

use super::exit::Failure;

pub(crate) fn is_server_dir(dir: &Path) -> bool {
    dir.canonicalize().is_ok_and(|dir| dir.ends_with("server") && dir.with_file_name("agent").is_dir())
}

/// The server's directory, given itself or its parent; `None` without an agent.
fn find(data_dir: &Path) -> Option<PathBuf> {
    [data_dir.to_owned(), data_dir.join("server")].into_iter().find(|dir| is_server_dir(dir))
}

/// The directory with the store that `--data-dir` means.
pub(crate) fn resolve(data_dir: &Path) -> Result<PathBuf, Failure> {
    let Some(dir) = find(data_dir) else { return Ok(data_dir.to_owned()) };
    if dir.metadata().is_ok_and(|found| found.uid() == rustix::process::geteuid().as_raw()) {
        return Ok(dir);
    }
    Err(Failure::usage(format!("{} belongs to the server's account", dir.display()))
        .hint("run the same command with `sudo -u hearth`, with files that this account can access"))
}

/// The settings for a command that reads the machine as the server would.
pub(crate) fn load_config(options: ServeOptions) -> Result<Config, Failure> {
    let mut config = Config::resolve(options).map_err(|problems| Failure::usage(problems.join("; ")))?;
    if config.agent.is_none() && find(&config.data_dir).is_some() {
        config.agent = Some("/run/hearth/agent.sock".into());
        config.docker = "unix:///run/hearth/docker.sock".into();
    }
    config.data_dir = resolve(&config.data_dir)?;
    Ok(config)
}
