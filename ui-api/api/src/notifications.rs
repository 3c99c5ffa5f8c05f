//! `POST /hearth/v1/notifications/NAMESPACE/NAME/test`: sends a message through a NotificationChannel.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct TestResult {
    /// Why the message was not delivered; absent if the channel's server has accepted it.
    pub failure: Option<String>,
}
