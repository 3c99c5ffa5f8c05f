//! Contract tests against a real Docker, and tests of timeouts and invalid responses against a mock.
#![forbid(unsafe_code)]
#![allow(clippy::unwrap_used, clippy::panic, clippy::print_stderr, reason = "this crate contains only tests")]

mod docker_fixture;
mod real_docker;
mod real_swarm;
mod platforms;
mod mock_docker;
