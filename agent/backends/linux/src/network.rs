//! Who reaches the machine, and how: the packet filter, WireGuard, Tailscale, the router, and the lookup of names.

pub(crate) mod file_servers;
pub(crate) mod iptables;
pub(crate) mod swarm_filter;
pub(crate) mod perimeter;
pub mod handover;
pub mod tunnel;
pub(crate) mod tailnet;
pub(crate) mod uplink;
pub mod name_lookup;
