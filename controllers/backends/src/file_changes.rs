//! Changes of the [`files`](crate::files) in a shared directory.

use hearth_backend_macros::backend;

use crate::BackendError;
use crate::files::{FilePath, FileRef};

/// What is new gets the owner and the mode of its directory, as through Samba. No method replaces anything: a taken name
/// is a [`BackendError::Conflict`].
#[backend(Disk)]
pub trait FileChanges: Send + Sync {
    /// Also creates the directories above it. It succeeds if the directory exists.
    #[write(CreateSharedDirectory, remote = CreateSharedDirectory)]
    async fn create_directory(&self, at: &FileRef) -> Result<(), BackendError>;

    /// Writes to a file in [`UPLOADS`](crate::files::UPLOADS), and creates it at offset zero. An offset beyond its end is a conflict.
    #[write(WriteUpload, by_hand)]
    async fn write(&self, at: &FileRef, offset: u64, bytes: Vec<u8>) -> Result<(), BackendError>;

    /// Makes what was written to an upload durable. Until then, a power cut can leave it with more bytes than it has data.
    #[write(FlushUpload, remote = FlushUpload)]
    async fn flush(&self, upload: &FileRef) -> Result<(), BackendError>;

    /// Makes an upload durable, sets its time, and moves it to its place in an existing directory.
    #[write(FinishUpload, remote = FinishUpload)]
    async fn finish(&self, upload: &FileRef, to: &FilePath, modified: i64) -> Result<(), BackendError>;

    /// What moves to the [`TRASH`](crate::files::TRASH) counts as deleted at this moment.
    #[write(RenameSharedFile, remote = RenameSharedFile)]
    async fn rename(&self, from: &FileRef, to: &FilePath) -> Result<(), BackendError>;

    /// The copy appears whole or not at all, and a change of the original meanwhile is a conflict. Returns how many links and special files it lacks.
    #[write(CopySharedFile, remote = CopySharedFile)]
    async fn copy(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError>;

    /// Deletes for good, with all that is in it.
    #[write(RemoveSharedFile, remote = RemoveSharedFile)]
    async fn remove(&self, at: &FileRef) -> Result<(), BackendError>;

    /// Leaves a directory that has anything in it, also what no listing shows.
    #[write(RemoveEmptySharedDirectory, remote = RemoveEmptySharedDirectory)]
    async fn remove_if_empty(&self, at: &FileRef) -> Result<(), BackendError>;
}
