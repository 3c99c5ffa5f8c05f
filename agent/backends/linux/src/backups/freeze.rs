//! Copies an app's State while its processes are frozen, which is like copying the disk after a power cut.
//!
//! The whole freeze is one piece of work on the app's machine, so it ends without any help from the server. It uses the
//! kernel's cgroup freezer directly. `docker pause` would mark the containers as unhealthy until their next health check,
//! and only a working Docker could undo it.
//!
//! - `guard` is the separate process that freezes the cgroups, and thaws them in time even if this process dies.
//! - `cgroup` finds a container's cgroup and the files that its processes have open for writing.
//! - `rewrites` detects a freeze in the middle of a file's rewrite, which is then repeated.
//! - `dump` coordinates with the jobs that dump shared databases.
//!
//! The copy is sealed only if nobody thawed the app, and none of its containers started or stopped.

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use hearth_backends::transfers::{
    DumpJob, FREEZE_LIMIT, FreezeFailure, FreezeReport, Report, Seal, Transfer,
};
use hearth_backends::{BackendError, Containers};
use hearth_meta::{Timestamp, labels};
use hearth_trees::job::Job;
use tokio::runtime::Handle;

use crate::storage::volumes::LinuxVolumes;
use crate::storage::volumes::snapshots::{CopyResult, OpenFiles, Writers};

mod cgroup;
mod dump;
mod guard;
mod rewrites;

use cgroup::Cgroup;
use dump::Dump;
use guard::Guard;
use rewrites::Rewrites;

/// A process that waits for a busy disk freezes only when its system call returns.
const SETTLING_TIME: Duration = Duration::from_secs(5);
/// How often to freeze if the app does not halt, or does not stay frozen. With cgroup v1, freezing can get stuck while a
/// health check starts.
const ATTEMPTS: usize = 3;
/// How many freezes may catch the app rewriting a file. Each of them ends before anything is copied.
const REWRITE_ATTEMPTS: usize = 10;

#[derive(Clone)]
pub(super) struct Freezer {
    containers: Arc<dyn Containers>,
    volumes: LinuxVolumes,
    /// The start of the name of every app's container, but not of the proxy or a shared database server.
    name_start: String,
    /// Lists the frozen cgroups, in case this process and its guard are killed together.
    record: PathBuf,
}

/// One run of a container.
#[derive(PartialEq)]
struct Run {
    pid: Option<i32>,
    started_at: Option<Timestamp>,
}

/// The runs of an app's containers, by container ID.
type Runs = BTreeMap<String, Run>;

/// Why a copy was not sealed.
enum Unsealed {
    Failure(FreezeFailure),
    NoRoom,
    Error(BackendError),
}

impl From<FreezeFailure> for Unsealed {
    fn from(failure: FreezeFailure) -> Self {
        Self::Failure(failure)
    }
}

impl From<BackendError> for Unsealed {
    fn from(error: BackendError) -> Self {
        Self::Error(error)
    }
}

impl From<io::Error> for Unsealed {
    fn from(error: io::Error) -> Self {
        Self::Error(BackendError::Failed(error.to_string()))
    }
}

/// One copy of one app.
struct AppCopy<'a> {
    freezer: &'a Freezer,
    runtime: &'a Handle,
    instance: &'a str,
    paths: &'a [String],
    dump_jobs: &'a [DumpJob],
    job: &'a Job,
    frozen_for: Duration,
}

impl Freezer {
    pub(super) fn start(containers: Arc<dyn Containers>, volumes: LinuxVolumes, name_prefix: &str) -> Self {
        let record = PathBuf::from(format!("/run/hearth-backups/{name_prefix}.frozen"));
        guard::thaw_recorded(&record);
        Self { containers, volumes, name_start: format!("{name_prefix}_"), record }
    }

    /// Without a seal, this is only a pass while the app runs.
    pub(super) fn copy(
        &self,
        runtime: &Handle,
        (instance, paths): (&str, &[String]),
        seal: Option<&Seal>,
        dump_jobs: &[DumpJob],
        job: &Job,
    ) -> Result<Transfer, BackendError> {
        if paths.is_empty() || dump_jobs.iter().any(|dump| !paths.contains(&dump.path)) {
            return Err(BackendError::Rejected(
                "only an app's State data is copied while it is frozen".into(),
            ));
        }
        let mut copy =
            AppCopy { freezer: self, runtime, instance, paths, dump_jobs, job, frozen_for: Duration::ZERO };
        let failure = match copy.run(seal) {
            Ok(()) => None,
            Err(Unsealed::Failure(failure)) => Some(failure),
            Err(Unsealed::NoRoom) => return Ok(Transfer::NoRoom),
            Err(Unsealed::Error(error)) => return Err(error),
        };
        let frozen_milliseconds = u32::try_from(copy.frozen_for.as_millis()).unwrap_or(u32::MAX);
        let freeze =
            (seal.is_some() || failure.is_some()).then_some(FreezeReport { frozen_milliseconds, failure });
        Ok(Transfer::Done(Report { freeze, ..Report::default() }))
    }
}

impl AppCopy<'_> {
    fn run(&mut self, seal: Option<&Seal>) -> Result<(), Unsealed> {
        let runs = self.list_runs()?;
        let running = runs.iter().filter_map(|(id, run)| Some(Cgroup::of_container(id, run.pid?)));
        let cgroups = running.collect::<io::Result<Vec<_>>>()?;
        let list_open_files = || list_open_files(&cgroups);
        let live = Writers::BeforeFreeze { list_open_files: &list_open_files };
        let Some(seal) = seal else { return self.pass(live) };
        let disk = self.freezer.volumes.disk.clone();
        let mut dumps = Vec::new();
        for dump in self.dump_jobs {
            dumps.push(Dump::wait_until_ready(disk.open_marked(self.instance, &dump.path)?, self.job)?);
        }
        let mut rewrites = Rewrites::begin();
        rewrites.wait(&cgroups, self.job)?;
        self.pass(live)?;
        let copied = self.copy_between_rewrites(&cgroups, &dumps, rewrites);
        // A container that was removed after it had exited has written nothing.
        let after = self.list_runs()?;
        let is_undisturbed = after.iter().all(|(id, run)| runs.get(id) == Some(run))
            && runs.iter().all(|(id, run)| run.pid.is_none() || after.contains_key(id));
        if !is_undisturbed {
            return Err(FreezeFailure::Interrupted.into());
        }
        copied?;
        for (dump, DumpJob { path, .. }) in dumps.iter().zip(self.dump_jobs) {
            dump.add_to_copy(&disk.open_in_backup_copy(self.instance, path)?, self.job)?;
        }
        Ok(disk.seal_backup_copy(self.instance, seal)?)
    }

    fn copy_between_rewrites(
        &mut self,
        cgroups: &[Cgroup],
        dumps: &[Dump],
        mut rewrites: Rewrites,
    ) -> Result<(), Unsealed> {
        for _ in 0..REWRITE_ATTEMPTS {
            match self.copy_frozen(cgroups, dumps, &rewrites) {
                Err(Unsealed::Failure(FreezeFailure::Rewriting)) => rewrites.wait(cgroups, self.job)?,
                result => return result,
            }
        }
        Err(FreezeFailure::Rewriting.into())
    }

    fn copy_frozen(
        &mut self,
        cgroups: &[Cgroup],
        dumps: &[Dump],
        rewrites: &Rewrites,
    ) -> Result<(), Unsealed> {
        for attempt in 1..=ATTEMPTS {
            let limit = FREEZE_LIMIT.saturating_sub(self.frozen_for);
            let mut guard = Guard::start(cgroups, &self.freezer.record, limit)?;
            let started_at = Instant::now();
            let is_frozen = guard.freeze(SETTLING_TIME)?;
            let copied = is_frozen.then(|| self.final_pass(cgroups, dumps, rewrites, started_at + limit));
            let has_stayed_frozen = guard.has_stayed_frozen();
            drop(guard);
            let elapsed = started_at.elapsed();
            self.frozen_for += elapsed.min(limit);
            match copied {
                None => {}
                Some(Ok(())) if has_stayed_frozen => return Ok(()),
                Some(_) if elapsed >= limit => return Err(FreezeFailure::TimedOut.into()),
                Some(Err(error)) if has_stayed_frozen => return Err(error),
                // A dump can begin only once.
                Some(_) if dumps.is_empty() && attempt < ATTEMPTS => {}
                Some(_) => return Err(FreezeFailure::Interrupted.into()),
            }
        }
        Err(FreezeFailure::TimedOut.into())
    }

    fn final_pass(
        &self,
        cgroups: &[Cgroup],
        dumps: &[Dump],
        rewrites: &Rewrites,
        deadline: Instant,
    ) -> Result<(), Unsealed> {
        // This comes first, because a dump can begin only once.
        if rewrites.any(cgroups)? {
            return Err(FreezeFailure::Rewriting.into());
        }
        dumps.iter().try_for_each(Dump::begin)?;
        let except = Vec::from_iter(self.dump_jobs.iter().map(|dump| dump.path.clone()));
        self.pass(Writers::Frozen { list_open_files: &|| list_open_files(cgroups), except: &except })?;
        dumps.iter().try_for_each(|dump| dump.wait_for_snapshot(deadline, self.job))
    }

    fn pass(&self, writers: Writers<'_>) -> Result<(), Unsealed> {
        match self.freezer.volumes.disk.update_backup_copy(self.instance, self.paths, writers, self.job)? {
            CopyResult::Current => Ok(()),
            CopyResult::NoRoom => Err(Unsealed::NoRoom),
        }
    }

    /// The caller names only the app, so it cannot choose other containers to freeze.
    fn list_runs(&self) -> Result<Runs, Unsealed> {
        let (containers, mut runs) = (&self.freezer.containers, Runs::new());
        for listed in self.runtime.block_on(containers.list(None))? {
            let label = |name: &str| listed.labels.get(name).map(String::as_str);
            let is_dump_job = self.dump_jobs.iter().any(|dump| label(labels::UID) == Some(dump.uid.as_str()));
            if label(labels::OWNER_UID) != Some(self.instance) || is_dump_job {
                continue;
            }
            if !listed.name.starts_with(&self.freezer.name_start) {
                let message = format!("container {} was renamed or does not belong to an app", listed.name);
                return Err(BackendError::Rejected(message).into());
            }
            let Some(container) = self.runtime.block_on(containers.inspect(&listed.id))? else { continue };
            // Thawing would undo a pause that a user has made.
            if container.state.status == "paused" {
                return Err(BackendError::Conflict(format!("container {} is paused", listed.name)).into());
            }
            runs.insert(listed.id, Run { pid: container.state.pid, started_at: container.state.started_at });
        }
        Ok(runs)
    }
}

fn list_open_files(cgroups: &[Cgroup]) -> io::Result<OpenFiles> {
    let mut files = OpenFiles::new();
    cgroups.iter().try_for_each(|cgroup| cgroup.add_open_files(&mut files))?;
    Ok(files)
}
