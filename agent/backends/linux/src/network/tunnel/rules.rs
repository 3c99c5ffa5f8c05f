//! The packet filter for what comes out of the tunnel: one chain in each of three tables.
//!
//! `mangle` drops what peers may not reach, before Docker translates any address. `nat` leads DNS to the resolver, and
//! `filter` admits the rest through a firewall, whose rules often name only the home's network.

use hearth_backends::tunnel::TunnelRules;

use super::resolver;
use crate::network::interface_filter::Rules;

pub(super) fn render(rules: &TunnelRules) -> Rules {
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
    let mut filter = dns(format!("--dport {port} -j ACCEPT"));
    filter.extend(allowed.iter().map(|rule| format!("{rule} -j ACCEPT")));
    [mangle, dns(format!("--dport 53 -j DNAT --to-destination {address}:{port}")), filter]
}
