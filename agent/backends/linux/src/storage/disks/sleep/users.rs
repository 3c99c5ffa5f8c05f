//! Finds who has sent requests to a drive, from the bytes that the kernel counts for each control group.
//!
//! What a file system writes for itself belongs to no group, and neither do buffered writes with cgroup v1.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use hearth_backends::drive_sleep::DriveUser;

use crate::base::hardware::idle::Counts;
use crate::base::kernel::{self, name_of, read_text};

/// The top of the groups and the file with their counts, for both versions.
const HIERARCHIES: [(&str, &str); 2] =
    [("/sys/fs/cgroup", "io.stat"), ("/sys/fs/cgroup/blkio", "blkio.throttle.io_service_bytes_recursive")];

struct Ledger {
    /// The groups are read only after these have changed.
    counts: Counts,
    /// The bytes of each, and when they last grew.
    users: BTreeMap<DriveUser, (u64, Option<Instant>)>,
}

/// Each with the seconds since its last request, the latest first. `number` is that of the drive, such as `8:16`.
pub(super) fn list(number: &str, counts: Counts) -> Vec<(DriveUser, u64)> {
    static LEDGERS: Mutex<BTreeMap<String, Ledger>> = Mutex::new(BTreeMap::new());
    let mut ledgers = LEDGERS.lock().unwrap_or_else(PoisonError::into_inner);
    let ledger = match ledgers.remove(number) {
        Some(last) if last.counts == counts => last,
        last => {
            // The first look cannot tell when the bytes were counted.
            let now = last.as_ref().map(|_| Instant::now());
            let date = |(user, bytes): (DriveUser, u64)| {
                let known = last.as_ref().and_then(|last| last.users.get(&user)).copied();
                (user, known.filter(|(known, _)| *known == bytes).unwrap_or((bytes, now)))
            };
            Ledger { counts, users: read_groups(number).into_iter().map(date).collect() }
        }
    };
    let dated =
        ledger.users.iter().filter_map(|(user, (_, at))| Some((user.clone(), (*at)?.elapsed().as_secs())));
    let mut users = Vec::from_iter(dated);
    users.sort_by_key(|(_, seconds)| *seconds);
    ledgers.insert(number.to_owned(), ledger);
    users
}

fn read_groups(number: &str) -> BTreeMap<DriveUser, u64> {
    let mut users = BTreeMap::new();
    for (top, file) in HIERARCHIES {
        let top = Path::new(top);
        let below = |parent: &str| kernel::list(&top.join(parent)).unwrap_or_default();
        for group in below("system.slice").into_iter().chain(below("docker")).chain([top.join("user.slice")])
        {
            let bytes = read_text(group.join(file)).map_or(0, |text| parse_bytes(&text, number));
            if let Some(user) = identify(&name_of(&group)).filter(|_| bytes > 0) {
                *users.entry(user).or_default() += bytes;
            }
        }
    }
    users
}

fn parse_bytes(text: &str, number: &str) -> u64 {
    let lines = text.lines().filter_map(|line| line.split_once(' ')).filter(|(device, _)| *device == number);
    let of_line = |line: &str| -> u64 {
        let fields =
            line.split(' ').filter_map(|it| it.strip_prefix("rbytes=").or(it.strip_prefix("wbytes=")));
        fields.chain(line.strip_prefix("Total ")).filter_map(|it| it.parse::<u64>().ok()).sum()
    };
    lines.map(|(_, line)| of_line(line)).sum()
}

/// `None` for the programs that serve a file system, such as mergerfs, whose requests are those of others.
fn identify(group: &str) -> Option<DriveUser> {
    let id = group.trim_start_matches("docker-").trim_end_matches(".scope");
    Some(match group {
        _ if id.len() == 64 && id.bytes().all(|it| it.is_ascii_hexdigit()) => DriveUser::Container(id.into()),
        _ if group.starts_with("hearth-disks-") || group.starts_with("hearth-file-system-") => return None,
        "smbd.service" => DriveUser::Samba,
        "hearth-minidlna.service" => DriveUser::Unit("minidlna".into()),
        _ if group.starts_with("hearth-") => DriveUser::Hearth,
        _ => DriveUser::Unit(group.trim_end_matches(".service").into()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_the_bytes_of_one_drive_in_both_versions() {
        let unified =
            "8:1 rbytes=1 wbytes=2 rios=1\n8:16 rbytes=4096 wbytes=512 rios=1 wios=1 dbytes=7 dios=1";
        let legacy =
            "8:16 Read 4096\n8:16 Write 512\n8:16 Sync 4608\n8:16 Total 4608\n8:1 Total 3\nTotal 4611";
        assert_eq!([unified, legacy].map(|text| parse_bytes(text, "8:16")), [4608, 4608]);
        let id = "0a".repeat(32);
        assert_eq!(identify(&format!("docker-{id}.scope")), Some(DriveUser::Container(id)));
        assert_eq!(identify("hearth-disks-812-3.service"), None);
    }
}
