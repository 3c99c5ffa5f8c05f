//! The subresource `exec` of a Pod, on the wire as Kubernetes has it: a WebSocket whose messages start with their channel.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The newest first. Only it has [`CLOSE`].
pub const PROTOCOLS: [&str; 2] = ["v5.channel.k8s.io", "v4.channel.k8s.io"];

pub const STDIN: u8 = 0;
pub const STDOUT: u8 = 1;
pub const STDERR: u8 = 2;
/// One `Status`, which says how the command has ended.
pub const STATUS: u8 = 3;
/// A [`TerminalSize`].
pub const RESIZE: u8 = 4;
/// Followed by the channel that has ended.
pub const CLOSE: u8 = 255;

const EXIT_CODE: &str = "ExitCode";

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct TerminalSize {
    pub width: u16,
    pub height: u16,
}

pub fn exit_status(code: u8) -> Value {
    if code == 0 {
        return json!({ "metadata": {}, "status": "Success" });
    }
    json!({
        "metadata": {}, "status": "Failure", "reason": "NonZeroExitCode",
        "message": format!("command terminated with exit code {code}"),
        "details": { "causes": [{ "reason": EXIT_CODE, "message": code.to_string() }] },
    })
}

/// `None` if the command did not run to its end.
pub fn find_exit_code(status: &Value) -> Option<u8> {
    if status["status"] == "Success" {
        return Some(0);
    }
    let cause = status["details"]["causes"].as_array()?.iter().find(|cause| cause["reason"] == EXIT_CODE)?;
    cause["message"].as_str()?.parse().ok()
}
