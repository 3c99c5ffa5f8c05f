//! The API server: TLS, the Kubernetes protocol, and Hearth's own endpoints beside it.
//!
//! - `routes` combines the areas' routers with the `middleware`, which runs for every request.
//! - `state` is what handlers get after authorization.
//! - `machine_names`, `machine_backends` and `machine_engines` find the machine that a request concerns.
//! - `listen` and `proxy_socket` accept connections. `dashboard` serves the dashboard's files, and `live` its watches.
//! - `revocations` closes the connections of users and visitors who have lost access to an app.
//! - Every other module holds the handlers of one area of [`hearth_api::endpoints`]. The handlers for sign-in and accounts
//!   are in `crate::auth`.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use hearth_api::VERSION;
use hearth_backends::Containers;
use hearth_controllers::apps::app::AppSettings;
use hearth_engine::{Engine, Store};
use hearth_wire::{ApiServer, YamlFormat};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

mod routes;
mod state;
mod listen;
mod proxy_socket;
mod held_requests;
mod revocations;
mod middleware;
mod live;
mod websocket;
mod dashboard;
mod machine_names;
mod machine_backends;
mod machine_engines;

mod apps;
mod backups;
mod diagnose;
mod files;
mod kubernetes_views;
mod machines;
mod objects;
mod overrides;
mod users;
mod storage;

pub(crate) use dashboard::missing_dashboard;

use crate::apps::catalog::Catalog;
use crate::auth::admin_credential::AdminCredential;
use crate::auth::app_sessions::AppSessions;
use crate::auth::authentication::Authenticator;
use crate::auth::limits::{Limits, Peer};
use crate::auth::oidc::Provider;
use crate::auth::sign_in::SignInState;
use crate::auth::sign_in::links::DashboardAddress;
use crate::auth::tokens::Tokens;
use crate::certificates::{CertificateAuthority, ServerCertificate, home_names, lan_names, local_names};
use crate::diagnose::doctor::ClockReading;
use crate::health::Issues;
use crate::machine::MachineAccess;
use crate::machine::links::Links;
use crate::manifests::{GitSources, MANAGER, ManifestsFolder};
use crate::notifications::Notifier;
use crate::usage::UsageHistory;
use crate::usage::meter::UsageMeter;
use listen::{ConnectionSettings, Listener, Socket, WRITE_TIMEOUT};
use state::{ServerAuthorizer, ServerState};

/// The UNIX socket in the data directory on which root needs no token.
pub const SOCKET: &str = "hearth.sock";
const KUBECONFIG: &str = "admin.kubeconfig";

/// The settings of a [`Server`] and the parts it serves.
pub struct ServerOptions {
    pub store: Store,
    /// Holds certificates and credentials.
    pub data_dir: PathBuf,
    /// Address of the API; port 0 means any free port.
    pub listen: SocketAddr,
    /// A second address for other devices on the local network, with its own certificate.
    pub lan_listen: Option<SocketAddr>,
    /// Source of container logs.
    pub containers: Option<Arc<dyn Containers>>,
    /// `None` if no controllers run.
    pub engine: Option<Engine>,
    pub manifests: Option<ManifestsFolder>,
    pub git_sources: GitSources,
    /// Access to the machine, for recovery, usage and diagnosis.
    pub machine: Option<MachineAccess>,
    /// `None` if no machine can join.
    pub links: Option<Links>,
    pub issues: Issues,
    pub usage: UsageHistory,
    /// `None` if the server has no machine.
    pub notifier: Option<Notifier>,
    /// `None` if no proxy leads to the dashboard.
    pub proxy: Option<ProxyAccess>,
    /// The ports of the proxy, from which the addresses of apps follow.
    pub app_settings: AppSettings,
    /// A connection is closed if its client reads nothing for this long.
    pub write_timeout: Duration,
}

/// How browsers reach the dashboard through the proxy.
#[derive(Clone, Debug)]
pub struct ProxyAccess {
    /// The socket on which the proxy reaches this server. Its folder may be created later.
    pub socket: PathBuf,
    pub socket_mode: u32,
    /// The port of the proxy.
    pub port: u16,
    pub https_port: u16,
}

impl ServerOptions {
    /// Serves only the store, on a free port of the loopback address.
    pub fn new(store: Store, data_dir: PathBuf) -> Self {
        Self {
            store,
            data_dir,
            listen: (Ipv4Addr::LOCALHOST, 0).into(),
            lan_listen: None,
            containers: None,
            engine: None,
            manifests: None,
            git_sources: GitSources::default(),
            machine: None,
            links: None,
            issues: Issues::default(),
            usage: UsageHistory::default(),
            notifier: None,
            proxy: None,
            app_settings: AppSettings::default(),
            write_timeout: WRITE_TIMEOUT,
        }
    }
}

/// A running server. It continues when dropped; see [`Server::stop`].
pub struct Server {
    address: SocketAddr,
    lan_address: Option<SocketAddr>,
    socket: Option<PathBuf>,
    kubeconfig: PathBuf,
    setup: Option<(String, String)>,
    closing: CancellationToken,
    running: Vec<JoinHandle<()>>,
}

impl Server {
    /// Starts a server. When this returns, it accepts connections and the kubeconfig file is written.
    ///
    /// # Errors
    /// If the address is in use, or certificates or credentials cannot be read or written.
    pub async fn start(options: ServerOptions) -> anyhow::Result<Self> {
        let ServerOptions { store, data_dir, machine, .. } = &options;
        let (listen, lan_listen, proxy) = (options.listen, options.lan_listen, options.proxy.clone());
        let (listener, address) = bind(listen, "listen").await?;
        let authority = Arc::new(CertificateAuthority::open(&data_dir.join("pki"))?);
        // Not the store's clock, since clients check the certificate against the real time.
        let now = hearth_meta::Timestamp::now();
        let certificate = |file: &str, names| ServerCertificate::open(authority.clone(), file, names, now);
        let own = certificate("server.pem", Box::new(local_names))?;
        let mut listeners = vec![Listener::Network(listener, Arc::new(own))];
        let addresses = machine.as_ref().map(|machine| machine.addresses.clone()).unwrap_or_default();
        let mut lan_address = None;
        if let Some(listen) = lan_listen {
            let (listener, address) = bind(listen, "lan-listen").await?;
            let (addresses, store) = (addresses.clone(), store.clone());
            let names = Box::new(move || &lan_names(listen.ip(), &addresses) | &home_names(&store));
            listeners.push(Listener::Network(listener, Arc::new(certificate("lan.pem", names)?)));
            lan_address = Some(address);
        }
        let socket = open_root_socket(data_dir);
        let (root_listener, socket) = socket.map(|socket| (socket.listener, socket.path)).unzip();
        listeners.extend(root_listener.map(Listener::Socket));
        let (kubeconfig, closing) = (data_dir.join(KUBECONFIG), CancellationToken::new());
        let Api { settings, setup } = Api::start(options, &authority, address, &closing)?;
        let serve = |listener| tokio::spawn(listen::serve(listener, settings.clone(), closing.clone()));
        let mut running: Vec<JoinHandle<()>> = listeners.into_iter().map(serve).collect();
        running.extend(
            proxy.map(|proxy| tokio::spawn(proxy_socket::serve(proxy, settings.clone(), closing.clone()))),
        );
        Ok(Self { address, lan_address, socket, kubeconfig, setup, closing, running })
    }

    /// The address of the API.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The address for other devices on the local network.
    pub fn lan_address(&self) -> Option<SocketAddr> {
        self.lan_address
    }

    /// The UNIX socket for root on this machine.
    pub fn socket(&self) -> Option<&Path> {
        self.socket.as_deref()
    }

    /// The admin's kubeconfig file.
    pub fn kubeconfig(&self) -> &Path {
        &self.kubeconfig
    }

    /// The address of the dashboard and the setup code, if the server started without an admin.
    pub fn setup(&self) -> Option<&(String, String)> {
        self.setup.as_ref()
    }

    /// Stops accepting connections, ends watches, and waits for requests in progress.
    pub async fn stop(self) {
        self.closing.cancel();
        for running in self.running {
            if let Err(error) = running.await {
                tracing::error!(error = %error, "a listener task of the server failed");
            }
        }
        if let Some(socket) = &self.socket
            && let Err(error) = std::fs::remove_file(socket)
        {
            tracing::debug!(error = %error, "cannot remove the socket of the server");
        }
    }
}

/// The handlers and their background tasks, without listeners.
struct Api {
    settings: ConnectionSettings,
    /// See [`Server::setup`].
    setup: Option<(String, String)>,
}

impl Api {
    fn start(
        options: ServerOptions,
        authority: &CertificateAuthority,
        address: SocketAddr,
        closing: &CancellationToken,
    ) -> anyhow::Result<Self> {
        let ServerOptions { store, data_dir, containers, engine, manifests, .. } = options;
        let ServerOptions { machine, proxy, write_timeout, .. } = options;
        let addresses = machine.as_ref().map(|machine| machine.addresses.clone()).unwrap_or_default();
        let kubeconfig = data_dir.join(KUBECONFIG);
        let credential = AdminCredential::load_or_create(
            &data_dir.join("pki"),
            &kubeconfig,
            authority.certificate(),
            address,
        )?;
        let tokens = Tokens::new(store.clone(), credential, closing.clone());
        tokio::spawn(tokens.clone().watch_revocations());
        let backends = machine.as_ref().map(|machine| machine.backends.clone());
        crate::files::start(&store, backends.as_ref(), closing);
        let port = proxy.as_ref().map(|proxy| proxy.port);
        let app_sessions = AppSessions::open(&store, &tokens, &data_dir, port, addresses.clone())?;
        let outsiders = revocations::start(&store, &app_sessions, machine.as_ref(), closing);
        let oidc = Provider::new(&store, &tokens, &data_dir, options.app_settings, addresses.clone());
        let api = ApiServer::new(store.clone(), Arc::new(tokens.clone()), VERSION, closing.clone())
            .with_yaml(YamlFormat { parse: yaml_documents, write: hearth_charts::yaml::to_string })
            // Objects that this field manager applied are deleted with their file, so no client may use its name.
            .with_reserved_managers(&[MANAGER])
            .with_views(kubernetes_views::views());
        let of_proxy =
            |it: &ProxyAccess| DashboardAddress::of_proxy(&store, addresses, it.port, it.https_port);
        let dashboard = proxy.as_ref().map_or(DashboardAddress::Api(address), of_proxy);
        let mut sign_in = SignInState::new(&store, backends.clone(), dashboard.clone(), &data_dir)?;
        sign_in.has_agent = machine.as_ref().is_some_and(|machine| machine.mirror.is_some());
        let setup = crate::auth::sign_in::setup::ensure_code(&sign_in).map(|code| (dashboard.url(), code));
        let phones = machines::phones::Phones::new(&store, machine.as_ref());
        let state = ServerState {
            containers,
            engine,
            manifests,
            git_sources: options.git_sources,
            machine,
            links: options.links.clone(),
            catalog: Catalog::new(&data_dir),
            issues: options.issues,
            usage: options.usage,
            notifier: options.notifier,
            backup: Arc::default(),
            meter: UsageMeter::default(),
            node: kubernetes_views::nodes::NodeHealth::default(),
            started: ClockReading::now(&**store.clock()),
            closing: closing.clone(),
        };
        let limits = Limits::new(store.clock().clone());
        let authenticator = Authenticator { limits: limits.clone(), tokens, app_sessions, oidc };
        let authorizer = ServerAuthorizer::new(store.clone(), state);
        let parts = (sign_in, options.links, backends);
        let router = routes::router(api, authorizer, store, authenticator, parts, &data_dir);
        let settings = ConnectionSettings { router: phones.attach(router), limits, outsiders, write_timeout };
        Ok(Self { settings, setup })
    }
}

/// Starts the API for a simulation, which calls the router directly. Requests without a token are root's, as on the
/// UNIX socket.
pub(crate) fn start_in_process(
    options: ServerOptions,
    authority: &CertificateAuthority,
) -> anyhow::Result<axum::Router> {
    let address = options.listen;
    let api = Api::start(options, authority, address, &CancellationToken::new())?;
    Ok(api.settings.router.layer(axum::Extension(Peer::Socket(0))))
}

/// The network listeners work without it.
fn open_root_socket(data_dir: &Path) -> Option<Socket> {
    let opened = listen::open_socket(&data_dir.join(SOCKET), 0o600);
    let report = |error: &anyhow::Error| {
        let error = format!("{error:#}");
        tracing::warn!(error, "cannot open the socket for root; commands on this machine need a token");
    };
    opened.inspect_err(report).ok()
}

/// Parses request bodies with the parser of the manifests folder.
fn yaml_documents(bytes: &[u8]) -> Result<Vec<serde_json::Value>, Vec<hearth_meta::Problem>> {
    let text = hearth_charts::text::decode(bytes).map_err(|error| vec![error.into_problem("the body")])?;
    let documents = hearth_charts::yaml::parse_documents("the body", &text)?;
    Ok(documents.into_iter().map(|document| document.value).collect())
}

async fn bind(listen: SocketAddr, setting: &str) -> anyhow::Result<(TcpListener, SocketAddr)> {
    let listener = TcpListener::bind(listen).await.with_context(|| {
        format!(
            "listening on {listen}; choose another with --{setting}, or `{setting}` in {}",
            crate::config::FILE
        )
    })?;
    let address = listener.local_addr().context("reading the address of the listener")?;
    Ok((listener, address))
}
