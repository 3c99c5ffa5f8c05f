//! `Volume`: a directory on the host that is mounted into an app's containers and holds the app's data. If the
//! directory disappears, Hearth doesn't recreate it automatically, because the app would then start with empty data and
//! hide the loss.

use std::collections::BTreeMap;

use hearth_meta::{CommonStatus, HasCommonStatus, Problem, Time};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::folder::check_reference;
use crate::kind::{AppPart, Kind, Locality, Placement, Rights};
use crate::policy::{DataPolicy, DriftPolicy};

/// Desired state of a Volume.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Volume",
    plural = "volumes",
    singular = "volume",
    shortname = "vol",
    category = "all",
    namespaced,
    status = "VolumeStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Path","type":"string","jsonPath":".status.hostPath","description":"Path on the host"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct VolumeSpec {
    /// Directory that the data belongs to: the UID of the App, or a name reserved for Hearth.
    #[schemars(length(min = 1))]
    pub instance: String,
    /// Path under `data/` in that directory.
    #[schemars(length(min = 1))]
    pub path: String,
    /// A Folder, or a subdirectory of one, that takes over this directory's data and is used in its place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// Whether the data is included in snapshots and backups.
    #[serde(default)]
    pub class: VolumeClass,
    /// Owner of the directory. If absent, the app sets it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<Owner>,
    /// Mode of the directory in octal, such as `0700`. If absent, the app sets it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<String>,
    /// What happens to the data when the Volume is deleted.
    #[serde(default)]
    pub data_policy: DataPolicy,
    /// What happens when the owner or mode is changed outside Hearth.
    #[serde(default)]
    pub drift_policy: DriftPolicy,
}

/// Whether data is included in snapshots and backups.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum VolumeClass {
    /// Included in snapshots and backups.
    #[default]
    Data,
    /// Excluded, because the app can recreate it.
    Cache,
}

/// Owner of a directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Owner {
    /// User ID.
    #[schemars(range(min = 0, max = 4294967294i64))]
    pub uid: i64,
    /// Group ID.
    #[schemars(range(min = 0, max = 4294967294i64))]
    pub gid: i64,
}

/// Observed state of a Volume.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct VolumeStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Path on the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host_path: Option<String>,
    /// Time at which the directory was created. If the directory is missing later, the data was lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub made_at: Option<Time>,
    /// Identifies the directory on the disk. It changes when the directory is replaced, even by an exact copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub directory_id: Option<String>,
    /// File system UUIDs of the Disks on which the data was last found, by Disk name. Hearth doesn't erase their drives,
    /// even after the Disks are removed.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub disk_uuids: BTreeMap<String, String>,
    /// The Folder that has taken over the data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// Current owner of the directory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<Owner>,
    /// Current mode of the directory, in octal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<String>,
    /// Size of the data, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes: Option<i64>,
    /// Time at which the size was measured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub measured_at: Option<Time>,
}

impl HasCommonStatus for VolumeStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl VolumeSpec {
    pub fn mode_bits(&self) -> Option<u32> {
        self.mode.as_deref().and_then(|mode| u32::from_str_radix(mode, 8).ok())
    }
}

/// Limits of the Linux backend.
const MAX_PATH_PARTS: usize = 8;
const MAX_PART_LENGTH: usize = 220;

impl Kind for Volume {
    /// Members may not create Volumes, because they could mount other users' data.
    const RIGHTS: Rights = Rights::DecideDrift;
    const PLACEMENT: Placement = Placement::Declared { status_fields: &["diskUuids"] };
    const LOCALITY: Locality = Locality::Placed;
    const APP_PART: Option<AppPart> =
        Some(AppPart { restore_order: 3, is_running: false, recorded_status: Some(&["madeAt", "folder"]) });

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        let spec = &new.spec;
        let mut problems = path_problems("spec.path", &spec.path);
        problems.extend(instance_problem(&spec.instance));
        problems.extend(spec.folder.as_ref().and_then(|folder| check_reference("spec", folder)));
        if let Some(mode) = &spec.mode
            && spec.mode_bits().is_none_or(|bits| bits > 0o7777)
        {
            problems
                .push(Problem::new("spec.mode", format!("{mode:?} is not an octal mode such as \"0700\"")));
        }
        if let Some(old) = old
            && (old.spec.path != spec.path || old.spec.instance != spec.instance)
        {
            problems.push(Problem::new(
                "spec.path",
                "is immutable, because the data would stay at the old path; create another Volume",
            ));
        }
        problems
    }
}

pub(crate) fn path_problems(field: &str, path: &str) -> Vec<Problem> {
    let mut problems = Vec::new();
    if !path.split('/').all(is_plain) {
        problems.push(Problem::new(field, format!("{path:?} must be a relative path without . or ..")));
    }
    if path.split('/').count() > MAX_PATH_PARTS || path.split('/').any(|part| part.len() > MAX_PART_LENGTH) {
        let message = format!("may have at most {MAX_PATH_PARTS} parts of at most {MAX_PART_LENGTH} bytes");
        problems.push(Problem::new(field, message));
    }
    if path.split('/').any(|part| part.starts_with(".hearth-")) {
        problems.push(Problem::new(
            field,
            "must not contain a part that starts with .hearth-, which is reserved for Hearth",
        ));
    }
    problems
}

pub(crate) fn instance_problem(instance: &str) -> Option<Problem> {
    let is_invalid = instance.contains('/') || !is_plain(instance);
    is_invalid.then(|| Problem::new("spec.instance", "must be a single name without /"))
}

fn is_plain(name: &str) -> bool {
    !matches!(name, "" | "." | "..")
}
