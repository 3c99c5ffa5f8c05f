//! The identities of the fake machine's shared files. They follow moves and backups, but no copy.

use hearth_backends::BackendError;
use hearth_backends::files::{FilePath, FileRef, FileTop, ItemLocation, ItemSearch};

use super::rest;
use crate::folders::SharedFolders;
use crate::state::fingerprint;

impl SharedFolders {
    pub(super) fn mark_item(&mut self, at: &FileRef, now: i64) -> Result<Option<String>, BackendError> {
        let path = self.locate(at)?;
        if self.describe(&path, "").is_none() {
            return Ok(None);
        }
        self.mark_count += 1;
        let new = fingerprint(&format!("{path} {now} {}", self.mark_count))[..16].to_owned();
        Ok(Some(self.marks.entry(path).or_insert(new).clone()))
    }

    pub(super) fn locate_item(
        &self,
        at: &FileRef,
        identity: &str,
        search: ItemSearch,
    ) -> Result<ItemLocation, BackendError> {
        let (here, top) = (self.locate(at)?, format!("{}/", self.locate(&at.at(FilePath::default()))?));
        let found = |path| ItemLocation::Found { path, identity: identity.to_owned() };
        if self.has_mark(&here, identity) {
            return Ok(found(at.path.clone()));
        }
        let marked = self.marks.keys().filter(|path| self.has_mark(path, identity));
        let mut paths =
            marked.filter_map(|path| FilePath::try_from(path.strip_prefix(&top)?.to_owned()).ok());
        let is_searched = |path: &FilePath| match search {
            ItemSearch::Nowhere => false,
            ItemSearch::Directory => path.parent() == at.path.parent(),
            ItemSearch::Share => !path.names().any(FilePath::is_reserved),
        };
        let absent = self.describe(&here, "").map_or(ItemLocation::Missing, |_| ItemLocation::Replaced);
        Ok(paths.find(is_searched).map_or(absent, found))
    }

    /// Whether the path leads through a share link's item, and another entry has taken the item's place.
    pub(super) fn is_replaced(&self, at: &FileRef, top: &str) -> bool {
        let FileTop::Linked { item_path, identity, .. } = &at.top else { return false };
        let item = Vec::from_iter([top].into_iter().chain(item_path.names())).join("/");
        at.path.below(item_path).is_some() && !self.has_mark(&item, identity)
    }

    /// Gives the marks at and below one path to the same entries at another.
    pub(crate) fn pass_on_marks(&mut self, from: &str, to: &str) {
        let moved = self
            .marks
            .iter()
            .filter_map(|(path, id)| Some((format!("{to}{}", rest(path, from)?), id.clone())));
        self.marks.extend(Vec::from_iter(moved));
    }

    fn has_mark(&self, path: &str, identity: &str) -> bool {
        self.marks.get(path).is_some_and(|id| id == identity) && self.describe(path, "").is_some()
    }
}
