//! Defines what automatic updates record in order to wait for `spec.updates.minimumAgeDays`.

use hearth_meta::labels::{PULL_BUILDS, PULL_REQUESTED_AT};
use hearth_meta::{ObjectMeta, Time};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::revision::RevisionImage;

/// A package version or an image build that Hearth has found, but not installed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UpdateCandidate {
    /// The service whose image has a new build; absent for a package version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// The image reference or the package version.
    pub name: String,
    /// Image tag of the package version, if the package tracks its image's tags.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<String>,
    /// Digest of the build, or a hash of the package version.
    pub digest: String,
    /// Digest of the installed build that this build is newer than.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<String>,
    /// Time at which Hearth first found it. The minimum age counts from this time.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub first_seen_at: Time,
}

/// The value of the annotation `hearth.dev/pull-builds`: the builds that a pull request installs, whichever builds their
/// tags point to by then.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestedBuilds {
    /// The value of `hearth.dev/pull-requested-at` that the builds apply to.
    pub request: String,
    pub images: Vec<RevisionImage>,
}

impl RequestedBuilds {
    /// Returns the builds of an App's latest pull request. The list is empty if that request follows the tags.
    pub fn of(app: &ObjectMeta) -> Vec<RevisionImage> {
        let annotation = |name: &str| app.annotations.as_ref()?.get(name);
        let builds = annotation(PULL_BUILDS).and_then(|text| serde_json::from_str::<Self>(text).ok());
        let current = builds.filter(|builds| annotation(PULL_REQUESTED_AT) == Some(&builds.request));
        current.map(|builds| builds.images).unwrap_or_default()
    }

    pub fn annotation(&self) -> String {
        serde_json::json!(self).to_string()
    }
}
