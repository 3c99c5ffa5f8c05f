//! Defines an App's `spec.permissions`: the grants through which an admin allows access beyond the app's sandbox.
//!
//! A grant is one such permission, for example a host port, a device or a Folder (a directory of users' files).

use std::fmt;

use hearth_meta::Claim;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(crate) mod rules;
mod sentences;
pub(crate) mod undecided_lan;

pub use sentences::host_network_sentence;
pub use undecided_lan::LAN_UNDECIDED;

/// Many machines have a resolver on this port of a loopback address.
const DNS_PORT: u16 = 53;

/// Access to resources outside the app. Only an admin may add a grant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Permissions {
    /// Whether the app may access the internet.
    #[serde(default = "default_internet")]
    pub internet: bool,
    /// Whether the app may connect to devices on the local network or the VPN, and to the server's own services.
    /// `hostNetwork` includes it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lan: bool,
    /// Set by Hearth on an app that was installed before `lan` existed. The app keeps its local network access until
    /// `lan` is set to true or false. It cannot be added to an existing app.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lan_undecided: bool,
    /// Host ports that are forwarded to the app. Its web UI does not need one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PortGrant>,
    /// Shared folders that the app may use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub folders: Vec<FolderGrant>,
    /// Devices that the app may use. The app waits while a device that is not optional is unplugged.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub devices: Vec<DeviceGrant>,
    /// Linux capabilities in addition to the defaults that every app has.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub capabilities: Vec<CapabilityGrant>,
    /// Whether the main service uses host networking. It can then reach every container of every app. Its ports are
    /// LAN-only, except those in `ports` with `reach: Everybody`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub host_network: bool,
    /// Names of the apps that this app may call at their URLs, in its own namespace or in `household`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub apps: Vec<String>,
    /// Whether the app gets the MailServer's settings and password in the environment variables
    /// `HEARTH_MAIL_HOST`, `_PORT`, `_SECURITY`, `_USER`, `_PASSWORD` and `_FROM`. They are empty if there is
    /// no MailServer or the app has no internet access.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mail: bool,
}

fn default_internet() -> bool {
    true
}

impl Default for Permissions {
    fn default() -> Self {
        Self {
            internet: true,
            lan: false,
            lan_undecided: false,
            ports: Vec::new(),
            folders: Vec::new(),
            devices: Vec::new(),
            capabilities: Vec::new(),
            host_network: false,
            apps: Vec::new(),
            mail: false,
        }
    }
}

impl Permissions {
    /// Whether the app can connect to the local network, for any reason.
    pub fn reaches_lan(&self) -> bool {
        self.lan || self.lan_undecided || self.host_network
    }

    /// Whether the app is a DNS server for other devices.
    pub fn serves_dns(&self) -> bool {
        self.ports.iter().any(|port| port.host_port == DNS_PORT)
    }

    /// Whether the app can connect to the local network only because no admin has decided yet.
    pub fn awaits_lan_decision(&self) -> bool {
        self.lan_undecided && !self.lan && !self.host_network
    }

    /// Returns the sorted host ports that an app with this main port occupies.
    pub fn host_ports(&self, main_port: Option<i32>) -> Vec<(u16, Protocol)> {
        let main_port = main_port.filter(|_| self.host_network).and_then(|port| u16::try_from(port).ok());
        let mut ports: Vec<_> = self.ports.iter().map(|port| (port.host_port, port.protocol)).collect();
        ports.extend(main_port.map(|port| (port, Protocol::Tcp)));
        ports.sort();
        ports.dedup();
        ports
    }
}

/// A host port that is forwarded to a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PortGrant {
    /// What the port is for, such as `dns`.
    #[schemars(length(min = 1))]
    pub name: String,
    /// Name of the service. Defaults to the main service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// Port in the container.
    #[schemars(with = "i32", range(min = 1, max = 65535))]
    pub container_port: u16,
    /// Transport protocol.
    #[serde(default)]
    pub protocol: Protocol,
    /// Port on the host. Only one app can use it.
    #[schemars(with = "i32", range(min = 1, max = 65535))]
    pub host_port: u16,
    /// Host addresses on which the port is published. Defaults to `Lan` for port 53, and to `All` otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<PortAddress>,
    /// Who may use the port. Defaults to `Home`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reach: Option<PortReach>,
}

impl PortGrant {
    pub fn host(&self) -> HostPort {
        HostPort { port: self.host_port, protocol: self.protocol }
    }

    pub fn is_lan_only(&self) -> bool {
        self.address.map_or(self.host_port == DNS_PORT, |address| address == PortAddress::Lan)
    }
}

/// A transport protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "UPPERCASE")]
pub enum Protocol {
    /// TCP.
    #[default]
    Tcp,
    /// UDP.
    Udp,
}

impl Protocol {
    pub fn is_tcp(&self) -> bool {
        *self == Self::Tcp
    }
}

/// Formats the protocol in lower case, as in `53/udp`.
impl fmt::Display for Protocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(if self.is_tcp() { "tcp" } else { "udp" })
    }
}

/// Host addresses on which a port is published.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PortAddress {
    /// Every address.
    All,
    /// The IPv4 addresses on local networks. The binding is updated when they change.
    Lan,
}

/// Who may use a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PortReach {
    /// Only devices on the local network, as defined by the HomeNetwork.
    Home,
    /// Anyone who can reach this machine. The port is open to the internet.
    Everybody,
}

/// A host port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct HostPort {
    /// Port number.
    #[schemars(with = "i32", range(min = 1, max = 65535))]
    pub port: u16,
    /// Transport protocol.
    #[serde(default)]
    pub protocol: Protocol,
}

impl fmt::Display for HostPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.port, self.protocol)
    }
}

/// Builds the claim on a host port of the main machine.
pub fn port_claim(port: u16, protocol: Protocol, field: &'static str) -> Claim {
    Claim { space: "port", name: format!("{port}/{protocol}"), field }
}

/// Like [`port_claim`], for any machine.
pub fn port_claim_on(node: &str, port: u16, protocol: Protocol, field: &'static str) -> Claim {
    let claim = port_claim(port, protocol, field);
    match node {
        hearth_meta::node::MAIN => claim,
        _ => Claim { name: format!("{} on {node}", claim.name), ..claim },
    }
}

/// A shared folder that is mounted into a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FolderGrant {
    /// Name of a Folder in the app's namespace or in `household`, such as `media`, or of a directory in it, such as
    /// `media/movies`. Hard links only work within one grant.
    pub folder: String,
    /// Name of the service. Defaults to the main service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// Absolute path in the container.
    pub path: String,
    /// What the app may do with the files.
    #[serde(default)]
    pub access: FolderAccess,
}

/// What an app may do with the files of a folder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum FolderAccess {
    /// Read files.
    #[default]
    Read,
    /// Read, create, change and delete files.
    Write,
}

/// A host device that is passed through to a service at the same path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeviceGrant {
    /// Path of a serial, GPU, video, sound, USB or tunnel device, such as `/dev/dri` or
    /// `/dev/serial/by-id/NAME`. For an NVIDIA GPU, its CDI name, such as `nvidia.com/gpu=0` or `nvidia.com/gpu=all`.
    pub path: String,
    /// Name of the service. Defaults to the services that list the device in the compose file, or else to the main
    /// service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// Whether the app runs without the device while it is unplugged. Defaults to true if the app's package requests
    /// such a device without requiring it, and to false otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// A Linux capability of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CapabilityGrant {
    /// `NET_ADMIN`, `NET_RAW`, `SYS_CHROOT` or `SYS_NICE`.
    pub name: String,
    /// Name of the service. Defaults to the main service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
}

hearth_meta::text_values!(Protocol, HostPort);

#[cfg(test)]
mod tests;
