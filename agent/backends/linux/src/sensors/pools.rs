//! Finds the arrays and pools of the machine, also those that Hearth did not make, and whether they lack a disk.

use std::io;
use std::path::Path;

use hearth_backends::sensors::{Pool, PoolProgram};

use super::read_text;
use crate::host::list as list_directory;

/// `root` has the directories `sys` and `proc`.
pub(super) fn list(root: &Path) -> io::Result<Vec<Pool>> {
    let mut pools =
        Vec::from_iter(list_directory(&root.join("sys/block"))?.iter().filter_map(|it| find_array(it)));
    for file_system in list_directory(&root.join("sys/fs/btrfs"))? {
        let devices = list_directory(&file_system.join("devinfo"))?;
        let is_degraded =
            devices.iter().any(|device| read_text(device.join("missing")).as_deref() == Some("1"));
        let (id, label) = (name_of(&file_system), read_text(file_system.join("label")));
        let name = label.filter(|label| !label.is_empty()).unwrap_or_else(|| id.clone());
        pools.extend((devices.len() > 1).then_some(Pool {
            id,
            name,
            program: PoolProgram::Btrfs,
            is_degraded,
        }));
    }
    pools.extend(list_directory(&root.join("proc/spl/kstat/zfs"))?.iter().filter_map(|pool| {
        let is_degraded = read_text(pool.join("state"))? != "ONLINE";
        Some(Pool { id: name_of(pool), name: name_of(pool), program: PoolProgram::Zfs, is_degraded })
    }));
    Ok(pools)
}

/// An array without redundancy has no count of missing disks.
fn find_array(device: &Path) -> Option<Pool> {
    let is_degraded = read_text(device.join("md/degraded"))? != "0";
    let id = read_text(device.join("md/uuid")).unwrap_or_else(|| name_of(device));
    Some(Pool { id, name: format!("/dev/{}", name_of(device)), program: PoolProgram::Mdadm, is_degraded })
}

pub(super) fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}
