//! Files that are generated from the code, and kept in the repository.

use crate::repository::root;

/// Whether this run updates the files, instead of checking them.
pub(crate) fn is_writing() -> bool {
    std::env::var_os("HEARTH_WRITE_SCHEMAS").is_some()
}

#[track_caller]
pub(crate) fn assert_current(path: &str, expected: &str) {
    let file = root().join(path);
    if is_writing() {
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(&file, expected).unwrap();
    }
    let is_current = std::fs::read_to_string(file).is_ok_and(|text| text == expected);
    assert!(is_current, "{path} is outdated; run this test with HEARTH_WRITE_SCHEMAS=1");
}
