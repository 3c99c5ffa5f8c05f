//! `POST /hearth/v1/notifications/NAMESPACE/NAME/test`: sends a message through a NotificationChannel.
//! `POST /hearth/v1/mail/test`: sends a mail through the MailServer.

use hearth_kinds::notification_channel::OutageCoverage;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct TestResult {
    /// Why the message was not delivered; absent if the channel's server has accepted it.
    pub failure: Option<String>,
    /// Whether the channel reports that Docker or the server is down. Absent for the SMTP server, and while unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outages: Option<OutageCoverage>,
}

/// The body of `POST /hearth/v1/mail/test`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MailTestRequest {
    /// The recipient's email address.
    pub to: String,
}
