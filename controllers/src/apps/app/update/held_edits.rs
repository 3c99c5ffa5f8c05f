//! Applies edits of the spec to the running version while the declared version is on hold, because a user has undone,
//! canceled or skipped its update. The hold covers only what the update itself would change.
//!
//! An edit that doesn't fit the running version stays in the spec, and [`super::held_version`] reports that it waits.

use hearth_engine::controller::Desired;
use hearth_kinds::App;

use super::version::Version;
use crate::apps::app::AppController;
use crate::apps::app::data_changes::abandoned_data;
use crate::apps::app::observe::{AppObservation, Source};

/// The fields of a kept source that users edit. The others identify its package, or always follow the spec.
const EDITABLE: [&str; 10] = [
    "values",
    "resources",
    "healthDeadlineSeconds",
    "permissions",
    "files",
    "compose",
    "databases",
    "mainService",
    "mainPort",
    "pages",
];

impl AppController {
    /// Applies the edit that has turned the source `before` into the declared one.
    pub(super) fn apply_held_edit(
        &self,
        before: &str,
        desired: &Desired<App>,
        observed: &mut AppObservation,
    ) {
        // Some fields depend on each other, such as a device and its permission.
        if self.apply_fields(before, &EDITABLE, desired, observed).is_none() {
            for field in EDITABLE {
                self.apply_fields(before, &[field], desired, observed);
            }
        }
    }

    /// Returns `None`, and changes nothing, if the result is invalid, needs another image or would cut off data.
    fn apply_fields(
        &self,
        before: &str,
        fields: &[&str],
        desired: &Desired<App>,
        observed: &mut AppObservation,
    ) -> Option<()> {
        let updates = &mut observed.updates;
        let (current, after) = (updates.journal.current.clone()?, &updates.declared.as_ref()?.version.source);
        let id = updates.sources.repeat_edit((before, after), &current.source, fields)?;
        if id == current.source {
            return Some(());
        }
        let edited = Version { source: id, ..current.clone() };
        let (source, files) = updates.sources.admit(&edited, desired, &observed.settings).ok()?;
        let Version { images, removed, mut data, .. } =
            updates.sources.keep(&source, &files).with_digests_of(&current);
        // The classes in the spec may describe the data of the new version.
        data.extend(current.data.clone());
        let version = Version { images, removed, data, ..edited };
        if !version.is_pinned() && current.is_pinned() || version.is_other_release(&current) {
            return None;
        }
        let mut source = Source { version: version.clone(), ..source };
        self.hash_mounted_files(&mut source, &files);
        let refusal = |source: &Source| abandoned_data(&observed.render(source), observed);
        // A refusal that the running version gets too, such as for a changed Secret, is not about this edit.
        if refusal(&source).is_some_and(|cause| Some(cause) != observed.source.as_ref().and_then(refusal)) {
            return None;
        }
        (observed.source, observed.updates.journal.current) = (Some(source), Some(version));
        Some(())
    }
}
