//! The settings and the state of IPv6, over which a home is reached without a public IPv4 address.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The settings of IPv6.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase")]
pub struct Ipv6Settings {
    /// Whether the router is asked to let the ports in use through its firewall.
    pub open_ports: bool,
}

/// Observed state of IPv6.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Ipv6Status {
    /// The public IPv6 address of this machine. Absent until an admin has approved that it is published.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Whether the router has agreed to let the ports through.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub are_ports_opened: bool,
}
