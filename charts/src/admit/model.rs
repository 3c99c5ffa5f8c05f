//! The result of admission: the services of an app.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_meta::Problem;

/// An app that passed admission.
#[derive(Clone, Debug, PartialEq)]
pub struct AdmittedApp {
    /// The services to run, sorted by name, without those that have a profile.
    pub services: Vec<Service>,
    /// `None` if there are several services and none was named.
    pub main_service: Option<String>,
    /// Fields that have no effect in Hearth.
    pub warnings: Vec<Problem>,
    /// Variables that the file uses without a value or a default, sorted.
    pub undefined_variables: Vec<String>,
    /// The granted devices that the app's package does not require. The caller adds them, because it knows the package.
    pub optional_devices: Vec<String>,
}

/// One service, fully resolved.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Service {
    pub name: String,
    pub image: String,
    /// `None` uses the image's command.
    pub command: Option<Vec<String>>,
    /// `None` uses the image's entrypoint.
    pub entrypoint: Option<Vec<String>>,
    /// Sorted by name.
    pub environment: Vec<EnvVar>,
    pub working_dir: Option<String>,
    pub user: Option<String>,
    pub hostname: Option<String>,
    /// `None` uses the image's health check.
    pub health: Option<Health>,
    /// Sorted by service.
    pub depends_on: Vec<Dependency>,
    /// Folders of the app's data, sorted by target.
    pub mounts: Vec<DataMount>,
    pub devices: Vec<Device>,
    /// Sorted by target.
    pub tmpfs: Vec<Tmpfs>,
    /// Mounted `configs` and `secrets`, sorted by target.
    pub files: Vec<ServiceFile>,
    /// Where it mounts directories of the package, sorted. Their content is in `files`.
    pub directories: Vec<String>,
    /// Where it mounts `/etc/localtime` of the machine.
    pub local_time_paths: Vec<String>,
    /// The Linux capabilities of the service, sorted.
    pub capabilities: Vec<String>,
    /// Whether the root file system is read-only.
    pub read_only: bool,
    pub labels: BTreeMap<String, String>,
    /// Further DNS names on the app's network, sorted.
    pub aliases: Vec<String>,
    /// The service whose network stack it uses. That service has a stack of its own.
    pub network_of: Option<String>,
    /// Whether all its networks are internal.
    pub is_offline: bool,
    pub stop_grace: Option<Duration>,
    pub stop_signal: Option<String>,
    /// TCP ports of the container: those of `ports`, then those of `expose`, without duplicates.
    pub ports: Vec<u16>,
    /// Whether the service runs to completion: another service waits for that, or it has `restart: no` and nothing shows
    /// that it is a server. Never true for the main service.
    pub job: bool,
    pub restart: RestartPolicy,
    /// Whether an init process runs as PID 1.
    pub init: Option<bool>,
    /// Size of `/dev/shm` in bytes.
    pub shm_size: Option<u64>,
    /// In bytes.
    pub memory_limit: Option<u64>,
    /// In thousandths of a core.
    pub cpu_limit_millis: Option<u64>,
    pub pids_limit: Option<u64>,
    /// Sorted by name.
    pub ulimits: Vec<Ulimit>,
    /// Host names, each with an address or `host-gateway`.
    pub extra_hosts: Vec<(String, String)>,
    /// Numeric ids of additional groups, sorted.
    pub groups: Vec<String>,
    pub tty: bool,
    pub stdin_open: bool,
}

/// A resource limit of each process; -1 is unlimited.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ulimit {
    /// For example `nofile`.
    pub name: String,
    pub soft: i64,
    pub hard: i64,
}

/// A config or secret, mounted read-only as a file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ServiceFile {
    /// Where it is in the container, absolute and clean.
    pub target: String,
    pub content: FileContent,
    /// Permission bits.
    pub mode: u32,
    pub uid: u32,
    pub gid: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileContent {
    Text(Vec<ValuePart>),
    /// The path of a file in the package.
    PackageFile(String),
}

impl ServiceFile {
    /// The path in the package, if the content is a file of the package.
    pub fn package_path(&self) -> Option<&str> {
        match &self.content {
            FileContent::PackageFile(path) => Some(path),
            FileContent::Text(_) => None,
        }
    }
}

/// An environment variable.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EnvVar {
    pub name: String,
    /// The value: its parts in order.
    pub parts: Vec<ValuePart>,
}

/// A part of a value: literal text, or a reference to a secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ValuePart {
    Text(String),
    /// The name of the secret value.
    Secret(String),
}

impl ValuePart {
    pub(super) fn len(&self) -> usize {
        match self {
            Self::Text(text) => text.len(),
            Self::Secret(_) => 0,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Health {
    /// Also disables the image's own health check.
    Disabled,
    /// Fields that are `None` use the image's setting, then the engine's default.
    Check {
        /// `CMD` or `CMD-SHELL` and its arguments.
        test: Option<Vec<String>>,
        interval: Option<Duration>,
        timeout: Option<Duration>,
        /// Failures in this time after the start do not count.
        start_period: Option<Duration>,
        start_interval: Option<Duration>,
        /// Consecutive failures until the service is unhealthy.
        retries: Option<u64>,
    },
}

/// One entry of `depends_on`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dependency {
    pub service: String,
    pub condition: ServiceCondition,
    /// Whether this service cannot start without the other one.
    pub required: bool,
    /// Whether this service restarts when the other one restarts.
    pub restart: bool,
}

/// `service_started`, `service_healthy` or `service_completed_successfully`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServiceCondition {
    Started,
    Healthy,
    Completed,
}

/// A folder of the app's data in a container.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DataMount {
    /// Where it is in the container, absolute and clean.
    pub target: String,
    /// A normal relative path under the instance's `data/`: no `.`, no `..`, never empty.
    pub source: String,
    pub read_only: bool,
}

/// A granted device in a container.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Device {
    /// The path on the host.
    pub source: String,
    /// The path in the container.
    pub target: String,
    /// Any combination of `r`, `w` and `m`.
    pub permissions: String,
}

/// An in-memory folder.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Tmpfs {
    /// Where it is in the container, absolute and clean.
    pub target: String,
    /// In bytes.
    pub size: Option<u64>,
    /// Permission bits.
    pub mode: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RestartPolicy {
    /// For services that always run.
    #[default]
    UnlessStopped,
    /// For jobs, and for services that may turn out to be jobs: once they exit with code 0, they have completed.
    OnFailure,
    /// Only for jobs.
    Never,
}
