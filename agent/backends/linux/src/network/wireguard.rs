//! What the tunnel and both ends of the link to a relay do with an interface of WireGuard.

use std::path::Path;

use hearth_backends::BackendError;
use hearth_meta::{Time, Timestamp};
use serde_json::Value;

use crate::base::{private_files, program};

/// Routers forget a mapping after 30 seconds at the earliest.
pub(crate) const KEEPALIVE_SECONDS: &str = "25";
const MAX_NAME_LENGTH: usize = 15;

/// `name_prefix` keeps the interfaces of several servers on one machine apart.
pub(crate) fn interface_name(purpose: &str, name_prefix: &str) -> String {
    format!("{purpose}-{name_prefix}").chars().take(MAX_NAME_LENGTH).collect()
}

/// The interface as `ip` describes it.
pub(crate) fn find(name: &str) -> Result<Option<Value>, BackendError> {
    let command = ["ip", "-json", "address", "show", "dev", name];
    let output = program::output(&command, "")?;
    match serde_json::from_slice::<[Value; 1]>(&output.stdout) {
        Ok([link]) => Ok(Some(link)),
        Err(_) if String::from_utf8_lossy(&output.stderr).contains("does not exist") => Ok(None),
        Err(_) => Err(program::failure(&command, &output)),
    }
}

/// Creates the interface, which is down, with the kernel's WireGuard or else with `wireguard-go`.
pub(crate) fn create(name: &str) -> Result<(), BackendError> {
    if program::run(&["ip", "link", "add", "dev", name, "type", "wireguard"], "").is_err() {
        program::require("wireguard-go", "wireguard-go")?;
        program::run(&["wireguard-go", name], "")?;
    }
    Ok(())
}

/// Returns the private key in this file, which is created once.
pub(crate) fn ensure_key(file: &Path) -> Result<String, BackendError> {
    let key = private_files::load(file)?.map_or_else(|| program::run(&["wg", "genkey"], ""), Ok)?;
    private_files::save(file, &key, 0o600).map(|()| key)
}

/// Reads the time of a handshake from `wg show NAME dump`, which prints 0 if there was none.
pub(crate) fn parse_handshake(seconds: &str) -> Option<Time> {
    let seconds = seconds.parse().ok().filter(|seconds| *seconds > 0)?;
    Timestamp::from_second(seconds).ok().map(Time)
}
