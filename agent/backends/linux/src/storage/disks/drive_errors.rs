//! Tells the errors of a mirror's drives that a scrub has repaired from those that it has not. btrfs only counts them.

use std::collections::BTreeMap;

use hearth_backends::sensors::ErrorCounts;
use serde::{Deserialize, Serialize};

/// By the number of the drive.
type Counts = BTreeMap<String, ErrorCounts>;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct DriveErrors {
    /// The counts after the last scrub in which every drive worked.
    repaired: Counts,
    /// The counts at the start of a scrub whose end was not seen yet.
    before_scrub: Option<Counts>,
}

impl DriveErrors {
    pub(super) fn begin_scrub(&mut self, counts: Counts) {
        self.before_scrub = Some(counts);
    }

    /// A scrub rewrites the damaged blocks that it counts. That is no repair on a drive that refuses to read or write.
    pub(super) fn end_scrub(&mut self, counts: &Counts) {
        let failures =
            |all: &Counts| Vec::from_iter(all.values().map(|it| (it.failed_writes, it.failed_reads)));
        if self.before_scrub.take().is_some_and(|before| failures(&before) == failures(counts)) {
            self.repaired.clone_from(counts);
        }
    }

    /// A new drive takes the number of the old one, and counts from zero.
    pub(super) fn has_unrepaired(&self, counts: &Counts) -> bool {
        counts
            .iter()
            .any(|(drive, count)| *count != ErrorCounts::default() && self.repaired.get(drive) != Some(count))
    }
}

#[cfg(test)]
mod tests {
    use super::{Counts, DriveErrors, ErrorCounts};

    fn counts(failed_writes: u64, damaged_blocks: u64) -> Counts {
        [("2".into(), ErrorCounts { failed_writes, failed_reads: 0, damaged_blocks })].into()
    }

    #[test]
    fn errors_last_until_a_scrub_in_which_the_drive_works() {
        let mut errors = DriveErrors::default();
        errors.end_scrub(&counts(5, 0));
        assert!(errors.has_unrepaired(&counts(5, 0)), "that scrub was earlier");
        errors.begin_scrub(counts(5, 0));
        errors.end_scrub(&counts(9, 4));
        assert!(errors.has_unrepaired(&counts(9, 4)));
        errors.begin_scrub(counts(9, 4));
        assert!(errors.has_unrepaired(&counts(9, 4)));
        errors.end_scrub(&counts(9, 8));
        let later = [(9, 8), (0, 0), (9, 9), (1, 0)];
        assert_eq!(
            later.map(|(writes, blocks)| errors.has_unrepaired(&counts(writes, blocks))),
            [false, false, true, true]
        );
    }
}
