//! Decides from what restic says and does when it is better to end it.

use std::time::{Duration, Instant};

use hearth_backends::snapshots::CopyProgress;
use hearth_meta::text;
use hearth_trees::job::Job;

use super::Message;
use crate::backups::repositories::diagnosis::{self, Failure};
use crate::base::program::activity::{Activity, ProcessTree};

/// How long restic may retry a target that has not answered yet.
const FIRST_RETRY_TIME: Duration = Duration::from_secs(15);
/// The same once the work is under way. A retry succeeds only when a whole pack has been sent again, which takes minutes on
/// a home's uplink.
const RETRY_TIME: Duration = Duration::from_mins(10);
/// Work that reports no progress, such as a check, has reached its target if it has run this long without a retry.
const START_TIME: Duration = Duration::from_secs(30);
/// How long restic may compute, or wait for the processor, without any progress. It yields to everything else, so on a
/// busy machine it takes minutes for a second of work.
const MAX_WORKING_TIME: Duration = Duration::from_mins(25);
const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);
/// Less than this may be only restic's messages.
const SIGNIFICANT_BYTES: u64 = 1 << 20;
const MAX_MESSAGES: usize = 10;
const RETRYING: &str = ", retrying after ";
const RECOVERED: &str = "operation successful after";
/// How Go begins the report of a crash. A stack trace follows, which would push the cause out of the last messages.
const CRASH_PREFIXES: [&str; 2] = ["panic: ", "fatal error: "];

pub(super) fn is_about_retry(text: &str) -> bool {
    text.contains(RETRYING) || text.contains(RECOVERED)
}

pub(super) struct Watch {
    /// restic's last words, oldest first.
    pub(super) messages: Vec<String>,
    has_crashed: bool,
    process: Option<u32>,
    processes: Option<ProcessTree>,
    patience: Option<Duration>,
    is_local: bool,
    started_at: Instant,
    is_under_way: bool,
    retrying_since: Option<Instant>,
    progress: [u64; 3],
    advanced_at: Instant,
    written_bytes: u64,
    sampled_at: Instant,
    /// The part of the time since the last progress in which restic has worked.
    working_time: Duration,
}

impl Watch {
    /// `patience` is how long the process may wait without progress. `is_local` says that its target is a disk or a folder.
    pub(super) fn new(process: Option<u32>, patience: Option<Duration>, is_local: bool) -> Self {
        let now = Instant::now();
        Self {
            messages: Vec::new(),
            has_crashed: false,
            process,
            processes: process.map(ProcessTree::new),
            patience,
            is_local,
            started_at: now,
            is_under_way: false,
            retrying_since: None,
            progress: Default::default(),
            advanced_at: now,
            written_bytes: 0,
            sampled_at: now,
            working_time: Duration::ZERO,
        }
    }

    pub(super) fn note_message(&mut self, message: &Message, job: &Job) {
        let progress = [message.total_files, message.files_done, message.bytes_done];
        match message.message_type.as_str() {
            "status" if progress != self.progress => {
                // The search for files goes on while the target is away.
                self.retrying_since = self.retrying_since.filter(|_| progress[1..] == self.progress[1..]);
                (self.progress, self.is_under_way) = (progress, true);
                self.advance();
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
        if self.has_crashed {
            return Ok(());
        }
        if let Some(cause) = CRASH_PREFIXES.iter().find_map(|prefix| text.strip_prefix(prefix)) {
            self.has_crashed = true;
            self.remember(&format!("restic has crashed: {cause}"));
        } else if text.contains(RECOVERED) {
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
        let exhausted = self.patience.filter(|patience| self.waiting_time() > *patience);
        // Filling the cache with the snapshots of a large repository reports no progress either.
        if !is_stuck && exhausted.is_none() || (self.is_under_way || !is_stuck) && self.has_sent_data() {
            return Ok(());
        }
        Err(Failure::Away(match exhausted.filter(|_| self.retrying_since.is_none()) {
            Some(_) if self.working_time >= MAX_WORKING_TIME => text!(
                ResticTimedOut,
                "restic timed out after {minutes} minutes; check whether the machine is overloaded",
                minutes = MAX_WORKING_TIME.as_secs() / 60
            ),
            Some(patience) if self.is_local => text!(
                TargetDiskTimedOut,
                "Timed out: the backup disk has not responded for {seconds} seconds; check its cable and power supply, or \
                 the server it is mounted from",
                seconds = patience.as_secs()
            ),
            Some(patience) => text!(
                TargetTimedOut,
                "Timed out: the backup target has not responded for {seconds} seconds; check that it is running, its \
                 address is correct and the network is up",
                seconds = patience.as_secs()
            ),
            None => diagnosis::diagnose(&self.messages).into_message(),
        }))
    }

    fn advance(&mut self) {
        let now = Instant::now();
        (self.advanced_at, self.sampled_at, self.working_time) = (now, now, Duration::ZERO);
    }

    /// The time since the last progress in which restic has only waited for its target.
    fn waiting_time(&mut self) -> Duration {
        let span = self.sampled_at.elapsed();
        if span >= SAMPLE_INTERVAL {
            self.sampled_at += span;
            if self.processes.as_mut().is_some_and(|processes| processes.sample() == Activity::Working) {
                self.working_time = (self.working_time + span).min(MAX_WORKING_TIME);
            }
        }
        self.sampled_at.duration_since(self.advanced_at).saturating_sub(self.working_time)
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
            self.advance();
            self.retrying_since = self.retrying_since.and(Some(self.advanced_at));
        }
        has_sent
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::{Failure, MAX_MESSAGES, MAX_WORKING_TIME, Watch, diagnosis};

    const PATIENCE: Duration = Duration::from_secs(2);

    /// The message, if it is ended after twice its patience.
    fn judge(mut watch: Watch) -> Option<String> {
        watch.advanced_at -= 2 * PATIENCE;
        watch.sampled_at = watch.advanced_at;
        watch.check().err().map(|failure| failure.into_message().into())
    }

    #[test]
    fn waits_for_a_restic_that_works() {
        // This thread runs while it looks.
        let working = || Watch::new(Some(std::process::id()), Some(PATIENCE), true);
        assert_eq!(judge(working()), None);
        let mut endless = Watch { working_time: MAX_WORKING_TIME, ..working() };
        endless.advanced_at -= MAX_WORKING_TIME + 2 * PATIENCE;
        assert!(endless.check().unwrap_err().into_message().contains("the machine is overloaded"));
    }

    #[test]
    fn stack_trace_hides_no_cause() {
        let diagnose_crash = |before: &str| {
            let mut watch = Watch::new(None, None, false);
            let trace = ["golang.org/x/sync/errgroup/errgroup.go:78 +0x95"; 2 * MAX_MESSAGES];
            for line in [before, "panic: send on closed channel"].into_iter().chain(trace) {
                watch.note_text(line).unwrap();
            }
            diagnosis::diagnose(&watch.messages)
        };
        let full = "Save(<data/b7729a4689>) failed: unexpected HTTP response (507): 507 Insufficient Storage";
        assert!(matches!(diagnose_crash(full), Failure::Full(_)));
        assert_eq!(diagnose_crash(""), Failure::Other("restic has crashed: send on closed channel".into()));
    }

    #[test]
    fn advice_after_a_timeout_fits_the_target() {
        let [disk, server] =
            [true, false].map(|is_local| judge(Watch::new(None, Some(PATIENCE), is_local)).unwrap());
        assert!(
            disk.starts_with("Timed out") && disk.contains("cable") && !disk.contains("address"),
            "{disk}"
        );
        assert!(server.starts_with("Timed out") && server.contains("address"), "{server}");
    }
}
