//! A copy of an app's State, which is brought up to date instead of being made again.
//!
//! One pass runs while the app does. The app is stopped only for a second pass, which copies what has changed since the
//! first one began. The copy takes as much space as the State, unless the file system shares blocks.
//!
//! ```text
//! instances/<instance>/.hearth-copy/data/<path>   one data directory
//!                                   stamp.json    how current it is
//! ```
//!
//! That of backups lasts. An update has its own in `snapshots/prepared/`, which [becomes its snapshot](super::prepared).
//!
//! Nothing of it is synced, so it counts only until the machine restarts.

use std::collections::HashSet;
use std::collections::hash_map::{Entry, HashMap};
use std::ffi::{CStr, CString};
use std::fs::File;
use std::io::{self, ErrorKind, Write as _};
use std::os::fd::{AsFd as _, BorrowedFd};
use std::time::UNIX_EPOCH;

use hearth_backends::BackendError;
use hearth_backends::transfers::{MAX_DESCRIPTION_BYTES, Seal};
use rustix::fs::{AtFlags, FileType, Statx};
use serde::{Deserialize, Serialize};

use super::job::Job;
use super::take::can_clone;
use super::walk::{self, file_type};
use super::{copy_failed, entry, tree};
use crate::volumes::directory::Directory;
use crate::volumes::{Disk, deletion};

pub(crate) const COPY_DIR: &str = ".hearth-copy";
const STAMP: &str = "stamp.json";
/// The clock of file times lags behind the system's.
const CLOCK_MARGIN_SECONDS: i64 = 1;
/// A tenth of the disk stays free for the apps, up to this much.
const MAX_RESERVE_BYTES: u64 = 10 << 30;

#[derive(PartialEq, Serialize, Deserialize)]
pub(super) struct Stamp {
    boot_id: String,
    pub(super) paths: Vec<String>,
    /// Whatever has not changed since this second is in the copy.
    current_at: i64,
    seal: Option<Seal>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum CopyResult {
    Current,
    NoRoom,
}

impl Disk {
    /// With a seal, nothing may write to the data directories meanwhile.
    pub(crate) fn update_backup_copy(
        &self,
        instance: &str,
        paths: &[String],
        seal: Option<&Seal>,
        job: &Job,
    ) -> Result<CopyResult, BackendError> {
        self.update_copy((&self.instance_dir(instance)?, COPY_DIR), instance, paths, seal, job)
    }

    pub(super) fn update_copy(
        &self,
        (parent, name): (&Directory, &str),
        instance: &str,
        paths: &[String],
        seal: Option<&Seal>,
        job: &Job,
    ) -> Result<CopyResult, BackendError> {
        let open = |path: &String| self.open_marked(instance, path);
        let originals = paths.iter().map(open).collect::<Result<Vec<_>, _>>()?;
        let started_at =
            UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().cast_signed() - CLOCK_MARGIN_SECONDS;
        let before = find_copy(parent, name)?.map(|(_, stamp)| stamp).filter(|stamp| stamp.paths == paths);
        if before.is_none() {
            parent.delete(name)?;
        }
        let mut pass = Pass {
            since: before.as_ref().map_or(i64::MIN, |stamp| stamp.current_at),
            is_app_running: seal.is_none(),
            shares_blocks: can_clone(parent),
            linked: HashMap::new(),
            job,
        };
        let mut stamp =
            Stamp { boot_id: boot_id()?, paths: paths.to_vec(), current_at: pass.since, seal: None };
        let copied = (|| {
            match before {
                // It gives way to the apps once they need its space.
                Some(_) if seal.is_none() => pass.check_room(parent.fd(), 0)?,
                Some(_) => {}
                None => pass.check_room_for_all(parent, &originals)?,
            }
            let copy = parent.ensure_own(name).map_err(io::Error::other)?;
            stamp.save(&copy)?;
            for (path, original) in paths.iter().zip(&originals) {
                let named = |error: io::Error| io::Error::new(error.kind(), format!("{path}: {error}"));
                pass.run(original, &ensure_data_dir(&copy, path).map_err(io::Error::other)?)
                    .map_err(named)?;
            }
            (stamp.current_at, stamp.seal) = (started_at, seal.cloned());
            stamp.save(&copy)
        })();
        match copied {
            // A first copy takes long, so the app should not be stopped for all that it has changed meanwhile.
            Ok(()) if before.is_none() && seal.is_none() => {
                self.update_copy((parent, name), instance, paths, None, job)
            }
            Ok(()) => Ok(CopyResult::Current),
            Err(error) if error.kind() == ErrorKind::StorageFull => {
                parent.delete(name).map(|()| CopyResult::NoRoom)
            }
            Err(error) => Err(copy_failed(&paths.join(", "), &error)),
        }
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

    pub(super) fn remove_from_instances(&self, name: &str, except: &[String]) -> Result<(), BackendError> {
        for instance in self.list_instances()?.iter().filter(|instance| !except.contains(instance)) {
            if let Some(directory) = self.find_dir(&[instance])? {
                directory.delete(name)?;
                self.open_locked()?.remove_if_empty(instance)?;
            }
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

fn boot_id() -> Result<String, BackendError> {
    std::fs::read_to_string("/proc/sys/kernel/random/boot_id")
        .map_err(|error| BackendError::Unavailable(format!("cannot read the ID of this boot: {error}")))
}

impl Stamp {
    /// Half of a stamp is invalid, which only costs a new copy.
    fn save(&self, copy: &Directory) -> io::Result<()> {
        copy.delete(STAMP).map_err(io::Error::other)?;
        tree::create_file(copy.fd(), STAMP.as_bytes())?.write_all(&serde_json::to_vec(self)?)
    }
}

struct Pass<'a> {
    /// An entry that has changed since this second is copied, whatever its size and its time say.
    since: i64,
    is_app_running: bool,
    shares_blocks: bool,
    /// The first path of each file that has several names, by its inode.
    linked: HashMap<u64, Vec<u8>>,
    job: &'a Job,
}

/// A directory, its copy, and where they are.
struct Level<'a> {
    original: &'a File,
    copy: &'a File,
    top_of_copy: &'a File,
    path: &'a [u8],
    depth: usize,
}

impl Pass<'_> {
    fn check_room_for_all(&self, disk: &Directory, originals: &[Directory]) -> io::Result<()> {
        let sizes = originals.iter().filter_map(|original| walk::survey(original.fd()).ok());
        let bytes = sizes.map(|(size, _)| size.disk_bytes).sum();
        self.job.set_total(bytes, 1);
        self.check_room(disk.fd(), bytes)
    }

    fn check_room(&self, disk: BorrowedFd<'_>, bytes: u64) -> io::Result<()> {
        let space = rustix::fs::fstatvfs(disk)?;
        let reserve = (space.f_blocks * space.f_frsize / 10).min(MAX_RESERVE_BYTES);
        let needed = if self.shares_blocks { 0 } else { reserve + bytes };
        if space.f_bavail * space.f_frsize < needed { Err(ErrorKind::StorageFull.into()) } else { Ok(()) }
    }

    fn run(&mut self, original: &Directory, copy: &Directory) -> io::Result<()> {
        if self.is_app_running {
            // A write to a mapped page changes the file's times only if the page was clean.
            rustix::fs::syncfs(original.fd())?;
        }
        self.linked.clear();
        let (original, copy) = (&walk::open_dir(original.fd(), b".")?, &walk::open_dir(copy.fd(), b".")?);
        self.update_directory(&Level { original, copy, top_of_copy: copy, path: b".", depth: 0 })
    }

    fn update_directory(&mut self, level: &Level<'_>) -> io::Result<()> {
        walk::check_depth(level.depth)?;
        let stat = walk::stat(level.original.as_fd(), c"")?;
        let mut removed: HashSet<CString> = walk::names(level.copy.as_fd())?.into_iter().collect();
        for name in walk::names(level.original.as_fd())? {
            self.job.advance(0)?;
            let is_copied = removed.remove(&name);
            match self.update_entry(level, &name, is_copied) {
                // The app has changed it, so the next pass copies it.
                Err(error) if self.is_app_running && error.kind() != ErrorKind::StorageFull => {
                    self.job.advance(0)?
                }
                result => result?,
            }
        }
        removed.iter().try_for_each(|name| delete(level.copy, name))?;
        if self.is_current(&stat, &walk::stat(level.copy.as_fd(), c"")?) {
            return Ok(());
        }
        entry::set_exact_metadata(level.copy, &walk::read_top(level.original.as_fd())?)
    }

    fn update_entry(&mut self, level: &Level<'_>, name: &CStr, is_copied: bool) -> io::Result<()> {
        let (from, into) = (level.original.as_fd(), level.copy.as_fd());
        let stat = walk::stat(from, name)?;
        let copied = is_copied.then(|| walk::stat(into, name)).transpose()?;
        let path = || [level.path, name.to_bytes()].join(&b'/');
        let remove = || if is_copied { delete(level.copy, name) } else { Ok(()) };
        match file_type(&stat) {
            FileType::Directory => {
                let (original, path) = (&walk::open_dir(from, name.to_bytes())?, &path());
                walk::check_same_mount(from, original.as_fd(), path)?;
                let copy = &match copied.filter(|copied| file_type(copied) == FileType::Directory) {
                    Some(_) => walk::open_dir(into, name.to_bytes())?,
                    None => remove().and_then(|()| tree::create_dir(into, name.to_bytes()))?,
                };
                self.update_directory(&Level { original, copy, path, depth: level.depth + 1, ..*level })
            }
            FileType::RegularFile | FileType::Symlink | FileType::Fifo => {
                if let Some(first) = self.find_first_name(&stat, path) {
                    let (directory, first) = tree::open_parent(level.top_of_copy, &first)?;
                    let inode = rustix::fs::statat(&directory, first, AtFlags::SYMLINK_NOFOLLOW)?.st_ino;
                    if copied.is_none_or(|copied| copied.stx_ino != inode) {
                        remove()?;
                        rustix::fs::linkat(directory, first, into, name, AtFlags::empty())?;
                    }
                } else if !copied.is_some_and(|copied| self.is_current(&stat, &copied)) {
                    remove()?;
                    self.check_room(into, stat.stx_blocks * 512)?;
                    entry::copy((from, name, &stat), (into, name.to_bytes()), self.job)?;
                }
                Ok(())
            }
            // Sockets and devices hold no data.
            _ => remove(),
        }
    }

    fn find_first_name(&mut self, stat: &Statx, path: impl FnOnce() -> Vec<u8>) -> Option<Vec<u8>> {
        if stat.stx_nlink < 2 {
            return None;
        }
        match self.linked.entry(stat.stx_ino) {
            Entry::Occupied(first) => Some(first.get().clone()),
            Entry::Vacant(first) => {
                first.insert(path());
                None
            }
        }
    }

    /// Renaming a directory changes nothing in it, so what is in it is compared too.
    fn is_current(&self, original: &Statx, copy: &Statx) -> bool {
        let summary = |stat: &Statx| {
            let length = if file_type(stat) == FileType::Directory { 0 } else { stat.stx_size };
            (stat.stx_mode, stat.stx_uid, stat.stx_gid, length, stat.stx_mtime.tv_sec, stat.stx_mtime.tv_nsec)
        };
        original.stx_ctime.tv_sec < self.since && summary(original) == summary(copy)
    }
}

fn delete(directory: &File, name: &CStr) -> io::Result<()> {
    let directory = Directory::from_open(directory.try_clone()?.into(), COPY_DIR.into());
    deletion::delete(&directory, name).map_err(io::Error::other)
}
