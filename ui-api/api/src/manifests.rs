//! The manifests folder and Git sources, whose files the server applies.

use hearth_kinds::GitSourceStatus;
pub use hearth_kinds::git_source::PendingRemoval;
use hearth_meta::{ObjectRef, Problem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::overview::Issue;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ManifestsReport {
    /// Null if the server has no manifests folder.
    pub manifests: Option<ManifestsStatus>,
}

/// The status after the last reconcile.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ManifestsStatus {
    /// The folder's path.
    pub folder: String,
    /// Number of manifests.
    pub files: usize,
    /// Number of declared objects.
    pub objects: usize,
    /// Why a part of the folder cannot be read. Nothing is deleted then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreadable: Option<String>,
    /// Why the folder cannot be watched, so that changes are only detected once a minute.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub watch_error: Option<String>,
    /// Problems with their files and lines.
    pub problems: Vec<Problem>,
    /// The declared objects that could not be applied, each with one of those problems.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rejected: Vec<RejectedObject>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending_removal: Option<PendingRemoval>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RejectedObject {
    pub object: ObjectRef,
    pub problem: Problem,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct RemovalRequest {
    /// The ID of the pending removal.
    pub id: String,
    /// `false` keeps the objects without asking again.
    pub remove: bool,
}

/// Selects the source that is to manage the existing objects that it declares.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdoptionRequest {
    /// Name of the GitSource. If omitted, the manifests folder adopts.
    pub git_source: Option<String>,
    /// The commit that was reviewed. The request fails with 409 if another one has been fetched since.
    pub commit: Option<String>,
    /// Only list the objects.
    #[serde(default)]
    pub dry_run: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct SourceAdoption {
    /// The commit that declares the objects. Null for the manifests folder.
    pub commit: Option<String>,
    pub objects: Vec<AdoptedObject>,
    /// The declared objects that don't exist and will be created. An admin may have deleted them on purpose.
    pub created: Vec<ObjectRef>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AdoptedObject {
    pub object: ObjectRef,
    /// Whether its file differs from its current spec, so that adoption changes it.
    pub differs: bool,
    /// The source that has managed it until now.
    pub managed_by: Option<String>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct RolloutQuery {
    /// The commit's hash, or its beginning, in lowercase. Defaults to the branch's latest commit at the last poll.
    pub commit: Option<String>,
}

/// How far a commit of a Git source is in effect.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Rollout {
    pub phase: RolloutPhase,
    /// The status of the GitSource.
    pub status: GitSourceStatus,
    /// The issues of the objects that the commit declares.
    pub issues: Vec<Issue>,
    /// The objects that do not run as the commit declares them.
    pub waiting_for: Vec<ObjectRef>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum RolloutPhase {
    /// The server has yet to fetch or apply the commit.
    Pending,
    /// The commit is applied, and its objects are starting or updating.
    Progressing,
    /// The commit is applied, and its objects run as declared.
    Healthy,
    /// The commit is invalid, or declares objects that must be adopted first.
    Rejected,
    /// The source is suspended, or waits for an admin's approval or for the confirmation of deletions.
    Blocked,
    /// An app's update was rolled back.
    RolledBack,
    /// An object has an issue that waiting does not end.
    Unhealthy,
    /// The commit is neither applied nor the branch's latest one.
    Superseded,
}
