//! The machine itself: its settings, addresses, ports, packages and sensors, and new versions of Hearth.

pub(crate) mod ports;
pub mod host;
pub(crate) mod host_config;
pub(crate) mod interfaces;
pub(crate) mod settings;
mod distribution;
pub mod sensors;
pub(crate) mod dlna;
pub(crate) mod installed_caddy;
pub mod releases;
pub(crate) mod git;
pub mod outage_sender;
