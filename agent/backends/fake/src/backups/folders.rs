//! The files of a Folder in the backups of the fake machine: one directory, whose path is empty.

use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::folders::FolderRef;
use hearth_backends::transfers::{Report, Saved, Selection};

use super::Directories;
use crate::snapshots::SavedDir;
use crate::state::State;

pub(super) fn save(state: &State, folder: &FolderRef) -> Directories {
    let (shared, mut saved) = (&state.disk.shared, SavedDir::default());
    let top = format!("{}/", shared.path_of(folder, ""));
    let files = shared.files.iter();
    saved
        .files
        .extend(files.filter_map(|(path, text)| Some((path.strip_prefix(&top)?.into(), text.clone()))));
    let marks = shared.marks.iter();
    saved.marks.extend(marks.filter_map(|(path, id)| Some((path.strip_prefix(&top)?.into(), id.clone()))));
    Directories::from_iter((!saved.files.is_empty()).then_some((String::new(), saved)))
}

pub(super) fn restore(
    state: &mut State,
    (from, folder): (&Saved, &FolderRef),
    selection: &Selection,
    keep_changed_as: Option<&str>,
) -> Result<Report, BackendError> {
    let saved = state.backups.open(&from.target)?.find(&from.snapshot)?.directories.get("").cloned();
    let (SavedDir { mut files, marks, .. }, mut report) = (saved.unwrap_or_default(), Report::default());
    if let Selection::Paths(paths) = selection {
        files.retain(|name, _| paths.iter().any(|path| Path::new(name).starts_with(path)));
        let absent = paths.iter().filter(|path| !files.keys().any(|name| Path::new(name).starts_with(path)));
        report.unreadable = absent.map(|path| format!("{path}: not in this backup")).collect();
    }
    let (top, live) = (state.disk.shared.path_of(folder, ""), &mut state.disk.shared.files);
    for (name, id) in marks {
        let path = format!("{top}/{name}");
        let is_restored = files.keys().any(|file| Path::new(file).starts_with(&name));
        if is_restored && !live.keys().any(|file| Path::new(file).starts_with(&path)) {
            state.disk.shared.marks.insert(path, id);
        }
    }
    for (path, text) in files.into_iter().map(|(name, text)| (format!("{top}/{name}"), text)) {
        if *selection == Selection::Missing && live.contains_key(&path) {
            continue;
        }
        let changed = live.insert(path.clone(), text.clone()).filter(|old| *old != text);
        if let Some((changed, mark)) = changed.zip(keep_changed_as) {
            live.insert(format!("{path}.{mark}"), changed);
            report.kept_files += 1;
        }
    }
    Ok(report)
}
