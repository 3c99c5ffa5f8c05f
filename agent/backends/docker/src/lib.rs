//! Docker, through its UNIX socket. [`Docker`] is the backend for containers, networks, images and events.
//!
//! Only this crate knows Docker's JSON. Pure functions convert it to the terms of the spec, and separate the container's
//! own settings from those of its image. In reading order:
//!
//! - `client`: [`Docker`] and the timeouts of its calls.
//! - `transport`: one connection for each request, and the negotiation of the API version.
//! - `error`: converts Docker's errors to `BackendError`.
//! - `names`: validates names and image references.
//! - `containers`, [`commands`], `networks`, `images`, `events`, `probes`, `layers`, `swarm`, `services`: one capability each.
//! - `registry`: asks registries for newer images.
//! - `remapping`: what a Docker with `userns-remap` needs.
//! - `stop_signal`: shortens a stop if the container's PID 1 cannot receive the signal.
//! - [`system`]: Hearth's own images and the server's container.
//!
//! Requires Docker 20.10 (API 1.41) or newer.
#![forbid(unsafe_code)]

mod client;
mod transport;
mod error;
mod names;
mod containers;
pub mod commands;
mod networks;
mod images;
mod image_cache;
mod config_fields;
mod checks;
pub mod host_routes;
mod events;
mod probes;
mod layers;
mod swarm;
mod services;
mod registry;
mod remapping;
mod stop_signal;
pub mod system;
mod others;
mod transfer;

pub use client::Docker;
