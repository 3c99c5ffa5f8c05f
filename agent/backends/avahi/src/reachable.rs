//! The addresses of this machine for links and certificates. Unlike published names, they include IPv6 and VPNs.

use std::io;
use std::net::{IpAddr, Ipv4Addr, UdpSocket};

use hearth_backends::relay_link::HOME_ADDRESS;

/// Interfaces of containers. No other device uses them, and they change with every app.
const CONTAINER_INTERFACES: [&str; 4] = ["docker", "br-", "veth", "podman"];

/// The addresses at which other devices reach this machine, the best one first. That is one on a local network. The
/// default route only chooses among several, because it may be missing or lead into a VPN.
///
/// # Errors
/// If the network interfaces cannot be read.
pub fn reachable_addresses() -> io::Result<Vec<IpAddr>> {
    let interfaces = if_addrs::get_if_addrs()?;
    let local = Vec::from_iter(crate::lan::select(&interfaces).into_iter().map(|it| IpAddr::V4(it.ip)));
    let is_physical = |name: &str| !CONTAINER_INTERFACES.iter().any(|start| name.starts_with(start));
    let mut addresses: Vec<IpAddr> = interfaces
        .into_iter()
        .filter(|it| {
            local.contains(&it.ip()) || is_physical(&it.name) && !it.is_loopback() && !it.is_link_local()
        })
        .map(|interface| interface.ip())
        .filter(|address| *address != HOME_ADDRESS)
        .collect();
    let routed = default_route_address();
    addresses.sort_by_key(|&address| (!local.contains(&address), Some(address) != routed, address));
    Ok(addresses)
}

/// Connecting a UDP socket sends nothing.
fn default_route_address() -> Option<IpAddr> {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
    socket.connect(("192.0.2.1", 9)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}
