//! The requests and responses of Hearth's own endpoints under `/hearth/v1`, for the server and its clients.
//!
//! [`schema`] describes them in `schemas/api/v1.json`, from which the dashboard's types are generated. Programs rely on
//! every field, so fields are only ever added.
#![forbid(unsafe_code)]

use serde::{Deserialize, Serialize};

pub mod backups;
pub mod changes;
pub mod doctor;
pub mod exec;
pub mod export;
pub mod files;
pub mod install;
pub mod joining;
pub mod line;
pub mod links;
pub mod machine;
pub mod machines;
pub mod machine_recovery;
pub mod notifications;
pub mod oidc;
pub mod overview;
pub mod people;
pub mod phones;
pub mod problems;
pub mod recover;
pub mod restore_checklist;
pub mod safety;
pub mod schema;
mod kind_schema;
pub mod shares;
pub mod sleep;
pub mod storage;
pub mod update;
pub mod usage;
pub mod versions;
pub mod ways_in;

/// The answer of an endpoint that lists something.
#[derive(Debug, Serialize, Deserialize)]
pub struct List<T> {
    pub items: Vec<T>,
}

impl<T> FromIterator<T> for List<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self { items: items.into_iter().collect() }
    }
}
