//! `hearth serve`: opens the store, starts the API and the controllers, and stops them in order.

use std::io::{IsTerminal, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use hearth_agent_client::Client;
use hearth_backends::Backends;
use hearth_controllers::app::{RECORD, Record};
use hearth_engine::store::OpenError;
use hearth_engine::{Clock, Engine, Object, OpenOptions, Store, SystemClock, WriteError, WriteOptions};
use hearth_kinds::Settings;
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::catalog::Catalog;
use crate::config::Config;
use crate::server::{Server, ServerOptions, WebAuthority};

pub mod admission;
pub mod app_settings;
pub mod bundle;
mod disk;
mod home_network;
pub mod manifests;
mod port_conflicts;
mod proxy_image;
mod standard_folders;
pub mod wiring;

/// Run the server until it is stopped.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct ServeOptions {
    /// File with settings, which have the names of these flags [default: /etc/hearth/hearth.toml].
    #[arg(long, env = "HEARTH_CONFIG", hide_env_values = true, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Folder with all data of Hearth and its apps [default: /var/lib/hearth].
    #[arg(long, env = "HEARTH_DATA_DIR", hide_env_values = true, value_name = "DIR")]
    pub data_dir: Option<PathBuf>,
    /// Address of the API for this machine [default: 127.0.0.1:8420].
    #[arg(long, env = "HEARTH_LISTEN", hide_env_values = true, value_name = "ADDRESS:PORT")]
    pub listen: Option<String>,
    /// Additional address of the API for other devices, such as 0.0.0.0:8421 [default: none].
    #[arg(long, env = "HEARTH_LAN_LISTEN", hide_env_values = true, value_name = "ADDRESS:PORT")]
    pub lan_listen: Option<String>,
    /// Address of Docker [default: unix:///var/run/docker.sock].
    #[arg(long, env = "HEARTH_DOCKER", hide_env_values = true, value_name = "ADDRESS")]
    pub docker: Option<String>,
    /// Socket of the agent, through which a server without privileges reaches the machine [default: none].
    #[arg(long, env = "HEARTH_AGENT", hide_env_values = true, value_name = "SOCKET")]
    pub agent: Option<PathBuf>,
    /// HTTP port of the apps [default: 80].
    #[arg(long, env = "HEARTH_EDGE_HTTP_PORT", hide_env_values = true, value_name = "PORT")]
    pub edge_http_port: Option<u16>,
    /// HTTPS port of the apps [default: 443].
    #[arg(long, env = "HEARTH_EDGE_HTTPS_PORT", hide_env_values = true, value_name = "PORT")]
    pub edge_https_port: Option<u16>,
    /// Ports from which each app gets one of its own [default: 19000-19899].
    #[arg(long, env = "HEARTH_ROUTE_PORTS", hide_env_values = true, value_name = "FIRST-LAST")]
    pub route_ports: Option<String>,
    /// Image of the proxy Caddy [default: the machine's Caddy, or its official image].
    #[arg(long, env = "HEARTH_CADDY_IMAGE", hide_env_values = true, value_name = "REFERENCE")]
    pub caddy_image: Option<String>,
    /// Address range for the networks of apps [default: 10.89.0.0/16].
    #[arg(long, env = "HEARTH_NETWORK_POOL", hide_env_values = true, value_name = "SUBNET")]
    pub network_pool: Option<String>,
    /// Prefix of all names in Docker [default: hearth].
    #[arg(long, env = "HEARTH_NAME_PREFIX", hide_env_values = true, value_name = "NAME")]
    pub name_prefix: Option<String>,
    /// Simulate the machine, without Docker.
    #[arg(long, env = "HEARTH_FAKE", hide_env_values = true, num_args = 0..=1, default_missing_value = "true", value_name = "BOOL")]
    pub fake: Option<bool>,
    /// Folder with .yaml and .json files whose objects are applied, such as /etc/hearth/manifests.
    #[arg(long, env = "HEARTH_MANIFESTS", hide_env_values = true, value_name = "DIR")]
    pub manifests: Option<PathBuf>,
    /// Log level or filter, such as info or hearth_engine=debug [default: info].
    #[arg(long, env = "HEARTH_LOG", hide_env_values = true, value_name = "FILTER")]
    pub log: Option<String>,
}

/// Runs `hearth serve`.
pub fn run(options: ServeOptions) -> ExitCode {
    let config = match Config::resolve(options) {
        Ok(config) => config,
        Err(problems) => {
            problems.iter().for_each(|problem| print_error(&format!("error: {problem}")));
            return ExitCode::from(2);
        }
    };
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
                print_error(&format!("  hearth recover status --data-dir {}", data_dir.display()));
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
        .with_writer(std::io::stderr)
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
    copies: CopyTask,
}

/// The task that makes the scheduled copies of the store.
struct CopyTask {
    stop: CancellationToken,
    running: JoinHandle<()>,
}

impl CopyTask {
    fn start(store: &Store) -> Self {
        let (store, stop) = (store.clone(), CancellationToken::new());
        let stopped = stop.clone();
        Self { stop, running: tokio::spawn(async move { store.run_scheduled_copies(stopped).await }) }
    }

    /// Completes a copy in progress.
    async fn stop(self) {
        self.stop.cancel();
        if let Err(error) = self.running.await {
            tracing::error!(error = %error, "the task that copies the store failed");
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
        let backends = wiring::connect_backends(config, &clock)?;
        let running = Self::start_with(config, clock, backends).await?;
        wiring::start_share_upkeep(config);
        tokio::spawn(home_network::keep_existing(running.store.clone()));
        // Until it is accepted, a store that may be wrong deletes no data.
        if running.store.observe_only().is_none() {
            wiring::finish_deletions(config);
            if let Err(error) = standard_folders::ensure_all(&running.store).await {
                tracing::warn!(error = format!("{error:#}"), "cannot create the standard folders");
            }
        }
        Ok(running)
    }

    /// Starts with the given clock and backends.
    ///
    /// # Errors
    /// If the store cannot be opened, or the address is in use.
    pub async fn start_with(
        config: &Config,
        clock: Arc<dyn Clock>,
        backends: Backends,
    ) -> anyhow::Result<Self> {
        let store = open(config, clock).await?;
        if let Some(socket) = config.agent.as_ref().filter(|_| store.initial_resource_version() == 0) {
            wait_for_agent(&Client::new(socket)).await;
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
        let catalog = Arc::new(Catalog::new(&config.data_dir).with_agent(wiring::remote_backends(config)));
        let controllers = wiring::start_controllers(&store, backends, catalog, config).await?;
        let options = ServerOptions {
            listen: config.listen,
            lan_listen: config.lan_listen,
            containers: controllers.containers(),
            engine: Some(controllers.engine()),
            manifests: controllers.manifests(),
            machine: Some(controllers.machine(config).await),
            proxy: wiring::proxy_access(config),
            ..ServerOptions::new(store.clone(), config.data_dir.clone())
        };
        match Server::start(options).await {
            Ok(server) => {
                let copies = CopyTask::start(&store);
                Ok(Self { server, store, controllers, copies })
            }
            Err(error) => {
                controllers.stop().await;
                store.close().await;
                Err(error)
            }
        }
    }

    pub fn engine(&self) -> Engine {
        self.controllers.engine()
    }

    /// Stops the API first and the store last, so that no request meets stopped parts.
    pub async fn stop(self) {
        self.server.stop().await;
        self.controllers.stop().await;
        self.copies.stop().await;
        self.store.close().await;
    }
}

/// Opens the store and creates its default namespaces.
///
/// # Errors
/// If the store cannot be opened or written.
pub async fn open_store(config: &Config, clock: Arc<dyn Clock>) -> anyhow::Result<Store> {
    let store = open(config, clock).await?;
    create_namespaces(&store).await?;
    Ok(store)
}

async fn open(config: &Config, clock: Arc<dyn Clock>) -> anyhow::Result<Store> {
    let settings = Settings {
        network_pool: config.network_pool,
        host_name: app_settings::host_name(),
        route_ports: config.route_ports.clone(),
    };
    let kinds = admission::kinds(&settings);
    let options = OpenOptions { data_dir: config.data_dir.clone(), kinds, clock };
    Store::open(options).await.with_context(|| format!("opening {}", config.data_dir.display()))
}

/// Creates the default namespaces, if they do not exist.
///
/// # Errors
/// If the store cannot be written.
pub async fn create_namespaces(store: &Store) -> anyhow::Result<()> {
    for name in [hearth_kinds::HOUSEHOLD, hearth_kinds::SYSTEM] {
        let mut namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
        if name == hearth_kinds::SYSTEM {
            namespace["metadata"]["annotations"] = json!({ home_network::KNOWS_REACH: "true" });
        }
        let namespace = Object::from_value(namespace).map_err(anyhow::Error::msg)?;
        let write = WriteOptions { actor: "hearth".into(), source: "start".into(), dry_run: false };
        match store.create(namespace, &write).await {
            Ok(_) | Err(WriteError::AlreadyExists(_)) => {}
            Err(error) => return Err(error).with_context(|| format!("creating the namespace {name}")),
        }
    }
    Ok(())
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
    let _ = tokio::time::timeout(Duration::from_secs(20), answers).await;
}

/// If the store is empty but the machine has apps, the old store was probably lost. Then the server only observes until a
/// person decides. This runs before the first write to the store, so that it is repeated after a crash.
async fn observe_only_if_store_lost(store: &Store, backends: &Backends) -> anyhow::Result<()> {
    if store.initial_resource_version() > 0 || store.observe_only().is_some() {
        return Ok(());
    }
    let context = "searching for apps of an earlier store";
    let mut apps = 0;
    for instance in backends.instance_files.list_instances().await.context(context)? {
        let files = backends.instance_files.load_files(&instance).await.context(context)?.unwrap_or_default();
        let record = files.get(RECORD).map(|bytes| Record::parse(bytes));
        // An unreadable record may belong to an existing app.
        apps += usize::from(record.is_some_and(|record| record.map_or(true, |record| !record.is_deleted)));
    }
    if apps > 0 {
        let reason = format!("The store is new, but this machine has {apps} apps of an earlier store");
        store.enter_observe_only(&reason, 0).await.context("switching the store to observe-only")?;
    }
    Ok(())
}

/// Prints `ready` to standard output for scripts, and the address to standard error for people.
fn announce(running: &RunningServer, config: &Config) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "ready").and_then(|()| out.flush()).context("writing to standard output")?;
    // On the host of an agent, the address is another, and root must use the file that the agent writes.
    if config.agent.is_none() {
        print_error(&format!("https://{}", running.server.address()));
        print_error(&format!("export HEARTH_KUBECONFIG={}", running.server.kubeconfig().display()));
    }
    if let Some(advice) = crate::server::missing_dashboard() {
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
