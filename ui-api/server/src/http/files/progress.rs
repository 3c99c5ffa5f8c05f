//! How much of an upload is safe on the disk.
//!
//! Its size does not say: after a power cut, a file can be longer than the data that reached the disk. So a second file has
//! the number of bytes that were flushed. If that one is lost, the upload only continues earlier.

use hearth_backends::BackendError;
use hearth_backends::files::{Block, FilePath, FileRef};

use super::share::OpenShare;

/// Each number covers the former one.
const DIGITS: usize = 20;

fn record_of(upload: &FileRef) -> Result<FileRef, BackendError> {
    Ok(upload.at(FilePath::uploads().join(&format!("{}.flushed", upload.path.name()))?))
}

pub(super) async fn save(share: &OpenShare, upload: &FileRef, bytes: u64) -> Result<(), BackendError> {
    let changes = &share.backends.file_changes;
    changes.flush(upload).await?;
    changes.write(&record_of(upload)?, 0, format!("{bytes:0DIGITS$}").into_bytes()).await
}

pub(super) async fn load(share: &OpenShare, upload: &FileRef) -> Result<u64, BackendError> {
    let (files, file) = (&share.backends.files, record_of(upload)?);
    let Some((part, record)) = files.inspect(upload).await?.zip(files.inspect(&file).await?) else {
        return Ok(0);
    };
    let text = files.read(&Block { file, version: record.version, offset: 0, bytes: DIGITS }).await?;
    Ok(String::from_utf8_lossy(&text).parse().unwrap_or(0).min(part.bytes))
}

pub(super) async fn remove(share: &OpenShare, upload: &FileRef) -> Result<(), BackendError> {
    share.backends.file_changes.remove(&record_of(upload)?).await
}
