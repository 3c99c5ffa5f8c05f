//! Reads and writes the annotation with which users request runs of an App's schedules.
//!
//! A request is written as `SCHEDULE=NUMBER@TIME`. It names the number of the run, so it ends with that run, whether or not
//! the run was due anyway.

use hearth_kinds::App;
use hearth_meta::labels::REQUESTED_RUNS;
use hearth_meta::{ObjectMeta, Timestamp};

fn entries(app: &ObjectMeta) -> impl Iterator<Item = &str> {
    let value = app.annotations.as_ref().and_then(|all| all.get(REQUESTED_RUNS));
    value.into_iter().flat_map(|value| value.split(','))
}

/// Returns when this run was requested, if it was.
pub(super) fn find(app: &App, schedule: &str, number: i64) -> Option<Timestamp> {
    let prefix = format!("{schedule}={number}@");
    entries(&app.metadata).find_map(|entry| entry.strip_prefix(&prefix)?.parse().ok())
}

/// Requests the next run of a schedule. Returns the annotation's new value, and the number of that run.
pub fn request_run(app: &App, schedule: &str, now: Timestamp) -> (String, i64) {
    let status = app.status.iter().flat_map(|status| &status.schedules).find(|it| it.name == schedule);
    let number = status.and_then(|it| it.last_run.as_ref()).map_or(1, |run| run.number.saturating_add(1));
    let is_other = |entry: &&str| {
        entry
            .split_once('=')
            .is_some_and(|(name, _)| name != schedule && app.spec.schedules.iter().any(|it| it.name == name))
    };
    let request = format!("{schedule}={number}@{:.0}", find(app, schedule, number).unwrap_or(now));
    (Vec::from_iter(entries(&app.metadata).filter(is_other).chain([request.as_str()])).join(","), number)
}
