//! Code that all controllers share, such as naming, triggers, approvals and error mapping.

pub mod naming;
pub(crate) mod access;
pub(crate) mod typed;
pub mod runs;
pub mod revocations;
pub mod former_users;
pub(crate) mod past_specs;
pub(crate) mod errors;
pub(crate) mod ready;
pub(crate) mod route_swap;
pub mod secrets;
pub mod data_policy;
pub(crate) mod triggers;
pub(crate) mod backend_events;
pub(crate) mod baseline;
pub(crate) mod moves;
pub mod saved_layers;
pub mod approval;
pub mod machines;
pub mod silence;
