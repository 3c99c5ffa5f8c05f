//! Reads from the kernel's table of mounts which file systems can be written, and what holds each.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use hearth_backends::containers::remapping::MOUNTS_DIR;
use hearth_backends::sensors::{Mount, MountAccess};

use crate::base::hardware::Topology;
use crate::base::hardware::table::Entry;
use crate::storage::volumes::on_disk::MOUNT_PREFIX;

/// Each container has several of these, and none holds data.
const VIRTUAL_FILE_SYSTEMS: [&str; 3] = ["overlay", "nsfs", "autofs"];
const SYSTEM_DIRECTORIES: [&str; 4] = ["/proc", "/sys", "/dev", "/run"];
/// Since Linux 6.15, ext4 keeps the option `rw` after an error and adds one of the other two.
const REFUSING_OPTIONS: [&str; 3] = ["ro", "emergency_ro", "shutdown"];

/// The longest mount point above a path in a status is that of its data. For that, each of `linked` that leads through a
/// link counts as a mount point too.
pub(super) fn list(topology: &Topology, linked: &[PathBuf]) -> Vec<Mount> {
    let (table, mut traced) = (&topology.table, BTreeMap::new());
    let listed = table.entries().iter().filter(|entry| holds_data(entry) && table.is_visible(entry));
    let aliases = linked.iter().filter_map(|path| {
        let real = path.canonicalize().ok().filter(|real| real != path)?;
        Some((path, table.find(&real)?))
    });
    let is_written =
        |device: &str| table.entries().iter().any(|it| it.device == device && it.is_mounted_for_writing);
    let describe = |(point, entry): (&PathBuf, &Entry)| {
        let refuses_writes = entry.options.iter().any(|option| REFUSING_OPTIONS.contains(&option.as_str()));
        Mount {
            point: point.display().to_string(),
            device: entry.device.clone(),
            hardware: traced
                .entry(entry.device.clone())
                .or_insert_with(|| topology.of_path(&entry.point))
                .clone(),
            access: match (refuses_writes, entry.is_mounted_for_writing) {
                _ if has_mounts_of_apps(&entry.point) => MountAccess::ReadOnly,
                (true, _) if is_written(&entry.device) => MountAccess::Refused,
                (false, true) => MountAccess::Writable,
                _ => MountAccess::ReadOnly,
            },
        }
    };
    listed.map(|entry| (&entry.point, entry)).chain(aliases).map(describe).collect()
}

fn holds_data(Entry { point, file_system, .. }: &Entry) -> bool {
    // The Volumes of an app on a Disk name such a mount. While it is absent, they must not seem to be on `/`.
    let is_of_app = point.parent().is_some_and(has_mounts_of_apps)
        && point.file_name().is_some_and(|name| name.to_string_lossy().starts_with(MOUNT_PREFIX));
    let is_system = SYSTEM_DIRECTORIES.iter().any(|top| point.starts_with(top));
    point == Path::new("/")
        || is_of_app
        || has_mounts_of_apps(point)
        || !is_system && !VIRTUAL_FILE_SYSTEMS.contains(&file_system.as_str())
}

/// Whether it is the directory in memory in which a server has only mount points.
fn has_mounts_of_apps(path: &Path) -> bool {
    path.parent() == Some(Path::new(MOUNTS_DIR))
}
