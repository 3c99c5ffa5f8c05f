//! Hearth's directories at the top of a disk. Backups and data are apart, so that nobody deletes one with the other.
//!
//! ```text
//! hearth-data/{folders,combined,apps,spaces}/    data that is kept on the disk
//! hearth/                                        the repository of a target with the default path
//! hearth-backups/                                the same, if `hearth/` had data first
//! ```
//!
//! The first releases kept data in `hearth/` too. What is there stays there, and nothing new joins it.

use std::io::ErrorKind;
use std::path::Path;

pub(crate) const DATA: &str = "hearth-data";
pub(crate) const FORMER_DATA: &str = "hearth";
/// The default of `spec.disk.path`, which must not change: a manifest without a path would move its target.
const BACKUPS: &str = "hearth";
pub(crate) const BACKUPS_BESIDE_DATA: &str = "hearth-backups";

pub(crate) const FOLDERS: &str = "folders";
/// Instead of [`FOLDERS`] on a combined disk.
pub(crate) const COMBINED: &str = "combined";
pub(crate) const APPS: &str = "apps";
pub(crate) const SPACES: &str = "spaces";
const AREAS: [&str; 4] = [FOLDERS, COMBINED, APPS, SPACES];

/// Where the repository with this `spec.disk.path` is, or will be created.
pub(crate) fn locate_repository<'a>(top: &Path, path: &'a str) -> &'a str {
    let (own, beside) = (top.join(BACKUPS), top.join(BACKUPS_BESIDE_DATA));
    // What cannot be read may be there.
    let has = |directory: &Path, name: &str| {
        !directory.join(name).symlink_metadata().is_err_and(|error| error.kind() == ErrorKind::NotFound)
    };
    let is_repository = |directory: &Path| {
        has(directory, "config")
            || directory.join("snapshots").read_dir().is_ok_and(|mut all| all.next().is_some())
    };
    let is_displaced = || is_repository(&beside) || AREAS.iter().any(|area| has(&own, area));
    if path == BACKUPS && !is_repository(&own) && is_displaced() { BACKUPS_BESIDE_DATA } else { path }
}

/// Whether this path from the top of a disk is among the data that Hearth keeps there.
pub(crate) fn is_among_data(path: &Path) -> bool {
    path.starts_with(DATA) || AREAS.iter().any(|area| path.starts_with(Path::new(FORMER_DATA).join(area)))
}

#[cfg(test)]
mod tests {
    #[test]
    fn default_repository_is_where_it_was_and_never_joins_data() {
        for (files, path, expected) in [
            ("", "hearth", "hearth"),
            ("hearth-data/folders/a", "hearth", "hearth"),
            ("hearth/folders/a", "hearth", "hearth-backups"),
            ("hearth/spaces/a", "hearth", "hearth-backups"),
            ("hearth/folders/a", "other", "other"),
            ("hearth/apps/a hearth/config", "hearth", "hearth"),
            ("hearth/apps/a hearth/snapshots/a", "hearth", "hearth"),
            ("hearth-backups/config", "hearth", "hearth-backups"),
            ("hearth-backups/config hearth/config", "hearth", "hearth"),
        ] {
            let top = tempfile::tempdir().unwrap();
            for file in files.split_whitespace().map(|file| top.path().join(file)) {
                std::fs::create_dir_all(file.parent().unwrap())
                    .and_then(|()| std::fs::write(file, ""))
                    .unwrap();
            }
            assert_eq!(super::locate_repository(top.path(), path), expected, "{files}");
        }
    }
}
