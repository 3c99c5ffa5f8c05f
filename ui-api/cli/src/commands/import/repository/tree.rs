//! The directory that is converted. Nothing outside it is read, even if a symlink or `..` leads there.

use std::path::{Path, PathBuf};

use hearth_charts::compose::{Files, Folder};

use crate::exit::{Exit, Failure};

pub(super) struct Tree {
    folder: Folder,
}

impl Tree {
    pub(super) fn open(path: &Path) -> Result<Self, Failure> {
        let folder = Folder::open(path).map_err(|error| {
            Failure::new(Exit::NotFound, format!("cannot read {}: {error}", path.display()))
        })?;
        if !folder.path().is_dir() {
            return Err(Failure::usage(format!("{} is not a directory", path.display()))
                .hint("specify the directory that contains your stacks"));
        }
        Ok(Self { folder })
    }

    /// The absolute path, without symlinks.
    pub(super) fn root(&self) -> &Path {
        self.folder.path()
    }

    /// Returns a path without its symlinks, if it exists inside the tree.
    pub(super) fn resolve(&self, path: &Path) -> Option<PathBuf> {
        path.canonicalize().ok().filter(|real| real.starts_with(self.root()))
    }

    /// Whether a path inside the tree is a symlink that is broken or leads out of the tree.
    pub(super) fn is_foreign_link(&self, path: &Path) -> bool {
        let mut inside = path.ancestors().take_while(|parent| parent.starts_with(self.root()));
        inside.any(|parent| parent.is_symlink() && self.resolve(parent).is_none())
    }

    /// Returns the text of a file, or `None` if the tree has no such file.
    pub(super) fn read(&self, path: &Path) -> Result<Option<String>, String> {
        self.folder.read(&self.display(path))
    }

    /// The path for messages, which is relative if it is inside the tree.
    pub(super) fn display(&self, path: &Path) -> String {
        let relative = path.strip_prefix(self.root()).unwrap_or(path).to_string_lossy();
        if relative.is_empty() { ".".to_owned() } else { relative.into_owned() }
    }
}

/// Returns the sorted names in a directory.
pub(super) fn list_names(directory: &Path) -> std::io::Result<Vec<String>> {
    let names = directory.read_dir()?.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()));
    let mut names = names.collect::<std::io::Result<Vec<String>>>()?;
    names.sort();
    Ok(names)
}

pub(super) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

pub(super) fn is_yaml(path: &str) -> bool {
    Path::new(path)
        .extension()
        .is_some_and(|it| it.eq_ignore_ascii_case("yaml") || it.eq_ignore_ascii_case("yml"))
}
