//! What an update or a rollback of an app would do, for `hearth upgrade`, `hearth rollback` and the dashboard.
//!
//! `update` and `rollback` are pure. `server/app_updates.rs` reads their input, and carries a plan out by writing its
//! spec and its requests to the App. The App controller does the rest, and checks everything again.

use std::collections::{BTreeMap, BTreeSet};

use hearth_charts::package::Question;
use hearth_kinds::app::{AppData, DataClass, UpdateHazard, UpdateStatus};
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, AppStatus, Revision, Snapshot};
use hearth_meta::{FieldDiff, Problem, Time};
use kube::ResourceExt;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::install::Grant;
use crate::resource::{Target, encode};

pub(crate) mod rollback;
pub(crate) mod update;

/// Annotations that start an update or a rollback. `status.observedRequests` repeats them once it has begun.
pub type Requests = BTreeMap<String, String>;

/// The path to which the `action` "update" or "rollback" of an app is posted.
pub fn path(app: &Target, action: &str) -> String {
    let namespace = encode(app.namespace.as_deref().unwrap_or_default());
    format!("/hearth/v1/namespaces/{namespace}/apps/{}/{action}", encode(&app.name))
}

/// By default an update takes what is new in the catalogue and behind the tags, or else the version that is held back.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct UpdateOptions {
    pub dry_run: bool,
    /// The digest of the plan that a person has approved. The request fails if App or package have changed since.
    pub digest: Option<String>,
    /// The new spec of the App.
    pub spec: Option<Value>,
    /// Takes the package of the catalogue even if it is not newer.
    pub catalog: bool,
    /// By the name of the question.
    pub answers: BTreeMap<String, String>,
    /// Decisions by the id of the grant.
    pub grants: BTreeMap<String, bool>,
    /// Agrees that databases are dumped and restored.
    pub migrate: bool,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct UpdatePlan {
    #[serde(flatten)]
    pub change: VersionChange,
    /// The generation of the App before the update.
    pub generation: i64,
    /// The spec after the update.
    pub spec: Value,
    /// Whether a change is known. A tag may have moved since the last check.
    pub has_changes: bool,
    /// Whether it installs the version that is held back.
    pub is_retry: bool,
    /// An older Revision with the same images. Only a rollback to it would also restore its data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_revision: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub release_notes: Option<String>,
    /// Size of the State before compression, if it could be measured in time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot_bytes: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
    pub hazards: Vec<UpdateHazard>,
    /// New requests of the package. Each needs a decision.
    pub grants: Vec<Grant>,
    /// New questions of the package.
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

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct RollbackOptions {
    pub dry_run: bool,
    /// The digest of the plan that a person has approved. The request fails if it would now restore something else.
    pub digest: Option<String>,
    /// Name of a Revision or a Snapshot. By default the last update or rollback is undone.
    pub to: Option<String>,
    /// Runs that version on the present data.
    pub keep_data: bool,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RollbackPlan {
    #[serde(flatten)]
    pub change: VersionChange,
    /// The Revision that runs afterwards.
    pub revision: String,
    /// Whether version and data stay, so that it only declines a newer version.
    pub is_current: bool,
    /// `None` if no data is restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
    /// State that was written after this time is replaced, and kept aside.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data_from: Option<Time>,
}

/// What both kinds of plans have.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VersionChange {
    pub digest: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_version: Option<String>,
    pub images: Vec<ImageChange>,
    pub data: Vec<AppData>,
    pub notes: Vec<String>,
    /// Why it cannot be carried out like this.
    pub problems: Vec<Problem>,
    /// A changed image needs none.
    pub requests: Requests,
}

impl VersionChange {
    pub fn paths_of(&self, class: DataClass) -> Vec<String> {
        self.data.iter().filter(|data| data.class == class).map(|data| data.path.clone()).collect()
    }
}

/// The image references of a service. They are equal for another build of the same tag.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImageChange {
    pub service: String,
    /// `None` if the service is added.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// `None` if the service is removed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// An App with the versions and the data that it can return to.
pub(crate) struct InstalledApp {
    pub(crate) app: App,
    pub(crate) status: AppStatus,
    pub(crate) revisions: Vec<Revision>,
    pub(crate) snapshots: Vec<Snapshot>,
}

impl InstalledApp {
    fn revision(&self, name: &str) -> Option<&Revision> {
        self.revisions.iter().find(|revision| revision.name_any() == name)
    }

    fn unfinished_update(&self) -> Option<&UpdateStatus> {
        self.status.update.as_ref().filter(|update| !update.phase.is_finished())
    }

    /// The Revision that people have used last.
    fn current_revision(&self) -> Option<&Revision> {
        let before_update = self.unfinished_update().map(|update| &update.from_revision);
        self.revision(before_update.or(self.status.revision.as_ref())?)
    }

    /// Only the last update records what people call a Revision.
    fn version_of(&self, revision: &Revision) -> Option<String> {
        let update = self.status.update.as_ref()?;
        let is_alike =
            |name: &str| self.revision(name).is_some_and(|it| it.spec.images == revision.spec.images);
        if is_alike(&update.from_revision) {
            return update.from_version.clone();
        }
        update.to_version.clone().filter(|_| update.to_revision.as_deref().is_some_and(is_alike))
    }
}

/// Image references by service.
type References = BTreeMap<String, String>;

fn references(revision: &Revision) -> References {
    revision.spec.images.iter().map(|image| (image.service.clone(), image.reference.clone())).collect()
}

/// `builds` are the digests that are known for the new references.
fn image_changes(current: &Revision, new: &References, builds: &[RevisionImage]) -> Vec<ImageChange> {
    let old = references(current);
    let services: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let change = |service: &String| {
        let (from, to) = (old.get(service).cloned(), new.get(service).cloned());
        let is_rebuilt = builds.iter().any(|it| it.service == *service && !current.spec.images.contains(it));
        (from != to || is_rebuilt).then(|| ImageChange { service: service.clone(), from, to })
    };
    services.into_iter().filter_map(change).collect()
}
