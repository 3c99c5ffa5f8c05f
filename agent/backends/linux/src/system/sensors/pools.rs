//! Finds the arrays and pools of the machine, also those that Hearth did not make, and what is wrong with them.

use std::io;
use std::path::Path;

use hearth_backends::sensors::{Pool, PoolProgram};

use crate::base::hardware::error_counts::load_error_counts;
use crate::base::kernel::{list as list_directory, name_of, read_text};

/// `root` has the directories `sys` and `proc`.
pub(super) fn list(root: &Path) -> io::Result<Vec<Pool>> {
    let mut pools =
        Vec::from_iter(list_directory(&root.join("sys/block"))?.iter().filter_map(|it| find_array(it)));
    for file_system in list_directory(&root.join("sys/fs/btrfs"))? {
        pools.extend(find_btrfs(&file_system)?);
    }
    pools.extend(list_directory(&root.join("proc/spl/kstat/zfs"))?.iter().filter_map(|pool| {
        let is_degraded = read_text(pool.join("state"))? != "ONLINE";
        Some(Pool { is_degraded, ..Pool::new(name_of(pool), name_of(pool), PoolProgram::Zfs) })
    }));
    Ok(pools)
}

fn find_btrfs(file_system: &Path) -> io::Result<Option<Pool>> {
    let drives = list_directory(&file_system.join("devinfo"))?;
    let is_flagged = drives.iter().any(|drive| read_text(drive.join("missing")).as_deref() == Some("1"));
    // The kernel flags only a drive that was missing at the mount. The link to one that was pulled later leads nowhere.
    let is_pulled = |link: &std::path::PathBuf| read_text(link.join("size")).is_none_or(|size| size == "0");
    let is_degraded = is_flagged || list_directory(&file_system.join("devices"))?.iter().any(is_pulled);
    let (id, label) = (name_of(file_system), read_text(file_system.join("label")));
    let name = label.filter(|label| !label.is_empty()).unwrap_or_else(|| id.clone());
    let (errors, is_single) = (load_error_counts(file_system)?.into_values().sum(), drives.len() == 1);
    let pool = Pool {
        is_degraded: is_degraded && !is_single,
        is_single,
        errors,
        ..Pool::new(id, name, PoolProgram::Btrfs)
    };
    Ok((!drives.is_empty()).then_some(pool))
}

/// An array without redundancy has no count of missing disks.
fn find_array(device: &Path) -> Option<Pool> {
    let is_degraded = read_text(device.join("md/degraded"))? != "0";
    let id = read_text(device.join("md/uuid")).unwrap_or_else(|| name_of(device));
    Some(Pool { is_degraded, ..Pool::new(id, format!("/dev/{}", name_of(device)), PoolProgram::Mdadm) })
}
