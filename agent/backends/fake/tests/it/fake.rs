//! Contract test fixtures for the fake machine.

mod faults;
mod lifecycle;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::containers::ImageDefaults;
use hearth_backends::host::Listener;
use hearth_backends::instance_files::MountedFile;
use hearth_backends::proxy::ObservedRoute;
use hearth_backends::snapshots::{SnapshotId, Snapshots};
use hearth_backends::volumes::DataDir;
use hearth_backends::{Containers, Events, Images, InstanceFiles, Networks, Proxy, Volumes};
use hearth_contracts::fixture::{ContainerFixture, TestCommand, TestHealthCheck, test_image};
use hearth_contracts::proxy::{ProxyFixture, UPSTREAM_BODY};
use hearth_contracts::volumes::VolumeFixture;
use hearth_engine::{Clock, ManualClock};
use hearth_fake::{Backend, ImageStore, Latency, Machine};
use hearth_kinds::permissions::Protocol;
use hearth_meta::Timestamp;

const IMAGE: &str = "registry.example/test:1";
const UNKNOWN: &str = "registry.example/unknown:1";
const UNREACHABLE: &str = "unreachable.example/some:1";
const FOLDER: &str = "/srv/shared";

struct Fixture {
    machine: Machine,
    clock: ManualClock,
    counter: AtomicU32,
    /// Whether the clock advances automatically when all tasks wait.
    has_automatic_clock: bool,
}

/// Calls return at once; only [`ContainerFixture::sleep`] advances the clock.
fn fixture() -> Fixture {
    let clock = ManualClock::new(Timestamp::UNIX_EPOCH);
    let machine = Machine::new(Arc::new(clock.clone()));
    machine.set_latency(Latency::NONE);
    add_test_images(&machine);
    Fixture { machine, clock, counter: AtomicU32::new(0), has_automatic_clock: false }
}

fn containerd_fixture() -> Fixture {
    let fixture = fixture();
    fixture.machine.lose_docker_state();
    fixture.machine.set_image_store(ImageStore::Containerd);
    add_test_images(&fixture.machine);
    fixture
}

/// Calls have their usual latency; the clock advances automatically.
fn slow_fixture() -> Fixture {
    let clock = ManualClock::new(Timestamp::UNIX_EPOCH);
    let machine = Machine::new(Arc::new(clock.clone()));
    add_test_images(&machine);
    let automatic = clock.clone();
    tokio::spawn(async move {
        loop {
            // Let woken tasks run first.
            for _ in 0..20 {
                tokio::task::yield_now().await;
            }
            automatic.advance_to_next();
        }
    });
    Fixture { machine, clock, counter: AtomicU32::new(0), has_automatic_clock: true }
}

fn add_test_images(machine: &Machine) {
    let words = |words: &[&str]| words.iter().map(|&word| word.to_owned()).collect();
    let defaults = ImageDefaults {
        command: words(test_image::COMMAND),
        working_dir: test_image::WORKING_DIR.to_owned(),
        user: test_image::USER.to_owned(),
        env: BTreeMap::from([(test_image::ENV.0.to_owned(), test_image::ENV.1.to_owned())]),
        volumes: words(&[test_image::VOLUME]),
        exposed_ports: vec![test_image::EXPOSED_PORT],
        ..ImageDefaults::default()
    };
    let labels = BTreeMap::from([(test_image::LABEL.0.to_owned(), test_image::LABEL.1.to_owned())]);
    machine.add_image(IMAGE, defaults, labels).unwrap();
    machine.set_image_unknown(UNKNOWN, true);
    machine.set_image_unreachable(UNREACHABLE, true);
    machine.add_host_folder(FOLDER);
}

impl Fixture {
    fn next_number(&self) -> u32 {
        self.counter.fetch_add(1, Ordering::Relaxed)
    }
}

#[async_trait]
impl ContainerFixture for Fixture {
    fn commands(&self) -> &dyn hearth_backends::Commands {
        &self.machine
    }

    fn containers(&self) -> &dyn Containers {
        &self.machine
    }

    fn networks(&self) -> &dyn Networks {
        &self.machine
    }

    fn images(&self) -> &dyn Images {
        &self.machine
    }

    fn events(&self) -> &dyn Events {
        &self.machine
    }

    fn name_prefix(&self) -> String {
        "try".into()
    }

    fn unused_subnet(&self) -> String {
        format!("10.90.{}.0/24", self.next_number())
    }

    fn host_folder(&self) -> String {
        FOLDER.into()
    }

    async fn local_image(&self) -> String {
        IMAGE.into()
    }

    async fn pullable_image(&self) -> String {
        format!("registry.example/new/{}:1", self.next_number())
    }

    async fn publish_again(&self, reference: &str) {
        self.machine.publish(reference).unwrap();
    }

    async fn built_image(&self) -> String {
        let reference = self.pullable_image().await;
        self.machine.build_image(&reference).unwrap();
        reference
    }

    fn unknown_image(&self) -> String {
        UNKNOWN.into()
    }

    fn unreachable_image(&self) -> String {
        UNREACHABLE.into()
    }

    fn command(&self, program: TestCommand) -> Vec<String> {
        match program {
            TestCommand::Serve => vec!["serve".into()],
            TestCommand::IgnoreStopSignal => vec!["stubborn".into()],
            TestCommand::Exit(code) => vec!["exit".into(), code.to_string()],
            TestCommand::WriteLines => vec!["write".into()],
            TestCommand::Missing => vec!["no-such-program".into()],
        }
    }

    fn health_test(&self, check: TestHealthCheck) -> Vec<String> {
        let test: &[&str] = match check {
            TestHealthCheck::Passing => &["CMD", "passes"],
            TestHealthCheck::Failing => &["CMD", "sh", "-c", "echo no database; exit 1"],
        };
        test.iter().map(|&word| word.to_owned()).collect()
    }

    async fn sleep(&self, duration: Duration) {
        if self.has_automatic_clock {
            self.clock.sleep(duration).await;
        } else {
            self.clock.advance(duration);
        }
    }
}

#[async_trait]
impl ProxyFixture for Fixture {
    fn proxy(&self) -> &dyn Proxy {
        &self.machine
    }

    async fn start_upstream(&self) -> String {
        self.machine.add_http_server("upstream:80", UPSTREAM_BODY);
        "upstream:80".into()
    }

    async fn unreachable_address(&self) -> String {
        "nobody:80".into()
    }

    async fn http_get(&self, host: &str) -> (u16, String) {
        let response = self.machine.http_get(host);
        (response.status, response.body)
    }

    fn free_port(&self) -> u16 {
        19_000
    }

    async fn take_port(&self) -> u16 {
        let listener = Listener { address: [127, 0, 0, 1].into(), port: 19_001, protocol: Protocol::Tcp };
        self.machine.start_listener("nginx", listener);
        listener.port
    }

    async fn status_at_port(&self, port: u16) -> u16 {
        self.machine.http_get_at_port(port, std::net::Ipv4Addr::LOCALHOST).status
    }

    async fn edit_route(&self, id: &str) {
        self.machine.edit_proxy(|routes| {
            for route in routes {
                if matches!(route, ObservedRoute::Managed(route) if route.id == id) {
                    *route = other_route(Some(id), "edited");
                }
            }
        });
    }

    async fn add_foreign_route(&self) {
        let route = other_route(None, "foreign route");
        self.machine.edit_proxy(|routes| routes.insert(0, route));
    }

    async fn clear_configuration(&self) {
        self.machine.clear_proxy();
    }

    async fn stop_proxy(&self) {
        self.machine.set_backend_unreachable(Backend::Proxy, true);
    }
}

fn other_route(id: Option<&str>, description: &str) -> ObservedRoute {
    let id = id.map(str::to_owned);
    ObservedRoute::Other { id, description: description.into(), config: description.into() }
}

#[async_trait]
impl VolumeFixture for Fixture {
    fn volumes(&self) -> &dyn Volumes {
        &self.machine
    }

    fn files(&self) -> &dyn InstanceFiles {
        &self.machine
    }

    fn snapshots(&self) -> &dyn Snapshots {
        &self.machine
    }

    fn write_text(&self, data_dir: &DataDir, text: &str) {
        self.machine.write_data(data_dir, "text", text);
    }

    fn read_text(&self, data_dir: &DataDir) -> Option<String> {
        self.machine.read_data(data_dir).remove("text")
    }

    fn damage_snapshot(&self, _: &SnapshotId) {
        self.machine.damage_snapshots();
    }

    fn can_change_owner(&self) -> bool {
        true
    }

    // Only plain files are simulated.
    async fn fill_with_hostile_content(&self, _data_dir: &DataDir) {}

    async fn linked_files_are_intact(&self) -> bool {
        true
    }

    async fn replace_with_link(&self, data_dir: &DataDir) {
        self.machine.replace_data_dir_with_link(data_dir);
    }

    async fn replace_with_file(&self, data_dir: &DataDir) {
        self.machine.replace_data_dir_with_file(data_dir);
    }

    async fn replace_with_empty_dir(&self, data_dir: &DataDir) {
        self.machine.replace_data_dir_with_empty(data_dir);
    }

    async fn delete(&self, data_dir: &DataDir) {
        self.machine.delete_data_dir(data_dir);
    }

    async fn chmod(&self, data_dir: &DataDir, mode: u32) {
        self.machine.chmod_data_dir(data_dir, mode);
    }

    async fn create_package(&self, files: &BTreeMap<String, Vec<u8>>) -> String {
        let path = format!("/srv/packages/{}", self.next_number());
        self.machine.add_package(&path, files.clone());
        path
    }

    async fn add_link_to_package(&self, path: &str) {
        self.machine.add_link_to_package(path);
    }

    async fn read_mounted_file(&self, path: &str) -> Option<MountedFile> {
        self.machine.read_mounted_file(path)
    }

    async fn change_mounted_file(&self, path: &str, text: &str, replaces: bool) {
        self.machine.change_mounted_file(path, text, replaces);
    }
}

macro_rules! container_tests {
    ($($suite:ident { $($test:ident)* })*) => {
        $(mod $suite {
            use hearth_contracts::run_test;
            $(mod $test {
                use super::run_test;

                const NAME: &str = concat!(stringify!($suite), "::", stringify!($test));

                #[tokio::test]
                async fn without_latency() {
                    run_test(&crate::fake::fixture(), NAME).await;
                }

                #[tokio::test]
                async fn with_containerd_store() {
                    run_test(&crate::fake::containerd_fixture(), NAME).await;
                }

                #[tokio::test]
                async fn with_latency() {
                    run_test(&crate::fake::slow_fixture(), NAME).await;
                }
            })*
        })*
    };
}
hearth_contracts::container_contract_tests!(container_tests);

macro_rules! proxy_tests {
    ($($test:ident)*) => {
        mod proxy {
            $(#[tokio::test]
            async fn $test() {
                let fixture = crate::fake::slow_fixture();
                hearth_contracts::proxy::run_test(&fixture, stringify!($test)).await;
            })*
        }
    };
}
hearth_contracts::proxy_contract_tests!(proxy_tests);

macro_rules! volume_tests {
    ($($test:ident)*) => {
        mod volumes {
            $(#[tokio::test]
            async fn $test() {
                let fixture = crate::fake::slow_fixture();
                hearth_contracts::volumes::run_test(&fixture, stringify!($test)).await;
            })*
        }
    };
}
hearth_contracts::volume_contract_tests!(volume_tests);
