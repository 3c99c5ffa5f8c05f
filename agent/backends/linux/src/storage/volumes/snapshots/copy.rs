//! A copy of an app's State, which is brought up to date instead of being made again.
//!
//! One pass runs while the app does. The app is stopped only for a second pass, which copies what has changed since the
//! first one began. The copy takes as much space as the State, unless the file system shares blocks.
//!
//! A write changes no timestamp if it goes through a mapping whose page is already dirty, or if it was submitted earlier
//! and is still in flight. Both need a handle that was open when the pass began, since the first write through a new handle
//! does change the timestamp. So for an app that is frozen instead of stopped, each pass notes the files that are open for
//! writing. It copies them whatever their timestamps say, and so does the next pass, even if they were closed meanwhile.
//!
//! ```text
//! instances/<instance>/.hearth-copy/data/<path>   one data directory
//!                                   stamp.json    how current it is
//! ```
//!
//! That of backups lasts. An update has its own in `snapshots/prepared/`, which [becomes its snapshot](super::prepared).
//!
//! Nothing of it is synced, so it counts only until the machine restarts.

use std::collections::BTreeSet;
use std::ffi::CStr;
use std::io::{self, ErrorKind, Write as _};
use std::os::fd::BorrowedFd;
use std::time::UNIX_EPOCH;

use hearth_backends::BackendError;
use hearth_backends::transfers::{MAX_DESCRIPTION_BYTES, Seal};
use hearth_trees::directory::{Directory, file_system_type};
use hearth_trees::job::Job;
use hearth_trees::pass::{self, Copier};
use hearth_trees::{entry, walk, write};
use rustix::fs::Statx;
use serde::{Deserialize, Serialize};

use super::copy_failed;
use super::take::can_clone;
use crate::base::kernel::boot_id;
use crate::base::room;
use crate::storage::volumes::Disk;

pub(crate) const COPY_DIR: &str = ".hearth-copy";
const STAMP: &str = "stamp.json";
/// The clock of file times lags behind the system's.
const CLOCK_MARGIN_SECONDS: i64 = 1;
/// ext4, XFS, Btrfs, ZFS and F2FS change a file's timestamps at the first write through a new mapping. tmpfs does not.
const TIMESTAMPS_MAPPED_WRITES: [u32; 5] = [0xEF53, 0x5846_5342, 0x9123_683E, 0x2FC1_2FC1, 0xF2F5_2010];

/// Files that are open or mapped for writing, by their major and minor device numbers and their inode.
pub(crate) type OpenFiles = BTreeSet<(u32, u32, u64)>;

/// Returns the entry of [`OpenFiles`] that matches this inode on every device. No file system has the device 0:0.
pub(crate) fn on_any_device(inode: u64) -> (u32, u32, u64) {
    (0, 0, inode)
}

/// The state of the app's processes during a pass.
#[derive(Clone, Copy)]
pub(crate) enum Writers<'a> {
    /// They run, and will be stopped for the final pass.
    Running,
    /// They have exited, so the pass seals the copy.
    Stopped(&'a Seal),
    /// They run, and will be frozen for the final pass.
    BeforeFreeze { list_open_files: &'a dyn Fn() -> io::Result<OpenFiles> },
    /// The pass leaves the directories in `except` as they were copied before.
    Frozen { list_open_files: &'a dyn Fn() -> io::Result<OpenFiles>, except: &'a [String] },
}

impl Writers<'_> {
    fn are_running(self) -> bool {
        matches!(self, Self::Running | Self::BeforeFreeze { .. })
    }

    fn list_open_files(self) -> io::Result<OpenFiles> {
        match self {
            Self::BeforeFreeze { list_open_files } | Self::Frozen { list_open_files, .. } => {
                list_open_files()
            }
            Self::Running | Self::Stopped(_) => Ok(OpenFiles::new()),
        }
    }
}

#[derive(PartialEq, Serialize, Deserialize)]
pub(super) struct Stamp {
    boot_id: String,
    pub(super) paths: Vec<String>,
    /// Whatever has not changed since this second is in the copy.
    current_at: i64,
    /// These files may have changed since then without a new timestamp.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    open_files: OpenFiles,
    seal: Option<Seal>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum CopyResult {
    Current,
    NoRoom,
}

impl Disk {
    pub(crate) fn update_backup_copy(
        &self,
        instance: &str,
        paths: &[String],
        writers: Writers<'_>,
        job: &Job,
    ) -> Result<CopyResult, BackendError> {
        self.update_copy((&self.instance_dir(instance)?, COPY_DIR), instance, paths, writers, job)
    }

    pub(super) fn update_copy(
        &self,
        (parent, name): (&Directory, &str),
        instance: &str,
        paths: &[String],
        writers: Writers<'_>,
        job: &Job,
    ) -> Result<CopyResult, BackendError> {
        let open = |path: &String| self.open_marked(instance, path);
        let originals = paths.iter().map(open).collect::<Result<Vec<_>, _>>()?;
        let started_at =
            UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().cast_signed() - CLOCK_MARGIN_SECONDS;
        let open_files = writers.list_open_files().map_err(|error| copy_failed(&paths.join(", "), &error))?;
        let before = find_copy(parent, name)?.map(|(_, stamp)| stamp).filter(|stamp| stamp.paths == paths);
        if before.is_none() {
            parent.delete(name)?;
        }
        let open_before = before.iter().flat_map(|stamp| &stamp.open_files);
        let mut pass = ChangedSince {
            since: before.as_ref().map_or(i64::MIN, |stamp| stamp.current_at),
            open_files: open_before.chain(&open_files).copied().collect(),
            trusts_timestamps: true,
            writers,
            shares_blocks: can_clone(parent),
            job,
        };
        let mut stamp = Stamp {
            boot_id: boot_id()?,
            paths: paths.to_vec(),
            current_at: pass.since,
            open_files: pass.open_files.clone(),
            seal: None,
        };
        let copied = (|| {
            match before {
                // It gives way to the apps once they need its space.
                Some(_) if writers.are_running() => pass.check_room(parent.fd(), 0)?,
                Some(_) => {}
                None => pass.check_room_for_all(parent, &originals)?,
            }
            let copy = parent.ensure_own(name).map_err(io::Error::other)?;
            stamp.save(&copy)?;
            for (path, original) in paths.iter().zip(&originals) {
                if matches!(writers, Writers::Frozen { except, .. } if except.contains(path)) {
                    continue;
                }
                let named = |error: io::Error| io::Error::new(error.kind(), format!("{path}: {error}"));
                pass.run(original, &ensure_data_dir(&copy, path).map_err(io::Error::other)?)
                    .map_err(named)?;
            }
            (stamp.current_at, stamp.open_files) = (started_at, open_files);
            if let Writers::Stopped(seal) = writers {
                stamp.seal = Some(seal.clone());
            }
            stamp.save(&copy)
        })();
        match copied {
            // A first copy takes long, so the app should not be stopped for all that it has changed meanwhile.
            Ok(()) if before.is_none() && writers.are_running() => {
                self.update_copy((parent, name), instance, paths, writers, job)
            }
            Ok(()) => Ok(CopyResult::Current),
            Err(error) if error.kind() == ErrorKind::StorageFull => {
                parent.delete(name).map(|()| CopyResult::NoRoom)
            }
            Err(error) => Err(copy_failed(&paths.join(", "), &error)),
        }
    }

    pub(crate) fn open_in_backup_copy(&self, instance: &str, path: &str) -> Result<Directory, BackendError> {
        ensure_data_dir(&self.open_backup_copy(instance)?.0, path)
    }

    /// Seals the copy of a frozen app, once it is known that the app stayed frozen for the whole pass.
    pub(crate) fn seal_backup_copy(&self, instance: &str, seal: &Seal) -> Result<(), BackendError> {
        let (copy, stamp) = self.open_backup_copy(instance)?;
        let stamp = Stamp { seal: Some(seal.clone()), ..stamp };
        stamp.save(&copy).map_err(|error| copy_failed(&stamp.paths.join(", "), &error))
    }

    fn open_backup_copy(&self, instance: &str) -> Result<(Directory, Stamp), BackendError> {
        find_copy(&self.instance_dir(instance)?, COPY_DIR)?
            .ok_or_else(|| BackendError::NotFound("the temporary copy of the app's data was removed".into()))
    }

    /// The description and the directories of the copy, if it was sealed for this backup.
    pub(crate) fn open_sealed_copy(
        &self,
        instance: &str,
        backup: &str,
    ) -> Result<Option<SealedCopy>, BackendError> {
        let Some((copy, stamp)) = find_copy(&self.instance_dir(instance)?, COPY_DIR)? else {
            return Ok(None);
        };
        let Some(seal) = stamp.seal.filter(|seal| seal.backup == backup) else { return Ok(None) };
        let open = |path: String| Ok((ensure_data_dir(&copy, &path)?, path));
        let directories = stamp.paths.into_iter().map(open).collect::<Result<_, BackendError>>()?;
        Ok(Some(SealedCopy { description: seal.description, directories }))
    }

    pub(crate) fn remove_copies(&self, except: &[String]) -> Result<(), BackendError> {
        self.remove_from_instances(COPY_DIR, except)
    }

    pub(crate) fn remove_from_instances(&self, name: &str, except: &[String]) -> Result<(), BackendError> {
        for (instance, directory) in self.list_reachable()?.iter().filter(|(it, _)| !except.contains(it)) {
            directory.delete(name)?;
            self.open_locked()?.remove_if_empty(instance)?;
        }
        Ok(())
    }
}

pub(super) fn find_copy(parent: &Directory, name: &str) -> Result<Option<(Directory, Stamp)>, BackendError> {
    let Some(copy) = parent.find(name)?.into_directory() else { return Ok(None) };
    let (bytes, boot_id) = (copy.read_file(STAMP, 2 * MAX_DESCRIPTION_BYTES as u64)?, boot_id()?);
    let stamp = bytes.and_then(|bytes| serde_json::from_slice::<Stamp>(&bytes).ok());
    Ok(stamp.filter(|stamp| stamp.boot_id == boot_id).map(|stamp| (copy, stamp)))
}

pub(crate) struct SealedCopy {
    pub(crate) description: String,
    /// With their paths.
    pub(crate) directories: Vec<(Directory, String)>,
}

fn ensure_data_dir(copy: &Directory, path: &str) -> Result<Directory, BackendError> {
    path.split('/').try_fold(copy.ensure_own("data")?, |parent, name| parent.ensure_own(name))
}

impl Stamp {
    /// Half of a stamp is invalid, which only costs a new copy.
    fn save(&self, copy: &Directory) -> io::Result<()> {
        copy.delete(STAMP).map_err(io::Error::other)?;
        write::create_file(copy.fd(), STAMP.as_bytes())?.write_all(&serde_json::to_vec(self)?)
    }
}

/// Copies whatever has changed since a time, and does not read it back.
struct ChangedSince<'a> {
    /// An entry that has changed since this second is copied, whatever its size and its time say.
    since: i64,
    /// These files are copied in any case.
    open_files: OpenFiles,
    trusts_timestamps: bool,
    writers: Writers<'a>,
    shares_blocks: bool,
    job: &'a Job,
}

impl ChangedSince<'_> {
    fn check_room_for_all(&self, disk: &Directory, originals: &[Directory]) -> io::Result<()> {
        let sizes = originals.iter().filter_map(|original| walk::survey(original.fd()).ok());
        let bytes = sizes.map(|(size, _)| size.disk_bytes).sum();
        self.job.set_total(bytes, 1);
        self.check_room(disk.fd(), bytes)
    }

    fn check_room(&self, disk: BorrowedFd<'_>, bytes: u64) -> io::Result<()> {
        if self.shares_blocks { Ok(()) } else { room::check_copy(disk, bytes) }
    }

    fn run(&mut self, original: &Directory, copy: &Directory) -> io::Result<()> {
        self.trusts_timestamps = !matches!(self.writers, Writers::Frozen { .. })
            || file_system_type(original).is_ok_and(|found| TIMESTAMPS_MAPPED_WRITES.contains(&found));
        if self.writers.are_running() {
            // A write to a mapped page changes the file's times only if the page was clean.
            rustix::fs::syncfs(original.fd())?;
        }
        let job = self.job;
        pass::run(original, copy, self, job)
    }
}

impl Copier for ChangedSince<'_> {
    fn is_unchanged(&self, original: &Statx, _copy: &Statx) -> bool {
        let file = (original.stx_dev_major, original.stx_dev_minor, original.stx_ino);
        let is_open =
            self.open_files.contains(&file) || self.open_files.contains(&on_any_device(original.stx_ino));
        self.trusts_timestamps && original.stx_ctime.tv_sec < self.since && !is_open
    }

    fn copy(
        &mut self,
        (from, name, stat): (BorrowedFd<'_>, &CStr, &Statx),
        into: BorrowedFd<'_>,
        _: Vec<u8>,
    ) -> io::Result<()> {
        self.check_room(into, stat.stx_blocks * 512)?;
        entry::copy((from, name, stat), (into, name.to_bytes()), self.job).map(drop)
    }

    /// The app has changed the entry, so the next pass copies it.
    fn may_skip(&self, error: &io::Error, _has_changed: bool) -> bool {
        self.writers.are_running() && error.kind() != ErrorKind::StorageFull
    }
}
