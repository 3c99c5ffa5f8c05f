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

impl Router {
    /// With `-i`, `upnpc` also uses a router that has no public address.
    pub(super) fn find() -> Option<Self> {
        let status = run(&["upnpc", "-i", "-s"]);
        if let Some(address) = parse_address(&status, "ExternalIPAddress =") {
            return Some(Self { speaks_upnp: true, address });
        }
        match parse_address(&run(&["natpmpc"]), "Public IP address :") {
            None => status
                .contains("Local LAN ip address")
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
