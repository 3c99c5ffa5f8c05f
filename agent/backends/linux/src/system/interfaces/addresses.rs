//! Reads the addresses of the machine's own interfaces.

use std::net::Ipv4Addr;
use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::interfaces::Interface;
use serde_json::Value;

use crate::base::program::run;

/// With systemd-resolved, only the first has the real servers.
const RESOLVER_FILES: [&str; 2] = ["/run/systemd/resolve/resolv.conf", "/etc/resolv.conf"];

fn ask_ip(words: &[&str]) -> Result<Vec<Value>, BackendError> {
    serde_json::from_str(&run(&[&["ip", "-json"], words].concat(), "")?)
        .map_err(|error| BackendError::Unavailable(format!("cannot read the output of ip: {error}")))
}

/// Without `can_change`.
pub(crate) fn list() -> Result<Vec<Interface>, BackendError> {
    let (links, routes) = (ask_ip(&["address", "show"])?, ask_ip(&["-4", "route", "show", "default"])?);
    let resolver =
        RESOLVER_FILES.iter().find_map(|file| std::fs::read_to_string(file).ok()).unwrap_or_default();
    let servers = resolver.lines().filter_map(|line| line.strip_prefix("nameserver")?.trim().parse().ok());
    let servers =
        Vec::from_iter(servers.filter(|it: &Ipv4Addr| !it.is_loopback()).take(3).map(|it| it.to_string()));
    let describe = |link: &Value| {
        let name = link["ifname"].as_str()?;
        let gateway =
            routes.iter().find(|route| route["dev"] == name).and_then(|route| route["gateway"].as_str());
        let address =
            link["addr_info"].as_array()?.iter().find(|it| it["family"] == "inet" && it["scope"] == "global");
        // Docker's bridges and the tunnels have no hardware, and no router behind them.
        let is_own = gateway.is_some()
            || address.is_some() && Path::new(&format!("/sys/class/net/{name}/device")).exists();
        is_own.then(|| Interface {
            name: name.to_owned(),
            address: address.and_then(|it| Some(format!("{}/{}", it["local"].as_str()?, it["prefixlen"]))),
            gateway: gateway.map(str::to_owned),
            name_servers: servers.clone(),
            is_fixed: address.is_some_and(|it| it["dynamic"] != true),
            can_change: false,
        })
    };
    let mut interfaces = Vec::from_iter(links.iter().filter_map(describe));
    interfaces
        .sort_by_key(|it| routes.iter().position(|route| route["dev"] == it.name).unwrap_or(usize::MAX));
    Ok(interfaces)
}
