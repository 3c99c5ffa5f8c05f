//! One measured quantity, as averages over steps of three lengths.

use std::collections::VecDeque;

use hearth_api::usage::Period;
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};

const PERIODS: [Period; 3] = [Period::Hour, Period::Day, Period::Month];

/// Two days.
const MAX_TRUSTED_GAP_STEPS: u64 = 24;

/// The seconds of one step, and the number of steps. No graph needs more than 400.
fn shape(period: Period) -> (i64, i64) {
    match period {
        Period::Hour => (60, 60),
        Period::Day => (300, 288),
        Period::Month => (7200, 360),
    }
}

/// The number of the step that contains this time.
fn step_at(period: Period, time: Timestamp) -> i64 {
    time.as_second().div_euclid(shape(period).0)
}

/// The beginning of the first step, and the seconds of each.
pub(super) fn window(period: Period, now: Timestamp) -> (Timestamp, u32) {
    let (seconds, steps) = shape(period);
    let start = Timestamp::from_second((step_at(period, now) + 1 - steps) * seconds);
    (start.unwrap_or(now), seconds.try_into().unwrap_or_default())
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Series([Steps; 3]);

#[derive(Default, Serialize, Deserialize)]
struct Steps {
    /// The number of the newest step.
    last: i64,
    /// How many measurements its average has.
    count: u32,
    averages: VecDeque<Option<f32>>,
    /// The first time that the clock showed after a jump which these steps have not followed yet.
    #[serde(skip)]
    jumped_to: Option<Timestamp>,
}

impl Series {
    pub(super) fn add(&mut self, value: f32, now: Timestamp) {
        for (steps, period) in self.0.iter_mut().zip(PERIODS) {
            if matches!(period, Period::Month) && steps.awaits_correction(now) {
                continue;
            }
            steps.move_to(step_at(period, now), shape(period).1);
            steps.count = steps.count.saturating_add(1);
            if let Some(average) = steps.averages.back_mut() {
                *average =
                    Some(average.map_or(value, |before| before + (value - before) / steps.count as f32));
            }
        }
    }

    pub(super) fn read(&self, period: Period, now: Timestamp) -> Vec<Option<f32>> {
        let (Steps { last, averages, .. }, present) = (&self.0[period as usize], step_at(period, now));
        let at = |step: i64| *averages.iter().rev().nth(last.checked_sub(step)?.try_into().ok()?)?;
        (present + 1 - shape(period).1..=present).map(at).collect()
    }

    pub(super) fn is_current(&self, now: Timestamp) -> bool {
        self.0[Period::Month as usize].jumped_to.is_some()
            || self.read(Period::Month, now).iter().any(Option::is_some)
    }

    /// The slowest growth in the three thirds of the last hours, so that one large copy predicts nothing. `None` unless it
    /// grew in each of them.
    pub(super) fn steady_growth_per_day(&self, period: Period, hours: i64, now: Timestamp) -> Option<f32> {
        let (values, seconds) = (self.read(period, now), shape(period).0);
        let third = usize::try_from(hours * 3600 / seconds / 3).ok()?;
        // A machine that is switched off at night has gaps.
        let at = |thirds: usize| {
            let end = values.len() - thirds * third;
            (end - third..end).rev().find_map(|index| Some((index, values[index]?)))
        };
        let points = [at(3)?, at(2)?, at(1)?, at(0)?];
        let rates = points.windows(2).map(|pair| (pair[1].1 - pair[0].1) / (pair[1].0 - pair[0].0) as f32);
        Some(rates.fold(f32::MAX, f32::min) * 86_400.0 / seconds as f32).filter(|rate| *rate > 0.0)
    }
}

impl Steps {
    /// Whether the clock jumped by days less than an hour ago. Following a wrong date would erase the whole month.
    fn awaits_correction(&mut self, now: Timestamp) -> bool {
        let distance = step_at(Period::Month, now).abs_diff(self.last);
        let has_jumped = !self.averages.is_empty() && distance > MAX_TRUSTED_GAP_STEPS;
        let is_recent = |since: &Timestamp| now.duration_since(*since).abs().as_hours() < 1;
        self.jumped_to = Some(self.jumped_to.unwrap_or(now)).filter(|since| has_jumped && is_recent(since));
        self.jumped_to.is_some()
    }

    /// Steps that were skipped stay empty. If the clock was set back, those in its future are dropped.
    fn move_to(&mut self, step: i64, length: i64) {
        let distance = step.saturating_sub(self.last).clamp(-length, length);
        for _ in distance..0 {
            self.averages.pop_back();
        }
        for _ in 0..distance.max(self.averages.is_empty().into()) {
            if self.averages.len() >= length.unsigned_abs() as usize {
                self.averages.pop_front();
            }
            self.averages.push_back(None);
        }
        self.averages.shrink_to(length.unsigned_abs() as usize);
        (self.last, self.count) = (step, if distance == 0 { self.count } else { 0 });
    }
}

#[cfg(test)]
mod tests {
    use super::{Period, Series, Timestamp};

    #[test]
    fn month_survives_a_wrong_date_of_less_than_an_hour() {
        let at =
            |day: i64, minute: i64| Timestamp::from_second((20_000 + day) * 86_400 + minute * 60).unwrap();
        let month =
            |series: &Series, now| Vec::from_iter(series.read(Period::Month, now).into_iter().flatten());
        let mut series = Series::default();
        for (value, now) in [(1.0, at(0, 0)), (9.0, at(900, 0)), (9.0, at(900, 59)), (2.0, at(1, 0))] {
            series.add(value, now);
            assert!(series.is_current(now));
        }
        assert_eq!(month(&series, at(1, 0)), [1.0, 2.0]);
        series.add(3.0, at(10, 0));
        series.add(4.0, at(10, 60));
        assert_eq!(month(&series, at(10, 60)), [1.0, 2.0, 4.0]);
    }
}
