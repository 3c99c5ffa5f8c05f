//! The addresses of this machine on local networks, and their changes.

use std::collections::BTreeSet;
use std::io;
use std::net::{Ipv4Addr, Ipv6Addr};

use if_addrs::{IfAddr, Ifv4Addr, Interface};
use rustix::io::Errno;
use rustix::net::netlink::SocketAddrNetlink;
use rustix::net::{AddressFamily, SocketFlags, SocketType, bind, socket_with};
use tokio::net::UnixDatagram;

use crate::ipv6;

/// Prefixes of interfaces to containers, virtual machines and VPNs. Other devices cannot reach their addresses.
const VIRTUAL: &str = "cali cni docker flannel lxcbr lxdbr podman tailscale tap veth virbr wg zt";

/// Changes of addresses and of interfaces, from `linux/rtnetlink.h`.
const GROUPS: u32 = 0x1 | 0x10 | 0x100;

/// An address with the interface that it is published on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LanAddress {
    pub(crate) ip: Ipv4Addr,
    pub(crate) interface: i32,
    pub(crate) ipv6: Option<Ipv6Addr>,
}

/// One address for each local network, sorted. With Ethernet and Wi-Fi on the same network, the second address would look
/// like another device that has the same name.
pub(crate) fn addresses() -> io::Result<Vec<LanAddress>> {
    let table = ipv6::read_table()?;
    let with_ipv6 =
        |address: LanAddress| LanAddress { ipv6: ipv6::select(&table, address.interface), ..address };
    Ok(select(&if_addrs::get_if_addrs()?).into_iter().map(with_ipv6).collect())
}

/// The addresses that names are published with, whether Avahi runs or not.
///
/// # Errors
/// If the network interfaces cannot be read.
pub fn lan_addresses() -> io::Result<Vec<Ipv4Addr>> {
    Ok(select(&if_addrs::get_if_addrs()?).into_iter().map(|address| address.ip).collect())
}

pub(crate) fn select(interfaces: &[Interface]) -> Vec<LanAddress> {
    let mut found: Vec<(i32, &Ifv4Addr)> = interfaces
        .iter()
        .filter(|interface| is_lan(interface))
        .filter_map(|interface| match &interface.addr {
            IfAddr::V4(address) => Some((i32::try_from(interface.index?).ok()?, address)),
            IfAddr::V6(_) => None,
        })
        .collect();
    found.sort_by_key(|(interface, _)| *interface);
    let (mut addresses, mut networks) = (Vec::new(), BTreeSet::new());
    for (interface, Ifv4Addr { ip, netmask, .. }) in found {
        let is_new_interface = addresses.iter().all(|known: &LanAddress| known.interface != interface);
        if is_new_interface && networks.insert(ip.to_bits() & netmask.to_bits()) {
            addresses.push(LanAddress { ip: *ip, interface, ipv6: None });
        }
    }
    addresses.sort_unstable();
    addresses
}

fn is_lan(interface: &Interface) -> bool {
    !interface.is_loopback()
        && !interface.is_p2p()
        && !VIRTUAL.split(' ').any(|prefix| interface.name.starts_with(prefix))
        && !is_docker_bridge(&interface.name)
}

/// Docker appends the beginning of the network's id; `br-lan` is a bridge to the local network.
pub(crate) fn is_docker_bridge(name: &str) -> bool {
    let id = name.strip_prefix("br-");
    id.is_some_and(|id| id.len() == 12 && id.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

/// Reports that an address or an interface has changed.
pub(crate) struct AddressChanges(UnixDatagram);

impl AddressChanges {
    pub(crate) fn subscribe() -> io::Result<Self> {
        let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
        // The default protocol is `NETLINK_ROUTE`.
        let socket = socket_with(AddressFamily::NETLINK, SocketType::RAW, flags, None)?;
        bind(&socket, &SocketAddrNetlink::new(0, GROUPS))?;
        // Tokio has no type for these sockets, but they are read in the same way.
        Ok(Self(UnixDatagram::from_std(socket.into())?))
    }

    pub(crate) async fn next(&self) -> io::Result<()> {
        let mut message = [0; 4096];
        let received = self.0.recv(&mut message).await;
        // The start of one container causes many messages, and reading the addresses once covers them all.
        while self.0.try_recv(&mut message).is_ok() {}
        match received {
            Ok(_) => Ok(()),
            // Messages were dropped because there were too many.
            Err(error) if Errno::from_io_error(&error) == Some(Errno::NOBUFS) => Ok(()),
            Err(error) => Err(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use if_addrs::{IfAddr, IfOperStatus, Ifv4Addr, Interface};

    use super::{LanAddress, select};

    fn interface(name: &str, index: u32, ip: [u8; 4]) -> Interface {
        let ip = Ipv4Addr::from(ip);
        let addr = Ifv4Addr { ip, netmask: Ipv4Addr::new(255, 255, 255, 0), prefixlen: 24, broadcast: None };
        let (addr, oper_status) = (IfAddr::V4(addr), IfOperStatus::Up);
        Interface {
            name: name.into(),
            addr,
            index: Some(index),
            oper_status,
            is_p2p: name.starts_with("tun"),
            mac_addr: None,
        }
    }

    #[test]
    fn selects_one_address_per_local_network() {
        let interfaces = [
            interface("lo", 1, [127, 0, 0, 1]),
            interface("wlan0", 3, [192, 168, 1, 9]),
            interface("eth1", 9, [192, 168, 7, 3]),
            interface("eth0", 2, [192, 168, 1, 5]),
            interface("eth0", 2, [192, 168, 1, 6]),
            interface("docker0", 4, [172, 17, 0, 1]),
            interface("br-0123456789ab", 5, [10, 89, 0, 1]),
            interface("veth12", 6, [169, 254, 1, 1]),
            interface("tun0", 7, [10, 8, 0, 2]),
            interface("wg0", 8, [10, 9, 0, 2]),
        ];
        let lan = |ip: [u8; 4], interface| LanAddress { ip: ip.into(), interface, ipv6: None };
        assert_eq!(select(&interfaces), [lan([192, 168, 1, 5], 2), lan([192, 168, 7, 3], 9)]);
    }
}
