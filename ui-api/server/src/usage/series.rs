//! One measured quantity, as averages over steps of three lengths.

use std::collections::VecDeque;

use hearth_api::usage::Period;
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};

const PERIODS: [Period; 3] = [Period::Hour, Period::Day, Period::Month];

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
}

impl Series {
    pub(super) fn add(&mut self, value: f32, now: Timestamp) {
        for (steps, period) in self.0.iter_mut().zip(PERIODS) {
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
        self.read(Period::Month, now).iter().any(Option::is_some)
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
