//! Deterministic simulation of the whole server: real store and real controllers over fake backends, in
//! virtual time.
//!
//! Everything runs in one thread. When no task can continue, the scheduler releases one pending operation (a
//! backend call, a commit, an event), chosen by the seed; when none is pending, the clock advances to the
//! next timer. One seed therefore gives one run. A crash keeps only the files of the store and the state of
//! the machine.
//!
//! - [`scheduler`], [`backends`]: hold every operation back until it is released.
//! - `agent`: the agent as a second process, for the split mode.
//! - `api`: the server's API without a socket.
//! - `machines`: further machines, each with its agent and a link that can be cut.
//! - `power`: switches the machine off and on, and moves its wall clock.
//! - `idle`: skips the time in which nothing happens.
//! - [`step`]: chooses the next operation and injects faults.
//! - [`settle`]: runs until nothing changes any more; applies and deletes objects.
//! - [`steady_state`]: checks that a settled system stays as it is.
//! - [`snapshot`]: the state of store and machine, comparable between runs.
//! - [`invariants`]: invariants that are checked after every operation.
//! - [`crash`]: a crash after every durable change.
//! - [`cases`]: the case files of `hearth test`.
#![forbid(unsafe_code)]

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use hearth_engine::store::{KEY_BYTES, StoreHooks};
use hearth_engine::{Clock, Engine, ManualClock, OpenOptions, Store};
use hearth_fake::Machine;
use hearth_fake::faults::Latency;
use hearth_kinds::Settings;
use hearth_meta::Timestamp;
use hearth_meta::node::MAIN;
use hearth_server::admission;
use hearth_server::config::{Config, ScheduleZone};
use hearth_server::start::simulated::{Outbox, start_observers};
use hearth_server::start::wiring;
use hearth_server::store::create_namespaces;
use tempfile::TempDir;
use tokio::runtime::Runtime;

pub mod error;
pub mod random;
pub mod trace;
pub mod scheduler;
pub mod backends;
mod agent;
mod api;
mod catalog;
mod idle;
mod machines;
mod power;
pub mod settle;
pub mod step;
pub mod steady_state;
pub mod snapshot;
pub mod invariants;
pub mod crash;
pub mod cases;

pub use error::{ErrorKind, SimulationError};
pub use scheduler::{EventKind, Fault, Operation, Scheduler};
pub use step::{Observation, is_write};
pub use trace::Trace;

use agent::AgentProcess;
use random::Random;
use step::OperationKind;

/// Prefix of container and network names in the simulated Docker.
pub(crate) const PREFIX: &str = "hearth";
/// Start of the virtual wall clock.
const BEGINNING: &str = "2026-03-01T12:00:00Z";

/// Decides for each operation whether and how it fails.
pub type FaultInjector = Box<dyn FnMut(&Operation) -> Fault>;
/// Is called after every operation, to record it.
pub type Recorder = Box<dyn FnMut(&mut Observation<'_>)>;
/// Runs at a set time. `Rc` and `Fn`, because a fork runs it as well.
type Timer = Rc<dyn Fn(&mut Simulation)>;
/// Is called after every operation; returns the violated invariant.
pub type Checker = Box<dyn FnMut(&mut Observation<'_>) -> Result<(), String>>;

/// A server with its data folder, machine and clock.
pub struct Simulation {
    pub seed: u64,
    pub clock: ManualClock,
    /// The fake machine. Tests change it directly to simulate manual changes.
    pub machine: Machine,
    /// Holds pending operations.
    pub scheduler: Scheduler,
    pub config: Config,
    pub faults: FaultInjector,
    /// Whether commits fail because the disk is full.
    pub is_store_full: bool,
    /// Whether operations are released as they arrive and take no time, so that their number does not depend on chance.
    pub is_in_order: bool,
    /// Gives all pending operations the same chance, where the seed would delay some kinds of them.
    pub has_even_weights: bool,
    /// Backend calls of the server that bypass the scheduler. They don't affect the order of other operations, and
    /// [`Self::faults`] doesn't apply to them.
    pub unscheduled_calls: &'static [hearth_fake::Op],
    /// Whether all backend calls that only read bypass the scheduler too, which is faster.
    pub has_unscheduled_reads: bool,
    /// If it is set, the server also checks its health, updates the machine and sends notifications, which arrive here.
    pub outbox: Option<Outbox>,
    /// Whether a server with an [`Self::outbox`] also has its API, for [`Self::client`].
    pub serves_api: bool,
    /// How late events of these kinds arrive.
    pub event_delays: BTreeMap<EventKind, Duration>,
    pub checker: Option<Checker>,
    pub recorder: Option<Recorder>,
    pub trace: Trace,
    /// Removed with the simulation.
    _folder: TempDir,
    random: Random,
    /// Order of timers that are due at the same time. Separate, so that it does not influence other random
    /// choices.
    timer_order: Random,
    /// Restart after this many durable changes.
    restart_at: Option<u64>,
    uids: Arc<AtomicU64>,
    /// The key of the server's store; random by default.
    store_key: Option<[u8; KEY_BYTES]>,
    process: Option<Process>,
    agent: AgentProcess,
    joined: BTreeMap<String, machines::JoinedMachine>,
    endpoints: machines::Endpoints,
    weights: BTreeMap<OperationKind, u64>,
    /// Sorted by time.
    timers: Vec<(Duration, Timer)>,
}

struct Process {
    runtime: Runtime,
    store: Store,
    controllers: wiring::Controllers,
    client: Option<kube::Client>,
}

impl Simulation {
    /// A new server on a new machine, not started yet.
    pub fn new(seed: u64) -> Result<Self, SimulationError> {
        let wall: Timestamp = BEGINNING.parse().expect("BEGINNING is a valid timestamp");
        let clock = ManualClock::new(wall);
        let machine = Machine::new(Arc::new(clock.clone()));
        machine.set_proxy_container("hearth-system_caddy");
        Self::with_machine(seed, clock, machine, 0)
    }

    /// Gives its objects other UIDs than those of another simulation, as those of two real machines differ.
    pub fn use_other_uids(&self) {
        self.uids.fetch_add(1 << 32, Ordering::SeqCst);
    }

    fn with_machine(
        seed: u64,
        clock: ManualClock,
        machine: Machine,
        uids: u64,
    ) -> Result<Self, SimulationError> {
        machine.set_latency(Latency::NONE);
        let folder = temp_folder().map_err(SimulationError::setup)?;
        let config = Config {
            name_prefix: PREFIX.to_owned(),
            schedule_zone: ScheduleZone::None,
            ..Config::for_fake_machine(folder.path())
        };
        Ok(Self {
            seed,
            clock,
            machine,
            scheduler: Scheduler::default(),
            config,
            faults: Box::new(|_| Fault::None),
            is_store_full: false,
            is_in_order: false,
            has_even_weights: false,
            unscheduled_calls: &[],
            has_unscheduled_reads: false,
            outbox: None,
            serves_api: false,
            event_delays: BTreeMap::new(),
            checker: None,
            recorder: None,
            trace: Trace::default(),
            _folder: folder,
            random: Random::new(seed),
            timer_order: Random::new(!seed),
            restart_at: None,
            uids: Arc::new(AtomicU64::new(uids)),
            store_key: None,
            process: None,
            agent: AgentProcess::default(),
            joined: BTreeMap::new(),
            endpoints: machines::Endpoints::default(),
            weights: BTreeMap::new(),
            timers: Vec::new(),
        })
    }

    /// A copy of store and machine as a crash would leave them now, not started. Lasting faults and timers
    /// are copied; fault injector, checker and recorder are not.
    pub fn fork(&self, seed: u64) -> Result<Self, SimulationError> {
        let elapsed = self.clock.elapsed();
        let clock =
            ManualClock::new(self.clock.now().saturating_sub(elapsed).expect("the start is a valid time"));
        clock.advance(elapsed);
        let machine = self.machine.fork(Arc::new(clock.clone()));
        let mut fork = Self::with_machine(seed, clock, machine, self.uids.load(Ordering::SeqCst))?;
        fork.is_store_full = self.is_store_full;
        fork.event_delays = self.event_delays.clone();
        fork.timers = self.timers.clone();
        copy_store(&self.config.data_dir, &fork.config.data_dir).map_err(SimulationError::setup)?;
        if self.is_split() {
            fork.config.agent = self.config.agent.clone();
            copy_store(&self.agent_dir_of(MAIN), &fork.agent_dir_of(MAIN)).map_err(SimulationError::setup)?;
        }
        self.fork_machines(&mut fork).map_err(SimulationError::setup)?;
        Ok(fork)
    }

    /// Opens the store and starts all controllers. It first starts every agent that does not run.
    pub fn start(&mut self) -> Result<(), SimulationError> {
        if self.is_split() && self.agent.runtime.is_none() {
            self.start_agent()?;
        }
        self.start_joined_agents()?;
        let runtime = self.new_runtime(false)?;
        let kinds = admission::kinds(&Settings {
            network_pool: self.config.network_pool,
            profile: Some(self.config.profile),
            ..Settings::default()
        });
        let clock: Arc<dyn Clock> = Arc::new(self.clock.clone());
        let options = OpenOptions { data_dir: self.config.data_dir.clone(), kinds, clock };
        let hooks = StoreHooks { key: self.store_key, ..self.store_hooks(self.scheduler.clone()) };
        let store =
            runtime.block_on(Store::open_with_hooks(options, hooks)).map_err(SimulationError::setup)?;
        let scheduler = self.scheduler.except(self.unscheduled_calls, self.has_unscheduled_reads);
        let backends = backends::scheduled(&self.machine, &scheduler, &self.clock);
        let (backends, agent) = match self.is_split() {
            true => {
                let (backends, agent) =
                    self.agent.socket.through_agent(backends, &self.scheduler, &self.clock);
                (backends, Some(agent))
            }
            false => (backends, None),
        };
        let (config, server_store, serves_api) = (self.config.clone(), store.clone(), self.serves_api);
        let (connector, outbox) = (self.connector(store.clone()), self.outbox.clone());
        let starting = runtime.spawn(async move {
            create_namespaces(&server_store).await?;
            let catalog = Arc::new(catalog::EmptySources::default());
            let controllers =
                wiring::start_controllers(&server_store, (backends, agent), connector, catalog, &config)
                    .await?;
            let router = match outbox {
                Some(outbox) => {
                    start_observers(&server_store, &controllers, &config, outbox, serves_api).await?
                }
                None => None,
            };
            anyhow::Ok((controllers, router.map(api::connect)))
        });
        while !starting.is_finished() {
            self.run_until_idle(Some(&runtime));
            if !starting.is_finished() {
                self.release_next(Some((&runtime, &store)))?;
            }
        }
        let started = runtime.block_on(starting).map_err(SimulationError::setup)?;
        let (controllers, client) = started.map_err(|error| SimulationError::setup(format!("{error:#}")))?;
        self.process = Some(Process { runtime, store, controllers, client });
        Ok(())
    }

    fn new_runtime(&self, is_agent: bool) -> Result<Runtime, SimulationError> {
        let idle = self.scheduler.idle.clone();
        let mut builder = tokio::runtime::Builder::new_current_thread();
        if is_agent {
            // The agent's heartbeat tries Docker's socket, which does not exist here.
            builder.enable_io();
        }
        if self.outbox.is_some() {
            // Some health checks limit their backend calls in real time.
            builder.enable_time();
        }
        builder.on_thread_park(move || idle.on_park()).build().map_err(SimulationError::setup)
    }

    fn store_hooks(&self, scheduler: Scheduler) -> StoreHooks {
        StoreHooks { commit: Some(Arc::new(scheduler)), uid_bits: Some(uid_source(&self.uids)), key: None }
    }

    /// Kills the server and all agents. The files of their stores and the state of the machines remain.
    pub fn crash(&mut self) {
        self.crash_server();
        self.machine_names().iter().for_each(|name| self.crash_agent_of(name));
        self.scheduler = Scheduler::default();
    }

    /// Kills only the server.
    pub fn crash_server(&mut self) {
        if let Some(process) = self.process.take() {
            detach_store(&self.config.data_dir).expect("the simulation can write to its own folder");
            drop(process);
        }
    }

    /// Replaces the seed of a stopped simulation.
    pub fn reseed(&mut self, seed: u64) {
        (self.seed, self.random, self.timer_order) = (seed, Random::new(seed), Random::new(!seed));
        self.weights.clear();
    }

    /// Advances the clock while the server is stopped.
    pub fn advance_stopped(&mut self, time: Duration) {
        let until = self.clock.elapsed() + time;
        while let Some((at, _)) = self.timers.first()
            && *at <= until
        {
            self.advance(at.saturating_sub(self.clock.elapsed()));
            self.run_due_timers();
        }
        self.advance(until.saturating_sub(self.clock.elapsed()));
    }

    fn advance(&mut self, time: Duration) {
        let (order, is_in_order) = (&mut self.timer_order, self.is_in_order);
        self.clock.advance_in_order(time, |count| if is_in_order { 0 } else { order.below(count) });
    }

    /// Runs `timer` after this time.
    pub fn after(&mut self, time: Duration, timer: impl Fn(&mut Self) + 'static) {
        let at = self.clock.elapsed() + time;
        let place = self.timers.partition_point(|(other, _)| *other <= at);
        self.timers.insert(place, (at, Rc::new(timer)));
    }

    /// Runs all timers at once, whenever they are due.
    pub fn run_timers_now(&mut self) {
        for (_, timer) in std::mem::take(&mut self.timers) {
            timer(self);
        }
    }

    /// Restarts the server after this many durable changes since the simulation began, once no caller waits
    /// for a reply.
    pub fn restart_at(&mut self, changes: u64) {
        self.restart_at = Some(changes);
    }

    pub fn is_restart_pending(&self) -> bool {
        self.restart_at.is_some()
    }

    /// Commits and machine writes so far.
    pub fn durable_changes(&self) -> u64 {
        let (commits, writes) = self.progress();
        commits + writes
    }

    pub fn has_timers(&self) -> bool {
        !self.timers.is_empty()
    }

    fn run_due_timers(&mut self) {
        while self.timers.first().is_some_and(|(at, _)| *at <= self.clock.elapsed()) {
            let (_, timer) = self.timers.remove(0);
            timer(self);
        }
    }

    /// Runs a future that needs no pending operation.
    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.process().runtime.block_on(future)
    }

    pub fn is_running(&self) -> bool {
        self.process.is_some()
    }

    pub fn store(&self) -> Store {
        self.process().store.clone()
    }

    pub fn engine(&self) -> Engine {
        self.process().controllers.engine()
    }

    fn process(&self) -> &Process {
        self.process.as_ref().expect("the server is started")
    }

    pub fn spawn<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> tokio::task::JoinHandle<T> {
        self.process().runtime.spawn(task)
    }

    /// Steps until the task has finished.
    pub fn join<T>(&mut self, task: tokio::task::JoinHandle<T>) -> Result<T, SimulationError> {
        while !task.is_finished() {
            self.step()?;
        }
        self.process().runtime.block_on(task).map_err(SimulationError::setup)
    }
}

/// Unique random bits for UIDs, the same in every run of a seed.
fn uid_source(counter: &Arc<AtomicU64>) -> Arc<dyn Fn() -> u128 + Send + Sync> {
    let counter = counter.clone();
    Arc::new(move || {
        let mut random = Random::new(counter.fetch_add(1, Ordering::SeqCst));
        u128::from(random.next()) << 64 | u128::from(random.next())
    })
}

/// In memory if possible: the simulation kills processes and never cuts the power, so nothing has to reach a
/// disk.
fn temp_folder() -> std::io::Result<TempDir> {
    tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir())
}

fn copy_store(from: &Path, to: &Path) -> std::io::Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        // The lock and the index of the write-ahead log belong to the killed process.
        let name = entry.file_name();
        let lossy = name.to_string_lossy();
        let is_left_out = lossy == "store.lock" || lossy.ends_with("-shm");
        if entry.file_type()?.is_file() && !is_left_out {
            std::fs::copy(entry.path(), to.join(&name))?;
        }
    }
    Ok(())
}

/// Replaces the files of the store with copies. The threads of SQLite outlive a simulated crash; they would merge
/// and delete the write-ahead log while it is copied or opened again. SQLite leaves a replaced database alone.
fn detach_store(folder: &Path) -> std::io::Result<()> {
    let detached = folder.with_extension("detached");
    std::fs::rename(folder, &detached)?;
    copy_store(&detached, folder)?;
    for entry in std::fs::read_dir(&detached)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            std::fs::rename(entry.path(), folder.join(entry.file_name()))?;
        }
    }
    std::fs::remove_dir_all(detached)
}

#[cfg(test)]
mod tests;
