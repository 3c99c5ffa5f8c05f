//! The read operations of the web file manager: list, search, download and thumbnails. The caller checks permissions.
//!
//! They work in an app's data directory or in a *shared directory*: a Folder of user files, or a subfolder, that a
//! Share object offers over SMB. Shared files are read through Samba's bind mount, which exists only while access to
//! the Folder is approved and its disk is present. Symlinks are never followed, and like special files are neither
//! listed nor copied.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[read]` names each call for traces and tests, and `remote`
//! lets Hearth's unprivileged server send the call to its privileged agent.

use hearth_backend_macros::backend;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::file_systems::Space;
use crate::folders::FolderRef;
use crate::layer::Observation;
use crate::volumes::DataDir;

mod arrivals;
mod items;
mod listing;
mod path;
mod pictures;
pub mod recycling;

pub use arrivals::{LatestArrival, is_photo_or_video};
pub use items::{ItemLocation, ItemSearch};
pub use listing::{Listing, Order, Page, Position};
pub use path::{FilePath, MAX_NAME_BYTES, TRASH, UPLOADS};
pub use pictures::{MAX_PHOTO_BYTES, PICTURE_PROGRAMS, PictureRequest, Program, Rendition, not_decoded};

/// The most that one call reads or writes.
pub const BLOCK_BYTES: usize = 1 << 20;
/// The maximum number of search results.
pub const MAX_FOUND: usize = 200;
/// The message of the [`BackendError::Failed`] about a disk without room.
pub const DISK_FULL: &str = "the disk has too little free space (Hearth leaves up to 10% free while recycle bins hold \
                             files); empty the recycle bins on this disk, or delete files permanently";

#[backend(Disk)]
pub trait Files: Send + Sync {
    /// Lists one page of a directory, without recycle bins. Returns `None` if the directory doesn't exist.
    #[read(ListSharedFiles, remote = ListSharedFiles)]
    async fn list(&self, at: &FileRef, page: Page) -> Result<Option<Listing>, BackendError>;

    /// Finds the entries below a directory whose names contain all these words, ignoring case. Result names are
    /// relative paths.
    #[read(SearchSharedFiles, remote = SearchSharedFiles)]
    async fn search(&self, at: &FileRef, text: &str) -> Result<SearchResult, BackendError>;

    /// When the newest photo or video was created below a shared directory. Files from before `since`, in seconds since
    /// 1970, are ignored, and so are empty files and the recycle bin. A directory that doesn't exist has no files.
    #[read(FindLatestArrival, remote = FindLatestArrival)]
    async fn find_latest_arrival(&self, at: &FileRef, since: i64) -> Result<LatestArrival, BackendError>;

    #[read(InspectSharedFile, remote = InspectSharedFile)]
    async fn inspect(&self, at: &FileRef) -> Result<Option<FileInfo>, BackendError>;

    /// Reads one block of a file. Returns [`BackendError::Conflict`] if the file has changed since the version in
    /// `block`, so that a download never mixes old and new content.
    #[read(ReadSharedFile, by_hand)]
    async fn read(&self, block: &Block) -> Result<Vec<u8>, BackendError>;

    /// The space of the file system that holds the shared directory.
    #[read(ReadSharedSpace, remote = SharedSpace)]
    async fn shared_space(&self, at: &FileRef) -> Result<Space, BackendError>;

    /// Whether a recycle bin on the shared directory's file system holds files that a purge would remove.
    #[read(FindDeletedFiles, remote = HasDeletedFiles)]
    async fn has_deleted_files(&self, at: &FileRef) -> Result<bool, BackendError>;

    /// Lists the times in the last 30 days when a recycle bin was purged early to free space, oldest first. It reads no
    /// data disk.
    #[read(ListPurges, remote = Purges)]
    async fn list_purges(&self) -> Result<Vec<recycling::Purge>, BackendError>;

    /// The identity of a file or directory, which is the same through every Share. `None` if it is absent.
    #[read(IdentifySharedFile, remote = IdentifySharedFile)]
    async fn identify(&self, at: &FileRef) -> Result<Option<FileId>, BackendError>;

    /// Finds the shared file or directory that was last seen at this path, by the identity that
    /// [`FileChanges::mark_item`](crate::FileChanges::mark_item) returned. An item in the recycle bin is missing.
    #[read(LocateSharedItem, remote = LocateSharedItem)]
    async fn locate_item(
        &self,
        at: &FileRef,
        identity: &str,
        search: ItemSearch,
    ) -> Result<ItemLocation, BackendError>;

    /// Renders an upright JPEG with a sandboxed program. Returns [`BackendError::Rejected`] if the file is the cause of
    /// a failure, and [`BackendError::Conflict`] if it has another version.
    #[read(RenderPicture, by_hand)]
    async fn render(&self, request: &PictureRequest) -> Result<Vec<u8>, BackendError>;

    /// The packages of [`PICTURE_PROGRAMS`] that the machine lacks.
    #[read(ListMissingPrograms, remote = MissingPrograms)]
    async fn missing_programs(&self) -> Result<Vec<String>, BackendError>;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileRef {
    #[serde(flatten)]
    pub top: FileTop,
    pub path: FilePath,
}

/// The root directory that a path is relative to and cannot escape.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum FileTop {
    Shared {
        folder: FolderRef,
        /// The shared directory in the folder, or empty for all of it.
        subfolder: String,
    },
    /// A shared directory as a share link sees it. `item_path` and all below it are absent, unless the entry that is opened
    /// there has the identity.
    Linked { linked_folder: FolderRef, subfolder: String, item_path: FilePath, identity: String },
    /// An app's data directory, which has no recycle bin. Its [`UPLOADS`] are stored outside it, where the app cannot
    /// see them.
    App {
        data_dir: DataDir,
        /// The UID of its Volume.
        marker: String,
    },
}

impl FileRef {
    /// Returns a reference to another path under the same root.
    pub fn at(&self, path: FilePath) -> Self {
        Self { top: self.top.clone(), path }
    }

    /// The folder, and the shared directory in it.
    ///
    /// # Errors
    /// For a file of an app.
    pub fn shared(&self) -> Result<(&FolderRef, &str), BackendError> {
        match &self.top {
            FileTop::Shared { folder, subfolder }
            | FileTop::Linked { linked_folder: folder, subfolder, .. } => Ok((folder, subfolder)),
            FileTop::App { .. } => {
                Err(BackendError::Rejected("this is not supported for an app's files".into()))
            }
        }
    }

    /// The data directory, and its marker.
    ///
    /// # Errors
    /// For a shared file.
    pub fn of_app(&self) -> Result<(&DataDir, &str), BackendError> {
        match &self.top {
            FileTop::App { data_dir, marker } => Ok((data_dir, marker)),
            FileTop::Shared { .. } | FileTop::Linked { .. } => {
                Err(BackendError::Rejected("this works only in an app's data".into()))
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileInfo {
    pub name: String,
    pub is_directory: bool,
    pub bytes: u64,
    /// In seconds since 1970.
    pub modified: i64,
    /// Letters, digits and dashes that change with the content.
    pub version: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileId {
    pub device: u64,
    pub inode: u64,
}

/// A part of a file, of at most [`BLOCK_BYTES`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Block {
    pub file: FileRef,
    pub version: String,
    pub offset: u64,
    pub bytes: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchResult {
    pub files: Vec<FileInfo>,
    /// Whether the search ended at [`MAX_FOUND`] or at its time limit.
    pub is_cut_short: bool,
}

impl Observation for SearchResult {}

/// The test of [`Files::search`] for a name.
pub fn matcher(text: &str) -> impl Fn(&str) -> bool + use<> {
    let words = Vec::from_iter(text.split_whitespace().map(str::to_lowercase));
    move |name| {
        let name = name.to_lowercase();
        words.iter().all(|word| name.contains(word))
    }
}

pub fn not_available() -> BackendError {
    BackendError::Unavailable("the folder is not available at present; Health shows why".into())
}

pub fn data_not_available() -> BackendError {
    BackendError::Unavailable("the app's data is missing, or not available at present".into())
}

pub fn not_found(path: &FilePath) -> BackendError {
    BackendError::NotFound(format!("{:?} does not exist", path.name()))
}

pub fn name_taken(name: &str) -> BackendError {
    BackendError::Conflict(format!("{name:?} exists already; choose another name"))
}

pub fn into_itself() -> BackendError {
    BackendError::Rejected("a folder cannot go into itself; choose another place".into())
}

/// Checks a path that is created, renamed or deleted in the data directory of an app.
///
/// # Errors
/// For the data directory itself, and for the names of a recycle bin.
pub fn check_app_entry(path: &FilePath) -> Result<(), BackendError> {
    if path.as_str().is_empty() || path.names().any(FilePath::is_reserved) {
        return Err(BackendError::Rejected("specify a file or folder inside the data directory".into()));
    }
    Ok(())
}

/// # Errors
/// Unless both paths are entries of the same data directory. Another directory may belong to another user or app.
pub fn check_app_move(from: &FileRef, to: &FileRef) -> Result<(), BackendError> {
    if from.top != to.top {
        return Err(BackendError::Rejected(
            "an app's files can only be moved within their data directory".into(),
        ));
    }
    check_app_entry(&from.path).and(check_app_entry(&to.path))
}

/// # Errors
/// Unless `from` is an upload or an entry of a data directory, and `to` is another entry.
pub fn check_app_replacement(from: &FileRef, to: &FilePath) -> Result<(), BackendError> {
    from.of_app()?;
    if from.path == *to {
        return Err(BackendError::Rejected("a file cannot replace itself".into()));
    }
    check_upload(&from.path).or_else(|_| check_app_entry(&from.path))?;
    check_app_entry(to)
}

pub fn changed_meanwhile(path: &FilePath) -> BackendError {
    BackendError::Conflict(format!("{:?} was changed meanwhile; try again", path.name()))
}

/// # Errors
/// Unless the path names a file in [`UPLOADS`].
pub fn check_upload(path: &FilePath) -> Result<(), BackendError> {
    let is_upload = path.parent().is_some_and(|parent| parent.as_str() == UPLOADS);
    is_upload.then_some(()).ok_or_else(|| BackendError::Rejected("only an upload can be written to".into()))
}
