//! How often btrfs could not use each of its drives. The counts outlast a restart, and need Linux 5.14.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use hearth_backends::sensors::ErrorCounts;

use crate::base::kernel::{list, name_of, read_text};

/// By the number of the drive. `file_system` is a directory in `/sys/fs/btrfs`.
pub(crate) fn load_error_counts(file_system: &Path) -> io::Result<BTreeMap<String, ErrorCounts>> {
    let read = |drive: &Path| Some((name_of(drive), parse(&read_text(drive.join("error_stats"))?)));
    Ok(list(&file_system.join("devinfo"))?.iter().filter_map(|drive| read(drive)).collect())
}

fn parse(text: &str) -> ErrorCounts {
    let count = |names: &[&str]| {
        let lines = text.lines().filter_map(|line| line.split_once(' '));
        lines
            .filter(|(name, _)| names.contains(name))
            .filter_map(|(_, count)| count.parse::<u64>().ok())
            .sum()
    };
    ErrorCounts {
        failed_writes: count(&["write_errs", "flush_errs"]),
        failed_reads: count(&["read_errs"]),
        damaged_blocks: count(&["corruption_errs", "generation_errs"]),
    }
}
