//! Saving an object together with its credentials.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Ends the name of a Secret that only exists during a save. The object's history has a generation that refers to it.
pub const TEMPORARY_SUFFIX: &str = ".next";

/// Whether a spec refers to a Secret that only existed during a save.
pub fn is_interim(spec: &Value) -> bool {
    names_secret(spec, &|name| name.ends_with(TEMPORARY_SUFFIX))
}

/// Whether a spec refers to a Secret whose name matches.
pub fn names_secret(spec: &Value, matches: &dyn Fn(&str) -> bool) -> bool {
    spec.as_object().into_iter().flatten().any(|(field, value)| match field.as_str() {
        "credentials" | "urlSecret" => value.as_str().is_some_and(matches),
        _ => names_secret(value, matches),
    })
}

/// An object to create or change, with the credentials for its Secret.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SaveRequest {
    pub kind: SavedKind,
    pub name: String,
    /// Only for a NotificationChannel. The default is `household`.
    pub namespace: Option<String>,
    /// Annotations to set. The object keeps its other annotations.
    #[serde(default)]
    pub annotations: BTreeMap<String, String>,
    /// The object's spec. The URL of a NotificationChannel is moved to a Secret of its own.
    pub spec: Value,
    #[serde(default)]
    pub mode: SaveMode,
    /// The Secret's keys and values, such as `password`. The server names the Secret, and refers to it in the spec. Without
    /// this field, the spec decides which Secret is used. A Secret that the server has named is deleted once it is unused,
    /// unless a manifest declares the object.
    pub credentials: Option<BTreeMap<String, String>>,
    /// Only validate the request.
    #[serde(default)]
    pub dry_run: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum SavedKind {
    BackupTarget,
    Domain,
    GitSource,
    MailServer,
    NotificationChannel,
}

/// What happens if the object already exists.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum SaveMode {
    /// The request fails with 409.
    Create,
    /// The spec and the credentials are replaced.
    #[default]
    Replace,
    /// The spec is applied as a JSON merge patch, and the Secret keeps its other keys.
    Merge,
}

impl SaveRequest {
    /// A request that replaces the spec, without credentials.
    pub fn new(kind: SavedKind, name: &str, spec: Value) -> Self {
        Self {
            kind,
            name: name.to_owned(),
            namespace: None,
            annotations: BTreeMap::new(),
            spec,
            mode: SaveMode::default(),
            credentials: None,
            dry_run: false,
        }
    }
}
