//! The Move controller takes an app with its data to another machine.
//!
//! ```text
//! Preparing -> Copying -> Stopping -> Finishing -> Switching -> Starting -> Releasing -> Done
//!     |           |          |            |            +------------+-> Returning
//!     +-----------+----------+------------+-> Discarding <------------------+
//!                                                 +-> Returned
//! ```
//!
//! - **Reads** the App with its parts, and both machines. The App controller creates the Move, and follows its phase.
//! - **Owns** the copy on the new machine until the app is open there, and the original afterwards.
//! - **Never two writers.** Each phase is recorded before its work begins, and the containers of one machine are removed
//!   before the other may start any. Without an answer from a machine on which the app may run, the move waits.
//! - **It commits when people are let in.** Until then the original is complete, and any failure returns to it.
//! - **A copy that was left behind** loses its containers as soon as its machine answers, and its data only on request.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Watch, Watches,
};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::r#move::{MOVE_LABEL, MovePhase};
use hearth_kinds::{App, Backup, Container, Image, Machine, Move, MoveStatus, Restore};
use hearth_meta::labels::OWNER_UID;
use hearth_meta::node::MAIN;
use hearth_meta::{Reason, Timestamp};

use crate::hold::{self, Holder, Requests};
use crate::support::errors::{step_error, unavailable};
use crate::support::machines::Machines;
use crate::support::ready::ready_condition;
use crate::support::triggers::all_keys;

mod act;
mod clean_up;
mod copy;
mod left_behind;
mod original;
mod parts;
mod plan;
mod prepare;
mod step;

pub use left_behind::{assign_app, find_left_copies};
pub(crate) use original::{find_move_with_original, is_original_complete};
use prepare::Readiness;
pub use step::MoveStep;

pub struct MoveController {
    store: Store,
    machines: Arc<dyn Machines>,
    /// An outage of the server does not use up a deadline.
    started_at: Timestamp,
    /// By UID: the phase whose work has ended, and the status that follows. A slow step does not write that itself, since
    /// the report of its progress could then put the earlier phase back.
    results: Mutex<BTreeMap<String, (MovePhase, MoveStatus)>>,
}

pub struct MoveObservation {
    status: MoveStatus,
    /// When the time of the phase began to count.
    since: Timestamp,
    app: Option<App>,
    containers: Vec<Container>,
    from: Presence,
    to: Presence,
    /// The operation that works on the app's files.
    file_user: Option<Holder>,
    /// Whether a slow step has ended, and the next phase is not recorded yet.
    has_result: bool,
    /// Only read in `Preparing`.
    readiness: Option<Readiness>,
}

#[derive(Clone, Copy, PartialEq)]
enum Presence {
    Connected,
    Away,
    Removed,
}

fn presence(store: &Store, node: &str) -> Presence {
    match store.get(&Key::of::<Machine>("", node)) {
        _ if node == MAIN => Presence::Connected,
        None => Presence::Removed,
        Some(it) if it.status()["connection"].as_str().is_some_and(|it| it != "Connected") => Presence::Away,
        Some(_) => Presence::Connected,
    }
}

impl MoveController {
    /// `store` has the objects of all machines.
    pub fn new(store: Store, machines: Arc<dyn Machines>) -> Self {
        Self { started_at: store.clock().now(), store, machines, results: Mutex::default() }
    }

    fn results(&self) -> MutexGuard<'_, BTreeMap<String, (MovePhase, MoveStatus)>> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The Moves of an App, of its part, or of a placeholder.
fn moves_of(object: &Object, store: &Store) -> Vec<Key> {
    let instance = parts::label(object, OWNER_UID).unwrap_or(object.uid());
    let is_meant =
        |it: &Object| it.spec()["instance"] == instance || parts::label(object, MOVE_LABEL) == Some(it.uid());
    store.list(&Query::of::<Move>()).items.iter().filter(|it| is_meant(it)).map(|it| it.key()).collect()
}

#[async_trait]
impl Controller for MoveController {
    type Kind = Move;
    type Subject = Desired<Move>;
    type Observed = MoveObservation;
    type Step = MoveStep;

    const NAME: &'static str = "move";
    /// A stopped app must not queue behind the long copies of others, of which `prepare` admits only a few.
    const MAX_SLOW_STEPS: usize = 16;

    fn watches(&self) -> Watches {
        let related = vec![
            Watch::of::<App>(moves_of),
            Watch::of::<Container>(moves_of),
            Watch::of::<Image>(moves_of),
            Watch::of::<Backup>(all_keys::<Move>).if_changed(hold::has_changed),
            Watch::of::<Restore>(all_keys::<Move>).if_changed(hold::has_changed),
            Watch::of::<hearth_kinds::Import>(all_keys::<Move>),
            Watch::of::<Move>(all_keys::<Move>).if_changed(crate::apps::app::moving::has_changed),
            Watch::of::<Machine>(all_keys::<Move>)
                .if_changed(|old, new| old.status()["connection"] != new.status()["connection"]),
        ];
        Watches { owned: Vec::new(), related }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        // Data is never an orphan.
        Ok(Vec::new())
    }

    async fn observe(&self, desired: &Desired<Move>) -> Result<MoveObservation, Unavailable> {
        let (store, spec) = (&self.store, &desired.object.spec);
        let status = desired.object.status.clone().unwrap_or_default();
        let mut observed = MoveObservation {
            since: status
                .since
                .as_ref()
                .map_or(desired.now, |since| since.0)
                .max(self.started_at)
                .min(desired.now),
            status,
            app: store.by_uid(&spec.instance).map(|app| app.typed()).transpose().map_err(Unavailable)?,
            containers: parts::list_typed(store, &spec.instance).map_err(unavailable)?,
            from: presence(store, &spec.from),
            to: presence(store, &spec.to),
            file_user: Requests::load(store, &spec.instance).find_file_user().cloned(),
            has_result: self.results().contains_key(desired.uid()),
            readiness: None,
        };
        if observed.status.phase == MovePhase::Preparing && plan::can_prepare(desired, &observed) {
            observed.readiness = Some(self.check_readiness(&desired.object).await.map_err(unavailable)?);
        }
        Ok(observed)
    }

    fn diff(&self, desired: &Desired<Move>, observed: &MoveObservation) -> Comparison {
        let is_at_rest = desired.object.spec.left_behind
            || matches!(observed.status.phase, MovePhase::Done | MovePhase::Returned);
        if desired.deleting && is_at_rest { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<Move>, observed: &MoveObservation) -> Plan<MoveStep> {
        plan::plan(desired, observed)
    }

    async fn act(&self, step: &MoveStep, desired: &Desired<Move>, cx: &StepContext) -> Result<(), StepError> {
        self.execute(step, &desired.object, cx).await.map_err(step_error)?;
        if step.is_slow() { Ok(()) } else { self.record_result(&desired.object).await.map_err(step_error) }
    }

    fn status(
        &self,
        desired: &Desired<Move>,
        observed: Result<&MoveObservation, &Unavailable>,
        outcome: &Outcome<MoveStep>,
    ) -> StatusReport<Move> {
        // A step may have entered another phase since the observation.
        let stored = self.store.by_uid(desired.uid()).and_then(|stored| stored.typed::<Move>().ok()?.status);
        let recorded = stored.or_else(|| desired.object.status.clone()).unwrap_or_default();
        let common = outcome.common_status(desired.deleting, observed.map(drop), Reason::Completed);
        let conditions = vec![ready_condition(observed.map(|_| matches!(outcome, Outcome::InSync)), &common)];
        StatusReport { status: MoveStatus { common, ..recorded }, conditions }
    }
}
