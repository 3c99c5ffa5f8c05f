//! Saves the container logs of a failed app update, because the automatic rollback removes the containers that wrote
//! them.
//!
//! The logs go into the journal, the file in the app's directory that tracks the update, so they are saved together
//! with the decision to roll back. They may contain secrets and never appear in a status.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use futures::TryStreamExt;
use futures::future::join_all;
use hearth_backends::BackendError;
use hearth_backends::containers::{LogLine, LogOptions};
use hearth_kinds::Container;
use hearth_meta::{Text, Timestamp, labels};
use serde::{Deserialize, Serialize};

use super::journal::Journal;
use super::machine::{Ending, Stage};
use crate::apps::app::AppController;
use crate::apps::app::observe::{AppObservation, Files};

const MAX_LINES: u32 = 300;
const MAX_LINE_BYTES: usize = 2 << 10;
/// The limit for all services together. Each service gets an equal share.
const MAX_BYTES: usize = 128 << 10;
/// The app is down, so a stalled log must not delay the rollback for long.
const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// The end of each service's log, by service name. Every line starts with its timestamp.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::apps::app) struct SavedLogs(BTreeMap<String, String>);

impl SavedLogs {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn services(&self) -> Vec<String> {
        self.0.keys().cloned().collect()
    }
}

impl fmt::Debug for SavedLogs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SavedLogs({:?})", self.services())
    }
}

/// Returns a service's log from the app's last update, if that update failed.
///
/// # Errors
/// The journal in the app's instance files is damaged.
pub fn failed_update_log(files: &Files, service: &str) -> Result<Option<String>, Text> {
    Ok(Journal::parse(files)?.failed_logs.0.remove(service))
}

impl AppController {
    /// Adds the logs to a journal that is about to record the failure of a new version.
    pub(in crate::apps::app) async fn save_failed_logs(&self, next: &mut Journal, observed: &AppObservation) {
        let before = observed.updates.journal.transaction.as_ref().map(|transaction| transaction.stage);
        let Some(transaction) = &mut next.transaction else { return };
        let has_failed = matches!(before, Some(Stage::Migrating | Stage::Starting))
            && matches!(transaction.stage, Stage::Reverting | Stage::Reopening(Ending::RolledBack))
            && transaction.cancellation.is_none();
        let own = has_failed.then_some(observed.children.containers.as_slice());
        let Some(containers) = own.or(super::trial::failed_containers(transaction, observed)) else { return };
        let since = transaction.started_at.0;
        let containers = containers.iter();
        let logs = join_all(containers.map(|container| self.read_log(container, since))).await;
        let logs = Vec::from_iter(logs.into_iter().flatten().filter(|(_, lines)| !lines.is_empty()));
        let share = MAX_BYTES / logs.len().max(1);
        transaction.logs = SavedLogs(
            logs.into_iter().map(|(service, lines)| (service, last_lines(&lines, since, share))).collect(),
        );
    }

    /// An unreadable log becomes one line with the reason, because the rollback has to continue in any case.
    async fn read_log(&self, container: &Container, since: Timestamp) -> Option<(String, Vec<LogLine>)> {
        let service = container.metadata.labels.as_ref()?.get(labels::SERVICE)?;
        let status = container.status.as_ref()?;
        let node = hearth_meta::node::node_of(&container.metadata);
        let replica = status.replicas.iter().rfind(|replica| replica.node == node);
        let id = status.container_id.as_ref().or(replica.map(|replica| &replica.container_id))?;
        let options = LogOptions { follow: false, tail: Some(MAX_LINES), since: Some(since) };
        let read = async { self.containers.logs(id, &options).await?.try_collect::<Vec<_>>().await };
        let timed_out = || Err(BackendError::Unavailable("Docker didn't respond in time".into()));
        let lines = self.store.clock().timeout(READ_TIMEOUT, read).await.unwrap_or_else(timed_out);
        let unreadable = |error: BackendError| {
            vec![LogLine {
                at: None,
                is_error: true,
                text: format!("[Hearth couldn't save this log: {error}]"),
            }]
        };
        Some((service.clone(), lines.unwrap_or_else(unreadable)))
    }
}

/// The last lines that fit into `max_bytes`.
fn last_lines(lines: &[LogLine], since: Timestamp, max_bytes: usize) -> String {
    let mut bytes = 0;
    let newest_first = lines.iter().rev().map(|line| format_line(line, since)).take_while(|line| {
        bytes += line.len();
        bytes <= max_bytes
    });
    Vec::from_iter(newest_first).into_iter().rev().collect()
}

/// A long line is cut between words, because half of a secret would no longer be recognized and redacted.
fn format_line(line: &LogLine, since: Timestamp) -> String {
    let (at, text) = (line.at.unwrap_or(since), &line.text);
    if text.len() <= MAX_LINE_BYTES {
        return format!("{at} {text}\n");
    }
    let start = &text[..text.floor_char_boundary(MAX_LINE_BYTES)];
    format!("{at} {} [truncated]\n", start.rsplit_once([' ', ',']).map_or("", |(words, _)| words))
}

#[cfg(test)]
mod tests {
    use super::{LogLine, Timestamp, last_lines};

    #[test]
    fn keeps_newest_lines_and_cuts_long_ones_between_words() {
        let texts = ["dropped".to_owned(), format!("token {}", "é".repeat(2000)), "fatal".to_owned()];
        let lines = texts.map(|text| LogLine { at: None, is_error: false, text });
        assert_eq!(
            last_lines(&lines, Timestamp::UNIX_EPOCH, 80),
            "1970-01-01T00:00:00Z token [truncated]\n1970-01-01T00:00:00Z fatal\n"
        );
    }
}
