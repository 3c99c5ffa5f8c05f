//! [`FileSystems`] of this machine.
//!
//! `/proc/PID/root` shows the files of a container as its process sees them. So the device and inode of each mount can be
//! compared with what exists at its path on the host.

use std::collections::BTreeMap;
use std::os::fd::OwnedFd;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use hearth_backends::containers::{BindMount, ObservedContainer};
use hearth_backends::file_systems::Space;
use hearth_backends::{BackendError, FileSystems};
use rustix::fs::{Mode, OFlags, ResolveFlags, StatVfs};
use rustix::io::Errno;

use crate::base::blocking::run_blocking;
use crate::base::hardware::table::MountTable;
use crate::base::remote::{self, Answer};
use crate::base::room::space_of;
use crate::storage::remapping::bindfs;
use crate::storage::remapping::devices::is_lost;

#[derive(Clone, Copy, Debug, Default)]
pub struct LinuxFileSystems;

#[async_trait]
impl FileSystems for LinuxFileSystems {
    async fn space(&self, host_path: &str) -> Result<Space, BackendError> {
        let path = host_path.to_owned();
        remote::run_at(host_path.into(), move || {
            let found = statvfs_unless_hanging(&path)
                .map_err(|errno| unavailable("read the free space of", &path, errno))?;
            Ok(space_of(&found))
        })
        .await
    }

    async fn replaced_mounts(&self, container: &ObservedContainer) -> Result<Vec<String>, BackendError> {
        let Some(pid) = container.state.pid else { return Ok(Vec::new()) };
        let (id, mounts, devices) =
            (container.id.clone(), container.mounts.clone(), container.devices.clone());
        run_blocking(move || {
            let root = open_root(pid, &id)?;
            let inside = std::fs::read(format!("/proc/{pid}/mountinfo")).unwrap_or_default();
            let (host, inside) = (MountTable::load()?, MountTable::parse(&String::from_utf8_lossy(&inside)));
            let replaced = mounts.into_iter().filter(|mount| {
                judge_by_tables(&host, &inside, mount).unwrap_or_else(|| is_replaced(&root, mount))
            });
            let lost = devices
                .into_iter()
                .filter(|device| device.starts_with('/') && is_lost(&root, device.as_ref()));
            let paths = replaced.map(|mount| mount.path).chain(lost).collect();
            // A container that has exited meanwhile has lost all its mounts.
            open_root(pid, &id).map(|_| paths)
        })
        .await
    }
}

/// A dead disk never answers. Each further question about it would take another thread for ever.
fn statvfs_unless_hanging(path: &str) -> Result<StatVfs, Errno> {
    static ASKED_AT: Mutex<BTreeMap<String, Instant>> = Mutex::new(BTreeMap::new());
    let asked_at = || ASKED_AT.lock().unwrap_or_else(PoisonError::into_inner);
    if asked_at().entry(path.to_owned()).or_insert_with(Instant::now).elapsed() > Duration::from_secs(30) {
        return Err(Errno::TIMEDOUT);
    }
    let found = rustix::fs::statvfs(path);
    asked_at().remove(path);
    found
}

/// Opens the root directory of a container's process.
fn open_root(pid: i32, container_id: &str) -> Result<OwnedFd, BackendError> {
    let path = format!("/proc/{pid}/root");
    let flags = OFlags::PATH | OFlags::DIRECTORY | OFlags::CLOEXEC;
    let root =
        rustix::fs::open(&path, flags, Mode::empty()).map_err(|errno| unavailable("open", &path, errno))?;
    // The number may belong to another process: the container has exited meanwhile, or Docker counts processes in
    // another namespace than this program.
    let groups = std::fs::read_to_string(format!("/proc/{pid}/cgroup")).unwrap_or_default();
    if container_id.is_empty() || !groups.contains(container_id) {
        return Err(BackendError::Unavailable(format!(
            "process {pid} is not one of container {container_id}"
        )));
    }
    Ok(root)
}

/// Stands in for [`is_replaced`] if that could hang in a network mount. One that the host has given up cannot be asked.
fn judge_by_tables(host: &MountTable, inside: &MountTable, mount: &BindMount) -> Option<bool> {
    let current = host.find(Path::new(&mount.host_path))?;
    if remote::ask_mount(current) != Answer::Given {
        return Some(false);
    }
    // mergerfs would read its parts for an answer, and so wake them.
    let is_same = inside
        .find(Path::new(&mount.path))
        .is_some_and(|it| it.device == current.device && it.root == current.root);
    if is_same && current.file_system == crate::base::hardware::MERGERFS {
        return Some(false);
    }
    let mounted = inside.find(Path::new(&mount.path)).filter(|it| remote::is_network(it))?;
    (mounted.device != current.device).then(|| current.point == Path::new(&mount.host_path))
}

/// Whether the container has something else mounted than what exists at the host path. Unknown counts as no.
fn is_replaced(root: &OwnedFd, mount: &BindMount) -> bool {
    let Ok(current) = rustix::fs::stat(&mount.host_path) else { return false };
    // Links are resolved as in the container. Otherwise its `/var/run -> /run` would lead to the host's `/run`.
    let flags = OFlags::PATH | OFlags::CLOEXEC;
    let mounted = rustix::fs::openat2(root, &mount.path, flags, Mode::empty(), ResolveFlags::IN_ROOT)
        .and_then(rustix::fs::fstat);
    match mounted {
        Ok(mounted) => {
            (mounted.st_dev, mounted.st_ino) != (current.st_dev, current.st_ino)
                && !bindfs::shows(&mounted, &mount.host_path)
        }
        // The container's file system lost its disk, while the one at the host path works.
        Err(Errno::IO | Errno::NODEV | Errno::STALE | Errno::NOTCONN) => true,
        Err(_) => false,
    }
}

fn unavailable(action: &str, path: &str, errno: Errno) -> BackendError {
    BackendError::Unavailable(format!("cannot {action} {path}: {}", std::io::Error::from(errno)))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn mount(host_path: &Path, path: &str) -> BindMount {
        BindMount { host_path: host_path.display().to_string(), path: path.to_owned(), read_only: false }
    }

    /// The root directory of a fictitious container is an ordinary directory here, and hard links are its mounts.
    #[test]
    fn replaced_source_is_detected_by_inode() {
        let folder = tempfile::TempDir::new().unwrap();
        let (host, container) = (folder.path().join("host"), folder.path().join("container"));
        fs::create_dir_all(container.join("run")).unwrap();
        fs::create_dir(&host).unwrap();
        fs::write(host.join("file"), "data").unwrap();
        fs::hard_link(host.join("file"), container.join("run/file")).unwrap();
        // An absolute link inside the container leads to its own directories.
        fs::create_dir(container.join("var")).unwrap();
        std::os::unix::fs::symlink("/run", container.join("var/run")).unwrap();
        let flags = OFlags::PATH | OFlags::DIRECTORY | OFlags::CLOEXEC;
        let root = rustix::fs::open(&container, flags, Mode::empty()).unwrap();
        let file = mount(&host.join("file"), "/var/run/file");
        assert!(!is_replaced(&root, &file));

        fs::copy(host.join("file"), host.join("copy")).unwrap();
        fs::rename(host.join("copy"), host.join("file")).unwrap();
        assert!(is_replaced(&root, &file));

        // Unknown is not replaced.
        assert!(!is_replaced(&root, &mount(&host.join("file"), "/absent")));
        fs::remove_file(host.join("file")).unwrap();
        assert!(!is_replaced(&root, &file));
    }

    #[test]
    fn network_mount_that_the_host_gave_up_is_not_touched() {
        let host = MountTable::parse(
            "1 1 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 8:17 / /run/new rw - ext4 /dev/sdb1 rw",
        );
        let inside = MountTable::parse(
            "7 7 0:30 / / rw - overlay overlay rw\n8 7 0:41 / /films rw - cifs //nas/films rw",
        );
        let judge = |source: &str, path| judge_by_tables(&host, &inside, &mount(source.as_ref(), path));
        assert_eq!(judge("/run/new", "/films"), Some(true));
        assert_eq!(judge("/run/removed", "/films"), Some(false));
        assert_eq!(judge("/run/new", "/data"), None);
    }

    #[test]
    fn open_root_fails_for_pid_outside_the_container() {
        let own = i32::try_from(std::process::id()).unwrap();
        assert!(matches!(open_root(own, "0123456789abcdef"), Err(BackendError::Unavailable(_))));
    }
}
