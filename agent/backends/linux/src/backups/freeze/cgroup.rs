//! The cgroup of a container, with cgroup v1 or v2.

use std::io::{self, ErrorKind};
use std::ops::Range;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, CWD, FileType, StatxFlags};

use crate::storage::volumes::snapshots::{OpenFiles, on_any_device};

const V1_ROOT: &str = "/sys/fs/cgroup/freezer";
const V2_ROOT: &str = "/sys/fs/cgroup";
const OWNER_MAY_WRITE: u32 = 0o200;

pub(super) struct Cgroup {
    directory: PathBuf,
    is_v1: bool,
}

impl Cgroup {
    pub(super) fn of_container(id: &str, pid: i32) -> io::Result<Self> {
        let memberships = std::fs::read_to_string(format!("/proc/{pid}/cgroup"))?;
        let mut candidates = list_candidates(&memberships, id).into_iter();
        candidates.find(|cgroup| cgroup.control_file().exists()).ok_or_else(|| {
            io::Error::new(ErrorKind::NotFound, format!("container {id:.12} has no cgroup with a freezer"))
        })
    }

    /// The file that freezes and thaws the cgroup.
    pub(super) fn control_file(&self) -> PathBuf {
        self.directory.join(if self.is_v1 { "freezer.state" } else { "cgroup.freeze" })
    }

    /// Whether every process has come to a halt.
    pub(super) fn is_frozen(&self) -> bool {
        let (file, frozen) =
            if self.is_v1 { ("freezer.state", "FROZEN") } else { ("cgroup.events", "frozen 1") };
        std::fs::read_to_string(self.directory.join(file))
            .is_ok_and(|text| text.lines().any(|line| line == frozen))
    }

    /// Adds the files that the cgroup's processes have open or mapped for writing.
    pub(super) fn add_open_files(&self, files: &mut OpenFiles) -> io::Result<()> {
        self.visit_processes(|pid| add_files_of_process(pid, files))
    }

    /// Calls `visit` with each link in `/proc/PID/fd` of the cgroup's processes.
    pub(super) fn visit_descriptors(&self, mut visit: impl FnMut(&Path) -> io::Result<()>) -> io::Result<()> {
        self.visit_processes(|pid| {
            // A main thread that has exited shows no files.
            for thread in list(&Path::new("/proc").join(pid).join("task"))? {
                let links =
                    list(&Path::new("/proc").join(thread.file_name().unwrap_or_default()).join("fd"))?;
                if !links.is_empty() {
                    return links.iter().try_for_each(|link| visit(link.as_path()));
                }
            }
            Ok(())
        })
    }

    fn visit_processes(&self, mut visit: impl FnMut(&str) -> io::Result<()>) -> io::Result<()> {
        let mut directories = vec![self.directory.clone()];
        while let Some(directory) = directories.pop() {
            directories.extend(list(&directory)?.into_iter().filter(|path| path.is_dir()));
            let processes = unless_gone(std::fs::read_to_string(directory.join("cgroup.procs")))?;
            for pid in processes.unwrap_or_default().lines() {
                // The kernel denies access to a process that has just exited. A second attempt finds it gone.
                visit(pid).or_else(|_| visit(pid))?;
            }
        }
        Ok(())
    }
}

/// The directories that may be the container's cgroup, given `/proc/PID/cgroup`. Each ends with the container's ID, so
/// no other process is ever frozen. If this machine is itself a container, only the end of the path is mounted.
fn list_candidates(memberships: &str, id: &str) -> Vec<Cgroup> {
    let find = |is_meant: fn(&str) -> bool| {
        let mut lines = memberships.lines().filter_map(|line| line.split_once(':')?.1.split_once(':'));
        lines.find(|(controllers, _)| is_meant(controllers)).map(|(_, path)| path)
    };
    let v1 = find(|controllers| controllers.split(',').any(|name| name == "freezer"));
    let names = Vec::from_iter(v1.or_else(|| find(str::is_empty)).unwrap_or_default().split('/'));
    let Some(end) = names.iter().position(|name| name.contains(id)) else { return Vec::new() };
    let root = Path::new(if v1.is_some() { V1_ROOT } else { V2_ROOT });
    (1..=end)
        .map(|start| Cgroup { directory: root.join(names[start..=end].join("/")), is_v1: v1.is_some() })
        .collect()
}

fn add_files_of_process(pid: &str, files: &mut OpenFiles) -> io::Result<()> {
    // A main thread that has exited shows no files, although the other threads still have them.
    for thread in list(&Path::new("/proc").join(pid).join("task"))? {
        let thread = Path::new("/proc").join(thread.file_name().unwrap_or_default());
        let mappings = list(&thread.join("map_files"))?;
        if mappings.is_empty() {
            continue;
        }
        for link in list(&thread.join("fd"))? {
            files.extend(unless_gone(identify_if_writable(&link))?.flatten());
        }
        return add_mapped_files(&thread, &mappings, files);
    }
    Ok(())
}

/// Following a link in `map_files` needs a capability in the host's user namespace, which root lacks in an unprivileged
/// LXC container. The inode then comes from `maps`. That file's device is ignored, because it differs from a file's own
/// on btrfs, and a false match only copies one more file.
fn add_mapped_files(thread: &Path, links: &[PathBuf], files: &mut OpenFiles) -> io::Result<()> {
    let not_permitted = Some(rustix::io::Errno::PERM.raw_os_error());
    let mut refused = Vec::new();
    for link in links {
        match unless_gone(identify_if_writable(link)) {
            Err(error) if error.raw_os_error() == not_permitted => {
                refused.extend(link.file_name().and_then(|name| parse_range(name.to_str()?)));
            }
            found => files.extend(found?.flatten()),
        }
    }
    if !refused.is_empty() {
        let maps = unless_gone(std::fs::read(thread.join("maps")))?.unwrap_or_default();
        files.extend(list_inodes(&String::from_utf8_lossy(&maps), &refused).into_iter().map(on_any_device));
    }
    Ok(())
}

/// Returns the inodes that `/proc/PID/maps` lists within these address ranges. A running process may have split or
/// merged its mappings since the ranges were read, so any overlap counts.
fn list_inodes(maps: &str, ranges: &[Range<u64>]) -> Vec<u64> {
    let find_inode = |line: &str| {
        let mut fields = line.split_ascii_whitespace();
        let mapped = parse_range(fields.next()?)?;
        let inode = fields.nth(3)?.parse::<u64>().ok().filter(|inode| *inode != 0)?;
        ranges.iter().any(|range| range.start < mapped.end && mapped.start < range.end).then_some(inode)
    };
    maps.lines().filter_map(find_inode).collect()
}

/// Parses `START-END` in hexadecimal, which `maps` pads with zeros and `map_files` does not.
fn parse_range(text: &str) -> Option<Range<u64>> {
    let (start, end) = text.split_once('-')?;
    Some(u64::from_str_radix(start, 16).ok()?..u64::from_str_radix(end, 16).ok()?)
}

/// The mode of a link in `fd` or `map_files` says how the file was opened.
fn identify_if_writable(link: &Path) -> io::Result<Option<(u32, u32, u64)>> {
    if link.symlink_metadata()?.mode() & OWNER_MAY_WRITE == 0 {
        return Ok(None);
    }
    // Without the flag, a file on a NAS that hangs would block the backup.
    let stat = rustix::fs::statx(CWD, link, AtFlags::STATX_DONT_SYNC, StatxFlags::TYPE | StatxFlags::INO)?;
    let is_file = FileType::from_raw_mode(stat.stx_mode.into()) == FileType::RegularFile;
    Ok(is_file.then_some((stat.stx_dev_major, stat.stx_dev_minor, stat.stx_ino)))
}

fn list(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let read =
        || std::fs::read_dir(directory)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>();
    Ok(unless_gone(read())?.unwrap_or_default())
}

/// Processes exit and close files while the app runs.
pub(super) fn unless_gone<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    let no_such_process = Some(rustix::io::Errno::SRCH.raw_os_error());
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound || error.raw_os_error() == no_such_process => {
            Ok(None)
        }
        other => other.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use super::{list_candidates, list_inodes, parse_range};

    #[test]
    fn finds_inodes_of_mappings_without_following_links() {
        let maps = "\
00400000-00401000 rw-s 00000000 00:2a 257                                /data/low address
7f10c0000000-7f10c0008000 r--p 00000000 08:01 1311                       /usr/lib/libc.so.6
7f10c0008000-7f10c0010000 rw-s 00000000 00:2a 4242                       /data/notes.db-shm
7f10c0010000-7f10c0011000 rw-p 00000000 00:00 0
";
        for (link, expected) in [
            ("400000-401000", &[257_u64][..]),
            ("7f10c0008000-7f10c0010000", &[4242][..]),
            ("7f10c0009000-7f10c0011000", &[4242][..]),
            ("500000-501000", &[][..]),
        ] {
            assert_eq!(list_inodes(maps, &[parse_range(link).unwrap()]), expected, "{link}");
        }
    }

    #[test]
    fn finds_only_cgroups_named_after_the_container() {
        for (memberships, expected) in [
            (
                "0::/system.slice/docker-c0ffee.scope/init.scope",
                "/sys/fs/cgroup/system.slice/docker-c0ffee.scope/cgroup.freeze",
            ),
            (
                "7:cpu:/other\n6:freezer:/docker/c0ffee\n0::/",
                "/sys/fs/cgroup/freezer/docker/c0ffee/freezer.state",
            ),
        ] {
            assert_eq!(list_candidates(memberships, "c0ffee")[0].control_file().to_str(), Some(expected));
        }
        // The process ID may have been reused.
        assert!(list_candidates("0::/system.slice/ssh.service", "c0ffee").is_empty());
    }
}
