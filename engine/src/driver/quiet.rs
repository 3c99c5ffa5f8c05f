//! Spares a remote backend the periodic listings and resyncs while it reports by itself that nothing changes.
//!
//! The report is a survey: a text that differs after each change. Without one, the engine is never quiet. Its own steps and
//! new statuses end the quiet too, since the backend may return to its former state between two surveys.

use std::sync::Mutex;
use std::time::Duration;

use super::lock;

/// Long enough for two surveys, and for the two listings that find an orphan.
const QUIET_AFTER: Duration = Duration::from_secs(180);

/// The interval of listings and resyncs while it is quiet, for what no survey shows, such as the age of a snapshot.
pub(super) const QUIET_INTERVAL: Duration = Duration::from_secs(6 * 3600);

/// The last survey, and the time of the last change. Shared by all controllers of an engine.
#[derive(Default)]
pub(crate) struct Quiet(Mutex<(Option<String>, Duration)>);

impl Quiet {
    /// Returns whether it differs from the last one.
    pub(crate) fn record_survey(&self, survey: Option<String>, now: Duration) -> bool {
        let mut last = lock(&self.0);
        let is_new = last.0 != survey;
        if is_new {
            *last = (survey, now);
        }
        is_new
    }

    pub(super) fn record_change(&self, now: Duration) {
        lock(&self.0).1 = now;
    }

    pub(super) fn is_quiet(&self, now: Duration) -> bool {
        let (survey, changed_at) = &*lock(&self.0);
        survey.is_some() && now.saturating_sub(*changed_at) >= QUIET_AFTER
    }
}
