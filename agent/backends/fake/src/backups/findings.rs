//! Keeps the [`TargetRecord`] of each target of the fake machine, as the real one does.

use std::collections::BTreeSet;

use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_backends::saved_item::{self, SavedItem, Series};
use hearth_backends::snapshot_index::{Entry, LabelPool};
use hearth_backends::target_record::{DamagedFiles, TargetRecord, describe_mass_change};
use hearth_kinds::backup::FileChanges;
use hearth_kinds::backup_target::Retention;
use hearth_meta::Text;

use super::Directories;
use crate::state::State;

/// The folders have no files, so a scrambled item reports this many.
const SCRAMBLED_FILES: u64 = 200;

fn record<'a>(state: &'a mut State, target: &Target) -> &'a mut TargetRecord {
    state.backups.records.entry(target.uid.clone()).or_default()
}

fn read_list(state: &mut State, target: &Target) -> Result<Vec<Entry>, BackendError> {
    let (mut pool, stored) = (LabelPool::default(), &state.backups.open(target)?.items);
    let mut listed = Vec::from_iter(stored.iter().map(|item| pool.compact(item.saved.clone())));
    saved_item::sort(&mut listed, state.now.wall.0);
    Ok(listed)
}

pub(super) fn list(
    state: &mut State,
    target: &Target,
    item: Option<&str>,
) -> Result<Vec<SavedItem>, BackendError> {
    let (listed, now) = (read_list(state, target)?, state.now.wall.clone());
    let record = record(state, target);
    let expected = record.index().clone();
    record.note_missing(&expected, &listed, &now);
    let listed = record.complete(listed);
    let selected = listed.iter().filter(|entry| item.is_none_or(|item| entry.label.object.item == item));
    let items = Vec::from_iter(record.add_findings(selected).map(Entry::expand));
    Ok(items)
}

/// Only a target that is reached can be found without its repository.
pub(super) fn note_unusable(state: &mut State, target: &Target, error: &BackendError) {
    if state.backups.reach(target).is_ok() && state.backups.targets.contains_key(&target.uid) {
        record(state, target).unusable = Some(Text::detail(error.message()));
    }
}

pub(super) fn survey(state: &mut State, target: &Target, home: &str) -> Result<(), BackendError> {
    let (listed, now) = (read_list(state, target)?, state.now.wall.clone());
    let record = record(state, target);
    record.unusable = None;
    record.survey(home, listed, &now);
    let held = BTreeSet::from_iter(record.list().filter(|item| item.is_held).map(|item| item.snapshot));
    let is_damaged = record.is_damaged();
    // The real target gets markers.
    for stored in &mut state.backups.open(target)?.items {
        stored.saved.is_held = held.contains(&stored.saved.snapshot);
    }
    if is_damaged {
        drop(check(state, target));
    }
    Ok(())
}

/// Damage is in every snapshot that it has not spared, also in later ones.
pub(super) fn check(state: &mut State, target: &Target) -> Result<(), BackendError> {
    let (is_damaged, now) = (state.backups.open(target)?.is_damaged, state.now.wall.clone());
    let spared = state.backups.open(target)?.spared.clone();
    let record = record(state, target);
    if !is_damaged {
        record.clear_damage();
        return Ok(());
    }
    let files = DamagedFiles::from_iter(
        (&record.snapshots() - &spared).into_iter().map(|id| (id, BTreeSet::from(["note".into()]))),
    );
    record.note_damage("ciphertext verification failed", &record.snapshots(), &files, &now);
    Err(BackendError::Failed("The backup is damaged; restore an earlier one".into()))
}

/// Returns the item with its changes.
pub(super) fn finish_upload(
    state: &mut State,
    target: &Target,
    mut item: SavedItem,
    directories: &Directories,
) -> Result<SavedItem, BackendError> {
    item.sequence = Some(record(state, target).next_sequence(&item.time));
    let baseline = record(state, target).find_baseline(&item.label);
    let repository = state.backups.open(target)?;
    let before =
        baseline.as_ref().and_then(|it| repository.find(&it.snapshot).ok()).map(|it| &it.directories);
    item.changes = Some(count_changes(before.unwrap_or(&Directories::new()), directories));
    let kept = baseline.filter(|_| state.backups.scrambled.remove(&item.label.item));
    let change = kept.map(|kept| describe_mass_change(&kept, &item, SCRAMBLED_FILES, SCRAMBLED_FILES));
    record(state, target).finish_upload(item.clone(), change);
    Ok(item)
}

fn count_changes(before: &Directories, after: &Directories) -> FileChanges {
    let mut changes = FileChanges::default();
    let find = |all: &Directories, path: &String, name: &String| all.get(path)?.files.get(name).cloned();
    for (path, directory) in after {
        for (name, text) in &directory.files {
            match find(before, path, name) {
                None => changes.added += 1,
                Some(earlier) => changes.changed += i64::from(earlier != *text),
            }
        }
    }
    for (path, directory) in before {
        changes.removed +=
            directory.files.keys().map(|name| i64::from(find(after, path, name).is_none())).sum::<i64>();
    }
    changes
}

pub(super) fn prune(
    state: &mut State,
    target: &Target,
    series: &[Series],
    keep: &Retention,
) -> Result<(), BackendError> {
    if state.backups.are_deletions_refused {
        return Err(BackendError::Failed(
            "The target refuses deletions; if it should, set spec.appendOnly".into(),
        ));
    }
    let now = state.now.wall.0;
    let record = record(state, target);
    let expired = if record.may_prune() { record.find_expired(series, keep, now) } else { Vec::new() };
    record.forget(&expired);
    let expired = BTreeSet::from_iter(expired);
    state.backups.open(target)?.items.retain(|item| !expired.contains(&item.saved.snapshot));
    Ok(())
}
