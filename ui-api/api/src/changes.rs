//! Changes of objects: those that the audit log has recorded, and those that a write would make.

use hearth_meta::text::field;
use hearth_meta::{FieldDiff, ObjectRef, Problem, Text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The audit log entry for a write.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Change {
    pub resource_version: String,
    pub at: String,
    /// The generation after the write.
    pub generation: i64,
    /// `create`, `restore`, `update` or `delete`.
    pub verb: String,
    pub actor: String,
    pub source: String,
    /// The changed fields. `desired` is the value after the write.
    pub differences: Vec<FieldDiff>,
}

/// An item of `GET /hearth/v1/history/PLURAL/NAMESPACE/NAME`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ChangeWithSpec {
    #[serde(flatten)]
    pub change: Change,
    /// The whole spec after the write; null for kinds that hold secrets, and for controllers' routine writes.
    pub spec: Value,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ChangeOfObject {
    #[serde(flatten)]
    pub change: Change,
    pub object: ObjectRef,
}

/// `GET /hearth/v1/history`
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HistoryPage {
    pub items: Vec<ChangeOfObject>,
    /// The value of the parameter `continue` for the next page; absent on the last one.
    #[serde(rename = "continue")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// `POST /hearth/v1/diff`
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct Preview {
    pub exists: bool,
    pub differences: Vec<FieldDiff>,
    /// What the controllers would do, in sentences.
    #[serde(flatten, with = "field::effects")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub effects: Vec<Text>,
    /// Why some effects could not be computed. Clients must not present unknown effects as no effects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effects_unknown: Option<String>,
}

/// `POST /hearth/v1/dry-run`
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DryRunRequest {
    pub writes: Vec<PlannedWrite>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PlannedWrite {
    /// Whether the object is created. Otherwise, it replaces the stored object.
    pub is_new: bool,
    pub object: Value,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct DryRunReport {
    /// One result for each write, in an order in which the writes succeed. Rejected writes come last. A write that
    /// swaps an address with another has two results.
    pub results: Vec<DryRunResult>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DryRunResult {
    /// The position of the write in the request.
    pub index: usize,
    pub is_changed: bool,
    /// Whether this is the first of two writes, which leaves out the hostnames and ports that the object gains.
    pub is_partial: bool,
    /// Why the write is rejected; empty if it succeeds.
    pub problems: Vec<Problem>,
    pub warnings: Vec<String>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct HistoryPageQuery {
    /// The page size. The default is 100.
    #[schemars(range(min = 1, max = 500))]
    pub limit: Option<usize>,
    /// The `continue` value of the previous page.
    #[serde(rename = "continue")]
    pub next: Option<String>,
    /// Includes the changes that controllers made.
    #[serde(deserialize_with = "is_true")]
    pub controllers: bool,
}

/// Every value other than `true` counts as false.
fn is_true<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    String::deserialize(deserializer).map(|value| value == "true")
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DriftRequest {
    pub decision: DriftDecision,
    /// The object's `status.drift.id`. The request fails if the drift has changed since.
    pub drift_id: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub dry_run: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DriftDecision {
    /// Reverts to the spec, once.
    PutBack,
    /// Writes the actual state into the spec.
    Keep,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct DriftOutcome {
    pub differences: Vec<FieldDiff>,
    /// The object after the decision.
    pub object: Value,
}
