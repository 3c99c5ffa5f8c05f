//! The machine itself, under `/hearth/v1/machine`.

use hearth_kinds::machine::updates::UpdateReport;
use hearth_meta::ObjectRef;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `GET /hearth/v1/machine`: the machine's current settings. Use the Machine and NetworkChange kinds to
/// change them.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MachineSettings {
    pub host_name: String,
    pub time_zone: String,
    /// The time zones available on the machine.
    pub time_zones: Vec<String>,
    /// The network interfaces. The one that connects to the router comes first.
    pub interfaces: Vec<MachineInterface>,
    /// The HTTP port of the dashboard and the apps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http_port: Option<u16>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MachineInterface {
    pub name: String,
    /// The IP address and prefix length, such as `192.168.1.20/24`.
    pub address: Option<String>,
    pub gateway: Option<String>,
    pub name_servers: Vec<String>,
    /// Whether the IP address is static. False if the router assigns it.
    pub is_fixed: bool,
    /// Whether ifupdown, NetworkManager or systemd-networkd manages the interface.
    pub can_change: bool,
}

/// The body of `POST /hearth/v1/machine/power`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PowerRequest {
    pub action: PowerAction,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PowerAction {
    Restart,
    SwitchOff,
}

/// `GET /hearth/v1/machine/updates`, and the response of the requests below that path.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MachineUpdates {
    #[serde(flatten)]
    pub report: UpdateReport,
    /// A running backup or other operation. Installations and restarts wait until it has finished.
    pub waits_for: Option<ObjectRef>,
    /// Whether automatic security updates are off until an admin sets `spec.updates.security` of the Machine `main`.
    #[serde(default)]
    pub is_security_undecided: bool,
}

/// The body of `POST /hearth/v1/machine/updates/hearth`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReleaseRequest {
    /// The version whose release notes the user has seen. It must match the available version.
    pub version: String,
}
