//! `POST /hearth/v1/namespaces/NAMESPACE/apps/NAME/update` and `/rollback`: what a change of version does.

use std::collections::BTreeMap;

use hearth_charts::package::Question;
use hearth_kinds::app::{AppData, DataClass, UpdateHazard};
use hearth_meta::text::field;
use hearth_meta::{FieldDiff, Problem, Text, Time};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::install::Grant;

/// Annotations that start an update or a rollback. `status.observedRequests` repeats them once it has begun.
pub type Requests = BTreeMap<String, String>;

/// By default, an update installs the latest catalog package and the latest images for the tags, or otherwise
/// the version that is held back.
#[derive(Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct UpdateOptions {
    pub dry_run: bool,
    /// The digest of the plan that the user approved. The request fails if the App or the package has changed
    /// since.
    pub digest: Option<String>,
    /// The new spec of the App.
    pub spec: Option<Value>,
    /// Uses the catalog's package even if it is not newer.
    pub catalog: bool,
    /// Answers, keyed by question name.
    pub answers: BTreeMap<String, String>,
    /// Whether to allow each grant, keyed by grant ID.
    pub grants: BTreeMap<String, bool>,
    /// Allows databases to be migrated by dumping and restoring them.
    pub migrate: bool,
    /// Starts the new version on an isolated copy of the app's data, and installs it only once a user accepts that trial.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub try_on_copy: bool,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct UpdatePlan {
    #[serde(flatten)]
    pub change: VersionChange,
    /// The generation of the App before the update.
    pub generation: i64,
    /// The spec after the update.
    pub spec: Value,
    /// Whether there are known changes. A tag may point to a new image since the last check.
    pub has_changes: bool,
    /// Whether the update installs the version that is held back.
    pub is_retry: bool,
    /// An older Revision with the same images. Only a rollback to it would also restore its data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_revision: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub release_notes: Option<String>,
    /// HTTP or HTTPS links to the upstream release notes, or to the source code if their location is unknown. Only a dry
    /// run lists them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub release_links: Vec<String>,
    /// What the user must do before this update, according to the package's `confirmUpdates`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub confirmations: Vec<String>,
    /// Uncompressed size of the app's `State` data, if it could be measured in time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot_bytes: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
    pub hazards: Vec<UpdateHazard>,
    /// New permissions that the package requests. Each must be allowed or denied.
    pub grants: Vec<Grant>,
    /// New questions in the package.
    pub questions: Vec<Question>,
    pub differences: Vec<FieldDiff>,
}

impl UpdatePlan {
    /// Whether it is more than an ordinary edit.
    pub fn is_update(&self) -> bool {
        !self.change.requests.is_empty()
            || self.change.images.iter().any(|image| image.from.is_some() && image.to.is_some())
    }
}

#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct RollbackOptions {
    pub dry_run: bool,
    /// The digest of the plan that the user approved. The request fails if it would now restore something
    /// else.
    pub digest: Option<String>,
    /// Name of a Revision or a Snapshot. By default the last update or rollback is undone.
    pub to: Option<String>,
    /// Runs that version with the current data.
    pub keep_data: bool,
    /// Replaces a shared database even if its current data cannot be saved. That data is then lost.
    pub discard_database: bool,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RollbackPlan {
    #[serde(flatten)]
    pub change: VersionChange,
    /// The Revision that runs afterwards.
    pub revision: String,
    /// Whether the version and data stay the same, so that the rollback only declines a newer version.
    pub is_current: bool,
    /// The Snapshot to restore; absent if no data is restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
    /// `State` data written after this time is replaced, and a copy of it is kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub data_from: Option<Time>,
}

/// The fields that update plans and rollback plans have in common.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(transform = field::add_coded)]
pub struct VersionChange {
    pub digest: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_version: Option<String>,
    pub images: Vec<ImageChange>,
    pub data: Vec<AppData>,
    #[serde(flatten, with = "field::notes")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub notes: Vec<Text>,
    /// Why the plan cannot be carried out as requested.
    pub problems: Vec<Problem>,
    /// The annotations that start the update or rollback. An image change needs none.
    pub requests: Requests,
}

impl VersionChange {
    pub fn paths_of(&self, class: DataClass) -> Vec<String> {
        self.data.iter().filter(|data| data.class == class).map(|data| data.path.clone()).collect()
    }
}

/// A service's old and new image references. They are equal for a new build of the same tag.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImageChange {
    pub service: String,
    /// The old image; absent if the service is added.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The new image; absent if the service is removed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// The request to rename an app.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RenameOptions {
    /// The new name.
    pub to: String,
    /// Only checks whether the app can be renamed.
    #[serde(default)]
    pub dry_run: bool,
}
