//! Gives each container of an app the access that the App's `spec.permissions` lists, and validates that list.
//!
//! A grant is one entry in it: a published port, a shared folder, a device, a Linux capability or the host network. A
//! grant applies to the compose service that it names, or else to the main service (the one with the web UI). A compose
//! file cannot add any access of its own.

use std::net::Ipv4Addr;
use std::path::Path;

use hearth_charts::admit::{AdmittedApp, Service};
use hearth_kinds::container::{ExtraHost, FolderMount, PublishedPort};
use hearth_kinds::permissions::{DeviceGrant, FolderAccess, PortGrant, Protocol};
use hearth_kinds::{AppSpec, Container, ContainerSpec};
use hearth_meta::{GRANTABLE_CAPABILITIES, Problem, Text, text};

use super::networks::is_for_stack;
use super::render::Rendering;

/// Lower ports need NET_BIND_SERVICE, with which an app on the host's network could take the place of SSH or the proxy.
const FIRST_UNPRIVILEGED_PORT: i32 = 1024;

/// Whether a grant applies to `service`. `grant_service` is the service that the grant names; `None` means the main
/// service.
pub(super) fn applies_to(admitted: &AdmittedApp, grant_service: &Option<String>, service: &Service) -> bool {
    grant_service.as_ref().or(admitted.main_service.as_ref()) == Some(&service.name)
}

/// Whether `service` gets the device. A grant that names no service goes to the services that list the device in the
/// compose file, if any do.
fn has_device(admitted: &AdmittedApp, grant: &DeviceGrant, service: &Service) -> bool {
    let lists_device = |service: &Service| service.devices.iter().any(|device| device.source == grant.path);
    if grant.service.is_none() && admitted.services.iter().any(lists_device) {
        return lists_device(service);
    }
    applies_to(admitted, &grant.service, service)
}

/// Adds the grants of a service to its Container's spec.
pub(super) fn apply(rendering: &Rendering<'_>, service: &Service, spec: &mut ContainerSpec) {
    let (granted, admitted) = (&rendering.app().spec.permissions, rendering.admitted);
    let is_own = |grant_service: &Option<String>| applies_to(admitted, grant_service, service);
    let own_ports = || granted.ports.iter().filter(|grant| is_for_stack(admitted, &grant.service, service));
    spec.ports.extend(own_ports().map(|grant| PublishedPort {
        host_ip: grant.is_lan_only().then(|| PublishedPort::LAN.to_owned()),
        host_port: grant.host_port.into(),
        container_port: grant.container_port.into(),
        protocol: grant.protocol,
    }));
    spec.home_ports
        .extend(own_ports().map(PortGrant::host).filter(|port| !rendering.app().is_open_port(*port)));
    spec.folders.extend(granted.folders.iter().filter(|grant| is_own(&grant.service)).map(|grant| {
        FolderMount {
            folder: grant.folder.clone(),
            path: grant.path.clone(),
            read_only: grant.access == FolderAccess::Read,
        }
    }));
    let devices = granted.devices.iter().filter(|grant| has_device(admitted, grant, service));
    spec.devices.extend(devices.map(|grant| grant.path.clone()));
    let capabilities = granted.capabilities.iter().filter(|grant| is_own(&grant.service));
    spec.capabilities.extend(capabilities.map(|grant| grant.name.clone()));
    for list in [&mut spec.devices, &mut spec.capabilities] {
        list.sort();
        list.dedup();
    }
    if granted.host_network {
        // Only the main service joins the host network.
        if is_own(&None) {
            use_host_network(spec, rendering.app().spec.main_port);
        }
        connect_across_networks(rendering, service, spec);
    }
    let publishes_ports = !spec.ports.is_empty() && !spec.host_network;
    let mut users = super::networks::stack_users(admitted, service);
    spec.ports_closed = publishes_ports && users.any(|user| rendering.closed_services.contains(&user.name));
}

/// Marks the devices that a service can run without. A device with several grants is optional only if all of them are.
pub(super) fn mark_optional_devices(rendering: &Rendering<'_>, service: &Service, container: &mut Container) {
    let admitted = rendering.admitted;
    let is_optional = |path: &&String| {
        let grants = rendering.app().spec.permissions.devices.iter();
        let mut own = grants.filter(|grant| grant.path == **path && has_device(admitted, grant, service));
        own.all(|grant| grant.optional.unwrap_or_else(|| admitted.optional_devices.contains(&grant.path)))
    };
    let paths = Vec::from_iter(container.spec.devices.iter().filter(is_optional).cloned());
    container.set_optional_devices(&paths);
}

/// Whether a Container has a grant that its app no longer has.
pub fn has_revoked(container: &ContainerSpec, app: &AppSpec) -> bool {
    let granted = &app.permissions;
    let has_folder = |mount: &FolderMount| {
        let allows = |access| mount.read_only || access == FolderAccess::Write;
        granted.folders.iter().any(|grant| grant.folder == mount.folder && allows(grant.access))
            || app.data.iter().any(|data| data.folder.as_ref() == Some(&mount.folder))
    };
    let has_port = |port: &PublishedPort| {
        let is_same = |grant: &&PortGrant| {
            (i32::from(grant.host_port), grant.protocol) == (port.host_port, port.protocol)
        };
        let allows = |grant: &PortGrant| port.host_ip.is_some() || !grant.is_lan_only();
        let mut grants = granted.ports.iter().filter(is_same).peekable();
        match grants.peek() {
            Some(_) => grants.any(allows),
            None => granted.host_network,
        }
    };
    let has_capability = |name: &String| {
        !GRANTABLE_CAPABILITIES.contains(&name.as_str())
            || granted.capabilities.iter().any(|it| it.name == *name)
    };
    let is_granted = (granted.host_network || !container.host_network)
        && (granted.mail || !container.has_mail_password())
        && container.folders.iter().all(has_folder)
        && container.ports.iter().all(has_port)
        && container.capabilities.iter().all(has_capability)
        && container.devices.iter().all(|path| granted.devices.iter().any(|grant| grant.path == *path));
    !is_granted
}

fn use_host_network(spec: &mut ContainerSpec, main_port: Option<i32>) {
    spec.host_network = true;
    spec.networks.clear();
    spec.hostname = None;
    spec.capabilities.retain(|name| name != "NET_BIND_SERVICE");
    let listens_on = |port| PublishedPort {
        host_ip: None,
        host_port: port,
        container_port: port,
        protocol: Protocol::Tcp,
    };
    spec.ports.extend(main_port.map(listens_on));
}

/// Connects a main service on the host network with the other services. Docker resolves service names only within a
/// network, so the other services get fixed addresses for the main service's hosts file, and reach it at their gateway.
fn connect_across_networks(rendering: &Rendering<'_>, service: &Service, spec: &mut ContainerSpec) {
    let Some(subnet) = rendering.subnet else { return };
    for (index, other) in rendering.services().iter().enumerate().filter(|(_, other)| !other.job) {
        let address = match (spec.host_network, applies_to(rendering.admitted, &None, other)) {
            (true, true) => Some(Ipv4Addr::LOCALHOST),
            (true, false) => subnet.other_service(index),
            (false, true) => Some(subnet.gateway()),
            (false, false) => None,
        };
        let host = |name: &String| Some(ExtraHost { name: name.clone(), address: address?.to_string() });
        spec.runtime_options.extra_hosts.extend(other.aliases.iter().chain([&other.name]).filter_map(host));
        if let Some(link) = spec.networks.first_mut().filter(|_| other.name == service.name) {
            link.address = subnet.other_service(index);
        }
    }
    spec.runtime_options.extra_hosts.sort();
    spec.runtime_options.extra_hosts.dedup();
}

/// Whether a port of the main service was granted for another protocol than HTTP, like that of a game server.
pub(super) fn is_other_protocol(spec: &AppSpec, port: i32) -> bool {
    let is_granted = |grant: &PortGrant| grant.protocol.is_tcp() && i32::from(grant.container_port) == port;
    spec.permissions.ports.iter().any(is_granted) && !matches!(port, 80 | 3000 | 5000 | 8000..=9999)
}

/// Removes the warnings that a port of the compose file is not published, where a grant publishes it.
pub(super) fn remove_port_warnings(spec: &AppSpec, admitted: &mut AdmittedApp) {
    let granted = spec.permissions.ports.iter().map(|grant| grant.container_port);
    let ports = granted.chain(spec.permissions.host_ports(spec.main_port).into_iter().map(|(port, _)| port));
    for port in ports.map(|port| port.to_string()) {
        let is_about = |warning: &Problem, code| warning.message.find_param(code, "port") == Some(&port);
        admitted
            .warnings
            .retain(|it| !is_about(it, "HostPortNotPublished") && !is_about(it, "OtherProtocolNotPublished"));
    }
}

/// Finds grants that do not fit the compose file's services.
pub(super) fn check(spec: &AppSpec, admitted: &AdmittedApp) -> Vec<Problem> {
    let granted = &spec.permissions;
    let mut problems = check_services(admitted, "ports", granted.ports.iter().map(|grant| &grant.service));
    problems.extend(check_services(admitted, "folders", granted.folders.iter().map(|grant| &grant.service)));
    problems.extend(check_services(admitted, "devices", granted.devices.iter().map(|grant| &grant.service)));
    problems.extend(check_services(
        admitted,
        "capabilities",
        granted.capabilities.iter().map(|grant| &grant.service),
    ));
    for service in &admitted.services {
        problems.extend(check_folder_paths(spec, admitted, service));
        for path in service.devices.iter().map(|device| &device.source) {
            if !granted
                .devices
                .iter()
                .any(|grant| grant.path == *path && has_device(admitted, grant, service))
            {
                let message = text!(
                    DeviceGrantedToOther,
                    "{path} was granted to another service; grant it to this one, or remove it"
                );
                problems.push(Problem::new(format!("services.{}.devices", service.name), message));
            }
        }
        if granted.host_network && service.network_of.is_some() {
            let message = text!(
                NetworkModeConflicts,
                "cannot be combined with the permission hostNetwork; remove one of them"
            );
            problems.push(Problem::new(format!("services.{}.network_mode", service.name), message));
        }
        if granted.host_network && applies_to(admitted, &None, service) {
            problems.extend(check_host_network(spec, admitted, service));
        }
    }
    problems
}

fn check_services<'a>(
    admitted: &AdmittedApp,
    list: &str,
    grant_services: impl Iterator<Item = &'a Option<String>>,
) -> Vec<Problem> {
    let services: Vec<&str> = admitted.services.iter().map(|service| service.name.as_str()).collect();
    let check = |(index, name): (usize, &Option<String>)| {
        let name = name.as_deref().filter(|name| !services.contains(name))?;
        let message = text!(
            ServiceUnknown,
            "there is no service {name:?}; use one of {services}",
            services = services.join(", ")
        );
        Some(Problem::new(format!("spec.permissions.{list}[{index}].service"), message))
    };
    grant_services.enumerate().filter_map(check).collect()
}

/// Docker cannot mount twice at one path, or create a mount point in a read-only folder.
fn check_folder_paths(spec: &AppSpec, admitted: &AdmittedApp, service: &Service) -> Vec<Problem> {
    let mut used: Vec<&String> = service.mounts.iter().map(|mount| &mount.target).collect();
    used.extend(service.tmpfs.iter().map(|tmpfs| &tmpfs.target));
    used.extend(service.files.iter().map(|file| &file.target));
    let mut problems = Vec::new();
    let grants = spec.permissions.folders.iter().enumerate();
    for (index, grant) in grants.filter(|(_, grant)| applies_to(admitted, &grant.service, service)) {
        let is_read_only = grant.access == FolderAccess::Read;
        if let Some(path) = used
            .iter()
            .find(|path| ***path == grant.path || is_read_only && Path::new(path).starts_with(&grant.path))
        {
            let message = text!(
                FolderPathTaken,
                "service {name} already mounts something at {path}; remove that, or choose another path",
                name = service.name
            );
            problems.push(Problem::new(format!("spec.permissions.folders[{index}].path"), message));
        }
        used.push(&grant.path);
    }
    problems
}

fn check_host_network(spec: &AppSpec, admitted: &AdmittedApp, main: &Service) -> Vec<Problem> {
    let too_low = text!(
        HostNetworkPortTooLow,
        "must be at least 1024 with hostNetwork; let the app listen on another port, or remove hostNetwork"
    );
    let mut problems = Vec::new();
    let web_port = main.ports.iter().find(|port| !is_other_protocol(spec, i32::from(**port)));
    match (spec.main_port, web_port) {
        (Some(port), _) if port < FIRST_UNPRIVILEGED_PORT => {
            problems.push(Problem::new("spec.mainPort", too_low.clone()))
        }
        (None, Some(port)) => {
            let message = text!(
                HostNetworkNeedsMainPort,
                "is required with hostNetwork, to reserve that port; the compose file names {port}"
            );
            problems.push(Problem::new("spec.mainPort", message));
        }
        _ => {}
    }
    let grants = spec.permissions.ports.iter().enumerate();
    for (index, grant) in grants.filter(|(_, grant)| applies_to(admitted, &grant.service, main)) {
        let (field, message) = if grant.host_port != grant.container_port {
            (
                "hostPort",
                text!(
                    HostNetworkPortsDiffer,
                    "must equal containerPort with hostNetwork, because the app opens the port itself"
                ),
            )
        } else if i32::from(grant.host_port) < FIRST_UNPRIVILEGED_PORT {
            ("hostPort", too_low.clone())
        } else if grant.is_lan_only() {
            (
                "address",
                text!(
                    HostNetworkIgnoresAddress,
                    "has no effect with hostNetwork, because the app opens the port itself; remove it"
                ),
            )
        } else {
            continue;
        };
        problems.push(Problem::new(format!("spec.permissions.ports[{index}].{field}"), message));
    }
    problems
}

/// Warns about devices whose name depends on the order in which they were plugged in.
pub(super) fn unstable_devices(spec: &AppSpec) -> impl Iterator<Item = Text> {
    let paths = spec.permissions.devices.iter().map(|grant| &grant.path);
    paths.filter(|path| path.starts_with("/dev/ttyUSB") || path.starts_with("/dev/ttyACM")).map(|path| {
        text!(DeviceNameUnstable, "spec.permissions.devices: {path} may refer to a different device after a reboot; use its path in /dev/serial/by-id")
    })
}
