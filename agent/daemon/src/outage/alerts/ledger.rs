//! Records the current outage and each channel's deliveries, so that a restart or a reboot repeats nothing. It is pure.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_agent_client::outages::Cause;
use hearth_agent_client::outages::channels::{Alert, Channels};
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};

use super::timer::Health;

const FIRST_RETRY: Duration = Duration::from_secs(15);
const MAX_RETRY: Duration = Duration::from_mins(15);
/// For each message and channel, which takes about a day.
pub(super) const MAX_ATTEMPTS: u32 = 100;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Ledger {
    /// The latest outage.
    alert: Option<Alert>,
    /// By UID: the channels that need a recovery message, because they were or should have been notified.
    deliveries: BTreeMap<String, Delivery>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Delivery {
    /// Whether the channel has received the message that the server is down.
    is_notified: bool,
    /// Failed attempts at the current message.
    failures: u32,
    /// On this process's monotonic clock.
    #[serde(skip)]
    retry_at: Duration,
}

impl Ledger {
    pub(super) fn is_open(&self) -> bool {
        self.alert.is_some_and(|alert| !alert.is_over)
    }

    /// A channel that never got the last recovery message isn't notified again, since its latest message is still true.
    pub(super) fn begin(&mut self, cause: Option<Cause>, since: Timestamp) {
        self.change(Some(Alert { cause, since, is_over: false }));
    }

    pub(super) fn end(&mut self) {
        self.change(self.alert.map(|alert| Alert { is_over: true, ..alert }));
    }

    fn change(&mut self, alert: Option<Alert>) {
        self.alert = alert;
        for delivery in self.deliveries.values_mut() {
            (delivery.failures, delivery.retry_at) = (0, Duration::ZERO);
        }
    }

    /// Returns the messages to send now, and forgets removed channels. `local_minute` is for quiet hours.
    pub(super) fn find_due(
        &mut self,
        channels: &Channels,
        health: Health,
        now: Duration,
        local_minute: impl Fn() -> u32,
    ) -> Vec<(String, Alert)> {
        self.deliveries.retain(|uid, _| channels.contains_key(uid));
        // A message is only sent while it is true.
        let is_true = |alert: &Alert| match health {
            Health::Up => alert.is_over,
            Health::Down { .. } => !alert.is_over,
        };
        let Some(alert) = self.alert.filter(is_true) else { return Vec::new() };
        let is_pending = |uid: &str| match self.deliveries.get(uid) {
            None => !alert.is_over,
            Some(Delivery { is_notified, failures, retry_at }) => {
                (alert.is_over || !*is_notified) && *failures < MAX_ATTEMPTS && now >= *retry_at
            }
        };
        let mut due = Vec::new();
        for (uid, channel) in channels {
            let hours = channel.quiet_hours.as_ref();
            if is_pending(uid) && !hours.is_some_and(|hours| hours.contains(local_minute())) {
                due.push((uid.clone(), alert));
            }
        }
        due
    }

    pub(super) fn record(&mut self, uid: &str, is_delivered: bool, now: Duration) {
        let is_over = !self.is_open();
        let delivery = self.deliveries.entry(uid.to_owned()).or_default();
        if is_delivered {
            delivery.is_notified = true;
        } else {
            let pause = FIRST_RETRY.saturating_mul(2_u32.saturating_pow(delivery.failures));
            delivery.retry_at = now + pause.min(MAX_RETRY);
            delivery.failures += 1;
        }
        if is_over && (is_delivered || delivery.failures >= MAX_ATTEMPTS) {
            self.deliveries.remove(uid);
        }
    }
}
