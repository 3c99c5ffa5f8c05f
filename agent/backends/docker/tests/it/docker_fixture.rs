//! Contract test fixture for the Docker and the registry of this machine.
//!
//! They are configured by `HEARTH_TEST_DOCKER`, `HEARTH_TEST_REGISTRY` and `HEARTH_TEST_IMAGE_PREFIX`. Several test runs
//! and a running Hearth may share them: names are unique to each run, and tests remove what they create. Only one small
//! image is kept, from which all test containers are created.

use std::fs::{self, File};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use std::{env, process};

use async_trait::async_trait;
use bollard::auth::DockerCredentials;
use bollard::models::{ContainerConfig, ContainerCreateBody, HealthConfig};
use bollard::query_parameters::{
    CommitContainerOptionsBuilder, CreateContainerOptionsBuilder, CreateImageOptionsBuilder,
    PushImageOptionsBuilder, RemoveContainerOptionsBuilder, UploadToContainerOptionsBuilder,
};
use futures::TryStreamExt;
use hearth_backends::{Containers, Events, Images, Networks};
use hearth_contracts::fixture::test_image;
use hearth_contracts::{ContainerFixture, TestCommand, TestHealthCheck};
use hearth_docker::Docker;

/// Increase the tag when the image's defaults change.
const LOCAL_IMAGE: &str = "hearth-contract/steady:2";
/// Large enough for several progress reports, small enough for slow disks.
const LAYER_BYTES: usize = 3 * 1024 * 1024;

pub(crate) struct DockerFixture {
    docker: Docker,
    raw: bollard::Docker,
    registry: String,
    base: String,
    prefix: String,
    folder: String,
    pushed_images: Mutex<Vec<String>>,
    count: AtomicU64,
}

impl DockerFixture {
    /// Connects to Docker, and panics if Docker or the registry is not available.
    pub(crate) async fn find() -> Self {
        Self::connect().await.unwrap_or_else(|why| panic!("{why}"))
    }

    async fn connect() -> Result<Self, String> {
        let setting = |name: &str| env::var(name).map_err(|_| format!("{name} is not set"));
        let address = env::var("HEARTH_TEST_DOCKER").unwrap_or("unix:///var/run/docker.sock".to_owned());
        let docker = Docker::connect(&address).map_err(|error| error.to_string())?;
        Containers::list(&docker, None).await.map_err(|error| format!("no Docker at {address}: {error}"))?;
        let raw = bollard::Docker::connect_with_unix(&address, 60, bollard::API_DEFAULT_VERSION)
            .map_err(|error| error.to_string())?;
        let raw = raw.negotiate_version().await.map_err(|error| error.to_string())?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let prefix = format!("hearth-contract-{}-{:x}", process::id(), now.as_nanos() & 0xffff_ffff_ffff);
        let folder = env::temp_dir().join(&prefix);
        fs::create_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        Ok(Self {
            docker,
            raw,
            registry: setting("HEARTH_TEST_REGISTRY")?,
            base: format!("{}/web:1", setting("HEARTH_TEST_IMAGE_PREFIX")?),
            prefix,
            folder: folder.to_string_lossy().into_owned(),
            pushed_images: Mutex::default(),
            count: AtomicU64::new(0),
        })
    }

    /// The backend under test.
    pub(crate) fn docker(&self) -> &Docker {
        &self.docker
    }

    /// Docker's API, for changes outside Hearth.
    pub(crate) fn raw(&self) -> &bollard::Docker {
        &self.raw
    }

    /// Removes pushed images and the temporary directory.
    pub(crate) async fn clear(&self) {
        let pushed_images: Vec<String> = self.pushed_images.lock().unwrap().drain(..).collect();
        for reference in pushed_images {
            Images::remove(&self.docker, &reference).await.unwrap();
        }
        fs::remove_dir_all(&self.folder).unwrap();
    }

    fn next(&self) -> u64 {
        self.count.fetch_add(1, Ordering::Relaxed)
    }

    async fn pull_base(&self) {
        let (name, tag) = self.base.rsplit_once(':').unwrap();
        let options = CreateImageOptionsBuilder::default().from_image(name).tag(tag).build();
        self.raw.create_image(Some(options), None, None).try_collect::<Vec<_>>().await.unwrap();
    }

    /// An image whose Dockerfile has this `HEALTHCHECK`. The caller removes it.
    pub(crate) async fn image_with_health_test(&self, test: &[&str]) -> String {
        let reference = format!("{}/checked-{}:1", self.prefix, self.next());
        let test = Some(test.iter().map(|&word| word.to_owned()).collect());
        let healthcheck = Some(HealthConfig { test, ..HealthConfig::default() });
        self.build_image(&reference, None, ContainerConfig { healthcheck, ..ContainerConfig::default() })
            .await;
        reference
    }

    async fn build_random_image(&self, reference: &str) {
        let mut random = RandomBytes::of(&format!("{reference} {}", self.next()));
        let config =
            ContainerConfig { env: Some(vec!["PATH=/bin".to_owned()]), ..ContainerConfig::default() };
        self.build_image(reference, Some(tar_of("layer", &random.bytes(LAYER_BYTES))), config).await;
    }

    async fn push_and_remove(&self, reference: &str) {
        let (name, tag) = reference.rsplit_once(':').unwrap();
        let options = PushImageOptionsBuilder::default().tag(tag).build();
        let push = self.raw.push_image(name, Some(options), Some(DockerCredentials::default()));
        push.try_collect::<Vec<_>>().await.unwrap();
        Images::remove(&self.docker, reference).await.unwrap();
    }

    /// Creates an image from the base image with another file and other defaults.
    async fn build_image(&self, reference: &str, file: Option<Vec<u8>>, config: ContainerConfig) {
        self.pull_base().await;
        let container = format!("{}-maker-{}", self.prefix, self.next());
        let options = CreateContainerOptionsBuilder::default().name(&container).build();
        let body = ContainerCreateBody { image: Some(self.base.clone()), ..ContainerCreateBody::default() };
        self.raw.create_container(Some(options), body).await.unwrap();
        if let Some(tar) = file {
            let options = UploadToContainerOptionsBuilder::default().path("/").build();
            self.raw
                .upload_to_container(&container, Some(options), bollard::body_full(tar.into()))
                .await
                .unwrap();
        }
        let (name, tag) = reference.rsplit_once(':').unwrap();
        let options =
            CommitContainerOptionsBuilder::default().container(&container).repo(name).tag(tag).build();
        let result = self.raw.commit_container(options, config).await;
        let options = RemoveContainerOptionsBuilder::default().force(true).v(true).build();
        self.raw.remove_container(&container, Some(options)).await.unwrap();
        result.unwrap();
    }
}

#[async_trait]
impl ContainerFixture for DockerFixture {
    fn commands(&self) -> &dyn hearth_backends::Commands {
        &self.docker
    }

    fn containers(&self) -> &dyn Containers {
        &self.docker
    }

    fn networks(&self) -> &dyn Networks {
        &self.docker
    }

    fn images(&self) -> &dyn Images {
        &self.docker
    }

    fn events(&self) -> &dyn Events {
        &self.docker
    }

    fn name_prefix(&self) -> String {
        self.prefix.clone()
    }

    fn unused_subnet(&self) -> String {
        // Derived from this run's name, so that parallel runs choose different ones of 4 million subnets.
        let mut random = RandomBytes::of(&format!("{}-{}", self.prefix, self.next()));
        let (b, c, d) = (192 + random.next() % 64, random.next() % 256, random.next() % 16 * 16);
        format!("10.{b}.{c}.{d}/28")
    }

    fn host_folder(&self) -> String {
        self.folder.clone()
    }

    async fn local_image(&self) -> String {
        // Two tests that build it at the same time would leave an image without a name.
        let lock = File::create(env::temp_dir().join("hearth-contract-image.lock")).unwrap();
        // Held until the end of this function.
        let _held = tokio::task::spawn_blocking(move || lock.lock().map(|()| lock)).await.unwrap().unwrap();
        if Images::inspect(&self.docker, LOCAL_IMAGE).await.unwrap().is_none() {
            let text = |words: &[&str]| Some(words.iter().map(|&word| word.to_owned()).collect::<Vec<_>>());
            let config = ContainerConfig {
                cmd: text(test_image::COMMAND),
                env: Some(vec![
                    "PATH=/bin".to_owned(),
                    format!("{}={}", test_image::ENV.0, test_image::ENV.1),
                ]),
                working_dir: Some(test_image::WORKING_DIR.to_owned()),
                user: Some(test_image::USER.to_owned()),
                volumes: text(&[test_image::VOLUME]),
                exposed_ports: Some(vec![format!("{}/tcp", test_image::EXPOSED_PORT), "53/udp".to_owned()]),
                labels: Some([(test_image::LABEL.0.to_owned(), test_image::LABEL.1.to_owned())].into()),
                ..ContainerConfig::default()
            };
            self.build_image(LOCAL_IMAGE, None, config).await;
        }
        LOCAL_IMAGE.to_owned()
    }

    async fn pullable_image(&self) -> String {
        let reference = self.built_image().await;
        self.push_and_remove(&reference).await;
        reference
    }

    async fn publish_again(&self, reference: &str) {
        self.build_random_image(reference).await;
        self.push_and_remove(reference).await;
    }

    async fn built_image(&self) -> String {
        let reference = format!("{}/{}/image-{}:1", self.registry, self.prefix, self.next());
        self.build_random_image(&reference).await;
        self.pushed_images.lock().unwrap().push(reference.clone());
        reference
    }

    fn unknown_image(&self) -> String {
        format!("{}/{}/nothing:1", self.registry, self.prefix)
    }

    fn unreachable_image(&self) -> String {
        // Port 1 refuses connections immediately, without a DNS lookup.
        "127.0.0.1:1/nothing:1".to_owned()
    }

    fn command(&self, program: TestCommand) -> Vec<String> {
        let looping = "while :; do sleep 1 & wait $!; done";
        let line = match program {
            TestCommand::Serve => format!("trap 'exit 0' TERM INT; echo ready; {looping}"),
            TestCommand::IgnoreStopSignal => "trap '' TERM INT; while :; do sleep 1; done".to_owned(),
            TestCommand::Exit(code) => format!("exit {code}"),
            TestCommand::WriteLines => {
                format!("trap 'exit 0' TERM INT; echo one; echo two; sleep 1; echo three >&2; {looping}")
            }
            TestCommand::Missing => return vec!["/no/such/program".to_owned()],
        };
        vec!["sh".to_owned(), "-c".to_owned(), line]
    }

    fn health_test(&self, check: TestHealthCheck) -> Vec<String> {
        let test: &[&str] = match check {
            TestHealthCheck::Passing => &["CMD", "true"],
            TestHealthCheck::Failing => &["CMD", "sh", "-c", "echo no database; exit 1"],
        };
        test.iter().map(|&word| word.to_owned()).collect()
    }

    async fn sleep(&self, how_long: Duration) {
        tokio::time::sleep(how_long).await;
    }
}

/// A tar archive of one file.
fn tar_of(name: &str, content: &[u8]) -> Vec<u8> {
    let mut header = [0_u8; 512];
    header[..name.len()].copy_from_slice(name.as_bytes());
    header[100..107].copy_from_slice(b"0000644");
    header[108..115].copy_from_slice(b"0000000");
    header[116..123].copy_from_slice(b"0000000");
    header[124..135].copy_from_slice(format!("{:011o}", content.len()).as_bytes());
    header[136..147].copy_from_slice(b"00000000000");
    header[156] = b'0';
    header[257..263].copy_from_slice(b"ustar\0");
    header[263..265].copy_from_slice(b"00");
    header[148..156].copy_from_slice(b"        ");
    let sum: u32 = header.iter().map(|&byte| u32::from(byte)).sum();
    header[148..155].copy_from_slice(format!("{sum:06o}\0").as_bytes());
    let mut tar = header.to_vec();
    tar.extend_from_slice(content);
    tar.resize(tar.len().next_multiple_of(512) + 1024, 0);
    tar
}

/// Pseudo-random bytes derived from a text, so that each test image has its own layer.
struct RandomBytes(u64);

impl RandomBytes {
    fn of(text: &str) -> Self {
        // FNV-1a.
        Self(
            text.bytes().fold(0xcbf2_9ce4_8422_2325, |sum, byte| {
                (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)
            }),
        )
    }

    fn next(&mut self) -> u64 {
        // xorshift64*.
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        self.0.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 11
    }

    fn bytes(&mut self, count: usize) -> Vec<u8> {
        (0..count).map(|_| self.next().to_le_bytes()[0]).collect()
    }
}
