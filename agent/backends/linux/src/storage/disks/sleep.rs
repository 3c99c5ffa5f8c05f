//! The sleep of drives: `hd_idle` spins drives down, and `users` finds who has sent them requests.

use std::path::Path;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::disks::DiskContents;
use hearth_backends::drive_sleep::{DriveActivity, DriveClass, ObservedSleep, SleepTimes};
use hearth_kinds::disk::check_sleep_minutes;
use hearth_kinds::paths::mount_point;

use super::devices::Devices;
use super::{LinuxDisks, Machine, mounting};
use crate::base::hardware::idle::{Sample, remember};
use crate::base::hardware::{Sysfs, Topology};

mod hd_idle;
mod users;

/// Whether Hearth's hd-idle has spun down a drive such as `/dev/sdb`, which has had no request since.
pub(crate) fn is_asleep(device: &str) -> bool {
    let directory = Path::new("/sys/block").join(device.trim_start_matches("/dev/")).canonicalize();
    let idle = directory.ok().and_then(|it| Sample::take(&it)).map(|it| it.used_at.elapsed());
    idle.is_some_and(|idle| hd_idle::has_spun_down(device, idle))
}

/// What is on a Disk. An idle one is not read for that.
pub(super) fn survey(name: &str) -> Result<Option<DiskContents>, BackendError> {
    remember(Path::new(&mount_point(name)), "survey", || mounting::survey(name), Option::is_some)
}

impl Machine {
    fn observe_sleep(&self) -> Result<ObservedSleep, BackendError> {
        let ((program, times), sysfs) = (hd_idle::inspect(), Sysfs::default());
        let mut drives = Vec::new();
        for (drive, uuids, is_system) in Devices::list()?.list_contents(&self.data_dir)? {
            let Some(directory) = sysfs.find_drives_of_number(&drive.number).and_then(|mut it| it.pop())
            else {
                continue;
            };
            let class = if is_system { DriveClass::System } else { sysfs.classify_for_sleep(&directory) };
            let sample = Sample::take(&directory).filter(|_| class == DriveClass::HardDisk);
            let idle = sample.map_or(Duration::ZERO, |it| it.used_at.elapsed());
            drives.push(DriveActivity {
                device: drive.path.clone(),
                class,
                uuids,
                idle_seconds: idle.as_secs(),
                is_asleep: hd_idle::has_spun_down(&drive.path, idle),
                users: sample.map(|it| users::list(&drive.number, it.counts)).unwrap_or_default(),
            });
        }
        Ok(ObservedSleep { program, times, drives })
    }

    fn set_sleep_times(&self, times: &SleepTimes) -> Result<(), BackendError> {
        let drives = self.observe_sleep()?.drives;
        for (device, minutes) in times {
            check_sleep_minutes(*minutes).map_err(BackendError::Rejected)?;
            if !drives.iter().any(|it| it.device == *device && it.class == DriveClass::HardDisk) {
                return Err(BackendError::Rejected(format!("{device} is no hard disk that may sleep")));
            }
        }
        hd_idle::replace(times)
    }

    fn survey_disks_in_use(&self) -> Result<(), BackendError> {
        let topology = Topology::load()?;
        for name in self.mounts.list("")?.iter().filter(|name| !name.starts_with('.')) {
            if topology.is_idle(Path::new(&mount_point(name))) == Some(false) {
                // Its Disk reports one that cannot be read.
                drop(survey(name));
            }
        }
        Ok(())
    }
}

impl LinuxDisks {
    pub(crate) async fn observe_sleep(&self) -> Result<ObservedSleep, BackendError> {
        self.call(&(), |machine, ()| machine.observe_sleep()).await
    }

    pub(crate) async fn replace_sleep_times(&self, times: &SleepTimes) -> Result<(), BackendError> {
        self.call(times, Machine::set_sleep_times).await
    }

    pub(crate) async fn survey_disks_in_use(&self) -> Result<(), BackendError> {
        self.call(&(), |machine, ()| machine.survey_disks_in_use()).await
    }

    pub(crate) fn data_dir(&self) -> &Path {
        &self.0.data_dir
    }
}
