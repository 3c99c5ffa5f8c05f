//! Devices, capabilities and kernel settings. What an admin can grant becomes a request, and never more than the file names.

use hearth_meta::{APP_CAPABILITIES, DeviceClass, canonical_capability, text};

use super::ServiceConverter;
use crate::import::{images, items_of, render, text_of};
use crate::node::Node;
use crate::package::{GRANTABLE_CAPABILITIES, Need, RequestedCapability, RequestedDevice};

/// Capabilities that images use if they have them.
const DISPENSABLE_CAPABILITIES: [&str; 10] = [
    "AUDIT_WRITE",
    "FSETID",
    "IPC_LOCK",
    "MKNOD",
    "PERFMON",
    "SETFCAP",
    "SETPCAP",
    "SYS_MODULE",
    "SYS_RESOURCE",
    "SYS_TIME",
];

const MAX_DEVICES: usize = 20;

/// Bound the search of mounted files for a hostile app.
const MAX_SEARCHED_FILES: usize = 20;
const MAX_SEARCHED_LINES: usize = 2_000;

impl ServiceConverter<'_, '_> {
    pub(super) fn devices(&mut self) {
        for device in items_of(self.node, "devices") {
            self.request_device(text_of(device, "source"), text_of(device, "target"));
        }
    }

    pub(super) fn request_device(&mut self, source: &str, target: &str) {
        let (path, target) = (source.trim_end_matches('/'), target.trim_end_matches('/'));
        let (need, reason) = match DeviceClass::of(path) {
            _ if self.conversion.permissions.devices.len() >= MAX_DEVICES => {
                return self.reject("the app has too many devices");
            }
            Some(DeviceClass::Tunnel) => (Need::Required, "Creates a VPN connection"),
            Some(DeviceClass::Graphics) => (Need::Recommended, "Runs faster with the GPU"),
            Some(DeviceClass::Nvidia) => (Need::Recommended, "Runs faster with an NVIDIA GPU"),
            Some(DeviceClass::Accelerator) => {
                (Need::Recommended, "Runs faster with a machine learning accelerator")
            }
            Some(DeviceClass::Serial) => (Need::Recommended, "Uses a USB stick or other serial device"),
            Some(DeviceClass::Video) => (Need::Recommended, "Uses a camera, tuner or video accelerator"),
            Some(DeviceClass::Sound) => (Need::Recommended, "Plays and records sound"),
            Some(DeviceClass::Usb) => (Need::Recommended, "Uses USB devices"),
            None if path.is_empty() => {
                return self.warn(text!(
                    DeviceNotNamed,
                    "the file does not specify the device path; add it under permissions.devices"
                ));
            }
            None if ["/dev/vchiq", "/dev/vcsm"].contains(&path) => {
                return self.leave_out(text!(
                    OldRaspberryDevice,
                    "`{path}` only provides video acceleration on older Raspberry Pi models"
                ));
            }
            None => {
                return self
                    .warn(text!(DeviceNotGrantable, "apps cannot be given access to the device `{path}`"));
            }
        };
        if !target.is_empty() && target != path {
            self.warn(text!(
                DeviceAtOtherPath,
                "the device is available at `{path}` instead of `{target}`; update the app's settings"
            ));
        }
        let request = RequestedDevice {
            path: path.to_owned(),
            service: self.requester(),
            need,
            reason: reason.to_owned(),
        };
        if !self.conversion.permissions.devices.contains(&request) {
            self.conversion.permissions.devices.push(request);
        }
    }

    pub(super) fn capabilities(&mut self, field: &Node) {
        let names: std::collections::BTreeSet<String> =
            render::texts_of(field).iter().map(|name| canonical_capability(name)).collect();
        // A DNS server needs NET_ADMIN only if it also assigns addresses.
        let is_dns_server = crate::import::main_service::ports_of(self.node).contains(&53);
        let overrides_permissions = names.contains("DAC_OVERRIDE");
        for name in names {
            if APP_CAPABILITIES.contains(&name.as_str()) {
                // `cap_drop` may have removed it.
                self.push("cap_add", render::text(name));
            } else if GRANTABLE_CAPABILITIES.contains(&name.as_str()) {
                let (need, reason) = match name.as_str() {
                    "NET_ADMIN" if is_dns_server => {
                        (Need::Optional, "Assigns IP addresses on your LAN (DHCP)")
                    }
                    "SYS_NICE" => (Need::Optional, "Raises the priority of its processes"),
                    _ => (Need::Recommended, "Requested by the Compose file"),
                };
                let request =
                    RequestedCapability { name, service: self.requester(), need, reason: reason.to_owned() };
                self.conversion.permissions.capabilities.push(request);
            } else if name == "DAC_READ_SEARCH" && overrides_permissions {
                self.leave_out(text!(
                    OverrideSuffices,
                    "DAC_READ_SEARCH is not needed, because DAC_OVERRIDE already lets the service read all its \
                     files"
                ));
            } else if DISPENSABLE_CAPABILITIES.contains(&name.as_str()) {
                self.leave_out(text!(UsuallyDispensable, "apps usually work without {name}"));
            } else {
                self.warn(text!(CapabilityNotGrantable, "the capability `{name}` cannot be granted"));
            }
        }
    }

    /// Docker gives these to every container, so files do not name them. Apps only get them on request.
    pub(super) fn default_capabilities(&mut self) {
        let named = ["cap_add", "cap_drop"].into_iter().filter_map(|key| self.node.get(key));
        let named: Vec<_> = named.flat_map(render::texts_of).map(|it| canonical_capability(&it)).collect();
        let (service, requests) = (self.requester(), &self.conversion.permissions.capabilities);
        let admin = requests.iter().find(|it| it.name == "NET_ADMIN" && it.service == service);
        let recommend = |is_used: bool, reason| is_used.then_some((Need::Recommended, reason));
        let raw = recommend(images::sends_pings(self.node), "Checks devices with ping")
            .or(admin.map(|admin| (admin.need, "Captures or filters packets")));
        let chroot = recommend(images::uses_chroot(self.node), "Uses chroot for sessions, such as SSH")
            .or_else(|| recommend(self.has_chroot_setting(), "Uses chroot, according to its settings"));
        for (name, request) in [("NET_RAW", raw), ("SYS_CHROOT", chroot)] {
            if let Some((need, reason)) = request
                && !named.iter().any(|other| other == name || other == "ALL")
            {
                self.conversion.report.guessed_capabilities.insert(name.to_owned());
                self.conversion.permissions.capabilities.push(RequestedCapability {
                    name: name.to_owned(),
                    service: self.requester(),
                    need,
                    reason: reason.to_owned(),
                });
            }
        }
    }

    /// Whether a mounted file has a line such as `chroot: /var/empty`.
    fn has_chroot_setting(&self) -> bool {
        let configs = self.conversion.mounted_files.sections.get("configs");
        let mounts = self.out.get("configs").and_then(Node::as_list).unwrap_or_default();
        let files =
            mounts.iter().take(MAX_SEARCHED_FILES).filter_map(|mount| configs?.get(text_of(mount, "source")));
        files.flat_map(|file| text_of(file, "content").lines().take(MAX_SEARCHED_LINES)).any(|line| {
            let setting = line.trim_start().split('#').next().unwrap_or_default();
            (setting.starts_with("chroot") || setting.starts_with("Chroot"))
                && (setting.contains(['/', '%']) || setting.to_lowercase().contains("yes"))
        })
    }

    pub(super) fn sysctls(&mut self, field: &Node) {
        const DISPENSABLE: [&str; 6] = [
            "somaxconn",
            "ip_local_port_range",
            "ping_group_range",
            "ip_unprivileged_port_start",
            "disable_ipv6",
            "tcp_",
        ];
        // Only a client of WireGuard marks packets, to send all other traffic through its tunnel.
        let is_server = items_of(self.node, "ports").iter().any(|port| text_of(port, "protocol") == "udp");
        for (name, value) in render::pairs_of(field) {
            if DISPENSABLE.iter().any(|part| name.contains(part)) {
                self.leave_out(text!(UsuallyDispensable, "apps usually work without {name}"));
            } else if name == "net.ipv4.ip_forward" && value.as_deref() == Some("1") {
                self.leave_out(text!(
                    SysctlInherited,
                    "containers inherit {name} from the host, where Docker enables it"
                ));
            } else if name.starts_with("net.ipv6.") && name.ends_with(".forwarding") {
                self.leave_out(text!(
                    SysctlForIpv6,
                    "{name} has no effect, because apps only have IPv4; do not route IPv6 traffic to this service"
                ));
            } else if name == "net.ipv4.conf.all.src_valid_mark" && is_server {
                self.leave_out(text!(
                    VpnServerOnly,
                    "without {name}, the service works as a VPN server but not as a client"
                ));
            } else {
                self.warn(text!(SysctlNotChangeable, "apps cannot change the kernel setting `{name}`"));
            }
        }
    }

    /// Converts the entries of `gpus` or `deploy.resources.reservations.devices`.
    pub(super) fn request_gpus(&mut self, requests: &[Node]) {
        for request in requests {
            let driver = text_of(request, "driver");
            if !["", "nvidia", "cdi"].contains(&driver) {
                self.warn(text!(
                    DeviceNotGrantable,
                    "apps cannot be given access to the device `{path}`",
                    path = driver
                ));
                continue;
            }
            let mut names = request.get("device_ids").map(render::texts_of).unwrap_or_default();
            if names.is_empty() {
                let count = request
                    .get("count")
                    .map(crate::compose::merge::as_printed)
                    .unwrap_or_default()
                    .parse::<usize>();
                names = match count {
                    Ok(count) => (0..count.min(MAX_DEVICES)).map(|index| index.to_string()).collect(),
                    Err(_) => vec!["all".to_owned()],
                };
            }
            for name in names.iter().take(MAX_DEVICES) {
                if driver == "cdi" { self.request_device(name, "") } else { self.request_gpu(name) }
            }
        }
    }

    pub(super) fn request_gpu(&mut self, name: &str) {
        self.request_device(&format!("{}{name}", DeviceClass::NVIDIA_PREFIX), "");
    }
}
