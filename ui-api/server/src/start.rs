//! `hearth serve`: opens the store, starts the API and the controllers, and stops them in order.

use std::io::{IsTerminal, Write};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use hearth_agent_client::Client;
use hearth_agent_client::recent_log::LogWriter;
use hearth_backends::Backends;
use hearth_controllers::apps::app::{RECORD, Record};
use hearth_engine::store::OpenError;
use hearth_engine::{Clock, Engine, Store, SystemClock};
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::apps::catalog::Catalog;
use crate::certificates::web_authority::WebAuthority;
use crate::config::{Config, ServeOptions};
use crate::http::{Server, ServerOptions};
use crate::machine;
use crate::machine::closing_proxy::{self, ClosingProxy};
use crate::machine::joined::Connector;
use crate::machine::links::Links;
use crate::store::{self, create_namespaces};
use crate::system::{home_network, standard_folders};

mod disk;
mod home_files;
mod joined;
mod observers;
pub mod simulated;
mod traffic;
pub mod wiring;

/// Runs `hearth serve`.
pub fn run(options: ServeOptions) -> ExitCode {
    let config = match Config::resolve(options) {
        Ok(config) => config,
        Err(problems) => {
            problems.iter().for_each(|problem| print_error(&format!("error: {problem}")));
            return ExitCode::from(2);
        }
    };
    hearth_link::allow_many_streams();
    let data_dir = config.data_dir.clone();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let ended = runtime.context("starting the runtime").and_then(|runtime| runtime.block_on(serve(config)));
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            print_error(&format!("error: {error:#}"));
            if error
                .downcast_ref::<OpenError>()
                .is_some_and(|error| !matches!(error, OpenError::DiskFull { .. }))
            {
                print_error(&format!("  hearth configuration status --data-dir {}", data_dir.display()));
            }
            ExitCode::FAILURE
        }
    }
}

/// Serves until SIGTERM or SIGINT.
async fn serve(config: Config) -> anyhow::Result<()> {
    let filter = tracing_subscriber::EnvFilter::try_new(&config.log).with_context(|| {
        format!("log: {:?} is not understood; write info, or hearth_engine=debug", config.log)
    })?;
    let logging = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(std::io::stderr().is_terminal())
        .with_writer(|| LogWriter)
        .try_init();
    if let Err(error) = logging {
        tracing::debug!(error = %error, "logging was set up before");
    }
    // Heard from here on, so that a signal during the start is not lost.
    let (mut terminated, mut interrupted) =
        (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    tokio::select! { biased;
        () = disk::wait_for_disk(&config) => {}
        _ = terminated.recv() => return Ok(()),
        _ = interrupted.recv() => return Ok(()),
    }
    let running = RunningServer::start(&config).await?;
    disk::keep_reserve(&running.store, &config).await;
    tracing::info!(address = %running.server.address(), data_dir = %config.data_dir.display(), "serving");
    announce(&running, &config)?;
    tokio::select! {
        _ = terminated.recv() => {}
        _ = interrupted.recv() => {}
    }
    tracing::info!("stopping");
    running.stop().await;
    Ok(())
}

/// The running server: API, store and controllers.
pub struct RunningServer {
    pub server: Server,
    pub store: Store,
    controllers: wiring::Controllers,
    observers: observers::Observers,
    copies: Task,
    links: Task,
    traffic: Task,
}

/// Work in the background, such as the scheduled copies of the store.
struct Task {
    stop: CancellationToken,
    running: JoinHandle<()>,
}

impl Task {
    fn start<F: Future<Output = ()> + Send + 'static>(run: impl FnOnce(CancellationToken) -> F) -> Self {
        let stop = CancellationToken::new();
        Self { running: tokio::spawn(run(stop.clone())), stop }
    }

    /// Completes what is in progress.
    async fn stop(self) {
        self.stop.cancel();
        if let Err(error) = self.running.await {
            tracing::error!(error = %error, "a task of the server failed");
        }
    }
}

impl RunningServer {
    /// Opens the store and starts the controllers and the API. When this returns, the API accepts requests.
    ///
    /// # Errors
    /// If the store cannot be opened, a backend cannot be connected, or the address is in use.
    pub async fn start(config: &Config) -> anyhow::Result<Self> {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        let mut backends = machine::connect_backends(config, &clock)?;
        if !config.fake {
            let file = config.data_dir.join(closing_proxy::FILE);
            backends.proxy = ClosingProxy::start(backends.proxy.clone(), backends.host.clone(), file);
        }
        let (drive_sleep, containers) = (backends.drive_sleep.clone(), backends.containers.clone());
        let mut running = Self::start_with(config, clock, backends).await?;
        if config.agent.is_none() {
            tokio::spawn(hearth_controllers::storage::sleep::keep_times(
                running.store.on_node(hearth_meta::node::MAIN),
                drive_sleep,
                |error| tracing::warn!(%error, "cannot set when hard disks sleep"),
            ));
        }
        running.start_observers();
        machine::start_share_upkeep(config, containers);
        tokio::spawn(home_network::keep_existing(running.store.clone()));
        // Until it is accepted, a store that may be wrong deletes no data.
        if running.store.observe_only().is_none() {
            machine::finish_deletions(config);
            if let Err(error) = standard_folders::ensure_all(&running.store).await {
                tracing::warn!(error = format!("{error:#}"), "cannot create the standard folders");
            }
        }
        Ok(running)
    }

    /// Starts with the given clock and backends, and without the [observers](Self::start_observers).
    ///
    /// # Errors
    /// If the store cannot be opened, or the address is in use.
    pub async fn start_with(
        config: &Config,
        clock: Arc<dyn Clock>,
        backends: Backends,
    ) -> anyhow::Result<Self> {
        let store = store::open(config, clock).await?;
        let agent = config.agent.as_ref().map(Client::new);
        if let Some(agent) = agent.as_ref().filter(|_| store.initial_resource_version() == 0) {
            wait_for_agent(agent).await;
        }
        observe_only_if_store_lost(&store, &backends).await?;
        create_namespaces(&store).await?;
        // A full disk must not keep the server from starting.
        if let Err(error) = home_network::keep_earlier_reach(&store).await {
            tracing::warn!(error = format!("{error:#}"), "cannot keep the reach of the earlier version");
        }
        if let Err(error) = WebAuthority::new(&config.data_dir).ensure_root() {
            tracing::warn!(error = format!("{error:#}"), "apps are served without HTTPS");
        }
        let catalog = Arc::new(Catalog::new(&config.data_dir).with_agent(machine::remote_backends(config)));
        let links = Links::new(&store, config);
        let connector: Arc<dyn Connector> = match config.fake {
            true => Arc::new(machine::fake_machines::FakeMachines {
                data_dir: config.data_dir.clone(),
                clock: store.clock().clone(),
            }),
            false => Arc::new(links.clone()),
        };
        let controllers =
            Box::pin(wiring::start_controllers(&store, (backends, agent), connector, catalog, config))
                .await?;
        let machine = controllers.machine(config).await;
        let addresses = machine.addresses.clone();
        let observers = observers::Observers::new(&store, machine.clone(), config);
        let options = ServerOptions {
            links: Some(links.clone()),
            ..server_options(&store, &controllers, machine, &observers, config)
        };
        match Box::pin(Server::start(options)).await {
            Ok(server) => {
                let copied = store.clone();
                let copies = Task::start(|stop| async move { copied.run_scheduled_copies(stop).await });
                let traffic =
                    Task::start(|stop| traffic::run(links.clone(), addresses, controllers.services(), stop));
                let links = Task::start(|stop| links.run(stop));
                Ok(Self { server, store, controllers, observers, copies, links, traffic })
            }
            Err(error) => {
                controllers.stop().await;
                store.close().await;
                Err(error)
            }
        }
    }

    /// Starts to record usage, to find health issues, and to send notifications.
    pub fn start_observers(&mut self) {
        self.observers.start(&self.store, &self.controllers);
    }

    pub fn engine(&self) -> Engine {
        self.controllers.engine()
    }

    /// Stops the API first and the store last, so that no request meets stopped parts.
    pub async fn stop(mut self) {
        self.server.stop().await;
        self.observers.stop().await;
        self.controllers.stop().await;
        self.traffic.stop().await;
        self.links.stop().await;
        self.copies.stop().await;
        self.store.close().await;
    }
}

fn server_options(
    store: &Store,
    controllers: &wiring::Controllers,
    machine: machine::MachineAccess,
    observers: &observers::Observers,
    config: &Config,
) -> ServerOptions {
    ServerOptions {
        listen: config.listen,
        lan_listen: config.lan_listen,
        containers: controllers.containers(),
        engine: Some(controllers.engine()),
        manifests: controllers.manifests(),
        git_sources: controllers.git_sources(),
        machine: Some(machine),
        issues: observers.issues.clone(),
        usage: observers.usage.clone(),
        notifier: Some(observers.notifier.clone()),
        proxy: wiring::proxy_access(config),
        app_settings: crate::app_settings::load(config),
        ..ServerOptions::new(store.clone(), config.data_dir.clone())
    }
}

/// Only the agent can tell a new store from a lost one, so the very first start fails if it stays away.
async fn wait_for_agent(agent: &Client) {
    let answers = async {
        while let Err(error) = agent.check_health().await {
            tracing::warn!(error = %error, "a new store waits for the agent");
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    };
    // The next call reports the failure.
    let _ = hearth_patience::timeout(Duration::from_secs(20), answers).await;
}

/// If the store is empty but the machine has apps, the old store was probably lost. Then the server only observes until a
/// user decides. This runs before the first write to the store, so that it is repeated after a crash.
async fn observe_only_if_store_lost(store: &Store, backends: &Backends) -> anyhow::Result<()> {
    if store.initial_resource_version() > 0 || store.observe_only().is_some() {
        return Ok(());
    }
    let context = "searching for apps from an earlier configuration database";
    let mut apps = 0;
    for instance in backends.instance_files.list_instances().await.context(context)? {
        let files = backends.instance_files.load_files(&instance).await.context(context)?.unwrap_or_default();
        let record = files.get(RECORD).map(|bytes| Record::parse(bytes));
        // An unreadable record may belong to an existing app.
        apps += usize::from(record.is_some_and(|record| record.map_or(true, |record| !record.is_deleted)));
    }
    if apps > 0 {
        let reason = format!(
            "The configuration database is new, but this machine has {apps} apps from an earlier one"
        );
        store
            .enter_observe_only(&reason, 0)
            .await
            .context("switching the configuration database to observe-only")?;
    }
    Ok(())
}

/// Prints `ready` to standard output for scripts, and the address to standard error for users.
fn announce(running: &RunningServer, config: &Config) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "ready").and_then(|()| out.flush()).context("writing to standard output")?;
    // On the host of an agent, the address is another, and root must use the file that the agent writes.
    if config.agent.is_none() {
        print_error(&format!("https://{}", running.server.address()));
        print_error(&format!("export HEARTH_KUBECONFIG={}", running.server.kubeconfig().display()));
    }
    if let Some(advice) = crate::http::missing_dashboard() {
        print_error(advice);
    }
    if let Some((url, code)) = running.server.setup() {
        print_error(&format!("To create the first admin, open {url} and enter the setup code {code}"));
    }
    Ok(())
}

fn print_error(line: &str) {
    // Ignored if standard error is closed: the log has the same information.
    let _ = writeln!(std::io::stderr().lock(), "{line}");
}
