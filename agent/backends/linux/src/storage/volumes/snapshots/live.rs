//! Gives a new instance copies of another instance's data directories, while that instance keeps running.
//!
//! This replaces steps 1 and 2 of a [restore](super::restore), so the new instance gets all directories or none. The
//! originals are only read.

use std::collections::BTreeMap;
use std::ffi::CString;
use std::io;

use hearth_backends::BackendError;
use hearth_backends::snapshots::{Creation, LiveDirectory, LiveSource, NewSnapshot, ObservedSnapshot};
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_trees::directory::{Directory, Lookup};
use hearth_trees::job::Job;
use hearth_trees::write::TreeWriter;
use hearth_trees::{entry, walk};

use super::copy::{CopyResult, Writers};
use super::copy_failed;
use super::download::move_to_numbers;
use super::manifest::{Manifest, REPLACING, Replacement};
use super::restore::create_empty_copy;
use super::take::estimate;
use crate::base::room;
use crate::storage::volumes::{Disk, path_components};

const PASSES_DIR: &str = "passes";
/// A pass during which nothing changes gives a copy of one moment. Some apps never stop writing, so the passes are limited.
const MAX_PASSES: usize = 10;

impl Disk {
    pub(super) fn prepare_live_copy(
        &self,
        new: &NewSnapshot,
        source: &LiveSource,
        into: &Directory,
        job: &Job,
    ) -> Result<Creation, BackendError> {
        for directory in &source.directories {
            if self.find_replaceable(&new.id.instance, &directory.path)?.is_some() {
                return Err(BackendError::Conflict(format!(
                    "data directory {:?} exists already",
                    directory.path
                )));
            }
        }
        let (whole, partial): (Vec<&LiveDirectory>, Vec<&LiveDirectory>) =
            source.directories.iter().partition(|directory| directory.only.is_empty());
        let paths = Vec::from_iter(whole.iter().map(|directory| directory.source_path.clone()));
        let open = |path: &String| self.open_marked(&source.instance, path);
        let originals = paths.iter().map(open).collect::<Result<Vec<_>, _>>()?;
        let survey = || Vec::from_iter(originals.iter().map(|original| walk::survey(original.fd()).ok()));
        let fingerprints =
            || survey().into_iter().map(|found| found.map(|(_, hash)| hash)).collect::<Option<Vec<u64>>>();
        for _ in 0..MAX_PASSES {
            let before = fingerprints();
            let result =
                self.update_copy((into, PASSES_DIR), &source.instance, &paths, Writers::Running, job)?;
            if result == CopyResult::NoRoom {
                let sizes = survey().into_iter().flatten().map(|(size, _)| size);
                return Ok(Creation::NoSpace(estimate(into, sizes, 1, false)?));
            }
            if before.is_some() && before == fingerprints() {
                break;
            }
        }
        move_to_numbers(&into.ensure_own(PASSES_DIR)?.ensure_own("data")?, into, &paths)?;
        into.delete(PASSES_DIR)?;
        for (index, directory) in (whole.len()..).zip(&partial) {
            let selected = directory.only.iter().map(|path| path_components(path));
            let selected = selected.collect::<Result<Vec<_>, _>>()?;
            copy_selected(&open(&directory.source_path)?, (into, &index.to_string()), &selected, job)?;
        }
        let mut replacements = Vec::new();
        for (index, directory) in whole.iter().chain(&partial).enumerate() {
            let name = index.to_string();
            let inode = self.mark(into, &name, &directory.marker)?;
            replacements.push(Replacement { path: directory.path.clone(), name, inode });
        }
        let snapshot =
            ObservedSnapshot { method: SnapshotMethod::Move, bytes: 0, taken_at: new.taken_at.clone() };
        Manifest { snapshot, directories: Vec::new(), replacements }.save(into, REPLACING)?;
        Ok(Creation::Complete)
    }
}

/// Copies a directory with only the selected entries, each given by its path components. An empty path selects the whole
/// directory. Links are copied, and never followed.
fn copy_selected(
    original: &Directory,
    (into, name): (&Directory, &str),
    selected: &[Vec<&str>],
    job: &Job,
) -> Result<(), BackendError> {
    let failed = |error: io::Error| copy_failed(&original.path().to_string_lossy(), &error);
    if selected.iter().any(Vec::is_empty) {
        return copy_tree(original, into, name, job).map_err(failed);
    }
    create_empty_copy(original, into, name, job).map_err(failed)?;
    let vanished = || BackendError::Failed(format!("{} disappeared", into.path_of(name).display()));
    let copy = into.find(name)?.into_directory().ok_or_else(vanished)?;
    let mut entries: BTreeMap<&str, Vec<Vec<&str>>> = BTreeMap::new();
    for (first, rest) in selected.iter().filter_map(|path| path.split_first()) {
        entries.entry(*first).or_default().push(rest.to_vec());
    }
    for (entry_name, inside) in entries {
        match original.find(entry_name)? {
            Lookup::Absent => {}
            Lookup::Directory(directory) => copy_selected(&directory, (&copy, entry_name), &inside, job)?,
            Lookup::Other(_) => copy_file(original, &copy, entry_name, job).map_err(failed)?,
        }
    }
    Ok(())
}

fn copy_tree(original: &Directory, into: &Directory, name: &str, job: &Job) -> io::Result<()> {
    room::check_copy(into.fd(), walk::survey(original.fd())?.0.disk_bytes)?;
    let mut tree = TreeWriter::create(into, name, job)?;
    tree.add_tree(original.fd())?;
    tree.finish(None)
}

fn copy_file(from: &Directory, into: &Directory, name: &str, job: &Job) -> io::Result<()> {
    let name = CString::new(name)?;
    let stat = walk::stat(from.fd(), &name)?;
    room::check_copy(into.fd(), stat.stx_blocks * 512)?;
    entry::copy((from.fd(), name.as_c_str(), &stat), (into.fd(), name.as_bytes()), job).map(drop)
}
