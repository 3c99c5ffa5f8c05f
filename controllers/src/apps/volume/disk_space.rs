//! Detects that the disk that holds one of an app's data directories is nearly full, so that users are warned before
//! the app fails to save data. Each directory is checked separately, because an app may be on another disk than Hearth
//! itself.

use hearth_backends::placement::Place;
use hearth_backends::volumes::DataDirState;
use hearth_meta::{Text, text};

use super::VolumeController;
use crate::storage::disk::Shortage;

/// A nearly full disk. It omits the amount of free space, which would change the status all the time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum LowSpace {
    /// A disk that was added to Hearth, identified by its name there.
    OnDisk(String),
    /// An unnamed disk, identified by a directory on it.
    AtPath(String),
    /// The disk has too many files.
    OutOfInodes,
}

impl VolumeController {
    /// Returns `None` if there is enough space, or if the free space is unknown. `instance` is the UID of the installed
    /// app. `was_low` is the previous result: a warning ends only at twice the threshold, so that it doesn't flap.
    pub(super) async fn low_space(
        &self,
        instance: &str,
        data_dir: &DataDirState,
        was_low: bool,
    ) -> Option<LowSpace> {
        let DataDirState::Present(dir) = data_dir else { return None };
        let space = self.backends.file_systems.space(&dir.host_path).await.ok()?;
        if Shortage::of(space, was_low)? == Shortage::Inodes {
            return Some(LowSpace::OutOfInodes);
        }
        Some(match self.backends.moves.find_placement(instance).await.map(|found| found.place) {
            Ok(Place::Disk(name)) => LowSpace::OnDisk(name),
            _ => LowSpace::AtPath(dir.host_path.clone()),
        })
    }
}

impl LowSpace {
    pub(super) fn describe(&self) -> Text {
        let disk = match self {
            Self::OnDisk(name) => text!(TheDiskNamed, "Disk {name}"),
            Self::AtPath(path) => text!(TheDiskOfPath, "The disk that holds {path}"),
            Self::OutOfInodes => return Shortage::describe_inodes(),
        };
        text!(
            DiskNearlyFull,
            "{disk} is almost full, so the app will soon be unable to save data; free up space or use a larger disk"
        )
    }
}

#[cfg(test)]
mod tests {
    use hearth_backends::file_systems::Space;

    use crate::storage::disk::Shortage;

    #[test]
    fn low_space_ends_at_twice_the_floor() {
        // The threshold for this disk is 64 MiB. The second argument of `is_low` says whether space was low before.
        let free =
            |mib: u64| Space { free_bytes: mib << 20, total_bytes: 100 << 30, is_out_of_inodes: false };
        let is_low = |space, was_low| Shortage::of(space, was_low).is_some();
        assert_eq!([63, 64, 127].map(|mib| is_low(free(mib), false)), [true, false, false]);
        assert_eq!([63, 64, 127, 128].map(|mib| is_low(free(mib), true)), [true, true, true, false]);
        assert_eq!(Shortage::of(Space { is_out_of_inodes: true, ..free(0) }, false), Some(Shortage::Inodes));
    }
}
