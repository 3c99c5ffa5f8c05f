//! The stored state of a container, and its conversion to the types of the backends.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use hearth_backends::containers::{
    BindMount, ContainerState, Health, ImageDefaults, ListedContainer, NetworkEndpoint, NewContainer,
    ObservedContainer, TmpfsMount, Usage,
};
use hearth_kinds::container::{ExitCause, HealthCheck, LastExit, PublishedPort, Restart, RuntimeOptions};
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::images::Image;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Container {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) image_id: String,
    /// The reference it was created with; behaviours can be defined for it.
    pub(crate) image_reference: String,
    pub(crate) settings: Settings,
    /// By network name.
    pub(crate) endpoints: BTreeMap<String, Endpoint>,
    pub(crate) run: Run,
    pub(crate) log: Vec<Line>,
    /// The files in its writable layer.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) layer: crate::writable_layers::Files,
}

/// The effective settings.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Settings {
    pub(crate) command: Vec<String>,
    pub(crate) entrypoint: Vec<String>,
    working_dir: String,
    pub(crate) user: String,
    pub(crate) env: BTreeMap<String, String>,
    /// Host path, path in the container, read-only.
    pub(crate) mounts: Vec<(String, String, bool)>,
    pub(crate) tmpfs: Vec<(String, Option<i64>, Option<u32>)>,
    #[serde(default)]
    pub(crate) runtime_options: RuntimeOptions,
    pub(crate) read_only_root: bool,
    pub(crate) health: Option<HealthCheck>,
    pub(crate) restart: Option<Restart>,
    stop_grace: Option<Duration>,
    stop_signal: String,
    memory_bytes: Option<i64>,
    millicpus: Option<i64>,
    devices: Vec<String>,
    pub(crate) capabilities: Vec<String>,
    drops_all_capabilities: bool,
    no_new_privileges: bool,
    pub(crate) ports: Vec<PublishedPort>,
    pub(crate) labels: BTreeMap<String, String>,
    pub(crate) init: bool,
    hostname: Option<String>,
    #[serde(default)]
    pub(crate) host_network: bool,
    #[serde(default)]
    pub(crate) network_of: Option<String>,
    unmanaged_settings: Vec<String>,
}

/// The connection to a network.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Endpoint {
    /// Empty until the first start (observed).
    pub(crate) network_id: String,
    pub(crate) aliases: Vec<String>,
    /// The requested address.
    #[serde(default)]
    pub(crate) address: Option<Ipv4Addr>,
    /// Empty while the container does not run (observed).
    pub(crate) ip: String,
}

/// The runtime state.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Run {
    pub(crate) status: Status,
    pub(crate) exit_code: i64,
    pub(crate) out_of_memory: bool,
    pub(crate) error: String,
    pub(crate) started_at: Option<Time>,
    pub(crate) finished_at: Option<Time>,
    pub(crate) restarts: i64,
    pub(crate) health: HealthStatus,
    /// What ended the last run.
    #[serde(default)]
    pub(crate) exit_cause: ExitCause,
    /// What the engine's events show.
    #[serde(default)]
    pub(crate) last_exit: Option<LastExit>,
    /// The ids of the mounted data directories by path in the container, as of the last start.
    #[serde(default)]
    pub(crate) mounted: BTreeMap<String, String>,
    /// After a requested stop, the engine does not restart the container.
    pub(crate) is_stopped_manually: bool,
    /// The delay of the last restart.
    pub(crate) backoff: Duration,
    /// The start time, on the machine's clock.
    pub(crate) running_since: Duration,
    /// The number of consecutive failed health checks.
    pub(crate) failures: i64,
    /// What the last health check printed, if it failed.
    #[serde(default)]
    pub(crate) health_output: String,
    /// When it will exit by itself, and the exit code.
    pub(crate) exits_at: Option<(Duration, i64)>,
    pub(crate) next_health_check: Option<Duration>,
    pub(crate) restarts_at: Option<Duration>,
    /// When the next line is written.
    pub(crate) writes_at: Option<Duration>,
}

/// The engine's state of the container.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Status {
    #[default]
    Created,
    Running,
    Restarting,
    Exited,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum HealthStatus {
    /// There is no health check.
    #[default]
    None,
    Starting,
    Healthy,
    Unhealthy,
}

/// A log line.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Line {
    pub(crate) at: Time,
    pub(crate) is_error: bool,
    pub(crate) text: String,
}

impl Run {
    pub(crate) fn is_running(&self) -> bool {
        self.status == Status::Running
    }
}

/// Running containers use a fiftieth of the time.
const CPU_DIVISOR: u32 = 50;
/// Memory use of a running container in bytes, if its limit allows it.
const MEMORY_BYTES: i64 = 24 << 20;

impl Container {
    /// `None` while the container does not run.
    pub(crate) fn usage(&self, now: Duration) -> Option<Usage> {
        let cpu_time = now.saturating_sub(self.run.running_since) / CPU_DIVISOR;
        let used =
            self.settings.memory_bytes.map_or(MEMORY_BYTES, |limit| (limit / 2).clamp(1, MEMORY_BYTES));
        let memory_bytes = u64::try_from(used).unwrap_or(1);
        self.run.is_running().then_some(Usage { cpu_time, memory_bytes })
    }

    /// Settings that are not specified come from the image.
    pub(crate) fn new(id: String, config: &NewContainer, image: &Image) -> Self {
        let image_defaults = image.defaults();
        let text = |config: &Option<String>, image: &str| config.clone().unwrap_or_else(|| image.to_owned());
        let endpoint = |network: &hearth_backends::containers::NetworkAttachment| {
            let (aliases, address) = (sorted(&network.aliases), network.address);
            (network.name.clone(), Endpoint { aliases, address, ..Endpoint::default() })
        };
        let mut env = image_defaults.env.clone();
        env.extend(config.env.clone());
        let settings = Settings {
            command: command_for(config, &image_defaults),
            entrypoint: config.entrypoint.clone().unwrap_or_else(|| image_defaults.entrypoint.clone()),
            working_dir: text(&config.working_dir, &image_defaults.working_dir),
            user: text(&config.user, &image_defaults.user),
            env,
            mounts: mounts(&config.mounts),
            tmpfs: tmpfs(&config.tmpfs),
            read_only_root: config.read_only_root,
            health: config.health.clone().or_else(|| image_defaults.health_check.clone()),
            restart: Some(config.restart),
            stop_grace: Some(config.stop_grace),
            stop_signal: text(&config.stop_signal, &image_defaults.stop_signal),
            memory_bytes: config.memory_bytes,
            millicpus: config.millicpus,
            runtime_options: with_sorted_lists(&config.runtime_options),
            devices: sorted(&config.devices),
            capabilities: sorted(&config.capabilities),
            drops_all_capabilities: true,
            no_new_privileges: true,
            ports: sorted(&config.ports),
            labels: config.labels.clone(),
            init: config.init,
            hostname: config.hostname.clone(),
            host_network: config.host_network,
            network_of: config.network_of.clone(),
            unmanaged_settings: Vec::new(),
        };
        Self {
            id,
            name: config.name.clone(),
            image_id: config.image_id.clone(),
            image_reference: config.image_reference.clone(),
            settings,
            endpoints: config.network.iter().map(endpoint).collect(),
            run: Run::default(),
            log: Vec::new(),
            layer: BTreeMap::new(),
        }
    }

    pub(crate) fn listed(&self, image: Option<&Image>) -> ListedContainer {
        // Docker adds the image's labels to the container's.
        let mut labels = image.map(|image| image.labels.clone()).unwrap_or_default();
        labels.extend(self.settings.labels.clone());
        ListedContainer {
            id: self.id.clone(),
            name: self.name.clone(),
            labels,
            state: self.run.status.as_str().to_owned(),
        }
    }

    pub(crate) fn observed(&self, image: &Image) -> ObservedContainer {
        let settings = self.settings.clone();
        let is_from_image = |name: &str, value: &str| image.labels.get(name).is_some_and(|own| own == value);
        ObservedContainer {
            id: self.id.clone(),
            name: self.name.clone(),
            image_id: self.image_id.clone(),
            image: image.defaults(),
            command: settings.command,
            entrypoint: settings.entrypoint,
            working_dir: settings.working_dir,
            user: settings.user,
            env: settings.env,
            mounts: settings
                .mounts
                .into_iter()
                .map(|(host_path, path, read_only)| BindMount { host_path, path, read_only })
                .collect(),
            tmpfs: settings
                .tmpfs
                .into_iter()
                .map(|(path, size_bytes, mode)| TmpfsMount { path, size_bytes, mode })
                .collect(),
            read_only_root: settings.read_only_root,
            host_network: settings.host_network,
            network_of: settings.network_of.clone(),
            networks: self.endpoints.iter().map(|(name, endpoint)| endpoint.to_endpoint(name)).collect(),
            health_check: settings.health,
            restart: settings.restart,
            stop_grace: settings.stop_grace,
            stop_signal: settings.stop_signal,
            memory_bytes: settings.memory_bytes,
            millicpus: settings.millicpus,
            runtime_options: settings.runtime_options,
            devices: settings.devices,
            capabilities: settings.capabilities,
            drops_all_capabilities: settings.drops_all_capabilities,
            no_new_privileges: settings.no_new_privileges,
            ports: settings.ports,
            labels: settings.labels.into_iter().filter(|(name, value)| !is_from_image(name, value)).collect(),
            init: settings.init,
            hostname: settings.hostname,
            unmanaged_settings: settings.unmanaged_settings,
            health_output: self.run.health_output.clone(),
            state: self.run.to_state(),
        }
    }

    /// Replaces the settings after a manual change and keeps the runtime state.
    pub(crate) fn replace_settings(&mut self, observed: ObservedContainer) {
        self.image_id = observed.image_id;
        self.settings = Settings {
            command: observed.command,
            entrypoint: observed.entrypoint,
            working_dir: observed.working_dir,
            user: observed.user,
            env: observed.env,
            mounts: mounts(&observed.mounts),
            tmpfs: tmpfs(&observed.tmpfs),
            read_only_root: observed.read_only_root,
            health: observed.health_check,
            restart: observed.restart,
            stop_grace: observed.stop_grace,
            stop_signal: observed.stop_signal,
            memory_bytes: observed.memory_bytes,
            millicpus: observed.millicpus,
            runtime_options: with_sorted_lists(&observed.runtime_options),
            devices: observed.devices,
            capabilities: observed.capabilities,
            drops_all_capabilities: observed.drops_all_capabilities,
            no_new_privileges: observed.no_new_privileges,
            ports: observed.ports,
            labels: observed.labels,
            init: observed.init,
            hostname: observed.hostname,
            host_network: observed.host_network,
            network_of: observed.network_of,
            unmanaged_settings: observed.unmanaged_settings,
        };
        self.endpoints = observed
            .networks
            .into_iter()
            .map(|endpoint| (endpoint.name.clone(), Endpoint::from(endpoint)))
            .collect();
    }
}

/// As in Docker, a custom entry point discards the image's command.
fn command_for(config: &NewContainer, image: &ImageDefaults) -> Vec<String> {
    let has_own_entrypoint = config.entrypoint.as_ref().is_some_and(|own| !own.is_empty());
    match &config.command {
        Some(command) => command.clone(),
        None if has_own_entrypoint => Vec::new(),
        None => image.command.clone(),
    }
}

fn mounts(folders: &[BindMount]) -> Vec<(String, String, bool)> {
    let mut mounts: Vec<_> = folders
        .iter()
        .map(|folder| (folder.host_path.clone(), folder.path.clone(), folder.read_only))
        .collect();
    mounts.sort_by(|one, other| one.1.cmp(&other.1));
    mounts
}

fn tmpfs(folders: &[TmpfsMount]) -> Vec<(String, Option<i64>, Option<u32>)> {
    let all = folders.iter().map(|folder| (folder.path.clone(), folder.size_bytes, folder.mode));
    sorted(&all.collect::<Vec<_>>())
}

fn with_sorted_lists(options: &RuntimeOptions) -> RuntimeOptions {
    RuntimeOptions {
        ulimits: sorted(&options.ulimits),
        extra_hosts: sorted(&options.extra_hosts),
        groups: sorted(&options.groups),
        ..options.clone()
    }
}

pub(crate) fn sorted<T: Clone + Ord>(list: &[T]) -> Vec<T> {
    let mut list = list.to_vec();
    list.sort();
    list.dedup();
    list
}

impl Endpoint {
    fn to_endpoint(&self, name: &str) -> NetworkEndpoint {
        NetworkEndpoint {
            name: name.to_owned(),
            network_id: self.network_id.clone(),
            aliases: self.aliases.clone(),
            address: self.address,
            ip: self.ip.clone(),
        }
    }
}

impl From<NetworkEndpoint> for Endpoint {
    fn from(endpoint: NetworkEndpoint) -> Self {
        let NetworkEndpoint { network_id, aliases, address, ip, .. } = endpoint;
        Self { network_id, aliases, address, ip }
    }
}

impl Run {
    fn to_state(&self) -> ContainerState {
        let health = match self.health {
            _ if !self.is_running() => None,
            HealthStatus::None => None,
            HealthStatus::Starting => Some(Health::Starting),
            HealthStatus::Healthy => Some(Health::Healthy),
            HealthStatus::Unhealthy => Some(Health::Unhealthy),
        };
        ContainerState {
            status: self.status.as_str().to_owned(),
            running: self.is_running(),
            // Nothing else on this machine has processes.
            pid: self.is_running().then_some(1),
            exit_code: self.exit_code,
            out_of_memory: self.out_of_memory,
            error: self.error.clone(),
            started_at: self.started_at.as_ref().map(|time| time.0),
            finished_at: self.finished_at.as_ref().map(|time| time.0),
            restarts: self.restarts,
            health,
        }
    }
}

impl Status {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Created => "created",
            Self::Running => "running",
            Self::Restarting => "restarting",
            Self::Exited => "exited",
        }
    }
}
