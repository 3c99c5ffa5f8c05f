//! Observes a folder without reading a disk that is idle.

use std::collections::BTreeSet;
use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::folders::{FolderRef, FolderState, ObservedFolder};
use hearth_kinds::paths::mount_point;

use super::LinuxFolders;
use crate::base::hardware::idle::remember;

impl LinuxFolders {
    pub(super) fn observe_unless_idle(
        &self,
        folder: &FolderRef,
        requested: BTreeSet<String>,
    ) -> Result<ObservedFolder, BackendError> {
        let movable = self.movable(folder);
        // In the order of `Movable::placement`.
        let (closed_for, place) = (movable.closed_for(), movable.find_place()?);
        let Some(path) = folder.path.clone().or_else(|| place.disk().map(mount_point)) else {
            return self.observe(folder, requested);
        };
        let mounted = BTreeSet::from_iter(self.mounts.list(&folder.mount_name(""))?);
        // Callers that ask for different mounted subfolders share one answer, which the most frequent keeps current.
        let all = BTreeSet::from_iter(requested.union(&mounted).cloned());
        let key = format!("{:?}", (movable.key(), &all, &mounted, closed_for, movable.list_copies()?));
        let mut observed = remember(Path::new(&path), &key, || self.observe(folder, all), is_in_order)?;
        observed.subfolders.retain(|subfolder| requested.contains(subfolder));
        Ok(observed)
    }
}

fn is_in_order(folder: &ObservedFolder) -> bool {
    matches!(folder.state, FolderState::Present { .. })
        && !folder.needs_hand_over
        && folder.mounts.values().all(|is_shown| *is_shown)
}
