//! Detects a freeze that has caught a program in the middle of rewriting a file in place. The file is then empty or cut
//! short, and its previous content is gone.
//!
//! Such a program has an existing file open for writing only, and not for appending. Databases also read their files,
//! and a program that replaces a file atomically writes to a new one. Some logs and lock files look like a rewrite too,
//! but they stay open.

use std::collections::BTreeSet;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, UNIX_EPOCH};

use hearth_trees::job::Job;
use rustix::fs::{AtFlags, CWD, FileType, OFlags, StatxFlags};

use super::cgroup::{Cgroup, unless_gone};

/// A file that stays open for this long while the app runs is not being rewritten.
const REWRITE_LIMIT: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(5);
const OWNER_ACCESS: u32 = 0o600;
const WRITE_ONLY: u32 = 0o200;

/// A file's major and minor device numbers and its inode.
type FileId = (u32, u32, u64);

pub(super) struct Rewrites {
    /// The second in which the copy began. A file that was created later has no content to lose.
    started_at: i64,
    /// The files that the app keeps open.
    kept_open: BTreeSet<FileId>,
}

impl Rewrites {
    pub(super) fn begin() -> Self {
        let started_at = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().cast_signed();
        Self { started_at, kept_open: BTreeSet::new() }
    }

    /// Whether the frozen app is rewriting a file.
    pub(super) fn any(&self, cgroups: &[Cgroup]) -> io::Result<bool> {
        Ok(!self.list(cgroups)?.is_empty())
    }

    /// Lets the running app finish its current rewrites, and notes which files it keeps open instead.
    pub(super) fn wait(&mut self, cgroups: &[Cgroup], job: &Job) -> io::Result<()> {
        let (mut open, deadline) = (self.list(cgroups)?, Instant::now() + REWRITE_LIMIT);
        while !open.is_empty() && Instant::now() < deadline {
            job.advance(0)?;
            std::thread::sleep(POLL_INTERVAL);
            open.retain(|(link, file)| self.identify(link).is_ok_and(|found| found == Some(*file)));
        }
        self.kept_open.extend(open.into_iter().map(|(_, file)| file));
        Ok(())
    }

    /// Returns the files that may be in a rewrite, each with its link in `/proc/PID/fd`.
    fn list(&self, cgroups: &[Cgroup]) -> io::Result<Vec<(PathBuf, FileId)>> {
        let mut open = Vec::new();
        for cgroup in cgroups {
            cgroup.visit_descriptors(|link| {
                let file = unless_gone(self.identify(link))?.flatten();
                open.extend(
                    file.filter(|file| !self.kept_open.contains(file)).map(|file| (link.to_owned(), file)),
                );
                Ok(())
            })?;
        }
        Ok(open)
    }

    /// Returns the file that a link in `/proc/PID/fd` leads to, if the file is open as for a rewrite.
    fn identify(&self, link: &Path) -> io::Result<Option<FileId>> {
        if link.symlink_metadata()?.mode() & OWNER_ACCESS != WRITE_ONLY {
            return Ok(None);
        }
        // Without the flag, a file on a NAS that hangs would block the backup.
        let fields = StatxFlags::TYPE | StatxFlags::INO | StatxFlags::BTIME;
        let stat = rustix::fs::statx(CWD, link, AtFlags::STATX_DONT_SYNC, fields)?;
        // The creation time is zero on a file system that does not record it.
        let is_existing_file = FileType::from_raw_mode(stat.stx_mode.into()) == FileType::RegularFile
            && stat.stx_btime.tv_sec <= self.started_at;
        Ok((is_existing_file && !is_appending(link)?).then_some((
            stat.stx_dev_major,
            stat.stx_dev_minor,
            stat.stx_ino,
        )))
    }
}

fn is_appending(link: &Path) -> io::Result<bool> {
    let info = std::fs::read_to_string(link.to_string_lossy().replace("/fd/", "/fdinfo/"))?;
    let flags =
        info.lines().find_map(|line| u32::from_str_radix(line.strip_prefix("flags:")?.trim(), 8).ok());
    Ok(flags.is_some_and(|flags| flags & OFlags::APPEND.bits() != 0))
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::os::fd::AsRawFd as _;
    use std::path::Path;

    use super::Rewrites;

    #[test]
    fn only_write_only_handle_of_existing_file_is_a_rewrite() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("configuration.yaml");
        std::fs::write(&path, "network_key: secret").unwrap();
        let is_rewrite = |rewrites: &Rewrites, file: File| {
            rewrites.identify(Path::new(&format!("/proc/self/fd/{}", file.as_raw_fd()))).unwrap().is_some()
        };
        let rewrites = Rewrites::begin();
        assert!(is_rewrite(&rewrites, File::create(&path).unwrap()));
        assert!(!is_rewrite(&rewrites, File::open(&path).unwrap()));
        assert!(!is_rewrite(&rewrites, File::options().append(true).open(&path).unwrap()));
        assert!(!is_rewrite(&rewrites, File::options().read(true).write(true).open(&path).unwrap()));
        let before_creation = Rewrites { started_at: -1, ..rewrites };
        assert!(!is_rewrite(&before_creation, File::create(&path).unwrap()));
    }
}
