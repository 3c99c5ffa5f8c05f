//! Updates of Hearth itself and of the system: what a Machine declares, and what the machine reports.
//!
//! The report is no part of a status, because a failed update puts an earlier store back.

use hearth_meta::Time;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::app::UpdateWindow;

/// What happens without a person. Nothing begins during a backup, a restore or the update of an app.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AutomaticUpdates {
    /// Whether new versions of Hearth are installed. On the appliance, that includes the system and a restart.
    #[serde(default)]
    pub hearth: bool,
    /// Whether Debian's security updates are installed.
    #[serde(default)]
    pub security: bool,
    /// Whether the machine restarts when an update needs that.
    #[serde(default)]
    pub restart: bool,
    /// When they may start. Defaults to 03:00 until 05:00.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub window: Option<UpdateWindow>,
}

/// The version that runs, and the updates that are known.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UpdateReport {
    /// The version of Hearth that runs.
    pub version: String,
    /// How it was installed.
    pub installation: Installation,
    /// Whether the earlier version may still return.
    pub is_on_trial: bool,
    /// Whether its publisher has withdrawn the version that runs.
    pub is_withdrawn: bool,
    /// The address of the releases. Without one, no new version is found.
    pub source: Option<String>,
    /// Whether the machine is looking for updates.
    pub is_checking: bool,
    /// When the source last gave a valid answer.
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub checked_at: Option<Time>,
    /// Why it gave none at the last check.
    pub check_failure: Option<CheckFailure>,
    /// The only version that can be installed.
    pub available: Option<Release>,
    /// A version that has failed its trial. Only a person tries it again.
    pub held: Option<HeldRelease>,
    /// The last attempt to install a version of Hearth.
    pub attempt: Option<Attempt>,
    /// Absent on the appliance, and without apt.
    pub security: Option<SecurityUpdates>,
    /// Whether installed updates take effect only after a restart.
    pub needs_restart: bool,
    /// When the machine started.
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub booted_at: Option<Time>,
}

/// How Hearth was installed, which decides how it is updated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Installation {
    /// The Debian package.
    Package,
    /// The tarball.
    Tarball,
    /// The image with two slots.
    Appliance,
    /// The executable alone, which does not update itself.
    #[default]
    Executable,
}

/// Checks that have failed in a row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CheckFailure {
    /// The time of the first one.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// The cause of the last one.
    pub message: String,
}

/// A version of Hearth that is newer than the one that runs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Release {
    /// Such as `1.4.0`.
    pub version: String,
    /// What changes with it and with the versions that are skipped, in Markdown.
    pub notes: String,
    /// The size of the download.
    pub bytes: u64,
}

/// A version that was installed and did not work.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct HeldRelease {
    /// Such as `1.4.0`.
    pub version: String,
    /// Such as `its server did not become ready`.
    pub reason: String,
}

/// The security updates of Debian.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SecurityUpdates {
    /// The packages that have one; absent before the first check.
    pub packages: Option<Vec<String>>,
    /// Why that list may be incomplete.
    pub check_failure: Option<CheckFailure>,
    /// The last attempt to install them.
    pub attempt: Option<Attempt>,
}

/// One attempt to install something.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Attempt {
    /// Absent for security updates.
    pub version: Option<String>,
    /// When it was requested.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub started_at: Time,
    /// Whether it continues only during the window.
    pub is_automatic: bool,
    /// How far it is.
    pub phase: AttemptPhase,
    /// Why it has failed.
    pub message: Option<String>,
    /// How many attempts at the same version have failed before this one.
    #[serde(default)]
    pub earlier_failures: u32,
}

/// How far an attempt is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum AttemptPhase {
    /// The files are downloaded and verified.
    Downloading,
    /// The installation waits for other work, or for the window.
    Downloaded,
    /// The files are installed.
    Installing,
    /// The other slot is written. The restart waits for other work, or for the window.
    RestartPending,
    /// The new version runs, and the earlier one may still return.
    OnTrial,
    /// It is complete.
    Succeeded,
    /// It has ended without the update.
    Failed,
}

impl Attempt {
    /// A download of this version, or without one an installation of security updates.
    pub fn begin(version: Option<&str>, started_at: Time, is_automatic: bool) -> Self {
        let phase = if version.is_some() { AttemptPhase::Downloading } else { AttemptPhase::Installing };
        let version = version.map(str::to_owned);
        Self { version, started_at, is_automatic, phase, message: None, earlier_failures: 0 }
    }

    pub fn is_finished(&self) -> bool {
        matches!(self.phase, AttemptPhase::Succeeded | AttemptPhase::Failed)
    }
}

impl UpdateReport {
    /// Whether programs are being replaced, so that no other update may begin.
    pub fn is_changing(&self) -> bool {
        let attempts = self.attempt.iter().chain(self.security.iter().flat_map(|it| &it.attempt));
        self.is_on_trial || attempts.into_iter().any(|it| it.phase == AttemptPhase::Installing)
    }

    /// The phase of the attempt to install this version, until it has ended.
    pub fn phase_of(&self, version: &str) -> Option<AttemptPhase> {
        let attempt = self.attempt.as_ref().filter(|it| it.version.as_deref() == Some(version))?;
        (!attempt.is_finished()).then_some(attempt.phase)
    }

    /// How many attempts at this version have failed. The last one does not count while the source is away.
    pub fn count_failures(&self, version: &str) -> u32 {
        self.attempt.as_ref().filter(|it| it.version.as_deref() == Some(version)).map_or(0, |it| {
            it.earlier_failures + u32::from(it.phase == AttemptPhase::Failed && self.check_failure.is_none())
        })
    }

    /// The next attempt at this version.
    pub fn next_attempt(&self, version: &str, started_at: Time, is_automatic: bool) -> Attempt {
        let earlier_failures = self.count_failures(version);
        Attempt { earlier_failures, ..Attempt::begin(Some(version), started_at, is_automatic) }
    }

    /// The available version, unless it is held.
    pub fn untried_release(&self) -> Option<&Release> {
        self.available.as_ref().filter(|new| self.held.as_ref().is_none_or(|it| it.version != new.version))
    }

    pub fn pending_packages(&self) -> &[String] {
        self.security.as_ref().and_then(|it| it.packages.as_deref()).unwrap_or_default()
    }
}
