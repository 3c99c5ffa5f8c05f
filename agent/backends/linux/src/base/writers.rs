//! Finds out whether a program has a file open for writing. Deleting such a file would discard all that it writes afterwards.
//!
//! The kernel grants a read lease only on a file without writers, in any namespace and including memory maps. Network file
//! systems refuse leases for other reasons too, so there the open files of all processes are searched.

use std::collections::BTreeSet;
use std::ffi::CStr;
use std::fs::{self, File};
use std::os::fd::{AsFd, AsRawFd as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use hearth_trees::{live, walk};
use rustix::fs::{AtFlags, CWD, FileType, Mode, OFlags, StatxFlags};
use rustix::io::Errno;

/// Searching all processes for each file of a large tree would take too long.
const SEARCH_INTERVAL: Duration = Duration::from_millis(250);

/// A device and an inode.
type FileKey = (u64, u64);

#[derive(Default)]
pub(crate) struct Writers {
    last_search: Option<(Instant, BTreeSet<FileKey>)>,
}

/// An entry without writers. With a lease, a program that opens it for writing waits until this is dropped.
pub(crate) struct Unwritten {
    lease: Option<File>,
}

impl Unwritten {
    /// Whether a program has begun to open the file for writing since it was checked.
    pub(crate) fn is_requested(&self) -> bool {
        self.lease.as_ref().is_some_and(|file| !kernel::has_read_lease(file))
    }
}

impl Writers {
    /// `None` if the entry is a regular file that is open for writing.
    pub(crate) fn check(&mut self, parent: impl AsFd, name: &CStr) -> Result<Option<Unwritten>, Errno> {
        // Merely opening a device can have an effect, so the type is read first.
        let flags = OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let entry = match rustix::fs::openat2(parent, name, flags, Mode::empty(), live::STAY_INSIDE) {
            Err(Errno::NOENT | Errno::XDEV) => return Ok(Some(Unwritten { lease: None })),
            other => other?,
        };
        let stat = rustix::fs::fstat(&entry)?;
        if FileType::from_raw_mode(stat.st_mode) != FileType::RegularFile {
            return Ok(Some(Unwritten { lease: None }));
        }
        if !walk::is_network(entry.as_fd()) {
            let (path, flags) = (
                format!("/proc/self/fd/{}", entry.as_raw_fd()),
                OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC,
            );
            match rustix::fs::open(path, flags, Mode::empty())
                .map(File::from)
                .and_then(kernel::take_read_lease)
            {
                Ok(file) => return Ok(Some(Unwritten { lease: Some(file) })),
                Err(Errno::AGAIN) => return Ok(None),
                // Leases are turned off, or the file system has none.
                Err(_) => {}
            }
        }
        Ok((!self.is_open((stat.st_dev, stat.st_ino))).then_some(Unwritten { lease: None }))
    }

    fn is_open(&mut self, file: FileKey) -> bool {
        self.last_search.take_if(|(ended_at, _)| ended_at.elapsed() > SEARCH_INTERVAL);
        let search = || {
            let files = list_writable_descriptors().filter_map(|link| identify(&link)).collect();
            (Instant::now(), files)
        };
        self.last_search.get_or_insert_with(search).1.contains(&file)
    }
}

/// Names a process that has a file below this path open for writing, such as `rsync (process 4711)`. It reads no directory
/// of the tree, so it is fast, but it misses a process that reaches the tree through another mount.
pub(crate) fn find_process(directory: &Path) -> Option<String> {
    let is_inside = |link: &PathBuf| fs::read_link(link).is_ok_and(|path| path.starts_with(directory));
    let link = list_writable_descriptors().find(is_inside)?;
    let process = link.ancestors().nth(2)?;
    let name = fs::read_to_string(process.join("comm")).unwrap_or_default();
    Some(format!("{} (process {})", name.trim(), process.file_name()?.display()))
}

/// Paths such as `/proc/4711/fd/3`. The mode of such a link shows how the file was opened.
fn list_writable_descriptors() -> impl Iterator<Item = PathBuf> {
    let list = |directory: PathBuf| fs::read_dir(directory).into_iter().flatten().flatten();
    list("/proc".into())
        .filter(|entry| entry.file_name().to_str().is_some_and(|name| name.parse::<u32>().is_ok()))
        .flat_map(move |process| list(process.path().join("fd")))
        .filter(|link| link.metadata().is_ok_and(|it| it.permissions().mode() & 0o200 != 0))
        .map(|link| link.path())
}

/// From the kernel's memory, since the file may be on a NAS that hangs.
fn identify(link: &Path) -> Option<FileKey> {
    let stat = rustix::fs::statx(CWD, link, AtFlags::STATX_DONT_SYNC, StatxFlags::INO).ok()?;
    Some((rustix::fs::makedev(stat.stx_dev_major, stat.stx_dev_minor), stat.stx_ino))
}

#[expect(unsafe_code, reason = "rustix has no leases")]
mod kernel {
    use std::ffi::c_int;
    use std::fs::File;
    use std::os::fd::AsRawFd as _;

    use rustix::io::Errno;

    // These numbers are the same on x86-64 and ARM.
    const F_SETSIG: c_int = 10;
    const F_SETLEASE: c_int = 1024;
    const F_GETLEASE: c_int = 1025;
    const F_RDLCK: c_int = 0;
    const SIGURG: c_int = 23;

    unsafe extern "C" {
        fn fcntl(fd: c_int, command: c_int, ...) -> c_int;
    }

    pub(super) fn take_read_lease(file: File) -> Result<File, Errno> {
        // A writer that waits for the lease causes a signal. SIGURG is ignored, while the default SIGIO ends the process.
        control(&file, F_SETSIG, SIGURG)?;
        control(&file, F_SETLEASE, F_RDLCK).map(|_| file)
    }

    /// False as soon as a writer waits for the lease.
    pub(super) fn has_read_lease(file: &File) -> bool {
        control(file, F_GETLEASE, 0) == Ok(F_RDLCK)
    }

    fn control(file: &File, command: c_int, argument: c_int) -> Result<c_int, Errno> {
        // SAFETY: the descriptor is open, and these commands take an integer and access no memory.
        match unsafe { fcntl(file.as_raw_fd(), command, argument) } {
            -1 => Err(Errno::from_io_error(&std::io::Error::last_os_error()).unwrap_or(Errno::IO)),
            result => Ok(result),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt as _;

    use super::*;

    #[test]
    fn search_of_processes_finds_only_writers() {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().canonicalize().unwrap();
        fs::write(path.join("read"), "").unwrap();
        let reader = File::open(path.join("read")).unwrap();
        let writer = File::create(path.join("written")).unwrap();
        let key = |file: &File| file.metadata().map(|it| (it.dev(), it.ino())).unwrap();
        assert_eq!([&reader, &writer].map(|file| Writers::default().is_open(key(file))), [false, true]);
        assert!(find_process(&path).is_some() && find_process(&path.join("read")).is_none());
    }

    #[test]
    fn writer_that_arrives_after_the_check_is_noticed() {
        let top = tempfile::tempdir().unwrap();
        rustix::fs::mknodat(CWD, top.path().join("photo"), FileType::RegularFile, Mode::RWXU, 0).unwrap();
        let parent = File::open(top.path()).unwrap();
        let unwritten = Writers::default().check(&parent, c"photo").unwrap().unwrap();
        assert!(!unwritten.is_requested());
        let opened = rustix::fs::openat(&parent, c"photo", OFlags::WRONLY | OFlags::NONBLOCK, Mode::empty());
        assert!(opened.is_err() && unwritten.is_requested());
    }
}
