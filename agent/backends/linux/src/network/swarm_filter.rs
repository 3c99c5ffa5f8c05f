//! Closes the ports of Docker Swarm to all but its members. VXLAN has no authentication, so a packet to its port gets into
//! any network of the swarm.

use std::net::Ipv4Addr;

use hearth_backends::BackendError;

use crate::network::iptables::{Chain, IPV4, tools};
use crate::network::saved_rules::SavedRules;

const PORTS: [(&str, &str); 2] = [("tcp", "2377,7946"), ("udp", "4789,7946")];

/// The rules as iptables prints them.
fn rules(chain: &Chain, tool: &str, members: &[Ipv4Addr]) -> Vec<String> {
    if members.is_empty() {
        return Vec::new();
    }
    let members = if tool == IPV4 { members } else { &[] };
    let mut rules = vec![chain.jump(), format!("-A {chain} -m conntrack --ctdir REPLY -j RETURN")];
    // With the reverse path, a container that may forge its address does not pass for a member.
    rules.extend(members.iter().map(|member| format!("-A {chain} -s {member}/32 -m rpfilter -j RETURN")));
    for (protocol, ports) in PORTS {
        let to_ports = format!("-p {protocol} -m multiport --dports {ports}");
        rules.push(format!("-A {chain} {to_ports} -m addrtype --dst-type LOCAL -j DROP"));
        // What a container sends to another member would arrive with the address of this machine.
        rules.extend(members.iter().map(|member| format!("-A {chain} -d {member}/32 {to_ports} -j DROP")));
    }
    rules
}

pub(crate) fn is_in_effect(
    chain: &Chain,
    saved: &SavedRules,
    members: &[Ipv4Addr],
) -> Result<bool, BackendError> {
    tools().try_fold(true, |is_equal, tool| {
        let rules = rules(chain, tool, members);
        Ok(is_equal
            && saved.has(chain, tool, &rules)
            && chain.load(tool)?.into_iter().map(|(rule, _)| rule).eq(rules))
    })
}

pub(crate) fn write(chain: &Chain, saved: &SavedRules, members: &[Ipv4Addr]) -> Result<(), BackendError> {
    saved.replace(chain, &Vec::from_iter(tools()), |tool| rules(chain, tool, members))
}
