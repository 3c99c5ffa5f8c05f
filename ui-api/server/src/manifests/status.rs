//! The status of the manifests folder.

use hearth_meta::Problem;
use serde::Serialize;

use super::PendingRemoval;

/// The status after the last reconcile.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ManifestsStatus {
    /// Its path.
    pub folder: String,
    /// Number of manifests.
    pub files: usize,
    /// Number of declared objects.
    pub objects: usize,
    /// Why a part of the folder cannot be read. Nothing is deleted then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreadable: Option<String>,
    /// Why changes are noticed only every minute.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub watch_error: Option<String>,
    /// Problems with their files and lines.
    pub problems: Vec<Problem>,
    /// A removal that needs a decision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending_removal: Option<PendingRemoval>,
}
