//! [`Releases`] of the fake machine. Downloads, installations and trials take no time.

use async_trait::async_trait;
use hearth_backends::releases::{needs_download, needs_installation, needs_security_updates};
use hearth_backends::{BackendError, Op, Releases};
use hearth_kinds::machine::updates::{
    Attempt, AttemptPhase, CheckFailure, HeldRelease, Installation, Release, SecurityUpdates, UpdateReport,
};
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

/// What the sources offer, and what the machine knows of that.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ReleasesState {
    pub published: Option<Release>,
    /// Whether the published version fails its trial.
    pub is_broken: bool,
    pub is_unreachable: bool,
    pub download_failure: Option<String>,
    /// Why security updates cannot be installed.
    pub security_failure: Option<String>,
    pub is_appliance: bool,
    /// A trial that lasts until a test ends it.
    pub is_on_trial: bool,
    pub vulnerable_packages: Vec<String>,
    pub outdated_docker_packages: Vec<String>,
    installed: Option<String>,
    security: SecurityUpdates,
    known: UpdateReport,
}

impl ReleasesState {
    fn report(&self) -> UpdateReport {
        UpdateReport {
            version: self.installed.clone().unwrap_or_else(|| env!("CARGO_PKG_VERSION").into()),
            installation: if self.is_appliance { Installation::Appliance } else { Installation::Package },
            source: Some("https://releases.hearth.invalid/".into()),
            security: (!self.is_appliance).then(|| self.security.clone()),
            is_on_trial: self.is_on_trial,
            ..self.known.clone()
        }
    }

    fn check(&mut self, now: &Time) {
        self.security.packages = Some(self.vulnerable_packages.clone());
        self.security.docker_packages.clone_from(&self.outdated_docker_packages);
        if self.is_unreachable {
            let message = "cannot download releases.json: Could not resolve host".into();
            self.known.check_failure.get_or_insert(CheckFailure { since: now.clone(), message });
            return;
        }
        (self.known.checked_at, self.known.check_failure) = (Some(now.clone()), None);
        let available = self.published.clone().filter(|it| self.installed.as_ref() != Some(&it.version));
        if available != self.known.available {
            self.known.attempt.take_if(|it| it.phase == AttemptPhase::Downloaded);
        }
        self.known.available = available;
    }

    pub(crate) fn boot(&mut self, now: &Time) {
        (self.known.needs_restart, self.known.booted_at) = (false, Some(now.clone()));
        self.run_trial();
    }

    fn run_trial(&mut self) {
        let pending = self.known.attempt.as_mut().filter(|it| it.phase == AttemptPhase::RestartPending);
        let Some(attempt) = pending else { return };
        if self.is_broken {
            let reason = "its server did not become ready".to_owned();
            (attempt.phase, attempt.message) = (AttemptPhase::Failed, Some(reason.clone()));
            self.known.held = attempt.version.clone().map(|version| HeldRelease { version, reason });
        } else {
            attempt.phase = AttemptPhase::Succeeded;
            (self.installed, self.known.available, self.known.held) = (attempt.version.clone(), None, None);
        }
    }
}

impl Machine {
    /// Makes this the only version of Hearth that the source offers.
    pub fn publish_release(&self, version: &str) {
        let release = Release { version: version.into(), notes: format!("## {version}"), bytes: 1 };
        self.change_releases(|releases| releases.published = Some(release));
    }

    /// Records a boot, which completes the updates that were waiting for a restart.
    pub fn boot(&self) {
        self.update(|state| state.releases.boot(&state.now.wall));
    }

    pub fn change_releases(&self, change: impl FnOnce(&mut ReleasesState)) {
        self.update(|state| change(&mut state.releases));
    }
}

#[async_trait]
impl Releases for Machine {
    async fn inspect(&self) -> Result<UpdateReport, BackendError> {
        self.call(Op::InspectUpdates, "", |state| Ok(state.releases.report())).await
    }

    async fn check(&self) -> Result<UpdateReport, BackendError> {
        self.call(Op::CheckForUpdates, "", |_| Ok(())).await?;
        self.update(|State { releases, now, .. }| {
            releases.check(&now.wall);
            Ok(releases.report())
        })
    }

    async fn download(&self, version: &str, is_automatic: bool) -> Result<(), BackendError> {
        self.call(Op::DownloadRelease, version, |State { releases, now, .. }| {
            if needs_download(&releases.report(), version)? {
                let attempt = releases.known.next_attempt(version, now.wall.clone(), is_automatic);
                let message = releases.download_failure.clone();
                let phase = if message.is_some() { AttemptPhase::Failed } else { AttemptPhase::Downloaded };
                releases.known.attempt = Some(Attempt { phase, message, ..attempt });
            } else if let Some(attempt) = &mut releases.known.attempt {
                attempt.is_automatic &= is_automatic;
            }
            Ok(())
        })
        .await
    }

    async fn install(&self, version: &str) -> Result<(), BackendError> {
        self.call(Op::InstallRelease, version, |State { releases, .. }| {
            if needs_installation(&releases.report(), version)?
                && let Some(attempt) = &mut releases.known.attempt
            {
                attempt.phase = AttemptPhase::RestartPending;
            }
            if !releases.is_appliance {
                releases.run_trial();
            }
            Ok(())
        })
        .await
    }

    async fn install_security_updates(&self, is_automatic: bool) -> Result<(), BackendError> {
        self.call(Op::InstallSecurityUpdates, "", |State { releases, now, .. }| {
            if needs_security_updates(&releases.report(), is_automatic)? {
                let attempt = Attempt::begin(None, now.wall.clone(), is_automatic);
                if let message @ Some(_) = releases.security_failure.clone() {
                    releases.security.attempt =
                        Some(Attempt { phase: AttemptPhase::Failed, message, ..attempt });
                    return Ok(());
                }
                releases.security.attempt = Some(Attempt { phase: AttemptPhase::Succeeded, ..attempt });
                (releases.security.packages, releases.known.needs_restart) = (Some(Vec::new()), true);
                releases.vulnerable_packages.clear();
                if !is_automatic {
                    releases.outdated_docker_packages.clear();
                    releases.security.docker_packages.clear();
                }
            }
            Ok(())
        })
        .await
    }
}
