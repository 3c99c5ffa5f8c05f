//! Chooses the ports of the proxy on a machine where another program may have 80 or 443, and records them in the settings
//! file. Only root's commands call this. The agent never changes a port by itself, since addresses contain them.

use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::io::{ErrorKind, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use hearth_backends::{Containers, Host};
use hearth_controllers::Naming;
use hearth_controllers::network::route::PROXY;
use hearth_docker::Docker;
use hearth_kinds::SYSTEM;
use hearth_kinds::permissions::Protocol;
use hearth_linux::LinuxHost;

use crate::Config;

/// Which of the proxy's two ports is meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scheme {
    Http,
    Https,
}

impl Scheme {
    pub fn name(self) -> &'static str {
        match self {
            Self::Http => "HTTP",
            Self::Https => "HTTPS",
        }
    }

    pub fn port(self, config: &Config) -> u16 {
        match self {
            Self::Http => config.edge_http_port,
            Self::Https => config.edge_https_port,
        }
    }

    fn setting(self) -> &'static str {
        match self {
            Self::Http => "edge-http-port",
            Self::Https => "edge-https-port",
        }
    }

    /// Not 8080 and 8443, which apps ask for.
    fn first_substitute(self) -> u16 {
        match self {
            Self::Http => 8480,
            Self::Https => 8481,
        }
    }

    fn is_set_by(self, line: &str) -> bool {
        line.split_once('=').is_some_and(|(key, _)| key.trim().trim_matches(['"', '\'']) == self.setting())
    }
}

/// The TCP ports that are in use, each with the program or container that has it.
pub struct TakenPorts(BTreeMap<u16, String>);

impl TakenPorts {
    /// Reads those of this machine.
    pub async fn read(config: &Config) -> Result<Self> {
        let host = LinuxHost {
            lan_addresses: || Ok(Vec::new()),
            proxy_socket: crate::config::proxy_admin_socket(&config.data_dir),
        };
        let mut taken = BTreeMap::new();
        for listener in host.listeners().await?.into_iter().filter(|it| it.protocol == Protocol::Tcp) {
            let program = host.find_program(listener.port, Protocol::Tcp).await.unwrap_or_default();
            taken.insert(listener.port, program.unwrap_or_else(|| "another program".into()));
        }
        // Docker may publish a port by the packet filter alone. One that does not answer may not be installed.
        let published = Docker::connect(&config.docker)?.list_published_ports().await.unwrap_or_default();
        taken.extend(published.into_iter().map(|(port, name)| (port, format!("the container {name}"))));
        Ok(Self(taken))
    }

    pub fn holder(&self, port: u16) -> Option<&str> {
        self.0.get(&port).map(String::as_str)
    }

    /// A free port for each one that is taken, unless the settings name it.
    pub fn find_substitutes(&self, config: &Config, settings: &str) -> Vec<(Scheme, u16)> {
        let mut chosen: Vec<(Scheme, u16)> = Vec::new();
        for scheme in [Scheme::Http, Scheme::Https] {
            if self.holder(scheme.port(config)).is_none() || settings.lines().any(|it| scheme.is_set_by(it)) {
                continue;
            }
            let is_usable =
                |port: &u16| self.check(config, &[&chosen[..], &[(scheme, *port)]].concat()).is_ok();
            let free = (scheme.first_substitute()..=u16::MAX).find(is_usable);
            chosen.extend(free.map(|port| (scheme, port)));
        }
        chosen
    }

    /// Fails unless the proxy could listen on these new ports.
    pub fn check(&self, config: &Config, changes: &[(Scheme, u16)]) -> Result<()> {
        let changed = with_ports(config, changes);
        ensure!(changed.edge_http_port != changed.edge_https_port, "HTTP and HTTPS need different ports");
        for &(_, port) in changes {
            let is_api = [config.listen].iter().chain(&config.lan_listen).any(|it| it.port() == port);
            ensure!(
                !is_api && !config.route_ports.contains(&port),
                "Hearth needs port {port} for its API or for apps; choose another"
            );
            if let Some(holder) = self.holder(port) {
                bail!("port {port} is used by {holder}; stop that first, or choose another port");
            }
        }
        Ok(())
    }
}

/// Whether the proxy of an earlier installation exists. It would pass for another program.
pub async fn has_proxy(config: &Config) -> Result<bool> {
    let name = Naming::new(&config.name_prefix).backend_name(SYSTEM, PROXY);
    Ok(matches!(Containers::inspect(&Docker::connect(&config.docker)?, &name).await, Ok(Some(_))))
}

pub fn with_ports(config: &Config, changes: &[(Scheme, u16)]) -> Config {
    let mut changed = config.clone();
    for &(scheme, port) in changes {
        match scheme {
            Scheme::Http => changed.edge_http_port = port,
            Scheme::Https => changed.edge_https_port = port,
        }
    }
    changed
}

/// The text of the settings file, which need not exist.
pub fn load_settings(file: &Path) -> Result<String> {
    match fs::read_to_string(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
        read => read.with_context(|| format!("cannot read {}", file.display())),
    }
}

/// Replaces the file at once, and keeps its other lines, its mode and a link to it.
pub fn save(file: &Path, changes: &[(Scheme, u16)]) -> Result<()> {
    let old = load_settings(file)?;
    let kept = old.lines().filter(|line| !changes.iter().any(|(scheme, _)| scheme.is_set_by(line)));
    let added = changes.iter().map(|(scheme, port)| format!("{} = {port}\n", scheme.setting()));
    let text = String::from_iter(kept.map(|line| format!("{line}\n")).chain(added));
    let target = file.canonicalize().unwrap_or_else(|_| file.to_owned());
    let write = || {
        let temporary = target.with_extension("toml.new");
        let mut new = File::create(&temporary)?;
        new.set_permissions(target.metadata().map_or(Permissions::from_mode(0o644), |it| it.permissions()))?;
        new.write_all(text.as_bytes())?;
        new.sync_all()?;
        fs::rename(&temporary, &target)?;
        File::open(target.parent().unwrap_or(&target))?.sync_all()
    };
    write().with_context(|| format!("cannot write {}, which needs root", file.display()))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::Scheme::{Http, Https};
    use super::{Config, TakenPorts, save, with_ports};

    fn taken(ports: &[u16]) -> TakenPorts {
        TakenPorts(ports.iter().map(|port| (*port, "nginx".to_owned())).collect())
    }

    #[test]
    fn only_a_taken_port_without_a_setting_is_replaced() {
        let config = Config::in_folder(Path::new("/none"));
        for (ports, settings, expected) in [
            (&[22][..], "", &[][..]),
            (&[80], "# edge-http-port = 81", &[(Http, 8480)]),
            (&[443], "", &[(Https, 8481)]),
            (&[80, 443, 8480], "", &[(Http, 8481), (Https, 8482)]),
            (&[80, 443], " edge-http-port=80", &[(Https, 8481)]),
        ] {
            assert_eq!(taken(ports).find_substitutes(&config, settings), expected, "{ports:?}");
        }
    }

    #[test]
    fn refuses_a_port_that_the_proxy_could_not_use() {
        let config = with_ports(&Config::in_folder(Path::new("/none")), &[(Http, 8480), (Https, 8481)]);
        let refusal = |port| taken(&[80]).check(&config, &[(Http, port)]).unwrap_err().to_string();
        assert!(refusal(80).contains("used by nginx"));
        assert!(refusal(8481).contains("different ports"));
        assert!(refusal(*config.route_ports.start()).contains("for apps"));
        assert!(taken(&[8480, 8481]).check(&config, &[(Http, 80), (Https, 443)]).is_ok());
    }

    #[test]
    fn saving_keeps_the_other_settings() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("hearth.toml");
        save(&file, &[(Https, 8481)]).unwrap();
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "edge-https-port = 8481\n");
        std::fs::write(&file, "\"edge-http-port\" = 8480 # nginx\n# Mine\nlog = \"debug\"").unwrap();
        save(&file, &[(Http, 80)]).unwrap();
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "# Mine\nlog = \"debug\"\nedge-http-port = 80\n");
    }

    #[tokio::test]
    async fn finds_a_listener_without_docker() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let taken = TakenPorts::read(&Config::in_folder(Path::new("/none"))).await.unwrap();
        let holder = taken.holder(listener.local_addr().unwrap().port()).unwrap();
        assert!(holder.ends_with(&format!("(process {})", std::process::id())), "{holder}");
    }
}
