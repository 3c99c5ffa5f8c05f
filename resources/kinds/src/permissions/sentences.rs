//! Describes each of an App's grants in one sentence, for the user who approves it.
//!
//! A grant is an entry in the App's `spec.permissions`, such as a host port, a folder or a device. `text!` declares a
//! translatable message with its code and its English wording.

use hearth_meta::{DeviceClass, Text, text};

use super::{CapabilityGrant, DeviceGrant, FolderAccess, FolderGrant, Permissions, PortGrant, PortReach};

pub fn host_network_sentence() -> Text {
    text!(
        SharesHostNetwork,
        "The app uses the host network, so it can open ports and connect to every other app and its database."
    )
}

impl Permissions {
    /// Returns one sentence for each permission that differs from the default sandbox.
    pub fn sentences(&self) -> Vec<Text> {
        let mut sentences = Vec::from_iter(self.host_network.then(host_network_sentence));
        sentences.extend(self.lan.then(|| {
            text!(CanReachLan, "The app can connect to devices on your local network and to this server.")
        }));
        sentences.extend(self.awaits_lan_decision().then(|| {
            text!(
                KeepsLanAccess,
                "The app keeps its access to your local network until an admin allows or blocks it."
            )
        }));
        sentences.extend(self.ports.iter().map(PortGrant::sentence));
        sentences.extend(self.folders.iter().map(FolderGrant::sentence));
        sentences.extend(self.devices.iter().map(DeviceGrant::sentence));
        sentences.extend(self.capabilities.iter().map(CapabilityGrant::sentence));
        sentences
            .extend(self.apps.iter().map(|app| text!(CanCallApp, "The app can connect to the app {app}.")));
        sentences.extend(self.mail.then(|| {
            text!(
                CanSendMail,
                "The app can send email through your SMTP server and can see the SMTP password."
            )
        }));
        sentences.extend(
            (!self.internet).then(|| text!(CannotReachInternet, "The app cannot access the internet.")),
        );
        sentences
    }
}

impl PortGrant {
    pub fn sentence(&self) -> Text {
        let (port, protocol) = (self.host_port, self.protocol);
        let action = if self.reach == Some(PortReach::Everybody) {
            text!(
                BeReachedFromInternet,
                "accept connections on port {port}/{protocol}, which is open to the internet"
            )
        } else {
            text!(
                BeReachedFromLan,
                "accept connections on port {port}/{protocol} from the local network only"
            )
        };
        can(self.service.as_deref(), action)
    }
}

impl FolderGrant {
    pub fn sentence(&self) -> Text {
        let folder = &self.folder;
        let action = match self.access {
            FolderAccess::Read => text!(ReadFolder, "read files in the folder {folder}"),
            FolderAccess::Write => {
                text!(WriteFolder, "read, modify and delete files in the folder {folder}")
            }
        };
        can(self.service.as_deref(), action)
    }
}

impl DeviceGrant {
    pub fn sentence(&self) -> Text {
        let action = match DeviceClass::of(&self.path) {
            Some(DeviceClass::Serial) => {
                text!(UseSerialDevice, "use a serial device, such as a Zigbee or Z-Wave stick")
            }
            Some(DeviceClass::Graphics) => text!(UseGraphics, "use the GPU"),
            Some(DeviceClass::Nvidia) => {
                text!(UseNvidiaGpu, "use an NVIDIA GPU, whose driver sets up the container as root")
            }
            Some(DeviceClass::Accelerator) => text!(UseAccelerator, "use a machine learning accelerator"),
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
                text!(AdministerNetwork, "change the IP addresses, routes and firewall rules of its network")
            }
            "NET_RAW" => text!(UseRawPackets, "send and read raw network packets, as ping does"),
            "SYS_CHROOT" => {
                text!(ConfinePrograms, "confine its processes to a directory (chroot), as an SSH server does")
            }
            "SYS_NICE" => text!(RaisePriority, "raise the priority of its processes"),
            _ => text!(UsePrivilege, "use a Linux capability"),
        };
        can(self.service.as_deref(), text!(ActionWithCapability, "{action} ({name})", name = self.name))
    }
}

fn can(service: Option<&str>, action: Text) -> Text {
    match service {
        Some(service) => text!(ServiceCan, "The service {service} can {action}."),
        None => text!(AppCan, "The app can {action}."),
    }
}
