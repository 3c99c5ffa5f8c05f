//! Docker and Caddy as a [`TestMachine`].

use std::collections::{BTreeMap, HashMap};
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use async_trait::async_trait;
use bollard::exec::{CreateExecOptions, StartExecResults};
use bollard::models::{ContainerCreateBody, NetworkDisconnectRequest};
use bollard::query_parameters::{
    CreateContainerOptionsBuilder, EventsOptionsBuilder, InspectContainerOptions, InspectNetworkOptions,
    KillContainerOptionsBuilder, ListContainersOptionsBuilder, ListNetworksOptions, LogsOptionsBuilder,
    PruneContainersOptionsBuilder, RemoveContainerOptionsBuilder, RenameContainerOptionsBuilder,
    StartContainerOptions, StopContainerOptionsBuilder,
};
use futures::TryStreamExt;
use hearth_backends::Backends;
use hearth_backends::volumes::DataDir;
use hearth_engine::{Clock, SystemClock};
use hearth_server::config::Config;
use hearth_server::machine;
use reqwest::{Client, Method};
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use super::dockerd;
use super::registry::Registry;
use super::test_machine::{ContainerChange, PageResponse, TestMachine};
use crate::machine::TestEnvironment;

/// Prefix of all names that stories create in Docker.
const NAME_PREFIX: &str = "story";

/// Path of the routes in Caddy's admin API.
const ROUTES: &str = "/config/apps/http/servers/hearth/routes";

/// Names and subnets for one story. A locked file reserves them while this value lives.
pub(super) struct NameScope {
    /// Prefix of the names of this story.
    pub(super) prefix: String,
    /// Prefix of the names of all stories in this slot, to remove containers and networks of a killed test.
    pub(super) slot_prefix: String,
    pub(super) pool: String,
    _lock: File,
}

impl NameScope {
    /// Reserves a free slot: a name prefix and an address range, since several tests use the machine at once.
    pub(super) fn take() -> Self {
        let lock = |slot: &u32| {
            let path = std::env::temp_dir().join(format!("hearth-story-{slot}.lock"));
            let file = File::create(path).ok()?;
            file.try_lock().ok().map(|()| (*slot, file))
        };
        let (slot, lock) =
            (0..56).find_map(|slot| lock(&slot)).expect("fewer than 56 stories run at the same time");
        // Apart from the default pools of Docker and those of other tests.
        let pool = format!("10.{}.0.0/16", 128 + slot);
        let slot_prefix = format!("{NAME_PREFIX}{slot}");
        Self { prefix: format!("{slot_prefix}-{}", std::process::id()), slot_prefix, pool, _lock: lock }
    }
}

pub(crate) struct RealMachine {
    pub(crate) docker: bollard::Docker,
    prefix: String,
    instances: PathBuf,
    http_port: u16,
    browser: Client,
    admin: Client,
    registry: Registry,
    network_pid: Option<u32>,
    recording_since: Mutex<String>,
    /// Docker's create and start events by name.
    counts: Arc<Mutex<BTreeMap<String, u64>>>,
    counter_task: Mutex<Option<JoinHandle<()>>>,
    config: Config,
    /// Port of a registry that never responds.
    unresponsive_registry: tokio::sync::OnceCell<u16>,
}

pub(super) async fn connect(address: &str) -> bollard::Docker {
    let docker = bollard::Docker::connect_with_unix(address, 120, bollard::API_DEFAULT_VERSION).unwrap();
    docker.negotiate_version().await.unwrap()
}

impl RealMachine {
    /// Connects to Docker, and removes containers and networks that killed tests left in this slot.
    pub(super) async fn new(environment: TestEnvironment, scope: &NameScope, config: &Config) -> Self {
        let docker = connect(&environment.docker).await;
        let registry = Registry::new(docker.clone(), &environment, &config.name_prefix);
        let machine = Self::over(docker, registry, config, None);
        machine.remove_all(&scope.slot_prefix).await;
        machine
    }

    /// `network_pid` is a process in the network namespace where Docker publishes ports, if it is another one.
    pub(super) fn over(
        docker: bollard::Docker,
        registry: Registry,
        config: &Config,
        network_pid: Option<u32>,
    ) -> Self {
        let instances = config.data_dir.join("instances");
        let socket = instances.join("caddy/data/run/admin.sock");
        let client =
            || hearth_http::plain_client().timeout(Duration::from_secs(20)).pool_max_idle_per_host(0);
        Self {
            registry,
            docker,
            network_pid,
            prefix: config.name_prefix.clone(),
            instances,
            http_port: config.edge_http_port,
            browser: client().redirect(reqwest::redirect::Policy::default()).build().unwrap(),
            admin: client().unix_socket(socket).build().unwrap(),
            recording_since: Mutex::default(),
            counts: Arc::default(),
            counter_task: Mutex::default(),
            config: config.clone(),
            unresponsive_registry: tokio::sync::OnceCell::new(),
        }
    }

    /// Sends a request to Caddy's admin API.
    async fn ask_admin(&self, method: Method, path: &str, body: Option<&Value>) -> Value {
        let mut last = String::new();
        // For a moment after a reload the previous admin server still responds.
        for _ in 0..50 {
            let mut request = self.admin.request(method.clone(), format!("http://caddy{path}"));
            request = request.header("Origin", "http://hearth");
            if let Some(body) = body {
                request = request.json(body);
            }
            match request.send().await {
                Ok(response) if response.status().is_success() => {
                    return response.json().await.unwrap_or(Value::Null);
                }
                Ok(response) => last = format!("{}", response.status()),
                Err(error) => last = format!("{error:?}"),
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("Caddy does not respond to {method} {path}: {last}")
    }

    fn path(&self, data_dir: &DataDir) -> PathBuf {
        self.instances.join(&data_dir.instance).join("data").join(&data_dir.path)
    }

    async fn remove_container(&self, name: &str) {
        let options = RemoveContainerOptionsBuilder::default().force(true).v(true).build();
        // It may be gone already.
        let _ = self.docker.remove_container(name, Some(options)).await;
    }

    async fn rename(&self, from: &str, to: &str) -> bool {
        let options = RenameContainerOptionsBuilder::default().name(to).build();
        self.docker.rename_container(from, options).await.is_ok()
    }

    /// Removes every container and network with this name prefix.
    async fn remove_all(&self, prefix: &str) {
        let (containers, networks) = self.names_with(prefix).await;
        for name in containers {
            self.remove_container(&name).await;
        }
        for name in networks {
            // Docker may count a removed container as connected until it restarts. Later tests get other subnets.
            if let Err(error) = self.docker.remove_network(&name).await {
                assert!(error.to_string().contains("has active endpoints"), "{error}");
            }
        }
        if self.network_pid.is_none() {
            remove_firewall_rules(prefix);
        }
    }

    /// All containers and networks with this name prefix.
    async fn names_with(&self, prefix: &str) -> (Vec<String>, Vec<String>) {
        let options = ListContainersOptionsBuilder::default().all(true).build();
        let listed = self.docker.list_containers(Some(options)).await.unwrap();
        let names = listed.into_iter().filter_map(|each| each.names?.into_iter().next());
        let containers = names.map(|name| name.trim_start_matches('/').to_owned());
        let listed = self.docker.list_networks(None::<ListNetworksOptions>).await.unwrap();
        let networks = listed.into_iter().filter_map(|network| network.name);
        // `story1` is no prefix of `story12-...`.
        let is_meant =
            |name: &String| name.strip_prefix(prefix).is_some_and(|rest| rest.starts_with(['-', '_']));
        (containers.filter(is_meant).collect(), networks.filter(is_meant).collect())
    }
}

#[expect(clippy::disallowed_methods, reason = "does what a purge does")]
fn remove_firewall_rules(prefix: &str) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/machine/remove-firewall-rules");
    assert!(std::process::Command::new(script).arg(prefix).status().unwrap().success());
}

#[expect(clippy::disallowed_methods, reason = "does what a reboot does")]
fn remove_folder_mounts(directory: &Path) {
    if directory.exists() {
        std::process::Command::new("umount").arg("--lazy").arg(directory).status().unwrap();
        fs::remove_dir(directory).unwrap();
    }
}

/// The current time in the format of Docker's event filters.
fn now() -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    format!("{}.{:09}", now.as_secs(), now.subsec_nanos())
}

impl RealMachine {
    /// The output of a command in a container; `None` if it fails.
    async fn run_as_root(&self, container: &str, words: &[&str]) -> Option<String> {
        let config = bollard::models::ExecConfig {
            cmd: Some(words.iter().map(ToString::to_string).collect()),
            user: Some("0".into()),
            attach_stdout: Some(true),
            ..Default::default()
        };
        let exec = self.docker.create_exec(container, config).await.unwrap().id;
        let started = self.docker.start_exec(&exec, None).await.unwrap();
        let bollard::exec::StartExecResults::Attached { output, .. } = started else { return None };
        let text: String = output.map_ok(|chunk| chunk.to_string()).try_collect().await.unwrap();
        (self.docker.inspect_exec(&exec).await.unwrap().exit_code == Some(0)).then_some(text)
    }
}

#[async_trait]
impl TestMachine for RealMachine {
    fn backends(&self) -> Backends {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        machine::connect_backends(&self.config, &clock).unwrap()
    }

    async fn image(&self, name: &str) -> String {
        self.registry.image(name).await
    }

    async fn pulled_image(&self, name: &str) -> String {
        let reference = self.image(name).await;
        self.registry.pull(&reference).await;
        reference
    }

    async fn move_tag(&self, reference: &str, sample: &str) {
        self.registry.move_tag(reference, sample).await;
    }

    async fn unresponsive_image(&self, name: &str) -> String {
        let port = self.unresponsive_registry.get_or_init(async || start_unresponsive_registry().await).await;
        format!("127.0.0.1:{port}/{}/{name}", self.prefix)
    }

    async fn get_page(&self, host: &str) -> PageResponse {
        let address = format!("http://127.0.0.1:{}/", self.http_port);
        if let Some(process) = self.network_pid {
            return dockerd::page(process, &address, host).await;
        }
        let no_response = PageResponse { status: 0, body: String::new() };
        let Ok(response) = self.browser.get(address).header("Host", host).send().await else {
            return no_response;
        };
        let status = response.status().as_u16();
        response.text().await.map_or(no_response, |body| PageResponse { status, body })
    }

    async fn kill(&self, container: &str) {
        let options = KillContainerOptionsBuilder::default().signal("SIGKILL").build();
        self.docker.kill_container(container, Some(options)).await.unwrap();
    }

    async fn crash(&self, container: &str) {
        let observed =
            self.docker.inspect_container(container, None::<InspectContainerOptions>).await.unwrap();
        let pid = observed.state.and_then(|state| state.pid).and_then(|pid| i32::try_from(pid).ok());
        let pid = pid.and_then(rustix::process::Pid::from_raw).expect("it runs");
        rustix::process::kill_process(pid, rustix::process::Signal::KILL).unwrap();
    }

    async fn write_in_container(&self, container: &str, path: &str, text: &str) {
        let script = r#"mkdir -p "${0%/*}" && printf %s "$1" >"$0""#;
        self.run_as_root(container, &["sh", "-c", script, path, text]).await.expect("the file is written");
    }

    async fn read_in_container(&self, container: &str, path: &str) -> Option<String> {
        self.run_as_root(container, &["cat", path]).await
    }

    async fn stop(&self, container: &str) {
        let options = StopContainerOptionsBuilder::default().t(1).build();
        self.docker.stop_container(container, Some(options)).await.unwrap();
    }

    async fn limit_memory(&self, container: &str, bytes: i64) {
        let (memory, memory_swap) = (Some(bytes), Some(bytes));
        let limits = bollard::models::ContainerUpdateBody { memory, memory_swap, ..Default::default() };
        self.docker.update_container(container, limits).await.unwrap();
    }

    async fn remove(&self, container: &str) {
        self.remove_container(container).await;
    }

    async fn prune(&self) {
        let label = format!("hearth.dev/lineage={}", self.lineage().await);
        let filters = HashMap::from([("label", vec![label])]);
        let options = PruneContainersOptionsBuilder::default().filters(&filters).build();
        self.docker.prune_containers(Some(options)).await.unwrap();
    }

    async fn replace_container(&self, container: &str, change: &ContainerChange) {
        for _ in 0..20 {
            if self.try_replace(container, change).await {
                return;
            }
        }
        panic!("{container} could not be replaced");
    }

    async fn disconnect(&self, network: &str, container: &str) {
        let request = NetworkDisconnectRequest { container: container.to_owned(), force: Some(true) };
        self.docker.disconnect_network(network, request).await.unwrap();
    }

    async fn remove_network(&self, network: &str) {
        // Hearth may connect containers again meanwhile.
        for _ in 0..50 {
            let Ok(observed) = self.docker.inspect_network(network, None::<InspectNetworkOptions>).await
            else {
                return;
            };
            for container in observed.containers.unwrap_or_default().into_keys() {
                let request = NetworkDisconnectRequest { container, force: Some(true) };
                let _ = self.docker.disconnect_network(network, request).await;
            }
            if self.docker.remove_network(network).await.is_ok() {
                return;
            }
        }
        panic!("the network {network} could not be removed");
    }

    async fn count_runs(&self, _container: &str, folder: &Path) -> usize {
        fs::read_to_string(folder.join("migrations")).map_or(0, |text| text.lines().count())
    }

    async fn chmod(&self, data_dir: &DataDir, mode: u32) {
        fs::set_permissions(self.path(data_dir), Permissions::from_mode(mode)).unwrap();
    }

    async fn copy_data_dir(&self, data_dir: &DataDir) {
        let path = self.path(data_dir);
        let copy = path.with_extension("copy");
        #[expect(clippy::disallowed_methods, reason = "copies as a user would, with all attributes")]
        let copied = std::process::Command::new("cp").arg("-a").args([&path, &copy]).status().unwrap();
        assert!(copied.success());
        fs::remove_dir_all(&path).unwrap();
        fs::rename(copy, path).unwrap();
    }

    async fn delete_data_dir(&self, data_dir: &DataDir) {
        fs::remove_dir_all(self.path(data_dir)).unwrap();
    }

    async fn replace_data_dir_with_link(&self, data_dir: &DataDir) {
        let path = self.path(data_dir);
        fs::rename(&path, path.with_extension("away")).unwrap();
        symlink("/etc", path).unwrap();
    }

    async fn overwrite_mounted_file(&self, path: &str, text: &str) {
        fs::write(path, text).unwrap();
    }

    async fn clear_proxy_config(&self) {
        self.ask_admin(Method::DELETE, "/config/", None).await;
    }

    async fn edit_route(&self, host: &str) {
        let routes = self.ask_admin(Method::GET, ROUTES, None).await;
        let is_it = |route: &Value| route["match"][0]["host"][0] == host;
        let index = routes.as_array().unwrap().iter().position(is_it).expect("the host has a route");
        let handle = json!([{ "handler": "static_response", "status_code": 418, "body": "by hand" }]);
        self.ask_admin(Method::PATCH, &format!("{ROUTES}/{index}/handle"), Some(&handle)).await;
    }

    async fn move_catch_all_first(&self) {
        let mut routes = self.ask_admin(Method::GET, ROUTES, None).await;
        let list = routes.as_array_mut().unwrap();
        // The routes without an ID refuse visitors, and stay before all others.
        let first = list.iter().position(|route| route.get("@id").is_some()).unwrap();
        list[first..].rotate_right(1);
        self.ask_admin(Method::PATCH, ROUTES, Some(&routes)).await;
    }

    async fn count_proxy_reloads(&self) -> usize {
        let options = LogsOptionsBuilder::default().stdout(true).stderr(true).build();
        let caddy = format!("{}-system_caddy", self.prefix);
        let lines: Vec<_> = self.docker.logs(&caddy, Some(options)).try_collect().await.unwrap();
        let lines = lines.iter().map(ToString::to_string);
        let is_reload =
            |line: &String| line.contains("admin endpoint started") || line.contains("config is unchanged");
        lines.filter(is_reload).count()
    }

    async fn start_recording(&self) {
        *self.recording_since.lock().unwrap() = now();
    }

    async fn recorded_changes(&self) -> Vec<String> {
        let since = self.recording_since.lock().unwrap().clone();
        let options = EventsOptionsBuilder::default().since(&since).until(&now()).build();
        let events: Vec<_> = self.docker.events(Some(options)).try_collect().await.unwrap();
        let ours = events.into_iter().filter_map(|event| {
            let name = event.actor?.attributes?.remove("name")?;
            let action = event.action?;
            // Docker runs the health checks itself.
            let is_health_check = action.starts_with("exec_") || action.starts_with("health_status");
            (!is_health_check && name.starts_with(&self.prefix)).then(|| format!("{action} {name}"))
        });
        ours.collect()
    }

    async fn resource_names(&self) -> (Vec<String>, Vec<String>) {
        self.names_with(&self.prefix).await
    }

    async fn hand_over_to_process(&self) {
        let counter_task = count_events(&self.docker, &self.prefix, Arc::clone(&self.counts)).await;
        // Two tasks would count each event twice.
        if let Some(before) = self.counter_task.lock().unwrap().replace(counter_task) {
            before.abort();
        }
    }

    async fn take_back_from_process(&self) {}

    async fn count_creates_and_starts(&self) -> BTreeMap<String, u64> {
        self.counts.lock().unwrap().clone()
    }

    async fn clean_up(&self) {
        if self.network_pid.is_none() {
            self.remove_all(&self.prefix).await;
            // The story's rules would block ports that later stories get.
            self.backends().perimeter.write_filter(&Default::default()).await.ok();
        }
        remove_folder_mounts(&machine::folder_mounts(&self.config));
        self.registry.clear().await;
    }

    fn real(&self) -> Option<&RealMachine> {
        Some(self)
    }
}

impl RealMachine {
    /// Publishes a new build of a sample image, which has this `/etc/os-release`.
    pub(crate) async fn rebuild_image(&self, sample: &str, os_release: &str) {
        self.registry.rebuild(sample, os_release).await;
    }

    /// The reference under which the test's registry has a copy of an image in Docker.
    pub(crate) async fn image_of(&self, local: &str, name: &str) -> String {
        self.registry.image_of(local, name).await
    }

    /// Runs a program in a container and returns its exit code and output.
    pub(crate) async fn exec(&self, container: &str, words: &[&str]) -> (i64, String) {
        let options = CreateExecOptions {
            attach_stdout: Some(true),
            attach_stderr: Some(true),
            cmd: Some(words.iter().map(|word| (*word).to_owned()).collect()),
            ..CreateExecOptions::default()
        };
        let exec = self.docker.create_exec(container, options).await.unwrap().id;
        let StartExecResults::Attached { output, .. } = self.docker.start_exec(&exec, None).await.unwrap()
        else {
            panic!("the exec is attached");
        };
        let lines: Vec<_> = output.try_collect().await.unwrap();
        let code = self.docker.inspect_exec(&exec).await.unwrap().exit_code.expect("it has ended");
        (code, lines.iter().map(ToString::to_string).collect())
    }

    /// `docker inspect` of a container.
    pub(crate) async fn inspect(&self, container: &str) -> Value {
        let observed =
            self.docker.inspect_container(container, None::<InspectContainerOptions>).await.unwrap();
        serde_json::to_value(observed).unwrap()
    }

    /// The lineage label of this server's containers.
    async fn lineage(&self) -> String {
        let caddy = format!("{}-system_caddy", self.prefix);
        let observed = self.docker.inspect_container(&caddy, None::<InspectContainerOptions>).await.unwrap();
        let labels = observed.config.and_then(|config| config.labels).unwrap_or_default();
        labels.get("hearth.dev/lineage").cloned().expect("every container of Hearth has a lineage label")
    }

    /// Replaces a container by a changed copy. `false` if Hearth created a new one meanwhile.
    async fn try_replace(&self, container: &str, change: &ContainerChange) -> bool {
        let observed = self.docker.inspect_container(container, None::<InspectContainerOptions>).await;
        let Ok(observed) = observed else { return false };
        let observed = serde_json::to_value(observed).unwrap();
        let mut body = observed["Config"].clone();
        // Docker derives it from the container's id.
        body.as_object_mut().unwrap().remove("Hostname");
        body["HostConfig"] = observed["HostConfig"].clone();
        let networks = observed["NetworkSettings"]["Networks"].as_object().cloned().unwrap_or_default();
        let endpoint = |network: &Value| json!({ "Aliases": network["Aliases"] });
        let endpoints: serde_json::Map<_, _> =
            networks.iter().map(|(name, network)| (name.clone(), endpoint(network))).collect();
        body["NetworkingConfig"] = json!({ "EndpointsConfig": endpoints });
        apply_change(&mut body, change);
        if let ContainerChange::Image(reference) = change {
            self.registry.pull(reference).await;
        }
        let (new, away) = (format!("{container}.by-hand"), format!("{container}.away"));
        self.remove_container(&new).await;
        let options = CreateContainerOptionsBuilder::default().name(&new).build();
        let body: ContainerCreateBody = serde_json::from_value(body).unwrap();
        self.docker.create_container(Some(options), body).await.unwrap();
        self.docker.start_container(&new, None::<StartContainerOptions>).await.unwrap();
        let is_renamed = self.rename(container, &away).await;
        let is_replaced = is_renamed && self.rename(&new, container).await;
        self.remove_container(&away).await;
        if !is_replaced {
            self.remove_container(&new).await;
        }
        is_replaced
    }
}

/// Counts create and start events from now on.
async fn count_events(
    docker: &bollard::Docker,
    prefix: &str,
    counts: Arc<Mutex<BTreeMap<String, u64>>>,
) -> JoinHandle<()> {
    let filters = HashMap::from([("event", vec!["create", "start"])]);
    let options = EventsOptionsBuilder::default().since(&now()).filters(&filters).build();
    let (docker, prefix) = (docker.clone(), prefix.to_owned());
    tokio::spawn(async move {
        let mut events = docker.events(Some(options));
        while let Ok(Some(event)) = events.try_next().await {
            let name = event.actor.and_then(|actor| actor.attributes?.remove("name"));
            let (Some(kind), Some(action), Some(name)) = (event.typ, event.action, name) else { continue };
            if name.starts_with(&prefix) {
                *counts.lock().unwrap().entry(format!("{action} {kind} {name}")).or_default() += 1;
            }
        }
    })
}

/// Starts a registry that accepts connections and never responds.
async fn start_unresponsive_registry() -> u16 {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        let mut kept = Vec::new();
        while let Ok((connection, _)) = listener.accept().await {
            kept.push(connection);
        }
    });
    port
}

fn apply_change(body: &mut Value, change: &ContainerChange) {
    match change {
        ContainerChange::Env => body["Env"].as_array_mut().unwrap().push("BY_HAND=yes".into()),
        ContainerChange::Image(reference) => body["Image"] = reference.as_str().into(),
        ContainerChange::Mount => {
            let bind = json!({ "Type": "bind", "Source": "/etc", "Target": "/by-hand", "ReadOnly": true });
            match body["HostConfig"]["Mounts"].as_array_mut() {
                Some(mounts) => mounts.push(bind),
                None => body["HostConfig"]["Mounts"] = json!([bind]),
            }
        }
        ContainerChange::Capability => body["HostConfig"]["CapAdd"] = json!(["NET_ADMIN"]),
    }
}
