//! Reads and repairs a mirror of btrfs. The kernel keeps the state of a repair, so it survives this process.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;
use hearth_backends::disks::{DiskRef, DiskSource, ObservedMirror};
use hearth_backends::sensors::ErrorCounts;
use hearth_kinds::disk::{Upkeep, UpkeepStatus};
use hearth_kinds::paths::mount_point;
use hearth_meta::Time;

use super::Machine;
use super::devices::{Device, Devices, Member};
use super::mounting::describe_twins;
use super::record::Survivors;
use crate::base::hardware::error_counts::load_error_counts;
use crate::base::hardware::idle::{remember, remember_of_device};
use crate::base::kernel::name_of;
use crate::base::program;
use crate::base::transient::DISKS;

pub(super) enum Drives {
    All,
    Some,
    Unusable(String),
}

/// What btrfs has written on one of its drives.
struct Superblock {
    drive_id: String,
    drive_number: u64,
    drive_bytes: u64,
    drives: u64,
    total_bytes: u64,
}

/// The place of the missing drive of a mirror.
pub(super) struct Gap {
    number: u64,
    pub(super) bytes: u64,
}

fn list(directory: &Path) -> Result<Vec<PathBuf>, BackendError> {
    let unreadable =
        |error| BackendError::Unavailable(format!("cannot read {}: {error}", directory.display()));
    crate::base::kernel::list(directory).map(Vec::from_iter).map_err(unreadable)
}

fn read(path: PathBuf) -> String {
    std::fs::read_to_string(path).unwrap_or_default().trim().to_owned()
}

/// The directory in sysfs of the mounted btrfs that uses any of these devices.
pub(super) fn find_in_kernel(members: &[Member<'_>]) -> Result<Option<PathBuf>, BackendError> {
    Ok(list(Path::new("/sys/fs/btrfs"))?.into_iter().find(|it| !used_devices(it, members).is_empty()))
}

fn used_devices<'a>(file_system: &Path, members: &[Member<'a>]) -> Vec<&'a Device> {
    let is_used = |device: &&Device| file_system.join("devices").join(device.name()).exists();
    members.iter().filter_map(|member| member.inner).filter(is_used).collect()
}

/// The kernel flags a drive only if it was missing at the mount, not if it was pulled later.
fn lacks_drive(file_system: &Path, members: &[Member<'_>]) -> Result<bool, BackendError> {
    let is_flagged =
        list(&file_system.join("devinfo"))?.into_iter().any(|it| read(it.join("missing")) == "1");
    Ok(is_flagged || used_devices(file_system, members).len() < list(&file_system.join("devices"))?.len())
}

/// `None` unless its data is mirrored.
pub(super) fn observe(
    machine: &Machine,
    (name, uuid): (&str, &str),
    members: &[Member<'_>],
) -> Result<Option<ObservedMirror>, BackendError> {
    let Some(found) = find_in_kernel(members)?.filter(|it| it.join("allocation/data/raid1").exists()) else {
        return Ok(None);
    };
    program::require("btrfs", "btrfs-progs")?;
    // First, so that the end of one scrub is not taken for that of the next.
    let record = machine.load_record(uuid)?;
    let (point, scrub) = (mount_point(name), read_scrub_unless_idle(name, &found)?);
    let counts = read_error_counts(&found)?;
    let (is_scrubbed, mut errors) =
        (field(&scrub, "Status:") == Some("finished"), record.drive_errors.clone());
    if is_scrubbed {
        errors.end_scrub(&counts);
    }
    if errors != record.drive_errors {
        // A full system disk must not hide the mirror. The next look tries again.
        let _ = machine.update_record(uuid, |record| record.drive_errors = errors.clone());
    }
    let running = match read(found.join("exclusive_operation")).as_str() {
        "device replace" => {
            let text = program::run(&["btrfs", "replace", "status", "-1", &point], "")?;
            Some(UpkeepStatus { task: Upkeep::Replace, percent: find_percent(&text) })
        }
        "balance" => Some(UpkeepStatus { task: Upkeep::Convert, percent: None }),
        _ => (field(&scrub, "Status:") == Some("running"))
            .then(|| UpkeepStatus { task: Upkeep::Scrub, percent: find_percent(&scrub) }),
    };
    let has_single_copies = ["data", "metadata", "system"].iter().any(|kind| {
        let size = |profile| read(found.join(format!("allocation/{kind}/{profile}/total_bytes")));
        ["single", "dup"].into_iter().map(size).any(|bytes| !["", "0"].contains(&bytes.as_str()))
    });
    Ok(Some(ObservedMirror {
        lacks_drive: lacks_drive(&found, members)?,
        has_run_alone: record.survivors.is_some(),
        has_unused_drive: used_devices(&found, members).len() < members.len(),
        has_single_copies,
        running,
        scrubbed_at: record.scrub_started_at.clone().filter(|_| is_scrubbed),
        has_unrepaired_errors: errors.has_unrepaired(&counts),
        lost_blocks: field(&scrub, "Uncorrectable:").and_then(|count| count.parse().ok()).unwrap_or(0),
    }))
}

fn read_error_counts(file_system: &Path) -> Result<BTreeMap<String, ErrorCounts>, BackendError> {
    load_error_counts(file_system)
        .map_err(|error| BackendError::Unavailable(format!("cannot read {}: {error}", file_system.display())))
}

fn read_scrub(name: &str) -> Result<String, BackendError> {
    program::run(&["btrfs", "scrub", "status", &mount_point(name)], "")
}

/// btrfs reads the drives for its answer. A scrub may begin without a write to them, but not without one to this file.
fn read_scrub_unless_idle(name: &str, file_system: &Path) -> Result<String, BackendError> {
    let file = std::fs::metadata(format!("/var/lib/btrfs/scrub.status.{}", name_of(file_system)));
    let key = format!("scrub {:?}", file.and_then(|it| it.modified()).ok());
    let has_ended = |text: &String| field(text, "Status:") == Some("finished");
    remember(Path::new(&mount_point(name)), &key, || read_scrub(name), has_ended)
}

fn field<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    text.lines().find_map(|line| line.trim_start().strip_prefix(name)).map(str::trim)
}

/// The whole part of the first number that a `%` follows.
fn find_percent(text: &str) -> Option<u8> {
    let number = text.split_once('%')?.0.rsplit(|it: char| !it.is_ascii_digit() && it != '.').next()?;
    number.split('.').next()?.parse().ok()
}

fn read_superblock(device: &Device) -> Result<Superblock, BackendError> {
    program::require("btrfs", "btrfs-progs")?;
    let dump = || program::run(&["btrfs", "inspect-internal", "dump-super", &device.path], "");
    let text = remember_of_device(&device.number, "superblock", dump, |_| true)?;
    let number = |name| field(&text, name)?.parse().ok();
    let parse = || {
        Some(Superblock {
            drive_id: field(&text, "dev_item.uuid")?.to_owned(),
            drive_number: number("dev_item.devid")?,
            drive_bytes: number("dev_item.total_bytes")?,
            drives: number("num_devices")?,
            total_bytes: number("total_bytes")?,
        })
    };
    parse()
        .ok_or_else(|| BackendError::Unavailable(format!("cannot read the file system on {}", device.path)))
}

/// If each drive of a mirror were written to while the other is away, btrfs could not join them again.
pub(super) fn check_drives(
    devices: &[&Device],
    survivors: Option<&Survivors>,
) -> Result<Drives, BackendError> {
    let all = devices.iter().map(|device| read_superblock(device)).collect::<Result<Vec<_>, _>>()?;
    let has_twin = |(index, one): (usize, &Superblock)| {
        all[..index].iter().any(|it| it.drive_number == one.drive_number)
    };
    let is_outdated =
        survivors.is_some_and(|it| all.iter().all(|found| !it.drives.contains(&found.drive_id)));
    Ok(if all.iter().enumerate().any(has_twin) {
        Drives::Unusable(describe_twins(devices))
    } else if is_outdated {
        Drives::Unusable(
            "Only its drive with older data is plugged in; plug in the other one or, if that is lost, remove the Disk \
             and add it again"
                .into(),
        )
    } else if all.iter().any(|found| found.drives > all.len() as u64) {
        Drives::Some
    } else {
        Drives::All
    })
}

impl Machine {
    pub(super) fn record_loss(
        &self,
        disk: &DiskRef,
        uuid: &str,
        members: &[Member<'_>],
    ) -> Result<(), BackendError> {
        match find_in_kernel(members)? {
            Some(found) if lacks_drive(&found, members)? => {
                self.save_survivors(disk, uuid, &used_devices(&found, members))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn save_survivors(
        &self,
        disk: &DiskRef,
        uuid: &str,
        devices: &[&Device],
    ) -> Result<(), BackendError> {
        let drives = devices
            .iter()
            .map(|device| Ok(read_superblock(device)?.drive_id))
            .collect::<Result<_, BackendError>>()?;
        self.update_record(uuid, |record| {
            record.survivors = Some(Survivors { disk: disk.uid.clone(), drives })
        })
    }

    pub(super) fn start_upkeep(&self, disk: &DiskRef, task: Upkeep, now: Time) -> Result<(), BackendError> {
        let (point, devices) = (mount_point(&disk.name), Devices::list()?);
        let DiskSource::Uuid(uuid) = &disk.source else { return Err(no_mirror()) };
        let found = self.find_mirror(&disk.name, uuid, &devices.members(uuid))?;
        match task {
            Upkeep::Convert => {
                let balance =
                    ["btrfs", "balance", "start", "-dconvert=raid1,soft", "-mconvert=raid1,soft", &point];
                program::start(&DISKS, &balance, || read(found.join("exclusive_operation")) == "balance")
            }
            Upkeep::Scrub => {
                let is_running =
                    || read_scrub(&disk.name).is_ok_and(|it| field(&it, "Status:") == Some("running"));
                if self.resume_scrub(&disk.name, uuid)? {
                    return Ok(());
                }
                let counts = read_error_counts(&found)?;
                if !is_running() {
                    let started = program::start(
                        &DISKS,
                        &["btrfs", "scrub", "start", "-B", "-c", "3", &point],
                        is_running,
                    );
                    // What it has found is a result, and no failure.
                    started.or_else(|error| {
                        read_scrub(&disk.name)?.contains("Uncorrectable:").then_some(()).ok_or(error)
                    })?;
                }
                self.update_record(uuid, |record| {
                    (record.scrub_started_at, record.survivors) = (Some(now), None);
                    record.drive_errors.begin_scrub(counts);
                })
            }
            Upkeep::Replace => Err(BackendError::Rejected("only an Erasure replaces a drive".into())),
        }
    }

    /// Continues the scrub that a shutdown, a power cut or an eject has interrupted. Returns whether it did.
    fn resume_scrub(&self, name: &str, uuid: &str) -> Result<bool, BackendError> {
        let has_status = |states: [&str; 2]| {
            read_scrub(name).is_ok_and(|text| field(&text, "Status:").is_some_and(|it| states.contains(&it)))
        };
        let record = self.load_record(uuid)?;
        // A drive that has been away since may have outdated data in the part that was already checked. If a power cut
        // has damaged btrfs's status file, there is no status, and `resume` could crash.
        if record.survivors.is_some()
            || record.scrub_started_at.is_none()
            || !has_status(["interrupted", "aborted"])
        {
            return Ok(false);
        }
        let has_resumed = || has_status(["running", "finished"]);
        let resume = ["btrfs", "scrub", "resume", "-B", "-c", "3", &mount_point(name)];
        // It also exits with an error if it has found damage. If it really failed, a new scrub takes its place.
        Ok(program::start(&DISKS, &resume, has_resumed).is_ok() || has_resumed())
    }

    fn find_mirror(&self, name: &str, uuid: &str, members: &[Member<'_>]) -> Result<PathBuf, BackendError> {
        let found = find_in_kernel(members)?.filter(|it| it.join("allocation/data/raid1").exists());
        let is_mounted = self.is_mounted(name, uuid, members)?;
        found.filter(|_| is_mounted).ok_or_else(no_mirror)
    }

    /// Also returns a drive of the mirror that works.
    pub(super) fn find_gap<'a>(
        &self,
        name: &str,
        uuid: &str,
        members: &[Member<'a>],
    ) -> Result<(Gap, &'a Device), BackendError> {
        let found = self.find_mirror(name, uuid, members)?;
        let used = used_devices(&found, members);
        let present = used.iter().map(|device| read_superblock(device)).collect::<Result<Vec<_>, _>>()?;
        let numbers =
            list(&found.join("devinfo"))?.into_iter().filter_map(|it| it.file_name()?.to_str()?.parse().ok());
        let missing =
            Vec::from_iter(numbers.filter(|number| present.iter().all(|it| it.drive_number != *number)));
        let working = members.iter().find(|member| member.inner.is_some_and(|it| it.path == used[0].path));
        match (missing.as_slice(), working, read(found.join("exclusive_operation")) == "none") {
            (&[number], Some(working), true) => {
                let bytes =
                    present[0].total_bytes.saturating_sub(present.iter().map(|it| it.drive_bytes).sum());
                Ok((Gap { number, bytes }, working.device))
            }
            (_, _, false) => {
                Err(BackendError::Rejected(format!("the mirror {name} is being repaired already")))
            }
            _ => Err(BackendError::Rejected(format!(
                "the mirror {name} does not lack exactly one drive; unplug the old one first"
            ))),
        }
    }
}

/// Returns once the mirror has begun to fill the device.
pub(super) fn start_replacement(name: &str, gap: &Gap, device: &str) -> Result<(), BackendError> {
    let (number, point) = (gap.number.to_string(), mount_point(name));
    let has_begun = || {
        program::run(&["btrfs", "replace", "status", "-1", &point], "").is_ok_and(|it| it.contains("% done"))
    };
    program::start(
        &DISKS,
        &["btrfs", "replace", "start", "-B", "-f", "-r", "-K", &number, device, &point],
        has_begun,
    )
}

fn no_mirror() -> BackendError {
    BackendError::Rejected("it is no mounted mirror".into())
}

#[cfg(test)]
mod tests {
    use super::{field, find_percent};

    #[test]
    fn reads_progress_of_scrub_and_replacement() {
        let scrub = "Status:           running\nBytes scrubbed:   1.21TiB  (34.71%)\n  Uncorrectable:  2\n";
        assert_eq!((field(scrub, "Status:"), field(scrub, "Uncorrectable:")), (Some("running"), Some("2")));
        assert_eq!(find_percent(scrub), Some(34));
        assert_eq!(find_percent("0.0% done, 0 write errs, 0 uncorr. read errs"), Some(0));
        assert_eq!(find_percent("Never started"), None);
    }
}
