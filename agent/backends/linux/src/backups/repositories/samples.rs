//! Which packs the next restore test reads. restic groups them by the first byte of their IDs, and the groups take turns.

use std::collections::BTreeSet;

use hearth_meta::{SignedDuration, Time, Timestamp};
use serde::{Deserialize, Serialize};

/// Less than a year, since a test may be a few days late.
const ROUND_DAYS: i32 = 357;
const DAY: SignedDuration = SignedDuration::from_hours(24);

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Samples {
    /// The first bytes that were read in this round. It outlasts a change of the settings, which a counter would not.
    read: BTreeSet<u8>,
    /// How far the round has got on the calendar. After a pause, tests read more than one group until it has caught up.
    read_until: Option<Time>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Group {
    index: u16,
    count: u16,
}

impl Group {
    pub(super) fn option(self) -> String {
        format!("--read-data-subset={}/{}", self.index + 1, self.count)
    }

    pub(super) fn contains(self, first_byte: u8) -> bool {
        u16::from(first_byte) % self.count == self.index
    }
}

impl Samples {
    pub(super) fn next_group(&self, percent: i32, every_days: i32) -> Group {
        let tests_in_round = ROUND_DAYS / every_days.max(1);
        let count = u16::try_from((100 / percent.clamp(1, 100)).min(tests_in_round).max(1)).unwrap_or(1);
        let unread = (0..=u8::MAX).find(|byte| !self.read.contains(byte)).unwrap_or_default();
        Group { index: u16::from(unread) % count, count }
    }

    /// Returns whether another group is due at once.
    pub(super) fn note_read(&mut self, group: Group, now: Timestamp) -> bool {
        self.read.extend((0..=u8::MAX).filter(|byte| group.contains(*byte)));
        let step = DAY * ROUND_DAYS / i32::from(group.count);
        let advanced = self.read_until.as_ref().and_then(|until| until.0.checked_add(step).ok());
        let mut until = advanced.map_or(now, |until| until.min(now));
        if self.read.len() > usize::from(u8::MAX) {
            self.read.clear();
            // One whole round makes up for any pause.
            until = if now.duration_since(until) >= DAY * ROUND_DAYS { now } else { until };
        }
        self.read_until = Some(Time(until));
        now.duration_since(until) >= step
    }
}

#[cfg(test)]
mod tests {
    use hearth_meta::Timestamp;

    use super::{DAY, Samples};

    /// The most days that any pack stays unread in three years, and the largest share that one test reads.
    fn measure(percent: i32, every_days: i32, actual_days: usize) -> (i32, usize) {
        let (mut samples, mut read_on, mut longest, mut largest) = (Samples::default(), [0; 256], 0, 0_usize);
        for day in (0..3 * 365).step_by(actual_days) {
            let (mut is_due, mut share) = (true, 0);
            while is_due {
                let group = samples.next_group(percent, every_days);
                for byte in (0..=u8::MAX).filter(|byte| group.contains(*byte)) {
                    longest = longest.max(day - std::mem::replace(&mut read_on[usize::from(byte)], day));
                    share += 1;
                }
                is_due = samples.note_read(group, Timestamp::UNIX_EPOCH + DAY * day);
            }
            largest = largest.max(share);
        }
        assert!(read_on.iter().all(|day| *day > 365));
        (longest, (largest * 100).div_ceil(256))
    }

    #[test]
    fn every_pack_is_read_within_a_year() {
        // The last three are late, as with a disk that is plugged in only now and then.
        for (percent, every_days, actual_days, most_percent) in [
            (2, 7, 7, 3),
            (1, 7, 7, 3),
            (2, 30, 30, 10),
            (100, 7, 7, 100),
            (2, 7, 8, 5),
            (2, 7, 14, 5),
            (2, 7, 30, 12),
        ] {
            let (days, share) = measure(percent, every_days, actual_days);
            assert!(
                days <= 365 && share <= most_percent,
                "{percent} {every_days} {actual_days}: {days} {share}"
            );
        }
    }
}
