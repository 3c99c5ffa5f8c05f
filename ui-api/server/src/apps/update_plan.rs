//! What an update or a rollback of an app would do, for `hearth upgrade`, `hearth rollback` and the dashboard.
//!
//! `update` and `rollback` are pure. `http/apps/app_updates.rs` reads their input, and carries a plan out by writing its
//! spec and its requests to the App. The App controller does the rest, and checks everything again.

use std::collections::{BTreeMap, BTreeSet};

use hearth_api::update::ImageChange;
use hearth_kinds::app::UpdateStatus;
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, AppStatus, Revision, Snapshot};
use kube::ResourceExt;

pub(crate) mod cautions;
pub(crate) mod release_notes;
pub(crate) mod rollback;
pub(crate) mod update;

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

    /// The Revision that users have used last.
    fn current_revision(&self) -> Option<&Revision> {
        let before_update = self.unfinished_update().map(|update| &update.from_revision);
        self.revision(before_update.or(self.status.revision.as_ref())?)
    }

    /// Only the last update records what users call a Revision.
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
