//! The settings and the state of Tailscale, whose client also works with a Headscale server.

use hearth_meta::name::check_host_name;
use hearth_meta::text::field;
use hearth_meta::{Problem, Text, Time};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const TAILSCALE_SERVER: &str = "https://controlplane.tailscale.com";

/// The settings of Tailscale.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct TailscaleSettings {
    /// The address of a Headscale server, such as `https://headscale.example.org`. Defaults to Tailscale's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub login_server: Option<String>,
}

/// Observed state of Tailscale.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct TailscaleStatus {
    /// How far it has come.
    pub state: TailscaleState,
    /// The page on which an admin adds this machine to their network. Anybody who has the link can do that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_in_url: Option<String>,
    /// The name of this machine in that network, at which the dashboard answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The IPv4 address of this machine in that network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// When an admin has to sign in again. Absent if the key does not expire.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub key_expires_at: Option<Time>,
    /// What a person has to do or know.
    #[serde(flatten, with = "field::advice", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub advice: Vec<Text>,
}

/// How far Tailscale has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum TailscaleState {
    /// The machine does not have the program.
    #[default]
    NotInstalled,
    /// `tailscaled` does not answer.
    Unknown,
    /// An admin has to open `signInUrl`.
    NeedsSignIn,
    /// The owner of the network has to accept this machine.
    NeedsAcceptance,
    /// It was turned off at the machine.
    Stopped,
    /// It is signed in, and not connected yet.
    Connecting,
    /// Devices in the network reach this machine.
    Connected,
}

impl TailscaleSettings {
    /// Without a slash at its end.
    pub fn server(&self) -> &str {
        self.login_server.as_deref().unwrap_or(TAILSCALE_SERVER).trim_end_matches('/')
    }

    pub(super) fn validate(&self) -> Option<Problem> {
        let is_valid = self.server().strip_prefix("https://").is_some_and(|rest| {
            let (host, port) = rest.split_once(':').unwrap_or((rest, "443"));
            check_host_name(host).is_ok() && port.parse::<u16>().is_ok()
        });
        let message = "must be an address such as https://headscale.example.org, without a path";
        (!is_valid).then(|| Problem::new("spec.tailscale.loginServer", message))
    }
}
