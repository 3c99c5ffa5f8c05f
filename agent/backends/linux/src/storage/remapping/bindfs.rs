//! Shifts owners with bindfs, for folders on a file system whose IDs the kernel cannot map, such as mergerfs or NFS.
//!
//! bindfs opens paths as root, so it gets the folder's mount for shares, which follows no link. It ends when its mount
//! has been removed and no container has it any more.

use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::containers::remapping::MAPPED_DIR;
use hearth_backends::folders::SHARE_MOUNT_PREFIX;
use hearth_trees::directory::{Directory, FUSE};
use hearth_trees::live;
use rustix::fs::{AtFlags, CWD, Stat, StatxFlags};

use super::is_same;
use crate::base::mounts::mount_points;
use crate::base::program;
use crate::base::transient::{DISKS, host_path};
use crate::storage::id_map::IdMap;

pub(super) fn start(source: &Path, target: &Path, ids: IdMap) -> Result<(), BackendError> {
    let name = source.file_name().unwrap_or_default().display();
    let without_links = source.with_file_name(format!("{SHARE_MOUNT_PREFIX}{name}"));
    if !mount_points()?.contains(&without_links) {
        return Err(BackendError::Failed(format!(
            "the file system of {} cannot map owners, which Docker's userns-remap needs; use ext4, XFS or btrfs",
            source.display()
        )));
    }
    program::require("bindfs", "bindfs")?;
    let options = format!("nosuid,nodev,uid-offset={},gid-offset={}", ids.users.start, ids.groups.start);
    let (from, to) = (without_links.to_string_lossy(), target.to_string_lossy());
    program::start(&DISKS, &["bindfs", "-f", "-o", &options, &from, &to], || is_running(target))
}

pub(super) fn is_running(target: &Path) -> bool {
    rustix::fs::statfs(host_path(target)).is_ok_and(|found| u32::try_from(found.f_type) == Ok(FUSE))
}

/// Whether a container's mount is the current bindfs of this mount of a folder.
pub(crate) fn shows(mounted: &Stat, source: &str) -> bool {
    let target = Path::new(source).with_file_name(format!("{MAPPED_DIR}{source}"));
    is_running(&target) && rustix::fs::stat(host_path(&target)).is_ok_and(|shown| is_same(&shown, mounted))
}

/// Whether this entry of `/proc` is a bindfs of the folder or of a subfolder. Its source is its working directory.
pub(crate) fn serves(process: &Path, folder: &Directory) -> bool {
    if !std::fs::read(process.join("comm")).is_ok_and(|name| name == b"bindfs\n") {
        return false;
    }
    // From the kernel's memory, since it may serve a NAS that hangs.
    let found = rustix::fs::statx(CWD, process.join("cwd"), AtFlags::STATX_DONT_SYNC, StatxFlags::INO);
    let Ok(found) = found else { return false };
    let source = (rustix::fs::makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino);
    let entries = live::list(folder.fd()).unwrap_or_default();
    entries.iter().map(live::Entry::name).chain([c"."]).any(|name| {
        rustix::fs::statat(folder.fd(), name, AtFlags::SYMLINK_NOFOLLOW)
            .is_ok_and(|it| (it.st_dev, it.st_ino) == source)
    })
}
