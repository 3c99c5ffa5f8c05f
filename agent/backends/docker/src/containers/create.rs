//! Converts a new container to Docker's request.
//!
//! Some settings are always the same: all capabilities but the requested ones are dropped, no new privileges, limited
//! logs, and an explicit init and restart policy.

use std::collections::HashMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use bollard::models::{
    ContainerCreateBody, DeviceMapping, DeviceRequest, EndpointIpamConfig, EndpointSettings, HealthConfig,
    HostConfig, HostConfigLogConfig, Mount, MountTmpfsOptions, MountType, NetworkingConfig, PortBinding,
    PortMap, ResourcesUlimits, RestartPolicy, RestartPolicyNameEnum,
};
use hearth_backends::BackendError;
use hearth_backends::containers::{BindMount, NetworkAttachment, NewContainer, TmpfsMount};
use hearth_kinds::container::{HealthCheck, PublishedPort, Restart, RuntimeOptions, Tmpfs, Ulimit};
use hearth_meta::DeviceClass;

use super::check;

/// The driver for devices that have a name in the Container Device Interface.
const CDI_DRIVER: &str = "cdi";

/// A driver whose logs Docker can read.
pub(super) const LOG_DRIVER: &str = "json-file";
/// Without a limit, one verbose app could fill the disk.
pub(super) const LOG_MAX_SIZE: &str = "10m";
pub(super) const LOG_MAX_FILE: &str = "3";
pub(super) const NO_NEW_PRIVILEGES: &str = "no-new-privileges:true";
/// The network mode of a container without a network.
pub(super) const NO_NETWORK: &str = "none";
/// The network mode of a container that uses the host's network.
pub(super) const HOST_NETWORK: &str = "host";
/// The beginning of the network mode of a container that uses the network stack of another.
pub(super) const NETWORK_OF: &str = "container:";

/// Docker's default size of `/dev/shm` in bytes.
pub(super) const SHM_SIZE: i64 = 64 * 1024 * 1024;

const NANOS_PER_SECOND: i64 = 1_000_000_000;
/// Docker takes 0 for the image's default, and the minimum is 1 ms. It is read back as 0 seconds.
const NO_START_PERIOD: i64 = 1_000_000;

/// Creates the body of the request.
///
/// # Errors
/// [`BackendError::Rejected`] with all problems.
pub(super) fn body_for(config: &NewContainer) -> Result<ContainerCreateBody, BackendError> {
    check::check(config)?;
    let options = &config.runtime_options;
    let host = HostConfig {
        network_mode: Some(network_mode(config)),
        restart_policy: Some(restart_for(config.restart)),
        cap_drop: Some(vec!["ALL".to_owned()]),
        cap_add: Some(config.capabilities.clone()),
        security_opt: Some(vec![NO_NEW_PRIVILEGES.to_owned()]),
        log_config: Some(limited_log()),
        mounts: Some(config.mounts.iter().map(bind_for).chain(config.tmpfs.iter().map(tmpfs_for)).collect()),
        port_bindings: Some(bindings_for(&config.ports)),
        readonly_rootfs: Some(config.read_only_root),
        init: Some(config.init),
        memory: config.memory_bytes,
        nano_cpus: config.millicpus.map(|millicpus| millicpus.saturating_mul(1_000_000)),
        devices: Some(
            config
                .devices
                .iter()
                .filter(|it| !DeviceClass::is_cdi_name(it))
                .map(|path| device_for(path))
                .collect(),
        ),
        device_requests: gpu_requests_for(&config.devices),
        ..host_config_for(options)
    };
    Ok(ContainerCreateBody {
        image: Some(config.image_id.clone()),
        cmd: config.command.clone(),
        entrypoint: config.entrypoint.clone(),
        working_dir: config.working_dir.clone(),
        user: config.user.clone(),
        env: Some(config.env.iter().map(|(name, value)| format!("{name}={value}")).collect()),
        healthcheck: config.health.as_ref().map(health_for),
        stop_timeout: Some(whole_seconds(config.stop_grace)),
        stop_signal: config.stop_signal.clone(),
        labels: Some(config.labels.clone().into_iter().collect()),
        hostname: config.hostname.clone(),
        tty: Some(options.tty),
        open_stdin: Some(options.stdin_open),
        exposed_ports: Some(config.ports.iter().map(port_name).collect()),
        networking_config: config.network.as_ref().map(networking_for),
        host_config: Some(host),
        ..ContainerCreateBody::default()
    })
}

fn network_mode(config: &NewContainer) -> String {
    match (&config.network, &config.network_of) {
        _ if config.host_network => HOST_NETWORK.to_owned(),
        (_, Some(owner)) => format!("{NETWORK_OF}{owner}"),
        (Some(network), None) => network.name.clone(),
        (None, None) => NO_NETWORK.to_owned(),
    }
}

/// The size of `/dev/shm` is always explicit. Otherwise Docker would use the daemon's default, which looks the same as a
/// requested size.
fn host_config_for(options: &RuntimeOptions) -> HostConfig {
    let ulimit = |limit: &Ulimit| ResourcesUlimits {
        name: Some(limit.name.clone()),
        soft: Some(limit.soft),
        hard: Some(limit.hard),
    };
    let hosts = options.extra_hosts.iter().map(|host| format!("{}:{}", host.name, host.address));
    HostConfig {
        shm_size: Some(options.shm_size.unwrap_or(SHM_SIZE)),
        pids_limit: options.pids_limit,
        ulimits: Some(options.ulimits.iter().map(ulimit).collect()),
        extra_hosts: Some(hosts.collect()),
        group_add: Some(options.groups.clone()),
        ..HostConfig::default()
    }
}

pub(crate) fn endpoint_for(network: &NetworkAttachment) -> EndpointSettings {
    let fixed = |address: Ipv4Addr| EndpointIpamConfig {
        ipv4_address: Some(address.to_string()),
        ..EndpointIpamConfig::default()
    };
    EndpointSettings {
        aliases: Some(network.aliases.clone()),
        ipam_config: network.address.map(fixed),
        ..EndpointSettings::default()
    }
}

/// Rounds up to whole seconds, so that nothing gets less time than requested.
pub(super) fn whole_seconds(duration: Duration) -> i64 {
    let seconds = duration.as_secs() + u64::from(duration.subsec_nanos() > 0);
    i64::try_from(seconds).unwrap_or(i64::MAX)
}

fn restart_for(restart: Restart) -> RestartPolicy {
    let name = match restart {
        Restart::UnlessStopped => RestartPolicyNameEnum::UNLESS_STOPPED,
        Restart::OnFailure => RestartPolicyNameEnum::ON_FAILURE,
        Restart::Never => RestartPolicyNameEnum::NO,
    };
    RestartPolicy { name: Some(name), maximum_retry_count: None }
}

pub(crate) fn limited_log() -> HostConfigLogConfig {
    let config = [("max-size", LOG_MAX_SIZE), ("max-file", LOG_MAX_FILE)];
    HostConfigLogConfig {
        typ: Some(LOG_DRIVER.to_owned()),
        config: Some(config.map(|(name, value)| (name.to_owned(), value.to_owned())).into()),
    }
}

/// Uses the mount API, not the older binds: for a missing source of a bind, Docker would create an empty directory, which
/// would hide that data is lost.
fn bind_for(mount: &BindMount) -> Mount {
    Mount {
        typ: Some(MountType::BIND),
        source: Some(mount.host_path.clone()),
        target: Some(mount.path.clone()),
        read_only: Some(mount.read_only),
        ..Mount::default()
    }
}

fn tmpfs_for(mount: &TmpfsMount) -> Mount {
    let options = MountTmpfsOptions {
        size_bytes: mount.size_bytes,
        mode: mount.mode.map(i64::from),
        ..MountTmpfsOptions::default()
    };
    let has_options = mount.size_bytes.is_some() || mount.mode.is_some();
    Mount {
        typ: Some(MountType::TMPFS),
        target: Some(mount.path.clone()),
        read_only: (mount.mode == Some(Tmpfs::READ_ONLY_MODE)).then_some(true),
        tmpfs_options: has_options.then_some(options),
        ..Mount::default()
    }
}

/// `None` if the request has no read-only tmpfs.
pub(super) fn without_read_only_tmpfs(body: &ContainerCreateBody) -> Option<ContainerCreateBody> {
    let mut body = body.clone();
    let mounts = body.host_config.as_mut()?.mounts.iter_mut().flatten();
    let tmpfs = mounts.filter(|mount| mount.typ == Some(MountType::TMPFS));
    let removed = tmpfs.filter_map(|mount| mount.read_only.take()).count();
    (removed > 0).then_some(body)
}

fn bindings_for(ports: &[PublishedPort]) -> PortMap {
    let mut bindings = PortMap::new();
    for port in ports {
        let binding =
            PortBinding { host_ip: port.host_ip.clone(), host_port: Some(port.host_port.to_string()) };
        bindings.entry(port_name(port)).or_default().get_or_insert_default().push(binding);
    }
    bindings
}

fn port_name(port: &PublishedPort) -> String {
    format!("{}/{}", port.container_port, port.protocol)
}

/// Returns `None` without GPUs, because the gate of an older agent rejects the field.
fn gpu_requests_for(devices: &[String]) -> Option<Vec<DeviceRequest>> {
    let names = Vec::from_iter(devices.iter().filter(|name| DeviceClass::is_cdi_name(name)).cloned());
    let driver = Some(CDI_DRIVER.to_owned());
    (!names.is_empty())
        .then(|| vec![DeviceRequest { driver, device_ids: Some(names), ..DeviceRequest::default() }])
}

/// Returns the GPUs of a request like those that Hearth makes, and `None` for any other request.
pub(super) fn gpus_of(request: &DeviceRequest) -> Option<&[String]> {
    let names = request.device_ids.as_deref().filter(|_| request.driver.as_deref() == Some(CDI_DRIVER))?;
    names.iter().all(|name| DeviceClass::is_cdi_name(name)).then_some(names)
}

fn device_for(path: &str) -> DeviceMapping {
    DeviceMapping {
        path_on_host: Some(path.to_owned()),
        path_in_container: Some(path.to_owned()),
        cgroup_permissions: Some("rwm".to_owned()),
    }
}

pub(crate) fn health_for(health: &HealthCheck) -> HealthConfig {
    HealthConfig {
        test: Some(health.test.clone()),
        interval: Some(health.interval_seconds.saturating_mul(NANOS_PER_SECOND)),
        timeout: Some(health.timeout_seconds.saturating_mul(NANOS_PER_SECOND)),
        retries: Some(health.retries),
        start_period: Some(health.start_period_seconds.saturating_mul(NANOS_PER_SECOND).max(NO_START_PERIOD)),
        start_interval: None,
    }
}

fn networking_for(network: &NetworkAttachment) -> NetworkingConfig {
    let endpoints = HashMap::from([(network.name.clone(), endpoint_for(network))]);
    NetworkingConfig { endpoints_config: Some(endpoints) }
}
