//! Prepares the host resources that a container may use. An app is sandboxed, and a *grant* is an exception: access to
//! a shared folder, a device or a host port. The spec only names them. This module looks up their current host paths,
//! device numbers and IP addresses, and reports the grants that are unavailable, such as a folder on an unplugged disk.

use std::collections::BTreeSet;
use std::net::IpAddr;

use hearth_backends::BackendError;
use hearth_backends::containers::{BindMount, ObservedContainer};
use hearth_backends::folders::{FolderRef, FolderState, ObservedFolder};
use hearth_engine::controller::{Desired, StatusEvent, Unavailable, Wait};
use hearth_engine::store::EventKind;
use hearth_kinds::container::{OptionalDevice, PublishedPort, RuntimeOptions};
use hearth_kinds::paths::split_reference;
use hearth_kinds::permissions::port_claim_on;
use hearth_kinds::{Container, ContainerSpec, ContainerStatus, Folder, HOUSEHOLD, Power, SYSTEM};
use hearth_meta::{
    APP_CAPABILITIES, DeviceClass, Reason, SignedDuration, Summary, Text, Timestamp, labels, text,
};

use super::{ContainerController, optional_devices};
use crate::apps::host_ports::{check_firewall, check_listeners};
use crate::storage::folder::{find_folder, find_problem, folder_ref};
use crate::support::approval;
use crate::support::errors::unavailable;
use crate::support::triggers::wait_for_machine;
use crate::support::typed::ResourceExt;

/// How often to poll while waiting for firewall rules, because no event reports that they were written.
const FIREWALL_RECHECK: SignedDuration = SignedDuration::from_secs(1);

/// A container's grants, resolved on this machine.
#[derive(Debug, Default)]
pub(super) struct ResolvedGrants {
    /// The bind mounts for the granted folders.
    pub(super) mounts: Vec<BindMount>,
    /// The ports to publish, sorted. A LAN-only port appears once for each of the machine's LAN addresses.
    pub(super) ports: Vec<PublishedPort>,
    /// The IDs of the groups that own the granted devices.
    device_groups: Vec<u32>,
    /// The kernel's device numbers for the granted devices.
    device_numbers: Vec<u64>,
    /// The state of each device that the container can run without.
    pub(super) optional_devices: Vec<OptionalDevice>,
    /// Why the container cannot be created or started.
    pub(super) problems: Vec<Wait>,
    /// Whether a folder or device that the existing container uses has disappeared, or its port is now another app's.
    pub(super) is_lost: bool,
}

impl ResolvedGrants {
    /// Returns the devices that the container gets: those of its spec, without the optional ones that are not attached.
    pub(super) fn devices(&self, spec: &ContainerSpec) -> Vec<String> {
        let is_detached =
            |path: &String| self.optional_devices.iter().any(|it| it.path == *path && !it.attached);
        spec.devices.iter().filter(|path| !is_detached(path)).cloned().collect()
    }

    /// Adds the groups that a user other than root needs for the devices.
    pub(super) fn with_groups(&self, options: &RuntimeOptions) -> RuntimeOptions {
        let mut options = options.clone();
        for group in self.device_groups.iter().map(u32::to_string) {
            if !options.groups.contains(&group) {
                options.groups.push(group);
                options.groups.sort();
            }
        }
        options
    }

    /// Returns the device numbers as the value of a Docker label. A container keeps the numbers that its devices had
    /// when it started, so the label shows whether they have changed since.
    pub(super) fn device_label(&self) -> Option<String> {
        let numbers: Vec<String> = self.device_numbers.iter().map(u64::to_string).collect();
        (!numbers.is_empty()).then(|| numbers.join(" "))
    }

    /// Returns a fingerprint of everything that can change without a spec change, or `None` without grants.
    pub(super) fn fingerprint(&self) -> Option<String> {
        let Self { mounts, ports, device_groups, device_numbers, problems, .. } = self;
        let is_empty =
            mounts.is_empty() && ports.is_empty() && device_numbers.is_empty() && problems.is_empty();
        (!is_empty)
            .then(|| format!("{mounts:?} {ports:?} {device_groups:?} {device_numbers:?} {}", problems.len()))
    }
}

impl ContainerController {
    pub(super) async fn resolve_grants(
        &self,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Result<ResolvedGrants, Unavailable> {
        let mut grants = ResolvedGrants::default();
        // A dead disk must not keep a container from being stopped.
        if !desired.deleting && desired.object.spec.power == Power::Running {
            grants.problems.extend(self.find_missing_approval(desired).await?);
            self.add_folders(&mut grants, desired, container).await?;
            self.add_devices(&mut grants, desired, container).await?;
            self.add_ports(&mut grants, desired).await?;
            grants.problems.extend(self.find_taken_port(&grants.ports, desired, container).await?);
            grants.problems.extend(self.wait_for_setup_firewall(desired, container).await);
            // Two containers that swap their ports would otherwise wait for each other forever.
            grants.is_lost |= !grants.problems.is_empty()
                && container.is_some_and(|container| self.blocks_port_of_other_app(desired, container));
        } else {
            // A stop for a backup must not reset the delay of a device that keeps disconnecting.
            grants.optional_devices.extend(optional_devices::stored_states(desired).cloned());
        }
        if desired.object.spec.ports_closed {
            // The ports stay unpublished while an update may still be rolled back. They were checked above anyway, so
            // that the update fails if they could not be published later.
            grants.ports.clear();
        }
        Ok(grants)
    }

    /// Returns a value that changes with the machine's devices, addresses and firewall, which cause no events.
    pub(super) async fn host_fingerprint(&self, uid: &str) -> Option<String> {
        let object = self.store.by_uid(uid)?.read::<Container>().ok()?.clone();
        if object.spec.devices.is_empty() && object.spec.ports.is_empty() {
            return None;
        }
        let desired = Desired::timeless(object);
        let mut grants = ResolvedGrants::default();
        for path in &desired.object.spec.devices {
            // This includes an optional device that is connected but not attached yet.
            let found = self.backends.host.find_devices(path).await.ok()?.pop();
            let (groups, numbers) = found.map(|device| (device.groups, device.numbers)).unwrap_or_default();
            grants.device_groups.extend(groups);
            grants.device_numbers.extend(numbers);
        }
        self.add_ports(&mut grants, &desired).await.ok()?;
        grants.fingerprint()
    }

    async fn find_missing_approval(&self, desired: &Desired<Container>) -> Result<Option<Wait>, Unavailable> {
        let spec = &desired.object.spec;
        let has_capability = spec.capabilities.iter().any(|name| !APP_CAPABILITIES.contains(&name.as_str()));
        if desired.namespace() == SYSTEM || !spec.host_network && !has_capability && spec.devices.is_empty() {
            return Ok(None);
        }
        match self.backends.host.check_approval(desired.uid()).await {
            Err(BackendError::ApprovalRequired(message)) => {
                Ok(Some(wait_for_machine(Reason::ApprovalRequired, approval::awaited(message), desired.now)))
            }
            other => other.map(|()| None).map_err(unavailable),
        }
    }

    /// During its app's setup, a container starts only after the firewall keeps other devices from its ports.
    async fn wait_for_setup_firewall(
        &self,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Option<Wait> {
        desired.object.firewall().setup_sources.filter(|_| container.is_none_or(|it| !it.state.running))?;
        // Without a HomeNetwork, as in a simulation, no controller writes firewall rules.
        self.store.get(&crate::network::home::key())?;
        let mut ports = desired.object.spec.host_ports().into_iter().filter(|port| port.protocol.is_tcp());
        match self.backends.perimeter.held_ports().await {
            Ok(held) => {
                let port = ports.find(|port| !held.contains(&port.port))?;
                let message =
                    text!(SetupHoldAwaited, "Waiting for the firewall to restrict port {port} during setup");
                let retry_at = desired.now.saturating_add(FIREWALL_RECHECK).unwrap_or(Timestamp::MAX);
                Some(Wait::new(Reason::Applying, message).until(retry_at))
            }
            Err(error) => {
                let message = text!(
                    SetupHoldFailed,
                    "The firewall cannot protect the app's ports during setup. Check that iptables works and that Hearth \
                     is up to date on the app's machine, or start the app unprotected with `hearth confirm-setup`: {error}",
                    error = Text::detail(error)
                );
                Some(wait_for_machine(Reason::PortUnavailable, message, desired.now))
            }
        }
    }

    async fn add_folders(
        &self,
        grants: &mut ResolvedGrants,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Result<(), Unavailable> {
        for mount in &desired.object.spec.folders {
            let (name, subfolder) = split_reference(&mount.folder);
            let stored = find_folder(&self.store, desired.namespace(), name);
            let mut is_unreachable = false;
            let (folder, problem) = match stored
                .map(|folder| folder.typed::<Folder>())
                .transpose()
                .map_err(Unavailable)?
            {
                Some(folder) => {
                    // The machine is read, because the status of the Folder may be from before a reboot.
                    let (reference, subfolders) =
                        (folder_ref(&folder), BTreeSet::from([subfolder.to_owned()]));
                    let observed =
                        self.backends.folders.inspect(&reference, &subfolders).await.map_err(unavailable)?;
                    is_unreachable = observed.state == FolderState::Unreachable;
                    (reference, check_folder(&folder, &observed, subfolder, desired.now))
                }
                None => (
                    FolderRef { namespace: HOUSEHOLD.into(), name: name.into(), path: None },
                    Some(Wait::new(
                        Reason::FolderMissing,
                        crate::storage::folder::describe_absence(&self.store, desired.namespace(), name),
                    )),
                ),
            };
            let host_path = self.backends.folders.mount_path(&folder, subfolder);
            let mut mounted = container.iter().flat_map(|container| &container.mounts);
            // An app that is blocked on an unreachable NAS cannot be stopped, and resumes by itself.
            grants.is_lost |=
                problem.is_some() && !is_unreachable && mounted.any(|mounted| mounted.host_path == host_path);
            grants.problems.extend(problem);
            grants.mounts.push(BindMount { host_path, path: mount.path.clone(), read_only: mount.read_only });
        }
        Ok(())
    }

    async fn add_devices(
        &self,
        grants: &mut ResolvedGrants,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Result<(), Unavailable> {
        for path in &desired.object.spec.devices {
            let found = self.backends.host.find_devices(path).await.map_err(unavailable)?.pop();
            if desired.object.is_device_optional(path) {
                let state = self.track_device(desired, container, path, found.as_ref()).await;
                let is_attached = state.attached;
                grants.optional_devices.push(state);
                if !is_attached {
                    grants.is_lost |= container.is_some_and(|container| container.devices.contains(path));
                    continue;
                }
            }
            let Some(device) = found else {
                let message = if DeviceClass::is_cdi_name(path) {
                    text!(
                        NvidiaGpuAwaited,
                        "Waiting for GPU {path}; install the NVIDIA driver and Container Toolkit, and check that `nvidia-ctk \
                         cdi list` shows it"
                    )
                } else {
                    text!(DeviceAwaited, "Waiting for device {path} to be plugged in")
                };
                grants.problems.push(wait_for_machine(Reason::DeviceMissing, message, desired.now));
                // Earlier versions also allowed disks, which are never found. Their containers have no label.
                grants.is_lost |= container.is_some_and(|container| {
                    container.devices.contains(path) && container.labels.contains_key(labels::DEVICE_NUMBERS)
                });
                continue;
            };
            grants.device_groups.extend(device.groups);
            grants.device_numbers.extend(device.numbers);
        }
        Ok(())
    }

    /// Adds the ports to publish. On the host network nothing is published, and the host's firewall applies directly.
    async fn add_ports(
        &self,
        grants: &mut ResolvedGrants,
        desired: &Desired<Container>,
    ) -> Result<(), Unavailable> {
        let (spec, host) = (&desired.object.spec, &*self.backends.host);
        if spec.host_network {
            return Ok(());
        }
        let wait = |message| wait_for_machine(Reason::PortUnavailable, message, desired.now);
        for port in &spec.ports {
            let closed = check_firewall(host, number(port), port.protocol).await?;
            grants.problems.extend(closed.map(|problem| wait(problem.message)));
            if port.host_ip.as_deref() != Some(PublishedPort::LAN) {
                grants.ports.push(port.clone());
                continue;
            }
            let addresses = host.lan_addresses().await.map_err(unavailable)?;
            if addresses.is_empty() {
                let message = text!(
                    PortNeedsLanAddress,
                    "Port {host_port} requires a LAN IP address; connect this machine to a local network",
                    host_port = port.host_port
                );
                grants.problems.push(wait(message));
            }
            let addresses = addresses.iter().map(|address| Some(address.to_string()));
            grants.ports.extend(addresses.map(|host_ip| PublishedPort { host_ip, ..port.clone() }));
        }
        grants.ports.sort();
        Ok(())
    }

    fn blocks_port_of_other_app(&self, desired: &Desired<Container>, container: &ObservedContainer) -> bool {
        let (metadata, spec) = (&desired.object.metadata, &desired.object.spec);
        let is_owner = |uid: &str| metadata.owner_references.iter().flatten().any(|owner| owner.uid == uid);
        container.ports.iter().any(|old| {
            let claim = port_claim_on(hearth_meta::node::node_of(metadata), number(old), old.protocol, "");
            spec.ports.iter().all(|new| (new.host_port, new.protocol) != (old.host_port, old.protocol))
                && self.store.holder(&claim).is_some_and(|holder| !is_owner(holder.uid()))
        })
    }

    async fn find_taken_port(
        &self,
        published: &[PublishedPort],
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Result<Option<Wait>, Unavailable> {
        let spec = &desired.object.spec;
        let active =
            container.filter(|container| container.state.running || container.state.status == "restarting");
        for port in if spec.host_network { &spec.ports } else { published } {
            let is_same =
                |own: &PublishedPort| (own.host_port, own.protocol) == (port.host_port, port.protocol);
            let may_be_own =
                active.is_some_and(|container| container.host_network || container.ports.iter().any(is_same));
            // Programs share UDP ports for discovery.
            if may_be_own || spec.host_network && !port.protocol.is_tcp() {
                continue;
            }
            let address: Option<IpAddr> = port.host_ip.as_ref().and_then(|address| address.parse().ok());
            let host = &*self.backends.host;
            if let Some(problem) =
                check_listeners(&self.store, host, number(port), port.protocol, address.as_slice()).await?
            {
                return Ok(Some(wait_for_machine(Reason::PortUnavailable, problem.message, desired.now)));
            }
        }
        Ok(None)
    }
}

fn check_folder(folder: &Folder, observed: &ObservedFolder, subfolder: &str, now: Timestamp) -> Option<Wait> {
    // Until the status has the path, a lost directory would be created again.
    let is_recorded =
        folder.status.as_ref().is_some_and(|status| status.path.as_ref() == Some(&observed.path));
    let problem = find_problem(folder, observed).map(|problem| problem.reason);
    let reason = if problem == Some(Reason::DependencyNotReady) {
        Reason::DependencyNotReady
    } else if problem.is_some() || folder.is_terminating() {
        Reason::FolderMissing
    } else if is_recorded && observed.mounts.get(subfolder) == Some(&true) {
        return None;
    } else if observed.state != FolderState::Absent && observed.subfolders.is_empty() {
        let message = text!(
            SubfolderAwaited,
            "Waiting for directory {path}/{subfolder}, which is missing or is a symlink",
            path = observed.path
        );
        return Some(wait_for_machine(Reason::FolderMissing, message, now));
    } else if folder.summary() == Some(Summary::Failed) {
        Reason::FolderMissing
    } else {
        Reason::DependencyNotReady
    };
    let message = text!(
        FolderAwaitedAt,
        "Waiting for folder {name} at {path}",
        name = folder.name(),
        path = observed.path
    );
    Some(wait_for_machine(reason, message, now).on(vec![folder.reference()]))
}

/// Explains the stop of a container that has lost a folder or a device, for example while the folder is moved to another
/// disk.
pub(super) fn status_event(before: Option<&ContainerStatus>, after: &ContainerStatus) -> Option<StatusEvent> {
    let is_running = |status: &ContainerStatus| status.state.as_deref() == Some("running");
    let cause = after.common.message.clone()?;
    let is_missing = matches!(after.common.reason, Some(Reason::FolderMissing | Reason::DeviceMissing))
        || cause.code() == Some("FolderAwaitedAt");
    (is_missing && is_running(before?) && !is_running(after)).then(|| StatusEvent {
        kind: EventKind::Normal,
        reason: "StoppedWithoutGrant",
        message: text!(StoppedWithoutGrant, "Stopped because a folder or device is unavailable. {cause}"),
    })
}

/// The schema allows only ports that fit.
fn number(port: &PublishedPort) -> u16 {
    u16::try_from(port.host_port).unwrap_or_default()
}
