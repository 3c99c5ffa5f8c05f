//! The Volume controller creates an app's data directories. A Volume object declares one directory on the host, with
//! its owner and mode, which containers mount like a Docker volume. A *marker* records which Volume the directory was
//! created for, so that the controller never mistakes another directory for it.
//!
//! - **Reads** the directory without following symlinks, the free space on its disk and, before creating the directory,
//!   the Containers that mount it.
//! - **Owns** the directory and its marker. A new directory starts as a copy of the image's files at the mount path,
//!   and after that the controller never changes files in it. If `spec.folder` names a Folder (a shared folder for
//!   users' files), the data is moved there.
//! - **Triggered by** changes of the Volume, of Containers that mount it and of its Folder or Disk, and by the periodic resync.
//! - **Never** creates a directory a second time: an empty directory must not replace lost data. It deletes
//!   data only if the Volume is deleted with `dataPolicy: Delete`.
//! - **When the directory is unusable** the status is `NeedsYou` (a user must act). The reason is `DataMissing` if the
//!   data is lost, `UnsafePath` if a symlink or file is in its place, `NotManaged` if an unrelated directory is, and
//!   `DiskFull` if its disk is nearly full. If the directory was replaced by a copy, the status changes, which makes
//!   its containers mount the copy.

use std::collections::BTreeMap;

use async_trait::async_trait;
use disk_space::LowSpace;
use first_owner::FirstOwner;
use hearth_backends::volumes::{DataDir, DataDirState, ObservedDataDir};
use hearth_backends::{BackendError, Backends};
use hearth_engine::accept_change::{CANNOT_ACCEPT, accept_field};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Watch, Watches,
};
use hearth_engine::{Key, Object, Store};
use hearth_kinds::paths::split_reference;
use hearth_kinds::volume::Owner;
use hearth_kinds::{App, Container, DataPolicy, Disk, Folder, Volume, VolumeStatus};
use hearth_meta::{FieldDiff, ObjectRef, Reason, Text, Time, text};
use serde_json::Value;

use crate::storage::disk::find_uuids;
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_condition;
use crate::support::triggers::wait_for_machine;
use take_over::Destination;

pub use first_owner::ImageDirectory;

pub(crate) mod disk_space;
mod first_owner;
mod take_over;

pub struct VolumeController {
    store: Store,
    backends: Backends,
}

/// Observed state of a data directory.
pub struct VolumeObservation {
    data_dir: DataDirState,
    /// Determines the owner and content of a new directory. Only read while the directory does not exist.
    first_owner: FirstOwner,
    /// Set while the disk of the directory is nearly full.
    low_space: Option<LowSpace>,
    /// The state of the Folder that the data moves to, if the Volume names one.
    destination: Option<Destination>,
    /// The file system of the Disk that holds the app's data, unless that is unknown.
    disk_uuids: Option<BTreeMap<String, String>>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum VolumeStep {
    /// Creates the directory, which happens only once. It is copied from one of the image directories in `sources`.
    /// Without one, it is empty and belongs to root, with mode 0755. `owner` and `mode` override those attributes.
    Create { path: String, owner: Option<Owner>, mode: Option<u32>, sources: Vec<ImageDirectory> },
    /// Sets the declared owner and mode.
    SetPermissions { path: String },
    /// Moves the data into a Folder, or into a subdirectory of one.
    TakeOver { path: String, folder: String },
    /// Deletes the directory and all data in it.
    Delete { path: String },
}

impl VolumeController {
    pub fn new(store: Store, backends: &Backends) -> Self {
        Self { store, backends: backends.clone() }
    }
}

#[async_trait]
impl Controller for VolumeController {
    type Kind = Volume;
    type Subject = Desired<Volume>;
    type Observed = VolumeObservation;
    type Step = VolumeStep;

    const NAME: &'static str = "volume";

    fn watches(&self) -> Watches {
        let mounted_volumes = |container: &Object, _: &Store| {
            let namespace = container.metadata.namespace.as_deref().unwrap_or_default();
            let mounts = container.spec_of::<Container>().into_iter().flat_map(|spec| &spec.mounts);
            mounts.map(|mount| Key::of::<Volume>(namespace, &mount.volume)).collect()
        };
        let containers =
            Watch::of::<Container>(mounted_volumes).if_changed(|old, new| old.spec() != new.spec());
        let folders = Watch::of::<Folder>(|folder, store| {
            let is_it = |reference: &str| split_reference(reference).0 == folder.name();
            store.keys_where::<Volume>(None, |volume| volume.spec.folder.as_deref().is_some_and(is_it))
        });
        let of_app = |app: &Object, store: &Store| {
            store.dependents(app.uid()).iter().filter(|it| it.is::<Volume>()).map(|it| it.key()).collect()
        };
        let apps = Watch::of::<App>(of_app)
            .if_changed(|old, new| old.status_differs::<App, _>(new, |it| &it.storage));
        let disks = Watch::of::<Disk>(crate::support::triggers::all_keys::<Volume>)
            .if_changed(|old, new| old.status_differs::<Disk, _>(new, |it| &it.mount_point));
        Watches { owned: Vec::new(), related: vec![containers, folders, apps, disks] }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let mut resources = Vec::new();
        for listed in self.backends.volumes.list().await.map_err(unavailable)? {
            let state = self.backends.volumes.inspect(&listed.data_dir).await.map_err(unavailable)?;
            let volume = self.store.by_uid(&listed.marker);
            // With the status in the fingerprint, the listing notices every end of a shortage that the status reports.
            let was_low = volume.as_ref().is_some_and(|it| it.common().reason == Some(Reason::DiskFull));
            let low_space = self.low_space(&listed.data_dir.instance, &state, was_low).await;
            // A directory without a Volume is retained data. Without a lineage it is never removed as an
            // orphan.
            let has_volume = volume.is_some();
            resources.push(ExternalResource {
                uid: listed.marker,
                lineage: if has_volume { self.store.lineage().to_owned() } else { String::new() },
                name: format!("{}/{}", listed.data_dir.instance, listed.data_dir.path),
                fingerprint: format!("{state:?} {low_space:?} {was_low}"),
                store_version: 0,
                keep_until: None,
            });
        }
        Ok(resources)
    }

    async fn observe(&self, desired: &Desired<Volume>) -> Result<VolumeObservation, Unavailable> {
        let data_dir =
            self.backends.volumes.inspect(&data_dir(&desired.object)).await.map_err(unavailable)?;
        let destination = self.observe_destination(desired, &data_dir).await?;
        let is_new = data_dir == DataDirState::Absent
            && !desired.deleting
            && !was_created(desired)
            && destination.is_none();
        let first_owner = if is_new { self.first_owner(desired).await? } else { FirstOwner::default() };
        let was_low =
            desired.object.status.as_ref().is_some_and(|s| s.common.reason == Some(Reason::DiskFull));
        let low_space = self.low_space(&desired.object.spec.instance, &data_dir, was_low).await;
        let app = self.store.by_uid(&desired.object.spec.instance);
        let disk =
            app.as_ref().and_then(|app| app.status_of::<App>()).map(|status| status.storage.as_deref());
        let disk_uuids = disk.and_then(|disk| find_uuids(&self.store, disk));
        Ok(VolumeObservation { data_dir, first_owner, low_space, destination, disk_uuids })
    }

    fn diff(&self, desired: &Desired<Volume>, observed: &VolumeObservation) -> Comparison {
        match observed.destination {
            Some(_) => Comparison::Owned(Vec::new()),
            None => compare(desired, &observed.data_dir),
        }
    }

    fn accept_change(&self, spec: &mut Value, difference: &FieldDiff) -> Result<(), String> {
        match difference.field.as_str() {
            "spec.owner.uid" | "spec.owner.gid" | "spec.mode" => accept_field(spec, difference),
            _ => Err(CANNOT_ACCEPT.into()),
        }
    }

    fn plan(&self, desired: &Desired<Volume>, observed: &VolumeObservation) -> Plan<VolumeStep> {
        plan(desired, observed)
    }

    fn restriction(&self, _: &Desired<Volume>, _: &VolumeObservation) -> Option<VolumeStep> {
        None
    }

    async fn act(
        &self,
        step: &VolumeStep,
        desired: &Desired<Volume>,
        _cx: &StepContext,
    ) -> Result<(), StepError> {
        let (data_dir, marker, spec) = (data_dir(&desired.object), desired.uid(), &desired.object.spec);
        let ids = |Owner { uid, gid }: Owner| Some((u32::try_from(uid).ok()?, u32::try_from(gid).ok()?));
        match step {
            VolumeStep::Create { owner, mode, sources, .. } => {
                let content = self.first_content(sources).await.map_err(step_error)?;
                self.backends.volumes.create(&data_dir, marker, owner.and_then(ids), *mode, content).await
            }
            VolumeStep::SetPermissions { .. } => {
                let owner = spec.owner.and_then(ids);
                self.backends.volumes.set_permissions(&data_dir, marker, owner, spec.mode_bits()).await
            }
            VolumeStep::TakeOver { folder, .. } => self.take_over(desired, folder).await,
            VolumeStep::Delete { .. } => self.backends.volumes.remove(&data_dir, marker).await,
        }
        .map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Volume>,
        observed: Result<&VolumeObservation, &Unavailable>,
        outcome: &Outcome<VolumeStep>,
    ) -> StatusReport<Volume> {
        let before = desired.object.status.clone().unwrap_or_default();
        let common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
        let mut status = VolumeStatus { common, ..before };
        // The record stays until the data is found elsewhere, also if another drive takes the Disk's name.
        if let Ok(VolumeObservation { data_dir, disk_uuids: Some(uuids), .. }) = observed
            && (status.disk_uuids.is_empty()
                || matches!(data_dir, DataDirState::Present(dir) if has_marker(dir, desired)))
        {
            status.disk_uuids.clone_from(uuids);
        }
        if let Ok(VolumeObservation { data_dir: DataDirState::Present(dir), .. }) = observed
            && has_marker(dir, desired)
        {
            status.host_path = Some(dir.host_path.clone());
            status.directory_id = Some(dir.id.clone());
            status.owner = Some(Owner { uid: dir.uid.into(), gid: dir.gid.into() });
            status.mode = Some(format!("{:04o}", dir.mode));
            status.made_at = status.made_at.or(Some(Time(desired.now)));
        }
        if let Ok(VolumeObservation {
            data_dir: DataDirState::Absent,
            destination: Some(Destination::Present),
            ..
        }) = observed
        {
            let (common, made_at) = (status.common, status.made_at.or(Some(Time(desired.now))));
            status = VolumeStatus {
                common,
                made_at,
                folder: desired.object.spec.folder.clone(),
                ..VolumeStatus::default()
            };
        }
        let is_ready = observed.map(|_| matches!(outcome, Outcome::InSync));
        let conditions = vec![ready_condition(is_ready, &status.common)];
        StatusReport { status, conditions }
    }
}

fn compare(desired: &Desired<Volume>, data_dir: &DataDirState) -> Comparison {
    let path_difference = |desired: &str, observed: &str| {
        Comparison::Owned(vec![FieldDiff::new("spec.path", Some(desired.into()), Some(observed.into()))])
    };
    match (data_dir, desired.deleting) {
        (DataDirState::Absent, _) => Comparison::Absent,
        (DataDirState::DiskMissing(_), true) if is_retained(desired) => Comparison::Absent,
        (DataDirState::DiskMissing(_), _) => Comparison::Owned(Vec::new()),
        (DataDirState::Present(dir), true) if may_delete(desired, dir) => Comparison::Owned(Vec::new()),
        // Retained data, and directories of others, do not keep the Volume from being deleted.
        (DataDirState::Present(_) | DataDirState::Unsafe(_), true) => Comparison::Absent,
        (DataDirState::Unsafe(found), false) => path_difference("a directory", found),
        (DataDirState::Present(dir), false) if has_marker(dir, desired) => {
            Comparison::Owned(permission_differences(&desired.object, dir))
        }
        (DataDirState::Present(_), false) if was_created(desired) => {
            path_difference("the original data directory", "another directory")
        }
        (DataDirState::Present(_), false) => Comparison::Foreign(foreign_directory()),
    }
}

fn foreign_directory() -> Text {
    text!(DataDirectoryIsForeign, "A different directory already exists at this volume's path")
}

fn with_consequence(loss: Text) -> Text {
    text!(
        StillWriting,
        "{loss}; containers that use this volume will not be started, and running containers are still writing to \
         the old directory"
    )
}

fn plan(desired: &Desired<Volume>, observed: &VolumeObservation) -> Plan<VolumeStep> {
    let is_reachable = !matches!(observed.data_dir, DataDirState::DiskMissing(_));
    if let Some(destination) = observed.destination.as_ref().filter(|_| is_reachable) {
        return take_over::plan(&desired.object, destination, &observed.data_dir);
    }
    let path = desired.object.spec.path.clone();
    let taken_by = desired.object.status.as_ref().and_then(|status| status.folder.as_ref());
    match &observed.data_dir {
        DataDirState::Present(dir) if desired.deleting && may_delete(desired, dir) => {
            Plan::steps(vec![VolumeStep::Delete { path }])
        }
        DataDirState::DiskMissing(_) if desired.deleting && is_retained(desired) => Plan::nothing(),
        DataDirState::DiskMissing(disk) => {
            let wait = wait_for_machine(
                Reason::DiskMissing,
                text!(DiskAwaited, "Waiting for disk {disk}"),
                desired.now,
            );
            Plan::wait(wait.on(vec![ObjectRef::cluster("Disk", disk)]))
        }
        _ if desired.deleting => Plan::nothing(),
        // In the following cases only a user can bring the data back or decide that it is lost.
        DataDirState::Unsafe(found) => Plan::blocked(
            Reason::UnsafePath,
            text!(
                DataDirectoryUnsafe,
                "The data directory cannot be used: {found}; containers that use it will not be started",
                found = Text::detail(found)
            ),
        ),
        DataDirState::Absent if was_created(desired) => Plan::blocked(
            Reason::DataMissing,
            match taken_by {
                Some(folder) => {
                    text!(
                        FilesInFolder,
                        "The volume's files are in folder {folder}; add that folder back to the app's spec.data"
                    )
                }
                None => with_consequence(text!(DataDirectoryMissing, "The data directory is missing")),
            },
        ),
        DataDirState::Present(dir) if !has_marker(dir, desired) && was_created(desired) => Plan::blocked(
            Reason::DataMissing,
            with_consequence(text!(
                DataDirectoryReplaced,
                "The data directory was replaced with a different directory"
            )),
        ),
        DataDirState::Present(dir) if !has_marker(dir, desired) => {
            Plan::blocked(Reason::NotManaged, foreign_directory())
        }
        DataDirState::Absent => observed.first_owner.plan(desired),
        DataDirState::Present(dir) if !permission_differences(&desired.object, dir).is_empty() => {
            Plan::steps(vec![VolumeStep::SetPermissions { path }])
        }
        DataDirState::Present(_) => match &observed.low_space {
            Some(low_space) => Plan::blocked(Reason::DiskFull, low_space.describe()),
            None => Plan::nothing(),
        },
    }
}

impl Step for VolumeStep {
    fn description(&self) -> Text {
        match self {
            Self::Create { path, .. } => text!(CreateDataDirectory, "Create data directory {path}"),
            Self::SetPermissions { path } => {
                text!(SetDataPermissions, "Set owner and mode of data directory {path}")
            }
            Self::TakeOver { path, folder } => {
                text!(TakeOverData, "Move data directory {path} into folder {folder}")
            }
            Self::Delete { path } => text!(DeleteDataDirectory, "Delete data directory {path}"),
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Create { path, .. } => {
                ("Created", text!(DataDirectoryCreated, "Created data directory {path}"))
            }
            Self::SetPermissions { path } => {
                ("PermissionsSet", text!(DataPermissionsSet, "Set owner and mode of data directory {path}"))
            }
            Self::TakeOver { path, folder } => {
                ("Moved", text!(DataTakenOver, "Moved data directory {path} into folder {folder}"))
            }
            Self::Delete { path } => {
                ("Deleted", text!(DataDirectoryDeleted, "Deleted data directory {path}"))
            }
        }
    }
}

pub(crate) fn data_dir(volume: &Volume) -> DataDir {
    DataDir { instance: volume.spec.instance.clone(), path: volume.spec.path.clone() }
}

/// Finds an app's unmounted disk, which makes a listing of its directories incomplete. The app's Volumes would show
/// that too, but a restored app has its data before it has Volumes.
pub(crate) async fn find_missing_disk(
    machine: &Backends,
    instance: &str,
) -> Result<Option<Text>, BackendError> {
    let any_directory = DataDir { instance: instance.to_owned(), path: "data".into() };
    Ok(match machine.volumes.inspect(&any_directory).await? {
        DataDirState::DiskMissing(disk) => Some(describe_missing_disk(&disk)),
        _ => None,
    })
}

pub(crate) fn describe_missing_disk(disk: &str) -> Text {
    text!(DataDiskNotMounted, "The volume's data is on disk {disk}, which is not mounted")
}

fn has_marker(dir: &ObservedDataDir, desired: &Desired<Volume>) -> bool {
    dir.marker.as_deref() == Some(desired.uid())
}

/// Whether the directory has existed before, according to the status.
fn was_created(desired: &Desired<Volume>) -> bool {
    desired.object.status.as_ref().is_some_and(|status| status.made_at.is_some())
}

fn is_retained(desired: &Desired<Volume>) -> bool {
    desired.object.spec.data_policy != DataPolicy::Delete
}

fn may_delete(desired: &Desired<Volume>, dir: &ObservedDataDir) -> bool {
    !is_retained(desired) && has_marker(dir, desired)
}

fn permission_differences(volume: &Volume, dir: &ObservedDataDir) -> Vec<FieldDiff> {
    let mut differences = Vec::new();
    if let Some(owner) = volume.spec.owner {
        FieldDiff::compare(&mut differences, "spec.owner.uid", &owner.uid, &i64::from(dir.uid));
        FieldDiff::compare(&mut differences, "spec.owner.gid", &owner.gid, &i64::from(dir.gid));
    }
    if let Some(mode) = volume.spec.mode_bits() {
        let (desired, observed) = (format!("{mode:04o}"), format!("{:04o}", dir.mode));
        FieldDiff::compare(&mut differences, "spec.mode", &desired, &observed);
    }
    differences
}

#[cfg(test)]
mod tests;
