//! The free space of the store's disk.
//!
//! Below a floor of free space the store refuses new objects and larger changes of users. Deletions, pauses, small
//! changes and everything that controllers write still work, because people need them to free space.

use std::path::Path;

use rustix::fs::statvfs;

use super::{Inner, Store};

const MIB: u64 = 1 << 20;
/// The floor on a disk of usual size.
const FLOOR: u64 = 64 * MIB;
/// On a small disk the floor is this part of its size.
const SMALL_DISK_PART: u64 = 16;

/// The space of the disk that holds a folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    pub free_bytes: u64,
    pub total_bytes: u64,
}

impl DiskSpace {
    /// Reads the space of the disk that holds `folder`.
    ///
    /// # Errors
    /// The error of `statvfs`.
    pub fn of(folder: &Path) -> std::io::Result<Self> {
        let found = statvfs(folder)?;
        // Without free inodes no file can be created. File systems without a limit report 0 of 0.
        let free_blocks = if found.f_files == 0 || found.f_favail > 0 { found.f_bavail } else { 0 };
        Ok(Self {
            free_bytes: free_blocks.saturating_mul(found.f_frsize),
            total_bytes: found.f_blocks.saturating_mul(found.f_frsize),
        })
    }

    /// The free space, in bytes, below which new objects are refused.
    pub fn floor_bytes(&self) -> u64 {
        FLOOR.min(self.total_bytes / SMALL_DISK_PART)
    }

    /// Whether the free space is below the floor.
    pub fn is_low(&self) -> bool {
        self.free_bytes < self.floor_bytes()
    }

    /// Whether it is time to warn: below a tenth of a small disk, 5 GiB of a medium one, or a fiftieth of a large one.
    pub fn is_running_out(&self) -> bool {
        self.free_bytes < (self.total_bytes / 10).min(5 << 30).max(self.total_bytes / 50)
    }

    /// Whether the disk that holds `folder` has less than a twentieth of its inodes left.
    pub fn lacks_inodes(folder: &Path) -> bool {
        statvfs(folder).is_ok_and(|disk| disk.f_favail < disk.f_files / 20)
    }

    /// The floor for people, such as `64 MiB`.
    pub fn floor_text(&self) -> String {
        size_text(self.floor_bytes())
    }
}

/// Such as `3 MiB free of 1024 GiB`.
impl std::fmt::Display for DiskSpace {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} free of {}", size_text(self.free_bytes), size_text(self.total_bytes))
    }
}

fn size_text(bytes: u64) -> String {
    match bytes / MIB {
        0 => format!("{} KiB", bytes >> 10),
        mib if mib < 10 << 10 => format!("{mib} MiB"),
        mib => format!("{} GiB", mib >> 10),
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
    pub fn low_disk_space(&self) -> Option<String> {
        self.inner.low_disk_space()
    }

    /// A warning, if the disk will soon be out of space or of inodes. It has no figures, which would change all the time.
    pub fn disk_space_warning(&self) -> Option<String> {
        let folder = self.data_dir().display();
        if DiskSpace::lacks_inodes(self.data_dir()) {
            return Some(format!("the disk of {folder} has too many files: it is running out of inodes"));
        }
        let space = self.disk_space().filter(DiskSpace::is_running_out);
        space.map(|_| format!("the disk of {folder} is running out of space"))
    }
}

impl Inner {
    fn disk_space(&self) -> Option<DiskSpace> {
        let measured = (self.measure_space)(self.data_dir());
        measured
            .inspect_err(|error| tracing::warn!(%error, "reading the free space of the store's disk"))
            .ok()
    }

    pub(super) fn low_disk_space(&self) -> Option<String> {
        // Unknown is not low: if the disk is full, the write itself fails.
        let space = self.disk_space().filter(DiskSpace::is_low)?;
        Some(format!(
            "the disk of {} is nearly full ({space}), and new objects need {} of free space; delete files there or \
             enlarge the disk; deleting, pausing and stopping apps still works",
            self.data_dir().display(),
            space.floor_text()
        ))
    }
}

#[cfg(test)]
mod tests;
