//! Asks the router for its address and for a port. Any device at home can answer, so the programs run without privileges.
//!
//! Their exit codes differ between versions, so only their output counts.

use std::net::Ipv4Addr;

use crate::base::program;

/// The port closes by itself this long after the last request.
const LEASE_SECONDS: &str = "3600";
/// An old router takes only permanent requests.
const ONLY_PERMANENT: &str = "code 725";

#[derive(Clone, Copy)]
pub(super) struct Router {
    speaks_upnp: bool,
    /// Routers without a public address answer with 0.0.0.0, or with nothing, which counts as the same.
    pub(super) address: Ipv4Addr,
}

/// `natpmpc` would keep asking for two minutes.
fn run(command: &[&str]) -> String {
    let limit = if command[0] == "upnpc" { "10" } else { "2" };
    let limited = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "timeout", limit];
    let output = program::output(&[&limited, command].concat(), "");
    output.map(|output| String::from_utf8_lossy(&output.stdout).into_owned()).unwrap_or_default()
}

fn parse_address(output: &str, label: &str) -> Option<Ipv4Addr> {
    output.lines().find_map(|line| line.strip_prefix(label)?.trim().parse().ok())
}

/// With `-i`, `upnpc` falls back to any device, such as a television, and doubts that it is a router. It also doubts
/// some real routers, so an outer address counts whatever it says.
fn has_found_router(status: &str) -> bool {
    status.contains("Local LAN ip address") && !status.contains("Is it an IGD ?")
}

impl Router {
    /// With `-i`, `upnpc` also uses a router that has no public address.
    pub(super) fn find() -> Option<Self> {
        let status = run(&["upnpc", "-i", "-s"]);
        if let Some(address) = parse_address(&status, "ExternalIPAddress =") {
            return Some(Self { speaks_upnp: true, address });
        }
        match parse_address(&run(&["natpmpc"]), "Public IP address :") {
            None => has_found_router(&status)
                .then_some(Self { speaks_upnp: true, address: Ipv4Addr::UNSPECIFIED }),
            Some(address) => Some(Self { speaks_upnp: false, address }),
        }
    }

    /// Devices know the port, so another one that the router offers is of no use.
    pub(super) fn forward(self, port: u16, to: Ipv4Addr) -> bool {
        let (port, to) = (port.to_string(), to.to_string());
        if !self.speaks_upnp {
            let output = run(&["natpmpc", "-a", &port, &port, "udp", LEASE_SECONDS]);
            return output.contains(&format!("Mapped public port {port} "));
        }
        let request = |lease| run(&["upnpc", "-i", "-e", "Hearth", "-a", &to, &port, &port, "UDP", lease]);
        let output = Some(request(LEASE_SECONDS)).filter(|it| !it.contains(ONLY_PERMANENT));
        output.unwrap_or_else(|| request("0")).contains(&format!("is redirected to internal {to}:{port}"))
    }

    pub(super) fn release(self, port: u16) {
        let port = port.to_string();
        match self.speaks_upnp {
            true => run(&["upnpc", "-i", "-d", &port, "UDP"]),
            false => run(&["natpmpc", "-a", "0", &port, "udp", "0"]),
        };
    }
}

#[cfg(test)]
mod tests {
    /// The lines are from `upnpc` 2.2.4.
    #[test]
    fn television_is_no_router() {
        for (found, is_router) in [
            ("UPnP device found. Is it an IGD ? : http://192.168.1.30:8008/", false),
            ("Found a (not connected?) IGD : http://192.168.1.1:43635/ctl/IPConn", true),
        ] {
            let status = format!("{found}\nTrying to continue anyway\nLocal LAN ip address : 192.168.1.5\n");
            assert_eq!(super::has_found_router(&status), is_router, "{found}");
        }
        assert!(!super::has_found_router(""));
    }
}
