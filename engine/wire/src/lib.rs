//! Implements the Kubernetes HTTP API on top of a [`Store`](hearth_engine::Store).
//!
//! It contains no code for particular kinds: paths, schemas, tables and checks are derived from the kinds of the store.
//!
//! `router` finds the endpoint; `request`, `parameters` and `accept` parse the path, the query string and the `Accept`
//! header; `access` authorizes the request, which gives access to the store. Then
//!
//! - `read` gets and lists objects (`list_options`, `paging`), `watch` streams changes (`multi_watch` those of many
//!   kinds), and `projection` renders them as objects, tables or metadata;
//! - `write` creates and updates, `delete` deletes, `patch` patches, `status` writes the status subresource, and
//!   `managed_fields` records which client set which field;
//! - `views` serves read-only kinds that are computed from stored objects, `computed` those that have none;
//! - `events` serves the store's events as objects, `reviews` answers access reviews;
//! - `discovery` and `openapi` describe the API.
//!
//! The store validates every write (defaults, schema, rules). This crate checks only what the protocol adds: path and
//! body agree, preconditions hold, metadata is well formed. Every error is an [`ApiError`], rendered as a `Status`.
//!
//! `resourceVersionMatch` behaves as in Kubernetes, where a version that was never issued gives 504. In a watch that
//! does not start with a list it gives 410: the version comes from another store, so the client has to list again.
#![forbid(unsafe_code)]

mod access;
mod router;
mod server;
mod request;
mod parameters;
mod accept;
mod body;
mod strict_json;
mod protobuf;
mod list_options;
mod paging;
mod read;
mod projection;
mod views;
mod computed;
mod table;
mod json_path;
mod watch;
mod multi_watch;
mod write;
mod delete;
mod metadata;
mod unknown_fields;
mod managed_fields;
mod patch;
mod status;
mod events;
mod reviews;
mod discovery;
mod openapi;
mod error;

pub use crate::server::{ApiServer, YamlFormat, YamlParser};
pub use access::{
    ALL, Access, AccessRequest, AccessTarget, Authorizer, Caller, Grant, NoUsers, Rule, Users, WithheldKind,
};
pub use computed::{ComputedObjects, serve_computed};
pub use error::ApiError;
pub use multi_watch::multi_watch;
pub use router::router;
pub use views::{View, ViewSource};
pub use write::{parse_warning_header, record_own_write, warning_header};
