//! The file systems that can hold a repository.

use hearth_backends::BackendError;
use hearth_backends::repositories::Disk;

use super::Machine;
use crate::base::hardware::{Sysfs, tidy};
use crate::base::mounts::list_mounts;
pub(super) use crate::storage::disks::devices::driver;
use crate::storage::disks::devices::{Device, Devices};

impl Machine {
    /// With the path of each device.
    pub(super) fn list_disks(&self) -> Result<Vec<(String, Disk)>, BackendError> {
        let (devices, mounts) = (Devices::list()?, list_mounts()?);
        // The devices of a btrfs share its UUID, and lsblk shows its mounts for only one of them.
        let members = |device: &Device| {
            let is_joined =
                |other: &Device| device.fstype.as_deref() == Some("btrfs") && other.uuid == device.uuid;
            Vec::from_iter(devices.iter().filter(|other| other.path == device.path || is_joined(other)))
        };
        let (sysfs, data_dir) = (Sysfs::default(), &self.volumes.disk.root);
        let data_dir = data_dir.canonicalize().unwrap_or_else(|_| data_dir.clone());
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
                hardware: tidy(members(device).iter().flat_map(|it| sysfs.of_number(&it.number)).collect()),
            };
            Some((device.path.clone(), disk))
        };
        Ok(devices
            .iter()
            .filter(|device| !members(device).iter().any(|it| it.is_system(&mounts, &data_dir)))
            .filter_map(describe)
            .collect())
    }
}
