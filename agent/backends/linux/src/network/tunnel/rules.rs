//! The packet filter for what comes out of the tunnel: one chain in each of three tables.
//!
//! `mangle` drops what peers may not reach, before Docker translates any address. `nat` leads DNS to the resolver, and
//! `filter` admits that through a firewall.

use hearth_backends::BackendError;
use hearth_backends::tunnel::TunnelRules;

use super::resolver;
use crate::base::program;

/// Each table with the chain that leads to Hearth's.
const TABLES: [(&str, &str); 3] = [("mangle", "PREROUTING"), ("nat", "PREROUTING"), ("filter", "INPUT")];

pub(super) struct Filter {
    /// Also the name of the chains.
    interface: String,
    /// What this process has written, and how iptables has then listed it. Its versions spell rules differently.
    written: Option<(TunnelRules, Vec<Vec<String>>)>,
}

/// In the order of [`TABLES`].
fn render(rules: &TunnelRules) -> [Vec<String>; 3] {
    let (address, port) = (rules.address, resolver::PORT);
    let dns =
        |rest: String| Vec::from(["udp", "tcp"].map(|protocol| format!("-d {address} -p {protocol} {rest}")));
    let mut allowed = [vec!["-p icmp".to_owned()], dns("--dport 53".into())].concat();
    allowed.extend(
        rules.proxy_ports.iter().map(|ports| format!("-p tcp --dport {}:{}", ports.start(), ports.end())),
    );
    allowed.extend(rules.app_ports.iter().map(|it| format!("-p {} --dport {}", it.protocol, it.port)));
    allowed.extend(rules.with_shares.iter().map(|peer| format!("-s {peer} -p tcp --dport 445")));
    let mut mangle = vec!["-m addrtype ! --dst-type LOCAL -j DROP".to_owned()];
    mangle.extend(allowed.iter().map(|rule| format!("{rule} -j RETURN")).chain(["-j DROP".into()]));
    [
        mangle,
        dns(format!("--dport 53 -j DNAT --to-destination {address}:{port}")),
        dns(format!("--dport {port} -j ACCEPT")),
    ]
}

impl Filter {
    pub(super) fn new(interface: &str) -> Self {
        Self { interface: interface.to_owned(), written: None }
    }

    fn list(&self) -> Result<Vec<Vec<String>>, BackendError> {
        let is_own =
            |line: &&str| line.starts_with("-A ") && line.split(' ').any(|word| word == self.interface);
        let of_table = |(table, _): &(&str, &str)| {
            let listing = program::run(&["iptables", "-w", "-t", table, "-S"], "")?;
            Ok(listing.lines().filter(is_own).map(str::to_owned).collect())
        };
        TABLES.iter().map(of_table).collect()
    }

    /// Rules that cannot be read count as missing, so that writing them fails and removes the peers.
    pub(super) fn has(&self, rules: &TunnelRules) -> bool {
        self.written
            .as_ref()
            .is_some_and(|(written, listed)| written == rules && self.list().as_ref() == Ok(listed))
    }

    /// Each table changes at once.
    pub(super) fn write(&mut self, rules: Option<&TunnelRules>) -> Result<(), BackendError> {
        let (chain, rendered, mut lines) = (&self.interface, rules.map(render), Vec::new());
        for (index, ((table, hook), listed)) in TABLES.iter().zip(self.list()?).enumerate() {
            let jump = format!("{hook} -i {chain} -j {chain}");
            // Declaring the chain creates or empties it.
            lines.extend([format!("*{table}"), format!(":{chain} - [0:0]")]);
            lines.extend(listed.iter().filter(|line| line.ends_with(&jump)).map(|_| format!("-D {jump}")));
            lines
                .extend(rendered.iter().flat_map(|all| &all[index]).map(|rule| format!("-A {chain} {rule}")));
            lines.push(if rules.is_some() { format!("-I {jump}") } else { format!("-X {chain}") });
            lines.push("COMMIT".into());
        }
        self.written = None;
        program::run(&["iptables-restore", "-w", "--noflush"], &(lines.join("\n") + "\n"))?;
        self.written = rules.cloned().zip(Some(self.list()?));
        Ok(())
    }
}
