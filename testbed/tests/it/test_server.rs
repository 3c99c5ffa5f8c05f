//! A whole server in the test process: store, API, controllers and the backends of one machine.
//!
//! A story is an async function over [`TestServer`]. It declares objects, changes the machine through [`TestMachine`]
//! and asserts the final state. [`TestMachine`] is either fake or a real Docker with a real Caddy, so that the same
//! story runs on both.
//!
//! Nothing waits for a fixed time: [`TestServer::wait_for`] polls a condition, and after a generous deadline it fails
//! with the state of the server.

use std::fs::File;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::panic::{AssertUnwindSafe, resume_unwind};
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use futures::FutureExt;
use hearth_backends::Backends;
use hearth_engine::{Clock, Engine, Store};
use hearth_server::config::Config;
use hearth_server::machine;
use hearth_server::recover::rebuild::{RebuildReport, rebuild};
use hearth_server::start::RunningServer;
use tempfile::TempDir;
use tokio::runtime::Runtime;

mod clock;
mod test_machine;
mod fake_machine;
mod real_machine;
mod registry;
mod private_registry;
mod inspect;
mod wait;
mod apps;
mod random;
mod process;
mod background_writers;
mod faulty_docker;
mod dockerd;
#[path = "../../../agent/backends/avahi/tests/it/device.rs"]
mod device;
#[path = "../fixtures/api_client.rs"]
#[allow(dead_code, reason = "the tests of hearth-server use the rest")]
pub(crate) mod api_client;
#[path = "../fixtures/memory.rs"]
mod memory;
#[path = "../fixtures/polling.rs"]
pub(crate) mod polling;

pub(crate) use apps::{app, door_secret, sample_services, web_app};
pub(crate) use background_writers::BackgroundWriters;
use clock::JumpingClock;
pub(crate) use device::Device;
pub(crate) use dockerd::Dockerd;
pub(crate) use faulty_docker::{DockerFault, FaultyDocker};
pub(crate) use private_registry::PrivateRegistry;
pub(crate) use process::Process;
pub(crate) use random::{SeededRandom, repetitions};
use registry::Registry;
pub(crate) use test_machine::{ContainerChange, PageResponse, TestMachine};

use crate::machine::TestEnvironment;

/// A running server and the machine it manages.
pub(crate) struct TestServer {
    /// Changes the machine without Hearth's knowledge.
    pub(crate) machine: Arc<dyn TestMachine>,
    /// The same kind of backends as the server's, to inspect the machine.
    pub(crate) backends: Backends,
    pub(crate) config: Config,
    /// The D-Bus of an Avahi that replaces the one of the machine.
    avahi_bus: Option<String>,
    folder: TempDir,
    clock: JumpingClock,
    running: tokio::sync::Mutex<Option<(Runtime, RunningServer)>>,
    /// Store and engine of the running server, readable without the async lock.
    parts: Mutex<Option<(Store, Engine)>>,
}

/// Runs a story on the fake machine.
pub(crate) fn on_fake(story: impl AsyncFnOnce(&TestServer)) {
    on_fake_with(|_, _| {}, story);
}

/// The same, with an empty manifests directory.
pub(crate) fn on_fake_with_manifests(story: impl AsyncFnOnce(&TestServer)) {
    let add_manifests = |config: &mut Config, folder: &TempDir| {
        let manifests = folder.path().join("manifests");
        std::fs::create_dir(&manifests).unwrap();
        config.manifests = Some(manifests);
    };
    on_fake_with(add_manifests, story);
}

fn on_fake_with(settings: impl FnOnce(&mut Config, &TempDir), story: impl AsyncFnOnce(&TestServer)) {
    block_on(async {
        let folder = memory::memory_dir();
        let mut config = config(&folder, "test", "10.89.0.0/16");
        settings(&mut config, &folder);
        let clock = JumpingClock::start();
        let machine = fake_machine::FakeMachine::new(&config, &clock);
        run_story(TestServer::new(Arc::new(machine), config, folder, clock), story).await;
    });
}

/// Runs a story on the fake machine with a real Avahi. The story gets the server's device and a second one on the same
/// network.
pub(crate) fn on_local_network(story: impl AsyncFnOnce(&TestServer, &Device, &Device)) {
    let devices = tempfile::tempdir().unwrap();
    let own = Device::start(devices.path(), "machine", "10.78.0.11");
    let other = Device::start(devices.path(), "phone", "10.78.0.12");
    own.connect(&other);
    // The threads of the server inherit it.
    own.enter_network();
    block_on(async move {
        own.wait_until_running().await;
        other.wait_until_running().await;
        let (folder, clock) = (tempfile::tempdir().unwrap(), JumpingClock::start());
        let config = Config { fake: true, ..config(&folder, "test", "10.89.0.0/16") };
        let machine = Arc::new(fake_machine::FakeMachine::new(&config, &clock));
        let server = TestServer {
            avahi_bus: Some(own.bus.clone()),
            ..TestServer::new(machine, config, folder, clock)
        };
        run_story(server, async |server| story(server, &own, &other).await).await;
    });
}

/// Runs a story on the machine's Docker with a Caddy of its own. Skipped without a Docker.
pub(crate) fn on_real(story: impl AsyncFnOnce(&TestServer)) {
    on_real_in(&std::env::temp_dir(), story);
}

/// The same, with all data below this directory.
pub(crate) fn on_real_in(directory: &Path, story: impl AsyncFnOnce(&TestServer)) {
    let environment = TestEnvironment::from_env();
    block_on(async {
        let folder = tempfile::tempdir_in(directory).unwrap();
        let scope = real_machine::NameScope::take();
        let config = Config {
            docker: environment.docker.clone(),
            caddy_image: Some(environment.caddy_image.clone()),
            ..config(&folder, &scope.prefix, &scope.pool)
        };
        let clock = JumpingClock::start();
        let machine = real_machine::RealMachine::new(environment, &scope, &config).await;
        run_story(TestServer::new(Arc::new(machine), config, folder, clock), story).await;
        drop(scope);
    });
}

/// Runs a story on the machine's Docker, which Hearth reaches through a proxy that can inject faults.
pub(crate) fn on_faulty_docker(story: impl AsyncFnOnce(&TestServer, &FaultyDocker)) {
    let environment = TestEnvironment::from_env();
    block_on(async {
        let folder = tempfile::tempdir().unwrap();
        let scope = real_machine::NameScope::take();
        let docker = FaultyDocker::start(&environment.docker, folder.path().join("faulty-docker.sock"));
        let config = Config {
            docker: docker.address(),
            caddy_image: Some(environment.caddy_image.clone()),
            ..config(&folder, &scope.prefix, &scope.pool)
        };
        let direct = Config { docker: environment.docker.clone(), ..config.clone() };
        let clock = JumpingClock::start();
        let machine = real_machine::RealMachine::new(environment, &scope, &config).await;
        let mut server = TestServer::new(Arc::new(machine), config, folder, clock);
        let clock: Arc<dyn Clock> = Arc::new(server.clock.clone());
        server.backends = machine::connect_backends(&direct, &clock).unwrap();
        run_story(server, async |server| {
            let result = AssertUnwindSafe(story(server, &docker)).catch_unwind().await;
            // The clean-up must see the real state.
            docker.clear_faults();
            if let Err(failure) = result {
                resume_unwind(failure);
            }
        })
        .await;
        drop(scope);
    });
}

/// Runs a story on a Docker daemon of its own, which it may stop.
pub(crate) fn on_separate_docker(story: impl AsyncFnOnce(&TestServer, &Dockerd)) {
    on_docker_with(&serde_json::json!({}), story);
}

/// The same, with this `daemon.json`.
pub(crate) fn on_docker_with(settings: &serde_json::Value, story: impl AsyncFnOnce(&TestServer, &Dockerd)) {
    let environment = TestEnvironment::from_env();
    block_on(async {
        let folder = tempfile::tempdir().unwrap();
        let scope = real_machine::NameScope::take();
        let registry =
            Registry::new(real_machine::connect(&environment.docker).await, &environment, &scope.prefix);
        let dockerd = Dockerd::start(&environment.registry, settings).await;
        let config = Config {
            docker: dockerd.address(),
            caddy_image: Some(registry.image_of(&environment.caddy_image, "caddy:1").await),
            ..config(&folder, &scope.prefix, &scope.pool)
        };
        let clock = JumpingClock::start();
        let docker = real_machine::connect(&dockerd.address()).await;
        let machine = real_machine::RealMachine::over(docker, registry, &config, Some(dockerd.network_pid));
        run_story(TestServer::new(Arc::new(machine), config, folder, clock), async |server| {
            story(server, &dockerd).await
        })
        .await;
        drop(dockerd);
        drop(scope);
    });
}

/// Starts the server, runs the story, and removes everything it created, also after a panic.
async fn run_story(server: TestServer, story: impl AsyncFnOnce(&TestServer)) {
    let result = Box::pin(async {
        server.start().await;
        server
            .wait_for("the proxy runs", async || {
                (server.summary("Container", "system/caddy") == "Ready").then_some(())
            })
            .await;
        story(&server).await;
    });
    let result = AssertUnwindSafe(result).catch_unwind().await;
    server.stop().await;
    server.machine.clean_up().await;
    if let Err(failure) = result {
        resume_unwind(failure);
    }
}

fn block_on(future: impl Future<Output = ()>) {
    runtime().block_on(future);
}

fn runtime() -> Runtime {
    tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap()
}

fn config(folder: &TempDir, prefix: &str, pool: &str) -> Config {
    // Stories that run at the same time on the real machine have different pools.
    let first_port = 100 * pool.split('.').nth(1).unwrap().parse::<u16>().unwrap() - 1_000;
    Config {
        listen: SocketAddr::from((Ipv4Addr::LOCALHOST, free_port())),
        edge_http_port: free_port(),
        edge_https_port: free_port(),
        route_ports: first_port..=first_port + 99,
        network_pool: hearth_kinds::network::Pool::parse(pool).unwrap(),
        name_prefix: prefix.to_owned(),
        fake: false,
        ..Config::for_fake_machine(folder.path())
    }
}

/// A port below the system's ephemeral range that no other test takes until this process ends: the proxy binds it much
/// later.
pub(crate) fn free_port() -> u16 {
    let reserve = |port: &u16| {
        let lock = File::create(std::env::temp_dir().join(format!("hearth-port-{port}.lock")));
        lock.is_ok_and(|lock| lock.try_lock().map(|()| std::mem::forget(lock)).is_ok())
    };
    let is_free = |port: &u16| TcpListener::bind((Ipv4Addr::UNSPECIFIED, *port)).is_ok();
    (20_000..32_000).filter(reserve).find(is_free).unwrap()
}

impl TestServer {
    fn new(machine: Arc<dyn TestMachine>, config: Config, folder: TempDir, clock: JumpingClock) -> Self {
        let (running, parts) = Default::default();
        let backends = machine.backends();
        Self { machine, backends, config, avahi_bus: None, folder, clock, running, parts }
    }

    /// Starts the server in a runtime of its own, so that it can be aborted.
    pub(crate) async fn start(&self) {
        self.start_with(&self.config).await;
    }

    /// The same, with other settings.
    pub(crate) async fn start_with(&self, config: &Config) {
        let runtime = runtime();
        let began = Instant::now();
        let served = loop {
            let (config, clock, mut backends) =
                (config.clone(), Arc::new(self.clock.clone()), self.machine.backends());
            if self.avahi_bus.is_some() {
                backends.names = Arc::new(hearth_avahi::Avahi::new(self.avahi_bus.clone()));
            }
            let start = runtime
                .spawn(async move { Box::pin(RunningServer::start_with(&config, clock, backends)).await });
            match start.await.unwrap() {
                Ok(served) => break served,
                // An aborted server releases its store a moment later.
                Err(error) => assert!(began.elapsed() < Duration::from_secs(20), "{error:#}"),
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        };
        *self.parts.lock().unwrap() = Some((served.store.clone(), served.engine()));
        *self.running.lock().await = Some((runtime, served));
    }

    /// Starts the tasks for health, notifications and usage, which other stories do without.
    pub(crate) async fn start_observers(&self) {
        let mut running = self.running.lock().await;
        let (runtime, served) = running.as_mut().unwrap();
        let _context = runtime.enter();
        served.start_observers();
    }

    /// Starts the server, which must fail, and returns the error.
    pub(crate) async fn start_error(&self) -> String {
        let (config, clock, backends) =
            (self.config.clone(), Arc::new(self.clock.clone()), self.machine.backends());
        match Box::pin(RunningServer::start_with(&config, clock, backends)).await {
            Ok(_) => panic!("the server started"),
            Err(error) => format!("{error:#}"),
        }
    }

    /// `hearth configuration rebuild --yes` on this machine.
    pub(crate) async fn rebuild(&self) -> anyhow::Result<RebuildReport> {
        let clock = Arc::new(self.clock.clone());
        Box::pin(rebuild(&self.config, &self.machine.backends(), clock, None, true)).await
    }

    /// Stops the server gracefully. The machine stays as it is.
    pub(crate) async fn stop(&self) {
        self.parts.lock().unwrap().take();
        if let Some((runtime, running)) = self.running.lock().await.take() {
            Box::pin(running.stop()).await;
            runtime.shutdown_background();
        }
    }

    /// Ends the server at once, like a killed process.
    pub(crate) async fn abort(&self) {
        self.parts.lock().unwrap().take();
        if let Some((runtime, running)) = self.running.lock().await.take() {
            runtime.shutdown_background();
            drop(running);
        }
    }

    pub(crate) async fn restart(&self) {
        self.stop().await;
        self.start().await;
    }

    /// The store of the running server.
    pub(crate) fn store(&self) -> Store {
        self.parts.lock().unwrap().as_ref().expect("the server runs").0.clone()
    }

    /// The engine of the running server.
    pub(crate) fn engine(&self) -> Engine {
        self.parts.lock().unwrap().as_ref().expect("the server runs").1.clone()
    }

    /// Docker's name of the container or network of an object such as `trio-web` or `system/caddy`.
    pub(crate) fn docker_name(&self, name: &str) -> String {
        let prefix = &self.config.name_prefix;
        match name.split_once('/') {
            Some((namespace, name)) => format!("{prefix}-{namespace}_{name}"),
            None => format!("{prefix}_household_{name}"),
        }
    }
}
