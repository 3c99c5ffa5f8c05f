//! A Folder is a named directory of user files, such as photos. This controller mounts it, or subfolders of it, for the
//! apps' Containers and the SMB Shares that use it. With `spec.path`, the Folder is an existing directory; otherwise,
//! Hearth creates the directory and can move it to another Disk. `household` is the namespace that all users share.
//!
//! - **Reads** the directory, its disk and its mounts, and which Containers and Shares use it.
//! - **Owns** the mounts. It creates the directory of a Folder without `spec.path`, once, and moves it between Disks.
//! - **Triggered by** changes of the Folder, of Disks, and of the objects that use it. The machine is checked once a
//!   minute.
//! - **Never** deletes a file that it has not copied and verified, changes file owners in a directory given by
//!   `spec.path`, or replaces a missing directory with an empty one.
//! - **When the directory or its disk is missing** the Folder is `Waiting`, and its apps are stopped until it is back.
//! - **When its NAS does not respond** it is `Waiting` too, but its apps are left running.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::folders::{FolderRef, FolderState, ObservedFolder};
use hearth_backends::{Folders, Moves};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, StepContext, StepError,
    Unavailable, Watch, Watches,
};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::folder::STANDARD_FOLDERS;
use hearth_kinds::paths::{split_path, split_reference};
use hearth_kinds::{Container, Disk, Folder, FolderStatus, HOUSEHOLD, MediaServer, Share};
use hearth_meta::{Reason, Text, labels, text};

use crate::storage::disk::{find_uuids, is_usable};
use crate::storage::offered::{key, offered_folders};
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_by_summary;
use crate::support::triggers::{all_keys, listing_entry};
use crate::support::typed::ResourceExt;

mod former_paths;
mod moving;
mod plan;

pub use plan::FolderStep;
pub(crate) use plan::find_problem;

pub struct FolderController {
    store: Store,
    folders: Arc<dyn Folders>,
    moves: Arc<dyn Moves>,
}

pub struct FolderObservation {
    /// The observed folder, with the subfolders that Containers and Shares use.
    folder: ObservedFolder,
    /// What uses the Folder, such as `app/photos` or `share/media`.
    used_by: BTreeSet<String>,
    /// The names of the mounted Disks.
    usable_disks: BTreeSet<String>,
    /// The Folder's previous directory, if its path was just changed and files may remain there.
    left_behind: Option<String>,
    /// The file systems of the Disks that hold the folder, unless one of those was removed.
    disk_uuids: Option<BTreeMap<String, String>>,
}

impl FolderController {
    pub fn new(store: Store, folders: Arc<dyn Folders>, moves: Arc<dyn Moves>) -> Self {
        Self { store, folders, moves }
    }

    async fn observe_folder(&self, folder: &Folder) -> Result<FolderObservation, Unavailable> {
        let (mut subfolders, mut used_by) = (BTreeSet::new(), BTreeSet::new());
        for container in self.store.list(&Query::of::<Container>()).items {
            let namespace = container.metadata.namespace.as_deref().unwrap_or_default();
            for (name, subfolder) in used_folders(&container) {
                if find_folder(&self.store, namespace, name).is_some_and(|used| used.uid() == folder.uid()) {
                    subfolders.insert(subfolder.to_owned());
                    // Everybody can read a shared Folder's status, so it must not list other users' private apps.
                    let is_visible = container.metadata.namespace == folder.metadata.namespace;
                    let app = container.metadata.labels.as_ref().and_then(|labels| labels.get(labels::APP));
                    used_by.extend(app.filter(|_| is_visible).map(|app| format!("app/{app}")));
                }
            }
        }
        let shares = Query { namespace: folder.metadata.namespace.clone(), ..Query::of::<Share>() };
        for share in self.store.list(&shares).items {
            for (_, subfolder) in used_folders(&share).filter(|(name, _)| *name == folder.name()) {
                subfolders.insert(subfolder.to_owned());
                used_by.insert(format!("share/{}", share.name()));
            }
        }
        let is_shared = folder.metadata.namespace.as_deref() == Some(HOUSEHOLD);
        if let Some(server) = self.store.get(&key()).filter(|_| is_shared) {
            for (_, subfolder) in offered_folders(&server).filter(|(name, _)| *name == folder.name()) {
                subfolders.insert(subfolder.to_owned());
                used_by.insert(format!("mediaserver/{}", server.name()));
            }
        }
        let left_behind = former_paths::find_left_behind(&*self.folders, folder).await;
        let folder = self.folders.inspect(&folder_ref(folder), &subfolders).await.map_err(unavailable)?;
        let disks = self.store.list(&Query::of::<Disk>()).items;
        let usable_disks =
            disks.iter().map(|disk| disk.name().to_owned()).filter(|it| is_usable(&self.store, it));
        let disk_uuids = find_uuids(&self.store, split_path(&folder.path).map(|(disk, _)| disk));
        Ok(FolderObservation {
            folder,
            used_by,
            usable_disks: usable_disks.collect(),
            left_behind,
            disk_uuids,
        })
    }
}

/// The Folders that a stored Container or Share uses, each with its subfolder.
pub fn used_folders(object: &Object) -> impl Iterator<Item = (&str, &str)> {
    let mounts =
        object.spec_of::<Container>().into_iter().flat_map(|spec| &spec.folders).map(|it| &it.folder);
    mounts.chain(object.spec_of::<Share>().map(|spec| &spec.folder)).map(|it| split_reference(it))
}

/// A Folder in this namespace takes precedence over one in `household`, also if it is on another machine.
pub fn find_folder(store: &Store, namespace: &str, name: &str) -> Option<Arc<Object>> {
    let all = store.on_all_nodes();
    let found =
        [namespace, HOUSEHOLD].iter().find_map(|namespace| all.get(&Key::of::<Folder>(*namespace, name)));
    found.filter(|folder| store.is_in_view(folder))
}

/// Why [`find_folder`] finds none.
pub(crate) fn describe_absence(store: &Store, namespace: &str, name: &str) -> Text {
    match find_folder(&store.on_all_nodes(), namespace, name) {
        Some(folder) => {
            text!(
                FolderOnOtherMachine,
                "Folder {name} is on machine {node}, but the app is on a different machine",
                node = folder.node()
            )
        }
        None => text!(FolderDoesNotExist, "Folder {name} does not exist"),
    }
}

pub fn folder_ref(folder: &Folder) -> FolderRef {
    let namespace = folder.metadata.namespace.clone().unwrap_or_default();
    FolderRef { namespace, name: folder.name().to_owned(), path: folder.spec.path.clone() }
}

#[async_trait]
impl Controller for FolderController {
    type Kind = Folder;
    type Subject = Desired<Folder>;
    type Observed = FolderObservation;
    type Step = FolderStep;

    const NAME: &'static str = "folder";

    fn watches(&self) -> Watches {
        let containers = Watch::of::<Container>(|container, _| {
            let namespaces = [container.metadata.namespace.as_deref().unwrap_or_default(), HOUSEHOLD];
            let keys = |(name, _)| namespaces.map(|namespace| Key::of::<Folder>(namespace, name));
            used_folders(container).flat_map(keys).collect()
        });
        // A container may notice first that a directory is missing or back.
        let containers = containers.if_changed(|old, new| {
            used_folders(old).ne(used_folders(new)) || old.common().reason != new.common().reason
        });
        let disks = Watch::of::<Disk>(all_keys::<Folder>).if_changed(|old, new| {
            old.status_differs::<Disk, _>(new, |it| &it.mount_point) || old.spec() != new.spec()
        });
        let media =
            Watch::of::<MediaServer>(all_keys::<Folder>).if_changed(|old, new| old.spec() != new.spec());
        Watches {
            owned: Vec::new(),
            related: vec![containers, Watch { kind: "Share", ..containers }, disks, media],
        }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let mut resources = Vec::new();
        for folder in self.store.read_all::<Folder>(&Query::of::<Folder>()).map_err(Unavailable)? {
            // One unreadable disk does not make the others unavailable.
            let observed = self.observe_folder(&folder).await.map(|observed| observed.folder);
            resources.push(listing_entry(folder.uid(), folder.name(), format!("{observed:?}")));
        }
        Ok(resources)
    }

    async fn observe(&self, desired: &Desired<Folder>) -> Result<FolderObservation, Unavailable> {
        self.observe_folder(&desired.object).await
    }

    /// Neither a reboot, which ends all mounts, nor a missing disk is drift.
    fn diff(&self, desired: &Desired<Folder>, observed: &FolderObservation) -> Comparison {
        let is_absent = match desired.deleting {
            true => observed.folder.mounts.is_empty() && !moving::has_record(&observed.folder.placement),
            false => plan::is_new(&desired.object, &observed.folder),
        };
        if is_absent { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<Folder>, observed: &FolderObservation) -> Plan<FolderStep> {
        plan::plan(desired, observed)
    }

    fn restriction(&self, _: &Desired<Folder>, _: &FolderObservation) -> Option<FolderStep> {
        None
    }

    async fn act(
        &self,
        step: &FolderStep,
        desired: &Desired<Folder>,
        cx: &StepContext,
    ) -> Result<(), StepError> {
        let folder = folder_ref(&desired.object);
        match step {
            FolderStep::Move(work) => {
                let moved = hearth_backends::moves::Moved::Folder(folder);
                return crate::storage::moves::act(&*self.moves, &moved, work, cx, || false).await;
            }
            FolderStep::Create(_) => self.folders.create(&folder, &first_subfolders(&folder.name)).await,
            FolderStep::HandOver(_) => self.folders.hand_over(&folder).await,
            FolderStep::Protect(_) => self.folders.protect(&folder).await,
            FolderStep::Mount(reference) => self.folders.mount(&folder, split_reference(reference).1).await,
            FolderStep::Unmount(reference) => {
                self.folders.unmount(&folder, split_reference(reference).1).await
            }
        }
        .map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Folder>,
        observed: Result<&FolderObservation, &Unavailable>,
        outcome: &Outcome<FolderStep>,
    ) -> StatusReport<Folder> {
        let common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
        let conditions = vec![ready_by_summary(observed, &common)];
        let mut status = FolderStatus { common, ..desired.object.status.clone().unwrap_or_default() };
        if let Ok(FolderObservation { folder, used_by, left_behind, disk_uuids, .. }) = observed {
            status.storage =
                folder.placement.place.disk().filter(|_| desired.object.spec.path.is_none()).map(Into::into);
            status.used_by = used_by.iter().cloned().collect();
            let is_found = matches!(folder.state, FolderState::Present { .. })
                && find_problem(&desired.object, folder).is_none();
            // The record stays until the files are found elsewhere, also if another drive takes the Disk's name.
            if let Some(uuids) = disk_uuids.as_ref().filter(|_| is_found || status.disk_uuids.is_empty()) {
                status.disk_uuids.clone_from(uuids);
            }
            if let FolderState::Present { disk, .. } = &folder.state
                && is_found
            {
                former_paths::record(&mut status.former_paths, left_behind.as_deref(), &folder.path, desired);
                // A UUID that cannot be read has not changed.
                let is_same_place =
                    status.path.as_ref() == Some(&folder.path) && status.disk.as_ref() == Some(disk);
                let last_known = status.file_system_uuid.take().filter(|_| is_same_place);
                status.file_system_uuid = folder.file_system_uuid.clone().or(last_known);
                (status.path, status.disk) = (Some(folder.path.clone()), Some(disk.clone()));
            }
        }
        StatusReport { status, conditions }
    }
}

fn first_subfolders(name: &str) -> Vec<String> {
    let standard = STANDARD_FOLDERS.iter().filter(|standard| standard.name == name);
    standard.flat_map(|standard| standard.subfolders).map(|name| (*name).to_owned()).collect()
}
