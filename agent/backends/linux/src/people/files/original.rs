//! [`Original`]: the state of a tree before it is copied, against which later changes are detected.

use std::ffi::{CStr, CString};
use std::os::fd::OwnedFd;

use hearth_backends::files::{FileId, FilePath};
use hearth_trees::live;
use rustix::fs::{AtFlags, FileType, Stat};
use rustix::io::Errno;

use super::change::ENTRY_BYTES;
use super::top::{id_of, stat_entry};

pub(super) struct Original {
    pub(super) name: CString,
    pub(super) kind: FileType,
    pub(super) children: Vec<Original>,
    /// The space that a copy of this entry needs, without its children.
    pub(super) bytes: u64,
    pub(super) is_copied: bool,
    id: FileId,
    state: State,
    strictness: Strictness,
}

/// What counts as a change.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Strictness {
    /// Another size or modification time.
    Content,
    /// Also another inode or change time, which no program can set back.
    Inode,
}

#[derive(PartialEq)]
struct State {
    kind: FileType,
    /// The size and the modification time.
    content: Option<(i64, i64, u64)>,
    id: Option<FileId>,
    changed_at: Option<(i64, u64)>,
}

impl State {
    #[allow(clippy::unnecessary_cast, reason = "the types of these fields differ between processors")]
    fn of(stat: &Stat, strictness: Strictness) -> Self {
        let (kind, is_strict) = (FileType::from_raw_mode(stat.st_mode), strictness == Strictness::Inode);
        let has_content = kind != FileType::Directory;
        Self {
            kind,
            content: has_content.then_some((stat.st_size, stat.st_mtime, stat.st_mtime_nsec as u64)),
            id: is_strict.then(|| id_of(stat)),
            // Removing one hard link sets the change time of the others.
            changed_at: (is_strict && has_content && stat.st_nlink == 1)
                .then_some((stat.st_ctime, stat.st_ctime_nsec as u64)),
        }
    }
}

impl Original {
    /// `None` if the entry is absent.
    pub(super) fn read(
        parent: &OwnedFd,
        name: &CStr,
        strictness: Strictness,
        depth: usize,
    ) -> Result<Option<Self>, Errno> {
        let Some(stat) = stat_entry(parent, name)? else { return Ok(None) };
        let (state, mut children) = (State::of(&stat, strictness), Vec::new());
        if let Some(directory) = live::enter(parent, name)? {
            if depth == live::MAX_DEPTH {
                return Err(Errno::NAMETOOLONG);
            }
            for entry in list_copied(&directory)? {
                children.extend(Self::read(&directory, entry.name(), strictness, depth + 1)?);
            }
        }
        let allocated = u64::try_from(i128::from(stat.st_blocks) * 512).unwrap_or_default();
        let bytes = ENTRY_BYTES + allocated.min(stat.st_size.unsigned_abs());
        let (name, kind, id) = (name.to_owned(), state.kind, id_of(&stat));
        Ok(Some(Self { name, kind, children, bytes, is_copied: false, id, state, strictness }))
    }

    pub(super) fn total_bytes(&self) -> u64 {
        self.children.iter().map(Self::total_bytes).fold(self.bytes, u64::saturating_add)
    }

    pub(super) fn contains(&self, id: FileId) -> bool {
        self.id == id || self.children.iter().any(|child| child.contains(id))
    }

    pub(super) fn count_skipped(&self) -> u64 {
        u64::from(!self.is_copied) + self.children.iter().map(Self::count_skipped).sum::<u64>()
    }

    fn is_same(&self, parent: &OwnedFd) -> Result<bool, Errno> {
        let Some(stat) = stat_entry(parent, &self.name)? else { return Ok(false) };
        let now = State::of(&stat, self.strictness);
        let changed_at = self.state.changed_at.and(now.changed_at);
        Ok(State { changed_at, ..now } == self.state)
    }

    /// Whether no entry of the tree was added, removed or changed.
    pub(super) fn is_unchanged(&self, parent: &OwnedFd) -> Result<bool, Errno> {
        let Some(directory) = live::enter(parent, &self.name)? else { return self.is_same(parent) };
        for child in &self.children {
            if !child.is_unchanged(&directory)? {
                return Ok(false);
            }
        }
        Ok(self.is_same(parent)? && list_copied(&directory)?.len() == self.children.len())
    }

    /// Deletes the entries that were copied and are still unchanged. Returns how many stay.
    pub(super) fn remove_copied(&self, parent: &OwnedFd) -> u64 {
        if !self.is_copied || self.is_same(parent) != Ok(true) {
            return 1;
        }
        let Ok(Some(directory)) = live::enter(parent, &self.name) else {
            return u64::from(rustix::fs::unlinkat(parent, &self.name, AtFlags::empty()).is_err());
        };
        let left: u64 = self.children.iter().map(|child| child.remove_copied(&directory)).sum();
        // This fails if the directory has received a new file.
        let is_removed = rustix::fs::unlinkat(parent, &self.name, AtFlags::REMOVEDIR).is_ok();
        if is_removed { 0 } else { left.max(1) }
    }
}

/// The directory may be another share. Its bin is left out, and with it a copy that grows there.
fn list_copied(directory: &OwnedFd) -> Result<Vec<live::Entry>, Errno> {
    let mut entries = live::list(directory)?;
    entries.retain(|entry| !entry.name().to_str().is_ok_and(FilePath::is_reserved));
    Ok(entries)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn mark_copied(original: &mut Original) {
        original.is_copied = original.name.as_c_str() != c"skipped";
        original.children.iter_mut().for_each(mark_copied);
    }

    #[test]
    fn removes_only_copied_and_unchanged_originals() {
        let top = tempfile::tempdir().unwrap();
        let path = |name: &str| top.path().join("album").join(name);
        fs::create_dir_all(path("inner")).unwrap();
        for name in ["inner/same", "edited", "swapped", "skipped"] {
            fs::write(path(name), "old").unwrap();
        }
        fs::hard_link(path("inner/same"), path("second name")).unwrap();
        let parent = OwnedFd::from(fs::File::open(top.path()).unwrap());
        let mut album = Original::read(&parent, c"album", Strictness::Inode, 0).unwrap().unwrap();
        mark_copied(&mut album);
        assert_eq!(album.is_unchanged(&parent), Ok(true));

        fs::write(path("edited"), "longer").unwrap();
        fs::write(path("added"), "new").unwrap();
        fs::write(path("twin"), "new").unwrap();
        let modified = fs::metadata(path("swapped")).unwrap().modified().unwrap();
        fs::File::open(path("twin")).unwrap().set_modified(modified).unwrap();
        fs::rename(path("twin"), path("swapped")).unwrap();
        assert_eq!((album.is_unchanged(&parent), album.remove_copied(&parent)), (Ok(false), 3));
        let mut left =
            Vec::from_iter(fs::read_dir(path("")).unwrap().map(|entry| entry.unwrap().file_name()));
        left.sort();
        assert_eq!(left, ["added", "edited", "skipped", "swapped"]);
    }
}
