//! Measures what takes up the space in the data directory and on Disks: the data and the snapshots of each app, and each folder.
//!
//! Apps and people own these trees, so no link is followed and no other disk is entered. The trees take turns within one
//! time limit, so that a huge one does not hide the others.

use std::collections::{HashSet, VecDeque};
use std::os::fd::{AsFd, OwnedFd};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use hearth_backends::BackendError;
use hearth_backends::file_systems::{SpaceUse, SpaceUser};
use hearth_backends::folders::FolderRef;
use hearth_trees::directory::Directory;
use rustix::fs::{AtFlags, Dir, FileType, Mode, OFlags};

use crate::base::blocking::run_blocking;
use crate::base::transient::host_path;
use crate::storage::place::{self, Closed, Movable};
use crate::storage::volumes::snapshots::COPY_DIR;

const TIME_LIMIT: Duration = Duration::from_secs(10);
/// A result is reused for this many times as long as it took, so measuring takes at most a tenth of the time.
const REST_FACTOR: u32 = 9;
const ENTRIES_PER_TURN: usize = 512;
/// With `MAX_DEPTH`, this limits the open directories.
const MAX_OPEN_TREES: usize = 8;
const MAX_DEPTH: usize = 32;
/// Limits memory. Further files with several names count once for each.
const MAX_LINKED_FILES: usize = 200_000;

struct Measurement {
    data_dir: PathBuf,
    valid_until: Instant,
    uses: Vec<SpaceUse>,
}

/// Locked while measuring, so that callers share one measurement.
static LAST: Mutex<Option<Measurement>> = Mutex::new(None);
/// Callers wait here, and not each on a thread.
static TURN: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// Measures the data directory, or returns a recent result.
///
/// # Errors
/// [`BackendError::Unavailable`] if the work was cancelled.
pub async fn measure(data_dir: &Path) -> Result<Vec<SpaceUse>, BackendError> {
    let (turn, data_dir) = (TURN.lock().await, data_dir.to_owned());
    run_blocking(move || {
        let (_turn, start) = (turn, Instant::now());
        let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(last) = last.as_ref().filter(|last| last.data_dir == data_dir && start < last.valid_until)
        {
            return Ok(last.uses.clone());
        }
        let uses = measure_until(&data_dir, start + TIME_LIMIT);
        let valid_until = Instant::now() + start.elapsed() * REST_FACTOR;
        *last = Some(Measurement { data_dir, valid_until, uses: uses.clone() });
        Ok(uses)
    })
    .await
}

fn measure_until(data_dir: &Path, deadline: Instant) -> Vec<SpaceUse> {
    let mut waiting = VecDeque::from(list_trees(data_dir));
    let (mut open, mut finished, mut linked) = (VecDeque::new(), Vec::new(), HashSet::new());
    while Instant::now() < deadline {
        if open.len() < MAX_OPEN_TREES
            && let Some((user, path)) = waiting.pop_front()
        {
            open.push_front(Walk::start(user, &path));
        }
        let Some(mut walk) = open.pop_front() else { break };
        walk.take_turn(&mut linked);
        if walk.directories.is_empty() { finished.push(walk.size) } else { open.push_back(walk) }
    }
    let unstarted =
        waiting.into_iter().map(|(user, _)| SpaceUse { user, bytes: 0, files: 0, is_partial: true });
    let unfinished = open.into_iter().map(|walk| SpaceUse { is_partial: true, ..walk.size });
    finished.into_iter().chain(unfinished).chain(unstarted).collect()
}

/// On a Disk, only what the records of this machine name is listed.
fn list_trees(data_dir: &Path) -> Vec<(SpaceUser, PathBuf)> {
    let mut trees = Vec::new();
    for (namespace, parent) in subdirectories(&data_dir.join("folders")) {
        for (name, path) in subdirectories(&parent) {
            trees.push((SpaceUser::Folder { namespace: namespace.clone(), name }, path));
        }
        for name in place::list_moved(&parent) {
            let folder = FolderRef { namespace: namespace.clone(), name: name.clone(), path: None };
            let path = find_on_disk(&Movable::of_folder(parent.clone(), &folder, Closed::default()));
            trees.extend(path.map(|it| {
                (SpaceUser::Folder { namespace: namespace.clone(), name: name.clone() }, it.join(name))
            }));
        }
    }
    let instances = data_dir.join("instances");
    for (instance, path) in subdirectories(&instances) {
        let path = find_on_disk(&Movable::of_app(&instances, &instance, Closed::default())).unwrap_or(path);
        trees.push((SpaceUser::Data { instance: instance.clone() }, path.join("data")));
        trees.push((SpaceUser::BackupCopy { instance: instance.clone() }, path.join(COPY_DIR)));
        trees.push((SpaceUser::Snapshots { instance }, path.join("snapshots")));
    }
    for (owner, path) in subdirectories(&instances.join(crate::storage::disks::layout::KEPT_DIR)) {
        let instance = owner.split('@').next().unwrap_or_default().to_owned();
        trees.push((SpaceUser::BackupCopy { instance }, path));
    }
    trees.retain(|(_, path)| path.is_dir());
    trees
}

/// The parent of a directory that has moved to a Disk.
fn find_on_disk(movable: &Movable) -> Option<PathBuf> {
    let place = movable.find_place().ok().filter(|place| place.disk().is_some())?;
    Some(host_path(movable.find_parent(&place, Directory::find).ok()??.path()))
}

fn subdirectories(parent: &Path) -> Vec<(String, PathBuf)> {
    let entries = std::fs::read_dir(parent).into_iter().flatten().flatten();
    let directories = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    let named = directories.filter_map(|entry| Some((entry.file_name().into_string().ok()?, entry.path())));
    named.filter(|(name, _)| !name.starts_with('.')).collect()
}

/// The measurement of one tree, which can be continued.
struct Walk {
    size: SpaceUse,
    device: u64,
    /// From the top of the tree to the directory that is being read.
    directories: Vec<Dir>,
}

impl Walk {
    fn start(user: SpaceUser, path: &Path) -> Self {
        let top = open_directory(rustix::fs::CWD, path).ok();
        let device = top.as_ref().and_then(|top| rustix::fs::fstat(top).ok()).map_or(0, |stat| stat.st_dev);
        let directories = Vec::from_iter(top.and_then(|top| Dir::new(top).ok()));
        let size = SpaceUse { user, bytes: 0, files: 0, is_partial: directories.is_empty() };
        Self { size, device, directories }
    }

    fn take_turn(&mut self, linked: &mut HashSet<(u64, u64)>) {
        for _ in 0..ENTRIES_PER_TURN {
            // A file that was deleted meanwhile takes no space.
            let result = self.count_next(linked);
            self.size.is_partial |= result.is_err_and(|errno| errno != rustix::io::Errno::NOENT);
        }
    }

    fn count_next(&mut self, linked: &mut HashSet<(u64, u64)>) -> rustix::io::Result<()> {
        let depth = self.directories.len();
        let Some(directory) = self.directories.last_mut() else { return Ok(()) };
        let entry = match directory.next() {
            Some(Ok(entry)) => entry,
            end => {
                self.directories.pop();
                return end.transpose().map(drop);
            }
        };
        let (parent, name) = (directory.fd()?, entry.file_name());
        if name == c"." || name == c".." {
            return Ok(());
        }
        let stat = rustix::fs::statat(parent, name, AtFlags::SYMLINK_NOFOLLOW)?;
        let is_directory = FileType::from_raw_mode(stat.st_mode) == FileType::Directory;
        let file = (stat.st_dev, stat.st_ino);
        if is_directory && stat.st_dev != self.device || linked.contains(&file) {
            return Ok(());
        }
        if !is_directory && stat.st_nlink > 1 && linked.len() < MAX_LINKED_FILES {
            linked.insert(file);
        }
        self.size.files += 1;
        self.size.bytes += u64::try_from(stat.st_blocks).unwrap_or(0) * 512;
        if is_directory && depth == MAX_DEPTH {
            self.size.is_partial = true;
        } else if is_directory {
            let child = Dir::new(open_directory(parent, name)?)?;
            self.directories.push(child);
        }
        Ok(())
    }
}

fn open_directory(parent: impl AsFd, name: impl rustix::path::Arg) -> rustix::io::Result<OwnedFd> {
    let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    rustix::fs::openat(parent, name, flags, Mode::empty())
}
