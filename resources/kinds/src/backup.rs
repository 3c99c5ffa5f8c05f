//! `Backup`: a request to back up the server once, with its progress and result, similar to a Kubernetes Job.
//!
//! The backup is written to a BackupTarget (a restic repository), and consists of items: apps, folders and the server's
//! own settings. The list of restorable backups is read from that repository, not from these objects.

use hearth_meta::name::check_dns_subdomain;
use hearth_meta::{CommonStatus, HasCommonStatus, Problem};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::kind::{Kind, Locality, Placement, Rights};

mod item;
mod run;

pub use item::Item;
pub(crate) use item::check_items;
pub use run::{FileChanges, ItemPhase, ItemStatus, KeptFiles, PruningResult, Run, RunPhase, SharedCopy};

/// A single backup to a BackupTarget. Deleting the object cancels a running backup but removes nothing from
/// the target.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Backup",
    plural = "backups",
    singular = "backup",
    status = "BackupStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Target","type":"string","jsonPath":".spec.target","description":"Name of the BackupTarget"}"#,
    printcolumn = r#"{"name":"Phase","type":"string","jsonPath":".status.phase","description":"Current phase"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct BackupSpec {
    /// Name of the BackupTarget.
    #[schemars(length(min = 1))]
    pub target: String,
    /// Items to back up, such as `app/immich`. Defaults to everything that the target does not exclude.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<String>,
    /// Whether to remove damaged data from the repository first, then read and upload the affected files
    /// again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub repair: bool,
}

/// Observed state of a Backup.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Progress and results of the backup.
    #[serde(flatten)]
    pub run: Run,
}

impl HasCommonStatus for BackupStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl Kind for Backup {
    const HAS_ROUTINE_HISTORY: bool = true;
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;
    const LOCALITY: Locality = Locality::Shared;
    const NOT_EXPORTED: Option<&'static str> = Some("each is one run; export the backup targets instead");

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        let name = new.metadata.name.as_deref().and_then(|name| check_dns_subdomain(name).err());
        let mut problems = Vec::from_iter(name.map(|message| Problem::new("metadata.name", message)));
        problems.extend(check_items("spec.items", &new.spec.items));
        // A partial repair would discard the other items' damaged data, although this machine could still upload it
        // again.
        if new.spec.repair && !new.spec.items.is_empty() {
            problems.push(Problem::new("spec.items", "must be empty in a repair, which needs every item"));
        }
        if old.is_some_and(|old| old.spec != new.spec) {
            problems.push(Problem::new("spec", "is immutable; create another Backup"));
        }
        problems
    }
}
