//! Finds out what a target still has, before and after each backup, and removes what it no longer has to keep.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_backends::retention::find_expired;
use hearth_backends::saved_item::{SavedItem, Series};
use hearth_kinds::backup_target::Retention;
use hearth_trees::job::Job;

use super::diagnosis::Failure;
use super::inventory::{self, Inventory};
use super::record::{RecordFile, name_uploader, now};
use super::restic::{Call, Ending, Restic};
use super::{Machine, catalog, damage};

/// A NAS that sleeps wakes at the first request, and answers when its disks spin.
const WAKING_TIME: Duration = Duration::from_secs(45);
const CANCEL_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// They have to fit on a command line.
const MAX_FORGOTTEN_AT_ONCE: usize = 1000;

impl Machine {
    /// Opens a repository, and records whether that works. A target that is away says nothing about its backups.
    pub(super) fn open_recorded<'a>(
        &'a self,
        target: &Target,
        job: &'a Job,
    ) -> Result<(Restic<'a>, RecordFile), Failure> {
        let file = RecordFile::new(&self.state_dir, &target.uid)?;
        let mut opened = self.open_verified(target, job);
        if matches!(opened, Err(Failure::Away(_))) && target.location.disk.is_none() {
            for _ in 0..WAKING_TIME.as_millis() / CANCEL_CHECK_INTERVAL.as_millis() {
                job.advance(0).map(|()| std::thread::sleep(CANCEL_CHECK_INTERVAL))?;
            }
            opened = self.open_verified(target, job);
        }
        job.advance(0)?;
        match opened {
            Ok(restic) => file
                .update(|record| record.known.unusable = None)
                .map(|_| (restic, file))
                .map_err(Failure::from),
            Err(failure @ (Failure::Away(_) | Failure::Locked | Failure::Backend(_))) => {
                Err(Failure::Away(failure.into_message()))
            }
            Err(failure) => {
                let is_full = matches!(failure, Failure::Full(_));
                let message = failure.into_message();
                file.update(|record| record.known.unusable = Some(message.clone()))?;
                Err(if is_full { Failure::Full(message) } else { Failure::Target(message) })
            }
        }
    }
}

/// Lists the repository for a person, who must not find it empty while the status says otherwise.
pub(super) fn list(restic: &Restic<'_>, file: &RecordFile) -> Result<Vec<SavedItem>, Failure> {
    let expected = file.load()?.known.snapshots();
    let listed = catalog::list(restic)?.items;
    // A restore has to work while the machine's own disk is full.
    let record = file
        .update(|record| record.known.note_missing(&expected, &listed, &now()))
        .or_else(|_| file.load())?;
    Ok(listed.into_iter().map(|item| record.known.complete(item)).collect())
}

/// No upload to this target may run meanwhile.
pub(super) fn survey(
    restic: &Restic<'_>,
    file: &RecordFile,
    home: &str,
    backup: &str,
) -> Result<(), Failure> {
    let (mut inventory, record) = (Inventory::take(restic)?, file.load()?);
    if record.listed.as_ref() != Some(&inventory.snapshots) || record.known.has_unfinished_uploads() {
        take_over_list(restic, file, home, &inventory)?;
    }
    let is_whole = match inventory.covers_saved(&file.0)? {
        Some(is_whole) => is_whole,
        None => file.load()?.known.snapshots().is_empty(),
    };
    let was_interrupted = record.uploader.is_some_and(|uploader| uploader != name_uploader(backup));
    if !is_whole || was_interrupted || record.is_unverified || record.known.is_damaged() {
        // Another installation may only have removed its old backups.
        inventory = Inventory::take(restic)?;
        damage::check(restic, file, None)?;
    }
    inventory.save(&file.0)?;
    file.update(|record| (record.uploader, record.is_unverified) = (None, false))?;
    Ok(())
}

pub(super) fn take_over_list(
    restic: &Restic<'_>,
    file: &RecordFile,
    home: &str,
    inventory: &Inventory,
) -> Result<(), Failure> {
    let listing = catalog::list(restic)?;
    let record = file.update(|record| {
        record.has_waste |= record.known.has_unfinished_uploads();
        record.known.survey(home, listing.items.clone(), &now());
        (record.listed, record.stale_markers) =
            (Some(inventory.snapshots.clone()), listing.stale_markers(home));
    })?;
    if let Err(failure) = add_markers(restic, file, (&record.known.list(), &listing.items)) {
        tracing::warn!(error = %failure.into_message(), "cannot mark a snapshot as incomplete or as held");
        file.update(|record| record.listed = None)?;
    }
    Ok(())
}

/// A new machine has no record, and learns only from a marker that a snapshot lacks files or is held.
fn add_markers(
    restic: &Restic<'_>,
    file: &RecordFile,
    (known, listed): (&[SavedItem], &[SavedItem]),
) -> Result<(), Failure> {
    for (item, listed) in known.iter().zip(listed) {
        if item.is_incomplete && !listed.is_incomplete {
            catalog::mark_incomplete(restic, &file.0, item)?;
        }
        if item.is_held && !listed.is_held {
            let newest = known.iter().rfind(|it| it.label.is_same_item(&item.label));
            catalog::mark_held(restic, &file.0, item, newest.unwrap_or(item))?;
        }
    }
    Ok(())
}

pub(super) fn prune(
    restic: &Restic<'_>,
    file: &RecordFile,
    (series, keep): (&[Series], &Retention),
    removes_waste: bool,
) -> Result<(), Failure> {
    let record = file.load()?;
    let (saved, now) = (record.known.list(), now().0);
    let mut expired = Vec::from_iter(series.iter().flat_map(|it| find_expired(&saved, it, keep, now)));
    if !record.known.may_prune() || expired.is_empty() && !(removes_waste && record.has_waste) {
        return Ok(());
    }
    if removes_waste {
        restic.local_path.as_deref().map(inventory::remove_unfinished).transpose()?;
    }
    expired.extend(record.stale_markers);
    forget(restic, file, &expired)?;
    // Copying what is still used needs room, which only the first pass may make.
    if record.has_waste {
        remove(restic, &Call::new(&["prune", "--quiet", "--max-repack-size=0"]))?;
    }
    remove(restic, &Call::new(&["prune", "--quiet"]))?;
    Inventory::take(restic)?.save(&file.0)?;
    file.update(|record| record.has_waste = false)?;
    Ok(())
}

pub(super) fn forget(restic: &Restic<'_>, file: &RecordFile, snapshots: &[String]) -> Result<(), Failure> {
    if let Some(id) = snapshots.iter().find(|id| !catalog::is_id(id)) {
        return Err(BackendError::Rejected(format!("{id:?} is no snapshot")).into());
    }
    for some in snapshots.chunks(MAX_FORGOTTEN_AT_ONCE) {
        file.update(|record| {
            record.known.forget(some);
            (record.listed, record.has_waste) = (None, true);
            record.stale_markers.retain(|marker| !some.contains(marker));
        })?;
        let mut call = Call::new(&["forget", "--quiet"]);
        call.arguments.extend_from_slice(some);
        remove(restic, &call)?;
    }
    Ok(())
}

pub(super) fn remove(restic: &Restic<'_>, call: &Call<'_>) -> Result<(), Failure> {
    match restic.run(call, |_| Ok(()))? {
        Ending::Complete => Ok(()),
        Ending::Incomplete => {
            Err(Failure::Other("The target refuses deletions; if it should, set spec.appendOnly".into()))
        }
    }
}
