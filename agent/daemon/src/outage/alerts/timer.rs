//! Decides from a series of observations when an outage begins and ends. It is pure: the caller supplies monotonic time.

use std::time::Duration;

use hearth_agent_client::outages::Cause;
use serde::{Deserialize, Serialize};

const DOWN_LIMIT: Duration = Duration::from_mins(5);
/// An update may stop Docker or the server for longer, but an update that never ends is an outage.
const UPDATE_LIMIT: Duration = Duration::from_mins(30);
/// The server must respond for this long before an outage ends, and four times as long after each further outage.
const FIRST_SETTLE_TIME: Duration = Duration::from_mins(1);
const MAX_SETTLE_TIME: Duration = Duration::from_hours(1);
/// After this much uptime, earlier outages no longer extend the settle time.
const FORGET_TIME: Duration = Duration::from_hours(6);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Health {
    Up,
    Down { cause: Option<Cause>, is_updating: bool },
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Transition {
    Began(Option<Cause>),
    Ended,
}

/// Downtime adds up until the server has settled, so a server that keeps crashing is reported too.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Timer {
    down: Duration,
    down_while_updating: Duration,
    /// The number of outages that have ended recently.
    recurrences: u32,
    #[serde(skip)]
    up: Duration,
}

impl Timer {
    pub(super) fn downtime(&self) -> Duration {
        self.down + self.down_while_updating
    }

    /// `step` is the time since the last observation, and `is_open` whether an outage has begun and not ended.
    pub(super) fn advance(&mut self, health: Health, step: Duration, is_open: bool) -> Option<Transition> {
        self.up = if health == Health::Up { self.up + step } else { Duration::ZERO };
        match health {
            Health::Up => self.settle(is_open),
            Health::Down { cause, is_updating } if !is_open => {
                *(if is_updating { &mut self.down_while_updating } else { &mut self.down }) += step;
                (self.down >= DOWN_LIMIT || self.downtime() >= UPDATE_LIMIT)
                    .then_some(Transition::Began(cause))
            }
            Health::Down { .. } => None,
        }
    }

    fn settle(&mut self, is_open: bool) -> Option<Transition> {
        if self.up >= FORGET_TIME {
            self.recurrences = 0;
        }
        let factor = if is_open { 4_u32.saturating_pow(self.recurrences) } else { 1 };
        if self.up < FIRST_SETTLE_TIME.saturating_mul(factor).min(MAX_SETTLE_TIME) {
            return None;
        }
        (self.down, self.down_while_updating) = (Duration::ZERO, Duration::ZERO);
        self.recurrences = self.recurrences.saturating_add(u32::from(is_open));
        is_open.then_some(Transition::Ended)
    }
}
