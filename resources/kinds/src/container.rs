//! `Container`: the desired state of one Docker container, with all values resolved. The App controller creates one for
//! each service, and Hearth creates others for itself. Users rarely write them.

use hearth_meta::members::Exists;
use hearth_meta::{GRANTABLE_CAPABILITIES, KindInfo, Problem};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

mod environment;
mod firewall;
mod health_check;
mod initial_settings;
mod lifecycle;
mod mounted_file;
mod mounts;
mod name_servers;
mod networking;
mod optional_devices;
mod outside_data;
mod readiness;
mod replicas;
mod rules;
mod runtime_options;
mod status;

pub use environment::{EnvPart, EnvSource, EnvVar};
pub use firewall::Firewall;
pub use health_check::HealthCheck;
pub(crate) use initial_settings::check_secret;
pub use initial_settings::{InitialSecret, InitialSetting, initial_settings};
pub use lifecycle::{ContainerType, Dependency, DependencyCondition, Restart, Stop};
pub use mounted_file::{AppFile, MountedFile};
pub use mounts::{FolderMount, Mount, Tmpfs};
pub use name_servers::NameServers;
pub use networking::{NetworkLink, PublishedPort};
pub use optional_devices::OptionalDevice;
pub use outside_data::OutsidePath;
pub use readiness::{EarlyCheck, ListeningPorts, PortState, PortStatus};
pub use replicas::{MAX_REPLICAS, Replica};
pub use rules::is_reserved;
pub use runtime_options::{ExtraHost, RuntimeOptions, Ulimit};
pub use status::{Address, ContainerStatus, CrashLoop, ExitCause, LastExit, LastRun, OUT_OF_MEMORY};

use crate::Settings;
use crate::fields::{Label, Limits};
use crate::kind::{AppPart, Kind, Locality, Placement, Rights};
use crate::members::is_own_folder;
use crate::policy::{DriftPolicy, Power};

/// Desired state of a Container. Field names follow Compose.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Container",
    plural = "containers",
    singular = "container",
    shortname = "ct",
    category = "all",
    namespaced,
    status = "ContainerStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"State","type":"string","jsonPath":".status.state","description":"State reported by Docker"}"#,
    printcolumn = r#"{"name":"Health","type":"string","jsonPath":".status.health","description":"Result of the health check"}"#,
    printcolumn = r#"{"name":"Restarts","type":"integer","jsonPath":".status.restarts","description":"Number of restarts by Docker"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#,
    printcolumn = r#"{"name":"Image","type":"string","jsonPath":".spec.image.ref","priority":1,"description":"Container image"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct ContainerSpec {
    /// Image to run.
    pub image: ImagePin,
    /// Command. Defaults to the image's command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<Vec<String>>,
    /// Entrypoint. Defaults to the image's entrypoint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entrypoint: Option<Vec<String>>,
    /// Working directory. Defaults to the image's working directory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub working_dir: Option<String>,
    /// User to run as. Defaults to the image's user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Environment variables, in addition to those of the image.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub env: Vec<EnvVar>,
    /// Volumes to mount.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<Mount>,
    /// Shared folders to mount.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub folders: Vec<FolderMount>,
    /// In-memory file systems to mount.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tmpfs: Vec<Tmpfs>,
    /// Configs and secrets to mount as files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<MountedFile>,
    /// Whether the root file system is read-only.
    #[serde(default)]
    pub read_only_root: bool,
    /// Networks to connect to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<NetworkLink>,
    /// Whether to use the host network instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub host_network: bool,
    /// Name of a Container in the same namespace whose network stack to use instead. This container restarts
    /// whenever that one does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network_of: Option<String>,
    /// Health check. Defaults to the image's health check, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub health: Option<HealthCheck>,
    /// Containers that must reach a condition before this one starts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub depends_on: Vec<Dependency>,
    /// Whether it is a long-running service or a job.
    #[serde(default)]
    pub r#type: ContainerType,
    /// Runs the container as a Docker Swarm service with this many replicas. This field cannot be added or
    /// removed later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = MAX_REPLICAS))]
    pub replicas: Option<i32>,
    /// Restart policy for Docker.
    #[serde(default)]
    pub restart: Restart,
    /// Whether the container should run.
    #[serde(default)]
    pub power: Power,
    /// How the container is stopped.
    #[serde(default)]
    pub stop: Stop,
    /// Resource limits.
    #[serde(default, skip_serializing_if = "Limits::is_empty")]
    pub resources: Limits,
    /// Less common runtime options.
    #[serde(default, skip_serializing_if = "RuntimeOptions::is_empty")]
    pub runtime_options: RuntimeOptions,
    /// Devices that the container may use, as paths under `/dev` or as CDI names of NVIDIA GPUs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub devices: Vec<String>,
    /// Linux capabilities to keep; all others are dropped. Apps are limited to a short allowlist.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub capabilities: Vec<String>,
    /// Ports to publish on the host. With `hostNetwork`, the ports that must be free before it starts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PublishedPort>,
    /// Whether the ports are only reserved, not published. An App sets it while its update may still be rolled back.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ports_closed: bool,
    /// Host ports that only devices on the local network can access.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub home_ports: Vec<crate::permissions::HostPort>,
    /// Labels, in addition to those that Hearth sets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<Label>,
    /// Whether to run an init process that reaps child processes.
    #[serde(default)]
    pub init: bool,
    /// Hostname. Defaults to the container's ID.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hostname: Option<String>,
    /// How long the container may take to become healthy, in seconds.
    #[serde(default = "default_health_deadline")]
    #[schemars(range(min = 1, max = 86400))]
    pub health_deadline_seconds: i64,
    /// Timeout for a job, in seconds. Defaults to six hours. For a service, this is how long it may take to
    /// become healthy; an App sets it on a service only during an update.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 2_592_000))]
    pub migration_deadline_seconds: Option<i64>,
    /// TCP port that has to accept a connection before a service without a health check is ready.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub readiness_port: Option<i32>,
    /// What happens when the container is changed outside Hearth.
    #[serde(default)]
    pub drift_policy: DriftPolicy,
}

fn default_health_deadline() -> i64 {
    120
}

/// An Image and the digest it must have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ImagePin {
    /// Name of the Image.
    #[serde(rename = "ref")]
    #[schemars(length(min = 1))]
    pub image: String,
    /// Manifest digest (`sha256:...`), or the image ID if the image was never pushed.
    pub digest: String,
}

impl Kind for Container {
    /// Members may not create Containers, because they could mount other users' data.
    const RIGHTS: Rights = Rights::DecideDrift;
    /// The agent gets the status reason, because a container may be the first to show that a Folder is missing or back.
    const PLACEMENT: Placement = Placement::Declared { status_fields: &["reason"] };
    const LOCALITY: Locality = Locality::Placed;
    const APP_PART: Option<AppPart> = Some(AppPart {
        restore_order: 6,
        is_running: true,
        recorded_status: Some(&["completedAt", "completedFor"]),
    });

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        rules::validate(new, old)
    }

    fn extend(info: KindInfo, _: &Settings) -> KindInfo {
        KindInfo { guarded_secrets: Some(guarded_secrets), ..info }
    }
}

/// Lists the Secrets that only an admin may write. A Container keeps its grants for a while after its App has lost
/// them, and may read the Secrets of an earlier version.
fn guarded_secrets(container: &Value, exists: Exists<'_>) -> Vec<String> {
    let spec = ContainerSpec::deserialize(&container["spec"]).unwrap_or_default();
    let is_granted = spec.host_network
        || spec.has_mail_password()
        || spec.ports.len() + spec.devices.len() > 0
        || spec.capabilities.iter().any(|name| GRANTABLE_CAPABILITIES.contains(&name.as_str()))
        || spec.folders.iter().any(|mount| !is_own_folder(container, &mount.folder, exists));
    let secrets =
        spec.env.iter().flat_map(EnvVar::secrets).chain(spec.files.iter().flat_map(MountedFile::secrets));
    secrets.filter(|_| is_granted).map(|secret| secret.name.clone()).collect()
}
