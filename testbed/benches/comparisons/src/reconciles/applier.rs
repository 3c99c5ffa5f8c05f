//! kube-runtime's `applier` with its own store in memory.

use std::convert::Infallible;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt};
use hearth_engine::Controller;
use hearth_engine::controller::{Desired, Outcome, spec_hash};
use hearth_meta::Timestamp;
use kube_runtime::controller::{Action, Config, ReconcileRequest, applier};
use kube_runtime::reflector::{self, ObjectRef};
use kube_runtime::watcher::Event;
use tokio::sync::mpsc;

use super::{WORKERS, receive_names};
use crate::lamp::{Activity, Lamp, Lamps};

/// Duration of a reconcile, and the delay until the object is due again.
pub(super) struct Overload {
    pub(super) work: Duration,
    pub(super) again: Duration,
}

/// Four workers can do 4,000 reconciles of a millisecond per second; 1,000 objects every 25 ms need 40,000.
pub(super) const OVERLOAD: Overload =
    Overload { work: Duration::from_millis(1), again: Duration::from_millis(25) };

type ReconcileResult = BoxFuture<'static, Result<Action, Infallible>>;

/// Reconciles per second if each object is due again immediately.
pub(super) async fn reconciles_per_second(
    lamps: &[Arc<Lamp>],
    with_pure_steps: bool,
    duration: Duration,
) -> f64 {
    let count = Arc::new(AtomicU64::new(0));
    let counted = count.clone();
    let reconcile = move |lamp: Arc<Lamp>| -> ReconcileResult {
        counted.fetch_add(1, Ordering::Relaxed);
        if with_pure_steps {
            run_pure_steps(&lamp);
        }
        std::future::ready(Ok(Action::requeue(Duration::ZERO))).boxed()
    };
    let task = tokio::spawn(run(lamps, reconcile));
    while count.load(Ordering::Relaxed) < 2 * lamps.len() as u64 {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let (first, started_at) = (count.load(Ordering::Relaxed), Instant::now());
    tokio::time::sleep(duration).await;
    let rate = (count.load(Ordering::Relaxed) - first) as f64 / started_at.elapsed().as_secs_f64();
    task.abort();
    rate
}

/// The pure functions that a reconcile of Hearth calls.
fn run_pure_steps(lamp: &Arc<Lamp>) {
    let lamps = Lamps::new(Activity::Nothing);
    let desired = Desired { object: lamp.clone(), deleting: false, now: Timestamp::now(), is_held: false };
    let observed = lamps.diff(&desired, &());
    let target = lamps.desired_hash(&desired, &()).unwrap_or_else(|| spec_hash(&desired.object.spec));
    let plan = lamps.plan(&desired, &());
    let report = lamps.status(&desired, Ok(&()), &Outcome::InSync);
    let is_new = lamp.status.as_ref() != Some(&report.status);
    std::hint::black_box((observed, target, plan, is_new));
}

/// The names of the reconciled objects in order, during overload.
pub(super) async fn reconcile_order_during_overload(lamps: &[Arc<Lamp>]) -> Vec<String> {
    let (names, received) = mpsc::unbounded_channel();
    let reconcile = move |lamp: Arc<Lamp>| -> ReconcileResult {
        // The receiver is dropped after enough names.
        let _ = names.send(lamp.metadata.name.clone().unwrap_or_default());
        async {
            tokio::time::sleep(OVERLOAD.work).await;
            Ok(Action::requeue(OVERLOAD.again))
        }
        .boxed()
    };
    let task = tokio::spawn(run(lamps, reconcile));
    let names = receive_names(received, 0).await;
    task.abort();
    names
}

/// Runs the applier, with a first reconcile for every lamp.
fn run<R>(lamps: &[Arc<Lamp>], mut reconcile: R) -> impl Future<Output = ()> + Send + use<R>
where
    R: FnMut(Arc<Lamp>) -> ReconcileResult + Send + 'static,
{
    let (store, mut writer) = reflector::store();
    writer.apply_watcher_event(&Event::Init);
    lamps.iter().for_each(|lamp| writer.apply_watcher_event(&Event::InitApply(Lamp::clone(lamp))));
    writer.apply_watcher_event(&Event::InitDone);
    let first: Vec<_> =
        lamps.iter().map(|lamp| Ok(ReconcileRequest::from(ObjectRef::from_obj(lamp.as_ref())))).collect();
    // The applier would stop with this stream.
    let queue = futures::stream::iter(first).chain(futures::stream::pending::<Result<_, Infallible>>());
    let never = |_: Arc<Lamp>, _: &Infallible, _: Arc<()>| Action::await_change();
    let config = Config::default().concurrency(WORKERS);
    let reconciler = move |lamp, _: Arc<()>| reconcile(lamp);
    let reconciles = applier(reconciler, never, Arc::new(()), store, queue, config);
    async move {
        // The store needs its writer.
        let _writer = writer;
        reconciles.for_each(|_| std::future::ready(())).await;
    }
}
