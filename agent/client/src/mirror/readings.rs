//! The condition and the load of a joined machine. They come with its heartbeats, so that the server never polls it.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::file_systems::Space;
use hearth_backends::sensors::{Drive, Load, Mount, Vitals};
use hearth_backends::{BackendError, Backends, Sensors};
use hearth_engine::Clock;
use serde::{Deserialize, Serialize};

/// A dead network share or drive must not hide the rest.
const TIMEOUT: Duration = Duration::from_secs(8);

/// A value, or why it could not be read.
pub type Reading<T> = Result<T, String>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Readings {
    /// When the load was read, on the reader's monotonic clock.
    pub at: Duration,
    pub data_dir: String,
    pub docker: Reading<DockerReading>,
    pub load: Reading<Load>,
    pub vitals: Reading<Vitals>,
    pub drives: Reading<Vec<Drive>>,
    pub mounts: Reading<Vec<Mount>>,
    /// By the device of a mount.
    spaces: BTreeMap<String, Reading<Space>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DockerReading {
    pub version: String,
    pub data_root: String,
}

impl Readings {
    pub async fn read(backends: &Backends, data_dir: &Path, clock: &dyn Clock) -> Self {
        let sensors = &backends.sensors;
        let containers = in_time(clock, backends.containers.list(None)).await.unwrap_or_default();
        let ids = Vec::from_iter(containers.into_iter().map(|container| container.id));
        let (load, at) = (in_time(clock, sensors.load(&ids)).await, clock.elapsed());
        let (docker, vitals, drives, mounts) = tokio::join!(
            in_time(clock, backends.containers.engine_info()),
            in_time(clock, sensors.vitals()),
            in_time(clock, sensors.drives()),
            in_time(clock, sensors.mounts())
        );
        let points = mounts.iter().flatten().rev().map(|mount| (mount.device.clone(), mount.point.clone()));
        let spaces = BTreeMap::from_iter(points).into_iter().map(|(device, point)| async move {
            (device, in_time(clock, backends.file_systems.space(&point)).await)
        });
        let spaces = futures::future::join_all(spaces).await.into_iter().collect();
        let docker = docker.map(|info| DockerReading { version: info.version, data_root: info.data_root });
        Self { at, data_dir: data_dir.display().to_string(), docker, load, vitals, drives, mounts, spaces }
    }

    /// The space of the file system that holds this path.
    pub fn space(&self, path: &str) -> Reading<Space> {
        let above = self.mounts.as_ref()?.iter().filter(|mount| Path::new(path).starts_with(&mount.point));
        let space =
            above.max_by_key(|mount| mount.point.len()).and_then(|mount| self.spaces.get(&mount.device));
        space.ok_or("it is on no known file system")?.clone()
    }
}

async fn in_time<T: Send>(
    clock: &dyn Clock,
    call: impl Future<Output = Result<T, BackendError>> + Send,
) -> Reading<T> {
    clock
        .timeout(TIMEOUT, call)
        .await
        .ok_or("it does not answer")?
        .map_err(|error| error.message().to_owned())
}

#[async_trait]
impl Sensors for Readings {
    async fn vitals(&self) -> Result<Vitals, BackendError> {
        self.vitals.clone().map_err(BackendError::Unavailable)
    }

    async fn mounts(&self) -> Result<Vec<Mount>, BackendError> {
        self.mounts.clone().map_err(BackendError::Unavailable)
    }

    async fn drives(&self) -> Result<Vec<Drive>, BackendError> {
        self.drives.clone().map_err(BackendError::Unavailable)
    }

    async fn load(&self, _: &[String]) -> Result<Load, BackendError> {
        self.load.clone().map_err(BackendError::Unavailable)
    }
}
