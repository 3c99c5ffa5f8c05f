//! The agent's side of the mirror: its store of copies, and the engine that keeps the machine in their state.
//!
//! `store` opens the store, `apply` decides what a server may write to it, `report` sends statuses and events back,
//! and `routes` serves both. Nothing here needs the server or Docker: after a reboot the copies are enough.
//!
//! Four things trigger reconciles: the start, a declaration, a server that connects, and a timer for drift.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hearth_agent_client::mirror::messages::Metric;
use hearth_agent_client::mirror::readings::Readings;
use hearth_backends::Backends;
use hearth_controllers::agent::{OwnPorts, add_controllers};
use hearth_controllers::support::approval::CheckApproval;
use hearth_engine::{Engine, Store};
use hearth_meta::Timestamp;
use tokio_util::sync::CancellationToken;

use crate::Config;
use crate::approvals::Approvals;

mod store;
mod apply;
mod approvals;
mod report;
mod routes;
mod survey;

pub(crate) use routes::routes;
pub(crate) use store::open_store;

/// Clones share their state.
#[derive(Clone)]
pub struct Mirror {
    store: Store,
    engine: Engine,
    is_joined: bool,
    data_dir: PathBuf,
    docker_socket: PathBuf,
    resync_interval: Duration,
    /// Ends the open watch of the server.
    stopping: CancellationToken,
    state: Arc<Mutex<State>>,
    /// Held from checking changes until they are written.
    writing: Arc<tokio::sync::Mutex<()>>,
    /// The UIDs of approved objects for whose new status on the server somebody waits.
    awaited_approvals: tokio::sync::watch::Sender<BTreeSet<String>>,
}

#[derive(Default)]
struct State {
    session: Option<Arc<tokio::sync::Mutex<report::Session>>>,
    refusal: Option<String>,
    survey: Option<String>,
    readings: Option<Box<Readings>>,
    last_applied: Option<Timestamp>,
    last_contact: Option<Timestamp>,
    /// By name and labels.
    counters: BTreeMap<&'static str, BTreeMap<String, u64>>,
}

impl Mirror {
    pub(crate) fn new(
        store: Store,
        backends: &Backends,
        approvals: Approvals,
        config: &Config,
        is_joined: bool,
    ) -> Self {
        let published = [config.listen].into_iter().chain(config.lan_listen);
        let server_ports =
            published.filter(|address| !address.ip().is_loopback()).map(|address| address.port());
        let mut engine = Engine::new(store.clone(), store.epoch().unsigned_abs());
        let check = CheckApproval(Some(Arc::new(move |object| approvals.check(object))));
        let ports = OwnPorts::new(
            server_ports.collect(),
            config.edge_http_port,
            config.edge_https_port,
            config.route_ports.clone(),
        );
        add_controllers(&mut engine, &store, backends, ports, check);
        Self {
            engine,
            store,
            is_joined,
            data_dir: config.data_dir.clone(),
            docker_socket: config.docker.trim_start_matches("unix://").into(),
            resync_interval: config.resync_interval,
            stopping: CancellationToken::new(),
            state: Arc::default(),
            writing: Arc::default(),
            awaited_approvals: Default::default(),
        }
    }

    /// Runs the controllers until cancelled. Running reconciles are finished and recorded.
    pub async fn run(self, stop: CancellationToken) {
        self.count_trigger("start");
        let timer = async {
            while stop.run_until_cancelled(self.store.clock().sleep(self.resync_interval)).await.is_some() {
                self.count_trigger("timer");
                self.engine.reconcile_all();
            }
            self.stopping.cancel();
        };
        tokio::join!(self.engine.run(stop.clone()), timer);
    }

    pub fn engine(&self) -> &Engine {
        &self.engine
    }

    /// Whether the server may change the machine.
    ///
    /// # Errors
    /// Why its store was refused.
    pub fn check_server(&self) -> Result<(), String> {
        self.state().refusal.clone().map_or(Ok(()), Err)
    }

    /// When this process last applied changes of the server.
    pub fn last_applied(&self) -> Option<Timestamp> {
        self.state().last_applied
    }

    /// When a server last called, even one that was refused or only observes.
    pub fn last_contact(&self) -> Option<Timestamp> {
        self.state().last_contact
    }

    /// Increments a counter that the server shows among its metrics.
    pub fn count(&self, name: &'static str, label: &'static str, value: &'static str) {
        *self.state().counters.entry(name).or_default().entry(format!("{label}=\"{value}\"")).or_default() +=
            1;
    }

    fn count_trigger(&self, trigger: &'static str) {
        self.count("hearth_agent_triggers_total", "trigger", trigger);
    }

    fn metrics(&self) -> Vec<Metric> {
        let mut counters = self.state().counters.clone();
        for one in self.engine.diagnostics() {
            for (name, value) in [
                ("hearth_agent_reconciles_total", one.reconciles),
                ("hearth_agent_steps_total", one.steps),
                ("hearth_agent_failures_total", one.failures),
                ("hearth_agent_unavailable_total", one.unavailable),
            ] {
                counters.entry(name).or_default().insert(format!("controller=\"{}\"", one.controller), value);
            }
        }
        counters
            .into_iter()
            .map(|(name, samples)| Metric { name: name.into(), samples: Vec::from_iter(samples) })
            .collect()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
