//! Defines a Container's `status`: what Docker reports about the container, and the history that Docker doesn't keep,
//! such as recent exits and crash loops. A job is a container that runs once until it exits with code 0.

use hearth_meta::text::field;
use hearth_meta::{CommonStatus, HasCommonStatus, Text, Time};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    EarlyCheck, InitialSecret, ListeningPorts, NameServers, OptionalDevice, OutsidePath, PortStatus,
};
use crate::baseline::Baseline;
use crate::fields::Limits;
use crate::image::ImageDatabase;

/// The condition type for a Container, and its App, that fails because it has used too much memory.
pub const OUT_OF_MEMORY: &str = "OutOfMemory";

/// Observed state of a Container.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct ContainerStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Docker's ID of the container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container_id: Option<String>,
    /// How Docker changed the request when Hearth created the container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub baseline: Option<Baseline>,
    /// Docker's ID of the image.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image_id: Option<String>,
    /// Database server in the image, if Hearth recognizes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub database: Option<ImageDatabase>,
    /// The values in Secrets that the database server reads only on its first start. Kept after a Secret is deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub initial_secrets: Vec<InitialSecret>,
    /// State reported by Docker: `created`, `running`, `restarting`, `exited` ...
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
    /// Result of the health check: `starting`, `healthy` or `unhealthy`; absent without a health check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub health: Option<String>,
    /// Set while `health` is based on a check that Hearth ran ahead of Docker.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub early_check: Option<EarlyCheck>,
    /// State of `spec.readinessPort`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<PortStatus>,
    /// Set if `spec.readinessPort` stays closed while the container listens on another port or address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listening: Option<ListeningPorts>,
    /// Exit code of the last run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exit_code: Option<i64>,
    /// How the container last exited. Kept after the container starts again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_exit: Option<LastExit>,
    /// Time at which the container was last killed because it did not stop within its grace period. Kept after the
    /// container is replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub killed_at: Option<Time>,
    /// Number of restarts by Docker.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restarts: Option<i64>,
    /// How often the container was seen to exit because it used too much memory. Kept after the container is replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub out_of_memory_kills: Option<i64>,
    /// Times at which the container exited within the last minute, oldest first; at most six.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<hearth_meta::schema_types::DateTime>")]
    pub recent_deaths: Vec<Time>,
    /// Set when the container exited more than five times within a minute, until it has run for five minutes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crash_loop: Option<CrashLoop>,
    /// Time of the last start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub started_at: Option<Time>,
    /// Times at which it first passed its health check or listened on a port: after its first start, and after its latest start.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<hearth_meta::schema_types::DateTime>")]
    pub ready_at: Vec<Time>,
    /// Time at which the job completed. Kept because the container itself may be pruned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub completed_at: Option<Time>,
    /// Hash of the spec that the job completed for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub completed_for: Option<String>,
    /// How the last run ended. Only for containers that may complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_run: Option<LastRun>,
    /// Time at which Hearth started waiting for the container to become healthy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub waiting_since: Option<Time>,
    /// The containers of a replicated service. While the service is not ready, this includes the last one
    /// that exited.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replicas: Vec<super::Replica>,
    /// IP addresses of the container.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Address>,
    /// DNS servers of a service that has outbound network access.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name_servers: Option<NameServers>,
    /// The devices that the container can run without.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub optional_devices: Vec<OptionalDevice>,
    /// Up to ten paths at which the container has data outside its volumes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outside_data: Vec<OutsidePath>,
    /// Directories on the machine with files from outside the app's volumes that no container could take over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files_set_aside: Vec<String>,
    /// Limits that are in effect, including defaults.
    #[serde(default, skip_serializing_if = "Limits::is_empty")]
    pub limits: Limits,
    /// Settings that have no effect on this machine.
    #[serde(flatten, with = "field::warnings", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub warnings: Vec<Text>,
}

/// How a container exited.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LastExit {
    /// Time at which it exited.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub at: Time,
    /// Exit code, or 128 plus the number of the signal that killed it; absent if Docker no longer had a
    /// record of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exit_code: Option<i64>,
    /// Whether it was killed because it used too much memory.
    #[serde(default)]
    pub out_of_memory: bool,
}

/// Details of a container that exits repeatedly.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CrashLoop {
    /// Time at which the crash loop was detected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub since: Option<Time>,
    /// Whether the container is running again, but has not run for five minutes yet.
    #[serde(default)]
    pub recovering: bool,
}

/// How the last run of a container ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LastRun {
    /// Time at which it ended.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub ended_at: Time,
    /// What ended it.
    #[serde(default)]
    pub cause: ExitCause,
    /// How many runs in a row were interrupted before the job could complete.
    #[serde(default)]
    pub interruptions: i64,
}

/// What ended a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ExitCause {
    /// The program exited on its own, or was killed outside Docker.
    Program,
    /// It was stopped or killed through Docker.
    Stopped,
    /// Docker no longer has a record of the cause, for example because of a later restart.
    #[default]
    Unknown,
}

/// An IP address on a network.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Address {
    /// Name of the Network.
    pub network: String,
    /// IP address.
    pub ip: String,
}

impl HasCommonStatus for ContainerStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}
