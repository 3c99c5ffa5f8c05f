//! Repairs a damaged repository, in the order that loses least.
//!
//! 1. [`remove_damage`] keeps what can still be read of each damaged pack, and makes restic forget the rest.
//! 2. The backup uploads the files whose data is missing then. That also heals the older snapshots that have them.
//! 3. [`salvage`] replaces the snapshots that still lack data by incomplete ones, since restic prunes nothing otherwise.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use hearth_backends::transfers::Report;
use hearth_trees::deletion::remove_tree;

use super::damage::{self, Faults};
use super::diagnosis::Failure;
use super::inventory::{self, FileType, Inventory, pack_path};
use super::record::RecordFile;
use super::restic::{Call, Restic};
use super::{caches, catalog, survey};

/// restic leaves a copy of each pack in its working directory.
const WORK_DIR: &str = "repair";
const MAX_PACKS_AT_ONCE: usize = 20;
const SECTOR_BYTES: usize = 4096;

pub(super) fn remove_damage(restic: &Restic<'_>, file: &RecordFile) -> Result<(), Failure> {
    let faults = file.load()?.faults.clone();
    if faults.is_empty() {
        return Ok(());
    }
    remove_unreadable_snapshots(restic, file, &faults)?;
    // The cache may have a good copy of a file that is damaged on the target.
    remove_tree(&file.0.directory.join(caches::CACHE))?;
    let mut packs = Vec::new();
    inventory::visit(restic, FileType::Packs, |id, _| packs.extend(faults.packs.get(id).cloned()))?;
    if let Some(repository) = &restic.local_path {
        let mut paths = Vec::from_iter(packs.iter().map(|id| pack_path(repository, id)));
        inventory::visit(restic, FileType::Index, |id, _| paths.push(repository.join("index").join(id)))?;
        paths.iter().try_for_each(|path| replace_bad_sectors(path))?;
    }
    let rebuild_index = || survey::remove(restic, &Call::new(&["repair", "index"]));
    if faults.is_structural {
        rebuild_index()?;
    }
    let work_dir = file.0.directory.join(WORK_DIR);
    for some in packs.chunks(MAX_PACKS_AT_ONCE) {
        remove_tree(&work_dir)?;
        fs::create_dir(&work_dir)?;
        let mut call = Call { directory: Some(&work_dir), ..Call::new(&["repair", "packs"]) };
        call.arguments.extend_from_slice(some);
        let repaired = survey::remove(restic, &call);
        remove_tree(&work_dir)?;
        repaired?;
    }
    rebuild_index()
}

/// restic removes only a snapshot that it can read, which it may from its cache.
fn remove_unreadable_snapshots(
    restic: &Restic<'_>,
    file: &RecordFile,
    faults: &Faults,
) -> Result<(), Failure> {
    let list = || {
        let mut found = Vec::new();
        let is_unreadable = |id: &str| faults.snapshots.iter().any(|start| id.starts_with(start));
        inventory::visit(restic, FileType::Snapshots, |id, _| {
            found.extend(is_unreadable(id).then(|| id.to_owned()))
        })?;
        Ok::<_, Failure>(found)
    };
    let unreadable = list()?;
    if let Some(repository) = &restic.local_path {
        file.update(|record| record.known.forget(&unreadable))?;
        return Ok(unreadable
            .iter()
            .try_for_each(|id| fs::remove_file(repository.join("snapshots").join(id)))?);
    }
    let forgotten = survey::forget(restic, file, &unreadable);
    match list()?.first() {
        Some(id) => Err(Failure::Other(format!(
            "restic cannot remove the damaged file snapshots/{id}; delete it on the target, and repair again"
        ))),
        None => forgotten,
    }
}

/// Puts a copy with zeros for the sectors that cannot be read in the place of a file, so that restic can use the rest.
fn replace_bad_sectors(path: &Path) -> std::io::Result<()> {
    if fs::read(path).is_ok() {
        return Ok(());
    }
    let original = File::open(path)?;
    let mut bytes = vec![0; original.metadata()?.len().try_into().unwrap_or_default()];
    for (index, sector) in bytes.chunks_mut(SECTOR_BYTES).enumerate() {
        drop(original.read_exact_at(sector, (index * SECTOR_BYTES) as u64));
    }
    let copy = path.with_added_extension("-tmp-readable");
    fs::write(&copy, bytes).and_then(|()| File::open(&copy)?.sync_all())?;
    fs::rename(copy, path)
}

/// It fails if damage remains.
pub(super) fn salvage(restic: &Restic<'_>, file: &RecordFile, home: &str) -> Result<Report, Failure> {
    let mut report = Report::default();
    let faults = file.load()?.faults.clone();
    if faults.is_structural && faults.packs.is_empty() {
        // A snapshot whose repaired copy is there already is left from an attempt that was interrupted.
        forget_originals(restic, file)?;
        let before = file.load()?.known.snapshots();
        survey::remove(restic, &Call::new(&["repair", "snapshots"]))?;
        let mut lost = before;
        for item in forget_originals(restic, file)? {
            lost.remove(&item);
        }
        // restic has also removed those of which nothing was left.
        file.update(|record| record.known.forget(&Vec::from_iter(lost.iter().cloned())))?;
        report.lost_snapshots = lost.len() as u64;
        let inventory = Inventory::take(restic)?;
        survey::take_over_list(restic, file, home, &inventory)?;
        damage::check(restic, file, None)?;
        inventory.save(&file.0)?;
    }
    match file.load_contents()?.damage {
        Some(damage) => Err(Failure::Other(format!(
            "The backups are still damaged ({}); repair them again, or add another target",
            damage.cause
        ))),
        None => Ok(report),
    }
}

/// Removes the snapshots that have a repaired copy, and returns the IDs of all others.
fn forget_originals(restic: &Restic<'_>, file: &RecordFile) -> Result<Vec<String>, Failure> {
    let listing = catalog::list(restic)?;
    file.update(|record| record.known.replace(&listing.repaired))?;
    survey::forget(restic, file, &Vec::from_iter(listing.repaired.keys().cloned()))?;
    Ok(listing
        .items
        .into_iter()
        .map(|item| item.snapshot)
        .filter(|id| !listing.repaired.contains_key(id))
        .collect())
}
