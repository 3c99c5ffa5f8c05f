//! Tests of the engine over a real store in a temporary directory and a fake backend.

// What the derive of kube names.
use k8s_openapi as _;

#[cfg(test)]
mod fixtures;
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
