//! The drives below the Disks of the fake machine, and which of its file systems can hold backups.

use hearth_backends::repositories::Disk;
use hearth_kinds::hardware::{Hardware, HardwareClass};
use hearth_kinds::paths::mount_point;

use super::{FILMS_UUID, FileSystem, Storage};
use crate::file_systems::DISK_BYTES;

fn describe_drive((serial, device): (String, String)) -> Hardware {
    let class = if device == "/dev/sda" { HardwareClass::Internal } else { HardwareClass::External };
    Hardware { class, name: format!("Simulated drive ({device})"), ids: vec![serial] }
}

impl Storage {
    pub(crate) fn system_drive() -> Hardware {
        describe_drive(("FAKE-0001".into(), "/dev/sda".into()))
    }

    /// `None` unless a Disk of this name is mounted.
    pub(crate) fn find_hardware(&self, disk: &str) -> Option<Vec<Hardware>> {
        if let Some(server) = self.network.find_server(disk) {
            return Some(vec![Hardware {
                class: HardwareClass::Server,
                name: server.into(),
                ids: vec![server.into()],
            }]);
        }
        let detached = || vec![Hardware::unknown("a drive that is no longer attached")];
        let of_source = |source: &String| {
            let drives = match self.file_systems.contains_key(source) {
                true => Some(self.drives_of(source)),
                false => self.find_hardware(source),
            };
            drives.filter(|drives| !drives.is_empty()).unwrap_or_else(detached)
        };
        Some(self.mounted.get(disk)?.iter().flat_map(of_source).collect())
    }

    fn drives_of(&self, uuid: &str) -> Vec<Hardware> {
        let (serials, devices) = self.members(uuid);
        serials.into_iter().zip(devices).map(describe_drive).collect()
    }

    /// The drive with films counts only while it is a Disk, so that a new machine has one disk for backups.
    pub(super) fn list_backup_disks(&self) -> Vec<Disk> {
        let describe = |(uuid, found): (&String, &FileSystem)| {
            let name = self.mounted.iter().find(|(_, source)| source.contains(uuid)).map(|(name, _)| name);
            let (hardware, is_open) = (self.drives_of(uuid), found.keys.is_empty() || found.is_unlocked);
            (is_open && !hardware.is_empty() && (uuid != FILMS_UUID || name.is_some())).then(|| Disk {
                uuid: uuid.clone(),
                label: name.cloned(),
                model: Some("Simulated drive".into()),
                file_system: if found.is_mirror { "btrfs" } else { "ext4" }.into(),
                bytes: DISK_BYTES,
                is_removable: true,
                mount_point: name.map(|name| mount_point(name)),
                hardware,
            })
        };
        self.file_systems.iter().filter_map(describe).collect()
    }
}
