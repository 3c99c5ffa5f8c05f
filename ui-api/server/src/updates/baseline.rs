//! The images that a new version is compared with: those that run, or those of a version that is held back.

use hearth_engine::{Key, Store};
use hearth_kinds::app::{UpdateStatus, UpdateTrigger};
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
        let images_of = |name: &String| {
            let revision = store.get(&Key::new("Revision", app.namespace()?, name))?;
            Some(revision.typed::<Revision>().ok()?.spec.images)
        };
        let held = held_update(app).and_then(|update| match update.trigger {
            UpdateTrigger::Rollback => Some(&update.from_revision),
            UpdateTrigger::Manual | UpdateTrigger::Auto => update.to_revision.as_ref(),
        });
        let revision = app.status.as_ref()?.revision.clone()?;
        Some(Self { running: images_of(&revision)?, held: held.and_then(images_of), revision })
    }

    /// The images whose tags are looked up. While a version is held back, the spec names the tags of that version.
    pub(super) fn images(&self) -> &[RevisionImage] {
        self.held.as_ref().unwrap_or(&self.running)
    }

    /// Whether pulling these newer images leaves nothing of the version that is held back.
    pub(super) fn is_held_replaced_by(&self, newer: &[RevisionImage]) -> bool {
        let is_replaced = |held: &RevisionImage| {
            self.running.contains(held) || newer.iter().any(|image| image.service == held.service)
        };
        !newer.is_empty()
            && self.held.as_ref().is_some_and(|held| *held != self.running && held.iter().all(is_replaced))
    }
}

pub(super) fn last_update(app: &App) -> Option<&UpdateStatus> {
    app.status.as_ref()?.update.as_ref()
}

pub(super) fn held_update(app: &App) -> Option<&UpdateStatus> {
    last_update(app).filter(|update| update.held)
}
