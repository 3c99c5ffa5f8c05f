//! The addresses to which a channel may connect.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

pub(in crate::notifications) enum Reach {
    Anywhere,
    /// Hearth connects from inside the machine, past its firewall. So a member gets neither to the machine, with its `own`
    /// addresses, nor to the networks of its apps and of the home.
    Internet {
        own: Vec<IpAddr>,
    },
    /// In the agent's sandbox, this address leads to the channel's service, and there is no other network.
    Through(SocketAddr),
}

impl Reach {
    /// The caller connects to these very addresses, so that the name cannot lead elsewhere a moment later.
    pub(super) async fn resolve(&self, host: &str, port: u16) -> Result<Vec<SocketAddr>, String> {
        let found = match self {
            Self::Through(address) => Ok(vec![*address]),
            _ => tokio::net::lookup_host((host, port)).await.map(Vec::from_iter),
        };
        match (self, found) {
            (Self::Anywhere | Self::Through(_), Ok(found)) => Ok(found),
            (Self::Anywhere | Self::Through(_), Err(_)) => {
                Err(format!("Cannot resolve {host}; check the hostname and the network connection"))
            }
            (Self::Internet { own }, Ok(found)) if found.iter().all(|it| is_elsewhere(it.ip(), own)) => {
                Ok(found)
            }
            (Self::Internet { .. }, _) => Err(format!(
                "{host} has no public IP address, and only admins can use servers on the local network"
            )),
        }
    }
}

fn is_elsewhere(address: IpAddr, own: &[IpAddr]) -> bool {
    match address.to_canonical() {
        address if own.contains(&address) => false,
        IpAddr::V4(address) => is_public(address),
        IpAddr::V6(address) => {
            let is_neighbour = |own: &IpAddr| matches!(own, IpAddr::V6(own) if own.segments()[..4] == address.segments()[..4]);
            // All that is routed on the internet begins with these three bits; 2002::/16 contains an IPv4 address.
            address.segments()[0] >> 13 == 1
                && address.segments()[0] != 0x2002
                && !own.iter().any(is_neighbour)
        }
    }
}

fn is_public(address: Ipv4Addr) -> bool {
    // The addresses that providers and VPNs share, and those for benchmarks, which Docker is often given.
    let is_special = matches!(address.octets(), [0 | 224.., ..] | [100, 64..=127, ..] | [198, 18 | 19, ..]);
    !(is_special || address.is_private() || address.is_loopback() || address.is_link_local())
}

#[cfg(test)]
mod tests {
    use super::is_elsewhere;

    #[test]
    fn only_addresses_of_the_internet_are_elsewhere() {
        let own = ["203.0.113.5", "2001:db8:0:1::5"].map(|address| address.parse().unwrap());
        let is_allowed = |address: &str| is_elsewhere(address.parse().unwrap(), &own);
        let refused = "127.0.0.1 127.8.8.8 0.0.0.0 10.1.2.3 172.17.0.1 192.168.1.1 169.254.1.1 100.64.0.1 224.0.0.251 \
                       255.255.255.255 203.0.113.5 :: ::1 ::ffff:127.0.0.1 ::ffff:203.0.113.5 fe80::1 fd00::1 \
                       64:ff9b::7f00:1 2002:7f00:1:: 2001:db8:0:1::9";
        assert_eq!(refused.split(' ').find(|address| is_allowed(address)), None);
        assert!(["203.0.113.6", "2001:db8:0:2::5"].into_iter().all(is_allowed));
    }
}
