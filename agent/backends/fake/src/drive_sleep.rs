//! [`DriveSleep`] of the fake machine. Its drives are hard disks that get no requests once their times are set.

use async_trait::async_trait;
use hearth_backends::disks::AttachedDrive;
use hearth_backends::drive_sleep::{DriveActivity, DriveClass, ObservedSleep, SleepProgram, SleepTimes};
use hearth_backends::{Backend, BackendError, Disks, DriveSleep};
use hearth_kinds::disk::check_sleep_minutes;
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Sleep {
    times: SleepTimes,
    set_at: Option<Timestamp>,
}

#[async_trait]
impl DriveSleep for Machine {
    async fn inspect_sleep(&self) -> Result<ObservedSleep, BackendError> {
        let drives = self.list_drives().await?;
        let (Sleep { times, set_at }, now) =
            (self.read_state(|state| state.sleep.clone()), self.clock().now());
        let idle_seconds =
            set_at.map_or(0, |at| u64::try_from(now.as_second() - at.as_second()).unwrap_or(0));
        let describe = |drive: AttachedDrive| DriveActivity {
            class: if drive.is_system { DriveClass::System } else { DriveClass::HardDisk },
            uuids: drive.partitions.into_iter().filter_map(|it| it.uuid).collect(),
            idle_seconds,
            is_asleep: times
                .get(&drive.device)
                .is_some_and(|minutes| idle_seconds >= u64::from(*minutes) * 60),
            users: Vec::new(),
            device: drive.device,
        };
        let drives = drives.into_iter().map(describe).collect();
        Ok(ObservedSleep { program: SleepProgram::Available, times, drives })
    }

    async fn set_sleep_times(&self, times: &SleepTimes) -> Result<(), BackendError> {
        let drives = self.list_drives().await?;
        for (device, minutes) in times {
            check_sleep_minutes(*minutes).map_err(BackendError::Rejected)?;
            if !drives.iter().any(|it| it.device == *device && !it.is_system) {
                return Err(BackendError::Rejected(format!("{device} is no hard disk that may sleep")));
            }
        }
        let sleep = Sleep { times: times.clone(), set_at: Some(self.clock().now()) };
        self.update(|state| state.sleep = sleep);
        Ok(())
    }

    /// Reading its Disks wakes nothing, so there is nothing to note.
    async fn note_contents(&self) -> Result<(), BackendError> {
        self.check_reachable(Backend::Disk)
    }
}
