//! Connects the backends of the real machine, of an agent or of a simulation. It is the only place that chooses them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use hearth_agent_client::Client;
use hearth_agent_client::mirror::Mirror;
use hearth_backends::Backends;
use hearth_backends::remote::Remote;
use hearth_caddy::render::Listen;
use hearth_controllers::Naming;
use hearth_docker::commands::gate::GateCommands;
use hearth_engine::Clock;
use hearth_fake::Machine;
use hearth_linux::{LinuxBackups, LinuxLanFilter, LinuxLayers, LinuxMachineTransfer, LinuxPerimeter};

use crate::addresses::Addresses;
use crate::certificates::web_authority::WebAuthority;
use crate::config::Config;
use crate::system::bundle;

pub mod fake_machines;
pub mod joined;
pub mod links;
pub(crate) mod closing_proxy;
mod port_conflicts;

use joined::JoinedMachines;
use port_conflicts::PortConflicts;

/// The backends of the machine, and the names of Hearth's resources there.
#[derive(Clone)]
pub struct MachineAccess {
    pub backends: Backends,
    /// `None` if the server accesses the machine itself.
    pub agent: Option<hearth_agent_client::Client>,
    pub addresses: Addresses,
    /// `None` without an agent.
    pub mirror: Option<Mirror>,
    /// The further machines of the home.
    pub joined: JoinedMachines,
    pub naming: Naming,
    /// The HTTP port of the apps.
    pub http_port: u16,
    pub https_port: u16,
    /// Notified when a user has begun an update of the machine.
    pub update_request: Arc<tokio::sync::Notify>,
    /// What is known about the uploads to users' camera folders.
    pub phone_uploads: crate::phone_backups::UploadLog,
    /// What is remembered about the scheduled jobs.
    pub job_log: crate::job_log::JobLog,
}

impl MachineAccess {
    /// The backends of the Machine of this name.
    ///
    /// # Errors
    /// If no such machine has joined.
    pub fn backends_of(&self, node: &str) -> Result<Backends, hearth_backends::BackendError> {
        self.joined.with_main(self.backends.clone()).backends(node)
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
        holds: bundle::HOLDS_IN_CONTAINER.to_owned(),
    };
    let certificates = Arc::new(WebAuthority::new(&config.data_dir));
    let holds = proxy_folder(config).with_file_name(bundle::HOLDS_DATA_DIR);
    let caddy = hearth_caddy::Caddy::new(socket, holds, listen, certificates)?;
    if let Some(socket) = &config.agent {
        return Ok(backends_of_agent(config, Client::new(socket), docker, caddy));
    }
    backends_of_host(config, docker, caddy)
}

/// The backends of a server that runs as root, without an agent.
fn backends_of_host(
    config: &Config,
    docker: hearth_docker::Docker,
    caddy: hearth_caddy::Caddy,
) -> anyhow::Result<Backends> {
    let host = Arc::new(hearth_linux::LinuxHost {
        lan_addresses: hearth_avahi::lan_addresses,
        proxy_socket: proxy_folder(config).join(bundle::SOCKET_NAME),
    });
    let folders = hearth_linux::LinuxFolders::new(config.data_dir.clone(), folder_mounts(config));
    let volumes = hearth_linux::LinuxVolumes::new(instances(&config.data_dir))?.with_mounts_of(&folders);
    let volumes = Arc::new(volumes.with_engine(Arc::new(docker.clone())));
    let state_dir = config.data_dir.join("backups");
    let tunnel = hearth_linux::LinuxTunnel::new(&config.name_prefix, config.data_dir.join("wireguard.key"));
    let git = hearth_linux::LinuxGit::new(config.data_dir.join("git-keys.txt"));
    let (prefix, vpn, keys) = (&config.name_prefix, Some(tunnel.clone()), Some(git.clone()));
    let backups = LinuxBackups::new(state_dir, prefix, (*volumes).clone(), folders.clone(), vpn, keys);
    let backups = Arc::new(backups.with_containers(Arc::new(docker.clone()), prefix));
    let disks =
        Arc::new(hearth_linux::LinuxDisks::new(config.data_dir.join("disks"), config.data_dir.clone()));
    let (rules, addresses) = (config.data_dir.join("firewall"), hearth_avahi::interface_addresses);
    let files = Arc::new(hearth_linux::LinuxFiles::new(folders.clone()).with_data_of(&volumes));
    Ok(Backends {
        files: files.clone(),
        text_files: files.clone(),
        file_changes: files,
        system: Arc::new(hearth_linux::LinuxSystem),
        releases: Arc::new(hearth_linux::LinuxReleases::new(
            "/".into(),
            config.data_dir.join("updates"),
            None,
        )),
        interfaces: Arc::new(hearth_linux::LinuxInterfaces::new(config.data_dir.join("network"))),
        dlna: Arc::new(hearth_linux::LinuxDlna { folders: folders.clone() }),
        disks: disks.clone(),
        drive_sleep: disks.clone(),
        disk_checks: disks.clone(),
        disk_keys: disks,
        machine_transfer: Arc::new(LinuxMachineTransfer::new(folders.clone(), (*volumes).clone())),
        moves: Arc::new(hearth_linux::LinuxMoves::new(folders.clone(), (*volumes).clone())),
        other_files: Arc::new(hearth_linux::LinuxOriginals::new(folders.clone(), (*volumes).clone())),
        writable_layers: Arc::new(LinuxLayers::new((*volumes).clone(), Arc::new(docker.clone()), prefix)),
        other_containers: Arc::new(docker.clone()),
        containers: Arc::new(docker.clone().with_remapping(volumes.clone()).with_host_processes()),
        probes: Arc::new(docker.clone()),
        commands: Arc::new(docker.clone()),
        swarm: Arc::new(docker.clone()),
        services: Arc::new(docker.clone()),
        networks: Arc::new(docker.clone()),
        images: Arc::new(docker.clone()),
        events: Arc::new(docker),
        proxy: Arc::new(PortConflicts(Arc::new(caddy), host.clone())),
        names: Arc::new(hearth_avahi::Avahi::new(None)),
        volumes: volumes.clone(),
        instance_files: volumes.clone(),
        snapshots: volumes,
        folders: Arc::new(folders),
        repositories: backups.clone(),
        transfers: backups,
        accounts: Arc::new(hearth_linux::LinuxAccounts::new(&config.data_dir)),
        shares: Arc::new(hearth_linux::Samba),
        host,
        tunnel: Arc::new(tunnel),
        relay_link: Arc::new(hearth_linux::LinuxRelayLink::new(
            &config.name_prefix,
            config.data_dir.join("relay-link.key"),
        )),
        tailnet: Arc::new(hearth_linux::LinuxTailnet::new("tailscale", config.data_dir.join("tailscale"))),
        receivers: Arc::new(hearth_linux::LinuxReceivers::new(config.data_dir.clone())),
        file_servers: Arc::new(hearth_linux::LinuxFileServers::new(|| {
            Box::pin(hearth_avahi::find_smb_servers(None))
        })),
        uplink: Arc::new(hearth_linux::LinuxUplink::default()),
        pinholes: Arc::new(hearth_linux::LinuxPinholes::default()),
        file_systems: Arc::new(hearth_linux::LinuxFileSystems),
        sensors: Arc::new(hearth_linux::LinuxSensors::new(&config.data_dir)),
        host_config: Arc::new(hearth_linux::LinuxHostConfig),
        dns: Arc::new(hearth_domain::InternetDns),
        acme: Arc::new(hearth_domain::AcmeClient),
        git: Arc::new(git.clone()),
        git_keys: Arc::new(git),
        perimeter: Arc::new(LinuxPerimeter::new(prefix, rules.clone(), addresses)),
        lan_filter: Arc::new(LinuxLanFilter::new(prefix, rules, addresses)),
    })
}

/// The backends that the agent offers, if there is one.
pub(crate) fn remote_backends(config: &Config) -> Option<Remote> {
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
        commands: Arc::new(GateCommands((*docker).clone())),
        networks: docker.clone(),
        images: docker.clone(),
        events: docker,
        dns: Arc::new(hearth_domain::InternetDns),
        acme: Arc::new(hearth_domain::AcmeClient),
        proxy: Arc::new(PortConflicts(Arc::new(caddy.with_host(host.clone())), host)),
        ..Backends::of(agent)
    }
}

/// Completes deletions of data that a crash interrupted. It runs in the background, since it may take long.
pub(crate) fn finish_deletions(config: &Config) {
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

/// Empties recycle bins and limits SMB password guessing in the background, unless the agent does.
pub(crate) fn start_share_upkeep(config: &Config, containers: Arc<dyn hearth_backends::Containers>) {
    if !config.fake && config.agent.is_none() {
        hearth_linux::users::shares::Upkeep::new(folder_mounts(config))
            .with_state_in(&config.data_dir)
            .hiding_bins_from(containers)
            .start();
        hearth_linux::users::shares::PasswordGuard::new(hearth_linux::network::smb_filter::write)
            .start(|| true);
    }
}

/// The directory in which shared folders are mounted for containers.
pub fn folder_mounts(config: &Config) -> PathBuf {
    Path::new("/run/hearth-folders").join(&config.name_prefix)
}

/// The folder with the data of all apps.
pub(crate) fn instances(data_dir: &Path) -> PathBuf {
    data_dir.join("instances")
}

/// The folder with the sockets that this process shares with the proxy.
pub(crate) fn proxy_folder(config: &Config) -> PathBuf {
    // The agent keeps the data of apps beside the server's directory.
    let data_dir = config.data_dir.parent().filter(|_| config.agent.is_some()).unwrap_or(&config.data_dir);
    instances(data_dir).join(bundle::INSTANCE).join("data").join(bundle::SOCKET_DATA_DIR)
}
