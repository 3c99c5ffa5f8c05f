//! The gate between a hostile client and a recording Docker, and between Hearth's backend and a real one.
#![cfg(test)]

mod fixture;
mod recorder;
mod hostile_requests;
mod hostile_containers;
mod responses;
mod fuzz;
mod real_docker;
