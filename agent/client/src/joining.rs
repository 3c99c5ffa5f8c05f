//! Root's requests to join a home and to leave it. The agent exits after each, and continues when it is started again.

use serde::{Deserialize, Serialize};

/// The token as a text.
pub const JOIN_PATH: &str = "/v1/link/join";
pub const LEAVE_PATH: &str = "/v1/link/leave";
/// Answered with a [`LinkStatus`], or `null` on a machine that has its own server.
pub const STATUS_PATH: &str = "/v1/link/status";

#[derive(Debug, Serialize, Deserialize)]
pub struct LinkStatus {
    /// The name of the Machine.
    pub name: String,
    /// Why it does not work with its server at present.
    pub problem: Option<String>,
}
