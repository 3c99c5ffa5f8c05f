//! An App, the objects that it consists of, and the catalogues that it comes from.

pub(crate) mod run_user;
pub(crate) mod completed_jobs;
pub mod host_ports;
pub mod database;
pub mod image;
pub mod volume;
pub mod snapshot;
pub mod network;
pub mod mail_server;
pub mod app;
pub mod container;
pub mod shared_databases;
pub mod catalog_source;
