//! The records of releases, for the tests of several crates.

use std::path::{Path, PathBuf};

use serde_json::Value;
use tempfile::TempDir;

fn locate(name: &str) -> PathBuf {
    let folders = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    folders.map(|folder| folder.join("testbed/released").join(name)).find(|file| file.exists()).unwrap()
}

/// This release and all later ones.
pub(crate) fn since(release: &str) -> Vec<String> {
    let commits = std::fs::read_to_string(locate("commits.txt")).unwrap();
    Vec::from_iter(commits[commits.find(release).unwrap()..].lines().map(str::to_owned))
}

/// What `record` collected from a release. The README beside this file lists it.
pub(crate) fn unpack(release: &str) -> TempDir {
    let (archive, folder) = (locate(&format!("{release}.tar.gz")), TempDir::new().unwrap());
    #[allow(clippy::disallowed_methods, reason = "it restores owners and attributes")]
    let mut tar = std::process::Command::new("tar");
    tar.args(["--extract", "--xattrs", "--xattrs-include=*", "--file"]).arg(archive).current_dir(&folder);
    assert!(tar.status().unwrap().success());
    folder
}

/// The objects that the release listed at a path such as `api+v1+secrets`.
pub(crate) fn listed(record: &Path, path: &str) -> Vec<Value> {
    let list: Value =
        serde_json::from_slice(&std::fs::read(record.join("answers").join(path)).unwrap()).unwrap();
    list["items"].as_array().unwrap().clone()
}
