//! `Restore`: a one-time request to restore files, an app or the whole server from a backup.
//!
//! A BackupTarget is the restic repository with the backups, and an item is an app, a folder or `home` (the whole
//! server). An app's `State` data is what a rollback restores, and its `Files` data is users' files. After a restore of
//! the whole server, the dashboard shows a checklist of the remaining manual steps.

use hearth_meta::labels::{ACCEPTED, DISCARD_KEPT_FILES};
use hearth_meta::name::{check_dns_label, check_slug};
use hearth_meta::{CommonStatus, HasCommonStatus, Problem};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backup::{Item, KeptFiles, Run};
use crate::kind::{Kind, Locality, Placement, Rights};

pub const MAX_PATHS: usize = 1000;
/// Precedes the date in the name of a changed file that a restore has kept.
pub const KEPT_MARK: &str = "before-restore-";
/// Annotation on the Namespace `system`: the [`ChecklistRecord`] as JSON, until the checklist is dismissed.
pub const CHECKLIST: &str = "hearth.dev/restore-checklist";

/// The facts about a backup that the checklist after a restore needs. The rest of the checklist is derived from the
/// current objects.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ChecklistRecord {
    /// The name of the latest Restore of the whole server.
    pub restore: String,
    pub restored_at: Option<hearth_meta::Time>,
    /// Whether the backup came from another installation.
    pub is_new_server: bool,
    /// The hostname of that installation, as a DNS label.
    pub hostname: Option<String>,
    /// The names of the API tokens that the backed-up server had.
    pub tokens: Vec<String>,
    /// The VPN devices that could not be restored, each as `NAMESPACE/NAME`.
    pub lost_devices: Vec<String>,
    /// Whether the backup was made by a version that saved neither VPN devices nor share links.
    pub lacks_access: bool,
}

/// A one-time restore from a BackupTarget.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Restore",
    plural = "restores",
    singular = "restore",
    status = "RestoreStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Item","type":"string","jsonPath":".spec.item","description":"Item being restored"}"#,
    printcolumn = r#"{"name":"Phase","type":"string","jsonPath":".status.phase","description":"Current phase"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct RestoreSpec {
    /// Name of the BackupTarget.
    #[schemars(length(min = 1))]
    pub target: String,
    /// Name of the backup, as listed by `hearth backup show`. Defaults to this installation's newest good
    /// backup that contains the item.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<String>,
    /// Uses only backups from the installation with this ID, as listed by `hearth backup show`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub installation: Option<String>,
    /// The exact snapshots to restore, one per item, so that a later backup does not affect the restore.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub snapshots: Vec<String>,
    /// What to restore, such as `app/immich` or `folder/photos`. `home` restores everything in a backup that
    /// this machine does not have, including users and their passwords.
    pub item: String,
    /// Restores only these files and directories, relative to the folder or to the app's data.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub paths: Vec<String>,
    /// Name of a new App to create alongside the original. The copy gets the `State` data, but no internet
    /// access, no granted permissions and no `Files` data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub r#as: Option<String>,
    /// What happens to a file that was changed after the backup. Files that were added since always stay.
    #[serde(default)]
    pub changed_files: ChangedFiles,
    /// Whether to replace the app's shared database even if its current data cannot be saved first, in which
    /// case that data is lost. Otherwise, such a restore fails and the app keeps its `State` data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub discard_database: bool,
    /// Whether this is a restore test. A test reads back part of the repository, starts a copy of the app on
    /// an isolated network, and then removes the copy. For the item `home`, it only reads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub test: bool,
    /// The Machine to restore the app or folder to, instead of its original machine. If the item still exists
    /// and this is neither a copy nor a test, the original machine must be disconnected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// Disks that are permanently lost. This is the only field that can be changed; set it to resume a
    /// Restore that is waiting for a disk.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_disks: Vec<LostDisk>,
}

/// A Disk that is permanently lost. The restore removes it unless it is mounted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LostDisk {
    /// Name of the Disk.
    pub name: String,
    /// Name of the Disk that receives the lost disk's data. Defaults to the disk that holds Hearth's own
    /// data, or to the other disks in a storage pool.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// What happens to a file that was changed after the backup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ChangedFiles {
    /// The changed file is kept next to the restored file, with `before-restore` and the date in its name.
    #[default]
    Keep,
    /// The restored file replaces the changed file.
    Replace,
}

/// Observed state of a Restore.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RestoreStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Progress and results of the restore.
    #[serde(flatten)]
    pub run: Run,
}

impl HasCommonStatus for RestoreStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

/// Converts a file name to the form that backups list and `spec.paths` accepts: each byte that is not valid UTF-8
/// becomes a replacement character.
pub fn lossy_name(name: &[u8]) -> String {
    let replaced = |bytes: &[u8]| char::REPLACEMENT_CHARACTER.to_string().repeat(bytes.len());
    name.utf8_chunks().map(|chunk| chunk.valid().to_owned() + &replaced(chunk.invalid())).collect()
}

impl RestoreSpec {
    pub fn is_whole_home(&self) -> bool {
        self.item == "home" && !self.test
    }
}

impl Restore {
    /// Returns the changed files that the Restore has kept, once it has finished.
    pub fn kept_files(&self) -> Option<&KeptFiles> {
        self.status.as_ref().filter(|status| status.run.is_finished())?.run.kept_files.as_ref()
    }

    pub fn discards_kept_files(&self) -> bool {
        let value = self.metadata.annotations.as_ref().and_then(|all| all.get(DISCARD_KEPT_FILES));
        value.is_some_and(|value| value == "true")
    }

    /// Whether it has kept files that an admin has neither discarded nor chosen to keep.
    pub fn awaits_decision(&self) -> bool {
        let is_accepted = self.metadata.annotations.as_ref().is_some_and(|all| all.contains_key(ACCEPTED));
        self.kept_files().is_some() && (!is_accepted || self.discards_kept_files())
    }
}

impl Kind for Restore {
    const HAS_ROUTINE_HISTORY: bool = true;
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Declared { status_fields: &[] };
    const LOCALITY: Locality = Locality::Shared;
    const NOT_EXPORTED: Option<&'static str> = Some("each is one request, which must not be repeated");

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        let (spec, mut problems) = (&new.spec, Vec::new());
        let mut add = |field: &str, message: &str| problems.push(Problem::new(field, message));
        match spec.item.parse() {
            Err(message) => add("spec.item", &message),
            Ok(Item::Home) if !spec.paths.is_empty() => {
                add("spec.paths", "needs a folder or an app as spec.item")
            }
            Ok(Item::Home | Item::Folder { .. }) if spec.r#as.is_some() => {
                add("spec.as", "needs an app as spec.item")
            }
            Ok(Item::Folder { .. }) if spec.test => add("spec.test", "needs an app or home as spec.item"),
            Ok(_) => {}
        }
        if [!spec.paths.is_empty(), spec.r#as.is_some(), spec.test].into_iter().filter(|it| *it).count() > 1 {
            add("spec", "may have only one of paths, as and test");
        }
        if let Some(Err(message)) = spec.r#as.as_deref().map(check_slug) {
            add("spec.as", &message);
        }
        if let Some(Err(message)) = spec.node.as_deref().map(crate::machine::check_name) {
            add("spec.node", &message);
        }
        if spec.node.is_some() && (spec.item == "home" || !spec.paths.is_empty()) {
            add("spec.node", "needs a whole app or a whole folder as spec.item");
        }
        if spec.paths.len() > MAX_PATHS {
            add("spec.paths", &format!("may have at most {MAX_PATHS} entries; name their directory instead"));
        }
        let is_name = |name: &str| !["", ".", ".."].contains(&name) && !name.contains('\0');
        for (index, _) in spec.paths.iter().enumerate().filter(|(_, path)| !path.split('/').all(is_name)) {
            add(
                &format!("spec.paths[{index}]"),
                "must be a relative path without . or .., such as 2026/beach.jpg",
            );
        }
        if old.is_some_and(|old| {
            RestoreSpec { lost_disks: spec.lost_disks.clone(), ..old.spec.clone() } != *spec
        }) {
            add("spec", "is immutable; create another Restore");
        }
        problems.extend(check_lost_disks(spec));
        problems
    }
}

fn check_lost_disks(spec: &RestoreSpec) -> impl Iterator<Item = Problem> {
    spec.lost_disks.iter().enumerate().filter_map(|(index, LostDisk { name, to })| {
        let count = |name: &String| spec.lost_disks.iter().filter(|it| it.name == *name).count();
        let message = match [name].into_iter().chain(to).find_map(|name| check_dns_label(name).err()) {
            _ if spec.test || spec.r#as.is_some() || !spec.paths.is_empty() => {
                "requires the restore of a whole server, app or folder, and not a copy or a test".into()
            }
            Some(message) => message,
            None if count(name) > 1 => format!("names the disk {name} twice"),
            None => {
                format!("cannot put anything on {}, which is lost", to.as_ref().filter(|to| count(to) > 0)?)
            }
        };
        Some(Problem::new(format!("spec.lostDisks[{index}]"), message))
    })
}
