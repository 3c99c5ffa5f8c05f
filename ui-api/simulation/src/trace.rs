//! The operations of a run: counts, a hash and the last lines.

use std::collections::VecDeque;

/// Lines that are kept to be shown with a failure.
const KEPT_LINES: usize = 300;

#[derive(Clone, Default)]
pub struct Trace {
    pub operations: u64,
    pub commits: u64,
    /// The commits among them that only record another attempt to reach an absent machine.
    pub(crate) retries: u64,
    /// Backend calls that change the machine.
    pub writes: u64,
    /// Over all lines, to compare runs.
    pub hash: u64,
    /// Operations since the system was last idle for a while.
    pub(crate) since_idle: u64,
    last: VecDeque<String>,
}

impl Trace {
    pub fn push(&mut self, line: String) {
        for byte in line.bytes() {
            self.hash = (self.hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
        if self.last.len() == KEPT_LINES {
            self.last.pop_front();
        }
        self.last.push_back(line);
    }

    pub fn tail(&self, lines: usize) -> String {
        let skipped = self.last.len().saturating_sub(lines);
        self.last.iter().skip(skipped).map(String::as_str).collect::<Vec<_>>().join("\n")
    }
}
