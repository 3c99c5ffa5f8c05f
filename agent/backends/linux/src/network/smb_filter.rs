//! The firewall rules that keep blocked addresses away from Samba.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use hearth_backends::BackendError;

use crate::network::iptables::{Chain, IPV4, tools};

/// Refuses all SMB traffic from these addresses, except for the open connections with these source ports. A machine has one
/// Samba, so the chain's name is the same for every server.
///
/// # Errors
/// If iptables fails.
pub fn write(blocked: &BTreeMap<IpAddr, BTreeSet<u16>>) -> Result<(), BackendError> {
    let chain = Chain::new("hearth", "smb").in_filter_table("INPUT");
    tools().try_for_each(|tool| {
        let mut rules = Vec::new();
        for (address, spared) in blocked.iter().filter(|(address, _)| address.is_ipv4() == (tool == IPV4)) {
            let from = format!("-A {chain} -s {address} -p tcp");
            rules.extend(spared.iter().map(|port| format!("{from} --sport {port} ! --syn -j RETURN")));
            rules.push(format!("{from} -m multiport --dports 139,445 -j REJECT --reject-with tcp-reset"));
        }
        if !rules.is_empty() {
            rules.insert(0, chain.jump());
        }
        chain.replace(tool, &rules)
    })
}
