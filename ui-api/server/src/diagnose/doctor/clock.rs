//! Checks whether the clock can be right, and whether it jumped.

use std::time::Duration;

use hearth_api::doctor::Check;
use hearth_engine::{Clock, Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::core::Namespace;
use hearth_kinds::{HealthIssue, SYSTEM};
use hearth_meta::{Text, Timestamp, text};

/// This program did not exist before.
const RELEASE_DATE: &str = "2026-01-01T00:00:00Z";
/// Time servers regularly correct the clock by less.
const MAX_JUMP_SECONDS: i64 = 60;

/// Annotation of the system's Namespace: `FIRST/LAST`, the timestamps that a wrong clock has written.
const WRONG_TIMES: &str = "hearth.dev/wrong-times";

/// Wall clock and monotonic clock at one moment.
#[derive(Clone, Copy, Debug)]
pub struct ClockReading {
    wall: Timestamp,
    elapsed: Duration,
}

impl ClockReading {
    pub fn now(clock: &dyn Clock) -> Self {
        Self { wall: clock.now(), elapsed: clock.elapsed() }
    }

    /// The time since then, by the monotonic clock.
    pub(super) fn age(&self, clock: &dyn Clock) -> Duration {
        clock.elapsed().saturating_sub(self.elapsed)
    }
}

/// Checks the clock against the newest known timestamp.
pub(super) fn check_clock(now: Timestamp, newest: Option<Timestamp>) -> Check {
    let earliest: Timestamp = RELEASE_DATE.parse().unwrap_or(Timestamp::UNIX_EPOCH);
    // A large error can last for years. With the time of day in its message, its issue would be rewritten by every check.
    let is_far_behind =
        now < earliest || newest.is_some_and(|newest| newest.duration_since(now).as_hours() >= 48);
    let time = if is_far_behind {
        now.strftime("%F").to_string()
    } else {
        Timestamp::from_second(now.as_second()).unwrap_or(now).to_string()
    };
    if now < earliest {
        let message = text!(
            ClockBeforeRelease,
            "the system time is {time}, which is earlier than the release date of this Hearth version"
        );
        return Check::failure("time", message, clock_advice());
    }
    match newest {
        Some(newest) if newest.as_second() - now.as_second() > MAX_JUMP_SECONDS => {
            let newest = Timestamp::from_second(newest.as_second()).unwrap_or(newest);
            let message = text!(
                ClockBeforeData,
                "the system time is {time}, but the most recent data is dated {newest}"
            );
            let next = text!(
                ConfirmTime,
                "{advice}; if the time is correct now and the clock was ahead before, run `hearth doctor --confirm-time`",
                advice = clock_advice()
            );
            Check::failure("time", message, next)
        }
        _ => Check::ok("time", text!(ClockShows, "the system time is {time}")),
    }
}

/// Also checks whether the clock jumped since the server started.
pub(super) fn check_server_clock(store: &Store, started: &ClockReading) -> Check {
    let clock = store.clock();
    let wrong = wrong_times(store);
    let is_wrong = |time: &Timestamp| wrong.is_some_and(|(first, last)| (first..=last).contains(time));
    let made = creation_times(store).filter(|time| !is_wrong(time)).max();
    let now = clock.now();
    let check = check_clock(now, made);
    if check.status != hearth_api::doctor::CheckStatus::Ok {
        return check;
    }
    let by_wall = now.as_second() - started.wall.as_second();
    let by_count = i64::try_from(started.age(&**clock).as_secs()).unwrap_or(i64::MAX);
    let jump = by_wall.saturating_sub(by_count);
    if jump.abs() <= MAX_JUMP_SECONDS {
        return check;
    }
    let (shown, seconds) = (check.message, jump.abs());
    let message = match jump > 0 {
        true => {
            text!(
                ClockJumpedForwards,
                "{shown}; the clock has jumped forward by {seconds} s since the server started"
            )
        }
        false => text!(
            ClockJumpedBackwards,
            "{shown}; the clock has jumped back by {seconds} s since the server started"
        ),
    };
    Check::warning(
        "time",
        message,
        text!(
            EventsOutOfOrder,
            "timeouts are not affected, but events may be out of order; {advice}",
            advice = clock_advice()
        ),
    )
}

/// Records that the clock is right, so that the timestamps which lie in its future no longer count against it.
pub async fn confirm_clock(store: &Store, options: &WriteOptions) -> Result<(), WriteError> {
    let now = store.clock().now();
    let future: Vec<Timestamp> = creation_times(store).filter(|time| *time > now).collect();
    let (Some(first), Some(last)) = (future.iter().min(), future.iter().max()) else { return Ok(()) };
    let range = format!("{first}/{last}");
    let annotate = move |old: &Object| {
        let mut new = old.clone();
        new.metadata.annotations.get_or_insert_default().insert(WRONG_TIMES.into(), range.clone());
        Ok(new)
    };
    store.update(&system_namespace(), options, annotate).await.map(drop)
}

fn wrong_times(store: &Store) -> Option<(Timestamp, Timestamp)> {
    let namespace = store.get(&system_namespace())?;
    let (first, last) = namespace.annotation(WRONG_TIMES)?.split_once('/')?;
    Some((first.parse().ok()?, last.parse().ok()?))
}

fn creation_times(store: &Store) -> impl Iterator<Item = Timestamp> {
    // A wrong clock causes issues, which must not count against the right one.
    let objects = store.all().into_iter().filter(|object| !object.is::<HealthIssue>());
    objects.filter_map(|object| Some(object.metadata.creation_timestamp.as_ref()?.0))
}

fn system_namespace() -> Key {
    Key::of::<Namespace>("", SYSTEM)
}

fn clock_advice() -> Text {
    text!(
        SetClockAutomatically,
        "check `timedatectl`, and enable time synchronization (NTP) with `timedatectl set-ntp true`"
    )
}
