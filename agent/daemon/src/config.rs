//! The settings of the agent, and the paths that follow from them.

use std::net::{Ipv4Addr, SocketAddr};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use hearth_kinds::home_network::Profile;
use hearth_kinds::network::Pool;

/// The settings from `name_prefix` on are those of `hearth serve`; the agent passes them to the server.
#[derive(Clone, Debug)]
pub struct Config {
    /// The folder with all data. It belongs to root.
    pub data_dir: PathBuf,
    /// The folder with the sockets.
    pub run_dir: PathBuf,
    /// The address of Docker itself.
    pub docker: String,
    pub account: Account,
    /// The executable of the proxy.
    pub caddy: PathBuf,
    pub launches_server: bool,
    /// Whether the machine is a relay, on which the agent runs nothing else.
    pub is_relay: bool,
    /// How often everything is reconciled, to find drift.
    pub resync_interval: Duration,
    pub name_prefix: String,
    pub listen: SocketAddr,
    pub lan_listen: Option<SocketAddr>,
    pub edge_http_port: u16,
    pub edge_https_port: u16,
    pub route_ports: RangeInclusive<u16>,
    pub network_pool: Pool,
    pub profile: Profile,
    pub manifests: Option<PathBuf>,
    pub log: String,
}

impl Config {
    /// For tests: an agent of the current user that keeps everything in one folder, has no Docker and launches nothing.
    pub fn in_folder(folder: &Path) -> Self {
        Self {
            data_dir: folder.join("data"),
            run_dir: folder.join("run"),
            docker: format!("unix://{}/dockerd.sock", folder.display()),
            account: Account {
                uid: rustix::process::geteuid().as_raw(),
                gid: rustix::process::getegid().as_raw(),
            },
            caddy: folder.join("caddy"),
            launches_server: false,
            is_relay: false,
            resync_interval: Duration::from_secs(600),
            name_prefix: "hearth".into(),
            listen: (Ipv4Addr::LOCALHOST, 0).into(),
            lan_listen: None,
            edge_http_port: 80,
            edge_https_port: 443,
            route_ports: hearth_kinds::route::DEFAULT_PORTS,
            network_pool: Pool::DEFAULT,
            profile: Profile::Appliance,
            manifests: None,
            log: "info".into(),
        }
    }

    pub fn agent_dir(&self) -> PathBuf {
        self.data_dir.join("agent")
    }

    /// The firewall rules for the next boot. The package loads them before the data directory's disk is mounted. An agent
    /// with a runtime directory of its own is not the package's.
    pub fn firewall_dir(&self) -> PathBuf {
        if self.run_dir == Path::new("/run/hearth") {
            "/etc/hearth/firewall".into()
        } else {
            self.agent_dir().join("firewall")
        }
    }

    /// The server's data directory. Nothing in it is trusted.
    pub fn server_dir(&self) -> PathBuf {
        self.data_dir.join("server")
    }

    pub fn instances_dir(&self) -> PathBuf {
        self.data_dir.join("instances")
    }

    /// The directory in which shared folders are mounted for containers.
    pub fn folder_mounts(&self) -> PathBuf {
        Path::new("/run/hearth-folders").join(&self.name_prefix)
    }

    pub fn agent_socket(&self) -> PathBuf {
        self.run_dir.join(hearth_agent_client::SOCKET_NAME)
    }

    /// For what only root may do. It is not in the runtime directory, which the server's container mounts.
    pub fn root_socket(&self) -> PathBuf {
        self.agent_dir().join("root.sock")
    }

    pub fn gate_socket(&self) -> PathBuf {
        self.run_dir.join("docker.sock")
    }
}

/// The account as which the server runs. Its group may use the agent's sockets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Account {
    pub uid: u32,
    pub gid: u32,
}

impl Account {
    /// Finds a local account by its name, or parses `UID:GID`.
    pub fn find(name: &str) -> anyhow::Result<Self> {
        let parse = |ids: &str| {
            let mut ids = ids.split(':').map(|id| id.parse().ok());
            Some(Self { uid: ids.next()??, gid: ids.next()?? })
        };
        let passwd = std::fs::read_to_string("/etc/passwd").context("reading /etc/passwd")?;
        let ids = passwd
            .lines()
            .find_map(|line| Some(line.strip_prefix(name)?.strip_prefix(':')?.split_once(':')?.1));
        parse(ids.unwrap_or(name)).with_context(|| {
            format!("account: {name} does not exist; create it with `useradd --system --user-group {name}`")
        })
    }
}

/// The parent of the proxy's data directories. The one with the sockets is created only after the server has started.
pub(crate) fn proxy_data(data_dir: &Path) -> PathBuf {
    data_dir.join("instances/caddy/data")
}

pub(crate) fn proxy_admin_socket(data_dir: &Path) -> PathBuf {
    proxy_data(data_dir).join("run/admin.sock")
}
