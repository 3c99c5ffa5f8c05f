//! A fake machine that simulates everything Hearth's backends reach.
//!
//! One [`Machine`] is a container engine with its registry, a reverse proxy, a disk and a local network. It keeps state, uses the given
//! clock, emits events as Docker does, and can be made to fail. Tests control it with [`faults`] and
//! [`manual_changes`]; `hearth serve --fake` runs on it.
//!
//! It passes the same contract tests as the real backends. Behaviour that a comment calls *observed* was verified with
//! Docker 20.10 or Caddy 2.11.
//!
//! # Containers
//!
//! A service keeps running, and a job exits with 0. Without a label that says which, the restart policy decides: with
//! `unless-stopped` it keeps running. Its health check
//! passes the first time. Some commands behave differently:
//!
//! | Command | Behaviour |
//! |---|---|
//! | `true`, `false`, `exit N` | exits at once with 0, 1 or `N` |
//! | `serve`, `sleep N` | keeps running, whatever its restart policy |
//! | `listen ADDRESS:PORT` | keeps running, and Hearth's port check passes only for that port |
//! | `sh FILE` | prints and exits if that file in a data directory has the line `echo TEXT; exit N` |
//! | `stubborn` | keeps running and ignores the stop signal |
//! | `write` | writes three lines and keeps running |
//! | `no-such-program` | fails to start |
//!
//! A health check that contains the word `fails` or `false` fails. [`Behaviour`] can change a container at any time.
//!
//! Popular images are known by name, and exit where the real ones do; `families.rs` lists what each needs.
//!
//! The simulation is deterministic: no randomness, no time but the clock's, and everything in order of name.
#![forbid(unsafe_code)]

pub mod machine;
pub mod faults;
pub mod manual_changes;
pub mod http;
mod state;
mod accounts;
mod backups;
mod containers;
mod commands;
mod networks;
mod rewrites;
mod images;
mod internet;
mod swarm;
mod tailnet;
mod tunnel;
mod uplink;
mod originals;
mod receivers;
mod families;
mod events;
mod probes;
mod perimeter;
mod pinholes;
mod lan_filter;
mod proxy;
mod names;
mod volumes;
mod snapshots;
mod writable_layers;
mod file_systems;
mod file_servers;
mod disks;
mod files;
mod system;
mod releases;
mod folders;
mod git;
mod moves;
mod machine_transfer;
mod relay_link;
mod sensors;
mod drive_sleep;
mod shares;
mod host;
mod host_config;
mod mounted_files;
mod persistence;
mod table;

pub use disks::{FILMS_UUID, WRONG_NAS_PASSWORD};
pub use faults::Latency;
pub use git::{GitState, SAMPLE_REPOSITORY};
pub use hearth_backends::{Backend, Op};
pub use http::HttpResponse;
pub use images::ImageStore;
pub use internet::{Internet, WRONG_TOKEN};
pub use machine::Machine;
pub use manual_changes::Behaviour;
pub use originals::Originals;
pub use pinholes::Ipv6State;
pub use receivers::ReceiversState;
pub use relay_link::RelayLinkState;
pub use releases::ReleasesState;
pub use tunnel::RemoteState;
pub use uplink::SampleLine;
