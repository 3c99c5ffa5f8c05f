//! The file systems that can hold a repository.

use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::repositories::Disk;
use serde::Deserialize;

use super::Machine;
use crate::folders::mounts::{Mount, list_mounts};
use crate::program;

/// The name that lsblk reports, and the driver.
const FILE_SYSTEMS: [(&str, &str); 8] = [
    ("ext4", "ext4"),
    ("ext3", "ext3"),
    ("xfs", "xfs"),
    ("btrfs", "btrfs"),
    ("f2fs", "f2fs"),
    ("exfat", "exfat"),
    ("vfat", "vfat"),
    ("ntfs", "ntfs3"),
];
const SYSTEM_MOUNT_POINTS: [&str; 7] = ["/", "/boot", "/boot/efi", "/boot/firmware", "/efi", "/usr", "/var"];

#[derive(Deserialize)]
struct Listing {
    blockdevices: Vec<Device>,
}

#[derive(Deserialize)]
struct Device {
    path: String,
    #[serde(rename = "maj:min")]
    number: String,
    /// The path of the disk that a partition is on.
    pkname: Option<String>,
    uuid: Option<String>,
    label: Option<String>,
    fstype: Option<String>,
    size: u64,
    model: Option<String>,
    hotplug: bool,
    mountpoint: Option<String>,
}

pub(super) fn driver(file_system: &str) -> Option<&'static str> {
    FILE_SYSTEMS.iter().find(|(name, _)| *name == file_system).map(|(_, driver)| *driver)
}

impl Machine {
    /// With the path of each device.
    pub(super) fn list_disks(&self) -> Result<Vec<(String, Disk)>, BackendError> {
        let columns = "PATH,MAJ:MIN,PKNAME,UUID,LABEL,FSTYPE,SIZE,MODEL,HOTPLUG,MOUNTPOINT";
        let text =
            program::run(&["lsblk", "--json", "--bytes", "--list", "--paths", "--output", columns], "")?;
        let mut listing: Listing = serde_json::from_str(&text)
            .map_err(|error| BackendError::Unavailable(format!("cannot read the list of disks: {error}")))?;
        // lsblk knows file systems only from udev's records. Reading the disks instead wakes them.
        if !Path::new("/run/udev/data").exists() {
            listing.blockdevices.iter_mut().filter(|it| it.fstype.is_none() && it.size > 0).for_each(probe);
        }
        Ok(select(&listing, &list_mounts()?, &self.volumes.disk.root))
    }
}

/// A device that cannot be read stays without a file system.
fn probe(device: &mut Device) {
    let text = program::run(&["blkid", "--probe", "--output=udev", &device.path], "").unwrap_or_default();
    let value = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).map(str::to_owned);
    (device.uuid, device.label, device.fstype) =
        (value("ID_FS_UUID="), value("ID_FS_LABEL="), value("ID_FS_TYPE="));
}

fn select(Listing { blockdevices }: &Listing, mounts: &[Mount], data_dir: &Path) -> Vec<(String, Disk)> {
    let describe = |device: &Device| {
        let file_system = device.fstype.clone().filter(|name| driver(name).is_some())?;
        let own =
            mounts.iter().filter(|mount| mount.device == device.number).map(|mount| mount.point.as_path());
        // The mounts of btrfs have a device number of their own.
        let points = Vec::from_iter(own.chain(device.mountpoint.as_deref().map(Path::new)));
        let is_system = |point: &&Path| {
            data_dir.starts_with(point)
                || SYSTEM_MOUNT_POINTS.iter().any(|system| *point == Path::new(system))
        };
        let whole =
            blockdevices.iter().find(|whole| Some(&whole.path) == device.pkname.as_ref()).unwrap_or(device);
        let disk = Disk {
            uuid: device.uuid.clone()?,
            label: device.label.clone(),
            model: whole.model.as_ref().map(|model| model.trim().to_owned()),
            file_system,
            bytes: device.size,
            is_removable: whole.hotplug,
            mount_point: points
                .iter()
                .find(|point| !point.starts_with("/run/hearth-backups"))
                .map(|it| it.display().to_string()),
        };
        (!points.iter().any(is_system)).then(|| (device.path.clone(), disk))
    };
    blockdevices.iter().filter_map(describe).collect()
}
