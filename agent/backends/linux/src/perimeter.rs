//! [`Perimeter`] with iptables.
//!
//! The rules are one chain that `PREROUTING` of the table `mangle` leads to. Packets pass it before Docker translates
//! their address, so it covers published ports, Docker's own proxy for IPv6, and programs on the network of the host.
//! `DOCKER-USER` sees only the first of these. The chain never accepts a packet, so a firewall still applies after it.

use std::path::Path;
use std::{fs, io};

use async_trait::async_trait;
use hearth_backends::perimeter::{FilterState, InterfaceAddress, PortFilter, Surroundings};
use hearth_backends::{BackendError, Perimeter};
use hearth_kinds::permissions::HostPort;

use crate::file_systems::run_blocking;
use crate::program;

const IPV4: &str = "iptables";
const IPV6: &str = "ip6tables";
/// The metadata services of providers, with the tool for each. Some also answer DNS there.
const METADATA: [(&str, &str); 3] =
    [(IPV4, "169.254.169.254/32"), (IPV6, "fd00:ec2::254/128"), (IPV6, "fd20:ce::254/128")];
/// The name of a chain has at most 28 characters.
const MAX_PREFIX_LENGTH: usize = 23;

#[derive(Clone, Debug)]
pub struct LinuxPerimeter {
    chain: String,
    addresses: fn() -> io::Result<Vec<InterfaceAddress>>,
}

impl LinuxPerimeter {
    /// `name_prefix` keeps the rules of several servers on one machine apart.
    pub fn new(name_prefix: &str, addresses: fn() -> io::Result<Vec<InterfaceAddress>>) -> Self {
        let prefix: String = name_prefix.chars().take(MAX_PREFIX_LENGTH).collect();
        Self { chain: format!("{prefix}-home"), addresses }
    }

    fn jump(&self) -> String {
        format!("-A PREROUTING -j {}", self.chain)
    }

    /// The rules as iptables prints them.
    fn rules(&self, tool: &str, filter: &PortFilter) -> Vec<String> {
        if filter.is_empty() {
            return Vec::new();
        }
        // Answers to what an app has sent pass, and so does traffic that the machine only forwards.
        let exempt = ["-m conntrack --ctdir REPLY", "-m addrtype ! --dst-type LOCAL"].map(String::from);
        let networks = filter.networks.iter().filter(|network| network.addr().is_ipv4() == (tool == IPV4));
        let passed = exempt.into_iter().chain(networks.map(|network| format!("-s {network}")));
        let passed = passed.map(|rule| format!("-A {} {rule} -j RETURN", self.chain));
        let dropped = filter.ports.iter().map(|port| self.drop_rule(*port));
        // What the machine itself sends does not pass this chain.
        let metadata = METADATA.iter().filter(|(own, _)| filter.blocks_metadata && *own == tool);
        let metadata = metadata
            .map(|(_, address)| format!("-A {} -d {address} -p tcp -m tcp ! --dport 53 -j DROP", self.chain));
        [self.jump()].into_iter().chain(metadata).chain(passed).chain(dropped).collect()
    }

    fn drop_rule(&self, HostPort { port, protocol }: HostPort) -> String {
        format!("-A {} -p {protocol} -m {protocol} --dport {port} -j DROP", self.chain)
    }

    /// Hearth's rules, each with whether a packet has matched it.
    fn load(&self, tool: &str) -> Result<Vec<(String, bool)>, BackendError> {
        let listing = program::run(&[tool, "-w", "-t", "mangle", "-S", "-v"], "")?;
        let parse = |line: &str| {
            let mut words: Vec<&str> = line.split_whitespace().collect();
            let counters = words.iter().position(|word| *word == "-c").filter(|at| at + 3 <= words.len())?;
            let has_matched = words.drain(counters..counters + 3).nth(1) != Some("0");
            Some((words.join(" "), has_matched))
        };
        let (jump, start) = (self.jump(), format!("-A {} ", self.chain));
        Ok(listing
            .lines()
            .filter_map(parse)
            .filter(|(rule, _)| *rule == jump || rule.starts_with(&start))
            .collect())
    }

    fn inspect(&self, filter: &PortFilter) -> Result<FilterState, BackendError> {
        let mut state = FilterState { is_in_effect: true, ..FilterState::default() };
        for tool in tools() {
            let observed = match self.load(tool) {
                // A machine that needs no rules needs no iptables either.
                Err(_) if filter.is_empty() => continue,
                observed => observed?,
            };
            state.is_in_effect &= observed.iter().map(|(rule, _)| rule).eq(&self.rules(tool, filter));
            let has_dropped = |port: &&HostPort| observed.contains(&(self.drop_rule(**port), true));
            state.refused_at.extend(filter.ports.iter().filter(has_dropped));
        }
        Ok(state)
    }

    /// One transaction for each version of IP, so no packet meets half of the rules.
    fn write(&self, filter: &PortFilter) -> Result<(), BackendError> {
        for tool in tools() {
            let jumps = self.load(tool)?.into_iter().filter(|(rule, _)| *rule == self.jump());
            // Declaring the chain creates or empties it.
            let mut lines = vec!["*mangle".to_owned(), format!(":{} - [0:0]", self.chain)];
            lines.extend(jumps.map(|(rule, _)| rule.replacen("-A", "-D", 1)));
            match self.rules(tool, filter).split_first() {
                Some((jump, rules)) => lines.extend([&[jump.replacen("-A", "-I", 1)], rules].concat()),
                None => lines.push(format!("-X {}", self.chain)),
            }
            let input = format!("{}\nCOMMIT\n", lines.join("\n"));
            program::run(&[&format!("{tool}-restore"), "-w", "--noflush"], &input)?;
        }
        Ok(())
    }
}

fn tools() -> impl Iterator<Item = &'static str> {
    [IPV4].into_iter().chain(Path::new("/proc/net/if_inet6").exists().then_some(IPV6))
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

    async fn inspect_filter(&self, filter: &PortFilter) -> Result<FilterState, BackendError> {
        let (this, filter) = (self.clone(), filter.clone());
        run_blocking(move || this.inspect(&filter)).await
    }

    async fn write_filter(&self, filter: &PortFilter) -> Result<(), BackendError> {
        let (this, filter) = (self.clone(), filter.clone());
        run_blocking(move || this.write(&filter)).await
    }
}
