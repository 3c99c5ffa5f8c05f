//! Reads the kernel's counters of the machine and of containers.
//!
//! Docker has the same figures, but three programs work on each of its answers. That is too much for every container in
//! every minute.

use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use hearth_backends::sensors::{Counters, Load};

use crate::base::kernel::{list, name_of, read_text};

/// `/proc/stat` counts in hundredths of a second, and `/sys/block` in sectors of this size, on every machine.
const TICK_NANOS: u64 = 10_000_000;
const SECTOR_BYTES: u64 = 512;
const VIRTUAL_INTERFACES: [&str; 4] = ["lo", "veth", "br-", "docker"];

pub(super) fn read(containers: &[String]) -> io::Result<Load> {
    let (stat, (available, total)) = (std::fs::read_to_string("/proc/stat")?, read_memory()?);
    let (read_bytes, written_bytes) = read_disks().unzip();
    let (received_bytes, sent_bytes) = read_machine_network().unzip();
    let memory_bytes = Some(total.saturating_sub(available));
    let processor_nanos = parse_busy_ticks(&stat).map(|ticks| ticks * TICK_NANOS);
    let of_container = |id: &String| Some((id.clone(), read_container(Path::new("/sys/fs/cgroup"), id)?));
    Ok(Load {
        processors: stat
            .lines()
            .skip(1)
            .filter(|line| line.starts_with("cpu"))
            .count()
            .try_into()
            .unwrap_or(1),
        memory_total_bytes: total,
        machine: Counters {
            processor_nanos,
            memory_bytes,
            read_bytes,
            written_bytes,
            received_bytes,
            sent_bytes,
        },
        containers: containers.iter().filter_map(of_container).collect(),
    })
}

/// The available and the total memory, in bytes.
pub(super) fn read_memory() -> io::Result<(u64, u64)> {
    let text = std::fs::read_to_string("/proc/meminfo")?;
    let bytes = |name| find_number(&text, name).map(|kibibytes| kibibytes * 1024);
    bytes("MemAvailable:")
        .zip(bytes("MemTotal:"))
        .ok_or_else(|| io::Error::other("/proc/meminfo is incomplete"))
}

/// The number after a name at the start of a line.
fn find_number(text: &str, name: &str) -> Option<u64> {
    let mut lines = text.lines().map(str::split_ascii_whitespace);
    lines.find_map(|mut words| (words.next()? == name).then(|| words.next()?.parse().ok())?)
}

fn numbers(text: &str) -> Vec<u64> {
    text.split_ascii_whitespace().filter_map(|word| word.parse().ok()).collect()
}

fn sum(pairs: impl Iterator<Item = (u64, u64)>) -> Option<(u64, u64)> {
    pairs.reduce(|total, pair| (total.0 + pair.0, total.1 + pair.1))
}

/// Everything but idling, waiting for a disk, and the time that other virtual machines took.
fn parse_busy_ticks(stat: &str) -> Option<u64> {
    let [user, nice, system, _, _, interrupts, soft_interrupts, ..] = numbers(stat.lines().next()?)[..]
    else {
        return None;
    };
    Some(user + nice + system + interrupts + soft_interrupts)
}

/// Arrays and encrypted disks have no device of their own, and would count everything twice.
fn read_disks() -> Option<(u64, u64)> {
    let disks = list(Path::new("/sys/block")).ok()?.into_iter().filter(|disk| disk.join("device").exists());
    sum(disks.filter_map(|disk| {
        let fields = numbers(&read_text(disk.join("stat"))?);
        Some((fields.get(2)? * SECTOR_BYTES, fields.get(6)? * SECTOR_BYTES))
    }))
}

/// A machine that is a container itself has no network card.
fn read_machine_network() -> Option<(u64, u64)> {
    let interfaces = list(Path::new("/sys/class/net")).ok()?;
    let cards =
        Vec::from_iter(interfaces.iter().filter(|it| it.join("device").exists()).map(|it| name_of(it)));
    let table = read_text("/proc/net/dev")?;
    parse_traffic(&table, |name| cards.iter().any(|card| card == name))
        .or_else(|| parse_traffic(&table, |name| !VIRTUAL_INTERFACES.iter().any(|it| name.starts_with(it))))
}

fn parse_traffic(table: &str, is_counted: impl Fn(&str) -> bool) -> Option<(u64, u64)> {
    let rows =
        table.lines().filter_map(|line| line.split_once(':')).filter(|(name, _)| is_counted(name.trim()));
    sum(rows.filter_map(|(_, row)| {
        let fields = numbers(row);
        Some((*fields.first()?, *fields.get(8)?))
    }))
}

pub(super) fn read_container(cgroups: &Path, id: &str) -> Option<Counters> {
    if id.len() != 64 || !id.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        return None;
    }
    // Docker's two drivers each have their place.
    let places = [format!("system.slice/docker-{id}.scope"), format!("docker/{id}")];
    let (counters, group) = places.iter().find_map(|place| {
        read_unified_group(cgroups.join(place)).or_else(|| read_legacy_groups(cgroups, place))
    })?;
    let (received_bytes, sent_bytes) = read_container_network(&group).unzip();
    Some(Counters { received_bytes, sent_bytes, ..counters })
}

fn read_unified_group(group: PathBuf) -> Option<(Counters, PathBuf)> {
    let processor_nanos =
        find_number(&read_text(group.join("cpu.stat"))?, "usage_usec").map(|time| time * 1000);
    let transfers = read_text(group.join("io.stat"));
    // An encrypted disk or an array is listed beside the disks below it, with the same bytes.
    let bytes = |name: &str| {
        let fields = transfers.as_deref()?.split_ascii_whitespace();
        Some(fields.filter_map(|field| field.strip_prefix(name)?.parse().ok()).max().unwrap_or(0))
    };
    let memory_bytes = read_group_memory(&group, "memory.current", "inactive_file");
    let (read_bytes, written_bytes) = (bytes("rbytes="), bytes("wbytes="));
    Some((
        Counters { processor_nanos, memory_bytes, read_bytes, written_bytes, ..Counters::default() },
        group,
    ))
}

fn read_legacy_groups(cgroups: &Path, place: &str) -> Option<(Counters, PathBuf)> {
    let group = |controller: &str| cgroups.join(controller).join(place);
    let processor_nanos = read_text(group("cpuacct").join("cpuacct.usage"))?.parse().ok();
    let transfers = read_text(group("blkio").join("blkio.throttle.io_service_bytes"));
    let bytes = |name: &str| {
        let counts = transfers.as_deref()?.lines().filter_map(|line| line.split_once(name)?.1.parse().ok());
        Some(counts.max().unwrap_or(0))
    };
    let memory_bytes = read_group_memory(&group("memory"), "memory.usage_in_bytes", "total_inactive_file");
    let (read_bytes, written_bytes) = (bytes(" Read "), bytes(" Write "));
    let counters =
        Counters { processor_nanos, memory_bytes, read_bytes, written_bytes, ..Counters::default() };
    Some((counters, group("cpuacct")))
}

fn read_group_memory(group: &Path, total: &str, cache: &str) -> Option<u64> {
    let total: u64 = read_text(group.join(total))?.parse().ok()?;
    Some(total.saturating_sub(find_number(&read_text(group.join("memory.stat"))?, cache)?))
}

/// The traffic of a container on the host's network cannot be separated from that of the machine.
fn read_container_network(group: &Path) -> Option<(u64, u64)> {
    let process = Path::new("/proc").join(read_text(group.join("cgroup.procs"))?.lines().next()?);
    let namespace = |process: &Path| Some(process.join("ns/net").metadata().ok()?.ino());
    if namespace(&process)? == namespace(Path::new("/proc/self"))? {
        return None;
    }
    parse_traffic(&read_text(process.join("net/dev"))?, |name| name != "lo")
}
