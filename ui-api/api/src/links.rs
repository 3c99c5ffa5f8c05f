//! Links to files for users without an account: how their user creates them, and what a visitor's page asks.

use hearth_kinds::share_link::LinkAccess;
use hearth_meta::Time;
use hearth_meta::schema_types::DateTime;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::files::FileEntry;

/// `GET /hearth/v1/files/SHARE/links`: which links the caller may create in this Share.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LinkOptions {
    pub allowed: Vec<LinkAccess>,
    /// Whether links work from the internet. If false, they work only on the local network.
    pub is_on_internet: bool,
}

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct LinkRequest {
    /// The file or folder, relative to the root of the Share.
    pub path: String,
    pub access: LinkAccess,
    /// Defaults to 14 days.
    pub lifetime_seconds: Option<u64>,
    /// The link works until it is revoked.
    pub is_permanent: bool,
    /// The total upload limit for all visitors. Defaults to 10 GB.
    pub max_bytes: Option<u64>,
    pub password: Option<String>,
    /// The username of the link's owner. Only for root, and for admin tokens that belong to no user.
    pub person: Option<String>,
}

/// The new expiry of a share link. Exactly one of the fields is required.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct LinkExpiryRequest {
    /// How long the link works from now on, up to 10 years.
    pub lifetime_seconds: Option<u64>,
    /// The link works until it is revoked.
    pub is_permanent: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LinkExpiry {
    /// Null if the link works until it is revoked.
    #[schemars(with = "Option<DateTime>")]
    pub expires_at: Option<Time>,
}

/// The file or folder that a share link serves from now on. A link to a file needs a file, and a link to a folder needs a folder.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct LinkAttachRequest {
    /// Defaults to the link's Share.
    pub share: Option<String>,
    /// Relative to the root of the Share. Defaults to the link's path.
    pub path: Option<String>,
}

/// A share link with its full URL, which includes the secret.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NewLink {
    /// The name of the ShareLink.
    pub name: String,
    pub namespace: String,
    /// The full URL. The secret follows `#`, so browsers never send it in a request URL or a `Referer`
    /// header.
    pub url: String,
    /// Whether the link works from the internet. If false, `url` may start with any of the dashboard's
    /// addresses.
    pub is_on_internet: bool,
    #[schemars(with = "Option<DateTime>")]
    pub expires_at: Option<Time>,
}

/// `POST /hearth/v1/visits`, which needs no account.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct VisitRequest {
    /// The part of the link after `#`.
    pub secret: String,
    pub password: Option<String>,
}

/// What an opened share link provides. The response also sets the cookie for requests under `path`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LinkVisit {
    /// The base path for further requests, such as `/hearth/v1/visits/ID`.
    pub path: String,
    /// The name of the file or the folder.
    pub title: String,
    /// The display name of the link's owner.
    pub sender: String,
    pub access: LinkAccess,
    /// The linked file; null for a folder.
    pub file: Option<FileEntry>,
    pub max_bytes: Option<u64>,
    #[schemars(with = "Option<DateTime>")]
    pub expires_at: Option<Time>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct VisitListQuery {
    /// Relative to the linked folder.
    pub path: String,
    /// The previous page's `next`.
    pub after: Option<String>,
    pub offset: usize,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct VisitFileQuery {
    /// Relative to the linked folder. For a link to one file, this is the file's name.
    pub path: String,
    /// The file's current version, which lets a browser cache a thumbnail or preview.
    pub version: String,
    /// Makes a browser save the file instead of displaying it.
    pub download: bool,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct VisitArchiveQuery {
    /// Relative to the linked folder.
    pub path: String,
    /// Up to 200 entries of the folder. Defaults to the whole folder.
    pub name: Vec<String>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct VisitUploadQuery {
    pub name: String,
    pub bytes: u64,
    /// The modification time, in seconds since 1970.
    pub modified: Option<i64>,
    /// Makes the upload resumable. The visitor chooses 32 to 64 random hex digits and keeps them private.
    pub key: Option<String>,
    /// The position in the file at which the body starts. It requires `key`.
    #[serde(default)]
    pub offset: u64,
}

/// The progress of a resumable upload. It reveals nothing about the folder or about other uploads.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct VisitUpload {
    /// The offset at which the upload resumes.
    pub received_bytes: u64,
    /// Whether the upload has finished recently, for a client that missed the last response.
    pub is_complete: bool,
}
