//! A simulation whose errors fail the test and print the last operations.

use std::cell::Cell;
use std::ops::{Deref, DerefMut};
use std::sync::Once;

use hearth_engine::WriteError;
use serde_json::Value;
use tokio::task::JoinHandle;

const SHOWN_LINES: usize = 300;

pub(crate) struct Simulation(hearth_simulation::Simulation);

impl Simulation {
    pub(crate) fn new(seed: u64) -> Self {
        Self(hearth_simulation::Simulation::new(seed).unwrap())
    }

    pub(crate) fn split(seed: u64) -> Self {
        Self(hearth_simulation::Simulation::split(seed).unwrap())
    }

    pub(crate) fn fork(&self, seed: u64) -> Self {
        Self(self.0.fork(seed).unwrap())
    }

    pub(crate) fn start(&mut self) {
        self.0.start().unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn step(&mut self) {
        self.0.step().unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn settle(&mut self) {
        self.0.settle().unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn apply(&mut self, object: &Value) {
        self.0.apply(object).unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn delete(&mut self, kind: &str, name: &str) {
        self.0.delete(kind, name).unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn join<T>(&mut self, task: JoinHandle<Result<T, WriteError>>) -> Result<T, WriteError> {
        self.0.join(task).unwrap_or_else(|error| self.fail(&error.message))
    }

    pub(crate) fn check_all_ready(&self) {
        self.0.check_all_ready().unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn check_resync(&mut self) {
        self.0.check_resync().unwrap_or_else(|error| self.fail(&error.message));
    }

    pub(crate) fn check_restart(&mut self) {
        self.0.check_restart().unwrap_or_else(|error| self.fail(&error.message));
    }

    fn fail(&self, message: &str) -> ! {
        panic!("seed {}: {message}", self.seed)
    }
}

impl Deref for Simulation {
    type Target = hearth_simulation::Simulation;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Simulation {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

thread_local! {
    /// Whether panics are expected and not printed.
    static QUIET: Cell<bool> = const { Cell::new(false) };
}

/// Runs something that may panic, without printing the panic.
pub(crate) fn quietly<T>(work: impl FnOnce() -> T) -> T {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            if !QUIET.get() {
                hook(panic);
            }
        }));
    });
    QUIET.set(true);
    let result = work();
    QUIET.set(false);
    result
}

impl Drop for Simulation {
    fn drop(&mut self) {
        // A fork in which nothing ran has nothing to show.
        if std::thread::panicking() && !QUIET.get() && self.trace.operations > 0 {
            // On the stream of the panic, so that the reason comes first.
            eprintln!("last operations (seed {}):\n{}", self.seed, self.trace.tail(SHOWN_LINES));
        }
    }
}
