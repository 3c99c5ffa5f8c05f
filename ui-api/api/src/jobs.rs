//! `GET /hearth/v1/jobs`: the server's recurring jobs, with their last success and next run.

use hearth_kinds::app::UpdateWindow;
use hearth_meta::schema_types::DateTime;
use hearth_meta::{ObjectRef, Time};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A job that Hearth runs on a schedule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ScheduledJob {
    pub kind: JobKind,
    /// The object that the job works on; absent for the server's own jobs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<ObjectRef>,
    /// For `AppSchedule`, the name of the app's schedule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    pub state: JobState,
    /// When the job last succeeded. A date in the future is left out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<DateTime>")]
    pub last_success_at: Option<Time>,
    /// When the job runs next. A time in the past means as soon as possible. For updates, this is the start of the
    /// current or next update window.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<DateTime>")]
    pub next_run_at: Option<Time>,
    /// The update window, for jobs that only run during one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub window: Option<UpdateWindow>,
    /// How many update windows have passed while an update was waiting.
    #[serde(default)]
    pub missed_windows: u32,
}

/// What a scheduled job does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum JobKind {
    /// Backs up all items to a target.
    Backup,
    /// Removes expired backups from a target.
    Pruning,
    /// Verifies that a target's backups can be restored.
    RestoreTest,
    /// Verifies both copies of the data on a RAID 1 mirror.
    Scrub,
    /// Renews the certificate of the API or of a domain.
    CertificateRenewal,
    /// Updates an app automatically.
    AppUpdate,
    /// Runs a command or a restart from an app's `spec.schedules`.
    AppSchedule,
    /// Installs Hearth and security updates on a machine, and restarts it if needed.
    SystemUpdate,
    /// Checks for a new Hearth version.
    UpdateCheck,
    /// Copies the configuration database after it has changed.
    ConfigurationCopy,
}

/// Whether a scheduled job is keeping to its schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum JobState {
    /// The job is waiting for its next run.
    Scheduled,
    /// The job is running.
    Running,
    /// The job, or the object that it works on, is paused or stopped.
    Paused,
    /// The job has missed its schedule and has not caught up. A health issue has the details.
    Overdue,
    /// The job's last attempts failed. A health issue has the details.
    Failing,
    /// The job's machine did not respond.
    Unknown,
}

/// The run that fulfills a request. It may have been due or in progress already.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RequestedRun {
    /// The run has finished once `lastRun.number` in the schedule's status has reached this number.
    pub number: i64,
}
