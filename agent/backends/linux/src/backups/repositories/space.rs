//! Compares the space that a restore needs with what its disks have free. Its plan uses the same comparison.

use std::io::{self, ErrorKind};
use std::os::fd::BorrowedFd;

use hearth_backends::BackendError;
use hearth_backends::moves::Moved;
use hearth_backends::placement::Place;
use hearth_backends::restore_space::{DiskName, RequiredSpace, SpaceDestination, SpaceQuery};
use hearth_backends::snapshots::rounded_up;
use hearth_kinds::paths::split_path;
use hearth_trees::directory::Directory;
use hearth_trees::walk;

use super::Machine;
use super::demand::{Bytes, Demand};
use super::diagnosis::Failure;
use super::outline::{Outline, Scope};
use super::restic::Restic;
use super::view::Access;
use crate::base::hardware::table::MountTable;
use crate::base::room::{self, FileSystemId};
use crate::storage::disks;

/// Stays free, so that the apps and the store go on working.
const MAX_RESERVE_BYTES: u64 = 64 << 20;
/// Stays free while a file is briefly on one disk twice, in the staging directory and in its place.
const BRIEF_RESERVE_BYTES: u64 = 1 << 20;

/// A file system that a restore writes to, as it was when the restore began.
#[derive(Clone)]
pub(super) struct Room {
    disk: DiskName,
    id: FileSystemId,
    reserve: u64,
    /// Without the reserve. `None` for a NAS that reports no size.
    free_bytes: Option<u64>,
    /// How much can be written before the recycle bins are purged.
    usable_bytes: u64,
    /// Whether files may take less space than their length.
    compresses: bool,
}

impl Room {
    /// Fails with [`ErrorKind::StorageFull`] if writing this much more would use up the reserve.
    pub(super) fn check(&self, directory: BorrowedFd<'_>, bytes: u64) -> io::Result<()> {
        let space = room::space_of(&rustix::fs::fstatvfs(directory)?);
        if space.total_bytes > 0 && space.free_bytes < self.reserve.saturating_add(bytes) {
            return Err(ErrorKind::StorageFull.into());
        }
        Ok(())
    }

    /// What is left after writing this much.
    pub(super) fn spare_bytes(&self, bytes: u64) -> u64 {
        self.free_bytes.map_or(u64::MAX, |free| free.min(self.usable_bytes)).saturating_sub(bytes)
    }

    /// Names the disk if the error says that it is full.
    pub(super) fn explain(&self, error: io::Error) -> Failure {
        match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => self.no_room(),
            _ => error.into(),
        }
    }

    pub(super) fn no_room(&self) -> Failure {
        let bins = if Some(self.usable_bytes) < self.free_bytes { " or empty its recycle bins" } else { "" };
        Failure::Other(format!(
            "Not enough free space on {} for the restored data; free up space there{bins}, and restore again",
            self.disk
        ))
    }

    pub(super) fn no_room_beside_bins(&self) -> Failure {
        Failure::Other(format!(
            "Restoring this data would purge the recycle bins on {}; free up space there or empty the bins, and restore again",
            self.disk
        ))
    }

    fn require(&self, bytes: Bytes) -> Option<RequiredSpace> {
        Some(RequiredSpace {
            disk: self.disk.clone(),
            min_bytes: if self.compresses { 0 } else { bytes.min },
            max_bytes: bytes.max,
            free_bytes: self.free_bytes?.min(self.usable_bytes),
        })
    }

    /// Fails if these bytes certainly do not fit.
    pub(super) fn refuse_shortage(&self, bytes: Bytes) -> Result<(), Failure> {
        let Some(RequiredSpace { disk, min_bytes, free_bytes, .. }) =
            self.require(bytes).filter(|space| space.min_bytes > space.free_bytes)
        else {
            return Ok(());
        };
        if Some(min_bytes) <= self.free_bytes {
            return Err(self.no_room_beside_bins());
        }
        Err(Failure::Other(format!(
            "Not enough free space on {disk}: the restore needs {}; free up at least {} there or restore fewer files",
            rounded_up(min_bytes),
            rounded_up(min_bytes - free_bytes)
        )))
    }
}

/// The file systems that the files of a restore pass through.
pub(super) struct Rooms {
    pub(super) staging: Room,
    pub(super) destination: Room,
    /// Whether staged files get to their place by a rename.
    pub(super) can_move: bool,
}

impl Rooms {
    fn distribute(&self, Demand { growth, largest, largest_written }: &Demand) -> Vec<(&Room, Bytes)> {
        let Self { staging, destination, can_move } = self;
        let growth = growth.at_least(*largest_written);
        if *can_move {
            vec![(destination, growth.at_least(*largest))]
        } else if staging.id == destination.id {
            let borrowed = staging.reserve.saturating_sub(destination.reserve);
            vec![(destination, growth.plus(largest.minus(borrowed)).at_least(*largest))]
        } else {
            vec![(destination, growth), (staging, *largest)]
        }
    }

    pub(super) fn spare_staging_bytes(&self, demand: &Demand) -> u64 {
        let on_staging = self.distribute(demand).into_iter().find(|(room, _)| room.id == self.staging.id);
        self.staging.spare_bytes(on_staging.map_or(0, |(_, bytes)| bytes.max))
    }

    pub(super) fn refuse_shortage(&self, demand: &Demand) -> Result<(), Failure> {
        self.distribute(demand).into_iter().try_for_each(|(room, bytes)| room.refuse_shortage(bytes))
    }
}

impl Machine {
    pub(super) fn find_room(&self, directory: &Directory) -> Result<Room, Failure> {
        let id = FileSystemId::of(directory.fd()).map_err(io::Error::from)?;
        let path = directory.path().components().as_path().to_string_lossy();
        let disk = match split_path(&path) {
            _ if Ok(id) == FileSystemId::of(self.open_root()?.fd()) => DiskName::System,
            Some((name, _)) => DiskName::Disk(name.to_owned()),
            None => DiskName::Path(path.to_string()),
        };
        let space = room::space_of(&rustix::fs::fstatvfs(directory.fd()).map_err(io::Error::from)?);
        // A data disk may have been nearly full with the same files, and small restores have to work on any disk.
        let share = if disk == DiskName::System { 20 } else { 200 };
        let reserve = MAX_RESERVE_BYTES.min(space.total_bytes / share).min(space.free_bytes / 2);
        let compresses = MountTable::load()?.find(directory.path()).is_some_and(|mount| {
            mount.file_system == "zfs" || mount.options.iter().any(|option| option.starts_with("compress"))
        });
        let free_bytes = (space.total_bytes > 0).then(|| space.free_bytes - reserve);
        Ok(Room {
            disk,
            id,
            reserve,
            free_bytes,
            usable_bytes: room::usable_bytes(directory.fd())?,
            compresses,
        })
    }

    pub(super) fn find_rooms(&self, destination: &Directory) -> Result<Rooms, Failure> {
        let root = self.open_root()?;
        let can_move = walk::is_same_mount(root.fd(), destination.fd())?;
        let (staging, mut destination) = (self.find_room(&root)?, self.find_room(destination)?);
        if !can_move && staging.id == destination.id {
            destination.reserve = destination.reserve.min(BRIEF_RESERVE_BYTES);
        }
        Ok(Rooms { staging, destination, can_move })
    }

    pub(super) fn measure(
        &self,
        restic: &Restic<'_>,
        query: &SpaceQuery,
    ) -> Result<Vec<RequiredSpace>, Failure> {
        let (live, place) = match &query.destination {
            SpaceDestination::Existing(data) => self.find_live(data)?,
            SpaceDestination::New(place) => (None, place.clone()),
        };
        let rooms = match (&live, place.disk()) {
            (Some(live), _) => self.find_rooms(live)?,
            (None, None) => self.find_rooms(&self.open_root()?)?,
            (None, Some(disk)) => {
                let absent = || BackendError::Failed(format!("Disk {disk} is not mounted"));
                self.find_rooms(&disks::open_top(disk)?.ok_or_else(absent)?)?
            }
        };
        let view = live.as_ref().map(|live| self.views.of_directory(live, Access::Read)).transpose()?;
        let SpaceQuery { snapshot, selection, downloaded, replaces_changed, .. } = query;
        let live = view.as_ref().map(|view| view.path());
        let scope = Scope {
            snapshot,
            path: "",
            selection,
            live: live.as_deref(),
            downloaded,
            replaces_changed: *replaces_changed,
        };
        let Outline { demand, problem, .. } = Outline::read(restic, scope)?;
        if let Some(problem) = problem {
            return Err(Failure::Other(format!("The backup's file list cannot be read: {problem}")));
        }
        Ok(rooms.distribute(&demand).into_iter().filter_map(|(room, bytes)| room.require(bytes)).collect())
    }

    /// The directory that corresponds to the item's data, if it exists, and its place.
    fn find_live(&self, data: &Moved) -> Result<(Option<Directory>, Place), BackendError> {
        match data {
            Moved::AppData(instance) => {
                let movable = self.volumes.disk.movable(instance)?;
                let place = movable.find_place()?;
                Ok((movable.find(&place)?, place))
            }
            Moved::Folder(folder) => {
                let live = match self.folders.open_for_backup(folder) {
                    Err(BackendError::NotFound(_)) if folder.path.is_none() => None,
                    opened => Some(opened?),
                };
                Ok((live, self.folders.movable(folder).find_place()?))
            }
        }
    }
}
