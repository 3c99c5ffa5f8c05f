//! Adds up the space that a restore needs. It compares lengths and times, so it reads no file.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use hearth_trees::holes::BLOCK_BYTES;

use super::lossy_names::is_lossy;
use super::outline::{ListedFile, Scope, is_selected};

/// The bounds of an amount of space.
#[derive(Clone, Copy, Default)]
pub(super) struct Bytes {
    pub(super) min: u64,
    pub(super) max: u64,
}

impl Bytes {
    fn new(bytes: u64, is_certain: bool) -> Self {
        Self { min: if is_certain { bytes } else { 0 }, max: bytes }
    }

    pub(super) fn plus(self, other: Self) -> Self {
        Self { min: self.min.saturating_add(other.min), max: self.max.saturating_add(other.max) }
    }

    pub(super) fn minus(self, bytes: u64) -> Self {
        Self { min: self.min.saturating_sub(bytes), max: self.max.saturating_sub(bytes) }
    }

    pub(super) fn at_least(self, other: Self) -> Self {
        Self { min: self.min.max(other.min), max: self.max.max(other.max) }
    }
}

#[derive(Default)]
pub(super) struct Demand {
    /// How much the destination grows.
    pub(super) growth: Bytes,
    /// The largest file that passes through the staging directory.
    pub(super) largest: Bytes,
    /// The largest file that is written to the destination. Any file that it replaces is deleted only afterward.
    pub(super) largest_written: Bytes,
}

/// What is at the path of a saved file.
enum Live {
    Absent,
    Unchanged,
    /// Only the content would tell whether it has changed.
    Uncertain,
    Changed(Metadata),
}

impl Demand {
    pub(super) fn add_directory(&mut self, path: &Path, scope: Scope<'_>) {
        let exists = |live: &Path| is_lossy(path) || live.join(path).symlink_metadata().is_ok();
        if is_selected(scope.selection, path) && !find_live_top(path, scope).is_some_and(exists) {
            // Not every file system gives a directory a block of its own.
            self.growth = self.growth.plus(Bytes::new(BLOCK_BYTES, false));
        }
    }

    pub(super) fn add_file(&mut self, file: &ListedFile, scope: Scope<'_>) {
        let Some(first) = file.names.iter().find(|name| is_selected(scope.selection, name)) else { return };
        let found = Vec::from_iter(file.names.iter().map(|name| (name, compare(file, name, scope))));
        let needed = Vec::from_iter(found.iter().filter(|(name, live)| match live {
            Live::Absent => is_selected(scope.selection, name),
            Live::Unchanged => false,
            Live::Uncertain | Live::Changed(_) => !scope.only_missing() && is_selected(scope.selection, name),
        }));
        if needed.is_empty() {
            return;
        }
        let bytes = file.bytes.div_ceil(BLOCK_BYTES).saturating_mul(BLOCK_BYTES);
        let is_certain = !found.iter().any(|(_, live)| matches!(live, Live::Uncertain));
        if !is_downloaded(first, scope) {
            self.largest = self.largest.at_least(Bytes::new(bytes, is_certain));
        }
        // The missing names become links to the one that is left.
        if found.iter().any(|(_, live)| matches!(live, Live::Unchanged)) {
            return;
        }
        self.largest_written = self.largest_written.at_least(Bytes::new(bytes, is_certain));
        let freed = needed.iter().find_map(|(_, live)| match live {
            Live::Changed(old) if old.nlink() <= needed.len() as u64 => Some(old.blocks() * 512),
            Live::Uncertain => Some(bytes),
            _ => None,
        });
        let freed = freed.filter(|_| scope.replaces_changed).unwrap_or_default();
        self.growth = self.growth.plus(Bytes::new(bytes.saturating_sub(freed), is_certain));
    }

    /// For a snapshot in which any file may consist of holes.
    pub(super) fn drop_minimum(&mut self) {
        (self.growth.min, self.largest.min, self.largest_written.min) = (0, 0, 0);
    }
}

fn is_downloaded(path: &Path, scope: Scope<'_>) -> bool {
    scope.downloaded.iter().any(|directory| path.starts_with(directory))
}

fn find_live_top<'a>(path: &Path, scope: Scope<'a>) -> Option<&'a Path> {
    scope.live.filter(|_| !is_downloaded(path, scope))
}

fn compare(file: &ListedFile, name: &Path, scope: Scope<'_>) -> Live {
    let Some(live) = find_live_top(name, scope) else { return Live::Absent };
    // Finding a name that is not UTF-8 reads its whole directory, which is too slow for each of many files.
    let exact = name.ancestors().find(|above| !is_lossy(above)).unwrap_or(name);
    match live.join(exact).symlink_metadata() {
        Err(_) => Live::Absent,
        Ok(_) if exact != name => Live::Uncertain,
        Ok(found) if file.looks_like(&found) => Live::Unchanged,
        Ok(found) if found.is_file() && found.len() == file.length => Live::Uncertain,
        Ok(found) => Live::Changed(found),
    }
}
