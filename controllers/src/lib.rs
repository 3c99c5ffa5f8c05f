//! The controllers: one per kind, each with what it observes, how it plans and what it reports.
//!
//! Controllers reach Docker, the proxy and the disk only through the backend traits in `hearth_backends`. The
//! App controller uses almost none of them: it writes objects of the other kinds and summarizes their
//! statuses.
//!
//! Shared by all controllers: [`naming`] (names and labels in Docker), `typed` (stored objects as their
//! kinds), `errors` (what a failed backend call means) and `backend_events` (Docker events as triggers).
#![forbid(unsafe_code)]

pub mod naming;
mod typed;
pub mod domain;
pub mod remote_access;
pub mod remote_device;
mod errors;
mod moves;
mod backend_events;
mod baseline;
mod ready;
mod run_user;
mod completed_jobs;
pub mod host_ports;
pub mod database;
pub mod shared_databases;

pub mod image;
pub mod import;
pub mod relocation;
pub mod volume;
pub mod snapshot;
mod disk;
pub mod erasure;
pub mod exposure;
pub mod folder;
pub mod share;
pub mod network;
pub mod container;
pub mod route;
pub mod mdns_name;
pub mod home_network;
pub mod user;
mod host;
pub mod machine;
pub mod machines;
pub mod swarm;
pub mod silence;
mod media_server;
mod network_change;
pub mod app;
pub mod catalog_source;
mod backup_space;
pub mod backups;

pub use app::AppController;
pub use container::ContainerController;
pub use folder::FolderController;
pub use home_network::HomeNetworkController;
pub use image::ImageController;
pub use mdns_name::MdnsNameController;
pub use naming::Naming;
pub use network::NetworkController;
pub use route::RouteController;
pub use share::ShareController;
pub use snapshot::SnapshotController;
pub use user::UserController;
pub use volume::VolumeController;
