//! Compares a container with its declaration, so that nothing runs which the store does not show, and an approval covers
//! only what was approved.

use hearth_kinds::ContainerSpec;
use hearth_kinds::container::{self as kinds, HealthCheck, PublishedPort, Restart, is_reserved};
use hearth_meta::name::check_host_name;
use hearth_meta::quantity::{parse_bytes, parse_millicpus};
use hearth_meta::{canonical_capability, labels};

use super::limits::clean;
use super::{HOST_NETWORK, NO_NETWORK};
use crate::container_body::{Access, Bind, ContainerBody, Health, HostConfig, Mount, PortBinding};
use crate::error::require_declared;
use crate::{DeclaredBind, DeclaredContainer, GateError};

const NANOS_PER_SECOND: i64 = 1_000_000_000;
const NANOS_PER_MILLICPU: i64 = 1_000_000;
const DEFAULT_SHM_BYTES: i64 = 64 << 20;

/// A container may have less than is declared, but never more.
pub(super) fn check_access(
    name: &str,
    access: &Access<'_>,
    declared: &DeclaredContainer,
) -> Result<(), GateError> {
    let spec = &declared.spec;
    let has_network = |name: &&str| match *name {
        NO_NETWORK => true,
        HOST_NETWORK => spec.host_network,
        name => spec.networks.iter().any(|link| link.name == name),
    };
    let has_capability = |name: &String| {
        spec.capabilities.iter().any(|own| canonical_capability(own) == canonical_capability(name))
    };
    let has_bind = |bind: &Bind| declared.binds.iter().any(|declared| is_same_bind(bind, declared));
    let matches = [
        ("Labels", access.labels.get(labels::UID) == Some(&declared.uid)),
        ("HostConfig.NetworkMode", access.networks.iter().all(has_network)),
        ("HostConfig.CapAdd", access.capabilities.iter().all(has_capability)),
        ("HostConfig.Devices", access.devices.iter().all(|path| spec.devices.iter().any(|own| own == path))),
        ("HostConfig.Mounts", access.binds.iter().all(has_bind)),
    ];
    require_declared(name, &matches)
}

pub(super) fn check_body(
    name: &str,
    body: &ContainerBody,
    declared: &DeclaredContainer,
) -> Result<(), GateError> {
    let spec = &declared.spec;
    // To clear the image's command, the request has to repeat the image's entrypoint.
    let repeats_entrypoint = spec.entrypoint.is_none() && spec.command.as_ref().is_some_and(Vec::is_empty);
    let has_label = |(name, value): (&String, &String)| {
        is_reserved(name) || spec.labels.iter().any(|label| label.name == *name && label.value == *value)
    };
    let has_links = body.endpoints().all(|(name, endpoint)| {
        spec.networks.iter().any(|link| link.name == *name && endpoint.matches(link))
    });
    let matches = [
        ("Cmd", body.cmd == spec.command),
        ("Entrypoint", body.entrypoint == spec.entrypoint || repeats_entrypoint),
        ("WorkingDir", body.working_dir == spec.working_dir),
        ("User", body.user == spec.user),
        ("Env", has_env(&body.env, spec)),
        ("Healthcheck", body.healthcheck.as_ref().map(health_in_seconds) == spec.health),
        ("StopTimeout", body.stop_timeout == spec.stop.grace_seconds),
        ("StopSignal", body.stop_signal == spec.stop.signal),
        ("Labels", body.labels.iter().all(has_label)),
        ("Hostname", body.hostname == spec.hostname),
        ("Tty", body.tty == spec.runtime_options.tty),
        ("OpenStdin", body.open_stdin == spec.runtime_options.stdin_open),
        ("ExposedPorts", body.exposed_ports.keys().eq(body.host_config.port_bindings.keys())),
        ("NetworkingConfig", has_links),
    ];
    require_declared(name, &matches)?;
    check_host_config(name, &body.host_config, declared)
}

fn check_host_config(name: &str, host: &HostConfig, declared: &DeclaredContainer) -> Result<(), GateError> {
    let (spec, options) = (&declared.spec, &declared.spec.runtime_options);
    let restart = match spec.restart {
        Restart::UnlessStopped => "unless-stopped",
        Restart::OnFailure => "on-failure",
        Restart::Never => "no",
    };
    let has_ports = host.port_bindings.iter().all(|(port, bindings)| {
        // Without a binding Docker would choose a host port.
        !bindings.is_empty()
            && bindings.iter().all(|binding| spec.ports.iter().any(|own| is_same_port(port, binding, own)))
    });
    let has_group = |group: &String| {
        options.groups.contains(group) || group.parse().is_ok_and(|gid| declared.device_groups.contains(&gid))
    };
    let ulimits = host.ulimits.iter().map(|limit| (&limit.name, limit.soft, limit.hard));
    let memory = spec.resources.memory_limit.as_deref().and_then(|limit| parse_bytes(limit).ok());
    let cpu = spec.resources.cpu_limit.as_deref().and_then(|limit| parse_millicpus(limit).ok());
    let matches = [
        ("HostConfig.RestartPolicy", host.restart_policy.name == restart),
        ("HostConfig.Mounts", host.mounts.len() == declared.binds.len() + spec.tmpfs.len()),
        ("HostConfig.Mounts", has_tmpfs(&host.mounts, &spec.tmpfs)),
        ("HostConfig.PortBindings", has_ports),
        ("HostConfig.ReadonlyRootfs", host.readonly_rootfs == spec.read_only_root),
        ("HostConfig.Init", host.init == spec.init),
        ("HostConfig.Memory", is_same_limit(host.memory, memory)),
        ("HostConfig.NanoCpus", is_same_limit(host.nano_cpus.map(|nanos| nanos / NANOS_PER_MILLICPU), cpu)),
        (
            "HostConfig.PidsLimit",
            is_same_limit(host.pids_limit, spec.resources.process_limit.or(options.pids_limit)),
        ),
        ("HostConfig.ShmSize", host.shm_size == options.shm_size.unwrap_or(DEFAULT_SHM_BYTES)),
        ("HostConfig.Ulimits", ulimits.eq(options.ulimits.iter().map(|own| (&own.name, own.soft, own.hard)))),
        ("HostConfig.ExtraHosts", has_hosts(&host.extra_hosts, declared)),
        ("HostConfig.GroupAdd", host.group_add.iter().all(has_group)),
    ];
    require_declared(name, &matches)
}

/// After the declared entries, any name may lead to the proxy at a gateway of the app. The proxy decides what it may call.
fn has_hosts(entries: &[String], declared: &DeclaredContainer) -> bool {
    let hosts = declared.spec.runtime_options.extra_hosts.iter();
    let hosts = Vec::from_iter(hosts.map(|host| format!("{}:{}", host.name, host.address)));
    let leads_to_proxy = |entry: &String| {
        entry.split_once(':').is_some_and(|(name, address)| {
            check_host_name(name).is_ok() && declared.gateways.iter().any(|own| own.to_string() == address)
        })
    };
    entries.strip_prefix(hosts.as_slice()).is_some_and(|added| added.iter().all(leads_to_proxy))
}

fn is_same_bind(bind: &Bind, declared: &DeclaredBind) -> bool {
    declared.source.matches(&bind.source)
        && clean(&bind.target) == clean(&declared.target)
        && bind.read_only == declared.read_only
}

/// The agent has no Secrets, so a secret variable may have any value.
pub(super) fn has_env(env: &[String], spec: &ContainerSpec) -> bool {
    let values: std::collections::BTreeMap<_, _> =
        env.iter().filter_map(|entry| entry.split_once('=')).collect();
    env.len() == spec.env.len()
        && spec.env.iter().all(|variable| {
            let declared = variable.value.as_deref().unwrap_or_default();
            values
                .get(variable.name.as_str())
                .is_some_and(|value| variable.value_from.is_some() || *value == declared)
        })
}

fn health_in_seconds(health: &Health) -> HealthCheck {
    HealthCheck {
        test: health.test.clone(),
        interval_seconds: health.interval / NANOS_PER_SECOND,
        timeout_seconds: health.timeout / NANOS_PER_SECOND,
        retries: health.retries,
        start_period_seconds: health.start_period / NANOS_PER_SECOND,
    }
}

fn has_tmpfs(mounts: &[Mount], declared: &[kinds::Tmpfs]) -> bool {
    let requested = mounts.iter().filter_map(|mount| {
        let Mount::Tmpfs(tmpfs) = mount else { return None };
        let options = tmpfs.tmpfs_options.as_ref().map(|options| (options.size_bytes, options.mode));
        Some((&tmpfs.target, options.unwrap_or_default()))
    });
    let size = |tmpfs: &kinds::Tmpfs| parse_bytes(tmpfs.size_limit.as_deref()?).ok();
    requested.eq(declared.iter().map(|tmpfs| (&tmpfs.path, (size(tmpfs), tmpfs.mode_bits()))))
}

fn is_same_port(port: &str, binding: &PortBinding, declared: &PublishedPort) -> bool {
    let has_address = match declared.host_ip.as_deref() {
        Some(PublishedPort::LAN) => binding.host_ip.is_some_and(|address| !address.is_unspecified()),
        Some(address) => address.parse().is_ok_and(|address| binding.host_ip == Some(address)),
        None => binding.host_ip.is_none(),
    };
    has_address
        && binding.host_port == declared.host_port.to_string()
        && port == format!("{}/{}", declared.container_port, declared.protocol)
}

/// The server adds a default where no limit is declared, and omits those that the kernel does not support.
pub(super) fn is_same_limit(requested: Option<i64>, declared: Option<i64>) -> bool {
    requested.zip(declared).is_none_or(|(requested, declared)| requested == declared)
}
