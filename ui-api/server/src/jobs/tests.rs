//! The overdue rules, with nights switched off and clocks that jump.

use std::time::Duration;

use k8s_openapi::jiff::tz::TimeZone;

use super::*;

fn time(text: &str) -> Timestamp {
    format!("{text}:00Z").parse().unwrap()
}

/// One job on a server in Paris.
struct Server {
    job: Job,
    record: JobRecord,
    elapsed: Duration,
}

impl Server {
    fn new(kind: JobKind, schedule: Schedule) -> Self {
        let subject = Some(ObjectRef::namespaced("App", "household", "notes"));
        let job = Job { schedule, created: Some(time("2026-01-01T12:00")), ..Job::new(kind, subject) };
        Self { job, record: JobRecord::default(), elapsed: Duration::ZERO }
    }

    fn scrubbing() -> Self {
        Self::new(JobKind::Scrub, Schedule::Every(SignedDuration::from_hours(30 * 24)))
    }

    fn updating() -> Self {
        Self::new(JobKind::AppUpdate, window("03:00", "05:00"))
    }

    fn assess(&mut self, now: &str) -> Verdict {
        let paris = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        overdue::assess(&self.job, &mut self.record, &time(now).to_zoned(paris), self.elapsed)
    }

    /// Boots, runs for some hours, and returns whether the job then has an issue.
    fn run(&mut self, now: &str, hours: u64) -> bool {
        self.record = serde_json::from_value(serde_json::json!(self.record)).unwrap();
        self.elapsed = Duration::ZERO;
        self.assess(now);
        self.elapsed = Duration::from_hours(hours);
        let verdict = self.assess(now);
        checks::of_job(&self.job, &verdict).is_some()
    }

    fn missed(&mut self, now: &str) -> u32 {
        self.assess(now).listed.missed_windows
    }
}

fn window(start: &str, end: &str) -> Schedule {
    let window = UpdateWindow { start: start.into(), end: end.into() };
    Schedule::Window { window, owner: ObjectRef::cluster("Machine", "main"), waiting: Waiting::ForWindow }
}

#[test]
fn late_job_is_overdue_after_enough_uptime_over_boots() {
    let mut server = Server::scrubbing();
    assert!(!server.run("2026-02-10T12:00", 500), "a new mirror has 44 days");
    let days = ["2026-08-01T12:00", "2026-08-02T12:00", "2026-08-03T12:00"];
    assert_eq!(days.map(|day| server.run(day, 16)), [false, false, true]);
    assert!(server.run("2026-08-04T12:00", 0), "a restart does not end the issue");
    server.job.last_success = Some(time("2026-08-01T12:00"));
    assert!(!server.run("2026-08-05T12:00", 0));
    assert_eq!(server.record, JobRecord::default());
}

#[test]
fn paused_or_blocked_job_gets_no_issue_of_its_own() {
    let mut server = Server::scrubbing();
    server.job.state = JobState::Paused;
    assert!(!server.run("2026-08-01T12:00", 500));
    (server.job.state, server.job.is_blocked) = (JobState::Scheduled, true);
    assert!(!server.run("2026-09-01T12:00", 500));
    assert_eq!(server.assess("2026-09-01T12:00").listed.state, JobState::Overdue);
    server.job.is_blocked = false;
    assert!(!server.run("2026-10-01T12:00", 1), "it may catch up now");
}

#[test]
fn success_dated_in_the_future_hides_nothing() {
    let mut server = Server::scrubbing();
    (server.job.last_success, server.job.created) =
        (Some(time("2036-01-01T00:00")), Some(time("2036-01-01T00:00")));
    assert_eq!(server.assess("2026-08-01T12:00").listed.last_success_at, None);
    assert_eq!([1, 48].map(|hours| server.run("2026-08-01T12:00", hours)), [false, true]);
}

#[test]
fn third_missed_window_is_an_issue_until_it_is_moved() {
    let mut server = Server::updating();
    // Daylight saving time begins on March 29.
    let days = ["2026-03-27T12:00", "2026-03-28T12:00", "2026-03-29T12:00", "2026-03-30T12:00"];
    assert_eq!(days.map(|day| server.run(day, 8)), [false, false, false, true]);
    let listed = server.assess("2026-03-30T12:00").listed;
    assert_eq!((listed.missed_windows, listed.next_run_at.unwrap().0), (3, time("2026-03-31T01:00")));
    assert!(server.run("2026-03-31T01:30", 0), "the issue lasts until the update is installed");
    server.job.schedule = window("23:00", "01:00");
    assert!(!server.run("2026-03-31T12:00", 0));
    assert_eq!(["2026-03-31T22:30", "2026-03-31T23:00"].map(|now| server.missed(now)), [0, 1]);
}

#[test]
fn boot_during_the_window_may_catch_up() {
    let mut server = Server::updating();
    let boots = ["2026-07-01T12:00", "2026-07-20T01:30", "2026-07-20T03:00"];
    assert_eq!(boots.map(|now| server.run(now, 0)), [false, false, true]);
}

#[test]
fn wrong_clock_neither_adds_nor_hides_missed_windows() {
    let mut server = Server::updating();
    let behind = ["2026-07-01T12:00", "1970-01-01T12:00", "2026-07-03T12:00"];
    assert_eq!(behind.map(|now| server.missed(now)), [0, 0, 2]);
    let mut server = Server::updating();
    let ahead = ["2036-07-01T12:00", "2026-07-01T12:00", "2026-07-04T12:00"];
    assert_eq!(ahead.map(|now| server.missed(now)), [0, 0, 3]);
    let mut server = Server::updating();
    let ahead_once = ["2026-07-01T12:00", "2036-07-01T12:00", "2026-07-03T12:00"];
    assert_eq!(ahead_once.map(|now| server.missed(now)), [0, 0, 2]);
}

#[test]
fn last_success_outlives_a_failed_attempt() {
    let mut server = Server::updating();
    server.job.last_success = Some(time("2026-07-01T01:00"));
    server.assess("2026-07-01T12:00");
    server.job.last_success = None;
    assert_eq!(server.assess("2026-07-02T12:00").listed.last_success_at.unwrap().0, time("2026-07-01T01:00"));
}

#[test]
fn failing_pruning_is_an_issue_with_its_cause() {
    let mut server = Server::new(JobKind::Pruning, Schedule::Idle);
    (server.job.state, server.job.cause) = (JobState::Failing, Some(Text::detail("access denied")));
    let verdict = server.assess("2026-01-05T12:00");
    assert!(checks::of_job(&server.job, &verdict).unwrap().message.ends_with("access denied"));
}

#[test]
fn app_schedule_is_overdue_after_two_hours_of_waiting() {
    let mut server = Server::new(JobKind::AppSchedule, Schedule::At(time("2026-02-01T02:00")));
    server.job.name = Some("export".into());
    assert!(!server.run("2026-02-01T01:00", 3), "it isn't due yet");
    assert!(!server.run("2026-02-08T08:00", 1), "the server was off");
    assert!(server.run("2026-02-08T10:00", 1));
}
