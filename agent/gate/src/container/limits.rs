//! What no container gets, even if declared. A compromised server writes its own declarations, so these limits are what
//! protects the host.
//!
//! Docker resolves a mounted path later than the gate, and again at each of its own restarts. That is safe because no
//! container can write to a parent of such a path: data directories never nest, and folders are reached through the
//! agent's own mounts. The target of a mount is checked only as text, so a current runc has to protect `/dev`.

use std::io::ErrorKind;
use std::path::{Component, Path, PathBuf};

use hearth_meta::{APP_CAPABILITIES, DeviceClass, GRANTABLE_CAPABILITIES, canonical_capability};

use crate::Rule::Forbidden;
use crate::container_body::{
    Access, ContainerBody, Device, DeviceRequest, Mount, PortBinding, TEMPORARY_LABEL,
};
use crate::{GateError, Settings};

pub(super) const NO_NEW_PRIVILEGES: &str = "no-new-privileges:true";
pub(super) const CDI_DRIVER: &str = "cdi";
/// Other drivers connect to sockets of the host as root, and larger logs fill its disk.
const LOG_DRIVER: &str = "json-file";
const LOG_OPTIONS: [(&str, &str); 2] = [("max-file", "3"), ("max-size", "10m")];
/// The runtime uses these paths of a container while it is still root of the host.
const RUNTIME_PATHS: &[&str] =
    &["/proc", "/sys", "/dev/null", "/dev/console", "/dev/pts", "/dev/ptmx", "/dev/fd"];

pub(super) fn check_body(body: &ContainerBody, settings: &Settings) -> Result<(), GateError> {
    let host = &body.host_config;
    let log_options = host.log_config.config.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let is_in_place = |device: &Device| {
        device.path_in_container == device.path_on_host
            && device.cgroup_permissions == "rwm"
            && !DeviceClass::is_cdi_name(&device.path_on_host)
    };
    // Without names, a request selects all devices of its driver.
    let is_gpu = |request: &DeviceRequest| {
        request.driver == CDI_DRIVER
            && !request.names.is_empty()
            && request.names.iter().all(|it| DeviceClass::is_cdi_name(it))
    };
    let is_free = |binding: &PortBinding| {
        binding.host_port.parse().is_ok_and(|port: u16| port != 0 && !settings.reserved_ports.contains(&port))
    };
    let has_safe_target = |mount: &Mount| match mount {
        Mount::Bind(bind) => is_safe_target(&bind.target),
        Mount::Tmpfs(tmpfs) => is_safe_target(&tmpfs.target),
    };
    let limits = [
        (host.cap_drop == ["ALL"], "HostConfig.CapDrop: must be ALL"),
        (host.security_opt == [NO_NEW_PRIVILEGES], "HostConfig.SecurityOpt: must be no-new-privileges"),
        (
            host.log_config.driver == LOG_DRIVER && log_options.eq(LOG_OPTIONS),
            "HostConfig.LogConfig: is fixed",
        ),
        (host.devices.iter().all(is_in_place), "HostConfig.Devices: must keep their paths"),
        (
            host.device_requests.iter().flatten().all(is_gpu),
            "HostConfig.DeviceRequests: must name NVIDIA GPUs in CDI",
        ),
        (
            host.port_bindings.values().flatten().all(is_free),
            "HostConfig.PortBindings: choose another host port",
        ),
        (host.mounts.iter().all(has_safe_target), "HostConfig.Mounts: must not cover /proc, /sys or /dev"),
        (is_in_image(body.working_dir.as_deref().unwrap_or_default()), "WorkingDir: must be in the image"),
        (!body.labels.contains_key(TEMPORARY_LABEL), "Labels: must not mark it as temporary"),
    ];
    limits.into_iter().try_for_each(|(holds, message)| Forbidden.require(holds, || message.into()))
}

pub(super) fn is_safe_target(target: &str) -> bool {
    is_in_image(target) && !RUNTIME_PATHS.iter().any(|path| Path::new(path).starts_with(clean(target)))
}

pub(super) fn is_in_image(path: &str) -> bool {
    !RUNTIME_PATHS.iter().any(|runtime_path| clean(path).starts_with(runtime_path))
}

pub(super) async fn check_access(access: &Access<'_>, settings: &Settings) -> Result<(), GateError> {
    for name in access.capabilities.iter().map(|name| canonical_capability(name)) {
        let is_allowed =
            APP_CAPABILITIES.iter().chain(&GRANTABLE_CAPABILITIES).any(|allowed| *allowed == name);
        Forbidden.require(is_allowed, || format!("HostConfig.CapAdd: {name} is never granted"))?;
    }
    for path in &access.devices {
        Forbidden.require(DeviceClass::of(path).is_some(), || {
            format!("HostConfig.Devices: {path} is never granted")
        })?;
    }
    if access.binds.is_empty() {
        return Ok(());
    }
    let (binds, roots) = (access.binds.clone(), settings.bind_roots.clone());
    let check = move || binds.iter().try_for_each(|bind| check_source(&bind.source, &roots));
    tokio::task::spawn_blocking(check).await.map_err(|error| GateError::Unavailable(error.to_string()))?
}

/// Docker follows links in the source of a mount. The result holds until Docker mounts, because no container can write to
/// a parent of what is declared.
fn check_source(source: &str, roots: &[PathBuf]) -> Result<(), GateError> {
    let refuse = |problem| Forbidden.refuse(format!("HostConfig.Mounts: {source} {problem}"));
    let path = clean(source);
    let root =
        roots.iter().find(|root| path.as_os_str() == source && path.starts_with(root) && path != **root);
    let root = root.ok_or_else(|| refuse("is not in Hearth's directories"))?;
    let components: Vec<&Path> = path.ancestors().take_while(|ancestor| ancestor != root).collect();
    components.into_iter().rev().try_for_each(|component| match component.symlink_metadata() {
        Ok(found) if found.is_dir() || found.is_file() => Ok(()),
        Ok(_) => Err(refuse("has a link or a special file on its path")),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Err(GateError::NotFound(format!("the source of a mount does not exist: {source}")))
        }
        Err(error) => Err(GateError::Unavailable(format!("cannot read {source}: {error}"))),
    })
}

/// An absolute path without `.`, `..` and repeated slashes, as Docker makes it.
pub(super) fn clean(path: &str) -> PathBuf {
    let mut clean = PathBuf::from("/");
    for component in Path::new(path).components() {
        match component {
            Component::Normal(name) => clean.push(name),
            Component::ParentDir => drop(clean.pop()),
            _ => {}
        }
    }
    clean
}
