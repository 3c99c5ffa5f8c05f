//! The machines that have joined the home, and how the server reaches each.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hearth_agent_client::Client;
use hearth_agent_client::mirror::Mirror;
use hearth_backends::{BackendError, Backends};
use hearth_controllers::machines::{Machines, not_joined};
use hearth_engine::Engine;
use hearth_meta::node::MAIN;

/// Provides the backends of a joined machine: over its link, or those of a simulation.
pub trait Connector: Send + Sync {
    /// It does not connect yet, so the machine need not be running. A fake machine may have no agent.
    ///
    /// # Errors
    /// If something that it needs on this machine cannot be created.
    fn connect(&self, node: &str) -> anyhow::Result<(Backends, Option<Client>)>;
}

#[derive(Clone)]
pub struct JoinedMachine {
    pub backends: Backends,
    pub agent: Option<Client>,
    pub mirror: Option<Mirror>,
    /// Runs the controllers of the objects on it.
    pub engine: Engine,
}

/// By the name of their Machine. Clones share them.
#[derive(Clone, Default)]
pub struct JoinedMachines(Arc<Mutex<BTreeMap<String, JoinedMachine>>>);

impl JoinedMachines {
    pub fn find(&self, node: &str) -> Option<JoinedMachine> {
        self.lock().get(node).cloned()
    }

    pub fn list(&self) -> BTreeMap<String, JoinedMachine> {
        self.lock().clone()
    }

    /// These and the first machine, which has the given backends.
    pub fn with_main(&self, main: Backends) -> Arc<dyn Machines> {
        Arc::new(AllMachines { main, joined: self.clone() })
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, BTreeMap<String, JoinedMachine>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct AllMachines {
    main: Backends,
    joined: JoinedMachines,
}

impl Machines for AllMachines {
    fn backends(&self, node: &str) -> Result<Backends, BackendError> {
        match node {
            MAIN => Ok(self.main.clone()),
            _ => self.joined.lock().get(node).map(|it| it.backends.clone()).ok_or_else(|| not_joined(node)),
        }
    }
}
