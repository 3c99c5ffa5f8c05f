//! Restores files into a live directory in batches.
//!
//! restic compares the backup with the live files without changing any. What differs is fetched into a private directory
//! and then moved to its place. Files with hard links come last, since all their names have to be in one batch.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fs::Metadata;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use hearth_backends::transfers::{Report, Selection};
use hearth_trees::directory::Directory;

use super::Machine;
use super::catalog::data_of;
use super::damaged_files::is_readable;
use super::diagnosis::{Failure, shorten};
use super::download::{STAGING_DIR, Source, restore_call};
use super::hard_links::LinkedNames;
use super::lossy_names::{find_all, is_lossy};
use super::merge::Merge;
use super::outline::{Outline, Scope};
use super::restic::{Line, Message, Restic};
use super::space::Rooms;
use super::upload::{add_unreadable, note_unreadable};
use crate::base::room;

/// restic compares each name with each pattern, and they have to fit on a command line.
const MAX_BATCH_PATTERNS: usize = 400;
const MAX_BATCH_BYTES: u64 = 4 << 30;

/// The restore of one directory.
pub(super) struct Batches<'a> {
    pub(super) machine: &'a Machine,
    pub(super) restic: &'a Restic<'a>,
    pub(super) scope: Scope<'a>,
    pub(super) outline: &'a Outline,
    pub(super) rooms: &'a Rooms,
    /// A view of the files that the backup is compared with.
    pub(super) live: &'a Path,
    pub(super) into: &'a Directory,
    /// What may change in `into`.
    pub(super) writable: &'a Selection,
    pub(super) keep_changed_as: Option<&'a str>,
    /// The inodes in `live` that are fetched even if they match the backup.
    pub(super) disputed: Option<&'a HashSet<u64>>,
    pub(super) state: State,
}

#[derive(Default)]
pub(super) struct State {
    /// How often each name that is not UTF-8 was listed.
    listed: BTreeMap<PathBuf, usize>,
    /// The inodes of the live files that differ and have several hard links.
    changed_links: BTreeSet<u64>,
    /// The positions in [`Outline::links`] of the files that differ.
    linked: BTreeSet<usize>,
    /// The missing directories that are fetched whole.
    whole: HashSet<PathBuf>,
    /// The directories above everything that is fetched. restic creates them along with it.
    parents: HashSet<PathBuf>,
    /// The paths of the next batch, and the temporary space that it takes.
    paths: Vec<String>,
    bytes: u64,
    max_bytes: u64,
    report: Report,
}

impl Batches<'_> {
    pub(super) fn run(mut self) -> Result<Report, Failure> {
        let is_whole = self.rooms.can_move && self.scope.selected_paths().is_empty();
        if is_whole && self.live.read_dir()?.next().is_none() {
            self.restore()?;
            return Ok(self.state.report);
        }
        self.limit_bytes()?;
        if self.is_selection_missing() {
            self.state.paths = self.scope.selected_paths().to_vec();
        } else {
            self.compare()?;
        }
        for names in self.outline.links.list_needed(&self.state.linked, (self.scope, self.live)) {
            self.add_linked(&names)?;
        }
        if !self.state.paths.is_empty() {
            self.restore()?;
        }
        let mut report = self.state.report;
        if let Some(problem) = self.outline.problem.as_ref().filter(|_| report.unreadable.is_empty()) {
            add_unreadable(&mut report, "hard links", problem);
        }
        Ok(report)
    }

    /// Whether all selected paths can be fetched whole, as after a deletion. That saves one start of restic.
    fn is_selection_missing(&self) -> bool {
        let (selected, outline) = (self.scope.selected_paths(), self.outline);
        let is_missing = |path: &Path| {
            outline.found.contains(path)
                && !is_lossy(path)
                && !outline.links.would_split(path)
                && self
                    .live
                    .join(path)
                    .symlink_metadata()
                    .is_err_and(|it| it.kind() == io::ErrorKind::NotFound)
        };
        self.rooms.can_move
            && outline.problem.is_none()
            && (1..=MAX_BATCH_PATTERNS).contains(&selected.len())
            && selected.iter().map(Path::new).all(is_missing)
    }

    fn compare(&mut self) -> Result<(), Failure> {
        let selected = self.scope.selected_paths();
        let mut call = restore_call(&data_of(self.scope.snapshot, self.scope.path)?, self.live, selected);
        call.arguments.extend(["--dry-run".into(), "--verbose=2".into()]);
        let mut missing = Vec::from_iter(selected);
        self.restic.run(&call, |line| match line {
            Line::Message(file) if file.message_type == "verbose_status" => {
                let path = Path::new(file.item.trim_start_matches('/'));
                missing.retain(|selected| !path.starts_with(selected));
                // restic also lists the directories above a selected path.
                let top = selected.iter().map(Path::new).find(|selected| path.starts_with(selected));
                match top.or(selected.is_empty().then_some(Path::new(""))) {
                    Some(top) => self.add(file, top, path),
                    None => Ok(()),
                }
            }
            Line::Message(error) if error.message_type == "error" => {
                note_unreadable(&mut self.state.report, error);
                Ok(())
            }
            _ => Ok(()),
        })?;
        let report = &mut self.state.report;
        report.absent_paths = missing.len().min(20);
        report
            .unreadable
            .extend(missing.iter().take(20).map(|path| shorten(&format!("{path}: not in this backup"))));
        Ok(())
    }

    /// `top` is the selected path that `path` is in.
    fn add(&mut self, file: &Message, top: &Path, path: &Path) -> Result<(), Failure> {
        let differs = self.differs(file, top, path) || self.is_disputed(path);
        if !differs || path.ancestors().any(|above| self.state.whole.contains(above)) {
            return Ok(());
        }
        // restic lists a directory after its contents. Its pattern would fetch all of them again.
        let is_ambiguous = self.state.listed.get(path).is_some_and(|count| *count > 1);
        if file.size == 0 && !is_ambiguous && self.state.parents.contains(path) {
            return Ok(());
        }
        for above in path.ancestors().skip(1) {
            if !self.state.parents.insert(above.to_owned()) {
                break;
            }
        }
        // Finding a name that is not UTF-8 reads its whole directory, which is too slow for each of many files.
        let (links, skipped) = (&self.outline.links, usize::from(file.size > 0 && is_lossy(path)));
        let is_missing = |above: &&Path| {
            self.rooms.can_move && above.starts_with(top) && find_all(self.live, above).is_empty()
        };
        let missing = path.ancestors().skip(skipped).take_while(is_missing);
        match (missing.filter(|above| !links.would_split(above)).last(), links.find(path)) {
            // It stays where it is fetched to, so it takes no temporary space.
            (Some(missing), _) => {
                self.state.whole.extend((missing != path).then(|| missing.to_owned()));
                self.push(&[missing], 0)
            }
            (None, []) => self.push(&[path], file.size),
            (None, linked) => {
                self.state.linked.extend(linked);
                Ok(())
            }
        }
    }

    /// If a file has too many names for one batch, the later ones are linked to the first.
    fn add_linked(&mut self, names: &LinkedNames<'_>) -> Result<(), Failure> {
        let LinkedNames { selected, witnesses, length } = names;
        for (index, chunk) in selected.chunks(MAX_BATCH_PATTERNS).enumerate() {
            let first = &selected[..index.min(1)];
            self.push(&[witnesses.as_slice(), first, chunk].concat(), *length)?;
        }
        Ok(())
    }

    /// Adds paths that have to be in the same batch.
    fn push(&mut self, paths: &[&Path], bytes: u64) -> Result<(), Failure> {
        let State { paths: waiting, bytes: waiting_bytes, max_bytes, .. } = &self.state;
        let fits = waiting.len() + paths.len() <= MAX_BATCH_PATTERNS
            && waiting_bytes.saturating_add(bytes) <= *max_bytes;
        if !fits && !waiting.is_empty() {
            self.restore()?;
        }
        self.state.paths.extend(paths.iter().map(|path| path.to_string_lossy().into_owned()));
        self.state.bytes = self.state.bytes.saturating_add(bytes);
        Ok(())
    }

    fn is_disputed(&self, path: &Path) -> bool {
        self.disputed.filter(|inodes| !inodes.is_empty()).is_some_and(|inodes| {
            let mut found = find_all(self.live, path).into_iter().filter_map(|it| it.symlink_metadata().ok());
            found.any(|found| found.is_file() && inodes.contains(&found.ino()))
        })
    }

    /// restic calls every directory and link restored, and knows nothing of earlier batches.
    fn differs(&mut self, file: &Message, top: &Path, path: &Path) -> bool {
        let (is_updated, is_restored) = (file.action == "updated", file.action == "restored");
        let (live, only_missing) = (self.live, self.scope.only_missing());
        if !is_lossy(path) {
            let Ok(found) = live.join(path).symlink_metadata() else { return is_updated || is_restored };
            if is_updated && found.nlink() > 1 {
                self.state.changed_links.insert(found.ino());
            }
            return !only_missing
                && (is_updated || is_restored && !self.is_there(&live.join(path), &found, file.size));
        }
        let count = *self.state.listed.entry(path.to_owned()).and_modify(|count| *count += 1).or_insert(1);
        // The selected name fits several files, and the user has meant only one to be replaced.
        if path == top && count > 1 {
            self.keep_changed_as.get_or_insert("before-restore");
        }
        let may_differ = |found: Vec<PathBuf>| {
            found.len() < count || !only_missing && found.iter().any(|path| path.is_symlink())
        };
        is_updated && !only_missing
            || is_restored && file.size > 0
            || (is_restored || count > 1) && may_differ(find_all(live, path))
    }

    /// Whether an entry that restic calls restored needs nothing. restic also calls a live file restored that it cannot
    /// read. It compares only the first hard link to a file, and lists the others as restored with the size 0.
    fn is_there(&self, path: &Path, found: &Metadata, size: u64) -> bool {
        match size {
            0 if found.is_file() => found.nlink() > 1 && !self.state.changed_links.contains(&found.ino()),
            // Only the merge compares the targets of symlinks.
            0 => !found.is_symlink(),
            _ => found.is_file() && found.len() == size && is_readable(path, size),
        }
    }

    /// Restores the waiting paths, or without any everything.
    fn restore(&mut self) -> Result<(), Failure> {
        let (machine, Rooms { staging: staging_room, destination, .. }) = (self.machine, self.rooms);
        self.restic.job.advance(0)?;
        machine.remove_staging()?;
        let staging = machine.open_root()?.ensure_own(STAGING_DIR)?;
        let source = Source {
            snapshot: self.scope.snapshot,
            path: self.scope.path,
            outline: self.outline,
            spare_bytes: self.rooms.spare_staging_bytes(&self.outline.demand),
        };
        let paths = std::mem::take(&mut self.state.paths);
        machine.fetch(self.restic, &source, &paths, (&staging, staging_room), &mut self.state.report)?;
        let merge = Merge {
            keep_changed_as: self.keep_changed_as,
            selection: self.writable,
            room: destination,
            job: self.restic.job,
        };
        self.state.report.kept_files += merge.run(&staging, self.into)?;
        self.restic.job.advance(0)?;
        machine.remove_staging()?;
        self.state.bytes = 0;
        self.limit_bytes()
    }

    fn limit_bytes(&mut self) -> Result<(), Failure> {
        let space = rustix::fs::fstatvfs(self.machine.open_root()?.fd()).map_err(io::Error::from)?;
        self.state.max_bytes = MAX_BATCH_BYTES.min(room::space_of(&space).free_bytes / 4);
        Ok(())
    }
}
