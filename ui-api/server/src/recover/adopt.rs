//! `hearth configuration adopt`: a running server takes over resources on its machine that another store created.
//!
//! - An app is restored from the record in its folder, with its dependents and all their uids. Its containers and networks
//!   then belong to this store, and nothing else of the other store does.
//! - A removed app comes back through [`KeptApp`], as it does when it is reinstalled.
//! - `system` is Hearth's own resources, such as the proxy. They are declared again under their existing uids.
//! - `volume/NAME` writes the marker of that Volume into its data directory.
//!
//! Each adoption can be repeated after an interruption.

use std::collections::BTreeSet;

use hearth_api::recover::{AdoptionReport, RefusedItem};
use hearth_backends::Backends;
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_controllers::apps::app::{KeptApp, Record, check_kept_passwords};
use hearth_controllers::support::naming::Naming;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::{App, SYSTEM, Volume};
use hearth_meta::labels::USE_KEPT_DATA;
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

use super::inventory::{Inventory, ManagedResource, qualified_name, read_inventory};
use super::joined;
use super::restore::{create_namespace, describe_missing_secrets, restore};

/// Names Hearth's own resources in a request.
const SYSTEM_RESOURCES: &str = "system";

/// An app with a record on this machine and without an object.
#[derive(Clone, Debug)]
pub struct AdoptableApp<'a> {
    /// `namespace/name`.
    pub qualified_name: String,
    pub uid: &'a str,
    pub record: &'a Record,
}

pub fn adoptable_apps<'a>(store: &Store, inventory: &'a Inventory) -> Vec<AdoptableApp<'a>> {
    let records =
        inventory.instances.iter().filter_map(|instance| Some((instance, instance.valid_record()?)));
    records
        .filter(|(instance, _)| store.by_uid(&instance.name).is_none())
        .map(|(instance, record)| AdoptableApp {
            qualified_name: qualified_name(&record.app.key()),
            uid: &instance.name,
            record,
        })
        .collect()
}

/// Hearth's own resources on this machine that belong to another store.
pub fn system_resources(store: &Store, inventory: &Inventory) -> Vec<(Key, String)> {
    let lineages: BTreeSet<&str> =
        inventory.resources.iter().map(|resource| resource.lineage.as_str()).collect();
    let parts = lineages.into_iter().flat_map(|lineage| inventory.system_resources(lineage));
    let mut parts: Vec<_> = parts.filter(|(_, uid)| store.by_uid(uid).is_none()).collect();
    parts.sort();
    parts.dedup();
    parts
}

/// Adopts resources into a store.
pub struct Adoption<'a> {
    pub store: &'a Store,
    /// The machine of the backends.
    pub node: &'a str,
    pub backends: &'a Backends,
    pub naming: &'a Naming,
    pub options: WriteOptions,
}

impl Adoption<'_> {
    /// `items` are `app/NAME`, `app/NAMESPACE/NAME`, a uid, `volume/NAME` or `system`. An empty list means everything but
    /// deleted apps.
    ///
    /// # Errors
    /// If a backend is unavailable.
    pub async fn run(&self, items: &[String]) -> Result<AdoptionReport, Text> {
        let inventory = read_inventory(self.backends, self.naming).await.map_err(|error| {
            text!(
                AdoptionMachineUnreadable,
                "nothing was recovered, because the machine's state cannot be read: {cause}",
                cause = Text::detail(error)
            )
        })?;
        let mut report = AdoptionReport::default();
        if items.is_empty() {
            self.adopt_all(&inventory, &mut report).await;
        }
        for item in items {
            let result = if item == SYSTEM_RESOURCES {
                self.adopt_system_resources(&inventory).await.map(|()| Vec::new()).map_err(Text::detail)
            } else if let Some(name) = item.strip_prefix("volume/") {
                self.adopt_volume(name).await.map(|()| Vec::new()).map_err(Text::detail)
            } else {
                match find(&adoptable_apps(self.store, &inventory), item) {
                    Ok(app) => self.adopt_app(&app, &inventory).await,
                    Err(reason) => Err(Text::detail(reason)),
                }
            };
            record_result(&mut report, item, result);
        }
        Ok(report)
    }

    async fn adopt_all(&self, inventory: &Inventory, report: &mut AdoptionReport) {
        if !system_resources(self.store, inventory).is_empty() {
            record_result(
                report,
                SYSTEM_RESOURCES,
                self.adopt_system_resources(inventory).await.map(|()| Vec::new()).map_err(Text::detail),
            );
        }
        for app in adoptable_apps(self.store, inventory).iter().filter(|app| !app.record.is_deleted) {
            let result = self.adopt_app(app, inventory).await;
            record_result(report, &format!("app/{}", app.qualified_name), result);
        }
    }

    /// Returns what could not be restored.
    async fn adopt_app(&self, app: &AdoptableApp<'_>, inventory: &Inventory) -> Result<Vec<String>, Text> {
        let key = app.record.app.key();
        if let Some(existing) = self.store.get(&key) {
            let mut offered = existing.status_of::<App>().into_iter().flat_map(|status| &status.kept_data);
            if offered.any(|kept| kept.id == app.uid && kept.usable) {
                return self.use_kept_data(&key, app.uid).await.map(|()| Vec::new()).map_err(Text::detail);
            }
            return Err(text!(
                AdoptedNameTaken,
                "{key} already exists (uid {uid}); rename or delete one of the two",
                uid = existing.uid()
            ));
        }
        check_kept_passwords(self.store, app.record).map_or(Ok(()), Err)?;
        if app.record.is_deleted {
            return self.bring_back(app, inventory).await;
        }
        self.restore_record(app, inventory).await
    }

    async fn bring_back(&self, app: &AdoptableApp<'_>, inventory: &Inventory) -> Result<Vec<String>, Text> {
        let refused = |error: WriteError| match error {
            WriteError::Conflict(cause) => cause,
            other => Text::detail(other),
        };
        let kept = KeptApp::load(self.backends, self.node, app.uid).await.map_err(Text::detail)?;
        let kept = kept.ok_or_else(removed_app_not_found)?;
        kept.check_owner(self.store).await.map_err(refused)?;
        let (record, left_out) = match kept.find_last_app(self.store).await.map_err(refused)? {
            Some(last) => (Record { app: last, ..app.record.clone() }, None),
            None => joined::confine(self.store, app.record, self.node).map_err(Text::detail)?,
        };
        self.claim_resources(app, &[], inventory).await?;
        let namespace = record.app.key().namespace;
        create_namespace(self.store, &namespace, &self.options).await.map_err(Text::detail)?;
        kept.bring_back(self.store, record.app.clone(), &self.options).await.map_err(refused)?;
        Ok(describe_missing_secrets(self.store, &record).into_iter().chain(left_out).collect())
    }

    /// Restores the app with all the objects in its record. Returns what could not be restored.
    pub(super) async fn restore_record(
        &self,
        app: &AdoptableApp<'_>,
        inventory: &Inventory,
    ) -> Result<Vec<String>, Text> {
        let (mut record, left_out) = match self.node {
            MAIN => (app.record.clone(), None),
            node => joined::confine(self.store, app.record, node).map_err(Text::detail)?,
        };
        record.app = record.restrict_users(self.store, &record.app).await.map_err(Text::detail)?;
        self.claim_resources(app, &app.record.children, inventory).await?;
        let restored = restore(self.store, &record, &self.options).await.map_err(Text::detail)?;
        Ok(restored.problems.into_iter().chain(left_out).collect())
    }

    /// Reserves the UIDs of the app's resources that are not among the `restored` objects. This comes before the objects
    /// exist, so that no reconcile treats their resources as foreign.
    async fn claim_resources(
        &self,
        app: &AdoptableApp<'_>,
        restored: &[Object],
        inventory: &Inventory,
    ) -> Result<(), Text> {
        let resources = || inventory.resources.iter().filter(|resource| resource.owner_uid == app.uid);
        for lineage in resources().map(|resource| resource.lineage.as_str()).collect::<BTreeSet<_>>() {
            self.adopt_lineage(lineage).await.map_err(Text::detail)?;
        }
        let others = resources().filter(|resource| restored.iter().all(|part| part.uid() != resource.uid));
        let mut uids: Vec<(Key, String)> =
            others.filter_map(|resource| Some((resource.key.clone()?, resource.uid.clone()))).collect();
        let own = inventory.instances.iter().filter(|instance| instance.name == app.uid);
        uids.extend(own.flat_map(|instance| instance.unrecorded_volumes()));
        if self.node != MAIN {
            let namespace = app.record.app.key().namespace;
            uids.retain(|(part, _)| part.namespace == namespace);
            uids.extend(joined::database_parts(self.store, inventory, self.node));
        }
        uids.retain(|(_, uid)| self.store.by_uid(uid).is_none());
        self.store.reserve_uids(uids).await.map_err(Text::detail)
    }

    /// A new app of the same name waits for a decision about this data, and its controller attaches it.
    async fn use_kept_data(&self, key: &Key, uid: &str) -> Result<(), WriteError> {
        let uid = uid.to_owned();
        let decide = move |stored: &Object| {
            let mut app = stored.clone();
            app.metadata.annotations.get_or_insert_default().insert(USE_KEPT_DATA.into(), uid.clone());
            Ok(app)
        };
        self.store.update(key, &self.options, decide).await.map(drop)
    }

    async fn adopt_lineage(&self, lineage: &str) -> Result<(), String> {
        if lineage.is_empty() || lineage == self.store.lineage() || self.store.is_adopted(lineage) {
            return Ok(());
        }
        self.store.adopt_lineage(lineage).await.map_err(|error| error.to_string())
    }

    /// Deletes the objects that this store has declared for them, which have no resources since the names are taken.
    async fn adopt_system_resources(&self, inventory: &Inventory) -> Result<(), String> {
        let resources = system_resources(self.store, inventory);
        let system =
            |resource: &&ManagedResource| resource.key.as_ref().is_some_and(|key| key.namespace == SYSTEM);
        for lineage in inventory.resources.iter().filter(system).map(|resource| &resource.lineage) {
            self.adopt_lineage(lineage).await?;
        }
        self.store.reserve_uids(resources.clone()).await.map_err(|error| error.to_string())?;
        for (key, uid) in resources {
            let Some(existing) = self.store.get(&key).filter(|existing| existing.uid() != uid) else {
                continue;
            };
            let preconditions =
                Preconditions { uid: Some(existing.uid().to_owned()), resource_version: None };
            match self.store.delete(Deletion { key, preconditions }, &self.options).await {
                Ok(_) | Err(WriteError::NotFound(_) | WriteError::Conflict(_)) => {}
                Err(error) => return Err(error.to_string()),
            }
        }
        Ok(())
    }

    async fn adopt_volume(&self, name: &str) -> Result<(), String> {
        let key = volume_key(name);
        let object = self.store.get(&key).ok_or_else(|| format!("{key} does not exist; create it first"))?;
        if object.node() != self.node {
            return Err(format!("{key} is on the machine {}, which cannot be read", object.node()));
        }
        let volume: Volume = object.typed()?;
        let data_dir = DataDir { instance: volume.spec.instance.clone(), path: volume.spec.path.clone() };
        let path = format!("{}/data/{}", data_dir.instance, data_dir.path);
        let state = self.backends.volumes.inspect(&data_dir).await.map_err(|error| error.to_string())?;
        let marker = match state {
            DataDirState::Present(observed) => observed.marker,
            DataDirState::Absent => {
                return Err(format!("data directory {path} does not exist; restore it, then try again"));
            }
            DataDirState::DiskMissing(disk) => {
                return Err(format!("{path} is on the disk {disk}, which is not mounted"));
            }
            DataDirState::Unsafe(found) => return Err(format!("{path} is not a data directory but {found}")),
        };
        if marker.as_deref() == Some(object.uid()) {
            return Ok(());
        }
        if let Some(owner) = marker.as_deref().and_then(|uid| self.store.by_uid(uid)) {
            return Err(format!("data directory {path} belongs to {}, which exists", owner.key()));
        }
        let result = self.backends.volumes.adopt(&data_dir, marker.as_deref(), object.uid()).await;
        result.map_err(|error| error.to_string())
    }
}

pub(super) fn removed_app_not_found() -> Text {
    text!(RemovedAppNotFound, "no removed app has this UID; see `hearth configuration status`")
}

fn record_result(report: &mut AdoptionReport, item: &str, result: Result<Vec<String>, Text>) {
    match result {
        Ok(missing) => {
            report.adopted.push(item.to_owned());
            report.missing.extend(missing);
        }
        Err(reason) => report.refused.push(RefusedItem { item: item.to_owned(), reason }),
    }
}

/// Whether an item of a request names something on this machine.
pub fn is_there(store: &Store, (node, inventory): (&str, &Inventory), item: &str) -> bool {
    match item.strip_prefix("volume/") {
        Some(name) => store.on_node(node).get(&volume_key(name)).is_some(),
        None => {
            item != SYSTEM_RESOURCES
                && adoptable_apps(store, inventory).chunks(1).any(|app| find(app, item).is_ok())
        }
    }
}

fn volume_key(name: &str) -> Key {
    let (namespace, name) = name.split_once('/').unwrap_or((hearth_kinds::HOUSEHOLD, name));
    Key::of::<Volume>(namespace, name)
}

/// Finds an app by uid, name or `namespace/name`.
fn find<'a>(adoptable_apps: &[AdoptableApp<'a>], item: &str) -> Result<AdoptableApp<'a>, String> {
    let name = item.strip_prefix("app/").unwrap_or(item);
    let matches = |app: &&AdoptableApp<'_>| {
        app.uid == name || app.qualified_name == name || app.record.app.name() == name && !name.contains('/')
    };
    let found: Vec<&AdoptableApp<'a>> = adoptable_apps.iter().filter(matches).collect();
    match found.as_slice() {
        [app] => Ok((*app).clone()),
        [] => Err("no app of that name can be recovered; see `hearth configuration status`".to_owned()),
        several => {
            let uids: Vec<&str> = several.iter().map(|app| app.uid).collect();
            Err(format!("{} apps have that name; name one by its uid: {}", uids.len(), uids.join(", ")))
        }
    }
}
