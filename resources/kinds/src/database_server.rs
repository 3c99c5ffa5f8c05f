//! `DatabaseServer`: a database server of one engine and major version, which the apps on a machine share. It is
//! created when the first Database needs it.
//!
//! A Database is one app's database and account on such a server. A Volume is a data directory, and its `spec.instance`
//! names the parent directory that it is stored in.

use std::collections::BTreeMap;

use hearth_meta::database::ManagedEngine;
use hearth_meta::labels::SERVER_BUILD;
use hearth_meta::node::MAIN;
use hearth_meta::{CommonStatus, HasCommonStatus, ObjectMeta, Problem};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::fields::Limits;
use crate::kind::{Kind, Locality, Placement, Rights};

/// The `spec.instance` of every database server's Volume. Each Volume uses its server's name as its own name and path.
pub const INSTANCE: &str = "databases";

/// The value of the annotation `hearth.dev/server-build`: a build that has reached an app's minimum age.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ServerBuild {
    pub digest: String,
    /// The older build that the image's tag names on the server's machine.
    pub tag_digest: String,
}

impl ServerBuild {
    /// Returns the chosen digest, unless the tag has been pulled again since. The tag then names the latest build.
    pub fn chosen_digest(server: &ObjectMeta, tag_digest: &str) -> Option<String> {
        let build: Self = serde_json::from_str(server.annotations.as_ref()?.get(SERVER_BUILD)?).ok()?;
        (build.tag_digest == tag_digest).then_some(build.digest)
    }

    pub fn annotation(&self) -> String {
        serde_json::json!(self).to_string()
    }
}

/// Desired state of a DatabaseServer.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "DatabaseServer",
    plural = "databaseservers",
    singular = "databaseserver",
    status = "DatabaseServerStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Running","type":"boolean","jsonPath":".status.running","description":"Whether it accepts connections"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
pub struct DatabaseServerSpec {
    /// PostgreSQL or MariaDB.
    pub engine: ManagedEngine,
    /// Major version of the engine.
    #[schemars(range(min = 1, max = 99))]
    pub version: i32,
    /// Resource limits for the server. Unlimited by default.
    #[serde(default, skip_serializing_if = "Limits::is_empty")]
    pub resources: Limits,
    /// Name of the Machine whose apps use this server. Defaults to `main`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
}

/// Observed state of a DatabaseServer.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct DatabaseServerStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Whether the server accepts connections.
    #[serde(default)]
    pub running: bool,
    /// Accounts that are configured as their Database specifies, each with a hash of that configuration.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub accounts: BTreeMap<String, String>,
}

impl HasCommonStatus for DatabaseServerStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

/// Returns a server's name on the machine `node`, such as `postgresql-17-on-attic`.
pub fn name_on(name: String, node: &str) -> String {
    if node == MAIN { name } else { format!("{name}-on-{node}") }
}

impl Kind for DatabaseServer {
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;
    const LOCALITY: Locality = Locality::Placed;
    /// No cleanup is needed: the server's containers are deleted as its dependents, and its Volume is always kept.
    const HAS_FINALIZER: bool = false;

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let DatabaseServerSpec { engine, version, resources, node } = &new.spec;
        let mut problems = resources.check("spec.resources");
        problems.extend(engine.check_version("spec.version", *version));
        let name = name_on(engine.server_name(*version), node.as_deref().unwrap_or(MAIN));
        if !engine.is_shared() {
            problems.push(Problem::new(
                "spec.engine",
                "cannot be Valkey, of which each app has its own instance",
            ));
        } else if new.metadata.name.as_ref() != Some(&name) {
            problems
                .push(Problem::new("metadata.name", format!("must be {name}, after its engine and version")));
        }
        problems
    }
}
