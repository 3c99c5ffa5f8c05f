//! Finds files by the names in restic's messages, which have a replacement character for each byte that is not UTF-8.
//!
//! Several files may have the same such name.

use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};

use hearth_kinds::restore::lossy_name;

pub(super) fn is_lossy(path: &Path) -> bool {
    path.to_string_lossy().contains(char::REPLACEMENT_CHARACTER)
}

/// All that exists below `top` with this name. No link is followed on the way to a name that is not UTF-8.
pub(super) fn find_all(top: &Path, path: &Path) -> Vec<PathBuf> {
    if !is_lossy(path) {
        return Vec::from_iter(Some(top.join(path)).filter(|it| it.symlink_metadata().is_ok()));
    }
    let find_in = |directory: PathBuf, name: &Path| {
        if !directory.symlink_metadata().is_ok_and(|it| it.is_dir()) {
            return Vec::new();
        }
        if !is_lossy(name) {
            return find_all(&directory, name);
        }
        let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
        let fitting = entries.filter(|it| Path::new(&lossy_name(it.file_name().as_bytes())) == name);
        fitting.map(|it| it.path()).collect()
    };
    path.iter().fold(vec![top.to_owned()], |found, name| {
        found.into_iter().flat_map(|directory| find_in(directory, Path::new(name))).collect()
    })
}

/// A pattern of restic for exactly this name.
pub(super) fn pattern(path: &str) -> String {
    let escape = |letter: char| match letter {
        '*' | '?' | '[' | '\\' => format!("\\{letter}"),
        // In a class it matches a byte that is not UTF-8, and no other letter.
        char::REPLACEMENT_CHARACTER => format!("[{letter}]"),
        _ => letter.to_string(),
    };
    path.chars().map(escape).collect()
}
