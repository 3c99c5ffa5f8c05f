//! Connects the backends and starts the controllers with them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use hearth_agent_client::Client;
use hearth_agent_client::mirror::Mirror;
use hearth_backends::remote::Remote;
use hearth_backends::{Backends, Containers};
use hearth_caddy::render::Listen;
use hearth_controllers::app::{Findings, INSTALL_SLOTS};
use hearth_controllers::catalog_source::{CatalogCopies, CatalogSourceController};
use hearth_controllers::{
    AppController, ContainerController, ImageController, Naming, NetworkController, RouteController,
    SnapshotController, UserController, VolumeController,
};
use hearth_engine::{Clock, Engine, Store};
use hearth_fake::Machine;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::app_settings;
use super::bundle::{self, API_SOCKET_IN_CONTAINER, Bundle};
use super::manifests::ManifestsFolder;
use super::port_conflicts::PortConflicts;
use crate::addresses::Addresses;
use crate::config::Config;
use crate::server::{MachineAccess, ProxyAccess, WebAuthority, dashboard_hosts};
use crate::updates::Updater;

/// The running controllers.
pub struct Controllers {
    backends: Backends,
    engine: Engine,
    mirror: Option<Mirror>,
    manifests: Option<ManifestsFolder>,
    stop: CancellationToken,
    running: Vec<JoinHandle<()>>,
}

impl Controllers {
    pub fn containers(&self) -> Option<Arc<dyn Containers>> {
        Some(self.backends.containers.clone())
    }

    pub async fn machine(&self, config: &Config) -> MachineAccess {
        let agent = config.agent.as_ref().map(Client::new);
        MachineAccess {
            addresses: Addresses::follow(agent.clone()).await,
            agent,
            backends: self.backends.clone(),
            mirror: self.mirror.clone(),
            naming: Naming::new(&config.name_prefix),
            http_port: config.edge_http_port,
            https_port: config.edge_https_port,
        }
    }

    pub fn engine(&self) -> Engine {
        self.engine.clone()
    }

    pub fn manifests(&self) -> Option<ManifestsFolder> {
        self.manifests.clone()
    }

    /// Stops the controllers after their current reconciles.
    pub async fn stop(self) {
        self.stop.cancel();
        for task in self.running {
            if let Err(error) = task.await {
                tracing::error!(error = %error, "a task of the controllers failed");
            }
        }
    }
}

/// Connects the backends of the real machine, or with `--fake` those of a simulated one.
///
/// # Errors
/// If an address is invalid or a folder cannot be created.
pub fn connect_backends(config: &Config, clock: &Arc<dyn Clock>) -> anyhow::Result<Backends> {
    if config.fake {
        let machine = Machine::new(clock.clone());
        machine.persist_to(config.data_dir.join("fake.json")).context("loading the fake machine")?;
        return Ok(Backends::of(machine));
    }
    let docker = hearth_docker::Docker::connect(&config.docker)?;
    let socket = proxy_folder(config).join(bundle::SOCKET_NAME);
    let admin = bundle::admin_address(config);
    let listen = Listen {
        host: String::new(),
        http_port: config.edge_http_port,
        https_port: config.edge_https_port,
        admin,
    };
    let certificates = Arc::new(WebAuthority::new(&config.data_dir));
    let caddy = hearth_caddy::Caddy::new(socket, listen, certificates)?;
    if let Some(socket) = &config.agent {
        return Ok(backends_of_agent(config, Client::new(socket), docker, caddy));
    }
    let host = Arc::new(hearth_linux::LinuxHost { lan_addresses: hearth_avahi::lan_addresses });
    let volumes = Arc::new(hearth_linux::LinuxVolumes::new(instances(&config.data_dir))?);
    Ok(Backends {
        containers: Arc::new(docker.clone()),
        probes: Arc::new(docker.clone()),
        networks: Arc::new(docker.clone()),
        images: Arc::new(docker.clone()),
        events: Arc::new(docker),
        proxy: Arc::new(PortConflicts(Arc::new(caddy), host.clone())),
        names: Arc::new(hearth_avahi::Avahi::new(None)),
        volumes: volumes.clone(),
        instance_files: volumes.clone(),
        snapshots: volumes,
        folders: Arc::new(hearth_linux::LinuxFolders::new(config.data_dir.clone(), folder_mounts(config))),
        accounts: Arc::new(hearth_linux::LinuxAccounts::new(&config.data_dir)),
        shares: Arc::new(hearth_linux::Samba),
        host,
        file_systems: Arc::new(hearth_linux::LinuxFileSystems),
        host_config: Arc::new(hearth_linux::LinuxHostConfig),
        perimeter: Arc::new(hearth_linux::LinuxPerimeter::new(
            &config.name_prefix,
            hearth_avahi::interface_addresses,
        )),
    })
}

/// The backends that the agent offers, if there is one.
pub(super) fn remote_backends(config: &Config) -> Option<Remote> {
    config.agent.as_ref().map(|socket| Remote::new(Client::new(socket), folder_mounts(config)))
}

/// The backends of a server that reaches the machine only through the agent and its gate.
fn backends_of_agent(
    config: &Config,
    client: Client,
    docker: hearth_docker::Docker,
    caddy: hearth_caddy::Caddy,
) -> Backends {
    let agent = Remote::new(client.clone(), folder_mounts(config));
    let host = Arc::new(agent.clone());
    let docker = Arc::new(docker.with_host_routes(Arc::new(move || {
        let client = client.clone();
        Box::pin(async move { client.interface_ranges().await })
    })));
    Backends {
        containers: docker.clone(),
        networks: docker.clone(),
        images: docker.clone(),
        events: docker,
        proxy: Arc::new(PortConflicts(Arc::new(caddy.with_host(host.clone())), host)),
        ..Backends::of(agent)
    }
}

/// Completes deletions of data that a crash interrupted. It runs in the background, since it may take long.
pub(super) fn finish_deletions(config: &Config) {
    if config.fake || config.agent.is_some() {
        return;
    }
    let folder = instances(&config.data_dir);
    std::thread::spawn(move || {
        let volumes = hearth_linux::LinuxVolumes::new(folder).map_err(|error| vec![error]);
        for error in volumes.and_then(|volumes| volumes.finish_deletions()).err().into_iter().flatten() {
            tracing::warn!(error = %error, "cannot complete an interrupted deletion of data; the next start retries");
        }
    });
}

/// Empties recycle bins in the background, unless the agent does.
pub(super) fn start_share_upkeep(config: &Config) {
    if !config.fake && config.agent.is_none() {
        hearth_linux::shares::Upkeep::new(folder_mounts(config)).start();
    }
}

/// The directory in which shared folders are mounted for containers.
pub fn folder_mounts(config: &Config) -> PathBuf {
    Path::new("/run/hearth-folders").join(&config.name_prefix)
}

/// The folder with the data of all apps.
pub(super) fn instances(data_dir: &Path) -> PathBuf {
    data_dir.join("instances")
}

/// The folder with the sockets that this process shares with the proxy.
pub(super) fn proxy_folder(config: &Config) -> PathBuf {
    // The agent keeps the data of apps beside the server's directory.
    let data_dir = config.data_dir.parent().filter(|_| config.agent.is_some()).unwrap_or(&config.data_dir);
    instances(data_dir).join(bundle::INSTANCE).join("data").join(bundle::SOCKET_DATA_DIR)
}

/// How the proxy reaches the API. A simulated one serves no browsers.
pub(super) fn proxy_access(config: &Config) -> Option<ProxyAccess> {
    let socket = proxy_folder(config).join(bundle::API_SOCKET_NAME);
    (!config.fake).then_some(ProxyAccess {
        socket,
        socket_mode: bundle::socket_mode(config),
        port: config.edge_http_port,
    })
}

/// Starts the controllers, and the tasks that apply Hearth's own resources and the manifests folder.
///
/// # Errors
/// If Hearth's own resources cannot be written to the store.
pub async fn start_controllers(
    store: &Store,
    mut backends: Backends,
    catalog: Arc<dyn CatalogCopies>,
    config: &Config,
) -> anyhow::Result<Controllers> {
    let agent = config.agent.as_ref().map(Client::new);
    let mirror = agent.map(|agent| Mirror::new(store.clone(), agent));
    if let Some(mirror) = &mirror {
        backends = backends.with_layer(mirror.clone());
    }
    let findings = Findings::default();
    let mut engine = build_engine(store, &backends, config, findings.clone());
    engine.add(CatalogSourceController::new(catalog));
    let bundle = Bundle::new(config);
    bundle.apply(store).await?;
    let stop = CancellationToken::new();
    let controllers = tokio::spawn({
        let (engine, stop) = (engine.clone(), stop.clone());
        async move { engine.run(stop).await }
    });
    let bundle = tokio::spawn(bundle.keep_applied(store.clone(), stop.clone()));
    let manifests = config.manifests.clone().map(ManifestsFolder::new);
    let folder = manifests.clone().map(|folder| tokio::spawn(folder.run(store.clone(), stop.clone())));
    let mirroring = mirror.clone().map(|mirror| tokio::spawn(mirror.run(stop.clone())));
    let updater = Updater::new(store.clone(), backends.clone(), findings, config);
    let running = [controllers, bundle, tokio::spawn(updater.run(stop.clone()))]
        .into_iter()
        .chain(folder)
        .chain(mirroring)
        .collect();
    Ok(Controllers { backends, engine, mirror, manifests, stop, running })
}

/// Creates the engine with the controllers of the machine, except those that an agent runs.
fn build_engine(store: &Store, backends: &Backends, config: &Config, findings: Findings) -> Engine {
    let (naming, pool) = (Naming::new(&config.name_prefix), config.network_pool);
    let mut engine = Engine::new(store.clone(), store.epoch().unsigned_abs());
    engine.add(ImageController::new(store.clone(), backends.images.clone(), backends.events.clone()));
    engine.add(VolumeController::new(
        store.clone(),
        backends.volumes.clone(),
        backends.images.clone(),
        backends.file_systems.clone(),
    ));
    engine.add(SnapshotController::new(store.clone(), backends.snapshots.clone()));
    engine.add(NetworkController::new(
        store.clone(),
        backends.networks.clone(),
        backends.events.clone(),
        naming.clone(),
        pool,
    ));
    engine.add(ContainerController::new(store.clone(), backends.clone(), naming));
    let routes = RouteController::new(store.clone(), backends.proxy.clone(), backends.host.clone(), pool);
    let routes = routes.with_http_port(config.edge_http_port);
    engine.add(match config.fake {
        true => routes,
        false => routes.with_dashboard(dashboard_hosts(), API_SOCKET_IN_CONTAINER),
    });
    let apps = AppController::new(store.clone(), backends.instance_files.clone(), backends.snapshots.clone());
    let apps = apps.with_settings(app_settings::load(config)).with_findings(findings);
    engine.add_with_slots(apps, INSTALL_SLOTS);
    engine.add(UserController::new(store.clone(), backends.accounts.clone()));
    if config.agent.is_none() {
        hearth_controllers::machine::add_controllers(&mut engine, store, backends, Vec::new());
    }
    engine
}
