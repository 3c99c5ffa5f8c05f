//! [`Moves`] of the fake machine.

use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::folders::FolderRef;
use hearth_backends::moves::{MoveWork, Moved};
use hearth_backends::placement::{Place, Placement};
use hearth_backends::snapshots::CopyProgress;
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_backends::{Backend, BackendError, Moves};
use hearth_kinds::paths::mount_point;

use crate::folders::{MOUNT_DIR, SharedFolders, own_path};
use crate::machine::Machine;
use crate::state::State;
use crate::volumes::{Node, ROOT};

const POLL_TIME: Duration = Duration::from_secs(1);

impl SharedFolders {
    fn has_files(&self, path: &str) -> bool {
        self.files.keys().any(|file| is_in(file, path))
    }

    fn remove_tree(&mut self, path: &str) {
        self.files.retain(|file, _| !is_in(file, path));
        self.directories.retain(|directory| !is_in(directory, path));
        self.marks.retain(|marked, _| !is_in(marked, path));
    }

    fn copy(&mut self, folder: &FolderRef, to: &Place) -> Result<(), BackendError> {
        let (from, path) = (self.path_of(folder, ""), own_path(folder, to));
        if !self.is_reachable(&from) || !self.is_reachable(&path) {
            return Err(BackendError::NotFound("a disk is not mounted".into()));
        }
        if self.has_files(&path) && !self.placement(folder).copies.contains(to) {
            let conflict = BackendError::Rejected(format!("{path} holds other files already"));
            return if self.has_files(&from) { Err(conflict) } else { Ok(()) };
        }
        self.mark(folder, to, true);
        self.remove_tree(&path);
        self.pass_on_marks(&from, &path);
        let moved = |old: &String| is_in(old, &from).then(|| old.replacen(&from, &path, 1));
        self.directories.extend(Vec::from_iter(self.directories.iter().filter_map(moved)));
        self.files.extend(Vec::from_iter(
            self.files.iter().filter_map(|(old, text)| Some((moved(old)?, text.clone()))),
        ));
        Ok(())
    }

    fn mark(&mut self, folder: &FolderRef, place: &Place, is_copy: bool) {
        let copies = &mut self.placement(folder).copies;
        copies.retain(|other| other != place);
        copies.extend(is_copy.then(|| place.clone()));
    }
}

impl Machine {
    /// The disk that holds the data of the app with this UID.
    pub fn place_of(&self, instance: &str) -> Option<Place> {
        self.read_state(|state| state.disk.instances.get(instance).map(|it| it.placement.place.clone()))
    }
}

fn is_in(path: &str, directory: &str) -> bool {
    std::path::Path::new(path).starts_with(directory)
}

fn is_mounted(state: &State, prefix: &str) -> bool {
    let running = state.containers.values().filter(|it| it.run.is_running());
    running.flat_map(|it| &it.settings.mounts).any(|(path, ..)| path.starts_with(prefix))
}

/// Returns whether it is done.
fn move_app_data(state: &mut State, instance: &str, work: &MoveWork) -> Result<bool, BackendError> {
    if let MoveWork::Copy(to) = work
        && to.disk().is_some_and(|disk| state.storage.is_on_nas(disk))
    {
        return Err(BackendError::Rejected(format!(
            "{to} is on another NAS, which databases do not work on"
        )));
    }
    let (is_used, disk) = (is_mounted(state, &format!("{ROOT}/{instance}/data/")), &mut state.disk);
    let mut placement = disk.instances.get(instance).map(|it| it.placement.clone()).unwrap_or_default();
    let is_reachable =
        |place: &Place| place.disk().is_none_or(|it| disk.shared.is_reachable(&mount_point(it)));
    match work {
        MoveWork::Copy(to) | MoveWork::Switch { to, .. } if *to == placement.place => {}
        MoveWork::Copy(to) if !is_reachable(to) || !is_reachable(&placement.place) => {
            return Err(BackendError::NotFound("a disk is not mounted".into()));
        }
        MoveWork::Copy(to) => {
            placement.copies.retain(|other| other != to);
            placement.copies.push(to.clone());
            placement.closed_for = Some(to.clone());
        }
        MoveWork::Switch { to, .. } if placement.closed_for.as_ref() != Some(to) => {
            return Err(BackendError::Conflict("the files are not closed for this move".into()));
        }
        MoveWork::Switch { .. } if is_used => return Ok(false),
        MoveWork::Switch { to, .. } => {
            disk.switch(instance, to);
            placement.copies.retain(|other| other != to);
            placement.copies.push(std::mem::replace(&mut placement.place, to.clone()));
            placement.closed_for = None;
        }
        MoveWork::Reopen => placement.closed_for = None,
        MoveWork::RemoveCopy(place) => placement.copies.retain(|other| other != place),
        MoveWork::Forget => {
            disk.forget(instance);
            return Ok(true);
        }
    }
    disk.instances.entry(instance.to_owned()).or_default().placement = placement;
    Ok(true)
}

/// Returns whether it is done.
fn move_folder(state: &mut State, folder: &FolderRef, work: &MoveWork) -> Result<bool, BackendError> {
    let is_used = is_mounted(state, &format!("{MOUNT_DIR}{}", folder.mount_name("")));
    let shared = &mut state.disk.shared;
    let place = shared.placement(folder).place.clone();
    match work {
        MoveWork::Copy(to) | MoveWork::Switch { to, .. } if *to == place => {}
        MoveWork::Copy(to) => {
            shared.copy(folder, to)?;
            shared.placement(folder).closed_for = Some(to.clone());
        }
        MoveWork::Switch { to, .. } if shared.placement(folder).closed_for.as_ref() != Some(to) => {
            return Err(BackendError::Conflict("the files are not closed for this move".into()));
        }
        MoveWork::Switch { .. } if is_used => return Ok(false),
        MoveWork::Switch { to, .. } => {
            shared.placement(folder).closed_for = None;
            shared.copy(folder, to)?;
            shared.mark(folder, &place, true);
            shared.mark(folder, to, false);
            shared.placement(folder).place = to.clone();
        }
        MoveWork::Reopen => shared.placement(folder).closed_for = None,
        MoveWork::RemoveCopy(other) => {
            if *other != place && shared.placement(folder).copies.contains(other) {
                shared.remove_tree(&own_path(folder, other));
            }
            shared.mark(folder, other, false);
        }
        MoveWork::Forget => drop(shared.placements.remove(&folder.mount_name(""))),
    }
    Ok(true)
}

fn take_over(
    state: &mut State,
    (folder, subfolder): (&FolderRef, &str),
    data_dir: &DataDir,
) -> Result<(), BackendError> {
    let files = match state.disk.find(data_dir) {
        Some(Node::Directory { files, .. }) => files.clone(),
        _ => [].into(),
    };
    let place =
        state.disk.instances.get(&data_dir.instance).map(|it| it.placement.place.clone()).unwrap_or_default();
    let shared = &mut state.disk.shared;
    let (path, is_elsewhere) = (shared.path_of(folder, subfolder), shared.placement(folder).place != place);
    if !files.is_empty() && (shared.has_files(&path) || is_elsewhere && !subfolder.is_empty()) {
        return Err(BackendError::Rejected(format!("{path} holds files too, or is on another disk")));
    }
    if !files.is_empty() {
        shared.placement(folder).place = place;
    }
    let path = shared.path_of(folder, subfolder);
    shared.files.extend(files.into_iter().map(|(name, text)| (format!("{path}/{name}"), text)));
    shared.directories.insert(path);
    if state.disk.find(data_dir).is_some() {
        state.disk.set_node(data_dir, None);
    }
    Ok(())
}

#[async_trait]
impl Moves for Machine {
    async fn run(&self, moved: &Moved, work: &MoveWork) -> Result<Option<CopyProgress>, BackendError> {
        self.check_reachable(Backend::Disk)?;
        let execute = |state: &mut State| match moved {
            Moved::Folder(folder) => move_folder(state, folder, work),
            Moved::AppData(instance) => move_app_data(state, instance, work),
        };
        if self.update(execute)? {
            return Ok(None);
        }
        self.clock().sleep(POLL_TIME).await;
        Ok(Some(CopyProgress::default()))
    }

    /// Its work never continues by itself.
    async fn cancel(&self, _: &Moved) -> Result<(), BackendError> {
        self.check_reachable(Backend::Disk)
    }

    async fn find_placement(&self, instance: &str) -> Result<Placement, BackendError> {
        self.call(hearth_backends::Op::FindPlacement, instance, |state| {
            let placement =
                state.disk.instances.get(instance).map(|it| it.placement.clone()).unwrap_or_default();
            let is_empty = placement.place == Place::DataDirectory && !state.disk.has_data(instance);
            Ok(Placement { is_empty, ..placement })
        })
        .await
    }

    async fn take_over(
        &self,
        folder: &FolderRef,
        subfolder: &str,
        data_dir: &DataDir,
        marker: &str,
    ) -> Result<(), BackendError> {
        self.check_reachable(Backend::Disk)?;
        self.update(|state| match state.disk.state(data_dir) {
            DataDirState::Present(found) if found.marker.as_deref() != Some(marker) => {
                Err(BackendError::Conflict(format!("{data_dir} belongs to another Volume")))
            }
            _ => take_over(state, (folder, subfolder), data_dir),
        })
    }
}
