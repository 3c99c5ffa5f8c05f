//! The simulated server with its model, and how time passes.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use hearth_engine::Clock;
use hearth_kinds::Container;
use hearth_meta::Reason;
use hearth_simulation::Simulation;

use super::model::Model;
use super::scenario::Scenario;
use super::truth::{Truth, Versions};

/// The server that receives the notifications.
#[derive(Default)]
pub(super) struct ChatServer {
    pub(super) is_down: bool,
    pub(super) has_refused_last: bool,
}

pub(super) struct Home {
    pub(super) simulation: Simulation,
    pub(super) scenario: Scenario,
    pub(super) model: Model,
    pub(super) versions: Versions,
    pub(super) chat: Arc<Mutex<ChatServer>>,
    pub(super) violations: Vec<String>,
    reported: BTreeSet<String>,
    started_at: Instant,
}

impl Home {
    pub(super) fn start(seed: u64, scenario: Scenario) -> Self {
        let (mut simulation, chat) = (Simulation::new(seed).unwrap(), Arc::<Mutex<ChatServer>>::default());
        let server = chat.clone();
        simulation.outbox = Some(Arc::new(move |_: serde_json::Value| {
            let mut server = server.lock().unwrap();
            server.has_refused_last = server.is_down;
            if server.is_down { Err("The connection was refused".to_owned()) } else { Ok(()) }
        }));
        (simulation.serves_api, simulation.has_unscheduled_reads) = (true, true);
        let started_at = Instant::now();
        simulation.power_on().unwrap();
        let (model, versions, violations, reported) = Default::default();
        let home = Self { simulation, scenario, model, versions, chat, violations, reported, started_at };
        home.copy_store();
        home
    }

    pub(super) fn settle(&mut self) {
        let quiet = Duration::from_secs(self.scenario.quiet_seconds);
        let deadline = self.simulation.clock.elapsed() + Duration::from_secs(self.scenario.progress_seconds);
        // A server that seems idle may only be waiting for its next poll, and an issue takes two samples.
        let mut remaining_polls = self.scenario.polls;
        loop {
            self.simulation.run_until_quiet(quiet).unwrap_or_else(|error| panic!("{error}"));
            if self.is_app_starting() && self.simulation.clock.elapsed() < deadline {
                remaining_polls = self.scenario.polls;
            } else if remaining_polls == 0 {
                return;
            }
            remaining_polls -= 1;
            self.simulation.skip(quiet / 2);
        }
    }

    /// An app writes nothing while it waits for its health deadline.
    fn is_app_starting(&self) -> bool {
        let containers = self.simulation.store().all_of::<Container>();
        containers
            .iter()
            .any(|it| it.status.as_ref().is_some_and(|status| status.common.reason == Some(Reason::Starting)))
    }

    /// Copies the configuration database, which a real server does by itself after its start.
    pub(super) fn copy_store(&self) {
        self.simulation.block_on(self.simulation.store().copy_if_due());
    }

    pub(super) fn run_briefly(&mut self, changes: u64) {
        let simulation = &mut self.simulation;
        let last_change = simulation.durable_changes() + changes;
        let deadline = simulation.clock.elapsed() + Duration::from_secs(20);
        while simulation.durable_changes() < last_change && simulation.clock.elapsed() < deadline {
            simulation.step().unwrap_or_else(|error| panic!("{error}"));
        }
    }

    pub(super) fn read_truth(&mut self) -> Truth {
        Truth::read(&self.simulation, &mut self.versions)
    }

    pub(super) fn log(&self, line: &str) {
        let (real, simulated) = (self.started_at.elapsed(), self.simulation.clock.now());
        println!("{:5} ms {} {line}", real.as_millis(), simulated.strftime("%T"));
    }

    /// Records a violation, unless an earlier check has found the same one.
    pub(super) fn report(&mut self, violation: String) {
        self.log(&format!("VIOLATION: {violation}"));
        if self.reported.insert(violation.clone()) {
            self.violations.push(format!("{}: {violation}", self.simulation.clock.now().strftime("%T")));
        }
    }
}
