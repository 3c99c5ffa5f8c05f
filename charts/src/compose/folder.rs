//! A local folder with the files of a project.
//!
//! Files outside the folder do not exist, also when a symlink or `..` leads to them.

use std::fs;
use std::path::{Path, PathBuf};

use super::files::Files;
use crate::limits::MAX_BYTES;
use crate::text;

#[derive(Clone, Debug)]
pub struct Folder {
    root: PathBuf,
}

impl Folder {
    /// # Errors
    /// If the folder does not exist or cannot be read.
    pub fn open(path: &Path) -> std::io::Result<Self> {
        Ok(Self { root: fs::canonicalize(path)? })
    }

    /// The absolute path, without symlinks.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.root
    }

    /// The content of a file as it is; `None` if it does not exist.
    pub(crate) fn read_bytes(&self, path: &str) -> Result<Option<Vec<u8>>, String> {
        self.find(path).map_or(Ok(None), |found| read_bytes(&found, path))
    }

    fn find(&self, path: &str) -> Option<PathBuf> {
        let found = fs::canonicalize(self.root.join(path)).ok()?;
        (found.starts_with(&self.root) && found.is_file()).then_some(found)
    }
}

impl Files for Folder {
    fn read(&self, path: &str) -> Result<Option<String>, String> {
        self.find(path).map_or(Ok(None), |found| read(&found, path))
    }
}

/// Reads a file; `shown` is its name in error messages.
pub(super) fn read(file: &Path, shown: &str) -> Result<Option<String>, String> {
    let decode = |bytes: Vec<u8>| text::decode(&bytes).map_err(|error| format!("{shown}: {error}"));
    read_bytes(file, shown)?.map(decode).transpose()
}

fn read_bytes(file: &Path, shown: &str) -> Result<Option<Vec<u8>>, String> {
    let wrong = |error: std::io::Error| format!("the file {shown} cannot be read: {error}");
    let length = match fs::metadata(file) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        other => other.map_err(wrong)?.len(),
    };
    if length > 16 * MAX_BYTES as u64 {
        return Err(format!("the file {shown} is too large"));
    }
    fs::read(file).map(Some).map_err(wrong)
}
