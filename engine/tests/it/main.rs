//! Tests of the engine over a real store in a temporary directory and a fake backend.

// The code that kube's derive macro generates refers to this crate.
use k8s_openapi as _;

#[cfg(test)]
mod fixtures;
#[cfg(test)]
#[path = "../../../testbed/tests/fixtures/memory.rs"]
mod memory;
#[cfg(test)]
mod fake_backend;
#[cfg(test)]
mod test_engine;
#[cfg(test)]
mod store;
#[cfg(test)]
mod driver;
#[cfg(test)]
mod patience;
#[cfg(test)]
mod wrong_clock;
