//! The saved files of one service. Each copy appears, changes its role and disappears in one rename.

use std::collections::BTreeSet;
use std::io::Write as _;

use hearth_backends::BackendError;
use hearth_backends::writable_layers::SavedLayer;
use hearth_trees::directory::{Directory, flush};
use hearth_trees::error::WriteResultExt as _;
use hearth_trees::{deletion, write};
use rustix::fs::{AtFlags, FlockOperation, RenameFlags};
use rustix::io::Errno;
use serde::{Deserialize, Serialize};

use super::Service;
use crate::storage::volumes::data_dir::subdirectories;
use crate::storage::volumes::{Disk, check_instance};

pub(in crate::storage::volumes) const OUTSIDE_DIR: &str = "outside";
pub(super) const PENDING: &str = "pending";
pub(super) const TRIAL: &str = "trial";
pub(super) const FILES: &str = "files";
const ASIDE_PREFIX: &str = "aside-";
const STAGING: &str = ".hearth-new-copy";
const RECORD: &str = "record.json";
const RESTORED: &str = "restored.json";
const MAX_RECORD_BYTES: u64 = 64 << 20;

/// Describes a copy.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Record {
    /// The ID of the container that it was saved from, and when that container was last started.
    pub(super) container: String,
    pub(super) started_at: Option<String>,
    /// Directories of the image that only lead to saved files.
    pub(super) parents: BTreeSet<String>,
    /// Files that replace a file of the image.
    pub(super) modified: BTreeSet<String>,
    /// The saved files and directories whose names alone do not show that they are data.
    pub(super) settings: BTreeSet<String>,
}

/// A complete copy.
pub(super) struct Saved {
    pub(super) files: Directory,
    pub(super) record: Record,
}

/// The directory of a service. It is locked until it is dropped.
pub(super) struct Store(Directory);

fn find_outside(disk: &Disk, instance: &str) -> Result<Option<Directory>, BackendError> {
    check_instance(instance)?;
    let Some(instance) = disk.open()?.find(instance)?.into_directory() else { return Ok(None) };
    Ok(instance.find(OUTSIDE_DIR)?.into_directory())
}

pub(super) fn list(disk: &Disk, instance: &str) -> Result<Vec<SavedLayer>, BackendError> {
    let (Some(outside), mut saved) = (find_outside(disk, instance)?, Vec::new()) else {
        return Ok(Vec::new());
    };
    for service in subdirectories(&outside)? {
        let Some(directory) = outside.find(&service)?.into_directory() else { continue };
        saved.extend(subdirectories(&directory)?.into_iter().map(|name| SavedLayer {
            service: service.clone(),
            host_path: directory.path_of(&name).join(FILES).display().to_string(),
            is_set_aside: name.starts_with(ASIDE_PREFIX),
        }));
    }
    Ok(saved)
}

/// The [`Record::settings`] that the service's container got. They stay data even if the app rewrites them when it starts.
pub(super) fn load_restored(disk: &Disk, service: &Service) -> Result<BTreeSet<String>, BackendError> {
    let outside = find_outside(disk, &service.instance)?;
    let directory = outside.map(|it| it.find(&service.name)).transpose()?.and_then(|it| it.into_directory());
    let bytes = directory.map(|it| it.read_file(RESTORED, MAX_RECORD_BYTES)).transpose()?.flatten();
    // A crash can leave half a file, but the restore is then repeated.
    let record = serde_json::from_slice::<Record>(&bytes.unwrap_or_default()).unwrap_or_default();
    Ok(if record.container == service.layer.id { record.settings } else { BTreeSet::new() })
}

fn write_record(directory: &Directory, name: &str, record: &Record) -> Result<(), BackendError> {
    let written = write::create_file(directory.fd(), name.as_bytes()).and_then(|mut file| {
        file.write_all(&serde_json::to_vec(record)?)?;
        file.sync_all()
    });
    written.map_err(|error| BackendError::Failed(format!("cannot write {name}: {error}")))
}

impl Store {
    /// `None` if nothing was ever saved for the service.
    pub(super) fn find(disk: &Disk, service: &Service) -> Result<Option<Self>, BackendError> {
        let Some(outside) = find_outside(disk, &service.instance)? else { return Ok(None) };
        outside.find(&service.name)?.into_directory().map(Self::lock).transpose()
    }

    pub(super) fn ensure(disk: &Disk, service: &Service) -> Result<Self, BackendError> {
        let names = [service.instance.as_str(), OUTSIDE_DIR, service.name.as_str()];
        Self::lock(names.into_iter().try_fold(disk.open()?, |parent, name| parent.ensure_own(name))?)
    }

    fn lock(directory: Directory) -> Result<Self, BackendError> {
        rustix::io::retry_on_intr(|| rustix::fs::flock(directory.fd(), FlockOperation::LockExclusive))
            .map_write_error("lock", directory.path())?;
        deletion::purge_unfinished(&directory)?;
        deletion::purge_deleted(&directory)?;
        Ok(Self(directory))
    }

    pub(super) fn open(&self, name: &str) -> Result<Option<Saved>, BackendError> {
        let Some(copy) = self.0.find(name)?.into_directory() else { return Ok(None) };
        let record = copy.read_file(RECORD, MAX_RECORD_BYTES)?.unwrap_or_default();
        match (copy.find(FILES)?.into_directory(), serde_json::from_slice(&record)) {
            (Some(files), Ok(record)) => Ok(Some(Saved { files, record })),
            // A damaged copy must neither keep the app from starting nor be deleted.
            _ => self.set_aside(name).map(|()| None),
        }
    }

    /// Lets `fill` create [`FILES`] in an empty directory, and makes that the pending copy.
    pub(super) fn add(
        &self,
        fill: impl FnOnce(&Directory) -> Result<Record, BackendError>,
    ) -> Result<(), BackendError> {
        let staging = self.0.ensure_own(STAGING)?;
        let filled = fill(&staging).and_then(|record| {
            write_record(&staging, RECORD, &record)?;
            flush(&staging).map(|()| record)
        });
        // A partial copy would keep a full disk full.
        let record = filled.inspect_err(|_| drop(self.0.delete(STAGING)))?;
        match self.open(PENDING)? {
            Some(older) if older.record.container == record.container => self.remove(PENDING)?,
            Some(_) => self.set_aside(PENDING)?,
            None => {}
        }
        self.rename(STAGING, PENDING)
    }

    /// Records what a container gets, for [`load_restored`].
    pub(super) fn record_restored(&self, container: &str, saved: &Record) -> Result<(), BackendError> {
        if saved.settings.is_empty() {
            return Ok(());
        }
        match rustix::fs::unlinkat(self.0.fd(), RESTORED, AtFlags::empty()) {
            Err(Errno::NOENT) => {}
            removed => removed.map_write_error("remove", &self.0.path_of(RESTORED))?,
        }
        let record =
            Record { container: container.into(), settings: saved.settings.clone(), ..Record::default() };
        write_record(&self.0, RESTORED, &record)
    }

    pub(super) fn remove(&self, name: &str) -> Result<(), BackendError> {
        deletion::mark_deleted(&self.0, name)?;
        deletion::purge_deleted(&self.0)
    }

    pub(super) fn set_aside(&self, name: &str) -> Result<(), BackendError> {
        let taken = subdirectories(&self.0)?;
        let free = (1..).map(|number| format!("{ASIDE_PREFIX}{number}")).find(|it| !taken.contains(it));
        self.rename(name, &free.unwrap_or_default())
    }

    pub(super) fn rename(&self, from: &str, to: &str) -> Result<(), BackendError> {
        rustix::fs::renameat_with(self.0.fd(), from, self.0.fd(), to, RenameFlags::NOREPLACE)
            .map_write_error("rename to", &self.0.path_of(to))?;
        self.0.sync()
    }
}
