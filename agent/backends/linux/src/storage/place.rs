//! Records where a folder or the data of an app is, and where a move has a copy of it.
//!
//! ```text
//! DATA/folders/NAMESPACE/NAME                  the directory, unless the next line exists
//!                        .place.NAME           -> the name of its Disk
//!                        .copy.NAME.PLACE      -> a random token
//!                        .left.NAME.PLACE      -> when the last pass away from that place began
//! DISK/hearth-data/folders/NAMESPACE/NAME      the directory on a Disk; `combined` instead of `folders` on a combined one
//!                               .token.NAME    -> the same token, if this is a copy
//! ```
//!
//! For an app the two parents are `DATA/instances/INSTANCE` and `DISK/hearth-data/apps/INSTANCE`, and the name is `data`.
//! What an earlier release has put into `DISK/hearth` stays there until it moves away.
//!
//! A directory is overwritten or deleted only if both tokens agree, so another disk of the same name is safe, and so are
//! the files of another installation. The records are symbolic links, which can be written on a full disk.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::folders::FolderRef;
use hearth_backends::placement::{Place, Placement};
use hearth_kinds::paths::mount_point;
use hearth_trees::directory::{Directory, FUSE, Lookup, create_root, file_system_type, flush, has_files};
use hearth_trees::error::{ReadResultExt, WriteResultExt};
use rustix::fs::AtFlags;
use rustix::io::Errno;

use crate::base::private_files;
use crate::storage::disks;
use crate::storage::disks::layout::{APPS, COMBINED, DATA, FOLDERS, FORMER_DATA};

pub(crate) const KEPT_DIR: &str = ".hearth-kept";

/// Represents the data directory in a file name. No Disk can have this name.
const DATA_DIRECTORY: &str = "-";

type Enter = fn(&Directory, &str) -> Result<Lookup, BackendError>;

/// The place that each closed directory is about to switch to. A new process starts with none.
pub(crate) type Closed = Arc<Mutex<BTreeMap<PathBuf, Place>>>;

/// A directory that can be on any Disk.
#[derive(Clone)]
pub(crate) struct Movable {
    /// Its parent in the data directory, which has the records.
    records: PathBuf,
    /// Its parent on a Disk, below `hearth-data`.
    area: &'static str,
    group: String,
    pub(crate) name: String,
    closed: Closed,
}

fn read_link(directory: &Directory, name: &str) -> Result<Option<String>, BackendError> {
    match rustix::fs::readlinkat(directory.fd(), name, []) {
        Err(Errno::NOENT) => Ok(None),
        other => {
            Ok(Some(other.map_read_error("read", &directory.path_of(name))?.to_string_lossy().into_owned()))
        }
    }
}

/// Creates, replaces or removes a link, atomically and durably.
fn set_link(directory: &Directory, name: &str, target: Option<&str>) -> Result<(), BackendError> {
    let (fd, unfinished) = (directory.fd(), format!(".new{name}"));
    let remove = |name: &str| {
        rustix::fs::unlinkat(fd, name, AtFlags::empty())
            .or_else(|it| (it == Errno::NOENT).then_some(()).ok_or(it))
    };
    match target {
        Some(target) => remove(&unfinished)
            .and_then(|()| rustix::fs::symlinkat(target, fd, &unfinished))
            .and_then(|()| rustix::fs::renameat(fd, &unfinished, fd, name)),
        None => remove(name),
    }
    .map_write_error("write", &directory.path_of(name))?;
    flush(directory)
}

/// The names in this directory of records that are on a Disk.
pub(crate) fn list_moved(records: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(records).into_iter().flatten().flatten();
    entries
        .filter_map(|entry| Some(entry.file_name().to_str()?.strip_prefix(".place.")?.to_owned()))
        .collect()
}

pub(crate) fn descend(
    top: Option<Directory>,
    names: &[&str],
    enter: Enter,
) -> Result<Option<Directory>, BackendError> {
    names.iter().try_fold(top, |parent, name| {
        Ok(parent.map(|it| enter(&it, name)).transpose()?.and_then(Lookup::into_directory))
    })
}

impl Movable {
    pub(crate) fn of_folder(records: PathBuf, folder: &FolderRef, closed: Closed) -> Self {
        Self { records, area: FOLDERS, group: folder.namespace.clone(), name: folder.name.clone(), closed }
    }

    pub(crate) fn of_app(instances: &Path, instance: &str, closed: Closed) -> Self {
        Self {
            records: instances.join(instance),
            area: APPS,
            group: instance.into(),
            name: "data".into(),
            closed,
        }
    }

    pub(crate) fn is_app(&self) -> bool {
        self.area == APPS
    }

    /// Identifies it among those that are closed.
    pub(crate) fn key(&self) -> PathBuf {
        self.records.join(&self.name)
    }

    pub(crate) fn all_closed(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Place>> {
        self.closed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn closed_for(&self) -> Option<Place> {
        self.all_closed().get(&self.key()).cloned()
    }

    pub(crate) fn placement(&self) -> Result<Placement, BackendError> {
        // In this order, so that what has just switched is never reported open in its old place.
        let closed_for = self.closed_for();
        let place = self.find_place()?;
        let at_home = (place == Place::DataDirectory).then(|| self.find(&place)).transpose()?;
        let is_empty = match at_home {
            Some(None) => true,
            // Even an empty data directory has a marker that must not be lost.
            Some(Some(directory)) if self.is_app() => directory.entries()?.is_empty(),
            Some(Some(directory)) => !has_files(&directory)?,
            None => false,
        };
        Ok(Placement { place, is_empty, copies: self.list_copies()?, closed_for })
    }

    pub(crate) fn copy_name(&self, place: &Place) -> String {
        format!(".copy.{}.{}", self.name, place.disk().unwrap_or(DATA_DIRECTORY))
    }

    fn token_name(&self) -> String {
        format!(".token.{}", self.name)
    }

    fn find_records(&self) -> Result<Option<Directory>, BackendError> {
        match Directory::open_root(&self.records) {
            Err(Errno::NOENT | Errno::NOTDIR) => Ok(None),
            other => other.map(Some).map_read_error("open", &self.records),
        }
    }

    fn ensure_records(&self) -> Result<Directory, BackendError> {
        create_root(&self.records)?;
        Directory::open_root(&self.records).map_write_error("open", &self.records)
    }

    pub(crate) fn find_place(&self) -> Result<Place, BackendError> {
        let link = self.find_records()?.map(|records| read_link(&records, &format!(".place.{}", self.name)));
        Ok(Place::of(link.transpose()?.flatten().as_deref()))
    }

    /// The moment at which a move takes effect.
    pub(crate) fn set_place(&self, place: &Place) -> Result<(), BackendError> {
        set_link(&self.ensure_records()?, &format!(".place.{}", self.name), place.disk())
    }

    /// Removes all records, and no files. A copy on a Disk keeps its token, so that it is never taken for whole.
    pub(crate) fn forget(&self) -> Result<(), BackendError> {
        let present = self.find_place()?;
        // The place last, or a crash could leave its directory marked as a copy.
        for place in self.list_copies()? {
            let is_in_use_next = place == present || place == Place::DataDirectory;
            let parent = self.find_parent(&place, Directory::find)?.filter(|_| is_in_use_next);
            if let Some(parent) = parent.as_ref().filter(|_| place != present)
                && self.is_copy(&place, parent)?
            {
                self.set_aside(parent)?;
            }
            self.unmark_copy(&place, parent.as_ref())?;
        }
        if present == Place::DataDirectory { Ok(()) } else { self.set_place(&Place::DataDirectory) }
    }

    /// A copy may be all that is left of a lost disk, so it is kept under another name.
    fn set_aside(&self, parent: &Directory) -> Result<(), BackendError> {
        let id = private_files::random_id()?;
        for name in [self.name.as_str()].into_iter().chain(self.is_app().then_some(SNAPSHOTS_DIR)) {
            match rustix::fs::renameat(parent.fd(), name, parent.fd(), format!("{name}_unfinished_{id}")) {
                Err(Errno::NOENT) => {}
                other => other.map_write_error("rename", &parent.path_of(name))?,
            }
        }
        Ok(())
    }

    /// Whether any installation has marked the directory in `parent` as a copy.
    pub(crate) fn has_token(&self, parent: &Directory) -> Result<bool, BackendError> {
        Ok(read_link(parent, &self.token_name())?.is_some())
    }

    pub(crate) fn list_copies(&self) -> Result<Vec<Place>, BackendError> {
        let entries = self.find_records()?.map(|records| records.entries()).transpose()?.unwrap_or_default();
        let prefix = format!(".copy.{}.", self.name);
        let names = entries.iter().filter_map(|entry| entry.name.to_str().ok()?.strip_prefix(&prefix));
        Ok(names.map(|name| Place::of(Some(name).filter(|name| *name != DATA_DIRECTORY))).collect())
    }

    /// Where the directory is or would be, for messages.
    pub(crate) fn path_in(&self, place: &Place) -> PathBuf {
        let on_disk = |disk| Path::new(&mount_point(disk)).join(DATA).join(self.area).join(&self.group);
        place.disk().map_or_else(|| self.records.clone(), on_disk).join(&self.name)
    }

    /// `None` if it or its disk is missing.
    pub(crate) fn find(&self, place: &Place) -> Result<Option<Directory>, BackendError> {
        descend(self.find_parent(place, Directory::find)?, &[&self.name], Directory::find)
    }

    /// The directory above it; `None` if that or its disk is missing.
    pub(crate) fn find_parent(&self, place: &Place, enter: Enter) -> Result<Option<Directory>, BackendError> {
        let Some(disk) = place.disk() else { return self.find_records() };
        let Some(top) = disks::open_top(disk)? else { return Ok(None) };
        // A combined disk shows what its parts hold, and a folder may move from a part to the whole.
        let area = if file_system_type(&top)? == FUSE { COMBINED } else { self.area };
        if self.is_app() && (area != APPS || hearth_trees::walk::is_network(top.fd())) {
            return Ok(None);
        }
        let names = [self.choose_top_directory(&top, area, place)?, area, &self.group];
        descend(Some(top), &names, enter)
    }

    /// The directory on its Disk in which an app has a subdirectory; `None` if the Disk is not mounted.
    pub(crate) fn find_apps(&self, disk: &str) -> Result<Option<Directory>, BackendError> {
        let Some(top) = disks::open_top(disk)? else { return Ok(None) };
        // Another NAS may have got the name of the app's disk.
        if hearth_trees::walk::is_network(top.fd()) {
            return Ok(None);
        }
        let find = |name| descend(top.find(name)?.into_directory(), &[APPS], Directory::find);
        match find(self.choose_top_directory(&top, APPS, &Place::Disk(disk.into()))?)? {
            // Its last directory there was removed, and the Disk is still the same.
            None => find(FORMER_DATA),
            found => Ok(found),
        }
    }

    /// The former one may hold backups, so it is chosen only for what is in it already.
    fn choose_top_directory(
        &self,
        top: &Directory,
        area: &str,
        place: &Place,
    ) -> Result<&'static str, BackendError> {
        let find = |name| descend(top.find(name)?.into_directory(), &[area, &self.group], Directory::find);
        let Some(former) = find(FORMER_DATA)? else { return Ok(DATA) };
        let present = find(DATA)?;
        if let Some(parent) = &present
            && (self.has_token(parent)? || parent.find(&self.name)?.into_directory().is_some())
        {
            return Ok(DATA);
        }
        let is_here = self.find_place()? == *place;
        let is_in_former = match former.find(&self.name)?.into_directory() {
            Some(directory) => is_here || has_files(&directory)?,
            // A deleted app may have left only its snapshots.
            None => is_here && self.is_app() && present.is_none(),
        };
        let is_copied_there =
            || Ok::<_, BackendError>(self.has_token(&former)? && self.list_copies()?.contains(place));
        Ok(if is_in_former || is_copied_there()? { FORMER_DATA } else { DATA })
    }

    pub(crate) fn ensure_parent(&self, place: &Place) -> Result<Directory, BackendError> {
        self.ensure_records()?;
        let missing =
            || BackendError::NotFound(format!("{place} is not mounted, or has a file named {DATA}"));
        self.find_parent(place, Directory::find_or_create)?.ok_or_else(missing)
    }

    /// Whether a move of this machine has made the directory in `parent`, or has left it behind.
    pub(crate) fn is_copy(&self, place: &Place, parent: &Directory) -> Result<bool, BackendError> {
        let token = read_link(&self.ensure_records()?, &self.copy_name(place))?;
        Ok(token.is_some() && token == read_link(parent, &self.token_name())?)
    }

    pub(crate) fn mark_copy(&self, place: &Place, parent: &Directory) -> Result<(), BackendError> {
        if self.is_copy(place, parent)? {
            return Ok(());
        }
        let token = private_files::random_id()?;
        set_link(&self.ensure_records()?, &self.copy_name(place), Some(&token))?;
        set_link(parent, &self.token_name(), Some(&token))
    }

    pub(crate) fn unmark_copy(&self, place: &Place, parent: Option<&Directory>) -> Result<(), BackendError> {
        parent.map_or(Ok(()), |parent| set_link(parent, &self.token_name(), None))?;
        self.set_copied_at(place, None)?;
        set_link(&self.ensure_records()?, &self.copy_name(place), None)
    }

    fn left_name(&self, place: &Place) -> String {
        format!(".left.{}.{}", self.name, place.disk().unwrap_or(DATA_DIRECTORY))
    }

    /// In nanoseconds since 1970. `None` unless the copy in this place is the original that a move has left behind.
    pub(crate) fn find_copied_at(&self, place: &Place) -> Result<Option<i128>, BackendError> {
        Ok(read_link(&self.ensure_records()?, &self.left_name(place))?.and_then(|time| time.parse().ok()))
    }

    pub(crate) fn set_copied_at(&self, place: &Place, time: Option<i128>) -> Result<(), BackendError> {
        if self.find_copied_at(place)? == time {
            return Ok(());
        }
        set_link(&self.ensure_records()?, &self.left_name(place), time.map(|it| it.to_string()).as_deref())
    }
}

pub(crate) const SNAPSHOTS_DIR: &str = "snapshots";
