//! The agent of the split mode, or of a joined machine. It is a process of its own, so it can be killed alone.
//!
//! The real agent runs with its store, mirror, policy and approvals. Only its socket is replaced: every request and every
//! response waits for the scheduler, and can be lost. The gate speaks Docker's protocol, which the fake machine does
//! not, so [`Gate`] stands in for the two things about it that the server has to cope with.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use axum::body::{Body, Bytes, to_bytes};
use axum::{BoxError, Router};
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use hearth_agent::api;
use hearth_agent::peer::Peer;
use hearth_agent::{Agent, Config, StateOptions};
use hearth_agent_client::approvals::{
    APPROVE_PATH, APPROVER_PATH, Approval, ApproverChange, LIST_PATH, Listing,
};
use hearth_agent_client::{Client, Link};
use hearth_backends::containers::ObservedContainer;
use hearth_backends::layer::{Call, Layer, Pending};
use hearth_backends::remote::Remote;
use hearth_backends::{BackendError, Backends, Events, Op};
use hearth_controllers::Naming;
use hearth_engine::{Clock, ManualClock, Store};
use hearth_kinds::container::{ExitCause, LastExit};
use hearth_meta::node::MAIN;
use http::{Request, Response};
use tokio::runtime::{Handle, Runtime};
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use crate::scheduler::EventResult;
use crate::{ErrorKind, Fault, Operation, PREFIX, Scheduler, Simulation, SimulationError, backends};

/// The agent's policy admits paths below its data directory, so this is where the fake machine keeps its data.
const DATA_DIR: &str = "/srv/fake";
const FOLDER_MOUNTS: &str = "/run/hearth-folders";
/// How long calls hang on a cut link until the server notices the silence.
const LINK_TIMEOUT: Duration = Duration::from_secs(15);

/// The agent's process and its socket.
#[derive(Default)]
pub(crate) struct AgentProcess {
    pub(crate) runtime: Option<Runtime>,
    pub(crate) socket: Socket,
}

/// Leads to the agent while it accepts requests. Clones share it.
#[derive(Clone, Default)]
pub(crate) struct Socket(Arc<Mutex<SocketState>>);

#[derive(Default)]
struct SocketState {
    serving: Option<Serving>,
    /// Since when the link is cut.
    cut: Option<(ManualClock, Duration)>,
}

#[derive(Clone)]
struct Serving {
    runtime: Handle,
    router: Router,
    store: Store,
}

impl Socket {
    fn lock(&self) -> MutexGuard<'_, SocketState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn store(&self) -> Option<Store> {
        self.lock().serving.as_ref().map(|serving| serving.store.clone())
    }

    pub(crate) fn set_cut(&self, since: Option<(ManualClock, Duration)>) {
        self.lock().cut = since;
    }

    pub(crate) fn is_cut(&self) -> bool {
        self.lock().cut.is_some()
    }

    pub(crate) fn is_reachable(&self) -> bool {
        !self.is_cut() && self.lock().serving.is_some()
    }

    /// Passes one message over the link.
    async fn pass(&self) -> Result<(), BackendError> {
        let cut = self.lock().cut.clone();
        let Some((clock, since)) = cut else { return Ok(()) };
        clock.sleep_until(since + LINK_TIMEOUT).await;
        Err(BackendError::Unavailable("the link is cut".into()))
    }

    /// The backends of a server that reaches only the proxy without the agent, and its client of the agent.
    pub(crate) fn through_agent(
        &self,
        machine: Backends,
        scheduler: &Scheduler,
        clock: &ManualClock,
    ) -> (Backends, Client) {
        let (client, socket) = (self.client(Peer::Server, scheduler, clock), self.clone());
        let events = Arc::new(GatedEvents { events: machine.events.clone(), socket: socket.clone() });
        let Backends { proxy, dns, acme, .. } = machine.clone();
        let Backends { containers, networks, images, .. } = machine.with_layer(Gate(socket));
        let remote = Backends::of(Remote::new(client.clone(), FOLDER_MOUNTS.into()));
        (Backends { containers, networks, images, events, proxy, dns, acme, ..remote }, client)
    }

    fn client(&self, peer: Peer, scheduler: &Scheduler, clock: &ManualClock) -> Client {
        let link = ScheduledLink { socket: self.clone(), scheduler: scheduler.clone(), peer };
        Client::over(link, Arc::new(clock.clone()))
    }
}

impl Simulation {
    /// A new server and a new agent on a new machine, not started yet.
    pub fn split(seed: u64) -> Result<Self, SimulationError> {
        let mut simulation = Self::new(seed)?;
        simulation.config.agent = Some(Path::new(DATA_DIR).join(hearth_agent_client::SOCKET_NAME));
        Ok(simulation)
    }

    pub(crate) fn is_split(&self) -> bool {
        self.config.agent.is_some()
    }

    pub(crate) fn agent_dir_of(&self, node: &str) -> PathBuf {
        self.config.data_dir.with_file_name(format!("agent-{node}"))
    }

    fn agent_of(&self, node: &str) -> &AgentProcess {
        if node == MAIN { &self.agent } else { &self.joined[node].agent }
    }

    fn runtime_of(&mut self, node: &str) -> &mut Option<Runtime> {
        if node == MAIN { &mut self.agent.runtime } else { &mut self.joined_mut(node).agent.runtime }
    }

    pub fn start_agent(&mut self) -> Result<(), SimulationError> {
        self.start_agent_of(MAIN)
    }

    /// Opens the store of a machine's agent, and starts its controllers and its API.
    pub fn start_agent_of(&mut self, node: &str) -> Result<(), SimulationError> {
        let runtime = self.new_runtime(true)?;
        let scheduler = self.scheduler.on_node(node).for_agent();
        let backends = backends::scheduled(&self.machine_of(node), &scheduler, &self.clock);
        let state = StateOptions {
            directory: self.agent_dir_of(node),
            clock: Arc::new(self.clock.clone()),
            hooks: self.store_hooks(scheduler),
            is_new_machine: true,
        };
        let config = Config { data_dir: DATA_DIR.into(), ..Config::in_folder(&state.directory) };
        let agent = runtime.block_on(Agent::open_with(config, backends, &state));
        let agent = agent.map_err(|error| SimulationError::setup(format!("{error:#}")))?;
        runtime.spawn(agent.mirror.clone().run(CancellationToken::new()));
        if node != MAIN {
            // Not through the scheduler, where these reads would be most of a large run.
            runtime.spawn(agent.mirror.clone().survey(Backends::of(self.machine_of(node))));
            runtime.block_on(self.scheduler.idle.reached());
        }
        let (store, router) = (agent.store.clone(), api::router(agent));
        self.agent_of(node).socket.lock().serving =
            Some(Serving { runtime: runtime.handle().clone(), router, store });
        *self.runtime_of(node) = Some(runtime);
        Ok(())
    }

    pub fn crash_agent(&mut self) {
        self.crash_agent_of(MAIN);
    }

    /// Kills the agent of a machine. The server keeps running, and loses its open requests and its events from Docker.
    pub fn crash_agent_of(&mut self, node: &str) {
        if let Some(runtime) = self.runtime_of(node).take() {
            crate::detach_store(&self.agent_dir_of(node))
                .expect("the simulation can write to its own folder");
            self.agent_of(node).socket.lock().serving.take();
            drop(runtime);
            self.machine_of(node).end_event_streams();
        }
    }

    pub fn agent_store(&self) -> Option<Store> {
        self.agent_store_of(MAIN)
    }

    /// The store of a machine's agent while that runs.
    pub fn agent_store_of(&self, node: &str) -> Option<Store> {
        self.agent_of(node).socket.store()
    }

    /// Names an approver, as `sudo hearth agent approver` does. From then on, the machine is not new any more.
    pub fn add_approver(&mut self, name: &str) -> Result<(), SimulationError> {
        let root = self.agent_of(MAIN).socket.client(Peer::Root, &self.scheduler.on_node(MAIN), &self.clock);
        let change = ApproverChange { name: name.into(), password: Some("correct horse".into()) };
        let added = self.run_task(async move { root.post(APPROVER_PATH, &change).await })?;
        added.map_err(|error: BackendError| self.error(ErrorKind::Rejected, error.to_string()))
    }

    pub fn approve_grants(&mut self) -> Result<(), SimulationError> {
        self.approve_grants_on(MAIN)
    }

    /// Approves every grant that waits on a machine, as `sudo hearth agent approve` does.
    pub fn approve_grants_on(&mut self, node: &str) -> Result<(), SimulationError> {
        let root = self.agent_of(node).socket.client(Peer::Root, &self.scheduler.on_node(node), &self.clock);
        let approved = self.run_task(async move {
            let Listing { pending, .. } = root.get(LIST_PATH).await?;
            root.post(APPROVE_PATH, &Approval { grants: pending, password: None }).await
        })?;
        approved.map_err(|error: BackendError| self.error(ErrorKind::Rejected, error.to_string()))
    }
}

struct ScheduledLink {
    socket: Socket,
    scheduler: Scheduler,
    peer: Peer,
}

#[async_trait]
impl Link for ScheduledLink {
    /// As on the real socket, the agent completes a request even if the caller has died.
    async fn send(&self, request: Request<Body>) -> Result<Response<Bytes>, BoxError> {
        let (mut head, body) = request.into_parts();
        head.extensions.insert(self.peer);
        let (path, body) = (head.uri.path().to_owned(), to_bytes(body, usize::MAX).await?);
        self.socket.pass().await?;
        let fault = self.scheduler.wait(Operation::Request(path.clone())).await;
        let serving = self.socket.lock().serving.clone().filter(|_| fault == Fault::None);
        let Serving { runtime, router, .. } = serving.ok_or("connection refused")?;
        let scheduler = self.scheduler.clone();
        let served = runtime.spawn(async move {
            let Ok(response) = router.oneshot(Request::from_parts(head, Body::from(body))).await;
            let (head, body) = response.into_parts();
            let response = Response::from_parts(head, to_bytes(body, usize::MAX).await.ok()?);
            (scheduler.wait(Operation::Response(path)).await == Fault::None).then_some(response)
        });
        let response = served.await.ok().flatten();
        self.socket.pass().await?;
        Ok(response.ok_or("connection closed")?)
    }
}

/// Docker is unreachable while the agent is away, and creates no container of which the agent has no copy.
struct Gate(Socket);

#[async_trait]
impl Layer for Gate {
    async fn call<'a, T: Send + 'a>(&self, call: Call, pending: Pending<'a, T>) -> Result<T, BackendError> {
        self.0.pass().await?;
        let store = self.0.store().ok_or_else(gate_is_away)?;
        let copy = Naming::new(PREFIX).key("Container", &call.target).and_then(|key| store.get(&key));
        if call.op == Op::CreateContainer && copy.is_none() {
            return Err(BackendError::Rejected(format!("container {} is not declared", call.target)));
        }
        let reply = pending.await;
        self.0.pass().await.and(reply)
    }
}

struct GatedEvents {
    events: Arc<dyn Events>,
    socket: Socket,
}

#[async_trait]
impl Events for GatedEvents {
    fn subscribe(&self) -> BoxStream<'static, EventResult> {
        match self.socket.is_reachable() {
            true => self.events.subscribe(),
            false => stream::iter([Err(gate_is_away())]).boxed(),
        }
    }

    async fn exit_cause(&self, container: &ObservedContainer) -> Result<ExitCause, BackendError> {
        self.events.exit_cause(container).await
    }

    async fn last_exit(&self, container: &ObservedContainer) -> Result<Option<LastExit>, BackendError> {
        self.events.last_exit(container).await
    }
}

fn gate_is_away() -> BackendError {
    BackendError::Unavailable("the gate does not answer".into())
}
