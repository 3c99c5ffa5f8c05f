//! `hearth serve` as a separate process that tests kill with SIGKILL.
#![expect(clippy::disallowed_methods, reason = "the test binary runs itself as the server process")]

use std::fs::OpenOptions;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use hearth_server::config::{Config, ServeOptions};
use serde_json::{Value, json};

use super::TestServer;

/// Settings of the server process, as JSON.
const SERVER_SETTINGS: &str = "HEARTH_TEST_SERVER_SETTINGS";

/// Not a test: the entry point of the server process that other tests start and kill.
#[test]
#[ignore = "a process that other tests start"]
fn helper_process_runs_server_until_killed() {
    let Ok(settings) = std::env::var(SERVER_SETTINGS) else { return };
    // Ends with the test that started it: its standard input closes.
    std::thread::spawn(|| {
        let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
        std::process::exit(1);
    });
    let settings: Value = serde_json::from_str(&settings).unwrap();
    let text = |name: &str| settings[name].as_str().map(str::to_owned);
    let port = |name: &str| u16::try_from(settings[name].as_u64().unwrap()).unwrap();
    #[allow(clippy::needless_update, reason = "new options keep their defaults")]
    let options = ServeOptions {
        config: text("config").map(Into::into),
        data_dir: text("dataDir").map(Into::into),
        listen: text("listen"),
        docker: text("docker"),
        edge_http_port: Some(port("http")),
        edge_https_port: Some(port("https")),
        route_ports: text("routePorts"),
        caddy_image: text("caddy"),
        network_pool: text("pool"),
        name_prefix: text("prefix"),
        manifests: text("manifests").map(Into::into),
        fake: settings["fake"].as_bool(),
        log: Some("warn".into()),
        ..ServeOptions::default()
    };
    let _ = hearth_server::start::run(options);
}

/// A process that runs `hearth serve`.
pub(crate) struct Process(Child);

impl Process {
    fn start(config: &Config, settings: &str, path: &str) -> Self {
        let log = OpenOptions::new().create(true).append(true).open(log_path(config)).unwrap();
        let child = Command::new(std::env::current_exe().unwrap())
            .args([
                "--ignored",
                "--exact",
                "test_server::process::helper_process_runs_server_until_killed",
                "--nocapture",
            ])
            .env(SERVER_SETTINGS, settings)
            .env("PATH", path)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn();
        Self(child.unwrap())
    }

    /// `kill -9`.
    pub(crate) fn kill(mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }

    fn has_ended(&mut self) -> bool {
        self.0.try_wait().unwrap().is_some()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn log_path(config: &Config) -> std::path::PathBuf {
    config.data_dir.with_file_name("serve.log")
}

impl TestServer {
    /// Starts a server process on the data of this server, which must be stopped.
    pub(crate) fn spawn_process(&self) -> Process {
        self.spawn_process_with_path(&std::env::var("PATH").unwrap())
    }

    /// The same with other directories of programs.
    pub(crate) fn spawn_process_with_path(&self, path: &str) -> Process {
        let empty = self.write_file("hearth.toml", "");
        let config = &self.config;
        let settings = json!({
            "config": empty, "dataDir": config.data_dir, "listen": config.listen.to_string(),
            "docker": if config.docker.is_empty() { "unix:///nowhere" } else { &config.docker },
            "http": config.edge_http_port, "https": config.edge_https_port, "caddy": config.caddy_image,
            "routePorts": format!("{}-{}", config.route_ports.start(), config.route_ports.end()),
            "pool": config.network_pool.to_string(), "prefix": config.name_prefix,
            "fake": self.machine.real().is_none(), "manifests": config.manifests,
        });
        Process::start(config, &settings.to_string(), path)
    }

    /// Waits until a server process accepts connections.
    pub(crate) async fn wait_until_accepting(&self, process: &mut Process) {
        let began = Instant::now();
        while tokio::net::TcpStream::connect(self.config.listen).await.is_err() {
            let log = || std::fs::read_to_string(log_path(&self.config)).unwrap_or_default();
            assert!(!process.has_ended(), "the server process ended:\n{}", log());
            assert!(
                began.elapsed() < Duration::from_secs(60),
                "the server process does not accept connections:\n{}",
                log()
            );
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}
