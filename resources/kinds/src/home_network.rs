//! `HomeNetwork`: defines which clients count as local, which proxies are trusted, and the dashboard's hostnames. There
//! is exactly one, named `home`.
//!
//! By default, only local clients can open the dashboard, apps and file shares. The relay connection is a WireGuard
//! tunnel to a VPS that forwards traffic from the internet.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use hearth_meta::name::check_host_name;
use hearth_meta::node::Locality;
use hearth_meta::{CommonStatus, HasCommonStatus, KindInfo, Problem, Text, text};
pub use ipnet::IpNet;
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Settings;
use crate::kind::{Kind, Placement, Rights};
use crate::permissions::HostPort;

pub mod forwarded;
mod joined;
mod own_proxy;
mod validation;

pub use joined::{PROXY_LOCATION, ProxyLocation};
pub use own_proxy::ProxyUrl;
pub(crate) use validation::validate;

/// The name of the only HomeNetwork.
pub const NAME: &str = "home";
/// The reason of the Event about a blocked client outside the local network.
pub const VISITOR_REFUSED: &str = "VisitorRefused";
/// The reason of the Event about an undeclared local proxy that has forwarded a request from the internet.
pub const PROXY_UNDECLARED: &str = "ProxyUndeclared";

/// Loopback, private and link-local addresses, which the internet does not route.
const PRIVATE: [&str; 8] = [
    "10.0.0.0/8",
    "127.0.0.0/8",
    "169.254.0.0/16",
    "172.16.0.0/12",
    "192.168.0.0/16",
    "::1/128",
    "fc00::/7",
    "fe80::/10",
];

const LOOPBACK: [&str; 2] = ["127.0.0.0/8", "::1/128"];

/// Other ranges that no internet client comes from: "this network", the shared addresses of CGNAT and Tailscale, the
/// relay connection, and multicast with the reserved range above it.
const RESERVED: [&str; 4] = ["0.0.0.0/8", "100.64.0.0/10", "198.18.57.0/24", "224.0.0.0/3"];

/// Desired state of the HomeNetwork: who can access the dashboard, apps and shares.
#[derive(CustomResource, Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "HomeNetwork",
    plural = "homenetworks",
    singular = "homenetwork",
    status = "HomeNetworkStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Reach","type":"string","jsonPath":".spec.reach","description":"Where Hearth accepts connections from: the LAN (Home), or also the internet (Everybody)"}"#,
    printcolumn = r#"{"name":"Networks","type":"string","jsonPath":".spec.networks","description":"Additional networks treated as local"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct HomeNetworkSpec {
    /// Where the machine is hosted. Hearth copies this from the `profile` setting, so it cannot be changed
    /// here.
    #[serde(default, skip_serializing_if = "Profile::is_appliance")]
    pub profile: Profile,
    /// Who can access the dashboard, app web UIs and shares.
    #[serde(default)]
    pub reach: Reach,
    /// Additional IP addresses or networks that count as local, such as `203.0.113.0/24`. Private networks,
    /// the machine's own IPv6 prefix and its VPNs always count as local.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<String>,
    /// IP addresses or networks of tunnels and proxies that forward traffic from the internet. They never
    /// count as local.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub proxies: Vec<String>,
    /// IP addresses or networks of your own reverse proxies. Hearth trusts their `X-Forwarded-For` and
    /// `X-Forwarded-Proto` headers and applies access rules to the forwarded client address. The proxies
    /// themselves never count as local.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_proxies: Vec<String>,
    /// The dashboard's URL on your reverse proxy, such as `https://hearth.example.org`. Invitations use this
    /// URL. Without a Domain, OpenID Connect uses it too, and an app's first additional hostname becomes its
    /// main URL, with this scheme and port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy_url: Option<String>,
    /// The IPv4 address that public DNS records point to. By default, Hearth detects your public IP address
    /// or, if `proxies` is set, creates no such records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_address: Option<String>,
    /// Additional hostnames for the dashboard, which your router or DNS server resolves to this machine.
    /// Invitations use the first one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub host_names: Vec<String>,
    /// Request headers with `_` in their name that are passed to apps. The proxy then drops the header of the
    /// same name spelled with `-`.
    #[serde(default = "default_underscore_headers")]
    pub underscore_headers: Vec<String>,
}

fn default_underscore_headers() -> Vec<String> {
    ["api_access_token", "api_key", "app_id"].map(String::from).into()
}

impl Default for HomeNetworkSpec {
    fn default() -> Self {
        Self {
            profile: Profile::Appliance,
            reach: Reach::Home,
            networks: Vec::new(),
            proxies: Vec::new(),
            trusted_proxies: Vec::new(),
            proxy_url: None,
            public_address: None,
            host_names: Vec::new(),
            underscore_headers: default_underscore_headers(),
        }
    }
}

/// Where the machine is hosted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Profile {
    /// On a home network.
    #[default]
    Appliance,
    /// At a hosting provider. All sign-ins are treated as coming from the internet, and `.local` hostnames
    /// and shares are unavailable.
    Hosted,
}

impl Profile {
    pub fn is_appliance(&self) -> bool {
        *self == Self::Appliance
    }

    pub fn is_hosted(self) -> bool {
        self == Self::Hosted
    }
}

/// Who can access Hearth.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Reach {
    /// Only clients on the local network.
    #[default]
    Home,
    /// Anyone who can reach this machine. Hearth is open to the internet.
    Everybody,
    /// Anyone, and admins are prompted to decide. Set when upgrading from a version without this setting.
    Undecided,
}

/// Observed state of the HomeNetwork.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HomeNetworkStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Non-private networks that count as local because the machine is on them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machine_networks: Vec<String>,
    /// Hostnames that routers and VPNs may assign to the machine. The dashboard is served at these hostnames.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machine_names: Vec<String>,
    /// All of the machine's IPv4 addresses, plus the networks of its VPNs and non-app containers. Shortcuts
    /// cannot point to them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machine_addresses: Vec<String>,
    /// App and share ports on which a client was blocked since the rules last changed, such as `445/tcp`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refused_at: Vec<String>,
    /// The ports that apps on the host network were found to listen on, by the Container's `NAMESPACE/NAME`. The firewall
    /// keeps guarding these ports while an app restarts.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub host_network_ports: BTreeMap<String, Vec<HostPort>>,
}

impl HasCommonStatus for HomeNetworkStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl HomeNetworkSpec {
    /// Returns all networks that count as local, including the machine's own. The result is sorted and has no overlaps.
    pub fn all_networks(&self, of_machine: &[String]) -> Vec<IpNet> {
        let named = self.networks.iter().chain(of_machine).map(String::as_str);
        // At a hosting provider, the other machines in the private network belong to other customers.
        let fixed = if self.profile.is_hosted() { &LOOPBACK[..] } else { &PRIVATE };
        let (all, proxies) =
            (named.chain(fixed.iter().copied()).filter_map(parse_network).collect(), self.proxy_networks());
        IpNet::aggregate(&all).into_iter().flat_map(|network| subtract(network, &proxies)).collect()
    }

    /// Returns whether a declared proxy may connect from this address or network.
    pub fn has_proxy_in(&self, network: &str) -> bool {
        parse_network(network).is_some_and(|network| overlaps(network, &self.proxy_networks()))
    }

    /// Returns whether any tunnel or proxy is declared, trusted or not.
    pub fn has_proxies(&self) -> bool {
        !self.proxies.is_empty() || !self.trusted_proxies.is_empty()
    }

    /// Returns the networks whose forwarding headers are trusted. The result is sorted and has no overlaps.
    pub fn trusted_networks(&self) -> Vec<IpNet> {
        IpNet::aggregate(&parse_proxies(&self.trusted_proxies))
    }

    /// Like [`Self::trusted_networks`], but excludes app networks that merely lie within a wider trusted network.
    /// Otherwise, any app could pose as a local user.
    pub fn trusted_networks_without(&self, of_apps: &[IpNet]) -> Vec<IpNet> {
        let rest = |network: IpNet| {
            let holes = of_apps.iter().copied().filter(|it| network.contains(it) && network != *it);
            subtract(network, &Vec::from_iter(holes))
        };
        self.trusted_networks().into_iter().flat_map(rest).collect()
    }

    fn proxy_networks(&self) -> Vec<IpNet> {
        [parse_proxies(&self.proxies), parse_proxies(&self.trusted_proxies)].concat()
    }
}

/// Parses proxy entries. A loopback entry covers both IPv4 and IPv6, because a local proxy that connects to `localhost`
/// may use either.
fn parse_proxies(entries: &[String]) -> Vec<IpNet> {
    let mut networks = Vec::from_iter(entries.iter().filter_map(|text| parse_network(text)));
    if networks.iter().any(|network| network.addr().is_loopback()) {
        networks.extend(LOOPBACK.into_iter().filter_map(parse_network));
    }
    networks
}

fn overlaps(network: IpNet, others: &[IpNet]) -> bool {
    others.iter().any(|other| other.contains(&network) || network.contains(other))
}

fn subtract(network: IpNet, holes: &[IpNet]) -> Vec<IpNet> {
    if !overlaps(network, holes) {
        return vec![network];
    }
    if holes.iter().any(|hole| hole.contains(&network)) {
        return Vec::new();
    }
    let halves = network.subnets(network.prefix_len() + 1).into_iter().flatten();
    halves.flat_map(|half| subtract(half, holes)).collect()
}

impl HomeNetwork {
    /// Returns the networks whose clients are allowed, or `None` if all clients are allowed.
    pub fn admitted_networks(&self) -> Option<Vec<IpNet>> {
        (self.spec.reach == Reach::Home).then(|| self.networks())
    }

    fn networks(&self) -> Vec<IpNet> {
        self.spec.all_networks(self.status.as_ref().map_or(&[], |status| &status.machine_networks))
    }

    pub fn is_at_home(&self, visitor: IpAddr) -> bool {
        self.networks().iter().any(|network| network.contains(&visitor.to_canonical()))
    }

    /// Returns the IPv4 networks of internet clients. This excludes `others`, proxies, this machine, and every network
    /// that counts as local in any profile. The result is sorted and has no overlaps.
    pub fn outside_networks(&self, others: &[IpNet]) -> Vec<IpNet> {
        let of_machine =
            self.status.iter().flat_map(|it| it.machine_networks.iter().chain(&it.machine_addresses));
        let named = self.spec.networks.iter().chain(of_machine).map(String::as_str);
        let inside = Vec::from_iter(named.chain(PRIVATE).chain(RESERVED).filter_map(parse_network));
        let all = IpNet::new_assert(Ipv4Addr::UNSPECIFIED.into(), 0);
        subtract(all, &[&inside[..], &self.spec.proxy_networks()[..], others].concat())
    }

    /// Returns the dashboard's hostnames, except for its `.local` names.
    pub fn host_names(&self) -> impl Iterator<Item = &String> {
        let of_machine = self.status.iter().flat_map(|status| &status.machine_names);
        self.spec.host_names.iter().chain(of_machine).filter(|name| check_host_name(name).is_ok())
    }
}

/// Returns a warning for a preview if the change opens the HomeNetwork to the internet. The objects may be of any kind,
/// and `old` is null for a new object.
pub fn describe_opening(old: &Value, new: &Value) -> Option<Text> {
    let is_open = |object: &Value| object["kind"] == "HomeNetwork" && object["spec"]["reach"] == "Everybody";
    (is_open(new) && !is_open(old)).then(|| {
        text!(HomeIsOpened, "The dashboard, app web UIs and shared folders are open to the internet.")
    })
}

/// Parses a network, or a single address as a network that contains only that address.
pub fn parse_network(text: &str) -> Option<IpNet> {
    let address = || Some(text.parse::<IpAddr>().ok()?.to_canonical().into());
    text.parse::<IpNet>().ok().or_else(address).map(|network| network.trunc())
}

pub fn is_private(address: IpAddr) -> bool {
    PRIVATE.into_iter().filter_map(parse_network).any(|network| network.contains(&address))
}

/// Whether a machine on the internet can have this address.
pub(crate) fn is_on_internet(address: Ipv4Addr) -> bool {
    let mut inside = PRIVATE.into_iter().chain(RESERVED).filter_map(parse_network);
    !inside.any(|network| network.contains(&IpAddr::V4(address)))
}

/// Returns whether the server has the `Hosted` profile. The gates of kinds that are unavailable on a VPS use this.
pub(crate) fn is_hosted(list: hearth_meta::resource::ListObjects<'_>) -> bool {
    list("HomeNetwork").iter().any(|home| home["spec"]["profile"] == "Hosted")
}

impl Kind for HomeNetwork {
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement =
        Placement::Agent { status_fields: &["machineNetworks", "machineNames", "refusedAt"] };
    const LOCALITY: Locality = Locality::Shared;

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        validate(new, old)
    }

    fn extend(info: KindInfo, settings: &Settings) -> KindInfo {
        let Some(profile) = settings.profile else { return info };
        KindInfo { allocate: Arc::new(move |home, _| set_profile(home, profile)), ..info }
    }
}

/// Overwrites the profile with this server's, because a backup or a manifest may come from a machine with the other
/// profile.
fn set_profile(home: &mut Value, profile: Profile) -> Vec<Problem> {
    if let Some(spec) = home["spec"].as_object_mut() {
        spec.remove("profile");
        if profile.is_hosted() {
            spec.extend([("profile".into(), "Hosted".into()), ("reach".into(), "Home".into())]);
        }
    }
    Vec::new()
}

#[cfg(test)]
mod tests;
