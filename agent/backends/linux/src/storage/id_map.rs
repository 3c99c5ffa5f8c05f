//! The IDs that remapped containers have on the machine.

use std::fs::File;
use std::io;

use hearth_backends::BackendError;
use hearth_trees::directory::Directory;
use hearth_trees::{walk, write};
use rustix::fs::{AtFlags, Gid, Uid};
use serde::{Deserialize, Serialize};

/// Images use IDs up to that of `nobody`, and so do the machine's own accounts.
pub(crate) const MIN_IDS: u32 = 65536;
/// The tags of the entries of an ACL that name a user and a group.
const ACL_USER: u8 = 2;
const ACL_GROUP: u8 = 8;

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct IdMap {
    pub(crate) users: IdRange,
    pub(crate) groups: IdRange,
}

/// `count` is at most `start`, so no ID can be both shifted and unshifted.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct IdRange {
    pub(crate) start: u32,
    count: u32,
}

impl IdMap {
    pub(crate) fn load((uid, gid): (u32, u32)) -> Result<Self, BackendError> {
        Ok(Self { users: IdRange::load("/etc/subuid", uid)?, groups: IdRange::load("/etc/subgid", gid)? })
    }

    /// The owner that a remapped container sees. IDs outside the ranges stay as they are.
    pub(crate) fn unshift(self, (uid, gid): (u32, u32)) -> (u32, u32) {
        (self.users.unshift(uid), self.groups.unshift(gid))
    }

    /// Unshifts all owners and ACLs in a tree that nobody else can change.
    pub(crate) fn unshift_tree(self, top: &Directory) -> io::Result<()> {
        let opened = File::from(top.fd().try_clone_to_owned()?);
        walk::read(top.fd(), |node, file| {
            let mut new = walk::Node { owner: self.unshift(node.owner), ..node.clone() };
            let acls = new.attributes.iter_mut().filter(|(name, _)| name.starts_with(b"system.posix_acl_"));
            acls.for_each(|(_, acl)| self.unshift_acl(acl));
            match file {
                _ if (new.owner, &new.attributes) == (node.owner, &node.attributes) => Ok(()),
                Some(file) => write::set_metadata(file, &new),
                None => {
                    let (parent, name) = write::open_parent(&opened, &node.path)?;
                    let (uid, gid) = (Uid::from_raw(new.owner.0), Gid::from_raw(new.owner.1));
                    Ok(rustix::fs::chownat(parent, name, Some(uid), Some(gid), AtFlags::SYMLINK_NOFOLLOW)?)
                }
            }
        })
    }

    /// The kernel stores a version, then tag, permissions and ID of each entry.
    fn unshift_acl(self, acl: &mut [u8]) {
        for [tag, _, _, _, id @ ..] in acl.get_mut(4..).unwrap_or_default().as_chunks_mut::<8>().0 {
            let range = match *tag {
                ACL_USER => self.users,
                ACL_GROUP => self.groups,
                _ => continue,
            };
            *id = range.unshift(u32::from_le_bytes(*id)).to_le_bytes();
        }
    }
}

impl IdRange {
    fn load(file: &str, start: u32) -> Result<Self, BackendError> {
        let text = std::fs::read_to_string(file)
            .map_err(|error| BackendError::Unavailable(format!("cannot read {file}: {error}")))?;
        Self::parse(&text, start).ok_or_else(|| {
            BackendError::Rejected(format!(
                "Docker remaps root to {start}, where {file} has no usable range; give Docker's account one range of at \
                 least {MIN_IDS} IDs that begins at {MIN_IDS} or higher, and restart Docker"
            ))
        })
    }

    fn parse(text: &str, start: u32) -> Option<Self> {
        let counts = text.lines().filter_map(|line| {
            let (first, count) = line.trim().split_once(':')?.1.split_once(':')?;
            count.parse::<u32>().ok().filter(|_| first.parse() == Ok(start))
        });
        let count = counts.max()?.min(start).min(u32::MAX - start);
        (count >= MIN_IDS).then_some(Self { start, count })
    }

    pub(crate) fn contains(self, id: u32) -> bool {
        (self.start..self.start + self.count).contains(&id)
    }

    pub(crate) fn shift(self, id: u32) -> Option<u32> {
        (id < self.count).then(|| self.start + id)
    }

    fn unshift(self, id: u32) -> u32 {
        if self.contains(id) { id - self.start } else { id }
    }

    /// The `uid_map` or `gid_map` of a mount. It exchanges the two ranges and keeps all other IDs, because the kernel lets
    /// nobody change or delete a file whose owner the mount does not map, whatever its mode.
    pub(crate) fn mount_map(self) -> String {
        let (Self { start, count }, end) = (self, self.start + self.count);
        let lines =
            [(0, start, count), (start, 0, count), (count, count, start - count), (end, end, u32::MAX - end)];
        let lines = lines.into_iter().filter(|(_, _, count)| *count > 0);
        Vec::from_iter(lines.map(|(on_disk, shown, count)| format!("{on_disk} {shown} {count}\n"))).concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RANGE: IdRange = IdRange { start: 165_536, count: 65536 };

    #[test]
    fn accepts_only_a_whole_range_above_the_accounts() {
        let text = "# note\nanna:1000:65536\nben:100000:1000\ndockremap:165536:65536\nwide:300000:900000\n";
        assert_eq!(IdRange::parse(text, 165_536), Some(RANGE));
        assert_eq!(IdRange::parse(text, 300_000), Some(IdRange { start: 300_000, count: 300_000 }));
        assert_eq!([1000, 100_000, 200_000].map(|start| IdRange::parse(text, start)), [None; 3]);
    }

    #[test]
    fn unshifts_only_ids_of_the_range() {
        let ids = [0, 165_535, 165_536, 231_071, 231_072];
        assert_eq!(ids.map(|id| RANGE.unshift(id)), [0, 165_535, 0, 65535, 231_072]);
    }

    #[test]
    fn mount_maps_every_id_once() {
        let expected = "0 165536 65536\n165536 0 65536\n65536 65536 100000\n231072 231072 4294736223\n";
        assert_eq!(RANGE.mount_map(), expected);
    }
}
