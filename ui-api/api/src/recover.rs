//! `GET /hearth/v1/recover`, `POST /hearth/v1/recover/adopt` and `GET /hearth/v1/copies`: where the store and the
//! machine do not match, and what can repair that.

use hearth_meta::Text;
pub use hearth_meta::orphans::{Orphan, OrphanGroup, OrphanSet};
use hearth_meta::text::field;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub struct RecoveryStatus {
    /// Why the server makes no changes until an admin accepts its configuration database.
    pub observe_only: Option<String>,
    pub lineage: String,
    pub resource_version: String,
    pub orphans: Vec<OrphanCount>,
    /// The orphans that are waiting for a decision, by kind.
    // The released schema leaves the items open.
    #[schemars(with = "Vec<Value>")]
    pub questions: Vec<OrphanGroup>,
    pub paused: Vec<String>,
    pub volumes: Vec<LostVolume>,
    pub secrets: Vec<MissingSecret>,
    /// What is wrong with the disk.
    pub disk: Option<String>,
    pub copies: CopyStatus,
    /// The tokens that become valid when the configuration database is accepted; present only until then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tokens: Option<Vec<String>>,
    /// The access that accepting the configuration database revokes, one line each. The response to accepting lists
    /// what was revoked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub revocations: Vec<String>,
    /// Why the machine could not be read. The fields below are then absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unavailable: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub foreign: Option<Vec<ForeignStore>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instances: Option<Vec<UnownedInstance>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept: Option<Vec<KeptResource>>,
    /// The number of Hearth's own resources, such as the proxy, that were created under another configuration
    /// database.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub system_resources: Option<usize>,
    /// Why joined machines could not be read, one sentence each. `instances` omits those machines.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unavailable_machines: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OrphanCount {
    pub kind: String,
    pub orphans: usize,
    /// Why the orphans are kept.
    pub breaker: Option<String>,
}

/// A Volume whose data is missing or does not belong to it.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct LostVolume {
    pub name: String,
    pub reason: String,
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
}

/// A missing Secret key that an app refers to.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MissingSecret {
    pub name: String,
    pub key: String,
    pub app: String,
}

/// The status of the automatic copies of the configuration database.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct CopyStatus {
    pub newest: Option<String>,
    /// Why the last copy failed.
    pub failing: Option<String>,
}

/// Resources that belong to another configuration database. Hearth never changes them.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ForeignStore {
    pub lineage: String,
    #[serde(rename = "things")]
    pub resources: Vec<String>,
}

/// The directory of an app that has no object.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UnownedInstance {
    pub name: String,
    /// `NAMESPACE/NAME`, if it has a record.
    pub app: Option<String>,
    pub deleted: bool,
    pub lineage: Option<String>,
    pub folders: Vec<String>,
    /// Why its record cannot be read.
    pub unreadable: Option<String>,
    /// The joined machine that it is on; absent for `main`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
}

/// A resource that is kept until its object is recreated.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeptResource {
    pub kind: String,
    pub name: String,
    pub uid: String,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AdoptionReport {
    pub adopted: Vec<String>,
    pub refused: Vec<RefusedItem>,
    pub missing: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct RefusedItem {
    pub item: String,
    #[serde(flatten, with = "field::reason")]
    #[schemars(!flatten, with = "Text")]
    pub reason: Text,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StoreCopies {
    /// The copies, oldest first.
    pub copies: Vec<StoreCopy>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StoreCopy {
    pub path: String,
    pub time: String,
    pub interval: String,
    pub resource_version: String,
    pub bytes: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AdoptRequest {
    /// Each is `app/NAME`, `app/NAMESPACE/NAME`, a UID, `volume/NAME` or `system`. An empty list selects everything on
    /// the main server except deleted apps.
    pub items: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrphanRequest {
    /// The kind of the orphans' missing objects.
    pub kind: String,
    pub decision: OrphanDecision,
    /// The ID of the set of orphans.
    pub set: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum OrphanDecision {
    Remove,
    /// Keep the orphans, and do not ask again.
    Keep,
}
