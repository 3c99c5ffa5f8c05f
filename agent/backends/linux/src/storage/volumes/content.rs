//! Fills a new data directory with a directory of an image.
//!
//! Only root can enter the new directory until the end, so its paths cannot change. The archive itself is not trusted:
//! nothing is written outside the directory, and no devices are created.

use std::fs::{self, Permissions};
use std::io::{self, Cursor, Read};
use std::os::unix::fs::{PermissionsExt as _, lchown};
use std::path::{Component, Path, PathBuf};

use futures::{StreamExt as _, TryStreamExt as _};
use hearth_backends::BackendError;
use hearth_backends::archive::{Archive, owner_and_mode};
use hearth_trees::directory::Directory;
use hearth_trees::error::WriteResultExt;
use tar::EntryType;

use super::data_dir::DEFAULT_MODE;
use crate::storage::id_map::IdMap;

/// A directory of an image.
pub(super) struct Content {
    pub(super) archive: Archive,
    /// A Docker with `userns-remap` sends the owners that the files have on the machine.
    pub(super) ids: Option<IdMap>,
}

/// Must run on a blocking thread of the runtime. `owner` replaces the owners in the archive.
pub(super) fn unpack(
    Content { archive, ids }: Content,
    into: &Directory,
    owner: Option<(u32, u32)>,
) -> Result<(), BackendError> {
    let mut reader = BlockingReader::new(archive);
    let new_owner = |original| owner.unwrap_or_else(|| ids.map_or(original, |ids| ids.unshift(original)));
    let unpacked = unpack_entries(&mut reader, into.path(), new_owner);
    // The source cleans up at its end.
    let rest = io::copy(&mut reader, &mut io::sink());
    let has_files = unpacked.and_then(|has_files| rest.map(|_| has_files)).map_err(|error| {
        BackendError::Failed(format!("cannot copy the files of the image: {error} ({})", error.kind()))
    })?;
    if has_files {
        rustix::fs::syncfs(into.fd()).map_write_error("sync", into.path())?;
    }
    Ok(())
}

/// Returns whether anything was created in the directory.
fn unpack_entries(
    reader: impl Read,
    into: &Path,
    new_owner: impl Fn((u32, u32)) -> (u32, u32),
) -> io::Result<bool> {
    let can_change_owner = rustix::process::geteuid().is_root();
    let mut archive = tar::Archive::new(reader);
    archive.set_preserve_permissions(true);
    let (mut has_files, mut top_owner, mut top_mode) = (false, None, DEFAULT_MODE);
    for entry in archive.entries()? {
        let mut entry = entry?;
        let kind = entry.header().entry_type();
        if !matches!(kind, EntryType::Directory | EntryType::Regular | EntryType::Symlink | EntryType::Link) {
            continue;
        }
        let path = path_inside(into, &entry.path()?)?;
        let Some((original_owner, mode)) = owner_and_mode(entry.header()) else {
            return Err(io::Error::other(format!("invalid entry {}", path.display())));
        };
        if kind == EntryType::Link {
            // The library resolves the target once to check it and again to link it, so it must not pass through a
            // directory that others can change. Linking does not follow the last component.
            let target = entry.link_name()?.unwrap_or_default();
            path_inside(into, target.parent().unwrap_or(Path::new("/")))?;
        }
        let owner = can_change_owner.then(|| new_owner(original_owner));
        if path == into {
            (top_owner, top_mode) = (owner, mode | 0o700);
        } else {
            has_files |= entry.unpack_in(into)?;
            set_owner(&path, owner)?;
        }
    }
    // Last, because the server can reach the proxy's directories, and could swap a link in between two steps.
    fs::set_permissions(into, Permissions::from_mode(top_mode))?;
    set_owner(into, top_owner)?;
    Ok(has_files)
}

/// The path of a name in the archive; an error if it leaves the directory or contains a link.
fn path_inside(into: &Path, name: &Path) -> io::Result<PathBuf> {
    if !name.components().all(|part| matches!(part, Component::CurDir | Component::Normal(_))) {
        return Err(io::Error::other(format!("{} is outside the directory", name.display())));
    }
    // Without a trailing slash, with which `lchown` would follow a link.
    let path: PathBuf = into.join(name).components().collect();
    if path.ancestors().take_while(|part| *part != into).any(Path::is_symlink) {
        return Err(io::Error::other(format!("{} leads through a link", path.display())));
    }
    Ok(path)
}

fn set_owner(path: &Path, owner: Option<(u32, u32)>) -> io::Result<()> {
    owner.map_or(Ok(()), |(uid, gid)| lchown(path, Some(uid), Some(gid)))
}

pub(super) struct BlockingReader {
    archive: Archive,
    chunk: Cursor<Vec<u8>>,
}

impl BlockingReader {
    pub(super) fn new(archive: Archive) -> Self {
        Self { archive: archive.fuse().boxed(), chunk: Cursor::default() }
    }
}

impl Read for BlockingReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.chunk.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            let next = tokio::runtime::Handle::current().block_on(self.archive.try_next());
            let Some(chunk) = next.map_err(io::Error::other)? else { return Ok(0) };
            self.chunk = Cursor::new(chunk);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt as _;

    use super::*;

    /// Type, name and link target of each entry, written without the checks of the library.
    fn archive(entries: &[(EntryType, &str, &str)]) -> Vec<u8> {
        let entry = |(kind, name, target): &(EntryType, &str, &str)| {
            let mut header = tar::Header::new_gnu();
            header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
            header.set_link_name_literal(target).unwrap();
            header.set_entry_type(*kind);
            header.set_mode(0o777);
            header.set_uid(4242);
            header.set_gid(4242);
            header.set_size(0);
            header.set_cksum();
            *header.as_bytes()
        };
        entries.iter().flat_map(entry).collect()
    }

    #[test]
    fn directory_stays_closed_until_the_archive_ends() {
        let into = tempfile::tempdir().unwrap();
        let state = || fs::metadata(into.path()).map(|found| (found.uid(), found.mode())).unwrap();
        let before = state();
        let entries = archive(&[(EntryType::Directory, "./", ""), (EntryType::Regular, "file", "")]);
        unpack_entries(&entries[..entries.len() - 1], into.path(), |owner| owner).unwrap_err();
        assert_eq!(state(), before);
    }

    #[test]
    fn hard_link_must_not_leave_the_directory_even_to_return() {
        for (target, is_allowed) in
            [("file", true), ("./file", true), ("../into/file", false), ("up/into/file", false)]
        {
            let folder = tempfile::tempdir().unwrap();
            let into = folder.path().join("into");
            fs::create_dir(&into).unwrap();
            let entries = archive(&[
                (EntryType::Regular, "file", ""),
                (EntryType::Symlink, "up", ".."),
                (EntryType::Link, "hard", target),
            ]);
            assert_eq!(
                unpack_entries(entries.as_slice(), &into, |owner| owner).is_ok(),
                is_allowed,
                "{target}"
            );
            assert_eq!(into.join("hard").exists(), is_allowed, "{target}");
        }
    }

    #[test]
    fn hostile_archive_changes_nothing_outside() {
        let link = (EntryType::Symlink, "link", "../outside");
        let cases: [&[_]; 8] = [
            &[link, (EntryType::Directory, "link", "")],
            &[link, (EntryType::Link, "hard", "link/file")],
            &[(EntryType::Regular, "../outside/file", "")],
            &[link, (EntryType::Regular, "link/file", "")],
            &[link, (EntryType::Directory, "link/", "")],
            &[(EntryType::Symlink, "link/", "../outside")],
            &[(EntryType::Link, "hard", "../outside/file")],
            &[(EntryType::Symlink, "link", "../outside/file"), (EntryType::Regular, "link", "")],
        ];
        for entries in cases {
            let folder = tempfile::tempdir().unwrap();
            let [into, outside, file] =
                ["into", "outside", "outside/file"].map(|name| folder.path().join(name));
            fs::create_dir(&into).unwrap();
            fs::create_dir(&outside).unwrap();
            fs::write(&file, "kept").unwrap();
            let state = || {
                let found = [&outside, &file].map(|path| fs::metadata(path).unwrap());
                found.map(|found| (found.uid(), found.mode(), found.len(), found.nlink()))
            };
            let before = state();
            drop(unpack_entries(archive(entries).as_slice(), &into, |owner| owner));
            assert_eq!(state(), before, "{entries:?}");
        }
    }
}
