//! [`Disks`] and [`DiskKeys`] of the fake machine. It has the system's drive, one with files, and two empty ones.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::disk_keys::check_passphrase;
use hearth_backends::disks::{
    AttachedDrive, Credentials, DiskContents, DiskRef, DiskSource, DiskState, ErasureState, ObservedDisk,
    ObservedMirror, Partition, find_confirmed,
};
use hearth_backends::file_systems::Space;
use hearth_backends::repositories::{format_key, proves_key, tidy_key};
use hearth_backends::{Backend, BackendError, DiskKeys, Disks};
use hearth_kinds::ErasureSpec;
use hearth_kinds::disk::Upkeep;
use hearth_kinds::paths::mount_point;
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::file_systems::DISK_BYTES;
use crate::machine::Machine;
use crate::state::{State, fingerprint};

pub(crate) mod checks;
mod hardware;
mod network;

pub use network::WRONG_NAS_PASSWORD;

/// The UUID of the file system on the drive with files.
pub const FILMS_UUID: &str = "9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253";

#[derive(Clone, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Storage {
    /// By serial number.
    drives: BTreeMap<String, Drive>,
    /// By UUID.
    file_systems: BTreeMap<String, FileSystem>,
    /// By the name of the Disk: the UUID, the names of its parts, or the share of a NAS.
    mounted: BTreeMap<String, Vec<String>>,
    /// By UID: the failure, if any.
    erasures: BTreeMap<String, Option<String>>,
    network: network::Network,
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct Drive {
    /// `None` while it is unplugged.
    device: Option<String>,
    uuid: Option<String>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct FileSystem {
    directories: Vec<String>,
    is_mirror: bool,
    /// The serial numbers of the drives that its mount uses.
    used_drives: Vec<String>,
    /// Since when it has lacked a drive while it was not mounted.
    incomplete_since: Option<Duration>,
    has_run_alone: bool,
    scrubbed_at: Option<Time>,
    lost_blocks: u64,
    #[serde(default)]
    refuses_writes: bool,
    #[serde(default)]
    has_unrepaired_errors: bool,
    /// The recovery key and the passphrase, if it is encrypted.
    keys: Vec<String>,
    is_key_unconfirmed: bool,
    is_unlocked: bool,
}

impl Default for Storage {
    fn default() -> Self {
        let drive = |(serial, device, uuid): (&str, &str, Option<&str>)| {
            (
                serial.to_owned(),
                Drive { device: Some(format!("/dev/{device}")), uuid: uuid.map(str::to_owned) },
            )
        };
        let drives = [
            ("FAKE-0001", "sda", None),
            ("FAKE-7F2K", "sdb", Some(FILMS_UUID)),
            ("FAKE-91AA", "sdc", None),
            ("FAKE-C40D", "sdd", None),
        ];
        let films = FileSystem { directories: vec!["Films".into(), "Music".into()], ..FileSystem::default() };
        let file_systems = [(FILMS_UUID.to_owned(), films)].into();
        Self {
            drives: drives.map(drive).into(),
            file_systems,
            mounted: BTreeMap::new(),
            erasures: BTreeMap::new(),
            network: network::Network::default(),
        }
    }
}

impl Storage {
    /// The serial numbers and the devices of those that are plugged in.
    fn members(&self, uuid: &str) -> (Vec<String>, Vec<String>) {
        let own = self.drives.iter().filter(|(_, drive)| drive.uuid.as_deref() == Some(uuid));
        own.filter_map(|(serial, drive)| Some((serial.clone(), drive.device.clone()?))).unzip()
    }

    fn list(&self) -> Vec<AttachedDrive> {
        let describe = |(serial, drive): (&String, &Drive)| {
            let (device, file_system) =
                (drive.device.clone()?, drive.uuid.as_ref().and_then(|it| self.file_systems.get(it)));
            let partition = file_system.map(|found| Partition {
                device: device.clone(),
                uuid: drive.uuid.clone(),
                file_system: Some(
                    if !found.keys.is_empty() {
                        "crypto_LUKS"
                    } else if found.is_mirror {
                        "btrfs"
                    } else {
                        "ext4"
                    }
                    .into(),
                ),
                bytes: DISK_BYTES,
                can_be_mounted: true,
                ..Partition::default()
            });
            Some(AttachedDrive {
                fingerprint: fingerprint(&format!("{serial} {device} {:?}", drive.uuid))[..16].to_owned(),
                model: Some("Simulated drive".into()),
                serial: Some(serial.clone()),
                bytes: DISK_BYTES,
                is_removable: device != "/dev/sda",
                is_system: device == "/dev/sda",
                is_busy: file_system.is_some_and(|found| found.used_drives.contains(serial)),
                partitions: partition.into_iter().collect(),
                device,
            })
        };
        self.drives.iter().filter_map(describe).collect()
    }

    fn observe(&self, disk: &DiskRef, now: Duration) -> ObservedDisk {
        let mounted = self.mounted.get(&disk.name);
        let mut observed = match &disk.source {
            DiskSource::Uuid(uuid) => self.observe_file_system(uuid, now),
            DiskSource::Network(source) => return self.network.observe(disk, source, now),
            DiskSource::Combined(parts)
                if parts
                    .iter()
                    .all(|part| self.mounted.contains_key(part) && !self.network.has_mount(part)) =>
            {
                let state = if mounted == Some(parts) { DiskState::Mounted } else { DiskState::Unmounted };
                ObservedDisk { state, ..ObservedDisk::default() }
            }
            DiskSource::Combined(_) => ObservedDisk::default(),
        };
        observed.has_stale_mount = mounted.is_some() && observed.state != DiskState::Mounted;
        observed
    }

    fn observe_file_system(&self, uuid: &str, now: Duration) -> ObservedDisk {
        let (serials, devices) = self.members(uuid);
        let Some(found) = self.file_systems.get(uuid).filter(|_| !serials.is_empty()) else {
            return ObservedDisk::default();
        };
        let working = found.used_drives.iter().filter(|serial| serials.contains(serial)).count();
        let state = match found {
            _ if working > 0 => DiskState::Mounted,
            FileSystem { is_key_unconfirmed: true, .. } => DiskState::KeyUnconfirmed,
            FileSystem { is_unlocked: false, .. } if !found.keys.is_empty() => DiskState::Locked,
            FileSystem { is_mirror: true, .. } if serials.len() < 2 => {
                DiskState::Incomplete(now.saturating_sub(found.incomplete_since.unwrap_or_default()))
            }
            FileSystem { is_mirror: false, .. } if serials.len() > 1 => {
                DiskState::Unusable("Two drives have its UUID; unplug the copy".into())
            }
            _ => DiskState::Unmounted,
        };
        let mirror = (found.is_mirror && working > 0).then(|| ObservedMirror {
            lacks_drive: working < 2,
            has_run_alone: found.has_run_alone,
            has_unused_drive: working < serials.len(),
            scrubbed_at: found.scrubbed_at.clone(),
            lost_blocks: found.lost_blocks,
            has_unrepaired_errors: found.has_unrepaired_errors,
            ..ObservedMirror::default()
        });
        ObservedDisk {
            state,
            devices,
            is_encrypted: !found.keys.is_empty(),
            mirror,
            ..ObservedDisk::default()
        }
    }

    fn erase(&mut self, spec: &ErasureSpec, in_use: &[String]) -> Result<(), String> {
        let attached = self.list();
        let find =
            |confirmed| Ok(find_confirmed(&attached, confirmed, in_use)?.serial.clone().unwrap_or_default());
        let serials = spec.drives.iter().map(find).collect::<Result<Vec<_>, String>>()?;
        let (present, found) =
            (self.members(&spec.uuid).0, self.observe_file_system(&spec.uuid, Duration::ZERO));
        match self.file_systems.get_mut(&spec.uuid) {
            Some(mirror) if spec.replacement && found.mirror.is_some_and(|it| it.lacks_drive) => {
                mirror.used_drives.retain(|serial| present.contains(serial));
                mirror.used_drives.extend(serials.clone());
            }
            None if !spec.replacement => {
                let key = format_key(std::array::from_fn(|index| fingerprint(&spec.uuid).as_bytes()[index]));
                let keys = Vec::from_iter(spec.encrypted.then_some(key));
                let new = FileSystem {
                    is_mirror: serials.len() > 1,
                    is_key_unconfirmed: spec.encrypted,
                    keys,
                    ..FileSystem::default()
                };
                self.file_systems.insert(spec.uuid.clone(), new);
            }
            _ => return Err("it is no mirror that lacks a drive, or its UUID exists".into()),
        }
        let erased = self.drives.iter_mut().filter(|(serial, _)| serials.contains(serial));
        erased.for_each(|(_, drive)| drive.uuid = Some(spec.uuid.clone()));
        Ok(())
    }

    fn find(&mut self, uuid: &str) -> Result<&mut FileSystem, BackendError> {
        self.file_systems.get_mut(uuid).ok_or_else(|| BackendError::NotFound("it is not plugged in".into()))
    }

    fn find_unconfirmed(&mut self, uuid: &str) -> Result<&mut FileSystem, BackendError> {
        let confirmed = || BackendError::NotFound("only the recovery key of a new disk is shown".into());
        Some(self.find(uuid)?).filter(|found| found.is_key_unconfirmed).ok_or_else(confirmed)
    }
}

impl Machine {
    /// Plugs a drive in as this device, or unplugs it. An unknown serial number is a new, empty drive.
    pub fn plug_drive(&self, serial: &str, device: Option<&str>) {
        self.update(|state| {
            let drive = state.storage.drives.entry(serial.to_owned()).or_default();
            drive.device = device.map(str::to_owned);
            if let Some(found) = drive.uuid.as_ref().and_then(|uuid| state.storage.file_systems.get_mut(uuid))
            {
                found.used_drives.retain(|used| used != serial);
                found.incomplete_since = Some(state.now.elapsed);
            }
            state.backups.disks = state.storage.list_backup_disks();
        });
    }

    /// Plugs in a drive that has an empty file system with this UUID, unless the machine has that file system.
    pub fn plug_file_system(&self, uuid: &str) {
        self.update(|state| {
            if state.storage.file_systems.contains_key(uuid) {
                return;
            }
            let number = state.storage.drives.len();
            let drive = Drive { device: Some(format!("/dev/nvme{number}n1")), uuid: Some(uuid.to_owned()) };
            state.storage.drives.insert(format!("FAKE-N{number:03}"), drive);
            state.storage.file_systems.insert(uuid.to_owned(), FileSystem::default());
            state.backups.disks = state.storage.list_backup_disks();
        });
    }

    /// Gives the second drive the same file system as the first.
    pub fn clone_drive(&self, from: &str, to: &str) {
        self.update(|state| {
            let uuid = state.storage.drives.get(from).and_then(|drive| drive.uuid.clone());
            state.storage.drives.entry(to.to_owned()).or_default().uuid = uuid;
        });
    }

    /// As if the last scrub of this mirror had found damage on both drives.
    pub fn damage_mirror(&self, uuid: &str) {
        self.update(|state| state.storage.find(uuid).map(|found| found.lost_blocks = 3).ok());
    }

    /// Leaves no space on the Disk with this name, or frees it.
    pub fn fill_disk(&self, name: &str, is_full: bool) {
        let point = hearth_kinds::paths::mount_point(name);
        self.update(
            |state| if is_full { state.disk.full.insert(point) } else { state.disk.full.remove(&point) },
        );
    }

    /// A drive of the mirror stays listed, and refuses to write or works again.
    pub fn set_mirror_failing(&self, uuid: &str, refuses_writes: bool) {
        self.update(|state| {
            let Ok(found) = state.storage.find(uuid) else { return };
            found.refuses_writes = refuses_writes;
            found.has_unrepaired_errors |= refuses_writes;
        });
    }

    fn update_storage<T>(
        &self,
        change: impl FnOnce(&mut State) -> Result<T, BackendError>,
    ) -> Result<T, BackendError> {
        self.check_reachable(Backend::Disk)?;
        self.update(|state| {
            let result = change(state);
            state.backups.disks = state.storage.list_backup_disks();
            result
        })
    }

    fn read_storage<T>(&self, read: impl FnOnce(&State) -> T) -> Result<T, BackendError> {
        self.check_reachable(Backend::Disk).map(|()| self.read_state(read))
    }
}

#[async_trait]
impl Disks for Machine {
    async fn list_drives(&self) -> Result<Vec<AttachedDrive>, BackendError> {
        self.read_storage(|state| state.storage.list())
    }

    async fn inspect(&self, disk: &DiskRef) -> Result<ObservedDisk, BackendError> {
        self.read_storage(|state| state.storage.observe(disk, self.clock().elapsed()))
    }

    async fn survey(&self, name: &str) -> Result<Option<DiskContents>, BackendError> {
        self.read_storage(|State { storage, .. }| {
            let source = storage.mounted.get(name)?.first()?;
            // The share of a NAS has the same directories as the drive with films.
            let found = storage.file_systems.get(if storage.network.has_mount(name) {
                FILMS_UUID
            } else {
                source.as_str()
            });
            let directories = found.map(|it| it.directories.clone()).unwrap_or_default();
            Some(DiskContents {
                space: Space { free_bytes: DISK_BYTES / 2, total_bytes: DISK_BYTES, is_out_of_inodes: false },
                directories,
            })
        })
    }

    async fn mount(&self, disk: &DiskRef) -> Result<(), BackendError> {
        let now = self.clock().elapsed();
        self.update_storage(|State { storage, disk: files, .. }| {
            let state = storage.observe(disk, Duration::ZERO).state;
            let (source, directories) = match (&disk.source, &state) {
                (_, DiskState::Locked | DiskState::KeyUnconfirmed) => return Ok(()),
                (_, DiskState::Unusable(problem)) => return Err(BackendError::Rejected(problem.clone())),
                (_, DiskState::Absent) => return Err(BackendError::NotFound("it is not plugged in".into())),
                (DiskSource::Network(source), _) => {
                    if !storage.network.mount(disk, source, now) {
                        return Ok(());
                    }
                    (vec![source.share.to_string()], storage.find(FILMS_UUID)?.directories.clone())
                }
                (DiskSource::Combined(parts), _) => (parts.clone(), Vec::new()),
                (DiskSource::Uuid(uuid), _) => {
                    let (serials, found) = (storage.members(uuid).0, storage.find(uuid)?);
                    if state != DiskState::Mounted {
                        found.used_drives = serials;
                    }
                    found.has_run_alone |= found.is_mirror && found.used_drives.len() < 2;
                    (vec![uuid.clone()], found.directories.clone())
                }
            };
            storage.mounted.insert(disk.name.clone(), source);
            files.shared.attach(&mount_point(&disk.name), &directories);
            Ok(())
        })
    }

    async fn unmount(&self, disk: &DiskRef, forgets_key: bool) -> Result<(), BackendError> {
        self.update_storage(|State { storage, disk: files, now, .. }| {
            files.shared.disks.remove(&mount_point(&disk.name));
            storage.network.unmount(disk, forgets_key);
            let source = storage.mounted.remove(&disk.name).unwrap_or_default();
            if let Some(found) = source.first().and_then(|uuid| storage.file_systems.get_mut(uuid)) {
                (found.used_drives, found.incomplete_since) = (Vec::new(), Some(now.elapsed));
                found.is_unlocked &= !forgets_key;
            }
            Ok(())
        })
    }

    async fn start_upkeep(&self, disk: &DiskRef, _: Upkeep, now: &Time) -> Result<(), BackendError> {
        let DiskSource::Uuid(uuid) = &disk.source else {
            return Err(BackendError::Rejected("it is no mirror".into()));
        };
        self.update_storage(|state| {
            let found = state.storage.find(uuid)?;
            (found.scrubbed_at, found.has_run_alone) = (Some(now.clone()), false);
            found.has_unrepaired_errors = found.refuses_writes;
            Ok(())
        })
    }

    async fn inspect_erasure(&self, uid: &str) -> Result<ErasureState, BackendError> {
        let describe =
            |failure: &Option<String>| failure.clone().map_or(ErasureState::Done, ErasureState::Failed);
        self.read_storage(|state| state.storage.erasures.get(uid).map_or(ErasureState::New, describe))
    }

    async fn erase(&self, uid: &str, spec: &ErasureSpec, in_use: &[String]) -> Result<(), BackendError> {
        self.update_storage(|State { storage, .. }| {
            if !storage.erasures.contains_key(uid) {
                let failure =
                    storage.erase(spec, in_use).err().map(|refusal| format!("Nothing was erased: {refusal}"));
                storage.erasures.insert(uid.to_owned(), failure);
            }
            Ok(())
        })
    }
}

#[async_trait]
impl DiskKeys for Machine {
    async fn unlock(&self, uuid: &str, secret: &str) -> Result<bool, BackendError> {
        self.update_storage(|state| {
            let found = state.storage.find(uuid)?;
            let fits = found.keys.iter().any(|key| key == secret || Some(key) == tidy_key(secret).as_ref());
            found.is_unlocked |= fits;
            Ok(fits)
        })
    }

    async fn show_recovery_key(&self, uuid: &str) -> Result<String, BackendError> {
        self.update_storage(|state| Ok(state.storage.find_unconfirmed(uuid)?.keys.concat()))
    }

    async fn confirm_recovery_key(
        &self,
        uuid: &str,
        text: &str,
        passphrase: Option<&str>,
    ) -> Result<bool, BackendError> {
        self.update_storage(|state| {
            let found = state.storage.find_unconfirmed(uuid)?;
            if !proves_key(text, &found.keys.concat()) {
                return Ok(false);
            }
            check_passphrase(passphrase, false)?;
            found.keys.extend(passphrase.map(str::to_owned));
            (found.is_key_unconfirmed, found.is_unlocked) = (false, true);
            Ok(true)
        })
    }

    async fn find_credentials_version(&self, uid: &str) -> Result<Option<String>, BackendError> {
        self.read_storage(|state| state.storage.network.credentials.get(uid).map(|it| it.version.clone()))
    }

    async fn save_credentials(&self, credentials: &Credentials) -> Result<(), BackendError> {
        credentials.check().map_err(BackendError::Rejected)?;
        self.update_storage(|state| {
            state.storage.network.credentials.insert(credentials.disk.clone(), credentials.clone());
            Ok(())
        })
    }
}
