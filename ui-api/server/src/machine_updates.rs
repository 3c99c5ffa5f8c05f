//! Decides when Hearth looks for its own updates, installs them, and restarts the machine.
//!
//! The backend verifies and installs, and keeps all state, so any version of the server continues where another has stopped.
//! Only the server knows of backups and of the updates of apps, for which `plan` waits. This is a task and not a
//! controller, because it also runs without a Machine, and because a failed update puts an earlier store back.

use std::sync::Arc;
use std::time::Duration;

use hearth_backends::{BackendError, Backends};
use hearth_engine::store::{EventKind, NewEvent};
use hearth_engine::{Key, Object, Query, Store, pause};
use hearth_kinds::machine::updates::{AttemptPhase, AutomaticUpdates};
use hearth_kinds::{App, Backup, Disk, Erasure, Folder, Import, Machine, Restore, machine};
use hearth_meta::{ObjectRef, SignedDuration};
use k8s_openapi::jiff::tz::TimeZone;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::apps::updates::is_busy;

mod plan;
#[cfg(test)]
mod tests;

use plan::Action;

const TICK: Duration = Duration::from_secs(60);
/// While a person may be watching the progress.
const BUSY_TICK: Duration = Duration::from_secs(2);
/// A machine that has just booted may have no network yet.
const FIRST_CHECK_DELAY: Duration = Duration::from_mins(10);
const CHECK_INTERVAL: Duration = Duration::from_hours(6);
/// A backup that never begins, such as one without its approval, must not keep fixes out.
const PENDING_PATIENCE: SignedDuration = SignedDuration::from_mins(30);

pub(crate) struct MachineUpdater {
    pub(crate) store: Store,
    pub(crate) backends: Backends,
    pub(crate) time_zone: TimeZone,
    /// Notified when a person has begun an update.
    pub(crate) request: Arc<Notify>,
}

impl MachineUpdater {
    pub(crate) async fn run(self, stop: CancellationToken) {
        let clock = self.store.clock();
        let (mut pause, mut next_check) = (TICK, clock.elapsed() + FIRST_CHECK_DELAY);
        stop.run_until_cancelled(Box::pin(async {
            loop {
                clock.timeout(pause, self.request.notified()).await;
                if clock.elapsed() >= next_check && self.backends.releases.check().await.is_ok() {
                    next_check = clock.elapsed() + CHECK_INTERVAL;
                }
                pause = self.take_step().await.unwrap_or_else(|error| {
                    tracing::warn!(%error, "cannot continue with the updates of the machine");
                    TICK
                });
            }
        }))
        .await;
    }

    /// Returns the time until the next step.
    async fn take_step(&self) -> Result<Duration, BackendError> {
        let Backends { releases, system, .. } = &self.backends;
        // The checks of health report a machine that cannot be read.
        let Ok(report) = releases.inspect().await else { return Ok(TICK) };
        let now = self.store.clock().now().to_zoned(self.time_zone.clone());
        let action = plan::next_action(&report, &load_policy(&self.store), &now);
        let Some(action) = action.filter(|_| find_work(&self.store).is_none()) else {
            let phase = report.attempt.map(|it| it.phase);
            let is_working = matches!(phase, Some(AttemptPhase::Downloading | AttemptPhase::Installing));
            return Ok(if is_working { BUSY_TICK } else { TICK });
        };
        match &action {
            Action::Download(version) => releases.download(version, true).await?,
            Action::Install(version) => releases.install(version).await?,
            Action::InstallSecurityUpdates => releases.install_security_updates(true).await?,
            Action::Restart => system.shut_down(true).await?,
        }
        let (reason, message) = action.event();
        record_event(&self.store, "updates", reason, message).await;
        Ok(if action == Action::Restart { TICK } else { BUSY_TICK })
    }
}

/// Nothing is automatic while repairs are paused or the store is not trusted.
pub(crate) fn load_policy(store: &Store) -> AutomaticUpdates {
    let is_active = |machine: &Object| {
        pause::of_object(machine, store.clock().now()).is_none()
            && store.observe_only().is_none()
            && !pause::active_pauses(store).iter().any(|pause| pause.is_global)
    };
    let machine = store.get(&Key::of::<Machine>("", machine::NAME)).filter(|it| is_active(it));
    machine.and_then(|it| it.typed::<Machine>().ok()?.spec.updates).unwrap_or_default()
}

/// An object whose work neither an update nor a restart may interrupt.
pub(crate) fn find_work(store: &Store) -> Option<ObjectRef> {
    let now = store.clock().now();
    let is_running = |run: &Object| match run.status()["phase"].as_str() {
        Some("Succeeded" | "Failed") => false,
        Some("Pending") | None => run
            .metadata
            .creation_timestamp
            .as_ref()
            .is_some_and(|it| now.duration_since(it.0) < PENDING_PATIENCE),
        Some(_) => true,
    };
    let is_progressing = |object: &Object| object.status()["summary"] == "Progressing";
    let find = |query: Query, is_at_work: &dyn Fn(&Object) -> bool| {
        store.list(&query).items.iter().find(|it| is_at_work(it)).map(|it| it.key().reference())
    };
    let changes_data =
        [Query::of::<Import>(), Query::of::<Folder>(), Query::of::<Disk>(), Query::of::<Erasure>()];
    find(Query::of::<Backup>(), &is_running)
        .or_else(|| find(Query::of::<Restore>(), &is_running))
        .or_else(|| find(Query::of::<App>(), &|app| app.typed().is_ok_and(|app| is_busy(&app, now))))
        .or_else(|| changes_data.into_iter().find_map(|query| find(query, &is_progressing)))
}

/// Records an event of the Machine, which need not exist.
pub(crate) async fn record_event(store: &Store, reporter: &str, reason: &str, message: String) {
    let key = Key::of::<Machine>("", machine::NAME);
    let event = NewEvent {
        about: key.reference(),
        uid: store.get(&key).map(|it| it.uid().to_owned()).unwrap_or_default(),
        kind: EventKind::Normal,
        reason: reason.into(),
        message,
        reporter: reporter.into(),
    };
    store.record_event(event).await;
}
