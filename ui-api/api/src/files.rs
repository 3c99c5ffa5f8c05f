//! The files in Shares and in apps, under `/hearth/v1/files`.
//!
//! A path leads from the top of a Share, with `/` between the names and none at its ends. It is empty for the top.
//! The data of an app is read like a Share with the name of [`app_share`], whose top has its data directories.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::shares::ShareRight;

pub const PATH: &str = "/hearth/v1/files";

const APP_PREFIX: &str = "app:";

/// The name that stands for an app in place of a Share's. No Share has a colon in its name.
pub fn app_share(namespace: &str, name: &str) -> String {
    format!("{APP_PREFIX}{namespace}:{name}")
}

/// The namespace and the name in an [`app_share`].
pub fn parse_app_share(share: &str) -> Option<(&str, &str)> {
    share.strip_prefix(APP_PREFIX)?.split_once(':')
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileShares {
    pub items: Vec<FileShare>,
    /// Only for browser sessions. In the query string of `content`, `thumbnail`, `preview` or `archive`, the
    /// ticket replaces the session key header. It is valid only with the session cookie, and only until the
    /// server restarts.
    pub ticket: Option<String>,
}

/// A Share whose files the caller may open.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileShare {
    pub name: String,
    pub namespace: String,
    /// The Share's Folder or a directory in it, such as `media/movies`.
    pub folder: String,
    pub description: Option<String>,
    /// The display name of the folder's owner; null for a household folder.
    pub owner: Option<String>,
    pub right: ShareRight,
    /// Whether the Share has a recycle bin. Without one, deletion is permanent.
    pub has_trash: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileEntry {
    pub path: String,
    pub is_folder: bool,
    /// The size in bytes; zero for a folder.
    pub bytes: u64,
    /// The modification time, in seconds since 1970.
    pub modified: i64,
    /// When the photo or video was taken, in seconds since 1970. In listings, it is present only with
    /// `order=taken`, for files that record it. Other files are sorted by `modified`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub taken_at: Option<i64>,
    /// The same moment on the camera's clock, without a time zone, such as `2024-07-01T16:28:00`. A video that records only
    /// UTC gets the server's time zone. `GET entry` reports both fields for a single file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub taken_local: Option<String>,
    /// Changes whenever the content does. Pass it to `thumbnail` and `preview` to let a browser cache the
    /// image.
    pub version: String,
    /// How a browser can display the file. Without a preview, it can only be downloaded. Not every browser
    /// supports HEIC, HEIF, AVIF or TIFF, so `GET preview` converts those to JPEG.
    pub preview: Option<FilePreview>,
    pub has_thumbnail: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum FilePreview {
    Picture,
    Video,
    Sound,
    Pdf,
    Text,
}

/// `GET /hearth/v1/files/SHARE/entries`: one page of a folder's entries. Folders come first.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FilePage {
    pub items: Vec<FileEntry>,
    /// Pass this as `after` to get the next page. The last page has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    pub total: usize,
    /// The number of entries that are not listed: symlinks, special files and names that are not valid UTF-8.
    pub skipped: usize,
    /// The missing Debian packages that some of these files need for a thumbnail or preview.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_programs: Vec<String>,
    /// In the recycle bin: the files that were purged early in the last 30 days, because the disk was low on space.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purged: Option<PurgedFiles>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PurgedFiles {
    pub files: u64,
    pub bytes: u64,
    /// The time of the latest purge, in seconds since 1970.
    pub last_at: i64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FoundFiles {
    pub items: Vec<FileEntry>,
    /// False if the search reached its result limit or time limit.
    pub is_complete: bool,
}

/// The response of `GET` and `PUT /hearth/v1/files/SHARE/upload`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileUpload {
    /// The offset at which the upload continues.
    pub received_bytes: u64,
    /// The file's path once the upload is complete. An existing file with the same name, size and
    /// modification time counts as the same file.
    pub path: Option<String>,
    /// Whether a different file or a folder already has this name.
    pub is_name_taken: bool,
    /// Whether the disk has too little free space for the rest of the upload, so that a `PUT` would be
    /// rejected.
    #[serde(default)]
    pub lacks_room: bool,
}

/// The most files in one batch.
pub const MAX_BATCH_FILES: usize = 100;
/// The largest body of a batch, including its list.
pub const MAX_BATCH_BYTES: usize = 3 << 20;

/// An entry of the list with which a batch begins.
#[derive(Debug, Serialize, Deserialize)]
pub struct BatchFile {
    pub path: String,
    pub bytes: usize,
    /// The modification time, in seconds since 1970.
    pub modified: i64,
}

/// The result for one file of a batch.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct BatchResult {
    pub path: String,
    /// The HTTP status that uploading only this file would return. It is 200 once the file is stored.
    pub code: u16,
    /// Why the file was not stored.
    pub error: Option<String>,
}

/// What happens if the name is taken.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum IfExists {
    #[default]
    Refuse,
    /// The new entry gets a name such as `beach (2).jpg`.
    KeepBoth,
    /// The old file is moved to the recycle bin, if the Share has one. A folder is never replaced.
    Replace,
}

/// The body of `POST /hearth/v1/files/SHARE/create-folder` and `restore`. For `restore`, the path is in the
/// recycle bin.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FileRequest {
    pub path: String,
}

/// The body of `POST /hearth/v1/files/SHARE/move` and `copy`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FileTransfer {
    pub path: String,
    /// The new path, including the name.
    pub to: String,
    /// Defaults to the same Share.
    #[serde(default)]
    pub to_share: Option<String>,
    #[serde(default)]
    pub if_exists: IfExists,
    /// Confirms that a replaced file is deleted permanently if the recycle bin would not keep it.
    #[serde(default)]
    pub permanently: bool,
}

/// The body of `POST /hearth/v1/files/SHARE/delete`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FileDeletion {
    pub path: String,
    /// Whether the path is in the recycle bin. An empty path then selects the whole recycle bin.
    #[serde(default)]
    pub trash: bool,
    /// Required in the recycle bin, in a Share that has none, and on a disk that is too full for the bin to keep the file.
    #[serde(default)]
    pub permanently: bool,
}

/// The response to a file operation.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileChange {
    /// The new path. After a deletion, this is the path in the recycle bin, or null if the deletion was
    /// permanent.
    pub path: Option<String>,
    /// After a copy, the number of symlinks and special files that were skipped. After a move to another
    /// disk, the number of entries left at the source because they are special files or changed during the
    /// move.
    pub skipped: u64,
}

/// `GET /hearth/v1/files/app:NAMESPACE:NAME/mounts`: where an app's files are mounted in its services.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppMounts {
    /// Mounted directories. Each source is a path relative to the root of the app's files.
    pub directories: Vec<AppMount>,
    /// Single files that are stored in a Secret. Each source is the name of one of the App's values.
    pub files: Vec<AppMount>,
    /// Mounted Folders. Each source is a Folder or a directory in one; its files are accessed through its
    /// Share.
    pub folders: Vec<AppMount>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppMount {
    pub service: String,
    /// The absolute path in the container.
    pub target: String,
    pub source: String,
}

/// The response of `GET` and `PUT /hearth/v1/files/app:NAMESPACE:NAME/text`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FileText {
    /// The file's content, with line endings normalized to `\n` and without a byte order mark.
    pub text: String,
    /// Changes whenever the content does.
    pub version: String,
    /// The text before the last save.
    pub former: Option<String>,
}

/// The body of `PUT /hearth/v1/files/app:NAMESPACE:NAME/text`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FileTextChange {
    /// The new content. It is saved with the file's existing line endings and encoding.
    pub text: String,
    /// The version that was edited.
    pub version: String,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct FileListQuery {
    pub path: String,
    /// Whether the path is in the recycle bin.
    pub trash: bool,
    /// The previous page's `next`. Unlike with `offset`, files that are added or removed meanwhile shift no others.
    pub after: Option<String>,
    pub offset: usize,
    /// The page size, 100 by default and at most 16,000. A search is neither paged nor sorted.
    pub limit: Option<usize>,
    pub order: FileOrder,
    pub descending: bool,
    /// The part of a name to search for. A search requires it, and a listing ignores it.
    pub text: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum FileOrder {
    #[default]
    Name,
    Modified,
    Size,
    /// By the date on which a photo or video was taken.
    Taken,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct FileQuery {
    pub path: String,
    /// Whether the path is in the recycle bin.
    pub trash: bool,
    /// The file's current version, which lets a browser cache a thumbnail or preview.
    pub version: String,
    /// Makes a browser save the file instead of displaying it.
    pub download: bool,
    /// The ticket from the list of Shares, for a browser request that cannot send headers.
    pub ticket: Option<String>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct ArchiveQuery {
    pub path: String,
    /// Whether the path is in the recycle bin.
    pub trash: bool,
    /// Up to 200 entries of the folder. Defaults to the whole folder.
    pub name: Vec<String>,
    /// Sends a tar file instead of a ZIP file.
    pub tar: bool,
    /// The ticket from the list of Shares, for a browser request that cannot send headers.
    pub ticket: Option<String>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UploadQuery {
    pub path: String,
    /// The size of the whole file.
    pub bytes: u64,
    /// The modification time, in seconds since 1970.
    pub modified: i64,
    /// The position in the file at which the body starts.
    #[serde(default)]
    pub offset: u64,
    #[serde(default)]
    pub if_exists: IfExists,
    /// Refuses an upload that has already started. After a connection reset, browsers resend the whole request by themselves.
    #[serde(default)]
    pub only_if_new: bool,
    /// Confirms that a replaced file is deleted permanently if the recycle bin would not keep it.
    #[serde(default)]
    pub permanently: bool,
}

/// Exactly one of the fields is required.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct FileTextQuery {
    /// A file in a data directory.
    pub path: Option<String>,
    /// The App's value that is mounted as a file.
    pub value: Option<String>,
}
