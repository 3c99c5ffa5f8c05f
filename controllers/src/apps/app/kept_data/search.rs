//! Searches all machines for data that deleted apps have left behind, so that a new app of the same name can reuse it.
//! A `Record` is the file next to that data which describes the deleted app.
//!
//! A joined machine (any machine besides the main one) may be off, and that must not block every new app. So its
//! Machine object has a note for each deleted app that left data there, and only a new app with one of those names
//! waits for it. Each user has a Namespace for their apps, and `HOUSEHOLD` is the shared one.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use hearth_backends::{BackendError, Backends};
use hearth_engine::controller::{Desired, Unavailable};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::core::Namespace;
use hearth_kinds::{App, Container, DataPolicy, Database, HOUSEHOLD, Machine, User};
use hearth_meta::Text;
use hearth_meta::labels::{KEPT_APPS, RENAMED_FROM};
use hearth_meta::node::{MAIN, node_of};

use super::{KeptCopies, KeptCopy, annotation, ignored_ids};
use crate::apps::app::data_changes::check_reinstall;
use crate::apps::app::{AppController, AppObservation, RECORD, Record};
use crate::support::errors::unavailable;
use crate::support::saved_layers::has_saved_layers;
use crate::support::silence::Silence;

/// Annotation on a Namespace that a restore has created: the UIDs of the apps that earlier users with the same username
/// had, separated by commas. It replaces the audit log, which is not in the backup.
pub const EARLIER_APPS: &str = "hearth.dev/earlier-apps";
/// How long a new app waits for a joined machine other than its own.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(5);
/// How many notes a Machine keeps. The data of a dropped note is still found while its machine is reachable.
const MAX_NOTES: usize = 100;

/// Whether a deleted app left any data: a directory, possibly on a disk that is missing, a database, or files from
/// outside its volumes.
///
/// # Errors
/// If its machine cannot be read.
pub async fn has_kept_data(backends: &Backends, record: &Record) -> Result<bool, BackendError> {
    let uid = record.app.uid();
    Ok(record.children.iter().any(|child| child.is::<Database>())
        || backends.volumes.list().await?.iter().any(|listed| listed.data_dir.instance == uid)
        || backends.moves.find_placement(uid).await?.place.disk().is_some()
        || has_saved_layers(backends, uid).await?)
}

/// Whether a deleted app's data belonged to the same user as the new app.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataOwner {
    Same,
    /// The owner is uncertain, because the namespace was created again: by a restore, for an admin, or for a user who
    /// has taken over their earlier account.
    Unverified,
    /// An earlier user of the same name. No new app may get the data.
    Other,
}

/// Finds the data's owner by comparing namespace UIDs, which a restore keeps. Creation dates would depend on the clock.
///
/// # Errors
/// If the audit log cannot be read.
pub async fn find_data_owner(store: &Store, record: &Record) -> Result<DataOwner, WriteError> {
    let name = record.app.key().namespace;
    if name == HOUSEHOLD {
        return Ok(DataOwner::Same);
    }
    let recorded = match &record.namespace_uid {
        Some(uid) => Some(uid.clone()),
        None => store.namespace_uids_of("App", &name).await?.remove(record.app.uid()),
    };
    if let Some(namespace) = store.get(&Key::of::<Namespace>("", &name)) {
        let is_same = recorded.as_deref() == Some(namespace.uid());
        let is_of_this_store = record.lineage.as_deref().is_none_or(|lineage| lineage == store.lineage());
        if is_same {
            return Ok(if is_of_this_store { DataOwner::Same } else { DataOwner::Unverified });
        }
        // An earlier release wrote the record, on the server that was backed up.
        let earlier_apps = namespace.annotation(EARLIER_APPS).filter(|_| recorded.is_none());
        if earlier_apps.is_some_and(|uids| uids.split(',').all(|uid| uid != record.app.uid())) {
            return Ok(DataOwner::Unverified);
        }
    }
    Ok(match store.find::<User>("", &name) {
        Some(user) if !user.spec.adopt => DataOwner::Other,
        _ => DataOwner::Unverified,
    })
}

/// The value of [`EARLIER_APPS`] for a backup of this Namespace.
///
/// # Errors
/// If the audit log cannot be read.
pub async fn list_earlier_apps(store: &Store, namespace: &Object) -> Result<String, WriteError> {
    let apps = store.namespace_uids_of("App", namespace.name()).await?;
    let earlier = apps.iter().filter(|(_, uid)| *uid != namespace.uid()).map(|(app, _)| app.as_str());
    let restored = namespace.annotation(EARLIER_APPS).unwrap_or_default().split_terminator(',');
    let uids: BTreeSet<&str> = earlier.chain(restored).collect();
    Ok(Vec::from_iter(uids).join(","))
}

impl AppController {
    pub(in crate::apps::app) async fn find_kept_data(
        &self,
        desired: &Desired<App>,
        observed: &AppObservation,
    ) -> Result<KeptCopies, Unavailable> {
        let is_new = !desired.deleting && !observed.has_files && observed.children.all.is_empty();
        if !is_new || ignored_ids(&desired.object.metadata).any(|id| id == "all") {
            return Ok(KeptCopies::default());
        }
        self.search_machines(desired).await
    }

    pub(super) async fn search_machines(&self, desired: &Desired<App>) -> Result<KeptCopies, Unavailable> {
        let machines = self.store.list(&Query::of::<Machine>()).items;
        let joined = machines.iter().map(|machine| machine.name()).filter(|name| *name != MAIN);
        let searches = [MAIN].into_iter().chain(joined).map(|node| self.search_machine(desired, node));
        let mut copies = Vec::new();
        for found in join_all(searches).await {
            copies.extend(found?);
        }
        copies.retain(|copy| ignored_ids(&desired.object.metadata).all(|id| id != copy.id));
        // An app that has moved may have left an older copy, or a note, on its earlier machine.
        copies.sort_by_key(|copy| (copy.id.clone(), Reverse(copy.record.as_ref().map(|it| it.is_deleted))));
        copies.dedup_by(|a, b| a.id == b.id);
        copies.sort_by_key(|copy| {
            Reverse(copy.record.as_ref().and_then(|it| it.app.metadata.creation_timestamp.clone()))
        });
        Ok(KeptCopies(copies))
    }

    async fn search_machine(&self, desired: &Desired<App>, node: &str) -> Result<Vec<KeptCopy>, Unavailable> {
        let (app, noted) = (&desired.object, self.list_noted(desired, node));
        let is_own_node = node == node_of(&app.metadata);
        let records = if is_own_node || node == MAIN {
            Some(self.read_records(desired, node).await.map_err(unavailable)?)
        } else if Silence::find(&self.store, node).is_none() {
            let read = self.store.clock().patient_timeout(SEARCH_TIMEOUT, self.read_records(desired, node));
            read.await.and_then(Result::ok)
        } else {
            None
        };
        let Some(records) = records else {
            let unreachable = |id| KeptCopy {
                id,
                node: node.to_owned(),
                record: None,
                is_usable: false,
                is_verified: false,
                lockout: None,
            };
            return Ok(noted.into_iter().map(unreachable).collect());
        };
        let mut copies = Vec::new();
        for record in records {
            let owner = find_data_owner(&self.store, &record).await;
            let (id, owner) =
                (record.app.uid().to_owned(), owner.map_err(|error| Unavailable(Text::detail(error)))?);
            // A joined machine could forge a record to attract an app with its Secrets.
            let is_trusted = is_own_node || node == MAIN || noted.contains(&id);
            copies.extend((owner != DataOwner::Other).then(|| KeptCopy {
                id,
                node: node.to_owned(),
                is_usable: is_own_node || app.spec.node.as_deref().is_none_or(|declared| declared == node),
                is_verified: is_trusted && owner == DataOwner::Same && record.is_deleted,
                lockout: check_reinstall(&self.store, &record, app),
                record: Some(record),
            }));
        }
        Ok(copies)
    }

    /// The records of apps with this name, or the name in `RENAMED_FROM`, that have data but no object.
    async fn read_records(&self, desired: &Desired<App>, node: &str) -> Result<Vec<Record>, BackendError> {
        let (backends, key) =
            (self.machines.backends(node)?, Key::of::<App>(desired.namespace(), desired.name()));
        let old_name = annotation(&desired.object.metadata, RENAMED_FROM);
        let keys = Vec::from_iter(
            old_name.map(|name| Key::of::<App>(desired.namespace(), name)).into_iter().chain([key]),
        );
        let mut records = Vec::new();
        for instance in backends.instance_files.list_instances().await? {
            // Hearth's own instances, such as the proxy's, are not named after a UID.
            if !is_uid(&instance) || self.store.by_uid(&instance).is_some() {
                continue;
            }
            let files = backends.instance_files.load_files(&instance).await?;
            let record = files.and_then(|files| Record::parse(files.get(RECORD)?).ok());
            if let Some(record) = record.filter(|it| it.app.uid() == instance && keys.contains(&it.app.key()))
                && has_kept_data(&backends, &record).await?
            {
                records.push(record);
            }
        }
        Ok(records)
    }

    /// The UIDs of the apps of this name that were deleted on a joined machine with their data kept.
    fn list_noted(&self, desired: &Desired<App>, node: &str) -> Vec<String> {
        let (machine, prefix) = (self.store.get(&Key::of::<Machine>("", node)), note_prefix(desired));
        let notes = machine.iter().flat_map(|machine| notes(machine));
        notes.filter_map(|note| note.strip_prefix(&prefix)).map(str::to_owned).collect()
    }

    /// Notes on a joined machine's object whether an app that is being deleted leaves data there.
    pub(in crate::apps::app) async fn note_kept_data(
        &self,
        desired: &Desired<App>,
    ) -> Result<(), WriteError> {
        let node = node_of(&desired.object.metadata);
        if node == MAIN {
            return Ok(());
        }
        let note = format!("{}{}", note_prefix(desired), desired.uid());
        let has_data = self
            .store
            .dependents(desired.uid())
            .iter()
            .any(|it| ["Volume", "Database"].contains(&it.kind.as_str()) || has_outside_data(it));
        let is_kept = has_data && desired.object.spec.data_policy == DataPolicy::Retain;
        let change = move |stored: &Object| {
            let others = notes(stored).filter(|other| *other != note);
            let all =
                Vec::from_iter(is_kept.then_some(note.as_str()).into_iter().chain(others).take(MAX_NOTES));
            let mut new = stored.clone();
            if all.is_empty() {
                new.metadata
                    .annotations
                    .iter_mut()
                    .for_each(|annotations| drop(annotations.remove(KEPT_APPS)));
            } else {
                new.metadata.annotations.get_or_insert_default().insert(KEPT_APPS.into(), all.join(","));
            }
            Ok(new)
        };
        match self.store.update(&Key::of::<Machine>("", node), &WriteOptions::controller("app"), change).await
        {
            Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }
}

fn has_outside_data(child: &Object) -> bool {
    child.is::<Container>() && child.status_of::<Container>().is_some_and(|it| !it.outside_data.is_empty())
}

fn is_uid(name: &str) -> bool {
    name.len() == 36 && name.chars().all(|c| c.is_ascii_hexdigit() || c == '-')
}

fn note_prefix(app: &Desired<App>) -> String {
    format!("{}/{}=", app.namespace(), app.name())
}

fn notes(machine: &Object) -> impl Iterator<Item = &str> {
    machine.annotation(KEPT_APPS).into_iter().flat_map(|notes| notes.split(','))
}
