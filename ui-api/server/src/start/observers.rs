//! The tasks that only watch: they record usage, find health issues, and tell people about those.

use hearth_engine::Store;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::wiring::Controllers;
use crate::app_settings::load_time_zone;
use crate::config::Config;
use crate::health::{Issues, Monitor};
use crate::machine::MachineAccess;
use crate::notifications::Notifier;
use crate::usage::{Sampler, UsageHistory};

pub(super) struct Observers {
    pub(super) issues: Issues,
    pub(super) usage: UsageHistory,
    pub(super) notifier: Notifier,
    machine: MachineAccess,
    stop: CancellationToken,
    running: JoinSet<()>,
}

impl Observers {
    /// Starts nothing.
    pub(super) fn new(store: &Store, machine: MachineAccess, config: &Config) -> Self {
        let issues = Issues::load(store);
        let notifier = Notifier::new(store.clone(), issues.clone(), machine.clone(), load_time_zone(config));
        let (usage, stop, running) = Default::default();
        Self { issues, usage, notifier, machine, stop, running }
    }

    pub(super) fn start(&mut self, store: &Store, controllers: &Controllers) {
        let monitor = Monitor {
            store: store.clone(),
            machine: self.machine.clone(),
            engine: controllers.engine(),
            manifests: controllers.manifests(),
            usage: self.usage.clone(),
            issues: self.issues.clone(),
        };
        let sampler = Sampler::new(store.clone(), self.machine.backends.clone(), self.usage.clone());
        self.running.spawn(sampler.run(self.stop.clone()));
        self.running.spawn(monitor.run(self.stop.clone()));
        self.running.spawn(self.notifier.clone().run(self.stop.clone()));
    }

    pub(super) async fn stop(&mut self) {
        self.stop.cancel();
        while let Some(ended) = self.running.join_next().await {
            if let Err(error) = ended {
                tracing::error!(error = %error, "a task that watches the machine failed");
            }
        }
    }
}
