//! The driver runs one controller: its work queue, workers, retries and status updates. The modules, in reading order:
//!
//! - `triggers`: which changes trigger a reconcile of which objects.
//! - `reconcile`: the reconcile of one key. `execute`: its next step. `steps`: running a step, with its
//!   intent and event.
//! - `classify`: why an object differs from its spec. `deferral`, `repairs`, `backoff`: when to wait before
//!   changing it.
//! - `drift`: changes made outside Hearth. `status`: the status that users read.
//! - `slow_steps`: steps in the background. `step_pool`: limits their concurrency. `slots`: limits concurrent
//!   installs. `debounce`: collects changes of a set.
//! - `inventory`: periodic listing of the backend. `initial_list`: the listing at startup. `orphans`: resources
//!   without an object. `quiet`: when a remote backend needs neither listings nor resyncs.
//! - `desired`: the desired state of a key, and its hash.
//! - `any_controller`, `any_value`: hide the controller's types, so that the rest is compiled only once.
//!
//! A hanging backend or a panicking controller affects only one reconcile of one key. It ends as unavailable
//! or with a failed step, and is retried.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hearth_meta::orphans::OrphanGroup;
use hearth_meta::resource::KindInfo;
use hearth_meta::{FieldDiff, Problem};
use serde_json::Value;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::clock::Clock;
use crate::controller::{Controller, PreviewedStep, Subject, Unavailable};
use crate::diagnostics::{Counters, Diagnostics};
use crate::object::{Key, Object};
use crate::panics::catch_panic;
use crate::processed_version::ProcessedVersion;
use crate::queue::Queue;
use crate::store::{Query, Store};

mod any_controller;
mod any_value;
mod backoff;
pub(crate) mod classify;
mod drift;
mod repairs;
mod restrictions;
mod initial_list;
mod deferral;
mod desired;
mod slow_steps;
mod debounce;
mod execute;
mod status;
mod slots;
mod step_pool;
mod steps;
mod inventory;
mod orphans;
mod quiet;
mod reconcile;
mod triggers;

use any_controller::AnyController;
use any_value::{AnyDesired, AnyStep};
use backoff::Retries;
use debounce::Debounce;
pub(crate) use initial_list::InitialList;
use initial_list::ListStage;
pub(crate) use quiet::Quiet;
use repairs::Repairs;
use slots::Slots;
use slow_steps::SlowSteps;
use step_pool::StepPool;

pub use classify::{SyncState, classify};

/// A controller and its state in the engine.
pub(crate) struct ControllerRunner {
    controller: Arc<dyn AnyController>,
    name: &'static str,
    /// Whether all objects of the kind are reconciled together.
    is_set: bool,
    is_urgent: fn(&Object, &Object) -> bool,
    kind: KindInfo,
    store: Store,
    clock: Arc<dyn Clock>,
    queue: Queue,
    slow_steps: SlowSteps,
    pool: StepPool,
    retries: Mutex<Retries<AnyStep>>,
    repairs: Mutex<Repairs>,
    /// Used only if the kind is reconciled as a set.
    debounce: Mutex<Debounce>,
    slots: Option<Mutex<Slots>>,
    /// The last reconciled version of each key. A new version resets the key's backoff.
    desired_versions: Mutex<HashMap<Key, Vec<DesiredVersion>>>,
    /// The newest resourceVersion whose reconciles have been enqueued.
    processed_version: ProcessedVersion,
    inventory: Mutex<inventory::Inventory>,
    /// Triggers a listing now, after a user's decision about orphans.
    list_requested: Notify,
    initial_list: Arc<InitialList>,
    /// The resourceVersion before this runner could create anything.
    first_version: u64,
    quiet: Arc<Quiet>,
    /// The last stage of the initial listing for which the waiting reconciles were triggered again.
    resumed_stage: Mutex<ListStage>,
    counters: Counters,
}

/// An object's generation, and the time at which a user last requested a reconcile.
type DesiredVersion = (i64, Option<String>);

/// How long running reconciles may take when the engine stops. A step that is aborted then is treated like
/// one that a crash interrupted.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct RunnerOptions {
    pub(crate) store: Store,
    /// How many installs or updates may run at once; `None` for no limit.
    pub(crate) slots: Option<usize>,
    pub(crate) seed: u64,
    pub(crate) initial_list: Arc<InitialList>,
    pub(crate) quiet: Arc<Quiet>,
}

impl ControllerRunner {
    pub(crate) fn new<C: Controller>(controller: C, options: RunnerOptions) -> Self {
        let RunnerOptions { store, slots, seed, initial_list, quiet } = options;
        let kind = <C::Kind as kube::Resource>::kind(&()).into_owned();
        let kind = store.kind(&kind).expect("the store has every kind with a controller").clone();
        let clock = store.clock().clone();
        let queue = Queue::new(clock.clone());
        if C::RECORDS_STORE_VERSION {
            initial_list.expect(C::NAME);
        }
        // One pool per controller, so that steps that hang do not block other controllers.
        let pool = StepPool::new(C::MAX_SLOW_STEPS, C::GUARANTEE);
        Self {
            controller: Arc::new(controller),
            name: C::NAME,
            is_set: <C::Subject as Subject<C::Kind>>::IS_SET,
            is_urgent: C::is_urgent,
            slow_steps: SlowSteps::new(queue.clone(), clock.clone(), pool.clone()),
            pool,
            queue,
            retries: Mutex::new(Retries::seeded(seed)),
            repairs: Mutex::default(),
            debounce: Mutex::default(),
            slots: slots.map(|count| Mutex::new(Slots::new(count))),
            desired_versions: Mutex::default(),
            processed_version: ProcessedVersion::default(),
            inventory: Mutex::default(),
            list_requested: Notify::new(),
            initial_list,
            // A machine that joins again may have resources that this process created.
            first_version: match store.joined_node() {
                Some(_) => store.resource_version(),
                None => store.initial_resource_version(),
            },
            quiet,
            resumed_stage: Mutex::new(ListStage::FirstAttempt),
            counters: Counters::default(),
            kind,
            store,
            clock,
        }
    }

    /// The key under which an object is reconciled.
    fn reconcile_key(&self, object: &Object) -> Key {
        if self.is_set { self.set_key() } else { object.key() }
    }

    fn set_key(&self) -> Key {
        Key::new(self.kind.kind, "", "*")
    }

    pub(crate) fn enqueue_all(&self) {
        if self.is_set {
            self.queue.add(self.set_key());
        }
        for object in self.store.list(&Query::of_kind(self.kind.kind)).items {
            self.queue.add(self.reconcile_key(&object));
        }
    }

    async fn run_worker(self: Arc<Self>, stop: CancellationToken) {
        loop {
            let key = tokio::select! { biased;
                () = stop.cancelled() => return,
                key = self.queue.take() => key,
            };
            // Not canceled by `stop`: a reconcile is short and ends with writing the status.
            // Boxed, so that an idle worker does not hold the memory of a reconcile.
            if let Err(message) = catch_panic(Box::pin(self.reconcile(&key))).await {
                tracing::error!(controller = self.name, name = %key, message, "controller panicked");
                self.counters.failed(&message);
                let retry = lock(&self.retries).observation_failed(&key, &*self.clock);
                self.queue.add_after(key.clone(), retry.due.saturating_sub(self.clock.elapsed()));
            }
            self.queue.done(&key);
        }
    }

    /// Runs until canceled.
    pub(crate) async fn run(self: Arc<Self>, workers: usize, stop: CancellationToken) {
        let mut tasks = tokio::task::JoinSet::new();
        tasks.spawn(self.clone().watch_store(stop.clone()));
        tasks.spawn(self.clone().watch_backend(stop.clone()));
        tasks.spawn(self.clone().list_periodically(stop.clone()));
        tasks.spawn(self.clone().resume_after_initial_list(stop.clone()));
        for _ in 0..if self.is_set { 1 } else { workers } {
            tasks.spawn(self.clone().run_worker(stop.clone()));
        }
        let overdue = async {
            stop.cancelled().await;
            self.clock.sleep(SHUTDOWN_TIMEOUT).await;
        };
        tokio::pin!(overdue);
        loop {
            let result = tokio::select! { biased;
                result = tasks.join_next() => result,
                () = &mut overdue => {
                    tracing::warn!(controller = self.name, "reconciles did not end in time and were aborted");
                    tasks.shutdown().await;
                    break;
                }
            };
            match result {
                Some(Ok(())) => {}
                Some(Err(error)) => {
                    tracing::error!(controller = self.name, error = %error, "engine task failed");
                }
                None => break,
            }
        }
        self.slow_steps.cancel_all().await;
    }

    pub(crate) fn diagnostics(&self) -> Diagnostics {
        // In a block of its own, so that the lock is released before the next one.
        let (orphans, breaker) = {
            let inventory = lock(&self.inventory);
            (inventory.orphans(), inventory.breaker())
        };
        Diagnostics {
            controller: self.name,
            kind: self.kind.kind,
            waiting: self.queue.waiting(),
            busy: self.queue.busy(),
            failing: lock(&self.retries).failing(),
            slow_steps: self.slow_steps.count(),
            install_slots: self.slots.as_ref().map(|slots| lock(slots).holders()).unwrap_or_default(),
            orphans,
            breaker,
            ..self.counters.read()
        }
    }

    pub(crate) fn kind(&self) -> &'static str {
        self.kind.kind
    }

    /// Orphans that wait for a decision, or that a user wants to keep.
    pub(crate) fn orphans(&self) -> Option<OrphanGroup> {
        lock(&self.inventory).orphans_to_show(self.kind.kind)
    }

    /// Returns the spec with the observed values of these fields copied into it.
    pub(crate) fn accept_changes(
        &self,
        object: &Object,
        differences: &[FieldDiff],
    ) -> Result<Value, Vec<Problem>> {
        let mut spec = object.spec().clone();
        let failed = |difference: &FieldDiff| {
            let failed = self.controller.accept_change(&mut spec, difference);
            failed.err().map(|reason| Problem::new(difference.field.clone(), reason))
        };
        let problems: Vec<Problem> = differences.iter().filter_map(failed).collect();
        if problems.is_empty() { Ok(spec) } else { Err(problems) }
    }

    /// Returns the steps that would run if this object were saved. `None` if the kind is reconciled as a set, or the
    /// object does not match its type.
    pub(crate) async fn preview(&self, object: &Object) -> Option<Result<Vec<PreviewedStep>, Unavailable>> {
        let typed = (!self.is_set).then(|| self.controller.parse(object).ok()).flatten()?;
        let desired = AnyDesired {
            object: typed,
            deleting: object.is_terminating(),
            now: self.clock.now(),
            steady_since: self.clock.steady_since(),
            is_held: false,
        };
        let observed = self.controller.observe(std::slice::from_ref(&desired)).await;
        Some(observed.map(|observed| self.controller.preview(&desired, &observed)))
    }

    /// Whether every change was processed, and no reconcile is running or due.
    pub(crate) fn is_idle(&self) -> bool {
        let is_waiting_to_resume = self.initial_list.stage() > *lock(&self.resumed_stage);
        let is_caught_up = self.processed_version.has_reached(self.store.latest_change())
            && !lock(&self.inventory).is_busy()
            && !is_waiting_to_resume;
        is_caught_up
            && self.queue.busy() == 0
            && self.slow_steps.count() == 0
            && self.queue.next_due().is_none_or(|due| due > self.clock.elapsed())
    }
}

/// Locks a mutex and ignores poisoning, since the guarded data is consistent after every statement.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
