//! The block devices of the machine, as lsblk lists them.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::disks::{AttachedDrive, Partition};
use hearth_kinds::disk::check_uuid;
use rustix::fs::{Mode, OFlags};
use serde::Deserialize;

use crate::base::hardware::idle::remember_of_device;
use crate::base::mounts::{Mount, list_mounts};
use crate::base::program;

pub(super) const LUKS: &str = "crypto_LUKS";
/// The path of every device that Hearth has unlocked begins so.
pub(super) const UNLOCKED_PREFIX: &str = "/dev/mapper/hearth-";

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
const SYSTEM_MOUNT_POINTS: [&str; 8] =
    ["/", "/boot", "/boot/efi", "/boot/firmware", "/efi", "/usr", "/var", "[SWAP]"];
const COLUMNS: &str =
    "PATH,KNAME,MAJ:MIN,PKNAME,TYPE,RO,UUID,LABEL,FSTYPE,SIZE,MODEL,SERIAL,HOTPLUG,MOUNTPOINTS";

/// A device with several parents is listed once for each.
#[derive(Deserialize)]
pub(crate) struct Devices {
    blockdevices: Vec<Device>,
}

#[derive(Clone, Deserialize)]
pub(crate) struct Device {
    pub(crate) path: String,
    /// Such as `/dev/dm-0` for `/dev/mapper/home`.
    kname: String,
    #[serde(rename = "maj:min")]
    pub(crate) number: String,
    /// The `kname` of its parent.
    pkname: Option<String>,
    r#type: String,
    ro: bool,
    pub(crate) uuid: Option<String>,
    pub(crate) label: Option<String>,
    pub(crate) fstype: Option<String>,
    pub(crate) size: u64,
    pub(crate) model: Option<String>,
    serial: Option<String>,
    pub(crate) hotplug: bool,
    /// As this process sees them, which in the agent includes the mounts of its sandbox.
    mountpoints: Vec<Option<PathBuf>>,
}

/// A device of a Disk.
pub(super) struct Member<'a> {
    pub(super) device: &'a Device,
    /// The device with the file system; `None` while it is locked.
    pub(super) inner: Option<&'a Device>,
}

/// Keeps [`Device::is_busy`] from opening these devices, which would make a program fail that opens them just then.
pub(super) struct Claim(Vec<String>);

fn claimed() -> MutexGuard<'static, BTreeSet<String>> {
    static NAMES: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    NAMES.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Claim {
    pub(super) fn of<'a>(devices: impl IntoIterator<Item = &'a Device>) -> Self {
        let names = Vec::from_iter(devices.into_iter().map(|device| device.name().to_owned()));
        claimed().extend(names.clone());
        Self(names)
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        claimed().retain(|name| !self.0.contains(name));
    }
}

pub(crate) fn driver(file_system: &str) -> Option<&'static str> {
    FILE_SYSTEMS.iter().find(|(name, _)| *name == file_system).map(|(_, driver)| *driver)
}

pub(super) fn has_udev() -> bool {
    Path::new("/run/udev/data").exists()
}

impl Devices {
    /// Without empty card readers, and without what a container may see but not open.
    pub(crate) fn list() -> Result<Self, BackendError> {
        let text =
            program::run(&["lsblk", "--json", "--bytes", "--list", "--paths", "--output", COLUMNS], "")?;
        let mut devices: Self = serde_json::from_str(&text)
            .map_err(|error| BackendError::Unavailable(format!("cannot read the list of disks: {error}")))?;
        devices.blockdevices.retain(|device| device.size > 0 && Path::new(&device.path).exists());
        // lsblk knows file systems only from udev's records. Reading the disks instead wakes them.
        if !has_udev() {
            devices.blockdevices.iter_mut().for_each(Device::probe);
        }
        Ok(devices)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Device> {
        let is_first = |(index, device): &(usize, &Device)| {
            self.blockdevices[..*index].iter().all(|it| it.path != device.path)
        };
        self.blockdevices.iter().enumerate().filter(is_first).map(|(_, device)| device)
    }

    pub(crate) fn parent(&self, device: &Device) -> Option<&Device> {
        self.iter().find(|parent| Some(&parent.kname) == device.pkname.as_ref())
    }

    fn children<'a>(&'a self, device: &'a Device) -> impl Iterator<Item = &'a Device> {
        self.blockdevices.iter().filter(|child| child.pkname.as_ref() == Some(&device.kname))
    }

    /// The device itself, and all that is built on it.
    fn descendants<'a>(&'a self, device: &'a Device) -> Vec<&'a Device> {
        [device].into_iter().chain(self.children(device).flat_map(|child| self.descendants(child))).collect()
    }

    pub(super) fn members(&self, uuid: &str) -> Vec<Member<'_>> {
        let has_it = |device: &&Device| {
            !device.path.starts_with(UNLOCKED_PREFIX)
                && device.disk_uuid().is_some_and(|it| it.eq_ignore_ascii_case(uuid))
        };
        let inner =
            |device| if Device::is_encrypted(device) { self.children(device).next() } else { Some(device) };
        self.iter().filter(has_it).map(|device| Member { device, inner: inner(device) }).collect()
    }

    pub(super) fn drives(&self, data_dir: &Path) -> Result<Vec<AttachedDrive>, BackendError> {
        let (mounts, boot) = (list_mounts()?, crate::base::kernel::boot_id()?);
        Ok(self.whole_drives().map(|drive| self.describe(drive, &mounts, data_dir, &boot)).collect())
    }

    fn whole_drives(&self) -> impl Iterator<Item = &Device> {
        self.iter()
            .filter(|it| ["disk", "loop"].contains(&it.r#type.as_str()) && !it.ro && !it.path.contains("ram"))
    }

    /// Each drive with the UUIDs on it, and whether it holds the system. Unlike [`Self::drives`], it opens none.
    pub(super) fn list_contents(
        &self,
        data_dir: &Path,
    ) -> Result<Vec<(Device, Vec<String>, bool)>, BackendError> {
        let mounts = list_mounts()?;
        // lsblk shows the mounts of a btrfs for only one of its devices, which share its UUID.
        let system = Vec::from_iter(self.iter().filter(|it| it.is_system(&mounts, data_dir)));
        let is_system = |device: &&Device| {
            system.iter().any(|it| it.path == device.path || it.uuid.is_some() && it.uuid == device.uuid)
        };
        let describe = |drive: &Device| {
            let all = self.descendants(drive);
            let uuids = Vec::from_iter(all.iter().filter_map(|it| it.disk_uuid().cloned()));
            (drive.clone(), uuids, all.iter().any(is_system))
        };
        Ok(self.whole_drives().map(describe).collect())
    }

    fn describe(&self, drive: &Device, mounts: &[Mount], data_dir: &Path, boot: &str) -> AttachedDrive {
        let all = self.descendants(drive);
        let holds_something = |it: &&&Device| {
            !it.path.starts_with(UNLOCKED_PREFIX) && (it.fstype.is_some() || it.pkname.is_some())
        };
        let partitions = Vec::from_iter(all.iter().filter(holds_something).map(|device| Partition {
            device: device.path.clone(),
            uuid: device.disk_uuid().cloned(),
            file_system: device.fstype.clone(),
            label: device.label.clone().filter(|label| Some(label) != device.disk_uuid()),
            bytes: device.size,
            mount_point: device.lasting_mount_point(mounts),
            can_be_mounted: device.is_encrypted() || device.fstype.as_deref().and_then(driver).is_some(),
        }));
        let mut hasher = DefaultHasher::new();
        (boot, drive.fingerprint(), &drive.model, &drive.serial, drive.size).hash(&mut hasher);
        all.iter().for_each(|it| (&it.uuid, &it.fstype, it.size).hash(&mut hasher));
        let text = |value: &Option<String>| {
            value.as_deref().map(str::trim).filter(|it| !it.is_empty()).map(str::to_owned)
        };
        AttachedDrive {
            device: drive.path.clone(),
            fingerprint: format!("{:016x}", hasher.finish()),
            model: text(&drive.model),
            serial: text(&drive.serial),
            bytes: drive.size,
            is_removable: drive.hotplug,
            is_system: all.iter().any(|device| device.is_system(mounts, data_dir)),
            is_busy: drive.is_busy(),
            partitions,
        }
    }
}

impl Device {
    /// Reads the device itself, unless it is idle and unchanged. One that cannot be read has no file system.
    fn probe(&mut self) {
        let read = || program::run(&["blkid", "--probe", "--output=udev", &self.path], "");
        let text = remember_of_device(&self.number, "blkid", read, |_| true).unwrap_or_default();
        let value = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).map(str::to_owned);
        (self.uuid, self.label, self.fstype) =
            (value("ID_FS_UUID="), value("ID_FS_LABEL="), value("ID_FS_TYPE="));
    }

    pub(super) fn is_encrypted(&self) -> bool {
        self.fstype.as_deref() == Some(LUKS)
    }

    /// Hearth labels an encrypted drive with the UUID of the file system in it, which both drives of a mirror share.
    fn disk_uuid(&self) -> Option<&String> {
        let is_uuid = |label: &&String| self.is_encrypted() && label.len() == 36 && check_uuid(label).is_ok();
        self.label.as_ref().filter(is_uuid).or(self.uuid.as_ref())
    }

    /// Its name in the kernel, such as `sdb`.
    pub(super) fn name(&self) -> &str {
        self.kname.rsplit('/').next().unwrap_or_default()
    }

    /// Changes whenever it is plugged in.
    pub(super) fn fingerprint(&self) -> String {
        let count =
            std::fs::read_to_string(format!("/sys/class/block/{}/diskseq", self.name())).unwrap_or_default();
        format!("{} {}", self.name(), count.trim())
    }

    /// The kernel refuses this while the device or a partition is mounted anywhere, or is part of anything.
    pub(super) fn is_busy(&self) -> bool {
        let claimed = claimed();
        let is_own = |name: &String| {
            name == self.name() || Path::new("/sys/class/block").join(self.name()).join(name).exists()
        };
        claimed.iter().any(is_own)
            || rustix::fs::open(&self.path, OFlags::RDONLY | OFlags::EXCL | OFlags::CLOEXEC, Mode::empty())
                .is_err()
    }

    pub(super) fn mount_points(&self, mounts: &[Mount]) -> Vec<PathBuf> {
        let listed = Vec::from_iter(self.mountpoints.iter().flatten());
        // The mounts of btrfs have a device number of their own.
        let is_btrfs = self.fstype.as_deref() == Some("btrfs");
        let is_own = |mount: &&Mount| {
            mount.device == self.number
                || is_btrfs && mount.device.starts_with("0:") && listed.contains(&&mount.point)
        };
        let swap = listed.iter().copied().filter(|point| point.is_relative());
        mounts.iter().filter(is_own).map(|mount| &mount.point).chain(swap).cloned().collect()
    }

    /// Without the mounts that Hearth makes for a backup, an app or a share.
    pub(crate) fn lasting_mount_point(&self, mounts: &[Mount]) -> Option<String> {
        let points = self.mount_points(mounts).into_iter().map(|point| point.display().to_string());
        points.into_iter().find(|point| !point.starts_with("/run/hearth-"))
    }

    pub(crate) fn is_system(&self, mounts: &[Mount], data_dir: &Path) -> bool {
        let is_system = |point: &PathBuf| {
            data_dir.starts_with(point) || SYSTEM_MOUNT_POINTS.iter().any(|it| point == Path::new(it))
        };
        self.mount_points(mounts).iter().any(is_system)
    }
}
