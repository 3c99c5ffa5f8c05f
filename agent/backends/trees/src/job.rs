//! The progress and the cancellation of long work on a tree.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use hearth_backends::snapshots::CopyProgress;

/// How long a call waits for the result before it reports progress.
pub const POLL_TIME: Duration = Duration::from_secs(1);

/// Progress and cancellation of one copy.
#[derive(Default)]
pub struct Job {
    total_bytes: AtomicU64,
    passes: AtomicU64,
    /// The sum of all passes.
    read_bytes: AtomicU64,
    is_cancelled: AtomicBool,
}

impl Job {
    /// Sets how much data there is, and how often it will be read.
    pub fn set_total(&self, bytes: u64, passes: u64) {
        self.total_bytes.store(bytes, Relaxed);
        self.passes.store(passes, Relaxed);
    }

    /// Counts progress, and fails if the job was cancelled.
    pub fn advance(&self, bytes: u64) -> io::Result<()> {
        self.read_bytes.fetch_add(bytes, Relaxed);
        if self.is_cancelled.load(Relaxed) { Err(io::Error::other("cancelled")) } else { Ok(()) }
    }

    /// Counts what is read as progress.
    pub fn track<R: io::Read>(&self, reader: R) -> Tracked<'_, R> {
        Tracked { reader, job: self }
    }

    pub fn cancel(&self) {
        self.is_cancelled.store(true, Relaxed);
    }

    /// For a program that counts by itself.
    pub fn set_progress(&self, progress: CopyProgress) {
        self.set_total(progress.total_bytes, 1);
        self.read_bytes.store(progress.done_bytes, Relaxed);
    }

    pub fn progress(&self) -> CopyProgress {
        let total_bytes = self.total_bytes.load(Relaxed);
        let done_bytes = self.read_bytes.load(Relaxed) / self.passes.load(Relaxed).max(1);
        CopyProgress { done_bytes: done_bytes.min(total_bytes), total_bytes }
    }
}

pub struct Tracked<'a, R> {
    reader: R,
    job: &'a Job,
}

impl<R: io::Read> io::Read for Tracked<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.reader.read(buffer)?;
        self.job.advance(count as u64).map(|()| count)
    }
}

/// The error of a copy whose original has changed meanwhile.
pub fn changed() -> io::Error {
    io::Error::other("it changed during the copy; stop the program that writes to it")
}
