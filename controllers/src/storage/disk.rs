//! The Disk controller keeps storage for users' files mounted. A Disk object is one file system: on a single physical
//! drive, on a RAID 1 mirror, on a NAS, or a storage pool that combines other Disks. Folders are the directories on it
//! that apps use. An Erasure is a request to format drives, and a DiskCheck is a request to check a file system. The
//! status `NeedsYou` means that an admin must act.
//!
//! - **Reads** the drives and the mount, a pool's member Disks, and the Erasure that prepares it.
//! - **Owns** the mount. It starts the monthly scrub of a mirror, and its repair after a drive was missing.
//! - **Triggered by** changes of Disks and Erasures. Drives are checked once a minute, and every few seconds while it
//!   waits.
//! - **Never** formats a drive. Only an Erasure does.
//! - **When it is damaged** the Disk is `NeedsYou`, and stays in use. It is unmounted while a DiskCheck runs.
//! - **When it is full** the Disk is `NeedsYou`, and stays in use.
//! - **When it is missing** the Disk is `Waiting`, and so are its Folders and their apps.
//! - **When a NAS refuses the mount or does not respond** the status names the cause, and stays so during further
//!   attempts.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::disks::{
    DiskRef, DiskSource, DiskState, NetworkShare, NetworkSource, NetworkState, ObservedDisk,
};
use hearth_backends::file_systems::Space;
use hearth_backends::{Disks, FileSystems};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, StepContext, StepError,
    Unavailable, Wait, Watch, Watches,
};
use hearth_engine::store::DiskSpace;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::disk::{DiskLayout, Upkeep};
use hearth_kinds::paths::mount_point;
use hearth_kinds::{Disk, DiskStatus, Erasure};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_meta::{ObjectRef, Reason, Summary, Text, Time, text};

use crate::storage::disk_check::condition::FileSystemCondition;
use crate::support::approval::CheckApproval;
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_condition;
use crate::support::triggers::all_keys;
use crate::support::typed::ResourceExt;

mod network;
mod plan;

use plan::DiskStep;

pub(crate) struct DiskController {
    pub(crate) store: Store,
    pub(crate) disks: Arc<dyn Disks>,
    pub(crate) checks: Arc<dyn hearth_backends::DiskChecks>,
    pub(crate) file_systems: Arc<dyn FileSystems>,
    pub(crate) check_approval: CheckApproval,
}

impl DiskController {
    async fn find_shortage(&self, disk: &Disk, observed: Option<&ObservedDisk>) -> Option<Shortage> {
        let before = was_full(disk).then_some(Shortage::Space);
        // While the NAS is not responding, the previous result applies.
        if disk.spec.is_network() && observed.is_none_or(|it| it.state != DiskState::Mounted) {
            return before;
        }
        let space = self.file_systems.space(&mount_point(disk.name())).await;
        space.map_or(before, |space| Shortage::of(space, before.is_some()))
    }
}

fn was_full(disk: &Disk) -> bool {
    disk.status.as_ref().is_some_and(|it| it.common.reason == Some(Reason::DiskFull))
}

pub(crate) struct DiskObservation {
    disk: ObservedDisk,
    /// Whether the file system is damaged or being checked.
    condition: FileSystemCondition,
    /// The approval that is still needed, if any.
    missing_approval: Option<Text>,
    /// The Disk's unfinished Erasure.
    erasure: Option<ObjectRef>,
    /// The members of this storage pool that are not mounted.
    missing_members: Vec<String>,
    /// The storage pool that this Disk belongs to.
    pool: Option<String>,
    /// Why the disk is full. This is meaningless while it is not mounted.
    shortage: Option<Shortage>,
}

/// Whether the Disk was mounted when it was last observed, and is meant to stay so.
pub(crate) fn is_usable(store: &Store, name: &str) -> bool {
    store.get(&Key::of::<Disk>("", name)).is_some_and(|disk| {
        disk.status_of::<Disk>().is_some_and(|status| status.mount_point.is_some())
            && disk.spec_of::<Disk>().is_some_and(|spec| !spec.ejected)
            && !disk.is_terminating()
    })
}

/// Returns the file system UUIDs behind a Disk, by Disk name: its own, or those of a storage pool's members. The result
/// is empty for Hearth's own disk and for a NAS, and `None` if one of the Disks was removed.
pub(crate) fn find_uuids(store: &Store, disk: Option<&str>) -> Option<BTreeMap<String, String>> {
    let Some(name) = disk else { return Some(BTreeMap::new()) };
    let (disk, mut uuids) = (store.find::<Disk>("", name)?, BTreeMap::new());
    for name in disk.spec.combine.iter().map(String::as_str).chain([name]) {
        uuids.extend(store.find::<Disk>("", name)?.spec.uuid.clone().map(|uuid| (name.to_owned(), uuid)));
    }
    Some(uuids)
}

/// Returns the time at which a user last requested a retry, which makes the machine reconnect to a NAS.
fn find_retry_request(disk: &Disk) -> Option<String> {
    disk.metadata.annotations.as_ref()?.get(RECONCILE_REQUESTED_AT).cloned()
}

fn disk_ref(disk: &Disk) -> DiskRef {
    let source = match (disk.spec.uuid.clone(), NetworkShare::of(&disk.spec)) {
        (Some(uuid), _) => DiskSource::Uuid(uuid),
        (None, Some(share)) => DiskSource::Network(NetworkSource {
            share,
            request: find_retry_request(disk).unwrap_or_default(),
        }),
        (None, None) => DiskSource::Combined(disk.spec.combine.clone()),
    };
    DiskRef { uid: disk.uid().to_owned(), name: disk.name().to_owned(), source }
}

#[async_trait]
impl Controller for DiskController {
    type Kind = Disk;
    type Subject = Desired<Disk>;
    type Observed = DiskObservation;
    type Step = DiskStep;

    const NAME: &'static str = "disk";

    fn watches(&self) -> Watches {
        let disks = Watch::of::<Disk>(all_keys::<Disk>).if_changed(|old, new| {
            old.spec() != new.spec() || old.status_differs::<Disk, _>(new, |it| &it.mount_point)
        });
        Watches {
            owned: Vec::new(),
            related: vec![
                disks,
                Watch::of::<Erasure>(all_keys::<Disk>),
                Watch::of::<hearth_kinds::DiskCheck>(all_keys::<Disk>),
            ],
        }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let mut resources = Vec::new();
        for object in self.store.list(&Query::of::<Disk>()).items {
            let object = object.typed().map_err(Unavailable)?;
            let disk = disk_ref(&object);
            // One unreadable disk does not make the others unavailable.
            let observed = self.disks.inspect(&disk).await;
            let shortage = self.find_shortage(&object, observed.as_ref().ok()).await;
            let condition = FileSystemCondition::observe(&self.store, &*self.checks, &object).await.ok();
            // With the status in it, a shortage that began and ended between two listings is noticed too.
            let fingerprint = format!("{condition:?} {observed:?} {shortage:?} {}", was_full(&object));
            // Without a lineage it is never an orphan.
            let (DiskRef { uid, name, .. }, lineage) = (disk, String::new());
            resources.push(ExternalResource {
                uid,
                name,
                fingerprint,
                lineage,
                store_version: 0,
                keep_until: None,
            });
        }
        Ok(resources)
    }

    async fn observe(&self, desired: &Desired<Disk>) -> Result<DiskObservation, Unavailable> {
        let (spec, name) = (&desired.object.spec, desired.name());
        let erasures = self.store.list(&Query::of::<Erasure>()).items;
        let is_pending = |it: &&Arc<Object>| {
            it.spec_of::<Erasure>().is_none_or(|erasure| Some(&erasure.uuid) == spec.uuid.as_ref())
                && it.common().reason != Some(Reason::Completed)
        };
        let disks = self.store.list(&Query::of::<Disk>()).items;
        let combines_it = |it: &&Arc<Object>| {
            it.spec_of::<Disk>().is_some_and(|other| other.combine.iter().any(|part| part == name))
        };
        let mut disk = self.disks.inspect(&disk_ref(&desired.object)).await.map_err(unavailable)?;
        // A machine whose agent has restarted no longer knows for how long the NAS has been silent.
        let reason = desired.object.status.as_ref().and_then(|status| status.common.reason);
        if reason == Some(Reason::NasUnreachable) && disk.state == DiskState::Network(NetworkState::Slow) {
            disk.state = DiskState::Network(NetworkState::Silent);
        }
        Ok(DiskObservation {
            condition: FileSystemCondition::observe(&self.store, &*self.checks, &desired.object).await?,
            missing_approval: self.check_approval.find_missing(&*desired.object)?,
            erasure: erasures.iter().find(is_pending).map(|it| it.key().reference()),
            missing_members: spec
                .combine
                .iter()
                .filter(|part| !is_usable(&self.store, part))
                .cloned()
                .collect(),
            pool: disks.iter().find(combines_it).map(|it| it.name().to_owned()),
            shortage: self.find_shortage(&desired.object, Some(&disk)).await,
            disk,
        })
    }

    /// Neither a reboot, which ends all mounts, nor a missing disk is drift.
    fn diff(&self, desired: &Desired<Disk>, observed: &DiskObservation) -> Comparison {
        let is_released = desired.deleting && plan::plan(desired, observed) == Plan::nothing();
        if is_released { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<Disk>, observed: &DiskObservation) -> Plan<DiskStep> {
        plan::plan(desired, observed)
    }

    fn restriction(&self, _: &Desired<Disk>, _: &DiskObservation) -> Option<DiskStep> {
        None
    }

    async fn act(&self, step: &DiskStep, desired: &Desired<Disk>, _: &StepContext) -> Result<(), StepError> {
        let disk = disk_ref(&desired.object);
        match step {
            DiskStep::Mount | DiskStep::Connect | DiskStep::RecordLoss => self.disks.mount(&disk).await,
            DiskStep::Unmount => {
                self.disks.unmount(&disk, desired.deleting || desired.object.spec.ejected).await
            }
            DiskStep::Start(task) => self.disks.start_upkeep(&disk, *task, &Time(desired.now)).await,
        }
        .map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Disk>,
        observed: Result<&DiskObservation, &Unavailable>,
        outcome: &Outcome<DiskStep>,
    ) -> StatusReport<Disk> {
        let (spec, mut status) = (&desired.object.spec, desired.object.status.clone().unwrap_or_default());
        if let Ok(DiskObservation { disk, .. }) = observed {
            describe(&mut status, desired, disk);
        }
        // Otherwise a NAS that is off would seem to make progress with each attempt.
        let repeated = match (outcome, observed.map(|it| &it.disk.state), NetworkShare::of(spec)) {
            (Outcome::InProgress { .. }, Ok(DiskState::Network(state)), Some(share)) => {
                Some(Outcome::Waiting(network::wait(desired, &share, state)))
            }
            _ => None,
        };
        let outcome = repeated.as_ref().unwrap_or(outcome);
        // These waits are only periodic rechecks, not problems.
        let is_fine = matches!(outcome, Outcome::Waiting(wait) if wait.reason == Reason::InSync);
        let outcome = if is_fine { &Outcome::InSync } else { outcome };
        let damaged = observed.ok().and_then(|it| it.condition.explain(desired, outcome));
        let outcome = damaged.as_ref().unwrap_or(outcome);
        // A storage pool writes new files to its other members.
        let in_use = observed.ok().filter(|it| it.pool.is_none() && it.disk.state == DiskState::Mounted);
        let full = in_use.and_then(|it| it.shortage).map(|shortage| {
            let message = match shortage {
                Shortage::Space => {
                    text!(DiskIsFull, "The disk is full; delete files, or move some to another disk")
                }
                Shortage::Inodes => Shortage::describe_inodes(),
            };
            Outcome::Waiting(Wait::new(Reason::DiskFull, message))
        });
        let outcome = full.as_ref().filter(|_| matches!(outcome, Outcome::InSync)).unwrap_or(outcome);
        let ready = if spec.ejected { Reason::Ejected } else { Reason::InSync };
        status.common = outcome.common_status(desired.deleting, observed.map(|_| ()), ready);
        let is_ready = observed.map(|_| status.common.summary == Some(Summary::Ready));
        StatusReport { conditions: vec![ready_condition(is_ready, &status.common)], status }
    }
}

fn describe(status: &mut DiskStatus, desired: &Desired<Disk>, disk: &ObservedDisk) {
    let is_mounted = matches!(disk.state, DiskState::Mounted | DiskState::Network(NetworkState::Slow));
    status.mount_point = is_mounted.then(|| mount_point(desired.name()));
    status.last_handled_reconcile_at =
        find_retry_request(&desired.object).filter(|_| desired.object.spec.is_network());
    status.devices.clone_from(&disk.devices);
    status.upkeep = disk.mirror.as_ref().and_then(|mirror| mirror.running);
    if disk.state != DiskState::Absent {
        (status.encrypted, status.unlocks_itself) = (disk.is_encrypted, disk.has_tpm_key);
    }
    // While a scrub is running or interrupted, the machine no longer knows the one before it.
    if let Some(mirror) = disk
        .mirror
        .as_ref()
        .filter(|it| it.scrubbed_at.is_some() && it.running.is_none_or(|it| it.task != Upkeep::Scrub))
    {
        status.scrubbed_at.clone_from(&mirror.scrubbed_at);
    }
    status.layout = match disk.mirror {
        _ if !desired.object.spec.combine.is_empty() => Some(DiskLayout::Combined),
        Some(_) => Some(DiskLayout::Mirrored),
        None if is_mounted => Some(DiskLayout::Single),
        None => status.layout,
    };
}

/// What a full disk has run out of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shortage {
    Space,
    Inodes,
}

impl Shortage {
    /// Once space is low, it must reach twice the threshold to recover, so that the status doesn't flap.
    pub(crate) fn of(space: Space, was_low: bool) -> Option<Self> {
        let Space { free_bytes, total_bytes, is_out_of_inodes } = space;
        let free_bytes = if was_low { free_bytes / 2 } else { free_bytes };
        let shortage = if is_out_of_inodes { Self::Inodes } else { Self::Space };
        DiskSpace { free_bytes, total_bytes, is_out_of_inodes }.is_low().then_some(shortage)
    }

    pub(crate) fn describe_inodes() -> Text {
        text!(
            DiskOutOfInodes,
            "The disk has run out of inodes, so no new files can be created; delete many small files, such as a cache"
        )
    }
}
