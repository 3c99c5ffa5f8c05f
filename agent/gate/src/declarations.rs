//! What the server declared, in the terms of this machine.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::Path;

use async_trait::async_trait;
use hearth_backends::commands::Command;
use hearth_kinds::ContainerSpec;
use hearth_kinds::container::is_reserved;
use hearth_kinds::network::Subnet;
use serde::{Deserialize, Deserializer};

use crate::{Connection, GateError, Rule, Running};

pub type Labels = BTreeMap<String, String>;

/// The gate's view of the agent. Names are those in Docker.
#[async_trait]
pub trait Declarations: Send + Sync {
    /// Fails while the server may change nothing, because its store is not the one that the agent follows.
    fn check_server(&self) -> Result<(), GateError>;

    /// The ID of the store that the agent follows.
    fn lineage(&self) -> Option<String>;

    /// Whether the server gives names like this to its containers and networks.
    fn is_managed_name(&self, name: &str) -> bool;

    /// Whether a container of this name is part of an app, unlike the proxy and the servers of databases.
    fn is_app_container(&self, name: &str) -> bool;

    /// Runs a command that the gate has allowed in the container with this ID. Dropping the result ends it.
    fn run_command(&self, id: String, command: Command, connection: Connection) -> Running;

    /// Runs before Docker gets an allowed stop request for the container with this ID. The agent uses it to forward a
    /// stop signal that PID 1 cannot receive.
    async fn prepare_stop(&self, id: &str);

    /// Fails unless the container is declared, its grants are approved, and what it mounts is in place now.
    async fn container(&self, name: &str) -> Result<DeclaredContainer, GateError>;

    /// Makes checked sources of mounts and devices usable for a remapped container, and returns the paths that it must
    /// mount instead; `None` if Docker has no `userns-remap`.
    async fn ensure_mapped(
        &self,
        sources: &[String],
        devices: &[String],
    ) -> Result<Option<Vec<String>>, GateError>;

    /// Fails unless the network is declared and its subnet is free.
    async fn network(&self, name: &str) -> Result<DeclaredNetwork, GateError>;

    /// The references of all Images, and the digests or IDs that Containers are pinned to.
    fn images(&self) -> Vec<String>;

    /// Reports a refusal. The message is one short line.
    async fn report(&self, rule: Rule, message: &str);
}

#[derive(Clone, Debug, Default)]
pub struct DeclaredContainer {
    pub uid: String,
    /// With the names that its networks and the owner of its network stack have in Docker.
    pub spec: ContainerSpec,
    /// Its data directories, folders and mounted files.
    pub binds: Vec<DeclaredBind>,
    /// The groups that own its devices.
    pub device_groups: Vec<u32>,
    /// The gateways of its app's networks, to which the server leads the names of the app.
    pub gateways: Vec<Ipv4Addr>,
}

#[derive(Clone, Debug)]
pub struct DeclaredBind {
    pub source: Source,
    pub target: String,
    pub read_only: bool,
}

/// What may be mounted from the host.
#[derive(Clone, Debug)]
pub enum Source {
    Directory(String),
    /// A file directly in this directory. The names of mounted files change with their content.
    FileIn(String),
}

impl Source {
    pub(crate) fn matches(&self, path: &str) -> bool {
        match self {
            Self::Directory(directory) => directory == path,
            Self::FileIn(directory) => Path::new(path).parent() == Some(Path::new(directory)),
        }
    }
}

#[derive(Clone, Debug)]
pub struct DeclaredNetwork {
    pub uid: String,
    pub subnet: Subnet,
    pub internal: bool,
    /// Only on a machine whose root has approved that it manages a swarm.
    pub overlay: bool,
}

/// Reads only the labels that Hearth sets.
pub(crate) fn reserved_labels<'de, D: Deserializer<'de>>(reader: D) -> Result<Labels, D::Error> {
    let labels = Option::<Labels>::deserialize(reader)?;
    Ok(labels.into_iter().flatten().filter(|(name, _)| is_reserved(name)).collect())
}
