//! The Docker gate: the part of Docker's API that the server needs, for a server that may be compromised.
//!
//! No byte of a request is passed on. It is parsed into the gate's own types, checked, and serialized again, so Docker cannot
//! read it differently than the gate did. In reading order:
//!
//! - `declarations`: what the gate needs to know from the agent.
//! - `server`: connections and their limits.
//! - `call`: the allowed methods, paths and queries.
//! - `container`, `command`, `network`, `image`: the checks of each call.
//! - `redact`: keeps what is not Hearth's out of responses.
//! - `upstream`: requests to Docker.
#![forbid(unsafe_code)]

mod declarations;
mod error;
mod server;
mod call;
mod exchange;
mod container_body;
mod network_body;
mod container;
mod command;
mod network;
mod image;
mod redact;
mod upstream;

pub use crate::exchange::Settings;
pub use command::{Connection, Running};
pub use container::service::check_service;
pub use declarations::{Declarations, DeclaredBind, DeclaredContainer, DeclaredNetwork, Labels, Source};
pub use error::{GateError, Rule};
pub use server::Gate;
