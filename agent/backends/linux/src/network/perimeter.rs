//! [`Perimeter`] with iptables.
//!
//! The rules are one chain that `PREROUTING` of the table `mangle` leads to. Packets pass it before Docker translates
//! their address, so it covers published ports, Docker's own proxy for IPv6, and programs on the network of the host.
//! `DOCKER-USER` sees only the first of these. The chain never accepts a packet, so a firewall still applies after it.
//!
//! A joined machine has a second chain, in the table `nat`, for the calls of its apps to the proxy.

use std::path::PathBuf;
use std::{fs, io};

use async_trait::async_trait;
use hearth_backends::perimeter::{FilterState, InterfaceAddress, PortFilter, PortHolder, Surroundings};
use hearth_backends::{BackendError, Perimeter};
use hearth_kinds::home_network::ProxyLocation;
use hearth_kinds::permissions::HostPort;

use crate::base::blocking::run_blocking;
use crate::network::iptables::{Chain, IPV4, IPV6, tools};
use crate::network::saved_rules::SavedRules;

/// The metadata services of providers, with the tool for each. Some also answer DNS there.
const METADATA: [(&str, &str); 3] =
    [(IPV4, "169.254.169.254/32"), (IPV6, "fd00:ec2::254/128"), (IPV6, "fd20:ce::254/128")];

/// The start of the rule that drops connections to a held port.
const HOLD: &str = "! -i lo -p tcp -m tcp --dport";

#[derive(Clone, Debug)]
pub struct LinuxPerimeter {
    chain: Chain,
    swarm_chain: Chain,
    redirects: Chain,
    saved: SavedRules,
    addresses: fn() -> io::Result<Vec<InterfaceAddress>>,
}

impl LinuxPerimeter {
    /// `name_prefix` keeps the rules of several servers on one machine apart. The rules are saved in `directory`.
    pub fn new(
        name_prefix: &str,
        directory: PathBuf,
        addresses: fn() -> io::Result<Vec<InterfaceAddress>>,
    ) -> Self {
        let redirects = Chain::new(name_prefix, "apps").in_nat_table();
        Self {
            chain: Chain::new(name_prefix, "home"),
            swarm_chain: Chain::new(name_prefix, "peer"),
            redirects,
            saved: SavedRules(directory),
            addresses,
        }
    }

    /// The rules as iptables prints them.
    fn rules(&self, tool: &str, filter: &PortFilter) -> Vec<String> {
        if filter.is_empty() {
            return Vec::new();
        }
        // Answers to what an app has sent pass, and so does traffic that the machine only forwards.
        let exempt = ["-m conntrack --ctdir REPLY", "-m addrtype ! --dst-type LOCAL"].map(String::from);
        let networks = filter.networks.iter().filter(|network| network.addr().is_ipv4() == (tool == IPV4));
        let pass = |rule: String| format!("-A {} {rule} -j RETURN", self.chain);
        let passed = exempt.into_iter().map(pass).chain(self.port_rules(tool, filter));
        let passed = passed.chain(networks.map(|network| pass(format!("-s {network}"))));
        let dropped = filter.ports.iter().map(|port| self.drop_rule(*port));
        // What the machine itself sends does not pass this chain.
        let metadata = METADATA.iter().filter(|(own, _)| filter.blocks_metadata && *own == tool);
        let metadata = metadata
            .map(|(_, address)| format!("-A {} -d {address} -p tcp -m tcp ! --dport 53 -j DROP", self.chain));
        [self.chain.jump()].into_iter().chain(metadata).chain(passed).chain(dropped).collect()
    }

    /// The rules for single TCP ports, which come before those that let the local networks pass.
    fn port_rules(&self, tool: &str, filter: &PortFilter) -> Vec<String> {
        let pass = |source: &str, port: u16| format!("{source} -p tcp -m tcp --dport {port} -j RETURN");
        let mut rules = Vec::from_iter(filter.proxied_ports.iter().map(|port| pass("-i lo", *port)));
        for (port, sources) in &filter.held_ports {
            let sources = sources.iter().filter(|source| source.addr().is_ipv4() == (tool == IPV4));
            rules.extend(sources.map(|source| pass(&format!("-s {source}"), *port)));
            rules.push(format!("{HOLD} {port} -j DROP"));
        }
        rules.into_iter().map(|rule| format!("-A {} {rule}", self.chain)).collect()
    }

    fn list_held_ports(&self) -> Result<Vec<u16>, BackendError> {
        let start = format!("-A {} {HOLD} ", self.chain);
        let mut held: Option<Vec<u16>> = None;
        for tool in tools() {
            let rules = self.chain.load(tool)?;
            let is_used = rules.iter().any(|(rule, _)| *rule == self.chain.jump());
            let ports = rules
                .iter()
                .filter_map(|(rule, _)| rule.strip_prefix(&start)?.split(' ').next()?.parse().ok());
            held = Some(
                ports.filter(|port| is_used && held.as_ref().is_none_or(|it| it.contains(port))).collect(),
            );
        }
        Ok(held.unwrap_or_default())
    }

    fn drop_rule(&self, HostPort { port, protocol }: HostPort) -> String {
        format!("-A {} -p {protocol} -m {protocol} --dport {port} -j DROP", self.chain)
    }

    /// The networks of apps have no IPv6.
    fn redirect_rules(&self, proxy: &ProxyLocation) -> Vec<String> {
        let rules = proxy.combinations().map(|(apps, address, (first, last))| {
            let ports = if first == last { first.to_string() } else { format!("{first}:{last}") };
            format!(
                "-A {} -s {apps} -d {address}/32 -p tcp -m tcp --dport {ports} -j REDIRECT",
                self.redirects
            )
        });
        [self.redirects.jump()].into_iter().chain(rules).collect()
    }

    fn inspect(&self, filter: &PortFilter) -> Result<FilterState, BackendError> {
        let mut state = FilterState { is_in_effect: true, ..FilterState::default() };
        for tool in tools() {
            let observed = match self.chain.load(tool) {
                // A machine that needs no rules needs no iptables either.
                Err(_) if filter.is_empty() => continue,
                observed => observed?,
            };
            state.is_in_effect &= observed.iter().map(|(rule, _)| rule).eq(&self.rules(tool, filter));
            state.is_in_effect &= self.saved.has(&self.chain, tool, &self.rules(tool, filter));
            let has_dropped = |port: &&HostPort| observed.contains(&(self.drop_rule(**port), true));
            state.refused_at.extend(filter.ports.iter().filter(has_dropped));
        }
        if let Some(proxy) = &filter.remote_proxy {
            let observed = self.redirects.load(IPV4)?;
            state.is_in_effect &= observed.iter().map(|(rule, _)| rule).eq(&self.redirect_rules(proxy));
            state.is_in_effect &= self.saved.has(&self.redirects, IPV4, &self.redirect_rules(proxy));
        }
        Ok(state)
    }

    fn write(&self, filter: &PortFilter) -> Result<(), BackendError> {
        let ports =
            self.saved.replace(&self.chain, &Vec::from_iter(tools()), |tool| self.rules(tool, filter));
        let redirect = |proxy| self.saved.replace(&self.redirects, &[IPV4], |_| self.redirect_rules(proxy));
        ports.and(filter.remote_proxy.iter().try_for_each(redirect))
    }
}

fn search_domains() -> io::Result<Vec<String>> {
    let text = match fs::read("/etc/resolv.conf") {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        text => text?,
    };
    let text = String::from_utf8_lossy(&text);
    let lists = text.lines().filter_map(|line| line.strip_prefix("search").or(line.strip_prefix("domain")));
    Ok(lists.flat_map(str::split_whitespace).map(str::to_owned).collect())
}

#[async_trait]
impl Perimeter for LinuxPerimeter {
    async fn surroundings(&self) -> Result<Surroundings, BackendError> {
        let addresses = self.addresses;
        let unavailable =
            |error| BackendError::Unavailable(format!("cannot read the machine's networks: {error}"));
        run_blocking(move || {
            Ok(Surroundings {
                addresses: addresses().map_err(unavailable)?,
                host_name: fs::read_to_string("/proc/sys/kernel/hostname")
                    .map_err(unavailable)?
                    .trim()
                    .to_owned(),
                search_domains: search_domains().map_err(unavailable)?,
            })
        })
        .await
    }

    async fn held_ports(&self) -> Result<Vec<u16>, BackendError> {
        let this = self.clone();
        run_blocking(move || this.list_held_ports()).await
    }

    async fn port_holders(&self) -> Result<Vec<PortHolder>, BackendError> {
        let unavailable = |error| BackendError::Unavailable(format!("cannot read the ports in use: {error}"));
        run_blocking(move || crate::system::ports::list_holders().map_err(unavailable)).await
    }

    async fn has_swarm_filter(&self, members: &[std::net::Ipv4Addr]) -> Result<bool, BackendError> {
        let (chain, saved, members) = (self.swarm_chain.clone(), self.saved.clone(), members.to_vec());
        run_blocking(move || crate::network::swarm_filter::is_in_effect(&chain, &saved, &members)).await
    }

    async fn write_swarm_filter(&self, members: &[std::net::Ipv4Addr]) -> Result<(), BackendError> {
        let (chain, saved, members) = (self.swarm_chain.clone(), self.saved.clone(), members.to_vec());
        run_blocking(move || crate::network::swarm_filter::write(&chain, &saved, &members)).await
    }

    async fn inspect_filter(&self, filter: &PortFilter) -> Result<FilterState, BackendError> {
        let (this, filter) = (self.clone(), filter.clone());
        run_blocking(move || this.inspect(&filter)).await
    }

    async fn write_filter(&self, filter: &PortFilter) -> Result<(), BackendError> {
        let (this, filter) = (self.clone(), filter.clone());
        run_blocking(move || this.write(&filter)).await
    }
}
