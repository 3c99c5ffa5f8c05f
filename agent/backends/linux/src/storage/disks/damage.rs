//! Finds damaged file systems in what the kernel shows, and remembers them until they are shown repaired.
//!
//! ext4 counts its errors in its superblock, and shows the count in sysfs while it is mounted. XFS answers every `stat` with
//! an error once it has stopped. Neither question reaches the drive.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::disk_checks::{Damage, DamagedFileSystem};
use hearth_kinds::paths::MOUNT_ROOT;
use rustix::io::Errno;

use super::Machine;
use super::devices::{Device, Devices};
use crate::base::hardware::table::MountTable;
use crate::base::kernel::{list, name_of, read_text};
use crate::base::mounts::list_mounts;
use crate::base::private_files;
use crate::base::transient::host_path;

pub(super) const CHECKED_TYPES: [&str; 3] = ["ext3", "ext4", "xfs"];
const EXT4_DIR: &str = "/sys/fs/ext4";
const RECORD_FILE: &str = "damage.json";
/// What mount(8) says for `EUCLEAN`, `EBADMSG` and `EINVAL`. Its exit code is the same for every failure.
const REFUSALS: [&str; 4] =
    ["Structure needs cleaning", "Bad message", "corrupted filesystem", "bad superblock"];

/// `None` means a file system that is mounted and shows no damage.
type Sightings = BTreeMap<String, Option<Damage>>;

/// By UUID: what mounts have shown since the last survey. A drive for backups is mounted too briefly for that to see it.
fn sightings() -> MutexGuard<'static, Sightings> {
    static SIGHTINGS: Mutex<Sightings> = Mutex::new(BTreeMap::new());
    SIGHTINGS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Remembers a failed mount, if damage is its likely cause.
pub(crate) fn note_refusal(uuid: &str, error: &BackendError) {
    if REFUSALS.iter().any(|words| error.message().contains(words)) {
        sightings().insert(uuid.to_lowercase(), Some(Damage::Unmountable));
    }
}

/// Remembers what a device shows that has just been mounted.
pub(crate) fn note_mount(uuid: &str, device: &str) {
    let name = Path::new(device).canonicalize().map(|path| name_of(&path)).unwrap_or_default();
    let count = read_text(Path::new(EXT4_DIR).join(name).join("errors_count"));
    sightings().insert(uuid.to_lowercase(), count.filter(|count| count != "0").map(|_| Damage::Errors));
}

/// By the number of the device, for each ext4 and for the XFS of each Disk.
fn read_kernel() -> Result<Sightings, BackendError> {
    let mut found = Sightings::new();
    for directory in list(Path::new(EXT4_DIR)).unwrap_or_default() {
        let number = read_text(Path::new("/sys/class/block").join(name_of(&directory)).join("dev"));
        if let Some((number, count)) = number.zip(read_text(directory.join("errors_count"))) {
            found.insert(number, (count != "0").then_some(Damage::Errors));
        }
    }
    for mount in MountTable::load()?.entries() {
        if mount.file_system == "xfs" && mount.point.parent() == Some(Path::new(MOUNT_ROOT)) {
            let has_stopped = matches!(rustix::fs::stat(host_path(&mount.point)), Err(Errno::IO));
            found.insert(mount.device.clone(), has_stopped.then_some(Damage::Shutdown));
        }
    }
    Ok(found)
}

/// The UUID that a Disk would name. That of an encrypted drive from elsewhere is not the one of its file system.
fn find_uuid(devices: &Devices, device: &Device) -> Option<String> {
    let outer = devices.parent(device).filter(|parent| parent.is_encrypted());
    let leads_to_it = |uuid: &&String| {
        devices.members(uuid).iter().any(|it| it.inner.is_some_and(|inner| inner.path == device.path))
    };
    let mut candidates = device.uuid.iter().chain(outer.and_then(|outer| outer.uuid.as_ref()));
    candidates.find(leads_to_it).map(|uuid| uuid.to_lowercase())
}

/// Only a check ends what the file system does not remember itself.
fn merge(record: &mut BTreeMap<String, Damage>, uuid: String, seen: Option<Damage>) {
    match (record.get(&uuid), seen) {
        (Some(Damage::Shutdown | Damage::Unrepaired), _) => {}
        (_, Some(damage)) => _ = record.insert(uuid, damage),
        (_, None) => _ = record.remove(&uuid),
    }
}

impl Machine {
    fn load_damage(&self) -> Result<BTreeMap<String, Damage>, BackendError> {
        let path = self.state_dir.join(RECORD_FILE);
        let text = private_files::load(&path)?.unwrap_or_else(|| "{}".to_owned());
        serde_json::from_str(&text).map_err(|error| {
            BackendError::Unavailable(format!("{} cannot be read ({error}); remove it", path.display()))
        })
    }

    fn save_damage(&self, record: &BTreeMap<String, Damage>) -> Result<(), BackendError> {
        private_files::save(&self.state_dir.join(RECORD_FILE), &serde_json::json!(record).to_string(), 0o600)
    }

    pub(super) fn list_damaged(&self) -> Result<Vec<DamagedFileSystem>, BackendError> {
        let mut sightings = sightings();
        let (before, mounted) = (self.load_damage()?, read_kernel()?);
        if before.is_empty() && mounted.values().chain(sightings.values()).all(Option::is_none) {
            return Ok(Vec::new());
        }
        let (devices, mounts) = (Devices::list()?, list_mounts()?);
        let is_checked = |it: &&Device| it.fstype.as_deref().is_some_and(|it| CHECKED_TYPES.contains(&it));
        let attached = Vec::from_iter(
            devices.iter().filter(is_checked).filter_map(|it| Some((find_uuid(&devices, it)?, it))),
        );
        let mut record = before.clone();
        for (uuid, device) in &attached {
            for seen in [sightings.get(uuid), mounted.get(&device.number)].into_iter().flatten() {
                merge(&mut record, uuid.clone(), *seen);
            }
        }
        // The damaged file system may be the one with the record, and read-only by now.
        match if record == before { Ok(()) } else { self.save_damage(&record) } {
            Ok(()) => sightings.clear(),
            Err(error) => tracing::warn!(%error, "cannot record the damage of a file system"),
        }
        let describe = |(uuid, device): (String, &Device)| {
            let (damage, is_system) = (*record.get(&uuid)?, device.is_system(&mounts, &self.data_dir));
            Some(DamagedFileSystem { uuid, device: device.path.clone(), is_system, damage })
        };
        Ok(attached.into_iter().filter_map(describe).collect())
    }

    /// Records what a check has shown.
    pub(super) fn set_damage(&self, uuid: &str, damage: Option<Damage>) -> Result<(), BackendError> {
        let (mut sightings, uuid) = (sightings(), uuid.to_lowercase());
        sightings.remove(&uuid);
        let mut record = self.load_damage()?;
        record.remove(&uuid);
        record.extend(damage.map(|damage| (uuid, damage)));
        self.save_damage(&record)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::{Damage, merge};

    #[test]
    fn healthy_mount_ends_only_what_it_disproves() {
        let lasts = |damage: Damage| {
            let mut record = BTreeMap::new();
            merge(&mut record, "a".into(), Some(damage));
            merge(&mut record, "a".into(), Some(Damage::Unmountable));
            merge(&mut record, "a".into(), None);
            record.contains_key("a")
        };
        let all = [Damage::Errors, Damage::Unmountable, Damage::Shutdown, Damage::Unrepaired];
        assert_eq!(all.map(lasts), [false, false, true, true]);
    }
}
