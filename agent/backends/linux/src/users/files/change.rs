//! Creates, writes, renames and removes files.

use std::ffi::CString;
use std::fs::File;
use std::num::NonZeroU64;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::fs::FileExt as _;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use hearth_backends::BackendError;
use hearth_backends::files::{FilePath, TRASH, UPLOADS, changed_meanwhile, check_upload, name_taken};
use hearth_trees::directory::{Directory, FUSE, file_system_type};
use hearth_trees::live;
use rustix::fs::{Advice, FileType, Gid, Mode, OFlags, RenameFlags, Stat, Timespec, Timestamps, Uid};
use rustix::io::Errno;

use super::top::{FileResultExt as _, Top, open_file, stat_entry};

/// The space that a new entry needs, apart from its content.
pub(super) const ENTRY_BYTES: u64 = 4096;
/// An upload that has not grown for so long is removed.
const ABANDONED_AFTER: Duration = Duration::from_hours(7 * 24);

/// Gives a new file or directory the owner and the mode of `parent`. exFAT has neither, so failures do not count.
pub(super) fn inherit(new: impl AsFd, parent: &Stat, kind: FileType) {
    let _ = rustix::fs::fchown(&new, Some(Uid::from_raw(parent.st_uid)), Some(Gid::from_raw(parent.st_gid)));
    let kept = if kind == FileType::Directory { 0o2777 } else { 0o666 };
    let _ = rustix::fs::fchmod(&new, Mode::from_raw_mode(parent.st_mode & kept));
}

pub(super) fn set_modified(file: impl AsFd, seconds: i64) -> Result<(), Errno> {
    let time = Timespec { tv_sec: seconds, tv_nsec: 0 };
    rustix::fs::futimens(file, &Timestamps { last_access: time, last_modification: time })
}

/// Creates a directory for a user, unless it exists.
pub(super) fn create_folder(top: &Top, path: &FilePath) -> Result<(), BackendError> {
    top.check_uncovered(path)?;
    open_or_create_folder(top, path).map(drop)
}

/// Like [`create_directory`], but refuses to use space for which a recycle bin would be purged.
pub(super) fn open_or_create_folder(top: &Top, path: &FilePath) -> Result<OwnedFd, BackendError> {
    if let Some(directory) = top.find_directory(path)? {
        return Ok(directory);
    }
    top.spare_bins(ENTRY_BYTES * path.names().count() as u64)?;
    create_directory(top, path)
}

pub(super) fn create_directory(top: &Top, path: &FilePath) -> Result<OwnedFd, BackendError> {
    if let Some(directory) = top.find_directory(path)? {
        return Ok(directory);
    }
    let (parent, name) = (create_directory(top, &path.parent().ok_or_else(|| name_taken(""))?)?, path.name());
    let is_new = match rustix::fs::mkdirat(&parent, name, Mode::RWXU) {
        Err(Errno::EXIST) => false,
        other => other.map(|()| true).about(name)?,
    };
    let directory = live::enter(&parent, name).about(name)?.ok_or_else(|| name_taken(name))?;
    // Only root enters the bin and the uploads.
    if is_new && ![TRASH, UPLOADS].contains(&path.as_str()) {
        inherit(&directory, &rustix::fs::fstat(&parent).about(name)?, FileType::Directory);
        rustix::fs::fsync(&parent).about(name)?;
    }
    Ok(directory)
}

pub(super) fn write(top: &Top, path: &FilePath, offset: u64, bytes: &[u8]) -> Result<(), BackendError> {
    check_upload(path)?;
    top.spare_bins(bytes.len() as u64)?;
    let uploads = create_directory(top, &FilePath::uploads())?;
    let flags = if offset == 0 { OFlags::WRONLY | OFlags::CREATE } else { OFlags::WRONLY };
    let (file, stat) = match open_file(&uploads, path.name(), flags) {
        Err(Errno::NOENT) => return Err(changed_meanwhile(path)),
        other => other.about("the upload")?,
    };
    // A second name would be that of a file outside the uploads.
    if offset > stat.st_size.unsigned_abs() || stat.st_nlink > 1 {
        return Err(changed_meanwhile(path));
    }
    file.write_all_at(bytes, offset).about("the upload")?;
    // This starts the writing to the disk, so that the end of a large upload need not wait for all of it.
    let _ = rustix::fs::fadvise(&file, offset, NonZeroU64::new(bytes.len() as u64), Advice::DontNeed);
    Ok(())
}

pub(super) fn flush(top: &Top, upload: &FilePath) -> Result<(), BackendError> {
    check_upload(upload)?;
    let (file, _) = open_file(top.open_parent(upload)?, upload.name(), OFlags::WRONLY).about("the upload")?;
    file.sync_data().about("the upload")?;
    // Only pages that are on the disk can be freed. A film must not push the data of apps out of the cache.
    let _ = rustix::fs::fadvise(&file, 0, None, Advice::DontNeed);
    Ok(())
}

pub(super) fn finish(
    (staging, upload): (&Top, &FilePath),
    (top, to): (&Top, &FilePath),
    modified: i64,
) -> Result<(), BackendError> {
    check_upload(upload)?;
    top.check_uncovered(to)?;
    let uploads = staging.open_parent(upload)?;
    let complete = CompleteUpload::prepare((&uploads, upload), (top.open_parent(to)?, to), modified)?;
    complete.flush_content()?;
    complete.rename()?;
    complete.flush_directory()?;
    complete.flush_name_in_pool(top)
}

/// The steps that put an upload into its place, in their order.
pub(super) struct CompleteUpload<'a> {
    file: File,
    from: (&'a OwnedFd, &'a FilePath),
    parent: OwnedFd,
    name: &'a str,
}

impl<'a> CompleteUpload<'a> {
    /// Sets the file's owner, mode and time.
    pub(super) fn prepare(
        (uploads, upload): (&'a OwnedFd, &'a FilePath),
        (parent, to): (OwnedFd, &'a FilePath),
        modified: i64,
    ) -> Result<Self, BackendError> {
        let name = to.name();
        let (file, stat) = open_file(uploads, upload.name(), OFlags::WRONLY).about(name)?;
        if stat.st_nlink > 1 {
            return Err(changed_meanwhile(to));
        }
        inherit(&file, &rustix::fs::fstat(&parent).about(name)?, FileType::RegularFile);
        set_modified(&file, modified).about(name)?;
        Ok(Self { file, from: (uploads, upload), parent, name })
    }

    pub(super) fn flush_content(&self) -> Result<(), BackendError> {
        self.file.sync_all().about(self.name)
    }

    pub(super) fn rename(&self) -> Result<(), BackendError> {
        rename_entry((self.from.0, self.from.1.name()), (&self.parent, self.name))
    }

    pub(super) fn flush_directory(&self) -> Result<(), BackendError> {
        rustix::fs::fsync(&self.parent).about(self.name)
    }

    /// mergerfs doesn't flush directories, but flushing a renamed file also stores its new name.
    pub(super) fn flush_name_in_pool(&self, top: &Top) -> Result<(), BackendError> {
        if file_system_type(&top.directory)? == FUSE { self.flush_content() } else { Ok(()) }
    }
}

pub(super) fn c_name(path: &FilePath) -> CString {
    CString::new(path.name()).unwrap_or_default()
}

/// Renames durably, and never replaces.
pub(super) fn move_entry(
    (from, old): (&OwnedFd, &str),
    (to, new): (&OwnedFd, &str),
) -> Result<(), BackendError> {
    rename_entry((from, old), (to, new))?;
    rustix::fs::fsync(to).about(new)
}

fn rename_entry((from, old): (&OwnedFd, &str), (to, new): (&OwnedFd, &str)) -> Result<(), BackendError> {
    let renamed = rename_new((from, old.as_bytes()), (to, new.as_bytes()));
    renamed.about(if renamed == Err(Errno::NOENT) { old } else { new })
}

/// Fails with `EXIST` if the new name is taken.
pub(super) fn rename_new((from, old): (&OwnedFd, &[u8]), (to, new): (&OwnedFd, &[u8])) -> Result<(), Errno> {
    match rustix::fs::renameat_with(from, old, to, new, RenameFlags::NOREPLACE) {
        // mergerfs and NFS lack the flag.
        Err(Errno::INVAL) if stat_entry(to, new)?.is_some() => Err(Errno::EXIST),
        Err(Errno::INVAL) => rustix::fs::renameat(from, old, to, new),
        other => other,
    }
}

pub(super) fn remove(top: &Top, path: &FilePath) -> Result<(), BackendError> {
    match top.open_parent(path) {
        Err(BackendError::NotFound(_)) => Ok(()),
        parent => Directory::from_open(parent?, "".into()).delete(path.name()),
    }
}

/// Removes the uploads and copies in a shared directory that nobody continues.
pub(crate) fn remove_abandoned(
    share: BorrowedFd<'_>,
    age: &dyn Fn(SystemTime) -> Duration,
) -> Result<(), BackendError> {
    let Some(uploads) = live::enter(share, UPLOADS).about(UPLOADS)? else { return Ok(()) };
    let uploads = Directory::from_open(uploads, UPLOADS.into());
    let is_old =
        |second: i64| age(UNIX_EPOCH + Duration::from_secs(second.max(0).unsigned_abs())) > ABANDONED_AFTER;
    for entry in uploads.entries()? {
        let stat = stat_entry(uploads.fd(), &entry.name).about(UPLOADS)?;
        if let Ok(name) = entry.name.to_str()
            && (stat.is_some_and(|stat| is_old(stat.st_ctime)) || super::copy::is_interrupted(name))
        {
            uploads.delete(name)?;
        }
    }
    Ok(())
}
