//! The fake machine as a [`TestMachine`].

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use hearth_backends::containers::{BindMount, ImageDefaults};
use hearth_backends::proxy::{ObservedRoute, RouteAction};
use hearth_backends::volumes::DataDir;
use hearth_backends::{Backends, Containers, Networks};
use hearth_fake::{Machine, Op};
use hearth_server::config::Config;

use super::clock::JumpingClock;
use super::test_machine::{ContainerChange, PageResponse, TestMachine};

/// The fake machine of `hearth serve --fake`, with the proxy in a container.
pub(crate) struct FakeMachine {
    machine: Machine,
    /// Where server processes load and save the fake machine.
    file: PathBuf,
    recording_since: Mutex<BTreeMap<String, u64>>,
}

impl FakeMachine {
    pub(super) fn new(config: &Config, clock: &JumpingClock) -> Self {
        let machine = Machine::new(Arc::new(clock.clone()));
        machine.set_proxy_container(&format!("{}-system_caddy", config.name_prefix));
        Self { machine, file: config.data_dir.join("fake.json"), recording_since: Mutex::default() }
    }

    fn count_writes(&self, write: &str) -> usize {
        self.machine.writes().get(write).map_or(0, |&count| count.try_into().unwrap())
    }
}

#[async_trait]
impl TestMachine for FakeMachine {
    fn backends(&self) -> Backends {
        Backends::of(self.machine.clone())
    }

    async fn image(&self, name: &str) -> String {
        format!("registry.test/sample/{name}")
    }

    async fn pulled_image(&self, name: &str) -> String {
        let reference = self.image(name).await;
        self.machine.add_image(&reference, ImageDefaults::default(), BTreeMap::new()).unwrap();
        reference
    }

    async fn move_tag(&self, reference: &str, _sample: &str) {
        self.machine.publish(reference).unwrap();
    }

    async fn unresponsive_image(&self, name: &str) -> String {
        self.machine.hang(Op::PullImage);
        self.image(name).await
    }

    async fn get_page(&self, host: &str) -> PageResponse {
        let reply = self.machine.http_get(host);
        match reply.container {
            Some(name) => PageResponse { status: reply.status, body: format!("Hello from {name}") },
            None => PageResponse { status: reply.status, body: reply.body },
        }
    }

    async fn kill(&self, container: &str) {
        // Docker does not restart a container after `docker kill`.
        self.machine.docker_stop(container);
    }

    async fn crash(&self, container: &str) {
        self.machine.kill(container);
    }

    async fn write_in_container(&self, container: &str, path: &str, text: &str) {
        self.machine.write_in_container(container, path, text);
    }

    async fn read_in_container(&self, container: &str, path: &str) -> Option<String> {
        self.machine.read_in_container(container, path)
    }

    async fn stop(&self, container: &str) {
        self.machine.docker_stop(container);
    }

    async fn limit_memory(&self, container: &str, bytes: i64) {
        self.machine.edit_container(container, |observed| {
            observed.memory_bytes = Some(bytes);
            observed.unmanaged_settings = vec![format!("memory and swap {bytes}")];
        });
    }

    async fn remove(&self, container: &str) {
        self.machine.docker_rm(container);
    }

    async fn prune(&self) {
        self.machine.prune_containers();
    }

    async fn replace_container(&self, container: &str, change: &ContainerChange) {
        let image = match change {
            ContainerChange::Image(reference) => {
                Some(self.machine.add_image(reference, ImageDefaults::default(), BTreeMap::new()).unwrap())
            }
            _ => None,
        };
        self.machine.edit_container(container, |observed| match change {
            ContainerChange::Env => drop(observed.env.insert("BY_HAND".into(), "yes".into())),
            ContainerChange::Image(_) => observed.image_id = image.unwrap_or_default(),
            ContainerChange::Mount => observed.mounts.push(BindMount {
                host_path: "/etc".into(),
                path: "/by-hand".into(),
                read_only: true,
            }),
            ContainerChange::Capability => observed.capabilities.push("NET_ADMIN".into()),
        });
    }

    async fn disconnect(&self, network: &str, container: &str) {
        self.machine.disconnect(network, container);
    }

    async fn remove_network(&self, network: &str) {
        self.machine.remove_network(network);
    }

    async fn count_runs(&self, container: &str, _folder: &Path) -> usize {
        self.count_writes(&format!("start container {container}"))
    }

    async fn chmod(&self, data_dir: &DataDir, mode: u32) {
        self.machine.chmod_data_dir(data_dir, mode);
    }

    async fn copy_data_dir(&self, data_dir: &DataDir) {
        self.machine.copy_data_dir(data_dir);
    }

    async fn delete_data_dir(&self, data_dir: &DataDir) {
        self.machine.delete_data_dir(data_dir);
    }

    async fn replace_data_dir_with_link(&self, data_dir: &DataDir) {
        self.machine.replace_data_dir_with_link(data_dir);
    }

    async fn overwrite_mounted_file(&self, path: &str, text: &str) {
        self.machine.change_mounted_file(path, text, false);
    }

    async fn clear_proxy_config(&self) {
        self.machine.clear_proxy();
    }

    async fn edit_route(&self, host: &str) {
        self.machine.edit_proxy(|routes| {
            for route in routes {
                if let ObservedRoute::Managed(route) = route
                    && route.hosts.iter().any(|each| each == host)
                {
                    route.action = RouteAction::StaticPage { status: 418, html: "by hand".into() };
                }
            }
        });
    }

    async fn move_catch_all_first(&self) {
        self.machine.edit_proxy(|routes| routes.rotate_right(1));
    }

    async fn count_proxy_reloads(&self) -> usize {
        self.count_writes("write proxy routes") + self.count_writes("reset proxy routes")
    }

    async fn start_recording(&self) {
        *self.recording_since.lock().unwrap() = self.machine.writes();
    }

    async fn recorded_changes(&self) -> Vec<String> {
        let before = self.recording_since.lock().unwrap().clone();
        let is_new = |(write, count): &(String, u64)| before.get(write) != Some(count);
        self.machine.writes().into_iter().filter(is_new).map(|(write, _)| write).collect()
    }

    async fn resource_names(&self) -> (Vec<String>, Vec<String>) {
        let containers = Containers::list(&self.machine, None).await.unwrap();
        let networks = Networks::list(&self.machine).await.unwrap();
        let containers = containers.into_iter().map(|container| container.name);
        (containers.collect(), networks.into_iter().map(|network| network.name).collect())
    }

    async fn hand_over_to_process(&self) {
        self.machine.persist_to(&self.file).unwrap();
    }

    async fn take_back_from_process(&self) {
        self.machine.persist_to(&self.file).unwrap();
    }

    async fn count_creates_and_starts(&self) -> BTreeMap<String, u64> {
        self.machine.writes()
    }

    async fn clean_up(&self) {
        self.machine.release(Op::PullImage);
    }

    fn fake(&self) -> Option<&Machine> {
        Some(&self.machine)
    }
}
