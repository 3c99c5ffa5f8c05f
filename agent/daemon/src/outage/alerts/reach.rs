//! The addresses to which the agent connects for a channel: other hosts on the LAN and the internet, over IPv4.
//!
//! The server's container reaches those too, so the server gains nothing. The container has no IPv6, and can't reach this
//! machine's loopback interface or the networks of apps. The agent connects to the very address that it has checked, so a
//! hostname can't resolve to another address in between.

use std::io;
use std::net::{IpAddr, Ipv4Addr, UdpSocket};
use std::time::Duration;

use anyhow::{Context, anyhow};
use hearth_agent_client::outages::channels::Channel;
use hearth_backends::perimeter::InterfaceAddress;
use hearth_kinds::notification_channel::OutageReason;
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;

const TIMEOUT: Duration = Duration::from_secs(10);
const MAX_ADDRESSES: usize = 4;
/// The metadata services of Azure and Alibaba Cloud. Those of other providers are link-local.
const METADATA_SERVICES: [Ipv4Addr; 2] = [Ipv4Addr::new(168, 63, 129, 16), Ipv4Addr::new(100, 100, 100, 200)];

/// Returns the addresses of the channel's service if all of them are allowed.
///
/// `known` are those of an earlier lookup. They are used if DNS fails, as it does when the DNS server is an app on this
/// machine, such as Pi-hole.
pub(super) async fn resolve(channel: &Channel, known: Vec<Ipv4Addr>) -> Result<Vec<Ipv4Addr>, OutageReason> {
    let endpoint = channel.endpoint().ok_or(OutageReason::InvalidSettings)?;
    let found: Vec<IpAddr> = match timeout(TIMEOUT, lookup_host(endpoint)).await {
        Ok(Ok(found)) => found.map(|address| address.ip().to_canonical()).collect(),
        Ok(Err(_)) | Err(_) => known.into_iter().map(IpAddr::V4).collect(),
    };
    let interfaces = hearth_avahi::interface_addresses().map_err(|_| OutageReason::HostNotFound)?;
    select(&found, &interfaces, find_source)
}

pub(super) async fn connect(channel: &Channel, known: Vec<Ipv4Addr>) -> anyhow::Result<std::net::TcpStream> {
    let (_, port) = channel.endpoint().context("the channel has no host")?;
    let addresses = resolve(channel, known).await.map_err(|reason| anyhow!("not connecting: {reason:?}"))?;
    let mut failure = io::Error::from(io::ErrorKind::TimedOut);
    for address in addresses {
        match timeout(TIMEOUT, TcpStream::connect((address, port))).await {
            Ok(Ok(stream)) => return Ok(stream.into_std()?),
            Ok(Err(error)) => failure = error,
            Err(_) => {}
        }
    }
    Err(anyhow!("cannot connect: {failure}"))
}

/// Returns the source address of the kernel's route to an address. Connecting a UDP socket sends nothing.
fn find_source(address: Ipv4Addr) -> Option<IpAddr> {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
    socket.connect((address, 9)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

pub(super) fn select(
    found: &[IpAddr],
    interfaces: &[InterfaceAddress],
    find_source: impl Fn(Ipv4Addr) -> Option<IpAddr>,
) -> Result<Vec<Ipv4Addr>, OutageReason> {
    let mut allowed = Vec::new();
    for &address in found {
        if address.is_loopback()
            || address.is_unspecified()
            || interfaces.iter().any(|own| own.address == address)
        {
            return Err(OutageReason::OnThisServer);
        }
        let IpAddr::V4(target) = address else { continue };
        if is_reserved(target) || interfaces.iter().any(|own| own.is_virtual && contains(own, target)) {
            return Err(OutageReason::AddressNotAllowed);
        }
        let Some(source) = find_source(target) else { continue };
        // A route can make a whole range local, without an interface for each address.
        if source == address || source.is_loopback() {
            return Err(OutageReason::OnThisServer);
        }
        // A VPN may carry the default route, but its private networks are off limits.
        let is_physical = interfaces.iter().any(|own| own.address == source && !own.is_virtual);
        if !is_physical && is_private(target) {
            return Err(OutageReason::AddressNotAllowed);
        }
        allowed.push(target);
    }
    allowed.truncate(MAX_ADDRESSES);
    if allowed.is_empty() { Err(OutageReason::HostNotFound) } else { Ok(allowed) }
}

fn is_reserved(address: Ipv4Addr) -> bool {
    matches!(address.octets(), [0 | 224.., ..])
        || address.is_link_local()
        || METADATA_SERVICES.contains(&address)
}

/// Includes the ranges for CGNAT and for benchmarks, which VPNs and Docker use.
fn is_private(address: Ipv4Addr) -> bool {
    address.is_private() || matches!(address.octets(), [100, 64..=127, ..] | [198, 18 | 19, ..])
}

fn contains(interface: &InterfaceAddress, address: Ipv4Addr) -> bool {
    let IpAddr::V4(own) = interface.address else { return false };
    (own.to_bits() ^ address.to_bits()).leading_zeros() >= u32::from(interface.prefix_length)
}
