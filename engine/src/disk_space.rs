//! Measures a disk's free space, and defines the thresholds at which Hearth warns or refuses new objects.

use std::path::Path;

use hearth_meta::quantity::format_binary_size;
use rustix::fs::statvfs;

pub(crate) const MIB: u64 = 1 << 20;
/// The minimum free space (the floor) on a normal-sized disk.
const FLOOR: u64 = 64 * MIB;
/// On a small disk, the floor is the disk size divided by this number.
pub(crate) const SMALL_DISK_DIVISOR: u64 = 16;

/// The space of the disk that holds a folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    pub free_bytes: u64,
    pub total_bytes: u64,
    /// Whether no file can be created for lack of inodes. `free_bytes` is 0 then.
    pub is_out_of_inodes: bool,
}

impl DiskSpace {
    /// Reads the space of the disk that holds `folder`.
    ///
    /// # Errors
    /// The error of `statvfs`.
    pub fn of(folder: &Path) -> std::io::Result<Self> {
        let found = statvfs(folder)?;
        // Without free inodes no file can be created. File systems without a limit report 0 of 0.
        let is_out_of_inodes = found.f_files > 0 && found.f_favail == 0;
        let free_blocks = if is_out_of_inodes { 0 } else { found.f_bavail };
        Ok(Self {
            is_out_of_inodes,
            free_bytes: free_blocks.saturating_mul(found.f_frsize),
            total_bytes: found.f_blocks.saturating_mul(found.f_frsize),
        })
    }

    /// The free space, in bytes, below which new objects are refused.
    pub fn floor_bytes(&self) -> u64 {
        FLOOR.min(self.total_bytes / SMALL_DISK_DIVISOR)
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

    /// Formats the floor for display, such as `64 MiB`.
    pub fn floor_text(&self) -> String {
        format_binary_size(self.floor_bytes())
    }
}
