//! The packet filter of a relay. It changes only the destination of a visitor's packets, so the home sees who it is.
//!
//! `nat` leads the fixed ports to the home. `mangle` drops all from the home that is no answer, before a firewall can
//! admit it. `filter` admits the rest through ufw and through Docker's policy for `FORWARD`.

use hearth_backends::BackendError;
use hearth_kinds::remote_access::relay::{BACKUP_PORTS, HOME_ADDRESS, HTTPS_PORT, LINK_PORT, TUNNEL_PORT};

use super::INTERFACE;
use crate::base::program;
use crate::network::iptables::{self, Chain, IPV4};

/// The package's `setup` deletes the chains by their names.
const PREFIX: &str = "hearth-relay";

/// Each chain with its program and its rules, of which the first is the jump. The chain that drops comes first.
fn render() -> Vec<(&'static str, Chain, Vec<String>)> {
    let answer = format!("-i {INTERFACE} -m conntrack --ctstate DNAT --ctdir REPLY");
    let visit = format!("-o {INTERFACE} -m conntrack --ctstate DNAT --ctdir ORIGINAL");
    let guard = vec![
        format!("-d {HOME_ADDRESS} -j DROP"),
        format!("{answer} -j RETURN"),
        format!("-i {INTERFACE} -j DROP"),
    ];
    let ports = [
        format!("-p udp --dport {TUNNEL_PORT}"),
        format!("-p tcp --dport {HTTPS_PORT}"),
        format!("-p tcp --dport {}:{}", BACKUP_PORTS.start(), BACKUP_PORTS.end()),
    ];
    let translate = |ports: String| {
        format!("{ports} -m addrtype --dst-type LOCAL -j DNAT --to-destination {HOME_ADDRESS}")
    };
    let forward = vec![format!("{visit} -j ACCEPT"), format!("{answer} -j ACCEPT")];
    let mut chains = vec![
        (IPV4, Chain::new(PREFIX, "drop"), guard),
        (IPV4, Chain::new(PREFIX, "nat").in_nat_table(), Vec::from(ports.map(translate))),
        (IPV4, Chain::new(PREFIX, "fwd").in_filter_table("FORWARD"), forward),
    ];
    // A home without IPv4 connects over IPv6.
    chains.extend(iptables::tools().map(|tool| {
        let link = format!("-p udp --dport {LINK_PORT} -j ACCEPT");
        (tool, Chain::new(PREFIX, "in").in_filter_table("INPUT"), vec![link])
    }));
    for (_, chain, rules) in &mut chains {
        rules.iter_mut().for_each(|rule| rule.insert_str(0, &format!("-A {chain} ")));
        rules.insert(0, chain.jump());
    }
    chains
}

pub(super) fn write() -> Result<(), BackendError> {
    render().iter().try_for_each(|(tool, chain, rules)| chain.replace(tool, rules))
}

pub(super) fn remove() -> Result<(), BackendError> {
    render().iter().try_for_each(|(tool, chain, _)| chain.replace(tool, &[]))
}

/// The jumps and rules that exist.
pub(super) fn list() -> Result<Vec<String>, BackendError> {
    let mut listed = Vec::new();
    for (tool, chain, _) in render() {
        listed.extend(chain.load(tool)?.into_iter().map(|(rule, _)| rule));
    }
    Ok(listed)
}

/// The kernel translates a flow by its first packet. A device that sent one while the rules were missing would stay
/// locked out for as long as it keeps trying.
pub(super) fn forget_untranslated_flows() -> Result<(), BackendError> {
    let port = TUNNEL_PORT.to_string();
    // It exits with 1 if there was no such flow.
    program::check(&["conntrack", "--delete", "--proto", "udp", "--orig-port-dst", &port], "", 1).map(drop)
}
