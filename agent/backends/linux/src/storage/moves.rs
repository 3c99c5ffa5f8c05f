//! [`Moves`] on this machine.
//!
//! `work` has the steps of a move. `users` finds what still has a directory mounted, `network` what a NAS would lose, and
//! `late_writes` what the copy has missed. `take_over` turns a data directory into a folder. `place` has the records that
//! make each step safe to interrupt.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use hearth_backends::folders::FolderRef;
use hearth_backends::moves::{MoveWork, Moved};
use hearth_backends::placement::{Place, Placement};
use hearth_backends::snapshots::CopyProgress;
use hearth_backends::volumes::DataDir;
use hearth_backends::{BackendError, Moves};
use hearth_trees::job::Job;
use hearth_trees::lanes::{Lanes, Polled};

use crate::base::blocking::run_blocking;
use crate::storage::folders::{LinuxFolders, check_names};
use crate::storage::volumes::LinuxVolumes;

mod late_writes;
mod network;
mod take_over;
mod users;
mod work;

use work::Move;

/// Every attempt to switch stops the apps, so one that has failed is not repeated sooner.
const SWITCH_PAUSE: Duration = Duration::from_mins(30);

pub struct LinuxMoves {
    folders: LinuxFolders,
    volumes: LinuxVolumes,
    /// One for each folder and app.
    lanes: Arc<Lanes<String, MoveWork, Result<(), BackendError>>>,
    /// By lane: where the last switch has failed to go, when and why.
    failures: Mutex<BTreeMap<String, (Place, Instant, String)>>,
}

impl LinuxMoves {
    pub fn new(folders: LinuxFolders, volumes: LinuxVolumes) -> Self {
        Self { folders, volumes, lanes: Arc::default(), failures: Mutex::default() }
    }

    /// Any other work than another attempt ends the pause.
    fn check_pause(&self, lane: &str, work: &MoveWork) -> Result<(), BackendError> {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        match (work, failures.remove(lane)) {
            (MoveWork::Copy(to), Some(failure)) if *to == failure.0 && failure.1.elapsed() < SWITCH_PAUSE => {
                let message = format!("{}. The move is tried again within half an hour", failure.2);
                failures.insert(lane.to_owned(), failure);
                Err(BackendError::Failed(message))
            }
            _ => Ok(()),
        }
    }
}

#[async_trait]
impl Moves for LinuxMoves {
    async fn run(&self, moved: &Moved, work: &MoveWork) -> Result<Option<CopyProgress>, BackendError> {
        let (disk, own) = (self.volumes.disk.clone(), moved.clone());
        let movable = match moved {
            Moved::Folder(folder) => check_names(folder).map(|()| self.folders.movable(folder))?,
            Moved::AppData(instance) => disk.movable(instance)?,
        };
        let unmount =
            move || if let Moved::AppData(instance) = &own { disk.unmount(instance) } else { Ok(()) };
        let execute = move |work: &MoveWork, job: &Job| {
            Move { movable: &movable, unmount: &unmount, job }.execute(work)
        };
        let lane = moved.to_string();
        self.check_pause(&lane, work)?;
        match (self.lanes.poll(&lane, work, execute).await?, work) {
            (Polled::Running(progress), _) => Ok(Some(progress)),
            (Polled::Ended(Err(BackendError::Failed(why))), MoveWork::Switch { to, .. }) => {
                let failure = (to.clone(), Instant::now(), why.clone());
                self.failures.lock().unwrap_or_else(PoisonError::into_inner).insert(lane, failure);
                Err(BackendError::Failed(why))
            }
            (Polled::Ended(result), _) => result.map(|()| None),
        }
    }

    async fn cancel(&self, moved: &Moved) -> Result<(), BackendError> {
        self.lanes.cancel(&moved.to_string()).await;
        Ok(())
    }

    async fn find_placement(&self, instance: &str) -> Result<Placement, BackendError> {
        let movable = self.volumes.disk.movable(instance)?;
        run_blocking(move || movable.placement()).await
    }

    async fn take_over(
        &self,
        folder: &FolderRef,
        subfolder: &str,
        data_dir: &DataDir,
        marker: &str,
    ) -> Result<(), BackendError> {
        check_names(folder)?;
        let (folders, volumes) = (self.folders.clone(), self.volumes.clone());
        let (folder, subfolder, data_dir, marker) =
            (folder.clone(), subfolder.to_owned(), data_dir.clone(), marker.to_owned());
        run_blocking(move || {
            take_over::run((&folders, &folder, &subfolder), (&volumes.disk, &data_dir, &marker))
        })
        .await
    }
}
