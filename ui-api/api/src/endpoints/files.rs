//! The files in Shares and in apps, their earlier versions, share links, and the Shares themselves.
//!
//! `{share}` is the name of a Share. The endpoints that read, upload, create, move and delete files also accept
//! `app:NAMESPACE:NAME`, for an app's data.

use crate::endpoint::endpoints;
use crate::files::{
    AppMounts, ArchiveQuery, BatchResult, FileChange, FileDeletion, FileEntry, FileListQuery, FilePage,
    FileQuery, FileRequest, FileShares, FileText, FileTextChange, FileTextQuery, FileTransfer, FileUpload,
    FoundFiles, UploadQuery,
};
use crate::links::{
    LinkAttachRequest, LinkExpiry, LinkExpiryRequest, LinkOptions, LinkRequest, LinkVisit, NewLink,
    VisitArchiveQuery, VisitFileQuery, VisitListQuery, VisitRequest, VisitUpload, VisitUploadQuery,
};
use crate::phone_backups::{PhoneBackup, PhoneBackupQuery, PhoneBackupRequest};
use crate::shares::{BlockedAddress, ShareConnection, SharedWithMe, TimeMachineProposal, TimeMachineQuery};
use crate::versions::{
    EarlierFolder, FileVersions, VersionQuery, VersionRequest, VersionRestore, VersionRestoreQuery,
};
use crate::{Binary, List};

endpoints! {
    /// Lists the Shares whose files the caller may open.
    ListFileShares: GET "/hearth/v1/files" { access: SignedIn, returns: FileShares }

    /// Lists one page of a folder. To work with an app's data, which needs permission to update the app, use `app:NAMESPACE:NAME`
    /// as the share.
    ListFiles(share): GET "/hearth/v1/files/{share}/entries"
        { access: SignedIn, query: FileListQuery, returns: FilePage }

    /// Describes one file or folder, including the time at which a photo or video was taken.
    ShowFileEntry(share): GET "/hearth/v1/files/{share}/entry"
        { access: SignedIn, query: FileQuery, returns: FileEntry }

    /// Searches a folder and its subfolders for names that contain `text`.
    SearchFiles(share): GET "/hearth/v1/files/{share}/search"
        { access: SignedIn, query: FileListQuery, returns: FoundFiles }

    /// Downloads a file. Range requests and ETags are supported.
    DownloadFile(share): GET "/hearth/v1/files/{share}/content"
        { access: SignedIn, query: FileQuery, returns: Binary }

    /// Returns a JPEG thumbnail of a photo or video.
    ShowThumbnail(share): GET "/hearth/v1/files/{share}/thumbnail"
        { access: SignedIn, query: FileQuery, returns: Binary }

    /// Converts a HEIC, AVIF or TIFF photo to JPEG, which every browser can display.
    ShowFilePreview(share): GET "/hearth/v1/files/{share}/preview"
        { access: SignedIn, query: FileQuery, returns: Binary }

    /// Downloads a folder, or selected entries of it, as a ZIP file.
    DownloadArchive(share): GET "/hearth/v1/files/{share}/archive"
        { access: SignedIn, query: ArchiveQuery, returns: Binary }

    /// Reports the offset at which an upload resumes. An upload is identified by its user, path, size and modification time.
    ShowUpload(share): GET "/hearth/v1/files/{share}/upload"
        { access: SignedIn, query: UploadQuery, returns: FileUpload }

    /// Uploads a file, or the part that starts at `offset`. The file appears once it is complete.
    UploadFile(share): PUT "/hearth/v1/files/{share}/upload"
        { access: SignedIn, query: UploadQuery, body: Binary, returns: FileUpload }

    /// Uploads several small files. The body is one line with a JSON array of each file's `path`, `bytes` and `modified`,
    /// followed by their contents. It replaces no file, and returns the results in the same order.
    UploadBatch(share): PUT "/hearth/v1/files/{share}/upload-batch"
        { access: SignedIn, body: Binary, returns: List<BatchResult> }

    /// Discards an unfinished upload.
    DiscardUpload(share): DELETE "/hearth/v1/files/{share}/upload" { access: SignedIn, query: UploadQuery }

    /// Creates a folder in a Share.
    CreateFolder(share): POST "/hearth/v1/files/{share}/create-folder"
        { access: SignedIn, body: FileRequest, returns: FileChange }

    /// Renames a file or folder, or moves it within a Share or to another Share.
    MoveFile(share): POST "/hearth/v1/files/{share}/move"
        { access: SignedIn, body: FileTransfer, returns: FileChange }

    /// Copies a file or folder within a Share or to another Share.
    CopyFile(share): POST "/hearth/v1/files/{share}/copy"
        { access: SignedIn, body: FileTransfer, returns: FileChange }

    /// Moves a file or folder to the recycle bin, or deletes it permanently.
    DeleteFile(share): POST "/hearth/v1/files/{share}/delete"
        { access: SignedIn, body: FileDeletion, returns: FileChange }

    /// Restores a file or folder from the recycle bin. If the name is taken, folders are merged and both files are kept.
    RestoreDeletedFile(share): POST "/hearth/v1/files/{share}/restore"
        { access: SignedIn, body: FileRequest, returns: FileChange }

    /// Lists the directories, files and Folders that an app's containers mount. The share is `app:NAMESPACE:NAME`.
    ListAppMounts(share): GET "/hearth/v1/files/{share}/mounts"
        { access: Permission("update apps"), returns: AppMounts }

    /// Reads an app's text file for editing. The share is `app:NAMESPACE:NAME`.
    ShowFileText(share): GET "/hearth/v1/files/{share}/text"
        { access: Permission("update apps"), query: FileTextQuery, returns: FileText }

    /// Saves an app's text file, unless it has changed since it was read.
    SaveFileText(share): PUT "/hearth/v1/files/{share}/text"
        { access: Permission("update apps"), query: FileTextQuery, body: FileTextChange, returns: FileText }

    /// Lists the backed-up versions of a file or folder. The caller needs write access to the Share.
    ListFileVersions(share): GET "/hearth/v1/files/{share}/versions"
        { access: SignedIn, query: VersionQuery, returns: FileVersions }

    /// Lists a folder as it was in a backup.
    ListEarlierFiles(share): GET "/hearth/v1/files/{share}/versions/entries"
        { access: SignedIn, query: VersionQuery, returns: EarlierFolder }

    /// Starts restoring an earlier version of a file or folder. Files that have changed since then are kept.
    RestoreFileVersion(share): POST "/hearth/v1/files/{share}/versions/restore"
        { access: SignedIn, body: VersionRequest, returns: VersionRestore }

    /// Reports the state of a restore that the caller started.
    ShowVersionRestore(share): GET "/hearth/v1/files/{share}/versions/restore"
        { access: SignedIn, query: VersionRestoreQuery, returns: VersionRestore }

    /// Reports which types of share link the caller may create in a Share.
    ShowLinkOptions(share): GET "/hearth/v1/files/{share}/links" { access: SignedIn, returns: LinkOptions }

    /// Creates a share link for downloads or uploads.
    CreateShareLink(share): POST "/hearth/v1/files/{share}/links"
        { access: Permission("update shares"), body: LinkRequest, returns: NewLink }

    /// Returns the full URL of a share link. Requires a session or token of the link's owner.
    RevealShareLink(namespace, name): POST "/hearth/v1/links/{namespace}/{name}/reveal"
        { access: Permission("update shares"), returns: NewLink }

    /// Changes the expiry of a share link, including one that has expired. Only the link's owner and root can change it.
    SetShareLinkExpiry(namespace, name): PUT "/hearth/v1/links/{namespace}/{name}/expiry"
        { access: Permission("update shares"), body: LinkExpiryRequest, returns: LinkExpiry }

    /// Attaches a share link to the file or folder that is at a path now. Only the link's owner and root can do this.
    AttachShareLink(namespace, name): POST "/hearth/v1/links/{namespace}/{name}/attach"
        { access: Permission("update shares"), body: LinkAttachRequest }

    /// Looks for the items of the share links that the caller may list, and updates each link's path and `status.state`.
    CheckShareLinks: POST "/hearth/v1/link-check" { access: SignedIn }

    /// Revokes a share link.
    RevokeShareLink(namespace, name): DELETE "/hearth/v1/links/{namespace}/{name}"
        { access: Permission("update shares") }

    /// Re-enables a share link that was restored from a backup.
    EnableShareLink(namespace, name): POST "/hearth/v1/links/{namespace}/{name}/enable"
        { access: Permission("update shares") }

    /// Returns the HTML page on which visitors open a share link.
    ShowLinkPage: GET "/link" { access: Anyone, returns: Binary }

    /// Opens a share link with its secret, and sets the cookie that the visitor's other requests need.
    BeginVisit: POST "/hearth/v1/visits" { access: Anyone, body: VisitRequest, returns: LinkVisit }

    /// Lists one page of a folder in a share link.
    ListVisitFiles(id): GET "/hearth/v1/visits/{id}/entries"
        { access: Anyone, query: VisitListQuery, returns: FilePage }

    /// Downloads a file from a share link.
    DownloadVisitFile(id): GET "/hearth/v1/visits/{id}/content"
        { access: Anyone, query: VisitFileQuery, returns: Binary }

    /// Downloads a folder from a share link as a ZIP file.
    DownloadVisitArchive(id): GET "/hearth/v1/visits/{id}/archive"
        { access: Anyone, query: VisitArchiveQuery, returns: Binary }

    /// Returns a JPEG thumbnail of a photo or video in a share link.
    ShowVisitThumbnail(id): GET "/hearth/v1/visits/{id}/thumbnail"
        { access: Anyone, query: VisitFileQuery, returns: Binary }

    /// Converts a HEIC, AVIF or TIFF photo in a share link to JPEG.
    ShowVisitPreview(id): GET "/hearth/v1/visits/{id}/preview"
        { access: Anyone, query: VisitFileQuery, returns: Binary }

    /// Reports the offset at which an upload to a share link resumes. The upload is identified by its key, name, size and
    /// modification time.
    ShowVisitUpload(id): GET "/hearth/v1/visits/{id}/upload"
        { access: Anyone, query: VisitUploadQuery, returns: VisitUpload }

    /// Uploads a whole file through a share link or, with `key`, the part that starts at `offset`. Existing files are never
    /// replaced.
    UploadVisitFile(id): PUT "/hearth/v1/visits/{id}/upload"
        { access: Anyone, query: VisitUploadQuery, body: Binary }

    /// Lists phone backups with their SMB settings and last upload. Admins get those of all users. No disk is spun up.
    ListPhoneBackups: GET "/hearth/v1/phone-backups"
        { access: SignedIn, query: PhoneBackupQuery, returns: List<PhoneBackup> }

    /// Sets up or changes a user's phone backup. Members can only change their own.
    SetPhoneBackup(user): PUT "/hearth/v1/phone-backups/{user}"
        { access: SignedIn, body: PhoneBackupRequest, returns: PhoneBackup }

    /// Stops monitoring a user's camera folder. The photos stay, and the phone can still upload.
    RemovePhoneBackup(user): DELETE "/hearth/v1/phone-backups/{user}" { access: SignedIn }

    /// Lists the Shares of all namespaces that the caller has access to, without their other users.
    ListSharedWithMe: GET "/hearth/v1/shared-with-me" { access: SignedIn, returns: List<SharedWithMe> }

    /// Lists the SMB connections to the Shares that the caller may read.
    ListShareConnections: GET "/hearth/v1/share-connections" { access: AllRoles, returns: List<ShareConnection> }

    /// Lists the IP addresses that were blocked after repeated wrong SMB passwords, latest first.
    ListSmbBlocks: GET "/hearth/v1/smb-blocks" { access: ServerViewers, returns: List<BlockedAddress> }

    /// Allows SMB connections from a blocked IP address again, and resolves its health issue.
    UnblockSmbAddress(address): DELETE "/hearth/v1/smb-blocks/{address}" { access: Admins }

    /// Suggests a size limit for Time Machine backups in a Folder, based on the free disk space.
    ProposeTimeMachineSize: GET "/hearth/v1/time-machine-size"
        { access: Permission("get folders"), query: TimeMachineQuery, returns: TimeMachineProposal }
}
