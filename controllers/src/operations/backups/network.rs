//! Handles data on a NAS in backups: which Folders are included, and what happens while the NAS is unreachable. A
//! mounted NAS share is represented by a Disk object, like a local drive.
//!
//! A NAS's existing files may be many terabytes, and may have their own backup. A Folder whose `spec.path` points to
//! such files is therefore backed up only if `spec.backUp` is true. Once an app or a user can write to it, an admin
//! must set that field either way. Data that Hearth itself placed on the NAS is always backed up.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_backends::folders::{FolderState, ObservedFolder};
use hearth_engine::{Object, Query, Store};
use hearth_kinds::backup::ItemStatus;
use hearth_kinds::folder_writers::{written_by_app, written_by_share};
use hearth_kinds::paths::{mount_point, split_path};
use hearth_kinds::{App, BackupSpace, BackupTarget, Disk, Folder, Share};
use hearth_meta::{Reason, Text, text};

use super::BackupContext;
use super::joined::find_object;
use super::lost::list_folders;
use super::procedure::{Halt, Phase};
use crate::storage::disk::is_usable;
use crate::storage::folder::{find_folder, find_problem, folder_ref};

/// How long a backup waits for the NAS to be mounted, since an overdue backup starts right after a boot.
const MOUNTING_TIME: Duration = Duration::from_secs(45);
/// These pauses add up to one minute, in which a sleeping NAS spins up its disks.
const WAKING_PAUSES: usize = 12;
const WAKING_PAUSE: Duration = Duration::from_secs(5);

/// Whether an app or folder is included in backups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inclusion {
    /// It is not an existing directory on a NAS, so it needs no opt-in.
    Always,
    /// It is on a NAS, and `spec.backUp` is true.
    Requested,
    /// It is on a NAS, and `spec.backUp` is false, or is unset while nothing can write to it.
    NotRequested,
    /// Apps or users can write to it, and no admin has chosen whether to back it up.
    Undecided,
}

impl Inclusion {
    pub fn is_included(self) -> bool {
        matches!(self, Self::Always | Self::Requested)
    }
}

pub fn find_inclusion(store: &Store, item: &str) -> Inclusion {
    let Some(folder) = find_object(store, item) else { return Inclusion::Always };
    let is_on_nas = |path: &str| split_path(path).is_some_and(|(disk, _)| is_network(store, disk));
    let spec = folder.spec_of::<Folder>().filter(|spec| spec.path.as_deref().is_some_and(is_on_nas));
    match spec.map(|spec| spec.back_up) {
        None => Inclusion::Always,
        Some(Some(true)) => Inclusion::Requested,
        Some(None) if has_writer(store, &folder) => Inclusion::Undecided,
        Some(_) => Inclusion::NotRequested,
    }
}

/// Whether an app or an SMB share allows writing to the Folder.
fn has_writer(store: &Store, folder: &Object) -> bool {
    let store = store.on_all_nodes();
    let is_writing_app = |app: &Object| {
        app.spec_of::<App>().is_some_and(|spec| written_by_app(spec).any(|name| name == folder.name()))
            && find_folder(&store, &app.key().namespace, folder.name())
                .is_some_and(|found| found.uid() == folder.uid())
    };
    let shares = store.list(&Query::of::<Share>().in_namespace(&folder.key().namespace)).items;
    shares.iter().any(|share| share.spec_of::<Share>().and_then(written_by_share) == Some(folder.name()))
        || store.list(&Query::of::<App>()).items.iter().any(|app| is_writing_app(app))
}

pub(super) fn is_network(store: &Store, disk: &str) -> bool {
    store.find::<Disk>("", disk).is_some_and(|disk| disk.spec.is_network())
}

fn is_nas_offline(store: &Store, disk: &str) -> bool {
    is_network(store, disk) && !is_usable(store, disk)
}

fn describe_offline_nas(disk: &str) -> Text {
    text!(NasIsAway, "The NAS for disk {disk} is not connected; see `hearth why disk/{disk}`")
}

/// The Disk that has the files of a Folder, if its NAS is unreachable.
fn find_offline_nas<'a>(store: &Store, folder: &'a Object) -> Option<&'a str> {
    let disk = match &folder.spec_of::<Folder>()?.path {
        Some(path) => split_path(path)?.0,
        None => folder.status_of::<Folder>()?.storage.as_deref()?,
    };
    is_nas_offline(store, disk).then_some(disk)
}

/// Fails the item of a Folder whose NAS is unreachable, which would otherwise keep the other items waiting.
pub(super) fn check_folder(store: &Store, item: &str) -> Result<(), Halt> {
    let folder = find_object(store, item);
    folder
        .as_ref()
        .and_then(|it| find_offline_nas(store, it))
        .map_or(Ok(()), |disk| Err(describe_offline_nas(disk).into()))
}

/// Inspects a Folder and gives its NAS time to wake up, even if the admin mounted the share. It also waits for a new
/// Folder's directory, and for the last step of a move.
pub(super) async fn inspect_folder(machine: &BackupContext, folder: &Folder) -> Result<ObservedFolder, Halt> {
    let (reference, subfolders, mut pauses) = (folder_ref(folder), BTreeSet::new(), 0..WAKING_PAUSES);
    loop {
        let observed =
            machine.backends.folders.inspect(&reference, &subfolders).await.map_err(Halt::for_item_only)?;
        let is_passing = match find_problem(folder, &observed) {
            Some(problem) => {
                observed.state == FolderState::Unreachable || problem.reason == Reason::DependencyNotReady
            }
            None => observed.state == FolderState::Absent,
        };
        if !is_passing || pauses.next().is_none() {
            return Ok(observed);
        }
        machine.store.clock().sleep(WAKING_PAUSE).await;
    }
}

/// The Disk of a NAS that is unreachable, if the app of this item uses it. Such an app may hang, and then cannot be
/// stopped.
pub(super) fn find_offline_nas_of_app(store: &Store, item: &ItemStatus) -> Option<String> {
    let app: App = store.by_uid(item.instance.as_ref()?)?.typed().ok()?;
    list_folders(store, &app).iter().find_map(|folder| find_offline_nas(store, folder).map(str::to_owned))
}

/// Fails the run if its target's NAS is unreachable and doesn't reconnect soon.
pub(super) async fn await_target(target: &BackupTarget, phase: &Phase<'_>) -> Result<(), Halt> {
    let store = &phase.home.store;
    let disk = target.spec.location.folder.as_deref().and_then(split_path).map(|(disk, _)| disk);
    let Some(disk) = disk.filter(|disk| is_nas_offline(store, disk)) else { return Ok(()) };
    let mounted = phase.wait_for(MOUNTING_TIME, || is_usable(store, disk).then_some(())).await;
    mounted.ok_or_else(|| Halt::TargetFailed(describe_offline_nas(disk)))
}

/// A share can be only one Disk, and a new machine has already added its backup share under its own name. The saved
/// Disk for the same share is therefore dropped, and its objects use the existing Disk.
pub(super) fn use_present_disks(store: &Store, saved: &mut Vec<Object>) {
    let identify = |disk: &Object| {
        let spec = disk.spec_of::<Disk>()?;
        // Unlike a hostname or an SMB share name, an NFS export path is case-sensitive.
        let export = spec.nfs.as_ref().map(|nfs| nfs.path.trim_end_matches('/').to_owned());
        Some((disk.node().to_owned(), spec.network_source()?.trim_end_matches('/').to_lowercase(), export))
    };
    for present in store.list(&Query::of::<Disk>()).items {
        let Some(share) = identify(&present) else { continue };
        let is_former = |it: &Object| it.name() != present.name() && identify(it).as_ref() == Some(&share);
        let Some(index) = saved.iter().position(is_former) else { continue };
        let former = saved.remove(index);
        saved.iter_mut().for_each(|object| replace_disk(object, former.name(), present.name()));
    }
}

fn replace_disk(object: &mut Object, former: &str, present: &str) {
    let rename = |name: &mut Option<String>| {
        if name.as_deref() == Some(former) {
            *name = Some(present.to_owned());
        }
    };
    let repoint = |path: &mut Option<String>| {
        if let Some((_, rest)) = path.as_deref().and_then(split_path).filter(|(disk, _)| *disk == former) {
            *path = Some(format!("{}/{rest}", mount_point(present)).trim_end_matches('/').to_owned());
        }
    };
    let changed = object
        .with_spec::<Folder>(|spec| {
            rename(&mut spec.storage);
            repoint(&mut spec.path);
        })
        .or_else(|_| object.with_spec::<BackupTarget>(|spec| repoint(&mut spec.location.folder)))
        .or_else(|_| object.with_spec::<BackupSpace>(|spec| rename(&mut spec.disk)));
    if let Ok(changed) = changed {
        *object = changed;
    }
}
