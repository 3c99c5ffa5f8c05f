//! Records the work that has succeeded on each backup target, and makes chosen kinds of work fail.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_backends::transfers::{Transfer, Work};

use crate::machine::Machine;
use crate::state::State;

#[derive(Clone, Default)]
pub(crate) struct Journal {
    last_successes: BTreeMap<String, Duration>,
    failing: Vec<String>,
}

/// Such as `prune /mnt/nas` or `upload /mnt/nas app/notes`; `None` for work that needs no target.
fn describe(work: &Work) -> Option<String> {
    let text = format!("{} {}", work.name(), work.target()?.location.describe());
    Some(if let Work::Upload { label, .. } = work { format!("{text} {}", label.item) } else { text })
}

/// Runs the work unless it has to fail, and records its success.
pub(super) fn run(state: &mut State, work: &Work, execute: impl FnOnce(&mut State) -> Transfer) -> Transfer {
    let Some(description) = describe(work) else { return execute(state) };
    if state.journal.failing.iter().any(|start| description.starts_with(start.as_str())) {
        return Transfer::Failed("The backup target reported an input/output error".into());
    }
    let transfer = execute(state);
    if matches!(transfer, Transfer::Done(_)) {
        state.journal.last_successes.insert(description, state.now.elapsed);
    }
    transfer
}

impl Machine {
    /// When each work last succeeded, on the monotonic clock. The keys are like `upload /mnt/nas app/notes`.
    pub fn last_transfers(&self) -> BTreeMap<String, Duration> {
        self.read_state(|state| state.journal.last_successes.clone())
    }

    /// Makes the work fail whose key in [`Self::last_transfers`] starts with one of these texts, and no other.
    pub fn set_failing_transfers(&self, starts: &[String]) {
        self.update(|state| state.journal.failing = starts.to_vec());
    }
}
