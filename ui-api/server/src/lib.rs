//! The server of Hearth: everything that runs for `hearth serve`, and the commands that need no running server.
//!
//! [`serve`] reads the settings ([`config`]), opens the store, and starts four parts:
//!
//! - **Controllers.** [`serve::wiring`] connects the backends (Docker, Caddy, Linux, or simulated ones) and starts one
//!   controller per kind. It is the only place that chooses backends.
//! - **API server.** [`server`] accepts connections, authenticates the caller, checks permissions, and passes requests for
//!   resources to `hearth_wire`. Hearth's own endpoints are under `/hearth/v1`.
//! - **Updates.** `updates` finds new versions of apps and starts the automatic updates.
//! - **Own objects.** [`serve::bundle`] declares the proxy, [`serve::manifests`] applies the files of a folder.
//!
//! [`catalog`] lists the packages, and [`install`] makes an App of one. [`overview`] finds what needs a person, and why.
//! [`update_plan`] tells what an update or a rollback would do.
//!
//! These modules also work on a data directory without a server; the CLI uses them:
//!
//! - [`doctor`] checks the server and the machine. [`recover`] repairs or replaces a store. [`backup`] and [`support`] write and
//!   read backups and support bundles.
//! - [`resource`], [`validation`] and [`object_diff`] know kinds, rules and changed fields of objects.
//! - [`credentials`], [`duration`], [`installation`] and [`private_file`] are small helpers.
#![forbid(unsafe_code)]

pub mod credentials;
pub mod addresses;
pub mod backup;
pub mod capacity;
pub mod catalog;
pub mod config;
pub mod disk_usage;
pub mod doctor;
mod download;
pub mod duration;
pub mod log_query;
pub mod install;
pub mod installation;
pub mod update_plan;
pub mod overview;
pub mod shared_apps;
pub mod private_file;
pub mod recover;
pub mod resource;
pub mod serve;
pub mod server;
pub mod support;
mod updates;
pub mod validation;
pub mod object_diff;

pub use hearth_linux::name_lookup;
