//! [`Host`] for this machine.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, Metadata};
use std::io;
use std::net::Ipv4Addr;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::host::{Device, Listener, ProxyConnection};
use hearth_backends::{BackendError, Host};
use hearth_kinds::permissions::Protocol;
use hearth_meta::DeviceClass;

use crate::base::blocking::{read, run_blocking};
use crate::base::kernel::{collect_nodes, list};
use crate::system::ports::{Process, find_process, list_container_sockets, list_sockets};

mod cdi;
mod firewall;
mod proxy_connections;

#[derive(Clone, Debug)]
pub struct LinuxHost {
    /// Reads the addresses on local networks. They must be those that the names of apps lead to.
    pub lan_addresses: fn() -> io::Result<Vec<Ipv4Addr>>,
    /// The admin socket of Hearth's proxy, which identifies its process.
    pub proxy_socket: PathBuf,
}

/// The directory with the rules of all time zones.
pub const TIME_ZONES: &str = "/usr/share/zoneinfo";

/// The name of the time zone: from `TZ`, unless that names a file, or else from the link `/etc/localtime`.
pub fn time_zone() -> Option<String> {
    let variable = std::env::var("TZ").ok().filter(|zone| zone.starts_with(char::is_alphabetic));
    variable.or_else(linked_time_zone)
}

pub(crate) fn linked_time_zone() -> Option<String> {
    let file = std::fs::read_link("/etc/localtime").ok()?;
    Some(file.to_str()?.split_once("zoneinfo/")?.1.trim_start_matches('/').to_owned())
}

#[async_trait]
impl Host for LinuxHost {
    async fn listeners(&self) -> Result<Vec<Listener>, BackendError> {
        read("the ports in use", || {
            let sockets = list_sockets(Protocol::Tcp)?.into_iter().chain(list_sockets(Protocol::Udp)?);
            Ok(sockets.map(|(listener, _)| listener).collect())
        })
        .await
    }

    async fn container_listeners(
        &self,
        container: &ObservedContainer,
    ) -> Result<Vec<Listener>, BackendError> {
        let Some(pid) = container.state.pid else { return Ok(Vec::new()) };
        let id = container.id.clone();
        read("the container's ports", move || list_container_sockets(pid, &id)).await
    }

    async fn find_program(&self, port: u16, protocol: Protocol) -> Result<Option<String>, BackendError> {
        let process = run_blocking(move || Ok(find_process(port, protocol))).await?;
        Ok(process.map(|Process { pid, name }| format!("{name} (process {pid})")))
    }

    async fn is_firewalled(&self, port: u16, protocol: Protocol) -> Result<bool, BackendError> {
        read("the rules of ufw", move || firewall::is_closed(port, protocol)).await
    }

    async fn lan_addresses(&self) -> Result<Vec<Ipv4Addr>, BackendError> {
        read("the network addresses", self.lan_addresses).await
    }

    async fn list_proxy_connections(&self) -> Result<Vec<ProxyConnection>, BackendError> {
        proxy_connections::list(&self.proxy_socket).await
    }

    async fn close_proxy_connections(&self, connections: &[ProxyConnection]) -> Result<(), BackendError> {
        proxy_connections::close(&self.proxy_socket, connections).await
    }

    async fn find_devices(&self, pattern: &str) -> Result<Vec<Device>, BackendError> {
        let pattern = pattern.to_owned();
        read("the devices", move || {
            if pattern.starts_with(DeviceClass::NVIDIA_PREFIX) {
                return find_gpus(&pattern);
            }
            expand(&pattern)?.iter().filter_map(|path| find_device(path).transpose()).collect()
        })
        .await
    }
}

fn expand(pattern: &str) -> io::Result<BTreeSet<PathBuf>> {
    let Some(prefix) = pattern.strip_suffix('*') else { return Ok(BTreeSet::from([pattern.into()])) };
    let mut paths = list(Path::new(prefix.rsplit_once('/').unwrap_or_default().0))?;
    paths.retain(|path| path.to_string_lossy().starts_with(prefix));
    Ok(paths)
}

/// A GPU counts only if all of its device nodes exist, which they don't until its driver is loaded.
fn find_gpus(pattern: &str) -> io::Result<Vec<Device>> {
    let mut gpus = BTreeMap::new();
    for directory in cdi::SPEC_DIRECTORIES {
        for file in list(Path::new(directory))?.iter().filter(|path| cdi::is_spec_file(path)) {
            gpus.extend(cdi::parse_gpus(&String::from_utf8_lossy(&fs::read(file)?)));
        }
    }
    gpus.retain(|name, _| {
        pattern.strip_suffix('*').map_or(name == pattern, |prefix| name.starts_with(prefix))
    });
    let mut found = Vec::new();
    for (path, nodes) in gpus {
        let nodes: Option<Vec<Device>> =
            nodes.iter().map(|node| find_device(node)).collect::<io::Result<_>>()?;
        found.extend(nodes.map(|nodes| {
            let groups = BTreeSet::from_iter(nodes.iter().flat_map(|node| node.groups.clone()));
            let numbers = BTreeSet::from_iter(nodes.iter().flat_map(|node| node.numbers.clone()));
            Device { path, groups: Vec::from_iter(groups), numbers: Vec::from_iter(numbers) }
        }));
    }
    Ok(found)
}

/// Like Docker, this follows a link to a device, but none inside a directory.
fn find_device(path: &Path) -> io::Result<Option<Device>> {
    let mut nodes = Vec::new();
    collect_nodes(path, fs::metadata(path), &mut nodes)?;
    let nodes = Vec::from_iter(nodes.into_iter().map(|(_, node)| node));
    if nodes.is_empty() || nodes.iter().any(|node| node.file_type().is_block_device()) {
        return Ok(None);
    }
    let groups: BTreeSet<u32> = nodes.iter().map(Metadata::gid).filter(|group| *group != 0).collect();
    let numbers: BTreeSet<u64> = nodes.iter().map(Metadata::rdev).collect();
    let (groups, numbers) = (Vec::from_iter(groups), Vec::from_iter(numbers));
    Ok(Some(Device { path: path.display().to_string(), groups, numbers }))
}
