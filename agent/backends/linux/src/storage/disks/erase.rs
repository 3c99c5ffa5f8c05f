//! Erases drives and creates a file system on them, at most once for each request.
//!
//! A file system covers its whole drive, without a partition table. Old data is not overwritten.

use std::path::PathBuf;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::disks::{ErasureState, find_confirmed};
use hearth_kinds::ErasureSpec;
use hearth_kinds::disk::check_uuid;
use hearth_meta::name::check_dns_label;

use super::devices::{Claim, Device, Devices};
use super::mirror::{self, Gap};
use super::{Machine, encryption};
use crate::base::transient::DISKS;
use crate::base::{private_files, program};

/// The texts of a receipt. Any other is a failure.
const BEGUN: &str = "begun";
const DONE: &str = "done";
const LUKS_HEADER_BYTES: u64 = 16 << 20;
const MAX_EXT4_LABEL_BYTES: usize = 16;

/// What is checked and may be erased.
struct Erasable<'a> {
    drives: Vec<&'a Device>,
    /// For a replacement, with a drive of the mirror that works.
    gap: Option<(Gap, &'a Device)>,
}

impl Machine {
    fn receipt_path(&self, uid: &str) -> Result<PathBuf, BackendError> {
        check_dns_label(uid).map_err(BackendError::Rejected)?;
        Ok(self.state_dir.join("erasures").join(uid))
    }

    pub(super) fn inspect_erasure(&self, uid: &str) -> Result<ErasureState, BackendError> {
        let memory = self.memory();
        Ok(match private_files::load(&self.receipt_path(uid)?)?.as_deref() {
            None | Some(BEGUN) if memory.in_progress.contains(uid) => ErasureState::Running,
            None => ErasureState::New,
            Some(BEGUN) => ErasureState::Interrupted,
            Some(DONE) => ErasureState::Done,
            Some(failure) => ErasureState::Failed(failure.to_owned()),
        })
    }

    pub(super) fn erase(&self, uid: &str, spec: &ErasureSpec, in_use: &[String]) -> Result<(), BackendError> {
        check_uuid(&spec.uuid).and(check_dns_label(&spec.disk)).map_err(BackendError::Rejected)?;
        while self.inspect_erasure(uid)? == ErasureState::Running {
            std::thread::sleep(Duration::from_secs(1));
        }
        // The second turn keeps two requests from choosing the same drive.
        let (_turns, receipt) = ((self.take_turn(uid)?, self.take_turn(".erase")?), self.receipt_path(uid)?);
        if private_files::load(&receipt)?.is_some() {
            return Ok(());
        }
        let devices = Devices::list()?;
        let result = match self.check_erasure(&devices, spec, in_use) {
            Err(refusal) => format!("Nothing was erased: {}", refusal.message()),
            Ok(erasable) => {
                let _claim = Claim::of(erasable.drives.iter().copied());
                private_files::save(&receipt, BEGUN, 0o600)?;
                let result = self.format(spec, &erasable);
                encryption::wait_for_udev();
                result.map_or_else(
                    |error| format!("Erasing has failed: {}", error.message()),
                    |()| DONE.to_owned(),
                )
            }
        };
        private_files::save(&receipt, &result, 0o600)
    }

    fn check_erasure<'a>(
        &self,
        devices: &'a Devices,
        spec: &ErasureSpec,
        in_use: &[String],
    ) -> Result<Erasable<'a>, BackendError> {
        let (attached, members, mut drives) =
            (devices.drives(&self.data_dir)?, devices.members(&spec.uuid), Vec::new());
        for confirmed in &spec.drives {
            let found = find_confirmed(&attached, confirmed, in_use).map_err(BackendError::Rejected)?;
            drives.extend(devices.iter().filter(|device| device.path == found.device));
        }
        let gap = spec.replacement.then(|| self.find_gap(&spec.disk, &spec.uuid, &members)).transpose()?;
        let is_encrypted = gap.as_ref().map_or(spec.encrypted, |(_, working)| working.is_encrypted());
        let header_bytes =
            if is_encrypted { encryption::check_available().map(|()| LUKS_HEADER_BYTES)? } else { 0 };
        match (&gap, drives.as_slice()) {
            (None, _) if !members.is_empty() => {
                Err(BackendError::Rejected("a file system with this UUID exists".into()))
            }
            (None, [_]) => program::require("mkfs.ext4", "e2fsprogs"),
            (None, [_, _]) => program::require("mkfs.btrfs", "btrfs-progs"),
            (Some((gap, _)), [drive]) if drive.size >= gap.bytes + header_bytes => Ok(()),
            (Some(_), [drive]) => Err(BackendError::Rejected(format!(
                "{} is smaller than the drive that it would replace",
                drive.path
            ))),
            _ => Err(BackendError::Rejected("it names too many drives, or none".into())),
        }?;
        Ok(Erasable { drives, gap })
    }

    fn format(
        &self,
        spec: &ErasureSpec,
        Erasable { drives, gap }: &Erasable<'_>,
    ) -> Result<(), BackendError> {
        let uuid = &spec.uuid;
        // wipefs opens a drive exclusively, so the kernel refuses one that has come into use since.
        drives
            .iter()
            .try_for_each(|drive| program::run_long(&DISKS, &["wipefs", "--all", &drive.path], ""))?;
        let mut with_keys =
            gap.as_ref().map(|(_, working)| *working).filter(|working| working.is_encrypted());
        let mut paths = Vec::new();
        for drive in drives {
            match with_keys {
                Some(other) => encryption::copy_header(uuid, other, drive)?,
                None if spec.encrypted && gap.is_none() => self.encrypt(uuid, with_keys.insert(drive))?,
                None => {}
            }
            if with_keys.is_some() {
                self.open_encrypted(uuid, drive)?;
            }
            paths.push(if with_keys.is_some() {
                encryption::unlocked_path(uuid, drive)
            } else {
                drive.path.clone()
            });
        }
        let label = &spec.disk[..spec.disk.len().min(MAX_EXT4_LABEL_BYTES)];
        let create = match (gap, paths.as_slice()) {
            (Some((gap, _)), _) => return mirror::start_replacement(&spec.disk, gap, &paths[0]),
            (None, [path]) => {
                vec!["mkfs.ext4", "-q", "-F", "-m", "0", "-E", "nodiscard", "-U", uuid, "-L", label, path]
            }
            (None, _) => {
                let mirrored = [
                    "mkfs.btrfs",
                    // Debian 12 defaults to the page size. A PC could not mount the 16 KiB of a Raspberry Pi 5.
                    "--sectorsize=4096",
                    "-q",
                    "-f",
                    "-K",
                    "-d",
                    "raid1",
                    "-m",
                    "raid1",
                    "-U",
                    uuid,
                    "-L",
                    &spec.disk,
                ];
                mirrored.into_iter().chain(paths.iter().map(String::as_str)).collect()
            }
        };
        let created = program::run_long(&DISKS, &create, "");
        encryption::wait_for_udev();
        created.and(encryption::close_all(uuid))
    }
}
