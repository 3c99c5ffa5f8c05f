//! `HomeNetwork`: who counts as being at home, and the names of the dashboard. There is one, named `home`.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use hearth_meta::name::check_host_name;
use hearth_meta::node::Locality;
use hearth_meta::{CommonStatus, HasCommonStatus, KindInfo, Problem};
pub use ipnet::IpNet;
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Settings;
use crate::kind::{Kind, Placement, Rights};

mod joined;
mod own_proxy;

pub use joined::{PROXY_LOCATION, ProxyLocation};
pub use own_proxy::ProxyUrl;

/// The name of the only HomeNetwork.
pub const NAME: &str = "home";
/// The reason of the event about a visitor who is not at home.
pub const VISITOR_REFUSED: &str = "VisitorRefused";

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

/// No visitor from the internet comes from these either: "this network", the shared addresses of providers and of
/// Tailscale, the link to a relay, and multicast with the reserved rest.
const RESERVED: [&str; 4] = ["0.0.0.0/8", "100.64.0.0/10", "198.18.57.0/24", "224.0.0.0/3"];

/// Each entry becomes a rule of the proxy and of the packet filter.
const MAX_ENTRIES: usize = 64;
/// Each splits a network of the home into dozens.
const MAX_PROXIES: usize = 8;

/// How the names of headers begin that Hearth sets, that apps trust, or that browsers need.
const RESERVED_HEADERS: &str = "accept access-control cache- content- hearth if- last-event proxy- remote sec- \
    transfer- upgrade user-agent x-auth-request x-auth-user x-authenticated x-forwarded x-original x-real x-remote \
    x-rewrite x-webauth";

/// Desired state of the HomeNetwork: who may reach the dashboard, the apps and the shares.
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
    printcolumn = r#"{"name":"Reach","type":"string","jsonPath":".spec.reach","description":"Whom Hearth answers"}"#,
    printcolumn = r#"{"name":"Networks","type":"string","jsonPath":".spec.networks","description":"Further networks that count as home"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct HomeNetworkSpec {
    /// Where the machine stands. Hearth copies it from the setting `profile`, so it cannot be changed here.
    #[serde(default, skip_serializing_if = "Profile::is_appliance")]
    pub profile: Profile,
    /// Whom the dashboard, the pages of apps and the shares answer.
    #[serde(default)]
    pub reach: Reach,
    /// Addresses or networks that also count as home, such as `203.0.113.0/24`. Private networks, the machine's own
    /// IPv6 prefix and its VPNs always do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<String>,
    /// Addresses or networks of tunnels and proxies that pass on visitors from the internet. They never count as home.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub proxies: Vec<String>,
    /// Addresses or networks of your own reverse proxies. Hearth believes what they report in `X-Forwarded-For` and
    /// `X-Forwarded-Proto`, and treats each visitor by that address. They themselves never count as home.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_proxies: Vec<String>,
    /// The address of the dashboard at such a proxy, such as `https://hearth.example.org`. Invitations use it. Without a
    /// Domain, so does OpenID Connect, and the first added name of an app becomes its main address, with this scheme and port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy_url: Option<String>,
    /// The IPv4 address to which the names on the internet lead. By default Hearth finds out that of the home, or with
    /// `proxies` writes no such records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_address: Option<String>,
    /// Further names of the dashboard, which your router or DNS leads to this machine. Invitations use the first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub host_names: Vec<String>,
    /// Request headers with `_` in their name that reach apps. The proxy then drops the same name with `-`.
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

/// Where the machine stands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Profile {
    /// In the network of the household.
    #[default]
    Appliance,
    /// At a provider. Everybody signs in as from the internet, and there are neither `.local` names nor shares.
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

/// Whom Hearth answers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Reach {
    /// Only visitors at home.
    #[default]
    Home,
    /// Everybody who reaches this machine.
    Everybody,
    /// Everybody, and admins are asked to decide. An upgrade from a version without this setting chooses it.
    Undecided,
}

/// Observed state of the HomeNetwork.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HomeNetworkStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Networks that count as home because the machine is in them, although they are not private.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machine_networks: Vec<String>,
    /// Names that routers and VPNs may give the machine. The dashboard answers at them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machine_names: Vec<String>,
    /// All IPv4 addresses of the machine, and the networks of its VPNs and of containers other than apps. No Shortcut leads
    /// there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machine_addresses: Vec<String>,
    /// Ports of apps and shares at which a visitor was refused since the rules last changed, such as `445/tcp`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refused_at: Vec<String>,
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
    /// All networks that count as home, given those of the machine; sorted, and without overlaps.
    pub fn all_networks(&self, of_machine: &[String]) -> Vec<IpNet> {
        let named = self.networks.iter().chain(of_machine).map(String::as_str);
        // The other machines in the private network of a provider belong to strangers.
        let fixed = if self.profile.is_hosted() { &LOOPBACK[..] } else { &PRIVATE };
        let (all, proxies) =
            (named.chain(fixed.iter().copied()).filter_map(parse_network).collect(), self.proxy_networks());
        IpNet::aggregate(&all).into_iter().flat_map(|network| subtract(network, &proxies)).collect()
    }

    /// Whether a named proxy may come from this address or network.
    pub fn has_proxy_in(&self, network: &str) -> bool {
        parse_network(network).is_some_and(|network| overlaps(network, &self.proxy_networks()))
    }

    /// Whether a tunnel or proxy is named, trusted or not.
    pub fn has_proxies(&self) -> bool {
        !self.proxies.is_empty() || !self.trusted_proxies.is_empty()
    }

    /// The networks whose headers are believed; sorted, and without overlaps.
    pub fn trusted_networks(&self) -> Vec<IpNet> {
        IpNet::aggregate(&parse_proxies(&self.trusted_proxies))
    }

    /// The same without the networks of apps that merely lie within a wider one. Any app could pass for a person at home.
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

/// A proxy on this machine that connects to `localhost` may come from either loopback address.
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
    /// The networks whose visitors are answered; `None` if everybody is.
    pub fn admitted_networks(&self) -> Option<Vec<IpNet>> {
        (self.spec.reach == Reach::Home).then(|| self.networks())
    }

    fn networks(&self) -> Vec<IpNet> {
        self.spec.all_networks(self.status.as_ref().map_or(&[], |status| &status.machine_networks))
    }

    pub fn is_at_home(&self, visitor: IpAddr) -> bool {
        self.networks().iter().any(|network| network.contains(&visitor.to_canonical()))
    }

    /// The IPv4 networks of strangers: all but these, and those that in any profile count as home, as a proxy or as this
    /// machine. Sorted, and without overlaps.
    pub fn outside_networks(&self, others: &[IpNet]) -> Vec<IpNet> {
        let of_machine =
            self.status.iter().flat_map(|it| it.machine_networks.iter().chain(&it.machine_addresses));
        let named = self.spec.networks.iter().chain(of_machine).map(String::as_str);
        let inside = Vec::from_iter(named.chain(PRIVATE).chain(RESERVED).filter_map(parse_network));
        let all = IpNet::new_assert(Ipv4Addr::UNSPECIFIED.into(), 0);
        subtract(all, &[&inside[..], &self.spec.proxy_networks()[..], others].concat())
    }

    /// The names of the dashboard besides those in `.local`.
    pub fn host_names(&self) -> impl Iterator<Item = &String> {
        let of_machine = self.status.iter().flat_map(|status| &status.machine_names);
        self.spec.host_names.iter().chain(of_machine).filter(|name| check_host_name(name).is_ok())
    }
}

/// Reads a network, or an address as the network of only that address.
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

/// For the gates of kinds that a rented server does not have.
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

/// A backup or a manifest may come from a machine with the other profile.
fn set_profile(home: &mut Value, profile: Profile) -> Vec<Problem> {
    if let Some(spec) = home["spec"].as_object_mut() {
        spec.remove("profile");
        if profile.is_hosted() {
            spec.extend([("profile".into(), "Hosted".into()), ("reach".into(), "Home".into())]);
        }
    }
    Vec::new()
}

pub(crate) fn validate(new: &HomeNetwork, _old: Option<&HomeNetwork>) -> Vec<Problem> {
    let mut problems = check_list("networks", &new.spec.networks, check_network);
    problems.extend(check_list("proxies", &new.spec.proxies, check_proxy));
    problems.extend(check_list("trustedProxies", &new.spec.trusted_proxies, check_proxy));
    if new.spec.proxies.len() > MAX_PROXIES {
        let message =
            format!("may have at most {MAX_PROXIES} entries; proxies with a public address need none");
        problems.push(Problem::new("spec.proxies", message));
    } else if new.spec.proxies.len() + new.spec.trusted_proxies.len() > MAX_PROXIES {
        let message = format!("may have at most {MAX_PROXIES} entries together with spec.proxies");
        problems.push(Problem::new("spec.trustedProxies", message));
    }
    let tunnels = parse_proxies(&new.spec.proxies);
    if let Some(network) = new.spec.trusted_networks().into_iter().find(|it| overlaps(*it, &tunnels)) {
        let message = format!(
            "{network} overlaps spec.proxies, whose headers must not be believed; give the tunnel another address, or \
             remove it from spec.proxies if it ends X-Forwarded-For with the visitor's address"
        );
        problems.push(Problem::new("spec.trustedProxies", message));
    }
    problems.extend(own_proxy::validate(&new.spec));
    let is_public = |it: Ipv4Addr| !(is_private(it.into()) || it.is_unspecified() || it.is_multicast());
    if !new.spec.public_address.iter().all(|text| text.parse().is_ok_and(is_public)) {
        problems
            .push(Problem::new("spec.publicAddress", "must be a public IPv4 address, such as 203.0.113.5"));
    }
    problems.extend(check_list("hostNames", &new.spec.host_names, check_name));
    problems.extend(check_list("underscoreHeaders", &new.spec.underscore_headers, check_header));
    if new.metadata.name.as_deref() != Some(NAME) {
        problems.push(Problem::new("metadata.name", "must be home, because there is only one HomeNetwork"));
    }
    problems
}

fn check_list(field: &str, entries: &[String], check: fn(&str) -> Result<(), String>) -> Vec<Problem> {
    if entries.len() > MAX_ENTRIES {
        return vec![Problem::new(
            format!("spec.{field}"),
            format!("may have at most {MAX_ENTRIES} entries"),
        )];
    }
    let problem = |(index, entry): (usize, &String)| {
        Some(Problem::new(format!("spec.{field}[{index}]"), check(entry).err()?))
    };
    entries.iter().enumerate().filter_map(problem).collect()
}

fn check_network(text: &str) -> Result<(), String> {
    match parse_network(text) {
        None => Err(format!("{text:?} is not an address or a network; write it as 203.0.113.0/24")),
        Some(network) if network.prefix_len() < 8 => {
            Err(format!("{text:?} is too large for a home; to answer everybody, set spec.reach to Everybody"))
        }
        Some(_) => Ok(()),
    }
}

fn check_proxy(text: &str) -> Result<(), String> {
    let network = parse_network(text).filter(|network| network.prefix_len() >= 8);
    network
        .map(drop)
        .ok_or_else(|| format!("{text:?} is not the address of a proxy; write it as 192.168.1.20"))
}

fn check_name(name: &str) -> Result<(), String> {
    check_host_name(name)?;
    if name.ends_with(".local") {
        return Err(format!(
            "{name:?} would not be announced; use hearth.local, or a name in another domain"
        ));
    }
    Ok(())
}

fn check_header(name: &str) -> Result<(), String> {
    let is_plain = name.len() <= 64 && name.chars().all(|c| c.is_ascii_alphanumeric() || "_-".contains(c));
    if !is_plain || !name.contains('_') {
        return Err(format!("{name:?} is not the name of a header with an underscore, such as api_key"));
    }
    let twin = name.to_ascii_lowercase().replace('_', "-");
    if RESERVED_HEADERS.split(' ').any(|start| twin.starts_with(start)) {
        return Err(format!("{name:?} could pass for {twin}, which apps rely on; remove it"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{HomeNetwork, validate};

    fn home(spec: &Value) -> HomeNetwork {
        let status = json!({ "machineNetworks": ["2001:db8:1:2::/64"] });
        let object = json!({ "apiVersion": "hearth.dev/v1", "kind": "HomeNetwork",
            "metadata": { "name": "home" }, "spec": spec, "status": status });
        serde_json::from_value(object).unwrap()
    }

    #[test]
    fn admits_private_own_and_named_networks_only() {
        let named = home(&json!({ "networks": ["198.51.100.77/24", "192.0.2.9"] }));
        let at_home =
            "127.0.0.1 172.31.0.1 ::ffff:192.168.1.9 fd12::1 fe80::1 2001:db8:1:2::9 198.51.100.1 192.0.2.9";
        for address in at_home.split(' ') {
            assert!(named.is_at_home(address.parse().unwrap()), "{address}");
        }
        for address in "172.32.0.1 100.64.0.1 ::ffff:203.0.113.9 2001:db8:1:3::9 192.0.2.8".split(' ') {
            assert!(!named.is_at_home(address.parse().unwrap()), "{address}");
        }
        for reach in ["Everybody", "Undecided"] {
            assert_eq!(home(&json!({ "reach": reach })).admitted_networks(), None);
        }
    }

    #[test]
    fn named_proxies_are_not_at_home_and_their_neighbours_are() {
        let home = home(&json!({ "proxies": ["192.168.1.20", "172.17.0.0/16", "fd00::7", "127.0.0.1"] }));
        let outside = "192.168.1.20 ::ffff:192.168.1.20 172.17.3.4 fd00::7 127.0.0.2 ::1";
        for (addresses, expected) in
            [(outside, false), ("192.168.1.21 192.168.1.19 172.18.0.1 fd00::6", true)]
        {
            for address in addresses.split(' ') {
                assert_eq!(home.is_at_home(address.parse().unwrap()), expected, "{address}");
            }
        }
    }

    #[test]
    fn outside_networks_hold_nothing_that_is_trusted() {
        let spec = json!({ "networks": ["198.51.100.0/25"], "proxies": ["192.0.2.1"], "trustedProxies": ["192.0.2.3"] });
        let mut home = home(&spec);
        home.status.as_mut().unwrap().machine_networks.push("203.0.113.7/32".into());
        let outside = home.outside_networks(&["203.0.113.9/32".parse().unwrap()]);
        let trusted = "10.0.0.1 127.0.0.1 169.254.1.1 172.31.0.1 192.168.1.1 0.0.0.1 100.127.0.1 198.18.57.2 224.0.0.251 \
            255.255.255.255 198.51.100.127 192.0.2.1 192.0.2.3 203.0.113.7 203.0.113.9 2001:db8::1";
        let strangers = "1.0.0.0 100.128.0.0 172.32.0.0 198.51.100.128 192.0.2.2 203.0.113.8 223.255.255.255";
        for (addresses, expected) in [(trusted, false), (strangers, true)] {
            for address in addresses.split(' ').map(|it| it.parse::<std::net::IpAddr>().unwrap()) {
                assert_eq!(outside.iter().any(|network| network.contains(&address)), expected, "{address}");
            }
        }
    }

    #[test]
    fn tunnel_is_never_trusted() {
        for (tunnel, problems) in [("127.0.0.1", 1), ("192.168.1.20", 0)] {
            let home = home(&json!({ "proxies": [tunnel], "trustedProxies": ["::1"] }));
            assert_eq!(validate(&home, None).len(), problems, "{tunnel}");
        }
    }

    #[test]
    fn trusted_proxy_is_not_at_home_itself() {
        let home = home(&json!({ "proxies": ["192.168.1.20"], "trustedProxies": ["172.18.0.0/16", "::1"] }));
        for (address, expected) in [("172.18.0.1", false), ("127.0.0.1", false), ("172.19.0.1", true)] {
            assert_eq!(home.is_at_home(address.parse().unwrap()), expected, "{address}");
        }
        let trusted = Vec::from_iter(home.spec.trusted_networks().iter().map(ToString::to_string));
        assert_eq!(trusted, ["127.0.0.0/8", "172.18.0.0/16", "::1/128"]);
    }

    #[test]
    fn app_is_trusted_only_if_it_is_named() {
        let pool: super::IpNet = "10.89.0.0/16".parse().unwrap();
        for (named, expected) in [("10.88.0.0/15", "10.88.0.0/16"), ("10.89.4.0/24", "10.89.4.0/24")] {
            let trusted = home(&json!({ "trustedProxies": [named] })).spec.trusted_networks_without(&[pool]);
            assert_eq!(Vec::from_iter(trusted.iter().map(ToString::to_string)), [expected]);
        }
    }

    #[test]
    fn rejects_entries_that_open_or_break_too_much() {
        assert_eq!(validate(&home(&json!({ "hostNames": ["attic.example.org"] })), None), []);
        for (field, entries) in [
            ("networks", "0.0.0.0/0 ::/0 10.0.0.0/33 office {env.HOME}"),
            ("proxies", "0.0.0.0/0 tunnel.example.org 10.0.0.1:443"),
            ("trustedProxies", "0.0.0.0/0 ::/0 proxy"),
            ("hostNames", "*.example.org attic.local a:80"),
            ("underscoreHeaders", "Remote_User x_forwarded-for X_Real_IP content_type api_* api-key"),
        ] {
            for entry in entries.split(' ') {
                let problems = validate(&home(&json!({ field: [entry] })), None);
                assert_eq!(problems.len(), 1, "{entry}");
            }
        }
    }
}
