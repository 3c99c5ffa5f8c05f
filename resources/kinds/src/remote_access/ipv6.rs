//! The settings and the state of IPv6, over which a home is reached without a public IPv4 address.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The settings of IPv6.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase")]
pub struct Ipv6Settings {
    /// Whether the router is asked to let the ports in use through its firewall.
    pub open_ports: bool,
    /// Whether the home's own IPv4 address is left unpublished. It is for a shared address that Hearth cannot recognise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub only: bool,
}

/// Observed state of IPv6.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Ipv6Status {
    /// The public IPv6 address of this machine. Absent until an admin has approved that it is published, and while the
    /// machine has none. There should then be no AAAA record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Whether the router has agreed to let all ports in use through.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub are_ports_opened: bool,
    /// The ports that the router has agreed to let through, such as `51820/udp`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub opened_ports: Vec<String>,
    /// Whether the home has no IPv4 address that devices reach, so that there should be no A record. Otherwise a missing
    /// `status.publicAddress` is unknown, and the record stays.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_ipv4_unreachable: bool,
}
