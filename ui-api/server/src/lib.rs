//! The server of Hearth: everything that runs for `hearth serve`, and the commands that need no running server.
//!
//! A module uses only those that are listed below it; a test checks that no two import each other.
//!
//! - [`start`] opens the store, starts the controllers and the API, and stops them in order.
//! - [`crate::http`] accepts connections and has the routes. It passes requests for resources to `hearth_wire`; Hearth's
//!   own endpoints are under `/hearth/v1`.
//! - `notifications` tells users about the issues that [`health`] keeps.
//! - [`restored_access`] keeps revoked access revoked when an older configuration database is restored.
//! - `files` makes thumbnails, reads the dates of photos, and decides whether share links are valid.
//! - `auth` identifies callers and has their permissions.
//! - [`diagnose`] finds what needs a user, and why. [`usage`] keeps the history of what the machine and its apps use.
//! - [`jobs`] lists the scheduled jobs, and finds those that are overdue.
//! - `machine_updates` decides when Hearth itself and the system are updated.
//! - [`apps`] has the catalog, and plans installations and updates.
//! - [`recover`] backs up, repairs and replaces a store. [`manifests`] applies the files of a folder.
//! - `backups` reads what a backup target holds, and its key.
//! - [`machine`] connects the backends, [`store`] opens the store, and [`system`] declares Hearth's own objects.
//! - `traffic` forwards connections between the proxy and the apps on joined machines.
//! - The other modules are small, and each has one subject, such as the settings in [`config`].
#![forbid(unsafe_code)]

pub mod start;
pub mod http;
mod notifications;
pub mod health;
pub mod restored_access;
mod files;
mod auth;
pub mod diagnose;
pub mod usage;
pub mod jobs;
mod machine_updates;
pub mod apps;
pub mod recover;
mod backups;
mod restore_choice;
pub mod manifests;
pub mod machine;
pub mod store;
pub mod system;
mod traffic;

pub mod addresses;
pub mod admission;
pub mod app_settings;
mod blocking;
pub mod capacity;
pub mod certificates;
pub mod config;
pub mod credentials;
mod device_location;
pub mod differences;
mod download;
mod drive_sleep;
mod endpoint;
pub mod installation;
pub mod job_log;
pub mod loader;
pub mod lint;
pub mod log_query;
mod network_disks;
pub mod overrides;
mod package_settings;
pub mod phone_backups;
pub mod private_file;
#[cfg(test)]
#[path = "../../../testbed/released/unpack.rs"]
mod record;
pub mod redact;
mod safety;
mod saving;
mod used_disks;

pub use hearth_linux::network::name_lookup;
pub use notifications::sender::run_outage_sender;
