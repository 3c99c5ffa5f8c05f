//! restic's caches, which it never removes itself once a check was killed or a target was deleted.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::Path;

use hearth_backends::BackendError;
use hearth_trees::deletion::remove_tree;

use super::keys::TargetFiles;

pub(super) const CACHE: &str = "cache";
/// A check keeps its own temporary cache in a directory with this prefix.
const CHECK_CACHE_PREFIX: &str = "restic-check-cache-";

/// Runs a check, and removes its temporary cache however it ends.
pub(super) fn during_check<T>(files: &TargetFiles, check: impl FnOnce() -> T) -> io::Result<T> {
    // Two checks of a target may run at once, and neither must lose its cache.
    let lock = File::open(&files.directory)?;
    lock.lock_shared()?;
    let result = check();
    lock.unlock()?;
    remove_check_caches(files);
    Ok(result)
}

/// Does nothing while a check runs. A failure is only logged, since the next backup tries again.
pub(super) fn remove_check_caches(files: &TargetFiles) {
    let Ok(lock) = File::open(&files.directory) else { return };
    if lock.try_lock().is_err() {
        return;
    }
    for entry in fs::read_dir(files.directory.join(CACHE)).into_iter().flatten().flatten() {
        if entry.file_name().to_string_lossy().starts_with(CHECK_CACHE_PREFIX)
            && let Err(error) = remove_tree(&entry.path())
        {
            tracing::warn!(%error, "cannot remove the cache of an interrupted check");
        }
    }
}

/// Removes the caches of all targets but those with these UIDs. Their keys and records are kept.
pub(super) fn remove_others(state_dir: &Path, except: &[String]) -> Result<(), BackendError> {
    let unreadable = |error| BackendError::Failed(format!("cannot read {}: {error}", state_dir.display()));
    let entries = match fs::read_dir(state_dir) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
        entries => entries.map_err(unreadable)?,
    };
    // One cache that cannot be removed must not keep the others.
    let mut result = Ok(());
    for entry in entries {
        let entry = entry.map_err(unreadable)?;
        let cache = entry.path().join(CACHE);
        if !except.iter().any(|uid| entry.file_name() == uid.as_str()) && cache.is_dir() {
            result = result.and(remove_tree(&cache));
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::{TargetFiles, during_check, remove_check_caches, remove_others};

    #[test]
    fn removes_only_the_caches_that_are_no_longer_used() {
        let state = tempfile::tempdir().unwrap();
        let exists = |path: &str| state.path().join(path).exists();
        for path in ["usb/cache/restic-check-cache-1/index", "usb/cache/3f1c/index", "nas/cache/9c41"] {
            fs::create_dir_all(state.path().join(path)).unwrap();
        }
        fs::write(state.path().join("nas/key"), "key").unwrap();
        let usb = TargetFiles::new(state.path(), "usb").unwrap();
        let check = || {
            remove_check_caches(&usb);
            assert!(exists("usb/cache/restic-check-cache-1"));
        };
        during_check(&usb, check).unwrap();
        assert!(!exists("usb/cache/restic-check-cache-1"));
        remove_others(state.path(), &["usb".into()]).unwrap();
        assert_eq!(["usb/cache/3f1c", "nas/cache", "nas/key"].map(exists), [true, false, true]);
    }
}
