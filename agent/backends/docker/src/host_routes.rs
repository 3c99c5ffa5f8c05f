//! The address ranges of the machine's own networks, such as the home network, a VPN or bridges of Podman.

use std::net::Ipv4Addr;
use std::sync::Arc;

use futures::future::BoxFuture;
use hearth_backends::BackendError;
use hearth_backends::networks::{RangeUser, UsedRange};
use hearth_kinds::network::Subnet;

/// The kernel's IPv4 routes. In a container these are the container's own, and nothing of the host is known.
const ROUTES: &str = "/proc/net/route";

/// Returns the ranges of the host.
pub(crate) type Source =
    Arc<dyn Fn() -> BoxFuture<'static, Result<Vec<UsedRange>, BackendError>> + Send + Sync>;

/// The ranges that this process has routes to.
pub fn read() -> Result<Vec<UsedRange>, BackendError> {
    let routes = std::fs::read_to_string(ROUTES);
    let routes =
        routes.map_err(|error| BackendError::Unavailable(format!("cannot read {ROUTES}: {error}")))?;
    Ok(parse(&routes))
}

/// Parses lines such as `eth0 0002A8C0 00000000 0001 0 0 0 00FFFFFF 0 0 0`. Addresses are in the byte order of the
/// network, written as a number of this machine.
fn parse(routes: &str) -> Vec<UsedRange> {
    let range = |line: &str| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let number = |index: usize| u32::from_str_radix(fields.get(index)?, 16).ok();
        let (address, mask) = (number(1)?, number(7)?);
        let address = Ipv4Addr::from(address.to_ne_bytes());
        let range: Subnet = format!("{address}/{}", mask.count_ones()).parse().ok()?;
        // The default route leads to all addresses that nobody uses here.
        (mask != 0).then(|| UsedRange { range, user: RangeUser::Interface(fields[0].to_owned()) })
    };
    routes.lines().skip(1).filter_map(range).collect()
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn lists_ranges_but_not_default_route() {
        let routes = "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT\n\
                      eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0\n\
                      podman1\t0000590A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n";
        let used = parse(routes);
        assert_eq!(used.len(), 1);
        let found = format!("{} {}", used[0].range, used[0].user.to_text());
        assert_eq!(found, "10.89.0.0/24 network interface podman1");
    }
}
