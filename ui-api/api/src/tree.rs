//! `GET /hearth/v1/tree/...`: an object with its dependents.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An object and its dependents, each as the Kubernetes API returns it.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ObjectWithDependents {
    pub object: Value,
    /// The direct and indirect dependents that the caller may read. Their `metadata.ownerReferences` form the tree.
    pub dependents: Vec<Value>,
}
