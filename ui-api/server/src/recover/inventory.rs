//! Lists what Hearth created on a machine: containers and networks by their labels, and apps' folders with their records.

use std::collections::{BTreeMap, BTreeSet};

use hearth_backends::volumes::ListedDataDir;
use hearth_backends::{BackendError, Backends};
use hearth_controllers::apps::app::{RECORD, Record};
use hearth_controllers::support::naming::{Naming, child_name, store_version};
use hearth_engine::Key;
use hearth_kinds::database_server;
use hearth_kinds::{SYSTEM, Volume};
use hearth_meta::labels;

use crate::system::bundle;

/// Everything that Hearth created on a machine, for any store.
#[derive(Clone, Debug, Default)]
pub struct Inventory {
    /// Containers and networks.
    pub resources: Vec<ManagedResource>,
    /// Folders of apps.
    pub instances: Vec<Instance>,
}

/// A container or network that Hearth created.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ManagedResource {
    /// `Container` or `Network`.
    pub kind: &'static str,
    /// Its name in Docker.
    pub name: String,
    /// The object to which that name belongs, if it has this server's name prefix.
    pub key: Option<Key>,
    /// The uid of its object.
    pub uid: String,
    /// The uid of that object's owner.
    pub owner_uid: String,
    /// The lineage of the store that created it.
    pub lineage: String,
    /// The version of that store at the time; 0 if unknown.
    pub resource_version: u64,
}

/// The folder of an app.
#[derive(Clone, Debug)]
pub struct Instance {
    /// The uid of the app, or the `instance` of a Volume.
    pub name: String,
    /// `None` if the folder has no record, an error if it cannot be read.
    pub record: Option<Result<Record, String>>,
    pub data_dirs: Vec<ListedDataDir>,
}

impl Instance {
    pub fn valid_record(&self) -> Option<&Record> {
        self.record.as_ref()?.as_ref().ok()
    }

    /// `namespace/name` of its app, or the name of the folder if there is no record.
    pub fn qualified_name(&self) -> String {
        match self.valid_record() {
            Some(record) => qualified_name(&record.app.key()),
            None => self.name.clone(),
        }
    }

    /// Key and uid of the Volumes whose data directories exist and which the record lacks.
    pub fn unrecorded_volumes(&self) -> Vec<(Key, String)> {
        let Some(record) = self.valid_record() else { return Vec::new() };
        let namespace = record.app.metadata.namespace.clone().unwrap_or_default();
        let is_recorded =
            |data_dir: &&ListedDataDir| record.children.iter().any(|part| part.uid() == data_dir.marker);
        let unrecorded = self.data_dirs.iter().filter(|data_dir| !is_recorded(data_dir));
        let named = |data_dir: &ListedDataDir| {
            let name = child_name(record.app.name(), &data_dir.data_dir.path);
            (Key::of::<Volume>(namespace.clone(), name), data_dir.marker.clone())
        };
        unrecorded.map(named).collect()
    }
}

/// `namespace/name`.
pub fn qualified_name(key: &Key) -> String {
    format!("{}/{}", key.namespace, key.name)
}

/// # Errors
/// If a backend is unavailable. Then nothing is known.
pub async fn read_inventory(backends: &Backends, naming: &Naming) -> Result<Inventory, BackendError> {
    let mut resources = Vec::new();
    for container in backends.containers.list(None).await? {
        resources.push(resource("Container", container.name, &container.labels, naming));
    }
    for network in backends.networks.list().await? {
        resources.push(resource("Network", network.name, &network.labels, naming));
    }
    Ok(Inventory { resources, instances: read_instances(backends).await? })
}

pub(crate) async fn read_instances(backends: &Backends) -> Result<Vec<Instance>, BackendError> {
    let mut data_dirs: BTreeMap<String, Vec<ListedDataDir>> = BTreeMap::new();
    for data_dir in backends.volumes.list().await? {
        data_dirs.entry(data_dir.data_dir.instance.clone()).or_default().push(data_dir);
    }
    let mut instances = Vec::new();
    for name in backends.instance_files.list_instances().await? {
        let files = backends.instance_files.load_files(&name).await?;
        let record = files.as_ref().and_then(|files| files.get(RECORD)).map(|bytes| record(&name, bytes));
        let data_dirs = data_dirs.remove(&name).unwrap_or_default();
        instances.push(Instance { name, record, data_dirs });
    }
    Ok(instances)
}

fn resource(
    kind: &'static str,
    name: String,
    labels_found: &BTreeMap<String, String>,
    naming: &Naming,
) -> ManagedResource {
    let label = |name: &str| labels_found.get(name).cloned().unwrap_or_default();
    ManagedResource {
        kind,
        key: naming.key(kind, &name),
        name,
        uid: label(labels::UID),
        owner_uid: label(labels::OWNER_UID),
        lineage: label(labels::LINEAGE),
        resource_version: store_version(labels_found),
    }
}

/// A record in the folder of another app was copied there, and is not used.
fn record(instance: &str, bytes: &[u8]) -> Result<Record, String> {
    let record = Record::parse(bytes).map_err(|reason| format!("its record {RECORD} {reason}"))?;
    if record.app.uid() != instance {
        return Err(format!("its record {RECORD} belongs to instance {}", record.app.uid()));
    }
    Ok(record)
}

impl Inventory {
    /// The lineages found, each with its number of records. If there are no records, containers and networks with this
    /// server's names are counted instead; others may belong to further servers on the machine.
    pub fn lineages(&self) -> BTreeMap<String, usize> {
        let of_records =
            self.instances.iter().filter_map(|instance| instance.valid_record()?.lineage.clone());
        let of_records = count_lineages(of_records);
        if !of_records.is_empty() {
            return of_records;
        }
        let named = self.resources.iter().filter(|resource| resource.key.is_some());
        count_lineages(named.map(|resource| resource.lineage.clone()))
    }

    /// The latest known version of a lineage.
    pub fn latest_version(&self, lineage: &str) -> u64 {
        self.resources_of(lineage).map(|resource| resource.resource_version).max().unwrap_or(0)
    }

    /// The containers and networks of a lineage.
    pub fn resources_of<'a>(&'a self, lineage: &'a str) -> impl Iterator<Item = &'a ManagedResource> {
        self.resources.iter().filter(move |resource| resource.lineage == lineage)
    }

    /// Whether an app has any container or network.
    pub fn has_resources_of(&self, owner_uid: &str) -> bool {
        self.resources.iter().any(|resource| resource.owner_uid == owner_uid)
    }

    /// Key and uid of Hearth's own resources of a lineage, with the data directories of the proxy and the database servers.
    pub fn system_resources(&self, lineage: &str) -> Vec<(Key, String)> {
        let managed = self
            .resources_of(lineage)
            .filter_map(|resource| Some((resource.key.clone()?, resource.uid.clone())));
        let own = managed.filter(|(key, _)| key.namespace == SYSTEM);
        let bundle = self.instances.iter().filter(|instance| instance.name == bundle::INSTANCE);
        let data_dirs = bundle.flat_map(|instance| &instance.data_dirs).map(|data_dir| {
            let name = bundle::volume_name(&data_dir.data_dir.path);
            (Key::of::<Volume>(SYSTEM, name), data_dir.marker.clone())
        });
        let servers = self.instances.iter().filter(|instance| instance.name == database_server::INSTANCE);
        let of_servers = servers.flat_map(|instance| &instance.data_dirs);
        let of_servers =
            of_servers.map(|it| (Key::of::<Volume>(SYSTEM, &it.data_dir.path), it.marker.clone()));
        own.chain(data_dirs).chain(of_servers).collect()
    }

    /// Key and uid of all resources of a lineage whose key is known.
    pub fn uids(&self, lineage: &str) -> Vec<(Key, String)> {
        let managed = self
            .resources_of(lineage)
            .filter_map(|resource| Some((resource.key.clone()?, resource.uid.clone())));
        let volumes = self.instances.iter().flat_map(Instance::unrecorded_volumes);
        let mut keys = BTreeSet::new();
        let all = managed.chain(self.system_resources(lineage)).chain(volumes);
        all.filter(|(key, uid)| !uid.is_empty() && keys.insert(key.clone())).collect()
    }
}

fn count_lineages(lineages: impl Iterator<Item = String>) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    for lineage in lineages.filter(|lineage| !lineage.is_empty()) {
        *counts.entry(lineage).or_default() += 1;
    }
    counts
}
