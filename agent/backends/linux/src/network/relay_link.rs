//! [`RelayLink`] with WireGuard, iptables and a routing table of its own.
//!
//! The relay is not trusted, so two things bound what it sends. WireGuard drops every packet whose source is not among
//! the peer's allowed addresses, and the packet filter every packet that is not for an admitted port of the link's address.
//!
//! Answers have that address as their source, by which a rule leads them back into the link. Strict reverse-path
//! filtering finds the same rule. Nothing else is routed there, so the home keeps its own way to the internet.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use async_trait::async_trait;
use hearth_backends::relay_link::{LinkPeer, LinkSettings, ObservedLink};
use hearth_backends::{BackendError, RelayLink};
use hearth_kinds::remote_access::relay::{HOME_ADDRESS, MTU};
use serde_json::Value;

use super::interface_filter::{Filter, Rules};
use super::wireguard::{self, KEEPALIVE_SECONDS};
use crate::base::blocking::run_blocking;
use crate::base::program;

const TABLE: &str = "51821";
/// Before the rules of Tailscale and wg-quick, which may claim all traffic.
const RULE_PRIORITY: &str = "5100";

#[derive(Clone)]
pub struct LinuxRelayLink(Arc<Mutex<Link>>);

struct Link {
    name: String,
    key_file: PathBuf,
    filter: Filter,
    /// What this process has written, and how [`Link::describe`] has then found it.
    written: Option<(LinkSettings, String)>,
}

impl LinuxRelayLink {
    pub fn new(name_prefix: &str, key_file: PathBuf) -> Self {
        let name = wireguard::interface_name("wgl", name_prefix);
        Self(Arc::new(Mutex::new(Link { filter: Filter::new(&name), name, key_file, written: None })))
    }

    async fn with<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Link) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let link = self.0.clone();
        run_blocking(move || work(&mut link.lock().unwrap_or_else(PoisonError::into_inner))).await
    }
}

/// No word of the arguments has a space.
fn ip(arguments: &str) -> Result<String, BackendError> {
    program::run(&Vec::from_iter(["ip"].into_iter().chain(arguments.split(' '))), "")
}

/// `mangle` drops before Docker translates any address. `nat` also leads a port to itself, so that Docker's own
/// translation does not apply. `filter` admits them through a firewall.
fn render(settings: &LinkSettings) -> Rules {
    // Routers on the way to a visitor report with it that packets are too large.
    let errors = "-p icmp --icmp-type destination-unreachable -m conntrack --ctstate RELATED";
    let mut mangle = vec![format!("-d {HOME_ADDRESS} {errors} -j RETURN")];
    let (mut nat, mut filter) = (Vec::new(), vec![format!("-d {HOME_ADDRESS} {errors} -j ACCEPT")]);
    for (lent, own) in &settings.ports {
        let to = |port: u16| format!("-d {HOME_ADDRESS} -p {} --dport {port}", lent.protocol);
        mangle.push(format!("{} -j RETURN", to(lent.port)));
        nat.push(format!("{} -j DNAT --to-destination {HOME_ADDRESS}:{own}", to(lent.port)));
        filter.push(format!("{} -j ACCEPT", to(*own)));
    }
    mangle.push("-j DROP".into());
    filter.push("-j DROP".into());
    [mangle, nat, filter]
}

/// The fields of each peer in `wg show NAME dump`.
fn parse_peers(dump: &str) -> impl Iterator<Item = Vec<&str>> {
    dump.lines().skip(1).map(|line| line.split('\t').collect())
}

impl Link {
    fn dump(&self) -> Result<String, BackendError> {
        program::run(&["wg", "show", &self.name, "dump"], "")
    }

    fn list_rules() -> Result<String, BackendError> {
        ip(&format!("-4 rule show priority {RULE_PRIORITY} table {TABLE}"))
    }

    /// The interface, its routing and its peers, without the private key and without what traffic changes.
    fn describe(link: &Value, dump: &str) -> Result<String, BackendError> {
        let is_up = link["flags"].as_array().is_some_and(|flags| flags.contains(&"UP".into()));
        let addresses = link["addr_info"].as_array().into_iter().flatten();
        let addresses = Vec::from_iter(addresses.filter(|it| it["family"] == "inet").map(|it| &it["local"]));
        let peers =
            Vec::from_iter(parse_peers(dump).map(|fields| Vec::from_iter(fields.into_iter().take(4))));
        let (rules, routes) = (Self::list_rules()?, ip(&format!("-4 route show table {TABLE}"))?);
        Ok(format!("{is_up} {addresses:?} {peers:?} {rules} {routes}"))
    }

    /// What cannot be read counts as changed, so that the link can still be written or removed.
    fn inspect(&self) -> Result<Option<ObservedLink>, BackendError> {
        let Some(link) = wireguard::find(&self.name)? else { return Ok(None) };
        let dump = self.dump().unwrap_or_default();
        let written = self.written.as_ref().filter(|(settings, description)| {
            Self::describe(&link, &dump).as_ref() == Ok(description) && self.filter.has(&render(settings))
        });
        let public_key = dump.lines().next().and_then(|own| own.split('\t').nth(1));
        let handshake = parse_peers(&dump).next().and_then(|fields| fields.get(4).copied());
        Ok(Some(ObservedLink {
            settings: written.map(|(settings, _)| settings.clone()),
            public_key: public_key.filter(|key| *key != "(none)").map(str::to_owned),
            last_handshake: written.and(handshake).and_then(wireguard::parse_handshake),
        }))
    }

    /// A peer that stays keeps its session.
    fn write_peer(&self, settings: &LinkSettings) -> Result<(), BackendError> {
        let (dump, key) = (self.dump()?, wireguard::ensure_key(&self.key_file)?);
        let mut command = vec!["wg", "set", &self.name, "private-key", "/dev/stdin"];
        let others = parse_peers(&dump).filter_map(|fields| fields.first().copied());
        let others = others.filter(|key| settings.peer.as_ref().is_none_or(|peer| peer.public_key != *key));
        command.extend(others.flat_map(|key| ["peer", key, "remove"]));
        program::run(&command, &key)?;
        let Some(LinkPeer { public_key, endpoint }) = &settings.peer else { return Ok(()) };
        let sources = Vec::from_iter(settings.sources.iter().map(ToString::to_string)).join(",");
        let peer = ["wg", "set", &self.name, "peer", public_key, "endpoint", &endpoint.to_string()];
        let options = ["allowed-ips", &sources, "persistent-keepalive", KEEPALIVE_SECONDS];
        program::run(&[&peer[..], &options].concat(), "").map(drop)
    }

    fn write(&mut self, settings: &LinkSettings) -> Result<(), BackendError> {
        program::require("wg", "wireguard-tools")?;
        self.filter.write(Some(&render(settings)))?;
        let name = &self.name;
        if wireguard::find(name)?.is_none() {
            wireguard::create(name)?;
        }
        // With this scope, the machine never chooses the address for its own connections.
        ip(&format!("address replace {HOME_ADDRESS}/32 dev {name} scope link"))?;
        ip(&format!("link set dev {name} mtu {MTU} up"))?;
        ip(&format!("-4 route replace default dev {name} table {TABLE}"))?;
        if Self::list_rules()?.trim().is_empty() {
            // systemd-networkd removes the rules of others, except for those of the kernel.
            ip(&format!(
                "-4 rule add priority {RULE_PRIORITY} from {HOME_ADDRESS} table {TABLE} protocol kernel"
            ))?;
        }
        // It comes last, since WireGuard dials at once only on an interface that is up.
        self.write_peer(settings)?;
        let link = wireguard::find(name)?.unwrap_or_default();
        self.written = Some((settings.clone(), Self::describe(&link, &self.dump()?)?));
        Ok(())
    }

    /// `wireguard-go` and the route end with the interface.
    fn remove(&mut self) -> Result<(), BackendError> {
        self.written = None;
        if wireguard::find(&self.name)?.is_some() {
            ip(&format!("link delete dev {}", self.name))?;
        }
        // Rules that are left apply to nothing.
        drop(ip(&format!("-4 rule delete priority {RULE_PRIORITY} table {TABLE}")));
        drop(self.filter.write(None));
        Ok(())
    }
}

#[async_trait]
impl RelayLink for LinuxRelayLink {
    async fn inspect(&self) -> Result<Option<ObservedLink>, BackendError> {
        self.with(|link| link.inspect()).await
    }

    async fn write(&self, settings: &LinkSettings) -> Result<(), BackendError> {
        let settings = settings.clone();
        // Half of a change may admit what it was meant to close.
        self.with(move |link| link.write(&settings).or_else(|error| link.remove().and(Err(error)))).await
    }

    async fn remove(&self) -> Result<(), BackendError> {
        self.with(Link::remove).await
    }
}
