//! Defines the status of an update's trial, in which the new version runs on an isolated copy of the app's data.

use hearth_meta::text::field;
use hearth_meta::{Text, Time};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The trial of an update on a copy of the app's data. The app itself keeps running its old version.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct TrialStatus {
    /// Identifies the trial. Setting the annotation `hearth.dev/trial-accepted` to this value installs the update.
    pub id: String,
    /// Current phase or result.
    pub phase: TrialPhase,
    /// Since when a trial that a user requested has been waiting for their decision. It waits for 24 hours.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub awaits_decision_since: Option<Time>,
    /// URL at which admins and the app's owner can open the copy until they decide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Why the new version failed on the copy, or why the trial has no result.
    #[serde(flatten, with = "field::message", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
}

/// Phase or result of a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum TrialPhase {
    /// The new version is starting on a copy. After `OldVersion`, it gets the data that the old version has worked with.
    NewVersion,
    /// The new version has failed, so the old version is starting on another copy for comparison.
    OldVersion,
    /// The new version worked on the copy.
    Passed,
    /// The old version worked on a copy, and the new version did not.
    Failed,
    /// The trial could not show whether the new version works.
    Inconclusive,
}
