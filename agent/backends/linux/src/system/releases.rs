//! [`Releases`] of a machine with Hearth's package, its tarball or its image.
//!
//! `source` downloads, `manifest` verifies and chooses, and `installer` gives the files to apt, to the tarball's script or
//! to the appliance's `slots`. The trial of the new version and the return from it are theirs. `record` is what outlasts the
//! agent, and `report` compares that with the machine.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

use async_trait::async_trait;
use hearth_backends::releases::{needs_download, needs_installation, needs_security_updates};
use hearth_backends::{BackendError, Releases};
use hearth_kinds::machine::updates::{Attempt, AttemptPhase, HeldRelease, Installation, UpdateReport};
use serde::Deserialize;

use crate::base::blocking::run_blocking;
use crate::base::program::run;
use crate::system::distribution::SLOTS;

mod installer;
mod manifest;
mod record;
mod report;
mod security;
mod source;

use installer::Installer;
use manifest::{Manifest, ReleaseFile};
use record::{Record, note_check, now};
use source::Source;
pub use source::load_digest;

/// What the launcher knows, or what `slots status` prints.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Versions {
    pub running: String,
    pub on_trial: bool,
    /// The version that the next boot tries.
    pub armed: Option<String>,
    pub failed: Option<HeldRelease>,
}

/// Reads the record of the launcher.
pub type LoadVersions = Arc<dyn Fn() -> Result<Versions, BackendError> + Send + Sync>;

#[derive(Clone)]
pub struct LinuxReleases {
    root: PathBuf,
    state_dir: PathBuf,
    installation: Installation,
    launcher: Option<LoadVersions>,
    /// Also the lock of the record.
    jobs: Arc<Mutex<Jobs>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Job {
    Check,
    Release,
    Security,
}

#[derive(Default)]
struct Jobs(BTreeMap<Job, JoinHandle<()>>);

impl Jobs {
    fn is_running(&self, job: Job) -> bool {
        self.0.get(&job).is_some_and(|thread| !thread.is_finished())
    }
}

impl LinuxReleases {
    /// `root` is `/` outside tests. Without a launcher nothing could undo an update, so none is looked for.
    pub fn new(root: PathBuf, state_dir: PathBuf, launcher: Option<LoadVersions>) -> Self {
        // dpkg keeps a list of a removed package too, but not this script.
        let installation = match launcher {
            None => Installation::Executable,
            _ if root.join(SLOTS).exists() => Installation::Appliance,
            _ if root.join("var/lib/dpkg/info/hearth.postinst").exists() => Installation::Package,
            _ => Installation::Tarball,
        };
        Self { root, state_dir, installation, launcher, jobs: Arc::default() }
    }

    fn has_apt(&self) -> bool {
        matches!(self.installation, Installation::Package | Installation::Tarball)
            && self.root.join("usr/bin/apt-get").exists()
    }

    fn installer(&self, job: Job) -> Installer {
        Installer { directory: self.state_dir.join(format!("{job:?}").to_lowercase()) }
    }

    fn record_path(&self) -> PathBuf {
        self.state_dir.join("record.json")
    }

    fn load_versions(&self) -> Result<Versions, BackendError> {
        match &self.launcher {
            None => Ok(Versions { running: env!("CARGO_PKG_VERSION").into(), ..Versions::default() }),
            Some(_) if self.installation == Installation::Appliance => {
                let status = run(&[&self.root.join(SLOTS).to_string_lossy(), "status"], "")?;
                let unreadable = |error| BackendError::Unavailable(format!("cannot read the slots: {error}"));
                serde_json::from_str(&status).map_err(unreadable)
            }
            Some(load) => load(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Jobs> {
        self.jobs.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Decides on a report that no job changes meanwhile.
    async fn decide<T: Send + 'static>(
        &self,
        decision: impl FnOnce(&Self, UpdateReport, Record, &mut Jobs) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let releases = self.clone();
        run_blocking(move || {
            let mut jobs = releases.lock();
            let record = Record::load(&releases.record_path())?;
            decision(&releases, releases.report(&record, &jobs)?, record, &mut jobs)
        })
        .await
    }

    fn change<T>(&self, change: impl FnOnce(&mut Record) -> T) -> Result<T, String> {
        let (_lock, path) = (self.lock(), self.record_path());
        let changed = Record::load(&path).and_then(|mut record| {
            let result = change(&mut record);
            record.save(&path).map(|()| result)
        });
        changed.map_err(|error| error.message().to_owned())
    }

    /// A thread of its own, since the agent has few for blocking calls and a job may take hours.
    fn start(
        &self,
        jobs: &mut Jobs,
        job: Job,
        work: impl FnOnce(&Self) -> Result<(), String> + Send + 'static,
    ) -> Result<(), BackendError> {
        let releases = self.clone();
        let thread = std::thread::Builder::new().spawn(move || {
            let Err(error) = work(&releases) else { return };
            tracing::warn!(?job, error, "a step of an update has failed");
            let fail = |attempt: &mut Option<Attempt>| {
                *attempt = attempt.take().map(|it| report::failed(it, &error))
            };
            // If this cannot be recorded either, the attempt counts as interrupted.
            let _ = releases.change(|record| match job {
                Job::Check => {}
                Job::Release => fail(&mut record.attempt),
                Job::Security => fail(&mut record.security_attempt),
            });
        });
        let thread =
            thread.map_err(|error| BackendError::Failed(format!("cannot start a thread: {error}")))?;
        jobs.0.insert(job, thread);
        Ok(())
    }

    /// Whether `install.sh` has left dpkg halfway. Each agent tries once, so that a repair that fails blocks no update.
    fn needs_repair(&self, jobs: &Jobs) -> bool {
        !jobs.0.contains_key(&Job::Security) && self.state_dir.join("dpkg-running").exists()
    }

    /// Runs `install.sh` as an attempt at security updates.
    fn start_apt(
        &self,
        jobs: &mut Jobs,
        mut record: Record,
        is_automatic: bool,
        arguments: Vec<String>,
    ) -> Result<(), BackendError> {
        let installer = self.installer(Job::Security);
        installer.reset()?;
        record.security_attempt = Some(Attempt::begin(None, now(), is_automatic));
        record.save(&self.record_path())?;
        self.start(jobs, Job::Security, move |releases| {
            installer.run(&releases.root, &Vec::from_iter(arguments.iter().map(String::as_str)))
        })
    }

    /// A source that gives no valid answer changes nothing but the note of that.
    fn check_source(&self, running: &str) -> Result<(), String> {
        let loaded = Source::find(&self.root)
            .and_then(|source| source.map(|it| it.load_manifest().map(|signed| (it, signed))).transpose());
        self.change(|record| {
            let accepted = loaded.and_then(|loaded| {
                let Some((source, (bytes, signature))) = loaded else { return Ok(()) };
                let unordered =
                    |_| format!("{running} is not a released version; install a release manually");
                let running = semver::Version::parse(running).map_err(unordered)?;
                let known = record.manifest_of(&source.url);
                let manifest = Manifest::verify(&bytes, &signature, &source.public_keys, known)?;
                record.manifest = Some(manifest.since(&running));
                (record.source, record.checked_at) = (Some(source.url), Some(now()));
                Ok(())
            });
            note_check(&mut record.check_failure, accepted.err());
        })
    }

    /// One unreachable source of packages does not hide the updates of the others.
    fn check_security(&self) -> Result<(), String> {
        let (refreshed, found) = (security::refresh_lists(), security::find_pending());
        self.change(|record| {
            let found = found
                .map(|(security, docker)| (record.pending, record.pending_docker) = (Some(security), docker));
            note_check(&mut record.security_failure, found.and(refreshed).err());
        })
    }

    /// Asks the source once more, since the version may have been withdrawn after the last check.
    fn find_files(&self, running: &str, version: &str) -> Result<(Source, Vec<ReleaseFile>), String> {
        self.check_source(running)?;
        let source = Source::find(&self.root)?.ok_or("this machine has no source of releases")?;
        let offer =
            self.change(|record| record.manifest_of(&source.url)?.offer(running, self.installation))?;
        let (_, files) = offer.filter(|(it, _)| it.version == version).ok_or("it is no longer offered")?;
        Ok((source, files))
    }
}

#[async_trait]
impl Releases for LinuxReleases {
    async fn inspect(&self) -> Result<UpdateReport, BackendError> {
        self.decide(|_, report, _, _| Ok(report)).await
    }

    async fn check(&self) -> Result<UpdateReport, BackendError> {
        self.decide(|releases, report, record, jobs| {
            if report.is_checking || report.installation == Installation::Executable {
                return Ok(report);
            }
            let (running, mut asks_apt) =
                (report.version.clone(), releases.has_apt() && !report.is_changing());
            if asks_apt && releases.needs_repair(jobs) {
                asks_apt = false;
                releases.start_apt(jobs, record, true, vec!["Repair".into()])?;
            }
            releases.start(jobs, Job::Check, move |releases| {
                releases.check_source(&running)?;
                if asks_apt { releases.check_security() } else { Ok(()) }
            })?;
            Ok(UpdateReport { is_checking: true, ..report })
        })
        .await
    }

    async fn download(&self, version: &str, is_automatic: bool) -> Result<(), BackendError> {
        let version = version.to_owned();
        self.decide(move |releases, report, mut record, jobs| {
            if !needs_download(&report, &version)? {
                record.attempt.iter_mut().for_each(|attempt| attempt.is_automatic &= is_automatic);
                return record.save(&releases.record_path());
            }
            let installer = releases.installer(Job::Release);
            installer.reset()?;
            record.attempt = Some(report.next_attempt(&version, now(), is_automatic));
            record.save(&releases.record_path())?;
            releases.start(jobs, Job::Release, move |releases| {
                let (source, files) = releases.find_files(&report.version, &version)?;
                source.download(&files, &installer.files())?;
                releases.change(|record| record.enter(AttemptPhase::Downloaded))
            })
        })
        .await
    }

    async fn install(&self, version: &str) -> Result<(), BackendError> {
        let version = version.to_owned();
        self.decide(move |releases, report, mut record, jobs| {
            if !needs_installation(&report, &version)? {
                return Ok(());
            }
            record.enter(AttemptPhase::Installing);
            record.boot_id = report::load_boot_id()?;
            record.save(&releases.record_path())?;
            releases.start(jobs, Job::Release, move |releases| {
                let installer = releases.installer(Job::Release);
                source::verify(&releases.find_files(&report.version, &version)?.1, &installer.files())?;
                let state = if report.untried_release().is_some() { "new" } else { "held" };
                installer.run(&releases.root, &[&format!("{:?}", report.installation), &version, state])
            })
        })
        .await
    }

    async fn install_security_updates(&self, is_automatic: bool) -> Result<(), BackendError> {
        self.decide(move |releases, report, record, jobs| {
            if !needs_security_updates(&report, is_automatic)? {
                return Ok(());
            }
            let packages = report.packages_to_install(is_automatic);
            releases.start_apt(
                jobs,
                record,
                is_automatic,
                ["Security".into()].into_iter().chain(packages).collect(),
            )
        })
        .await
    }
}
