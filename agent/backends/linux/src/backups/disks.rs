//! The file systems that can hold a repository.

use hearth_backends::BackendError;
use hearth_backends::repositories::Disk;

use super::Machine;
pub(super) use crate::disks::devices::driver;
use crate::disks::devices::{Device, Devices};
use crate::folders::mounts::list_mounts;

impl Machine {
    /// With the path of each device.
    pub(super) fn list_disks(&self) -> Result<Vec<(String, Disk)>, BackendError> {
        let (devices, mounts) = (Devices::list()?, list_mounts()?);
        let describe = |device: &Device| {
            let whole = devices.parent(device).unwrap_or(device);
            let disk = Disk {
                uuid: device.uuid.clone()?,
                label: device.label.clone(),
                model: whole.model.as_ref().map(|model| model.trim().to_owned()),
                file_system: device.fstype.clone().filter(|name| driver(name).is_some())?,
                bytes: device.size,
                is_removable: whole.hotplug,
                mount_point: device.lasting_mount_point(&mounts),
                hardware: Vec::new(),
            };
            Some((device.path.clone(), disk))
        };
        Ok(devices
            .iter()
            .filter(|device| !device.is_system(&mounts, &self.volumes.disk.root))
            .filter_map(describe)
            .collect())
    }
}
