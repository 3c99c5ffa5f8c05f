//! `CatalogSource`: a folder or web server with more packages than those that come with Hearth.

use hearth_meta::name::check_dns_label;
use hearth_meta::{CommonStatus, HasCommonStatus, Problem, Time};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::kind::{Kind, Placement, Rights};

/// Desired state of a CatalogSource.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "CatalogSource",
    plural = "catalogsources",
    singular = "catalogsource",
    shortname = "catalog",
    status = "CatalogSourceStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Packages","type":"integer","jsonPath":".status.packages","description":"Number of packages"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"What could not be read"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct CatalogSourceSpec {
    /// Absolute path of a folder on the server with one folder for each package. Exactly one of `folder` and `url` must
    /// be set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// URL of an index, as `hearth package index` prints it. The folders of the packages are next to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Minutes after which the source is read again, up to ten minutes late. `hearth reconcile` reads it at once.
    #[serde(default = "default_refresh_minutes")]
    #[schemars(range(min = 1, max = 525_600))]
    pub refresh_minutes: i64,
}

fn default_refresh_minutes() -> i64 {
    60
}

/// Observed state of a CatalogSource.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CatalogSourceStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Number of packages that can be installed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packages: Option<i64>,
    /// The first 50 entries that could not be used. If one was valid before, that version stays in the catalogue.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rejected: Vec<RejectedPackage>,
    /// Time at which the source was last read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub synced_at: Option<Time>,
}

/// An entry of a source that could not be used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RejectedPackage {
    /// Name of the entry.
    pub name: String,
    /// What is wrong with it.
    pub reason: String,
}

impl HasCommonStatus for CatalogSourceStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl Kind for CatalogSource {
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let location = match (&new.spec.folder, &new.spec.url) {
            (None, None) => Some(("spec", "needs a location: set spec.folder or spec.url")),
            (Some(_), Some(_)) => {
                Some(("spec.url", "cannot be combined with spec.folder; remove one of them"))
            }
            (Some(folder), None) if !folder.starts_with('/') => {
                Some(("spec.folder", "must be an absolute path on the server"))
            }
            (None, Some(url)) if !url.starts_with("https://") && !url.starts_with("http://") => {
                Some(("spec.url", "must begin with https:// or http://"))
            }
            _ => None,
        };
        let name = new.metadata.name.as_deref().and_then(|name| check_dns_label(name).err());
        let name = name.map(|message| Problem::new("metadata.name", message));
        name.into_iter().chain(location.map(|(field, message)| Problem::new(field, message))).collect()
    }
}
