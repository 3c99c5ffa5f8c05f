//! The files of a snapshot that have several names.
//!
//! restic links only the names that it restores in one run. So a batch gets all selected names of a file, and also some
//! of its other names that still exist. The merge links to those if they have the same content, and never changes them.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::lossy_names::{find_all, is_lossy};
use super::outline::{ListedFile, Scope, is_selected};

/// Each one that turns out to differ from the backup has been read in vain.
const MAX_WITNESSES: usize = 8;

#[derive(Default)]
pub(super) struct HardLinks {
    /// In the order of their first names, which is close to that of their data in the repository.
    files: Vec<ListedFile>,
    /// The positions in `files`. A name that is not UTF-8 may belong to several files.
    by_name: HashMap<PathBuf, Vec<usize>>,
    /// The directories that hold some of a file's names, but not all.
    crossed: HashSet<PathBuf>,
}

/// The names with which one file is fetched.
pub(super) struct LinkedNames<'a> {
    /// The names that may need to be restored.
    pub(super) selected: Vec<&'a Path>,
    /// Other names whose live files look unchanged.
    pub(super) witnesses: Vec<&'a Path>,
    pub(super) length: u64,
}

impl HardLinks {
    pub(super) fn new(files: impl Iterator<Item = ListedFile>) -> Self {
        let mut links =
            Self { files: files.filter(|file| file.names.len() > 1).collect(), ..Self::default() };
        links.files.sort_by(|one, other| one.names.cmp(&other.names));
        for (index, ListedFile { names, .. }) in links.files.iter().enumerate() {
            let holds_all = |directory: &&Path| names.iter().all(|name| name.starts_with(directory));
            let common = names[0].ancestors().skip(1).find(holds_all);
            for name in names {
                links.by_name.entry(name.clone()).or_default().push(index);
                let above = name.ancestors().skip(1).take_while(|directory| Some(*directory) != common);
                links.crossed.extend(above.map(Path::to_owned));
            }
        }
        links
    }

    /// The files that have this name.
    pub(super) fn find(&self, path: &Path) -> &[usize] {
        self.by_name.get(path).map_or(&[], Vec::as_slice)
    }

    /// Whether restoring only this path would separate the names of a file.
    pub(super) fn would_split(&self, path: &Path) -> bool {
        self.crossed.contains(path) || self.by_name.contains_key(path)
    }

    /// The files to fetch: those in `differing`, and those whose selected names are separate files by now.
    pub(super) fn list_needed<'a>(
        &'a self,
        differing: &BTreeSet<usize>,
        (scope, live): (Scope<'_>, &Path),
    ) -> Vec<LinkedNames<'a>> {
        let is_needed = |(index, file): &(usize, &ListedFile)| {
            // The pattern of another file may have fetched a name that is not UTF-8 on its own.
            let may_relink = !scope.only_missing() || file.names.iter().any(|name| is_lossy(name));
            differing.contains(index) || may_relink && is_split(file, scope, live)
        };
        self.files
            .iter()
            .enumerate()
            .filter(is_needed)
            .map(|(_, file)| choose_names(file, scope, live))
            .collect()
    }
}

fn find_live(live: &Path, name: &Path) -> Vec<Metadata> {
    find_all(live, name).iter().filter_map(|path| path.symlink_metadata().ok()).collect()
}

fn is_split(file: &ListedFile, scope: Scope<'_>, live: &Path) -> bool {
    let selected = file.names.iter().filter(|name| is_selected(scope.selection, name));
    let inodes = selected.map(|name| BTreeSet::from_iter(find_live(live, name).iter().map(Metadata::ino)));
    inodes
        .filter(|found| !found.is_empty())
        .reduce(|one, other| &one & &other)
        .is_some_and(|all| all.is_empty())
}

fn choose_names<'a>(file: &'a ListedFile, scope: Scope<'_>, live: &Path) -> LinkedNames<'a> {
    let mut names = LinkedNames { selected: Vec::new(), witnesses: Vec::new(), length: file.length };
    let mut inodes = HashSet::new();
    // Relinking only some of the existing names would separate them from the others.
    let may_relink = file.names.iter().any(|name| is_lossy(name));
    for name in &file.names {
        let found = find_live(live, name);
        let is_kept = scope.only_missing() && !found.is_empty() && !may_relink;
        if is_selected(scope.selection, name) && !is_kept {
            names.selected.push(name);
        } else if names.witnesses.len() < MAX_WITNESSES
            && found.iter().any(|found| file.looks_like(found) && inodes.insert(found.ino()))
        {
            names.witnesses.push(name);
        }
    }
    names
}

impl ListedFile {
    /// Whether a live file has the same length and time. restic lists an earlier time than 1970 as 0.
    pub(super) fn looks_like(&self, live: &Metadata) -> bool {
        live.is_file() && live.len() == self.length && live.mtime().max(0) == self.modified_at
    }
}
