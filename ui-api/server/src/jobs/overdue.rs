//! The pure decision whether a job is overdue.
//!
//! A job that catches up is overdue when it is late by the calendar and the server has since been running long enough
//! to finish it. So neither a boot after a vacation nor a jump of the clock raises an issue by itself. A job with an
//! update window never catches up, and is overdue after three windows in which an update was waiting.

use std::time::Duration;

use hearth_api::jobs::{JobKind, JobState, ScheduledJob};
use hearth_backends::saved_item::is_future;
use hearth_kinds::app::UpdateWindow;
use hearth_meta::{SignedDuration, Time, Timestamp};
use k8s_openapi::jiff::Zoned;

use super::{Job, Schedule, Waiting};
use crate::apps::updates::{next_opening_day, opening, opening_day};
use crate::job_log::JobRecord;

const MAX_MISSED_WINDOWS: u32 = 3;
/// How long an update may wait for an admin. It is longer than a vacation.
pub(super) const MAX_WAIT_DAYS: i64 = 21;
/// Running time is counted in steps of this many minutes, because each step is written to disk.
const STEP_MINUTES: u64 = 10;
/// If an update seems to have waited longer than this without an issue, the clock has jumped.
const MAX_UNNOTICED_WAIT: SignedDuration = SignedDuration::from_hours(400 * 24);
const MAX_WAITING_TIMES: usize = 4;

pub(super) struct Verdict {
    pub(super) listed: ScheduledJob,
    /// Whether the job is overdue for a cause that has no other issue.
    pub(super) is_overdue: bool,
}

/// How many days a job may be late, and for how many hours the server must then run before the job is overdue.
fn tolerance(kind: JobKind) -> (i64, u64) {
    match kind {
        JobKind::Backup => (1, 2),
        JobKind::AppSchedule => (0, 2),
        // These two follow a backup.
        JobKind::Pruning => (7, 6),
        JobKind::RestoreTest => (3, 6),
        // Reading a 20 TB disk takes about 40 hours.
        JobKind::Scrub => (14, 48),
        JobKind::CertificateRenewal => (30, 2),
        // After a jump of the clock, the next check can be six hours away.
        JobKind::UpdateCheck => (3, 7),
        JobKind::AppUpdate | JobKind::SystemUpdate | JobKind::ConfigurationCopy => (3, 2),
    }
}

/// Judges a job and updates its record. `elapsed` is the time on the monotonic clock.
pub(super) fn assess(job: &Job, record: &mut JobRecord, now: &Zoned, elapsed: Duration) -> Verdict {
    let time = now.timestamp();
    let past = |date: Option<Timestamp>| date.filter(|date| !is_future(&Time(*date), time));
    let last_success = past(job.last_success).or(past(record.last_success_at.as_ref().map(|it| it.0)));
    let has_only_last_attempt =
        matches!(job.kind, JobKind::RestoreTest | JobKind::AppUpdate | JobKind::SystemUpdate);
    if has_only_last_attempt && last_success.is_some() {
        record.last_success_at = last_success.map(Time);
    }
    let start = last_success.or(past(job.created)).unwrap_or(Timestamp::UNIX_EPOCH);
    let (mut next_run, mut missed_windows, mut is_late) = (job.next_run, 0, false);
    match &job.schedule {
        _ if job.state == JobState::Unknown => {}
        _ if job.state == JobState::Paused => {
            reset(record);
            next_run = None;
        }
        Schedule::Idle => reset(record),
        Schedule::Every(interval) => {
            is_late = count_lateness(job, record, time.duration_since(start) - *interval, elapsed);
        }
        Schedule::At(due) => is_late = count_lateness(job, record, time.duration_since(*due), elapsed),
        Schedule::Window { window, waiting, .. } => {
            let opened_on = opening_day(window, now);
            next_run =
                opened_on.or_else(|| next_opening_day(window, now)).and_then(|day| opening(window, day, now));
            match waiting {
                Waiting::Nothing => reset(record),
                Waiting::ForMinimumAge { start } => {
                    reset(record);
                    next_run = start.or(next_run);
                }
                Waiting::ForAdminSince(since) => {
                    reset(record);
                    record.is_overdue = time.duration_since(*since).as_hours() >= MAX_WAIT_DAYS * 24;
                }
                Waiting::ForWindow => {
                    let since = track_waiting(record, window, time).max(start);
                    missed_windows = count_windows(window, since, now).unwrap_or(0);
                    let may_catch_up = opened_on.is_some() || job.state == JobState::Running;
                    let can_raise = record.is_overdue || !may_catch_up && !job.is_blocked;
                    record.is_overdue = missed_windows >= MAX_MISSED_WINDOWS && can_raise;
                }
            }
        }
    }
    let state = match job.state {
        JobState::Scheduled | JobState::Running if record.is_overdue || is_late && job.is_blocked => {
            JobState::Overdue
        }
        state => state,
    };
    let window = match &job.schedule {
        Schedule::Window { window, .. } => Some(window.clone()),
        _ => None,
    };
    let listed = ScheduledJob {
        kind: job.kind,
        subject: job.subject.clone(),
        schedule: job.name.clone(),
        state,
        last_success_at: last_success.map(Time),
        next_run_at: next_run.map(Time),
        window,
        missed_windows,
    };
    Verdict { listed, is_overdue: record.is_overdue }
}

fn reset(record: &mut JobRecord) {
    *record = JobRecord { last_success_at: record.last_success_at.take(), ..JobRecord::default() };
}

/// Adds up the running time in which a late job could have caught up. Returns whether it is late by the calendar.
fn count_lateness(job: &Job, record: &mut JobRecord, late_by: SignedDuration, elapsed: Duration) -> bool {
    let (days, hours) = tolerance(job.kind);
    if late_by <= SignedDuration::from_hours(days * 24) {
        reset(record);
        return false;
    }
    if job.is_blocked {
        record.counted_until = None;
        return true;
    }
    let counted_until = record.counted_until.get_or_insert(elapsed);
    let minutes = elapsed.saturating_sub(*counted_until).as_secs() / 60 / STEP_MINUTES * STEP_MINUTES;
    *counted_until += Duration::from_mins(minutes);
    record.late_minutes = record.late_minutes.saturating_add(minutes).min(hours * 60);
    record.is_overdue = record.late_minutes == hours * 60;
    true
}

/// Returns since when an update has been waiting for this window. An implausible time is kept, because the clock
/// may be wrong at present.
fn track_waiting(record: &mut JobRecord, window: &UpdateWindow, now: Timestamp) -> Timestamp {
    if record.window.as_ref() != Some(window) {
        reset(record);
        record.window = Some(window.clone());
    }
    let known = record.waiting_since.iter().map(|time| time.0).filter(|time| *time <= now).max();
    let known = known.filter(|time| record.is_overdue || now.duration_since(*time) < MAX_UNNOTICED_WAIT);
    known.unwrap_or_else(|| {
        record.waiting_since.truncate(MAX_WAITING_TIMES - 1);
        record.waiting_since.push(Time(now));
        now
    })
}

/// Counts the windows that opened after `since` and have closed again.
fn count_windows(window: &UpdateWindow, since: Timestamp, now: &Zoned) -> Option<u32> {
    let first = next_opening_day(window, &since.to_zoned(now.time_zone().clone()))?;
    let unfinished = opening_day(window, now).or_else(|| next_opening_day(window, now))?;
    u32::try_from(unfinished.duration_since(first).as_hours() / 24).ok()
}
