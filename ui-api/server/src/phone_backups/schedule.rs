//! Decides when a camera folder is searched again, and when a phone backup is overdue.

use std::time::Duration;

use hearth_api::phone_backups::{
    OVERDUE_DAYS, PhoneBackupObstacle as Obstacle, PhoneBackupState as State, UNDETECTED_DAYS,
};
use hearth_api::sleep::SleepState;
use hearth_meta::{SignedDuration, Timestamp};

/// A disk counts as in use for this long after a request. It exceeds the interval of the health checks, so that they notice
/// every use, such as a nightly backup.
const IN_USE_SECONDS: u64 = 300;
const OVERDUE_AFTER: SignedDuration = SignedDuration::from_hours(OVERDUE_DAYS * 24);
const UNDETECTED_AFTER: SignedDuration = SignedDuration::from_hours(UNDETECTED_DAYS * 24);
const REQUEST_INTERVAL: Duration = Duration::from_secs(1);
/// Requests leave a folder alone for this many times the duration of its last search.
const REST_FACTOR: u32 = 30;
const BACKGROUND_INTERVAL: Duration = Duration::from_hours(6);
/// A warning should end soon after the next upload.
const OVERDUE_INTERVAL: Duration = Duration::from_hours(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Occasion {
    /// A user is waiting for the result.
    Request,
    Background,
}

/// A past search of a camera folder.
pub(super) struct Search {
    pub(super) at: Timestamp,
    pub(super) duration: Duration,
    pub(super) result: Result<(), Obstacle>,
}

impl Search {
    /// `quiet_since` is the last known upload, or else the time of the setup.
    pub(super) fn is_due(&self, occasion: Occasion, quiet_since: Timestamp, now: Timestamp) -> bool {
        let is_overdue = |time: Timestamp| time.duration_since(quiet_since) >= OVERDUE_AFTER;
        let interval = match occasion {
            // Only a search after the deadline can show that the deadline was missed.
            _ if is_overdue(now) && !is_overdue(self.at) => Duration::ZERO,
            Occasion::Request => REQUEST_INTERVAL.max(self.duration * REST_FACTOR),
            Occasion::Background if is_overdue(now) => OVERDUE_INTERVAL,
            Occasion::Background => BACKGROUND_INTERVAL,
        };
        now.duration_since(self.at).unsigned_abs() >= interval
    }
}

/// Whether a disk must be left alone.
pub(super) fn is_resting(state: SleepState, idle_seconds: u64, occasion: Occasion) -> bool {
    let is_idle = idle_seconds > IN_USE_SECONDS;
    match state {
        SleepState::Asleep => true,
        // Only the other program knows whether the disk is asleep.
        SleepState::ForeignProgram => is_idle,
        // A background search must not keep the disk from spinning down.
        SleepState::Awake => is_idle && occasion == Occasion::Background,
        _ => false,
    }
}

/// Whether a disk has been idle for so long that it can't have received a recent upload.
pub(super) fn rules_out_upload(idle_seconds: u64) -> bool {
    Duration::from_secs(idle_seconds) >= OVERDUE_AFTER.unsigned_abs()
}

pub(super) fn is_in_future(time: Timestamp, now: Timestamp) -> bool {
    time.duration_since(now) > SignedDuration::from_hours(1)
}

pub(super) fn state(
    since: Timestamp,
    last_upload: Option<Timestamp>,
    obstacle: Option<Obstacle>,
    now: Timestamp,
) -> State {
    let quiet = now.duration_since(last_upload.unwrap_or(since));
    let is_recent = quiet < OVERDUE_AFTER;
    match obstacle {
        // Only admins learn of the share's own issue, so the phone's owner is still warned in the end.
        Some(Obstacle::ShareUnavailable) if quiet >= UNDETECTED_AFTER => State::Overdue,
        Some(Obstacle::NoAccess | Obstacle::ShareUnavailable | Obstacle::FolderMissing) => State::Blocked,
        None | Some(Obstacle::DiskAsleep | Obstacle::FolderTooLarge)
            if is_recent && last_upload.is_some() =>
        {
            State::Active
        }
        None if is_recent => State::Waiting,
        None => State::Overdue,
        // A lasting obstacle must not suppress the warning forever.
        Some(_) if quiet >= UNDETECTED_AFTER => State::Overdue,
        Some(_) => State::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hour(number: i64) -> Timestamp {
        Timestamp::from_second(number * 3600).unwrap()
    }

    const DEADLINE: i64 = OVERDUE_DAYS * 24;

    #[test]
    fn unsearchable_folder_is_overdue_after_twice_the_time() {
        for (last_upload, obstacle, now, expected) in [
            (None, None, DEADLINE - 1, State::Waiting),
            (None, None, DEADLINE, State::Overdue),
            (Some(5), None, DEADLINE, State::Active),
            (Some(5), None, DEADLINE + 5, State::Overdue),
            (Some(5), Some(Obstacle::DiskAsleep), DEADLINE, State::Active),
            (Some(5), Some(Obstacle::DiskAsleep), 2 * DEADLINE, State::Unknown),
            (Some(5), Some(Obstacle::FolderTooLarge), 2 * DEADLINE, State::Unknown),
            (Some(5), Some(Obstacle::DiskAsleep), 2 * DEADLINE + 5, State::Overdue),
            (None, Some(Obstacle::FolderTooLarge), 2 * DEADLINE, State::Overdue),
            (None, Some(Obstacle::FolderUnavailable), 1, State::Unknown),
            (Some(5), Some(Obstacle::NoAccess), 2 * DEADLINE, State::Blocked),
            (Some(5), Some(Obstacle::NoAccess), 6, State::Blocked),
            (Some(5), Some(Obstacle::FolderMissing), 6, State::Blocked),
            (Some(5), Some(Obstacle::ShareUnavailable), 6, State::Blocked),
            (Some(5), Some(Obstacle::ShareUnavailable), 2 * DEADLINE + 5, State::Overdue),
            (Some(5), Some(Obstacle::FolderUnavailable), 6, State::Unknown),
        ] {
            let found = state(hour(0), last_upload.map(hour), obstacle, hour(now));
            assert_eq!(found, expected, "{last_upload:?} {obstacle:?} {now}");
        }
    }

    #[test]
    fn searches_neither_wake_a_disk_nor_keep_it_awake() {
        for (state, idle_seconds, expected) in [
            (SleepState::Asleep, 1800, [true, true]),
            (SleepState::Awake, 600, [false, true]),
            (SleepState::Awake, 60, [false, false]),
            (SleepState::ForeignProgram, 600, [true, true]),
            (SleepState::Never, 9000, [false, false]),
        ] {
            let found =
                [Occasion::Request, Occasion::Background].map(|it| is_resting(state, idle_seconds, it));
            assert_eq!(found, expected, "{state:?} {idle_seconds}");
        }
    }

    #[test]
    fn searches_are_rare_except_at_the_deadline() {
        let is_due = |occasion, searched, now| {
            let search = Search { at: hour(searched), duration: Duration::from_secs(10), result: Ok(()) };
            search.is_due(occasion, hour(0), now)
        };
        assert!(!is_due(Occasion::Background, 1, hour(6)) && is_due(Occasion::Background, 1, hour(7)));
        assert!(is_due(Occasion::Background, DEADLINE - 1, hour(DEADLINE)));
        assert!(!is_due(Occasion::Background, DEADLINE, hour(DEADLINE)));
        assert!(is_due(Occasion::Background, DEADLINE, hour(DEADLINE + 1)));
        assert!(is_due(Occasion::Background, 100, hour(1)), "the clock was set back");
        let after = |minutes| hour(1) + SignedDuration::from_mins(minutes);
        assert!(!is_due(Occasion::Request, 1, after(4)) && is_due(Occasion::Request, 1, after(5)));
    }
}
