//! Delays the replacement of a running service until its app's requests wait, for example after a Secret has changed.
//!
//! The Container's status requests the hold, and the App controller switches the app's Routes to mode `Hold`. The delay
//! is limited, because the App controller may be busy with something else.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use hearth_engine::controller::{Desired, Plan};
use hearth_kinds::Container;
use hearth_meta::Reason;

use super::ContainerController;
use super::diff::creation_differences;
use super::observe::ContainerObservation;
use super::plan::ContainerAction;
use crate::apps::app::{awaits_hold, has_unheld_route, wait_for_proxy};

/// Longer than the time that running requests get to finish.
const MAX_DELAY: Duration = Duration::from_secs(10);
/// The controller does not watch Routes.
const RECHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The replacement has begun, has failed or is deferred. Another wait would hold requests again and again.
const REASONS_AFTER_WAIT: [Reason; 7] = [
    Reason::Applying,
    Reason::StepFailed,
    Reason::Drifted,
    Reason::ConflictingWriters,
    Reason::Paused,
    Reason::ObserveOnly,
    Reason::Interrupted,
];

/// When each Container began to wait for a hold, by UID, on the monotonic clock.
#[derive(Default)]
pub(super) struct HoldWaits(Mutex<BTreeMap<String, Duration>>);

impl HoldWaits {
    fn may_wait(&self, desired: &Desired<Container>, now: Duration) -> bool {
        let mut waits = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if awaits_hold(&desired.object) {
            let since = *waits.entry(desired.uid().to_owned()).or_insert(now);
            return now < since + MAX_DELAY;
        }
        waits.remove(desired.uid());
        let reason = desired.object.status.as_ref().and_then(|status| status.common.reason);
        reason.is_none_or(|reason| !REASONS_AFTER_WAIT.contains(&reason))
    }
}

impl ContainerController {
    /// Whether the container is outdated, and requests would fail if it stopped now.
    pub(super) fn needs_hold(&self, desired: &Desired<Container>, observed: &ContainerObservation) -> bool {
        let running = observed.container.as_ref().filter(|container| container.state.running);
        self.hold_waits.may_wait(desired, self.store.clock().elapsed())
            && running.is_some_and(|container| !creation_differences(desired, observed, container).is_empty())
            && has_unheld_route(&self.store, desired.owner_uid(), desired.name())
    }
}

pub(super) fn wait_for_hold(observed: &ContainerObservation) -> Option<Plan<ContainerAction>> {
    observed
        .needs_hold
        .then(|| Plan { recheck_after: Some(RECHECK_INTERVAL), ..Plan::wait(wait_for_proxy()) })
}
