//! Starts the controllers, and the tasks that write objects beside them.

use std::sync::Arc;

use futures::FutureExt;
use hearth_agent_client::Client;
use hearth_agent_client::mirror::Mirror;
use hearth_backends::{Backends, Containers};
use hearth_controllers::agent::OwnPorts;
use hearth_controllers::apps::app::{Findings, INSTALL_SLOTS};
use hearth_controllers::apps::catalog_source::{CatalogCopies, CatalogSourceController};
use hearth_controllers::apps::container::WithReplicas;
use hearth_controllers::apps::mail_server::MailServerController;
use hearth_controllers::network::domain::DomainController;
use hearth_controllers::network::proxy_report::ProxyReporter;
use hearth_controllers::network::shortcut::ShortcutController;
use hearth_controllers::operations::driver::Driver;
use hearth_controllers::operations::import::ImportOperation;
use hearth_controllers::operations::move_machine::MoveOperation;
use hearth_controllers::support::approval::CheckApproval;
use hearth_controllers::{
    AppController, ContainerController, ImageController, LanAccess, Naming, NetworkController,
    RouteController, SnapshotController, UserController, VolumeController,
};
use hearth_engine::{Engine, Store};
use hearth_meta::node::MAIN;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::home_files::ServerFiles;
use super::joined::Supervisor;
use crate::addresses::Addresses;
use crate::app_settings;
use crate::apps::updates::Updater;
use crate::certificates::dashboard_hosts;
use crate::config::Config;
use crate::http::ProxyAccess;
use crate::machine::joined::{Connector, JoinedMachines};
use crate::machine::{MachineAccess, proxy_folder};
use crate::manifests::{GitSources, ManifestsFolder};
use crate::system::bundle::{self, API_SOCKET_IN_CONTAINER, Bundle};
use crate::system::home_network;

/// The running controllers.
pub struct Controllers {
    backends: Backends,
    engine: Engine,
    agent: Option<Client>,
    mirror: Option<Mirror>,
    joined: JoinedMachines,
    manifests: Option<ManifestsFolder>,
    git_sources: GitSources,
    stop: CancellationToken,
    running: Vec<JoinHandle<()>>,
}

impl Controllers {
    pub fn containers(&self) -> Option<Arc<dyn Containers>> {
        Some(self.backends.containers.clone())
    }

    pub async fn machine(&self, config: &Config) -> MachineAccess {
        MachineAccess {
            addresses: Addresses::follow(self.agent.clone()).await,
            agent: self.agent.clone(),
            backends: self.backends.clone(),
            mirror: self.mirror.clone(),
            joined: self.joined(),
            naming: Naming::new(&config.name_prefix),
            http_port: config.edge_http_port,
            https_port: config.edge_https_port,
            update_request: Arc::default(),
            phone_uploads: crate::phone_backups::UploadLog::default(),
            job_log: crate::job_log::JobLog::new(app_settings::load_time_zone(config)),
        }
    }

    pub fn services(&self) -> Arc<dyn hearth_backends::Services> {
        self.backends.services.clone()
    }

    pub fn engine(&self) -> Engine {
        self.engine.clone()
    }

    pub fn joined(&self) -> JoinedMachines {
        self.joined.clone()
    }

    pub fn manifests(&self) -> Option<ManifestsFolder> {
        self.manifests.clone()
    }

    pub fn git_sources(&self) -> GitSources {
        self.git_sources.clone()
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

/// How the proxy reaches the API. A simulated one serves no browsers.
pub(super) fn proxy_access(config: &Config) -> Option<ProxyAccess> {
    let socket = proxy_folder(config).join(bundle::API_SOCKET_NAME);
    (!config.fake).then_some(ProxyAccess {
        socket,
        socket_mode: bundle::socket_mode(config),
        port: config.edge_http_port,
        https_port: config.edge_https_port,
    })
}

/// Starts the controllers, and the tasks that apply Hearth's own resources, the manifests folder and Git sources.
///
/// # Errors
/// If Hearth's own resources cannot be written to the store.
pub async fn start_controllers(
    store: &Store,
    (mut backends, agent): (Backends, Option<Client>),
    connector: Arc<dyn Connector>,
    catalog: Arc<dyn CatalogCopies>,
    config: &Config,
) -> anyhow::Result<Controllers> {
    home_network::apply_profile(store).await?;
    let mirror = agent.clone().map(|agent| Mirror::new(store.on_node(MAIN), agent));
    if let Some(mirror) = &mirror {
        backends = backends.with_layer(mirror.clone());
    }
    let findings = Findings::default();
    let joined = JoinedMachines::default();
    let (reporter, proxy_reports) = ProxyReporter::new(store.clone());
    let mut engine = build_engine(store, &backends, &joined, config, findings.clone(), reporter);
    engine.add(CatalogSourceController::new(catalog));
    engine.add(MailServerController { store: store.clone() });
    engine.add(Driver::new(
        store.clone(),
        MoveOperation::new(store.clone(), joined.with_main(backends.clone())),
    ));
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
    let git_sources = GitSources::default();
    let git = git_sources.clone().run(store.clone(), backends.clone(), config.data_dir.clone(), stop.clone());
    let mirroring = mirror.clone().map(|mirror| tokio::spawn(mirror.run(stop.clone())));
    let supervisor = Supervisor {
        store: store.clone(),
        of_main: backends.clone(),
        machines: joined.clone(),
        connector,
        findings: findings.clone(),
        config: config.clone(),
    };
    let updater = Updater::new(store.clone(), backends.clone(), joined.clone(), findings, config);
    let swarm = hearth_controllers::machine::swarm::keep_formed(
        store.clone(),
        joined.with_main(backends.clone()),
        hearth_controllers::apps::image::kept_digests,
        |name, error| {
            tracing::warn!(name, %error, "cannot keep a machine in the swarm");
        },
    );
    let credentials = hearth_controllers::storage::credentials::keep_delivered(
        store.clone(),
        joined.with_main(backends.clone()),
    );
    let running = [
        controllers,
        bundle,
        tokio::spawn(git),
        tokio::spawn(supervisor.run(stop.clone())),
        tokio::spawn(updater.run(stop.clone())),
        tokio::spawn(stop.clone().run_until_cancelled_owned(credentials).map(drop)),
        tokio::spawn(stop.clone().run_until_cancelled_owned(swarm).map(drop)),
        tokio::spawn(stop.clone().run_until_cancelled_owned(proxy_reports).map(drop)),
    ]
    .into_iter()
    .chain(folder)
    .chain(mirroring)
    .collect();
    Ok(Controllers { backends, engine, agent, mirror, joined, manifests, git_sources, stop, running })
}

/// Creates the engine with the controllers of the machine, except those that an agent runs.
fn build_engine(
    store: &Store,
    backends: &Backends,
    joined: &JoinedMachines,
    config: &Config,
    findings: Findings,
    reporter: ProxyReporter,
) -> Engine {
    let (main, pool) = (store.on_node(MAIN), config.network_pool);
    let mut engine = Engine::new(main.clone(), store.epoch().unsigned_abs());
    add_app_controllers(&mut engine, &main, (backends, backends), joined, config, findings);
    let routes =
        RouteController::new(store.clone(), backends.proxy.clone(), backends.host.clone(), pool, reporter);
    let routes = routes.with_http_port(config.edge_http_port);
    engine.add(match config.fake {
        true => routes,
        false => routes.with_dashboard(dashboard_hosts(), API_SOCKET_IN_CONTAINER),
    });
    let (http_port, https_port) = (config.edge_http_port, config.edge_https_port);
    engine.add(ShortcutController { store: store.clone(), pool, http_port, https_port });
    hearth_controllers::apps::shared_databases::add_database_controller(&mut engine, store);
    engine.add(Driver::new(
        store.clone(),
        ImportOperation { store: store.clone(), backends: backends.clone() },
    ));
    engine.add(DomainController::new(store.clone(), backends, config.edge_https_port));
    engine.add(UserController::new(store.clone(), backends.accounts.clone()));
    let files = Arc::new(ServerFiles(config.data_dir.clone()));
    hearth_controllers::operations::backups::add_controllers(
        &mut engine,
        store,
        (backends, joined.with_main(backends.clone())),
        Naming::new(&config.name_prefix),
        files,
        app_settings::load_time_zone(config),
    );
    if config.agent.is_none() {
        add_host_controllers(&mut engine, &main, backends, config);
    }
    engine
}

/// Adds the controllers of the apps on one machine, whose view of the store is given. Only the first runs replicas.
pub(super) fn add_app_controllers(
    engine: &mut Engine,
    store: &Store,
    (backends, of_main): (&Backends, &Backends),
    joined: &JoinedMachines,
    config: &Config,
    findings: Findings,
) {
    let (naming, pool) = (Naming::new(&config.name_prefix), config.network_pool);
    engine.add(ImageController::new(
        store.clone(),
        backends.images.clone(),
        backends.containers.clone(),
        backends.events.clone(),
    ));
    engine.add(VolumeController::new(store.clone(), backends));
    engine.add(SnapshotController::new(store.clone(), backends.snapshots.clone()));
    engine.add(NetworkController::new(
        store.clone(),
        backends.networks.clone(),
        backends.events.clone(),
        naming.clone(),
        pool,
        LanAccess {
            filter: backends.lan_filter.clone(),
            proxy_ports: [config.edge_http_port, config.edge_https_port],
        },
    ));
    let single = ContainerController::new(store.clone(), backends.clone(), naming);
    let machines = joined.with_main(of_main.clone());
    match store.joined_node() {
        None => engine.add(WithReplicas { single, machines: machines.clone() }),
        Some(_) => engine.add(single),
    }
    // An app may call those of other machines.
    let apps =
        AppController::new(store.on_all_nodes(), backends).with_packages(of_main.instance_files.clone());
    let apps = apps.with_settings(app_settings::load(config)).with_findings(findings).with_machines(machines);
    engine.add_with_slots(apps, INSTALL_SLOTS);
    hearth_controllers::apps::shared_databases::add_server_controller(engine, store, backends);
}

/// Adds the controllers that an agent would run, for a machine that has none.
pub(super) fn add_host_controllers(engine: &mut Engine, store: &Store, backends: &Backends, config: &Config) {
    hearth_controllers::agent::add_controllers(
        engine,
        store,
        backends,
        OwnPorts::new(Vec::new(), config.edge_http_port, config.edge_https_port, config.route_ports.clone()),
        CheckApproval::default(),
    );
}
