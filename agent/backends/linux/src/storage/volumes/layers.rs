//! [`WritableLayers`] of a Linux machine: finds, saves and restores the data outside a container's volumes.
//!
//! ```text
//! instances/<instance>/outside/<service>/pending/    saved from a removed container, until the next one has it
//!                                        trial/      restored into a data directory by an update that may be rolled back
//!                                        aside-<n>/  could not be restored, and stays until the app's data is deleted
//!                                        restored.json   what the current container got
//! ```
//!
//! Each directory has the saved tree in `files/` and its description in `record.json`. Only root can enter them, and no
//! container mounts them. An app controls its layer, so no symlink is followed, and no device, setuid bit or extended
//! attribute is copied.
//!
//! `rules` decides what is data, `survey` applies the rules to a container, and `scan` feeds it.

mod restore;
mod rules;
mod save;
mod scan;
mod store;
mod survey;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared};
use hearth_backends::BackendError;
use hearth_backends::snapshots::{Creation, SnapshotId};
use hearth_backends::writable_layers::engine::{ContainerLayer, LayerEngine};
use hearth_backends::writable_layers::{LayerRestore, LayerState, SavedLayer, WritableLayers};
use hearth_kinds::SYSTEM;
use hearth_kinds::container::OutsidePath;
use hearth_meta::labels;
use hearth_trees::job::Job;
use tokio::runtime::Handle;

use super::snapshots::Jobs;
use super::{LinuxVolumes, check_instance};
use crate::base::blocking::run_blocking;
use crate::storage::id_map::IdMap;
pub(super) use store::OUTSIDE_DIR;

/// A scan is repeated after this many times its own duration, so scanning takes a thousandth of the time.
const REST_FACTOR: u32 = 1000;
const MIN_REST: Duration = Duration::from_secs(10);
/// A container that nobody has inspected for this long was removed.
const MAX_REST: Duration = Duration::from_hours(12);
/// How long a reconcile waits for a scan, and how long a user does.
const SHORT_WAIT: Duration = Duration::from_millis(100);
const LONG_WAIT: Duration = Duration::from_secs(8);

/// Clones share their scans and jobs.
#[derive(Clone)]
pub struct LinuxLayers {
    volumes: LinuxVolumes,
    engine: Arc<dyn LayerEngine>,
    name_prefix: String,
    /// By the ID of the container.
    scans: Arc<Mutex<BTreeMap<String, Scan>>>,
    jobs: Jobs,
}

/// The container of an app's service.
#[derive(Clone)]
struct Service {
    instance: String,
    name: String,
    layer: ContainerLayer,
    /// When it began to respond, in seconds since 1970.
    ready_at: Vec<i64>,
}

/// The scans of one container.
#[derive(Clone)]
struct Scan {
    instance: String,
    started_at: Instant,
    /// Ends with the paths, and with how long it took.
    latest: Shared<BoxFuture<'static, (Option<Vec<OutsidePath>>, Duration)>>,
    /// The result of the scan before `latest`.
    previous: Option<Vec<OutsidePath>>,
}

impl Scan {
    fn paths(&self) -> Option<Vec<OutsidePath>> {
        self.latest.clone().now_or_never().and_then(|(paths, _)| paths).or_else(|| self.previous.clone())
    }

    fn is_due(&self, must_scan: bool) -> bool {
        self.latest.clone().now_or_never().is_some_and(|(_, duration)| {
            must_scan || self.started_at.elapsed() >= (duration * REST_FACTOR).clamp(MIN_REST, MAX_REST)
        })
    }
}

/// What a copy works with. It runs on a thread of its own.
struct Work<'a> {
    layers: &'a LinuxLayers,
    service: Service,
    ids: Option<IdMap>,
    job: &'a Job,
}

impl LinuxLayers {
    /// `name_prefix` begins the names of the containers that this installation has created.
    pub fn new(volumes: LinuxVolumes, engine: Arc<dyn LayerEngine>, name_prefix: &str) -> Self {
        Self {
            volumes,
            engine,
            name_prefix: name_prefix.into(),
            scans: Arc::default(),
            jobs: Jobs::default(),
        }
    }

    /// `None` for any container that is not a service of one of this installation's apps. Its name says nothing, since a
    /// renamed container is replaced too.
    async fn find_service(&self, id: &str, ready_at: &[i64]) -> Result<Option<Service>, BackendError> {
        let Some(layer) = self.engine.describe_layer(id).await? else { return Ok(None) };
        let (label, prefix) = (|name: &str| layer.labels.get(name).cloned(), &self.name_prefix);
        let is_own = label(labels::UID).is_some()
            && label("com.docker.compose.project").is_some_and(|it| it.starts_with(&format!("{prefix}-")))
            && !layer.name.starts_with(&format!("{prefix}-{SYSTEM}_"));
        // A job starts from the beginning each time, and Docker has begun to delete the layer of the others.
        let has_layer = label(labels::TYPE).as_deref() != Some("Job")
            && !matches!(layer.status.as_str(), "dead" | "removing");
        let names = label(labels::OWNER_UID).zip(label(labels::SERVICE));
        let names =
            names.filter(|(instance, name)| check_instance(instance).and(check_instance(name)).is_ok());
        let service = |(instance, name)| Service { instance, name, layer, ready_at: ready_at.to_vec() };
        Ok(names.filter(|_| is_own && has_layer).map(service))
    }

    fn start_scan(&self, service: Service, previous: Option<Vec<OutsidePath>>) -> Scan {
        let (layers, started_at) = (self.clone(), Instant::now());
        let (instance, id) = (service.instance.clone(), service.layer.id.clone());
        let task = tokio::spawn(async move {
            let paths = run_blocking(move || scan::scan(&layers, &service).map(|data| data.paths())).await;
            let paths = paths.inspect_err(|error| tracing::warn!(%error, "cannot scan a writable layer"));
            (paths.ok(), started_at.elapsed())
        });
        let latest = task.map(Result::unwrap_or_default).boxed().shared();
        let scan = Scan { instance, started_at, latest, previous };
        let mut scans = self.scans.lock().unwrap_or_else(PoisonError::into_inner);
        scans.retain(|_, other| other.started_at.elapsed() < 2 * MAX_REST);
        scans.insert(id, scan.clone());
        scan
    }

    /// Starts a copy unless it is running, and returns its result or progress.
    async fn poll(
        &self,
        (action, service): (&str, Option<Service>),
        copy: impl FnOnce(Work<'_>) -> Result<(), BackendError> + Send + 'static,
    ) -> Result<Creation, BackendError> {
        let Some(service) = service else { return Ok(Creation::Complete) };
        // An unread result says nothing about a container that has run again since.
        let uid = format!("{action} {} {:?}", service.layer.id, service.layer.started_at);
        let key = SnapshotId { instance: service.instance.clone(), uid };
        let (layers, ids, runtime) = (self.clone(), self.volumes.find_id_map().await?, Handle::current());
        let work = move |job: &Job| {
            let _runtime = runtime.enter();
            copy(Work { layers: &layers, service, ids, job }).map(|()| Creation::Complete)
        };
        self.jobs.poll(&key, work).await
    }
}

#[async_trait]
impl WritableLayers for LinuxLayers {
    async fn inspect_layer(
        &self,
        id: &str,
        ready_at: &[i64],
        must_scan: bool,
    ) -> Result<LayerState, BackendError> {
        let known = self.scans.lock().unwrap_or_else(PoisonError::into_inner).get(id).cloned();
        let (scan, wait) = match known {
            Some(scan) if !scan.is_due(must_scan) => (scan, Duration::ZERO),
            known => match self.find_service(id, ready_at).await? {
                Some(service) => (self.start_scan(service, known.and_then(|it| it.paths())), SHORT_WAIT),
                None => return Ok(LayerState { paths: Some(Vec::new()), saved: Vec::new() }),
            },
        };
        drop(tokio::time::timeout(if must_scan { LONG_WAIT } else { wait }, scan.latest.clone()).await);
        Ok(LayerState { paths: scan.paths(), saved: self.list_saved_layers(&scan.instance).await? })
    }

    async fn list_saved_layers(&self, instance: &str) -> Result<Vec<SavedLayer>, BackendError> {
        let instance = instance.to_owned();
        self.volumes.run_blocking(move |disk| store::list(disk, &instance)).await
    }

    async fn save_layer(&self, id: &str, ready_at: &[i64]) -> Result<Creation, BackendError> {
        self.poll(("save", self.find_service(id, ready_at).await?), |work| work.save()).await
    }

    async fn import_layer(
        &self,
        _source: &str,
        container: &str,
        instance: &str,
        service: &str,
    ) -> Result<Creation, BackendError> {
        check_instance(instance).and(check_instance(service))?;
        let layer = self.engine.describe_layer(container).await?;
        let layer = layer.ok_or_else(|| BackendError::NotFound(format!("{container} was removed")))?;
        if layer.labels.contains_key(labels::UID) {
            return Err(BackendError::Rejected(format!("{container} belongs to Hearth")));
        }
        if !is_stopped(&layer) {
            return Err(BackendError::Failed(format!("something started {container} again during the copy")));
        }
        let service =
            Service { instance: instance.into(), name: service.into(), layer, ready_at: Vec::new() };
        self.poll(("import", Some(service)), |work| work.save()).await
    }

    async fn restore_layer(&self, restore: &LayerRestore) -> Result<Creation, BackendError> {
        let (request, service) = (restore.clone(), self.find_service(&restore.id, &[]).await?);
        self.poll(("restore", service), move |work| work.restore(&request)).await
    }
}

fn is_stopped(layer: &ContainerLayer) -> bool {
    matches!(layer.status.as_str(), "created" | "exited")
}

/// Calls the engine from a thread that may block.
fn block_on<T>(call: impl Future<Output = T>) -> T {
    Handle::current().block_on(call)
}
