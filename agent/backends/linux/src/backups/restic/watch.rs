//! Decides from what restic says and does when it is better to end it.

use std::time::{Duration, Instant};

use hearth_backends::snapshots::CopyProgress;

use super::Message;
use crate::backups::diagnosis::{self, Failure};
use crate::volumes::snapshots::job::Job;

/// How long restic may retry a target that has not answered yet.
const FIRST_RETRY_TIME: Duration = Duration::from_secs(15);
/// The same once the work is under way. A retry succeeds only when a whole pack has been sent again, which takes minutes on
/// a home's uplink.
const RETRY_TIME: Duration = Duration::from_mins(10);
/// Work that reports no progress, such as a check, has reached its target if it has run this long without a retry.
const START_TIME: Duration = Duration::from_secs(30);
/// Less than this may be only restic's messages.
const SIGNIFICANT_BYTES: u64 = 1 << 20;
const MAX_MESSAGES: usize = 10;
const RETRYING: &str = ", retrying after ";
const RECOVERED: &str = "operation successful after";

pub(super) fn is_about_retry(text: &str) -> bool {
    text.contains(RETRYING) || text.contains(RECOVERED)
}

pub(super) struct Watch {
    /// restic's last words, oldest first.
    pub(super) messages: Vec<String>,
    process: Option<u32>,
    patience: Option<Duration>,
    started_at: Instant,
    is_under_way: bool,
    retrying_since: Option<Instant>,
    progress: [u64; 3],
    advanced_at: Instant,
    written_bytes: u64,
}

impl Watch {
    /// `patience` is how long the process may go without progress.
    pub(super) fn new(process: Option<u32>, patience: Option<Duration>) -> Self {
        let now = Instant::now();
        Self {
            messages: Vec::new(),
            process,
            patience,
            started_at: now,
            is_under_way: false,
            retrying_since: None,
            progress: Default::default(),
            advanced_at: now,
            written_bytes: 0,
        }
    }

    pub(super) fn note_message(&mut self, message: &Message, job: &Job) {
        let progress = [message.total_files, message.files_done, message.bytes_done];
        match message.message_type.as_str() {
            "status" if progress != self.progress => {
                // The search for files goes on while the target is away.
                self.retrying_since = self.retrying_since.filter(|_| progress[1..] == self.progress[1..]);
                (self.progress, self.advanced_at, self.is_under_way) = (progress, Instant::now(), true);
                job.set_progress(CopyProgress {
                    done_bytes: message.bytes_done,
                    total_bytes: message.total_bytes,
                });
            }
            "exit_error" => self.remember(&message.message),
            _ => {}
        }
    }

    pub(super) fn note_text(&mut self, text: &str) -> Result<(), Failure> {
        if text.contains(RECOVERED) {
            self.retrying_since = None;
            self.messages.clear();
        } else if !text.is_empty() {
            self.remember(text);
        }
        if text.contains(RETRYING) {
            self.is_under_way |= self.retrying_since.is_none() && self.started_at.elapsed() > START_TIME;
            self.retrying_since.get_or_insert_with(Instant::now);
            if diagnosis::is_final(text) {
                return Err(diagnosis::diagnose(&self.messages));
            }
        }
        Ok(())
    }

    fn remember(&mut self, text: &str) {
        self.messages.drain(..self.messages.len().saturating_sub(MAX_MESSAGES));
        self.messages.push(text.to_owned());
    }

    pub(super) fn check(&mut self) -> Result<(), Failure> {
        let retry_time = if self.is_under_way { RETRY_TIME } else { FIRST_RETRY_TIME };
        let is_stuck = self.retrying_since.is_some_and(|since| since.elapsed() > retry_time);
        let exhausted = self.patience.filter(|patience| self.advanced_at.elapsed() > *patience);
        if !is_stuck && exhausted.is_none() || self.is_under_way && self.has_sent_data() {
            return Ok(());
        }
        Err(Failure::Away(match exhausted.filter(|_| self.retrying_since.is_none()) {
            Some(patience) => format!(
                "The target has not answered for {} seconds; check that it runs, its address and the network",
                patience.as_secs()
            ),
            None => diagnosis::diagnose(&self.messages).into_message(),
        }))
    }

    /// restic counts what it has read, so on a slow link it reports nothing for as long as its queue of packs takes.
    fn has_sent_data(&mut self) -> bool {
        let text = self
            .process
            .and_then(|id| std::fs::read_to_string(format!("/proc/{id}/io")).ok())
            .unwrap_or_default();
        let written = text.lines().find_map(|line| line.strip_prefix("wchar: ")?.parse().ok()).unwrap_or(0);
        let has_sent = written > std::mem::replace(&mut self.written_bytes, written) + SIGNIFICANT_BYTES;
        if has_sent {
            self.advanced_at = Instant::now();
            self.retrying_since = self.retrying_since.and(Some(self.advanced_at));
        }
        has_sent
    }
}
