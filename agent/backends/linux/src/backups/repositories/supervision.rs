//! Gives up work on a NAS that has stopped answering, so that the next backup gets its turn.
//!
//! A call on the mount of a dead NAS may never return. So work that touches one runs on a thread of its own, which is
//! cancelled and left behind once the NAS has been silent for a minute. No work begins on a silent NAS, so such threads
//! do not pile up. One that wakes later must check its job before it changes what other work uses.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use hearth_backends::BackendError;
use hearth_backends::folders::FolderRef;
use hearth_backends::repositories::Target;
use hearth_backends::transfers::{Destination, KeptSet, Source, Work};
use hearth_kinds::paths::mount_point;
use hearth_meta::text;
use hearth_trees::job::Job;

use super::Machine;
use super::diagnosis::Failure;
use crate::base::hardware::table::MountTable;
use crate::base::remote::{self, Answer};
use crate::storage::folders::check_names;

/// A NAS that sleeps starts its disks within this time.
const MAX_SILENCE: Duration = Duration::from_secs(60);
/// How long cancelled work may take to end restic and to remove its mounts.
const ENDING_TIME: Duration = Duration::from_secs(10);
const QUESTION_INTERVAL: Duration = Duration::from_secs(2);
const CANCEL_CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// A path on a network mount.
pub(super) struct NetworkPath {
    path: PathBuf,
    /// Distinguishes this mount from a later one at the same path.
    device: String,
    role: Role,
}

/// What a NAS holds for a piece of work, which decides whether one item fails or all.
#[derive(Clone, Copy)]
enum Role {
    Repository,
    Folder,
}

impl NetworkPath {
    fn find(path: &Path, role: Role) -> Result<Option<Self>, BackendError> {
        let table = MountTable::load()?;
        let mount = table.find(path).filter(|mount| remote::is_network(mount));
        Ok(mount.map(|mount| Self { path: path.to_owned(), device: mount.device.clone(), role }))
    }

    pub(super) fn of_target(target: &Target) -> Result<Option<Self>, BackendError> {
        target
            .location
            .folder
            .as_deref()
            .map_or(Ok(None), |path| Self::find(Path::new(path), Role::Repository))
    }

    /// Waits for an answer. Returns `false` if the NAS stays silent or is unmounted, or if the job is cancelled meanwhile.
    pub(super) fn is_answering(&self, job: &Job) -> bool {
        let started_at = Instant::now();
        loop {
            let Ok(table) = MountTable::load() else { return false };
            match table.find(&self.path).filter(|mount| mount.device == self.device).map(remote::ask_mount) {
                Some(Answer::Given) => return true,
                None => return false,
                Some(Answer::Overdue(silence)) if silence > MAX_SILENCE => return false,
                Some(_) if started_at.elapsed() > MAX_SILENCE || job.advance(0).is_err() => return false,
                Some(_) => std::thread::sleep(QUESTION_INTERVAL),
            }
        }
    }

    fn describe_silence(&self) -> Failure {
        let path = self.path.display();
        match self.role {
            Role::Repository => Failure::Away(text!(
                TargetNasSilent,
                "Timed out: the NAS that holds {path} is not responding; check that it is on and connected to the network"
            )),
            Role::Folder => Failure::Other(format!(
                "The NAS that holds {path} is not responding; check that it is on and connected to the network"
            )),
        }
    }
}

impl Machine {
    pub(super) fn find_network_folder(
        &self,
        folder: &FolderRef,
    ) -> Result<Option<NetworkPath>, BackendError> {
        check_names(folder)?;
        let path = match &folder.path {
            Some(path) => Some(path.clone()),
            None => self.folders.movable(folder).find_place()?.disk().map(mount_point),
        };
        path.map_or(Ok(None), |path| NetworkPath::find(Path::new(&path), Role::Folder))
    }

    /// The repository comes first: if one NAS holds both, no other item can be saved either.
    pub(super) fn list_network_paths(&self, work: &Work) -> Result<Vec<NetworkPath>, BackendError> {
        let folder = match work {
            Work::Upload { source: Source::Folder { folder, .. }, .. }
            | Work::RestoreFiles { into: Destination::Folder(folder), .. }
            | Work::KeptFiles { set: KeptSet { within: Destination::Folder(folder), .. }, .. }
            | Work::AcceptFiles { into: Destination::Folder(folder), .. } => {
                self.find_network_folder(folder)?
            }
            _ => None,
        };
        let repository = work.target().map_or(Ok(None), NetworkPath::of_target)?;
        Ok(repository.into_iter().chain(folder).collect())
    }
}

/// Does the work, and returns within a bounded time after the NAS of one of these paths has fallen silent.
pub(super) fn run<T: Send + 'static>(
    paths: &[NetworkPath],
    job: &Job,
    work: impl FnOnce(&Job) -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    if paths.is_empty() {
        return work(job);
    }
    let find_silence =
        || paths.iter().find(|path| !path.is_answering(job)).map(NetworkPath::describe_silence);
    supervise(find_silence, (QUESTION_INTERVAL, ENDING_TIME), job, work)
}

fn supervise<T: Send + 'static>(
    mut find_silence: impl FnMut() -> Option<Failure>,
    (interval, ending_time): (Duration, Duration),
    job: &Job,
    work: impl FnOnce(&Job) -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    if let Some(silence) = find_silence() {
        return Err(silence);
    }
    // A job of its own, since the lane takes the cancellation of its job for a request to repeat the work.
    let (inner, (sender, ended)) = (Arc::new(Job::default()), channel());
    let own = inner.clone();
    std::thread::Builder::new().name("transfer".into()).spawn(move || drop(sender.send(work(&own))))?;
    let mut asked_at = Instant::now();
    loop {
        match ended.recv_timeout(CANCEL_CHECK_INTERVAL) {
            Ok(Ok(result)) => return Ok(result),
            // restic cannot tell whether its source or its target has failed.
            Ok(Err(failure)) => return Err(find_silence().unwrap_or(failure)),
            Err(RecvTimeoutError::Disconnected) => {
                return Err(Failure::Other("the transfer panicked".into()));
            }
            Err(RecvTimeoutError::Timeout) => job.set_progress(inner.progress()),
        }
        if job.advance(0).is_err() {
            inner.cancel();
        }
        if asked_at.elapsed() < interval {
            continue;
        }
        if let Some(silence) = find_silence() {
            inner.cancel();
            // Work that has ended meanwhile has recorded its result.
            return ended.recv_timeout(ending_time).ok().and_then(Result::ok).ok_or(silence);
        }
        asked_at = Instant::now();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;
    use std::time::Duration;

    use super::{Failure, Job, supervise};

    const AT_ONCE: (Duration, Duration) = (Duration::ZERO, Duration::ZERO);

    fn silence() -> Failure {
        Failure::Other("silent".into())
    }

    #[test]
    fn hung_work_is_left_behind_and_wakes_up_cancelled() {
        let ((release, released), (report, reported)) = (channel::<()>(), channel());
        let hang = move |job: &Job| {
            released.recv().unwrap();
            report.send(job.advance(0).is_err()).unwrap();
            Ok(())
        };
        let (mut answers, job) = ([None, Some(silence())].into_iter(), Job::default());
        assert_eq!(supervise(|| answers.next().flatten(), AT_ONCE, &job, hang), Err(silence()));
        assert!(job.advance(0).is_ok(), "the lane would repeat the work");
        release.send(()).unwrap();
        assert_eq!(reported.recv(), Ok(true));
    }

    #[test]
    fn no_work_begins_on_a_silent_nas() {
        let (report, reported) = channel();
        let work = move |_: &Job| Ok(report.send(()).is_ok());
        assert_eq!(supervise(|| Some(silence()), AT_ONCE, &Job::default(), work), Err(silence()));
        assert!(reported.recv().is_err());
    }
}
