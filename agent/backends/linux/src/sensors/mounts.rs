//! Reads from the kernel's table of mounts which file systems can be written.

use hearth_backends::sensors::{Mount, MountAccess};

/// Each container has several of these, and none holds data.
const VIRTUAL_FILE_SYSTEMS: [&str; 3] = ["overlay", "nsfs", "autofs"];
const SYSTEM_DIRECTORIES: [&str; 4] = ["/proc/", "/sys/", "/dev/", "/run/"];
/// Since Linux 6.15, ext4 keeps the option `rw` after an error and adds one of the other two.
const REFUSING_OPTIONS: [&str; 3] = ["ro", "emergency_ro", "shutdown"];

struct Entry<'a> {
    device: &'a str,
    point: String,
    file_system: &'a str,
    is_mounted_for_writing: bool,
    refuses_writes: bool,
}

pub(super) fn parse(table: &str) -> Vec<Mount> {
    let entries = Vec::from_iter(table.lines().filter_map(parse_line));
    let is_written = |device: &str| entries.iter().any(|it| it.device == device && it.is_mounted_for_writing);
    let holds_data = |entry: &&Entry<'_>| {
        let is_system = SYSTEM_DIRECTORIES.iter().any(|top| format!("{}/", entry.point).starts_with(top));
        entry.point == "/" || !is_system && !VIRTUAL_FILE_SYSTEMS.contains(&entry.file_system)
    };
    let describe = |entry: &Entry<'_>| Mount {
        point: entry.point.clone(),
        device: entry.device.to_owned(),
        hardware: Vec::new(),
        access: match (entry.refuses_writes, entry.is_mounted_for_writing) {
            (true, _) if is_written(entry.device) => MountAccess::Refused,
            (false, true) => MountAccess::Writable,
            _ => MountAccess::ReadOnly,
        },
    };
    entries.iter().filter(holds_data).map(describe).collect()
}

fn parse_line(line: &str) -> Option<Entry<'_>> {
    let (mount, file_system) = line.split_once(" - ")?;
    let (mut mount, mut file_system) = (mount.split(' '), file_system.split(' '));
    Some(Entry {
        device: mount.nth(2)?,
        point: mount.nth(1)?.replace("\\040", " ").replace("\\134", "\\"),
        is_mounted_for_writing: mount.next()?.starts_with("rw"),
        file_system: file_system.next()?,
        refuses_writes: file_system.nth(1)?.split(',').any(|option| REFUSING_OPTIONS.contains(&option)),
    })
}
