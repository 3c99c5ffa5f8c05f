//! Saves the container logs of a failed or canceled app update, and of scheduled commands, because the containers that
//! wrote them are removed.
//!
//! The logs go into the journal, the file in the app's directory that tracks the update, so they are saved together
//! with the decision to roll back. They may contain secrets and never appear in a status.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures::TryStreamExt;
use futures::future::join_all;
use hearth_backends::BackendError;
use hearth_backends::containers::{LogLine, LogOptions};
use hearth_kinds::Container;
use hearth_meta::{Text, Timestamp, labels};
use serde::{Deserialize, Serialize};

use super::journal::Journal;
use super::machine::{Cancellation, Ending, Stage};
use crate::apps::app::AppController;
use crate::apps::app::observe::{AppObservation, Files};

const MAX_LINES: u32 = 300;
const MAX_LINE_BYTES: usize = 2 << 10;
/// The limit for all services together. Each service gets an equal share.
const MAX_BYTES: usize = 128 << 10;
/// Each reconcile reads the journal, which has the log of every schedule.
const MAX_SCHEDULE_BYTES: usize = 16 << 10;
/// The app is down, so a stalled log must not delay the rollback for long.
const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// How many of a log's last lines may explain a failure. A stack trace can follow the error.
const FINAL_LINES: usize = 60;
/// What common runtimes and download tools report without a network, in lowercase.
const NETWORK_ERRORS: [&str; 14] = [
    "bad address",
    "could not resolve",
    "dns error",
    "eai_again",
    "enetunreach",
    "enotfound",
    "failure in name resolution",
    "getaddrinfo",
    "name or service not known",
    "network is unreachable",
    "no such host",
    "server misbehaving",
    "temporary failure resolving",
    "unknownhostexception",
];
/// The words that precede the hostname in such an error.
const BEFORE_HOST: [&str; 8] =
    ["address", "eai_again", "enotfound", "for", "host", "lookup", "name", "unknownhostexception"];

/// The end of each log, by the name of its service or schedule. Every line starts with its timestamp.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::apps::app) struct SavedLogs(BTreeMap<String, String>);

impl SavedLogs {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(in crate::apps::app) fn retain(&mut self, is_needed: impl Fn(&str) -> bool) {
        self.0.retain(|name, _| is_needed(name));
    }

    pub(super) fn services(&self) -> Vec<String> {
        self.0.keys().cloned().collect()
    }

    /// Whether a service could not reach a host shortly before its log ends. The app's own `services` don't count, because
    /// the name of a crashed service does not resolve either.
    pub(super) fn ends_with_network_error(&self, services: &[&str]) -> bool {
        let mut lines = self.0.values().flat_map(|log| log.lines().rev().take(FINAL_LINES));
        lines.any(|line| is_network_error(&line.to_lowercase(), services))
    }
}

fn is_network_error(line: &str, services: &[&str]) -> bool {
    let words = line.split(|c: char| !c.is_alphanumeric() && !"._-".contains(c));
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    // Java prints the exception's package too.
    let precedes_host = |word: &str| word.rsplit('.').next().is_some_and(|last| BEFORE_HOST.contains(&last));
    // Whole words are compared, because `ModuleNotFoundError` contains `enotfound`.
    let is_reported = |error: &str| {
        line.match_indices(error).any(|(start, _)| !line[..start].ends_with(char::is_alphanumeric))
    };
    NETWORK_ERRORS.into_iter().any(is_reported)
        && !words.windows(2).any(|pair| precedes_host(pair[0]) && services.contains(&pair[1]))
}

impl fmt::Debug for SavedLogs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SavedLogs({:?})", self.services())
    }
}

/// Returns a service's log from the app's last update, if that update failed or was canceled.
///
/// # Errors
/// The journal in the app's instance files is damaged.
pub fn failed_update_log(files: &Files, service: &str) -> Result<Option<String>, Text> {
    Ok(Journal::parse(files)?.failed_logs.0.remove(service))
}

/// Returns the log of a schedule's last run.
///
/// # Errors
/// The journal in the app's instance files is damaged.
pub fn schedule_log(files: &Files, schedule: &str) -> Result<Option<String>, Text> {
    Ok(Journal::parse(files)?.schedule_logs.0.remove(schedule))
}

impl AppController {
    /// Adds the log of a scheduled command to a journal that is about to record its result.
    pub(in crate::apps::app) async fn save_schedule_log(
        &self,
        next: &mut Journal,
        schedule: &str,
        job: Option<&Container>,
    ) {
        let since = job
            .and_then(|job| job.metadata.creation_timestamp.as_ref())
            .map_or(Timestamp::UNIX_EPOCH, |it| it.0);
        let lines = match job {
            Some(job) => self.read_lines(job, None).await.unwrap_or_default(),
            None => Vec::new(),
        };
        next.schedule_logs.0.insert(schedule.to_owned(), last_lines(&lines, since, MAX_SCHEDULE_BYTES));
    }

    /// Adds the logs to a journal that is about to record the failure or the cancellation of a new version.
    pub(in crate::apps::app) async fn save_failed_logs(&self, next: &mut Journal, observed: &AppObservation) {
        let journal = &observed.updates.journal;
        let Some(before) = &journal.transaction else { return };
        let since = before.started_at.0;
        let Some(transaction) = &mut next.transaction else {
            // Canceling a trial ends its transaction at once. Logs that the trial has saved are already in the journal.
            let is_undone =
                next.hold != journal.hold && next.hold.as_ref().is_some_and(|hold| hold.is_undone);
            let copy = super::trial::running_containers(observed).filter(|_| before.stage == Stage::Trying);
            if let Some(containers) = copy.filter(|_| is_undone && next.failed_logs.is_empty()) {
                next.failed_logs = self.read_logs(containers, since).await;
            }
            return;
        };
        let is_reverted = matches!(before.stage, Stage::Migrating | Stage::Starting)
            && matches!(transaction.stage, Stage::Reverting | Stage::Reopening(Ending::RolledBack))
            && transaction.cancellation != Some(Cancellation::Deleted);
        let own = is_reverted.then_some(observed.children.containers.as_slice());
        if let Some(containers) = own.or(super::trial::failed_containers(transaction, observed)) {
            transaction.logs = self.read_logs(containers, since).await;
        }
    }

    async fn read_logs(&self, containers: &[Arc<Container>], since: Timestamp) -> SavedLogs {
        let logs = join_all(containers.iter().map(|container| self.read_log(container, since))).await;
        let logs = Vec::from_iter(logs.into_iter().flatten().filter(|(_, lines)| !lines.is_empty()));
        let share = MAX_BYTES / logs.len().max(1);
        SavedLogs(
            logs.into_iter().map(|(service, lines)| (service, last_lines(&lines, since, share))).collect(),
        )
    }

    async fn read_log(&self, container: &Container, since: Timestamp) -> Option<(String, Vec<LogLine>)> {
        let service = container.metadata.labels.as_ref()?.get(labels::SERVICE)?;
        Some((service.clone(), self.read_lines(container, Some(since)).await?))
    }

    /// An unreadable log becomes one line with the reason, because the result has to be recorded in any case.
    async fn read_lines(&self, container: &Container, since: Option<Timestamp>) -> Option<Vec<LogLine>> {
        let status = container.status.as_ref()?;
        let node = hearth_meta::node::node_of(&container.metadata);
        let replica = status.replicas.iter().rfind(|replica| replica.node == node);
        let id = status.container_id.as_ref().or(replica.map(|replica| &replica.container_id))?;
        let options = LogOptions { follow: false, tail: Some(MAX_LINES), since };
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
        Some(lines.unwrap_or_else(unreadable))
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
    use super::{FINAL_LINES, LogLine, SavedLogs, Timestamp, last_lines};

    #[test]
    fn network_error_must_be_recent_and_name_another_host() {
        let old = format!("Network is unreachable\n{}", "working\n".repeat(FINAL_LINES));
        for (log, expected) in [
            ("curl: (6) Could not resolve host: example.org", true),
            ("Error: getaddrinfo EAI_AGAIN example.org\n    at lookup", true),
            ("dial tcp: lookup example.org on 127.0.0.11:53: server misbehaving", true),
            ("java.net.UnknownHostException: example.org", true),
            ("java.net.UnknownHostException: db", false),
            ("dial tcp: lookup db on 127.0.0.11:53: server misbehaving", false),
            ("ModuleNotFoundError: No module named 'notes'", false),
            (old.as_str(), false),
        ] {
            let logs = SavedLogs([("server".to_owned(), log.to_owned())].into());
            assert_eq!(logs.ends_with_network_error(&["db", "server"]), expected, "{log}");
        }
    }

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
