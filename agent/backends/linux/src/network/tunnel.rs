//! [`Tunnel`] with the kernel's WireGuard, or else with `wireguard-go`.
//!
//! `resolver` answers DNS in the tunnel, and `rules` keeps peers from everything else. The tunnel carries only IPv4,
//! since WireGuard drops packets from addresses that it has not given to the peer.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use async_trait::async_trait;
use hearth_backends::tunnel::{ObservedTunnel, Peer, TunnelRules, TunnelSettings};
use hearth_backends::{BackendError, Tunnel};
use hearth_kinds::remote_device::is_key;
use serde_json::Value;

use super::interface_filter::Filter;
use super::wireguard;
use crate::base::blocking::run_blocking;
use crate::base::{private_files, program};

pub mod client;
mod resolver;
mod rules;

/// Also fits mobile networks, and IPv4 inside a provider's IPv6.
const MTU: &str = "1280";

/// The lock keeps the controllers of the interface and of its peers apart.
#[derive(Clone)]
pub struct LinuxTunnel(Arc<Mutex<Interface>>);

struct Interface {
    name: String,
    key_file: PathBuf,
    filter: Filter,
}

impl LinuxTunnel {
    /// `name_prefix` keeps the tunnels of several servers on one machine apart.
    pub fn new(name_prefix: &str, key_file: PathBuf) -> Self {
        let name = wireguard::interface_name("wg", name_prefix);
        Self(Arc::new(Mutex::new(Interface { filter: Filter::new(&name), name, key_file })))
    }

    /// Returns the private key for a backup, or `None` if the VPN was never turned on.
    pub(crate) fn export_key(&self) -> Result<Option<String>, BackendError> {
        private_files::load(&self.0.lock().unwrap_or_else(PoisonError::into_inner).key_file)
    }

    /// Installs the private key from a backup. An existing key is replaced only with `may_replace`, and never while the
    /// tunnel has peers.
    pub(crate) fn import_key(&self, key: &str, may_replace: bool) -> Result<(), BackendError> {
        // A repository may hold anything, and `wg` would quote an invalid key in its error.
        if !is_key(key.trim()) {
            return Err(BackendError::Rejected("the VPN key in the backup is damaged".into()));
        }
        let interface = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let tunnel = interface.inspect()?;
        let has_peers = tunnel.as_ref().is_some_and(|tunnel| !tunnel.peers.is_empty());
        if has_peers || !may_replace && private_files::load(&interface.key_file)?.is_some() {
            return Ok(());
        }
        private_files::save(&interface.key_file, key, 0o600)?;
        if tunnel.is_some() {
            program::run(&["wg", "set", &interface.name, "private-key", "/dev/stdin"], key)?;
        }
        Ok(())
    }

    async fn with<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Interface) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let interface = self.0.clone();
        run_blocking(move || work(&mut interface.lock().unwrap_or_else(PoisonError::into_inner))).await
    }
}

/// Reads a line of `wg show NAME dump` after the first.
fn parse_peer(line: &str) -> Option<(String, Peer)> {
    let [key, _, _, addresses, handshake, ..] = Vec::from_iter(line.split('\t'))[..] else { return None };
    let address = addresses.strip_suffix("/32").and_then(|address| address.parse().ok());
    let last_handshake = wireguard::parse_handshake(handshake);
    Some((key.to_owned(), Peer { address, last_handshake }))
}

/// Reads `wg show NAME dump`. A peer that has never connected has the endpoint `(none)`.
fn parse_endpoint(dump: &str, peer: Ipv4Addr) -> Option<IpAddr> {
    let line =
        dump.lines().skip(1).find(|line| parse_peer(line).is_some_and(|(_, it)| it.address == Some(peer)))?;
    let endpoint: SocketAddr = line.split('\t').nth(2)?.parse().ok()?;
    Some(endpoint.ip().to_canonical())
}

impl Interface {
    fn inspect(&self) -> Result<Option<ObservedTunnel>, BackendError> {
        let Some(link) = wireguard::find(&self.name)? else { return Ok(None) };
        let dump = program::run(&["wg", "show", &self.name, "dump"], "")?;
        let mut own = dump.lines().next().unwrap_or_default().split('\t').skip(1);
        let (public_key, port) =
            (own.next().filter(|key| *key != "(none)"), own.next().and_then(|it| it.parse().ok()));
        let is_up = link["flags"].as_array().is_some_and(|flags| flags.contains(&"UP".into()));
        let settings =
            port.and_then(|port| resolver::find(&self.name, port)).filter(|_| is_up && public_key.is_some());
        Ok(Some(ObservedTunnel {
            settings: settings.filter(|settings| has_only(&link, settings.address)),
            public_key: public_key.map(str::to_owned),
            peers: dump.lines().skip(1).filter_map(parse_peer).collect(),
        }))
    }

    fn find_endpoint(&self, peer: Ipv4Addr) -> Result<Option<IpAddr>, BackendError> {
        if wireguard::find(&self.name)?.is_none() {
            return Ok(None);
        }
        Ok(parse_endpoint(&program::run(&["wg", "show", &self.name, "dump"], "")?, peer))
    }

    fn start(&self, settings: &TunnelSettings) -> Result<(), BackendError> {
        program::require("wg", "wireguard-tools")?;
        program::require("dnsmasq", "dnsmasq-base")?;
        let (name, ip) = (self.name.as_str(), |words: &[&str]| program::run(&[&["ip"], words].concat(), ""));
        let link = wireguard::find(&self.name)?;
        if link.is_none() {
            wireguard::create(name)?;
        }
        let port = settings.port.to_string();
        program::run(
            &["wg", "set", name, "listen-port", &port, "private-key", "/dev/stdin"],
            &wireguard::ensure_key(&self.key_file)?,
        )?;
        if !link.is_some_and(|link| has_only(&link, settings.address)) {
            ip(&["-4", "address", "flush", "dev", name])?;
            ip(&["address", "add", &format!("{}/24", settings.address), "dev", name])?;
        }
        ip(&["link", "set", "dev", name, "mtu", MTU, "up"])?;
        resolver::start(name, settings)
    }

    /// `wireguard-go` ends with its interface.
    fn stop(&mut self) -> Result<(), BackendError> {
        resolver::stop(&self.name)?;
        if wireguard::find(&self.name)?.is_none() {
            return Ok(());
        }
        program::run(&["ip", "link", "delete", "dev", &self.name], "")?;
        // Rules that are left apply to nothing.
        drop(self.filter.write(None));
        Ok(())
    }

    fn set_peers<'a>(
        &self,
        peers: impl Iterator<Item = (&'a String, Option<Ipv4Addr>)>,
    ) -> Result<(), BackendError> {
        let words = |(key, address): (&String, Option<Ipv4Addr>)| match address {
            Some(address) => vec!["peer".into(), key.clone(), "allowed-ips".into(), format!("{address}/32")],
            None => vec!["peer".into(), key.clone(), "remove".into()],
        };
        let words = Vec::from_iter(peers.flat_map(words));
        let command = ["wg", "set", &self.name].into_iter().chain(words.iter().map(String::as_str));
        if words.is_empty() { Ok(()) } else { program::run(&Vec::from_iter(command), "").map(drop) }
    }

    fn write_peers(
        &mut self,
        peers: &BTreeMap<String, Ipv4Addr>,
        rules: &TunnelRules,
    ) -> Result<(), BackendError> {
        let observed =
            self.inspect()?.ok_or_else(|| BackendError::NotFound("there is no tunnel".into()))?.peers;
        self.set_peers(observed.keys().filter(|key| !peers.contains_key(*key)).map(|key| (key, None)))?;
        if let Err(error) = self.filter.write(Some(&rules::render(rules))) {
            return self.set_peers(observed.keys().map(|key| (key, None))).and(Err(error));
        }
        // Setting the addresses of a connected peer again would lose some of its packets.
        let changed = peers.iter().map(|(key, address)| (key, Some(*address)));
        self.set_peers(
            changed.filter(|(key, address)| observed.get(*key).is_none_or(|it| it.address != *address)),
        )
    }
}

fn has_only(link: &Value, address: Ipv4Addr) -> bool {
    let all = link["addr_info"].as_array().into_iter().flatten().filter(|it| it["family"] == "inet");
    all.map(|it| (it["local"].as_str(), it["prefixlen"].as_u64()))
        .eq([(Some(&*address.to_string()), Some(24))])
}

#[async_trait]
impl Tunnel for LinuxTunnel {
    async fn inspect(&self) -> Result<Option<ObservedTunnel>, BackendError> {
        self.with(|interface| interface.inspect()).await
    }

    async fn find_endpoint(&self, peer: Ipv4Addr) -> Result<Option<IpAddr>, BackendError> {
        self.with(move |interface| interface.find_endpoint(peer)).await
    }

    async fn start(&self, settings: &TunnelSettings) -> Result<(), BackendError> {
        let settings = settings.clone();
        self.with(move |interface| interface.start(&settings)).await
    }

    async fn stop(&self) -> Result<(), BackendError> {
        self.with(Interface::stop).await
    }

    async fn has_rules(&self, rules: &TunnelRules) -> Result<bool, BackendError> {
        let rules = rules.clone();
        self.with(move |interface| Ok(interface.filter.has(&rules::render(&rules)))).await
    }

    async fn write_peers(
        &self,
        peers: &BTreeMap<String, Ipv4Addr>,
        rules: &TunnelRules,
    ) -> Result<(), BackendError> {
        let (peers, rules) = (peers.clone(), rules.clone());
        self.with(move |interface| interface.write_peers(&peers, &rules)).await
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    #[test]
    fn endpoint_is_that_of_the_peer_with_the_address() {
        let dump = "private\tpublic\t51820\toff\n\
            a\t(none)\t198.51.100.9:40001\t10.213.57.2/32\t1700000000\t180\t92\toff\n\
            b\t(none)\t[2001:db8::9]:40001\t10.213.57.3/32\t1700000000\t180\t92\toff\n\
            c\t(none)\t(none)\t10.213.57.4/32\t0\t0\t0\toff\n";
        let found =
            [2, 3, 4, 5].map(|number| super::parse_endpoint(dump, Ipv4Addr::new(10, 213, 57, number)));
        assert_eq!(found, ["198.51.100.9".parse().ok(), "2001:db8::9".parse().ok(), None, None]);
    }
}
