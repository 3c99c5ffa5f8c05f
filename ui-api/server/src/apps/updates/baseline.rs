//! The images that a new version is compared with: those that run, or those of a version that is held back.

use hearth_engine::{Key, Store};
use hearth_kinds::app::UpdateStatus;
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, Revision};
use kube::ResourceExt;

pub(super) struct Baseline {
    /// Name of the Revision that runs.
    pub(super) revision: String,
    pub(super) running: Vec<RevisionImage>,
    /// The images of the version that failed or was undone, if they are known.
    pub(super) held: Option<Vec<RevisionImage>>,
}

impl Baseline {
    /// `None` while the app is installed or updated.
    pub(super) fn load(store: &Store, app: &App) -> Option<Self> {
        if last_update(app).is_some_and(|update| !update.phase.is_finished()) {
            return None;
        }
        let revision = app.status.as_ref()?.revision.clone()?;
        let stored = store.get(&Key::of::<Revision>(app.namespace()?, &revision))?;
        let held =
            held_update(app).map(|update| update.held_images.clone()).filter(|images| !images.is_empty());
        Some(Self { revision, running: stored.typed::<Revision>().ok()?.spec.images, held })
    }

    /// The images whose tags are looked up. While a version is held back, the spec names the tags of that version.
    pub(super) fn images(&self) -> &[RevisionImage] {
        self.held.as_ref().unwrap_or(&self.running)
    }

    /// Whether pulling these newer images leaves nothing of the version that is held back.
    pub(super) fn is_held_replaced_by(&self, newer: &[RevisionImage]) -> bool {
        let mut changed = self.held.iter().flatten().filter(|held| !self.running.contains(held)).peekable();
        changed.peek().is_some()
            && changed.all(|held| newer.iter().any(|image| image.service == held.service))
    }
}

pub(super) fn last_update(app: &App) -> Option<&UpdateStatus> {
    app.status.as_ref()?.update.as_ref()
}

pub(super) fn held_update(app: &App) -> Option<&UpdateStatus> {
    last_update(app).filter(|update| update.held)
}
