//! The state of the machine, and common queries.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use hearth_backends::{BackendError, BackendEvent, Op};
use hearth_meta::{Time, Timestamp};
use serde::{Deserialize, Serialize};

use crate::accounts::AccountTable;
use crate::backups::BackupState;
use crate::containers::record::Container;
use crate::disks::Storage;
use crate::host::HostState;
use crate::host_config::System;
use crate::images::{Image, ImageStore, Registry};
use crate::internet::Internet;
use crate::manual_changes::Behaviour;
use crate::names::LocalNetwork;
use crate::networks::Network;
use crate::proxy::ProxyState;
use crate::sensors::Readings;
use crate::shares::Samba;
use crate::table::Table;
use crate::tunnel::RemoteState;
use crate::volumes::Disk;

/// Everything on the machine. All maps are ordered, so that each run is the same.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct State {
    pub(crate) containers: Table<Container>,
    /// By name.
    pub(crate) networks: Table<Network>,
    /// By id.
    pub(crate) images: BTreeMap<String, Image>,
    pub(crate) image_store: ImageStore,
    /// Replaces the version that the engine reports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) docker_version: Option<String>,
    pub(crate) registry: Registry,
    pub(crate) proxy: ProxyState,
    pub(crate) local_network: LocalNetwork,
    pub(crate) internet: Internet,
    pub(crate) ipv6: crate::Ipv6State,
    pub(crate) remote: RemoteState,
    /// A link ends with its process.
    #[serde(skip)]
    pub(crate) relay_link: crate::RelayLinkState,
    pub(crate) receivers: crate::ReceiversState,
    pub(crate) originals: crate::Originals,
    pub(crate) samba: Samba,
    pub(crate) swarm: crate::swarm::Cluster,
    pub(crate) disk: Disk,
    pub(crate) saved_layers: crate::writable_layers::SavedLayers,
    pub(crate) storage: Storage,
    pub(crate) checks: crate::disks::checks::Checks,
    pub(crate) accounts: AccountTable,
    pub(crate) backups: BackupState,
    #[serde(skip)]
    pub(crate) journal: crate::backups::journal::Journal,
    pub(crate) host: HostState,
    pub(crate) readings: Readings,
    pub(crate) filter_rules: Vec<String>,
    /// By the network's name.
    pub(crate) lan_blocks: BTreeMap<String, hearth_backends::lan_filter::ObservedBlock>,
    pub(crate) system: System,
    pub(crate) computer: crate::system::Computer,
    pub(crate) sleep: crate::drive_sleep::Sleep,
    pub(crate) releases: crate::ReleasesState,
    pub(crate) git: crate::GitState,
    /// How containers behave, by container name or image reference.
    pub(crate) behaviours: BTreeMap<String, Behaviour>,
    /// What containers write when they start: container name or image reference, file and text.
    pub(crate) start_writes: Vec<(String, String, String)>,
    /// How often each change was requested, such as `create container photos-web`.
    pub(crate) writes: Table<u64>,
    /// The counter from which ids are generated.
    pub(crate) last_id: u64,
    /// Everything that was due until then has happened.
    pub(crate) now: Moment,
    /// Events that were not delivered yet.
    #[serde(skip)]
    pub(crate) pending_events: Vec<BackendEvent>,
}

/// A point in time on the monotonic and the wall clock.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Moment {
    pub(crate) elapsed: Duration,
    pub(crate) wall: Time,
}

impl Default for Moment {
    fn default() -> Self {
        Self { elapsed: Duration::ZERO, wall: Time(Timestamp::UNIX_EPOCH) }
    }
}

impl Moment {
    /// An earlier point in time.
    pub(crate) fn at(&self, elapsed: Duration) -> Self {
        let before = self.elapsed.saturating_sub(elapsed);
        let wall = self.wall.0.saturating_sub(before).unwrap_or(self.wall.0);
        Self { elapsed, wall: Time(wall) }
    }
}

impl State {
    /// A new id of 64 hexadecimal digits, like Docker's.
    pub(crate) fn new_id(&mut self, kind: &str) -> String {
        self.last_id += 1;
        fingerprint(&format!("{kind} {}", self.last_id))
    }

    pub(crate) fn emit(&mut self, event: BackendEvent) {
        self.pending_events.push(event);
    }

    /// Counts a requested change.
    pub(crate) fn count_write(&mut self, op: Op, object: &str) {
        if let Some(change) = op.write_name() {
            *self.writes.entry(format!("{change} {object}")).or_default() += 1;
        }
    }

    pub(crate) fn container(&self, name_or_id: &str) -> Option<&Container> {
        self.containers
            .get(name_or_id)
            .or_else(|| self.containers.values().find(|container| container.id == name_or_id))
    }

    /// Resolves a container name or id to the name.
    pub(crate) fn container_name(&self, name_or_id: &str) -> Option<String> {
        self.container(name_or_id).map(|container| container.name.clone())
    }

    /// Whether this is the container's name, the reference it was created with, or a tag of its image.
    pub(crate) fn matches_name(&self, container: &Container, name_or_tag: &str) -> bool {
        let has_tag = || self.images.get(&container.image_id).is_some_and(|image| image.has_tag(name_or_tag));
        container.name == name_or_tag || container.image_reference == name_or_tag || has_tag()
    }

    pub(crate) fn network(&self, name_or_id: &str) -> Option<&Network> {
        self.networks
            .get(name_or_id)
            .or_else(|| self.networks.values().find(|network| network.id == name_or_id))
    }

    /// The names of running containers with an address on a network, by the network's id.
    pub(crate) fn attached(&self, network_id: &str) -> Vec<String> {
        let is_on = |container: &&Container| {
            container.run.is_running()
                && container.endpoints.values().any(|endpoint| endpoint.network_id == network_id)
        };
        self.containers.values().filter(is_on).map(|container| container.name.clone()).collect()
    }

    /// Whether the proxy runs. It always does, unless it runs in a container.
    pub(crate) fn proxy_runs(&self) -> bool {
        let is_running =
            |name: &String| self.containers.get(name).is_some_and(|container| container.run.is_running());
        self.proxy.container.as_ref().is_none_or(is_running)
    }

    /// The address of a container on a network: the requested one, or the first that is free.
    pub(crate) fn assign_address(
        &self,
        network_id: &str,
        requested: Option<Ipv4Addr>,
        container: &str,
    ) -> Result<String, BackendError> {
        let Some(network) = self.network(network_id) else { return Ok(String::new()) };
        let taken: BTreeMap<&str, &str> = self
            .containers
            .values()
            .filter(|other| other.name != container)
            .flat_map(|other| other.endpoints.values().map(|endpoint| (endpoint, other.name.as_str())))
            .filter(|(endpoint, _)| endpoint.network_id == network_id)
            .map(|(endpoint, other)| (endpoint.ip.as_str(), other))
            .collect();
        let Some(requested) = requested.map(|address| address.to_string()) else {
            let free = network.dynamic_addresses().find(|ip| !taken.contains_key(ip.as_str()));
            return Ok(free.unwrap_or_default());
        };
        match taken.get(requested.as_str()) {
            Some(other) => Err(BackendError::Conflict(format!(
                "container {other} has the address {requested} on network {}",
                network.name
            ))),
            None => Ok(requested),
        }
    }
}

/// A hash of 64 hexadecimal digits: FNV-1a with four different seeds. It only has to be different for each text.
pub(crate) fn fingerprint(text: &str) -> String {
    let word = |salt: u64| {
        let mut hash = 0xcbf2_9ce4_8422_2325_u64 ^ salt.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        for byte in text.bytes() {
            hash = (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
        // Short texts have similar upper bits, so mix them.
        hash ^= hash >> 32;
        hash = hash.wrapping_mul(0xd6e8_feb8_6659_fd93);
        hash ^ (hash >> 32)
    };
    (1..=4).map(|salt| format!("{:016x}", word(salt))).collect()
}
