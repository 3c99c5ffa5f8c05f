//! The write operations of the web file manager: upload, move, copy, delete and restore. [`files`](crate::files) reads.
//!
//! They work in a directory that is shared over SMB (a Share), or in an app's data directory, which holds one of its
//! volumes. In a data directory there is no recycle bin and no copying, and files cannot be moved out.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[write]` names each call for traces and tests, and `remote`
//! lets Hearth's unprivileged server send the call to its privileged agent.

use hearth_backend_macros::backend;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::files::{FileInfo, FilePath, FileRef};
use crate::remote::Base64;

/// The most files that [`FileChanges::create_files`] accepts. It keeps all of them open.
pub const MAX_NEW_FILES: usize = 100;

/// New entries inherit their directory's owner and mode, as they do through Samba. Only `replace` replaces a file.
/// Elsewhere, a taken name is a [`BackendError::Conflict`]. A write that would cause a recycle bin to be purged fails
/// with [`DISK_FULL`](crate::files::DISK_FULL).
#[backend(Disk)]
pub trait FileChanges: Send + Sync {
    /// Creates a directory and its parents, like `mkdir -p`.
    #[write(CreateSharedDirectory, remote = CreateSharedDirectory)]
    async fn create_directory(&self, at: &FileRef) -> Result<(), BackendError>;

    /// Writes to a file in [`UPLOADS`](crate::files::UPLOADS), and creates it at offset zero. An offset beyond its end is a conflict.
    #[write(WriteUpload, by_hand)]
    async fn write(&self, at: &FileRef, offset: u64, bytes: Vec<u8>) -> Result<(), BackendError>;

    /// Syncs an upload to disk. Until then, a power cut can leave the file with a size that exceeds the data stored.
    #[write(FlushUpload, remote = FlushUpload)]
    async fn flush(&self, upload: &FileRef) -> Result<(), BackendError>;

    /// Makes an upload durable, sets its time, and moves it to its destination in an existing directory.
    #[write(FinishUpload, remote = FinishUpload)]
    async fn finish(&self, upload: &FileRef, to: &FilePath, modified: i64) -> Result<(), BackendError>;

    /// Creates small files and their parent directories in a shared directory, and makes them durable together. Each file
    /// appears whole or not at all, and has its own result. The path of `top` is not used.
    #[write(CreateSharedFiles, remote = CreateSharedFiles)]
    async fn create_files(
        &self,
        top: &FileRef,
        files: &[NewFile],
    ) -> Result<Vec<NewFileResult>, BackendError>;

    /// Renames an upload or a file over an existing file in the same data directory, in one atomic step. The result keeps the
    /// old file's owner and permissions, but no setuid bit. Only an app's files can be replaced.
    #[write(ReplaceAppFile, remote = ReplaceAppFile)]
    async fn replace(&self, from: &FileRef, to: &FilePath, modified: Option<i64>)
    -> Result<(), BackendError>;

    /// Moves an entry. Within one file system this is a rename, even between Shares. Otherwise it copies, verifies the
    /// copy, and deletes the originals that are unchanged. Returns how many entries remain at the source.
    #[write(MoveSharedFile, remote = MoveSharedFile)]
    async fn move_to(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError>;

    /// Moves an entry to the [`TRASH`](crate::files::TRASH), and returns its new path. Fails with
    /// [`BIN_FULL`](crate::files::recycling::BIN_FULL) if the bin would not keep it.
    #[write(RecycleSharedFile, remote = RecycleSharedFile)]
    async fn recycle(&self, at: &FileRef) -> Result<FilePath, BackendError>;

    /// Moves an entry from the recycle bin back to its original path, and returns its new path. If that path is taken,
    /// two directories are merged, and two files are both kept.
    #[write(RestoreSharedFile, remote = RestoreSharedFile)]
    async fn restore(&self, at: &FileRef) -> Result<FilePath, BackendError>;

    /// Copies an entry atomically. Returns a conflict if the original changes meanwhile, and otherwise the number of
    /// symlinks and special files that were skipped.
    #[write(CopySharedFile, remote = CopySharedFile)]
    async fn copy(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError>;

    /// Returns the ID by which a share link finds a file or directory, and assigns one if necessary. Returns `None` if
    /// the entry is absent. The ID survives renames, moves, restores and edits in place, but a copy doesn't inherit it.
    #[write(MarkSharedItem, remote = MarkSharedItem)]
    async fn mark_item(&self, at: &FileRef) -> Result<Option<String>, BackendError>;

    /// Permanently deletes an entry and its contents.
    #[write(RemoveSharedFile, remote = RemoveSharedFile)]
    async fn remove(&self, at: &FileRef) -> Result<(), BackendError>;
}

#[derive(Clone, Serialize, Deserialize)]
pub struct NewFile {
    pub path: FilePath,
    /// In seconds since 1970.
    pub modified: i64,
    pub content: Base64<Vec<u8>>,
}

/// `None` if the file was created, and otherwise the entry that already has its name.
pub type NewFileResult = Result<Option<FileInfo>, BackendError>;
