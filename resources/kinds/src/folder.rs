//! `Folder`: a directory of users' files that apps can be granted access to. Hearth never deletes the files.
//!
//! A Disk is a mounted file system that can store Folders, and a Share offers a Folder over SMB. The data disk is the
//! file system that holds Hearth's own data.

use std::collections::BTreeMap;

use hearth_meta::labels::ACCEPTED;
use hearth_meta::name::check_dns_label;
use hearth_meta::resource::Gate;
use hearth_meta::{CommonStatus, HasCommonStatus, KindInfo, Problem, Time};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::disk;
use crate::health_issue::gates;
use crate::kind::{Kind, Locality, Placement, Rights};
use crate::paths::split_reference;

/// A Folder that every household has.
pub struct StandardFolder {
    pub name: &'static str,
    pub description: &'static str,
    /// The directories that it is created with.
    pub subfolders: &'static [&'static str],
}

pub const STANDARD_FOLDERS: [StandardFolder; 3] = [
    StandardFolder {
        name: "media",
        description: "Movies, series, music and downloads",
        subfolders: &["audiobooks", "books", "comics", "downloads", "movies", "music", "podcasts", "series"],
    },
    StandardFolder { name: "photos", description: "Photos and home videos", subfolders: &[] },
    StandardFolder { name: "documents", description: "Documents and scans", subfolders: &[] },
];

/// Top-level directories that cannot be Folders. An app that can write to one of them can take over the machine or an
/// account.
pub(crate) const SYSTEM_DIRECTORIES: &str =
    "bin boot dev etc home lib lib32 lib64 libx32 opt proc root run sbin snap sys usr var";

/// The limit on a subfolder's name, which becomes part of a file name together with its Folder's name.
const MAX_SUBFOLDER_BYTES: usize = 100;

/// Desired state of a Folder.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Folder",
    plural = "folders",
    singular = "folder",
    namespaced,
    status = "FolderStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Path","type":"string","jsonPath":".status.path","description":"Path on the machine"}"#,
    printcolumn = r#"{"name":"Used-By","type":"string","jsonPath":".status.usedBy","description":"Apps and Shares that use it"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct FolderSpec {
    /// What the folder is for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// Existing directory to use, such as `/mnt/disk/media`. Its files keep their owners and permissions. Its
    /// parent directories must be owned by root or by an account that can become root. Defaults to a
    /// directory that Hearth creates. Changing it does not move any files. If omitted later, the current value
    /// is kept. An empty string selects the default again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// Name of the Disk for the directory that Hearth creates. Defaults to Hearth's data disk. Changing it
    /// moves the files. If omitted later, the current value is kept. An empty string selects the data disk again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<String>,
    /// Whether to back up a folder whose `path` is on a network share Disk. Until this is set, the folder isn't
    /// backed up, and is rated `Undecided` if an app or a user can write to it. A manifest that omits the field keeps
    /// its value. All other Folders are backed up without this setting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub back_up: Option<bool>,
    /// Name of the Machine that stores the files. Defaults to `main`. Immutable. Only apps on that machine
    /// can use the Folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
}

/// Observed state of a Folder.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct FolderStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Path on the machine at which the directory was last found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// Mount point of the disk on which the directory was last found. Apps wait while nothing is mounted there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<String>,
    /// UUID of the file system on which `spec.path` was last found, if it is known. A backup of another file system doesn't
    /// count as a backup of this folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_system_uuid: Option<String>,
    /// File system UUIDs of the Disks on which the data was last found, by Disk name. Hearth doesn't erase their drives,
    /// even after the Disks are removed.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub disk_uuids: BTreeMap<String, String>,
    /// Name of the Disk that holds the files. It differs from `spec.storage` until a move is complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<String>,
    /// Apps and Shares in the same namespace that use the folder, such as `app/jellyfin` and `share/movies`,
    /// as well as `mediaserver/home`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub used_by: Vec<String>,
    /// The last few directories that the folder used before `spec.path` was changed, oldest first. Their
    /// files were not moved, and are no longer shared or backed up.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_paths: Vec<FormerPath>,
}

/// A directory that a Folder no longer uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FormerPath {
    /// Value for the `hearth.dev/accepted` annotation, which dismisses the warning about this directory and
    /// earlier ones.
    pub id: String,
    /// Path on the machine.
    pub path: String,
    /// Time at which the Folder stopped using it.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
}

impl Folder {
    /// Returns the directory whose files are left behind once the spec takes effect. A move to another Disk leaves no
    /// files behind.
    pub fn abandoned_path(&self) -> Option<&str> {
        let current = self.status.as_ref()?.path.as_deref()?;
        let is_kept = match &self.spec.path {
            Some(path) => std::path::Path::new(current).starts_with(path),
            None => self.is_default_path(current),
        };
        (!is_kept).then_some(current)
    }

    /// Whether a path is the directory that Hearth creates for this Folder, on any disk.
    pub fn is_default_path(&self, path: &str) -> bool {
        let [namespace, name] =
            [&self.metadata.namespace, &self.metadata.name].map(|part| part.as_deref().unwrap_or_default());
        path.ends_with(&format!("/folders/{namespace}/{name}"))
    }

    /// The former paths whose warning no admin has dismissed.
    pub fn left_behind(&self) -> &[FormerPath] {
        let all = self.status.as_ref().map_or(&[][..], |status| &status.former_paths);
        let accepted = self.metadata.annotations.as_ref().and_then(|annotations| annotations.get(ACCEPTED));
        &all[all.iter().rposition(|former| Some(&former.id) == accepted).map_or(0, |index| index + 1)..]
    }
}

impl HasCommonStatus for FolderStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl Kind for Folder {
    const RIGHTS: Rights = Rights::Read;
    /// The agent's copy includes the last known location, so that an agent that lost its store doesn't replace a
    /// missing directory with an empty one.
    const PLACEMENT: Placement =
        Placement::Agent { status_fields: &["path", "disk", "fileSystemUuid", "diskUuids"] };
    const LOCALITY: Locality = Locality::Placed;
    const GATE: Option<Gate> = Some(|new, old, list| {
        crate::placement::check_storage(new, old, list)
            .or_else(|| disk::gates::check_folder(new, old, list))
            .or_else(|| gates::check_folder(new, old, list))
    });

    fn extend(info: KindInfo, _: &crate::Settings) -> KindInfo {
        let default = |new: &mut serde_json::Value, old: Option<&serde_json::Value>| {
            crate::placement::keep_node(new, old);
            crate::placement::remove_empty_locations(new);
        };
        let keep_omitted = |new: &mut Value, old: &Value| {
            crate::placement::keep_folder_location(new, old);
            keep_backup_choice(new, old);
        };
        KindInfo { default, keep_omitted, ..info }
    }

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let name =
            new.metadata.name.as_deref().and_then(|name| hearth_meta::name::check_chosen_name(name).err());
        let path = new.spec.path.as_deref().and_then(check_folder_path);
        let name = name.map(|message| Problem::new("metadata.name", message));
        let storage = new.spec.storage.as_deref().and_then(|disk| match new.spec.path {
            Some(_) => Some("cannot be combined with spec.path, whose files Hearth never moves".to_owned()),
            None => check_dns_label(disk).err(),
        });
        let others = [("spec.path", path), ("spec.storage", storage)].into_iter();
        name.into_iter()
            .chain(others.filter_map(|(field, message)| Some(Problem::new(field, message?))))
            .collect()
    }
}

/// Keeps `spec.backUp` if a manifest omits it, so that applying the manifest doesn't stop backups or discard an admin's
/// decision.
fn keep_backup_choice(new: &mut Value, old: &Value) {
    let stored = old["spec"].get("backUp");
    if let Some(choice) = stored.filter(|_| new["spec"].is_object() && new["spec"]["backUp"].is_null()) {
        new["spec"]["backUp"] = choice.clone();
    }
}

/// Returns why a directory cannot be a Folder. Subdirectories of `/opt` and of a home directory are allowed, unless
/// they are hidden like `.ssh`.
pub fn check_folder_path(path: &str) -> Option<String> {
    let parts = Vec::from_iter(path.split('/').skip(1));
    let is_part = matches!(parts[..], ["opt", _, ..] | ["home", _, _, ..]) && !path.contains("/.");
    check_path(path, if is_part { "" } else { SYSTEM_DIRECTORIES }, "/mnt/disk/media")
}

/// Checks the reference to a Folder and its path in a container.
pub(crate) fn check_mount(field: &str, reference: &str, path: &str) -> Vec<Problem> {
    let path = check_path(path, "dev proc sys", "/media")
        .map(|message| Problem::new(format!("{field}.path"), message));
    check_reference(field, reference).into_iter().chain(path).collect()
}

/// Checks the Folder reference in `<field>.folder`.
pub(crate) fn check_reference(field: &str, reference: &str) -> Option<Problem> {
    let (name, subfolder) = split_reference(reference);
    let is_subfolder_valid =
        name == reference || is_file_name(subfolder) && subfolder.len() <= MAX_SUBFOLDER_BYTES;
    (check_dns_label(name).is_err() || !is_subfolder_valid).then(|| {
        let message = format!(
            "{reference:?} must name a Folder or a directory in it, such as media or media/movies; for a path of the \
             machine, create a Folder with spec.path"
        );
        Problem::new(format!("{field}.folder"), message) })
}

/// Returns why a path is not allowed. `reserved` lists the forbidden top-level directories, separated by spaces.
pub(crate) fn check_path(path: &str, reserved: &str, example: &str) -> Option<String> {
    let Some(relative) = path.strip_prefix('/').filter(|path| path.split('/').all(is_file_name)) else {
        return Some(format!(
            "{path:?} must be an absolute path without . or .. or a final /, such as {example}"
        ));
    };
    let top = reserved.split(' ').find(|top| relative.split('/').next() == Some(top))?;
    Some(format!("must not be in /{top}, which the system depends on; use a path such as {example}"))
}

pub(crate) fn is_file_name(name: &str) -> bool {
    !["", ".", ".."].contains(&name) && !name.contains(|c: char| c == '/' || c.is_control())
}
