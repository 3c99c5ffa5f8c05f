//! Decides when an issue begins and ends: it takes two bad samples, and one good one.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_kinds::HealthIssueStatus;
use hearth_kinds::health_issue::PastOccurrence;
use hearth_meta::{SignedDuration, Time, Timestamp};

use super::sources::{Finding, Sample};

pub(super) const KEEP_RESOLVED: SignedDuration = SignedDuration::from_hours(7 * 24);
const MAX_PAST_OCCURRENCES: usize = 10;
/// An issue that returns within this time is the same trouble.
const RECURRENCE_TIME: SignedDuration = SignedDuration::from_hours(24);
/// So many crashes are an issue, if none is longer than the time after the one before.
const MIN_CRASHES: u32 = 3;
const CRASH_MEMORY: Duration = Duration::from_mins(10);

/// What one source has found, and is no issue yet. Durations are times on the monotonic clock.
#[derive(Default)]
pub(super) struct Ledger {
    /// Those of the last sample, with the time of their first bad one.
    streaks: BTreeMap<String, (Duration, Timestamp)>,
    /// The number of crashes, and the time of the last.
    crashes: BTreeMap<String, (u32, Duration)>,
    has_suspects: bool,
}

impl Ledger {
    /// Whether something waits for its second sample.
    pub(super) fn has_suspects(&self) -> bool {
        self.has_suspects
    }

    /// Returns the issues whose snooze ends, because they are new, worse, or have another cause.
    pub(super) fn apply(
        &mut self,
        issues: &mut BTreeMap<String, HealthIssueStatus>,
        sample: &impl Sample,
        (elapsed, now): (Duration, Timestamp),
    ) -> Vec<String> {
        let now = Timestamp::from_second(now.as_second()).unwrap_or(now);
        let (before, mut woken) = (std::mem::take(&mut self.streaks), Vec::new());
        self.crashes.retain(|_, (_, last)| elapsed < *last + CRASH_MEMORY);
        self.has_suspects = false;
        for Finding { name, status, delay, is_crash } in sample.findings() {
            let first = before.get(&name).copied().unwrap_or((elapsed, now));
            if self.streaks.insert(name.clone(), first).is_some() {
                continue;
            }
            if is_crash && !before.contains_key(&name) {
                let count = self.crashes.get(&name).map_or(0, |(count, _)| *count);
                self.crashes.insert(name.clone(), (count.saturating_add(1), elapsed));
            }
            let is_repeated =
                is_crash && self.crashes.get(&name).is_some_and(|(count, _)| *count >= MIN_CRASHES);
            let known = issues.get(&name);
            if !known.is_some_and(HealthIssueStatus::is_open) && !is_repeated && elapsed < first.0 + delay {
                self.has_suspects = true;
                continue;
            }
            let (status, is_news) = continue_from(known, status, first.1);
            woken.extend(is_news.then(|| name.clone()));
            issues.insert(name, status);
        }
        for (name, issue) in issues.iter_mut().filter(|(name, _)| !self.streaks.contains_key(*name)) {
            issue.resolved_at = match &issue.resolved_at {
                // The clock may have been ahead.
                Some(end) => Some(Time(end.0.min(now))),
                None => sample.clears(name, issue).then_some(Time(now)),
            };
        }
        issues.retain(|_, issue| {
            issue.resolved_at.as_ref().is_none_or(|end| now.duration_since(end.0) < KEEP_RESOLVED)
        });
        woken
    }
}

/// Gives a finding its times, and says whether it is news.
fn continue_from(
    known: Option<&HealthIssueStatus>,
    found: HealthIssueStatus,
    found_at: Timestamp,
) -> (HealthIssueStatus, bool) {
    let earlier = known.map(|known| past_occurrences(known, found_at)).unwrap_or_default();
    let found = HealthIssueStatus { earlier, ..found };
    let is_recent = |end: &Time| found_at.duration_since(end.0) < RECURRENCE_TIME;
    let Some(known) = known.filter(|known| known.resolved_at.as_ref().is_none_or(is_recent)) else {
        return (HealthIssueStatus { since: Some(Time(found_at)), ..found }, true);
    };
    let is_news = found.severity > known.severity || found.check != known.check && found.needs_action();
    let recurrences = known.recurrences.saturating_add((!known.is_open()).into());
    let returned_at = if known.is_open() { known.returned_at.clone() } else { Some(Time(found_at)) };
    (HealthIssueStatus { since: known.since.clone(), recurrences, returned_at, ..found }, is_news)
}

/// Those that it has, and its last one if that has ended.
fn past_occurrences(known: &HealthIssueStatus, now: Timestamp) -> Vec<PastOccurrence> {
    let mut all = known.earlier.clone();
    let since = known.began_at().cloned();
    if let (Some(since), Some(resolved_at)) = (since, known.resolved_at.clone()) {
        all.retain(|past| now.duration_since(past.resolved_at.0) < KEEP_RESOLVED);
        all.push(PastOccurrence {
            title: known.title.clone(),
            affects: known.affects.clone(),
            namespace_uids: known.namespace_uids.clone(),
            since,
            resolved_at,
        });
    }
    all.split_off(all.len().saturating_sub(MAX_PAST_OCCURRENCES))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::time::Duration;

    use hearth_api::doctor::Check;
    use hearth_meta::Timestamp;

    use super::{Finding, HealthIssueStatus, Ledger, Sample};
    use crate::health::sources::Checks;

    /// For a sample in each minute: whether the issue is open (`O`), resolved (`r`) or absent, and its recurrences.
    fn run(samples: &str) -> (String, i32) {
        let (mut ledger, mut issues, mut states) = (Ledger::default(), BTreeMap::new(), String::new());
        let mut seconds = 0;
        for sample in samples.chars() {
            seconds += if sample == 'W' { 8 * 86_400 } else { 60 };
            let check = match sample {
                'b' => Check::failure(
                    "drive",
                    hearth_meta::Text::detail("it fails"),
                    hearth_meta::Text::default(),
                )
                .about("a"),
                'z' => Check::ok("drive", hearth_meta::Text::detail("it sleeps")).about("a").unknown(),
                'x' => Check::failure(
                    "agent",
                    hearth_meta::Text::detail("it does not answer"),
                    hearth_meta::Text::default(),
                ),
                _ => Check::ok("drive", hearth_meta::Text::detail("it works")).about("a"),
            };
            let time = (Duration::from_secs(seconds), Timestamp::from_second(seconds.cast_signed()).unwrap());
            ledger.apply(&mut issues, &Checks(vec![check], Vec::new()), time);
            states.push(issues.values().next().map_or('.', |issue| if issue.is_open() { 'O' } else { 'r' }));
        }
        (states, issues.values().map(|issue| issue.recurrences).sum())
    }

    #[test]
    fn two_bad_samples_raise_and_one_good_clears() {
        assert_eq!(run("bgbgbbbg"), (".....OOr".into(), 0));
        assert_eq!(run("bbgbbgbb"), (".OrrOrrO".into(), 2));
        assert_eq!(run("bbgWbb"), (".Or..O".into(), 0));
    }

    struct Crash(bool);

    impl Sample for Crash {
        fn findings(&self) -> Vec<Finding> {
            let (status, delay) = (HealthIssueStatus::default(), Duration::from_secs(90));
            Vec::from_iter(self.0.then(|| Finding { name: "app".into(), status, delay, is_crash: true }))
        }

        fn clears(&self, _: &str, _: &HealthIssueStatus) -> bool {
            true
        }
    }

    #[test]
    fn each_return_keeps_the_time_before_it() {
        let (mut ledger, mut issues) = (Ledger::default(), BTreeMap::new());
        // The second time is within a day of the first, and the third is not.
        for hour in 0..60_u64 {
            let is_bad = [1, 2, 5, 6, 50, 51].contains(&hour);
            let now = Timestamp::from_second((hour * 3600).cast_signed()).unwrap();
            ledger.apply(&mut issues, &Crash(is_bad), (Duration::from_secs(hour * 3600), now));
        }
        let hour = |time: &hearth_meta::Time| time.0.as_second() / 3600;
        let issue = &issues["app"];
        let earlier =
            Vec::from_iter(issue.earlier.iter().map(|past| (hour(&past.since), hour(&past.resolved_at))));
        assert_eq!((earlier, issue.since.as_ref().map(hour)), (vec![(1, 3), (5, 7)], Some(50)));
    }

    #[test]
    fn third_short_crash_in_a_row_is_an_issue() {
        let first_issue = |seconds_between: u64| {
            let (mut ledger, mut issues) = (Ledger::default(), BTreeMap::new());
            (0..3600).step_by(5).find(|second| {
                let time = (Duration::from_secs(*second), Timestamp::UNIX_EPOCH);
                !ledger.apply(&mut issues, &Crash(second % seconds_between < 10), time).is_empty()
            })
        };
        assert_eq!([first_issue(60), first_issue(900)], [Some(120), None]);
    }

    #[test]
    fn sleeping_drive_and_absent_agent_clear_nothing() {
        assert_eq!(run("bbzxg").0, ".OOOr");
    }
}
