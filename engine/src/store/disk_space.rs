//! Monitors the free space on the store's disk, and produces the warnings and errors for a disk that is running full.
//!
//! Below a floor of free space the store refuses new objects and larger changes of users. Deletions, pauses, small
//! changes and everything that controllers write still work, because users need them to free space.

use std::path::Path;

use hearth_meta::quantity::format_binary_size;
use hearth_meta::text::{Coded, Param};
use hearth_meta::{Text, text};

use super::{Inner, Store};
use crate::disk_space::DiskSpace;

/// Formats the space like `3 MiB free of 1024 GiB`.
impl std::fmt::Display for DiskSpace {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.to_text())
    }
}

impl Param for DiskSpace {
    fn coded(&self) -> Coded {
        self.to_text().coded()
    }
}

impl DiskSpace {
    fn to_text(self) -> Text {
        if self.is_out_of_inodes {
            return text!(NoFreeInodes, "no free inodes (too many files)");
        }
        text!(
            FreeOfTotal,
            "{free} free of {total}",
            free = format_binary_size(self.free_bytes),
            total = format_binary_size(self.total_bytes)
        )
    }
}

/// Reads the space of a folder's disk; tests replace [`DiskSpace::of`].
pub(super) type MeasureSpace = fn(&Path) -> std::io::Result<DiskSpace>;

impl Store {
    /// The space of the store's disk; `None` where the system cannot report it.
    pub fn disk_space(&self) -> Option<DiskSpace> {
        self.inner.disk_space()
    }

    /// Why new objects are refused, if the disk has too little free space.
    pub fn low_disk_space(&self) -> Option<Text> {
        self.inner.low_disk_space()
    }

    /// A warning, if the disk will soon be out of space or of inodes. It has no figures, which would change all the time.
    pub fn disk_space_warning(&self) -> Option<Text> {
        let folder = self.data_dir().display();
        if DiskSpace::lacks_inodes(self.data_dir()) {
            return Some(text!(
                OwnDiskLacksInodes,
                "the disk that holds {folder} has too many files: it is running out of inodes"
            ));
        }
        let space = self.disk_space().filter(DiskSpace::is_running_out);
        space.map(|_| text!(OwnDiskLow, "the disk that holds {folder} is running out of space"))
    }
}

impl Inner {
    fn disk_space(&self) -> Option<DiskSpace> {
        let measured = (self.measure_space)(self.data_dir());
        measured
            .inspect_err(|error| tracing::warn!(%error, "reading the free space of the store's disk"))
            .ok()
    }

    pub(super) fn low_disk_space(&self) -> Option<Text> {
        // Unknown is not low: if the disk is full, the write itself fails.
        let space = self.disk_space().filter(DiskSpace::is_low)?;
        if space.is_out_of_inodes {
            return Some(text!(
                OwnDiskOutOfInodes,
                "the disk that holds {folder} has run out of inodes, so no new files can be created. Delete many small \
                 files, such as a cache. You can still delete, pause and stop apps",
                folder = self.data_dir().display()
            ));
        }
        Some(text!(
            OwnDiskFull,
            "the disk that holds {folder} is nearly full ({space}), and new objects need {floor} of free space. \
             Free up space or enlarge the disk. You can still delete, pause and stop apps",
            folder = self.data_dir().display(),
            floor = space.floor_text()
        ))
    }
}

#[cfg(test)]
mod tests;
