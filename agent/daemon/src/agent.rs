//! [`Agent`]: the state that all parts of the agent share.

use std::sync::Arc;

use hearth_backends::{
    Accounts, Containers, FileSystems, Folders, Host, HostConfig, Names, Networks, Perimeter, Probes, Shares,
    Snapshots, Volumes,
};
use hearth_engine::Store;

use crate::approvals::Approvals;
use crate::launch::Launcher;
use crate::mirror::{Mirror, open_store};
use crate::{Config, policy};

pub struct Agent {
    pub config: Config,
    pub launcher: Launcher,
    /// Copies of what the server has declared.
    pub store: Store,
    pub mirror: Mirror,
    pub backends: Backends,
    pub(crate) approvals: Approvals,
}

impl Agent {
    /// Opens the agent's state and starts nothing. The store's lock keeps a second agent out.
    pub async fn open(config: Config, backends: Backends) -> anyhow::Result<Arc<Self>> {
        let store = open_store(&config.agent_dir()).await?;
        let is_new_machine = hearth_linux::LinuxAccounts::has_records() == Ok(false);
        let approvals = Approvals::open(&config.agent_dir(), store.clone(), is_new_machine)?;
        let backends = policy::guard(backends, &approvals, &config);
        let mirror = Mirror::new(store.clone(), &backends, &config);
        Ok(Arc::new(Self { config, launcher: Launcher::default(), store, mirror, backends, approvals }))
    }
}

/// All backends of the agent.
#[derive(Clone)]
pub struct Backends {
    pub containers: Arc<dyn Containers>,
    pub probes: Arc<dyn Probes>,
    pub networks: Arc<dyn Networks>,
    pub names: Arc<dyn Names>,
    pub volumes: Arc<dyn Volumes>,
    pub snapshots: Arc<dyn Snapshots>,
    pub folders: Arc<dyn Folders>,
    pub shares: Arc<dyn Shares>,
    pub accounts: Arc<dyn Accounts>,
    pub host: Arc<dyn Host>,
    pub perimeter: Arc<dyn Perimeter>,
    pub host_config: Arc<dyn HostConfig>,
    pub file_systems: Arc<dyn FileSystems>,
}

impl Backends {
    /// The backends of this machine. None of its services needs to be running.
    pub fn connect(config: &Config) -> anyhow::Result<Self> {
        let docker = Arc::new(hearth_docker::Docker::connect(&config.docker)?);
        let volumes = Arc::new(
            hearth_linux::LinuxVolumes::new(config.instances_dir())?
                .with_former_paths(config.agent_dir().join("former-paths")),
        );
        Ok(Self {
            containers: docker.clone(),
            probes: docker.clone(),
            networks: docker,
            names: Arc::new(hearth_avahi::Avahi::new(None)),
            volumes: volumes.clone(),
            snapshots: volumes,
            folders: Arc::new(
                hearth_linux::LinuxFolders::new(config.data_dir.clone(), config.folder_mounts())
                    .without_system_directories(),
            ),
            shares: Arc::new(hearth_linux::Samba),
            accounts: Arc::new(hearth_linux::LinuxAccounts::new(&config.data_dir).without_ssh_passwords()),
            host: Arc::new(hearth_linux::LinuxHost { lan_addresses: hearth_avahi::lan_addresses }),
            perimeter: Arc::new(hearth_linux::LinuxPerimeter::new(
                &config.name_prefix,
                hearth_avahi::interface_addresses,
            )),
            file_systems: Arc::new(hearth_linux::LinuxFileSystems),
            host_config: Arc::new(hearth_linux::LinuxHostConfig),
        })
    }

    /// The backends of a simulated machine.
    pub fn simulated<M>(machine: M) -> Self
    where
        M: Containers
            + Probes
            + Networks
            + Names
            + Volumes
            + Snapshots
            + Folders
            + Shares
            + Accounts
            + Host
            + HostConfig
            + Perimeter
            + FileSystems
            + 'static,
    {
        let machine = Arc::new(machine);
        Self {
            containers: machine.clone(),
            probes: machine.clone(),
            networks: machine.clone(),
            names: machine.clone(),
            volumes: machine.clone(),
            snapshots: machine.clone(),
            folders: machine.clone(),
            shares: machine.clone(),
            accounts: machine.clone(),
            host: machine.clone(),
            perimeter: machine.clone(),
            host_config: machine.clone(),
            file_systems: machine,
        }
    }
}
