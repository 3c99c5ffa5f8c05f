//! Each grant in one plain sentence, for the person who decides about it.

use hearth_meta::{DeviceClass, Text, text};

use super::{CapabilityGrant, DeviceGrant, FolderAccess, FolderGrant, Permissions, PortGrant, PortReach};

pub fn host_network_sentence() -> Text {
    text!(
        SharesHostNetwork,
        "It shares the network of this machine, so it can open ports and reach every other app and its database."
    )
}

impl Permissions {
    /// One sentence for everything that differs from the sandbox of every app.
    pub fn sentences(&self) -> Vec<Text> {
        let mut sentences = Vec::from_iter(self.host_network.then(host_network_sentence));
        sentences.extend(self.ports.iter().map(PortGrant::sentence));
        sentences.extend(self.folders.iter().map(FolderGrant::sentence));
        sentences.extend(self.devices.iter().map(DeviceGrant::sentence));
        sentences.extend(self.capabilities.iter().map(CapabilityGrant::sentence));
        sentences.extend(self.apps.iter().map(|app| text!(CanCallApp, "It can call the app {app}.")));
        sentences.extend(self.mail.then(|| {
            text!(
                CanSendMail,
                "It can send mail through the mail server of this home, and learns its password."
            )
        }));
        sentences
            .extend((!self.internet).then(|| text!(CannotReachInternet, "It cannot reach the internet.")));
        sentences
    }
}

impl PortGrant {
    pub fn sentence(&self) -> Text {
        let callers = match self.reach {
            Some(PortReach::Home) => text!(ByHomeOnly, "devices at home only"),
            Some(PortReach::Everybody) => {
                text!(ByEverybody, "everybody who reaches this machine, also from the internet")
            }
            None if self.is_lan_only() => text!(ByHome, "devices at home"),
            None => text!(ByEveryDevice, "every device that reaches this machine"),
        };
        let (port, protocol) = (self.host_port, self.protocol);
        can(
            self.service.as_deref(),
            text!(BeReachedAtPort, "be reached at port {port}/{protocol} by {callers}"),
        )
    }
}

impl FolderGrant {
    pub fn sentence(&self) -> Text {
        let folder = &self.folder;
        let action = match self.access {
            FolderAccess::Read => text!(ReadFolder, "read the files in the folder {folder}"),
            FolderAccess::Write => {
                text!(WriteFolder, "read, change and delete the files in the folder {folder}")
            }
        };
        can(self.service.as_deref(), action)
    }
}

impl DeviceGrant {
    pub fn sentence(&self) -> Text {
        let action = match DeviceClass::of(&self.path) {
            Some(DeviceClass::Serial) => text!(UseSerialDevice, "use a serial device, such as a radio stick"),
            Some(DeviceClass::Graphics) => text!(UseGraphics, "use the graphics chip"),
            Some(DeviceClass::Accelerator) => text!(UseAccelerator, "use a chip for machine learning"),
            Some(DeviceClass::Video) => text!(UseVideoDevice, "use a camera or another video device"),
            Some(DeviceClass::Sound) => text!(UseSound, "use speakers and microphones"),
            Some(DeviceClass::Usb) => text!(ControlUsb, "control USB devices, including disks"),
            Some(DeviceClass::Tunnel) => text!(CreateTunnels, "create VPN tunnels"),
            None => text!(UseDevice, "use a device"),
        };
        can(self.service.as_deref(), text!(ActionWithDevice, "{action} ({path})", path = self.path))
    }
}

impl CapabilityGrant {
    pub fn sentence(&self) -> Text {
        let action = match self.name.as_str() {
            "NET_ADMIN" => {
                text!(AdministerNetwork, "change the addresses, routes and firewall of the network it uses")
            }
            "NET_RAW" => text!(UseRawPackets, "send and read raw network packets, as ping does"),
            "SYS_CHROOT" => {
                text!(ConfinePrograms, "confine its programs to a directory, as an SSH server does")
            }
            "SYS_NICE" => text!(RaisePriority, "give its programs priority over others"),
            _ => text!(UsePrivilege, "use a privilege of Linux"),
        };
        can(self.service.as_deref(), text!(ActionWithCapability, "{action} ({name})", name = self.name))
    }
}

fn can(service: Option<&str>, action: Text) -> Text {
    match service {
        Some(service) => text!(ServiceCan, "Its service {service} can {action}."),
        None => text!(AppCan, "It can {action}."),
    }
}
