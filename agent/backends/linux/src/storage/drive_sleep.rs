//! [`DriveSleep`] on this machine. What a sleeping disk holds is read while it is in use anyway.

use async_trait::async_trait;
use hearth_backends::drive_sleep::{ObservedSleep, SleepTimes};
use hearth_backends::{BackendError, DriveSleep};

use super::disk_usage::measure_disks_in_use;
use super::disks::LinuxDisks;
use crate::base::blocking::run_blocking;
use crate::base::hardware::Topology;

#[async_trait]
impl DriveSleep for LinuxDisks {
    async fn inspect_sleep(&self) -> Result<ObservedSleep, BackendError> {
        self.observe_sleep().await
    }

    async fn set_sleep_times(&self, times: &SleepTimes) -> Result<(), BackendError> {
        self.replace_sleep_times(times).await
    }

    async fn note_contents(&self) -> Result<(), BackendError> {
        self.survey_disks_in_use().await?;
        let data_dir = self.data_dir().to_owned();
        run_blocking(move || Topology::load().map(|topology| measure_disks_in_use(&data_dir, &topology)))
            .await
    }
}
