//! Adding a machine to the home.

use hearth_meta::Time;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The body of `POST /hearth/v1/machines/NAME/token`.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct JoinTokenRequest {
    /// Whether the machine is outside the home, and connects through the WireGuard of remote access.
    #[serde(default)]
    pub remote: bool,
}

/// What lets one computer join. It is shown only once, and ends every earlier token of that machine.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct JoinToken {
    pub token: String,
    /// What to run on that computer.
    pub command: String,
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub expires_at: Time,
}
