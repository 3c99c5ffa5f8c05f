//! Evaluates cron expressions with `croner`.
//!
//! As in Debian's cron, a fixed time runs once on the days when daylight saving time skips or repeats it.

use std::cmp::Ordering;

use croner::parser::{CronParser, FixedTimeRule, Seconds, Year};
use croner::{CivilDateTime, Cron, CronDateTime, CronError, Resolution, Weekday};
use hearth_meta::local_time::TimeZone;
use hearth_meta::{SignedDuration, Text, Timestamp, text};
use k8s_openapi::jiff::Zoned;
use k8s_openapi::jiff::civil::DateTime;
use k8s_openapi::jiff::tz::AmbiguousOffset;

const MAX_EXPRESSION_BYTES: usize = 200;
/// Each run creates a container, and adds events and history entries.
const MIN_INTERVAL: SignedDuration = SignedDuration::from_mins(5);
/// Enough runs to cover the minutes of a whole day at [`MIN_INTERVAL`].
const CHECKED_RUNS: usize = 300;

fn parse(expression: &str) -> Result<Cron, CronError> {
    let parser =
        CronParser::builder().seconds(Seconds::Disallowed).year(Year::Disallowed).sloppy_ranges(true);
    parser.fixed_time_rule(FixedTimeRule::NoWildcard).build().parse(expression)
}

pub(super) fn next_run(expression: &str, after: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
    let after = LocalTime(Timestamp::from_second(after.as_second()).ok()?.to_zoned(zone.clone()));
    Some(parse(expression).ok()?.find_next_occurrence(&after, false).ok()?.0.timestamp())
}

pub(super) fn check(expression: &str) -> Result<(), Text> {
    let invalid = || {
        text!(
            CronInvalid,
            "is not a cron expression; write the minute, hour, day, month and weekday, such as \"0 2 * * *\" for 2:00 every night"
        )
    };
    let cron = (expression.len() <= MAX_EXPRESSION_BYTES).then(|| parse(expression).ok()).flatten();
    let start = LocalTime(Timestamp::UNIX_EPOCH.to_zoned(TimeZone::UTC));
    let runs = cron.ok_or_else(invalid)?.iter_after(start).take(CHECKED_RUNS).map(|time| time.0.timestamp());
    let runs = Vec::from_iter(runs);
    if runs.is_empty() {
        return Err(text!(CronNeverRuns, "matches no date; check the day and the month"));
    }
    if runs.array_windows().any(|[earlier, later]| later.duration_since(*earlier) < MIN_INTERVAL) {
        return Err(text!(
            CronTooFrequent,
            "has runs that are less than five minutes apart; the most frequent schedule is \"*/5 * * * *\""
        ));
    }
    Ok(())
}

/// Adapts the version of `jiff` that the Kubernetes types use. `croner` itself supports only another one.
#[derive(Clone)]
struct LocalTime(Zoned);

impl CronDateTime for LocalTime {
    fn to_civil(&self) -> CivilDateTime {
        let time = &self.0;
        let [month, day, hour, minute, second] =
            [time.month(), time.day(), time.hour(), time.minute(), time.second()]
                .map(|it| it.unsigned_abs().into());
        CivilDateTime::from_ymd_hms(time.year().into(), month, day, hour, minute, second)
            .expect("a Zoned has a valid date and time")
    }

    fn civil_weekday(&self) -> Weekday {
        Weekday::from_days_from_sunday(self.0.weekday().to_sunday_zero_offset().unsigned_abs().into())
    }

    fn resolve_civil(&self, civil: CivilDateTime) -> Result<Resolution<Self>, CronError> {
        let [month, day, hour, minute, second] =
            [civil.month(), civil.day(), civil.hour(), civil.minute(), civil.second()]
                .map(|it| i8::try_from(it).unwrap_or(i8::MAX));
        let local =
            DateTime::new(civil.year().try_into().unwrap_or(i16::MAX), month, day, hour, minute, second, 0);
        let (local, zone) = (local.map_err(|_| CronError::InvalidDate)?, self.0.time_zone());
        let at = |offset: k8s_openapi::jiff::tz::Offset| {
            let instant = offset.to_timestamp(local).map_err(|_| CronError::InvalidTime)?;
            Ok(Self(instant.to_zoned(zone.clone())))
        };
        match zone.to_ambiguous_timestamp(local).offset() {
            AmbiguousOffset::Gap { .. } => Ok(Resolution::Gap),
            AmbiguousOffset::Unambiguous { offset } => at(offset).map(Resolution::Single),
            AmbiguousOffset::Fold { before, after } => Ok(Resolution::Ambiguous(at(before)?, at(after)?)),
        }
    }

    fn checked_add_seconds(&self, seconds: i64) -> Option<Self> {
        self.0.checked_add(SignedDuration::from_secs(seconds)).ok().map(Self)
    }

    fn cmp_instant(&self, other: &Self) -> Ordering {
        self.0.cmp(&other.0)
    }
}

#[cfg(test)]
mod tests {
    use super::{TimeZone, check, next_run};

    #[test]
    fn fixed_time_runs_once_when_the_clocks_change() {
        let berlin = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        for (expression, after, expected) in [
            // 2:30 does not exist on March 28, and exists twice on October 31.
            ("30 2 * * *", "2027-03-27T01:30:07Z", "2027-03-28T01:00:00Z"),
            ("30 2 * * *", "2027-03-28T01:00:07Z", "2027-03-29T00:30:00Z"),
            ("30 2 * * *", "2027-10-30T00:30:07Z", "2027-10-31T00:30:00Z"),
            ("30 2 * * *", "2027-10-31T00:30:07Z", "2027-11-01T01:30:00Z"),
            ("30 2,14 * * *", "2027-10-31T01:10:00Z", "2027-10-31T13:30:00Z"),
            ("30 * * * *", "2027-10-31T00:30:07Z", "2027-10-31T01:30:00Z"),
        ] {
            let next = next_run(expression, after.parse().unwrap(), &berlin);
            assert_eq!(next, expected.parse().ok(), "{expression} after {after}");
        }
    }

    #[test]
    fn accepts_usual_expressions_and_names_each_problem() {
        for (expression, code) in [
            (" 0  2 * * mon-fri ", None),
            ("0/15 * * * *", None),
            ("*/5 * * * *", None),
            ("0 0 29 2 *", None),
            ("@daily", None),
            ("0 0 2 * * *", Some("CronInvalid")),
            ("0 25 * * *", Some("CronInvalid")),
            ("@reboot", Some("CronInvalid")),
            ("", Some("CronInvalid")),
            ("0 0 30 2 *", Some("CronNeverRuns")),
            ("* 2 * * *", Some("CronTooFrequent")),
            ("0,58 * * * *", Some("CronTooFrequent")),
        ] {
            assert_eq!(check(expression).err().as_ref().and_then(|it| it.code()), code, "{expression}");
        }
    }
}
