//! Copies a file or a tree. The copy grows among the uploads, and is renamed to its place once it is on the disk.

use std::ffi::CStr;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::io;
use std::os::fd::OwnedFd;

use hearth_backends::BackendError;
use hearth_backends::files::{FilePath, changed_meanwhile, name_taken, not_found};
use hearth_trees::live;
use rustix::fs::{FileType, Mode, OFlags, Stat};
use rustix::io::Errno;

use super::change::{c_name, create_directory, inherit, move_entry, remove, set_modified};
use super::top::{FileResultExt as _, Top, open_file, stat_entry};
use crate::base::private_files::random_id;

pub(super) fn copy(
    (source, from): (&Top, &FilePath),
    (target, to): (&Top, &FilePath),
) -> Result<u64, BackendError> {
    let (source_parent, parent, name) = (source.open_parent(from)?, target.open_parent(to)?, to.name());
    super::read::inspect(source, from)?.ok_or_else(|| not_found(from))?;
    if stat_entry(&parent, name).about(name)?.is_some() {
        return Err(name_taken(name));
    }
    let (uploads, unfinished) =
        (create_directory(target, &FilePath::uploads())?, FilePath::uploads().join(&random_id()?)?);
    let mut copy = TreeCopy { parent: rustix::fs::fstat(&parent).about(name)?, skipped: 0 };
    let [old, new] = [from, &unfinished].map(c_name);
    let before = fingerprint(&source_parent, &old, 0).about(from.name())?;
    let copied = copy.entry((&source_parent, &old), (&uploads, &new), 0).about(from.name());
    // A file that Samba still writes would be copied in part.
    let moved =
        copied.and_then(|()| match fingerprint(&source_parent, &old, 0).about(from.name())? == before {
            true => move_entry((&uploads, unfinished.name()), (&parent, name)),
            false => Err(changed_meanwhile(from)),
        });
    if moved.is_err() {
        // Otherwise it is removed as abandoned.
        let _ = remove(target, &unfinished);
    }
    moved.map(|()| copy.skipped)
}

/// The directory may be another share. Its bin is left out, and with it this very copy.
fn list_copied(directory: &OwnedFd) -> Result<Vec<live::Entry>, Errno> {
    let mut entries = live::list(directory)?;
    entries.retain(|it| !it.name().to_str().is_ok_and(FilePath::is_reserved));
    Ok(entries)
}

/// A number that changes with the names, sizes and times of the files in a tree, whatever their order.
fn fingerprint(parent: &OwnedFd, name: &CStr, depth: usize) -> Result<u64, Errno> {
    if let Some(directory) = live::enter(parent, name)?.filter(|_| depth < live::MAX_DEPTH) {
        let add =
            |sum: u64, it: &live::Entry| Ok(sum.wrapping_add(fingerprint(&directory, it.name(), depth + 1)?));
        return list_copied(&directory)?.iter().try_fold(0, add);
    }
    let state = stat_entry(parent, name)?.map(|it| (it.st_size, it.st_mtime, it.st_mtime_nsec));
    Ok(BuildHasherDefault::<DefaultHasher>::default().hash_one((name, state)))
}

struct TreeCopy {
    /// The directory whose owner and mode everything gets.
    parent: Stat,
    skipped: u64,
}

impl TreeCopy {
    fn entry(
        &mut self,
        (from, old): (&OwnedFd, &CStr),
        (to, new): (&OwnedFd, &CStr),
        depth: usize,
    ) -> io::Result<()> {
        if let Some(source) = live::enter(from, old)? {
            if depth == live::MAX_DEPTH {
                return Err(Errno::NAMETOOLONG.into());
            }
            rustix::fs::mkdirat(to, new, Mode::RWXU)?;
            let target = live::enter(to, new)?.ok_or(Errno::NOENT)?;
            inherit(&target, &self.parent, FileType::Directory);
            for entry in list_copied(&source)? {
                self.entry((&source, entry.name()), (&target, entry.name()), depth + 1)?;
            }
            return Ok(rustix::fs::fsync(&target)?);
        }
        let (mut source, stat) = match open_file(from, old, OFlags::RDONLY) {
            Err(Errno::NOENT | Errno::LOOP | Errno::NXIO | Errno::ACCESS | Errno::XDEV) if depth > 0 => {
                self.skipped += 1;
                return Ok(());
            }
            other => other?,
        };
        let (mut target, _) = open_file(to, new, OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL)?;
        io::copy(&mut source, &mut target)?;
        inherit(&target, &self.parent, FileType::RegularFile);
        set_modified(&target, stat.st_mtime)?;
        target.sync_all()
    }
}
