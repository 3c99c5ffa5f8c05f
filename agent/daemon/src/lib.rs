//! `hearth agent`: the root service on the host. It keeps the machine while the server is away, and does for the server
//! what needs privileges. It trusts nothing that comes from the server.
//!
//! [`run()`] wires all parts, which share one [`Agent`].
#![forbid(unsafe_code)]

mod agent;
pub mod api;
mod approvals;
mod config;
pub mod disk;
mod firewall;
pub mod gate;
pub mod joined;
pub mod membership;
mod outage;
pub mod peer;
pub mod ports;
pub mod reply;
mod throttle;
mod policy;
pub mod launch;
mod probe;
pub mod recovery;
pub mod relay;
mod replicas;
pub mod mirror;
mod run;
pub mod socket;
mod systemd;
mod traffic;
pub mod upgrade;

pub use agent::{Agent, StateOptions};
pub use config::{Account, Config};
pub use hearth_linux::storage::remapping::run_map_mount;
pub use hearth_receiver::run as run_receiver;
pub use run::run;
