//! How much memory and disk space the machine has left.

use hearth_agent_client::mirror::readings::Readings;
use hearth_api::usage::Capacity;
use hearth_backends::sensors::Load;
use hearth_engine::Store;

/// Caches count as free. A container reads the same figures as its host.
pub(crate) fn of_memory() -> Option<Capacity> {
    parse_meminfo(&std::fs::read_to_string("/proc/meminfo").ok()?)
}

/// The disk of the server's data directory.
pub(crate) fn of_disk(store: &Store) -> Option<Capacity> {
    store.disk_space().map(|disk| Capacity { free_bytes: disk.free_bytes, total_bytes: disk.total_bytes })
}

/// The disk of a joined machine's data directory.
pub(crate) fn disk_in(readings: &Readings) -> Option<Capacity> {
    let space = readings.space(&readings.data_dir).ok()?;
    Some(Capacity { free_bytes: space.free_bytes, total_bytes: space.total_bytes })
}

pub(crate) fn memory_in(load: &Load) -> Option<Capacity> {
    let total_bytes = load.memory_total_bytes;
    Some(Capacity { free_bytes: total_bytes.saturating_sub(load.machine.memory_bytes?), total_bytes })
}

fn parse_meminfo(text: &str) -> Option<Capacity> {
    let bytes = |name: &str| {
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.split_whitespace().next()?.parse::<u64>().ok()?.checked_mul(1024)
    };
    Some(Capacity { free_bytes: bytes("MemAvailable:")?, total_bytes: bytes("MemTotal:")? })
}

#[cfg(test)]
mod tests {
    use super::parse_meminfo;
    use hearth_api::usage::Capacity;

    #[test]
    fn caches_count_as_free_memory() {
        let memory = parse_meminfo("MemTotal:  1000 kB\nMemFree: 1 kB\nMemAvailable:  400 kB\n");
        assert_eq!(memory.map(Capacity::used_bytes), Some(600 * 1024));
        assert_eq!(parse_meminfo("MemTotal: x"), None);
    }
}
