//! Hearth's own endpoints, with their requests and responses, for the server and its clients.
//!
//! [`endpoints`] declares them, and [`openapi`] describes them in `schemas/api/openapi.json`, from which the dashboard's client
//! is generated. The other modules hold the types. Programs rely on every route and field, so they are only ever added.
//!
//! [`resource`], [`validation`] and [`object_diff`] handle objects in the same way in the server and its clients.
#![forbid(unsafe_code)]

use hearth_meta::Text;
use hearth_meta::text::field;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

mod endpoint;
pub mod endpoints;
pub mod openapi;

/// The response header of a change to an App that a pause defers. Its value is the end of the pause.
pub const PAUSED_UNTIL_HEADER: &str = "hearth-paused-until";

pub mod object_diff;
pub mod resource;
pub mod validation;

pub mod backups;
pub mod changes;
pub mod controllers;
pub mod doctor;
pub mod drift;
pub mod exec;
pub mod export;
pub mod files;
pub mod git_keys;
pub mod install;
pub mod jobs;
pub mod joining;
pub mod line;
pub mod links;
pub mod logs;
pub mod machine;
pub mod machines;
pub mod machine_recovery;
pub mod manifests;
pub mod notifications;
pub mod oidc;
pub mod overrides;
pub mod overview;
pub mod users;
pub mod phone_backups;
pub mod phones;
pub mod problems;
pub mod recover;
pub mod restore_checklist;
pub mod safety;
pub mod saving;
mod kind_schema;
pub mod shares;
pub mod sign_in;
pub mod sleep;
pub mod storage;
pub mod support;
pub mod tree;
pub mod update;
pub mod usage;
pub mod versions;
pub mod ways_in;

pub use endpoint::{Access, Binary, Declaration, Endpoint, JsonLines, OtherProtocol, PlainText, RESERVED};

/// The version of this program.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The response of an endpoint that lists something.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct List<T> {
    pub items: Vec<T>,
}

impl<T> FromIterator<T> for List<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self { items: items.into_iter().collect() }
    }
}

/// The body of an error response, which is a Kubernetes `Status`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(transform = field::add_coded)]
pub struct Failure {
    /// The HTTP status code.
    pub code: u16,
    /// The class of the error, such as `NotFound`.
    pub reason: String,
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Text")]
    pub message: Text,
}
