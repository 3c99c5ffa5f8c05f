//! A separate Docker daemon, which a story can stop, kill and reset.
//!
//! It runs in its own network, mount and PID namespaces, apart from the machine's Docker, and ends with the first
//! process of its PID namespace. A second registry serves the same images there, on the loopback address.
#![expect(clippy::disallowed_methods, reason = "starts the daemon and programs in its namespaces")]

use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::test_machine::PageResponse;

pub(crate) struct Dockerd {
    folder: PathBuf,
    /// The first process of the PID namespace. It ends with its standard input, and all others with it.
    init_process: Child,
    /// The pid of that process in our namespace.
    pub(super) network_pid: u32,
}

impl Drop for Dockerd {
    fn drop(&mut self) {
        let _ = self.init_process.kill();
        let _ = self.init_process.wait();
        // Mounts disappear with the last process of the namespace, a moment later.
        for _ in 0..100 {
            if fs::remove_dir_all(&self.folder).is_ok() {
                break;
            }
            std::thread::sleep(Duration::from_millis(50));
        }
    }
}

impl Dockerd {
    /// Starts the daemon, with this `daemon.json`, and its registry.
    pub(super) async fn start(registry: &str, settings: &Value) -> Self {
        // Not inside the server's directory, which is removed earlier.
        let folder = tempfile::tempdir().unwrap().keep();
        // The shell reaps orphans, so that the next daemon does not take a zombie for a running one.
        let init_process = Command::new("unshare")
            .args(["--pid", "--fork", "--kill-child", "--net", "--mount", "--mount-proc", "bash", "-c"])
            .arg("ip link set lo up; while read -r; do :; done")
            .stdin(Stdio::piped())
            .spawn()
            .unwrap();
        let network_pid = child_of(init_process.id()).await;
        let own = Self { folder, init_process, network_pid };
        own.serve_registry(registry);
        own.configure(settings);
        own.spawn_daemon();
        own.wait_until_ready().await;
        own
    }

    pub(super) fn address(&self) -> String {
        format!("unix://{}", self.folder.join("docker.sock").display())
    }

    /// The output of curl in the daemon's network namespace, where every host leads to the loopback.
    pub(crate) async fn curl(&self, arguments: &[&str]) -> String {
        curl(self.network_pid, arguments).await
    }

    /// Writes the `daemon.json` for the next start.
    pub(crate) fn configure(&self, settings: &Value) {
        fs::write(self.folder.join("daemon.json"), settings.to_string()).unwrap();
    }

    /// Runs a script in the daemon's namespaces, where `docker` talks to this daemon. It must succeed.
    pub(crate) fn run(&self, script: &str) {
        let ended = self.enter().env("DOCKER_HOST", self.address()).args(["bash", "-ec", script]).status();
        assert!(ended.unwrap().success(), "{script}");
    }

    pub(crate) fn spawn_daemon(&self) {
        let path = |name: &str| self.folder.join(name).display().to_string();
        let log = fs::OpenOptions::new().create(true).append(true).open(path("log")).unwrap();
        let started = self
            .enter()
            .args(["setsid", "dockerd", "--host", &self.address(), "--data-root", &path("data")])
            .args([
                "--exec-root",
                &path("exec"),
                "--pidfile",
                &path("pid"),
                "--config-file",
                &path("daemon.json"),
            ])
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn();
        reap(started.unwrap());
    }

    pub(crate) async fn wait_until_ready(&self) {
        let started_at = Instant::now();
        let answers = async || {
            let docker = bollard::Docker::connect_with_unix(&self.address(), 5, bollard::API_DEFAULT_VERSION);
            // The socket may not exist yet.
            let Ok(docker) = docker else { return false };
            docker.negotiate_version().await.is_ok()
        };
        while !answers().await {
            let log = || fs::read_to_string(self.folder.join("log")).unwrap_or_default();
            assert!(started_at.elapsed() < Duration::from_secs(60), "dockerd does not respond:\n{}", log());
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Stops the daemon and its containers, like `systemctl stop docker`.
    pub(crate) async fn stop(&self) {
        self.terminate("TERM").await;
    }

    /// `kill -9` of the daemon alone.
    pub(crate) async fn kill(&self) {
        self.terminate("KILL").await;
    }

    /// Deletes containers, networks and images. The daemon must be stopped.
    pub(crate) fn delete_data(&self) {
        // Image layers are mounted inside the namespace. Bridges of the old daemon would block their subnets.
        let script = r#"
            grep -o " $0/[^ ]*" /proc/self/mounts | sort -r | xargs -r umount -l
            ip -o link show type bridge | cut -d: -f2 | xargs -r -n1 ip link delete
            rm -rf "$0""#;
        let data = self.folder.join("data");
        let ended = self.enter().args(["bash", "-c", script]).arg(&data).status().unwrap();
        assert!(ended.success() && !data.exists(), "the data could not be removed");
    }

    async fn terminate(&self, signal: &str) {
        let pid = fs::read_to_string(self.folder.join("pid")).unwrap();
        let script = format!("kill -{signal} {pid}; while kill -0 {pid} 2>/dev/null; do sleep 0.1; done");
        let ended = self.enter().args(["timeout", "60", "bash", "-c", &script]).status();
        assert!(ended.unwrap().success(), "dockerd did not end");
        // A killed daemon leaves its PID file, and the PID may be reused.
        let _ = fs::remove_file(self.folder.join("pid"));
        if signal == "KILL" {
            self.stop_containerd().await;
        }
    }

    /// A containerd that survived its daemon would keep the next one from starting.
    async fn stop_containerd(&self) {
        let file = self.folder.join("exec/containerd/containerd.pid");
        if let Ok(pid) = fs::read_to_string(&file) {
            let script =
                format!("kill -KILL {pid} 2>/dev/null; while kill -0 {pid} 2>/dev/null; do sleep 0.1; done");
            let _ = self.enter().args(["timeout", "30", "bash", "-c", &script]).status();
            let _ = fs::remove_file(file);
        }
    }

    fn serve_registry(&self, address: &str) {
        let folder = crate::machine::registry_folder();
        let settings = format!(
            "version: 0.1\nlog: {{ level: warn }}\nstorage: {{ filesystem: {{ rootdirectory: {folder} }} }}\nhttp: {{ addr: {address} }}\n"
        );
        let file = self.folder.join("registry.yml");
        fs::write(&file, settings).unwrap();
        let log = fs::File::create(self.folder.join("registry.log")).unwrap();
        let mut registry = self.enter();
        registry.args(["docker-registry", "serve"]).arg(file).stdin(Stdio::null()).stdout(Stdio::null());
        reap(registry.stderr(log).spawn().unwrap());
    }

    fn enter(&self) -> Command {
        enter(self.network_pid)
    }
}

/// Runs a program in the daemon's namespaces.
fn enter(network_pid: u32) -> Command {
    let mut command = Command::new("nsenter");
    command.args(["--target", &network_pid.to_string(), "--net", "--mount", "--pid", "--"]);
    command
}

/// Waits for a process in the background, so that it does not become a zombie.
fn reap(mut child: Child) {
    std::thread::spawn(move || child.wait());
}

/// The only child of a process.
async fn child_of(pid: u32) -> u32 {
    let children = format!("/proc/{pid}/task/{pid}/children");
    for _ in 0..500 {
        let child = fs::read_to_string(&children).ok();
        if let Some(child) = child.and_then(|text| text.trim().parse().ok()) {
            return child;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("unshare started no process; it needs root")
}

/// `GET` inside the daemon's network namespace.
pub(super) async fn page(network_pid: u32, address: &str, host: &str) -> PageResponse {
    let arguments = ["--write-out", "\n%{http_code}", "--header", &format!("Host: {host}"), address];
    let output = curl(network_pid, &arguments).await;
    let (body, status) = output.rsplit_once('\n').unwrap_or_default();
    PageResponse { status: status.parse().unwrap_or_default(), body: body.to_owned() }
}

async fn curl(network_pid: u32, arguments: &[&str]) -> String {
    let mut curl = Command::new("nsenter");
    curl.args(["--target", &network_pid.to_string(), "--net", "--", "curl", "--silent", "--max-time", "10"]);
    curl.args(["--noproxy", "*", "--connect-to", "::127.0.0.1:"]).args(arguments);
    let output = tokio::task::spawn_blocking(move || curl.output().unwrap()).await.unwrap();
    String::from_utf8_lossy(&output.stdout).into_owned()
}
