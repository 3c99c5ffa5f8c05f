//! The flags of `hearth serve`, each of which can also be a variable of the environment or a key of the file.

use std::path::PathBuf;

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
    /// `hosted` for a rented server, where nobody is at home; `relay`, in the file, for one without a server [default: appliance].
    #[arg(long, env = "HEARTH_PROFILE", hide_env_values = true, value_name = "PROFILE")]
    pub profile: Option<String>,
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
