//! Finds settings of a container that Hearth never sets, so that a manually replaced or changed container is noticed.
//!
//! Settings that come from the daemon's configuration are ignored, since a new container would have them, too: private
//! cgroups, `shareable` or `private` IPC, and further log options. Docker itself sets the swap limit to twice the memory
//! limit, or to -1 if the machine cannot limit swap.

use std::collections::HashMap;
use std::fmt::Display;

use bollard::models::{
    ContainerConfig, ContainerInspectResponse, HostConfig, HostConfigIsolationEnum, MountPoint,
};
use hearth_meta::path::clean;

use super::create::{HOST_NETWORK, LOG_DRIVER, LOG_MAX_FILE, LOG_MAX_SIZE};
use super::inspect::{endpoints, is_no_new_privileges, parse_port};
use crate::image_cache::Image;

/// All unmanaged settings in words for users, sorted.
pub(super) fn unmanaged(
    response: &ContainerInspectResponse,
    config: &ContainerConfig,
    host: &HostConfig,
    image: &Image,
    default_runtime: &str,
) -> Vec<String> {
    let mut unmanaged = UnmanagedSettings(Vec::new());
    privileges(&mut unmanaged, host, default_runtime);
    namespaces(&mut unmanaged, host);
    limits(&mut unmanaged, host);
    runtime_options(&mut unmanaged, host);
    mounts(&mut unmanaged, response, host, image);
    container_settings(&mut unmanaged, config, image);
    networks(&mut unmanaged, response);
    unmanaged.0.sort();
    unmanaged.0
}

struct UnmanagedSettings(Vec<String>);

impl UnmanagedSettings {
    /// Adds a boolean setting that is enabled.
    fn add_if_enabled(&mut self, setting: &str, is_on: Option<bool>) {
        if is_on == Some(true) {
            self.0.push(setting.to_owned());
        }
    }

    /// Adds a text setting that is not empty.
    fn add_text(&mut self, setting: &str, value: Option<&String>) {
        if let Some(value) = value.filter(|value| !value.is_empty()) {
            self.0.push(format!("{setting} {value}"));
        }
    }

    /// Adds a number that is not its default.
    fn add_number<N: Copy + PartialEq + Default + Display>(&mut self, setting: &str, value: Option<N>) {
        if let Some(value) = value.filter(|value| *value != N::default()) {
            self.0.push(format!("{setting} {value}"));
        }
    }

    /// Adds a list that is not empty, without its entries, which may be long.
    fn add_if_any<T>(&mut self, setting: &str, list: Option<&Vec<T>>) {
        if list.is_some_and(|list| !list.is_empty()) {
            self.0.push(setting.to_owned());
        }
    }

    /// Adds each entry of a list that Hearth does not set.
    fn add_entries<'a>(
        &mut self,
        setting: &str,
        list: Option<&'a Vec<String>>,
        is_managed: impl Fn(&'a str) -> bool,
    ) {
        let others = list.into_iter().flatten().filter(|entry| !is_managed(entry));
        self.0.extend(others.map(|entry| format!("{setting} {entry}")));
    }
}

fn privileges(unmanaged: &mut UnmanagedSettings, host: &HostConfig, default_runtime: &str) {
    unmanaged.add_if_enabled("privileged", host.privileged);
    unmanaged.add_entries("security option", host.security_opt.as_ref(), is_no_new_privileges);
    let other_requests =
        host.device_requests.iter().flatten().filter(|it| super::create::gpus_of(it).is_none());
    unmanaged.add_if_any("device request", Some(&Vec::from_iter(other_requests)));
    unmanaged.add_if_any("device rule", host.device_cgroup_rules.as_ref());
    let is_all = |capability: &str| capability.eq_ignore_ascii_case("ALL");
    unmanaged.add_entries("capability dropped", host.cap_drop.as_ref(), is_all);
    // Docker lists the paths that it hides; an empty list means that none are hidden.
    let cleared = |list: Option<&Vec<String>>| list.is_some_and(Vec::is_empty);
    unmanaged.add_if_enabled("masked paths cleared", Some(cleared(host.masked_paths.as_ref())));
    unmanaged.add_if_enabled("read-only paths cleared", Some(cleared(host.readonly_paths.as_ref())));
    let runtime = host.runtime.as_ref().filter(|runtime| *runtime != default_runtime);
    unmanaged.add_text("runtime", runtime);
    for device in host.devices.iter().flatten() {
        let (outside, inside) = (device.path_on_host.as_deref(), device.path_in_container.as_deref());
        if outside != inside || device.cgroup_permissions.as_deref().is_some_and(|rights| rights != "rwm") {
            unmanaged.0.push(format!(
                "device {} with another path or other permissions",
                outside.unwrap_or_default()
            ));
        }
    }
}

fn namespaces(unmanaged: &mut UnmanagedSettings, host: &HostConfig) {
    unmanaged.add_text("pid namespace", host.pid_mode.as_ref());
    unmanaged.add_text("uts namespace", host.uts_mode.as_ref());
    // Docker never remaps a container on the host's network.
    let is_on_host = host.network_mode.as_deref() == Some(HOST_NETWORK);
    unmanaged.add_text("user namespace", host.userns_mode.as_ref().filter(|_| !is_on_host));
    let ipc = host.ipc_mode.as_ref().filter(|mode| !matches!(mode.as_str(), "private" | "shareable"));
    unmanaged.add_text("ipc namespace", ipc);
    unmanaged.add_text("cgroup", host.cgroup.as_ref());
    unmanaged.add_text("cgroup parent", host.cgroup_parent.as_ref());
}

fn limits(unmanaged: &mut UnmanagedSettings, host: &HostConfig) {
    unmanaged.add_number("cpu shares", host.cpu_shares);
    unmanaged.add_number("cpu period", host.cpu_period);
    unmanaged.add_number("cpu quota", host.cpu_quota);
    unmanaged.add_number("cpu real-time period", host.cpu_realtime_period);
    unmanaged.add_number("cpu real-time runtime", host.cpu_realtime_runtime);
    unmanaged.add_text("cpuset cpus", host.cpuset_cpus.as_ref());
    unmanaged.add_text("cpuset memory nodes", host.cpuset_mems.as_ref());
    unmanaged.add_number("memory reservation", host.memory_reservation);
    unmanaged.add_number("memory swappiness", host.memory_swappiness.filter(|&swappiness| swappiness != -1));
    let doubled = host.memory.unwrap_or_default().saturating_mul(2);
    unmanaged.add_number("memory and swap", host.memory_swap.filter(|&swap| swap != doubled && swap != -1));
    unmanaged.add_if_enabled("OOM killer disabled", host.oom_kill_disable);
    unmanaged.add_number("OOM score", host.oom_score_adj);
    unmanaged.add_number("block weight", host.blkio_weight);
    unmanaged.add_if_any("block weight of a device", host.blkio_weight_device.as_ref());
    unmanaged.add_if_any("block read limit", host.blkio_device_read_bps.as_ref());
    unmanaged.add_if_any("block write limit", host.blkio_device_write_bps.as_ref());
    unmanaged.add_if_any("block read operations limit", host.blkio_device_read_iops.as_ref());
    unmanaged.add_if_any("block write operations limit", host.blkio_device_write_iops.as_ref());
}

fn runtime_options(unmanaged: &mut UnmanagedSettings, host: &HostConfig) {
    unmanaged.add_entries("DNS server", host.dns.as_ref(), |_| false);
    unmanaged.add_entries("DNS option", host.dns_options.as_ref(), |_| false);
    unmanaged.add_entries("DNS search domain", host.dns_search.as_ref(), |_| false);
    unmanaged.add_entries("link", host.links.as_ref(), |_| false);
    unmanaged.add_entries("volumes from", host.volumes_from.as_ref(), |_| false);
    unmanaged.add_text("volume driver", host.volume_driver.as_ref());
    unmanaged.add_if_enabled("auto-remove", host.auto_remove);
    unmanaged.add_if_enabled("publish all ports", host.publish_all_ports);
    let settings = |list: Option<&HashMap<String, String>>| -> Vec<String> {
        list.into_iter().flatten().map(|(name, value)| format!("{name}={value}")).collect()
    };
    unmanaged.add_entries("sysctl", Some(&settings(host.sysctls.as_ref())), |_| false);
    unmanaged.add_entries("storage option", Some(&settings(host.storage_opt.as_ref())), |_| false);
    unmanaged.add_if_any("annotation", Some(&settings(host.annotations.as_ref())));
    let isolation = [HostConfigIsolationEnum::EMPTY, HostConfigIsolationEnum::DEFAULT];
    unmanaged.add_if_enabled("isolation", host.isolation.map(|kind| !isolation.contains(&kind)));
    log(unmanaged, host);
    for (name, bindings) in host.port_bindings.iter().flatten() {
        let chosen =
            bindings.iter().flatten().any(|bound| bound.host_port.as_ref().is_none_or(String::is_empty));
        if parse_port(name).is_none() || chosen {
            unmanaged.0.push(format!("published port {name}"));
        }
    }
}

fn log(unmanaged: &mut UnmanagedSettings, host: &HostConfig) {
    let Some(log) = &host.log_config else { return };
    let driver = log.typ.as_deref().unwrap_or_default();
    let option = |name: &str| log.config.as_ref().and_then(|config| config.get(name)).map(String::as_str);
    if driver != LOG_DRIVER {
        unmanaged.0.push(format!("log driver {driver}"));
    } else if option("max-size") != Some(LOG_MAX_SIZE) || option("max-file") != Some(LOG_MAX_FILE) {
        unmanaged.0.push("log options".to_owned());
    }
}

fn mounts(
    unmanaged: &mut UnmanagedSettings,
    response: &ContainerInspectResponse,
    host: &HostConfig,
    image: &Image,
) {
    for mount in response.mounts.iter().flatten() {
        let path = mount.destination.as_deref().unwrap_or_default();
        match mount.typ.as_deref() {
            Some("bind") => {
                let is_default =
                    |propagation: &&String| matches!(propagation.as_str(), "rprivate" | "private");
                let propagation = mount.propagation.as_ref().filter(|propagation| !is_default(propagation));
                unmanaged.add_text(&format!("mount at {path} with propagation"), propagation);
                unmanaged.add_text(&format!("mount at {path} with mode"), selinux_mode(mount));
            }
            Some("tmpfs") => {}
            Some("volume") if is_image_volume(mount, image) => {}
            _ => unmanaged.0.push(format!("volume {} at {path}", mount.name.as_deref().unwrap_or_default())),
        }
    }
    for (path, options) in host.tmpfs.iter().flatten().filter(|(_, options)| !options.is_empty()) {
        unmanaged.0.push(format!("tmpfs {path} with options {options}"));
    }
}

/// A mode for SELinux; `rw` and `ro` are already part of the mount.
fn selinux_mode(mount: &MountPoint) -> Option<&String> {
    mount.mode.as_ref().filter(|mode| !matches!(mode.as_str(), "rw" | "ro"))
}

/// Whether this is an anonymous volume that Docker creates for a path declared by the image. It is expected, and removed
/// with the container.
fn is_image_volume(mount: &MountPoint, image: &Image) -> bool {
    let is_anonymous = |name: &str| name.len() == 64 && name.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_declared = |path: &String| image.defaults.volumes.iter().any(|own| clean(own) == clean(path));
    mount.name.as_deref().is_some_and(is_anonymous) && mount.destination.as_ref().is_some_and(is_declared)
}

fn container_settings(unmanaged: &mut UnmanagedSettings, config: &ContainerConfig, image: &Image) {
    unmanaged.add_text("domain", config.domainname.as_ref());
    unmanaged.add_if_enabled("network disabled", config.network_disabled);
    unmanaged.add_entries("variable without a value", config.env.as_ref(), |entry| entry.contains('='));
    let start_interval = config.healthcheck.as_ref().and_then(|health| health.start_interval);
    let own_interval = start_interval.filter(|_| start_interval != image.start_interval);
    unmanaged.add_number("health start interval", own_interval);
}

fn networks(unmanaged: &mut UnmanagedSettings, response: &ContainerInspectResponse) {
    for (name, endpoint) in endpoints(response) {
        let fixed = endpoint.ipam_config.as_ref().and_then(|config| config.ipv6_address.as_ref());
        unmanaged.add_text(&format!("fixed IPv6 address on {name}"), fixed);
        unmanaged.add_if_any(&format!("link on {name}"), endpoint.links.as_ref());
        let has_driver_options = endpoint.driver_opts.map(|options| !options.is_empty());
        unmanaged.add_if_enabled(&format!("driver option on {name}"), has_driver_options);
    }
}
