//! Conventions of the repository, and end-to-end tests of the product.
//!
//! Tests called `real_...` need the real machine that `testbed/test --machine` prepares and describes in `HEARTH_TEST_*`.

#![forbid(unsafe_code)]
#![expect(clippy::unwrap_used, clippy::panic, reason = "this crate contains only tests")]

mod repository;
mod generated;
mod machine;
mod test_server;
mod stories;
mod real_freeze;
mod third_party_controller;

mod advice;
mod features;
mod floor_plan;
mod layering;
mod licences;
mod manual;
mod names;
mod parity;
mod reference;
mod scenarios;
mod schemas;
mod texts;
mod tidy;
