//! With `--fake`, every further Machine is a fake one that has joined at once.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use hearth_agent_client::Client;
use hearth_backends::Backends;
use hearth_engine::Clock;
use hearth_fake::Machine;

use super::joined::Connector;

pub struct FakeMachines {
    pub data_dir: PathBuf,
    pub clock: Arc<dyn Clock>,
}

impl Connector for FakeMachines {
    fn connect(&self, node: &str) -> anyhow::Result<(Backends, Option<Client>)> {
        let machine = Machine::new(self.clock.clone());
        let file = self.data_dir.join(format!("fake-{node}.json"));
        machine.persist_to(file).context("loading the fake machine")?;
        Ok((Backends::of(machine), None))
    }
}
