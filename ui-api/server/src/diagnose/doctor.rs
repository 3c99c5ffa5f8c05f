//! `hearth doctor`: checks everything the server depends on, and says what to do about each problem.
//!
//! A running server checks itself (`online`). If no server can start, `offline` checks its data directory and the machine.
//! Checks change nothing.

mod agent;
mod backends;
mod backups;
mod damage;
mod disk_space;
mod disks;
mod jobs;
pub(crate) mod outside_data;
mod phone_backups;
mod recycle_bins;
mod smb_blocks;
mod update_confirmation;
pub(crate) mod updates;
mod vitals;
mod os_support;
mod firewall;
mod ports;
pub(crate) mod proxies;
mod certificates;
mod clock;
mod store;
mod objects;
mod members;
mod overrides;
mod joined;
mod online;
mod offline;

pub use crate::certificates::read_certificate_expiry;
pub use clock::{ClockReading, confirm_clock};
pub use offline::check_data_dir;
pub use online::{ServerParts, check_server};
