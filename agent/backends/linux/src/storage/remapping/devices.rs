//! Lets remapped containers open the devices that they were granted.
//!
//! runc cannot create a device in a user namespace, so it mounts the machine's own node, whose owner and group the
//! container does not have. An ACL admits it. Other containers gain nothing, since their cgroups deny the device.

use std::fs::{self, Metadata};
use std::os::fd::OwnedFd;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;
use rustix::fs::{Mode, OFlags, ResolveFlags};
use rustix::io::Errno;

use crate::base::kernel::collect_nodes;
use crate::base::program;
use crate::storage::id_map::{IdMap, MIN_IDS};

/// The group that the node seems to have in the container. Start scripts of images add their user to it.
const OVERFLOW_GROUP: u32 = 65534;

/// Only groups are named, because logind removes the entries of users.
pub(super) fn ensure_access(device: &Path, ids: IdMap) -> Result<(), BackendError> {
    for (path, node) in list_nodes(device)?.iter().filter(|(_, node)| !is_open_to_all(node)) {
        program::require("setfacl", "acl")?;
        let groups = [0, node.gid(), OVERFLOW_GROUP].into_iter().filter_map(|group| ids.groups.shift(group));
        let entries = Vec::from_iter(groups.map(|group| format!("g:{group}:rw"))).join(",");
        program::run(&["setfacl", "--modify", &entries, "--", &path.to_string_lossy()], "")?;
    }
    Ok(())
}

/// Whether the container with this root has mounted a node that it cannot open: the device was plugged in again, or Docker
/// started the container at boot.
pub(crate) fn is_lost(root: &OwnedFd, device: &Path) -> bool {
    // In LXC, runc mounts the nodes without any remapping by Docker.
    if !rustix::fs::fstat(root).is_ok_and(|top| top.st_uid >= MIN_IDS) {
        return false;
    }
    list_nodes(device).unwrap_or_default().iter().any(|(path, node)| {
        let flags = OFlags::PATH | OFlags::CLOEXEC;
        let opened = rustix::fs::openat2(root, path, flags, Mode::empty(), ResolveFlags::IN_ROOT);
        let acl = rustix::fs::getxattr(path, "system.posix_acl_access", &mut [0_u8; 0][..]);
        let is_closed = !is_open_to_all(node) && acl == Err(Errno::NODATA);
        let mounted = opened.and_then(rustix::fs::fstat).ok().filter(|mounted| mounted.st_dev == node.dev());
        mounted.is_some_and(|mounted| mounted.st_ino != node.ino() || is_closed)
    })
}

fn is_open_to_all(node: &Metadata) -> bool {
    node.mode() & 0o006 == 0o006
}

fn list_nodes(device: &Path) -> Result<Vec<(PathBuf, Metadata)>, BackendError> {
    let mut nodes = Vec::new();
    collect_nodes(device, fs::metadata(device), &mut nodes)
        .map_err(|error| BackendError::Unavailable(format!("cannot read {}: {error}", device.display())))?;
    Ok(nodes)
}
