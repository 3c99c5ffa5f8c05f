//! Host names on the local network: Avahi, through its D-Bus API. Only this crate knows that API.
//!
//! - [`names`]: publishes names, and reports which of them lead to this machine.
//! - `lan`, `ipv6`: the addresses of this machine on local networks, and their changes.
//! - `browse`: finds the SMB servers of other devices.
//! - `avahi`: the D-Bus calls.
//!
//! # Behaviour of Avahi 0.8
//!
//! - A collision withdraws the whole entry group, so each name has a group of its own. A client may have 1,024 groups.
//! - It checks names only against other devices: two groups on the same Avahi may have the same name.
//! - The names of a client vanish when it disconnects, and all of them when Avahi restarts.
//! - The bus allows 512 match rules per client, so one rule covers the signals of all groups.
#![forbid(unsafe_code)]

mod avahi;
mod browse;
mod ipv6;
mod interfaces;
mod lan;
pub mod names;
mod reachable;

pub use browse::find_smb_servers;
pub use interfaces::interface_addresses;
pub use lan::lan_addresses;
pub use names::Avahi;
pub use reachable::reachable_addresses;
