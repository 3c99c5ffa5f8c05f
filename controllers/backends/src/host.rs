//! The backend that inspects the host's ports, addresses and devices, and the connections of Hearth's proxy.
//!
//! It can also close connections of that reverse proxy, and check whether a *grant* (an exception to an app's sandbox,
//! such as device access) still needs a user's approval.
//!
//! `#[backend(Disk)]` marks these as calls to the host. `#[read]` and `#[write]` name each call for traces and tests,
//! and `remote` lets Hearth's unprivileged server send the call to its privileged agent.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use hearth_backend_macros::backend;
use hearth_kinds::permissions::Protocol;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::containers::ObservedContainer;

#[backend(Disk)]
pub trait Host: Send + Sync {
    /// Every port that a program listens on, including the published ports of running containers.
    #[read(ListListeners, remote = Listeners)]
    async fn listeners(&self) -> Result<Vec<Listener>, BackendError>;

    /// The listening TCP sockets in a container's network namespace. A container that isn't running has none.
    #[read(ListContainerListeners, target = container.name, by_hand)]
    async fn container_listeners(&self, container: &ObservedContainer)
    -> Result<Vec<Listener>, BackendError>;

    /// The program that listens on a port, for messages; `None` if it is unknown.
    #[read(FindProgram, target = port, remote = Program)]
    async fn find_program(&self, port: u16, protocol: Protocol) -> Result<Option<String>, BackendError>;

    /// Whether the firewall (ufw) blocks all other devices from this port.
    #[read(ReadFirewall, target = port, remote = IsFirewalled)]
    async fn is_firewalled(&self, port: u16, protocol: Protocol) -> Result<bool, BackendError>;

    /// The addresses of this machine on local networks, sorted.
    #[read(ListLanAddresses, remote = LanAddresses)]
    async fn lan_addresses(&self) -> Result<Vec<Ipv4Addr>, BackendError>;

    /// Returns the device or device directory at a path, sorted. A trailing `*` matches several. Only character devices
    /// count, and a directory that also contains a disk device is omitted. An NVIDIA GPU is found by its CDI name.
    #[read(FindDevices, target = pattern, remote = Devices)]
    async fn find_devices(&self, pattern: &str) -> Result<Vec<Device>, BackendError>;

    /// The open connections of Hearth's proxy, sorted. A simulated proxy has none.
    #[read(ListProxyConnections, remote = ProxyConnections)]
    async fn list_proxy_connections(&self) -> Result<Vec<ProxyConnection>, BackendError> {
        Ok(Vec::new())
    }

    /// Closes these connections of the proxy, if they are still open. Connections of other programs are never closed.
    #[write(CloseProxyConnections, remote = CloseProxyConnections)]
    async fn close_proxy_connections(&self, _connections: &[ProxyConnection]) -> Result<(), BackendError> {
        Ok(())
    }

    /// Returns the CPU architecture, such as `aarch64`.
    #[read(ReadArchitecture, remote = Architecture)]
    async fn architecture(&self) -> Result<String, BackendError> {
        Ok(std::env::consts::ARCH.into())
    }

    /// Returns [`BackendError::ApprovalRequired`] if the machine would refuse a grant of the object with this UID.
    #[read(CheckApproval, target = uid, needs_declaration, remote = Approval)]
    async fn check_approval(&self, _uid: &str) -> Result<(), BackendError> {
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listener {
    /// The unspecified address means that the socket listens on every address.
    pub address: IpAddr,
    pub port: u16,
    pub protocol: Protocol,
}

/// One client's connection to the proxy, or all of the proxy's connections with one other address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ProxyConnection {
    Client(ClientConnection),
    /// The proxy's connections to the app or LAN device at this address.
    Upstream(SocketAddr),
    /// To or from the UNIX socket with this file name.
    Socket(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ClientConnection {
    /// Never an IPv4-mapped address.
    pub peer: SocketAddr,
    /// The proxy's port.
    pub port: u16,
}

/// A device, or a directory of devices such as `/dev/dri`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Device {
    pub path: String,
    /// The groups that may use it, sorted and without root's.
    pub groups: Vec<u32>,
    /// The kernel's device numbers, sorted. A device that is plugged in again may get another one.
    pub numbers: Vec<u64>,
}
