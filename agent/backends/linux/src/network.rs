//! Who reaches the machine, and how: the packet filter, WireGuard, Tailscale, the router, and the lookup of names.

pub(crate) mod file_servers;
pub(crate) mod iptables;
mod saved_rules;
pub(crate) mod lan_filter;
pub(crate) mod swarm_filter;
pub(crate) mod perimeter;
pub(crate) mod pinholes;
pub mod handover;
pub mod relay_host;
pub mod smb_filter;
pub mod tunnel;
mod interface_filter;
pub(crate) mod relay_link;
pub(crate) mod wireguard;
pub(crate) mod tailnet;
pub(crate) mod uplink;
pub mod name_lookup;
