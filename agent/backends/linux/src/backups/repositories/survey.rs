//! Finds out what a target still has, before and after each backup, and removes what it no longer has to keep.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_backends::saved_item::Series;
use hearth_backends::target_record::TargetRecord;
use hearth_kinds::backup_target::Retention;
use hearth_trees::job::Job;

use super::diagnosis::Failure;
use super::inventory::{self, Inventory};
use super::record::{RecordFile, name_uploader, now};
use super::restic::{Call, Ending, Restic};
use super::{Machine, caches, catalog, damage};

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
        let file = self.record_file(&target.uid)?;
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

/// No upload to this target may run meanwhile.
pub(super) fn survey(
    restic: &Restic<'_>,
    file: &RecordFile,
    home: &str,
    backup: &str,
) -> Result<(), Failure> {
    caches::remove_check_caches(&file.0);
    let (mut inventory, record) = (Inventory::take(restic)?, file.load()?);
    let is_outdated =
        record.listed.as_ref() != Some(&inventory.snapshots) || record.known.has_unfinished_uploads();
    let was_interrupted = record.uploader.as_ref().is_some_and(|uploader| *uploader != name_uploader(backup));
    let is_suspect = was_interrupted || record.is_unverified || record.known.is_damaged();
    // The new list replaces the old one in memory.
    drop(record);
    if is_outdated {
        take_over_list(restic, file, home, &inventory)?;
    }
    let is_whole = match inventory.covers_saved(&file.0)? {
        Some(is_whole) => is_whole,
        None => file.load()?.known.index().is_empty(),
    };
    if !is_whole || is_suspect {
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
    let stale_markers = listing.stale_markers(home);
    let incomplete = listing.items.iter().filter(|item| item.is_incomplete);
    let marked_incomplete = BTreeSet::from_iter(incomplete.map(|item| item.snapshot.clone()));
    let record = file.update(|record| {
        record.has_waste |= record.known.has_unfinished_uploads();
        record.known.survey(home, listing.items, &now());
        (record.listed, record.stale_markers) = (Some(inventory.snapshots.clone()), stale_markers);
    })?;
    if let Err(failure) = add_markers(restic, file, &record.known, &marked_incomplete) {
        tracing::warn!(error = %failure.into_message(), "cannot mark a snapshot as incomplete or as held");
        file.update(|record| record.listed = None)?;
    }
    Ok(())
}

/// A new machine has no record, and learns only from a marker that a snapshot lacks files or is held.
fn add_markers(
    restic: &Restic<'_>,
    file: &RecordFile,
    known: &TargetRecord,
    marked_incomplete: &BTreeSet<String>,
) -> Result<(), Failure> {
    // The index has the holds that the markers state, and the list those that the findings call for.
    for (item, listed) in known.list().zip(known.index().iter()) {
        if item.is_incomplete && !marked_incomplete.contains(&item.snapshot) {
            catalog::mark_incomplete(restic, &file.0, &item.clone().expand())?;
        }
        if item.is_held && !listed.is_held {
            let newest = known.index().iter().rfind(|it| it.label.object.is_same_item(&item.label.object));
            catalog::mark_held(restic, &file.0, &item.expand(), &newest.unwrap_or(listed).clone().expand())?;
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
    let mut expired = record.known.find_expired(series, keep, now().0);
    if !record.known.may_prune() || expired.is_empty() && !(removes_waste && record.has_waste) {
        return Ok(());
    }
    if removes_waste {
        restic.local_path.as_deref().map(inventory::remove_unfinished).transpose()?;
    }
    expired.extend_from_slice(&record.stale_markers);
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
    if snapshots.is_empty() {
        return Ok(());
    }
    let forgotten = BTreeSet::from_iter(snapshots);
    file.update(|record| {
        record.known.forget(snapshots);
        (record.listed, record.has_waste) = (None, true);
        record.stale_markers.retain(|marker| !forgotten.contains(marker));
    })?;
    for some in snapshots.chunks(MAX_FORGOTTEN_AT_ONCE) {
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
