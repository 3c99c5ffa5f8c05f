//! A gate with one declared container that uses every option.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::commands::Command;
use hearth_backends::containers::{BindMount, NetworkAttachment, NewContainer, TmpfsMount};
use hearth_backends::networks::NewNetwork;
use hearth_backends::{Containers, Networks};
use hearth_docker::Docker;
use hearth_docker::commands::gate::serve;
use hearth_gate::{
    Connection, Declarations, DeclaredBind, DeclaredContainer, DeclaredNetwork, Gate, GateError, Labels,
    Rule, Running, Settings, Source,
};
use hearth_kinds::ContainerSpec;
use hearth_kinds::container::ExtraHost;
use hearth_meta::labels::{LINEAGE, UID};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};

use crate::recorder::{Recorded, Recorder, image_id};

pub(crate) const CREATE: &str = "POST /containers/create?name=own_web";
pub(crate) const MAPPED: &str = "/run/hearth-folders/own/.mapped";

#[derive(Clone, Default)]
pub(crate) struct State {
    pub(crate) container: DeclaredContainer,
    pub(crate) subnet: String,
    pub(crate) images: Vec<String>,
    pub(crate) is_server_refused: bool,
    pub(crate) is_proxy: bool,
    /// The sources and devices that were mapped; `None` if Docker does not remap.
    pub(crate) mapped: Option<Vec<String>>,
    /// The IDs of the containers whose stop was prepared.
    pub(crate) prepared_stops: Vec<String>,
    pub(crate) has_real_processes: bool,
    pub(crate) refusals: Vec<(Rule, String)>,
}

/// Declares the same under every name, as a compromised server could.
struct Agent(Mutex<State>, PathBuf);

#[async_trait]
impl Declarations for Agent {
    fn check_server(&self) -> Result<(), GateError> {
        let is_refused = self.0.lock().unwrap().is_server_refused;
        if is_refused { Err(GateError::Unavailable("another store".into())) } else { Ok(()) }
    }

    fn lineage(&self) -> Option<String> {
        Some("lineage".into())
    }

    fn is_managed_name(&self, name: &str) -> bool {
        name.starts_with("own_")
    }

    fn is_app_container(&self, _: &str) -> bool {
        !self.0.lock().unwrap().is_proxy
    }

    fn run_command(&self, id: String, command: Command, connection: Connection) -> Running {
        let docker = Docker::connect(self.1.to_str().unwrap()).unwrap();
        Box::pin(async move { serve(&docker, &id, command, connection).await })
    }

    async fn prepare_stop(&self, id: &str) {
        self.0.lock().unwrap().prepared_stops.push(id.into());
        let has_real_processes = self.0.lock().unwrap().has_real_processes;
        if has_real_processes {
            let docker = Docker::connect(self.1.to_str().unwrap()).unwrap();
            docker.prepare_stop(id).await;
        }
    }

    async fn container(&self, _: &str) -> Result<DeclaredContainer, GateError> {
        Ok(self.0.lock().unwrap().container.clone())
    }

    async fn ensure_mapped(
        &self,
        sources: &[String],
        devices: &[String],
    ) -> Result<Option<Vec<String>>, GateError> {
        Ok(self.0.lock().unwrap().mapped.as_mut().map(|mapped| {
            mapped.extend([sources, devices].concat());
            sources.iter().map(|source| format!("{MAPPED}{source}")).collect()
        }))
    }

    async fn network(&self, _: &str) -> Result<DeclaredNetwork, GateError> {
        let subnet = self.0.lock().unwrap().subnet.parse().unwrap();
        Ok(DeclaredNetwork { uid: "uid".into(), subnet, internal: true, overlay: false })
    }

    fn images(&self) -> Vec<String> {
        self.0.lock().unwrap().images.clone()
    }

    async fn report(&self, rule: Rule, message: &str) {
        self.0.lock().unwrap().refusals.push((rule, message.into()));
    }
}

pub(crate) struct Fixture {
    folder: TempDir,
    agent: Arc<Agent>,
    pub(crate) recorder: Arc<Recorder>,
}

impl Fixture {
    pub(crate) fn recording() -> Self {
        let fixture = Self::before(Path::new("docker.sock"));
        tokio::spawn(
            fixture.recorder.clone().serve(UnixListener::bind(fixture.path("docker.sock")).unwrap()),
        );
        fixture
    }

    pub(crate) fn before(docker: &Path) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let agent = Arc::new(Agent(Mutex::default(), folder.path().join(docker)));
        let fixture = Self { folder, agent, recorder: Recorder::with_examples().into() };
        for directory in ["root/data/inner", "root/given", "root-sibling"] {
            fs::create_dir_all(fixture.path(directory)).unwrap();
        }
        fs::write(fixture.path("root/given/0-1"), "").unwrap();
        symlink("/", fixture.path("root/link")).unwrap();
        UnixListener::bind(fixture.path("root/socket")).unwrap();
        fixture.reset();
        let bind_roots = vec![PathBuf::from(fixture.path("root"))];
        let settings =
            Settings { docker: fixture.folder.path().join(docker), bind_roots, reserved_ports: vec![8420] };
        let listener = UnixListener::bind(fixture.path("gate.sock")).unwrap();
        tokio::spawn(Gate::new(settings, fixture.agent.clone()).serve(listener));
        fixture
    }

    pub(crate) fn reset(&self) {
        let binds = vec![
            DeclaredBind {
                source: Source::Directory(self.path("root/data")),
                target: "/data/".into(),
                read_only: false,
            },
            DeclaredBind {
                source: Source::FileIn(self.path("root/given")),
                target: "/key".into(),
                read_only: true,
            },
        ];
        let (device_groups, gateways) = (vec![44], vec![[10, 89, 4, 1].into()]);
        let container = DeclaredContainer { uid: "uid".into(), spec: spec(), binds, device_groups, gateways };
        let images = vec!["docker.io/library/web:1".into()];
        *self.state() = State { container, subnet: "10.89.4.0/24".into(), images, ..State::default() };
    }

    /// Declares whatever this request for a container asks of the host.
    pub(crate) fn collude(&self, body: &Value) {
        let (host, declared) = (&body["HostConfig"], &mut self.state().container);
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        declared.spec.capabilities = host["CapAdd"].as_array().into_iter().flatten().map(text).collect();
        declared.spec.devices = vec![text(&host["Devices"][0]["PathOnHost"])];
        declared.spec.working_dir = Some(text(&body["WorkingDir"]));
        declared
            .spec
            .networks
            .push(serde_json::from_value(json!({ "name": text(&host["NetworkMode"]) })).unwrap());
        declared.binds[0].source = Source::Directory(text(&host["Mounts"][0]["Source"]));
        declared.binds[0].target = text(&host["Mounts"][0]["Target"]);
    }

    pub(crate) fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.folder.path().display())
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.agent.0.lock().unwrap()
    }

    pub(crate) fn backend(&self) -> Docker {
        Docker::connect(&self.path("gate.sock")).unwrap()
    }

    pub(crate) fn take_requests(&self) -> Vec<Recorded> {
        std::mem::take(&mut self.recorder.requests.lock().unwrap())
    }

    /// The gate may answer and close the connection before it has read everything.
    pub(crate) async fn open(&self, bytes: &[u8]) -> UnixStream {
        let mut stream = UnixStream::connect(self.path("gate.sock")).await.unwrap();
        drop(stream.write_all(bytes).await);
        stream
    }

    pub(crate) async fn send(&self, bytes: impl AsRef<[u8]>) -> String {
        let mut response = Vec::new();
        drop(self.open(bytes.as_ref()).await.read_to_end(&mut response).await);
        String::from_utf8_lossy(&response).into_owned()
    }

    /// Asserts that the request is refused for this rule, is reported, and does not reach Docker.
    pub(crate) async fn assert_refused(&self, request: &str, rule: Rule) {
        let response = self.send(request).await;
        assert!(response.starts_with("HTTP/1.1 4"), "{request}\n{response}");
        assert_eq!(self.take_requests().len(), 0, "{request}");
        assert_eq!(self.state().refusals.pop().map(|(rule, _)| rule), Some(rule), "{request}\n{response}");
    }

    /// What Hearth's backend sends for the declared container and network, without a gate.
    pub(crate) async fn valid_bodies(&self) -> (Value, Value) {
        let docker = Docker::connect(&self.path("docker.sock")).unwrap();
        Containers::create(&docker, &self.new_container("own_web")).await.unwrap();
        Networks::create(&docker, &self.new_network("own_net")).await.unwrap();
        let mut bodies = self.take_requests().into_iter().filter_map(|request| request.body.parse().ok());
        (bodies.next().unwrap(), bodies.next().unwrap())
    }

    pub(crate) fn new_network(&self, name: &str) -> NewNetwork {
        NewNetwork {
            name: name.into(),
            subnet: self.state().subnet.clone(),
            internal: true,
            overlay: false,
            labels: labels(),
        }
    }

    pub(crate) fn new_container(&self, name: &str) -> NewContainer {
        let mut spec = self.state().container.spec.clone();
        let link = spec.networks.remove(0);
        let bind = |source, path: &str, read_only| BindMount {
            host_path: self.path(source),
            path: path.into(),
            read_only,
        };
        spec.runtime_options.groups.push("44".into());
        let own_host = ExtraHost { name: "web.local".into(), address: "10.89.4.1".into() };
        spec.runtime_options.extra_hosts.push(own_host);
        NewContainer {
            name: name.into(),
            image_id: spec.image.digest,
            image_reference: "web:1".into(),
            command: spec.command,
            entrypoint: spec.entrypoint,
            working_dir: spec.working_dir,
            user: spec.user,
            env: [("A".into(), "b=ä".into()), ("KEY".into(), "secret".into())].into(),
            mounts: vec![bind("root/data", "/data/", false), bind("root/given/0-1", "/key", true)],
            tmpfs: vec![TmpfsMount { path: "/tmp".into(), size_bytes: Some(1 << 20), mode: Some(0o1777) }],
            read_only_root: true,
            network: Some(NetworkAttachment {
                name: link.name,
                aliases: link.aliases,
                address: link.address,
            }),
            host_network: false,
            network_of: None,
            health: spec.health,
            restart: spec.restart,
            stop_grace: Duration::from_secs(3),
            stop_signal: spec.stop.signal,
            memory_bytes: Some(64 << 20),
            millicpus: Some(500),
            runtime_options: spec.runtime_options,
            devices: spec.devices,
            capabilities: spec.capabilities,
            ports: spec.ports,
            labels: labels().into_iter().chain([("colour".into(), "red".into())]).collect(),
            init: true,
            hostname: spec.hostname,
        }
    }
}

fn labels() -> Labels {
    [(UID.into(), "uid".into()), (LINEAGE.into(), "lineage".into())].into()
}

fn spec() -> ContainerSpec {
    let options = json!({
        "shmSize": 1 << 20, "pidsLimit": 100, "ulimits": [{ "name": "nofile", "soft": 100, "hard": 200 }],
        "extraHosts": [{ "name": "nas", "address": "host-gateway" }], "groups": ["100"], "tty": true, "stdinOpen": true,
    });
    let spec = json!({
        "image": { "ref": "web", "digest": image_id('a') },
        "entrypoint": ["sh", "-c"], "command": ["echo ready; sleep 600"], "workingDir": "/tmp", "user": "1000:1000",
        "env": [
            { "name": "A", "value": "b=ä" },
            { "name": "KEY", "valueFrom": { "secretKeyRef": { "name": "web", "key": "key" } } },
        ],
        "tmpfs": [{ "path": "/tmp", "sizeLimit": "1Mi", "mode": "1777" }],
        "networks": [{ "name": "own_net", "aliases": ["web"], "address": "10.89.4.2" }],
        "health": { "test": ["CMD", "true"] }, "restart": "OnFailure", "stop": { "graceSeconds": 3, "signal": "SIGKILL" },
        "resources": { "memoryLimit": "64Mi", "cpuLimit": "500m" }, "runtimeOptions": options,
        "devices": ["/dev/net/tun"], "capabilities": ["CHOWN"], "labels": [{ "name": "colour", "value": "red" }],
        "ports": [{ "hostIp": "127.0.0.1", "hostPort": 8080, "containerPort": 80 }],
        "readOnlyRoot": true, "init": true, "hostname": "web",
    });
    serde_json::from_value(spec).unwrap()
}

/// A request from a line such as `GET /info`.
pub(crate) fn request(line: &str, body: impl ToString) -> String {
    let (line, body) = (line.replacen(" /", " /v1.41/", 1), body.to_string());
    format!("{line} HTTP/1.1\r\nHost: docker\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// Applies a change such as `HostConfig.Mounts.0.Source "/"`.
pub(crate) fn changed(body: &Value, change: &str) -> Value {
    let (path, value) = change.split_once(' ').unwrap();
    let mut body = body.clone();
    let field = path.split('.').fold(&mut body, |value, key| match key.parse::<usize>() {
        Ok(index) if value.get(index).is_some() => &mut value[index],
        _ if value.is_object() => &mut value[key.replace('~', ".")],
        _ => value,
    });
    *field = value.parse().unwrap();
    body
}

/// The rows of a table, separated by line breaks or ` | `.
pub(crate) fn rows(table: &str) -> impl Iterator<Item = &str> {
    table.lines().flat_map(|line| line.split(" | ")).map(str::trim).filter(|row| !row.is_empty())
}
