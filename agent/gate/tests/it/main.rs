//! The gate between a hostile client and a recording Docker, and between Hearth's backend and a real one.
#![allow(clippy::unwrap_used, clippy::panic, clippy::print_stderr, reason = "everything here is a test")]

mod fixture;
mod recorder;
mod hostile_requests;
mod hostile_containers;
mod remapping;
mod responses;
mod fuzz;
mod real_docker;
