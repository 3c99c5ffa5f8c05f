//! An Erasure is a one-time request to wipe and format physical drives, which an admin must approve. It prepares the
//! drives for a Disk (storage for users' files) or for a BackupTarget. This controller carries out the request.
//!
//! - **Reads** what the machine has recorded of this request, and which file systems Disks, backups, apps and
//!   Folders need.
//! - **Triggered by** the Erasure. It polls for the approval every few seconds.
//! - **Never** tries twice. The machine records the attempt before it writes anything, and refuses drives that are in
//!   use or have changed since the user confirmed them.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::Disks;
use hearth_backends::disks::ErasureState;
use hearth_engine::controller::{
    Blocked, Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step,
    StepContext, StepError, Unavailable,
};
use hearth_engine::{Object, Query, Store};
use hearth_kinds::{BackupTarget, Disk, Erasure, ErasureStatus, Folder, Volume};
use hearth_meta::{Reason, Text, text};
use serde::Deserialize;
use serde_json::Value;

use crate::support::approval::CheckApproval;
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_by_summary;
use crate::support::triggers::wait_for_machine;

/// Creating a file system on a large disk behind slow USB takes minutes.
const TIMEOUT: Duration = Duration::from_hours(1);

pub(crate) struct ErasureController {
    pub(crate) store: Store,
    pub(crate) disks: Arc<dyn Disks>,
    pub(crate) check_approval: CheckApproval,
}

pub(crate) struct ErasureObservation {
    state: ErasureState,
    missing_approval: Option<Text>,
}

/// The step that erases drives, with their description.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Erase(String);

/// The fields of a spec or status that name file systems. Each accepts any JSON, so that an object which does not match
/// its kind still protects its drive.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct FileSystemFields {
    uuid: Value,
    disk: Value,
    disk_uuids: Value,
    file_system_uuid: Value,
}

impl FileSystemFields {
    /// Only a value that is not an object fails to parse, and such a value has no fields.
    fn read(value: &Value) -> Self {
        Self::deserialize(value).unwrap_or_default()
    }
}

fn find_uuid(disk: &Value) -> Option<String> {
    FileSystemFields::read(disk).uuid.as_str().map(str::to_owned)
}

/// Lists the file system UUIDs of all Disks, of backup drives, and of drives with the data of an app or a Folder. These
/// must not be erased. `repaired` is the UUID of a RAID 1 mirror that is getting a replacement drive. It is left out, so
/// that a former drive of that mirror can be erased and added again.
pub fn needed_file_systems(store: &Store, repaired: Option<&str>) -> Vec<String> {
    // A drive may have been plugged into another machine than the one that needs it.
    let store = store.on_all_nodes();
    let [disks, targets, volumes, folders] =
        [Query::of::<Disk>(), Query::of::<BackupTarget>(), Query::of::<Volume>(), Query::of::<Folder>()]
            .map(|query| store.list(&query).items);
    let of_disks = disks.iter().filter_map(|it| find_uuid(it.spec()));
    let of_data = volumes.iter().chain(&folders).flat_map(|it| list_data_file_systems(it));
    of_disks
        .chain(of_data)
        .filter(|uuid| Some(uuid.as_str()) != repaired)
        .chain(targets.iter().filter_map(|it| find_uuid(&FileSystemFields::read(it.spec()).disk)))
        .collect()
}

/// Lists the UUIDs of the file systems on which the data of a Volume or a Folder was last found.
pub fn list_data_file_systems(object: &Object) -> Vec<String> {
    let status = FileSystemFields::read(object.status());
    let of_disks = status.disk_uuids.as_object().into_iter().flat_map(|uuids| uuids.values());
    of_disks.chain([&status.file_system_uuid]).filter_map(|uuid| uuid.as_str()).map(str::to_owned).collect()
}

/// Returns why a new backup target cannot be used while its drive has not been erased. The message is the same if the
/// Erasure has failed, because the Erasure's own status has the details.
pub(crate) fn find_awaited(store: &Store, target: &BackupTarget) -> Option<Blocked> {
    let is_new = target.status.as_ref().is_none_or(|status| status.repository_id.is_none());
    let uuid = target.spec.location.disk.as_ref().filter(|_| is_new)?.uuid.as_str();
    let erasures = store.list(&Query::of::<Erasure>()).items;
    let mut matching =
        erasures.iter().filter(|it| it.spec_of::<Erasure>().is_none_or(|spec| spec.uuid == uuid));
    matching.any(|it| it.common().reason != Some(Reason::Completed)).then(|| Blocked {
        reason: Reason::DependencyNotReady,
        message: text!(DriveErasureAwaited, "Waiting for the drive to be erased"),
    })
}

#[async_trait]
impl Controller for ErasureController {
    type Kind = Erasure;
    type Subject = Desired<Erasure>;
    type Observed = ErasureObservation;
    type Step = Erase;

    const NAME: &'static str = "erasure";

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        Ok(Vec::new())
    }

    async fn observe(&self, desired: &Desired<Erasure>) -> Result<ErasureObservation, Unavailable> {
        let state = self.disks.inspect_erasure(desired.uid()).await.map_err(unavailable)?;
        Ok(ErasureObservation {
            state,
            missing_approval: self.check_approval.find_missing(&*desired.object)?,
        })
    }

    fn diff(&self, desired: &Desired<Erasure>, _: &ErasureObservation) -> Comparison {
        // `Absent` lets the deletion finish. `Owned` with an empty list means that there are no differences.
        if desired.deleting { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<Erasure>, observed: &ErasureObservation) -> Plan<Erase> {
        let drives = desired.object.spec.describe_drives();
        match (&observed.state, &observed.missing_approval) {
            _ if desired.deleting => Plan::nothing(),
            (ErasureState::New, Some(message)) => {
                Plan::wait(wait_for_machine(Reason::ApprovalRequired, message.clone(), desired.now))
            }
            (ErasureState::New | ErasureState::Running, _) => Plan::steps(vec![Erase(drives)]),
            (ErasureState::Done, _) => Plan::nothing(),
            (ErasureState::Interrupted, _) => Plan::blocked(
                Reason::EraseFailed,
                text!(ErasureInterrupted, "Erasing {drives} was interrupted and will not be retried"),
            ),
            (ErasureState::Failed(message), _) => Plan::blocked(Reason::EraseFailed, Text::detail(message)),
        }
    }

    fn restriction(&self, _: &Desired<Erasure>, _: &ErasureObservation) -> Option<Erase> {
        None
    }

    async fn act(&self, _: &Erase, desired: &Desired<Erasure>, _: &StepContext) -> Result<(), StepError> {
        let spec = &desired.object.spec;
        let in_use = needed_file_systems(&self.store, spec.replacement.then_some(&spec.uuid));
        self.disks.erase(desired.uid(), spec, &in_use).await.map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Erasure>,
        observed: Result<&ErasureObservation, &Unavailable>,
        outcome: &Outcome<Erase>,
    ) -> StatusReport<Erasure> {
        let common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::Completed);
        let conditions = vec![ready_by_summary(observed, &common)];
        StatusReport { status: ErasureStatus { common }, conditions }
    }
}

impl Step for Erase {
    fn description(&self) -> Text {
        text!(EraseDrives, "Erase {drives}", drives = self.0)
    }

    /// The status has the result.
    fn event(&self) -> (&'static str, Text) {
        ("EraseEnded", text!(ErasureEnded, "The attempt to erase {drives} ended", drives = self.0))
    }

    fn is_slow(&self) -> bool {
        true
    }

    fn timeout(&self) -> Duration {
        TIMEOUT
    }

    fn is_destructive(&self) -> bool {
        true
    }
}
