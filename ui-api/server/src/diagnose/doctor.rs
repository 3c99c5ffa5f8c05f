//! `hearth doctor`: checks everything the server depends on, and says what to do about each problem.
//!
//! A running server checks itself (`online`). If no server can start, `offline` checks its data directory and the machine.
//! Checks change nothing.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

mod agent;
mod backends;
mod disk_space;
mod firewall;
mod certificates;
mod clock;
mod store;
mod objects;
mod online;
mod offline;

pub use clock::ClockReading;
pub(crate) use clock::confirm_clock;
pub use offline::check_data_dir;
pub use online::{ServerParts, check_server};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CheckStatus {
    Ok,
    /// It works, but somebody should have a look.
    Warning,
    Failure,
}

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// The part that was checked, in one word.
    pub name: String,
    pub status: CheckStatus,
    pub message: String,
    /// What to do about it; empty if nothing is wrong.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub next: String,
}

impl Check {
    pub fn ok(name: &str, message: impl Into<String>) -> Self {
        Self { name: name.into(), status: CheckStatus::Ok, message: message.into(), next: String::new() }
    }

    pub fn warning(name: &str, message: impl Into<String>, next: impl Into<String>) -> Self {
        Self { status: CheckStatus::Warning, next: next.into(), ..Self::ok(name, message) }
    }

    pub fn failure(name: &str, message: impl Into<String>, next: impl Into<String>) -> Self {
        Self { status: CheckStatus::Failure, next: next.into(), ..Self::ok(name, message) }
    }
}

/// All checks as JSON.
pub fn to_value(checks: &[Check]) -> Value {
    let is_healthy = checks.iter().all(|check| check.status != CheckStatus::Failure);
    json!({ "isHealthy": is_healthy, "checks": checks })
}
