//! `RemoteAccess`: the VPN, relay and IPv6 settings through which devices reach the server from outside the LAN. There
//! is at most one.
//!
//! The VPN is WireGuard or Tailscale. A relay is a VPS that forwards traffic to a server without a public IP address.

use std::net::{IpAddr, Ipv4Addr};

use hearth_meta::name::check_host_name;
use hearth_meta::text::field;
use hearth_meta::{Claim, CommonStatus, HasCommonStatus, KindInfo, Problem, Text};
use ipnet::Ipv4Net;
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Settings;
use crate::home_network::is_private;
use crate::kind::{Kind, Placement, Rights};
use crate::permissions::{Protocol, port_claim};

mod ipv6;
pub mod relay;
pub mod relay_code;
mod tailscale;

pub use ipv6::{Ipv6Settings, Ipv6Status};
pub use relay::{RelaySettings, RelayStatus};
pub use tailscale::{TailscaleSettings, TailscaleState, TailscaleStatus};

/// The name of the only RemoteAccess.
pub const NAME: &str = "home";
pub const DEFAULT_PORT: u16 = 51_820;
const MAX_STUN_SERVERS: usize = 4;

/// Desired state of RemoteAccess. Deleting it turns remote access off; existing devices work again when it is
/// turned back on.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "RemoteAccess",
    plural = "remoteaccesses",
    singular = "remoteaccess",
    status = "RemoteAccessStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Endpoint","type":"string","jsonPath":".status.endpoint","description":"VPN endpoint"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
pub struct RemoteAccessSpec {
    /// Enables WireGuard. No account is needed, but your network must be reachable from the internet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wireguard: Option<WireGuardSettings>,
    /// Signs this machine in to Tailscale or Headscale. Requires `tailscaled` on the machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tailscale: Option<TailscaleSettings>,
    /// Uses the public IP address of a VPS, for networks that are not reachable from the internet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub relay: Option<RelaySettings>,
    /// Publishes this machine's public IPv6 address, for the VPN and for public hostnames.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ipv6: Option<Ipv6Settings>,
}

/// WireGuard settings. Devices must be added again if the port, endpoint or network changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase")]
pub struct WireGuardSettings {
    /// The UDP port, on both this machine and the router.
    #[schemars(with = "i32", range(min = 1, max = 65535))]
    pub port: u16,
    /// Your public hostname or IP address. Defaults to the current public IP address. If set to
    /// `hearth-remote` in your Domain, Hearth keeps that DNS record up to date.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// Whether to request port forwarding from the router through UPnP or NAT-PMP.
    pub open_port: bool,
    /// The VPN subnet: a private /24 that is not used on your LAN. This machine gets the first address.
    pub network: String,
    /// STUN servers used to detect the public IP address if the router does not have it, each as `HOST:PORT`.
    pub stun_servers: Vec<String>,
}

impl Default for WireGuardSettings {
    fn default() -> Self {
        Self {
            port: DEFAULT_PORT,
            endpoint: None,
            open_port: false,
            network: "10.213.57.0/24".into(),
            stun_servers: ["stun.nextcloud.com:3478", "stun.cloudflare.com:3478"].map(String::from).into(),
        }
    }
}

/// Observed state of RemoteAccess.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct RemoteAccessStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// This machine's public key, while WireGuard is running.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_key: Option<String>,
    /// Where devices connect, as `HOST:PORT`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// The last known public IP address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_address: Option<String>,
    /// This machine's LAN address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lan_address: Option<String>,
    /// Whether the router accepted the port forwarding request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_port_opened: bool,
    /// Manual steps and notes for the user that Hearth cannot verify.
    #[serde(flatten, with = "field::advice", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub advice: Vec<Text>,
    /// The state of Tailscale, if it is turned on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tailscale: Option<TailscaleStatus>,
    /// The state of the relay connection, if there is a relay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub relay: Option<RelayStatus>,
    /// The state of IPv6, if it is turned on or the server is not reachable over IPv4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ipv6: Option<Ipv6Status>,
}

impl HasCommonStatus for RemoteAccessStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl RemoteAccess {
    /// Returns the relay's public IP address, once the agent has confirmed that this relay is approved.
    pub fn relay_address(&self) -> Option<Ipv4Addr> {
        let (relay, status) = (self.spec.relay.as_ref()?, self.status.as_ref()?.relay.as_ref()?);
        relay.parse_address().filter(|_| status.address.as_ref() == Some(&relay.address))
    }
}

impl WireGuardSettings {
    /// The STUN servers that are not built in, and so need an approval.
    pub fn list_other_stun_servers(&self) -> Vec<String> {
        let built_in = Self::default().stun_servers;
        self.stun_servers.iter().filter(|server| !built_in.contains(server)).cloned().collect()
    }

    fn validate(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        if let Some(Err(message)) = self.endpoint.as_deref().map(check_endpoint) {
            problems.push(Problem::new("spec.wireguard.endpoint", message));
        }
        if self.parse_network().is_none() {
            let message = "must be a private network of 256 addresses, such as 10.213.57.0/24";
            problems.push(Problem::new("spec.wireguard.network", message));
        }
        if self.stun_servers.len() > MAX_STUN_SERVERS
            || !self.stun_servers.iter().all(|it| is_stun_server(it))
        {
            let message = format!("must be at most {MAX_STUN_SERVERS} servers such as stun.example.org:3478");
            problems.push(Problem::new("spec.wireguard.stunServers", message));
        }
        problems
    }

    pub fn parse_network(&self) -> Option<Ipv4Net> {
        let is_usable = |network: &Ipv4Net| {
            let first = network.addr();
            network.prefix_len() == 24 && *network == network.trunc() && first.is_private()
        };
        self.network.parse().ok().filter(is_usable)
    }

    /// Returns the VPN address with this last octet. The machine itself has the number 1.
    pub fn address(&self, number: u8) -> Option<Ipv4Addr> {
        Some(Ipv4Addr::from_bits(self.parse_network()?.addr().to_bits() | u32::from(number)))
    }
}

/// Returns the hostname in a Domain whose DNS record follows the public IP address.
pub fn endpoint_in(domain: &str) -> String {
    format!("hearth-remote.{domain}")
}

fn check_endpoint(text: &str) -> Result<(), String> {
    match text.parse::<IpAddr>() {
        Ok(address) if is_private(address) => {
            Err("is a private address, which nobody reaches from outside".into())
        }
        Ok(_) => Ok(()),
        Err(_) if text.contains([':', '/']) => {
            Err("must be only a name or an address, without a port".into())
        }
        Err(_) if text.ends_with(".local") => Err("is a hostname that only works on the LAN".into()),
        Err(_) => check_host_name(text),
    }
}

fn is_stun_server(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| {
        port.parse::<u16>().is_ok() && (host.parse::<Ipv4Addr>().is_ok() || check_host_name(host).is_ok())
    })
}

fn claims(object: &Value) -> Vec<Claim> {
    let settings = Some(&object["spec"]["wireguard"]).filter(|settings| settings.is_object());
    let port = |settings: &Value| settings["port"].as_u64().and_then(|port| port.try_into().ok());
    let claim = |it| port_claim(port(it).unwrap_or(DEFAULT_PORT), Protocol::Udp, "spec.wireguard.port");
    settings.map(claim).into_iter().collect()
}

impl Kind for RemoteAccess {
    const RIGHTS: Rights = Rights::AdminsOnly;
    /// Without these status fields, a new copy would point the DNS records at a wrong address, or at none, until its
    /// first reconcile.
    const PLACEMENT: Placement = Placement::Agent { status_fields: &["publicAddress", "ipv6", "relay"] };

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let RemoteAccessSpec { wireguard, tailscale, relay, .. } = &new.spec;
        let mut problems = Vec::from_iter(wireguard.iter().flat_map(WireGuardSettings::validate));
        problems.extend(tailscale.as_ref().and_then(TailscaleSettings::validate));
        problems.extend(relay.iter().flat_map(RelaySettings::validate));
        if new.metadata.name.as_deref() != Some(NAME) {
            problems
                .push(Problem::new("metadata.name", "must be home, because there is only one RemoteAccess"));
        }
        if new.spec == RemoteAccessSpec::default() {
            problems.push(Problem::new(
                "spec",
                "must have `wireguard: {}`, `tailscale: {}`, `ipv6: {}` or a `relay`; to turn all off, delete it",
            ));
        }
        problems
    }

    fn extend(info: KindInfo, _: &Settings) -> KindInfo {
        KindInfo { claims: Some(claims), ..info }
    }
}
