//! Checks for a settled system: every object is ready, and neither a resync nor a restart changes anything.

use std::time::Duration;

use super::settle::FULL_QUIET_PERIOD;
use super::snapshot::differences;
use super::{ErrorKind, Simulation, SimulationError};

/// Kinds without a summary in their status.
const KINDS_WITHOUT_SUMMARY: &[&str] = &["Namespace", "Secret", "Revision"];

impl Simulation {
    /// Every object is Ready, without differences and for its current generation.
    pub fn check_all_ready(&self) -> Result<(), SimulationError> {
        for object in self.store().all() {
            let status = object.status();
            let is_ready = status["summary"] == "Ready"
                && status["differences"].as_array().is_none_or(|differences| differences.is_empty())
                && status["observedGeneration"].as_i64() == object.metadata.generation
                && !object.is_terminating();
            if !is_ready && !KINDS_WITHOUT_SUMMARY.contains(&object.kind.as_str()) {
                let message = format!("{} is not ready: {status}\n{}", object.key(), self.describe_objects());
                return Err(self.error(ErrorKind::InvariantViolated, message));
            }
        }
        Ok(())
    }

    /// A full resync writes nothing.
    pub fn check_resync(&mut self) -> Result<(), SimulationError> {
        let before = self.progress();
        self.engines().values().for_each(hearth_engine::Engine::reconcile_all);
        self.settle()?;
        if before == self.progress() {
            Ok(())
        } else {
            Err(self.error(ErrorKind::InvariantViolated, "a resync of a settled system wrote something"))
        }
    }

    pub fn check_restart(&mut self) -> Result<(), SimulationError> {
        self.check_restart_after(FULL_QUIET_PERIOD)
    }

    /// A restart changes nothing until the system was quiet for this time.
    pub fn check_restart_after(&mut self, quiet: Duration) -> Result<(), SimulationError> {
        let before = self.snapshot();
        let writes = self.trace.writes;
        self.crash();
        self.start()?;
        self.settle_for(quiet)?;
        let differences = differences(&before, &self.snapshot());
        if !differences.is_empty() {
            let message = format!("after a restart:\n{}", differences.join("\n"));
            return Err(self.error(ErrorKind::InvariantViolated, message));
        }
        if self.trace.writes != writes {
            return Err(
                self.error(ErrorKind::InvariantViolated, "a restart of a settled system changed the machine")
            );
        }
        Ok(())
    }
}
