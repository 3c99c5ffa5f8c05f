//! The notification channels that the server gives to the agent, and the request that the agent gives to its sandbox.
//!
//! The types that contain credentials don't implement `Debug`, so that they can't be logged by accident.

use std::collections::BTreeMap;

use hearth_kinds::notification_channel::{Destination, OutageReason, QuietHours};
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};
use url::Url;

use super::Cause;

/// Takes [`Channels`], which replace the agent's copy, and returns [`Verdicts`].
pub const CHANNELS_PATH: &str = "/v1/outages/channels";
const MAX_UID_BYTES: usize = 64;
const MAX_URL_BYTES: usize = 2000;
const MAX_CREDENTIAL_BYTES: usize = 4096;
const MAX_RECIPIENTS: usize = 10;
const MAX_TIME_BYTES: usize = "22:00".len();

/// By the UID of the NotificationChannel.
pub type Channels = BTreeMap<String, Channel>;
/// Whether each channel can report outages, by UID.
pub type Verdicts = BTreeMap<String, OutageReason>;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Channel {
    /// It contains the URL itself, and never the name of a Secret.
    pub destination: Destination,
    pub credentials: Option<Credentials>,
    pub quiet_hours: Option<QuietHours>,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Credentials {
    Password { username: String, password: String },
    Token(String),
}

/// What a notification is about. It contains no text, because the sender's messages are compiled in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Alert {
    /// `None` if the server or Docker is running but doesn't respond.
    pub cause: Option<Cause>,
    /// Identifies the outage, and decides nothing.
    pub since: Timestamp,
    pub is_over: bool,
}

/// The first line of the sender's standard input.
#[derive(Serialize, Deserialize)]
pub struct SendRequest {
    pub channel: Channel,
    pub alert: Alert,
}

impl Channel {
    /// Whether the channel is complete and within all limits.
    pub fn is_valid(&self, uid: &str) -> bool {
        let Self { destination, credentials, quiet_hours } = self;
        let credential_bytes = match credentials {
            Some(Credentials::Password { username, password }) => username.len() + password.len(),
            Some(Credentials::Token(token)) => token.len(),
            None => 0,
        };
        let url = destination.web_address().and_then(|address| address.url.as_deref()).unwrap_or_default();
        let time_bytes = quiet_hours.as_ref().map_or(0, |hours| hours.start.len().max(hours.end.len()));
        (1..=MAX_UID_BYTES).contains(&uid.len())
            && uid.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
            && credential_bytes <= MAX_CREDENTIAL_BYTES
            && url.len() <= MAX_URL_BYTES
            && time_bytes <= MAX_TIME_BYTES
            && destination.mail.as_ref().is_none_or(|mail| (1..=MAX_RECIPIENTS).contains(&mail.to.len()))
            && destination.transport().is_ok()
            && self.endpoint().is_some()
    }

    /// The host and TCP port of the channel's service.
    pub fn endpoint(&self) -> Option<(String, u16)> {
        if let Some(mail) = &self.destination.mail {
            return Some((mail.host.to_lowercase(), mail.port()));
        }
        let url = Url::parse(self.destination.web_address()?.url.as_deref()?).ok()?;
        Some((url.host_str()?.trim_matches(['[', ']']).to_owned(), url.port_or_known_default()?))
    }
}
