//! Observes, mounts and unmounts a Disk that has a UUID.

use std::path::{Path, PathBuf};
use std::time::Instant;

use hearth_backends::BackendError;
use hearth_backends::disks::{DiskContents, DiskRef, DiskState, ObservedDisk};
use hearth_backends::file_systems::Space;
use hearth_backends::folders::APP_USER;
use hearth_kinds::paths::{MOUNT_ROOT, mount_point};
use hearth_meta::name::check_dns_label;
use hearth_trees::directory::Directory;
use hearth_trees::error::ReadResultExt;
use rustix::fs::FileType;
use rustix::io::Errno;

use super::devices::{Claim, Device, Devices, Member, driver};
use super::layout::{BACKUPS_BESIDE_DATA, DATA, FORMER_DATA};
use super::record::Record;
use super::{Machine, encryption, fuse, mirror};
use crate::base::mounts::{Mount, list_mounts, mount_points};
use crate::base::transient::{DISKS, host_path};
use crate::base::{private_files, program};

/// Reading a file writes nothing, so a disk can go to sleep.
const OPTIONS: &str = "nosuid,nodev,noatime";
const MAX_DIRECTORIES: usize = 200;
const NOT_OF_USERS: [&str; 6] =
    [DATA, FORMER_DATA, BACKUPS_BESIDE_DATA, "lost+found", "System Volume Information", "$RECYCLE.BIN"];
/// What Synology and QNAP keep in a share.
const OF_A_NAS: [&str; 5] = ["#recycle", "#snapshot", "@eaDir", "@Recycle", "@Recently-Snapshot"];

/// The top of a mounted Disk, as the host has it.
pub(crate) fn open_top(name: &str) -> Result<Option<Directory>, BackendError> {
    check_dns_label(name).map_err(BackendError::Rejected)?;
    let point = PathBuf::from(mount_point(name));
    crate::base::remote::check(&point)?;
    let top = match Directory::open_root(&host_path(&point)) {
        Err(Errno::NOENT) => return Ok(None),
        other => other.map_read_error("open", &point)?.named(point),
    };
    // After it was opened, so that a mount point is not taken for the disk that is about to cover it.
    let root =
        rustix::fs::stat(host_path(Path::new(MOUNT_ROOT))).map_read_error("stat", Path::new(MOUNT_ROOT))?;
    Ok((top.stat()?.st_dev != root.st_dev).then_some(top))
}

pub(super) fn survey(name: &str) -> Result<Option<DiskContents>, BackendError> {
    let Some(top) = open_top(name)? else { return Ok(None) };
    let found = rustix::fs::fstatvfs(top.fd()).map_read_error("read the free space of", top.path())?;
    let space = Space {
        free_bytes: found.f_bavail * found.f_frsize,
        total_bytes: found.f_blocks * found.f_frsize,
        is_out_of_inodes: false,
    };
    let directories = top.entries()?.into_iter().filter(|entry| entry.kind == FileType::Directory);
    let is_shown = |name: &String| {
        !name.starts_with('.') && !OF_A_NAS.contains(&name.as_str()) && !NOT_OF_USERS.contains(&name.as_str())
    };
    let names = directories.filter_map(|entry| entry.name.into_string().ok()).filter(is_shown);
    Ok(Some(DiskContents { space, directories: names.take(MAX_DIRECTORIES).collect() }))
}

impl Machine {
    /// The file that says what is mounted for a Disk. It is written first and removed last.
    pub(super) fn note_path(&self, name: &str) -> PathBuf {
        host_path(&self.mounts.path(&format!(".{name}")))
    }

    /// Whether the mount of this name shows these devices, or at least one of them for btrfs.
    pub(super) fn is_mounted(
        &self,
        name: &str,
        uuid: &str,
        members: &[Member<'_>],
    ) -> Result<bool, BackendError> {
        let is_its_note =
            private_files::load(&self.note_path(name))?.is_some_and(|note| note.starts_with(uuid));
        let (point, mounts) = (self.mounts.path(name), list_mounts()?);
        let Some(mount) = mounts.iter().rfind(|mount| is_its_note && mount.point == point) else {
            return Ok(false);
        };
        let mut devices = members.iter().filter_map(|member| member.inner);
        Ok(devices.any(|device| device.number == mount.device) || mirror::find_in_kernel(members)?.is_some())
    }

    pub(super) fn observe(&self, disk: &DiskRef, uuid: &str) -> Result<ObservedDisk, BackendError> {
        let was_changing = self.memory().in_progress.contains(&disk.name);
        let (devices, record) = (Devices::list()?, self.load_record(uuid)?);
        let members = devices.members(uuid);
        let is_mounted = self.is_mounted(&disk.name, uuid, &members)?;
        let has_mount =
            self.note_path(&disk.name).exists() || mount_points()?.contains(&self.mounts.path(&disk.name));
        let is_changing = was_changing || self.memory().in_progress.contains(&disk.name);
        let state = match is_mounted {
            true => DiskState::Mounted,
            false if is_changing => DiskState::Busy,
            false => self.observe_unmounted(disk, uuid, &members, &record)?,
        };
        if !matches!(state, DiskState::Incomplete(_) | DiskState::Busy) {
            self.memory().incomplete_since.remove(uuid);
        }
        Ok(ObservedDisk {
            has_stale_mount: has_mount && !is_mounted && !is_changing,
            is_remembered: false,
            devices: members.iter().map(|member| member.device.path.clone()).collect(),
            is_encrypted: members.iter().any(|member| member.device.is_encrypted()),
            has_tpm_key: record.has_tpm_key,
            mirror: if is_mounted { mirror::observe(self, (&disk.name, uuid), &members)? } else { None },
            state,
        })
    }

    fn observe_unmounted(
        &self,
        disk: &DiskRef,
        uuid: &str,
        members: &[Member<'_>],
        record: &Record,
    ) -> Result<DiskState, BackendError> {
        if members.is_empty() {
            return Ok(DiskState::Absent);
        }
        if members.iter().any(|member| member.inner.is_none()) {
            return self.observe_locked(uuid, members, record);
        }
        let (mounts, devices) =
            (list_mounts()?, Vec::from_iter(members.iter().filter_map(|member| member.inner)));
        if let Some(problem) = find_problem(&devices, &mounts) {
            return Ok(DiskState::Unusable(problem));
        }
        if devices[0].fstype.as_deref() == Some("btrfs") {
            match mirror::check_drives(&devices, record.survivors.as_ref().filter(|it| it.disk == disk.uid))?
            {
                mirror::Drives::All => {}
                mirror::Drives::Unusable(problem) => return Ok(DiskState::Unusable(problem)),
                mirror::Drives::Some => {
                    let since =
                        *self.memory().incomplete_since.entry(uuid.to_owned()).or_insert_with(Instant::now);
                    return Ok(DiskState::Incomplete(since.elapsed()));
                }
            }
        }
        Ok(if members.iter().any(|member| member.device.is_busy()) {
            DiskState::Busy
        } else {
            DiskState::Unmounted
        })
    }

    /// Returns without a mount if it is still locked, or if unlocking has shown that a drive is missing.
    pub(super) fn mount(&self, disk: &DiskRef, uuid: &str) -> Result<(), BackendError> {
        let devices = Devices::list()?;
        let members = devices.members(uuid);
        if self.is_mounted(&disk.name, uuid, &members)? {
            return self.record_loss(disk, uuid, &members);
        }
        let _claim = Claim::of(members.iter().map(|member| member.device));
        let was_locked = members.iter().any(|member| member.inner.is_none());
        if was_locked
            && self.observe_locked(uuid, &members, &self.load_record(uuid)?)? == DiskState::Unmounted
        {
            members
                .iter()
                .filter(|it| it.inner.is_none())
                .try_for_each(|it| self.open_encrypted(uuid, it.device))?;
        }
        let devices = if was_locked { Devices::list()? } else { devices };
        let members = devices.members(uuid);
        let is_degraded = match self.observe_unmounted(disk, uuid, &members, &self.load_record(uuid)?)? {
            DiskState::Unmounted | DiskState::Busy if members.iter().all(|it| it.inner.is_some()) => false,
            DiskState::Incomplete(_) if !was_locked => true,
            _ if was_locked => return Ok(()),
            DiskState::Unusable(problem) => return Err(BackendError::Rejected(problem)),
            _ => return Err(BackendError::NotFound("it is not plugged in".into())),
        };
        let inner = Vec::from_iter(members.iter().filter_map(|member| member.inner));
        if is_degraded {
            self.save_survivors(disk, uuid, &inner)?;
        }
        self.mount_devices(&disk.name, uuid, &inner, is_degraded)
            .inspect_err(|_| drop(self.unmount(&disk.name, uuid, false)))
    }

    fn mount_devices(
        &self,
        name: &str,
        uuid: &str,
        devices: &[&Device],
        is_degraded: bool,
    ) -> Result<(), BackendError> {
        let driver = devices[0].fstype.as_deref().and_then(driver).unwrap_or_default();
        let mut options = vec![OPTIONS.to_owned()];
        let owners = format!("uid={APP_USER},gid={APP_USER},umask=0");
        match driver {
            "btrfs" => options.extend(devices.iter().map(|device| format!("device={}", device.path))),
            // They store no owners. Only root may enter the directory above them.
            "exfat" | "vfat" | "ntfs3" => options.push(format!("{owners},iocharset=utf8")),
            _ => {}
        }
        options.extend(is_degraded.then(|| "degraded".to_owned()));
        let point = self.mounts.prepare(name)?;
        private_files::save(
            &self.note_path(name),
            &format!("{uuid} {}", private_files::random_id()?),
            0o600,
        )?;
        let mount = [
            "mount",
            "--internal-only",
            "--types",
            driver,
            "--options",
            &options.join(","),
            &devices[0].path,
            &point.to_string_lossy(),
        ];
        match (program::run_long(&DISKS, &mount, ""), fuse::find_program(driver)) {
            (Err(refusal), Some(program)) => program.mount(
                &devices[0].path,
                &point.to_string_lossy(),
                &format!("{OPTIONS},{owners}"),
                &refusal,
            ),
            (result, _) => result,
        }
    }

    pub(super) fn unmount(&self, name: &str, uuid: &str, forgets_key: bool) -> Result<(), BackendError> {
        self.mounts.unbind(name)?;
        encryption::close_all(uuid)?;
        if forgets_key {
            self.forget_key(uuid)?;
        }
        private_files::remove(&self.note_path(name))
    }
}

fn find_problem(devices: &[&Device], mounts: &[Mount]) -> Option<String> {
    let elsewhere = devices.iter().find_map(|device| device.lasting_mount_point(mounts));
    match (devices[0].fstype.as_deref(), elsewhere.filter(|point| !point.starts_with(MOUNT_ROOT))) {
        (_, Some(point)) => Some(format!(
            "It is mounted at {point}; remove it from /etc/fstab and unmount it, or use that path for a Folder instead"
        )),
        (found, _) if found.and_then(driver).is_none() => {
            Some(format!("It holds {}, which Hearth cannot mount", found.unwrap_or("no file system")))
        }
        (Some("btrfs"), _) => None,
        _ => (devices.len() > 1).then(|| describe_twins(devices)),
    }
}

pub(super) fn describe_twins(devices: &[&Device]) -> String {
    let paths = Vec::from_iter(devices.iter().map(|device| device.path.as_str()));
    format!("{} have the same UUID, so one is a copy of the other; unplug the copy", paths.join(" and "))
}
