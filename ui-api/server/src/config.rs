//! The settings of a server. Flags override environment variables, these override the file, and that the defaults.
//!
//! clap reads flags and `HEARTH_...` variables. This module adds the file and the defaults, and reports all problems at once.

use std::net::{Ipv4Addr, SocketAddr};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use hearth_kinds::home_network::Profile;
use hearth_kinds::network::Pool;
use hearth_kinds::route::DEFAULT_PORTS;
use hearth_meta::name::check_dns_label;
use serde::Deserialize;

mod options;

pub use options::ServeOptions;

/// The default settings file.
pub const FILE: &str = "/etc/hearth/hearth.toml";

/// The message of every command that needs a server on a relay.
pub const IS_RELAY: &str = "this machine is a relay, and has no server";

/// The complete and valid settings of a server.
#[derive(Clone, Debug)]
pub struct Config {
    /// The folder with all data.
    pub data_dir: PathBuf,
    /// The address of the API.
    pub listen: SocketAddr,
    /// An additional address for other devices.
    pub lan_listen: Option<SocketAddr>,
    /// The address of Docker.
    pub docker: String,
    /// The socket of the agent. With it, the server does not access the machine itself.
    pub agent: Option<PathBuf>,
    /// The HTTP port of the apps.
    pub edge_http_port: u16,
    /// The HTTPS port of the apps.
    pub edge_https_port: u16,
    /// The ports from which each app gets one of its own.
    pub route_ports: RangeInclusive<u16>,
    /// The image of the proxy, if it is not the default.
    pub caddy_image: Option<String>,
    /// The address range for networks.
    pub network_pool: Pool,
    /// The prefix of all names in Docker.
    pub name_prefix: String,
    /// Whether the machine is at home or rented.
    pub profile: Profile,
    /// Whether the machine is simulated.
    pub fake: bool,
    pub schedule_zone: ScheduleZone,
    /// The manifests folder.
    pub manifests: Option<PathBuf>,
    /// The filter for log lines.
    pub log: String,
}

/// The settings file. Its keys are the names of the flags.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct FileSettings {
    data_dir: Option<PathBuf>,
    listen: Option<String>,
    lan_listen: Option<String>,
    docker: Option<String>,
    edge_http_port: Option<u16>,
    edge_https_port: Option<u16>,
    route_ports: Option<String>,
    caddy_image: Option<String>,
    network_pool: Option<String>,
    name_prefix: Option<String>,
    profile: Option<String>,
    fake: Option<bool>,
    manifests: Option<PathBuf>,
    log: Option<String>,
}

/// The time zone of the apps' schedules. Users cannot set it; only simulations change it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScheduleZone {
    Machine,
    Fixed(hearth_meta::local_time::TimeZone),
    /// Schedules run only on request, so that a simulation settles.
    None,
}

impl Config {
    /// Combines flags, variables, the file and the defaults.
    ///
    /// # Errors
    /// Every problem, each with the name of its setting.
    pub fn resolve(options: ServeOptions) -> Result<Self, Vec<String>> {
        let file = read_file(options.config.as_deref()).map_err(|problem| vec![problem])?;
        let mut problems = Vec::new();
        let data_dir = options.data_dir.or(file.data_dir).unwrap_or_else(|| "/var/lib/hearth".into());
        let listen = options.listen.or(file.listen).unwrap_or_else(|| "127.0.0.1:8420".into());
        let listen = check(
            &mut problems,
            "listen",
            listen
                .parse()
                .map_err(|_| format!("{listen:?} is not an address and a port; write it as 127.0.0.1:8420")),
        );
        let lan_listen = options.lan_listen.or(file.lan_listen).and_then(|listen| {
            let parsed = listen
                .parse()
                .map_err(|_| format!("{listen:?} is not an address and a port; write it as 0.0.0.0:8421"));
            check(&mut problems, "lan-listen", parsed)
        });
        let pool = options.network_pool.or(file.network_pool);
        let network_pool =
            check(&mut problems, "network-pool", pool.map_or(Ok(Pool::DEFAULT), |pool| Pool::parse(&pool)));
        let name_prefix = options.name_prefix.or(file.name_prefix).unwrap_or_else(|| "hearth".into());
        check(&mut problems, "name-prefix", check_dns_label(&name_prefix));
        let docker = options.docker.or(file.docker).unwrap_or_else(|| "unix:///var/run/docker.sock".into());
        if !docker.starts_with("unix:///") {
            problems.push(format!("docker: {docker:?} is not the address of a UNIX socket; write it as unix:///var/run/docker.sock"));
        }
        let edge_http_port = options.edge_http_port.or(file.edge_http_port).unwrap_or(80);
        let edge_https_port = options.edge_https_port.or(file.edge_https_port).unwrap_or(443);
        if edge_http_port == edge_https_port {
            problems
                .push(format!("edge-https-port: {edge_https_port} is also edge-http-port; choose another"));
        }
        let route_ports = options.route_ports.or(file.route_ports);
        let route_ports =
            route_ports.and_then(|ports| check(&mut problems, "route-ports", parse_ports(&ports)));
        let profile = options.profile.or(file.profile);
        let profile = profile.and_then(|name| check(&mut problems, "profile", parse_profile(&name)));
        let (Some(listen), Some(network_pool), true) = (listen, network_pool, problems.is_empty()) else {
            return Err(problems);
        };
        Ok(Self {
            data_dir,
            listen,
            lan_listen,
            docker,
            agent: options.agent,
            edge_http_port,
            edge_https_port,
            route_ports: route_ports.unwrap_or(DEFAULT_PORTS),
            caddy_image: options.caddy_image.or(file.caddy_image),
            network_pool,
            name_prefix,
            profile: profile.unwrap_or_default(),
            fake: options.fake.or(file.fake).unwrap_or(false),
            schedule_zone: ScheduleZone::Machine,
            manifests: options.manifests.or(file.manifests),
            log: options.log.or(file.log).unwrap_or_else(|| "info".into()),
        })
    }

    /// The settings for a simulation or a test: a fake machine, a free port, and the data below `folder`.
    pub fn for_fake_machine(folder: &Path) -> Self {
        Self {
            data_dir: folder.join("data"),
            listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
            lan_listen: None,
            docker: String::new(),
            agent: None,
            edge_http_port: 80,
            edge_https_port: 443,
            route_ports: DEFAULT_PORTS,
            caddy_image: Some("hearth/caddy:local".into()),
            network_pool: Pool::DEFAULT,
            name_prefix: "hearth".into(),
            profile: Profile::Appliance,
            fake: true,
            schedule_zone: ScheduleZone::Machine,
            manifests: None,
            log: "warn".into(),
        }
    }
}

/// Whether the settings file has the profile `relay`. That is a profile of the agent alone, so [`Config`] rejects it.
pub fn is_relay(file: Option<&Path>) -> bool {
    read_file(file).is_ok_and(|settings| settings.profile.as_deref() == Some("relay"))
}

fn parse_profile(name: &str) -> Result<Profile, String> {
    match name {
        "appliance" => Ok(Profile::Appliance),
        "hosted" => Ok(Profile::Hosted),
        "relay" => Err(format!("{IS_RELAY}; only `hearth agent` runs with that profile")),
        _ => Err(format!("{name:?} is not a profile; write appliance, hosted or relay")),
    }
}

fn parse_ports(text: &str) -> Result<RangeInclusive<u16>, String> {
    match text.split_once('-').map(|(first, last)| (first.parse::<u16>(), last.parse::<u16>())) {
        Some((Ok(first), Ok(last))) if 0 < first && first <= last => Ok(first..=last),
        _ => Err(format!("{text:?} is not a range of ports; write it as 19000-19899")),
    }
}

/// Returns the value, or adds its problem to the list.
fn check<T>(problems: &mut Vec<String>, setting: &str, result: Result<T, String>) -> Option<T> {
    result.map_err(|problem| problems.push(format!("{setting}: {problem}"))).ok()
}

/// Only the default file may be missing.
fn read_file(requested: Option<&Path>) -> Result<FileSettings, String> {
    let path = requested.unwrap_or(Path::new(FILE));
    let text = match hearth_charts::text::read_file(path) {
        Ok(text) => text,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound && requested.is_none() => {
            return Ok(FileSettings::default());
        }
        Err(error) => return Err(format!("the settings file {} cannot be read: {error}", path.display())),
    };
    let parse = |text: &str| toml::from_str::<FileSettings>(text).map_err(|error| error.to_string());
    // Invalid settings were often pasted from a web page, with a Markdown fence or no-break spaces.
    parse(&text)
        .or_else(|_| parse(&hearth_charts::text::clean(&text).map_err(|error| error.to_string())?))
        .map_err(|error| format!("{}: {}", path.display(), error.trim_end()))
}

#[cfg(test)]
mod tests {
    use super::{Config, ServeOptions};

    fn with_file(text: &str, options: ServeOptions) -> Result<Config, String> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("hearth.toml");
        std::fs::write(&file, text).unwrap();
        Config::resolve(ServeOptions { config: Some(file), ..options })
            .map_err(|problems| problems.join("\n"))
    }

    #[test]
    fn reads_pasted_file_or_names_the_cause() {
        let fenced = with_file("```toml\nname-prefix = \"den\"\n```\n", ServeOptions::default());
        assert_eq!(fenced.unwrap().name_prefix, "den");
        let error = with_file("name-prefix\u{a0}= \"den\"\n", ServeOptions::default()).err().unwrap();
        assert!(error.contains("no-break spaces"), "{error}");
    }

    #[test]
    fn flags_override_file_and_file_overrides_defaults() {
        let options = ServeOptions { listen: Some("127.0.0.1:1".into()), ..ServeOptions::default() };
        let config = with_file("listen = \"127.0.0.1:2\"\nname-prefix = \"den\"\n", options).unwrap();
        assert_eq!(config.listen.port(), 1);
        assert_eq!(config.name_prefix, "den");
        assert_eq!((config.edge_http_port, config.edge_https_port), (80, 443));
    }

    #[test]
    fn reports_every_invalid_setting_by_name() {
        let text = "listen = \"here\"\nnetwork-pool = \"10.0.0.0\"\nname-prefix = \"a_b\"\nedge-http-port = 443\nprofile = \"vps\"";
        let problems = with_file(text, ServeOptions::default()).unwrap_err();
        for setting in ["listen:", "network-pool:", "name-prefix:", "edge-https-port:", "profile:"] {
            assert!(problems.contains(setting), "{setting} in {problems}");
        }
    }

    #[test]
    fn no_server_starts_on_a_relay() {
        let problem = with_file("profile = \"relay\"\n", ServeOptions::default()).unwrap_err();
        assert!(problem.contains(super::IS_RELAY), "{problem}");
    }

    #[test]
    fn rejects_unknown_setting() {
        let problem = with_file("listn = \"127.0.0.1:1\"\n", ServeOptions::default()).unwrap_err();
        assert!(problem.contains("listn"), "{problem}");
    }
}
