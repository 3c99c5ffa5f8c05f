//! The recycle bins of the fake machine. They are never purged.

use hearth_backends::BackendError;
use hearth_backends::files::recycling::{bin_paths, is_wrapper, numbered_names, original_name};
use hearth_backends::files::{FileInfo, FilePath, FileRef, name_taken, not_found};

use crate::folders::SharedFolders;

impl SharedFolders {
    fn get(&self, at: &FileRef) -> Result<FileInfo, BackendError> {
        self.describe(&self.locate(at)?, "").ok_or_else(|| not_found(&at.path))
    }

    /// The first of these paths below `parent` that is free, or that is a directory which may be reused.
    fn find_place(
        &self,
        parent: &FileRef,
        candidates: impl Iterator<Item = String>,
        reuses_directory: bool,
    ) -> Result<FileRef, BackendError> {
        let mut places = candidates.filter_map(|name| Some(parent.at(parent.path.join(&name).ok()?)));
        let is_usable = |at: &FileRef| self.get(at).ok().is_none_or(|it| it.is_directory && reuses_directory);
        places.find(is_usable).ok_or_else(|| name_taken(parent.path.name()))
    }

    pub(super) fn recycle(&mut self, at: &FileRef, now: i64) -> Result<FilePath, BackendError> {
        at.path.parent().ok_or_else(|| BackendError::Rejected("name something in the folder".into()))?;
        self.get(at)?;
        let (mut place, depth) = (at.at(FilePath::trash()), at.path.names().count());
        for (index, name) in at.path.names().enumerate() {
            place = self.find_place(&place, bin_paths(name, true), index + 1 < depth)?;
        }
        self.ensure_directory(&at.at(place.path.parent().unwrap_or_default()), now)?;
        self.rename(at, &place).map(|()| place.path)
    }

    pub(super) fn restore(&mut self, at: &FileRef, now: i64) -> Result<FilePath, BackendError> {
        let restored = self.restore_entry(at, now)?;
        let mut parent = at.at(at.path.parent().unwrap_or_default());
        while parent.path != FilePath::trash() && self.visible(&self.locate(&parent)?, |_| true).is_empty() {
            self.delete(&parent)?;
            parent = at.at(parent.path.parent().unwrap_or_default());
        }
        Ok(restored)
    }

    fn restore_entry(&mut self, at: &FileRef, now: i64) -> Result<FilePath, BackendError> {
        let deleted = at.path.below(&FilePath::trash()).filter(|path| !path.is_empty());
        let deleted = deleted.ok_or_else(|| BackendError::Rejected("name something in the bin".into()))?;
        let mut in_bin = at.at(FilePath::trash());
        let (is_directory, mut place) = (self.get(at)?.is_directory, at.at(FilePath::default()));
        let mut names = deleted.split('/').peekable();
        while let Some(name) = names.next() {
            in_bin.path = in_bin.path.join(name)?;
            if is_wrapper(name) {
                continue;
            }
            let name = original_name(name);
            let is_directory = is_directory || names.peek().is_some();
            let candidates = numbered_names(name.as_bytes(), is_directory).flat_map(String::from_utf8);
            place = self.find_place(&place, candidates, is_directory)?;
            if is_directory {
                if self.get(&place).is_err()
                    && let Some(id) = self.marks.get(&self.locate(&in_bin)?).cloned()
                {
                    self.marks.insert(self.locate(&place)?, id);
                }
                self.ensure_directory(&place, now)?;
            }
        }
        if !is_directory {
            return self.rename(at, &place).map(|()| place.path);
        }
        for child in self.visible(&self.locate(at)?, |path| !path.contains('/')) {
            self.restore_entry(&at.at(at.path.join(&child.name)?), now)?;
        }
        self.delete(at).map(|()| place.path)
    }
}
