//! Reads a package directory. It may be anywhere on the host, and its author is not trusted.

use std::collections::BTreeMap;
use std::path::Path;

use hearth_backends::BackendError;
use hearth_trees::directory::{Directory, Lookup};
use hearth_trees::error::ReadResultExt;
use rustix::fs::FileType;

/// The maximum size of all files together.
const MAX_BYTES: u64 = 16 * 1024 * 1024;

const MAX_FILES: usize = 1000;

const MAX_DEPTH: usize = 16;

/// Reads all files of the directory at an absolute path.
///
/// Links are rejected in parent directories, too. Otherwise anyone who can write to one could choose what is read.
pub(super) fn read(path: &str) -> Result<BTreeMap<String, Vec<u8>>, BackendError> {
    let Some(relative) = path.strip_prefix('/') else {
        return Err(BackendError::Rejected(format!("package path {path:?} must be absolute")));
    };
    let mut directory = Directory::open_root(Path::new("/")).map_read_error("open", Path::new("/"))?;
    for part in relative.split('/').filter(|part| !part.is_empty()) {
        if part == "." || part == ".." || part.contains('\0') {
            return Err(BackendError::Rejected(format!("package path {path:?} must not contain . or ..")));
        }
        directory = match directory.find(part)? {
            Lookup::Directory(next) => next,
            Lookup::Absent => return Err(BackendError::NotFound(format!("there is no package at {path}"))),
            Lookup::Other("a link") => {
                let link = directory.path_of(part);
                return Err(BackendError::Rejected(format!(
                    "{} is a link; use the real path",
                    link.display()
                )));
            }
            Lookup::Other(kind) => {
                return Err(BackendError::Rejected(format!(
                    "{} is {kind}, not a directory",
                    directory.path_of(part).display()
                )));
            }
        };
    }
    read_directory(&directory)
}

pub(super) fn read_directory(directory: &Directory) -> Result<BTreeMap<String, Vec<u8>>, BackendError> {
    let mut reader = PackageReader { path: Vec::new(), files: BTreeMap::new(), left_bytes: MAX_BYTES };
    reader.read_directory(directory)?;
    Ok(reader.files)
}

struct PackageReader {
    path: Vec<String>,
    files: BTreeMap<String, Vec<u8>>,
    left_bytes: u64,
}

impl PackageReader {
    fn read_directory(&mut self, directory: &Directory) -> Result<(), BackendError> {
        for entry in directory.entries()? {
            let name = entry.name.into_string().map_err(|error| {
                let name = error.into_cstring().to_string_lossy().into_owned();
                BackendError::Rejected(format!(
                    "the name of {} is not UTF-8",
                    directory.path_of(&name).display()
                ))
            })?;
            let full_path = directory.path_of(&name);
            self.path.push(name.clone());
            match entry.kind {
                FileType::Directory if self.path.len() > MAX_DEPTH => {
                    return Err(BackendError::Rejected(format!(
                        "{} is nested too deeply",
                        full_path.display()
                    )));
                }
                FileType::Directory => match directory.find(&name)? {
                    Lookup::Directory(child) => self.read_directory(&child)?,
                    Lookup::Absent => {}
                    Lookup::Other(kind) => {
                        return Err(BackendError::Rejected(format!("{} is {kind}", full_path.display())));
                    }
                },
                FileType::RegularFile => self.read_file(directory, &name)?,
                FileType::Symlink => {
                    return Err(BackendError::Rejected(format!(
                        "{} is a link; a package may contain only regular files",
                        full_path.display()
                    )));
                }
                _ => {
                    let problem = "is a special file; a package may contain only regular files";
                    return Err(BackendError::Rejected(format!("{} {problem}", full_path.display())));
                }
            }
            self.path.pop();
        }
        Ok(())
    }

    fn read_file(&mut self, directory: &Directory, name: &str) -> Result<(), BackendError> {
        let Some(bytes) = directory.read_file(name, self.left_bytes)? else { return Ok(()) };
        let Some(left) = self.left_bytes.checked_sub(bytes.len() as u64) else {
            return Err(BackendError::Rejected("the package is larger than 16 MiB".into()));
        };
        self.left_bytes = left;
        self.files.insert(self.path.join("/"), bytes);
        if self.files.len() > MAX_FILES {
            return Err(BackendError::Rejected(format!("the package has more than {MAX_FILES} files")));
        }
        Ok(())
    }
}
