//! What the server remembers about its scheduled jobs across restarts, in `jobs.json` in the data directory.
//!
//! It is a file and not an object, because a failed update of Hearth puts an earlier store back. It has at most one entry
//! for each existing job, and is only written when an entry changes. Losing it only delays an overdue issue.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use hearth_engine::Store;
use hearth_kinds::app::UpdateWindow;
use hearth_meta::{SignedDuration, Time, Timestamp};
use k8s_openapi::jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use crate::private_file;

const FILE_NAME: &str = "jobs.json";
/// How long a request to install the waiting updates lasts. It is as long as the default update window.
const REQUEST_LIFETIME: SignedDuration = SignedDuration::from_hours(2);

/// The records of all jobs, which are loaded on first use. Clones share them.
#[derive(Clone, Default)]
pub struct JobLog {
    time_zone: Option<TimeZone>,
    /// The records, and their form in the file.
    loaded: Arc<Mutex<Option<(Records, serde_json::Value)>>>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Records {
    pub(crate) jobs: BTreeMap<String, JobRecord>,
    /// When an admin asked to install a machine's waiting updates outside its window, by machine name.
    update_requests: BTreeMap<String, Time>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct JobRecord {
    /// Kept for jobs whose status only shows the last attempt.
    pub(crate) last_success_at: Option<Time>,
    /// When an update began to wait. If the clock is set back before that time, another one is added.
    pub(crate) waiting_since: Vec<Time>,
    /// The window that the update is waiting for.
    pub(crate) window: Option<UpdateWindow>,
    /// How long the server has been running since the job became late.
    pub(crate) late_minutes: u64,
    /// The time on the monotonic clock up to which `late_minutes` is counted.
    #[serde(skip)]
    pub(crate) counted_until: Option<Duration>,
    pub(crate) is_overdue: bool,
}

impl JobLog {
    pub fn new(time_zone: TimeZone) -> Self {
        Self { time_zone: Some(time_zone), ..Self::default() }
    }

    /// The time zone of the schedules.
    pub(crate) fn time_zone(&self) -> TimeZone {
        self.time_zone.clone().unwrap_or(TimeZone::UTC)
    }

    /// Gives access to the records, and saves any change. On a full disk they stay in memory until a save succeeds.
    pub(crate) fn with_records<T>(&self, store: &Store, access: impl FnOnce(&mut Records) -> T) -> T {
        let path = store.data_dir().join(FILE_NAME);
        let mut loaded = self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        let (records, saved) = loaded.get_or_insert_with(|| {
            let records = load(&path).unwrap_or_else(|error| {
                tracing::warn!(error = format!("{error:#}"), "cannot read {FILE_NAME}; starting a new one");
                Records::default()
            });
            let saved = serde_json::json!(records);
            (records, saved)
        });
        let result = access(records);
        let current = serde_json::json!(records);
        if current != *saved {
            match private_file::write(&path, &current.to_string()) {
                Ok(()) => *saved = current,
                Err(error) => tracing::debug!(error = format!("{error:#}"), "cannot save {FILE_NAME}"),
            }
        }
        result
    }

    /// Opens an extra update window for a machine. It outlasts the restarts that the updates cause.
    pub(crate) fn request_updates(&self, store: &Store, node: &str) {
        let now = store.clock().now();
        // Attempts are stored without fractions of a second, and are compared with this time.
        let now = Timestamp::from_second(now.as_second()).unwrap_or(now);
        self.with_records(store, |records| records.update_requests.insert(node.to_owned(), Time(now)));
    }

    /// Returns the start of a machine's extra update window while it is open. A jump of the clock ends it for good.
    pub(crate) fn find_update_request(&self, store: &Store, node: &str) -> Option<Timestamp> {
        let (now, lifetime) = (store.clock().now(), SignedDuration::ZERO..REQUEST_LIFETIME);
        self.with_records(store, |records| {
            records.update_requests.retain(|_, time| lifetime.contains(&now.duration_since(time.0)));
            records.update_requests.get(node).map(|time| time.0)
        })
    }
}

fn load(path: &std::path::Path) -> anyhow::Result<Records> {
    match private_file::read(path)? {
        Some(text) => Ok(serde_json::from_str(&text)?),
        None => Ok(Records::default()),
    }
}
