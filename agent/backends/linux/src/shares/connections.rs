//! Lists and closes the connections to shares.

use hearth_backends::BackendError;
use hearth_backends::shares::Connection;
use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

/// Every connection, with the process that serves its device.
pub(super) fn list() -> Result<Vec<(Pid, Connection)>, BackendError> {
    let status = super::run(&["smbstatus", "--json"])?;
    parse(&status)
        .ok_or_else(|| BackendError::Unavailable("cannot parse the output of `smbstatus --json`".into()))
}

/// Ends the processes, since Samba can close a share only for everybody. Devices reconnect to what they may still use.
pub(super) fn close(share: &str, has_lost_right: impl Fn(&str) -> bool) -> Result<(), BackendError> {
    for (process, connection) in list()? {
        if connection.share == share && has_lost_right(&connection.user) {
            match kill_process(process, Signal::TERM) {
                Ok(()) | Err(Errno::SRCH) => {}
                Err(error) => {
                    return Err(BackendError::Failed(format!(
                        "cannot disconnect {}: {error}",
                        connection.user
                    )));
                }
            }
        }
    }
    Ok(())
}

fn parse(status: &str) -> Option<Vec<(Pid, Connection)>> {
    let status: Value = serde_json::from_str(&status[status.find('{')?..]).ok()?;
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let connections = status["tcons"].as_object()?.values().map(|tcon| {
        let connection = Connection {
            share: text(&tcon["service"]).to_lowercase(),
            user: text(&status["sessions"][tcon["session_id"].as_str()?]["username"]),
            machine: text(&tcon["machine"]),
            since: text(&tcon["connected_at"]),
        };
        Some((Pid::from_raw(tcon["server_id"]["pid"].as_str()?.parse().ok()?)?, connection))
    });
    connections.collect()
}
