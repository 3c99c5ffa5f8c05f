//! [`Snapshots`] of the fake machine, and the files in its data directories.
//!
//! Each call of `create` makes one step, so that a crash can leave every state that the real backend has.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hearth_backends::snapshots::{
    CopyProgress, Creation, Estimate, LiveSource, NewSnapshot, ObservedSnapshot, RestoreSource, SnapshotId,
    SnapshotState,
};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_backends::{BackendError, Op, Snapshots};
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::file_systems::DISK_BYTES;
use crate::machine::Machine;
use crate::state::State;
use crate::volumes::{Disk, Node, check_data_dir, check_instance, host_path, parse_host_path};

/// The size that every data directory appears to have.
pub(crate) const DIRECTORY_BYTES: u64 = 48_000_000;

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct StoredSnapshot {
    instance: String,
    /// `None` while it is incomplete.
    observed: Option<ObservedSnapshot>,
    directories: BTreeMap<String, SavedDir>,
    /// Restored directories that are not yet in their place.
    replacements: BTreeMap<String, SavedDir>,
    is_damaged: bool,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct SavedDir {
    marker: Option<String>,
    owner: (u32, u32),
    mode: u32,
    pub(crate) files: BTreeMap<String, String>,
    has_database: bool,
    database_version: Option<u32>,
    /// The identities of a Folder's entries, by their paths in it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) marks: BTreeMap<String, String>,
}

impl StoredSnapshot {
    fn state(&self) -> SnapshotState {
        match &self.observed {
            None => SnapshotState::Incomplete,
            Some(_) if !self.replacements.is_empty() => SnapshotState::Replacing,
            Some(observed) => SnapshotState::Complete(observed.clone()),
        }
    }
}

#[async_trait]
impl Snapshots for Machine {
    async fn measure(&self, instance: &str, paths: &[String]) -> Result<Estimate, BackendError> {
        self.call(Op::MeasureData, instance, |state| {
            state.disk.copy_all(instance, paths)?;
            Ok(state.disk.estimate(instance, paths))
        })
        .await
    }

    /// It only saves time, so it leaves nothing here.
    async fn prepare(&self, instance: &str, paths: &[String]) -> Result<Creation, BackendError> {
        self.call(Op::PrepareSnapshot, instance, |state| {
            state.disk.copy_all(instance, paths).map(|_| Creation::Complete)
        })
        .await
    }

    async fn create(&self, new: &NewSnapshot) -> Result<Creation, BackendError> {
        check_id(&new.id)?;
        let op = if new.restore_from.is_some() { Op::RestoreSnapshot } else { Op::CreateSnapshot };
        self.call(op, &new.id.instance, |state| state.disk.advance_snapshot(new)).await
    }

    async fn inspect(&self, id: &SnapshotId) -> Result<Option<SnapshotState>, BackendError> {
        check_id(id)?;
        self.call(Op::InspectSnapshot, &id.instance, |state| Ok(state.disk.snapshot_state(id))).await
    }

    async fn list(&self) -> Result<Vec<(SnapshotId, SnapshotState)>, BackendError> {
        let listed = |(uid, stored): (&String, &StoredSnapshot)| {
            (SnapshotId { instance: stored.instance.clone(), uid: uid.clone() }, stored.state())
        };
        self.call(Op::ListSnapshots, "", |state| Ok(state.disk.snapshots.iter().map(listed).collect())).await
    }

    async fn cancel(&self, id: &SnapshotId) -> Result<(), BackendError> {
        let is_incomplete = |stored: &StoredSnapshot| stored.observed.is_none();
        self.call(Op::RemoveSnapshot, &id.instance, |state| state.disk.remove_snapshot(id, is_incomplete))
            .await
    }

    async fn remove(&self, id: &SnapshotId) -> Result<(), BackendError> {
        self.call(Op::RemoveSnapshot, &id.instance, |state| state.disk.remove_snapshot(id, |_| true)).await
    }
}

impl Disk {
    fn find_snapshot(&self, instance: &str, uid: &str) -> Option<&StoredSnapshot> {
        self.snapshots.get(uid).filter(|stored| stored.instance == instance)
    }

    fn snapshot_state(&self, id: &SnapshotId) -> Option<SnapshotState> {
        self.find_snapshot(&id.instance, &id.uid).map(StoredSnapshot::state)
    }

    fn remove_snapshot(
        &mut self,
        id: &SnapshotId,
        may_remove: fn(&StoredSnapshot) -> bool,
    ) -> Result<(), BackendError> {
        check_id(id)?;
        while self.snapshot_state(id) == Some(SnapshotState::Replacing) {
            self.replace_next(id);
        }
        if self.find_snapshot(&id.instance, &id.uid).is_some_and(may_remove) {
            self.snapshots.remove(&id.uid);
        }
        Ok(())
    }

    fn advance_snapshot(&mut self, new: &NewSnapshot) -> Result<Creation, BackendError> {
        let SnapshotId { instance, uid } = &new.id;
        let estimate = self.estimate(instance, &new.paths);
        let mut stored = StoredSnapshot { instance: instance.clone(), ..StoredSnapshot::default() };
        match self.snapshot_state(&new.id) {
            None => drop(self.snapshots.insert(uid.clone(), stored)),
            Some(SnapshotState::Incomplete) => {
                self.snapshots.remove(uid);
                let mut bytes = estimate.data_bytes;
                let method = if let Some(RestoreSource::Live(source)) = &new.restore_from {
                    (stored.replacements, bytes) = (self.copy_live(instance, source)?, 0);
                    SnapshotMethod::Move
                } else if let Some(source) = &new.restore_from {
                    let source = match source {
                        RestoreSource::Uid(uid) => self.find_snapshot(instance, uid),
                        RestoreSource::Deleted | RestoreSource::Live(_) => None,
                    };
                    let Some(source) =
                        source.filter(|source| source.observed.is_some() && !source.is_damaged)
                    else {
                        return Ok(Creation::SourceUnusable("the snapshot is absent or damaged".into()));
                    };
                    self.prepare_restore(&mut stored, source, &new.paths)?;
                    SnapshotMethod::Move
                } else {
                    stored.directories = self.copy_all(instance, &new.paths)?;
                    SnapshotMethod::Archive
                };
                if estimate.shortage().is_some() {
                    return Ok(Creation::NoSpace(estimate));
                }
                stored.observed = Some(ObservedSnapshot { method, bytes, taken_at: new.taken_at.clone() });
                self.snapshots.insert(uid.clone(), stored);
            }
            Some(_) => self.replace_next(&new.id),
        }
        Ok(match self.snapshot_state(&new.id) {
            Some(SnapshotState::Complete(_)) => Creation::Complete,
            _ => Creation::Running(CopyProgress {
                done_bytes: estimate.data_bytes / 2,
                total_bytes: estimate.data_bytes,
            }),
        })
    }

    /// Makes one step of putting downloaded directories in place. Returns whether that is complete.
    pub(crate) fn exchange(
        &mut self,
        id: &SnapshotId,
        download: &mut Option<(String, BTreeMap<String, SavedDir>)>,
        markers: &BTreeMap<String, String>,
        taken_at: &Time,
    ) -> Result<bool, BackendError> {
        if self.snapshot_state(id).is_some() {
            self.replace_next(id);
            return Ok(self.snapshot_state(id) != Some(SnapshotState::Replacing));
        }
        let lost = || BackendError::NotFound("the download was removed; restore again".into());
        let (_, mut directories) = download.clone().filter(|(uid, _)| *uid == id.uid).ok_or_else(lost)?;
        directories.iter_mut().for_each(|(path, directory)| directory.marker = markers.get(path).cloned());
        let mut stored = StoredSnapshot { instance: id.instance.clone(), ..StoredSnapshot::default() };
        let source = StoredSnapshot { directories, ..StoredSnapshot::default() };
        self.prepare_restore(&mut stored, &source, &Vec::from_iter(markers.keys().cloned()))?;
        let bytes = DIRECTORY_BYTES * stored.directories.len() as u64;
        stored.observed =
            Some(ObservedSnapshot { method: SnapshotMethod::Move, bytes, taken_at: taken_at.clone() });
        self.snapshots.insert(id.uid.clone(), stored);
        *download = None;
        Ok(false)
    }

    fn copy_live(
        &self,
        instance: &str,
        source: &LiveSource,
    ) -> Result<BTreeMap<String, SavedDir>, BackendError> {
        let mut copies = BTreeMap::new();
        for directory in &source.directories {
            if self.copy(&data_dir(instance, &directory.path))?.is_some() {
                return Err(BackendError::Conflict(format!(
                    "data directory {:?} exists already",
                    directory.path
                )));
            }
            let is_selected = |file: &str| {
                let is_inside = |path: &String| std::path::Path::new(file).starts_with(path);
                directory.only.is_empty() || directory.only.iter().any(is_inside)
            };
            let originals = self.copy_all(&source.instance, std::slice::from_ref(&directory.source_path))?;
            for mut copy in originals.into_values() {
                copy.files.retain(|file, _| is_selected(file));
                copy.marker = Some(directory.marker.clone());
                copies.insert(directory.path.clone(), copy);
            }
        }
        Ok(copies)
    }

    fn prepare_restore(
        &self,
        new: &mut StoredSnapshot,
        source: &StoredSnapshot,
        paths: &[String],
    ) -> Result<(), BackendError> {
        for path in paths {
            let mut restored = source.directories.get(path).cloned();
            if let Some(current) = self.copy(&data_dir(&new.instance, path))? {
                let empty = SavedDir { files: BTreeMap::new(), has_database: false, ..current.clone() };
                restored.get_or_insert(empty).marker.clone_from(&current.marker);
                new.directories.insert(path.clone(), current);
            }
            new.replacements.extend(restored.map(|restored| (path.clone(), restored)));
        }
        Ok(())
    }

    fn replace_next(&mut self, id: &SnapshotId) {
        let next = self.snapshots.get_mut(&id.uid).and_then(|stored| stored.replacements.pop_first());
        let Some((path, saved)) = next else { return };
        let SavedDir { marker, owner: (uid, gid), mode, files, has_database, database_version, .. } = saved;
        let data_dir = data_dir(&id.instance, &path);
        self.set_node(&data_dir, Some(Node::Directory { marker, uid, gid, mode, id: String::new(), files }));
        let directory = self.directory_id(&host_path(&data_dir)).filter(|_| has_database).map(str::to_owned);
        self.databases.extend(directory.map(|id| (id, database_version)));
    }

    pub(crate) fn copy_all(
        &self,
        instance: &str,
        paths: &[String],
    ) -> Result<BTreeMap<String, SavedDir>, BackendError> {
        let copy = |path: &String| match self.copy(&data_dir(instance, path))? {
            Some(saved) => Ok((path.clone(), saved)),
            None => Err(BackendError::NotFound(format!("data directory {path:?} does not exist"))),
        };
        paths.iter().map(copy).collect()
    }

    fn copy(&self, data_dir: &DataDir) -> Result<Option<SavedDir>, BackendError> {
        check_data_dir(data_dir)?;
        match self.state(data_dir) {
            DataDirState::Absent => Ok(None),
            DataDirState::Present(found) if found.marker.is_some() => Ok(Some(SavedDir {
                marker: found.marker,
                owner: (found.uid, found.gid),
                mode: found.mode,
                files: self.files(data_dir),
                has_database: self.databases.contains_key(&found.id),
                database_version: self.databases.get(&found.id).copied().flatten(),
                marks: BTreeMap::new(),
            })),
            _ => Err(BackendError::Conflict(format!("{:?} is not a data directory", data_dir.path))),
        }
    }

    pub(crate) fn estimate(&self, instance: &str, paths: &[String]) -> Estimate {
        let is_full = paths.iter().any(|path| self.full.contains(&host_path(&data_dir(instance, path))));
        let data_bytes = DIRECTORY_BYTES * paths.len() as u64;
        Estimate {
            data_bytes,
            needed_bytes: 2 * data_bytes,
            free_bytes: if is_full { 0 } else { DISK_BYTES / 2 },
        }
    }

    fn files(&self, data_dir: &DataDir) -> BTreeMap<String, String> {
        match self.find(data_dir) {
            Some(Node::Directory { files, .. }) => files.clone(),
            _ => BTreeMap::new(),
        }
    }
}

/// The data of apps.
impl Machine {
    /// Creates or replaces a file in a data directory, if that exists.
    pub fn write_data(&self, data_dir: &DataDir, file: &str, text: &str) {
        self.update(|state| {
            if let Some(Node::Directory { files, .. }) = state.disk.find_mut(data_dir) {
                files.insert(file.into(), text.into());
            }
        });
    }

    /// The files of a data directory by name.
    pub fn read_data(&self, data_dir: &DataDir) -> BTreeMap<String, String> {
        self.read_state(|state| state.disk.files(data_dir))
    }

    /// At each start, a container or those of an image append text to a file in every data directory they can write to.
    pub fn write_on_start(&self, name_or_reference: &str, file: &str, text: &str) {
        self.update(|state| state.start_writes.push((name_or_reference.into(), file.into(), text.into())));
    }

    /// Damages all snapshots, which only a restore notices.
    pub fn damage_snapshots(&self) {
        self.update(|state| state.disk.snapshots.values_mut().for_each(|stored| stored.is_damaged = true));
    }
}

/// Carries out [`Machine::write_on_start`] for a container that starts.
pub(crate) fn run_start_writes(state: &mut State, name: &str) {
    let Some(container) = state.containers.get(name) else { return };
    for (writer, file, text) in &state.start_writes {
        if !state.matches_name(container, writer) {
            continue;
        }
        let writable = container.settings.mounts.iter().filter(|(_, _, read_only)| !read_only);
        for data_dir in writable.filter_map(|(host_path, ..)| parse_host_path(host_path)) {
            if let Some(Node::Directory { files, .. }) = state.disk.find_mut(&data_dir) {
                files.entry(file.clone()).or_default().push_str(text);
            }
        }
    }
}

fn data_dir(instance: &str, path: &str) -> DataDir {
    DataDir { instance: instance.into(), path: path.into() }
}

fn check_id(id: &SnapshotId) -> Result<(), BackendError> {
    check_instance(&id.instance).and(check_instance(&id.uid))
}
