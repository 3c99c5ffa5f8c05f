//! The records of releases, for the tests of several crates.

use std::path::Path;

use serde_json::Value;
use tempfile::TempDir;

/// What `record` collected from a release. The README beside this file lists it.
pub(crate) fn unpack(release: &str) -> TempDir {
    let crate_folder = Path::new(env!("CARGO_MANIFEST_DIR"));
    let path = format!("testbed/released/{release}.tar.gz");
    let archive =
        crate_folder.ancestors().map(|folder| folder.join(&path)).find(|file| file.exists()).unwrap();
    let folder = TempDir::new().unwrap();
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
