//! [`Agent`]: the state that all parts of the agent share.

use std::path::PathBuf;
use std::sync::Arc;

use hearth_backends::Backends;
use hearth_backends::containers::remapping::Remapping;
use hearth_backends::remote::Remote;
use hearth_engine::store::StoreHooks;
use hearth_engine::{Clock, Store, SystemClock};
use hearth_linux::{LinuxBackups, LinuxLanFilter, LinuxMachineTransfer, LinuxPerimeter};

use crate::approvals::Approvals;
use crate::joined::Link;
use crate::launch::Launcher;
use crate::mirror::{Mirror, open_store};
use crate::outage::alerts::channels::OutageChannels;
use crate::{Config, policy, upgrade};

pub struct Agent {
    pub config: Config,
    pub launcher: Launcher,
    pub link: Link,
    /// Copies of what the server has declared.
    pub store: Store,
    pub mirror: Mirror,
    pub backends: Backends,
    pub(crate) approvals: Approvals,
    pub(crate) outage_channels: OutageChannels,
}

/// Where and how an agent keeps its store and its approvals.
pub struct StateOptions {
    pub directory: PathBuf,
    pub clock: Arc<dyn Clock>,
    pub hooks: StoreHooks,
    /// Whether Hearth has never created an account on the machine.
    pub is_new_machine: bool,
}

impl Agent {
    /// Opens the agent's state and starts nothing. The store's lock keeps a second agent out.
    pub async fn open(config: Config, backends: Backends) -> anyhow::Result<Arc<Self>> {
        let state = StateOptions {
            directory: config.agent_dir(),
            clock: Arc::new(SystemClock::start()),
            hooks: StoreHooks::default(),
            is_new_machine: hearth_linux::LinuxAccounts::has_records() == Ok(false),
        };
        Self::open_with(config, backends, &state).await
    }

    /// Like [`Agent::open`], for a simulation.
    pub async fn open_with(
        mut config: Config,
        backends: Backends,
        state: &StateOptions,
    ) -> anyhow::Result<Arc<Self>> {
        let store = open_store(state).await?;
        let link = Link::load(&state.directory)?;
        config.launches_server &= !link.is_joined();
        let approvals =
            Approvals::open(&state.directory, store.clone(), backends.clone(), state.is_new_machine)?;
        let backends = policy::guard(backends, &approvals, &config);
        let mirror = Mirror::new(store.clone(), &backends, approvals.clone(), &config, link.is_joined());
        let (launcher, outage_channels) = (Launcher::default(), OutageChannels::load(&state.directory));
        Ok(Arc::new(Self { config, launcher, link, store, mirror, backends, approvals, outage_channels }))
    }
}

/// The backends of this machine. None of its services needs to be running.
pub(crate) fn connect_backends(config: &Config) -> anyhow::Result<(Backends, Arc<dyn Remapping>)> {
    let docker = Arc::new(hearth_docker::Docker::connect(&config.docker)?);
    let volumes = hearth_linux::LinuxVolumes::new(config.instances_dir())?;
    let volumes = volumes.with_former_paths(config.agent_dir().join("former-paths"));
    let folders = hearth_linux::LinuxFolders::new(config.data_dir.clone(), config.folder_mounts());
    let folders = folders.without_system_directories();
    let volumes = Arc::new(volumes.with_mounts_of(&folders).with_engine(docker.clone()));
    let state_dir = config.agent_dir().join("backups");
    let tunnel =
        hearth_linux::LinuxTunnel::new(&config.name_prefix, config.agent_dir().join("wireguard.key"));
    let git = hearth_linux::LinuxGit::new(config.agent_dir().join("git-keys.txt"));
    let (prefix, vpn, keys) = (&config.name_prefix, Some(tunnel.clone()), Some(git.clone()));
    let backups = LinuxBackups::new(state_dir, prefix, (*volumes).clone(), folders.clone(), vpn, keys);
    let backups = Arc::new(backups.with_containers(docker.clone(), prefix));
    let disks =
        Arc::new(hearth_linux::LinuxDisks::new(config.agent_dir().join("disks"), config.data_dir.clone()));
    let (rules, addresses) = (config.firewall_dir(), hearth_avahi::interface_addresses);
    let files = Arc::new(hearth_linux::LinuxFiles::new(folders.clone()).with_data_of(&volumes));
    let backends = Backends {
        files: files.clone(),
        text_files: files.clone(),
        file_changes: files,
        system: Arc::new(hearth_linux::LinuxSystem),
        releases: Arc::new(upgrade::connect_releases(config)),
        interfaces: Arc::new(hearth_linux::LinuxInterfaces::new(config.agent_dir().join("network"))),
        dlna: Arc::new(hearth_linux::LinuxDlna { folders: folders.clone() }),
        disks: disks.clone(),
        drive_sleep: disks.clone(),
        disk_checks: disks.clone(),
        disk_keys: disks,
        machine_transfer: Arc::new(LinuxMachineTransfer::new(folders.clone(), (*volumes).clone())),
        moves: Arc::new(hearth_linux::LinuxMoves::new(folders.clone(), (*volumes).clone())),
        other_files: Arc::new(
            hearth_linux::LinuxOriginals::new(folders.clone(), (*volumes).clone()).without_links(),
        ),
        writable_layers: Arc::new(hearth_linux::LinuxLayers::new((*volumes).clone(), docker.clone(), prefix)),
        other_containers: docker.clone(),
        containers: Arc::new((*docker).clone().with_host_processes()),
        probes: docker.clone(),
        commands: docker.clone(),
        swarm: docker.clone(),
        services: docker.clone(),
        images: docker.clone(),
        networks: docker,
        names: Arc::new(hearth_avahi::Avahi::new(None)),
        volumes: volumes.clone(),
        instance_files: volumes.clone(),
        snapshots: volumes.clone(),
        folders: Arc::new(folders),
        repositories: backups.clone(),
        transfers: backups,
        shares: Arc::new(hearth_linux::Samba),
        accounts: Arc::new(hearth_linux::LinuxAccounts::new(&config.data_dir).without_ssh_passwords()),
        host: Arc::new(hearth_linux::LinuxHost {
            lan_addresses: hearth_avahi::lan_addresses,
            proxy_socket: crate::config::proxy_admin_socket(&config.data_dir),
        }),
        perimeter: Arc::new(LinuxPerimeter::new(prefix, rules.clone(), addresses)),
        lan_filter: Arc::new(LinuxLanFilter::new(prefix, rules, addresses)),
        tunnel: Arc::new(tunnel),
        relay_link: Arc::new(hearth_linux::LinuxRelayLink::new(
            &config.name_prefix,
            config.agent_dir().join("relay-link.key"),
        )),
        tailnet: Arc::new(hearth_linux::LinuxTailnet::new("tailscale", config.agent_dir().join("tailscale"))),
        receivers: Arc::new(hearth_linux::LinuxReceivers::new(config.data_dir.clone())),
        file_servers: Arc::new(hearth_linux::LinuxFileServers::new(|| {
            Box::pin(hearth_avahi::find_smb_servers(None))
        })),
        uplink: Arc::new(hearth_linux::LinuxUplink::default()),
        pinholes: Arc::new(hearth_linux::LinuxPinholes::default()),
        file_systems: Arc::new(hearth_linux::LinuxFileSystems),
        sensors: Arc::new(hearth_linux::LinuxSensors::new(&config.data_dir)),
        host_config: Arc::new(hearth_linux::LinuxHostConfig),
        git: Arc::new(git.clone()),
        git_keys: Arc::new(git),
        // Events and the proxy are the server's concern.
        ..Backends::of(Remote::default())
    };
    Ok((backends, volumes))
}
