//! Restores people's files, one by one, while apps and shares go on using them.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::folders::{FolderRef, FolderState};
use hearth_backends::transfers::{Destination, Saved, Selection, Work};
use hearth_backends::volumes::DataDir;
use hearth_engine::{Key, Object};
use hearth_kinds::backup::ItemPhase;
use hearth_kinds::restore::ChangedFiles;
use hearth_kinds::{Folder, Restore};
use hearth_meta::Summary;
use hearth_meta::node::node_of;

use crate::backups::description::Description;
use crate::backups::joined::node_of_item;
use crate::backups::procedure::{Halt, Phase, write_options};
use crate::backups::{Home, lost};
use crate::folder::{find_problem, folder_ref};
use crate::typed::ResourceExt;

const FOLDER_DEADLINE: Duration = Duration::from_mins(2);

/// Creates the Folder again if it was deleted or its machine is lost, and waits for its directory.
pub(super) async fn ensure_folder(
    home: &Home,
    description: &Description,
    (namespace, name): (&str, &str),
    phase: &Phase<'_>,
) -> Result<FolderRef, Halt> {
    let key = Key::of::<Folder>(namespace, name);
    let node = node_of_item(&phase.item);
    let elsewhere = home.store.get(&key).filter(|live| live.node() != node);
    if let Some(live) = &elsewhere {
        // An attempt that has failed may be repeated with another machine, or undone if the lost one returns.
        let former = live.annotation(lost::RECOVERING_FROM).unwrap_or(live.node());
        if former != node {
            lost::check_is_lost(&home.store, former)?;
        }
        lost::forget(&home.store, live).await?;
    }
    if home.store.get(&key).is_none() {
        let Folder { metadata, spec, .. } = description.find()?;
        let mut folder = Folder::new(name, spec);
        let former = elsewhere
            .as_ref()
            .map_or(node_of(&metadata), |it| it.annotation(lost::RECOVERING_FROM).unwrap_or(it.node()));
        if former != node {
            (folder.spec.node, folder.spec.path, folder.spec.storage) = (phase.item.node.clone(), None, None);
            folder.metadata.annotations = Some([(lost::RECOVERING_FROM.into(), former.into())].into());
        }
        folder.metadata.namespace = Some(namespace.to_owned());
        home.store.create(Object::from_typed(&folder), &write_options()).await?;
    }
    let load = || home.store.get(&key)?.typed::<Folder>().ok();
    let settled = || load().filter(|it| it.summary().is_some_and(|summary| summary != Summary::Progressing));
    // A new one goes to its disk first. One that takes longer is being moved with its files, and can be used meanwhile.
    let moving = || load().filter(|it| it.status.as_ref().is_some_and(|status| status.path.is_some()));
    let folder = phase.wait_for(FOLDER_DEADLINE, settled).await.or_else(moving);
    let folder =
        folder.ok_or_else(|| format!("The Folder did not become ready; see `hearth why folder/{name}`"))?;
    let observed = home.backends.folders.inspect(&folder_ref(&folder), &BTreeSet::new()).await?;
    match find_problem(&folder, &observed) {
        // The last part of a move is short.
        Some(problem) if observed.placement.closed_for.is_some() => {
            Err(BackendError::Unavailable(problem.message).into())
        }
        Some(problem) => Err(format!("{}; then restore this folder again", problem.message).into()),
        None if observed.state == FolderState::Absent => {
            Err("Its directory does not exist".to_owned().into())
        }
        None => Ok(folder_ref(&folder)),
    }
}

/// A restore of the home may be repeated after people have worked with their files again.
pub(super) fn everything(restore: &Restore) -> Selection {
    if restore.spec.is_whole_home() { Selection::Missing } else { Selection::All }
}

pub(super) async fn restore_folder(
    folder: FolderRef,
    restore: &Restore,
    from: Saved,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let paths = restore.spec.paths.clone();
    let selection = if paths.is_empty() { everything(restore) } else { Selection::Paths(paths) };
    restore_into(Destination::Folder(folder), selection, (restore, from), phase).await
}

/// The paths begin with a data directory, or with a directory above several.
pub(super) async fn restore_app_paths(
    instance: &str,
    restore: &Restore,
    (from, description): (Saved, &Description),
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let is_unknown = |path: &&String| {
        description.data.iter().all(|it| select(std::slice::from_ref(*path), &it.path).is_none())
    };
    let unknown = restore.spec.paths.iter().filter(is_unknown).take(20);
    phase.item.left_out = unknown.map(|path| format!("{path}: not in this backup")).collect();
    for directory in description.data.iter().map(|data| &data.path) {
        let Some(selection) = select(&restore.spec.paths, directory) else { continue };
        let into = Destination::DataDir(DataDir { instance: instance.to_owned(), path: directory.clone() });
        restore_into(into, selection, (restore, from.clone()), phase).await?;
    }
    Ok(())
}

/// What some paths in the data of an app select of one data directory.
pub(super) fn select(paths: &[String], directory: &str) -> Option<Selection> {
    let paths = || paths.iter().map(|path| Path::new(path.trim_start_matches("./")));
    let inside = Vec::from_iter(
        paths().filter_map(|path| Some(path.strip_prefix(directory).ok()?.to_str()?.to_owned())),
    );
    match paths().any(|path| Path::new(directory).starts_with(path)) {
        true => Some(Selection::All),
        false => (!inside.is_empty()).then_some(Selection::Paths(inside)),
    }
}

/// Notes the files that it could not restore in the item.
pub(super) async fn restore_into(
    into: Destination,
    selection: Selection,
    (restore, from): (&Restore, Saved),
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let day = phase.run.started_at.as_ref().map_or(phase.now(), |time| time.0).strftime("%Y-%m-%d");
    let keep_changed_as =
        (restore.spec.changed_files == ChangedFiles::Keep).then(|| format!("before-restore-{day}"));
    let report = phase.complete(Work::RestoreFiles { from, into, selection, keep_changed_as }).await?;
    phase.item.left_out.extend(report.unreadable);
    phase.item.left_out.truncate(20);
    if report.kept_files > 0 {
        phase.item.message = Some(
            "Files that were changed after the backup are kept, with before-restore in their names".into(),
        );
    }
    Ok(())
}

/// Ends an item, which has failed if any file is missing.
pub(super) fn finish(phase: &mut Phase<'_>) -> Result<(), Halt> {
    phase.item.phase = ItemPhase::Succeeded;
    match phase.item.left_out.first() {
        Some(first) => Err(format!("Some files were not restored, such as {first}").into()),
        None => Ok(()),
    }
}
