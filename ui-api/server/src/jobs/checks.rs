//! Turns the verdict on a job into a health check.
//!
//! Backups, certificates and copies of the configuration database get none, because they have older checks and reasons
//! that programs rely on.

use hearth_api::doctor::Check;
use hearth_api::jobs::{JobKind, JobState};
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

use super::overdue::{MAX_WAIT_DAYS, Verdict};
use super::{Job, Schedule, Waiting};

pub(crate) const APP_SCHEDULE: &str = "app-schedule";
pub(crate) const APP_UPDATE: &str = "app-update";
pub(crate) const SYSTEM_UPDATE: &str = "system-update";
const PRUNING: &str = "pruning";
const RESTORE_TEST: &str = "restore-test";
const SCRUB: &str = "scrub";
const UPDATE_CHECK: &str = "update-check";

/// Whether a check of this name describes a backup target or a disk, which not every viewer may read.
pub(crate) fn is_about_storage(check: &str) -> bool {
    [PRUNING, RESTORE_TEST, SCRUB].contains(&check)
}

pub(super) fn of_job(job: &Job, verdict: &Verdict) -> Option<Check> {
    let keeps_failing =
        matches!(job.kind, JobKind::Pruning | JobKind::AppSchedule) && job.state == JobState::Failing;
    if !verdict.is_overdue && !keeps_failing {
        return None;
    }
    let name = job.subject.as_ref().map_or("", |subject| subject.name.as_str());
    let last = match &verdict.listed.last_success_at {
        Some(time) => {
            text!(
                JobLastSucceeded,
                "it last succeeded on {day}",
                day = time.0.strftime("%Y-%m-%d").to_string()
            )
        }
        None => text!(JobNeverSucceeded, "it has never succeeded"),
    };
    let check = match job.kind {
        JobKind::Backup | JobKind::CertificateRenewal | JobKind::ConfigurationCopy => return None,
        JobKind::AppSchedule => return check_app_schedule(job, &last),
        JobKind::AppUpdate => return check_app_update(job, verdict),
        JobKind::SystemUpdate => return check_system_update(job, verdict),
        JobKind::Pruning => Check::warning(
            PRUNING,
            text!(
                PruningOverdue,
                "old backups are not being removed from {name}: {cause}",
                cause = job.cause.clone().unwrap_or(last)
            ),
            text!(
                FixPruning,
                "fix the cause and run `hearth backup now`; if the target refuses deletions, mark it as append-only"
            ),
        ),
        JobKind::RestoreTest => Check::warning(
            RESTORE_TEST,
            text!(RestoreTestOverdue, "the restore test of {name} is overdue; {last}"),
            text!(
                RunRestoreTest,
                "keep the server on and the target connected until a test has finished; `hearth backup status` shows its progress"
            ),
        ),
        JobKind::Scrub => Check::warning(
            SCRUB,
            text!(ScrubOverdue, "the scrub of the mirror {name} is overdue; {last}"),
            text!(LetScrubFinish, "keep the server on until the scrub has finished"),
        ),
        JobKind::UpdateCheck => Check::warning(
            UPDATE_CHECK,
            text!(UpdateCheckOverdue, "the check for new Hearth versions is overdue; {last}"),
            text!(CheckForUpdatesNow, "run `hearth machine updates --check`"),
        ),
    };
    Some(Check { affects: Vec::from_iter(job.subject.clone()), ..check.about(name) })
}

fn check_app_schedule(job: &Job, last: &Text) -> Option<Check> {
    let (app, schedule) = (job.subject.as_ref()?, job.name.as_deref()?);
    let (namespace, name) = (app.namespace.as_deref()?, app.name.as_str());
    let (message, next) = match &job.cause {
        Some(cause) => (
            text!(AppScheduleFailed, "the last run of {schedule} in {name} failed: {cause}"),
            text!(
                FixAppSchedule,
                "read its log with `hearth schedule logs {name} {schedule} -n {namespace}`, fix the cause, and run it again"
            ),
        ),
        None => (
            text!(AppScheduleOverdue, "{schedule} in {name} is overdue; {last}"),
            text!(
                FindAppScheduleObstacle,
                "run `hearth why {name} -n {namespace}` to see what the app is waiting for"
            ),
        ),
    };
    let check = Check { affects: vec![app.clone()], ..Check::warning(APP_SCHEDULE, message, next) };
    Some(check.about(&format!("{namespace}/{name}/{schedule}")))
}

fn check_app_update(job: &Job, verdict: &Verdict) -> Option<Check> {
    let (app, Schedule::Window { window, waiting, .. }) = (job.subject.as_ref()?, &job.schedule) else {
        return None;
    };
    let (namespace, name) = (app.namespace.as_deref()?, app.name.as_str());
    let (message, next) = if let (Waiting::ForWindow, Some(cause)) = (waiting, &job.cause) {
        let message = text!(AppUpdateSearchFailing, "Hearth cannot check {name} for updates: {cause}");
        (message, text!(FixUpdateSearch, "fix the cause, and check again on the app's Updates tab"))
    } else if *waiting == Waiting::ForWindow {
        let cause = text!(
            UpdateWindowMissed,
            "The server must be on and the app healthy during the app's update window."
        );
        let message = text!(
            AppUpdateMissedWindows,
            "an update of {name} has missed {count} update windows ({start} to {end}). {cause}",
            count = verdict.listed.missed_windows,
            start = window.start,
            end = window.end
        );
        let next = text!(
            UpdateAppOrMoveWindow,
            "update now with `hearth upgrade {name} -n {namespace}`, or move the window with `hearth set app/{name} -n {namespace} updates.window.start=12:00 updates.window.end=14:00`"
        );
        (message, next)
    } else {
        let message = text!(
            AppUpdateWaiting,
            "an update of {name} has been waiting for more than {days} days, although automatic updates are on. {cause}",
            days = MAX_WAIT_DAYS,
            cause = job.cause.clone().unwrap_or_default()
        );
        let next = text!(
            InstallWaitingUpdate,
            "review and install it on the app's Updates tab, or with `hearth upgrade {name} -n {namespace}`"
        );
        (message, next)
    };
    let affects = vec![app.clone()];
    Some(Check { affects, ..Check::warning(APP_UPDATE, message, next) }.about(&format!("{namespace}/{name}")))
}

fn check_system_update(job: &Job, verdict: &Verdict) -> Option<Check> {
    let Schedule::Window { window, owner, .. } = &job.schedule else { return None };
    let node = Some(job.subject.as_ref()?.name.clone()).filter(|name| name != MAIN);
    if job.state == JobState::Unknown {
        let message = text!(ConditionUnknownYet, "the machine's status is not known yet");
        return Some(Check { node, ..Check::ok(SYSTEM_UPDATE, message).unknown() });
    }
    let missed = text!(
        SystemUpdateMissedWindows,
        "automatic system updates have missed {count} update windows ({start} to {end}). The server must be on during the window, with no backup or other long task running.",
        count = verdict.listed.missed_windows,
        start = window.start,
        end = window.end
    );
    let message = match &job.cause {
        Some(cause) => text!(SystemUpdateFailing, "automatic system updates keep failing: {cause}"),
        None => missed,
    };
    // The main machine may have no object for `hearth set`.
    let command = match owner.name.as_str() {
        MAIN => "hearth machine set --window 12:00-14:00".to_owned(),
        name => format!("hearth set machine/{name} updates.window.start=12:00 updates.window.end=14:00"),
    };
    let next = text!(
        UpdateSystemOrMoveWindow,
        "update now with `hearth machine update --scheduled{flag}`, or move the window with `{command}`",
        flag = node.as_ref().map(|node| format!(" --node {node}")).unwrap_or_default()
    );
    Some(Check { node, ..Check::warning(SYSTEM_UPDATE, message, next) })
}
