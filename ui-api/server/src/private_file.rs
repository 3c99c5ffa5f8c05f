//! Files that only their owner can read. Writes are atomic.

use std::fs::{DirBuilder, File};
use std::io::Write;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use anyhow::Context;
use hearth_engine::private_file;

/// Creates a folder that only its owner can open, if it does not exist.
pub fn create_folder(path: &Path) -> anyhow::Result<()> {
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
        .with_context(|| format!("creating {}", path.display()))
}

/// Reads a file; `None` if it does not exist.
pub fn read(path: &Path) -> anyhow::Result<Option<String>> {
    match std::fs::read_to_string(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error).with_context(|| format!("reading {}", path.display())),
    }
}

/// Writes or replaces a file.
pub fn write(path: &Path, text: &str) -> anyhow::Result<()> {
    private_file::write(path, text.as_bytes()).with_context(|| format!("writing {}", path.display()))
}

/// Writes a new file. Fails if it exists.
pub fn create(path: &Path, text: &str) -> anyhow::Result<()> {
    create_with(path, |file| Ok(file.write_all(text.as_bytes())?))
}

/// Writes a new file with the content that `fill` writes. Fails if it exists.
pub fn create_with(path: &Path, fill: impl FnOnce(&mut File) -> anyhow::Result<()>) -> anyhow::Result<()> {
    private_file::create(path, |file| fill(file).map_err(std::io::Error::other))
        .with_context(|| format!("writing {}", path.display()))
}

/// Writes a file that the next start can make again, so that a full disk does not keep the server from starting.
pub(crate) fn write_if_room(path: &Path, text: &str) -> anyhow::Result<()> {
    match private_file::write(path, text.as_bytes()) {
        Err(error) if error.kind() == std::io::ErrorKind::StorageFull => {
            tracing::warn!(path = %path.display(), "the disk is full, so this file stays outdated");
            Ok(())
        }
        written => written.with_context(|| format!("writing {}", path.display())),
    }
}
