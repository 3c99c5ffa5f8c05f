//! Each grant in one plain sentence, for the person who decides about it.

use hearth_meta::DeviceClass;

use super::{CapabilityGrant, DeviceGrant, FolderAccess, FolderGrant, Permissions, PortGrant, PortReach};

pub const HOST_NETWORK_SENTENCE: &str =
    "It shares the network of this machine, so it can open ports and reach every other app and its database.";

impl Permissions {
    /// One sentence for everything that differs from the sandbox of every app.
    pub fn sentences(&self) -> Vec<String> {
        let mut sentences = Vec::from_iter(self.host_network.then(|| HOST_NETWORK_SENTENCE.to_owned()));
        sentences.extend(self.ports.iter().map(PortGrant::sentence));
        sentences.extend(self.folders.iter().map(FolderGrant::sentence));
        sentences.extend(self.devices.iter().map(DeviceGrant::sentence));
        sentences.extend(self.capabilities.iter().map(CapabilityGrant::sentence));
        sentences.extend(self.apps.iter().map(|app| format!("It can call the app {app}.")));
        sentences.extend((!self.internet).then(|| "It cannot reach the internet.".to_owned()));
        sentences
    }
}

impl PortGrant {
    pub fn sentence(&self) -> String {
        let callers = match self.reach {
            Some(PortReach::Home) => "devices at home only",
            Some(PortReach::Everybody) => "everybody who reaches this machine, also from the internet",
            None if self.is_lan_only() => "devices at home",
            None => "every device that reaches this machine",
        };
        let (port, protocol) = (self.host_port, self.protocol);
        can(self.service.as_deref(), &format!("be reached at port {port}/{protocol} by {callers}"))
    }
}

impl FolderGrant {
    pub fn sentence(&self) -> String {
        let verbs = match self.access {
            FolderAccess::Read => "read",
            FolderAccess::Write => "read, change and delete",
        };
        can(self.service.as_deref(), &format!("{verbs} the files in the folder {}", self.folder))
    }
}

impl DeviceGrant {
    pub fn sentence(&self) -> String {
        let action = match DeviceClass::of(&self.path) {
            Some(DeviceClass::Serial) => "use a serial device, such as a radio stick",
            Some(DeviceClass::Graphics) => "use the graphics chip",
            Some(DeviceClass::Accelerator) => "use a chip for machine learning",
            Some(DeviceClass::Video) => "use a camera or another video device",
            Some(DeviceClass::Sound) => "use speakers and microphones",
            Some(DeviceClass::Usb) => "control USB devices, including disks",
            Some(DeviceClass::Tunnel) => "create VPN tunnels",
            None => "use a device",
        };
        can(self.service.as_deref(), &format!("{action} ({})", self.path))
    }
}

impl CapabilityGrant {
    pub fn sentence(&self) -> String {
        let action = match self.name.as_str() {
            "NET_ADMIN" => "change the addresses, routes and firewall of the network it uses",
            "NET_RAW" => "send and read raw network packets, as ping does",
            "SYS_CHROOT" => "confine its programs to a directory, as an SSH server does",
            "SYS_NICE" => "give its programs priority over others",
            _ => "use a privilege of Linux",
        };
        can(self.service.as_deref(), &format!("{action} ({})", self.name))
    }
}

fn can(service: Option<&str>, action: &str) -> String {
    match service {
        Some(service) => format!("Its service {service} can {action}."),
        None => format!("It can {action}."),
    }
}
