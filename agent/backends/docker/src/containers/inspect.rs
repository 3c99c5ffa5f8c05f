//! Converts Docker's description of a container to [`ObservedContainer`].
//!
//! Pure and total: missing values have defaults. Peculiarities of Docker that are handled here:
//!
//! - The container's labels include those of the image.
//! - On each network Docker appends the container's short id and then the host name to the aliases. The requested aliases
//!   come before them.
//! - In a health check, 0 means Docker's default, so "no start period" is written as 1 ms.
//! - A container on the host's network has the host's name.
//! - After the container has exited, its last health state remains but has no meaning.

use std::collections::HashMap;
use std::time::Duration;

use bollard::models::{
    ContainerConfig, ContainerInspectResponse, ContainerState as DockerState, EndpointSettings,
    HealthStatusEnum, HostConfig, MountPoint, MountType, PortMap, RestartPolicy, RestartPolicyNameEnum,
};
use hearth_backends::containers::remapping::original_source;
use hearth_backends::containers::{
    BindMount, ContainerState, Health, NetworkEndpoint, ObservedContainer, TmpfsMount,
};
use hearth_kinds::container::{ExtraHost, PublishedPort, Restart, RuntimeOptions, Ulimit};
use hearth_kinds::permissions::Protocol;
use hearth_meta::Timestamp;
use hearth_meta::path::clean;

use super::create::{HOST_NETWORK, NETWORK_OF, NO_NETWORK, NO_NEW_PRIVILEGES, SHM_SIZE};
use super::unmanaged_settings;
use crate::config_fields::{env_from, health_check_from};
use crate::image_cache::Image;

/// How much of the id Docker uses as host name and alias.
const SHORT_ID: usize = 12;

pub(super) fn observed_from(
    response: &ContainerInspectResponse,
    image: &Image,
    default_runtime: &str,
) -> ObservedContainer {
    let (config, host) =
        (response.config.clone().unwrap_or_default(), response.host_config.clone().unwrap_or_default());
    let id = response.id.clone().unwrap_or_default();
    let name = response.name.as_deref().unwrap_or_default().trim_start_matches('/').to_owned();
    let labels = config.labels.clone().unwrap_or_default().into_iter();
    let host_network = host.network_mode.as_deref() == Some(HOST_NETWORK);
    let network_of = host.network_mode.as_ref().and_then(|mode| mode.strip_prefix(NETWORK_OF));
    ObservedContainer {
        image_id: response.image.clone().unwrap_or_default(),
        image: image.defaults.clone(),
        command: config.cmd.clone().unwrap_or_default(),
        entrypoint: config.entrypoint.clone().unwrap_or_default(),
        working_dir: config.working_dir.clone().unwrap_or_default(),
        user: config.user.clone().unwrap_or_default(),
        env: env_from(config.env.as_deref()),
        mounts: mounts_from(response.mounts.as_deref()),
        tmpfs: tmpfs_from(&host),
        read_only_root: host.readonly_rootfs.unwrap_or_default(),
        networks: networks_from(response, &id),
        host_network,
        network_of: network_of.map(str::to_owned),
        health_check: config.healthcheck.as_ref().and_then(health_check_from),
        restart: restart_from(host.restart_policy.as_ref()),
        stop_grace: config
            .stop_timeout
            .and_then(|seconds| u64::try_from(seconds).ok())
            .map(Duration::from_secs),
        stop_signal: config.stop_signal.clone().unwrap_or_default(),
        memory_bytes: host.memory.filter(|&bytes| bytes != 0),
        millicpus: host.nano_cpus.filter(|&nanos| nanos != 0).map(|nanos| nanos / 1_000_000),
        runtime_options: runtime_options_from(&config, &host),
        devices: devices_from(&host),
        capabilities: capabilities_from(&host),
        drops_all_capabilities: host.cap_drop.iter().flatten().any(|cap| cap.eq_ignore_ascii_case("ALL")),
        no_new_privileges: host.security_opt.iter().flatten().any(|option| is_no_new_privileges(option)),
        ports: ports_from(host.port_bindings.as_ref()),
        labels: labels.filter(|(name, value)| image.defaults.labels.get(name) != Some(value)).collect(),
        init: host.init.unwrap_or_default(),
        hostname: hostname_from(&config, &id).filter(|_| !host_network && network_of.is_none()),
        unmanaged_settings: unmanaged_settings::unmanaged(response, &config, &host, image, default_runtime),
        health_output: response.state.as_ref().and_then(health_output).unwrap_or_default(),
        state: response
            .state
            .as_ref()
            .map(|state| state_from(state, response.restart_count))
            .unwrap_or_default(),
        id,
        name,
    }
}

/// Whether this is the security option that Hearth always sets, in any notation.
pub(super) fn is_no_new_privileges(option: &str) -> bool {
    matches!(option, NO_NEW_PRIVILEGES | "no-new-privileges" | "no-new-privileges=true")
}

/// The requested aliases, which come before the short id that Docker appends.
pub(super) fn requested_aliases(endpoint: &EndpointSettings, id: &str) -> Vec<String> {
    let short = id.get(..SHORT_ID).unwrap_or(id);
    let requested = endpoint.aliases.iter().flatten().take_while(|alias| *alias != short);
    let mut aliases: Vec<String> = requested.cloned().collect();
    aliases.sort();
    aliases.dedup();
    aliases
}

/// The container's networks by name.
pub(crate) fn endpoints(response: &ContainerInspectResponse) -> HashMap<String, EndpointSettings> {
    let networks = response.network_settings.as_ref().and_then(|settings| settings.networks.clone());
    let mut networks = networks.unwrap_or_default();
    // Docker's placeholders for a container without a network of its own.
    networks.retain(|name, _| name != NO_NETWORK && name != HOST_NETWORK);
    // If a running container could not be connected, its network is listed without an id.
    let is_running = response.state.as_ref().is_some_and(|state| state_from(state, None).running);
    networks
        .retain(|_, endpoint| !is_running || endpoint.network_id.as_ref().is_some_and(|id| !id.is_empty()));
    networks
}

fn networks_from(response: &ContainerInspectResponse, id: &str) -> Vec<NetworkEndpoint> {
    let mut endpoints: Vec<NetworkEndpoint> = endpoints(response)
        .into_iter()
        .map(|(name, endpoint)| NetworkEndpoint {
            name,
            aliases: requested_aliases(&endpoint, id),
            // On an overlay, Docker reports the assigned address as if it had been requested.
            address: endpoint
                .ipam_config
                .filter(|_| !endpoint.network_id.as_deref().is_some_and(crate::names::is_swarm_id))
                .and_then(|config| config.ipv4_address?.parse().ok()),
            network_id: endpoint.network_id.unwrap_or_default(),
            ip: endpoint.ip_address.unwrap_or_default(),
        })
        .collect();
    endpoints.sort();
    endpoints
}

fn mounts_from(mounts: Option<&[MountPoint]>) -> Vec<BindMount> {
    let binds = mounts.unwrap_or_default().iter().filter(|mount| mount.typ.as_deref() == Some("bind"));
    let mut mounts: Vec<BindMount> = binds
        .map(|mount| BindMount {
            host_path: mount
                .source
                .as_deref()
                .map_or("", |path| original_source(path).unwrap_or(path))
                .into(),
            path: mount.destination.clone().unwrap_or_default(),
            read_only: mount.rw == Some(false),
        })
        .collect();
    mounts.sort_by(|one, other| one.path.cmp(&other.path));
    mounts
}

fn tmpfs_from(host: &HostConfig) -> Vec<TmpfsMount> {
    let mounts = host.mounts.iter().flatten().filter(|mount| mount.typ == Some(MountType::TMPFS));
    let mounts = mounts.map(|mount| {
        let options = mount.tmpfs_options.as_ref();
        TmpfsMount {
            path: clean(mount.target.as_deref().unwrap_or_default()),
            size_bytes: options.and_then(|options| options.size_bytes).filter(|&size| size != 0),
            mode: options.and_then(|options| u32::try_from(options.mode?).ok()).filter(|&mode| mode != 0),
        }
    });
    // The older notation, which Hearth does not use. Its options are reported as unmanaged settings.
    let short = host.tmpfs.iter().flatten().map(|(path, _)| TmpfsMount {
        path: clean(path),
        size_bytes: None,
        mode: None,
    });
    let mut mounts: Vec<TmpfsMount> = mounts.chain(short).collect();
    mounts.sort();
    mounts
}

fn restart_from(policy: Option<&RestartPolicy>) -> Option<Restart> {
    let retries = policy.and_then(|policy| policy.maximum_retry_count).unwrap_or_default();
    match policy.and_then(|policy| policy.name) {
        Some(RestartPolicyNameEnum::UNLESS_STOPPED) => Some(Restart::UnlessStopped),
        Some(RestartPolicyNameEnum::ON_FAILURE) if retries == 0 => Some(Restart::OnFailure),
        None | Some(RestartPolicyNameEnum::NO | RestartPolicyNameEnum::EMPTY) => Some(Restart::Never),
        Some(RestartPolicyNameEnum::ON_FAILURE | RestartPolicyNameEnum::ALWAYS) => None,
    }
}

fn runtime_options_from(config: &ContainerConfig, host: &HostConfig) -> RuntimeOptions {
    let ulimits = host.ulimits.iter().flatten().map(|limit| Ulimit {
        name: limit.name.clone().unwrap_or_default(),
        soft: limit.soft.unwrap_or_default(),
        hard: limit.hard.unwrap_or_default(),
    });
    let hosts = host.extra_hosts.iter().flatten().filter_map(|host| host.split_once([':', '=']));
    let hosts = hosts.map(|(name, address)| ExtraHost { name: name.to_owned(), address: address.to_owned() });
    RuntimeOptions {
        shm_size: host.shm_size.filter(|&size| size != 0 && size != SHM_SIZE),
        pids_limit: host.pids_limit.filter(|&limit| limit > 0),
        ulimits: sorted(ulimits),
        extra_hosts: sorted(hosts),
        groups: sorted(host.group_add.iter().flatten().cloned()),
        tty: config.tty.unwrap_or_default(),
        stdin_open: config.open_stdin.unwrap_or_default(),
    }
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort();
    items
}

fn devices_from(host: &HostConfig) -> Vec<String> {
    let mut devices: Vec<String> =
        host.devices.iter().flatten().filter_map(|device| device.path_on_host.clone()).collect();
    devices
        .extend(host.device_requests.iter().flatten().filter_map(super::create::gpus_of).flatten().cloned());
    devices.sort();
    devices
}

fn capabilities_from(host: &HostConfig) -> Vec<String> {
    let plain = |capability: &String| {
        let upper = capability.to_ascii_uppercase();
        upper.strip_prefix("CAP_").map(str::to_owned).unwrap_or(upper)
    };
    let mut capabilities: Vec<String> = host.cap_add.iter().flatten().map(plain).collect();
    capabilities.sort();
    capabilities.dedup();
    capabilities
}

/// Parses a name such as `53/udp`.
pub(super) fn parse_port(name: &str) -> Option<(i32, Protocol)> {
    match name.split_once('/')? {
        (port, "tcp") => Some((port.parse().ok()?, Protocol::Tcp)),
        (port, "udp") => Some((port.parse().ok()?, Protocol::Udp)),
        _ => None,
    }
}

fn ports_from(bindings: Option<&PortMap>) -> Vec<PublishedPort> {
    let mut ports = Vec::new();
    for (name, bindings) in bindings.into_iter().flatten() {
        // Other protocols, and ports chosen by Docker, are reported as unmanaged settings.
        let Some((container_port, protocol)) = parse_port(name) else {
            continue;
        };
        for binding in bindings.iter().flatten() {
            let host_port = binding.host_port.as_deref().and_then(|port| port.parse().ok());
            let host_ip = binding.host_ip.clone().filter(|ip| !ip.is_empty());
            ports.extend(host_port.map(|host_port| PublishedPort {
                host_ip,
                host_port,
                container_port,
                protocol,
            }));
        }
    }
    ports.sort();
    ports
}

fn hostname_from(config: &ContainerConfig, id: &str) -> Option<String> {
    config.hostname.clone().filter(|name| !name.is_empty() && id.get(..SHORT_ID) != Some(name.as_str()))
}

fn state_from(state: &DockerState, restarts: Option<i64>) -> ContainerState {
    // Docker reports "running" while a container waits for its restart.
    let running = state.running.unwrap_or_default() && !state.restarting.unwrap_or_default();
    let health = match state.health.as_ref().and_then(|health| health.status) {
        Some(HealthStatusEnum::UNHEALTHY) if has_failed_only_while_frozen(state) => {
            Some(HealthStatusEnum::HEALTHY)
        }
        health => health,
    };
    ContainerState {
        status: state.status.map(|status| status.to_string()).unwrap_or_default(),
        running,
        pid: state.pid.and_then(|pid| i32::try_from(pid).ok()).filter(|pid| running && *pid > 0),
        exit_code: state.exit_code.unwrap_or_default(),
        out_of_memory: state.oom_killed.unwrap_or_default(),
        error: state.error.clone().unwrap_or_default(),
        started_at: time_from(state.started_at.as_deref()),
        finished_at: time_from(state.finished_at.as_deref()),
        restarts: restarts.unwrap_or_default(),
        health: health.filter(|_| running).and_then(health_from),
    }
}

/// The runtime cannot start a health check in a container that is frozen for a backup, and Docker counts that as a
/// failure. The first failure may also be the timeout of a check that was frozen with the container.
fn has_failed_only_while_frozen(state: &DockerState) -> bool {
    let log = state.health.iter().flat_map(|health| health.log.iter().flatten());
    let failures = log.rev().take_while(|check| check.exit_code != Some(0));
    let was_frozen = |output: &str| output.contains("OCI runtime exec failed") && output.contains("paused");
    let frozen = Vec::from_iter(failures.map(|check| check.output.as_deref().is_some_and(was_frozen)));
    frozen.first() == Some(&true) && frozen.iter().rev().skip(1).all(|was_frozen| *was_frozen)
}

/// The output of the newest health check, if that failed. Docker keeps the last five.
fn health_output(state: &DockerState) -> Option<String> {
    let newest = state.health.as_ref()?.log.as_ref()?.last()?;
    let output = newest.output.as_deref().filter(|_| newest.exit_code != Some(0))?;
    Some(output.trim_end().to_owned())
}

fn health_from(status: HealthStatusEnum) -> Option<Health> {
    match status {
        HealthStatusEnum::STARTING => Some(Health::Starting),
        HealthStatusEnum::HEALTHY => Some(Health::Healthy),
        HealthStatusEnum::UNHEALTHY => Some(Health::Unhealthy),
        HealthStatusEnum::EMPTY | HealthStatusEnum::NONE => None,
    }
}

/// Docker uses the year 1 for "never".
pub(crate) fn time_from(text: Option<&str>) -> Option<Timestamp> {
    text.filter(|text| !text.starts_with("0001-")).and_then(|text| text.parse().ok())
}
