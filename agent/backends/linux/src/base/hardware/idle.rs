//! Tells from the kernel's counters whether drives are idle, and answers repeated reads of an idle one from memory.
//!
//! The kernel's caches are not enough: it drops them whenever memory is short, and the next look at a directory would then
//! start the drive. What was read stays true until a sector is written or a mount changes. A change reaches the drive
//! up to half a minute after it was made, so memory answers only for a drive on which nothing was written for a while.
//!
//! The first change after such a rest is noticed at once if it is synced, or if it changes the free blocks or inodes. So
//! whatever renames a directory or changes its attributes must sync it before a controller looks again.

use std::any::Any;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use hearth_backends::BackendError;

use super::table::MountTable;
use super::{Branches, MAX_NESTING, MERGERFS, Sysfs, Topology};
use crate::base::kernel::read_text;
use crate::base::transient::{host_mount_table, host_path};

/// Longer than the minute between two observations, so that each has seen the last write before memory answers.
const IDLE_AFTER: Duration = Duration::from_mins(2);
/// An answer that nobody has asked for is dropped after this time.
const RETENTION: Duration = Duration::from_hours(1);

/// What the kernel has counted for a drive, in sectors.
#[derive(Clone, Copy, PartialEq, Hash)]
pub(crate) struct Counts {
    /// It changes with the medium, whose counts go on.
    sequence: u64,
    size: u64,
    read: u64,
    /// With the discarded ones.
    written: u64,
}

/// The counts of a drive. Its times are those at which this process noticed a change, so never earlier than the change.
#[derive(Clone, Copy)]
pub(crate) struct Sample {
    pub(crate) counts: Counts,
    pub(crate) used_at: Instant,
    written_at: Instant,
}

struct Answer {
    stamp: u64,
    asked_at: Instant,
    value: Box<dyn Any + Send>,
}

/// The state of the drives and mounts that an answer depends on.
#[derive(Clone, Copy)]
struct Stamp {
    hash: u64,
    is_settled: bool,
}

impl Sample {
    /// `drive` is its directory in sysfs, without links.
    pub(crate) fn take(drive: &Path) -> Option<Self> {
        static LAST: Mutex<BTreeMap<PathBuf, Sample>> = Mutex::new(BTreeMap::new());
        let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
        let sample = Self::after(last.get(drive).copied(), read_counts(drive)?, Instant::now());
        if !last.contains_key(drive) {
            // A USB drive can get another directory each time it is plugged in.
            last.retain(|other, _| other.exists());
        }
        last.insert(drive.to_owned(), sample);
        Some(sample)
    }

    fn after(last: Option<Self>, counts: Counts, now: Instant) -> Self {
        match last {
            Some(last) if last.counts == counts => last,
            Some(last) if Counts { read: counts.read, ..last.counts } == counts => {
                Self { counts, used_at: now, ..last }
            }
            _ => Self { counts, used_at: now, written_at: now },
        }
    }
}

fn read_counts(drive: &Path) -> Option<Counts> {
    let number = |name: &str| read_text(drive.join(name))?.parse::<u64>().ok();
    let stat = read_text(drive.join("stat"))?;
    let field = |index: usize| stat.split_ascii_whitespace().nth(index)?.parse::<u64>().ok();
    let written = field(6)?.wrapping_add(field(13).unwrap_or(0));
    Some(Counts { sequence: number("diskseq").unwrap_or(0), size: number("size")?, read: field(2)?, written })
}

impl Stamp {
    /// `None` unless the counts of every drive are known.
    fn of(drives: &[PathBuf], file_system: impl std::hash::Hash) -> Option<Self> {
        let samples: Vec<Sample> = drives.iter().map(|drive| Sample::take(drive)).collect::<Option<_>>()?;
        let mut hasher = DefaultHasher::new();
        (drives, file_system).hash(&mut hasher);
        samples.iter().for_each(|it| Counts { read: 0, ..it.counts }.hash(&mut hasher));
        let is_settled = samples.iter().all(|it| it.written_at.elapsed() >= IDLE_AFTER);
        (!samples.is_empty()).then(|| Self { hash: hasher.finish(), is_settled })
    }

    fn of_path(path: &Path) -> Option<Self> {
        let text = String::from_utf8_lossy(&std::fs::read(host_mount_table()).ok()?).into_owned();
        let topology = Topology { table: MountTable::parse(&text), sysfs: Sysfs::default() };
        let mount = topology.table.find(path)?;
        // Only its own mounts and those in it, since every start of a container changes the table.
        let (device, point) = (format!(" {} ", mount.device), format!(" {}/", mount.point.display()));
        let mounts = Vec::from_iter(text.lines().filter(|it| it.contains(&device) || it.contains(&point)));
        let drives = topology.find_data_drives(path, 0)?;
        // At its first mount, since the way to a later one may lead through the file system itself.
        let first = topology.table.entries().iter().find(|it| it.device == mount.device)?;
        let top = if topology.table.is_visible(first) { first } else { mount };
        let free = rustix::fs::statvfs(host_path(&top.point)).ok()?;
        Self::of(&drives, (mounts, free.f_bfree, free.f_ffree))
    }
}

impl Topology {
    /// Whether no drive below this path has had a request lately. `None` if it is on the system's file system, or not only
    /// on drives of this machine.
    pub(crate) fn is_idle(&self, path: &Path) -> Option<bool> {
        let drives = self.find_data_drives(path, 0)?;
        let samples: Vec<Sample> = drives.iter().map(|drive| Sample::take(drive)).collect::<Option<_>>()?;
        (!samples.is_empty()).then(|| samples.iter().all(|it| it.used_at.elapsed() >= IDLE_AFTER))
    }

    fn find_data_drives(&self, path: &Path, nesting: usize) -> Option<Vec<PathBuf>> {
        let system = &self.table.find(Path::new("/"))?.device;
        let mount = self.table.find(path).filter(|mount| mount.device != *system)?;
        match mount.file_system.as_str() {
            "btrfs" => self.sysfs.find_drives_of_btrfs(&mount.source),
            MERGERFS if nesting < MAX_NESTING => {
                let Branches::Known(branches) = self.find_branches(mount) else { return None };
                let drives = branches.iter().map(|it| self.find_data_drives(Path::new(it), nesting + 1));
                drives.collect::<Option<Vec<_>>>().map(|drives| drives.concat())
            }
            // It has the number of only one of its drives.
            "bcachefs" => None,
            _ => self.sysfs.find_drives_of_number(&mount.device),
        }
    }
}

/// Calls `read`, unless the drives below `path` are idle and unchanged since it last ran for this key.
///
/// The key must name all else that the result depends on. Only a result for which `is_lasting` holds is kept; one that
/// reports a problem is not, since its remedy may leave no trace on the drive.
pub(crate) fn remember<T: Clone + Send + 'static>(
    path: &Path,
    key: &str,
    read: impl FnOnce() -> Result<T, BackendError>,
    is_lasting: impl FnOnce(&T) -> bool,
) -> Result<T, BackendError> {
    let before = Stamp::of_path(path);
    // A read may add a mount. Once that is removed, the stamp is the one from before, but the result is wrong.
    let is_unchanged = || Stamp::of_path(path).map(|it| it.hash) == before.map(|it| it.hash);
    answer(before, format!("{} {key}", path.display()), read, |value| is_lasting(value) && is_unchanged())
}

/// Like [`remember`], for what is read from the block device of this number, such as `8:17`.
pub(crate) fn remember_of_device<T: Clone + Send + 'static>(
    number: &str,
    key: &str,
    read: impl FnOnce() -> Result<T, BackendError>,
    is_lasting: impl FnOnce(&T) -> bool,
) -> Result<T, BackendError> {
    let stamp = Sysfs::default().find_drives_of_number(number).and_then(|drives| Stamp::of(&drives, ()));
    answer(stamp, format!("{number} {key}"), read, is_lasting)
}

/// The stamp is from before the read, so a write during the read outdates its result.
fn answer<T: Clone + Send + 'static>(
    stamp: Option<Stamp>,
    key: String,
    read: impl FnOnce() -> Result<T, BackendError>,
    is_lasting: impl FnOnce(&T) -> bool,
) -> Result<T, BackendError> {
    static ANSWERS: Mutex<BTreeMap<String, Answer>> = Mutex::new(BTreeMap::new());
    let answers = || ANSWERS.lock().unwrap_or_else(PoisonError::into_inner);
    let Some(Stamp { hash, is_settled }) = stamp else { return read() };
    if let Some(known) = answers().get_mut(&key).filter(|it| is_settled && it.stamp == hash)
        && let Some(value) = known.value.downcast_ref::<T>().cloned()
    {
        known.asked_at = Instant::now();
        return Ok(value);
    }
    let (result, mut answers) = (read(), answers());
    answers.retain(|other, it| *other != key && it.asked_at.elapsed() < RETENTION);
    if let Some(value) = result.as_ref().ok().filter(|value| is_lasting(value)) {
        answers.insert(key, Answer { stamp: hash, asked_at: Instant::now(), value: Box::new(value.clone()) });
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_answers_only_for_a_settled_unchanged_drive() {
        let ask = |hash: u64, is_settled: bool, found: u8| {
            answer(Some(Stamp { hash, is_settled }), "test".into(), || Ok(found), |it| *it != 0).unwrap()
        };
        assert_eq!([ask(1, false, 1), ask(1, false, 2), ask(1, true, 3)], [1, 2, 2]);
        assert_eq!([ask(2, true, 4), ask(2, true, 5)], [4, 4], "after a write it reads once");
        assert_eq!([ask(2, false, 0), ask(2, true, 6)], [0, 6], "a problem replaces what was known");
    }

    #[test]
    fn read_is_a_use_and_another_medium_is_a_write() {
        let (start, counts) = (Instant::now(), Counts { sequence: 1, size: 64, read: 8, written: 8 });
        let changes = |next: Counts| {
            let first = Sample::after(None, counts, start);
            let sample = Sample::after(Some(first), next, start + IDLE_AFTER);
            (sample.used_at != start, sample.written_at != start)
        };
        assert_eq!(changes(counts), (false, false));
        assert_eq!(changes(Counts { read: 16, ..counts }), (true, false));
        assert_eq!(changes(Counts { written: 16, ..counts }), (true, true));
        assert_eq!(changes(Counts { sequence: 2, ..counts }), (true, true));
    }
}
