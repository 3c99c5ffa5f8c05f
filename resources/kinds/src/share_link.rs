//! `ShareLink`: a URL that lets someone without an account download a file or a folder, or upload into a folder. The
//! file or folder, called the link's item, is in a Share (a folder that Hearth offers over SMB).
//!
//! Only the server writes a link's spec. After checking the user's permissions, it creates a link, changes its expiry,
//! points it to another item, or re-enables it after a restore from a backup. The server also updates the path when the
//! item is moved. Nothing else in the spec can change.

use hearth_meta::name::check_dns_label;
use hearth_meta::resource::{Gate, ListObjects};
use hearth_meta::{CommonStatus, HasCommonStatus, KindInfo, Problem, Text, Time, text};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Settings;
use crate::kind::{Kind, Placement, Rights};

/// The largest `spec.maxBytes`.
pub const MAX_UPLOAD_BYTES: u64 = 1_000_000_000_000;
/// Fields that the API never returns.
const WRITE_ONLY_FIELDS: [&str; 3] = ["spec.sha256", "spec.passwordHash", "spec.encryptedSecret"];

/// Desired state of a ShareLink: a link for someone without an account. It is in its owner's namespace, is
/// created with `hearth link create`, and is immutable.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "ShareLink",
    plural = "sharelinks",
    singular = "sharelink",
    namespaced,
    status = "ShareLinkStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Share","type":"string","jsonPath":".spec.share","description":"Share that contains the files"}"#,
    printcolumn = r#"{"name":"Path","type":"string","jsonPath":".spec.path","description":"File or folder in the Share"}"#,
    printcolumn = r#"{"name":"Access","type":"string","jsonPath":".spec.access","description":"Visitor permissions"}"#,
    printcolumn = r#"{"name":"State","type":"string","jsonPath":".status.state","description":"Whether the link works"}"#,
    printcolumn = r#"{"name":"Expires","type":"string","jsonPath":".spec.expiresAt","description":"Expiry time"}"#,
    printcolumn = r#"{"name":"Visits","type":"integer","jsonPath":".status.visits","description":"Number of visits"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct ShareLinkSpec {
    /// Name of the Share that contains the files.
    pub share: String,
    /// Path of the file or folder, relative to the Share's root. Empty for the whole Share. It changes when the item moves.
    #[serde(default)]
    pub path: String,
    /// Whether the path is a folder.
    #[serde(default)]
    pub is_folder: bool,
    /// Identity of the file or folder. The link serves nothing else, even at the same path. A link from an earlier release
    /// gets it as soon as its disk is available, and doesn't work before that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// What visitors may do.
    #[serde(default)]
    pub access: LinkAccess,
    /// Expiry time. If omitted, the link works until it is revoked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub expires_at: Option<Time>,
    /// Total upload limit for all visitors, in bytes. Required for `Upload`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<i64>")]
    pub max_bytes: Option<u64>,
    /// Whether visitors need a password.
    #[serde(default)]
    pub has_password: bool,
    /// A hash of the identities of the User, the Share and its directory. The link stops working if any of
    /// them is replaced.
    pub binding: String,
    /// SHA-256 of the link's secret, in hex. The API never returns it.
    pub sha256: String,
    /// The salt and the Argon2id hash of the password. The API never returns it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_hash: Option<String>,
    /// The link's secret, encrypted with the configuration database's key so that its owner can copy the link again. The API
    /// never returns this field. Links that an earlier release created don't have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encrypted_secret: Option<String>,
    /// Whether the link was restored from a backup and does not work until it is re-enabled with
    /// `hearth link enable`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled: bool,
}

/// What the visitors of a link may do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum LinkAccess {
    /// See and download the file, or everything in the folder.
    #[default]
    Download,
    /// Add files to the folder, without seeing what is in it.
    Upload,
}

/// Why a link cannot serve its file or folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ItemProblem {
    /// The item was deleted, or moved to where the link cannot follow.
    Missing,
    /// Another file or folder is at the item's path.
    Replaced,
}

/// Whether visitors can use a link, or else why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum LinkState {
    /// The link works.
    Active,
    /// The link has expired.
    Expired,
    /// The link was restored from a backup, and has not been re-enabled.
    Disabled,
    /// Its owner is disabled or lacks the permission, or its Share leads to another directory.
    Suspended,
    /// The folder is unavailable, such as while its disk is ejected.
    Unavailable,
    /// The item was deleted, or moved to where the link cannot follow.
    Missing,
    /// Another file or folder is at the item's path.
    Replaced,
    /// Visitors have used up the upload limit.
    Full,
}

/// Observed state of a ShareLink.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ShareLinkStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Whether visitors can use the link, or else why not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<LinkState>,
    /// Whether the link doesn't work because its owner is disabled or lacks the permission, or because its Share leads
    /// to another directory. It works again once that change is undone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspended: bool,
    /// Why the link doesn't work until its item returns, or its owner runs `hearth link attach`. It is checked when the link
    /// is opened or listed, so that disks can stay spun down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item_problem: Option<ItemProblem>,
    /// Number of times the link was opened. All visits within ten minutes count as one.
    #[serde(default)]
    #[schemars(with = "i64")]
    pub visits: u64,
    /// Time of the last visit, accurate to ten minutes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub last_visit_at: Option<Time>,
    /// Number of files that visitors have uploaded.
    #[serde(default)]
    #[schemars(with = "i64")]
    pub received_files: u64,
    /// Total size of the uploaded files. Files count toward `spec.maxBytes` even after they are deleted.
    #[serde(default)]
    #[schemars(with = "i64")]
    pub received_bytes: u64,
}

impl HasCommonStatus for ShareLinkStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl ShareLinkSpec {
    /// Returns the name of the file or folder, or the Share's name if the link covers the whole Share.
    pub fn title(&self) -> &str {
        self.path.rsplit('/').next().filter(|name| !name.is_empty()).unwrap_or(&self.share)
    }
}

/// Keeps the write-only fields of an existing link, which clients cannot send back.
fn default(new: &mut Value, old: Option<&Value>) {
    let (Some(spec), Some(old)) = (new.get_mut("spec").and_then(Value::as_object_mut), old) else { return };
    for field in ["sha256", "passwordHash", "encryptedSecret"] {
        if let Some(kept) = old["spec"].get(field) {
            spec.entry(field).or_insert_with(|| kept.clone());
        }
    }
}

/// Rejects the writes that only the server may make. The author of a manifest could choose both the link's owner and
/// its secret. An ordinary update that re-enables or extends a link would skip the check of the owner's permissions.
fn check_request(new: &Value, old: Option<&Value>, _list: ListObjects<'_>) -> Option<Text> {
    let Some(old) = old else {
        return Some(text!(
            LinkNotDeclarable,
            "a link cannot be declared; create it in Files, or with `hearth link create`"
        ));
    };
    if old["spec"]["expiresAt"] != new["spec"]["expiresAt"] {
        return Some(text!(
            LinkExpiryReadOnly,
            "only Hearth changes spec.expiresAt; set a link's expiry with `hearth link edit`"
        ));
    }
    if ["share", "path", "identity", "binding"].iter().any(|field| old["spec"][field] != new["spec"][field]) {
        return Some(text!(
            LinkItemReadOnly,
            "only Hearth changes what a link points to; attach the link to another item with `hearth link attach`"
        ));
    }
    (old["spec"]["disabled"] == true && new["spec"]["disabled"] != true).then(|| {
        text!(
            LinkDisabledReadOnly,
            "only Hearth changes spec.disabled; re-enable a link with `hearth link enable`"
        )
    })
}

impl Kind for ShareLink {
    /// Members create and revoke their links through the dedicated API endpoints for links.
    const RIGHTS: Rights = Rights::Read;
    const PLACEMENT: Placement = Placement::Server;
    const NOT_EXPORTED: Option<&'static str> =
        Some("their secrets are never exported; create new links with `hearth link create`");
    const HAS_FINALIZER: bool = false;
    const GATE: Option<Gate> = Some(check_request);

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        let spec = &new.spec;
        let is_upload = spec.access == LinkAccess::Upload;
        let size = match spec.max_bytes {
            Some(1..=MAX_UPLOAD_BYTES) | None if is_upload == spec.max_bytes.is_some() => None,
            _ if is_upload => Some("must be between 1 byte and 1 TB"),
            _ => Some("is only for a link for uploads; remove it"),
        };
        // The fields that are taken from `spec` here may change. The gate ensures that only the server changes them.
        let is_changed = old.is_some_and(|old| {
            let allowed = ShareLinkSpec {
                share: spec.share.clone(),
                path: spec.path.clone(),
                identity: spec.identity.clone(),
                binding: spec.binding.clone(),
                expires_at: spec.expires_at.clone(),
                disabled: spec.disabled,
                ..old.spec.clone()
            };
            allowed != *spec
        });
        let problems = [
            ("spec", is_changed.then_some("is immutable; revoke the link, and create another")),
            ("spec.access", (is_upload && !spec.is_folder).then_some("can be Upload only for a folder")),
            ("spec.maxBytes", size),
        ];
        let problems =
            problems.into_iter().filter_map(|(field, message)| Some(Problem::new(field, message?)));
        problems.chain(check_dns_label(&spec.share).err().map(|it| Problem::new("spec.share", it))).collect()
    }

    fn extend(info: KindInfo, _: &Settings) -> KindInfo {
        KindInfo { default, write_only_fields: &WRITE_ONLY_FIELDS, ..info }
    }
}
